import Engine

@testable import OnlineShop
@testable import Systems

/// What the shop's pictures of latencies, traces and alerts say.
enum ObservabilityFacts: PictureFacts {
  static var facts: [Fact] { latencies + traces + alerts }

  private static var latencies: [Fact] {
    [
      Fact("{time} mean for users") { $1.isPlausible($0.times[0], as: "mean", of: "users") },
      Fact("{time} p99 for users") { $1.isPlausible($0.times[0], as: "p99", of: "users") },
    ]
      + latencies(of: "{node}") { $1.world.roster.name($0.nodes[0]) }
      + ["web", "db"].flatMap { group in latencies(of: group) { _, _ in group } }
  }

  /// - Parameter prefix: How the names of the nodes that the card is about begin.
  private static func latencies(
    of subject: String, prefix: @escaping (WordPattern.Match, Evidence) -> String
  ) -> [Fact] {
    [
      Fact("\(subject) mean {time}") { $1.isPlausible($0.times[0], as: "mean", of: prefix($0, $1)) },
      Fact("\(subject) mean {time} p50 {time} p99 {time}") { said, evidence in
        evidence.isPlausible(said.times[1], as: "p50", of: prefix(said, evidence))
          && evidence.isPlausible(said.times[2], as: "p99", of: prefix(said, evidence))
      },
    ]
  }

  private static var traces: [Fact] {
    [
      Fact("{time} in the slowest recent trace") { said, evidence in
        let spans = evidence.spans(of: "users")
        let samples = evidence.telemetry(of: "users").flatMap { $0.samples.suffix(5) }
        let window = Duration.seconds(samples.contains { $0.badCount > 0 } ? 10 : 5)
        let recent = spans.filter { evidence.now - $0.end < window }.map(\.duration).max() ?? .zero
        let isSlowest = said.times[0] >= recent || said.times[0].isRounded(from: recent)
        return spans.contains { said.times[0].isRounded(from: $0.duration) }
          && (isSlowest || !evidence.rows("faults").isEmpty)
      },
      Fact("{time} in the latest trace", .lasting) { said, evidence in
        evidence.telemetry(of: "users").compactMap(\.spans.last).contains {
          said.times[0].isRounded(from: $0.duration)
        }
      },
      Fact("every span has request ID {n}") { said, evidence in
        evidence.telemetry(of: "users").contains { $0.spans.last?.traceID == said.counts[0] }
      },
      Fact("tracing 1 in {n}", equals: { $0.global("trace_every").int ?? -1 }),
      Fact("{node} took {time}") { said, evidence in
        let spans = evidence.spans(of: "").filter { $0.target == said.nodes[0] }
        // A user's retry is a trace of its own with the same ID, so its spans may or may not be included.
        return Dictionary(grouping: spans, by: \.traceID).values.contains { spans in
          let durations = spans.map(\.duration)
          let total = durations.reduce(Duration.zero, +)
          return said.times[0].isRounded(from: total) || (durations.count > 1 && said.times[0] < total)
        }
      },
      Fact("on {node} request|get|query|fill|call {time}") { said, evidence in
        evidence.spans(of: "").contains {
          $0.target == said.nodes[0] && said.times[0].isRounded(from: $0.duration)
        }
      },
    ]
  }

  private static var alerts: [Fact] {
    [
      Fact("{n} burn rate") { said, evidence in
        evidence.isBurnRate(said.counts[0], over: evidence.global("alert_window").int ?? 0)
      },
      Fact("burning {n} in {time}") { said, evidence in
        ["alert_window", "short_window"].compactMap { evidence.global($0).int }.contains {
          said.times[0] == .seconds($0) && evidence.isBurnRate(said.counts[0], over: $0)
        }
      },
      Fact("{n} % of requests are bad") { said, evidence in
        evidence.isBadShare(said.counts[0], outOf: 100, over: evidence.global("alert_window").int ?? 0)
      },
      Fact("a {n} % SLO leaves a budget of {n} %") { said, evidence in
        let budget = 100 / Double(evidence.requestsPerMiss)
        return abs(said.numbers[1] - budget) < 1e-6 && abs(said.numbers[0] + budget - 100) < 1e-6
      },
      Fact("pages above {n}", equals: { $0.global("alert_burn").int ?? -1 }),
      Fact("{n} page|pages sent to you", .total) { said, evidence in
        // Each page takes a report of its own, and something bad.
        let samples = evidence.telemetry(of: "users").flatMap(\.samples)
        return said.counts[0] <= (samples.contains { $0.badCount > 0 } ? samples.count : 0)
      },
    ]
  }

  static var scripts: [[String]] {
    [["set trace_every 1", "set stall_node 3", "wait 3s", "set admit 0", "wait 2s", "set rate 0", "wait 1s"]]
  }
}

extension Evidence {
  fileprivate func telemetry(of prefix: String) -> [Shop.Telemetry] {
    guard let run = world as? Simulation<Shop> else { return [] }
    return nodes(named: prefix).compactMap { run.latestProcess(at: $0)?.component.host.telemetry }
  }

  fileprivate func spans(of prefix: String) -> [Shop.Span] { telemetry(of: prefix).flatMap(\.spans) }

  /// A mean or a percentile of several seconds lies between the lowest and the highest of theirs.
  fileprivate func isPlausible(_ said: Duration, as statistic: String, of prefix: String) -> Bool {
    let histograms = telemetry(of: prefix).flatMap { $0.samples.suffix(11) }.map(\.latencies)
    let values: [Duration] = histograms.compactMap { histogram in
      switch statistic {
      case "mean": histogram.mean
      case "p50": histogram.percentile(50)
      default: histogram.percentile(99)
      }
    }
    guard let low = values.min(), let high = values.max() else { return false }
    return said <= high && (said >= low || said.isRounded(from: low))
  }

  fileprivate var requestsPerMiss: Int { [1, 10, 100, 1_000, 10_000][global("slo_nines").int ?? 0] }

  fileprivate func isBurnRate(_ said: Int, over secondCount: Int) -> Bool {
    isBadShare(said, outOf: requestsPerMiss, over: secondCount)
  }

  /// Counts the users' last few samples, which cover the window unless a fault has disturbed their timing.
  fileprivate func isBadShare(_ said: Int, outOf scale: Int, over secondCount: Int) -> Bool {
    let users = nodes(named: "users").map(world.roster.name) + ["all"]
    let isDisturbed = rows("faults").contains { row in
      users.contains { row["target"]?.description.contains($0) == true }
    }
    guard !isDisturbed else { return said <= scale }
    let samples = telemetry(of: "users").flatMap { $0.samples.suffix(secondCount) }
    let total = samples.map(\.requestCount).reduce(0, +)
    return total > 0 && said == samples.map(\.badCount).reduce(0, +) * scale / total
  }
}
