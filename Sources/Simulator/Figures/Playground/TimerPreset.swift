/// A timer that the learner can fire early in free play, on any node where it's running.
public struct TimerPreset: Sendable {
  /// One of the letters that a `RequestPreset` could have.
  public let key: Character
  public let label: String
  /// The timer's name, as in the `fire` command.
  public let timer: String

  public init(_ key: Character, _ label: String, timer: String) {
    self.key = key
    self.label = label
    self.timer = timer
  }
}
