import Engine

/// A search asks all index servers at once, and is as slow as the slowest of them.
///
/// The pages of this course are dealt out in parts, one for each index server. A server answers in 10 ms, but
/// once in `slow_once_in` times it takes 200 ms. The balancer `lb` passes a search to the front end `web`,
/// which passes it to the query processor `query`. This asks one server for each part. They answer `root`,
/// the aggregator. When it has all parts, `rank` puts the pages in order, and `web` tells the user the best
/// five.
///
/// With `replicas`, each part lies on several servers. If an answer is missing after `hedge`, `root` asks
/// the next server that has the part, and takes the answer that comes first. It waits for `deadline` at most,
/// and then goes on without the missing parts. With `dedupe off`, it takes a second answer with the same part
/// for another part. So it stops too early, and finds a page twice: the classic mistake.
struct ScatterGather: System {
  var hedge = Duration.milliseconds(15)
  var deadline = Duration.milliseconds(500)
  var copies = 2
  var servers = 20
  var slowOnceIn = 20
  var dedupe = true

  static let usualWork = Duration.milliseconds(10)
  static let slowWork = Duration.milliseconds(200)
  /// How long a client waits.
  static let patience = Duration.seconds(1)

  init() {}
  static let description = SystemDescription(
    name: "scatter-gather", version: 3, title: "Scatter-gather search",
    summary:
      "Each search fans out to all index servers, merges their results, and returns the top five pages.",
    sources: [
      "Barroso, Dean & Hölzle, Web Search for a Planet: The Google Cluster Architecture, IEEE Micro 23(2), "
        + "2003",
      "Dean & Barroso, The Tail at Scale, Communications of the ACM 56(2), 2013",
      "Robertson & Zaragoza, The Probabilistic Relevance Framework: BM25 and Beyond, 2009",
    ],
    leftOut: "caching of frequent searches, and queuing (extra load doesn't slow a server down)",
    shape: .tiers, nodes: (1...20).map { "n\($0)" } + ["lb", "web", "query", "root", "rank"],
    clients: [Client(name: "user", near: "lb", timeout: patience)],
    examples: ["search slow server", "search lost order"])
  static let latency = Duration.milliseconds(4)
  static let parameters: [Parameter<ScatterGather>] = [
    .time(
      "hedge", \.hedge, .zero...(.seconds(1)),
      "how long root waits before sending a hedged request to another replica"),
    .time(
      "deadline", \.deadline, .milliseconds(10)...(.milliseconds(900)),
      "how long root waits before returning partial results"),
    .count("replicas", \.copies, 1...3, "how many replicas each shard has"),
    .count("servers", \.servers, 1...1_000, "how many index servers are in use"),
    .count("slow_once_in", \.slowOnceIn, 0...1_000, "one in this many responses takes 200 ms; 0 for none"),
    .flag("dedupe", \.dedupe, "whether root drops duplicate responses for a shard"),
  ]
  static let metrics: [Metric<ScatterGather>] = [
    Metric("searches", .int, "how many recent searches the metrics cover, up to 200") {
      .int($0.log.count)
    },
    Metric("slow", .percent, "searches that took over 100 ms or got no response") {
      $0.log.slow
    },
    Metric("coverage", .percent, "the average share of shards a search covered") { $0.log.coverage },
    Metric("extra_load", .percent, "extra requests beyond one per shard") {
      $0.log.extraLoad
    },
  ]
  static let tables: [Table<ScatterGather>] = [
    Table(
      "latencies", "how long the last 200 searches took",
      [
        FieldSchema("up_to", .text, "this bucket's upper bound"),
        FieldSchema("searches", .int, "how many searches fell in this bucket"),
      ]
    ) { $0.log.rows },
    Table(
      "hits", "the top results of the last completed search, best first",
      [
        FieldSchema("page", .text, "the lesson it describes"),
        FieldSchema("on", .node, "the index server that found it"),
      ]
    ) { run in
      (run.front?.last?.pages ?? []).map { [.text("\($0)"), .node($0.server)] }
    },
  ]
  static let invariants = [
    Invariant<Computer>("no page is shown twice") { computers in
      computers.allSatisfy { $0.front?.last?.hasDouble != true }
    },
    Invariant("a search reported as complete covered every shard") { computers in
      computers.allSatisfy { $0.front?.last?.seemsComplete != true || $0.front?.last?.isComplete == true }
    },
  ]
  static let eventualInvariants = [
    Invariant<Computer>("every search finishes") { computers in computers.allSatisfy { $0.open == 0 } }
  ]

  /// The last five nodes, with their places counted from the end. All others are index servers.
  enum Role: Int {
    case ranker = 1, aggregator, queryProcessor, frontEnd, balancer
    /// May be below 0 if there are fewer than five nodes.
    func index(among nodes: Int) -> Int { nodes - rawValue }
  }
  /// The servers with a part, in the order in which they are asked. Parts are counted from 1.
  func holders(of part: Int, in nodes: [NodeID]) -> [NodeID] {
    let count = parts(in: nodes)
    return (0..<min(copies, count)).map { nodes[(part - 1 + $0) % count] }
  }
  /// How many parts there are: one for each index server in use.
  func parts(in nodes: [NodeID]) -> Int { min(servers, max(0, Role.balancer.index(among: nodes.count))) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Computer {
    Computer(id, nodes, self)
  }
  func adjust(_ node: inout Computer) { node.settings = self }
}

extension Simulation<ScatterGather> {
  /// The front end as it is, or as it was when it crashed.
  fileprivate var front: ScatterGather.FrontEnd? {
    let index = ScatterGather.Role.frontEnd.index(among: setup.roster.nodes.count)
    return index < 0 ? nil : process(lastAt: NodeID(index))?.front
  }
  fileprivate var log: ScatterGather.SearchLog { front?.log ?? ScatterGather.SearchLog() }
}

extension ScatterGather {
  enum Request: ClientRequest {
    case search([String])
    static var usages: [Usage] {
      [Usage("search", ["WORD", "[WORD...]"], "returns the five pages that best match these words")]
    }
    init?(words: [Word]) {
      guard words.first?.text == "search", words.count > 1 else { return nil }
      self = .search(words.dropFirst().map(\.text))
    }
    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  /// One node: an index server, or one of the five others.
  struct Computer: Node {
    enum Message: NamedKinds {
      /// On the way to the query processor.
      case forward(Search)
      /// The number is that of a part.
      case request(Int, Search)
      /// The aggregator is to wait for an answer with each part.
      case gather(Search, parts: Int)
      case response(Int, Search, [Hit])
      case merged(Findings)
      case ranked(Findings)
    }
    /// The numbers are those of searches, and of the jobs of an index server.
    enum Timer: Hashable, NamedKinds {
      case done(Int), hedge(Int), deadline(Int), timeout(Int)
    }
    /// What an index server works on.
    private struct Job: Sendable { let number: Int, search: Search, part: Int, isSlow: Bool }

    private let id: NodeID
    private let nodes: [NodeID]
    private let role: Role?
    fileprivate(set) var settings: ScatterGather { didSet { readIndex(last: oldValue) } }
    /// The parts that an index server has.
    private var index: [(part: Int, words: InvertedIndex, pages: Int)] = []
    private var jobs: [Job] = []
    private var jobCount = 0
    /// What the aggregator has of each open search.
    private var gathered: [Findings] = []
    private(set) var front: FrontEnd?

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: ScatterGather) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      role = Role(rawValue: nodes.count - id.index)
      if role == .frontEnd { front = FrontEnd() }
      readIndex(last: nil)
    }
    private mutating func readIndex(last: ScatterGather?) {
      guard role == nil, last?.copies != settings.copies || last?.servers != settings.servers else { return }
      let parts = settings.parts(in: nodes)
      index = (1..<parts + 1).filter { settings.holders(of: $0, in: nodes).contains(id) }.map { part in
        let pages = stride(from: part - 1, to: CoursePages.all.count, by: parts)
        return (part, InvertedIndex(of: pages), Array(pages).count)
      }
    }
    mutating func keepMeasures(of last: Computer) {
      if let last = last.front { front?.keepMeasures(of: last) }
    }

    var open: Int { jobs.count + gathered.count + (front?.open.count ?? 0) }
    static let fields: [NodeField<Computer>] = [
      NodeField("pages", .int, "on an index server: how many pages it has") {
        $0.role == nil ? .int($0.pageCount) : .none
      },
      NodeField("open", .int, "its pending searches") { .int($0.open) },
      NodeField("waits_for", .list(.node), "on root: the servers the oldest search is still waiting for") {
        $0.role == .aggregator ? .list($0.missing.map(Value.node)) : .none
      },
    ]
    var badge: Badge {
      let isUsed = role != nil || !index.isEmpty
      let isSlow = jobs.contains(where: \.isSlow)
      let text = !isUsed ? "OFF" : isSlow ? "SLOW" : !jobs.isEmpty ? "BUSY" : gathered.isEmpty ? "" : "WAIT"
      return Badge(text, tone: isSlow ? .bad : jobs.isEmpty && gathered.isEmpty ? .plain : .waiting)
    }
    private var pageCount: Int { index.reduce(0) { $0 + $1.pages } }
    private var missing: [NodeID] {
      (gathered.first?.missing ?? []).compactMap { settings.holders(of: $0, in: nodes).first }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard case .search(let words) = request else { return }
      let search = Search(call: call, words: words)
      if role == .frontEnd { begin(search, &io) } else { send(.forward(search), to: .frontEnd, &io) }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .forward(let search): if role == .frontEnd { begin(search, &io) } else { scatter(search, &io) }
      case .request(let part, let search): work(search, part, &io)
      case .gather(let search, let parts): gather(Findings(search, parts: parts), &io)
      case .response(let part, let search, let hits): add(hits, of: part, to: search, &io)
      case .merged(let findings): send(.ranked(findings.ranked), to: .frontEnd, &io)
      case .ranked(let findings): answer(findings, &io)
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .done(let number): finish(job: number, &io)
      case .hedge(let number): askAgain(number, &io)
      case .deadline(let number):
        guard let place = gathered.firstIndex(where: { $0.search.number == number }) else { return }
        io.note("times out on \(gathered[place].missing.count) of \(gathered[place].parts) shards")
        close(place, &io)
      case .timeout(let number): front?.giveUp(number, parts: settings.parts(in: nodes))
      }
    }
    private func send(_ message: Message, to role: Role, _ io: inout Effects<Self>) {
      let index = role.index(among: nodes.count)
      if index >= 0 { io.send(message, to: nodes[index]) }
    }

    // MARK: Front end and query processor

    private mutating func begin(_ search: Search, _ io: inout Effects<Self>) {
      guard front?.take(search, at: io.monotonic.microseconds) == true else { return }
      io.setTimer(.timeout(search.number), after: ScatterGather.patience)
      send(.forward(search), to: .queryProcessor, &io)
    }
    private mutating func answer(_ findings: Findings, _ io: inout Effects<Self>) {
      guard let call = front?.close(findings, at: io.monotonic.microseconds) else { return }
      io.cancel(.timeout(findings.search.number))
      if findings.answers == 0 { return io.reply(.text("no index server responded"), to: call, .refused) }
      io.reply(.list(findings.lines.map(Value.text)), to: call)
    }
    /// Asks one server for each part.
    private func scatter(_ search: Search, _ io: inout Effects<Self>) {
      let parts = settings.parts(in: nodes)
      var search = search
      search.words = InvertedIndex.words(in: search.words.joined(separator: " "))
      send(.gather(search, parts: parts), to: .aggregator, &io)
      for part in 1..<parts + 1 {
        io.send(.request(part, search), to: settings.holders(of: part, in: nodes)[0])
      }
    }

    // MARK: Index servers

    private mutating func work(_ search: Search, _ part: Int, _ io: inout Effects<Self>) {
      let odds = Int64(settings.slowOnceIn)
      let isSlow = odds > 0 && io.random.below(odds) == 0
      jobCount += 1
      jobs.append(Job(number: jobCount, search: search, part: part, isSlow: isSlow))
      io.setTimer(.done(jobCount), after: isSlow ? ScatterGather.slowWork : ScatterGather.usualWork)
    }
    private mutating func finish(job number: Int, _ io: inout Effects<Self>) {
      guard let place = jobs.firstIndex(where: { $0.number == number }) else { return }
      let job = jobs.remove(at: place)
      // It may have given this part away in the meantime.
      guard let words = index.first(where: { $0.part == job.part })?.words else { return }
      let hits = words.hits(for: job.search.words, by: id)
      send(.response(job.part, job.search, hits), to: .aggregator, &io)
    }

    // MARK: Aggregator

    private mutating func gather(_ findings: Findings, _ io: inout Effects<Self>) {
      let number = findings.search.number
      guard !gathered.contains(where: { $0.search.number == number }) else { return }
      gathered.append(findings)
      if findings.parts == 0 { return close(gathered.count - 1, &io) }
      io.setTimer(.deadline(number), after: settings.deadline)
      if settings.copies > 1 { io.setTimer(.hedge(number), after: settings.hedge) }
    }
    private mutating func add(_ hits: [Hit], of part: Int, to search: Search, _ io: inout Effects<Self>) {
      guard let place = gathered.firstIndex(where: { $0.search.number == search.number }) else { return }
      gathered[place].add(hits, of: part, dedupe: settings.dedupe)
      if gathered[place].seemsComplete { close(place, &io) }
    }
    /// Asks the next copy of each part that is missing.
    private mutating func askAgain(_ number: Int, _ io: inout Effects<Self>) {
      guard let place = gathered.firstIndex(where: { $0.search.number == number }) else { return }
      let copy = gathered[place].copiesAsked
      for part in gathered[place].missing {
        let holders = settings.holders(of: part, in: nodes)
        guard copy < holders.count else { return }
        gathered[place].extra += 1
        io.send(.request(part, gathered[place].search), to: holders[copy])
      }
      gathered[place].copiesAsked += 1
      if copy + 1 < settings.copies { io.setTimer(.hedge(number), after: settings.hedge) }
    }
    private mutating func close(_ place: Int, _ io: inout Effects<Self>) {
      let findings = gathered.remove(at: place)
      io.cancel(.hedge(findings.search.number))
      io.cancel(.deadline(findings.search.number))
      send(.merged(findings), to: .ranker, &io)
    }
  }
}
