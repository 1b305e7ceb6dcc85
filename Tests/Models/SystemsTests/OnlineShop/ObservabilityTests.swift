import Engine
import Testing

@testable import OnlineShop
@testable import Systems

/// The shop's spans, histograms and alerts, compared with what the simulator recorded.
@Suite struct ObservabilityTests {
  /// A call and its response, according to the simulator.
  private struct Exchange {
    let caller: NodeID
    let target: NodeID
    let header: Shop.Header
    let start: Instant
    var duration: Duration?
  }

  private func run(_ script: String, until end: String) throws -> Simulation<Shop> {
    let nodes = "nodes users lb1 web1 web2 web3 web4 cache1 db1a\nset rate 40\nset query_time 12ms\n"
    return try #require(play("shop", nodes + "set buying 0\n" + script, until: end) as? Simulation<Shop>)
  }

  private func exchanges(in run: Simulation<Shop>) -> [Int: Exchange] {
    var exchanges: [Int: Exchange] = [:]
    for index in 0..<run.traceCount {
      let event = run.traceEvent(index)
      guard let message = run.content(ofRecord: index)?.message, message.header.callID != 0,
        let node = event.node, let peer = event.peer
      else { continue }
      let id = message.header.callID
      if case .response = message.body {
        guard event.kind == .receive, let start = exchanges[id]?.start else { continue }
        exchanges[id]?.duration = event.time - start
      } else if event.kind == .send {
        exchanges[id] = Exchange(caller: node, target: peer, header: message.header, start: event.time)
      }
    }
    return exchanges
  }

  @Test(arguments: ["", "1s clock web2 +3s", "1s clock web3 -3s"])
  func `a trace has exactly the calls that its request caused`(_ skew: String) throws {
    let run = try run("set trace_every 3\nset coalesce off\n" + skew, until: "5s")
    let exchanges = exchanges(in: run)
    let collector = Shop.Collector(run)
    let roots = collector.latestRoots(1_000)
    #expect((45...90).contains(roots.count))
    for root in roots {
      let trace = collector.trace(of: root)
      let expected = exchanges.filter { $0.value.header.traceID == root.span.traceID }.keys
      #expect(Set(trace.hops.map(\.span.id)) == Set(expected))
      #expect(trace.hops.reduce(Duration.zero) { $0 + $1.selfTime } == root.span.duration)
      for hop in trace.hops {
        let real = try #require(exchanges[hop.span.id])
        #expect(hop.caller == real.caller && hop.span.target == real.target)
        #expect(hop.span.duration == real.duration)
        if skew.isEmpty { #expect(collector.period(of: root).lowerBound + hop.offset == real.start) }
      }
    }
    #expect(collector.slowestRoot?.span.duration == roots.map(\.span.duration).max())
  }

  @Test func `histograms give the true mean, and percentiles to two digits`() throws {
    let run = try run("set stall_node 4\nset stall_time 400ms\n7s set rate 0", until: "9500ms")
    let users = run.topology.nodes(.users)
    let exact: [Int64] = exchanges(in: run).values.filter { users.contains($0.caller) }
      .compactMap { $0.duration?.inMicroseconds }.sorted()
    let histogram = Shop.Collector(run).latencies(of: users)
    #expect(histogram.count == exact.count)
    #expect(histogram.mean?.inMicroseconds == exact.reduce(0, +) / Int64(exact.count))
    for percent in [10, 50, 90, 99, 100] {
      let rank = Int((Double(exact.count * percent) / 100).rounded(.up))
      let estimate = try #require(histogram.percentile(percent)).inMicroseconds
      #expect(abs(estimate - exact[rank - 1]) * 20 <= exact[rank - 1], "p\(percent)")
    }
  }

  @Test func `sampling doesn't fall in step with round robin`() throws {
    let run = try run("set trace_every 4", until: "4s")
    let collector = Shop.Collector(run)
    let targets = collector.latestRoots(1_000).flatMap { collector.trace(of: $0).hops.map(\.span.target) }
    #expect(Set(targets).isSuperset(of: run.topology.nodes(.web)))
  }

  @Test(arguments: [(5, "web3"), (8, "db1a")])
  func `slow traces go through the server that stalls, and most of them blame it`(
    _ position: Int, _ name: String
  ) throws {
    let script = "set trace_every 1\nset coalesce off\nset stall_time 350ms\nset stall_node \(position)"
    let run = try run(script, until: "3s")
    let collector = Shop.Collector(run)
    let slow = collector.latestRoots(1_000).filter { $0.span.duration > .milliseconds(100) }.map(
      collector.trace)
    let node = try #require(run.roster.id(named: name))
    #expect(slow.allSatisfy { $0.hops.contains { $0.span.target == node } })
    // A call that's under way when its caller pauses looks slow too.
    let blameCount: Int = slow.count { $0.slowestHop.span.target == node }
    #expect(blameCount * 2 > slow.count)
  }

  @Test(arguments: [false, true])
  func `a restart ends a web server's pauses`(_ restarts: Bool) throws {
    let restart = restarts ? "1100ms crash web1\n1100ms restart web1" : ""
    let run = try run("set stall_node 3\n" + restart, until: "9s")
    #expect((run.ledger.pager.lastBadTime < .zero + .seconds(5)) == restarts)
  }

  @Test(arguments: [(bad: 100, delay: 7), (bad: 25, delay: 25), (bad: 10, delay: 61)])
  func `an alert fires after window times threshold over burn rate, and clears with its short window`(
    _ example: (bad: Int, delay: Int)
  ) {
    let rule = Shop.AlertRule(burnRate: 6, longSeconds: 100, shortSeconds: 8)
    var history = Shop.TallyHistory()
    var firing: [Int] = []
    for second in 1...400 {
      let time = Instant.zero + .seconds(second)
      history.add(Shop.Tally(bad: (101...200).contains(second) ? example.bad : 0, total: 100), at: time)
      if rule.isFiring(on: history, against: Shop.Objective(), at: time) { firing.append(second) }
    }
    #expect(firing.first == 100 + example.delay)
    #expect((200..<208).contains(firing.last ?? 0))
  }

  @Test(arguments: [(1, 1), (20, 0)])
  func `only a plain threshold pages for a blip`(_ window: Int, _ pageCount: Int) throws {
    let run = try run("set alert_window \(window)\n12s set admit 0\n13s set admit 100", until: "16s")
    #expect(run.global("page_count") == .int(pageCount))
    #expect(run.global("paging") == .bool(false))
  }
}
