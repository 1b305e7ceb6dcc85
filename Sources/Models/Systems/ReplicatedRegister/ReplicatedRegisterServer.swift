import Engine

extension ReplicatedRegister {
  /// One replica, which also coordinates the requests that clients send to it.
  ///
  /// With `mode majority`, a request has two phases. The replica first queries a majority for the value with
  /// the highest timestamp, and a write picks the next higher timestamp. The replica then stores the value on
  /// a majority and responds. A read also has this second phase, which is called the write-back. A replica
  /// that can't reach a majority never responds. With `write_back off`, reads skip the second phase. This is
  /// the classic bug: a later read can return an older value.
  ///
  /// With `mode local`, a replica responds from its own disk and replicates its writes afterward. The highest
  /// timestamp wins, so an acknowledged write can be lost.
  ///
  /// A timestamp is a counter, one higher than any that the writing replica has seen for the key, with the
  /// replica's ID as a tiebreaker. Both modes use the same timestamps, so the mode can change during a run.
  ///
  /// The messages and the disk are in `StampedValues.swift`.
  struct Server: Node, Keyed {
    typealias Request = KeyValueRequest
    typealias Message = ReplicaMessage
    enum Timer: String, CaseIterable, NamedKinds { case retry }
    typealias Disk = StampedDisk

    /// A client operation that is waiting for a majority, in either the query phase or the store phase.
    struct PendingOperation: Hashable, Sendable {
      let call: CallID
      let request: KeyValueRequest
      /// In the query phase, the newest version seen so far. In the store phase, the version being stored.
      var version: StampedValue
      var isStoring = false
      /// The replicas that have responded in this phase, including this one.
      var responders: [NodeID]

      mutating func addResponder(_ node: NodeID) {
        if !responders.contains(node) { responders.append(node) }
      }
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: ReplicatedRegister
    private(set) var disk: Disk
    private(set) var pending: [PendingOperation] = []
    /// The versions that each peer hasn't acknowledged yet, indexed by node.
    private var unacknowledgedVersions: [[StampedValue]]
    /// The last write to each key that this replica acknowledged after a majority had stored it.
    private(set) var acknowledgedWrites: [StampedValue] = []
    private var isRetryScheduled = false
    /// The quorums of the operations that completed here most recently. Only the diagram uses them.
    private var completedQuorums = LatestQuorums()

    init(id: NodeID, nodes: [NodeID], settings: ReplicatedRegister, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      unacknowledgedVersions = nodes.map { $0 == id ? [] : disk.values }
    }

    private var peers: [NodeID] { nodes.filter { $0 != id } }
    var majority: Int { nodes.count / 2 + 1 }

    mutating func start(_ io: inout Effects<Self>) { retransmit(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      // Drop a duplicate write.
      if request.effect == .write, !disk.registerRequest(call.number) { return }
      if settings.mode == .local {
        serveLocally(request, call, &io)
        return
      }
      guard let key = request.key, !pending.contains(where: { $0.call.number == call.number }) else { return }
      pending.append(
        PendingOperation(call: call, request: request, version: disk.value(of: key), responders: [id]))
      io.broadcast(.query(key: key, op: call.number), to: peers)
      advanceOperations(&io)
      scheduleRetry(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .query(let key, let callNumber):
        io.send(.response(disk.value(of: key), op: callNumber), to: sender)
      case .response(let version, let callNumber):
        for index in pending.indices
        where pending[index].call.number == callNumber && !pending[index].isStoring {
          if pending[index].version.stamp < version.stamp { pending[index].version = version }
          pending[index].addResponder(sender)
        }
        advanceOperations(&io)
      case .store(let version):
        storeLocally(version, &io)
        io.send(.stored(version), to: sender)
      case .stored(let version):
        unacknowledgedVersions[sender.index].remove(confirmed: version)
        for index in pending.indices
        where pending[index].isStoring && pending[index].version.key == version.key {
          if pending[index].version.stamp <= version.stamp { pending[index].addResponder(sender) }
        }
        advanceOperations(&io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isRetryScheduled = false
      if settings.mode == .local { completePendingLocally(&io) }
      retransmit(&io)
    }

    // MARK: Majority mode

    /// Moves every operation that has reached a majority to the next phase, or completes it.
    private mutating func advanceOperations(_ io: inout Effects<Self>) {
      // Copied so that the `removeAll` closure doesn't read `self` while `pending` is being modified.
      let majority = majority
      for index in pending.indices
      where !pending[index].isStoring && pending[index].responders.count >= majority {
        startStorePhase(index, &io)
      }
      let completed = pending.filter { $0.isStoring && $0.responders.count >= majority }
      if completed.isEmpty { return }
      pending.removeAll { $0.isStoring && $0.responders.count >= majority }
      for operation in completed {
        completedQuorums.record(progress(of: operation, isComplete: true))
        if operation.request.effect == .write { acknowledgedWrites.merge(operation.version) }
        reply(operation.request, operation.version, operation.call, &io)
      }
    }

    private mutating func startStorePhase(_ index: Int, _ io: inout Effects<Self>) {
      let operation = pending[index]
      var version = operation.version
      if case .write(let key, let value) = operation.request {
        version = nextVersion(key, value, operation.call, after: version)
      }
      pending[index].version = version
      pending[index].isStoring = true
      // A key that was never written needs no write-back. Returning early keeps the query phase's majority in
      // `responders`, so the operation completes immediately.
      let isUnwritten = version.stamp.number == 0
      let skipsWriteBack = operation.request.effect == .read && !settings.writesBack
      if operation.request.effect == .read, !isUnwritten {
        io.report(
          ReplicatedRegisterDecision.read(
            version, from: operation.responders, writesBack: !skipsWriteBack, operation.call))
      }
      if isUnwritten || skipsWriteBack { return }
      pending[index].responders = [id]
      replicate(version, &io)
    }

    // MARK: Local mode

    private mutating func serveLocally(
      _ request: KeyValueRequest, _ call: CallID, _ io: inout Effects<Self>
    ) {
      switch request {
      case .read(let key):
        io.report(ReplicatedRegisterDecision.readLocally(at: id, call))
        reply(request, disk.value(of: key), call, &io)
      case .write(let key, let value):
        let version = nextVersion(key, value, call, after: disk.value(of: key))
        replicate(version, &io)
        reply(request, version, call, &io)
      }
    }

    /// Completes the operations that were pending when the mode switched to `local`.
    private mutating func completePendingLocally(_ io: inout Effects<Self>) {
      let operations = pending
      pending = []
      for operation in operations {
        if operation.isStoring {
          reply(operation.request, operation.version, operation.call, &io)
        } else {
          serveLocally(operation.request, operation.call, &io)
        }
      }
    }

    // MARK: Both modes

    /// Returns a version newer than both `last` and this replica's own, so that no timestamp is used twice.
    private func nextVersion(
      _ key: String, _ value: String, _ call: CallID, after last: StampedValue
    ) -> StampedValue {
      let number = max(last.stamp.number, disk.value(of: key).stamp.number) + 1
      return StampedValue(
        key: key, value: value, stamp: Stamp(number: number, node: id), callNumber: call.number)
    }

    private func reply(
      _ request: KeyValueRequest, _ version: StampedValue, _ call: CallID, _ io: inout Effects<Self>
    ) {
      let output = request.effect == .read ? version.value.map(Value.text) : nil
      io.reply(output ?? .none, to: call)
    }

    private mutating func storeLocally(_ version: StampedValue, _ io: inout Effects<Self>) {
      let previous = disk.value(of: version.key)
      guard disk.merge(version) else { return }
      io.report(ReplicatedRegisterDecision.store(version, replacing: previous, settings.mode))
    }

    private mutating func replicate(_ version: StampedValue, _ io: inout Effects<Self>) {
      storeLocally(version, &io)
      for peer in peers {
        unacknowledgedVersions[peer.index].merge(version)
        io.send(.store(version), to: peer)
      }
      scheduleRetry(&io)
    }

    /// Resends the unanswered queries and unacknowledged versions, in case the network lost a message.
    private mutating func retransmit(_ io: inout Effects<Self>) {
      for operation in pending where !operation.isStoring {
        let unresponsiveNodes = peers.filter { !operation.responders.contains($0) }
        io.broadcast(.query(key: operation.version.key, op: operation.call.number), to: unresponsiveNodes)
      }
      for peer in peers {
        for version in unacknowledgedVersions[peer.index] { io.send(.store(version), to: peer) }
      }
      scheduleRetry(&io)
    }

    private mutating func scheduleRetry(_ io: inout Effects<Self>) {
      guard !isRetryScheduled, !pending.isEmpty || unacknowledgedVersions.contains(where: { !$0.isEmpty })
      else {
        return
      }
      isRetryScheduled = true
      io.setTimer(.retry, after: settings.retryInterval)
    }

    // MARK: For the checkers and the picture

    var stateKey: [AnyHashable] {
      [disk, pending, unacknowledgedVersions, acknowledgedWrites, isRetryScheduled]
    }

    func isWorking(on request: Operation) -> Bool { pending.contains { $0.call.number == request.number } }

    /// Who has answered the latest read and write that this replica coordinated.
    var quorums: LatestQuorums {
      pending.reduce(into: completedQuorums) { $0.record(progress(of: $1, isComplete: false)) }
    }

    private func progress(of operation: PendingOperation, isComplete: Bool) -> QuorumProgress {
      QuorumProgress(
        callNumber: operation.call.number, isWrite: operation.request.effect == .write, coordinator: id,
        members: operation.responders, isComplete: isComplete)
    }
  }
}

extension ReplicatedRegister.Server: RequestHolding {
  func shortfall(of operation: Int) -> Shortfall? {
    guard let request = pending.first(where: { $0.call.number == operation }) else { return nil }
    return Shortfall(needed: majority, had: request.responders.count)
  }
}
