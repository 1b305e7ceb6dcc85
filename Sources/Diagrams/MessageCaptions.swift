import Engine

/// How a system's messages are labeled and colored on the stage.
public struct MessageCaptions: Sendable {
  /// Returns a message's label, or nil to use its kind and first value. A muted caption marks a routine
  /// message, such as a heartbeat, which is drawn small and dim.
  public let caption: @Sendable (MessageView) -> Caption?

  /// Whether the labels stay on during playback, for systems in which the messages are the story.
  public let areShownWhilePlaying: Bool

  /// For systems with so much traffic that no single message matters.
  public static let routine = MessageCaptions { Caption($0.name.kind, state: .muted) }

  public init(
    areShownWhilePlaying: Bool = false, caption: @escaping @Sendable (MessageView) -> Caption? = { _ in nil }
  ) {
    self.caption = caption
    self.areShownWhilePlaying = areShownWhilePlaying
  }
}

extension MessageView {
  /// The value that has the given label in the message's payload, or nil if there is none.
  public subscript(field label: String) -> Value? { payload.parts.first { $0.label == label }?.value }
}
