/// Looks up a message's payload by its index among all the messages of the run.
typealias MessagePayloads = @Sendable (_ index: UInt32) -> Payload

/// Looks up a message between nodes by the same index, as a value of its system's `Message` type.
typealias NodeMessages = @Sendable (_ index: UInt32) -> (any Sendable)?

/// A message in flight.
public struct MessageSnapshot: Sendable {
  public let name: MessageName

  /// The message's index among all the messages of its run. A corrupted message gets a new index.
  public let index: UInt32

  /// The message's content. It's computed on demand, because most payloads are never displayed.
  public var payload: Payload { payloads(index) }

  /// What the screen calls this kind of message.
  public var label: String { labels[.message(name.kind)] }

  /// The content as the screen shows it.
  public var labeledPayload: Payload { labels.applied(to: payload) }

  private let labels: Labels
  private let payloads: MessagePayloads
  var nodeMessages: NodeMessages = { _ in nil }
  public let sentAt: Instant

  /// When the message will reach its receiver, or nil while it's held, clogged or awaiting manual delivery.
  public let due: Instant?

  /// Whether the message can't arrive without a `deliver` command, even if it's still traveling.
  public internal(set) var needsDelivery = false

  /// How far the message has traveled, from 0 to 1. Use this only for drawing.
  public let progress: Double

  /// Whether the message is a client's request.
  public let isRequest: Bool

  /// Whether the message is a node's reply to a client.
  public let isReply: Bool

  /// The operation and attempt that a request or a reply belongs to. Nil for a message between nodes.
  public internal(set) var call: CallID?

  /// The words that a request was sent with. Empty for any other message.
  public internal(set) var requestWords: [Word] = []

  /// The value that a reply was sent with. Nil for any other message.
  public internal(set) var replyValue: Value?

  /// Whether the link is currently cut or partitioned, so that the message will be lost on arrival unless
  /// the link is repaired first.
  public let willBeBlocked: Bool

  /// Whether the message is waiting at the sender because its link is clogged.
  public let isClogged: Bool

  public let isCorrupt: Bool

  /// Whether the message is waiting at the receiver for a `deliver` command.
  public let isAwaitingDelivery: Bool

  /// How many messages have been delivered by a `deliver` command since this one was sent.
  public let deliveriesSinceSent: Int

  /// Whether a `hold` command has stopped the message.
  public var isHeld: Bool { due == nil && !isClogged && !isAwaitingDelivery }

  public init(
    name: MessageName, index: UInt32 = 0, payloads: @escaping @Sendable (UInt32) -> Payload, sentAt: Instant,
    due: Instant?, progress: Double, isRequest: Bool, isReply: Bool, willBeBlocked: Bool,
    isClogged: Bool = false, isCorrupt: Bool = false, isAwaitingDelivery: Bool = false,
    deliveriesSinceSent: Int = 0, labels: Labels = Labels()
  ) {
    self.name = name
    self.labels = labels
    self.index = index
    self.payloads = payloads
    self.sentAt = sentAt
    self.due = due
    self.progress = progress
    self.isRequest = isRequest
    self.isReply = isReply
    self.willBeBlocked = willBeBlocked
    self.isClogged = isClogged
    self.isCorrupt = isCorrupt
    self.isAwaitingDelivery = isAwaitingDelivery
    self.deliveriesSinceSent = deliveriesSinceSent
  }
}

extension MessageSnapshot {
  mutating func describe(_ content: ClientMessage) {
    switch content {
    case .request(let words, let call):
      self.call = call
      requestWords = words
    case .reply(let reply, let call):
      self.call = call
      replyValue = reply.value
    }
  }
}
