import Engine

/// Counts successful and failed requests, for display in diagrams.
struct OutcomeCounter: Sendable {
  private static let maxRecentCount = 20
  /// After a longer gap, the earlier requests no longer count as recent.
  static let maxGap = Duration.seconds(2)

  private(set) var servedCount = 0
  private(set) var failedCount = 0
  /// Whether each recent request succeeded, oldest first.
  private(set) var recent: [Bool] = []
  private var lastTime = Instant.zero

  var count: Int { servedCount + failedCount }

  /// The recent requests as values for a one-line bar chart: 100% for a success and 0% for a failure.
  var stripChart: Value { recent.isEmpty ? .none : .list(recent.map { .percent(ppm: $0 ? 1_000_000 : 0) }) }

  /// Returns whether the last request succeeded, or nil if there's no recent one.
  func lastOutcome(at now: Instant) -> Bool? { now - lastTime > Self.maxGap ? nil : recent.last }

  mutating func record(succeeded: Bool, at time: Instant) {
    if succeeded {
      servedCount += 1
    } else {
      failedCount += 1
    }
    if time - lastTime > Self.maxGap { recent = [] }
    lastTime = time
    recent.append(succeeded)
    if recent.count > Self.maxRecentCount { recent.removeFirst() }
  }
}
