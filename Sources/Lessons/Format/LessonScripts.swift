import Conditions
import Engine
import Sessions

/// Parses the fences about runs: scripts, solutions, allowed commands and contrasts.
extension LessonReader {
  mutating func scriptedRun(_ fence: LessonSource.Fence) -> ScriptedRun? {
    let lines = statements(fence)
    if let first = lines.first, first.text.hasPrefix("from ") || first.text == "from" {
      guard first.text.words.map(\.text) == ["from", "solution"], lines.count == 1 else {
        report(first.place, "\"from solution\" must be the only thing in this run")
        return nil
      }
      guard let goal = goalsSoFar.last else {
        report(first.place, "from solution needs a goal before it")
        return nil
      }
      return fence.id.map { ScriptedRun(name: $0, script: Script(), solutionOf: goal) }
    }
    guard let script = script(fence) else { return nil }
    return fence.id.map { ScriptedRun(name: $0, script: script) }
  }

  mutating func solution(_ fence: LessonSource.Fence) -> Solution? {
    guard let id = fence.id else { return nil }
    let before = problems.count
    var views: [Timed<String>] = []
    var claims: [Timed<Claim>] = []
    var bookmarks: [Timed<String>] = []
    var rest: [LessonSource.Line] = []
    for line in fence.lines {
      do {
        if let claim = try claim(line) {
          claims.append(claim)
        } else if let bookmark = try bookmark(line) {
          bookmarks.append(bookmark)
        } else if let view = try view(line) {
          views.append(view)
        } else {
          rest.append(line)
        }
      } catch {
        report([error])
      }
    }
    let script = script(LessonSource.Fence(words: fence.words, line: fence.line, lines: rest))
    guard goals.contains(id) else {
      let column = fence.words[1].column
      report(fence.line, column, "there is no goal \(quotedForMessage(id))\(didYouMean(id, among: goals))")
      return nil
    }
    guard problems.count == before, let script else { return nil }
    return Solution(
      goal: id, script: script, views: sortedByPosition(views), claims: sortedByPosition(claims),
      bookmarks: sortedByPosition(bookmarks))
  }

  /// Returns the command of a timed line, such as `bookmark` in `3s bookmark one`.
  private func verb(of line: LessonSource.Line) -> String? {
    let words = line.text.words.map(\.text)
    return words.dropFirst(words.first == "at" ? 2 : 1).first
  }
  func keepsRun(_ fence: LessonSource.Fence) -> Bool { fence.lines.contains { verb(of: $0) == "bookmark" } }

  /// Parses a line such as `3s bookmark one`. Returns nil for any other line.
  private func bookmark(_ line: LessonSource.Line) throws(Diagnostic) -> Timed<String>? {
    guard verb(of: line) == "bookmark" else { return nil }
    var reader = try TokenReader(line.text, line: line.number)
    let position = try reader.position()
    try reader.expect(word: "bookmark")
    let name = try reader.name("the name of a run", among: [])
    try reader.expectEnd()
    return Timed(position, name.text)
  }

  /// The view commands that a solution may contain. They do not change the run.
  private static let views = [
    "play", "pause", "speed", "step", "seek", "mark", "select", "focus", "zoom", "view", "scale",
    "node-view", "why",
  ]

  /// Parses a line such as `3s label n1 3 n2 5 before`. Returns nil for any other line.
  private func claim(_ line: LessonSource.Line) throws(Diagnostic) -> Timed<Claim>? {
    guard verb(of: line).map(Claim.verbs.contains) == true else { return nil }
    var reader = try TokenReader(line.text, line: line.number)
    let position = try reader.position()
    var start = reader
    _ = start.take()
    let claim = try Claim(&reader)
    try reader.expectEnd()
    let names = scenario?.roster.names ?? []
    for event in claim.events where !names.isEmpty && !names.contains(event.node) {
      throw start.unexpected("events of nodes or clients (\(listed(names)))", among: names)
    }
    if case .label(let label) = claim, label.first == label.second {
      throw start.unexpected("two different events")
    }
    return Timed(position, claim)
  }

  /// Parses a timed line with a view command. Returns nil for any other line.
  private func view(_ line: LessonSource.Line) throws(Diagnostic) -> Timed<String>? {
    guard let first = line.text.words.first?.text, first == "at" || first.first?.isNumber == true,
      let verb = verb(of: line), Self.views.contains(verb)
    else { return nil }
    var reader = try TokenReader(line.text, line: line.number)
    let position = try reader.position()
    _ = try reader.bare("a command")
    if verb == "step", reader.take(word: "back") {
      try reader.expectEnd()
      return Timed(position, "step_back")
    }
    if verb == "node-view" {
      let nodes = scenario?.roster.nodes ?? []
      let token = try reader.bare("a node", among: nodes)
      guard nodes.isEmpty || nodes.contains(token.text) else {
        throw reader.unexpected("a node (\(listed(nodes)))", at: token, among: nodes)
      }
    } else if !reader.isAtEnd, verb != "step" {
      _ = reader.take()
    }
    try reader.expectEnd()
    return Timed(position, verb.replacing("-", with: "_"))
  }

  private mutating func script(_ fence: LessonSource.Fence) -> Script? {
    guard let commands else { return nil }
    var reader = ScriptReader(text: commands)
    let before = problems.count
    for line in fence.lines {
      do {
        try reader.read(line.text, line: line.number)
      } catch {
        report([error])
      }
    }
    guard problems.count == before else { return nil }
    do {
      let script = try reader.finish()
      let last = max(script.until?.instant ?? .zero, script.commands.last?.position.instant ?? .zero)
      if last - .zero > LessonLimits.runTime {
        report(
          fence.line, 1,
          "this \(fence.verb) lasts longer than \(LessonLimits.runTime.text), the limit for a lesson")
        return nil
      }
      if script.commands.isEmpty, script.until == nil {
        report(fence.line, 1, "this \(fence.verb) needs a line such as 4s heal or until 12s")
        return nil
      }
      return script
    } catch {
      report([error])
      return nil
    }
  }

  /// The name that `reset:` gives to the learner's run.
  static func resetName(_ fence: LessonSource.Fence) -> (text: String, place: SourceLocation)? {
    for line in fence.lines where line.text.trimmed.hasPrefix("reset:") {
      guard let word = line.text.words.last, word.text != "reset:" else { continue }
      let text = word.text.hasPrefix("reset:") ? String(word.text.dropFirst(6)) : word.text
      return (text, SourceLocation(line.number, word.column))
    }
    return nil
  }

  mutating func allowed(_ fence: LessonSource.Fence) -> Allowed? {
    var out = Allowed()
    var keys: [String] = []
    for (text, place) in statements(fence) {
      let (key, rest, start) = keyed(text, at: place) ?? ("", "", place)
      switch key {
      case "allow": out.commands = commandNames(rest, at: start)
      case "reset":
        if !rest.isIdentifier(dashes: false) { report(start, "reset: needs the name of one run") }
        out.reset = rest
      case "keep":
        if rest != "settings" { report(start, "write this line as keep: settings") }
        out.keepsSettings = true
      case "with": out.setting = setting(rest, at: start, after: "with")
      case "workload": out.workload = workload(rest, at: start)
      case "start":
        if rest != "playing" { report(start, "write this line as start: playing") }
        out.startsPlaying = true
      default:
        report(
          place, "a line in a do fence starts with try:, allow:, reset:, keep:, with:, workload: or start:")
        continue
      }
      if keys.contains(key) { report(place, "\(key): appears twice") }
      keys.append(key)
    }
    if out.reset == nil, let key = ["keep", "with", "workload"].first(where: keys.contains) {
      report(fence.line, 1, "\(key): needs reset: NAME, the run that it applies to")
    }
    return out
  }

  private mutating func commandNames(_ text: String, at start: SourceLocation) -> [String] {
    if text.isEmpty { report(start, "allow: needs command names; omit it to allow everything") }
    for (word, column) in text.words where !Verbs.all.contains(word.replacing("-", with: "_")) {
      let near = didYouMean(word, among: Verbs.all)
      report(start.line, start.column + column - 1, "\(quotedForMessage(word)) is not a command\(near)")
    }
    return text.words.map { $0.text.replacing("-", with: "_") }.filter(Verbs.all.contains)
  }

  /// Parses one line of a script, such as `every 500ms until 5m op client read greeting`.
  private mutating func workload(_ text: String, at start: SourceLocation) -> [Timed<Command>] {
    // The padding keeps the columns in error messages right.
    let line = LessonSource.Line(
      number: start.line, text: String(repeating: " ", count: start.column - 1) + text)
    return script(LessonSource.Fence(words: [("workload", 1)], line: start.line, lines: [line]))?.commands
      ?? []
  }

  /// Parses a setting such as `set rule majority`.
  mutating func setting(_ text: String, at place: SourceLocation, after key: String) -> Command? {
    guard let commands else { return nil }
    do {
      let found = try commands.parse(text, at: place.line, column: place.column)
      if case .set = found { return found }
      report(place, "use set to change a setting: \(key): set NAME VALUE")
    } catch {
      report([error])
    }
    return nil
  }

  /// The name that a contrast gives to its run.
  static func contrastName(_ fence: LessonSource.Fence) -> String? {
    for line in fence.lines {
      let words = line.text.words.map(\.text)
      if words.count > 3, words[0] == "replay", words[2] == "as" { return words[3] }
    }
    return nil
  }

  /// Parses a line such as `replay alone as majority with set rule majority`.
  mutating func contrast(_ fence: LessonSource.Fence) -> ReplayWithChange? {
    let lines = statements(fence)
    guard let (text, place) = lines.first, lines.count == 1 else {
      report(fence.line, 1, "a contrast has one line: replay RUN as RUN with COMMAND")
      return nil
    }
    let words = text.words
    guard words.count > 5, words[0].text == "replay", words[2].text == "as", words[4].text == "with" else {
      report(place, "write this line as replay RUN as RUN with COMMAND")
      return nil
    }
    let original = words[1].text
    let name = words[3].text
    let known = runsHere.filter { $0 != name }
    if !known.contains(original) {
      let near = didYouMean(original, among: known)
      let message = "no run \(quotedForMessage(original)) is defined before this line\(near)"
      report(place.line, place.column + words[1].column - 1, message)
    }
    if !name.isIdentifier(dashes: false) {
      let column = place.column + words[3].column - 1
      report(place.line, column, "\(quotedForMessage(name)) is not a valid run name")
    }
    let column = words[5].column
    guard let commands else { return nil }
    do {
      let command = try commands.parse(
        String(text.dropFirst(column - 1)), at: place.line, column: place.column + column - 1)
      return ReplayWithChange(original: original, name: name, command: command)
    } catch {
      report([error])
      return nil
    }
  }
}
