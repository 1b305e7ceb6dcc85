import Engine

extension Shop {
  /// What an operator can learn about customers from a load balancer's access log, a second at a time.
  struct AccessLog: Sendable {
    struct Summary: Sendable {
      /// The customer who sent the most requests, if anyone sent any.
      let top: (customer: Int, requestCount: Int)?
      let limitedCount: Int
    }

    /// How many seconds `topTalkers` covers, and how often it changes.
    private static let reportInterval = 10

    private(set) var lastSecond: Summary?
    /// The three customers who sent the most requests in the last complete interval, busiest first.
    private var topTalkers: [(customer: Int, requestCount: Int)] = []
    private var intervalCounts: [Int: Int] = [:]
    private var secondCount = 0
    private var requestCounts: [Int: Int] = [:]
    private var limitedCounts: [Int: Int] = [:]

    static let table = Table<Shop>(
      "top_talkers", "the customers who sent each balancer the most requests, in its latest 10 s report",
      [
        FieldSchema("balancer", .text, "whose report it is"),
        FieldSchema("customer", .int, "the customer's ID"),
        FieldSchema("requests", .int, "how many requests they sent"),
      ]
    ) { run in
      run.topology.nodes(.balancer).flatMap { node -> [[Value]] in
        let talkers = run.running(LoadBalancer.self, at: node)?.accessLog.topTalkers ?? []
        return talkers.map { [.text(run.roster.name(node)), .int($0.customer), .int($0.requestCount)] }
      }
    }

    mutating func record(customer: Int, isLimited: Bool) {
      requestCounts[customer, default: 0] += 1
      if isLimited { limitedCounts[customer, default: 0] += 1 }
    }

    mutating func closeSecond(_ host: inout Host, _ io: inout IO) {
      let limitedCount = limitedCounts.values.reduce(0, +)
      lastSecond = Summary(top: Self.top(of: requestCounts), limitedCount: limitedCount)
      if let (customer, count) = Self.top(of: limitedCounts) {
        host.log(
          "answered \(counted(limitedCount, "request")) with 429 (customer \(customer): \(count))", &io)
      }
      intervalCounts.merge(requestCounts, uniquingKeysWith: +)
      requestCounts = [:]
      limitedCounts = [:]
      secondCount += 1
      if secondCount % Self.reportInterval == 0 { closeInterval() }
    }

    private mutating func closeInterval() {
      topTalkers = []
      while topTalkers.count < 3, let top = Self.top(of: intervalCounts) {
        topTalkers.append(top)
        intervalCounts[top.customer] = nil
      }
      intervalCounts = [:]
    }

    private static func top(of counts: [Int: Int]) -> (customer: Int, requestCount: Int)? {
      // Ties go to the lowest ID, so that the dictionary's order doesn't matter.
      counts.max { ($0.value, $1.key) < ($1.value, $0.key) }.map { ($0.key, $0.value) }
    }
  }
}
