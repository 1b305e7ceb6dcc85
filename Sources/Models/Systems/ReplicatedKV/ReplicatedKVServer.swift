import Engine

extension ReplicatedKV {
  /// A replica. The first one is always the leader.
  ///
  /// The leader handles every write and replicates its log to the followers. Reads are served by the replica
  /// that receives them (`reads own`) or by the leader (`reads leader`).
  ///
  /// The log follows Schneider's state machine approach (ACM Computing Surveys, 1990).
  struct Server: Node {
    typealias Request = KeyValueRequest

    enum Message: NamedKinds {
      /// A client request, forwarded to the leader.
      case forward(KeyValueRequest, CallID)
      case replicate(index: Int, entry: Entry)
      /// Confirms that the sender holds the first `count` entries.
      case ack(count: Int)
      /// Asks the leader for the entries after the first `count`. This corrects the leader's record of the
      /// follower's progress after a restart, or when an entry would leave a gap in the follower's log.
      case catchUp(count: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case retry }

    struct Disk: Sendable {
      var log: CallLog<Entry>
      /// Whether a crash left the last entry half written, so that its checksum is wrong.
      var isTorn = false
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: ReplicatedKV
    private(set) var disk: Disk
    /// On the leader: how many entries each replica has confirmed.
    private var confirmedCounts: [Int]
    /// On the leader: unacknowledged writes, each with the log length that a majority must reach.
    private(set) var pendingWrites: [(call: CallID, logLength: Int)] = []
    /// On the leader: the log length as of the last write that it acknowledged. A restart resets this to 0.
    private(set) var acknowledgedCount = 0
    /// Whether this replica must report its log length to the leader on startup.
    private let needsCatchUp: Bool
    /// The torn entry that was discarded on restart, if any.
    var discardedEntry: Entry?

    /// - Parameter initialCount: How many entries every replica is known to have; 0 after a restart.
    init(id: NodeID, nodes: [NodeID], settings: ReplicatedKV, disk: Disk, initialCount: Int = 0) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      confirmedCounts = nodes.map { _ in initialCount }
      needsCatchUp = initialCount == 0
    }

    var isLeader: Bool { id == nodes.first }
    var majority: Int { nodes.count / 2 + 1 }

    /// The number of entries that a majority holds.
    var committedCount: Int {
      var counts = confirmedCounts
      counts[id.index] = disk.log.count
      return counts.sorted(by: >)[majority - 1]
    }

    mutating func start(_ io: inout Effects<Self>) {
      if let entry = discardedEntry { io.report(ReplicatedKVDecision.discardTorn(entry)) }
      if disk.log.isEmpty { io.report(ReplicatedKVDecision.startEmpty(isLeader: isLeader)) }
      if isLeader {
        resend(&io)
      } else if needsCatchUp {
        io.send(.catchUp(count: disk.log.count), to: nodes[0])
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read where settings.reads == .leader && !isLeader:
        io.note("forwards the read to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .read(let key): serveRead(of: key, call: call, &io)
      case .write where !isLeader:
        io.note("forwards the write to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .write(let key, let value):
        append(Entry(key: key, value: value, callNumber: call.number), call: call, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .forward(.write(let key, let value), let call):
        append(Entry(key: key, value: value, callNumber: call.number), call: call, &io)
      case .forward(.read(let key), let call): serveRead(of: key, call: call, &io)
      case .replicate(let index, let entry):
        guard index <= disk.log.count else {
          io.send(.catchUp(count: disk.log.count), to: sender)
          return
        }
        if index == disk.log.count || disk.log[index] != entry {
          if index < disk.log.count { io.report(ReplicatedKVDecision.truncate(disk.log, from: index)) }
          disk.log.removeSubrange(index...)
          disk.log.append(entry)
          io.note("stores \(entry.text)")
        }
        io.send(.ack(count: min(disk.log.count, index + 1)), to: sender)
      case .ack(let count):
        // Send the next entry only when the count advances. Responding to duplicate acks would multiply
        // messages without bound (Sorcerer's Apprentice Syndrome, RFC 1123, 4.2.3.1).
        guard isLeader, count > confirmedCounts[sender.index] else { return }
        confirmedCounts[sender.index] = min(count, disk.log.count)
        acknowledgeCommittedWrites(&io)
        replicateNext(to: sender, &io)
      case .catchUp(let count):
        guard isLeader else { return }
        confirmedCounts[sender.index] = min(count, disk.log.count)
        replicateNext(to: sender, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { resend(&io) }

    private func serveRead(of key: String, call: CallID, _ io: inout Effects<Self>) {
      io.reply(value(of: key).map(Value.text) ?? .none, to: call)
    }

    private func value(of key: String) -> String? { disk.log.last { $0.key == key }?.value }

    private mutating func append(_ entry: Entry, call: CallID, _ io: inout Effects<Self>) {
      // Acknowledge a retried request, but don't append it again, which could overwrite later writes.
      let existingIndex = disk.log.lastIndex(ofCall: call.number)
      if existingIndex == nil {
        disk.log.append(entry)
        for peer in nodes where peer != id { replicateNext(to: peer, &io) }
        io.setTimer(.retry, after: settings.retryInterval)
      }
      if settings.ack == .atOnce {
        io.note("acknowledges \(entry.text) before replicating it")
        acknowledgedCount = disk.log.count
        io.reply(.none, to: call)
      } else {
        let index = existingIndex ?? disk.log.count - 1
        pendingWrites.append((call, index + 1))
        acknowledgeCommittedWrites(&io)
      }
    }

    private mutating func acknowledgeCommittedWrites(_ io: inout Effects<Self>) {
      let committedCount = committedCount
      for (call, logLength) in pendingWrites where logLength <= committedCount {
        io.reply(.none, to: call)
        acknowledgedCount = max(acknowledgedCount, logLength)
      }
      pendingWrites.removeAll { $0.logLength <= committedCount }
    }

    private func replicateNext(to peer: NodeID, _ io: inout Effects<Self>) {
      let index = confirmedCounts[peer.index]
      if index < disk.log.count { io.send(.replicate(index: index, entry: disk.log[index]), to: peer) }
    }

    /// Resends the next entry to each lagging follower, in case the entry or its ack was lost.
    private func resend(_ io: inout Effects<Self>) {
      let laggingPeers = nodes.filter { $0 != id && confirmedCounts[$0.index] < disk.log.count }
      for peer in laggingPeers { replicateNext(to: peer, &io) }
      if !laggingPeers.isEmpty { io.setTimer(.retry, after: settings.retryInterval) }
    }
  }
}

extension ReplicatedKV.Server.Message: RequestCarrying {
  var forwardedCall: CallID? { if case .forward(_, let call) = self { call } else { nil } }

  func isWork(for operation: Int) -> Bool {
    if case .replicate(_, let entry) = self { entry.callNumber == operation } else { false }
  }
}

extension ReplicatedKV.Server: RequestHolding {
  func shortfall(of operation: Int) -> Shortfall? {
    guard let write = pendingWrites.first(where: { $0.call.number == operation }) else { return nil }
    let followers = nodes.count { $0 != id && confirmedCounts[$0.index] >= write.logLength }
    return Shortfall(needed: majority, had: followers + 1)
  }
}
