import Platform
import Console

/// Shows a subcommand's progress on standard error. On a terminal it updates one line. Elsewhere it
/// prints a new line every 10 s.
struct ProgressLine {
  private let name: String
  private let total: UInt64
  private let isTerminal = FileDescriptor.standardError.isTerminal
  private let clock = ContinuousClock()
  private let start: ContinuousClock.Instant
  private var next: ContinuousClock.Instant
  private var isShown = false

  init(name: String, total: UInt64) {
    self.name = name
    self.total = total
    start = clock.now
    next = start + (isTerminal ? .milliseconds(200) : .seconds(10))
  }

  mutating func show(_ count: UInt64, _ violated: Int) {
    let now = clock.now
    guard now >= next else { return }
    let seconds = max(1, (now - start).components.seconds)
    let line =
      "\(name): \(count) of \(total) seeds, \(violated) violated, \(count / UInt64(seconds)) a second"
    writeToStandardError(isTerminal ? "\r\(line)\u{1B}[K" : "\(line)\n")
    isShown = isTerminal
    next = now + (isTerminal ? .milliseconds(200) : .seconds(10))
  }
  /// Removes the line from the terminal, so that something else can be printed.
  mutating func clear() {
    if isShown { writeToStandardError("\r\u{1B}[K") }
    isShown = false
  }
}
