import Console
import Engine
import Sessions
import Synchronization

/// Keeps a subcommand from simulating in silence, or forever.
enum LongSimulation {
  /// A run keeps its whole trace, and this many events take over 10 GB.
  static let maxEvents: Int = 50_000_000
  private static let sampleSize: Int = 5_000
  /// A shorter run is never refused, since a busy start says little about the rest of it.
  private static let minCheckedLength: Duration = .seconds(86_400)

  /// - Throws: An exit code, after saying so, if the start of a run shows that it would pass the limit.
  static func requireFeasible(_ run: Run) throws {
    let length = run.end.instant - Instant.zero
    guard length > minCheckedLength else { return }
    let world = WorldDriver(playing: run, maxEvents: sampleSize).world
    guard world.eventCount >= sampleSize, world.now > .zero, !world.isStorm else { return }
    let longest = (world.now - Instant.zero) * (maxEvents / world.eventCount)
    guard length > max(longest, minCheckedLength) else { return }
    let days = max(1, Int(longest / minCheckedLength))
    throw ExitStatus.usage.error(
      "a run of \(length.text) would pass the limit of \(groupedText(maxEvents)) events; "
        + "end it within \(counted(days, "day"))")
  }

  /// Does some work, and shows how long it has taken whenever one of its simulations checks in.
  static func showingProgress<Output>(_ activity: String, _ work: () -> Output) -> Output {
    let progress = Mutex(ProgressLine())
    defer { progress.withLock { $0.clear() } }
    return Cancellation.run(
      until: {
        progress.withLock { $0.update { "\(activity) (\($0.components.seconds) s; Ctrl-C stops)" } }
        return false
      }, work)
  }
}
