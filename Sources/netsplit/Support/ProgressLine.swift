import Platform
import Console

/// Shows the progress of `netsplit chaos` on standard error. On a terminal it updates a single line in
/// place. Otherwise it prints a new line every 10 seconds.
struct ProgressLine {
  private let name: String
  private let total: UInt64
  private let isTerminal = FileDescriptor.standardError.isTerminal
  private let clock = ContinuousClock()
  private let start: ContinuousClock.Instant
  private var next: ContinuousClock.Instant
  private var isShown = false

  private static func updateInterval(isTerminal: Bool) -> Duration {
    isTerminal ? .milliseconds(200) : .seconds(10)
  }

  init(name: String, total: UInt64) {
    self.name = name
    self.total = total
    start = clock.now
    next = start + Self.updateInterval(isTerminal: isTerminal)
  }

  /// Prints the counts, unless the last update was too recent.
  mutating func show(_ completedCount: UInt64, _ violationCount: Int) {
    let now = clock.now
    guard now >= next else { return }
    let seconds = max(1, (now - start).components.seconds)
    let rate = completedCount / UInt64(seconds)
    let line = "\(name): \(completedCount) of \(total) seeds, \(violationCount) violated, \(rate) a second"
    writeToStandardError(isTerminal ? "\r\(line)\u{1B}[K" : "\(line)\n")
    isShown = isTerminal
    next = now + Self.updateInterval(isTerminal: isTerminal)
  }

  /// Removes the line from the terminal, so that something else can be printed.
  mutating func clear() {
    if isShown { writeToStandardError("\r\u{1B}[K") }
    isShown = false
  }
}
