import Engine
import Sessions

/// The text that says how a run violated a guarantee of its system.
extension Violation {
  /// The whole sentence, such as `at 5.2s, as n2 received n1>n2 syncLog#3: broken promise: ...`.
  package var sentence: String { "\(circumstances): guarantee violated: \(promise)" }

  private var circumstances: String {
    if case .stopped(let gap, let healed) = cause {
      return "from \(time.inSeconds) on, \(whole(since: healed)), not once in \(gap.text)"
    }
    return "at \(time.inSeconds)" + details
  }
  private var details: String {
    switch cause {
    case .event(let event): event.flatMap(text).map { ", as \($0)" } ?? ""
    case .storm(let count): ", after \(count) events"
    case .lostWrite(let write, let others):
      ", \(acknowledgement(of: write)), can no longer be read\(more(others))"
    case .staleRead(let read, let missed, let others): ", " + text(read, missed) + more(others)
    case .disorder(let finding): ", \(finding)"
    case .unmet(let healed), .stopped(_, let healed): ", \(whole(since: healed))"
    case .unanswered(let operation, let others, let healed):
      ", \(text(operation)), started at \(operation.invoked.inSeconds), "
        + (operation.status == .pending ? "is still pending" : "ended with \(operation.status.text)")
        + "\(more(others)), \(whole(since: healed))"
    case .refused(let last, let settled, let healed):
      ", each \(last.kind) since \(settled.inSeconds) was refused, most recently \(text(last)), "
        + whole(since: healed)
    }
  }

  /// The text of an event, such as `n2 received n1>n2 syncLog#3`; nil if it is no event of a node.
  private func text(_ event: TraceView) -> String? {
    guard let node = event.node.map(roster.name) else { return nil }
    switch event.content {
    case .boot: return "\(node) started"
    case .timer: return "\(node) fired its \(event.text)"
    case .request: return "\(node) was asked to \(event.text)"
    case .message:
      guard let message = event.message else { return nil }
      let isRequest = roster.isClient(message.from)
      return "\(node) received \(CommandText(roster: roster).print(message))"
        + (isRequest ? " (\(event.text))" : "")
    default: return nil
    }
  }

  private func text(_ read: Engine.Operation, _ missed: Engine.Operation?) -> String {
    let answer = read.output.map { $0 == .none ? "nothing" : $0.description } ?? "nothing"
    let request = "\(text(read)), started at \(read.invoked.inSeconds),"
    return "\(request) got \(answer) from \(roster.name(read.node))"
      + (missed.map { " and missed \(acknowledgement(of: $0))" } ?? "")
  }
  /// The text of an acknowledged write, such as `write k v3 by east, acknowledged at 3.2s by n2`.
  private func acknowledgement(of operation: Engine.Operation) -> String {
    let time = operation.returned.map { " at \($0.inSeconds)" } ?? ""
    return "\(text(operation)), acknowledged\(time) by \(roster.name(operation.node))"
  }
  private func text(_ operation: Engine.Operation) -> String {
    let words = operation.words.map(CommandText(roster: roster).print).joined(separator: " ")
    let who = roster.name(operation.client)
    return roster.isClient(operation.client) ? "\(words) by \(who)" : "\(words) at \(who)"
  }
  private func whole(since healed: Instant) -> String { "with no faults since \(healed.inSeconds)" }
  private func more(_ count: Int) -> String { count > 0 ? " (and \(count) more)" : "" }
}

extension Instant {
  /// The instant as scripts write it, such as `5.2s`.
  fileprivate var inSeconds: String { (self - Instant.zero).inSeconds }
}
