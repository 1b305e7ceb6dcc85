import Engine

extension Bigtable {
  /// A tablet server, the master, Chubby (the lock service) or GFS (the file system), depending on its ID.
  /// Unqualified, "server" in comments and variable names means a tablet server.
  ///
  /// A tablet server appends each write to the tablet's commit log in GFS, then applies it to its memtable.
  /// It may serve only while it holds its lock in Chubby. The lock is a lease, so the server has to keep
  /// renewing it. When a server loses its lock, the master reassigns its tablets, and the new owners replay
  /// the logs. Each reassignment increments the tablet's fencing token, and GFS rejects writes that carry an
  /// older one.
  ///
  /// Locks and reassignment follow §5.2 of the Bigtable paper, the commit log follows §5.3 and §6, and
  /// fencing tokens follow §2.4 of the Chubby paper. Clients don't locate tablets themselves: a server that
  /// gets a request for a row it doesn't own forwards it with a `TabletRouter`, which doesn't need the
  /// master.
  ///
  /// The LSM tree is in `BigtableStorage.swift`, and the router is in `TabletRouter.swift`.
  struct Server: Node {
    typealias Request = Bigtable.Request
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, replay }

    enum Message: NamedKinds {
      /// Renews a server's lock, or acquires a new one if `lock` is 0. The response echoes the timestamp.
      case renew(lock: Int, at: Instant)
      case renewed(lock: Int, at: Instant)
      /// Each server's lock number (0 if it has none), timestamped with Chubby's clock.
      case locks([Int], at: Instant)
      /// The master's order to start serving a tablet. The server ignores it unless it still holds `lock`.
      case serve(RowRange, token: Int, lock: Int)
      /// Asks GFS for a tablet's files and log, and fences off writes that carry an older token.
      case open(RowRange, token: Int)
      case opened(RowRange, token: Int, Files, log: [Version])
      /// Asks GFS to append a write to a tablet's log.
      case log(Version, RowRange, token: Int, call: Int)
      /// Confirms that the write with operation number `call` is in the log.
      case logged(RowRange, token: Int, call: Int, timestamp: Int)
      /// Asks GFS to replace a tablet's SSTables with the result of a compaction.
      case save(Files, RowRange, token: Int)
      case saved(RowRange, token: Int, generation: Int)
      /// Rejects a change: the tablet is closed to `token`, because it has been opened with a newer one.
      case closed(RowRange, token: Int)
      /// Reads the metadata table from GFS. The response has every tablet's server.
      case find
      case found([NodeID])
      case forward(Request, CallID)
      /// The response to `forward`. A server accepts a request only if it's serving the row.
      case forwarded(CallID, accepted: Bool)
    }

    /// The persistent state of the master, Chubby and GFS. Tablet servers don't use theirs.
    struct Disk: Sendable, Inspectable {
      var owners = initialLocations.map { Owner(server: $0) }
      var locks = tabletServers.map { _ in Lock() }
      var storedTablets = tablets.map { _ in StoredTablet() }
      /// The metadata table, in GFS: the server that last opened each tablet.
      var locations = initialLocations
      /// The number of writes that GFS rejected for having a stale token.
      var rejectedWriteCount = 0

      var fields: [Field] {
        let holders = locks.indices.filter { locks[$0].isHeld }.map { Value.node(tabletServers[$0]) }
        let writes = storedTablets.flatMap(\.log).map { Value.text("\($0)") }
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
    private(set) var opening: [Tablet] = []
    private(set) var replaying: [Tablet] = []
    private(set) var serving: [Tablet] = []
    /// The number of this server's lock, or 0 if it has none.
    private var lockNumber = 0
    private var leaseEnd = Instant.zero
    private var router = TabletRouter()

    // Chubby state, indexed by server.
    /// When the latest renewal arrived.
    private var lastRenewals: [Instant] = []
    /// The sender's timestamp on the latest renewal, used to drop delayed and duplicate ones.
    private var renewalTimestamps: [Instant?] = []

    // Master state: Chubby's latest report of the lock numbers, and its timestamp.
    private var reportedLocks: [Int] = []
    private var lockReportTimestamp = Instant.zero

    init(id: NodeID, settings: Bigtable, disk: Disk, isFirstBoot: Bool = false) {
      self.id = id
      self.settings = settings
      self.disk = disk
      guard isFirstBoot, tabletServers.contains(id) else { return }
      lockNumber = 1
      leaseEnd = .zero + settings.lease
      router = TabletRouter(locations: initialLocations)
      serving = tablets.indices.filter { disk.owners[$0].server == id }.map { Tablet(index: $0, token: 1) }
    }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      // Leases granted before a crash may still be running, so treat them all as just renewed.
      lastRenewals = tabletServers.map { _ in io.monotonic }
      renewalTimestamps = tabletServers.map { _ in nil }
      wake(.heartbeat, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      dropTabletsIfLeaseExpired(&io)
      if timer == .replay {
        finishReplay(&io)
        return
      }
      io.setTimer(.heartbeat, after: id == master ? .seconds(1) : .milliseconds(250))
      switch id {
      case master:
        reassignTablets(&io)
        for tabletIndex in tablets.indices { sendAssignment(of: tabletIndex, &io) }
      case Bigtable.chubby:
        expireLeases(&io)
        reportLocks(&io)
      case gfs: break
      default:
        io.send(.renew(lock: lockNumber, at: io.monotonic), to: Bigtable.chubby)
        router.checkTimeouts(&io)
        for position in serving.indices {
          logNextWrite(of: serving[position], &io)
          saveFiles(of: serving[position], &io)
          startCompaction(at: position, &io)
        }
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      dropTabletsIfLeaseExpired(&io)
      if tabletServers.contains(id) {
        if !handleLocally(request, call, &io) { router.route(request, call: call, &io) }
      } else if call.attempt == 1 {
        io.reply(.redirect(to: tabletServers[0]), to: call, .refused)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      dropTabletsIfLeaseExpired(&io)
      switch message {
      case .renew(let lock, let time): renewLock(lock, of: sender, requestedAt: time, &io)
      case .renewed(let lock, let time): acceptLease(lock: lock, requestedAt: time, &io)
      case .locks(let numbers, let time):
        guard time >= lockReportTimestamp else { return }
        reportedLocks = numbers
        lockReportTimestamp = time
        reassignTablets(&io)
      case .serve(let rows, let token, let lock): openTablet(rows.tabletIndex, token: token, lock: lock, &io)
      case .open(let rows, let token):
        let stored = disk.storedTablets[rows.tabletIndex]
        guard token >= stored.token else { return }
        disk.storedTablets[rows.tabletIndex].token = token
        disk.locations[rows.tabletIndex] = sender
        io.send(.opened(rows, token: token, stored.files, log: stored.log), to: sender)
      case .opened(let rows, let token, let files, let log):
        startReplay(of: Tablet(index: rows.tabletIndex, token: token, files: files, memtable: log), &io)
      case .log(let version, let rows, let token, let call):
        append(version, call: call, to: rows, token: token, from: sender, &io)
      case .logged(let rows, let token, let call, let timestamp):
        guard let position = position(of: rows, token: token) else { return }
        applyNextWrite(at: position, call: call, timestamp: timestamp, &io)
      case .save(let files, let rows, let token):
        replaceFiles(of: rows, with: files, token: token, from: sender, &io)
      case .saved(let rows, let token, let generation):
        guard let position = position(of: rows, token: token) else { return }
        finishCompaction(at: position, generation: generation, &io)
      case .closed(let rows, let token):
        serving.removeAll { $0.index == rows.tabletIndex && $0.token == token }
      case .find: io.send(.found(disk.locations), to: sender)
      case .found(let locations): router.update(locations, &io)
      case .forward(let request, let call):
        let isAccepted = handleLocally(request, call, &io)
        io.send(.forwarded(call, accepted: isAccepted), to: sender)
      case .forwarded(let call, let isAccepted):
        if isAccepted { router.markAccepted(call) } else { router.markDeclined(call, by: sender, &io) }
      }
    }
  }
}

// MARK: - Tablet server

extension Bigtable.Server {
  /// If `checksLock` is on, drops all tablets once the lease has expired, because another server may own them
  /// by now.
  private mutating func dropTabletsIfLeaseExpired(_ io: inout Effects<Self>) {
    guard settings.checksLock, io.monotonic >= leaseEnd, !(serving + opening + replaying).isEmpty else {
      return
    }
    io.report(BigtableDecision.stopServing)
    serving = []
    opening = []
    replaying = []
    lockNumber = 0
  }

  private mutating func acceptLease(lock number: Int, requestedAt time: Instant, _ io: inout Effects<Self>) {
    guard number >= lockNumber else { return }
    // A higher number means that the old lock expired, so its tablets may have been reassigned.
    if number > lockNumber, settings.checksLock {
      serving = []
      opening = []
      replaying = []
    }
    lockNumber = number
    leaseEnd = max(leaseEnd, time + settings.lease)
  }

  /// Handles the request and returns true if this server has the row's tablet. Otherwise, returns false.
  private mutating func handleLocally(
    _ request: Request, _ call: CallID, _ io: inout Effects<Self>
  ) -> Bool {
    let tabletIndex = Bigtable.tablet(of: request.row)
    guard let position = serving.firstIndex(where: { $0.index == tabletIndex }) else { return false }
    let tablet = serving[position]
    switch request {
    case .read(let cell, let timestamp): io.reply(tablet.read(cell, asOf: timestamp), to: call)
    case .scan(let row): io.reply(tablet.scan(row), to: call)
    case .write(let cell, let value):
      guard !tablet.pendingWrites.contains(where: { $0.call.number == call.number }) else { break }
      serving[position].pendingWrites.append((cell, value, call))
      if tablet.pendingWrites.isEmpty { logNextWrite(of: serving[position], &io) }
    case .compact(let kind, _):
      serving[position].requestedCompactions.append((kind, call))
      startCompaction(at: position, &io)
    }
    return true
  }

  /// Returns where a tablet is in `serving`, unless the server has lost it since it had that token.
  private func position(of rows: Bigtable.RowRange, token: Int) -> Int? {
    serving.firstIndex { $0.rows == rows && $0.token == token }
  }

  /// Sends the oldest pending write to GFS. Writes go one at a time, to keep the memtable in log order.
  private func logNextWrite(of tablet: Bigtable.Tablet, _ io: inout Effects<Self>) {
    guard let write = tablet.nextWrite else { return }
    io.send(.log(write.version, tablet.rows, token: tablet.token, call: write.call.number), to: Bigtable.gfs)
  }

  /// Applies a logged write to the memtable and acknowledges it to the client (§5.3).
  private mutating func applyNextWrite(at position: Int, call: Int, timestamp: Int, _ io: inout Effects<Self>)
  {
    guard let write = serving[position].nextWrite, write.call.number == call else { return }
    serving[position].pendingWrites.removeFirst()
    // An earlier timestamp means that the request is a duplicate, and the tablet already has the write.
    if timestamp == write.version.timestamp { serving[position].memtable.append(write.version) }
    io.reply(.none, to: write.call)
    logNextWrite(of: serving[position], &io)
    startCompaction(at: position, &io)
  }

  /// Starts the next compaction that's due or that a client has asked for, unless one is running (§5.4).
  private mutating func startCompaction(at position: Int, _ io: inout Effects<Self>) {
    while serving[position].unsaved == nil {
      let tablet = serving[position]
      let kind: Bigtable.Compaction
      var call: CallID?
      if tablet.files.sstables.count > Bigtable.maxSSTables {
        kind = .major
      } else if tablet.memtable.count >= settings.memtableSize {
        kind = .minor
      } else if let request = tablet.requestedCompactions.first {
        serving[position].requestedCompactions.removeFirst()
        kind = request.kind
        call = request.call
      } else {
        return
      }
      let files = tablet.files.after(
        kind, memtable: tablet.memtable, keepsTombstones: settings.keepsTombstones)
      if let files {
        io.report(BigtableDecision.compact(tablet, kind, into: files, for: call))
        serving[position].unsaved = (files, call)
        saveFiles(of: serving[position], &io)
      } else if let call {
        io.reply(.none, to: call)
      }
    }
  }

  private func saveFiles(of tablet: Bigtable.Tablet, _ io: inout Effects<Self>) {
    guard let files = tablet.unsaved?.files else { return }
    io.send(.save(files, tablet.rows, token: tablet.token), to: Bigtable.gfs)
  }

  /// Switches to the new SSTables. Any writes that arrived during the compaction stay in the memtable.
  private mutating func finishCompaction(at position: Int, generation: Int, _ io: inout Effects<Self>) {
    guard let (files, call) = serving[position].unsaved, files.generation == generation else { return }
    serving[position].unsaved = nil
    serving[position].files = files
    serving[position].memtable.removeAll { $0.timestamp <= files.redoPoint }
    if let call { io.reply(.none, to: call) }
    startCompaction(at: position, &io)
  }

  private mutating func openTablet(
    _ tabletIndex: Int, token: Int, lock assignedLock: Int, _ io: inout Effects<Self>
  ) {
    let isAlreadyOpen = (serving + replaying).contains { $0.index == tabletIndex && $0.token >= token }
    guard assignedLock == lockNumber, io.monotonic < leaseEnd, !isAlreadyOpen else { return }
    opening.removeAll { $0.index == tabletIndex }
    opening.append(Bigtable.Tablet(index: tabletIndex, token: token))
    io.send(.open(Bigtable.RowRange(tabletIndex: tabletIndex), token: token), to: Bigtable.gfs)
  }

  private mutating func startReplay(of tablet: Bigtable.Tablet, _ io: inout Effects<Self>) {
    guard let position = opening.firstIndex(where: { $0.index == tablet.index && $0.token == tablet.token })
    else { return }
    opening.remove(at: position)
    replaying.append(tablet)
    if replaying.count == 1 { io.setTimer(.replay, after: settings.replayTime) }
  }

  private mutating func finishReplay(_ io: inout Effects<Self>) {
    if replaying.isEmpty { return }
    let tablet = replaying.removeFirst()
    io.report(BigtableDecision.takeOver(tablet.rows, replayedCount: tablet.memtable.count))
    serving.removeAll { $0.index == tablet.index }
    serving.append(tablet)
    // The previous owner's other tablets have moved too.
    router.refresh(&io)
    if !replaying.isEmpty { io.setTimer(.replay, after: settings.replayTime) }
  }
}

// MARK: - GFS

extension Bigtable.Server {
  private mutating func append(
    _ version: Bigtable.Version, call: Int, to rows: Bigtable.RowRange, token: Int, from server: NodeID,
    _ io: inout Effects<Self>
  ) {
    guard token == disk.storedTablets[rows.tabletIndex].token else {
      disk.rejectedWriteCount += 1
      io.report(BigtableDecision.reject(version, rows, from: server))
      io.send(.closed(rows, token: token), to: server)
      return
    }
    let timestamp = disk.storedTablets[rows.tabletIndex].append(version, call: call)
    io.send(.logged(rows, token: token, call: call, timestamp: timestamp), to: server)
  }

  private mutating func replaceFiles(
    of rows: Bigtable.RowRange, with files: Bigtable.Files, token: Int, from server: NodeID,
    _ io: inout Effects<Self>
  ) {
    guard token == disk.storedTablets[rows.tabletIndex].token else {
      io.send(.closed(rows, token: token), to: server)
      return
    }
    disk.storedTablets[rows.tabletIndex].replaceFiles(with: files)
    io.send(.saved(rows, token: token, generation: files.generation), to: server)
  }
}

// MARK: - Chubby

extension Bigtable.Server {
  private mutating func renewLock(
    _ number: Int, of server: NodeID, requestedAt time: Instant, _ io: inout Effects<Self>
  ) {
    if let previous = renewalTimestamps[server.index], time <= previous { return }
    renewalTimestamps[server.index] = time
    expireLeases(&io)
    if number == 0 || !disk.locks[server.index].isHeld {
      disk.locks[server.index] = Bigtable.Lock(number: disk.locks[server.index].number + 1)
    }
    lastRenewals[server.index] = io.monotonic
    io.send(.renewed(lock: disk.locks[server.index].number, at: time), to: server)
  }

  /// Returns how long a server has gone without renewing its lock, when Chubby's monotonic clock reads `now`.
  func timeSinceRenewal(by server: NodeID, at now: Instant) -> Duration {
    lastRenewals.isEmpty ? .zero : now - lastRenewals[server.index]
  }

  private mutating func expireLeases(_ io: inout Effects<Self>) {
    let silent = Bigtable.tabletServers.filter {
      disk.locks[$0.index].isHeld && io.monotonic - lastRenewals[$0.index] >= settings.lease
    }
    for server in silent {
      io.report(BigtableDecision.expireLock(of: server, lease: settings.lease))
      disk.locks[server.index].isHeld = false
    }
    if !silent.isEmpty { io.report(BigtableDecision.giveUp(on: silent, lease: settings.lease)) }
  }

  private func reportLocks(_ io: inout Effects<Self>) {
    io.send(.locks(disk.locks.map { $0.isHeld ? $0.number : 0 }, at: io.monotonic), to: Bigtable.master)
  }
}

// MARK: - Master

extension Bigtable.Server {
  /// Moves each tablet whose owner has lost its lock to the least loaded server that holds one.
  private mutating func reassignTablets(_ io: inout Effects<Self>) {
    if reportedLocks.isEmpty { return }
    let holders = Bigtable.tabletServers.filter { reportedLocks[$0.index] > 0 }
    for tabletIndex in Bigtable.tablets.indices {
      let owner = disk.owners[tabletIndex]
      if reportedLocks[owner.server.index] == owner.lockNumber { continue }
      let loads = Bigtable.tabletServers.map { server in disk.owners.count { $0.server == server } }
      guard let newOwner = holders.min(by: { loads[$0.index] < loads[$1.index] }) else { return }
      io.report(BigtableDecision.reassign(tablet: tabletIndex, from: owner.server, to: newOwner))
      disk.owners[tabletIndex] = Bigtable.Owner(
        server: newOwner, lockNumber: reportedLocks[newOwner.index], token: owner.token + 1)
      sendAssignment(of: tabletIndex, &io)
    }
  }

  private func sendAssignment(of tabletIndex: Int, _ io: inout Effects<Self>) {
    let owner = disk.owners[tabletIndex]
    io.send(
      .serve(Bigtable.RowRange(tabletIndex: tabletIndex), token: owner.token, lock: owner.lockNumber),
      to: owner.server)
  }
}

// MARK: - Parts of the messages and state

extension Bigtable {
  /// Identifies a tablet in a message, where it's displayed as a row range such as `m-p`.
  struct RowRange: Equatable, Sendable, CustomStringConvertible {
    let tabletIndex: Int
    var description: String { tablets[tabletIndex] }
  }

  /// A tablet server's Chubby lock. The number goes up each time the server reacquires the lock.
  struct Lock: Sendable {
    var number = 1
    var isHeld = true
  }

  /// The server that a tablet is assigned to.
  struct Owner: Equatable, Sendable {
    var server: NodeID
    /// The number of the lock that the server held when it was assigned the tablet.
    var lockNumber = 1
    /// The fencing token of this assignment.
    var token = 1
  }
}

extension Bigtable.Server.Message: RequestCarrying {
  var forwardedCall: CallID? {
    switch self {
    // A server that doesn't accept a request hands it back.
    case .forward(_, let call), .forwarded(let call, accepted: false): call
    default: nil
    }
  }

  func isWork(for operation: Int) -> Bool {
    if case .log(_, _, _, let call) = self { call == operation } else { false }
  }
}
