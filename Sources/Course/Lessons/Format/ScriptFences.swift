import Conditions
import Documents
import Engine
import Sessions

/// Parses the fences (fenced code blocks) that set up runs: `run`, `solution` and `contrast`.
extension LessonReader {
  mutating func scriptedRun(_ fence: DocumentSource.Fence) -> ScriptedRun? {
    var start = Instant.zero
    var lines = fence.lines
    if let index = lines.firstIndex(where: { $0.text.firstKeyword == "play" }) {
      let line = lines.remove(at: index)
      let location = SourceLocation(line.number, line.text.indent + 1)
      switch sceneStart(line.text.trimmed, at: location) {
      case .time(let time): start = time
      case .beforeEnd, .pause: report(location, "a run can only play from a time, as in play from 1s")
      case nil: break
      }
    }
    let commands = DocumentSource.Fence(words: fence.words, line: fence.line, lines: lines)
    guard let script = script(commands) else { return nil }
    if start > .zero, start >= script.until?.instant ?? .zero {
      report(fence.line, 1, "a run that plays from a time needs an until line with a later one")
    }
    return fence.id.map { ScriptedRun(name: $0, script: script, part: part, start: start) }
  }

  mutating func solution(_ fence: DocumentSource.Fence) -> Solution? {
    guard let id = fence.id else { return nil }
    let problemCount = problems.count
    var viewCommands: [Timed<String>] = []
    var viewedNode: String?
    var claims: [Timed<Claim>] = []
    var scriptLines: [DocumentSource.Line] = []
    for line in fence.lines {
      do {
        if let claim = try claim(line) {
          claims.append(claim)
        } else if let command = try viewCommand(line) {
          viewCommands.append(command)
          let node = plainSpelling(of: line.text).words.drop { !$0.text.spells("node-view") }.dropFirst()
            .first?.text
          viewedNode = node.map { scenario?.roster.nodes.spelling(of: $0) ?? $0 } ?? viewedNode
        } else {
          scriptLines.append(line)
        }
      } catch {
        report([error])
      }
    }
    let script = script(
      DocumentSource.Fence(words: fence.words, line: fence.line, lines: scriptLines), acceptsRoles: true)
    guard goalIDs.contains(id) else {
      let column = fence.words[1].column
      report(fence.line, column, "there is no goal \(quotedForMessage(id))\(didYouMean(id, among: goalIDs))")
      return nil
    }
    guard problems.count == problemCount, let script else { return nil }
    return Solution(
      goalID: id, script: script, viewCommands: sortedByPosition(viewCommands),
      claims: sortedByPosition(claims), viewedNode: viewedNode,
      scriptWithRoles: script.roleMoves.isEmpty ? nil : script)
  }

  /// Returns the command name in a timed line, such as `crash` in `3s crash n1`.
  private func commandName(in line: DocumentSource.Line) -> String? {
    guard var reader = try? TokenReader(line.text) else { return nil }
    // If the time is wrong, the caller still has to know whose error that is.
    var timed = reader
    if (try? timed.position()) != nil { return timed.peek?.text.lowercased() }
    guard reader.take(word: "at") || reader.peek?.text.first?.isNumber == true else { return nil }
    _ = reader.take()
    return reader.peek?.text.lowercased()
  }

  /// The view commands that a solution can contain. They don't affect the run.
  private static let solutionViewCommands = [
    "play", "pause", "speed", "step", "seek", "mark", "select", "focus", "view",
    "node-view", "why",
  ]

  /// Parses a claim, which is a statement about the run, such as `3s label n1 3 n2 5 before`. Returns nil for
  /// any other line.
  private func claim(_ line: DocumentSource.Line) throws(Diagnostic) -> Timed<Claim>? {
    guard let name = commandName(in: line), Claim.commandNames.contains(name) else { return nil }
    let names = scenario?.roster.names ?? []
    let text = line.text.replacing(/\w+/) { names.spelling(of: String($0.output)) ?? String($0.output) }
    var reader = try TokenReader(text, line: line.number)
    let position = try reader.position()
    var start = reader
    _ = start.take()
    let claim = try Claim(&reader)
    try reader.expectEnd()
    for event in claim.events where !names.isEmpty && !names.contains(event.node) {
      throw start.unexpected("events of nodes or clients (\(truncatedList(names)))", suggesting: names)
    }
    if case .label(let label) = claim, label.first == label.second {
      throw start.unexpected("two different events")
    }
    return Timed(position, claim)
  }

  /// Parses a timed line with a view command. Returns nil for any other line.
  private func viewCommand(_ line: DocumentSource.Line) throws(Diagnostic) -> Timed<String>? {
    guard let name = commandName(in: line), Self.solutionViewCommands.contains(name) else { return nil }
    var reader = try TokenReader(line.text, line: line.number)
    let position = try reader.position()
    _ = try reader.unquotedToken("a command")
    if name == "step", reader.take(word: "back") {
      try reader.expectEnd()
      return Timed(position, "step_back")
    }
    if name == "node-view" {
      let nodes = scenario?.roster.nodes ?? []
      let token = try reader.unquotedToken("a node", suggesting: nodes)
      guard nodes.isEmpty || nodes.spelling(of: token.text) != nil else {
        throw reader.unexpected("a node (\(truncatedList(nodes)))", at: token, suggesting: nodes)
      }
    } else if !reader.isAtEnd, name != "step" {
      reader.joinUnit()
      _ = reader.take()
    }
    try reader.expectEnd()
    return Timed(position, name.replacing("-", with: "_"))
  }

  mutating func script(_ fence: DocumentSource.Fence, acceptsRoles: Bool = false) -> Script? {
    guard let commandText else { return nil }
    var reader = ScriptReader(commandText: commandText)
    reader.acceptsRoles = acceptsRoles
    let problemCount = problems.count
    for line in fence.lines {
      do {
        try reader.read(line.text, line: line.number)
      } catch {
        report([error])
      }
    }
    guard problems.count == problemCount else { return nil }
    do {
      let script = try reader.finish()
      let positions = [script.until, script.commands.last?.position] + script.roleMoves.map(\.position)
      let end = positions.compactMap { $0?.instant }.max() ?? .zero
      if end - .zero > LessonLimits.maxRunDuration {
        report(
          fence.line, 1,
          "this \(fence.kind) lasts longer than \(LessonLimits.maxRunDuration.text), the limit for a lesson")
        return nil
      }
      if script.commands.isEmpty, script.roleMoves.isEmpty, script.until == nil {
        report(fence.line, 1, "this \(fence.kind) needs a line such as 4s heal or until 12s")
        return nil
      }
      return script
    } catch {
      report([error])
      return nil
    }
  }

  /// Parses a setting such as `set rule majority`.
  ///
  /// - Parameter key: The key that precedes the setting on its line, for error messages.
  mutating func setting(_ text: String, at location: SourceLocation, after key: String) -> Command? {
    guard let commandText else { return nil }
    do {
      let command = try commandText.parse(text, at: location.line, column: location.column)
      if case .set = command { return command }
      report(location, "use set to change a setting: \(key): set NAME VALUE")
    } catch {
      report([error])
    }
    return nil
  }

  /// Returns the name of the replay that a `contrast` fence creates, which is the word after `as`.
  static func replayName(_ fence: DocumentSource.Fence) -> String? {
    for line in fence.lines {
      let words = line.text.words.map(\.text)
      if words.count > 3, words[0].spells("replay"), words[2].spells("as") { return words[3] }
    }
    return nil
  }

  /// Parses a `contrast` fence, which replays a run with one setting changed. An example is `replay alone as
  /// majority with set rule majority`.
  mutating func contrast(_ fence: DocumentSource.Fence) -> ReplayWithChange? {
    let lines = statements(fence)
    guard let (text, location) = lines.first, lines.count == 1 else {
      report(fence.line, 1, "a contrast has one line: replay RUN as RUN with COMMAND")
      return nil
    }
    let words = text.words
    guard words.count > 5, words[0].text.spells("replay"), words[2].text.spells("as"),
      words[4].text.spells("with")
    else {
      report(location, "write this line as replay RUN as RUN with COMMAND")
      return nil
    }
    let original = words[1].text
    let name = words[3].text
    // Later runs of the same step don't count, or two replays could be of each other.
    let stepRuns = runsSoFar
    let earlierRuns = stepRuns[..<(stepRuns.lastIndex(of: name) ?? stepRuns.count)].filter { $0 != name }
    if !earlierRuns.contains(original) {
      let suggestion = didYouMean(original, among: earlierRuns)
      let message = "no run \(quotedForMessage(original)) is defined before this line\(suggestion)"
      report(location.line, location.column + words[1].column - 1, message)
    }
    if !name.isIdentifier(allowingDashes: false) {
      let column = location.column + words[3].column - 1
      report(location.line, column, "\(quotedForMessage(name)) is not a valid run name")
    }
    let column = words[5].column
    guard let commandText else { return nil }
    do {
      let command = try commandText.parse(
        String(text.dropFirst(column - 1)), at: location.line, column: location.column + column - 1)
      return ReplayWithChange(originalName: original, name: name, command: command)
    } catch {
      report([error])
      return nil
    }
  }
}
