import Engine

/// A sequence diagram: a lifeline for each node and client, and an arrow for each recent message.
///
/// Everything on it is ordered by trace index rather than by time, so a quiet second takes up no space.
public struct SequenceFigure: Figure {
  /// One node or client.
  public struct Lifeline: Sendable {
    public var card: Card

    /// The node's state in a word or two, shown where its lifeline meets the present.
    public var status: Caption?

    /// Replaces the status with something that the node couldn't know. Its own view leaves it out.
    public var hindsight: Caption?

    /// What to call the node when it crashes, since its card no longer says what it was.
    public var role: String?

    /// Whether the node exchanges messages with the one before it. If not, the two can sit closer together.
    public var talksToPrevious = true

    /// A name for this node and its neighbors of the same kind, which share one box on a small stage.
    public var group: String?

    /// The node that's owed a reply which this one has yet to send.
    public var owesReplyTo: NodeID?

    public init(_ card: Card, status: Caption? = nil, talksToPrevious: Bool = true) {
      self.card = card
      self.status = status
      self.talksToPrevious = talksToPrevious
    }
  }

  /// How faithfully the arrows show when each message was sent and received.
  public enum Detail: Sendable {
    /// Every arrow is straight, and each lifeline shows its messages in the order in which they arrived.
    case arrivalOrder
    /// A message that was held or overtaken also shows where it left its sender.
    case reordering
    /// Every send and receive is in its true place, so that any chain of arrows is a causal one.
    case causality
    /// Like `causality`, with a Lamport timestamp at each end of each arrow.
    case lamportTimestamps

    /// Whether every send and receive is in its true place.
    public var isExact: Bool { self == .causality || self == .lamportTimestamps }
  }

  /// From left to right.
  public var lifelines: [Lifeline]

  public private(set) var events: SequenceEvents
  public let detail: Detail

  /// The events that matter most, for a stage that's too short for all of them.
  public var keyEvents: SequenceEvents?

  /// A sentence about what's happening or going wrong.
  public var remark: Caption?

  public init(_ lifelines: [Lifeline], events: SequenceEvents, detail: Detail = .reordering, remark: Caption?)
  {
    self.lifelines = lifelines
    self.events = events
    self.detail = detail
    self.remark = remark
  }

  /// The figure with only its key events, or nil if it has none.
  public var abridged: SequenceFigure? {
    guard let keyEvents else { return nil }
    var figure = self
    figure.events = keyEvents
    return figure
  }

  public func seen(by viewpoint: NodeID) -> SequenceFigure {
    var figure = self
    for index in lifelines.indices {
      figure.lifelines[index].hindsight = nil
      figure.lifelines[index].card = lifelines[index].card.seen(by: viewpoint)
      guard lifelines[index].card.node != viewpoint else { continue }
      figure.lifelines[index].status = nil
      figure.lifelines[index].owesReplyTo = nil
    }
    figure.events = events.seen(by: viewpoint)
    figure.keyEvents = nil
    figure.remark = nil
    return figure
  }

  public func sentences(in world: any NodeSource) -> [String] {
    let nodes = lifelines.compactMap { lifeline in
      var card = lifeline.card
      if let status = lifeline.hindsight ?? lifeline.status { card.lines.append(Card.Line(status)) }
      return card.sentence(in: world)
    }
    let messages = events.messages.suffix(4).map { message in
      let link = "\(world.roster.name(message.name.from)) to \(world.roster.name(message.name.to))"
      return "\(link): \(message.label.text) (\(message.fate.text))."
    }
    return nodes + messages + (remark.map { ["\($0.text)."] } ?? [])
  }
}
