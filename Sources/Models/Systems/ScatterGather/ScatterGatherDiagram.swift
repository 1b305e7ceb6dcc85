import Engine
import Figures

extension ScatterGather: Illustrated {
  static func diagram(of run: Simulation<ScatterGather>) -> Diagram {
    guard Role.loadBalancer.index(nodeCount: run.roster.nodes.count) > 0 else {
      return Diagram(Flow(listing: run.roster))
    }
    let moment = Moment(run)
    var diagram = Diagram(headlines: moment.headlines, moment.flow, messages: .routine)
    diagram.displacedHeadlines = [moment.answers]
    return diagram
  }

  /// Describes one moment of a run. It follows the oldest search that's still waiting for a shard, or else
  /// the last one that finished.
  private struct Moment {
    @Boxed private var run: Simulation<ScatterGather>
    private let servers: [NodeID]
    private let search: ReplyTimes?

    /// The true time at which the aggregator learned of the search.
    private let start: Instant?

    /// The latest searches that the clients have stopped waiting for, oldest first.
    private let finished: [Operation]

    /// How long the search has been waiting, or nil if it has finished.
    private let wait: Duration?

    /// A shard that takes longer than this is a straggler.
    private static let stragglerDelay = normalServiceTime * 2

    init(_ run: Simulation<ScatterGather>) {
      self.run = run
      let nodes = run.replicas.map(\.id)
      servers = Array(nodes.prefix(run.system.shardCount(in: nodes)))
      let finished = run.lastOperations(SearchLog.capacity).filter { $0.returned != nil }
      self.finished = finished
      let root = NodeID(Role.aggregator.index(nodeCount: nodes.count))
      let aggregator = run.condition(of: root) == .up ? run.latestProcess(at: root) : nil
      let clock = MonotonicClock(of: root, in: run)
      func startTime(_ search: ReplyTimes) -> Instant {
        clock.trueTime(of: Instant(microseconds: search.start))
      }
      // Stay on partial results for a moment, because the next search would hide them at once.
      let partial = aggregator?.lastPartialReplyTimes.flatMap {
        run.now < startTime($0) + run.system.deadline + Self.stragglerDelay ? $0 : nil
      }
      let pending = partial == nil ? aggregator?.pendingReplyTimes.first : nil
      // A search says nothing about the present once the shards have changed or a later search has failed.
      let lastFailure = finished.last { !$0.isAcknowledged }?.number ?? -1
      let shardCount = servers.count
      search = (partial ?? pending ?? aggregator?.lastReplyTimes).flatMap {
        $0.replies.count == shardCount && $0.search.number >= lastFailure ? $0 : nil
      }
      start = search.map(startTime)
      wait = pending == nil ? nil : start.map { max(.zero, run.now - $0) }
    }

    private func node(_ role: Role) -> NodeID { NodeID(role.index(nodeCount: run.replicas.count)) }

    private func reply(of server: NodeID) -> ReplyTimes.Reply? {
      search?.replies.dropFirst(server.index).first ?? nil
    }

    private var missing: [NodeID] { search == nil ? [] : servers.filter { reply(of: $0) == nil } }

    /// The state of a shard that hasn't answered.
    private var missingState: State { wait.map { $0 > Self.stragglerDelay ? .waiting : .muted } ?? .bad }

    var headlines: [Headline] { [shardLatency, slowSearches] }

    /// What the aggregator knows about the latest search.
    var answers: Headline {
      let answered = Headline(
        .part(servers.count - missing.count, of: servers.count), "shards answered",
        state: missing.isEmpty || missingState == .muted ? .normal : missingState, knownTo: node(.aggregator))
      return answered.sampled(at: search == nil ? nil : start, now: run.now)
    }

    private var slowSearches: Headline {
      let threshold = Duration.microseconds(SearchLog.slowThreshold)
      let count = finished.count { !$0.isAcknowledged || ($0.returned ?? run.now) - $0.invoked > threshold }
      let share = Percentage(count, of: finished.count)
      var headline = Headline(
        .share(share), "slow searches", detail: "over \(abbreviated(threshold))",
        state: share.whole > 10 ? .waiting : .normal, knownTo: finished.last?.client)
      let recent = finished.filter { run.now - ($0.returned ?? .zero) <= .seconds(1) }
      let failedCount = recent.count { !$0.isAcknowledged }
      if failedCount > 0 {
        headline.detail = "\(failedCount) of the last \(recent.count) failed"
        headline.state = .bad
      }
      return headline.sampled(at: finished.compactMap(\.returned).max(), now: run.now)
    }

    private var shardLatency: Headline {
      let delays = search?.replies.compactMap { $0.map { Duration.microseconds($0.delay) } } ?? []
      let longest = wait ?? delays.max() ?? .zero
      let answers = answers
      var headline = Headline(
        .duration(longest), "for the slowest shard", detail: "\(answers.valueText) answered",
        state: longest > Self.stragglerDelay ? .waiting : .normal)
      if answers.isUnknown { return headline.unknown(answers.detail) }
      guard wait == nil, !missing.isEmpty else { return headline }
      // The search gave up on the slowest shard.
      headline = headline.unknown(headline.detail)
      headline.state = answers.state
      return headline
    }

    var flow: Flow {
      let clients = run.roster.ids.filter(run.roster.isClient)
      let pending = run.latestOperations.filter { $0.status == .pending }
      let pendingCount = run.replicas[node(.frontEnd).index].process?.pendingCount ?? 0
      let name = "\(servers.count) index servers"
      let shardsEach = min(servers.count, run.system.replicationFactor)
      let holdings = shardsEach > 1 ? "\(name), \(shardsEach) shards each" : name
      let title = Caption("\(holdings), reply times in ms", or: holdings, name, "index")
      let tiers = [
        Flow.Tier(
          run.clientCards.map { ownCard in
            let words = pending.first { $0.client == ownCard.node }?.words.dropFirst().map(\.text)
            let line = words.map { Card.Line(Self.quoted($0), or: "waiting") } ?? "idle"
            return Flow.Station(Card(ownCard.node, [line]), ownCard: ownCard)
          }, textWidth: 13),
        tier(.loadBalancer, "load balancer", or: "balancer", Card.Line("forwards", or: "", state: .muted)),
        tier(
          .frontEnd, "frontend", or: "frontend",
          Card.Line("\(pendingCount) pending", or: "\(pendingCount)", state: .muted)),
        tier(
          .queryProcessor, "query processor", or: "query",
          Card.Line("fan-out \(servers.count)", or: "", state: .muted)),
        Flow.Tier(servers.map(indexServer), title: title, isFanOut: true),
        Flow.Tier([Flow.Station(aggregatorCard, title: "aggregator", or: "aggregator")], textWidth: 33),
        Flow.Tier([Flow.Station(rankerCard, title: "ranker", or: "ranker")], textWidth: 26),
      ]
      let chain: [(Role, Role)] = [
        (.loadBalancer, .frontEnd), (.frontEnd, .queryProcessor), (.aggregator, .ranker),
        (.ranker, .frontEnd),
      ]
      var links =
        clients.map { Flow.Link($0, node(.loadBalancer)) } + chain.map { Flow.Link(node($0), node($1)) }
      for server in servers {
        let state: State =
          if reply(of: server) != nil { .good } else if search == nil { .normal } else { missingState }
        links.append(Flow.Link(node(.queryProcessor), server))
        links.append(Flow.Link(server, node(.aggregator), state: state, knownTo: node(.aggregator)))
      }
      return Flow(tiers: tiers, links: links, remarks: remarks)
    }

    private func tier(_ role: Role, _ title: String, or shortTitle: String, _ line: Card.Line) -> Flow.Tier {
      Flow.Tier([Flow.Station(Card(node(role), [line]), title: title, or: shortTitle)])
    }

    private static func quoted(_ words: [String]) -> String { "“\(words.joined(separator: " "))”" }

    private func indexServer(_ server: NodeID) -> Flow.Station {
      // The aggregator measures the reply times. A server knows only whether it has work to do.
      let isBusy = (run.replicas[server.index].process?.pendingCount ?? 0) > 0
      return Flow.Station(replyCard(of: server), ownCard: Card(server, [isBusy ? "busy" : "idle"]))
    }

    private func replyCard(of server: NodeID) -> Card {
      func line(_ delay: Duration, _ state: State) -> Card.Line {
        let milliseconds = Int(delay.inMicroseconds / 1_000)
        // One mark for every 10 ms. The caption already has the number.
        let marks = Array(repeating: Mark(state), count: min(200, milliseconds / 10 + 1))
        return Card.Line(
          abbreviated(delay), or: "\(milliseconds)", state: state, gauge: .marks(marks, text: ""))
      }
      if let reply = reply(of: server) {
        // The other replica's time would suggest that this one still answers.
        if reply.server != server, !run.canTalk(server, node(.aggregator)) {
          return Card(server, [Card.Line("no reply", or: "×", state: .bad)])
        }
        let delay = Duration.microseconds(reply.delay)
        return Card(server, [line(delay, delay > Self.stragglerDelay ? .waiting : .good)])
      }
      guard search != nil else { return Card(server, tag: shards(on: server)) }
      let line = wait.map { line($0, missingState) } ?? Card.Line("missed", or: "×", state: .bad)
      return Card(server, [line], state: missingState == .muted ? .normal : missingState)
    }

    /// Names the shards that a server has copies of, unless each has only its own.
    private func shards(on server: NodeID) -> Caption? {
      let copyCount = min(servers.count, run.system.replicationFactor)
      guard copyCount > 1 else { return nil }
      // A shard's further copies are on the servers that follow its own.
      let numbers = (0..<copyCount).reversed().map {
        "\((server.index - $0 + servers.count) % servers.count + 1)"
      }
      return Caption("has shards \(listed(numbers))", or: numbers.map { "s\($0)" }.joined(separator: " "))
    }

    private var missingNames: String {
      missing.count > 2 ? "\(missing.count) shards" : listed(missing.map(run.roster.name))
    }

    private var aggregatorCard: Card {
      let settings = run.system
      let limit =
        settings.replicationFactor > 1
        ? "hedge after \(abbreviated(settings.hedgeDelay))" : "deadline \(abbreviated(settings.deadline))"
      return Card(
        node(.aggregator), tag: Caption(limit, or: "", state: .muted), [aggregatorStatus], countdown: deadline
      )
    }

    /// How much longer the aggregator will wait for a straggler.
    private var deadline: Countdown? {
      guard let search, missingState == .waiting else { return nil }
      return Countdown("deadline", timer: .deadline(search.search.number), of: node(.aggregator), in: run)
    }

    private var aggregatorStatus: Card.Line {
      guard let search else { return Card.Line("idle", state: .muted) }
      if missing.isEmpty { return Card.Line("all merged", or: "merged", state: .good) }
      if wait == nil { return Card.Line("partial results", or: "partial", state: .bad) }
      let query = Self.quoted(search.search.words)
      return Card.Line(
        Caption(
          "\(query) waits for \(missingNames)", or: "\(query) is waiting", "waiting for \(missingNames)",
          "waiting", state: missingState))
    }

    private var rankerCard: Card {
      let ranking = run.replicas[node(.ranker).index].process?.lastRanking
      let query = ranking.map { Caption(Self.quoted($0.search.words), or: "") }
      return Card(node(.ranker), tag: query, lines(ranking: ranking?.pages ?? []))
    }

    /// Returns the best three pages of a search, padded so that the card keeps its size.
    private func lines(ranking pages: [Hit]) -> [Card.Line] {
      (0..<3).map { rank in
        guard rank < pages.count else {
          return Card.Line(rank == 0 ? "no results" : "", or: "", state: .muted)
        }
        let server = run.roster.name(pages[rank].server)
        return Card.Line(
          Caption(
            "#\(rank + 1) \(pages[rank]), on \(server)", or: "#\(rank + 1) is on \(server)",
            "#\(rank + 1): \(server)", "",
            state: rank == 0 ? .normal : .muted))
      }
    }

    private var remarks: [Remark] {
      if let server = missing.first, missingState != .muted {
        let caption =
          if wait != nil {
            Caption(
              "The whole search waits for \(missingNames)", or: "Waiting for \(missingNames)", state: .waiting
            )
          } else if search?.hasReachedDeadline == true {
            Caption("\(missingNames) missed the deadline", or: "\(missingNames) left out", state: .bad)
          } else {
            Caption(
              "A duplicate took the place of \(missingNames)", or: "\(missingNames) left out", state: .bad)
          }
        return [Remark(caption, about: server)]
      }
      for server in servers {
        guard let replica = reply(of: server)?.server, replica != server else { continue }
        let text = "\(run.roster.name(replica)) answered for \(run.roster.name(server))"
        return [Remark(Caption("Hedged: \(text)", or: text, state: .good), about: server)]
      }
      return []
    }
  }
}
