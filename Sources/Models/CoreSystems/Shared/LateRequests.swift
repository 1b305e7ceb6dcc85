import Engine
import Figures

extension Indicator {
  /// Counts the requests that succeeded, but took longer than one does in a healthy run.
  package static func delayedRequests(_ noun: String = "request", over normal: Duration) -> Indicator {
    requests("delayed") { request, run in
      request.isAcknowledged && (request.returned ?? run.now) - request.invoked > normal
    } sentence: { cost, run in
      run.lateness(of: cost.requests, noun: noun)
    }
  }

  /// Measures how long any request had been waiting for longer than one does in a healthy run. It's for
  /// requests that never time out, so that an outage doesn't show up as failures.
  package static func overdueRequests(after normal: @escaping @Sendable (S) -> Duration) -> Indicator {
    time("overdue for") { run in
      run.overdueRequests(after: normal(run.system)).map(\.client).uniqued().sorted().map(run.name)
    } sentence: { cost, _ in
      "\(listedBriefly(cost.subjects)) fell behind, with requests overdue \(cost.forHowLong)."
    }
  }
}

extension World {
  /// Returns a sentence on some requests that succeeded late, given their numbers.
  package func lateness(of numbers: [Int], noun: String = "request") -> String {
    let latencies = numbers.map(operation).map { ($0.returned ?? now) - $0.invoked }
    return "\(counted(numbers.count, noun)) succeeded late, after \(numbers.count > 1 ? "up to " : "")"
      + "\(preciseText(latencies.max() ?? .zero))."
  }

  /// Returns the recent requests that have been open for longer than `normal`, oldest first.
  package func overdueRequests(after normal: Duration) -> [Operation] {
    (0..<operationCount).suffix(32).map(operation).filter {
      $0.status == .pending && now - $0.invoked > normal
    }
  }
}
