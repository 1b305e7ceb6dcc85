import Checkers
import Engine

/// Runs the consistency checkers on a run's latest operations. They see only what the clients saw.
struct SessionCheck {
  /// A read that broke a session guarantee, and the write that it should have reflected.
  struct Anomaly {
    let guarantee: Consistency
    let read: Operation
    let missedWrite: Operation

    /// Returns the words that say why the reader should have seen the write.
    func circumstance(in roster: Roster) -> String {
      switch guarantee {
      case .readYourWrites: "after writing it"
      case .monotonicReads: "after reading it"
      case .monotonicWrites: "after reading a later write by \(roster.name(missedWrite.client))"
      default: "after reading a write that followed it"
      }
    }
  }

  static let guarantees: [Consistency] = [
    .readYourWrites, .monotonicReads, .writesFollowReads, .monotonicWrites,
  ]

  /// How many of the latest operations are checked. The checkers are too slow to take a whole run per frame.
  static let windowSize = 24
  private static let bounds = Bounds(steps: 20_000)

  private let operations: [Operation]
  private let history: History

  /// - Parameter lookback: How many earlier operations to search for the writes that were read.
  init(_ run: some HistorySource, lookback: Int = .max) {
    let latest = run.lastOperations(Self.windowSize)
    // Leaving out operations can hide a violation but can't create one, as long as every write that a read
    // may have seen stays in.
    let reads = latest.filter { $0.effect == .read && $0.isAcknowledged && $0.output != Value.none }
    let earlier = 0..<run.operationCount - latest.count
    let sources = earlier.suffix(lookback).lazy.map(run.operation).filter { write in
      guard write.effect == .write else { return false }
      return reads.contains { $0.output == write.input && $0.key == write.key }
    }
    let candidates = Array(sources) + latest
    // If the search was cut short, a read whose write wasn't found has to go too.
    operations = candidates.filter { read in
      earlier.count <= lookback || !reads.contains(read)
        || candidates.contains { $0.effect == .write && $0.input == read.output && $0.key == read.key }
    }
    history = History(operations, roster: run.roster)
  }

  /// Whether the operations are causally consistent, or nil if repeated values make it impossible to tell.
  var isCausal: Bool? { findings(of: .causal)?.isEmpty }

  /// Each client's first violation of each guarantee on each key, or nil if repeated values make it
  /// impossible to tell which reads are at fault.
  var anomalies: [Anomaly]? { anomalies(of: Self.guarantees) }

  func anomalies(of guarantees: [Consistency]) -> [Anomaly]? {
    var anomalies: [Anomaly] = []
    for guarantee in guarantees {
      guard let findings = findings(of: guarantee) else { return nil }
      for finding in findings {
        let involved = finding.calls.map { operations[$0] }
        guard involved.prefix(2).map(\.effect) == [.write, .read] else { return nil }
        anomalies.append(Anomaly(guarantee: guarantee, read: involved[1], missedWrite: involved[0]))
      }
    }
    return anomalies
  }

  private func findings(of consistency: Consistency) -> [Finding]? {
    let report = try? consistency.check(history, within: Self.bounds)
    return report?.verdict == .unknown ? nil : report?.findings
  }
}

extension Consistency {
  /// The name in a sentence, such as `read your writes`.
  var name: String { rawValue.split(separator: "-").joined(separator: " ") }

  /// The name in a condition, such as `read_your_writes`.
  var symbol: String { rawValue.split(separator: "-").joined(separator: "_") }
}
