import Engine

extension ScatterGather {
  /// An index server, or a node with one of the five `Role`s.
  ///
  /// A small set of pages is split into shards, one per index server. A server normally responds in 10 ms,
  /// but takes 200 ms for one in every `slow_once_in` responses, on average. The load balancer `lb` forwards
  /// a search to the front end `web`, which forwards it to the query processor `query`. That node queries one
  /// server per shard, and the servers respond to the aggregator `root`. Once `root` has heard from every
  /// shard, `rank` sorts the pages, and `web` returns the top five to the user.
  ///
  /// A search's results and the front end's state are in `SearchFrontEnd.swift`.
  struct Machine: Node {
    enum Message: NamedKinds {
      /// Passes a search along toward the query processor.
      case forward(Search)
      /// Asks an index server to search the shard with this number.
      case request(Int, Search)
      /// Tells the aggregator how many shards to wait for.
      case gather(Search, parts: Int)
      case response(Int, Search, [Hit])
      case merged(SearchResults)
      case ranked(SearchResults)
    }

    /// `done` carries an index server's job number, and the others carry a search number.
    enum Timer: Hashable, NamedKinds {
      case done(Int), hedge(Int), deadline(Int), timeout(Int)
    }

    /// A search of one shard that's in progress on an index server.
    private struct Job: Sendable {
      let number: Int
      let search: Search
      let shard: Int
      let isSlow: Bool
    }

    private let id: NodeID
    private let nodes: [NodeID]
    /// Nil on an index server.
    private let role: Role?
    var settings: ScatterGather { didSet { loadShards(previousSettings: oldValue) } }
    /// On an index server, the shards that it stores.
    private var shards: [(number: Int, index: InvertedIndex, pageCount: Int)] = []
    private var jobs: [Job] = []
    /// How many jobs this process has started, which is also the number of the latest one.
    private var lastJobNumber = 0
    /// On the aggregator, the partial results of each pending search.
    private var partialResults: [SearchResults] = []
    /// On the aggregator, the reply times of each pending search, in the order of `partialResults`.
    private(set) var pendingReplyTimes: [ReplyTimes] = []
    /// On the aggregator, the reply times of the search that finished last.
    private(set) var lastReplyTimes: ReplyTimes?
    /// On the aggregator, the reply times of the last search that left out a shard.
    private(set) var lastPartialReplyTimes: ReplyTimes?
    /// On the aggregator, the hedges that were the first to be answered, by shard.
    private(set) var winningHedges: [Int: (count: Int, latest: ReplyTimes.Hedge)] = [:]
    /// On the ranker, the search that it ranked last.
    private(set) var lastRanking: SearchResults?
    private(set) var frontEnd: FrontEnd?

    init(id: NodeID, nodes: [NodeID], settings: ScatterGather) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      role = Role(rawValue: nodes.count - id.index)
      if role == .frontEnd { frontEnd = FrontEnd() }
      loadShards(previousSettings: nil)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard case .search(let words) = request else { return }
      let search = Search(call: call, words: words)
      if role == .frontEnd { startSearch(search, &io) } else { send(.forward(search), to: .frontEnd, &io) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .forward(let search):
        if role == .frontEnd { startSearch(search, &io) } else { scatter(search, &io) }
      case .request(let shard, let search): startJob(search, shard: shard, &io)
      case .gather(let search, let shardCount): gather(SearchResults(search, shardCount: shardCount), &io)
      case .response(let shard, let search, let hits):
        if let index = pendingReplyTimes.firstIndex(where: { $0.search.number == search.number }),
          let hedge = pendingReplyTimes[index].record(
            shard: shard, from: sender, at: io.monotonic.microseconds)
        {
          winningHedges[shard] = ((winningHedges[shard]?.count ?? 0) + 1, hedge)
        }
        add(hits, of: shard, to: search, &io)
      case .merged(let results):
        let ranked = results.ranked
        lastRanking = ranked
        send(.ranked(ranked), to: .frontEnd, &io)
      case .ranked(let results): respond(results, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .done(let number): finish(job: number, &io)
      case .hedge(let number): sendHedgedRequests(number, &io)
      case .deadline(let number):
        guard let index = partialResults.firstIndex(where: { $0.search.number == number }) else { return }
        io.report(ScatterGatherDecision.stopWaiting(partialResults[index]))
        pendingReplyTimes[index].hasReachedDeadline = true
        finishGathering(at: index, &io)
      case .timeout(let number): frontEnd?.timeOut(number, shardCount: settings.shardCount(in: nodes))
      }
    }

    private func send(_ message: Message, to role: Role, _ io: inout Effects<Self>) {
      let index = role.index(nodeCount: nodes.count)
      if index >= 0 { io.send(message, to: nodes[index]) }
    }

    // MARK: Front end and query processor

    private mutating func startSearch(_ search: Search, _ io: inout Effects<Self>) {
      guard frontEnd?.register(search, at: io.monotonic.microseconds) == true else { return }
      io.setTimer(.timeout(search.number), after: ScatterGather.searchTimeout)
      send(.forward(search), to: .queryProcessor, &io)
    }

    private mutating func respond(_ results: SearchResults, _ io: inout Effects<Self>) {
      guard let call = frontEnd?.complete(results, at: io.monotonic.microseconds) else { return }
      io.cancel(.timeout(results.search.number))
      if results.responseCount == 0 {
        io.reply(.text("no index server responded"), to: call, .refused)
        return
      }
      io.reply(.list(results.lines.map(Value.text)), to: call)
    }

    /// Sends the search to the first replica of every shard.
    private func scatter(_ search: Search, _ io: inout Effects<Self>) {
      let shardCount = settings.shardCount(in: nodes)
      var search = search
      search.words = InvertedIndex.words(in: search.words.joined(separator: " "))
      send(.gather(search, parts: shardCount), to: .aggregator, &io)
      for shard in 1..<shardCount + 1 {
        io.send(.request(shard, search), to: settings.replicas(of: shard, in: nodes)[0])
      }
    }

    // MARK: Index servers

    private mutating func startJob(_ search: Search, shard: Int, _ io: inout Effects<Self>) {
      let isSlow = settings.slowOnceIn > 0 && io.random.below(Int64(settings.slowOnceIn)) == 0
      lastJobNumber += 1
      jobs.append(Job(number: lastJobNumber, search: search, shard: shard, isSlow: isSlow))
      io.setTimer(
        .done(lastJobNumber), after: isSlow ? ScatterGather.slowServiceTime : ScatterGather.normalServiceTime)
    }

    private mutating func finish(job number: Int, _ io: inout Effects<Self>) {
      guard let index = jobs.firstIndex(where: { $0.number == number }) else { return }
      let job = jobs.remove(at: index)
      // The settings may have moved the shard to another server in the meantime.
      guard let shard = shards.first(where: { $0.number == job.shard }) else { return }
      let hits = shard.index.hits(for: job.search.words, by: id)
      send(.response(job.shard, job.search, hits), to: .aggregator, &io)
    }

    /// Rebuilds an index server's shards, unless the sharding is the same as in the previous settings.
    private mutating func loadShards(previousSettings previous: ScatterGather?) {
      let hasShardingChanged =
        previous?.replicationFactor != settings.replicationFactor
        || previous?.serverCount != settings.serverCount
      guard role == nil, hasShardingChanged else { return }
      let shardCount = settings.shardCount(in: nodes)
      let localShards = (1..<shardCount + 1).filter { settings.replicas(of: $0, in: nodes).contains(id) }
      shards = localShards.map { shard in
        let pages = stride(from: shard - 1, to: SamplePages.all.count, by: shardCount)
        return (shard, InvertedIndex(of: pages), Array(pages).count)
      }
    }

    // MARK: Aggregator

    private mutating func gather(_ results: SearchResults, _ io: inout Effects<Self>) {
      let number = results.search.number
      guard !partialResults.contains(where: { $0.search.number == number }) else { return }
      partialResults.append(results)
      pendingReplyTimes.append(
        ReplyTimes(
          results.search, shardCount: results.shardCount, start: io.monotonic.microseconds, settings: settings
        ))
      if results.shardCount == 0 {
        finishGathering(at: partialResults.count - 1, &io)
        return
      }
      io.setTimer(.deadline(number), after: settings.deadline)
      if settings.replicationFactor > 1 { io.setTimer(.hedge(number), after: settings.hedgeDelay) }
    }

    private mutating func add(_ hits: [Hit], of shard: Int, to search: Search, _ io: inout Effects<Self>) {
      guard let index = partialResults.firstIndex(where: { $0.search.number == search.number }) else {
        return
      }
      partialResults[index].add(hits, of: shard, dedupe: settings.dedupe)
      if partialResults[index].seemsComplete { finishGathering(at: index, &io) }
    }

    /// Sends a hedged request to the next replica of each shard that hasn't responded.
    private mutating func sendHedgedRequests(_ number: Int, _ io: inout Effects<Self>) {
      guard let index = partialResults.firstIndex(where: { $0.search.number == number }) else { return }
      let replicaIndex = partialResults[index].replicasTried
      for shard in partialResults[index].missingShards {
        let servers = settings.replicas(of: shard, in: nodes)
        guard replicaIndex < servers.count else { return }
        partialResults[index].hedgeCount += 1
        let delay = io.monotonic.microseconds - pendingReplyTimes[index].start
        pendingReplyTimes[index].hedges.append(
          .init(shard: shard, server: servers[replicaIndex], delay: delay))
        io.report(ScatterGatherDecision.hedge(search: number, shard: shard, to: servers[replicaIndex]))
        io.send(.request(shard, partialResults[index].search), to: servers[replicaIndex])
      }
      partialResults[index].replicasTried += 1
      if replicaIndex + 1 < settings.replicationFactor {
        io.setTimer(.hedge(number), after: settings.hedgeDelay)
      }
    }

    private mutating func finishGathering(at index: Int, _ io: inout Effects<Self>) {
      let results = partialResults.remove(at: index)
      lastReplyTimes = pendingReplyTimes.remove(at: index)
      if !results.isComplete { lastPartialReplyTimes = lastReplyTimes }
      io.cancel(.hedge(results.search.number))
      io.cancel(.deadline(results.search.number))
      send(.merged(results), to: .ranker, &io)
    }

    // MARK: For the checkers and the picture

    mutating func inheritStatistics(from previous: Machine) {
      if let previousFrontEnd = previous.frontEnd { frontEnd?.inheritStatistics(from: previousFrontEnd) }
    }

    var pendingCount: Int { jobs.count + partialResults.count + (frontEnd?.pendingSearches.count ?? 0) }

    static let fields: [NodeField<Machine>] = [
      NodeField("indexed_pages", .int, "on an index server: how many pages it has") {
        $0.role == nil ? .int($0.pageCount) : .none
      },
      NodeField("pending_searches", .int, "how many searches it's working on") { .int($0.pendingCount) },
      NodeField("waits_for", .list(.node), "on root: the servers the oldest search is still waiting for") {
        $0.role == .aggregator ? .list($0.awaitedServers.map(Value.node)) : .none
      },
    ]

    var badge: Badge {
      let (text, tone) = activity
      return Badge(isInUse ? text : "OFF", tone: tone)
    }

    private var activity: (text: String, tone: Tone) {
      if jobs.contains(where: \.isSlow) { return ("SLOW", .bad) }
      if !jobs.isEmpty { return ("BUSY", .waiting) }
      if !partialResults.isEmpty { return ("WAIT", .waiting) }
      return ("", .plain)
    }

    private var isInUse: Bool { role != nil || !shards.isEmpty }
    private var pageCount: Int { shards.reduce(0) { $0 + $1.pageCount } }

    private var awaitedServers: [NodeID] {
      (partialResults.first?.missingShards ?? []).compactMap { settings.replicas(of: $0, in: nodes).first }
    }
  }
}

extension ScatterGather.Machine.Message: RequestCarrying {
  var forwardedCall: CallID? {
    switch self {
    case .forward(let search), .gather(let search, _): search.call
    case .merged(let results), .ranked(let results): results.search.call
    case .request, .response: nil
    }
  }

  func isWork(for operation: Int) -> Bool {
    switch self {
    case .request(_, let search), .response(_, let search, _): search.number == operation
    case .forward, .gather, .merged, .ranked: false
    }
  }
}
