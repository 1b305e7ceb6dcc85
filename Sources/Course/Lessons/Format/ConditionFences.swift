import Conditions
import Documents
import Engine
import Sessions

/// Parses the fences (fenced code blocks) that contain conditions, such as `goal`, `watch` and `hint`.
extension LessonReader {
  /// Parses and type-checks a condition that extends to the end of the line. `includingLaterRuns` lets it
  /// refer to runs from later steps.
  mutating func condition(
    _ text: some StringProtocol, at location: SourceLocation, includingLaterRuns: Bool = false
  ) -> CheckedCondition? {
    condition(text, at: location, includingLaterRuns: includingLaterRuns, endsWithArrow: false)?.condition
  }

  /// Like the overload above, but if `endsWithArrow` is true, it requires a `->` and also returns the text
  /// after it.
  private mutating func condition(
    _ text: some StringProtocol, at location: SourceLocation, includingLaterRuns: Bool = false,
    endsWithArrow: Bool
  ) -> (condition: CheckedCondition?, rest: String)? {
    do {
      let expression: Expression
      var rest: String?
      if endsWithArrow {
        let prefix = try ConditionText.parsePrefix(text, at: location)
        expression = prefix.expression
        rest = prefix.rest
        guard rest != nil else {
          report(location.line, location.column + text.count, "expected \"->\" after this condition")
          return nil
        }
      } else {
        expression = try ConditionText.parse(text, at: location)
      }
      guard let scope = currentScope(includingLaterRuns: includingLaterRuns) else { return (nil, rest ?? "") }
      return (try ConditionCheck.check(expression, in: scope), rest ?? "")
    } catch {
      report([error])
      return nil
    }
  }

  /// Returns a fence's lines, trimmed, with their locations, and without blank lines or comments.
  func statements(_ fence: DocumentSource.Fence) -> [(text: String, location: SourceLocation)] {
    fence.lines.compactMap { line in
      let text = line.text.trimmed
      let isSkipped = text.isEmpty || isComment(text, inFence: fence.kind.lowercased())
      return isSkipped ? nil : (text, SourceLocation(line.number, line.text.indent + 1))
    }
  }

  private func isComment(_ text: String, inFence kind: String) -> Bool {
    guard text.first == "#" else { return false }
    guard let next = text.dropFirst().first else { return true }
    // A sentence can be wrapped before #2 or #general.
    if ["quiz", "predict", "hint"].contains(kind) { return next.isWhitespace }
    if next.isNumber { return false }
    // A label can start with a number sign, as in "# of leaders".
    guard kind == "goal", next != "#", let line = splitAtColon(text, at: SourceLocation(1, 1)) else {
      return true
    }
    let rest = removingComment(from: plainSpelling(of: line.rest, as: .expression)).trimmed
    guard let expression = try? ConditionText.parse(rest, at: line.location) else { return true }
    return !readsRun(expression)
  }

  /// Splits `key: rest` at the first colon, or returns nil if there's none. The returned location is where
  /// `rest` starts.
  func splitAtColon(
    _ text: String, at location: SourceLocation
  ) -> (key: String, rest: String, location: SourceLocation)? {
    guard let colon = text.firstIndex(of: ":") else { return nil }
    let rest = text[text.index(after: colon)...]
    let column = location.column + text.distance(from: text.startIndex, to: rest.startIndex) + rest.indent
    return (text[..<colon].trimmed, rest.trimmed, SourceLocation(location.line, column))
  }

  /// Like `splitAtColon`, for a line whose key is one of ours. That comes back in lowercase, and the rest is
  /// plainly spelled and without a comment, unless it's a sentence.
  func setting(
    in text: String, at location: SourceLocation
  ) -> (key: String, rest: String, location: SourceLocation)? {
    guard let (key, rest, start) = splitAtColon(text, at: location) else { return nil }
    if key.spells("given") { return ("given", rest, start) }
    let syntax: LineSyntax = key.spells("turns") ? .expression : .words
    return (key.lowercased(), removingComment(from: plainSpelling(of: rest, as: syntax)).trimmed, start)
  }

  /// Returns the key of a goal's line in lowercase, or nil if it has a label instead. A label can be one of
  /// these words too, so what follows has to fit.
  private static func goalKey(_ label: String, before rest: String) -> String? {
    let key = label.lowercased()
    let fits =
      switch key {
      case impossibleKey: key == label || rest.firstKeyword == "set"
      case lostKey: key == label || rest.contains("->")
      case gradedKey: key == label || ["no", "yes"].contains(rest.lowercased())
      case winKey: rest.first == "\""
      default: false
      }
    return fits ? key : nil
  }

  private static func problem(withLabel label: String) -> String? {
    if label.first == "#", label.dropFirst().first?.isNumber != true, !label.lowercased().hasPrefix("# of ") {
      return "this could be a comment or a part of the goal; start a comment with ##, or a label with a word"
    }
    guard label.count > LessonLimits.maxLabelLength else { return nil }
    return "a label has at most \(LessonLimits.maxLabelLength) characters, found \(label.count)"
  }

  mutating func goal(_ fence: DocumentSource.Fence) -> Goal? {
    var parts: [Goal.Part] = []
    var assertions: [ImpossibilityAssertion] = []
    var failures: [Watch] = []
    var winSentence: String?
    var isGraded = true
    var hasPart = false
    for (text, location) in statements(fence) {
      guard let (label, written, start) = splitAtColon(text, at: location), !label.isEmpty else {
        report(location, "write a goal line as label: condition")
        hasPart = true
        continue
      }
      let rest = removingComment(from: plainSpelling(of: written, as: .expression)).trimmed
      let key = Self.goalKey(label, before: rest)
      hasPart = hasPart || key == nil
      if key == Self.impossibleKey {
        if let assertion = impossibilityAssertion(rest, at: start) { assertions.append(assertion) }
        continue
      }
      if key == Self.lostKey {
        if let failure = failure(rest, at: start) { failures.append(failure) }
        continue
      }
      if key == Self.winKey {
        if winSentence != nil { report(location, "this label appears twice") }
        winSentence = sentence(ofWin: rest, at: start)
        continue
      }
      if key == Self.gradedKey {
        if !rest.spells("no") { report(start, "write graded: no, or leave this line out to grade the goal") }
        isGraded = false
        continue
      }
      if let problem = Self.problem(withLabel: label) {
        report(location, problem)
        continue
      }
      if parts.contains(where: { $0.label == label }) { report(location, "this label appears twice") }
      guard let condition = condition(rest, at: start) else { continue }
      parts.append(Goal.Part(label: label, condition: condition, line: location.line))
    }
    if !hasPart { report(fence.line, 1, "a goal needs a line: label: condition") }
    guard let id = fence.id, !parts.isEmpty else { return nil }
    let goal = Goal(
      id: id, parts: parts, failures: failures, winSentence: winSentence, impossibleUnder: assertions,
      isGraded: isGraded)
    checkImpossibilityAssertions(of: goal)
    return goal
  }

  static let lostKey = "lost"
  private static let gradedKey = "graded"
  private static let winKey: String = "win"

  /// Parses the quoted sentence of a `win:` line.
  private mutating func sentence(ofWin text: String, at location: SourceLocation) -> String? {
    let pause = failureReason(text, at: location)
    if pause?.callout != nil { report(location, "a win: line has no callout, so put that in a watch") }
    return pause?.message
  }

  /// Parses the rest of a line such as `lost: any(nodes where down) -> "That took a crash."`.
  mutating func failure(_ text: String, at location: SourceLocation) -> Watch? {
    guard let (condition, reason) = condition(text, at: location, endsWithArrow: true) else { return nil }
    let start = SourceLocation(location.line, location.column + text.count - reason.count)
    guard let pause = failureReason(reason, at: start), let condition else { return nil }
    rejectOtherRuns(in: condition, of: "lost: line", at: location)
    return Watch(label: Self.lostKey, condition: condition, pause: pause)
  }

  /// Parses the sentence of a `lost:` line, which can have a callout like that of a pause.
  mutating func failureReason(_ text: String, at location: SourceLocation) -> Pause? {
    guard text.trimmed.hasPrefix("\"") else {
      report(location, "write this line as lost: condition -> \"why the goal is out of reach\"")
      return nil
    }
    let keyword = "pause"
    return pause(keyword + text, at: SourceLocation(location.line, location.column - keyword.count))
  }

  mutating func watches(_ fence: DocumentSource.Fence) -> [(line: Int, watch: Watch)] {
    var watches: [(line: Int, watch: Watch)] = []
    for (text, location) in statements(fence) {
      guard let (label, rest, start) = splitAtColon(text, at: location), !label.isEmpty else {
        report(location, "write a watch line as label: condition -> pause \"sentence\"")
        continue
      }
      guard let (condition, action) = condition(rest, at: start, endsWithArrow: true) else { continue }
      let column = location.column + text.count - action.count
      guard let pause = pause(action, at: SourceLocation(location.line, column)) else { continue }
      if let condition {
        rejectOtherRuns(in: condition, of: "watch", at: start)
        watches.append((location.line, Watch(label: label, condition: condition, pause: pause)))
      }
    }
    if statements(fence).isEmpty { report(fence.line, 1, "a watch needs a line") }
    return watches
  }

  /// Reports a condition that queries other runs. Such a query replays those runs, which is too slow for a
  /// `watch` (evaluated after every event) or a `hint` (evaluated every frame).
  private mutating func rejectOtherRuns(
    in condition: CheckedCondition, of fenceName: String, at location: SourceLocation
  ) {
    if condition.readsOtherRuns {
      report(location, "a \(fenceName) can't query other runs with in_run")
    }
  }

  /// Whether any braces in `text` hold a query about the run, as opposed to a set such as {1,2} or {n1}.
  private func hasLiveValue(_ text: String) -> Bool {
    text.split(separator: "{", omittingEmptySubsequences: false).dropFirst().contains { rest in
      guard let end = rest.firstIndex(of: "}"),
        let expression = try? ConditionText.parse(rest[..<end], at: SourceLocation(1, 1))
      else { return false }
      return readsRun(expression)
    }
  }

  private func readsRun(_ expression: Expression) -> Bool {
    switch expression.form {
    case .literal: return false
    case .negative(let operand): return readsRun(operand)
    case .binary(_, let left, let right): return readsRun(left) || readsRun(right)
    case .list(let items), .and(let items), .or(let items): return items.contains(where: readsRun)
    case .name(let name, arguments: nil):
      guard let scope = currentScope() else { return false }
      return !scope.roster.names.contains(name) && !ConditionChecker(scope).candidates(name).isEmpty
    default: return true
    }
  }

  private mutating func pause(_ text: String, at location: SourceLocation) -> Pause? {
    do {
      let pause = try Pause(parsing: text, at: location, scenario: scenario)
      if hasLiveValue(pause.message) || hasLiveValue(pause.callout?.text ?? "") {
        report(location, "live values such as {n1.term} only work in prose, so say it in words here")
      }
      return pause
    } catch {
      report([error])
      return nil
    }
  }

  mutating func hints(_ fence: DocumentSource.Fence) -> Hints? {
    var hints = Hints(condition: nil, texts: [])
    var hasCondition = false
    for (text, location) in statements(fence) {
      if let (key, rest, start) = splitAtColon(text, at: location),
        key == "when" || key.spells("when") && hints.texts.isEmpty
      {
        if hasCondition || !hints.texts.isEmpty {
          report(location, "put a single when: before the first hint")
        }
        hasCondition = true
        hints.condition = condition(rest, at: start)
        if let condition = hints.condition { rejectOtherRuns(in: condition, of: "hint", at: start) }
        continue
      }
      let digits = text.prefix { $0.isASCII && $0.isNumber }
      if !digits.isEmpty,
        text.dropFirst(digits.count).hasPrefix(".") || text.hasPrefix("\(hints.texts.count + 1))")
      {
        let hint = text.dropFirst(digits.count + 1).trimmed
        if Int(digits) != hints.texts.count + 1 {
          report(location, "the next hint is number \(hints.texts.count + 1)")
        }
        if hint.isEmpty { report(location, "this hint is empty") }
        if hint.trimmingPrefix("`").hasPrefix(":") {
          report(location, "leave out the commands: after the last hint, Show me plays the solution")
        }
        hints.texts.append(hint)
      } else if hints.texts.isEmpty {
        report(location, "hints are numbered: 1. Look at ...")
        hints.texts.append(text)
      } else {
        hints.texts[hints.texts.count - 1] += " " + text
      }
    }
    if hints.texts.isEmpty { report(fence.line, 1, "a hint needs a numbered list: 1. Look at ...") }
    return hints.texts.isEmpty ? nil : hints
  }
}
