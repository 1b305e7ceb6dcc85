import Engine

/// A website split into services, which keeps serving pages as long as a web server can reach one database.
///
/// The algorithm is in `MicroservicesInstance.swift`.
struct Microservices: System {
  enum Design: String, CaseIterable, Sendable { case monolith, services }

  /// The services in node order: all the `db` instances come first, then `web`, then `recs`.
  enum Service: Int, CaseIterable, Sendable { case db, web, recs }

  /// What a visitor received: a full page, a degraded page or nothing.
  enum Outcome: String, CaseIterable, Sendable { case full, degraded, failed }

  var design = Design.services
  var retry = true
  var fallback = true
  var timeout = Duration.milliseconds(100)
  /// The time between visitors at each web server.
  static let visitInterval = Duration.milliseconds(250)

  init() {}

  static let description = SystemDescription(
    name: "microservices", version: 3, title: "Microservices",
    summary: "Web servers call a database and a recommender for each page. Each service has two instances.",
    sources: [
      "Fox & Brewer, Harvest, Yield, and Scalable Tolerant Systems, HotOS 1999",
      "Ford et al., Availability in Globally Distributed Storage Systems, OSDI 2010",
    ],
    omissions: "how visitors fail over to another web server, and the extra load from retries",
    algorithmFile: "Systems/Microservices/MicroservicesInstance.swift",
    nodes: ["db1", "db2", "web1", "web2", "recs1", "recs2"], stripField: "pages")

  static let parameters: [Parameter<Microservices>] = [
    .flag("retry", \.retry, "whether a web server retries on another instance after a timeout"),
    .flag(
      "fallback", \.fallback, "whether a page falls back to the popular list when recommendations fail"
    ),
    .time(
      "timeout", \.timeout, .milliseconds(1)...(.seconds(10)),
      "how long a web server waits for each response"),
    .choice("design", \.design, "whether the site is a monolith or services on separate machines"),
  ]

  fileprivate static let outcomeNames = Outcome.allCases.map(\.rawValue)

  static let metrics: [Metric<Microservices>] = [
    Metric("served", .percent, "the share of visitors who got a page, full or degraded") {
      $0.share(of: [.full, .degraded])
    },
    Metric("complete", .percent, "the share of visitors who got a full page") { $0.share(of: [.full]) },
  ]

  static let tables: [Table<Microservices>] = [
    Table(
      "requests", "every completed visit",
      [
        FieldSchema("node", .node, "the web server"),
        FieldSchema("index", .int, "its number on that server, starting at 1"),
        FieldSchema("at", .time, "when the visitor arrived"),
        FieldSchema("got", .symbol(outcomeNames), "what the visitor got"),
      ]
    ) { run in
      run.visits.flatMap { web, visits in
        visits.outcomes.enumerated().compactMap { index, outcome in
          guard let outcome else { return nil }
          return [
            .node(web), .int(index + 1), .time(visitInterval * (index + 1)), .text(outcome.rawValue),
          ]
        }
      }
    }
  ]

  static let invariants = [
    Invariant(
      "a page fails only if no database responds",
      monitor: PageMonitor { outcome, visit, server in
        outcome != .failed || !visit.hasResponse(from: server.dbInstances)
      }),
    Invariant(
      "a page fails only after trying every instance",
      monitor: PageMonitor { outcome, visit, server in
        // Going straight to the fallback is a sound design, so a degraded page needs no retry.
        outcome != .failed
          || [server.dbInstances, server.recsInstances].allSatisfy(visit.succeededOrTriedAll)
      }),
  ]

  static let eventualInvariants = [
    Invariant<Instance>("visitors get full pages") { instances in
      instances.allSatisfy { $0.service != .web || $0.visits.lastOutcome == .full }
    }
  ]

  static let progressProperties = [
    ProgressProperty<Instance>("a visitor gets a page", atLeastEvery: .seconds(1)) { instances in
      instances.reduce(0) { $0 + $1.visits.count(of: .full) + $1.visits.count(of: .degraded) }
    }
  ]

  static let survives = FaultKind.allCases.filter { ![.torn, .corrupt].contains($0) }

  static let witness: (any Witness<Instance>)? = LatestPages()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Instance {
    let instancesPerService = max(1, nodes.count / Service.allCases.count)
    func instances(_ service: Service) -> [NodeID] {
      Array(nodes.dropFirst(service.rawValue * instancesPerService).prefix(instancesPerService))
    }
    // Any leftover nodes stay idle.
    let service = Service.allCases.first { instances($0).contains(id) }
    return Instance(
      service: service, dbInstances: instances(.db), recsInstances: instances(.recs), settings: self)
  }

  func reconfigure(_ node: inout Instance) { node.settings = self }
}

extension Microservices.Instance {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "pages", .list(.percent), "on a web server: how complete its recent pages were, up to 24"
    ) { $0.service == .web ? $0.recentPages : .none },
    NodeField(
      "got", .symbol(Microservices.outcomeNames), "on a web server: what its last visitor got"
    ) { node in
      node.visits.lastOutcome.map { .text($0.rawValue) } ?? .none
    },
    NodeField("handled", .int, "on other services: requests served since it started") {
      $0.service == .web || $0.service == nil ? .none : .int($0.handledCount)
    },
  ]

  var badge: Badge { Badge(tone: service == .web && visits.lastOutcome == .failed ? .bad : .plain) }

  private var recentPages: Value {
    // Look back a little further than the 24 pages shown, because the newest visits may be unfinished.
    let pages = visits.outcomes.suffix(30).compactMap(\.self).suffix(24)
    return pages.isEmpty ? .none : .list(pages.map { .percent(ppm: $0.completenessPPM) })
  }
}

extension Microservices.Outcome {
  /// How complete the page is, in parts per million.
  fileprivate var completenessPPM: Int {
    switch self {
    case .full: 1_000_000
    case .degraded: 500_000
    case .failed: 0
    }
  }
}

extension Simulation<Microservices> {
  /// The visit outcomes of every web server, including those that are down.
  fileprivate var visits: [(web: NodeID, visits: Microservices.Visits)] {
    replicas.compactMap { replica in
      guard let instance = latestProcess(at: replica.id), instance.service == .web else { return nil }
      if replica.process != nil { return (replica.id, instance.visits) }
      var visits = instance.visitsAfterCrash
      visits.recordMissed(through: Int(now.microseconds / Microservices.visitInterval.inMicroseconds))
      return (replica.id, visits)
    }
  }

  /// Returns the percentage of completed visits that had one of these outcomes, or `.none` if no visit has
  /// completed.
  fileprivate func share(of outcomes: [Microservices.Outcome]) -> Value {
    var matchCount = 0
    var totalCount = 0
    for (_, visits) in visits {
      for outcome in Microservices.Outcome.allCases {
        totalCount += visits.count(of: outcome)
        if outcomes.contains(outcome) { matchCount += visits.count(of: outcome) }
      }
    }
    return totalCount == 0 ? .none : .percent(ppm: matchCount * 1_000_000 / totalCount)
  }
}
