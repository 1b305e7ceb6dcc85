import Engine
import Figures

extension Chord: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let space = run.system.space
    let nodes = run.replicas
    let records = run.witness(ChordLookups.self).records
    func position(_ key: Int) -> Double { Double(key) / Double(space.size) }
    let places = space.clockwise(nodes.map(\.id), from: 0).map {
      RingFigure.Token($0, at: position(space[$0]))
    }
    let outsiders = nodes.filter { $0.process?.isMember == false }.map(\.id)
    let cards = run.roster.ids.map { id in
      outsiders.contains(id)
        ? Card(id, tag: Caption("not joined", or: "new", state: .waiting), state: .waiting) : Card(id)
    }
    var ring = RingFigure(
      .hashed(tokens: [], labeled: places), members: cards.map { RingFigure.Member($0) }, inscription: [])
    ring.handoffs = closingLinks(in: run)
    // A node can't tell that its successor is the wrong one.
    for index in ring.members.indices {
      ring.members[index].ownView = RingFigure.OwnView(share: nil, inscription: [], handoffs: [])
    }
    ring.namedKey = records.last.map { ("key \($0.key)", position($0.key)) }
    ring.routing = RingRouting(
      headings: ["i", "start", "node"], tables: nodes.map { table(of: $0, in: run) },
      focus: records.last?.path[0] ?? nodes[0].id,
      trail: records.last.map { RingRouting.Trail($0.path, caption: caption(for: $0, in: run)) })
    let hops = Headline(count: records.last?.hops ?? 0, "hop", "in this lookup")
    return Diagram(
      headlines: [records.isEmpty ? hops.unknown("none yet") : hops, health(of: run)], ring,
      messages: MessageCaptions { [roster = run.roster] in caption(for: $0, roster: roster) })
  }

  /// Returns the successor pointers that leave the circle, if it has split into separate rings.
  private static func closingLinks(in run: Simulation<Self>) -> [LinkRemark] {
    let nodes = run.runningProcesses
    guard ChordNode.ringCount(among: nodes) > 1 else { return [] }
    let misled = ChordNode.misled(among: nodes)
    return nodes.filter {
      misled.contains($0.id) && $0.successor != $0.id && run.canTalk($0.id, $0.successor)
    }
    .map { LinkRemark(Caption("successor", state: .waiting), from: $0.id, to: $0.successor) }
  }

  private static func health(of run: Simulation<Self>) -> Headline {
    let nodes = run.runningProcesses
    let misled = ChordNode.misled(among: nodes)
    let ringCount = ChordNode.ringCount(among: nodes)
    let place = misled.count == 1 ? "at \(run.names(misled))" : ""
    let headline = Headline(
      count: misled.count, "wrong successor", detail: ringCount > 1 ? "\(ringCount) separate rings" : place,
      state: misled.isEmpty ? .normal : .bad)
    return nodes.contains(where: \.isMember) ? headline : headline.unknown("the ring is empty")
  }

  private static func table(of replica: Replica<ChordNode>, in run: Simulation<Self>) -> RingRouting.Table {
    let usesFingers = run.system.routing != .successor
    let title = Caption(
      "\(usesFingers ? "Finger table" : "Neighbors") of \(run.name(replica.id))", or: run.name(replica.id))
    guard let node = replica.process, node.isMember else {
      let note = Caption(replica.process == nil ? "lost in the crash" : "empty until it joins", state: .muted)
      return RingRouting.Table(of: replica.id, title: title, fingers: [], notes: [note])
    }
    let fingers = node.fingers.enumerated().map { index, target in
      let start = node.space.start(ofFinger: index, of: node.id)
      return RingRouting.Finger(
        ["\(index + 1)", "\(start)", target.map(run.name) ?? "none"], to: target,
        state: target == nil ? .waiting : .normal)
    }
    let next = "successor \(run.name(node.successor))"
    let list = node.successors.map(run.name).joined(separator: " ")
    let notes = [
      node.successors.count > 1 ? Caption("successors \(list)", or: "next \(list)", next) : Caption(next),
      Caption("predecessor \(node.predecessor.map(run.name) ?? "unknown")"),
    ]
    return RingRouting.Table(of: node.id, title: title, fingers: usesFingers ? fingers : [], notes: notes)
  }

  private static func caption(for record: ChordLookups.Record, in run: Simulation<Self>) -> Caption {
    var ending = ""
    var state = State.strong
    if let answer = record.answer {
      let missed = record.missedOwner(in: run)
      ending = " answered \(run.name(answer))" + (missed.map { " instead of \(run.name($0))" } ?? "")
      if record.hops > 0 { ending = ", which" + ending }
      state = missed == nil ? .good : .bad
    } else if run.operation(record.number).status != .pending {
      ending = ", with no answer"
      state = .bad
    } else {
      ending = ", in progress"
    }
    let names = record.path.map(run.name)
    let ends = names.count > 3 ? [names[0], "\(names.count - 2) others", names[record.hops]] : names
    return Caption(
      names.joined(separator: " → "), or: names.joined(separator: "→"), ends.joined(separator: " → "),
      state: state
    ).map { "Key \(record.key): \($0)\(ending)" }
  }

  private static func caption(for view: MessageSnapshot, roster: Roster) -> Caption? {
    switch message(in: view) {
    case .find(let lookup, _) where lookup.call != nil: Caption("find \(lookup.key)", state: .strong)
    case .found(let lookup) where lookup.call != nil:
      lookup.owner.map { Caption("it's \(roster.name($0))", state: .strong) }
    case nil: nil
    default: Caption(view.label, state: .muted)
    }
  }
}
