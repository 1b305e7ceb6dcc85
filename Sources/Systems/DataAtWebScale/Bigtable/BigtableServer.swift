import Engine

extension Bigtable {
  /// Identifies a tablet in a message, where it's displayed as a row range such as `m-p`.
  struct Rows: Equatable, Sendable, CustomStringConvertible {
    let place: Int
    var description: String { tablets[place] }
  }

  /// A tablet's commit log. It accepts only writes that carry the token it was last opened with.
  struct Log: Sendable {
    var token = 1
    var entries: [Entry] = []
  }

  /// A tablet server's Chubby lock. Its number goes up each time the server reacquires it.
  struct Lock: Sendable {
    var number = 1
    var isHeld = true
  }

  /// The server that a tablet is assigned to.
  struct Owner: Equatable, Sendable {
    var server: NodeID
    /// The number of the lock that the server held when it was assigned the tablet.
    var lock = 1
    /// The fencing token of this assignment.
    var token = 1
  }

  /// A tablet's in-memory state: its memtable and the writes that haven't been logged yet.
  struct Tablet: Sendable {
    let place: Int
    let token: Int
    var entries: [Entry] = []
    var waiting: [(entry: Entry, call: CallID)] = []
  }

  /// A tablet server, the master, Chubby or GFS, depending on its ID.
  struct Server: Node {
    typealias Request = KeyValueRequest
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, replay }

    enum Message: NamedKinds {
      /// Renews a server's lock, or acquires a new one if `lock` is 0. The response echoes the timestamp.
      case renew(lock: Int, at: Instant)
      case renewed(lock: Int, at: Instant)
      /// Each server's lock number (0 if it has none), timestamped with Chubby's clock.
      case locks([Int], at: Instant)
      /// Assigns a tablet to a server, provided that it still holds this lock.
      case serve(Rows, token: Int, lock: Int)
      case open(Rows, token: Int)
      case opened(Rows, token: Int, [Entry])
      case log(Entry, Rows, token: Int)
      case logged(Rows, token: Int, call: Int)
      /// Rejects a write because the log has been reopened with a newer token.
      case closed(Rows, token: Int)
      case find(KeyValueRequest, CallID)
      case found(NodeID, KeyValueRequest, CallID)
      case forward(KeyValueRequest, CallID)
    }

    /// The persistent state of the master, Chubby and GFS. Tablet servers don't use theirs.
    struct Disk: Sendable, Readable {
      var owners = tablets.indices.map { Owner(server: servers[$0 % servers.count]) }
      var locks = servers.map { _ in Lock() }
      var logs = tablets.map { _ in Log() }
      /// The number of writes that GFS rejected for having a stale token.
      var refused = 0

      var fields: [Field] {
        let holders = locks.indices.filter { locks[$0].isHeld }.map { Value.node(servers[$0]) }
        let writes = logs.flatMap(\.entries).map { Value.text("\($0)") }
        return [
          Field(name: "servers", value: .list(owners.map { .node($0.server) })),
          Field(name: "lock holders", value: .list(holders)), Field(name: "writes", value: .list(writes)),
        ]
      }
    }

    let id: NodeID
    var settings: Bigtable
    private(set) var disk: Disk

    // Tablet server state. A tablet moves from `opening` to `replaying` to `serving`.
    private(set) var asked: [Tablet] = []
    private(set) var reading: [Tablet] = []
    private(set) var serving: [Tablet] = []
    /// The number of this server's lock, or 0 if it has none.
    private var lock = 0
    private var leaseEnd = Instant.zero

    // Chubby state, indexed by server.
    /// When the latest renewal arrived.
    private var heard: [Instant] = []
    /// The sender's timestamp on the latest renewal, used to drop delayed and duplicate ones.
    private var stamps: [Instant?] = []

    // Master state: Chubby's latest report of the lock numbers, and its timestamp.
    private var locks: [Int] = []
    private var stamp = Instant.zero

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
      // Leases granted before a crash may still be running, so treat them all as just renewed.
      heard = servers.map { _ in io.monotonic }
      stamps = servers.map { _ in nil }
      wake(.heartbeat, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      checkLock(&io)
      if timer == .replay {
        endReading(&io)
        return
      }
      io.setTimer(.heartbeat, after: id == master ? .seconds(1) : .milliseconds(250))
      switch id {
      case master:
        assign(&io)
        for tabletIndex in tablets.indices { tellServer(of: tabletIndex, &io) }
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
      case .locks(let numbers, let time):
        guard time >= stamp else { return }
        locks = numbers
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

// MARK: - Tablet server

extension Bigtable.Server {
  /// Drops all tablets once the lease has expired, because another server may own them by now.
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
    lock = number
    leaseEnd = max(leaseEnd, time + settings.lease)
  }

  /// Handles the request if this server has the row's tablet, and returns whether it does.
  private mutating func answer(
    _ request: KeyValueRequest, _ call: CallID, _ io: inout Effects<Self>
  ) -> Bool {
    let tabletIndex = Bigtable.tablet(of: request.key ?? "")
    guard let index = serving.firstIndex(where: { $0.place == tabletIndex }) else { return false }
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

  /// Sends the oldest pending write to GFS. Writes go one at a time, to keep the memtable in log order.
  private func writeNext(of tablet: Bigtable.Tablet, _ io: inout Effects<Self>) {
    guard let next = tablet.waiting.first else { return }
    io.send(.log(next.entry, Bigtable.Rows(place: tablet.place), token: tablet.token), to: Bigtable.gfs)
  }

  /// Applies a logged write to the memtable and acknowledges it to the client (§5.3).
  private mutating func applyNext(of tabletIndex: Int, _ token: Int, _ call: Int, _ io: inout Effects<Self>) {
    guard let index = serving.firstIndex(where: { $0.place == tabletIndex && $0.token == token }),
      serving[index].waiting.first?.call.number == call
    else { return }
    let next = serving[index].waiting.removeFirst()
    serving[index].entries.append(next.entry)
    io.reply(.none, to: next.call)
    writeNext(of: serving[index], &io)
  }

  private mutating func begin(
    _ tabletIndex: Int, _ token: Int, _ assignedLock: Int, _ io: inout Effects<Self>
  ) {
    let isAlreadyOpen = (serving + reading).contains { $0.place == tabletIndex && $0.token >= token }
    guard assignedLock == lock, io.monotonic < leaseEnd, !isAlreadyOpen else { return }
    asked.removeAll { $0.place == tabletIndex }
    asked.append(Bigtable.Tablet(place: tabletIndex, token: token))
    io.send(.open(Bigtable.Rows(place: tabletIndex), token: token), to: Bigtable.gfs)
  }

  private mutating func read(
    _ tabletIndex: Int, _ token: Int, _ entries: [Entry], _ io: inout Effects<Self>
  ) {
    guard let index = asked.firstIndex(where: { $0.place == tabletIndex && $0.token == token }) else {
      return
    }
    asked.remove(at: index)
    reading.append(Bigtable.Tablet(place: tabletIndex, token: token, entries: entries))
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

// MARK: - GFS

extension Bigtable.Server {
  private mutating func append(
    _ entry: Entry, _ tabletIndex: Int, _ token: Int, from server: NodeID, _ io: inout Effects<Self>
  ) {
    guard token == disk.logs[tabletIndex].token, let call = entry.call else {
      disk.refused += 1
      io.note("rejects \(entry.text) from \(server): another server has opened the log")
      io.send(.closed(Bigtable.Rows(place: tabletIndex), token: token), to: server)
      return
    }
    if !disk.logs[tabletIndex].entries.contains(entry) { disk.logs[tabletIndex].entries.append(entry) }
    io.send(.logged(Bigtable.Rows(place: tabletIndex), token: token, call: call), to: server)
  }
}

// MARK: - Chubby

extension Bigtable.Server {
  private mutating func renew(
    _ number: Int, of server: NodeID, _ time: Instant, _ io: inout Effects<Self>
  ) {
    if let previous = stamps[server.index], time <= previous { return }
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

// MARK: - Master

extension Bigtable.Server {
  /// Moves each tablet whose owner has lost its lock to the least loaded server that holds one.
  private mutating func assign(_ io: inout Effects<Self>) {
    if locks.isEmpty { return }
    let holders = Bigtable.servers.filter { locks[$0.index] > 0 }
    for tabletIndex in Bigtable.tablets.indices {
      let owner = disk.owners[tabletIndex]
      if locks[owner.server.index] == owner.lock { continue }
      let loads = Bigtable.servers.map { server in disk.owners.count { $0.server == server } }
      guard let newOwner = holders.min(by: { loads[$0.index] < loads[$1.index] }) else { return }
      io.note("reassigns \(Bigtable.tablets[tabletIndex]) to \(newOwner): \(owner.server) has lost its lock")
      disk.owners[tabletIndex] = Bigtable.Owner(
        server: newOwner, lock: locks[newOwner.index], token: owner.token + 1)
      tellServer(of: tabletIndex, &io)
    }
  }

  private func tellServer(of tabletIndex: Int, _ io: inout Effects<Self>) {
    let owner = disk.owners[tabletIndex]
    io.send(.serve(Bigtable.Rows(place: tabletIndex), token: owner.token, lock: owner.lock), to: owner.server)
  }
}
