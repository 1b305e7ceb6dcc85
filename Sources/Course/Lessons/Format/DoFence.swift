import Conditions
import Documents
import Engine
import Sessions

/// Parses the `do` fence.
extension LessonReader {
  /// Returns the run name from a `do` fence's `reset:` line, if it has one.
  static func resetName(_ fence: DocumentSource.Fence) -> (text: String, location: SourceLocation)? {
    for line in fence.lines where line.text.hasKey("reset") {
      let name = removingComment(from: line.text).drop { $0 != ":" }.dropFirst().words.last
      guard let name else { continue }
      let column = line.text.prefix { $0 != ":" }.count + 1 + name.column
      return (name.text, SourceLocation(line.number, column))
    }
    return nil
  }

  mutating func activity(_ fence: DocumentSource.Fence) -> Activity? {
    var activity = Activity()
    var seenKeys: [String] = []
    for (text, location) in statements(fence) {
      let (key, rest, start) = setting(in: text, at: location) ?? ("", "", location)
      switch key {
      case "allow": activity.permissions = permissions(rest, at: start)
      case "settings": activity.allowedSettings = settingNames(rest, at: start)
      case "reset":
        if !rest.isIdentifier(allowingDashes: false) { report(start, "reset: needs the name of one run") }
        activity.newRunName = rest
      case "with": activity.settings += setting(rest, at: start, after: "with").map { [$0] } ?? []
      case "workload": activity.workload += workload(rest, at: start)
      case "given":
        if rest.isEmpty { report(start, "given: needs a sentence about the step's settings and script") }
        activity.given = rest
      case "story":
        if !rest.spells("hidden") { report(start, "write this line as story: hidden") }
        activity.hidesStory = true
      case "forbid":
        activity.forbiddenRepairs = rest.listedWords.compactMap {
          Command.Kind(rawValue: $0.text.lowercased())
        }.filter(
          \.isRepair)
        if rest.isEmpty || activity.forbiddenRepairs.count < rest.listedWords.count {
          report(start, "forbid: takes only \(listed(Command.Kind.repairs.map(\.rawValue)))")
        }
      case "offer", "values", "turns", "wait":
        do { try readRule(key, rest, at: start, into: &activity) } catch { report([error]) }
      case "start": readStart(rest, at: start, into: &activity)
      case "moves":
        activity.maxMoves = Int(rest)
        if activity.maxMoves ?? 0 < 1 { report(start, "moves: needs a number, at least 1") }
      default:
        let keys =
          "allow:, forbid:, settings:, offer:, values:, turns:, wait:, "
          + "reset:, with:, workload:, given:, story:, start: or moves:"
        report(location, "a line in a do fence starts with \(keys)")
        continue
      }
      if seenKeys.contains(key), !["with", "workload", "offer", "values", "turns"].contains(key) {
        report(location, "\(key): appears twice")
      }
      seenKeys.append(key)
    }
    let setupKeys = ["with", "workload", "moves"] + (activity.start > .zero ? ["start"] : [])
    if activity.newRunName == nil, let key = setupKeys.first(where: seenKeys.contains) {
      report(fence.line, 1, "\(key): needs reset: NAME, the run that it applies to")
    }
    checkOffers(of: activity, line: fence.line)
    return activity
  }

  private mutating func readRule(
    _ key: String, _ text: String, at location: SourceLocation, into activity: inout Activity
  ) throws(Diagnostic) {
    guard let commandText else { return }
    switch key {
    case "offer": activity.offers.append(try offer(text, at: location, commandText))
    case "values":
      var reader = try TokenReader(text, line: location.line, column: location.column)
      reader.separateList()
      let prefix = "set \(reader.take()?.text ?? "") "
      if reader.isAtEnd { report(location, "write this line as values: SETTING VALUE VALUE ...") }
      while !reader.isAtEnd {
        reader.joinUnit()
        guard let value = reader.take() else { break }
        let command = try commandText.parse(
          prefix + value.source, at: location.line, column: value.column - prefix.count)
        activity.offers.append(Activity.Offer(command: command))
      }
    case "turns": activity.turnRules = (activity.turnRules ?? []) + (try turnRules(text, at: location))
    default:
      var reader = try TokenReader(text, line: location.line, column: location.column)
      activity.patience = try Self.span(&reader)
    }
  }

  /// Parses `[KEY] COMMAND [-> "Label"]`, such as `r op west read cart -> "Read the cart"`.
  private func offer(_ text: String, at location: SourceLocation, _ parser: CommandText) throws(Diagnostic)
    -> Activity.Offer
  {
    let key = text.words.first.flatMap { $0.text.count == 1 ? $0.text.first : nil }
    let offset = key == nil ? 0 : 1
    let parts = text.dropFirst(offset).replacing(" → \"", with: " -> \"").split(
      separator: " -> ", maxSplits: 1, omittingEmptySubsequences: false)
    let command = try parser.parse(String(parts[0]), at: location.line, column: location.column + offset)
    let label = parts.count > 1 ? try Self.quotedText(String(parts[1]), ending: text, at: location) : nil
    return Activity.Offer(command: command, label: label, key: key)
  }

  private mutating func checkOffers(of activity: Activity, line: Int) {
    var usedKeys = activity.reservedKeys
    for offer in activity.offers {
      let text = commandText?.print(offer.command) ?? ""
      if activity.refusal(ofFirst: offer.command) != nil {
        report(line, 1, "\(text) is offered, but allow: or settings: leaves it out")
      } else if case .fault(let fault) = offer.command,
        fault.endpoints.isEmpty || offer.command.kind == .restore
      {
        report(line, 1, "\(text) can't be offered; offer: takes a request, or a fault of one node or link")
      }
      guard let key = offer.key else { continue }
      if offer.command.kind != .request || !key.isRequestKey || usedKeys.contains(key) {
        let taken = String(usedKeys.uniqued().sorted())
        report(
          line, 1, "\(text) can't have the key \(key); a request takes any lowercase letter but \(taken)")
      }
      usedKeys.append(key)
    }
  }

  /// Parses `none`, `sends [KIND ...]`, `every 1s`, `responses`, `changes EXPRESSION -> "sentence"` or
  /// `unless CONDITION`.
  private mutating func turnRules(_ text: String, at location: SourceLocation) throws(Diagnostic)
    -> [TurnRule]
  {
    if let keyword = text.words.first?.text.lowercased(), ["changes", "unless"].contains(keyword) {
      let isChange = keyword == "changes"
      let start = SourceLocation(location.line, location.column + keyword.count)
      let prefix = try ConditionText.parsePrefix(text.dropFirst(keyword.count), at: start)
      let sentence = isChange ? try Self.quotedText(prefix.rest ?? "", ending: text, at: location) : ""
      if !isChange, prefix.rest != nil { report(start, "unless takes only a condition, so remove the ->") }
      guard let scope = currentScope() else { return [] }
      let expression = try ConditionCheck.check(prefix.expression, as: isChange ? nil : .bool, in: scope)
      if expression.needsTrace || expression.readsOtherRuns {
        report(
          start, "a turn depends only on the present moment, so leave out events, ever, held and the like")
      }
      return [isChange ? .changes(expression, sentence: sentence) : .unless(expression)]
    }
    var reader = try TokenReader(text, line: location.line, column: location.column)
    reader.separateList()
    switch try reader.choice(of: ["sends", "every", "responses", "changes", "unless", "none"]) {
    case "sends":
      var kinds: [String] = []
      while !reader.isAtEnd {
        kinds.append(try reader.choice(of: scenario?.system.schema.allMessageKinds ?? []))
      }
      return [.sends(kinds: kinds)]
    case "every": return [.every(try Self.span(&reader))]
    case let word:
      try reader.expectEnd()
      return word == "none" ? [] : [.responses]
    }
  }

  /// Reads the length of time that ends a line.
  private static func span(_ reader: inout TokenReader) throws(Diagnostic) -> Duration {
    let expected = "a time from 1ms to \(LessonLimits.maxRunDuration.text)"
    let token = reader.peek
    let span = try reader.time(expected)
    guard (.milliseconds(1)...LessonLimits.maxRunDuration).contains(span) else {
      throw reader.unexpected(expected, at: token)
    }
    try reader.expectEnd()
    return span
  }

  /// Parses what follows the arrow at the end of a line.
  private static func quotedText(_ rest: String, ending line: String, at location: SourceLocation)
    throws(Diagnostic) -> String
  {
    var reader = try TokenReader(rest, line: location.line, column: location.column + line.count - rest.count)
    guard let token = reader.peek, token.kind == .quoted, !token.text.isEmpty else {
      throw reader.unexpected("-> and then some words, in quotes")
    }
    _ = reader.take()
    try reader.expectEnd()
    return token.text
  }

  /// Parses `playing`, `at 3s` or `at 3s playing`.
  private mutating func readStart(_ text: String, at location: SourceLocation, into activity: inout Activity)
  {
    do throws(Diagnostic) {
      var reader = try TokenReader(text, line: location.line, column: location.column)
      let hasTime = reader.peek(anyOf: ["at"]) != nil
      if hasTime { activity.start = try reader.position().instant }
      activity.startsPlaying = reader.take(word: "playing")
      if !reader.isAtEnd || !hasTime && !activity.startsPlaying {
        report(location, "write this line as start: playing, start: at 3s or start: at 3s playing")
      } else if activity.start - .zero > LessonLimits.maxRunDuration {
        report(location, "a lesson's run lasts at most \(LessonLimits.maxRunDuration.text)")
      }
    } catch {
      report([error])
    }
  }

  private mutating func permissions(_ text: String, at start: SourceLocation) -> [Permission] {
    if text.isEmpty { report(start, "allow: needs command names; omit it to allow everything") }
    for (word, column) in text.listedWords where Permission(name: word.lowercased()) == nil {
      let suggestion = didYouMean(word, among: Permission.all.map(\.name))
      report(start.line, start.column + column - 1, "\(quotedForMessage(word)) is not a command\(suggestion)")
    }
    return text.listedWords.compactMap { Permission(name: $0.text.lowercased()) }
  }

  private mutating func settingNames(_ text: String, at start: SourceLocation) -> [String] {
    if text.isEmpty { report(start, "settings: needs the names of settings; omit it to allow all of them") }
    guard let names = scenario?.system.schema.parameters.map(\.name) else { return [] }
    for (word, column) in text.listedWords where names.spelling(of: word) == nil {
      let suggestion = didYouMean(word, among: names)
      report(start.line, start.column + column - 1, "\(quotedForMessage(word)) is not a setting\(suggestion)")
    }
    return text.listedWords.map { names.spelling(of: $0.text) ?? $0.text }
  }

  /// Parses one line of a script, such as `every 500ms until 5m op client read greeting`.
  private mutating func workload(_ text: String, at start: SourceLocation) -> [Timed<Command>] {
    // Pad the line so that diagnostics report the right columns.
    let line = DocumentSource.Line(
      number: start.line, text: String(repeating: " ", count: start.column - 1) + text)
    let fence = DocumentSource.Fence(words: [("workload", 1)], line: start.line, lines: [line])
    return script(fence)?.commands ?? []
  }
}
