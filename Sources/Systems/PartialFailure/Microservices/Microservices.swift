import Engine

/// A visitor gets a page as long as its web server runs and reaches one copy of the database.
///
/// Four visitors a second come to each web server. For each page, the server asks the first `db` for what is
/// on the page, and the first `recs` for what this visitor may like. If a copy has not answered within
/// `timeout`, the server asks the next one. With `retry off` it does not, so that the second copy is of no
/// use. If no `recs` has answered, the page has a list that is popular with all: it is degraded. With
/// `fallback off`, the visitor gets nothing instead: the classic mistake, because then each part that is
/// added makes the whole fail more often.
/// With `design monolith`, each web server has all parts in one program, and asks nobody.
struct Microservices: System {
  enum Design: String, CaseIterable, Sendable { case monolith, services }
  /// The services, in the order of the nodes: first all copies of the first one.
  enum Service: Int, CaseIterable, Sendable { case db, web, recs }
  /// What a visitor got.
  enum Outcome: String, CaseIterable, Sendable { case full, degraded, failed }
  var design = Design.services
  var retry = true
  var fallback = true
  var timeout = Duration.milliseconds(100)
  /// The time between two visitors of one web server.
  static let interval = Duration.milliseconds(250)

  init() {}
  static let description = SystemDescription(
    name: "microservices", version: 3, title: "Microservices",
    summary: "Web servers call a database and a recommender for each page. Each service has two instances.",
    sources: [
      "Fox & Brewer, Harvest, Yield, and Scalable Tolerant Systems, HotOS 1999",
      "Ford et al., Availability in Globally Distributed Storage Systems, OSDI 2010",
    ],
    leftOut: "how visitors fail over to another web server, and the extra load from retries",
    shape: .tiers, nodes: ["db1", "db2", "web1", "web2", "recs1", "recs2"], strip: "pages")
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
  private static let outcomes = Outcome.allCases.map(\.rawValue)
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
        FieldSchema(
          "node", .node, "the web server"),
        FieldSchema(
          "index", .int,
          "its number on that server, starting at 1"),
        FieldSchema("at", .time, "when the visitor arrived"),
        FieldSchema("got", .symbol(outcomes), "what the visitor got"),
      ]
    ) { run in
      run.visits.flatMap { web, visits in
        visits.outcomes.enumerated().compactMap { index, outcome in
          guard let outcome else { return nil }
          return [
            .node(web), .int(index + 1), .time(interval * (index + 1)), .text(outcome.rawValue),
          ]
        }
      }
    }
  ]
  static let series: [Series<Microservices>] = [
    Series("full", "visitors who got a full page", unit: .perSecond, chart: "Pages") {
      $0.eachSecond(.full)
    },
    Series("degraded", "visitors who got the popular list", unit: .perSecond, chart: "Pages") {
      $0.eachSecond(.degraded)
    },
    Series("failed", "visitors who got nothing", unit: .perSecond, chart: "Pages") {
      $0.eachSecond(.failed)
    },
  ]
  static let invariants = [
    Invariant(
      "a page fails only if no database responds",
      monitor: PageMonitor { outcome, visit, server in
        outcome != .failed || !visit.hasAnswer(from: server.dbs)
      }),
    Invariant(
      "a page degrades or fails only after trying every instance",
      monitor: PageMonitor { _, visit, server in
        visit.triedEverything(server.dbs) && visit.triedEverything(server.recs)
      }),
  ]
  static let eventualInvariants = [
    Invariant<Instance>("visitors get full pages") { instances in
      instances.allSatisfy { $0.service != .web || $0.visits.last == .full }
    }
  ]
  static let progressProperties = [
    ProgressProperty<Instance>("a visitor gets a page", atLeastEvery: .seconds(1)) { instances in
      instances.reduce(0) { $0 + $1.visits.count(of: .full) + $1.visits.count(of: .degraded) }
    }
  ]
  static let survives = FaultKind.allCases.filter { ![.torn, .corrupt].contains($0) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Instance {
    let each = max(1, nodes.count / Service.allCases.count)
    func copies(_ service: Service) -> [NodeID] {
      Array(nodes.dropFirst(service.rawValue * each).prefix(each))
    }
    // Nodes that are left over do nothing.
    let service = Service.allCases.first { copies($0).contains(id) }
    return Instance(service: service, dbs: copies(.db), recs: copies(.recs), settings: self)
  }
  func adjust(_ node: inout Instance) { node.settings = self }

  /// What became of the visitors of one web server.
  struct Visits: Sendable {
    /// By the number of the visit, from 1; nil while the page is not finished.
    private(set) var outcomes: [Outcome?] = []
    private var counts: [Outcome: Int] = [:]
    private(set) var last: Outcome?

    func count(of outcome: Outcome) -> Int { counts[outcome, default: 0] }
    /// Begins a visit. Returns false if it has begun already.
    mutating func begin(_ number: Int) -> Bool {
      guard number > outcomes.count else { return false }
      miss(until: number - 1)
      outcomes.append(nil)
      return true
    }
    mutating func end(_ number: Int, _ outcome: Outcome) {
      outcomes[number - 1] = outcome
      counts[outcome, default: 0] += 1
      last = outcome
    }
    /// Whoever came to a server that was down or frozen got nothing.
    mutating func miss(until number: Int) {
      while outcomes.count < number {
        outcomes.append(nil)
        end(outcomes.count, .failed)
      }
    }
  }

  /// One process: a copy of a service.
  struct Instance: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      /// The number of the visit for whose page this is.
      case request(Int), response(Int)
    }
    enum Timer: Hashable, NamedKinds {
      case visit
      /// Nobody has answered yet for this part of the page.
      case timeout(Service, Int)
    }
    /// What is known of a part of a page.
    fileprivate enum Part: Sendable {
      /// The copy with this index was asked last.
      case asked(Int)
      case here, missing
      var isOpen: Bool { if case .asked = self { true } else { false } }
      var isHere: Bool { if case .here = self { true } else { false } }
    }
    fileprivate struct Page: Sendable {
      let number: Int
      var content = Part.asked(0)
      var recommendations = Part.asked(0)
      subscript(service: Service) -> Part {
        get { service == .db ? content : recommendations }
        set { if service == .db { content = newValue } else { recommendations = newValue } }
      }
    }

    /// Nil if there is nothing to do.
    let service: Service?
    let dbs: [NodeID]
    let recs: [NodeID]
    fileprivate(set) var settings: Microservices
    private(set) var visits = Visits()
    private var open: [Page] = []
    private var answers = 0

    fileprivate init(service: Service?, dbs: [NodeID], recs: [NodeID], settings: Microservices) {
      self.service = service
      self.dbs = dbs
      self.recs = recs
      self.settings = settings
    }

    static let fields: [NodeField<Instance>] = [
      NodeField(
        "pages", .list(.percent), "on a web server: how complete its recent pages were, up to 24"
      ) { $0.service == .web ? $0.lastPages : .none },
      NodeField("got", .symbol(outcomes), "on a web server: what its last visitor got") { node in
        node.visits.last.map { .text($0.rawValue) } ?? .none
      },
      NodeField("handled", .int, "on other services: requests served since it started") {
        $0.service == .web || $0.service == nil ? .none : .int($0.answers)
      },
    ]
    var badge: Badge { Badge(tone: service == .web && visits.last == .failed ? .bad : .plain) }
    private var lastPages: Value {
      let pages = visits.outcomes.suffix(30).compactMap(\.self).suffix(24)
      return pages.isEmpty ? .none : .list(pages.map { .percent(ppm: $0.completeness) })
    }
    /// The visits as a crash ends them: whoever waits for a page gets nothing.
    fileprivate var visitsAfterCrash: Visits {
      var visits = visits
      for page in open { visits.end(page.number, .failed) }
      return visits
    }
    mutating func keepMeasures(of last: Instance) {
      visits = last.visitsAfterCrash
    }

    mutating func start(_ io: inout Effects<Self>) {
      if service == .web { expectVisitor(&io) }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .visit:
        let interval = Microservices.interval.inMicroseconds
        // With a clock that drifts, a timer can go off some microseconds early.
        welcome(Int((io.monotonic.microseconds + 1_000) / interval), &io)
        expectVisitor(&io)
      case .timeout(let service, let number): askNext(service, for: number, &io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number):
        answers += 1
        io.send(.response(number), to: sender)
      case .response(let number):
        let service = dbs.contains(sender) ? Service.db : .recs
        // A late answer is still useful as long as the page hasn't been sent.
        guard let place = open.firstIndex(where: { $0.number == number }) else { return }
        io.cancel(.timeout(service, number))
        open[place][service] = .here
        finish(place, &io)
      }
    }

    // MARK: The web server

    /// Visitors come at fixed times, whether the server runs or not.
    private func expectVisitor(_ io: inout Effects<Self>) {
      let interval = Microservices.interval.inMicroseconds
      io.setTimer(.visit, after: .microseconds(interval - io.monotonic.microseconds % interval))
    }
    private mutating func welcome(_ number: Int, _ io: inout Effects<Self>) {
      guard visits.begin(number) else { return }
      if settings.design == .monolith { return end(number, .full, &io) }
      open.append(Page(number: number))
      for service in [Service.db, .recs] { ask(service, 0, for: number, &io) }
    }
    private mutating func ask(_ service: Service, _ copy: Int, for number: Int, _ io: inout Effects<Self>) {
      guard let place = open.firstIndex(where: { $0.number == number }) else { return }
      let copies = service == .db ? dbs : recs
      guard copies.indices.contains(copy) else {
        open[place][service] = .missing
        return finish(place, &io)
      }
      open[place][service] = .asked(copy)
      io.send(.request(number), to: copies[copy])
      io.setTimer(.timeout(service, number), after: settings.timeout)
    }
    private mutating func askNext(_ service: Service, for number: Int, _ io: inout Effects<Self>) {
      guard let place = open.firstIndex(where: { $0.number == number }),
        case .asked(let copy) = open[place][service]
      else { return }
      if settings.retry { return ask(service, copy + 1, for: number, &io) }
      open[place][service] = .missing
      finish(place, &io)
    }
    /// Ends a visit when it is known what there is for its page.
    private mutating func finish(_ place: Int, _ io: inout Effects<Self>) {
      let page = open[place]
      guard !page.content.isOpen, !page.recommendations.isOpen else { return }
      open.remove(at: place)
      let outcome: Outcome =
        switch (page.content.isHere, page.recommendations.isHere) {
        case (true, true): .full
        case (true, false) where settings.fallback: .degraded
        default: .failed
        }
      end(page.number, outcome, without: page.content.isHere ? .recs : .db, &io)
    }
    private mutating func end(
      _ number: Int, _ outcome: Outcome, without missing: Service = .recs, _ io: inout Effects<Self>
    ) {
      let before = visits.last
      visits.end(number, outcome)
      guard outcome != before, before != nil || outcome != .full else { return }
      let name = missing == .db ? "db" : "recs"
      switch outcome {
      case .full: io.note("serves full pages again")
      case .degraded: io.note("falls back to the popular list: no recs instance responded")
      case .failed: io.note("fails to serve pages: no \(name) instance responded")
      }
    }
  }
}

extension Microservices.Outcome {
  /// How much of a page this is, in millionths.
  fileprivate var completeness: Int {
    switch self {
    case .full: 1_000_000
    case .degraded: 500_000
    case .failed: 0
    }
  }
}

extension Simulation<Microservices> {
  /// What became of the visitors of each web server, those of a server that is down included.
  fileprivate var visits: [(web: NodeID, visits: Microservices.Visits)] {
    replicas.compactMap { replica in
      guard let instance = process(lastAt: replica.id), instance.service == .web else { return nil }
      if replica.process != nil { return (replica.id, instance.visits) }
      var visits = instance.visitsAfterCrash
      visits.miss(until: Int(now.microseconds / Microservices.interval.inMicroseconds))
      return (replica.id, visits)
    }
  }
  fileprivate func share(of outcomes: [Microservices.Outcome]) -> Value {
    var part = 0
    var whole = 0
    for (_, visits) in visits {
      for outcome in Microservices.Outcome.allCases {
        whole += visits.count(of: outcome)
        if outcomes.contains(outcome) { part += visits.count(of: outcome) }
      }
    }
    return whole == 0 ? .none : .percent(ppm: part * 1_000_000 / whole)
  }
  fileprivate func eachSecond(_ outcome: Microservices.Outcome) -> [Int] {
    var counts = Array(repeating: 0, count: Int(now.microseconds / 1_000_000) + 1)
    for (_, visits) in visits {
      for (index, found) in visits.outcomes.enumerated() where found == outcome {
        let second = Int(Microservices.interval.inMicroseconds) * (index + 1) / 1_000_000
        if counts.indices.contains(second) { counts[second] += 1 }
      }
    }
    return counts
  }
}
