import Engine

/// The recent events that a sequence diagram shows.
public struct SequenceEvents: Sendable {
  /// A point in the trace.
  public struct Moment: Equatable, Sendable {
    public let index: Int
    public let time: Instant

    /// The Lamport timestamp of the event, or nil if it isn't known.
    public var lamport: Int?

    package init(index: Int, time: Instant) {
      self.index = index
      self.time = time
    }

    init(_ event: TraceEvent) {
      self.init(index: event.index, time: event.time)
      lamport = event.ticksLogicalClock ? event.lamport : nil
    }
  }

  /// What has become of a message.
  public enum Fate: Equatable, Sendable {
    case delivered, inFlight
    case lost(LossReason)
    /// Stopped on the link by a hold or a clog.
    case held
    /// Waiting for a busy or frozen receiver, or to be delivered by hand.
    case queued
    /// Sent by the node whose view this is, which can't tell what happened next.
    case unknown

    public var isLost: Bool { if case .lost = self { true } else { false } }

    var text: String {
      switch self {
      case .delivered: "delivered"
      case .inFlight: "in flight"
      case .lost: "lost"
      case .held: "held"
      case .queued: "waiting to be handled"
      case .unknown: "sent"
      }
    }
  }

  /// One arrow.
  public struct Message: Sendable {
    public fileprivate(set) var name: MessageName
    let plainLabel: Caption
    public fileprivate(set) var sent: Moment

    /// When the message was delivered or lost, or nil if that hasn't happened yet.
    public internal(set) var ended: Moment?

    public internal(set) var fate = Fate.queued

    /// Whether the message was held and has been released.
    public internal(set) var wasHeld = false

    /// Whether it waited until someone chose to deliver it.
    public internal(set) var wasDeliveredByHand = false

    /// Replaces the label with something that neither end could know. A node's view leaves it out.
    public var hindsight: Caption?

    public var label: Caption { hindsight ?? plainLabel }

    /// The trace index at which the message was delivered or lost, or `Int.max` if it hasn't been.
    public var endIndex: Int { ended?.index ?? .max }
  }

  /// A few words about something that a node did.
  public struct Mark: Sendable {
    public let node: NodeID

    /// The event that caused it.
    public let moment: Moment

    /// The trace index of the record that it's about.
    public let recordIndex: Int

    let plainCaption: Caption

    /// Replaces the caption with something that the node couldn't know. Its own view leaves it out.
    public var hindsight: Caption?

    /// A muted caption is left out if it would need a row of its own and rows are scarce.
    public var caption: Caption { hindsight ?? plainCaption }
  }

  /// A stretch of a lifeline during which the node holds a lock or waits for something.
  public struct Span: Sendable {
    public let node: NodeID
    public let caption: Caption

    /// The trace index of the event that began the span.
    public let start: Int

    /// The trace index of the event that ended it, or nil if it's still going on.
    public internal(set) var end: Int?
  }

  /// The start or the end of a partition.
  public struct NetworkChange: Sendable {
    public let moment: Moment
    public let isHealed: Bool
  }

  /// A line across all lifelines that starts a new round.
  public struct Divider: Sendable {
    /// The node whose event starts the round.
    let node: NodeID

    public let moment: Moment
    public let caption: Caption
  }

  /// In the order in which they were sent.
  public var messages: [Message] = []

  public var marks: [Mark] = []
  public internal(set) var spans: [Span] = []
  package internal(set) var outages: [FaultPeriod] = []
  public internal(set) var networkChanges: [NetworkChange] = []
  public internal(set) var dividers: [Divider] = []

  /// Returns only what happened at one node. It sees just its own end of each message, and it can't tell that
  /// it was frozen or that a message is a copy.
  func seen(by viewpoint: NodeID) -> SequenceEvents {
    var events = SequenceEvents()
    for var message in messages {
      message.hindsight = nil
      if message.name.from == viewpoint, message.name.copy == nil {
        message.ended = nil
        message.fate = .unknown
        events.messages.append(message)
      } else if message.name.to == viewpoint, message.fate == .delivered, let ended = message.ended {
        message.name = message.name.original
        message.sent = Moment(index: ended.index, time: ended.time)
        events.messages.append(message)
      }
    }
    events.messages.sort { $0.sent.index < $1.sent.index }
    events.marks = marks.filter { $0.node == viewpoint }
    for index in events.marks.indices { events.marks[index].hindsight = nil }
    events.dividers = dividers.filter { $0.node == viewpoint }
    events.spans = spans.filter { $0.node == viewpoint }
    events.outages = outages.filter { $0.node == viewpoint && $0.kind == .down }
    return events
  }
}
