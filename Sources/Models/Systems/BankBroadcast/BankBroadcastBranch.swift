import Engine

extension BankBroadcast {
  /// An update's ID, which is the same at every replica.
  struct Delivery: CallRecord {
    let loggedCall: Int?
  }

  /// A request on its way to all the replicas.
  struct Update: Hashable, Sendable, Inspectable {
    /// The number of the client's operation, which is unique.
    let id: Int
    let request: Request
    let origin: NodeID
    /// How many updates from each node come before this one.
    let dependencies: [Int]
    /// Its place in the total order, counting from 1, once the sequencer has assigned one.
    var position: Int?

    var fields: [Field] {
      [Field(name: "kind", value: .text(request.rawValue)), Field(name: "origin", value: .node(origin))]
        + (position.map { [Field(name: "position", value: .int($0))] } ?? [])
    }
  }

  /// One replica of the account.
  ///
  /// Each protocol adds one thing to the one before it. In `best_effort`, the sender resends an update until
  /// everyone has acknowledged it. In `reliable`, so does every node that receives it. `fifo` holds an update
  /// back until the sender's earlier ones have been delivered, and `causal` until everything that the sender
  /// had delivered has been, too. In `total`, the first node is a sequencer: it numbers the updates in causal
  /// order, and the others deliver by number. Nobody takes over if it crashes, since that takes consensus.
  struct Branch: Node {
    typealias Request = BankBroadcast.Request

    enum Message: NamedKinds {
      case update(Update)
      /// An update with its position.
      case order(Update)
      case ack(Update)
    }

    enum Timer: String, CaseIterable, NamedKinds { case resend }

    /// An update that a node has yet to acknowledge.
    struct Transfer: Equatable, Sendable {
      let update: Update
      let receiver: NodeID

      var message: Message { update.position == nil ? .update(update) : .order(update) }
    }

    /// All of a replica's state is durable, so it carries on where it left off after a restart.
    struct Disk: Inspectable, Sendable {
      /// How many updates from each node have been delivered.
      var deliveredCounts: [Int]
      var broadcastCount = 0
      var balance = 1_000
      /// The delivered updates, in order.
      var log: [Update] = []
      /// The same order, in a form that the invariant can compare without reading it all.
      var order: CallLog<Delivery> = []
      /// The updates that have been received, but can't be delivered yet.
      var heldBack: [Update] = []
      /// The IDs of the updates received so far, and whether each has come with its position.
      var received: [Int: Bool] = [:]
      var unacknowledged: [Transfer] = []

      var fields: [Field] {
        [
          Field(name: "balance", value: .int(balance)),
          Field(name: "log", value: .list(log.map { .text($0.request.rawValue) })),
          Field(name: "held back", value: .list(heldBack.map { .text($0.request.rawValue) })),
          Field(name: "unacknowledged", value: .int(unacknowledged.count)),
        ]
      }
    }

    let id: NodeID
    let others: [NodeID]
    var guarantee: Guarantee
    fileprivate(set) var disk: Disk

    var isSequencer: Bool { guarantee == .total && id == BankBroadcast.sequencer }

    mutating func start(_ io: inout Effects<Self>) { wake(.resend, &io) }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      for transfer in disk.unacknowledged { io.send(transfer.message, to: transfer.receiver) }
      if !disk.unacknowledged.isEmpty { io.setTimer(.resend, after: BankBroadcast.resendInterval) }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      io.reply(.none, to: call)
      guard disk.received[call.number] == nil else { return }
      var dependencies = disk.deliveredCounts
      dependencies[id.index] = disk.broadcastCount
      disk.broadcastCount += 1
      let update = Update(id: call.number, request: request, origin: id, dependencies: dependencies)
      // The sequencer's own updates go out as soon as it has numbered them.
      accept(update, forwardingTo: isSequencer ? [] : others, &io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .update(let update), .order(let update):
        io.send(.ack(update), to: sender)
        let author = update.position == nil ? update.origin : BankBroadcast.sequencer
        let relays = guarantee != .bestEffort && !isSequencer
        accept(update, forwardingTo: relays ? others.filter { $0 != sender && $0 != author } : [], &io)
      case .ack(let update):
        disk.unacknowledged.removeAll { $0 == Transfer(update: update, receiver: sender) }
        if disk.unacknowledged.isEmpty { io.cancel(.resend) }
      }
    }

    /// Forwards an update and delivers whatever it makes ready, unless it's a duplicate.
    private mutating func accept(_ update: Update, forwardingTo nodes: [NodeID], _ io: inout Effects<Self>) {
      if let hadPosition = disk.received[update.id], hadPosition || update.position == nil { return }
      disk.received[update.id] = update.position != nil
      send(update, to: nodes, &io)
      disk.heldBack.removeAll { $0.id == update.id }
      disk.heldBack.append(update)
      while let index = disk.heldBack.firstIndex(where: isReady) {
        deliver(disk.heldBack.remove(at: index), &io)
      }
    }

    private func isReady(_ update: Update) -> Bool {
      let origin = update.origin.index
      return switch guarantee {
      case .bestEffort, .reliable: true
      case .fifo: update.dependencies[origin] <= disk.deliveredCounts[origin]
      case .total where !isSequencer: update.position == disk.log.count + 1
      case .causal, .total: zip(update.dependencies, disk.deliveredCounts).allSatisfy { $0 <= $1 }
      }
    }

    private mutating func deliver(_ update: Update, _ io: inout Effects<Self>) {
      disk.log.append(update)
      disk.order.append(Delivery(loggedCall: update.id))
      disk.deliveredCounts[update.origin.index] += 1
      disk.balance = update.request.applied(to: disk.balance)
      io.report(BankBroadcastDecision.deliver(update, balance: disk.balance))
      guard isSequencer else { return }
      var numbered = update
      numbered.position = disk.log.count
      send(numbered, to: others, &io)
    }

    private mutating func send(_ update: Update, to nodes: [NodeID], _ io: inout Effects<Self>) {
      for node in nodes {
        if disk.unacknowledged.isEmpty { io.setTimer(.resend, after: BankBroadcast.resendInterval) }
        let transfer = Transfer(update: update, receiver: node)
        disk.unacknowledged.append(transfer)
        io.send(transfer.message, to: node)
      }
    }
  }
}
