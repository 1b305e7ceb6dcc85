import Engine
import Figures
import Sessions

/// How things stood when a request's client stopped waiting. These are facts, and needn't be why it failed.
package struct Circumstances: Sendable {
  /// A request that never times out can outlast any number of faults, so only the latest are named.
  private static let maxRepairedFaults: Int = 3

  /// What the last node to have the request was waiting for, if it says.
  private(set) var shortfall: (node: NodeID, kind: Shortfall, attempt: Int)?

  /// The story's sentence on what was wrong with the system, if anything was.
  private(set) var condition: String?

  /// A clause on the faults that were in force, unless the `condition` names its own.
  private(set) var faults: String?
  private(set) var faultCount = 0

  /// A clause on the faults that were repaired during the wait, other than those that the path itself shows.
  private(set) var repairedFaults: String?

  /// Asks the system itself, in a copy of the session that's rewound to that moment.
  package init(of path: RequestPath, in session: Session) {
    guard path.hasFailed || path.finish == nil, !session.world.hasPrograms else { return }
    var session = session
    if let finish = path.finish { session.seek(toRecord: finish.record) }
    let world = session.world
    if case .operation(let number) = path.choice, let source = world as? any MessageSource {
      // A node may keep a request that it has passed on, so each of those that got it is asked.
      for hop in path.hops.reversed() where hop.wasReceived(by: world.traceCount) {
        let node = hop.transit.name.to
        guard let attempt = hop.role.handedAttempt, let kind = source.shortfall(of: number, at: node),
          attempt > shortfall?.attempt ?? 0
        else { continue }
        shortfall = (node, kind, attempt)
      }
    }
    // A sample without any calls has said why its node made none, which leaves only the faults to tell of.
    let hasCalls = path.sample == nil || !path.hops.isEmpty
    let report = hasCalls ? Self.report(around: path, in: world) : nil
    repairedFaults = Self.faults(repairedDuring: path, in: world)
    condition = report?.sentence
    faultCount = Set(world.faultPeriods.filter { $0.end == nil }.map(\.cause.index)).count
    if report?.claim.citations.isEmpty != false { faults = Self.faults(in: world) }
  }

  private static func faults(repairedDuring path: RequestPath, in world: any World) -> String? {
    let named = path.moves
    let clauses = world.faultPeriods.compactMap { period -> String? in
      guard let end = period.end, end > max(path.start, period.start), end <= world.now,
        !named.contains(period.cause.index)
      else { return nil }
      let name = period.node.map(world.name) ?? ""
      let state =
        switch period.kind {
        case .down: "\(name) was down"
        case .frozen: "\(name) was frozen"
        case .slow: "\(name) was slow"
        case .partitioned: "the network was partitioned"
        case .cut: "a link was cut"
        }
      return "\(state) from \(storyTimeText(period.start)) to \(storyTimeText(end))"
    }
    return clauses.isEmpty ? nil : clauses.uniqued().suffix(maxRepairedFaults).joined(separator: ", and ")
  }

  private static func faults(in world: any World) -> String? {
    func clause(_ nodes: [NodeID], were state: String) -> String? {
      nodes.isEmpty
        ? nil : "\(world.names(nodes)) \(inflected("was", plural: "were", for: nodes.count)) \(state)"
    }
    let stopped = [NodeCondition.down, .frozen].map { condition in
      clause(world.roster.ids.filter { world.condition(of: $0) == condition }, were: condition.rawValue)
    }
    let isolated = clause(world.partitionSides.min { $0.count < $1.count } ?? [], were: "cut off")
    let clauses = (stopped + [isolated, cuts(in: world)]).compactMap(\.self)
    return clauses.isEmpty ? nil : clauses.joined(separator: ", and ")
  }

  private static func cuts(in world: any World) -> String? {
    let ids = world.roster.ids
    let links = ids.flatMap { from in
      ids.filter { $0 != from && world.link(from: from, to: $0).isCut }.map { (from: from, to: $0) }
    }
    // A link that's cut both ways is named once.
    let names = links.compactMap { from, to -> String? in
      guard world.link(from: to, to: from).isCut else {
        return "from \(world.name(from)) to \(world.name(to))"
      }
      return from < to ? "between \(world.name(from)) and \(world.name(to))" : nil
    }
    guard !names.isEmpty else { return nil }
    let subject =
      names.count > 3
      ? counted(names.count, "link") : "the \(inflected("link", for: names.count)) \(listed(names))"
    return "\(subject) \(inflected("was", plural: "were", for: names.count)) cut"
  }

  /// Prefers a condition that's about the request's own nodes, and skips one about another client.
  private static func report(around path: RequestPath, in world: any World) -> SupportedClaim? {
    let concerns = Concerns(of: world)
    var reports = concerns.sampled.compactMap { index -> SupportedClaim? in
      guard concerns[index].kind == .condition, concerns[index].severity > .notable,
        let symptom = world.narrated?.report(onConcern: index), !symptom.isCoping
      else { return nil }
      let clients = symptom.nodes.filter(world.roster.isClient)
      guard clients.isEmpty || clients.contains(path.client) else { return nil }
      var witnesses = WitnessIndex()
      return witnesses.report(on: symptom, in: world, since: max(.zero, path.start - concerns.settlingTime))
    }
    let nodes = Set(path.hops.flatMap { [$0.transit.name.from, $0.transit.name.to] } + [path.client])
    // Beside the request's own lost messages, a sentence about other ones would seem to be about it too.
    if !path.blockage.isEmpty {
      reports.removeAll { report in
        guard let witness = report.witness, witness >= 0, let message = world.traceEvent(witness).message
        else {
          return false
        }
        return !nodes.isSuperset(of: [message.from, message.to])
      }
    }
    if reports.count > 1, case .operation(let number) = path.choice, let key = world.operation(number).key {
      // Keys can be in different shards, each with a trouble of its own.
      let keys = reports.map { $0.witness.flatMap(world.request(shownBy:))?.key }
      if let index = keys.firstIndex(of: key) { return reports[index] }
      if keys.contains(where: { $0 != nil }) { return nil }
    }
    let nearest = reports.first { $0.symptom.nodes.isEmpty || !nodes.isDisjoint(with: $0.symptom.nodes) }
    return nearest ?? reports.first
  }
}

extension World {
  /// Returns the request that a witness is the beginning or the end of, if any.
  fileprivate func request(shownBy witness: Int) -> Operation? {
    witness < 0 ? nil : operationNumber(endingAt: witness).map(operation) ?? operation(startedBy: witness)
  }
}
