import Engine

// The workshop's design briefs, and how their service level objectives (SLOs) are measured.

extension Workshop {
  /// The product that the learner designs for, which determines the workload, the SLOs and the budget.
  enum Brief: String, CaseIterable, Sendable {
    case bank, chat, video, sensors

    /// The budget in coins, the workshop's unit of cost. It allows several architectures, but not every
    /// component at once.
    var budget: Int {
      switch self {
      case .bank: 18
      case .chat: 13
      case .video: 14
      case .sensors: 12
      }
    }

    var objectives: [Objective] {
      switch self {
      case .bank: [.succeeded(percent: 87), .linearizable, .noBreaches]
      case .chat: [.succeeded(percent: 99), .causal, .p99(milliseconds: 900)]
      case .video: [.succeeded(percent: 99), .p99(milliseconds: 700), .noBreaches]
      case .sensors: [.stored(percent: 99), .alarm(milliseconds: 200), .noBreaches]
      }
    }

    /// The percentage of requests that are writes.
    var writePercent: Int64 {
      switch self {
      case .bank, .chat: 40
      case .video: 2
      case .sensors: 100
      }
    }

    /// How long a store takes to look up one key. Video segments are large, and posts are small.
    var lookupTime: Duration {
      switch self {
      case .bank: .milliseconds(60)
      case .chat: .milliseconds(50)
      case .video: .milliseconds(150)
      case .sensors: .milliseconds(75)
      }
    }

    /// What the users do, as shown to the learner.
    var story: String {
      switch self {
      case .bank: "Customers in both regions read and update the same accounts."
      case .chat: "Friends in both regions post and reply. Anyone who sees a reply must see its post."
      case .video: "Viewers stream the same few large videos, which are occasionally updated."
      case .sensors:
        "Your users are sensors. One in the east detects a fire during a partition. The alarm sounds "
          + "once a web server acknowledges that reading."
      }
    }
  }

  /// A service level objective (SLO).
  enum Objective: Sendable {
    case succeeded(percent: Int), stored(percent: Int), p99(milliseconds: Int64), alarm(milliseconds: Int64)
    case linearizable, causal, noBreaches

    /// The objective's category. The learner predicts which category a design will miss.
    var topic: Prediction {
      switch self {
      case .succeeded: .availability
      case .stored, .linearizable, .causal: .consistency
      case .p99, .alarm: .latency
      case .noBreaches: .security
      }
    }

    var summary: String {
      switch self {
      case .succeeded(let percent): "\(percent)% succeed"
      case .stored(let percent): "\(percent)% stored"
      case .p99(let limit): "p99 within \(limit) ms"
      case .alarm(let limit): "alarm within \(limit) ms"
      case .linearizable: "no stale or lost balance"
      case .causal: "no reply before its post"
      case .noBreaches: "no attacker served"
      }
    }
  }

  /// The result of evaluating an objective, with the requests that count against it.
  struct Finding {
    let measurement: Value
    let isMet: Bool
    let offenders: [RequestRecord]

    /// Descriptions of the most common outcomes among the offending requests, such as
    /// `12x server overloaded`. Includes at most two, and only those that account for at least a fifth of the
    /// offenders.
    var causes: [String] {
      let groups = Outcome.allCases.map { outcome in offenders.filter { $0.outcome == outcome } }
      if offenders.first?.request.isForged == true { return ["\(offenders.count)x no authentication"] }
      let largeGroups = groups.filter { !$0.isEmpty && $0.count * 5 >= offenders.count }
      return largeGroups.sorted { $0.count > $1.count }.prefix(2).map { group in
        let isMostlyEast = group.count { $0.request.region == 1 } * 10 > group.count * 9
        return "\(group.count)x " + (isMostlyEast ? "east: " : "") + group[0].outcome.summary
      }
    }
  }

  /// Evaluates the SLOs against the users' records. It compares the two regions' records, which no single
  /// node could do.
  struct Audit {
    /// The completed legitimate requests.
    let records: [RequestRecord]
    /// The forged requests that were served.
    let breaches: [RequestRecord]
    private let machines: [Machine]

    init(_ machines: [Machine]) {
      let allRecords = machines.flatMap(\.users.records)
      records = allRecords.filter { !$0.request.isForged }
      breaches = allRecords.filter(\.isBreach)
      self.machines = machines
    }

    func evaluate(_ objective: Objective) -> Finding {
      switch objective {
      case .succeeded(let percent):
        return successRateFinding(failures: records.filter { !$0.outcome.isSuccess }, percent: percent)
      case .stored(let percent):
        let stores = machines.map(\.store.entries).filter { !$0.isEmpty }
        let unstoredRecords = records.filter { record in !stores.contains { $0[record.request.key] != nil } }
        return successRateFinding(failures: unstoredRecords, percent: percent)
      case .p99(let limit):
        let latencies = records.map(\.latency).sorted()
        let slowRecords = records.filter { $0.latency > limit * 1_000 }
        let p99 = latencies.isEmpty ? nil : latencies[(latencies.count * 99 + 99) / 100 - 1]
        return latencyFinding(p99, limit: limit, offenders: slowRecords)
      case .alarm(let limit): return alarmFinding(within: limit)
      case .linearizable: return countFinding(of: staleResponses, label: "wrong")
      case .causal: return countFinding(of: records.filter(\.missesCause), label: "early")
      case .noBreaches: return countFinding(of: breaches, label: "served")
      }
    }

    /// The requests whose response had an older version than one that users had seen before the request
    /// started. For a read, that means a stale value, and for a write, a lost update. If there are no such
    /// requests, the run is linearizable, with the operations ordered by version.
    var staleResponses: [RequestRecord] {
      let regions = machines.prefix(2).map(\.users)
      return records.filter { record in regions.contains { $0.hasSeenNewerVersion(than: record) } }
    }

    /// Measures the longest time from a fire's first hot reading until a web server acknowledges a hot
    /// reading. Every reading taken in the east after the fire starts is hot. `limit` is in milliseconds.
    private func alarmFinding(within limit: Int64) -> Finding {
      var worstDelay: Int64?
      var lateReadings: [RequestRecord] = []
      for fireSecond in Workshop.fireSeconds {
        let hotReadings = records.filter { $0.request.region == 1 && $0.start >= fireSecond * 1_000_000 }
        guard let first = hotReadings.min(by: { $0.start < $1.start }), let last = hotReadings.last else {
          continue
        }
        let firstAcknowledged = hotReadings.first(where: \.outcome.isSuccess)
        let delay = (firstAcknowledged ?? last).end - first.start
        worstDelay = max(worstDelay ?? 0, delay)
        if delay > limit * 1_000 { lateReadings.append(first) }
      }
      return latencyFinding(worstDelay, limit: limit, offenders: lateReadings)
    }

    private func successRateFinding(failures: [RequestRecord], percent: Int) -> Finding {
      guard !records.isEmpty else { return Finding(measurement: .none, isMet: true, offenders: []) }
      let permille = (records.count - failures.count) * 1_000 / records.count
      return Finding(
        measurement: .percent(ppm: permille * 1_000), isMet: permille >= percent * 10, offenders: failures)
    }

    private func latencyFinding(_ microseconds: Int64?, limit: Int64, offenders: [RequestRecord]) -> Finding {
      Finding(
        measurement: microseconds.map { .time(.microseconds($0)) } ?? .none,
        isMet: microseconds ?? 0 <= limit * 1_000, offenders: offenders)
    }

    private func countFinding(of offenders: [RequestRecord], label: String) -> Finding {
      Finding(
        measurement: .text("\(offenders.count) \(label)"), isMet: offenders.isEmpty, offenders: offenders)
    }
  }

  static let metrics: [Metric<Workshop>] = [
    Metric("cost", .int, "the total cost, in coins") { .int($0.system.cost) },
    Metric("budget", .int, "how many coins the brief allows") { .int($0.system.brief.budget) },
    Metric("story", .text, "what the brief's users do") { .text($0.system.brief.story) },
    Metric("terms", .text, "the brief's SLOs") { run in
      .text(run.system.brief.objectives.map { "\($0.topic) (\($0.summary))" }.joined(separator: ", "))
    },
    Metric(
      "broken", .int, "how many SLOs have been missed so far, including the budget", needsGlobalView: true
    ) { run in
      .int(run.missedTopics.count + (run.system.cost > run.system.brief.budget ? 1 : 0))
    },
    Metric("has_bet", .bool, "whether the prediction is one of the brief's SLOs, or nothing") { run in
      .bool(
        run.system.prediction == .nothing
          || run.system.brief.objectives.map(\.topic).contains(run.system.prediction))
    },
    Metric("lag", .int, "the largest backlog of writes in any one log") {
      .int($0.machines.map(\.disk.outbox.maxLag).max() ?? 0)
    },
    Metric(
      "verdict", .symbol(["right", "wrong", "pending"]),
      "whether the prediction was right", needsGlobalView: true
    ) { run in
      guard run.isTestOver else { return .text("pending") }
      let missedTopics = run.missedTopics
      let prediction = run.system.prediction
      let isRight = missedTopics.contains(prediction) || (missedTopics.isEmpty && prediction == .nothing)
      return .text(isRight ? "right" : "wrong")
    },
    Metric("unserved", .int, "how many legitimate requests got no response") { run in
      .int(Audit(run.machines).records.count { !$0.outcome.isSuccess })
    },
    Metric(
      "outdated", .int, "how many responses missed a previously acknowledged write", needsGlobalView: true
    ) {
      .int(Audit($0.machines).staleResponses.count)
    },
  ]

  private static let columns = [
    FieldSchema("slo", .text, "what the service level objective measures"),
    FieldSchema("target", .text, "what the brief requires"),
    FieldSchema("measured", .any, "what has been measured so far"),
    FieldSchema("result", .text, "met or missed; pending until the test is over"),
  ]

  static let tables: [Table<Workshop>] = [
    Table("slos", "a summary of the brief's SLOs", [columns[0], columns[2], columns[3]]) { run in
      run.scorecard(withCauses: false).map { [$0[0], $0[2], $0[3]] }
    },
    Table("scorecard", "each SLO and the budget: target, measurement and result", columns) {
      $0.scorecard(withCauses: false)
    },
    Table("report", "the scorecard, with the main causes under each missed SLO", columns) {
      $0.scorecard(withCauses: true)
    },
  ]
}

extension Simulation<Workshop> {
  /// Whether the test has finished. Until then, no SLO counts as met or missed.
  fileprivate var isTestOver: Bool { now.microseconds >= Workshop.testEnd }

  fileprivate var missedTopics: [Workshop.Prediction] {
    let audit = Workshop.Audit(machines)
    return system.brief.objectives.filter { !audit.evaluate($0).isMet }.map(\.topic)
  }

  fileprivate func scorecard(withCauses: Bool) -> [[Value]] {
    let audit = Workshop.Audit(machines)
    let blank = Value.text("")
    let rows = system.brief.objectives.flatMap { objective -> [[Value]] in
      let finding = audit.evaluate(objective)
      let causes = withCauses && !finding.isMet ? finding.causes : []
      let verdict = finding.isMet ? "met" : "missed"
      let result = isTestOver ? verdict : "pending"
      let row: [Value] = [
        .text(objective.topic.rawValue), .text(objective.summary), finding.measurement, .text(result),
      ]
      return [row] + causes.map { [blank, .text("  " + $0), blank, blank] }
    }
    let budget = system.brief.budget
    let budgetRow: [Value] = [
      .text("budget"), .text("\(budget) coins"), .text("\(system.cost) coins"),
      .text(system.cost <= budget ? "met" : "missed"),
    ]
    return rows + [budgetRow]
  }
}
