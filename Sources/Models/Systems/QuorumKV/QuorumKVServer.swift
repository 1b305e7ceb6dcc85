import Engine

extension QuorumKV {
  /// A replica or remote copy, which also coordinates the requests that clients send to it.
  ///
  /// It sends a write to every node, and keeps resending until they all have it. W and R only determine how
  /// many responses the client has to wait for.
  ///
  /// The first `n` nodes are the replicas. Any additional node is a remote copy that receives every write but
  /// never counts toward a quorum, like a DynamoDB global table in another region. Any node can coordinate a
  /// request. The coordinator timestamps a write with its own clock, and the highest timestamp wins. If that
  /// clock is behind, the write can lose to an earlier one and still be acknowledged.
  ///
  /// Reads don't write back, so while a write is in progress, one read may return the new value and a later
  /// read the old one.
  ///
  /// This is Gifford's weighted voting with one vote per replica. The names N, R and W are Dynamo's (§4.5).
  struct Server: Node {
    typealias Request = KeyValueRequest
    typealias Message = ReplicaMessage
    enum Timer: String, CaseIterable, NamedKinds { case retry }

    /// A client request that is waiting for its quorum.
    struct PendingRequest: Sendable {
      let call: CallID
      let effect: Operation.Effect
      /// The value being written, or the newest value that a read has seen so far.
      var value: StampedValue
      /// The nodes that have stored the write or responded to the read.
      var responders: [NodeID] = []
      /// The message in which each of the other `responders` answered.
      private(set) var receipts: [NodeID: Receipt] = [:]

      mutating func addResponder(_ node: NodeID, receipt: Receipt? = nil) {
        // Resending produces duplicate responses, which mustn't let one replica pass for a quorum.
        guard !responders.contains(node) else { return }
        responders.append(node)
        receipts[node] = receipt
      }
    }

    struct AcknowledgedWrite: Equatable, Sendable {
      let value: StampedValue
      let responders: [NodeID]
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: QuorumKV { didSet { changed = Set(pending.indices) } }
    private(set) var disk: StampedDisk
    private(set) var pending: [PendingRequest] = []
    /// The indices of the pending requests that may have just reached their quorums.
    private var changed: Set<Int> = []
    /// The values that each peer hasn't acknowledged yet, indexed by node.
    private var unacknowledgedValues: [[StampedValue]]
    /// The last write to each key that this node acknowledged to a client.
    private(set) var acknowledgedWrites: [AcknowledgedWrite] = []
    private var isRetryScheduled = false
    /// The last timestamp that this node gave to a write, so that it doesn't use the same one twice.
    private var lastTimestamp: Int
    /// The quorums of the requests that completed here most recently. Only the diagram uses them.
    private var completedQuorums = LatestQuorums()

    init(id: NodeID, nodes: [NodeID], settings: QuorumKV, disk: StampedDisk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      unacknowledgedValues = nodes.map { $0 == id ? [] : disk.values }
      lastTimestamp = disk.values.filter { $0.stamp.node == id }.map(\.stamp.number).max() ?? 0
    }

    private var peers: [NodeID] { nodes.filter { $0 != id } }
    var replicas: ArraySlice<NodeID> { nodes.prefix(settings.n) }
    var leader: NodeID { nodes[0] }

    mutating func start(_ io: inout Effects<Self>) { retransmit(&io) }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isRetryScheduled = false
      replyToCompletedRequests(&io)  // the settings may have changed
      retransmit(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .write(let key, let value):
        // A duplicate would get a fresh timestamp, and could overwrite a write that came after the original.
        guard disk.registerRequest(call.number) else { return }
        lastTimestamp = max(Int(io.clock.microseconds), lastTimestamp + 1)
        let stampedValue = StampedValue(
          key: key, value: value, stamp: Stamp(number: lastTimestamp, node: id), callNumber: call.number)
        pending.append(PendingRequest(call: call, effect: .write, value: stampedValue, responders: [id]))
        if disk.value(of: key).stamp > stampedValue.stamp {
          io.report(QuorumKVDecision.stampAsOlder(stampedValue, than: disk.value(of: key)))
        }
        storeLocally(stampedValue, &io)
        for peer in peers {
          unacknowledgedValues[peer.index].merge(stampedValue)
          io.send(.store(stampedValue), to: peer)
        }
      case .read(let key):
        guard !pending.contains(where: { $0.call.number == call.number }) else { return }
        pending.append(PendingRequest(call: call, effect: .read, value: StampedValue(key: key)))
        if readTargets.contains(id) { recordRead(disk.value(of: key), for: call.number, from: id) }
        if !hasQuorum(pending[pending.count - 1]) {
          io.broadcast(.query(key: key, op: call.number), to: readTargets.filter { $0 != id })
        }
      }
      changed.insert(pending.count - 1)
      replyToCompletedRequests(&io)
      scheduleRetry(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .query(let key, let callNumber):
        io.send(.response(disk.value(of: key), op: callNumber), to: sender)
      case .response(let value, let callNumber):
        recordRead(value, for: callNumber, from: sender, receipt: io.receipt)
      case .store(let value):
        storeLocally(value, &io)
        io.send(.stored(value), to: sender)
      case .stored(let value):
        unacknowledgedValues[sender.index].remove(confirmed: value)
        recordWrite(value, storedBy: sender, receipt: io.receipt)
      }
      replyToCompletedRequests(&io)
    }

    // MARK: Quorums

    /// The nodes whose values a read may return.
    private var readTargets: [NodeID] {
      switch settings.readMode {
      case .quorum: Array(replicas)
      case .leader: [leader]
      case .any: [id]
      }
    }

    private func hasQuorum(_ request: PendingRequest) -> Bool {
      let hasEnoughVotes = votes(for: request) >= quorumSize(for: request)
      if request.effect == .write {
        // A read from the leader would miss a write that only the other replicas had acknowledged.
        let satisfiesLeader = settings.readMode == .quorum || request.responders.contains(leader)
        return satisfiesLeader && hasEnoughVotes
      }
      if settings.readMode == .quorum { return hasEnoughVotes }
      return readTargets.allSatisfy(request.responders.contains)
    }

    /// Only the N replicas count. Quorums drawn from more nodes could miss each other even if R + W > N.
    private func votes(for request: PendingRequest) -> Int {
      request.responders.count { $0.index < settings.n }
    }

    private func quorumSize(for request: PendingRequest) -> Int {
      min(request.effect == .write ? settings.w : settings.r, settings.n, nodes.count)
    }

    private mutating func replyToCompletedRequests(_ io: inout Effects<Self>) {
      let completed = changed.sorted().map { pending[$0] }.filter(hasQuorum)
      changed = []
      if completed.isEmpty { return }
      pending.removeAll { request in completed.contains { $0.call == request.call } }
      for request in completed {
        let quorum = progress(of: request, isComplete: true)
        completedQuorums.record(quorum)
        if request.effect == .write {
          acknowledgedWrites.removeAll { $0.value.key == request.value.key }
          acknowledgedWrites.append(AcknowledgedWrite(value: request.value, responders: request.responders))
        } else {
          io.report(QuorumKVDecision.answer(request.call, from: request.responders, at: id))
        }
        let output = request.effect == .read ? request.value.value.map(Value.text) : nil
        io.reply(
          output ?? .none, to: request.call, counting: quorum.members.compactMap { request.receipts[$0] })
      }
    }

    private mutating func recordRead(
      _ value: StampedValue, for callNumber: Int, from node: NodeID, receipt: Receipt? = nil
    ) {
      for index in pending.indices
      where pending[index].call.number == callNumber && pending[index].effect == .read {
        // The quorums may share just one replica, so the newest value wins even if it's outnumbered.
        if pending[index].value.stamp < value.stamp { pending[index].value = value }
        pending[index].addResponder(node, receipt: receipt)
        changed.insert(index)
      }
    }

    /// Storing a value confirms the earlier writes to its key too.
    private mutating func recordWrite(_ value: StampedValue, storedBy node: NodeID, receipt: Receipt?) {
      for index in pending.indices.reversed() {
        let write: StampedValue = pending[index].value
        guard pending[index].effect == .write, write.key == value.key, write.stamp <= value.stamp else {
          continue
        }
        if pending[index].responders.contains(node) { break }
        pending[index].addResponder(node, receipt: receipt)
        changed.insert(index)
      }
    }

    // MARK: Replication

    private mutating func storeLocally(_ value: StampedValue, _ io: inout Effects<Self>) {
      let previous = disk.value(of: value.key)
      // Only a higher timestamp replaces a value, or a delayed message could undo an acknowledged write.
      guard disk.merge(value) else { return }
      io.note("stores \(value)\(previous.value == nil ? "" : ", replacing the older \(previous)")")
    }

    /// Resends the unanswered queries and unacknowledged values, in case the network lost a message.
    private mutating func retransmit(_ io: inout Effects<Self>) {
      for request in pending where request.effect == .read {
        let unresponsiveNodes = readTargets.filter { $0 != id && !request.responders.contains($0) }
        io.broadcast(.query(key: request.value.key, op: request.call.number), to: unresponsiveNodes)
      }
      for peer in peers {
        for value in unacknowledgedValues[peer.index] { io.send(.store(value), to: peer) }
      }
      scheduleRetry(&io)
    }

    private mutating func scheduleRetry(_ io: inout Effects<Self>) {
      guard !isRetryScheduled, !pending.isEmpty || unacknowledgedValues.contains(where: { !$0.isEmpty })
      else {
        return
      }
      isRetryScheduled = true
      io.setTimer(.retry, after: settings.retryInterval)
    }

    // MARK: For the story and the picture

    /// Who has answered the latest read and write that this node coordinated.
    var quorums: LatestQuorums {
      pending.reduce(into: completedQuorums) { $0.record(progress(of: $1, isComplete: false)) }
    }

    private func progress(of request: PendingRequest, isComplete: Bool) -> QuorumProgress {
      let voters = request.effect == .write ? Array(replicas) : readTargets
      return QuorumProgress(
        callNumber: request.call.number, isWrite: request.effect == .write, coordinator: id,
        members: request.responders.filter(voters.contains), isComplete: isComplete)
    }

    /// Returns a recent request that would lack its quorum even if every node that can answer it did.
    func blockedRequest(canAnswer: (NodeID, PendingRequest) -> Bool) -> PendingRequest? {
      pending.suffix(4).first { request in
        var best = request
        for node in replicas where canAnswer(node, request) { best.addResponder(node) }
        return !hasQuorum(best)
      }
    }
  }
}

extension QuorumKV.Server: RequestHolding {
  func shortfall(of operation: Int) -> Shortfall? {
    guard let request = pending.first(where: { $0.call.number == operation }),
      request.effect == .write || settings.readMode == .quorum
    else { return nil }
    return Shortfall(needed: quorumSize(for: request), had: votes(for: request), among: Array(replicas))
  }
}
