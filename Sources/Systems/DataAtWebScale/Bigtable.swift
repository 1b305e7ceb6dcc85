import Engine

/// Each row is served by one server, which keeps nothing on its own disk. So another one can replace it.
///
/// A table is cut into ranges of rows, the tablets. The server of a tablet writes each change to the
/// tablet's log in the file system, and then to its memory. It serves while it holds a lock, which it renews
/// at the lock service. When a server has lost its lock, the master gives its tablets to others, and these
/// read the logs. Each move gives a tablet a new token, and the file system takes no more changes with an
/// older one.
///
/// A server that stood still may have lost its lock without noticing. So it looks at its lock before it does
/// anything. With `check off` it does not (the classic mistake), and answers from its old memory.
///
/// Locks and moves follow §5.2 of the Bigtable paper, the log §5.3 and §6, and the token §2.4 of the Chubby
/// paper. Clients don't look up tablets: a server that is asked for another server's row asks the master.
struct Bigtable: System {
  var check = true
  var lease = Duration.seconds(2)
  var replay = Duration.milliseconds(500)

  static let tablets = ["a-d", "e-h", "i-l", "m-p", "q-t", "u-z"]
  static let servers = [NodeID(0), NodeID(1), NodeID(2)]
  static let master = NodeID(3)
  static let chubby = NodeID(4)
  static let gfs = NodeID(5)
  static func tablet(of key: String) -> Int {
    let letter = Int(key.lowercased().utf8.first ?? 0) - Int(UInt8(ascii: "a"))
    return min(max(0, letter / 4), tablets.count - 1)
  }

  init() {}
  static let description = SystemDescription(
    name: "bigtable", version: 3, title: "Bigtable",
    summary:
      "Three tablet servers split a table. Their logs are in a shared file system, so any can take over.",
    sources: [
      "Chang et al., Bigtable: A Distributed Storage System for Structured Data, OSDI 2006",
      "Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, OSDI 2006",
    ],
    leftOut: "replication of GFS, Chubby and the master, and tablet splits",
    shape: .tiers, nodes: ["t1", "t2", "t3", "master", "chubby", "gfs"],
    clients: [Client(name: "west", near: "t1"), Client(name: "east", near: "t2")],
    examples: ["write ana 20", "read ana", "write tom 5"])
  /// A lease needs clocks that run about equally fast.
  static let survives = FaultKind.usual.filter { $0 != .clock }
  static let parameters: [Parameter<Bigtable>] = [
    .flag("check", \.check, "whether a server checks that it still holds its lock before acting"),
    .time(
      "lease", \.lease, .milliseconds(500)...(.seconds(60)),
      "how long a server's lock lasts without renewal"),
    .time("replay", \.replay, .milliseconds(1)...(.seconds(60)), "how long it takes to replay a log"),
  ]
  static let invariants = [
    Invariant<Server>("every write in a memtable is also in the commit log") { nodes in
      let logs = nodes.filter { $0.id == gfs }.flatMap(\.disk.logs)
      return logs.isEmpty
        || nodes.allSatisfy { node in
          node.serving.allSatisfy { logs[$0.place].entries.starts(with: $0.entries) }
        }
    }
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads, .linearizable]
  static let eventualInvariants = [
    Invariant<Server>("each tablet has one server") { nodes in
      nodes.flatMap { $0.serving.map(\.place) }.sorted() == Array(tablets.indices)
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first: Server(id: id, settings: self, disk: Server.Disk(), isFirst: true)
    case .restart(let disk): Server(id: id, settings: self, disk: disk)
    case .wiped: Server(id: id, settings: self, disk: Server.Disk())
    }
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    .numbers(replicas.logs.flatMap(\.entries).compactMap(\.call))
  }
}

extension Bigtable {
  /// A tablet in a message, which people read by its rows: `m-p`.
  struct Rows: Equatable, Sendable, CustomStringConvertible {
    let place: Int
    var description: String { tablets[place] }
  }
  /// The changes of a tablet. A change needs the token with which the log was opened last.
  struct Log: Sendable { var token = 1, entries: [Entry] = [] }
  /// The lock of a server. Whoever has lost it gets one with a larger number.
  struct Lock: Sendable { var number = 1, isHeld = true }
  /// Which server has a tablet, and the number of the lock that it held then.
  struct Owner: Equatable, Sendable { var server: NodeID, lock = 1, token = 1 }
  /// A tablet in the memory of its server, and the changes that are not in the log yet.
  struct Tablet: Sendable {
    let place: Int
    let token: Int
    var entries: [Entry] = []
    var waiting: [(entry: Entry, call: CallID)] = []
  }

  /// A server of tablets, the master, the lock service or the file system.
  struct Server: Node {
    typealias Request = KeyValueRequest
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, replay }
    enum Message: NamedKinds {
      /// A server renews its lock, or asks for one with the number 0. The answer brings back its time.
      case renew(lock: Int, at: Instant)
      case renewed(lock: Int, at: Instant)
      /// The numbers of the servers' locks, 0 for none, and the time on the clock of the lock service.
      case locks([Int], at: Instant)
      /// The master gives a tablet to a server that holds this lock.
      case serve(Rows, token: Int, lock: Int)
      case open(Rows, token: Int)
      case opened(Rows, token: Int, [Entry])
      case log(Entry, Rows, token: Int)
      case logged(Rows, token: Int, call: Int)
      /// Somebody has opened the log with a newer token.
      case closed(Rows, token: Int)
      case find(KeyValueRequest, CallID)
      case found(NodeID, KeyValueRequest, CallID)
      case forward(KeyValueRequest, CallID)
    }
    /// What the master, the lock service and the file system must not forget. A server of tablets has
    /// nothing.
    struct Disk: Sendable, Readable {
      var owners = tablets.indices.map { Owner(server: servers[$0 % servers.count]) }
      var locks = servers.map { _ in Lock() }
      var logs = tablets.map { _ in Log() }
      /// How many changes came with an old token.
      var refused = 0
      var fields: [Field] {
        let held = locks.indices.filter { locks[$0].isHeld }.map { Value.node(servers[$0]) }
        let changes = logs.flatMap(\.entries).map { Value.text("\($0)") }
        return [
          Field(name: "servers", value: .list(owners.map { .node($0.server) })),
          Field(name: "lock holders", value: .list(held)), Field(name: "writes", value: .list(changes)),
        ]
      }
    }

    let id: NodeID
    var settings: Bigtable
    private(set) var disk: Disk
    /// On a server: its tablets, those whose logs it has asked for or reads, and its lock with its end.
    private(set) var serving: [Tablet] = []
    private(set) var asked: [Tablet] = []
    private(set) var reading: [Tablet] = []
    private var lock = 0
    private var leaseEnd = Instant.zero
    /// On the lock service: when it has heard last of each server. On the master: the locks, and when.
    private var heard: [Instant] = []
    private var locks: [Int] = []
    private var stamp = Instant.zero
    /// On the lock service: the time on the clock of each server when it renewed its lock last.
    private var stamps: [Instant?] = []

    init(id: NodeID, settings: Bigtable, disk: Disk, isFirst: Bool = false) {
      self.id = id
      self.settings = settings
      self.disk = disk
      guard isFirst, servers.contains(id) else { return }
      lock = 1
      leaseEnd = .zero + settings.lease
      serving = tablets.indices.filter { disk.owners[$0].server == id }.map { Tablet(place: $0, token: 1) }
    }

    static let fields: [NodeField<Server>] = [
      NodeField("serves", .list(.text), "the tablets a server thinks it owns") {
        servers.contains($0.id) ? .list($0.servedTablets) : .none
      },
      NodeField("locked", .list(.node), "on the lock service: who holds a lock") {
        $0.id == Bigtable.chubby ? .list($0.lockHolders.map(Value.node)) : .none
      },
    ]
    var badge: Badge { reading.isEmpty ? Badge() : Badge("LOAD", tone: .waiting) }
    private var lockHolders: [NodeID] { servers.filter { disk.locks[$0.index].isHeld } }
    private var servedTablets: [Value] { serving.map { .text(tablets[$0.place]) } }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      // Nobody knows how long the leases still run that were given before a crash.
      heard = servers.map { _ in io.monotonic }
      stamps = servers.map { _ in nil }
      wake(.heartbeat, &io)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      checkLock(&io)
      if timer == .replay { return endReading(&io) }
      io.setTimer(.heartbeat, after: id == master ? .seconds(1) : .milliseconds(250))
      switch id {
      case master:
        assign(&io)
        for place in tablets.indices { tellServer(of: place, &io) }
      case Bigtable.chubby:
        endLeases(&io)
        tellMaster(&io)
      case gfs: break
      default:
        io.send(.renew(lock: lock, at: io.monotonic), to: Bigtable.chubby)
        for tablet in serving { writeNext(of: tablet, &io) }
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      checkLock(&io)
      if servers.contains(id) {
        if !answer(request, call, &io) { io.send(.find(request, call), to: master) }
      } else if call.attempt == 1 {
        io.reply(.list([.text("ask"), .node(servers[0])]), to: call, .refused)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      checkLock(&io)
      switch message {
      case .renew(let number, let time): renew(number, of: sender, time, &io)
      case .renewed(let number, let time): take(lock: number, time, &io)
      case .locks(let new, let time):
        guard time >= stamp else { return }
        locks = new
        stamp = time
        assign(&io)
      case .serve(let rows, let token, let number): begin(rows.place, token, number, &io)
      case .open(let rows, let token):
        guard token >= disk.logs[rows.place].token else { return }
        disk.logs[rows.place].token = token
        io.send(.opened(rows, token: token, disk.logs[rows.place].entries), to: sender)
      case .opened(let rows, let token, let entries): read(rows.place, token, entries, &io)
      case .log(let entry, let rows, let token): append(entry, rows.place, token, from: sender, &io)
      case .logged(let rows, let token, let call): applyNext(of: rows.place, token, call, &io)
      case .closed(let rows, let token):
        serving.removeAll { $0.place == rows.place && $0.token == token }
      case .find(let request, let call):
        io.send(.found(disk.owners[tablet(of: request.key ?? "")].server, request, call), to: sender)
      case .found(let server, let request, let call): io.send(.forward(request, call), to: server)
      case .forward(let request, let call): _ = answer(request, call, &io)
      }
    }
  }
}

// MARK: - A server

extension Bigtable.Server {
  /// Forgets all tablets when the lock is lost: somebody else may serve them by now.
  private mutating func checkLock(_ io: inout Effects<Self>) {
    guard settings.check, io.monotonic >= leaseEnd, !(serving + asked + reading).isEmpty else { return }
    io.note("stops serving its tablets: it has lost its lock")
    serving = []
    asked = []
    reading = []
    lock = 0
  }
  private mutating func take(lock number: Int, _ time: Instant, _ io: inout Effects<Self>) {
    guard number >= lock else { return }
    if number > lock, settings.check {
      serving = []
      asked = []
      reading = []
    }
    (lock, leaseEnd) = (number, max(leaseEnd, time + settings.lease))
  }

  /// Answers a request if the row is in one of its tablets.
  private mutating func answer(
    _ request: KeyValueRequest, _ call: CallID, _ io: inout Effects<Self>
  ) -> Bool {
    let place = Bigtable.tablet(of: request.key ?? "")
    guard let index = serving.firstIndex(where: { $0.place == place }) else { return false }
    let tablet = serving[index]
    switch request {
    case .read(let key):
      io.reply(tablet.entries.last { $0.key == key }.map { .text($0.value) } ?? .none, to: call)
    case .write(let key, let value):
      if tablet.entries.contains(where: { $0.call == call.number }) {
        io.reply(.none, to: call)
      } else if !tablet.waiting.contains(where: { $0.call.number == call.number }) {
        serving[index].waiting.append((Entry(key: key, value: value, call: call.number), call))
        if tablet.waiting.isEmpty { writeNext(of: serving[index], &io) }
      }
    }
    return true
  }
  /// One change after the other, so that the memory has them in the order of the log.
  private func writeNext(of tablet: Bigtable.Tablet, _ io: inout Effects<Self>) {
    guard let next = tablet.waiting.first else { return }
    io.send(.log(next.entry, Bigtable.Rows(place: tablet.place), token: tablet.token), to: Bigtable.gfs)
  }
  /// The change is in the log. Now it goes to the memory, and its client is told ok (5.3).
  private mutating func applyNext(of place: Int, _ token: Int, _ call: Int, _ io: inout Effects<Self>) {
    guard let index = serving.firstIndex(where: { $0.place == place && $0.token == token }),
      serving[index].waiting.first?.call.number == call
    else { return }
    let next = serving[index].waiting.removeFirst()
    serving[index].entries.append(next.entry)
    io.reply(.none, to: next.call)
    writeNext(of: serving[index], &io)
  }

  private mutating func begin(_ place: Int, _ token: Int, _ number: Int, _ io: inout Effects<Self>) {
    let isKnown = (serving + reading).contains { $0.place == place && $0.token >= token }
    guard number == lock, io.monotonic < leaseEnd, !isKnown else { return }
    asked.removeAll { $0.place == place }
    asked.append(Bigtable.Tablet(place: place, token: token))
    io.send(.open(Bigtable.Rows(place: place), token: token), to: Bigtable.gfs)
  }
  private mutating func read(
    _ place: Int, _ token: Int, _ entries: [Entry], _ io: inout Effects<Self>
  ) {
    guard let index = asked.firstIndex(where: { $0.place == place && $0.token == token }) else { return }
    asked.remove(at: index)
    reading.append(Bigtable.Tablet(place: place, token: token, entries: entries))
    if reading.count == 1 { io.setTimer(.replay, after: settings.replay) }
  }
  private mutating func endReading(_ io: inout Effects<Self>) {
    if reading.isEmpty { return }
    let tablet = reading.removeFirst()
    let name = Bigtable.tablets[tablet.place]
    io.note("starts serving \(name) after replaying its log (writes: \(tablet.entries.count))")
    serving.removeAll { $0.place == tablet.place }
    serving.append(tablet)
    if !reading.isEmpty { io.setTimer(.replay, after: settings.replay) }
  }
}

// MARK: - The file system

extension Bigtable.Server {
  private mutating func append(
    _ entry: Entry, _ place: Int, _ token: Int, from server: NodeID, _ io: inout Effects<Self>
  ) {
    guard token == disk.logs[place].token, let call = entry.call else {
      disk.refused += 1
      io.note("rejects \(entry.text) from \(server): another server has opened the log")
      return io.send(.closed(Bigtable.Rows(place: place), token: token), to: server)
    }
    if !disk.logs[place].entries.contains(entry) { disk.logs[place].entries.append(entry) }
    io.send(.logged(Bigtable.Rows(place: place), token: token, call: call), to: server)
  }
}

// MARK: - The lock service

extension Bigtable.Server {
  private mutating func renew(
    _ number: Int, of server: NodeID, _ time: Instant, _ io: inout Effects<Self>
  ) {
    if let last = stamps[server.index], time <= last { return }
    stamps[server.index] = time
    endLeases(&io)
    if number == 0 || !disk.locks[server.index].isHeld {
      disk.locks[server.index] = Bigtable.Lock(number: disk.locks[server.index].number + 1)
    }
    heard[server.index] = io.monotonic
    io.send(.renewed(lock: disk.locks[server.index].number, at: time), to: server)
  }
  private mutating func endLeases(_ io: inout Effects<Self>) {
    for server in Bigtable.servers where disk.locks[server.index].isHeld {
      if io.monotonic - heard[server.index] < settings.lease { continue }
      io.note("expires \(server)'s lock: no renewal for \(settings.lease.text)")
      disk.locks[server.index].isHeld = false
    }
  }
  private func tellMaster(_ io: inout Effects<Self>) {
    io.send(.locks(disk.locks.map { $0.isHeld ? $0.number : 0 }, at: io.monotonic), to: Bigtable.master)
  }
}

// MARK: - The master

extension Bigtable.Server {
  /// Gives the tablets of a server without its lock to those that have the fewest.
  private mutating func assign(_ io: inout Effects<Self>) {
    if locks.isEmpty { return }
    let holders = Bigtable.servers.filter { locks[$0.index] > 0 }
    for place in Bigtable.tablets.indices {
      let owner = disk.owners[place]
      if locks[owner.server.index] == owner.lock { continue }
      let loads = Bigtable.servers.map { server in disk.owners.count { $0.server == server } }
      guard let next = holders.min(by: { loads[$0.index] < loads[$1.index] }) else { return }
      io.note("reassigns \(Bigtable.tablets[place]) to \(next): \(owner.server) has lost its lock")
      disk.owners[place] = Bigtable.Owner(server: next, lock: locks[next.index], token: owner.token + 1)
      tellServer(of: place, &io)
    }
  }
  private func tellServer(of place: Int, _ io: inout Effects<Self>) {
    let owner = disk.owners[place]
    io.send(.serve(Bigtable.Rows(place: place), token: owner.token, lock: owner.lock), to: owner.server)
  }
}

// MARK: - What is seen from outside

extension [Replica<Bigtable.Server>] {
  fileprivate func disk(of node: NodeID) -> Bigtable.Server.Disk {
    self[node.index].process?.disk ?? self[node.index].disk ?? Bigtable.Server.Disk()
  }
  fileprivate var logs: [Bigtable.Log] { disk(of: Bigtable.gfs).logs }
}

extension Bigtable {
  static let metrics: [Metric<Bigtable>] = [
    Metric("late_writes", .int, "writes that arrived after another server had opened the log") { run in
      .int(run.replicas.disk(of: gfs).refused)
    }
  ]
  static let tables: [Table<Bigtable>] = [
    Table(
      "tablets", "every tablet, its log, and who serves it",
      [
        FieldSchema("rows", .text, "its row range, by first letter"),
        FieldSchema("server", .node, "the server the master assigned it to"),
        FieldSchema("state", .symbol(["served", "loading", "offline"]), "whether its server is serving it"),
        FieldSchema("log", .text, "the writes in its log, oldest first"),
        FieldSchema("memtable", .text, "the writes in its server's memtable"),
        FieldSchema("stale_owner", .node, "another server that thinks it owns the tablet"),
        FieldSchema("moves", .int, "how many times it has been reassigned"),
      ]
    ) { run in
      let replicas = run.replicas
      let logs = replicas.logs
      return replicas.disk(of: master).owners.enumerated().map { place, owner in
        let process = replicas[owner.server.index].process
        let tablet = process?.serving.first { $0.place == place && $0.token == owner.token }
        let staleOwner = servers.first { server in
          let tablets = replicas[server.index].process?.serving ?? []
          return server != owner.server && tablets.contains { $0.place == place }
        }
        return [
          .text(tablets[place]), .node(owner.server),
          .text(tablet != nil ? "served" : process == nil ? "offline" : "loading"),
          .text(text(logs[place].entries)), .text(text(tablet?.entries ?? [])),
          staleOwner.map(Value.node) ?? .none, .int(owner.token - 1),
        ]
      }
    }
  ]
  private static func text(_ entries: [Entry]) -> String {
    entries.isEmpty ? "-" : entries.map(\.text).joined(separator: " ")
  }
}
