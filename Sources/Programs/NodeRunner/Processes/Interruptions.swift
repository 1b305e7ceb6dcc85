import Synchronization

/// Lets any thread call off the waits that are in progress on other threads.
final class Interruptions: Sendable {
  /// Tells one piece of work whether it has been called off since it began.
  struct Token {
    fileprivate let source: Interruptions
    fileprivate let initialCount: Int

    /// - Throws: `interrupted`.
    func check() throws(Halt) {
      let isCurrent = source.count.load(ordering: .relaxed) == initialCount
      guard isCurrent, !source.isStopped.load(ordering: .relaxed) else { throw .interrupted }
    }
  }

  private let count = Atomic(0)
  private let isStopped = Atomic(false)

  var token: Token { Token(source: self, initialCount: count.load(ordering: .relaxed)) }

  /// Calls off the work that has already begun.
  func interrupt() { count.add(1, ordering: .relaxed) }

  /// Calls off all work, now and in the future.
  func stop() { isStopped.store(true, ordering: .relaxed) }
}
