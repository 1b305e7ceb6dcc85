import Engine

/// How a system's messages are labeled and colored on the stage.
public struct MessageCaptions: Sendable {
  /// Returns a message's label, or nil to use its kind and first value. A muted caption marks a routine
  /// message, such as a heartbeat, which is drawn small and dim. Switch on `System.message(in:)` to tell
  /// messages apart.
  public let caption: @Sendable (MessageSnapshot) -> Caption?

  /// Returns the written value that a message carries, if any, which the stage draws instead of its label.
  /// Nil for a system whose messages are all dots.
  public var cargo: (@Sendable (MessageSnapshot) -> Cargo?)?

  /// Whether no single message matters, so that playback never slows down for one.
  public private(set) var areAllRoutine = false

  /// For systems with so much traffic that no single message matters.
  public static let routine = MessageCaptions(routine: { Caption($0.label, state: .muted) })

  /// Like `routine`, for messages whose names would add nothing to the picture.
  public static let unlabeled = MessageCaptions(routine: { _ in .unlabeled })

  public init(caption: @escaping @Sendable (MessageSnapshot) -> Caption? = { _ in nil }) {
    self.caption = caption
  }

  /// Like `routine`, but the few messages for which `caption` returns a label stand out.
  public static func routine(except caption: @escaping @Sendable (MessageSnapshot) -> Caption?) -> Self {
    MessageCaptions(routine: { caption($0) ?? routine.caption($0) })
  }

  private init(routine caption: @escaping @Sendable (MessageSnapshot) -> Caption?) {
    self.init(caption: caption)
    areAllRoutine = true
  }
}

/// A written value on its way from one node or client to another.
public struct Cargo: Equatable, Sendable {
  public let chip: Chip

  /// The number of the operation that wrote the value or is reading it. A retry has the same number.
  public let operation: Int

  /// Whether the receiver is still without it.
  public let isAwaited: Bool

  public init(_ chip: Chip, operation: Int, isAwaited: Bool) {
    self.chip = chip
    self.operation = operation
    self.isAwaited = isAwaited
  }
}

extension Caption {
  /// For a routine message that needs no label, because a card, a wire or the legend explains it.
  public static let unlabeled = Caption("", state: .muted)
}
