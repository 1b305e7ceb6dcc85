import ArgumentParser
import Console
import Engine
import Sessions
import Workloads

/// Measures the engine's throughput. The first run is reported separately, because it has to get its
/// memory from the operating system.
struct EventBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "events", abstract: "Measure how many events per second the engine simulates.")

  @Argument(help: "W1 is ping-pong, W2 is gossip, W3 is timer churn, and W4 resembles Raft.")
  var workload: Workload
  @OptionGroup var runs: RunsOption

  func run() {
    var counts = ""
    let speeds = (0...runs.count).map { iteration in
      var world = Playback(workload.scenario).world
      let time = ContinuousClock().measure {
        _ = world.run(until: .distantFuture, maxEvents: workload.eventCount)
      }
      if iteration == runs.count {
        let deliveries = (0..<world.traceCount).count { world.traceKind($0) == .receive }
        counts = "deliveries=\(deliveries) trace_bytes=\(world.traceBytes)"
      }
      return Int(Double(world.eventCount) / seconds(time))
    }
    print("events_per_s=\(median(speeds.dropFirst())) \(counts)", terminator: " ")
    print("peak_rss_mb=\(peakResidentMegabytes()) cold_events_per_s=\(speeds[0])")
  }
}

/// Checks that the compiler still specializes the engine's generic code. Without specialization, the engine
/// is five to twenty times slower. Each workload's speed is measured relative to a bare binary heap, so that
/// the result doesn't depend on the machine.
struct SpecializationCheck: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "specialization",
    abstract: "Fail if the compiler no longer specializes the engine for each system.")

  /// The lowest acceptable speed relative to the heap. A specialized build reaches about 0.6, and an
  /// unspecialized one about 0.07.
  private static let minimumRatio = 0.2

  func run() throws {
    var slowWorkloads: [String] = []
    for workload in Workload.allCases {
      let ratios = (0..<3).map { _ in
        let heapSpeed = Double(BareHeap.eventCount) / seconds(ContinuousClock().measure(BareHeap.run))
        var world = Playback(workload.scenario).world
        let time = ContinuousClock().measure { _ = world.run(until: .distantFuture, maxEvents: 200_000) }
        return Double(world.eventCount) / seconds(time) / heapSpeed
      }
      let bestRatio = ratios.max() ?? 0
      print("\(workload.rawValue) ratio_to_bare_heap=\(formatDecimals(2, of: bestRatio))")
      if bestRatio < Self.minimumRatio { slowWorkloads.append(workload.rawValue) }
    }
    guard slowWorkloads.isEmpty else {
      throw ExitStatus.checkFailed.error(
        "\(slowWorkloads.joined(separator: ", ")) ran at less than \(Self.minimumRatio) times the speed "
          + "of a bare heap. Is Engine still built with -cross-module-optimization, "
          + "and is its generic code public?")
    }
  }
}

extension Workload: ExpressibleByArgument {}

extension Workload {
  var scenario: Scenario {
    let system = system
    return Scenario(
      system: system, seed: 42, roster: Roster(nodes: system.schema.description.nodes),
      script: [Timed(.start, .fault(.link(.all, links)))])
  }
}

extension Instant {
  /// An instant later than any event.
  static let distantFuture = Instant(microseconds: 1_000 * 86_400_000_000)
}
