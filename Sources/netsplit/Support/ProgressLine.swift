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
  private var nextUpdate: ContinuousClock.Instant
  private var isVisible = false

  private static func updateInterval(isTerminal: Bool) -> Duration {
    isTerminal ? .milliseconds(200) : .seconds(10)
  }

  init(name: String, total: UInt64) {
    self.name = name
    self.total = total
    start = clock.now
    nextUpdate = start + Self.updateInterval(isTerminal: isTerminal)
  }

  /// Prints the counts, unless the last update was too recent.
  mutating func update(completedCount: UInt64, violationCount: Int) {
    let now = clock.now
    guard now >= nextUpdate else { return }
    let seconds = max(1, (now - start).components.seconds)
    let rate = completedCount / UInt64(seconds)
    let line = "\(name): \(completedCount) of \(total) seeds, \(violationCount) violated, \(rate) a second"
    writeToStandardError(isTerminal ? "\r\(line)\u{1B}[K" : "\(line)\n")
    isVisible = isTerminal
    nextUpdate = now + Self.updateInterval(isTerminal: isTerminal)
  }

  /// Removes the line from the terminal, so that something else can be printed.
  mutating func clear() {
    if isVisible { writeToStandardError("\r\u{1B}[K") }
    isVisible = false
  }
}
