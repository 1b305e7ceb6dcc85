import Engine

extension CRDT {
  /// One replica.
  ///
  /// Each replica responds to its clients immediately and sends its state to the others every second. The
  /// receivers merge that state into their own, so delayed, duplicated and lost messages do no harm.
  ///
  /// The data types are in `ConvergentTypes.swift`.
  struct Server: Node {
    typealias Request = CRDT.Request

    enum Message: NamedKinds {
      case update(Update)
    }

    /// The state that a replica sends to its peers. With `type counter`, it contains only the new likes.
    struct Update: Sendable, CustomStringConvertible {
      let type: DataType
      let generation: Int
      let counter: State
      let set: State

      var description: String {
        if case .counter(let count) = counter { return "+\(count)" }
        return (type.isSet ? set : counter).details.description
      }
    }

    enum Timer: String, CaseIterable, NamedKinds { case send }

    /// A replica's durable state. The inspector displays these property names.
    struct Disk: Sendable {
      let type: DataType
      let generation: Int
      fileprivate(set) var counter: State
      fileprivate(set) var set: State
      /// With `type counter`, the likes that haven't been sent to the other replicas yet.
      fileprivate(set) var unsent = 0
      /// The call numbers of the requests applied here, so that a duplicate isn't applied again.
      fileprivate(set) var taken = CallSet()
      /// Unlike the data, this outlasts a change of type.
      var refusals = RefusalLog()
      // The net likes, additions and removals that clients requested at this replica. Only the invariants and
      // metrics use these, never the protocol.
      fileprivate(set) var likes = 0
      fileprivate(set) var added: [ORSet.Addition] = []
      fileprivate(set) var removed: [ORSet.Tag] = []

      fileprivate init(type: DataType, generation: Int, replicas: Int) {
        self.type = type
        self.generation = generation
        counter = State(type.isSet ? .pnCounter : type, replicas: replicas)
        set = State(type.isSet ? type : .orSet, replicas: replicas)
      }

      /// The counter or the cart, whichever `type` selects for display.
      var visibleState: State { type.isSet ? set : counter }
      /// The like count and the cart's items, for comparing replicas.
      var values: [Value] { [counter.value, set.value] }
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: CRDT
    var disk: Disk

    /// With `type counter`, the likes that each replica has reported since this one started. Only the diagram
    /// uses them.
    private(set) var reportedLikes: [NodeID: Int] = [:]

    /// When each replica's last update arrived. Only the story uses this.
    private var lastUpdates: [NodeID: Instant] = [:]

    init(id: NodeID, nodes: [NodeID], settings: CRDT) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      disk = Disk(type: settings.type, generation: settings.generation, replicas: nodes.count)
    }

    mutating func start(_ io: inout Effects<Self>) {
      for node in nodes { lastUpdates[node] = io.monotonic }
      io.setTimer(.send, after: settings.interval)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      var counter = disk.counter
      if case .counter = counter {
        counter = .counter(disk.unsent)
        disk.unsent = 0
      }
      let update = Update(type: disk.type, generation: disk.generation, counter: counter, set: disk.set)
      io.broadcast(.update(update), to: nodes.filter { $0 != id })
      io.setTimer(.send, after: settings.interval)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      guard case .update(let update) = message, update.generation == disk.generation else { return }
      let oldValue = disk.visibleState.value
      let oldSet = disk.set
      let silence = io.monotonic - (lastUpdates.updateValue(io.monotonic, forKey: sender) ?? io.monotonic)
      if case .counter(let count) = update.counter { reportedLikes[sender, default: 0] += count }
      disk.counter.merge(update.counter)
      disk.set.merge(update.set)
      if disk.visibleState.value != oldValue {
        let isReunion = silence > settings.interval * 3 / 2
        io.report(
          CRDTDecision.merge(from: sender, old: oldValue, new: disk.visibleState, afterSilence: isReunion))
      }
      if case .orSet(let old) = oldSet, case .orSet(let new) = disk.set,
        let item = new.itemOutlivingRemoval(since: old)
      {
        io.report(CRDTDecision.keepDespiteRemoval(item))
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if case .read = request {
        io.reply(disk.visibleState.value, to: call)
        return
      }
      guard !disk.taken.contains(call.number) else {
        io.reply(.none, to: call)
        return
      }
      if case .unlike = request, !disk.refusals.admit(call, unless: objectionToUnlike, &io) { return }
      apply(request, at: io.clock)
      if let item = overruledItem(after: request) {
        io.report(CRDTDecision.ignoreChange(to: item))
      }
      disk.taken.insert(call.number)
      io.reply(.none, to: call)
    }

    /// Returns the item that a request has just failed to add or remove, as it can in an LWW-set.
    private func overruledItem(after request: Request) -> String? {
      guard case .lwwSet(let set) = disk.set else { return nil }
      return switch request {
      case .add(let item): set.items.contains(item) ? nil : item
      case .remove(let item): set.items.contains(item) ? item : nil
      default: nil
      }
    }

    private var objectionToUnlike: Value? {
      if case .pnCounter = disk.counter { return nil }
      return .text("a \(settings.type.rawValue) can't be decremented")
    }

    /// Applies a request to the likes or the cart.
    private mutating func apply(_ request: Request, at time: Instant) {
      let target =
        switch request {
        case .like, .unlike: disk.counter
        case .add, .remove, .read: disk.set
        }
      switch (request, target) {
      case (.like, .counter(let count)):
        disk.counter = .counter(count + 1)
        disk.unsent += 1
      case (.like, .gCounter(var counter)):
        counter.increment(at: id)
        disk.counter = .gCounter(counter)
      case (.like, .pnCounter(var counter)):
        counter.increment(at: id)
        disk.counter = .pnCounter(counter)
      case (.unlike, .pnCounter(var counter)):
        counter.decrement(at: id)
        disk.counter = .pnCounter(counter)
      case (.add(let item), .lwwSet(var set)), (.remove(let item), .lwwSet(var set)):
        let isAddition = if case .add = request { true } else { false }
        set.apply(LWWSet.Change(item: item, time: time, node: id, isPresent: isAddition))
        disk.set = .lwwSet(set)
      case (.add(let item), .orSet(var set)):
        set.add(item, at: id)
        disk.added = set.additions.filter { $0.tag.node == id }
        disk.set = .orSet(set)
      case (.remove(let item), .orSet(var set)):
        disk.removed += set.additions.filter { $0.item == item }.map(\.tag)
        set.remove(item)
        disk.set = .orSet(set)
      default: return
      }
      if case .like = request { disk.likes += 1 }
      if case .unlike = request { disk.likes -= 1 }
    }
  }

  /// A replica's copy of the counter or the cart, in one of the available data types.
  enum State: Equatable, Sendable, CustomStringConvertible {
    case counter(Int)
    case gCounter(GCounter), pnCounter(PNCounter), lwwSet(LWWSet), orSet(ORSet)

    init(_ type: DataType, replicas: Int) {
      self =
        switch type {
        case .counter: .counter(0)
        case .gCounter: .gCounter(GCounter(replicas: replicas))
        case .pnCounter: .pnCounter(PNCounter(replicas: replicas))
        case .lwwSet: .lwwSet(LWWSet())
        case .orSet: .orSet(ORSet())
        }
    }

    /// What a client reads: the like count or the items.
    var value: Value {
      switch self {
      case .counter(let count): .int(count)
      case .gCounter(let counter): .int(counter.value)
      case .pnCounter(let counter): .int(counter.value)
      case .lwwSet(let set): .list(set.items.map(Value.text))
      case .orSet(let set): .list(set.items.map(Value.text))
      }
    }

    /// Merges another replica's state of the same type.
    mutating func merge(_ other: State) {
      switch (self, other) {
      case (.counter(let local), .counter(let delta)): self = .counter(local + delta)  // the classic mistake
      case (.gCounter(var local), .gCounter(let remote)):
        local.merge(remote)
        self = .gCounter(local)
      case (.pnCounter(var local), .pnCounter(let remote)):
        local.merge(remote)
        self = .pnCounter(local)
      case (.lwwSet(var local), .lwwSet(let remote)):
        local.merge(remote)
        self = .lwwSet(local)
      case (.orSet(var local), .orSet(let remote)):
        local.merge(remote)
        self = .orSet(local)
      default: break
      }
    }

    /// The internal state for display, or `.none` for a plain counter, which has nothing but its value.
    var details: Value {
      switch self {
      case .counter: .none
      case .gCounter(let counter): .list(counter.counts.map(Value.int))
      case .pnCounter(let counter):
        .list(
          zip(counter.increments.counts, counter.decrements.counts).map {
            .text($1 == 0 ? "\($0)" : "\($0)-\($1)")
          })
      case .lwwSet(let set):
        .list(
          set.changes.map { change in
            .text("\(change.isPresent ? "" : "-")\(change.item)@\((change.time - .zero).text)")
          })
      case .orSet(let set):
        .list(set.additions.map { .text("\($0)") })
      }
    }

    var description: String { "\(details == .none ? value : details)" }
  }
}
