/// A trace record together with its content.
public struct TraceEntry: Equatable, Sendable {
  public enum Kind: String, Sendable {
    case command, boot, send, receive, lost, timer, serve, reply, note, violation, outcome
  }

  public let event: TraceEvent
  public let content: TraceContent

  /// The run's nodes and clients, for looking up names.
  public let roster: Roster
  public let labels: Labels

  public init(_ event: TraceEvent, _ content: TraceContent, roster: Roster, labels: Labels = Labels()) {
    self.event = event
    self.content = content
    self.roster = roster
    self.labels = labels
  }

  public var index: Int { event.index }
  public var time: Instant { event.time }
  public var kind: Kind { event.kind }
  public var node: NodeID? { event.node }
  public var peer: NodeID? { event.peer }
  public var message: MessageName? { event.message }
  public var lamport: Int { event.lamport }

  /// The command, or nil if this isn't a command record.
  public var command: Command? { if case .command(let command) = content { command } else { nil } }

  public var fault: Fault? { if case .command(.fault(let fault)) = content { fault } else { nil } }

  /// The payload of the message that was sent, received or lost, or nil for other records.
  public var payload: Payload? {
    switch content {
    case .message(let payload), .loss(let payload, _): payload
    default: nil
    }
  }

  public var lossReason: LossReason? { if case .loss(_, let reason) = content { reason } else { nil } }

  /// Why the preceding command was refused, or nil if this isn't a refusal record.
  public var refusal: CommandError? { if case .refusal(let error, _) = content { error } else { nil } }
}

/// A trace record without its content. It's much cheaper than a `TraceEntry`, and enough for drawing
/// diagrams.
public struct TraceEvent: Equatable, Sendable {
  public let index: Int
  public let time: Instant
  public let kind: TraceEntry.Kind

  /// The node or client at which the event happened.
  public let node: NodeID?

  /// The other endpoint, if the event involves a message.
  public let peer: NodeID?

  public let message: MessageName?

  /// The Lamport timestamp, or 0 if the record doesn't tick a logical clock.
  public let lamport: Int

  /// Why the message was lost, if it was.
  public internal(set) var lossReason: LossReason?

  public init(
    index: Int, time: Instant, kind: TraceEntry.Kind, node: NodeID?, peer: NodeID?, message: MessageName?,
    lamport: Int
  ) {
    self.index = index
    self.time = time
    self.kind = kind
    self.node = node
    self.peer = peer
    self.message = message
    self.lamport = lamport
  }

  /// Whether the record is a send, a receive or a local event, and so has logical timestamps. Starting isn't
  /// one of those, and neither is a timer or a request that prompts a send.
  public var ticksLogicalClock: Bool { lamport > 0 }

  /// Whether the record is a point on a node's timeline. Commands (including crashes), losses, notes,
  /// violations and outcomes aren't.
  public var isOnTimeline: Bool {
    switch kind {
    case .boot, .send, .receive, .timer, .serve: node != nil
    case .command, .lost, .reply, .note, .violation, .outcome: false
    }
  }
}

extension TraceSource {
  /// Returns the index of the first record at or after an instant, or `traceCount` if there is none.
  package func firstTraceIndex(atOrAfter time: Instant) -> Int {
    firstTraceIndex(after: time - .microseconds(1))
  }
}
