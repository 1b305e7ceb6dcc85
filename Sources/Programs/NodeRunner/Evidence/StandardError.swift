import Engine

/// The end of what a node wrote to standard error, which may say why it went quiet without exiting.
private struct StandardError {
  private static let minLineCount = 200
  private static let maxLineCount = 5_000

  let hasError: Bool
  let paragraphs: [String]

  /// Fails if the node wrote nothing.
  init?(of node: NodeID, in world: any World) {
    var lines: [String] = []
    let lastAnswer = world.history.last { $0.node == node && $0.output != nil }?.invoked ?? .zero
    // Another thread may have gone on logging for a long time, so look as far back as the last answer.
    for index in (0..<world.traceCount).reversed() where world.traceKind(index) == .note {
      let entry = world.traceView(index)
      if lines.count >= (entry.time < lastAnswer ? Self.minLineCount : Self.maxLineCount) { break }
      guard entry.node == node, case .note(let note) = entry.content, case .log(let line)? = note.parts.first
      else { continue }
      lines.append(line)
    }
    guard !lines.isEmpty else { return nil }
    let excerpt = CrashLog.excerpt(of: lines.reversed())
    let name = world.roster.name(node)
    let heading = (excerpt.last == lines.first ? "The end of" : "From") + " \(name)'s standard error:"
    let advice =
      "Start with that error. If nothing caught it, it may have ended one thread while another kept the "
      + "process alive."
    hasError = CrashLog.lastError(in: excerpt) != nil
    paragraphs = [heading] + excerpt.map { "  " + $0 } + (hasError ? [advice] : [])
  }
}

extension TestFailure {
  /// If this is about a node that went quiet, returns it with that node's standard error ahead of the advice.
  func showingStandardError(in world: any World) -> TestFailure {
    guard let log = standardError(in: world) else { return self }
    var lines = explanation.split(separator: "\n").map(String.init)
    // The first line says what happened. If there are more, the last one is our guess at why.
    lines.insert(contentsOf: log.paragraphs, at: lines.count > 1 ? lines.count - 1 : lines.count)
    return TestFailure(kind, at: time, lines.joined(separator: "\n"))
  }

  private func standardError(in world: any World) -> StandardError? {
    func logOfUnansweredRequest() -> StandardError? {
      let request = world.history.first {
        $0.status == .timeout && ($0.invoked == time || $0.returned == time)
      }
      return request.flatMap { StandardError(of: $0.node, in: world) }
    }
    switch kind.name {
    case "stopped-answering", "stopped-serving", "nothing-succeeded", "never-succeeded", "no-final-read":
      return logOfUnansweredRequest()
    // These usually have other causes, so a log is only worth showing if it has an error.
    case Kind.lowAvailability.name:
      return logOfUnansweredRequest().flatMap { $0.hasError ? $0 : nil }
    case "no-leader", "leader-not-followed", "no-progress", "never-caught-up":
      let logs = world.roster.nodes.indices.compactMap { StandardError(of: NodeID($0), in: world) }
      return logs.first { $0.hasError }
    default: return nil
    }
  }
}
