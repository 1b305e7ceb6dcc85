import Engine

/// Finds the messages that ran into the faults which are in force.
///
/// For each leg that has a fault on it, this reads the latest few messages and the latest loss, and asks a
/// `FaultHistory` what became of them. A fate counts if the move behind it still holds.
struct ObstacleSearch {
  typealias Leg = Messages.Leg

  /// How a node or a link is failing, in the order that a clause names them.
  enum State: CaseIterable {
    case down, frozen, linkDown, blocking, clogged, lossy, slowed, slowLink
  }

  struct Finding {
    let state: State
    let effect: Obstacle.Effect
    /// The leg whose link is failing, or nil if it's a node that is.
    var leg: Leg?
    var citation: Citation
  }

  /// How far back a message may be, in records. It keeps a sample's cost from growing with the run.
  private static let maxAge = 32_768

  /// How many of a leg's messages are read, besides those in flight.
  private static let sampleSize = 3

  /// How many of the latest losses are read for all legs at once.
  private static let sharedLossCount: Int = 16

  private let world: any World
  private let history: FaultHistory
  private let unhealthy: [NodeID]

  init(in world: any World) {
    self.world = world
    history = FaultHistory(world)
    unhealthy = world.unhealthy(among: world.roster.ids)
  }

  /// Returns the faults that some messages ran into, and the stopped or slowed nodes that should send them.
  func findings(along routes: [[Leg]]) -> [Finding] {
    let direct = findings(on: routes)
    // If a move also keeps messages from a running node, it needs no help from a crash.
    let toRunning = direct.filter { world.condition(of: $0.key.receiver) != .down }
    let needed = Set(toRunning.values.joined().map(\.citation.move))
    let met = direct.mapValues { $0.map { needed.contains($0.citation.move) ? $0 : blamingEarlierCrash($0) } }
    let senders = routes.flatMap { route in
      zip(route, [nil] + route).filter { leg, previous in
        unhealthy.contains(leg.sender) && met[leg]?.contains { $0.effect == .dropsAll } != true
          && wasDue(on: leg, after: previous)
      }.map(\.0.sender)
    }
    let all = routes.flatMap(\.self).uniqued().flatMap { met[$0] ?? [] }
    let named = all.compactMap(\.citation.node)
    return all + senders.uniqued().filter { !named.contains($0) }.compactMap(finding)
  }

  /// Returns the faults that lost some messages.
  func losses(along routes: [[Leg]]) -> [Finding] {
    let met = findings(on: routes)
    return routes.flatMap(\.self).uniqued().flatMap { met[$0] ?? [] }.filter {
      if case .lost = $0.citation.fate { true } else { false }
    }
  }

  /// Returns each leg's latest finding for each effect, since a second outage on one leg adds nothing.
  private func findings(on routes: [[Leg]]) -> [Leg: [Finding]] {
    let troubled = routes.flatMap(\.self).uniqued().filter {
      unhealthy.contains($0.receiver) || !world.isLinkClear(for: $0)
    }
    let transitsBySender = Dictionary(grouping: latestTransits(on: troubled), by: \.name.from)
    let findings = troubled.map { leg in
      // A message that got through can only show that its link or its receiver is slow.
      let isSlow =
        world.link(from: leg.sender, to: leg.receiver).isSlow || world.slowdown(of: leg.receiver) > 1
      let transits = transitsBySender[leg.sender, default: []].filter {
        leg.carries($0.name) && (isSlow || $0.outcome != .received)
      }
      let all = transits.compactMap { finding(for: $0, on: leg) }
        .sorted { $0.citation.record < $1.citation.record }
      return all.map(\.effect).uniqued().compactMap { effect in all.last { $0.effect == effect } }
    }
    return Dictionary(uniqueKeysWithValues: zip(troubled, findings))
  }

  /// A message that's lost on the way to a node which was already down would have been lost anyway.
  private func blamingEarlierCrash(_ finding: Finding) -> Finding {
    guard finding.effect == .dropsAll, let receiver = finding.leg?.receiver,
      var crash = self.finding(for: receiver), crash.state == .down,
      crash.citation.move < finding.citation.move
    else { return finding }
    crash.citation.record = finding.citation.record
    crash.citation.message = finding.citation.message
    crash.citation.fate = finding.citation.fate
    return crash
  }

  /// Returns the crash, freeze or slowdown that a node is under.
  func finding(for id: NodeID) -> Finding? {
    let now = world.traceCount
    let condition = world.condition(of: id)
    let move =
      condition == .up
      ? history.slowdown(of: id, before: now) : history.outages(of: id, during: now...now).last?.cause
    guard let move else { return nil }
    let citation = Citation(move: move.index, record: move.index, node: id)
    return switch condition {
    case .down: Finding(state: .down, effect: .dropsAll, citation: citation)
    case .frozen: Finding(state: .frozen, effect: .holds, citation: citation)
    case .up: Finding(state: .slowed, effect: .delays, citation: citation)
    }
  }

  /// Returns whether a leg's sender had something to send: it starts the route, or it was asked and hasn't
  /// answered.
  private func wasDue(on leg: Leg, after previous: Leg?) -> Bool {
    guard let previous else {
      // A node that's only slow still sends whatever it has.
      guard let slowdown = finding(for: leg.sender), slowdown.state == .slowed else { return true }
      return latest(1, .send, on: leg).contains { $0 > slowdown.citation.move }
    }
    guard let asked = latest(1, .receive, on: previous).last else { return false }
    return latest(1, .send, on: leg).allSatisfy { $0 < asked }
  }

  // MARK: Messages

  private func finding(for transit: Transit, on leg: Leg) -> Finding? {
    let fate = history.fate(of: transit)
    guard let move = fate.move, history.isStillInForce(fate, for: transit.name) else { return nil }
    let citation = Citation(
      move: move.index, record: transit.ending?.index ?? transit.sendIndex, message: transit.name,
      fate: fate.kind)
    func atReceiver(_ state: State, _ effect: Obstacle.Effect) -> Finding {
      var finding = Finding(state: state, effect: effect, citation: citation)
      finding.citation.node = leg.receiver
      return finding
    }
    func onLink(_ state: State, _ effect: Obstacle.Effect) -> Finding {
      Finding(state: state, effect: effect, leg: leg, citation: citation)
    }
    let link = world.link(from: leg.sender, to: leg.receiver)
    switch fate.kind {
    case .lost(.receiverDown), .lost(.receiverCrashed): return atReceiver(.down, .dropsAll)
    case .lost(.partition), .lost(.cut): return onLink(.linkDown, .dropsAll)
    case .lost(.random):
      return link.lossPPM >= 1_000_000 ? onLink(.linkDown, .dropsAll) : onLink(.lossy, .dropsSome)
    case .lost(.messageKindCut):
      return onLink(.blocking, leg.kinds.isEmpty && !link.isBlocked ? .dropsSome : .dropsAll)
    case .waiting(.frozenReceiver): return atReceiver(.frozen, .holds)
    case .waiting(.clog): return onLink(.clogged, .holds)
    case .waiting(.busyReceiver), .delayed(.busyReceiver): return atReceiver(.slowed, .delays)
    case .waiting(.slowLink), .delayed(.slowLink): return onLink(.slowLink, .delays)
    default: return nil
    }
  }

  private func latestTransits(on legs: [Leg]) -> [Transit] {
    guard !legs.isEmpty else { return [] }
    // A link that only loses some messages has probably delivered the last few.
    let losses = latestLosses(on: legs.filter { !world.isLinkClear(for: $0) })
    let inFlight = world.inFlightMessages.map(\.name)
    let records = legs.filter { !isOnlyLossy($0) }.flatMap { leg -> [Int] in
      let sends = latest(Self.sampleSize + inFlight.count(where: leg.carries), .send, on: leg)
      guard let first = sends.first else { return [] }
      return sends
        + [.receive, .lost].flatMap { world.latestRecords(.max, matching: leg.pattern($0), since: first) }
    }
    guard !records.isEmpty else { return losses }
    let events = Set(records).sorted().map(world.traceEvent)
    return losses + world.transits(among: events).filter { $0.send != nil }
  }

  /// Returns whether random loss is all that's wrong with a leg, so that its latest loss says everything.
  private func isOnlyLossy(_ leg: Leg) -> Bool {
    let link = world.link(from: leg.sender, to: leg.receiver)
    return !unhealthy.contains(leg.receiver) && !link.isDown && link.cutKinds.isEmpty && !link.isSlow
      && link.cloggedUntil == nil
  }

  /// Returns each leg's latest loss. Losses can be rare, so the legs share one pass over the trace.
  private func latestLosses(on legs: [Leg]) -> [Transit] {
    guard !legs.isEmpty else { return [] }
    func loss(at index: Int) -> Transit? { Transit(loss: world.traceEvent(index)) }
    let pattern = EventPattern(.lost, from: legs.map(\.sender).uniqued(), to: legs.map(\.receiver).uniqued())
    let shared = world.latestRecords(Self.sharedLossCount, matching: pattern, since: oldestRecord)
    var remaining = legs
    var found: [Transit] = []
    for index in shared.reversed() {
      guard let loss = loss(at: index), remaining.contains(where: { $0.carries(loss.name) }) else { continue }
      found.append(loss)
      remaining.removeAll { $0.carries(loss.name) }
      if remaining.isEmpty { break }
    }
    guard shared.count == Self.sharedLossCount else { return found }
    return found + remaining.flatMap { latest(1, .lost, on: $0) }.compactMap(loss)
  }

  /// Returns the indices of a leg's latest records of one kind, oldest first.
  private func latest(_ count: Int, _ kind: TraceEntry.Kind, on leg: Leg) -> [Int] {
    world.latestRecords(count, matching: leg.pattern(kind), since: oldestRecord)
  }

  private var oldestRecord: Int { max(0, world.traceCount - Self.maxAge) }
}

extension Messages.Leg {
  fileprivate func carries(_ name: MessageName) -> Bool {
    name.from == sender && name.to == receiver && (kinds.isEmpty || kinds.contains(name.kind))
  }

  fileprivate func pattern(_ kind: TraceEntry.Kind) -> EventPattern {
    EventPattern(kind, kinds, from: [sender], to: [receiver])
  }
}
