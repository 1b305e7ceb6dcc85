/// A command that had no effect on a run.
public struct IgnoredCommand: Equatable, Sendable {
  public enum Reason: Equatable, Sendable {
    case refused(CommandError)

    /// The command asked for what was already the case, such as healing a healthy network.
    case redundant

    /// The command targets a message that hasn't been sent yet.
    case messageNotSent

    /// The run ended before the command was due.
    case runEnded(at: Instant)
  }

  public let time: Instant
  public let command: Command
  public let reason: Reason

  public init(_ command: Command, at time: Instant, reason: Reason) {
    self.command = command
    self.time = time
    self.reason = reason
  }

  /// Returns why the command had no effect, without a trailing period.
  public func explanation(in roster: Roster) -> String {
    switch reason {
    case .refused(let error): error.message(in: roster)
    case .redundant: "there was nothing for it to change"
    case .messageNotSent: "that message was never sent"
    case .runEnded(let end): "the run ended at \((end - .zero).text), before the command was due"
    }
  }
}
