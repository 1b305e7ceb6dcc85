import Engine

/// Three replicas of one value: with `mode majority`, clients see them as one copy; with `mode local`, each
/// replica answers at once.
///
/// With `mode majority`, a replica that gets a request first asks the others what they hold, and goes on with
/// the largest stamp that a majority tells. A write takes the next larger stamp. Then the replica stores the
/// value at a majority, also for a read, and answers. A replica that reaches no majority answers nobody. With
/// `write_back off`, a read is answered without storing. This is the classic bug: a later read can return an
/// older value.
/// With `mode local`, a replica answers from its own disk, and sends its writes to the others afterwards. The
/// value with the larger stamp stays, so a write that was told ok can be lost.
///
/// A stamp is a number, one more than any that the writing replica knows of, and then the name of that
/// replica. Both modes have the same stamps, so the mode can change during a run.
///
/// `majority` is the algorithm of Attiya, Bar-Noy & Dolev, which has a single writer. The first round of a
/// write, which lets every node write, is from Lynch & Shvartsman.
struct Register3: System {
  enum Mode: String, CaseIterable, Sendable { case majority, local }
  var mode = Mode.majority
  var writeBack = true
  var retry = Duration.milliseconds(500)

  init() {}
  static let description = SystemDescription(
    name: "register-3", version: 2, title: "Replicated register",
    summary: "n1, n2 and n3 replicate one value. Requests go through a majority or are served locally.",
    sources: [
      "Attiya, Bar-Noy & Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 42(1), 1995",
      "Lynch & Shvartsman, Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts, "
        + "FTCS 1997",
      "Gilbert & Lynch, Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant "
        + "Web Services, SIGACT News 33(2), 2002",
    ],
    leftOut: "clients that retry a write on a second replica",
    shape: .ring, nodes: ["n1", "n2", "n3"],
    clients: [
      Client(name: "west", near: "n1"), Client(name: "mid", near: "n2"), Client(name: "east", near: "n3"),
    ],
    examples: ["read phone", "write phone safe", "write phone stolen"], firstVoter: 0)
  static let latency = Duration.milliseconds(20)
  static let parameters: [Parameter<Register3>] = [
    .choice("mode", \.mode, "who serves a request: a majority of replicas, or each replica alone"),
    .flag("write_back", \.writeBack, "whether a read writes its value back to a majority before returning"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(10)),
      "how long a replica waits for a reply before resending"),
  ]
  static let metrics = [
    Metric<Register3>(
      "unanswered", .int,
      "requests that timed out at the client even though the replica was up"
    ) { run in
      let open = run.replicas.flatMap { $0.process?.open ?? [] }
      return .int(open.count { run.operation($0.call.number).status == .timeout })
    }
  ]
  static let invariants = [
    Invariant<Server>("no two values share a timestamp") { servers in
      StampedDisk.agree(servers.map(\.disk))
    },
    // Without `write_back`, this holds all the same: only the answers of reads show the mistake.
    Invariant<Server>("a write that a majority acknowledged is on the disks of a majority") { servers in
      servers.allSatisfy { server in
        // The disk of a crashed replica may hold the write too.
        let unseen = server.nodes.count - servers.count
        return server.acknowledged.allSatisfy { write in
          servers.count { $0.disk.value(of: write.key).stamp >= write.stamp } + unseen >= server.majority
        }
      }
    },
  ]
  /// What clients may rely on with `mode majority`. With `mode local`, a partition breaks each of these.
  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads, .linearizable]
  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      servers.allSatisfy { $0.disk.values == servers.first?.disk.values }
    },
    Invariant<Server>("no request is left waiting") { servers in servers.allSatisfy(\.open.isEmpty) },
  ]
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    // Values are sent until all replicas have them, so the largest stamp on any replica will win.
    var winners: [StampedValue] = []
    for replica in replicas { for version in replica.disk?.values ?? [] { winners.merge(version) } }
    return .numbers(winners.compactMap(\.call))
  }

  struct Server: Node {
    typealias Request = KeyValueRequest
    typealias Message = ReplicaMessage
    enum Timer: String, CaseIterable, NamedKinds { case retry }
    typealias Disk = StampedDisk
    /// A request that waits for a majority, in the first round or in the second.
    fileprivate struct Open: Sendable {
      let call: CallID
      let request: KeyValueRequest
      /// In the first round, the newest version that was told; in the second, the one that is stored.
      var version: StampedValue
      var isStoring = false
      /// The replicas that have answered in this round, this one included.
      var backers: [NodeID]
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: Register3
    private(set) var disk: Disk
    fileprivate private(set) var open: [Open] = []
    /// The versions that each node may not have yet; of this one, none.
    private var owed: [[StampedValue]]
    /// The last write to each key that this replica acknowledged after a majority had stored it.
    fileprivate private(set) var acknowledged: [StampedValue] = []
    private var isWaiting = false

    init(id: NodeID, nodes: [NodeID], settings: Register3, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      owed = nodes.map { $0 == id ? [] : disk.values }
    }
    private var peers: [NodeID] { nodes.filter { $0 != id } }
    fileprivate var majority: Int { nodes.count / 2 + 1 }

    static let fields: [NodeField<Server>] = [
      NodeField("values", .list(.text), "the values that it holds") { node in
        .list(node.disk.values.map { .text($0.description) })
      },
      NodeField("stamps", .list(.any), "each value's timestamp: a counter and the replica that wrote it") {
        .list($0.disk.values.map(\.stamp.value))
      },
      NodeField("open", .int, "its pending requests") { .int($0.open.count) },
    ]
    var badge: Badge { open.isEmpty ? Badge() : Badge("WAIT", tone: .waiting) }
    mutating func start(_ io: inout Effects<Self>) { sendAgain(&io) }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isWaiting = false
      if settings.mode == .local { answerOpen(&io) }
      sendAgain(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if request.effect == .write, !disk.takeRequest(call.number) { return }
      if settings.mode == .local { return answerAlone(request, call, &io) }
      guard let key = request.key, !open.contains(where: { $0.call.number == call.number }) else { return }
      open.append(Open(call: call, request: request, version: disk.value(of: key), backers: [id]))
      io.broadcast(.query(key: key, op: call.number), to: peers)
      proceed(&io)
      wait(&io)
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .query(let key, let number): io.send(.response(disk.value(of: key), op: number), to: sender)
      case .response(let version, let number):
        for place in open.indices where open[place].call.number == number && !open[place].isStoring {
          if open[place].version.stamp < version.stamp { open[place].version = version }
          open[place].back(sender)
        }
        proceed(&io)
      case .store(let version):
        take(version, &io)
        io.send(.stored(version), to: sender)
      case .stored(let version):
        owed[sender.index].remove(confirmed: version)
        for place in open.indices where open[place].isStoring && open[place].version.key == version.key {
          if open[place].version.stamp <= version.stamp { open[place].back(sender) }
        }
        proceed(&io)
      }
    }

    // MARK: By majority

    /// Goes on with each request whose round a majority has answered.
    private mutating func proceed(_ io: inout Effects<Self>) {
      let majority = majority
      for place in open.indices where !open[place].isStoring && open[place].backers.count >= majority {
        beginStoring(place, &io)
      }
      let done = open.filter { $0.isStoring && $0.backers.count >= majority }
      if done.isEmpty { return }
      open.removeAll { $0.isStoring && $0.backers.count >= majority }
      for request in done {
        if request.request.effect == .write { acknowledged.merge(request.version) }
        answer(request.request, request.version, request.call, &io)
      }
    }
    private mutating func beginStoring(_ place: Int, _ io: inout Effects<Self>) {
      let request = open[place]
      var version = request.version
      if case .write(let key, let value) = request.request {
        version = next(key, value, request.call, after: version)
      }
      open[place].version = version
      open[place].isStoring = true
      // What nobody has written is the same everywhere.
      let isEverywhere = version.stamp.number == 0
      if isEverywhere || request.request.effect == .read && !settings.writeBack { return }
      open[place].backers = [id]
      store(version, &io)
    }

    // MARK: Alone

    private mutating func answerAlone(
      _ request: KeyValueRequest, _ call: CallID, _ io: inout Effects<Self>
    ) {
      switch request {
      case .read(let key): answer(request, disk.value(of: key), call, &io)
      case .write(let key, let value):
        let version = next(key, value, call, after: disk.value(of: key))
        store(version, &io)
        answer(request, version, call, &io)
      }
    }
    /// Answers the requests that came before the mode was changed.
    private mutating func answerOpen(_ io: inout Effects<Self>) {
      let requests = open
      open = []
      for request in requests {
        if request.isStoring {
          answer(request.request, request.version, request.call, &io)
        } else {
          answerAlone(request.request, request.call, &io)
        }
      }
    }

    // MARK: Both

    /// A new version, larger than `last` and than what this replica holds, so that no stamp is used twice.
    private func next(
      _ key: String, _ value: String, _ call: CallID, after last: StampedValue
    ) -> StampedValue {
      let number = max(last.stamp.number, disk.value(of: key).stamp.number) + 1
      return StampedValue(key: key, value: value, stamp: Stamp(number: number, node: id), call: call.number)
    }
    private func answer(
      _ request: KeyValueRequest, _ version: StampedValue, _ call: CallID, _ io: inout Effects<Self>
    ) {
      io.reply(request.effect == .read ? version.value.map(Value.text) ?? .none : .none, to: call)
    }
    private mutating func take(_ version: StampedValue, _ io: inout Effects<Self>) {
      let before = disk.value(of: version.key)
      guard disk.merge(version) else { return }
      let reason = before.value == nil ? "" : ", which has a higher timestamp than \(before)"
      io.note("stores \(version)\(reason)")
    }
    private mutating func store(_ version: StampedValue, _ io: inout Effects<Self>) {
      take(version, &io)
      for peer in peers {
        owed[peer.index].merge(version)
        io.send(.store(version), to: peer)
      }
      wait(&io)
    }
    /// Sends again what has no answer yet, because the network may have lost it or its answer.
    private mutating func sendAgain(_ io: inout Effects<Self>) {
      for request in open where !request.isStoring {
        let silent = peers.filter { !request.backers.contains($0) }
        io.broadcast(.query(key: request.version.key, op: request.call.number), to: silent)
      }
      for peer in peers { for version in owed[peer.index] { io.send(.store(version), to: peer) } }
      wait(&io)
    }
    private mutating func wait(_ io: inout Effects<Self>) {
      guard !isWaiting, !open.isEmpty || owed.contains(where: { !$0.isEmpty }) else { return }
      isWaiting = true
      io.setTimer(.retry, after: settings.retry)
    }
  }
}

extension Register3.Server.Open {
  fileprivate mutating func back(_ node: NodeID) { if !backers.contains(node) { backers.append(node) } }
}
