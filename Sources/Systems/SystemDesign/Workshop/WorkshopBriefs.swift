import Engine

// What a workshop is asked to build, and how its promises are measured.

extension Workshop {
  enum Brief: String, CaseIterable, Sendable {
    case bank, chat, video, sensors

    /// In coins. Each budget leaves room for several architectures, but not for every part at once.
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
      case .bank: [.answered(percent: 87), .linearizable, .noThefts]
      case .chat: [.answered(percent: 99), .causal, .p99(milliseconds: 900)]
      case .video: [.answered(percent: 99), .p99(milliseconds: 700), .noThefts]
      case .sensors: [.stored(percent: 99), .alarm(milliseconds: 200), .noThefts]
      }
    }
    /// How many of 100 requests write.
    var writes: Int64 {
      switch self {
      case .bank, .chat: 40
      case .video: 2
      case .sensors: 100
      }
    }
    /// How long a store takes to find one key. A piece of a film is large, and a post is small.
    var lookup: Duration {
      switch self {
      case .bank: .milliseconds(60)
      case .chat: .milliseconds(50)
      case .video: .milliseconds(150)
      case .sensors: .milliseconds(75)
      }
    }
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

  /// A promise with a number: a service level objective.
  enum Objective: Sendable {
    case answered(percent: Int), stored(percent: Int), p99(milliseconds: Int64), alarm(milliseconds: Int64)
    case linearizable, causal, noThefts

    var topic: Bet {
      switch self {
      case .answered: .availability
      case .stored, .linearizable, .causal: .consistency
      case .p99, .alarm: .latency
      case .noThefts: .security
      }
    }
    var words: String {
      switch self {
      case .answered(let percent): "\(percent)% succeed"
      case .stored(let percent): "\(percent)% stored"
      case .p99(let most): "p99 within \(most) ms"
      case .alarm(let most): "alarm within \(most) ms"
      case .linearizable: "no stale or lost balance"
      case .causal: "no reply before its post"
      case .noThefts: "no attacker served"
      }
    }
  }

  /// What became of an objective, and the requests that count against it.
  struct Finding {
    let measured: Value
    let isKept: Bool
    let against: [Visit]

    /// What happened to these requests most often. A second cause counts if it explains a fifth of them.
    var causes: [String] {
      let groups = Outcome.allCases.map { outcome in against.filter { $0.outcome == outcome } }
      if against.first?.request.isForged == true { return ["\(against.count)x no authentication"] }
      let large = groups.filter { !$0.isEmpty && $0.count * 5 >= against.count }
      return large.sorted { $0.count > $1.count }.prefix(2).map { group in
        let isEast = group.count { $0.request.region == 1 } * 10 > group.count * 9
        return "\(group.count)x " + (isEast ? "east: " : "") + group[0].outcome.words
      }
    }
  }

  /// Judges the notebooks of all users. No machine could do that, because it compares both regions.
  struct Audit {
    /// The honest requests that are over, and the forged ones that were served.
    let visits: [Visit]
    let thefts: [Visit]
    private let machines: [Machine]

    init(_ machines: [Machine]) {
      let all = machines.flatMap(\.users.visits)
      visits = all.filter { !$0.request.isForged }
      thefts = all.filter(\.isTheft)
      self.machines = machines
    }

    func finding(_ objective: Objective) -> Finding {
      switch objective {
      case .answered(let percent): return share(without: visits.filter { !$0.outcome.isAnswer }, percent)
      case .stored(let percent):
        let stores = machines.map(\.store.entries).filter { !$0.isEmpty }
        let missing = visits.filter { visit in !stores.contains { $0[visit.request.key] != nil } }
        return share(without: missing, percent)
      case .p99(let most):
        let times = visits.map(\.latency).sorted()
        let slow = visits.filter { $0.latency > most * 1_000 }
        return time(times.isEmpty ? nil : times[(times.count * 99 + 99) / 100 - 1], most, slow)
      case .alarm(let most): return alarm(within: most)
      case .linearizable: return none(of: misordered, "wrong")
      case .causal: return none(of: visits.filter(\.missesCause), "early")
      case .noThefts: return none(of: thefts, "served")
      }
    }

    /// The answers with an older version than one that was given before they were asked for. Such a read is
    /// stale, and such a write is lost. Without any, the order of the versions is a linearization.
    var misordered: [Visit] {
      let regions = machines.prefix(2).map(\.users)
      return visits.filter { visit in regions.contains { $0.outdates(visit) } }
    }

    /// The alarm sounds when a web server has confirmed the first hot reading.
    private func alarm(within most: Int64) -> Finding {
      var worst: Int64?
      var late: [Visit] = []
      for fire in Workshop.fires {
        let hot = visits.filter { $0.request.region == 1 && $0.begin >= fire * 1_000_000 }
        guard let first = hot.min(by: { $0.begin < $1.begin }), let last = hot.last else { continue }
        let confirmed = hot.first(where: \.outcome.isAnswer)
        let delay = (confirmed ?? last).end - first.begin
        worst = max(worst ?? 0, delay)
        if delay > most * 1_000 { late.append(first) }
      }
      return time(worst, most, late)
    }
    private func share(without failed: [Visit], _ percent: Int) -> Finding {
      guard !visits.isEmpty else { return Finding(measured: .none, isKept: true, against: []) }
      let permille = (visits.count - failed.count) * 1_000 / visits.count
      return Finding(
        measured: .percent(ppm: permille * 1_000), isKept: permille >= percent * 10, against: failed)
    }
    private func time(_ microseconds: Int64?, _ most: Int64, _ slow: [Visit]) -> Finding {
      Finding(
        measured: microseconds.map { .time(.microseconds($0)) } ?? .none,
        isKept: microseconds ?? 0 <= most * 1_000, against: slow)
    }
    private func none(of wrong: [Visit], _ word: String) -> Finding {
      Finding(measured: .text("\(wrong.count) \(word)"), isKept: wrong.isEmpty, against: wrong)
    }
  }

  static let metrics: [Metric<Workshop>] = [
    Metric("cost", .int, "the total cost, in coins") { .int($0.system.cost) },
    Metric("budget", .int, "how many coins the brief allows") { .int($0.system.brief.budget) },
    Metric("story", .text, "what the brief's users do") { .text($0.system.brief.story) },
    Metric("terms", .text, "the brief's SLOs") { run in
      .text(run.system.brief.objectives.map { "\($0.topic) (\($0.words))" }.joined(separator: ", "))
    },
    Metric("broken", .int, "how many SLOs have been missed so far, including the budget", god: true) { run in
      .int(run.brokenTopics.count + (run.system.cost > run.system.brief.budget ? 1 : 0))
    },
    Metric("has_bet", .bool, "whether the prediction is one of the brief's SLOs, or nothing") { run in
      .bool(run.system.bet == .nothing || run.system.brief.objectives.map(\.topic).contains(run.system.bet))
    },
    Metric("lag", .int, "the largest backlog of writes in any one log") {
      .int($0.machines.map(\.disk.outbox.largestLag).max() ?? 0)
    },
    Metric(
      "verdict", .symbol(["right", "wrong", "pending"]),
      "whether the prediction was right", god: true
    ) { run in
      guard run.isTested else { return .text("pending") }
      let broken = run.brokenTopics
      let bet = run.system.bet
      return .text(broken.contains(bet) || broken.isEmpty && bet == .nothing ? "right" : "wrong")
    },
    Metric("unserved", .int, "how many legitimate requests got no response") { run in
      .int(Audit(run.machines).visits.count { !$0.outcome.isAnswer })
    },
    Metric("outdated", .int, "how many responses missed a previously acknowledged write", god: true) {
      .int(Audit($0.machines).misordered.count)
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
  /// Whether the test has run to its end. Until then, no SLO is met or missed.
  fileprivate var isTested: Bool { now.microseconds >= Workshop.end }

  fileprivate var brokenTopics: [Workshop.Bet] {
    let audit = Workshop.Audit(machines)
    return system.brief.objectives.filter { !audit.finding($0).isKept }.map(\.topic)
  }

  fileprivate func scorecard(withCauses: Bool) -> [[Value]] {
    let audit = Workshop.Audit(machines)
    let blank = Value.text("")
    let rows = system.brief.objectives.flatMap { objective -> [[Value]] in
      let finding = audit.finding(objective)
      let causes = withCauses && !finding.isKept ? finding.causes : []
      let result = isTested ? (finding.isKept ? "met" : "missed") : "pending"
      let row: [Value] = [
        .text(objective.topic.rawValue), .text(objective.words), finding.measured, .text(result),
      ]
      return [row] + causes.map { [blank, .text("  " + $0), blank, blank] }
    }
    let budget = system.brief.budget
    let coins: [Value] = [
      .text("budget"), .text("\(budget) coins"), .text("\(system.cost) coins"),
      .text(system.cost <= budget ? "met" : "missed"),
    ]
    return rows + [coins]
  }
}
