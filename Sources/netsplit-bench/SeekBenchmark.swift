import ArgumentParser
import Engine
import Sessions
import Workloads

/// Records a long run of five nodes, then seeks to a thousand random moments in it.
struct SeekBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "seek", abstract: "Measure seeking and key presses in a long recording.")

  @Option(help: "The length of the recording, in simulated hours.") var hours = 1
  @OptionGroup var runs: RunsOption

  private var length: Duration { .seconds(3_600 * hours) }

  func validate() throws {
    guard (1...1_000).contains(hours) else { throw ValidationError("--hours must be between 1 and 1000.") }
  }

  func run() throws {
    let scenario = Workload.raftShaped.scenario
    // The first recording also warms up the allocator, so that the comparison below is fair.
    var session = Session(scenario)
    let before = peakResidentMegabytes()
    session.advance(by: length)
    let megabytes = peakResidentMegabytes() - before
    let slowed = costOfSnapshots(scenario, runs: runs.count)
    var random = Random(seed: 7, stream: "seek")
    let times = (0..<1_000).map { _ in
      let instant = Instant(microseconds: random.below(length.inMicroseconds))
      return seconds(ContinuousClock().measure { session.seek(to: instant) }) * 1_000
    }.sorted()
    // What a user might do at the end of a long run.
    session.seek(to: session.end)
    let actionTimes = try [
      ("act_ms", { try session.submit(.fault(.crash(NodeID(4), .plain))) }),
      ("undo_ms", { _ = session.undo() }), ("step_back_ms", { _ = session.stepBack() }),
      // The worst case: the field has not changed since the start.
      ("why_ms", { _ = session.lastChange(of: .field(NodeID(4), "leader")) }),
    ].map { name, act in "\(name)=\(text(seconds(try ContinuousClock().measure { try act() }) * 1_000))" }
    func text(_ number: Double) -> String { decimals(3, of: number) }
    print("p50_ms=\(text(times[499])) p99_ms=\(text(times[989])) max_ms=\(text(times[999]))", terminator: " ")
    print(
      "recording_mb=\(megabytes) snapshots_slow_by=\(decimals(1, of: slowed * 100))%", terminator: " ")
    print(actionTimes.joined(separator: " "))
    try KeyBenchmark.printSlowestKeys(afterSeconds: 3_600 * hours)
  }

  /// The slowdown that snapshots cause, as a fraction: the median over pairs of runs with and without them.
  /// The first pair is a warm-up.
  private func costOfSnapshots(_ scenario: Scenario, runs: Int) -> Double {
    median(
      (0...runs).map { _ in
        let recorded = ContinuousClock().measure {
          var session = Session(scenario)
          session.advance(by: length)
        }
        let played = ContinuousClock().measure {
          var playback = Playback(scenario)
          playback.run([], to: Position(.zero + length))
        }
        return seconds(recorded) / seconds(played) - 1
      }.dropFirst())
  }
}
