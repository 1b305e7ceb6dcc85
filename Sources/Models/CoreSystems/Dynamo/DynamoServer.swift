import Engine

extension Dynamo {
  /// A node on the ring. It stores carts and coordinates the requests that clients send to it. A cart's
  /// "homes" are the N nodes that normally store it.
  ///
  /// Every request starts by reading from R nodes, and a write then stores a new version on W. Nodes that
  /// stand in for unreachable homes count toward both quorums, so a read can miss a write even if R + W > N.
  /// The missed version isn't overwritten, because only a version that descends from it can replace it.
  struct Server: Node {
    typealias Request = Dynamo.Request

    enum Message: NamedKinds {
      /// `op` is the call number that identifies the client's request.
      case get(key: String, op: Int)
      case getReply([Version], op: Int)
      /// `home` is the replica that the receiver is substituting for, or nil if the receiver is itself a
      /// home.
      case put(key: String, [Version], home: NodeID?)
      /// Acknowledges a `put`, and lists all the writes to the cart that the sender now knows about.
      /// `home` is the replica that the sender is substituting for, or nil if the sender is itself a home.
      case stored(key: String, CausalContext, home: NodeID?)
    }

    enum Timer: Hashable, NamedKinds {
      /// Fires when the operation with this call number has waited too long for responses.
      case timeout(Int)
      case retry
    }

    /// A cart's current versions. If there are several, they're concurrent siblings.
    struct Cart: Equatable, Sendable {
      let key: String
      let versions: [Version]
    }

    /// A cart that still has to be delivered to one of its homes, by hinted handoff or ordinary replication.
    struct Handoff: Equatable, Sendable {
      let key: String
      let home: NodeID
      /// True if this node is substituting for the home, and false if it coordinated the write.
      let isHint: Bool
    }

    /// A node's durable state.
    struct Disk: Sendable, Inspectable {
      fileprivate(set) var epoch = DiskEpoch.original
      fileprivate(set) var carts: [Cart] = []
      fileprivate(set) var handoffs: [Handoff] = []
      /// The writes that this node coordinated, used to assign sequence numbers and to drop duplicate
      /// requests.
      fileprivate(set) var coordinatedWrites = CallLog<Version>()
      func versions(of key: String) -> [Version] { carts.first { $0.key == key }?.versions ?? [] }

      var fields: [Field] {
        carts.map { Field(name: $0.key, value: .list($0.versions.map { .text($0.description) })) }
          + handoffs.filter(\.isHint).map {
            Field(name: "hint", value: .list([.text($0.key), .node($0.home)]))
          }
      }
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: Dynamo
    private(set) var disk: Disk
    let ring: HashRing
    private var pending: [PendingOperation] = []
    /// The reads that have been answered, and until when a late reply to each still leads to read repair.
    private var answeredReads: [(read: PendingOperation, deadline: Instant)] = []
    private var isRetryScheduled = false
    /// Whether this process booted after losing its disk.
    private let isWiped: Bool

    init(id: NodeID, nodes: [NodeID], settings: Dynamo, disk: Disk, isWiped: Bool = false) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      self.isWiped = isWiped
      ring = Dynamo.ring(of: nodes)
    }

    /// Returns the cart's home replicas: the first N nodes that follow its key on the ring.
    func homes(of key: String) -> [NodeID] { ring.nodes(after: key, limit: settings.n) }

    mutating func start(_ io: inout Effects<Self>) {
      // A wiped node numbers its writes from 1 again. Without a new epoch, they'd look already superseded.
      if isWiped { disk.epoch = io.beginDiskEpoch() }
      sendHandoffs(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard !pending.contains(where: { $0.call.number == call.number }) else { return }
      guard !disk.coordinatedWrites.contains(call: call.number) else { return }
      pending.append(PendingOperation(call: call, request: request))
      contactHomes(pending.count - 1, &io)
      advanceOperations(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .get(let key, let callNumber):
        io.send(.getReply(disk.versions(of: key), op: callNumber), to: sender)
      case .getReply(let versions, let callNumber):
        guard let index = pending.firstIndex(where: { $0.call.number == callNumber && !$0.isWriting }) else {
          handleLateReply(versions, from: sender, to: callNumber, &io)
          return
        }
        pending[index].recordRead(versions, from: sender)
      case .put(let key, let versions, let home):
        store(versions, of: key, &io)
        if let home { addHandoff(Handoff(key: key, home: home, isHint: true), &io) }
        io.send(.stored(key: key, causalHistory(of: key), home: home), to: sender)
      case .stored(let key, let history, let home):
        let hint = Handoff(key: key, home: sender, isHint: true)
        let hadHint = disk.handoffs.contains(hint)
        handleStored(key, history, home: home ?? sender, by: sender)
        if hadHint, !disk.handoffs.contains(hint) {
          io.report(DynamoDecision.handOff(to: sender))
        }
      }
      advanceOperations(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .retry: sendHandoffs(&io)
      case .timeout(let callNumber):
        guard let index = pending.firstIndex(where: { $0.call.number == callNumber }) else { return }
        contactSubstitutes(index, &io)
      }
    }

    // MARK: Coordinating requests

    /// A client operation in progress. It waits for R nodes to return their versions, and then, if it's a
    /// write, for W nodes to store the new one. With hinted handoff, it then goes on until N have.
    fileprivate struct PendingOperation: Sendable {
      let call: CallID
      let request: Request
      /// In the read phase, the versions read so far. In the write phase, the new version.
      var versions: [Version] = []
      var isWriting = false
      var isAcknowledged = false
      /// The nodes contacted in this phase, each with the home that it substitutes for, if any.
      var contacts: [(node: NodeID, home: NodeID?)] = []
      /// The nodes that have responded in this phase, each with the versions it returned.
      var responses: [(node: NodeID, versions: [Version])] = []
      func hasResponse(from node: NodeID) -> Bool { responses.contains { $0.node == node } }

      /// Returns whether a home, or any of its substitutes, has responded in this phase.
      func covers(_ home: NodeID) -> Bool {
        contacts.contains { ($0.home ?? $0.node) == home && hasResponse(from: $0.node) }
      }

      mutating func recordRead(_ versions: [Version], from node: NodeID) {
        guard !hasResponse(from: node) else { return }
        responses.append((node, versions))
        self.versions = (self.versions + versions).withoutSuperseded
      }
    }

    /// Starts the read or write phase of the pending operation at `index` by contacting the cart's homes.
    private mutating func contactHomes(_ index: Int, _ io: inout Effects<Self>) {
      pending[index].contacts = []
      pending[index].responses = []
      for home in homes(of: pending[index].request.cart) { contact(home, substitutingFor: nil, index, &io) }
      io.setTimer(.timeout(pending[index].call.number), after: settings.timeout)
    }

    /// Asks `node` to read or store the cart for the pending operation at `index`. If `node` is this node, it
    /// counts as having responded immediately.
    private mutating func contact(
      _ node: NodeID, substitutingFor home: NodeID?, _ index: Int, _ io: inout Effects<Self>
    ) {
      let operation = pending[index]
      let key = operation.request.cart
      pending[index].contacts.append((node, home))
      switch (operation.isWriting, node == id) {
      case (false, true): pending[index].recordRead(disk.versions(of: key), from: id)
      case (false, false): io.send(.get(key: key, op: operation.call.number), to: node)
      case (true, true):
        store(operation.versions, of: key, &io)
        if let home { addHandoff(Handoff(key: key, home: home, isHint: true), &io) }
        pending[index].responses.append((id, []))
      case (true, false): io.send(.put(key: key, operation.versions, home: home), to: node)
      }
    }

    /// Contacts a substitute for each home that hasn't responded. The substitute is the next node on the ring
    /// that the operation hasn't contacted yet. If there's no such node, or `settings.usesHandoff` is false,
    /// an operation that still lacks its quorum asks the home again.
    private mutating func contactSubstitutes(_ index: Int, _ io: inout Effects<Self>) {
      let callNumber = pending[index].call.number
      let key = pending[index].request.cart
      var isOutOfSubstitutes = false
      var hasNewContact = false
      for home in homes(of: key) where !pending[index].covers(home) {
        let contactedNodes = pending[index].contacts.map(\.node)
        if settings.usesHandoff,
          let next = ring.nodes(after: key).first(where: { !contactedNodes.contains($0) })
        {
          contact(next, substitutingFor: home, index, &io)
          hasNewContact = true
        } else {
          isOutOfSubstitutes = true
          askAgain(home, for: pending[index], &io)
        }
      }
      if pending[index].isAcknowledged, !hasNewContact { return finish(index, &io) }
      io.setTimer(.timeout(callNumber), after: isOutOfSubstitutes ? settings.retryInterval : settings.timeout)
      advanceOperations(&io)
    }

    private func askAgain(_ home: NodeID, for operation: PendingOperation, _ io: inout Effects<Self>) {
      let key = operation.request.cart
      guard operation.isWriting else { return io.send(.get(key: key, op: operation.call.number), to: home) }
      // A handoff is resent on its own timer.
      if operation.isAcknowledged || disk.handoffs.contains(where: { $0.key == key && $0.home == home }) {
        return
      }
      io.send(.put(key: key, operation.versions, home: nil), to: home)
    }

    /// Moves every operation that has reached its quorum to the next phase, or completes it.
    private mutating func advanceOperations(_ io: inout Effects<Self>) {
      while let index = pending.firstIndex(where: { !$0.isWriting && $0.responses.count >= settings.r }) {
        var operation = pending[index]
        // Picking one sibling would lose the items that were added only to the others.
        let items = Set(operation.versions.flatMap(\.items))
        if operation.versions.count > 1 {
          io.report(DynamoDecision.merge(siblingCount: operation.versions.count, into: items))
        }
        readRepair(&operation, &io)
        if case .read = operation.request {
          io.reply(.list(items.sorted().map(Value.text)), to: operation.call)
          let now = io.monotonic
          answeredReads.removeAll { $0.deadline < now }
          answeredReads.append((operation, now + settings.timeout))
          finish(index, &io)
        } else {
          write(operation.request.applied(to: items), index, &io)
        }
      }
      for index in pending.indices where pending[index].isWriting && !pending[index].isAcknowledged {
        guard pending[index].responses.count >= settings.w else { continue }
        io.reply(.none, to: pending[index].call)
        pending[index].isAcknowledged = true
      }
      while let index = pending.firstIndex(where: isFinished) { finish(index, &io) }
    }

    private func isFinished(_ write: PendingOperation) -> Bool {
      write.isAcknowledged
        && (!settings.usesHandoff || homes(of: write.request.cart).allSatisfy(write.covers))
    }

    private mutating func finish(_ index: Int, _ io: inout Effects<Self>) {
      io.cancel(.timeout(pending[index].call.number))
      pending.remove(at: index)
    }

    /// Creates a version that contains `items`, and starts the write phase of the operation at `index`.
    private mutating func write(_ items: [String], _ index: Int, _ io: inout Effects<Self>) {
      let operation = pending[index]
      let key = operation.request.cart
      // The context covers only what was read. If it covered more, this version could supersede one whose
      // items it doesn't have.
      var context = CausalContext(nodeCount: nodes.count)
      let parents = settings.sendsContext ? operation.versions : []
      for parent in parents { context.formUnion(parent.clock.causalHistory) }
      // The context can be ahead if this node has lost an unsynced write. Reusing a number would make the
      // new version look superseded.
      let lastNumber = disk.coordinatedWrites.last { $0.key == key }?.clock.dot.number ?? 0
      let number = max(lastNumber, context.maxNumber(of: id, in: disk.epoch)) + 1
      let version = Version(
        key: key, items: items,
        clock: DottedVersionVector(dot: Dot(node: id, epoch: disk.epoch, number: number), context: context),
        callNumber: operation.call.number,
        lineage: Lineage(callNumber: operation.call.number, parents: parents.map(\.lineage)),
        omitsContext: !settings.sendsContext)
      disk.coordinatedWrites.append(version)
      if settings.usesHandoff {
        store([version], of: key, &io)
        for home in homes(of: key) where home != id {
          addHandoff(Handoff(key: key, home: home, isHint: false), &io)
        }
      }
      pending[index].versions = [version]
      pending[index].isWriting = true
      contactHomes(index, &io)
    }

    // MARK: Read repair

    /// Handles a reply that came after the quorum's. Either its sender or the quorum may be out of date.
    private mutating func handleLateReply(
      _ versions: [Version], from node: NodeID, to callNumber: Int, _ io: inout Effects<Self>
    ) {
      guard settings.repairsLateReplies,
        let index = answeredReads.lastIndex(where: { $0.read.call.number == callNumber }),
        io.monotonic <= answeredReads[index].deadline
      else { return }
      var read = answeredReads[index].read
      read.recordRead(versions, from: node)
      readRepair(&read, &io)
      answeredReads[index].read = read
    }

    /// Sends the newest versions that the operation read to every home that returned different versions, and
    /// updates its response, so that it isn't sent the same ones again.
    private mutating func readRepair(_ operation: inout PendingOperation, _ io: inout Effects<Self>) {
      let key = operation.request.cart
      let homes = homes(of: key)
      for (index, (node, versions)) in operation.responses.enumerated()
      where homes.contains(node) && versions != operation.versions {
        operation.responses[index].versions = operation.versions
        if node == id {
          store(operation.versions, of: key, &io)
        } else {
          io.send(.put(key: key, operation.versions, home: nil), to: node)
        }
      }
    }

    // MARK: Storing carts

    private func causalHistory(of key: String) -> CausalContext {
      disk.versions(of: key).reduce(into: CausalContext(nodeCount: nodes.count)) {
        $0.formUnion($1.clock.causalHistory)
      }
    }

    private mutating func store(_ versions: [Version], of key: String, _ io: inout Effects<Self>) {
      let old = disk.versions(of: key)
      // Merge instead of overwriting, or a late handoff could erase a newer or concurrent version.
      let new = (old + versions).withoutSuperseded
      guard new != old else { return }
      disk.carts.removeAll { $0.key == key }
      disk.carts.append(Cart(key: key, versions: new))
      disk.carts.sort { $0.key < $1.key }
      if new.count > 1, new.count > old.count {
        io.report(DynamoDecision.keepSiblings(new))
      }
    }

    // MARK: Handoff

    private mutating func addHandoff(_ handoff: Handoff, _ io: inout Effects<Self>) {
      let isNew = !disk.handoffs.contains(handoff)
      if isNew { disk.handoffs.append(handoff) }
      if handoff.isHint { io.report(DynamoDecision.storeHint(handoff, isNew: isNew)) }
      scheduleRetry(&io)
    }

    private mutating func sendHandoffs(_ io: inout Effects<Self>) {
      isRetryScheduled = false
      for handoff in disk.handoffs {
        io.send(.put(key: handoff.key, disk.versions(of: handoff.key), home: nil), to: handoff.home)
      }
      scheduleRetry(&io)
    }

    private mutating func scheduleRetry(_ io: inout Effects<Self>) {
      guard !isRetryScheduled, !disk.handoffs.isEmpty else { return }
      isRetryScheduled = true
      io.setTimer(.retry, after: settings.retryInterval)
    }

    /// Handles a `stored` message from a home or its substitute. Counts it toward the quorums of pending
    /// writes, and clears the handoffs that are now complete. If this node isn't one of the cart's homes, it
    /// deletes its copy once there's nothing left to hand off.
    private mutating func handleStored(
      _ key: String, _ history: CausalContext, home: NodeID, by sender: NodeID
    ) {
      for index in pending.indices where pending[index].isWriting && pending[index].request.cart == key {
        // A delayed acknowledgment of an earlier write mustn't count as a copy of this one.
        if !pending[index].hasResponse(from: sender), history.contains(pending[index].versions[0].clock.dot) {
          pending[index].responses.append((sender, []))
        }
      }
      // Keep the handoff until the sender has every version here, since this may be the last copy of one.
      guard disk.versions(of: key).allSatisfy({ history.contains($0.clock.dot) }) else { return }
      disk.handoffs.removeAll { $0.key == key && $0.home == home && (!$0.isHint || home == sender) }
      let isNeeded = homes(of: key).contains(id) || disk.handoffs.contains { $0.key == key }
      if !isNeeded { disk.carts.removeAll { $0.key == key } }
    }

    // MARK: For the picture

    /// The oldest request that this node is coordinating, and how close it is to a quorum.
    var oldestQuorum: (call: CallID, responses: Int, needed: Int)? {
      pending.first { !$0.isAcknowledged }.map {
        ($0.call, $0.responses.count, $0.isWriting ? settings.w : settings.r)
      }
    }
  }
}

extension Dynamo.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    switch self {
    case .get(_, let number): number == operation
    case .put(_, let versions, _): versions.contains { $0.callNumber == operation }
    case .getReply, .stored: false
    }
  }
}

extension Dynamo.Server: RequestHolding {
  func shortfall(of operation: Int) -> Shortfall? {
    guard let request = pending.first(where: { $0.call.number == operation }) else { return nil }
    return Shortfall(needed: request.isWriting ? settings.w : settings.r, had: request.responses.count)
  }
}
