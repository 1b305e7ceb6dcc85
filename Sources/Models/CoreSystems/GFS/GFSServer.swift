import Engine

extension GFS {
  /// A chunkserver, the master or the app (the client library), depending on its ID. In messages, `call` is
  /// the number of a client's operation.
  ///
  /// The master tracks which servers hold each chunk, but data never passes through it. The `app` node acts
  /// as the client library. It asks the master where a chunk is, then either reads from any replica or sends
  /// an append to the first replica, which is the primary. The primary orders the records and forwards them
  /// along the chain of replicas. An append is acknowledged once every replica has it. Until then, the app
  /// retries, and each retry that reaches the primary adds the record again.
  ///
  /// The app caches the master's answers, so a read only asks again once every cached replica has failed it.
  /// In the real GFS, that can make a read stale (§2.7.1). Here, every append goes through the same app,
  /// which therefore knows what version to ask for.
  ///
  /// The app's side is in `GFSClientLibrary.swift`, and the types for chunks are in `GFSChunks.swift`.
  struct Server: Node {
    typealias Request = GFS.Request
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, copy }

    enum Message: NamedKinds {
      /// The server's version of each chunk (0 if it has no replica), timestamped with its own clock.
      case heartbeat([Int], at: Instant)
      /// Renews a server's lease, which runs from the heartbeat timestamp that this message echoes.
      case lease(at: Instant)
      /// Tells a chunk's primary about its current replica set.
      case lead(ChunkLocation)
      /// Tells a server to delete a replica that the chunk no longer needs.
      case discard(chunk: Int, version: Int)
      /// Asks the master where a chunk is.
      case find(chunk: Int, call: Int, append: Bool)
      /// The response to `find`. `readers` lists the servers that can serve reads.
      case found(ChunkLocation, readers: [NodeID], call: Int)
      /// Asks a server for a chunk's records, if its replica has at least this version.
      case fetch(chunk: Int, version: Int, call: Int)
      /// The response to `fetch`: the chunk's records, or nil if the server has no valid replica.
      case data(CallLog<Record>?, call: Int)
      /// Asks a chunk's primary to append a record.
      case add(Record, ChunkLocation)
      /// Forwards all of a chunk's records to the next server in the chain.
      case store(ChunkLocation, CallLog<Record>, call: Int?)
      /// Confirms that every server in the chain has stored this operation's record.
      case stored(call: Int)
    }

    /// A chunkserver's replicas, or the master's metadata.
    struct Disk: Sendable, Inspectable {
      private(set) var replicas: [ChunkReplica?] = chunks.map { _ in nil }
      /// Empty except on the master.
      var locations: [ChunkLocation] = []
      var refusals = RefusalLog()

      subscript(chunk: Int) -> ChunkReplica? {
        get { replicas[chunk - 1] }
        set { replicas[chunk - 1] = newValue }
      }

      var versions: [Int] { replicas.map { $0?.version ?? 0 } }
    }

    let id: NodeID
    var settings: GFS
    private(set) var disk: Disk
    /// The settings that the chunks were first placed with, so that the diagram can spot new copies.
    private(set) var initialSettings: GFS

    // Chunkserver state.
    private var leaseEnd = Instant.zero
    /// The last append that this server dropped since its lease ran out. Only the story uses it.
    private(set) var unleasedAppend: Record?
    /// The chunks being copied here. Only the first is in progress.
    private(set) var transfers: [Transfer] = []

    // Master state. The first three arrays describe each chunkserver's latest heartbeat, by server index.
    private var lastHeard: [Instant] = []
    private var heartbeatTimestamps: [Instant] = []
    private var reportedVersions: [[Int]] = []
    /// The chunkservers that the master considers alive.
    private var liveServers = servers
    /// The earliest time at which the master may start another copy.
    private var repairStart = Instant.zero

    // App state.
    var pendingRequests: [PendingRequest] = []
    /// By chunk number.
    var cachedLocations: [Int: CachedLocation] = [:]

    init(id: NodeID, settings: GFS, disk: Disk) {
      self.id = id
      self.settings = settings
      self.disk = disk
      initialSettings = settings
    }

    var deadServers: [NodeID] { servers.filter { !liveServers.contains($0) } }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      lastHeard = servers.map { _ in io.monotonic }
      heartbeatTimestamps = servers.map { _ in .zero }
      reportedVersions = servers.map { _ in [] }
      wake(.heartbeat, &io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .flip(let chunk): flipBit(in: chunk, call: call, &io)
      case .read, .append:
        if id == app {
          pendingRequests.append(PendingRequest(request: request, call: call, start: io.monotonic))
          attemptRequest(at: pendingRequests.count - 1, &io)
        } else if call.attempt == 1 {
          // Refuse only the first attempt, because the app may already have executed an earlier one.
          io.reply(.redirect(to: app), to: call, .refused)
        }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let versions, let time): handleHeartbeat(versions, at: time, from: sender, &io)
      case .lease(let time):
        leaseEnd = max(leaseEnd, time + settings.lease)
        if io.monotonic < leaseEnd { unleasedAppend = nil }
      case .lead(let location):
        if let records = becomePrimary(location, &io) { forward(location, records: records, call: nil, &io) }
      case .discard(let chunk, let version):
        guard disk[chunk]?.version == version else { return }
        io.report(GFSDecision.deleteLeftover(chunk: chunk))
        disk[chunk] = nil
      case .find(let chunk, let call, let isAppend):
        if isAppend { prepareAppend(to: chunk, &io) }
        let location = disk.locations[chunk - 1]
        io.send(.found(location, readers: liveHolders(of: location), call: call), to: sender)
      case .found(let location, let readers, let call):
        dispatchRequest(for: call, at: location, readers: readers, &io)
      case .fetch(let chunk, let version, let call):
        let replica = verifiedReplica(chunk, &io)
        let isCurrent = (replica?.version ?? 0) >= version
        io.send(.data(isCurrent ? replica?.records : nil, call: call), to: sender)
      case .data(let records, let call): handleData(records, for: call, &io)
      case .add(let record, let location): append(record, location, &io)
      case .store(let location, let records, let call): store(location, records: records, call: call, &io)
      case .stored(let call):
        if id == app { complete(call, .none, &io) } else { io.send(.stored(call: call), to: app) }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      if timer == .copy {
        finishTransfer(&io)
        return
      }
      io.setTimer(.heartbeat, after: id == master ? .seconds(1) : heartbeatInterval)
      switch id {
      case master: reconcile(&io)
      case app: retryPendingRequests(&io)
      default: sendHeartbeat(&io)
      }
    }

    mutating func inheritStatistics(from previous: Server) { initialSettings = previous.initialSettings }
  }
}

// MARK: - Chunkserver

extension GFS.Server {
  /// A chunk that's being copied to this server.
  struct Transfer: Sendable {
    var location: GFS.ChunkLocation
    var records: CallLog<GFS.Record>
    /// The operation numbers of the appends that are waiting for the copy to finish. A nil entry stands for
    /// the re-replication itself.
    var calls: [Int?]
  }

  private func sendHeartbeat(_ io: inout Effects<Self>) {
    io.send(.heartbeat(disk.versions, at: io.monotonic), to: GFS.master)
  }

  private mutating func flipBit(in chunk: Int, call: CallID, _ io: inout Effects<Self>) {
    let objection: Value? = disk[chunk] == nil ? .text("no replica here") : nil
    guard disk.refusals.admit(call, unless: objection, &io), var replica = disk[chunk] else { return }
    replica.isCorrupt = true
    if !replica.records.isEmpty {
      replica.records[0].value = bitFlipped(replica.records[0].value, &io.random)
    }
    disk[chunk] = replica
    io.reply(.none, to: call)
  }

  /// Returns this server's replica of a chunk. If checksums are on and the replica is corrupt, discards the
  /// replica and returns nil (§5.2).
  private mutating func verifiedReplica(_ chunk: Int, _ io: inout Effects<Self>) -> GFS.ChunkReplica? {
    guard settings.usesChecksums, disk[chunk]?.isCorrupt == true else { return disk[chunk] }
    io.report(GFSDecision.discardCorrupt(chunk: chunk))
    disk[chunk] = nil
    sendHeartbeat(&io)
    return nil
  }

  /// Adopts the chunk's new version as its primary and returns its records. Returns nil if this server has no
  /// valid replica, or if `location` is out of date.
  private mutating func becomePrimary(
    _ location: GFS.ChunkLocation, _ io: inout Effects<Self>
  ) -> CallLog<GFS.Record>? {
    guard let replica = verifiedReplica(location.chunk, &io), replica.version <= location.version else {
      return nil
    }
    disk[location.chunk]?.version = location.version
    return replica.records
  }

  private mutating func append(_ record: GFS.Record, _ location: GFS.ChunkLocation, _ io: inout Effects<Self>)
  {
    if io.monotonic >= leaseEnd { unleasedAppend = record }
    // It's safe to drop the append, because the app will retry.
    guard io.monotonic < leaseEnd, var records = becomePrimary(location, &io) else { return }
    if records.contains(call: record.callNumber) {
      io.report(GFSDecision.appendDuplicate(chunk: location.chunk))
    }
    records.append(record)  // At least once (§3.3)
    disk[location.chunk]?.records = records
    forward(location, records: records, call: record.callNumber, &io)
  }

  private mutating func store(
    _ location: GFS.ChunkLocation, records: CallLog<GFS.Record>, call: Int?, _ io: inout Effects<Self>
  ) {
    guard let replica = disk[location.chunk] else {
      startTransfer(location, records: records, call: call, &io)
      return
    }
    if replica.version > location.version { return }
    // Within a version, only the primary adds records, so the longer list is the newer one.
    if replica.version < location.version || replica.records.count < records.count {
      disk[location.chunk] = GFS.ChunkReplica(version: location.version, records: records)
    }
    forward(location, records: records, call: call, &io)
  }

  /// Forwards the records to the next server in the chain. The last server confirms the append instead.
  private func forward(
    _ location: GFS.ChunkLocation, records: CallLog<GFS.Record>, call: Int?, _ io: inout Effects<Self>
  ) {
    let chain = location.chain
    let nextIndex = (chain.firstIndex(of: id) ?? 0) + 1
    if nextIndex < chain.count {
      io.send(.store(location, records, call: call), to: chain[nextIndex])
    } else if let call {
      // The confirmation goes back through the primary, unless this server is the primary.
      io.send(.stored(call: call), to: nextIndex == 1 ? GFS.app : chain[0])
    }
  }

  /// Queues the transfer of a whole chunk, or updates the transfer that's already queued for it.
  private mutating func startTransfer(
    _ location: GFS.ChunkLocation, records: CallLog<GFS.Record>, call: Int?, _ io: inout Effects<Self>
  ) {
    guard let index = transfers.firstIndex(where: { $0.location.chunk == location.chunk }) else {
      transfers.append(Transfer(location: location, records: records, calls: [call]))
      if transfers.count == 1 { io.setTimer(.copy, after: settings.copyTime) }
      return
    }
    let existing = transfers[index]
    if (location.version, records.count) >= (existing.location.version, existing.records.count) {
      transfers[index].location = location
      transfers[index].records = records
    }
    if !existing.calls.contains(call) { transfers[index].calls.append(call) }
  }

  private mutating func finishTransfer(_ io: inout Effects<Self>) {
    let transfer = transfers.removeFirst()
    disk[transfer.location.chunk] = GFS.ChunkReplica(
      version: transfer.location.version, records: transfer.records)
    for call in transfer.calls { forward(transfer.location, records: transfer.records, call: call, &io) }
    sendHeartbeat(&io)
    if !transfers.isEmpty { io.setTimer(.copy, after: settings.copyTime) }
  }
}

// MARK: - Master

extension GFS.Server {
  /// Returns the chunk's holders that are alive and haven't reported losing their replica.
  private func liveHolders(of location: GFS.ChunkLocation) -> [NodeID] {
    location.holders.filter { server in
      let report = reportedVersions[server.index]
      return liveServers.contains(server) && (report.isEmpty || report[location.chunk - 1] > 0)
    }
  }

  /// Gives a chunk a new replica set and version, and notifies its primary (§4.5).
  private mutating func reassign(
    _ chunk: Int, to holders: [NodeID], joining: NodeID?, _ io: inout Effects<Self>
  ) {
    let old = disk.locations[chunk - 1]
    let location = GFS.ChunkLocation(
      chunk: chunk, version: old.version + 1, holders: holders, joining: joining,
      spares: old.upToDateServers.filter { !holders.contains($0) })
    disk.locations[chunk - 1] = location
    io.send(.lead(location), to: holders[0])
  }

  /// Removes servers that are dead or have lost their replica from the chunk's chain, because they would
  /// block every append. Does nothing if no holder would be left.
  private mutating func prepareAppend(to chunk: Int, _ io: inout Effects<Self>) {
    let location = disk.locations[chunk - 1]
    let holders = liveHolders(of: location)
    let joining = location.joining.flatMap { liveServers.contains($0) ? $0 : nil }
    if holders.isEmpty { return }
    if holders != location.holders || joining != location.joining {
      io.report(GFSDecision.shortenChain(chunk: chunk, to: holders))
      reassign(chunk, to: holders, joining: joining, &io)
    }
    // Any replica outside the chain is about to miss a write.
    disk.locations[chunk - 1].spares = []
  }

  private mutating func handleHeartbeat(
    _ versions: [Int], at time: Instant, from server: NodeID, _ io: inout Effects<Self>
  ) {
    // Don't let a delayed heartbeat overwrite a newer one.
    guard time >= heartbeatTimestamps[server.index] else { return }
    let gap = time - heartbeatTimestamps[server.index]
    if !liveServers.contains(server), gap > .zero, gap <= GFS.heartbeatInterval {
      io.report(GFSDecision.retract(server))
    }
    lastHeard[server.index] = io.monotonic
    heartbeatTimestamps[server.index] = time
    reportedVersions[server.index] = versions
    io.send(.lease(at: time), to: server)
    // When a partition heals, the other servers are right behind this one, so their chunks need no copies.
    if !liveServers.contains(server) { repairStart = io.monotonic + GFS.heartbeatInterval }
    detectDeadServers(&io)
    for location in disk.locations where !location.holders.contains(server) {
      reviewReplica(on: server, version: versions[location.chunk - 1], of: location, &io)
    }
    reReplicate(&io)
  }

  /// Decides whether to count, keep or delete the replica that a server other than a holder has reported.
  private mutating func reviewReplica(
    on server: NodeID, version: Int, of location: GFS.ChunkLocation, _ io: inout Effects<Self>
  ) {
    let index = location.chunk - 1
    if location.joining == server, version >= location.version {
      disk.locations[index].holders.append(server)
      disk.locations[index].joining = nil
    } else if version > 0 {
      let holders = liveHolders(of: location)
      if location.spares.contains(server), holders.count < GFS.replicationFactor {
        io.report(GFSDecision.takeBack(chunk: location.chunk, on: server))
        let needsCopy = holders.count + 1 < GFS.replicationFactor && location.joining != server
        reassign(location.chunk, to: holders + [server], joining: needsCopy ? location.joining : nil, &io)
        return
      }
      // A master that has just restarted only assumes that the holders are alive.
      let confirmedCount = holders.count { !reportedVersions[$0.index].isEmpty }
      guard version < location.version, confirmedCount >= GFS.replicationFactor else { return }
      io.send(.discard(chunk: location.chunk, version: version), to: server)
    }
    if let spare = location.spares.firstIndex(of: server) { disk.locations[index].spares.remove(at: spare) }
  }

  /// Resends the replica set of any chunk whose replicas are behind, then continues re-replication.
  private mutating func reconcile(_ io: inout Effects<Self>) {
    for location in disk.locations {
      // The message to the primary, or one further down the chain, may have been lost.
      let isBehind = location.chain.contains { server in
        let report = reportedVersions[server.index]
        let version = report.isEmpty ? 0 : report[location.chunk - 1]
        return server == location.joining || version > 0 && version < location.version
      }
      if isBehind { io.send(.lead(location), to: location.holders[0]) }
    }
    detectDeadServers(&io)
    reReplicate(&io)
  }

  private mutating func detectDeadServers(_ io: inout Effects<Self>) {
    let responsiveServers = GFS.servers.filter { io.monotonic - lastHeard[$0.index] < settings.lease }
    let silentServers = liveServers.filter { !responsiveServers.contains($0) }
    for server in silentServers {
      io.report(GFSDecision.declareDead(server, lease: settings.lease))
    }
    if !silentServers.isEmpty {
      io.report(GFSDecision.giveUp(on: silentServers, lease: settings.lease))
    }
    liveServers = responsiveServers
  }

  /// Starts re-replicating one chunk, unless a copy is already in progress. Copying one chunk at a time
  /// limits the impact on clients (§4.3).
  private mutating func reReplicate(_ io: inout Effects<Self>) {
    guard io.monotonic >= repairStart else { return }
    var underReplicated: [(chunk: Int, holders: [NodeID])] = []
    for location in disk.locations {
      let holders = liveHolders(of: location)
      // Stop if this chunk is still being copied.
      if let joining = location.joining, liveServers.contains(joining), holders == location.holders { return }
      if !holders.isEmpty, holders.count < min(GFS.replicationFactor, liveServers.count) {
        underReplicated.append((location.chunk, holders))
      }
    }
    let next =
      settings.repair == .number
      ? underReplicated.first : underReplicated.min { $0.holders.count < $1.holders.count }  // §4.3
    guard let next, let target = replicationTarget(excluding: next.holders) else { return }
    io.report(GFSDecision.reReplicate(chunk: next.chunk, to: target, replicaCount: next.holders.count))
    reassign(next.chunk, to: next.holders, joining: target, &io)
  }

  /// Picks a server for a new replica: the one with the fewest chunks, preferably in another rack (§4.2).
  private func replicationTarget(excluding holders: [NodeID]) -> NodeID? {
    let candidates = liveServers.filter { !holders.contains($0) }
    let racks = Set(holders.map(GFS.rack(of:)))
    let inOtherRacks = candidates.filter { !racks.contains(GFS.rack(of: $0)) }
    let shortlist = settings.placement == .any || inOtherRacks.isEmpty ? candidates : inOtherRacks
    let loads = GFS.servers.map { server in disk.locations.count { $0.chain.contains(server) } }
    return shortlist.min { loads[$0.index] < loads[$1.index] }
  }
}

extension GFS.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    switch self {
    case .find(_, let call, _), .fetch(_, _, let call): call == operation
    case .add(let record, _): record.callNumber == operation
    default: false
    }
  }
}

extension GFS.Server.Disk {
  var fields: [Field] {
    if !locations.isEmpty {
      let rows = locations.filter { $0.version > 1 }.map { $0.fields.map(\.value) }
      return [Field(name: "changed", value: .table(rows))]
    }
    let storedChunks = GFS.chunks.filter { self[$0] != nil }
    let records = storedChunks.flatMap { self[$0]?.records ?? [] }
    return [
      Field(name: "chunks", value: .list(storedChunks.map(Value.int))),
      Field(name: "records", value: .list(records.map { .text($0.description) })),
    ]
  }
}
