import Engine

/// Descriptions of how a run violated one of its system's guarantees.
extension Violation {
  /// A one-line summary, such as `at 5.2s, as n2 received n1>n2 syncLog#3: guarantee violated: ...`.
  package var summary: String { "\(circumstances): guarantee violated: \(guarantee)" }

  /// When and how the guarantee was violated, such as `at 5.2s, after 100000 events`.
  private var circumstances: String {
    if case .stalled(let maxGap, let healedAt) = cause {
      return "from \(time.scriptText) on, \(faultFreePeriod(since: healedAt)), not once in \(maxGap.text)"
    }
    return "at \(time.scriptText)" + details
  }

  private var details: String {
    switch cause {
    case .event(let event): event.flatMap(describe).map { ", as \($0)" } ?? ""
    case .messageStorm(let count): ", after \(count) events"
    case .lostWrite(let write, let otherCount):
      ", \(describe(acknowledgedWrite: write)), can no longer be read\(andMore(otherCount))"
    case .lostUserWrites(let count): ", \(counted(count, "write")) confirmed to users can no longer be read"
    case .staleRead(let read, let missedWrite, let otherCount):
      ", " + describe(staleRead: read, missedWrite: missedWrite) + andMore(otherCount)
    case .falseRefusal(let refusal, let otherCount): ", " + describe(refusal) + andMore(otherCount)
    case .notLinearizable(let finding), .pastLoss(let finding): ", \(finding)"
    case .observed(let sentence): ", \(sentence.dropLast())"
    case .unmetEventualInvariant(let healedAt), .stalled(_, let healedAt):
      ", \(faultFreePeriod(since: healedAt))"
    case .unanswered(let operation, let otherCount, let healedAt):
      ", \(describe(operation)), started at \(operation.invoked.scriptText), "
        + (operation.status == .pending ? "is still pending" : "ended with \(operation.status.text)")
        + "\(andMore(otherCount)), \(faultFreePeriod(since: healedAt))"
    case .refused(let lastOperation, let recoveredAt, let healedAt):
      ", each \(lastOperation.kind) since \(recoveredAt.scriptText) was \(lastOperation.status.text), "
        + "most recently \(describe(lastOperation)), \(faultFreePeriod(since: healedAt))"
    }
  }

  /// Describes an event, such as `n2 received n1>n2 syncLog#3`. Returns nil for kinds of event that don't
  /// run a node's handler.
  private func describe(_ event: TraceEntry) -> String? {
    guard let node = event.node.map(roster.name) else { return nil }
    switch event.content {
    case .boot: return "\(node) started"
    case .timer: return "\(node) fired its \(event.roundedText)"
    case .request: return "\(node) was asked to \(event.text)"
    case .message:
      guard let message = event.message else { return nil }
      let isRequest = roster.isClient(message.from)
      return "\(node) received \(CommandText(roster: roster).print(message))"
        + (isRequest ? " (\(event.text))" : "")
    default: return nil
    }
  }

  /// Describes a stale read and, if known, the write that it missed.
  private func describe(staleRead read: Engine.Operation, missedWrite: Engine.Operation?) -> String {
    let response = read.output.map { $0 == .none ? "nothing" : $0.description } ?? "nothing"
    let request = "\(describe(read)), started at \(read.invoked.scriptText),"
    return "\(request) got \(response) from \(roster.name(read.node))"
      + (missedWrite.map { " and missed \(describe(acknowledgedWrite: $0))" } ?? "")
  }

  private func describe(_ refusal: FalseRefusal) -> String {
    let effect =
      switch refusal.evidence {
      case .read(let read): "\(describe(read)), started at \(read.invoked.scriptText), returned its value"
      case .stored: "the system has stored it"
      case .acknowledged: "a node also acknowledged it"
      }
    let time = refusal.operation.returned.map { " at \($0.scriptText)" } ?? ""
    return "\(describe(refusal.operation)) was refused\(time), but \(effect)"
  }

  /// Describes an acknowledged write, such as `write k v3 by east, acknowledged at 3.2s by n2`.
  private func describe(acknowledgedWrite operation: Engine.Operation) -> String {
    let time = operation.returned.map { " at \($0.scriptText)" } ?? ""
    return "\(describe(operation)), acknowledged\(time) by \(roster.name(operation.node))"
  }

  private func describe(_ operation: Engine.Operation) -> String {
    let request = operation.words.map(CommandText(roster: roster).print).joined(separator: " ")
    let caller = roster.name(operation.client)
    return roster.isClient(operation.client) ? "\(request) by \(caller)" : "\(request) at \(caller)"
  }

  private func faultFreePeriod(since healedAt: Instant) -> String {
    "with no faults since \(healedAt.scriptText)"
  }

  private func andMore(_ count: Int) -> String { count > 0 ? " (and \(count) more)" : "" }
}

extension Instant {
  /// The instant in script syntax, such as `5.2s`.
  fileprivate var scriptText: String { (self - Instant.zero).exactSecondsText }
}
