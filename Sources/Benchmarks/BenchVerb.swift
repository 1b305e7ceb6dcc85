import ArgumentParser
import Console
import Engine
import Glibc
import Sessions
import Workloads

/// The verb `bench`, which measures the program as it is shipped. It is hidden, because only developers of
/// netsplit need it.
package struct BenchVerb: ParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "bench",
    abstract: "Measure: W1, W2, W3, W4, seek, keys, screen, specialisation, or checker FILES.",
    discussion: """
      W1 ping-pong, W2 gossip, W3 timer churn, W4 raft-shaped: the median of five runs after one that warms \
      the memory. seek: an hour of W4, or --hours, recorded and seen at a thousand instants; then \
      every key of the screen after a run of that length. keys: only these, with --seconds for --hours. \
      specialisation: fails when the engine is no longer compiled for each system. checker: the verdicts on \
      etcd histories, without their reasons; with --peer, a program that is given the same files and prints \
      total_us=N runs in between. screen: what a frame costs, through a terminal of its own; \
      with --peer also what one of another program costs there that prints cpu_ms_per_frame=N and \
      live_cpu_ms_per_frame=N at its end.
      """,
    shouldDisplay: false)
  @Argument(help: "W1, W2, W3, W4, seek, keys, screen, specialisation or checker.") var what: String
  @Argument(help: "The histories of checker.") var files: [String] = []
  @Option(help: "What checker or screen is compared with: it prints total_us=N, or cpu_ms_per_frame=N.")
  var peer: String?
  @Option(help: "How many runs are measured.") var runs = 5
  @Option(help: "How many hours seek records.") var hours = 1
  @Option(name: .customLong("seconds"), help: "How many seconds screen and keys play.") var length = 10
  @Option(help: .hidden) var report: String?

  package init() {}

  package func run() throws {
    guard runs >= 1 else { throw ExitStatus.usage.error("--runs \(runs): expected 1 or more") }
    guard (1...1_000).contains(hours) else {
      throw ExitStatus.usage.error("--hours \(hours): expected 1 to 1000")
    }
    if what == "checker" { return try CheckerBench(files: files, peer: peer).run(runs: runs) }
    guard files.isEmpty, peer == nil || what == "screen" else {
      throw ExitStatus.usage.error("files go with checker, --peer with checker and screen")
    }
    if what == "screen" {
      if let report { return try ScreenBenchProgram(report: report).run() }
      return try ScreenBench(length: .seconds(max(1, length)), peer: peer).run()
    }
    if what == "seek" { return try SeekBench(hours: hours).run(runs: runs) }
    if what == "keys" { return try KeyBench().run(length: "\(length)s") }
    if what == "specialisation" { return try checkSpecialisation() }
    guard let workload = Workload(rawValue: what) else {
      let known = Workload.allCases.map(\.rawValue) + ["seek", "keys", "screen", "specialisation", "checker"]
      throw ExitStatus.usage.error(
        "nothing to measure named \(quotedForMessage(what))\(didYouMean(what, among: known)) "
          + "(known: \(known.joined(separator: ", ")))")
    }
    measure(workload)
  }

  /// Prints the figures of a workload. The first run stands apart, because it has no memory yet.
  private func measure(_ workload: Workload) {
    var counts = ""
    let speeds = (0...runs).map { turn in
      var world = Playback(workload.scenario).world
      let time = ContinuousClock().measure { _ = world.run(until: .distant, mostEvents: workload.events) }
      if turn == runs {
        let deliveries = (0..<world.traceCount).count { world.traceKind($0) == .receive }
        counts = "deliveries=\(deliveries) trace_bytes=\(world.traceBytes)"
      }
      return Int(Double(world.eventCount) / seconds(time))
    }
    print("events_per_s=\(median(speeds.dropFirst())) \(counts)", terminator: " ")
    print("peak_rss_mb=\(peakResidentMegabytes()) cold_events_per_s=\(speeds[0])")
  }

  /// Compares each workload with a plain binary heap on the same machine. An engine that is not specialised
  /// for its systems is five to twenty times slower than one that is.
  private func checkSpecialisation() throws {
    var slow: [String] = []
    for workload in Workload.allCases {
      let ratios = (0..<3).map { _ in
        let bare = Double(BareHeap.events) / seconds(ContinuousClock().measure(BareHeap.run))
        var world = Playback(workload.scenario).world
        let time = ContinuousClock().measure { _ = world.run(until: .distant, mostEvents: 200_000) }
        return Double(world.eventCount) / seconds(time) / bare
      }
      let best = ratios.max() ?? 0
      print("\(workload.rawValue) ratio_to_bare_heap=\(decimals(2, of: best))")
      if best < Self.leastRatio { slow.append(workload.rawValue) }
    }
    guard slow.isEmpty else {
      throw ExitStatus.checkFailed.error(
        "\(slow.joined(separator: ", ")): below \(Self.leastRatio) of a bare heap. "
          + "Is the engine still compiled for each system (-cross-module-optimization, public)?")
    }
  }
  /// The minimum speed relative to the heap. A specialised build reaches three times this ratio, and any
  /// other build reaches a third of it.
  private static let leastRatio = 0.2
}

extension Workload {
  var scenario: Scenario {
    let system = system
    return Scenario(
      system: system, seed: 42, roster: Roster(nodes: system.schema.description.nodes),
      script: [Timed(.start, .fault(.link(.all, links)))])
  }
}

extension Instant {
  /// An instant after all events.
  static let distant = Instant(microseconds: 1_000 * 86_400_000_000)
}

func seconds(_ time: Duration) -> Double {
  Double(time.components.seconds) + Double(time.components.attoseconds) / 1e18
}

/// A number with so many digits behind its point.
func decimals(_ digits: Int, of number: Double) -> String {
  guard number.magnitude < 1e12 else { return "\(number)" }
  let scale = (0..<digits).reduce(1) { scale, _ in scale * 10 }
  let (whole, rest) = Int((number.magnitude * Double(scale)).rounded()).quotientAndRemainder(
    dividingBy: scale)
  return "\(number < 0 ? "-" : "")\(whole).\(String(rest + scale).dropFirst())"
}

func median<Number: Comparable>(_ numbers: some Collection<Number>) -> Number {
  numbers.sorted()[numbers.count / 2]
}

/// The maximum resident memory of the process so far.
func peakResidentMegabytes() -> Int {
  var usage = rusage()
  getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
  return usage.ru_maxrss / 1_024
}
