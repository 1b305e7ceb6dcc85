import Engine

/// People outside a service who send numbered requests at a steady rate, and record what becomes of them.
struct Visitors: Sendable {
  let interval: Duration
  private(set) var lastNumber = 0
  private(set) var outcomes = OutcomeCounter()
  private var waiting: Set<Int> = []

  init(interval: Duration) { self.interval = interval }

  mutating func inheritStatistics(from previous: Visitors) { outcomes = previous.outcomes }

  /// Skips the numbers that may have been used before a crash, so that no old reply matches a new request.
  mutating func start(at now: Instant) { lastNumber = Int(now.microseconds / interval.inMicroseconds) }

  /// Returns the number of a new request.
  mutating func arrive() -> Int {
    lastNumber += 1
    waiting.insert(lastNumber)
    return lastNumber
  }

  /// Records a request's outcome. Returns false if it already has one, as it does when a reply comes late.
  @discardableResult
  mutating func finish(_ number: Int, succeeded: Bool, at now: Instant) -> Bool {
    guard waiting.remove(number) != nil else { return false }
    outcomes.record(succeeded: succeeded, at: now)
    return true
  }
}
