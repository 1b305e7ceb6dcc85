import Engine
import Figures
import Sessions
import Stories

/// Plays a system as a curious person would: a handful of faults, settings and requests, with pauses between.
package struct RandomPlay {
  package private(set) var session: Session
  private var random: Random

  package init(_ system: SystemEntry, seed: UInt64) throws {
    random = Random(seed: seed, stream: "random play of \(system.name)")
    let lines = ["system \(system.name)", "seed \(seed)"] + system.playground.scenarioLines
    session = Session(try ScenarioText.read(lines, systems: Catalog([system])))
    // A system that finishes its work has to be caught early.
    let restartDelay = session.scenario.workload.restartDelay
    let pause =
      restartDelay.map { $0 / 10 } ?? max(.seconds(1), Concerns(of: session.world).sampleInterval * 10)
    if random.chance(ppm: 500_000), let setting = setting() { try? session.submit(setting) }
    for _ in 0..<2 + Int(random.below(3)) {
      session.advance(by: .milliseconds(random.duration(pause / 5...pause * 2).inMicroseconds / 1_000))
      if let move = move() { try? session.submit(move) }
    }
    session.advance(by: pause * 4)
  }

  /// Makes a crash, a freeze and a partition in any order, and then repairs them in any order. The pauses are
  /// long enough for the clients to feel each combination.
  package init(overlappingFaultsIn system: SystemEntry, seed: UInt64) throws {
    random = Random(seed: seed, stream: "overlapping faults in \(system.name)")
    let lines = ["system \(system.name)", "seed \(seed)"] + system.playground.scenarioLines
    session = Session(try ScenarioText.read(lines, systems: Catalog([system])))
    let roster = session.world.roster
    let nodes = shuffled(roster.ids.filter { !roster.isClient($0) })
    let side = Array(shuffled(roster.ids).prefix(1 + Int(random.below(2))))
    let faults: [Fault] = [.crash(nodes[0], .plain), .freeze(nodes[1], for: nil), .isolate(side)]
    session.advance(by: random.duration(.zero ... .seconds(2)))
    for move in shuffled(faults) + shuffled([Fault.restart(nodes[0]), .thaw(nodes[1]), .heal]) {
      try? session.submit(.fault(move))
      session.advance(by: .seconds(random.chance(ppm: 500_000) ? 1 : 5))
    }
  }

  private mutating func shuffled<Item>(_ items: [Item]) -> [Item] {
    items.map { (item: $0, rank: random.next()) }.sorted { $0.rank < $1.rank }.map(\.item)
  }

  private mutating func pick<Item>(_ items: [Item]) -> Item? {
    items.isEmpty ? nil : items[Int(random.below(Int64(items.count)))]
  }

  private mutating func setting() -> Command? {
    let world = session.world
    let changes = world.parameters.flatMap { parameter -> [(String, Value)] in
      switch parameter.type {
      case .bool: [(parameter.name, .bool(parameter.value == .bool(false)))]
      case .symbol(let words): words.map { (parameter.name, .text($0)) }.filter { $1 != parameter.value }
      default: []
      }
    }
    return pick(changes.filter { world.settingConflicts(assuming: [$0: $1]).isEmpty }).map(Command.set)
  }

  private mutating func move() -> Command? {
    let world = session.world
    let nodes = world.nodes.filter { !$0.isClient && $0.inspection?.isSpare != true }
    var repairs: [Fault] = nodes.filter { $0.condition == .down }.map { .restart($0.id) }
    repairs += nodes.filter { $0.condition == .frozen }.map { .thaw($0.id) }
    if !world.hasDefaultLinks { repairs.append(.heal) }
    if random.chance(ppm: 450_000), let repair = pick(repairs) { return .fault(repair) }
    if random.chance(ppm: 200_000), let request = request() { return request }
    let running = nodes.filter { $0.condition == .up }.map(\.id)
    guard let node = pick(running) else { return pick(repairs).map(Command.fault) }
    var faults: [Fault] = [
      .crash(node, .plain), .crash(node, .plain), .crash(node, .wipe), .isolate([node]), .isolate([node]),
      .freeze(node, for: nil), .freeze(node, for: .seconds(2)), .slow(node, times: 20),
      .clock(node, jump: .seconds(2), driftPPM: nil), .link(.all, LinkChange(lossPPM: 300_000)),
    ]
    if let other = pick(running.filter { $0 != node }) { faults.append(.cut(.one(from: node, to: other))) }
    return pick(faults).map(Command.fault)
  }

  private mutating func request() -> Command? {
    let world = session.world
    guard let preset = pick(world.playground.requests), let sender = pick(preset.senders(in: world.roster))
    else {
      return nil
    }
    return pick(preset.choices(for: sender, in: world)).map { .call(sender, $0.words) }
  }
}
