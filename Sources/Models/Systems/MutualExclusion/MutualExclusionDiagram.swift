import Engine
import Figures
import TextLayout

extension MutualExclusion: Illustrated {
  /// The most processes that get arrows for their deferred OKs. With more, the arrows would be a tangle.
  private static let maxLinkedProcesses = 3

  /// The room for names in the order of entry. A detail that doesn't fit isn't shown at all.
  private static let maxOrderColumns = 29

  /// The room for a line on a card in a small window.
  private static let maxLineColumns = 16

  static func diagram(of run: Simulation<Self>) -> Diagram {
    let members = run.replicas.map { node in
      Cluster.Member(node.process.map { card(of: node.id, $0, in: run) } ?? Card(node.id))
    }
    let isSmall = members.count <= maxLinkedProcesses
    let cluster = Cluster(
      members, lineCount: isSmall ? 2 : 3, links: isSmall ? links(in: run) : [],
      remarks: run.replicas.compactMap { remark(on: $0, in: run) }, in: run)
    return Diagram(headlines: headlines(of: run), cluster, messages: MessageCaptions(caption: caption))
  }

  /// Returns the processes that are in a state, leaving out any that are down.
  static func processes(_ state: Peer.State, in run: Simulation<Self>) -> [NodeID] {
    run.replicas.filter { $0.process?.state == state }.map(\.id)
  }

  private static func headlines(of run: Simulation<Self>) -> [Headline] {
    let entries = run.witness(Entries.self)
    var names = entries.recent.suffix(7).map { run.name($0.node) }
    while names.joined(separator: ", ").columns > maxOrderColumns { names.removeFirst() }
    let order = "\(names.count == entries.count ? "order" : "latest"): \(names.joined(separator: ", "))"
    let cost = Headline(
      count: entries.recent.last?.cost ?? 0, "message", "for the last entry",
      detail: "\(entries.messageCount) in all" + (entries.hasProbed ? ", besides probes" : ""))
    return [
      Headline(count: entries.count, "entry", plural: "entries", detail: names.isEmpty ? "" : order),
      entries.recent.isEmpty ? cost.unknown("no entry yet") : cost,
    ]
  }

  private static func links(in run: Simulation<Self>) -> [Cluster.Link] {
    let label = Caption("OK deferred", or: "deferred", state: .waiting)
    // Under a moving message, the arrow and its label would seem to describe that message.
    let busyLinks = Set(run.inFlightMessages.map { Set([$0.name.from, $0.name.to]) })
    return run.replicas.flatMap { node in
      (node.process?.deferred ?? []).filter { !busyLinks.contains([node.id, $0]) }.map {
        Cluster.Link(node.id, $0, state: .waiting, label: label)
      }
    }
  }

  private static func card(of id: NodeID, _ peer: Peer, in run: Simulation<Self>) -> Card {
    guard peer.state != .released else {
      return Card(
        id, [Card.Line("idle", state: .muted), Card.Line("clock \(peer.disk.clock)", state: .muted)])
    }
    let status =
      peer.state == .held
      ? Caption("◆ in critical section", or: "in critical section", "◆ inside", state: .good)
      : caption("waiting for", or: "needs", peer.missing, in: run).with(.waiting)
    // The timeout only decides something if silence counts.
    let countdown = Countdown("timeout", timer: .timeout, of: id, in: run)
    return Card(
      id, tag: Caption("timestamp \(peer.timestamp)", or: "T=\(peer.timestamp)"),
      ([status] + deferrals(to: peer.deferred, in: run)).map { Card.Line($0) }, state: status.state,
      countdown: run.system.silence == .consent ? countdown : nil)
  }

  /// Lists the deferred OKs, with a line just for the names if there are too many for a small card.
  private static func deferrals(to peers: [NodeID], in run: Simulation<Self>) -> [Caption] {
    guard !peers.isEmpty else { return [] }
    let names = peers.map(run.name).joined(separator: " ")
    guard peers.count > 2, "defers \(names)".columns > maxLineColumns else {
      return [caption("defers OK to", or: "defers", peers, in: run)]
    }
    return [
      Caption("defers \(peers.count) OKs", or: "defers \(peers.count)"), Caption("to \(names)", or: names),
    ]
  }

  /// Names the peers that some OKs are from or for, or counts the OKs where the names don't fit.
  private static func caption(_ phrase: String, or verb: String, _ peers: [NodeID], in run: Simulation<Self>)
    -> Caption
  {
    let names = peers.map(run.name)
    return Caption(
      "\(phrase) \(names.joined(separator: ", "))", or: "\(verb) \(names.joined(separator: " "))",
      "\(verb) \(counted(peers.count, "OK"))", "\(verb) \(peers.count)")
  }

  private static func remark(on node: Replica<Peer>, in run: Simulation<Self>) -> Remark? {
    guard let peer = node.process else { return nil }
    let holders = processes(.held, in: run)
    let caption: Caption? =
      if holders.count > 1, peer.state == .held {
        Caption("\(holders.count) inside at once", or: "\(holders.count) inside", state: .bad)
      } else if !peer.presumedDead.isEmpty {
        Caption("gave up on \(run.names(peer.presumedDead))", state: .waiting)
      } else {
        peer.rejectedTimestamp.map {
          Caption("\($0) raised to \(peer.timestamp)", state: .waiting)
        }
      }
    return caption.map { Remark($0, about: node.id) }
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .request(let timestamp): Caption("request \(timestamp)", or: "\(timestamp)")
    case .ok: Caption("OK", state: .good)
    case .probe: Caption("probe")
    case .busy: Caption("busy")
    case nil: nil
    }
  }
}
