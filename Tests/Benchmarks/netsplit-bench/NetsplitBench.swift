import Platform
import ArgumentParser
import Console

/// The benchmarks. The README in this folder explains them and records past results.
@main
struct NetsplitBench: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "netsplit-bench",
    abstract: "Measure netsplit's performance. Use a release build.",
    subcommands: [
      EventBenchmark.self, SeekBenchmark.self, KeyBenchmark.self, RewindBenchmark.self,
      CheckerBenchmark.self, NodeBenchmark.self, ScreenBenchmark.self, ScreenBenchmarkChild.self,
      GradeBenchmark.self, ShopBenchmark.self, SearchBenchmark.self, RecordingsBenchmark.self,
      ClipBenchmark.self, HuntBenchmark.self, SweepBenchmark.self,
      IncidentBenchmark.self, StoryBenchmark.self, GrowthBenchmark.self,
    ],
    defaultSubcommand: EventBenchmark.self)

  static func main() {
    // Set up the process as netsplit does, so that the results apply to it.
    CurrentProcess.keepFreedMemory()
    prepareStreams()
    main(nil)
  }
}

/// The `--runs` option of the benchmarks that report a median.
struct RunsOption: ParsableArguments {
  @Option(name: .customLong("runs"), help: "How many runs to measure.") var count = 5

  func validate() throws {
    guard count >= 1 else { throw ValidationError("--runs must be at least 1.") }
  }
}
