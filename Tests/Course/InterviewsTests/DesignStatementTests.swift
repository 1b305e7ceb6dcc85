import Engine
import Figures
import Sampling
import Testing

@testable import Interviews

/// Breaks a running design, and checks what its diagram says against what really happened.
@Suite(.long)
struct DesignStatementTests {
  @Test(arguments: [0, 2]) func `every statement is true after every fault`(replicas: Int) throws {
    let tickets = try brief("ticket-sales")
    let design = try tickets.design(changing: "shards: 1", "replicas us-east: \(replicas)")
    var start = TestRun(design, round: tickets.round.with(only: .nothing), seed: 0)
    start.advance(by: .seconds(12))
    var remarks: [String] = []
    for role in [Deployment.Role.database(shard: 0), .web, .cache] {
      let node = start.deployment.nodes(role)[0]
      let faults: [Fault] = [
        .crash(node, .plain), .crash(node, .wipe), .isolate([node]), .freeze(node, for: .milliseconds(3_100)),
      ]
      for fault in faults {
        var run = start
        for step in [[fault], [.heal, .restart(node)]] {
          for fault in step { run.inject(fault) }
          run.advance(by: .seconds(3))
          remarks += try DesignAudit(run: run).check()
        }
      }
    }
    for words in replicas == 0 ? ["no primary", "lost its data"] : ["took over", "each act"] {
      #expect(remarks.contains { $0.contains(words) })
    }
  }

  @Test(arguments: briefIDs) func `every statement is true during a test`(id: String) throws {
    let brief = try brief(id)
    let design = try id == "news-feed" ? brief.design(changing: "delivery post: push") : brief.design()
    var run = TestRun(design, round: brief.round, seed: 0)
    for time in run.deployment.episodes.map({ $0.period.lowerBound + .seconds(5) }) + [run.end] {
      // Users tick every 10 ms, and machines report their load by the second.
      run.advance(by: Instant.zero + .seconds(time.second) + .milliseconds(500) - run.now)
      #expect(try !DesignAudit(run: run).check().isEmpty)
    }
  }
}

/// The facts of a run whose last fault was long enough ago for the monitor to have dealt with it.
private struct DesignAudit {
  let run: TestRun

  private var world: Simulation<DesignedSystem> { run.simulation }
  private var deployment: Deployment { run.deployment }

  /// Checks every headline, card and remark, and returns the remarks. An unfamiliar statement fails.
  func check() throws -> [String] {
    let diagram = try #require(world.declaredDiagram())
    let flow = try #require(diagram.figures.first as? Flow)
    let visits = run.visits.filter { (Duration.seconds(1) ..< .seconds(2)).contains(run.now - $0.start) }
    for headline in diagram.headlines { check(headline, visits) }
    for card in flow.tiers.flatMap(\.stations).map(\.card) where world.condition(of: card.node) != .down {
      let local = visits.filter { $0.region == deployment.region(of: card.node) }
      for text in card.lines.map(\.caption.text) where !text.isEmpty {
        #expect(isTrue(text, of: card.node, local), "\(world.roster.name(card.node)) at \(run.now): \(text)")
      }
    }
    for remark in flow.remarks { #expect(isTrue(remark), "at \(run.now): \(remark.caption.text)") }
    return flow.remarks.map(\.caption.text)
  }

  private func check(_ headline: Headline, _ all: [Visit]) {
    let visits = all.filter {
      headline.label.hasPrefix(deployment.round.endpoints[$0.query.endpoint].kind == .read ? "read" : "write")
    }
    guard let share = headline.number else { return #expect(visits.isEmpty) }
    let counted = headline.detail.hasSuffix("wait") ? visits.filter { $0.answer == .waitingRoom } : visits
    #expect(abs(share - percentServed(visits)) <= 1, "\(headline.sentence)")
    #expect(abs(number(in: headline.detail) - weight(counted)) <= 1, "\(headline.sentence)")
  }

  private func isTrue(_ text: String, of node: NodeID, _ visits: [Visit]) -> Bool {
    let number = number(in: text)
    if text == "idle" { return visits.isEmpty }
    if text.hasSuffix("served") { return abs(number - percentServed(visits)) <= 1 }
    if text.hasSuffix("k queued") { return Int(number) == run.backlog / 1_000 }
    if text.hasPrefix("p95") {
      let served = visits.filter { $0.latency != nil }
      let p95 = served.compactMap(\.latency).sorted().first { limit in
        weight(served.filter { $0.latency ?? .zero > limit }) <= weight(served) * 0.05
      }
      return text == p95.map { "p95 \(abbreviated($0))" }
    }
    if text == "all up" || text.hasSuffix(" out") {
      return Int(number) == deployment.ids.count { $0 != node && (!world.canTalk($0, node) || isEmpty($0)) }
    }
    guard text.hasSuffix("busy") || text.hasPrefix("\(role(of: node)), at") else { return false }
    // A machine's figure can be one heartbeat old.
    return [run.now, run.now - .milliseconds(250)].contains {
      abs(number - 100 * run.load(of: node, during: $0.second - 1..<$0.second)) <= 1
    }
  }

  private func isTrue(_ remark: Remark) -> Bool {
    let text = remark.caption.text
    guard let shard = deployment.shards.firstIndex(where: { $0.contains(remark.node) }) else {
      if text == "the test is over" { return run.visits.allSatisfy { run.now - $0.start > .seconds(1) } }
      return text == run.episodes.last.map { "testing \($0.disruption.name)" }
    }
    let copies = deployment.shards[shard]
    let primaries = copies.filter { world.condition(of: $0) != .down && role(of: $0) == "primary" }
    let names = listed(primaries.map(world.roster.name))
    return switch text {
    case "shard \(shard + 1) has no primary": primaries.isEmpty
    case "shard \(shard + 1) has lost its data": copies.allSatisfy(isEmpty)
    case "\(names) each act as primary": primaries.count > 1
    case "\(names) took over": primaries.count == 1 && primaries != [copies[0]]
    default: false
    }
  }

  /// Works out a machine's role from the monitor's choice and the network, instead of asking the machine.
  private func role(of node: NodeID) -> String {
    let role = deployment.machines[node.index].role
    guard case .database(let shard) = role else { return role == .queue ? "workers" : "\(role)" }
    if isEmpty(node) { return "empty" }
    let chosen = world.latestProcess(at: deployment.monitor)?.topology?.primaries[shard]
    let believed = world.canTalk(node, deployment.monitor) ? chosen : deployment.shards[shard][0]
    return node == believed ? "primary" : "replica"
  }

  private func isEmpty(_ node: NodeID) -> Bool {
    world.isWiped(node) || world.latestProcess(at: node)?.database?.log.isEmpty == true
  }

  private func number(in text: String) -> Double { Double(text.filter(\.isNumber)) ?? 0 }
  private func weight(_ visits: [Visit]) -> Double { visits.reduce(0) { $0 + $1.query.weight } }

  private func percentServed(_ visits: [Visit]) -> Double {
    let admitted = visits.filter { $0.answer != .waitingRoom }
    return 100 * weight(admitted.filter { $0.answer != nil && $0.attemptCount == 1 }) / weight(admitted)
  }
}
