import Engine
import Figures

extension ConsistentHashing: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    guard let rebalancing = Rebalancing(run) else { return Diagram() }
    let captions = MessageCaptions(caption: caption)
    return Diagram(headlines: rebalancing.headlines, rebalancing.figure, messages: captions)
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .keys(let keys, _, _): Caption(counted(keys.count, "key"), or: "keys", state: .waiting)
    case .list: Caption("member list", state: .muted)
    case .listAck, .ack: Caption("ack", state: .muted)
    case nil: nil
    }
  }
}

/// Where the keys are, compared with where the newest membership list says that they belong.
struct Rebalancing {
  /// Every key with its position as a fraction of a turn, in ring order.
  private static let ringOrder = ConsistentHashing.keyPositions.enumerated()
    .map { (key: $0, position: HashRing.fraction(of: $1)) }.sorted { $0.position < $1.position }

  @Boxed private var run: Simulation<ConsistentHashing>
  private let servers: [ConsistentHashing.Server]

  /// A server with the newest membership list.
  let newest: ConsistentHashing.Server

  private let transfers: [(from: NodeID, to: NodeID, keys: KeySet)]

  /// The keys on each server's disk, by node index.
  let disks: [KeySet]

  /// The same, except that a key that has reached its owner counts only there.
  private let stored: [KeySet]

  private(set) var moved = KeySet()
  private(set) var misplaced = KeySet()
  private var surviving = KeySet()

  /// The keys that are only on the disks of servers that aren't running.
  private(set) var unavailable = KeySet()

  init?(_ run: Simulation<ConsistentHashing>) {
    self.run = run
    servers = run.servers
    guard let newest = servers.max(by: { $0.disk.membership.version < $1.disk.membership.version }) else {
      return nil
    }
    self.newest = newest
    transfers = run.keyTransfers
    disks = run.replicas.map { $0.disk?.keys ?? $0.process?.disk.keys ?? KeySet() }
    var settled = KeySet()
    let owned = disks.enumerated().map { $1.intersection(newest.keyMap.keys(of: NodeID($0))) }
    for keys in owned { settled.formUnion(keys) }
    stored = zip(disks, owned).map { disk, owned in
      var keys = disk
      keys.subtract(settled)
      keys.formUnion(owned)
      return keys
    }
    for transfer in transfers { moved.formUnion(transfer.keys) }
    for (index, keys) in stored.enumerated() {
      surviving.formUnion(keys)
      misplaced.formUnion(leavingKeys(of: NodeID(index)))
    }
    misplaced.subtract(moved)
    unavailable = surviving
    for server in servers where run.condition(of: server.id) == .up {
      unavailable.subtract(disks[server.id.index])
    }
  }

  private var keyCount: Int { ConsistentHashing.keyPositions.count }
  var lostCount: Int { keyCount - surviving.count }
  var members: [NodeID] { newest.keyMap.servers }
  var isModulo: Bool { newest.keyMap.ring == nil }

  /// Whether the keys that are on no disk are gone. Without confirmations, they may just be on their way.
  var areMissingKeysLost: Bool {
    if run.system.waitsForConfirmation { return true }
    for case .keys in run.inFlightMessages.compactMap(ConsistentHashing.message) { return false }
    return servers.allSatisfy { run.arrivalTimes(queuedAt: $0.id).isEmpty }
  }

  /// Returns whether every key that has moved, or still has to, goes to one server.
  private func isOnlyDestination(_ node: NodeID) -> Bool {
    transfers.allSatisfy { $0.to == node }
      && misplaced.intersection(newest.keyMap.keys(of: node)) == misplaced
  }

  /// Returns whether those keys all come from one server. If not, its leaving may not be why they move.
  private func isOnlySource(_ node: NodeID) -> Bool {
    transfers.allSatisfy { $0.from == node } && misplaced.intersection(stored[node.index]) == misplaced
  }

  private func leavingKeys(of node: NodeID) -> KeySet {
    var keys = stored[node.index]
    keys.subtract(newest.keyMap.keys(of: node))
    return keys
  }

  // MARK: Headlines

  var headlines: [Headline] {
    let count = moved.count + misplaced.count
    let share = Percentage(count, of: keyCount)
    let movement = Headline(
      .share(share), "of keys reassigned",
      detail: count == 0 ? "" : "\(misplaced.isEmpty ? "moved" : "moving") \(count) of 1,000",
      state: share.whole > 50 ? .bad : misplaced.isEmpty ? .normal : .waiting)
    let fullest = stored.map(\.count).max() ?? 0
    let fairShare = keyCount / max(1, members.count)
    let load = Headline(
      count: fullest, "key", "on the fullest server", detail: "an even share is \(fairShare)",
      state: 2 * fullest > 3 * fairShare ? .waiting : .normal)
    return [movement, load]
  }

  // MARK: The figure

  var figure: RingFigure {
    var figure = RingFigure(
      placement(knownTo: newest), members: run.roster.ids.map(member),
      inscription: inscription(knownTo: newest))
    figure.tableTitle = Caption("Keys per server", or: "Keys")
    let missing: RingFigure.Key.Status = areMissingKeysLost ? .lost : .mustMove
    figure.keys = Self.ringOrder.map {
      RingFigure.Key(at: $1, surviving.contains($0) ? status(of: $0) : missing)
    }
    let handoffs = handoffs
    // With virtual nodes, nearly every pair of servers has a handoff, and the lines would hide the ring.
    figure.handoffs = handoffs.count <= 2 ? handoffs : []
    figure.departure = departure
    figure.namedKey = lookup.map { ("key \($0.key)", HashRing.fraction(of: HashRing.position(of: $0.key))) }
    let answer = lookup.map { Caption("The lookup of key \($0.key) returned \($0.owner)", state: .strong) }
    figure.remark = problem(with: handoffs) ?? answer ?? progress ?? imbalance
    return figure
  }

  /// The latest request, if it's a lookup that has been answered, and that its server would still answer
  /// the same way.
  private var lookup: (key: String, owner: String)? {
    guard let operation = run.latestOperations.last, let owner = operation.output, operation.isAcknowledged,
      case .find(let key) = ConsistentHashing.Request(words: operation.words),
      let keyMap = run.latestProcess(at: operation.node)?.keyMap,
      let current = keyMap.owner(at: HashRing.position(of: key)),
      run.roster.name(current) == owner.unquotedText
    else { return nil }
    return (key, owner.unquotedText)
  }

  private func inscription(knownTo server: ConsistentHashing.Server?) -> [Caption] {
    var lines = [Caption("Hash ring", state: .strong), "each key goes to the next server clockwise"]
    let each = run.system.virtualNodes
    guard let keyMap = server?.keyMap, let total = keyMap.ring?.tokens.count, total > keyMap.servers.count
    else { return lines }
    let caption =
      total == each * keyMap.servers.count
      ? Caption("\(each) virtual nodes per server", or: "\(each) virtual nodes each")
      : Caption("\(total) virtual nodes in all", or: "\(total) virtual nodes")
    lines.insert(caption, at: 1)
    return lines
  }

  private func placement(knownTo server: ConsistentHashing.Server) -> RingFigure.Placement {
    // Leaving gaps for a few nonmembers keeps the names in place when one of them joins.
    let order = server.nodes.count <= 8 ? server.nodes : server.keyMap.servers
    return server.keyMap.ring?.placement(labeling: order, from: 0.06)
      ?? .modulo(server.keyMap.servers, previous: server.previousMembers)
  }

  private func status(of key: Int) -> RingFigure.Key.Status {
    if unavailable.contains(key) { return .unavailable }
    return misplaced.contains(key) ? .mustMove : moved.contains(key) ? .moved : .stays
  }

  private func member(_ id: NodeID) -> RingFigure.Member {
    guard let server = servers.first(where: { $0.id == id }) else { return client(id) }
    let keys = stored[id.index]
    let target = newest.keyMap.keys(of: id).intersection(surviving).count
    // A batch is sent again if its receiver leaves, so a key can be in several transfers.
    let received = transfers.filter { $0.to == id }.reduce(into: KeySet()) { $0.formUnion($1.keys) }
    let sent = transfers.filter { $0.from == id }.reduce(into: KeySet()) { $0.formUnion($1.keys) }
    // When changes overlap, a server can receive keys that also reach their owner directly. They're no gain.
    let gain = min(received.count - sent.count, keys.count)
    let change = gain > 0 ? "+\(gain)" : "−\(-gain)"
    var lines: [Card.Line] = []
    if keys.count != target {
      lines = [Card.Line("→ \(target)", state: .waiting).asHindsight]
    } else if gain != 0 {
      lines = [
        Card.Line("\(change) \(inflected("key", for: abs(gain)))", or: change, state: .muted).asHindsight
      ]
    }
    var member = RingFigure.Member(
      Card(id, lines, state: .identity(id.index)),
      share: members.contains(id) || !keys.isEmpty || gain != 0
        ? share(of: keys, owned: newest.keyMap.keys(of: id), arrived: moved) : nil,
      belief: server.disk.membership == newest.disk.membership ? nil : placement(knownTo: server))
    let disk = disks[id.index]
    let ownHandoffs = handoffs(of: disk, from: id, under: server.keyMap)
    member.ownView = RingFigure.OwnView(
      share: server.keyMap.servers.contains(id) || !disk.isEmpty
        ? share(of: disk, owned: server.keyMap.keys(of: id), arrived: server.arrivedKeys) : nil,
      inscription: inscription(knownTo: server), handoffs: ownHandoffs.count <= 2 ? ownHandoffs : [])
    return member
  }

  private func share(of keys: KeySet, owned: KeySet, arrived: KeySet) -> RingFigure.Share {
    let kept = keys.intersection(owned)
    let arrivedCount = kept.intersection(arrived).count
    return RingFigure.Share(
      staying: kept.count - arrivedCount, arrived: arrivedCount, leaving: keys.count - kept.count)
  }

  /// A client knows what it asked for, but not the membership.
  private func client(_ id: NodeID) -> RingFigure.Member {
    let request = run.latestOperations.last { $0.client == id }?.words.map(\.text).joined(separator: " ")
    var member = RingFigure.Member(
      Card(id, tag: Caption(request ?? "client", or: "client", state: .muted)),
      belief: .hashed(tokens: [], labeled: evenlySpacedServers))
    member.ownView = RingFigure.OwnView(share: nil, inscription: inscription(knownTo: nil), handoffs: [])
    return member
  }

  /// The old position of a server that has left, if it had only one.
  private var departure: (position: Double, handoff: LinkRemark)? {
    guard run.system.virtualNodes == 1,
      let left = newest.previousMembers.first(where: { !members.contains($0) }),
      let position = HashRing.tokens(of: left, count: 1).first?.position,
      let heir = newest.keyMap.ring?.node(at: position)
    else { return nil }
    let sent = transfers.filter { $0.from == left && $0.to == heir }.reduce(0) { $0 + $1.keys.count }
    let count = sent + stored[left.index].intersection(newest.keyMap.keys(of: heir)).count
    let caption = Caption(
      "\(run.roster.name(left))'s \(counted(count, "key"))", or: counted(count, "key"), state: .waiting)
    return (HashRing.fraction(of: position), LinkRemark(caption, from: left, to: heir))
  }

  private var evenlySpacedServers: [RingFigure.Token] {
    servers.map { RingFigure.Token($0.id, at: Double($0.id.index) / Double(servers.count)) }
  }

  var handoffs: [LinkRemark] {
    guard !misplaced.isEmpty else { return [] }
    return servers.flatMap { handoffs(of: stored[$0.id.index], from: $0.id, under: newest.keyMap) }
  }

  private func handoffs(of keys: KeySet, from holder: NodeID, under keyMap: KeyMap) -> [LinkRemark] {
    guard keys.intersection(keyMap.keys(of: holder)) != keys else { return [] }
    return keyMap.servers.filter { $0 != holder }.compactMap { owner in
      let count = keys.intersection(keyMap.keys(of: owner)).count
      let caption = Caption("\(counted(count, "key")) → \(run.roster.name(owner))", state: .waiting)
      return count == 0 ? nil : LinkRemark(caption, from: holder, to: owner)
    }
  }

  // MARK: Remarks

  private func problem(with handoffs: [LinkRemark]) -> Caption? {
    if lostCount > 0, areMissingKeysLost {
      return Caption(counted(lostCount, "key is", plural: "keys are") + " lost", state: .bad)
    }
    if !unavailable.isEmpty {
      let text = counted(unavailable.count, "key is", plural: "keys are") + " unavailable"
      return Caption("\(text): no running server has a copy", or: text, state: .bad)
    }
    let blocked = handoffs.first { !run.canSend("keys", from: $0.from, to: $0.to, reply: "ack") }
    return blocked.map {
      Caption("\(run.roster.name($0.from)) can't hand its keys to \(run.roster.name($0.to))", state: .bad)
    }
  }

  private var imbalance: Caption? {
    let byLoad = members.sorted { stored[$0.index].count < stored[$1.index].count }
    guard !isModulo, surviving.count == keyCount, let least = byLoad.first, let most = byLoad.last,
      stored[most.index].count > 2 * stored[least.index].count
    else { return nil }
    let loads = [most, least].map { "\(run.roster.name($0)) has \(counted(stored[$0.index].count, "key"))" }
    return Caption("Uneven arcs: \(loads[0]), but \(loads[1])", or: "Uneven arcs", state: .waiting)
  }

  private var progress: Caption? {
    let count = moved.count + misplaced.count
    let previous = newest.previousMembers
    let verb = misplaced.isEmpty ? "moved" : "must move"
    let brief = "\(counted(count, "key")) \(verb)"
    guard count > 0 else { return nil }
    if isModulo, !previous.isEmpty, previous.count != members.count, 2 * count > keyCount {
      let cause = "Going from mod \(previous.count) to mod \(members.count) changes most remainders"
      return Caption("\(cause): \(count) keys change servers", or: brief, state: .bad)
    }
    let state: State = misplaced.isEmpty ? .normal : .waiting
    if newest.disk.membership.version == 0 {
      return Caption("No server joined or left, but a setting changed: \(brief)", or: brief, state: state)
    }
    if let joined = members.first(where: { !previous.contains($0) }), !previous.isEmpty,
      isOnlyDestination(joined)
    {
      let name = run.roster.name(joined)
      return Caption("\(name) joined, and \(brief) to it. The other keys stay put", or: brief, state: state)
    }
    guard let left = previous.first(where: { !members.contains($0) }), isOnlySource(left) else {
      return Caption("Rebalancing: \(brief)", or: brief, state: state)
    }
    let heir = (departure?.handoff.to).flatMap { isOnlyDestination($0) ? run.roster.name($0) : nil }
    let destination = heir.map { ", all to its successor \($0)" } ?? ""
    return Caption("\(run.roster.name(left)) left, and \(brief)\(destination)", or: brief, state: state)
  }
}
