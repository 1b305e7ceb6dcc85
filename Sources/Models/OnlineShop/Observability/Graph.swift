import Engine
import Figures

extension Dashboard {
  /// Something that's measured every second. The raw value is its title.
  package enum Signal: String, Sendable {
    case requests = "Requests"
    case success = "Success"
    case errors = "Errors"
    case p99 = "p99 latency"
    case queries = "DB queries"
    case busy = "Busy"
    case waiting = "Waiting"
    case retries = "Retries"
    case calls = "Outgoing calls"
    case hitRatio = "Hit ratio"
    case keys = "Keys"
    case lag = "Replica lag"
    case depth = "Queue depth"
    case oldestAge = "Oldest event"
    case deadLetters = "Dead letters"
    case healthyServers = "Healthy servers"
    case topCustomer = "Top customer"
    case ordersOnTime = "Orders on time"
    /// Support tickets in the last 10 seconds.
    case complaints = "Complaints"

    /// What a single service can report, with the more specific ones first.
    static let ofServices: [Signal] = [
      .hitRatio, .keys, .lag, .depth, .oldestAge, .deadLetters, .healthyServers, .topCustomer, .requests,
      .errors, .p99, .busy, .waiting, .retries, .calls,
    ]

    package var isPercentage: Bool { [.success, .errors, .busy, .hitRatio, .ordersOnTime].contains(self) }

    package func text(for value: Int) -> String {
      switch self {
      case .success, .errors, .busy, .hitRatio, .ordersOnTime: "\(value)%"
      case .p99, .lag, .oldestAge: abbreviated(Duration.microseconds(value))
      case .requests, .queries, .retries, .calls, .topCustomer: "\(value)/s"
      case .waiting, .keys, .depth, .deadLetters, .healthyServers, .complaints: "\(value)"
      }
    }

    /// Combines what some nodes reported for the same second. Times are in microseconds.
    func value(of samples: [Shop.Telemetry.Sample]) -> Int? {
      func sum(_ part: (Shop.Telemetry.Sample) -> Int?) -> Int? {
        samples.reduce(nil) { total, sample in part(sample).map { $0 + (total ?? 0) } ?? total }
      }
      func longest(_ part: (Shop.Telemetry.Sample) -> Duration?) -> Int? {
        samples.compactMap(part).max().map { Int($0.inMicroseconds) }
      }
      func percent(_ part: Int?, of total: Int?) -> Int? {
        guard let part, let total, total > 0 else { return nil }
        return part * 100 / total
      }
      switch self {
      case .requests, .queries: return sum(\.requestCount)
      case .success: return percent(sum { $0.requestCount - $0.errorCount }, of: sum(\.requestCount))
      case .errors: return Signal.success.value(of: samples).map { 100 - $0 }
      case .p99:
        guard var histogram = samples.first?.latencies else { return nil }
        for sample in samples.dropFirst() { histogram.merge(sample.latencies) }
        return histogram.percentile(99).map { Int($0.inMicroseconds) }
      case .busy: return samples.compactMap(\.busyPercent).max()
      case .waiting: return sum { $0.busyPercent == nil ? nil : $0.queueLength }
      case .retries: return sum { $0.release == 0 ? nil : $0.retries.made }
      case .calls: return sum { $0.busyPercent == nil ? nil : $0.callCounts.values.reduce(0, +) }
      case .hitRatio: return percent(sum(\.cache.hits), of: sum { $0.cache.hits + $0.cache.misses })
      case .keys: return sum(\.cache.keyCount)
      case .lag: return longest(\.replicationLag)
      case .depth: return sum { $0.backlog?.count }
      case .oldestAge: return longest { $0.backlog?.oldestAge }
      case .deadLetters: return sum { $0.backlog?.deadLetterCount }
      case .healthyServers: return sum { $0.balancer?.healthyCount }
      case .topCustomer: return samples.compactMap { $0.balancer?.top?.requestCount }.max()
      // No single node measures these.
      case .complaints, .ordersOnTime: return nil
      }
    }
  }

  /// A signal's recent history.
  package struct Graph: Sendable {
    package let signal: Signal
    /// One for each second, oldest first. It's nil where nothing was reported.
    package let values: [Int?]
    /// The median of its first 20 values.
    private let usual: Int

    init(_ signal: Signal, values: [Int?]) {
      self.signal = signal
      self.values = values
      let early = values.lazy.compactMap { $0 }.prefix(20).sorted()
      usual = early.isEmpty ? 0 : early[early.count / 2]
    }

    package var latest: Int? { values.last ?? nil }
    package var latestText: String { latest.map(signal.text) ?? "-" }

    /// Returns the means of equal stretches of time, or repeats values if there are fewer than `count`.
    package func resampled(to count: Int) -> [Int?] {
      (0..<max(0, count)).map { index in
        let start = index * values.count / count
        let known = values[start..<max(start + 1, (index + 1) * values.count / count)].compactMap { $0 }
        return known.isEmpty ? nil : known.reduce(0, +) / known.count
      }
    }

    /// Returns how alarming a value is, by the same thresholds whatever the cause.
    package func state(of value: Int?) -> State {
      guard let value else { return .muted }
      let (isOdd, isBad): (Bool, Bool) =
        switch signal {
        case .success: (value < 99, value < 95)
        case .ordersOnTime: (value < 95, value < 80)
        case .errors: (value > 1, value > 5)
        case .p99: (value > 250_000, value >= 900_000)
        case .busy: (value >= 80, value >= 95)
        case .lag, .oldestAge: (value > 2_000_000, value > 10_000_000)
        case .hitRatio, .keys, .healthyServers: (value * 4 < usual * 3, value * 4 < usual)
        case .deadLetters: (value > 0, false)
        case .complaints: (false, value > 0)
        case .requests, .queries, .calls, .retries, .waiting, .depth, .topCustomer:
          (value > usual * 2 + 10, false)
        }
      return isBad ? .bad : isOdd ? .waiting : .normal
    }
  }
}
