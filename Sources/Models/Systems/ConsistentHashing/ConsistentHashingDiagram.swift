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
///
/// The figure is a hash ring with the keys on it, and a table of how many each server has. A key's *owner*
/// is the server that the newest list assigns it to. When the list changes, a key with a new owner goes
/// through two stages:
///
///     misplaced (on the old server) ──── sent to the owner ────► moved
///
/// A *handoff* is the keys that one server still has to send to another, and a *transfer* is the keys that
/// it has delivered. Servers learn of a change at different times, so each also has a view of its own.
///
/// Misplaced and moved keys together are *reassigned*. A *key map* gives each key's owner under one list. It
/// uses either the key's hash modulo the number of servers, or a ring on which each server has one position
/// (*token*) per virtual node.
///
/// The figure has one remark, which is the first that applies of: a problem, the answer to a lookup, the
/// progress of rebalancing, and an imbalance.
struct Rebalancing {
  /// With virtual nodes, nearly every pair of servers has a handoff, and so many lines would hide the ring.
  private static let maxDrawnHandoffs = 2

  /// In a cluster up to this size, the ring reserves room for the names of servers that aren't members, so
  /// that the other names stay in place when one joins.
  private static let maxReservedNames = 8

  /// Where the servers' names start, as a fraction of a turn clockwise from the top of the ring.
  private static let firstNamePosition = 0.06

  /// Every key with its position as a fraction of a turn, in ring order.
  private static let ringOrder = ConsistentHashing.keyPositions.enumerated()
    .map { key, hash in (key: key, position: HashRing.fraction(of: hash)) }
    .sorted { $0.position < $1.position }

  @Boxed private var run: Simulation<ConsistentHashing>
  private let servers: [ConsistentHashing.Server]

  /// A server with the newest membership list.
  let newest: ConsistentHashing.Server

  private let transfers: [(from: NodeID, to: NodeID, keys: KeySet)]

  /// The keys on each server's disk, by node index.
  let disks: [KeySet]

  /// Like `disks`, but without the leftover copies of keys that have already reached their owners.
  private let stored: [KeySet]

  private(set) var moved = KeySet()
  private(set) var misplaced = KeySet()

  /// The keys that are on at least one disk.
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
    stored = Self.removingLeftoverCopies(from: disks, under: newest.keyMap)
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

  /// A sender may keep a key until its owner confirms receipt, so the key can be on two disks. This counts it
  /// only at its owner. A key that hasn't reached its owner still counts wherever it is.
  private static func removingLeftoverCopies(from disks: [KeySet], under keyMap: KeyMap) -> [KeySet] {
    let ownedByDisk = disks.enumerated().map { index, disk in
      disk.intersection(keyMap.keys(of: NodeID(index)))
    }
    let keysAtOwners = KeySet(unionOf: ownedByDisk)
    return zip(disks, ownedByDisk).map { disk, owned in
      var keys = disk
      keys.subtract(keysAtOwners)
      keys.formUnion(owned)
      return keys
    }
  }

  private var reassignedCount: Int { moved.count + misplaced.count }
  private var keyCount: Int { ConsistentHashing.keyPositions.count }
  var lostCount: Int { keyCount - surviving.count }
  var members: [NodeID] { newest.keyMap.servers }
  var isModulo: Bool { newest.keyMap.ring == nil }

  /// The key map from before a series of overlapping changes, or nil if the keys had settled before the last
  /// change. It's also nil once keys are lost, because their owner never settles again.
  private var mapBeforeOverlap: KeyMap? {
    let informed = servers.filter { $0.disk.membership == newest.disk.membership }
    guard lostCount == 0, let server = informed.max(by: { $0.changesSinceSettled < $1.changesSinceSettled }),
      server.changesSinceSettled > 1
    else { return nil }
    return server.settledMap
  }

  /// How many keys are neither on a disk nor in a message that may yet be delivered.
  var goneCount: Int {
    guard lostCount > 0 else { return 0 }
    var remaining = surviving
    for case .keys(let keys, _, _) in run.undeliveredMessages { remaining.formUnion(keys) }
    return keyCount - remaining.count
  }

  /// Returns whether every reassigned key goes to `node`.
  private func isOnlyDestination(_ node: NodeID) -> Bool {
    transfers.allSatisfy { $0.to == node } && misplaced.isSubset(of: newest.keyMap.keys(of: node))
  }

  /// Returns whether every reassigned key comes from `node`.
  private func isOnlySource(_ node: NodeID) -> Bool {
    transfers.allSatisfy { $0.from == node } && misplaced.isSubset(of: stored[node.index])
  }

  /// Returns the keys that a server stores but doesn't own.
  private func leavingKeys(of node: NodeID) -> KeySet {
    var keys = stored[node.index]
    keys.subtract(newest.keyMap.keys(of: node))
    return keys
  }

  // MARK: Headlines

  var headlines: [Headline] { [movementHeadline, loadHeadline] }

  private var movementHeadline: Headline {
    let share = Percentage(reassignedCount, of: keyCount)
    let verb = misplaced.isEmpty ? "moved" : "moving"
    let areMostReassigned = share.whole > 50
    let state: State = if areMostReassigned { .bad } else if misplaced.isEmpty { .normal } else { .waiting }
    return Headline(
      .share(share), "of keys reassigned",
      detail: reassignedCount == 0 ? "" : "\(verb) \(reassignedCount) of 1,000", state: state)
  }

  private var loadHeadline: Headline {
    let fullest = stored.map(\.count).max() ?? 0
    let fairShare = keyCount / max(1, members.count)
    let tolerableShare: Int = fairShare * 3 / 2
    return Headline(
      count: fullest, "key", "on the fullest server", detail: "an even share is \(fairShare)",
      state: fullest > tolerableShare ? .waiting : .normal)
  }

  // MARK: The figure

  var figure: RingFigure {
    var figure = RingFigure(
      placement(knownTo: newest), members: run.roster.ids.map(member),
      inscription: inscription(knownTo: newest))
    figure.tableTitle = Caption("Keys per server", or: "Keys")
    // A key that's on no disk is either lost or still in a message.
    let statusIfMissing: RingFigure.Key.Status = goneCount == lostCount ? .lost : .mustMove
    figure.keys = Self.ringOrder.map { key, position in
      RingFigure.Key(at: position, surviving.contains(key) ? status(of: key) : statusIfMissing)
    }
    let handoffs = handoffs
    figure.handoffs = handoffs.count <= Self.maxDrawnHandoffs ? handoffs : []
    figure.departure = departure
    figure.addedTokens = addedTokens
    figure.namedKey = lookup.map { ("key \($0.key)", HashRing.fraction(of: HashRing.position(of: $0.key))) }
    let answer = lookup.map { Caption("The lookup of key \($0.key) returned \($0.owner)", state: .strong) }
    figure.remark = problem(with: handoffs) ?? answer ?? progress ?? imbalance
    return figure
  }

  /// Works out where a change of weight would put a server. Virtual nodes have too many places to show.
  private var addedTokens: (@Sendable ([Word]) -> [RingFigure.Token])? {
    guard !isModulo, run.system.virtualNodes == 1 else { return nil }
    return { [roster = run.roster, membership = newest.disk.membership] words in
      guard case .change(let name, let weight)? = ConsistentHashing.Request(words: words),
        let server = roster.id(named: name), !roster.isClient(server)
      else { return [] }
      return HashRing.tokens(of: server, count: weight).dropFirst(membership[server])
        .map { RingFigure.Token(server, at: HashRing.fraction(of: $0.position)) }
    }
  }

  /// The result of the latest request, if it was a successful lookup.
  private var lookup: (key: String, owner: String)? {
    guard let operation = run.latestOperations.last, let owner = operation.output, operation.isAcknowledged,
      case .find(let key) = ConsistentHashing.Request(words: operation.words)
    else { return nil }
    // Hide the result once the server that gave it would name a different owner.
    guard let keyMap = run.latestProcess(at: operation.node)?.keyMap,
      let currentOwner = keyMap.owner(at: HashRing.position(of: key)),
      run.roster.name(currentOwner) == owner.unquotedText
    else { return nil }
    return (key, owner.unquotedText)
  }

  /// Returns the text in the middle of the ring, which mentions virtual nodes if the server's ring has any.
  private func inscription(knownTo server: ConsistentHashing.Server?) -> [Caption] {
    var lines = [Caption("Hash ring", state: .strong), "each key goes to the next server clockwise"]
    let perServer = run.system.virtualNodes
    guard let keyMap = server?.keyMap, let tokenCount = keyMap.ring?.tokens.count,
      tokenCount > keyMap.servers.count
    else { return lines }
    let caption =
      tokenCount == perServer * keyMap.servers.count
      ? Caption("\(perServer) virtual nodes per server", or: "\(perServer) virtual nodes each")
      : Caption("\(tokenCount) virtual nodes in all", or: "\(tokenCount) virtual nodes")
    lines.insert(caption, at: 1)
    return lines
  }

  private func placement(knownTo server: ConsistentHashing.Server) -> RingFigure.Placement {
    let nameOrder = server.nodes.count <= Self.maxReservedNames ? server.nodes : server.keyMap.servers
    return server.keyMap.ring?.placement(labeling: nameOrder, from: Self.firstNamePosition)
      ?? .modulo(server.keyMap.servers, previous: server.previousMembers)
  }

  private func status(of key: Int) -> RingFigure.Key.Status {
    if unavailable.contains(key) { return .unavailable }
    if misplaced.contains(key) { return .mustMove }
    return moved.contains(key) ? .moved : .stays
  }

  private func member(_ id: NodeID) -> RingFigure.Member {
    guard let server = servers.first(where: { $0.id == id }) else { return client(id) }
    let keys = stored[id.index]
    let gain = netGain(of: id)
    let showsShare = members.contains(id) || !keys.isEmpty || gain != 0
    let hasNewestList = server.disk.membership == newest.disk.membership
    var member = RingFigure.Member(
      Card(id, changeLines(of: id, gain: gain), state: .identity(id.index)),
      share: showsShare ? share(of: keys, owned: newest.keyMap.keys(of: id), arrived: moved) : nil,
      belief: hasNewestList ? nil : placement(knownTo: server))
    member.ownView = ownView(of: server)
    return member
  }

  /// Returns how many keys a server has received since the keys last settled, less those it has sent.
  private func netGain(of id: NodeID) -> Int {
    // `transfers` only goes back to the last change, when keys were still moving.
    if let oldMap = mapBeforeOverlap { return stored[id.index].count - oldMap.keys(of: id).count }
    let received = KeySet(unionOf: transfers.filter { $0.to == id }.map(\.keys))
    let sent = KeySet(unionOf: transfers.filter { $0.from == id }.map(\.keys))
    // If the list changes again before the keys have settled, some only pass through, or leave and come back.
    var gained = received.intersection(stored[id.index])
    gained.subtract(sent)
    var given = sent
    given.subtract(received)
    return gained.count - given.count
  }

  /// Shows a server's eventual key count ("→ 250") or, once it has that many, its gain ("+50 keys").
  ///
  /// Both take knowledge of other servers, so `asHindsight` hides them in the server's own view.
  private func changeLines(of id: NodeID, gain: Int) -> [Card.Line] {
    let finalCount = newest.keyMap.keys(of: id).intersection(surviving).count
    if stored[id.index].count != finalCount {
      return [Card.Line("→ \(finalCount)", state: .waiting).asHindsight]
    }
    guard gain != 0 else { return [] }
    let change = gain > 0 ? "+\(gain)" : "−\(-gain)"
    return [Card.Line("\(change) \(inflected("key", for: abs(gain)))", or: change, state: .muted).asHindsight]
  }

  /// Returns what a server can tell from its own disk and membership list.
  private func ownView(of server: ConsistentHashing.Server) -> RingFigure.OwnView {
    let disk = disks[server.id.index]
    let owned = server.keyMap.keys(of: server.id)
    let showsShare = server.keyMap.servers.contains(server.id) || !disk.isEmpty
    let ownHandoffs = handoffs(of: disk, from: server.id, under: server.keyMap)
    return RingFigure.OwnView(
      share: showsShare ? share(of: disk, owned: owned, arrived: server.arrivedKeys) : nil,
      inscription: inscription(knownTo: server),
      handoffs: ownHandoffs.count <= Self.maxDrawnHandoffs ? ownHandoffs : [])
  }

  /// Divides a server's keys into three parts for its row of the table: staying, newly arrived and leaving.
  private func share(of keys: KeySet, owned: KeySet, arrived: KeySet) -> RingFigure.Share {
    let kept = keys.intersection(owned)
    let arrivedCount = kept.intersection(arrived).count
    return RingFigure.Share(
      staying: kept.count - arrivedCount, arrived: arrivedCount, leaving: keys.count - kept.count)
  }

  /// A client doesn't know the membership list, so its view just spaces the servers evenly around the ring.
  private func client(_ id: NodeID) -> RingFigure.Member {
    let request = run.latestOperations.last { $0.client == id }?.words.map(\.text).joined(separator: " ")
    var member = RingFigure.Member(
      Card(id, tag: Caption(request ?? "client", or: "client", state: .muted)),
      belief: .hashed(tokens: [], labeled: evenlySpacedServers))
    member.ownView = RingFigure.OwnView(share: nil, inscription: inscription(knownTo: nil), handoffs: [])
    return member
  }

  /// Where a server that has left used to be, and the keys that its successor takes over. Nil with virtual
  /// nodes or weights, since a server then has many positions, and only one of them is the successor.
  /// It's also nil while another server's keys are moving, which one arrow would misplace.
  private var departure: (position: Double, handoff: LinkRemark)? {
    guard run.system.virtualNodes == 1, newest.keyMap.ring?.tokens.count == members.count,
      mapBeforeOverlap == nil, let departed = departedServer, isOnlySource(departed),
      let position = HashRing.tokens(of: departed, count: 1).first?.position,
      let successor = newest.keyMap.ring?.node(at: position)
    else { return nil }
    let delivered = transfers.filter { $0.from == departed && $0.to == successor }
    let deliveredCount: Int = delivered.map(\.keys.count).reduce(0, +)
    let pendingCount = stored[departed.index].intersection(newest.keyMap.keys(of: successor)).count
    let keys = counted(deliveredCount + pendingCount, "key")
    let caption = Caption("\(run.roster.name(departed))'s \(keys)", or: keys, state: .waiting)
    return (HashRing.fraction(of: position), LinkRemark(caption, from: departed, to: successor))
  }

  private var departedServer: NodeID? { newest.previousMembers.first { !members.contains($0) } }

  private var joinedServer: NodeID? {
    let previous = newest.previousMembers
    return previous.isEmpty ? nil : members.first { !previous.contains($0) }
  }

  private var evenlySpacedServers: [RingFigure.Token] {
    servers.map { RingFigure.Token($0.id, at: Double($0.id.index) / Double(servers.count)) }
  }

  var handoffs: [LinkRemark] {
    guard !misplaced.isEmpty else { return [] }
    return servers.flatMap { handoffs(of: stored[$0.id.index], from: $0.id, under: newest.keyMap) }
  }

  private func handoffs(of keys: KeySet, from holder: NodeID, under keyMap: KeyMap) -> [LinkRemark] {
    if keys.isSubset(of: keyMap.keys(of: holder)) { return [] }
    return keyMap.servers.filter { $0 != holder }.compactMap { owner in
      let count = keys.intersection(keyMap.keys(of: owner)).count
      let caption = Caption("\(counted(count, "key")) → \(run.roster.name(owner))", state: .waiting)
      return count == 0 ? nil : LinkRemark(caption, from: holder, to: owner)
    }
  }

  // MARK: Remarks

  private func problem(with handoffs: [LinkRemark]) -> Caption? {
    if lostCount > 0, goneCount == lostCount {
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

  /// Points out when the ring gives one member more than twice as many keys as another.
  private var imbalance: Caption? {
    let byLoad = members.sorted { stored[$0.index].count < stored[$1.index].count }
    guard !isModulo, surviving.count == keyCount, let least = byLoad.first, let most = byLoad.last,
      stored[most.index].count > 2 * stored[least.index].count
    else { return nil }
    let loads = [most, least].map { "\(run.roster.name($0)) has \(counted(stored[$0.index].count, "key"))" }
    return Caption("Uneven arcs: \(loads[0]), but \(loads[1])", or: "Uneven arcs", state: .waiting)
  }

  /// Says how many keys were reassigned, and why.
  private var progress: Caption? {
    let count = reassignedCount
    guard count > 0 else { return nil }
    let verb = misplaced.isEmpty ? "moved" : "must move"
    let brief = "\(counted(count, "key")) \(verb)"
    let previous = newest.previousMembers
    let hasModulusChanged = isModulo && !previous.isEmpty && previous.count != members.count
    let areMostReassigned = 2 * count > keyCount
    if hasModulusChanged, areMostReassigned {
      let cause = "Going from mod \(previous.count) to mod \(members.count) changes most remainders"
      return Caption("\(cause): \(count) keys change servers", or: brief, state: .bad)
    }
    return Caption(explanation(of: brief), or: brief, state: misplaced.isEmpty ? .normal : .waiting)
  }

  /// Adds the cause to a phrase like "250 keys moved". It names a server only if that explains every move.
  private func explanation(of movement: String) -> String {
    let isOriginalList = newest.disk.membership.version == 0
    if isOriginalList {
      return "No server joined or left, but a setting changed: \(movement)"
    }
    if mapBeforeOverlap != nil { return "After the last change, \(movement)" }
    if let joined = joinedServer, isOnlyDestination(joined) {
      return "\(run.roster.name(joined)) joined, and \(movement) to it. The other keys stay put"
    }
    guard let departed = departedServer, isOnlySource(departed) else { return "Rebalancing: \(movement)" }
    let sentence = "\(run.roster.name(departed)) left, and \(movement)"
    guard let successor = departure?.handoff.to, isOnlyDestination(successor) else { return sentence }
    return "\(sentence), all to its successor \(run.roster.name(successor))"
  }
}

extension KeySet {
  fileprivate init(unionOf sets: [KeySet]) {
    self.init()
    for keys in sets { formUnion(keys) }
  }

  fileprivate func isSubset(of other: KeySet) -> Bool {
    intersection(other) == self
  }
}
