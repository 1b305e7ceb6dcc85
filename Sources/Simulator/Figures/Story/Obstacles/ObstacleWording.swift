import Engine

/// Puts the findings of an `ObstacleSearch` into a clause in the past tense.
struct ObstacleWording {
  typealias Finding = ObstacleSearch.Finding

  let world: any World

  /// All the legs that were searched, including those with no findings.
  let searched: [Messages.Leg]

  func clause(on findings: [Finding]) -> String {
    let replies = findings.filter(isLostReply).compactMap(\.leg)
    var clauses = ObstacleSearch.State.allCases.flatMap { state in
      let alike = findings.filter { $0.state == state && !isLostReply($0) }
      return alike.isEmpty ? [] : self.clauses(on: alike, in: state)
    }
    if !replies.isEmpty {
      let senders = world.names(replies.map(\.sender).uniqued())
      let receivers = world.names(replies.map(\.receiver).uniqued())
      clauses.append("the replies from \(senders) to \(receivers) were being lost")
    }
    return listed(clauses)
  }

  /// A lost reply isn't a lost request, so a link that only fails on the way back gets a clause of its own.
  private func isLostReply(_ finding: Finding) -> Bool {
    finding.effect == .dropsAll && finding.leg.map { $0.isReply && !isDownGoingBack($0) } == true
  }

  private func isDownGoingBack(_ leg: Messages.Leg) -> Bool {
    world.link(from: leg.receiver, to: leg.sender).isDown
  }

  private func clauses(on findings: [Finding], in state: ObstacleSearch.State) -> [String] {
    let nodes = findings.compactMap(\.citation.node).uniqued().sorted()
    let legs = findings.compactMap(\.leg)
    let kinds = findings.compactMap(\.citation.message?.kind).uniqued()
    return switch state {
    case .down: ["\(subject(nodes)) down"]
    case .frozen: ["\(subject(nodes)) frozen"]
    case .slowed: ["\(subject(nodes)) running slowly"]
    case .linkDown: clauses(onDown: legs)
    case .blocking: ["\(subject(for: legs)) blocking \(quoted(kinds)) messages"]
    case .clogged: ["\(subject(for: legs) { $0.cloggedUntil != nil }) clogged"]
    case .lossy: ["\(subject(for: legs, where: \.isLossy)) lossy"]
    case .slowLink: ["\(subject(for: legs, where: \.isSlow)) slow"]
    }
  }

  private func clauses(onDown legs: [Messages.Leg]) -> [String] {
    let split = legs.filter { world.link(from: $0.sender, to: $0.receiver).isPartitioned }
    let cut = legs.filter { !split.contains($0) }
    return (split.isEmpty ? [] : [clause(onPartitioned: split)])
      + (cut.isEmpty ? [] : ["\(subject(for: cut, where: \.isDown)) down"])
  }

  private func clause(onPartitioned legs: [Messages.Leg]) -> String {
    let ends = legs.flatMap { [$0.sender, $0.receiver] }
    // It's the smallest side that's cut off, and of equals, the one that the move named first.
    let sides = world.partitionSides.filter { $0.contains(where: ends.contains) }
    let smallest = sides.min { $0.count < $1.count } ?? []
    let crossing = legs.filter { smallest.contains($0.sender) || smallest.contains($0.receiver) }
    let ids = crossing.flatMap { [$0.sender, $0.receiver] }.uniqued().sorted()
    guard crossing == legs else { return "\(subject(for: legs, where: \.isDown)) down" }
    let others = ids.filter { !smallest.contains($0) }
    let cutOff = ids.filter(smallest.contains)
    // Listing only those that it has tried so far would suggest that it could reach the rest.
    let isPartial = searched.contains { leg in
      let ends = [leg.sender, leg.receiver]
      return ends.contains(where: cutOff.contains)
        && ends.contains { !smallest.contains($0) && !others.contains($0) }
    }
    return "\(subject(cutOff)) cut off" + (isPartial ? "" : " from \(world.names(others))")
  }

  private func subject(_ ids: [NodeID]) -> String {
    // One node can stand for a crowd, such as `users` or `visitors`.
    let isCrowd = ids.map(world.name).contains { name in
      ["ers", "ors", "ents"].contains(where: name.hasSuffix)
    }
    return "\(world.names(ids)) \(inflected("was", plural: "were", for: isCrowd ? 2 : ids.count))"
  }

  /// Returns words such as `the link from n1 to n2 was`.
  ///
  /// - Parameter isAlike: Returns whether the way back has the same fault.
  private func subject(for legs: [Messages.Leg], where isAlike: (LinkSnapshot) -> Bool = { _ in false })
    -> String
  {
    let pairs = legs.map { [$0.sender, $0.receiver] }.uniqued()
    let ends = pairs[0]
    if pairs.count == 1, !isAlike(world.link(from: ends[1], to: ends[0])) {
      return "the link from \(world.name(ends[0])) to \(world.name(ends[1])) was"
    }
    guard let hub = ends.first(where: { id in pairs.allSatisfy { $0.contains(id) } }) else {
      return "several links were"
    }
    let others = pairs.joined().filter { $0 != hub }.uniqued()
    return others.count == 1
      ? "the link between \(world.names(ends.sorted())) was"
      : "the links connecting \(world.name(hub)) to \(world.names(others)) were"
  }
}
