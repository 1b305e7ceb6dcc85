import Engine

extension ConsistentHashing {
  /// A storage server, which may or may not currently be a member.
  ///
  /// Any server can accept a membership change from a client and broadcast the new list. Each server then
  /// sends the keys it no longer owns to their new owners, `batch` keys per message, and keeps each batch
  /// until its new owner confirms that they're on disk. With `confirm off`, the sender deletes them
  /// immediately, so a lost message loses keys.
  ///
  /// The membership list and the key map are in `MembershipList.swift`.
  struct Server: Node {
    enum Message: NamedKinds {
      case list(MembershipList), listAck(MembershipList)
      case keys(KeySet, batch: Int, MembershipList)
      case ack(batch: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case check, resend }

    /// The state that survives a crash.
    struct Disk: Sendable, Inspectable {
      fileprivate(set) var keys = KeySet()
      fileprivate(set) var membership: MembershipList
      /// The number of the last batch sent, so that a late ack can't be mistaken for that of a newer batch.
      fileprivate var lastBatchNumber = 0
      /// The call numbers of the membership changes handled here, for ignoring duplicate requests.
      fileprivate var handledCalls = CallSet()
      fileprivate var refusals = RefusalLog()

      fileprivate init(membership: MembershipList) { self.membership = membership }

      var fields: [Field] { [Field(name: "keys", value: .int(keys.count))] + membership.fields }
    }

    let id: NodeID
    let nodes: [NodeID]

    var settings: ConsistentHashing {
      didSet {
        if settings.placement != oldValue.placement || settings.virtualNodes != oldValue.virtualNodes {
          rebuildKeyMap()
          hasNewPlacement = true
        }
      }
    }

    private(set) var disk: Disk
    private(set) var keyMap: KeyMap
    /// The members before the last change to the key map.
    private(set) var previousMembers: [NodeID] = []
    /// Whether that change came from a setting, rather than from the membership. Only the story uses this.
    private(set) var hasNewPlacement = false
    /// The last key map that was replaced while this server stored exactly its own keys, and how many changes
    /// have come since. Only the diagram uses these.
    private(set) var settledMap: KeyMap?
    private(set) var changesSinceSettled = 0
    /// The batch that's waiting for an ack, if any.
    private var unackedKeys: KeySet?
    /// The recipient of the last batch. Recipients take turns, so the search for the next recipient starts
    /// after this one.
    private var lastRecipient: NodeID
    /// The peers that may not have this server's membership list yet.
    private var outdatedPeers: [NodeID] = []
    /// The keys received from each server since the last membership change, by node index.
    private(set) var receivedKeys: [KeySet]

    init(id: NodeID, nodes: [NodeID], settings: ConsistentHashing, _ power: PowerOn<Disk>) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      lastRecipient = id
      receivedKeys = nodes.map { _ in KeySet() }
      disk = Disk(membership: MembershipList(nodes: nodes, memberCount: ConsistentHashing.initialMemberCount))
      if case .restart(let savedDisk) = power { disk = savedDisk }
      keyMap = KeyMap(membership: disk.membership, settings: settings)
      if case .first = power {
        disk.keys = keyMap.keys(of: id)
      } else {
        outdatedPeers = peers
      }
    }

    private var peers: [NodeID] { nodes.filter { $0 != id } }

    /// The keys that this server both stores and owns.
    var correctlyPlacedKeys: KeySet { disk.keys.intersection(keyMap.keys(of: id)) }

    var misplacedCount: Int { disk.keys.count - correctlyPlacedKeys.count }

    mutating func start(_ io: inout Effects<Self>) { synchronize(&io) }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .check: synchronize(&io)
      case .resend:
        unackedKeys = nil
        sendNextBatch(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .list(let list):
        mergeMembership(list)
        io.send(.listAck(disk.membership), to: sender)
      case .listAck(let list):
        mergeMembership(list)
        if list == disk.membership { outdatedPeers.removeAll { $0 == sender } }
      case .keys(let keys, let batch, let list):
        // Merge the sender's list first. With an outdated list, this server could send the keys right back.
        mergeMembership(list)
        store(keys, from: sender)
        io.send(.ack(batch: batch), to: sender)
      case .ack(let batch):
        guard let keys = unackedKeys, batch == disk.lastBatchNumber else { return }
        disk.keys.subtract(keys)
        unackedKeys = nil
        io.cancel(.resend)
        if misplacedCount == 0 { io.report(ConsistentHashingDecision.finishHandoff) }
      }
      sendNextBatch(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .change(let server, let weight): setWeight(of: server, to: weight, call: call, &io)
      case .find(let key):
        io.reply(keyMap.owner(at: HashRing.position(of: key)).map(Value.node) ?? .none, to: call)
      }
    }

    /// Runs every second to resend the membership list to peers that may lack it, and to resume the handoff.
    private mutating func synchronize(_ io: inout Effects<Self>) {
      io.broadcast(.list(disk.membership), to: outdatedPeers)
      sendNextBatch(&io)
      io.setTimer(.check, after: .seconds(1))
    }

    // MARK: Membership

    private mutating func setWeight(of name: String, to weight: Int, call: CallID, _ io: inout Effects<Self>)
    {
      guard let server = io.node(named: name) else {
        io.reply(
          .text("there is no server \(name); the servers setting adds more"), to: call, .refused)
        return
      }
      let leavesNone = weight == 0 && disk.membership.servers == [server]
      let objection: Value? = leavesNone ? .text("\(name) is the last server, so it can't leave") : nil
      guard disk.refusals.admit(call, unless: objection, &io) else { return }
      io.reply(.none, to: call)
      guard disk.handledCalls.insert(call.number) else { return }
      guard disk.membership[server] != weight else { return }
      let oldMap = keyMap
      disk.membership[server] = weight
      rebuildKeyMap()
      io.report(ConsistentHashingDecision.reweight(server, from: oldMap, to: keyMap, call: call))
      outdatedPeers = peers
      io.broadcast(.list(disk.membership), to: peers)
      sendNextBatch(&io)
    }

    private mutating func mergeMembership(_ list: MembershipList) {
      let mergedList = disk.membership.merged(with: list)
      guard mergedList != disk.membership else { return }
      disk.membership = mergedList
      rebuildKeyMap()
    }

    private mutating func rebuildKeyMap() {
      if disk.keys == keyMap.keys(of: id) {
        settledMap = keyMap
        changesSinceSettled = 0
      }
      changesSinceSettled += 1
      previousMembers = keyMap.servers
      hasNewPlacement = false
      keyMap = KeyMap(membership: disk.membership, settings: settings)
      receivedKeys = nodes.map { _ in KeySet() }
      // Forget the batch in flight. Under the new map, its keys may be sent back here, and a late ack for the
      // batch must not delete them.
      unackedKeys = nil
    }

    // MARK: Key handoff

    private mutating func store(_ keys: KeySet, from sender: NodeID) {
      var newKeys = keys
      newKeys.subtract(disk.keys)
      disk.keys.formUnion(newKeys)
      receivedKeys[sender.index].formUnion(newKeys)
    }

    /// Sends the next batch of keys to their owner, unless the previous batch is still unacknowledged.
    private mutating func sendNextBatch(_ io: inout Effects<Self>) {
      guard unackedKeys == nil else { return }
      let candidates = nodes[(lastRecipient.index + 1)...] + nodes[...lastRecipient.index]
      for node in candidates where node != id {
        let keys = disk.keys.intersection(keyMap.keys(of: node)).prefix(settings.batchSize)
        if keys.isEmpty { continue }
        disk.lastBatchNumber += 1
        lastRecipient = node
        unackedKeys = keys
        if !settings.waitsForConfirmation { disk.keys.subtract(keys) }
        io.send(.keys(keys, batch: disk.lastBatchNumber, disk.membership), to: node)
        io.setTimer(.resend, after: settings.ackTimeout)
        return
      }
    }

    // MARK: Statistics

    mutating func inheritStatistics(from previous: Server) {
      receivedKeys = previous.receivedKeys
      settledMap = previous.settledMap
      changesSinceSettled = previous.changesSinceSettled
    }

    /// The keys that other servers have sent here since this one last changed its key map.
    var arrivedKeys: KeySet { receivedKeys.reduce(into: KeySet()) { $0.formUnion($1) } }
  }
}
