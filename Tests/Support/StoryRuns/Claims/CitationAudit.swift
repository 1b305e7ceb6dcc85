import Engine
import Figures
import Stories

/// Checks that the trace bears out each fault that a story gives as a cause. It reads the entries' values,
/// and replays the run, instead of trusting `FaultHistory`.
struct CitationAudit {
  let told: ToldRun
  let past: PastMoments

  var findings: [ClaimAudit.Finding] { told.entries.flatMap(check) }

  func check(_ entry: StoryEntry) -> [ClaimAudit.Finding] {
    entry.citations.compactMap { citation in
      objection(to: citation, in: entry).map { .init(.citation, $0, to: entry.text, at: entry.time) }
    }
  }

  private func objection(to citation: Citation, in entry: StoryEntry) -> String? {
    let world = told.world
    guard citation.move <= entry.recordTold, citation.record <= entry.recordTold else {
      return "it's told before it happened"
    }
    let move = world.traceView(citation.move)
    guard let fault = move.fault, !world.isRefused(move) else { return "record \(move.index) isn't a fault" }
    let laterFaults = told.changes.filter {
      (move.index + 1..<max(move.index + 1, entry.record)).contains($0.index)
    }
    if laterFaults.contains(where: { repairs($0, node: citation.node) }) {
      return "\"\(move.text)\" had been repaired"
    }
    let moments = [past.world(after: entry), past.world(at: entry.time), past.world(at: entry.timeTold)]
    if let node = citation.node, !moments.contains(where: { holds(fault, on: node, in: $0) }) {
      return "\"\(move.text)\" didn't hold \(world.name(node)) back by then"
    }
    guard let message = citation.message, let fate = citation.fate else {
      return citation.node == nil ? "it cites neither a message nor a node" : nil
    }
    guard world.traceEvent(citation.record).message?.original == message.original else {
      return "record \(citation.record) is about another message"
    }
    guard bearsOut(fate, of: message, at: citation.record, by: entry.record) else {
      return "the trace gives record \(citation.record) another fate"
    }
    if let node = citation.node { return node == message.to ? nil : "the message went to another node" }
    let links = moments.map { $0.link(from: message.from, to: message.to) }
    return links.contains { explains(fault, fate, of: message, on: $0) }
      ? nil : "\"\(move.text)\" wasn't in the way of record \(citation.record)"
  }

  /// - Parameter node: The node whose fault is cited, or nil for a fault on the network.
  private func repairs(_ change: TraceEntry, node: NodeID?) -> Bool {
    guard !told.world.isRefused(change) else { return false }
    return change.fault == (node.map(Fault.restart) ?? .heal)
  }

  private func holds(_ fault: Fault, on node: NodeID, in world: any World) -> Bool {
    switch fault {
    case .crash(node, _): world.condition(of: node) == .down
    case .freeze(node, _): world.condition(of: node) == .frozen
    case .slow(node, _): world.node(node).slowdown > 1
    default: false
    }
  }

  private func bearsOut(_ fate: MessageFate.Kind, of message: MessageName, at record: Int, by moment: Int)
    -> Bool
  {
    let world = told.world
    switch fate {
    case .lost(let reason): return world.traceView(record).lossReason == reason
    case .delayed: return world.traceKind(record) == .receive
    case .waiting:
      let since = (record + 1)..<max(record + 1, moment + 1)
      return world.traceKind(record) == .send && !since.contains { world.traceEvent($0).message == message }
    default: return false
    }
  }

  /// Returns whether a move on the network is of the kind that causes a fate, and still has a link that way.
  private func explains(
    _ fault: Fault, _ fate: MessageFate.Kind, of message: MessageName, on link: LinkSnapshot
  )
    -> Bool
  {
    switch (fault, fate) {
    case (.partition(let sides), .lost(.partition)):
      link.isPartitioned && !sides.contains { $0.contains(message.from) && $0.contains(message.to) }
    case (.cut(let links, nil), .lost(.cut)): link.isCut && covers(links, message)
    case (.cut(let links, message.kind), .lost(.messageKindCut)):
      link.cutKinds.contains(message.kind) && covers(links, message)
    case (.link(let links, let change), .lost(.random)):
      change.lossPPM == link.lossPPM && link.isLossy && covers(links, message)
    case (.link(let links, let change), .delayed(.slowLink)),
      (.link(let links, let change), .waiting(.slowLink)):
      change.delay != nil && link.isSlow && covers(links, message)
    case (.clog(let links, _), .waiting(.clog)): link.cloggedUntil != nil && covers(links, message)
    default: false
    }
  }

  private func covers(_ links: LinkSet, _ message: MessageName) -> Bool {
    switch links {
    case .one(let from, let to): [from, to] == [message.from, message.to]
    case .both(let first, let second): Set([first, second]) == [message.from, message.to]
    case .all: true
    }
  }
}
