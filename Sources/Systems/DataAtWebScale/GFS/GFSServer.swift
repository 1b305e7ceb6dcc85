import Engine

extension GFS {
  /// An appended key-value pair. `call` is the number of the client's operation, which identifies retries.
  struct Record: Hashable, Sendable, CustomStringConvertible {
    let key: String
    let call: Int
    var value: String
    var description: String { "\(key)=\(value)" }
  }

  /// One replica of a chunk on a server's disk.
  struct Copy: Sendable {
    var version = 1
    var records: [Record] = []
    /// Whether a bit has flipped on disk. A server can only find out by verifying the checksum.
    var isDamaged = false
  }

  /// The master's record of which servers store a chunk.
  struct Place: Equatable, Sendable, Readable {
    let chunk: Int
    /// Incremented when the master picks a new replica set, so that stale replicas can be detected.
    var version = 1
    /// The servers that have every acknowledged record, primary first.
    var holders: [NodeID]
    /// The server that the chunk is being re-replicated to, if any.
    var joining: NodeID?

    /// The servers that an append passes through, in order.
    var chain: [NodeID] { holders + (joining.map { [$0] } ?? []) }

    var fields: [Field] {
      [
        Field(name: "chunk", value: .int(chunk)), Field(name: "version", value: .int(version)),
        Field(name: "on", value: .list(chain.map(Value.node))),
      ]
    }
  }

  /// A chunkserver, the master or the app, depending on its ID.
  struct Server: Node {
    typealias Request = GFS.Request
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, copy }

    enum Message: NamedKinds {
      /// The server's version of each chunk (0 if it has no replica), timestamped with its own clock.
      case heartbeat([Int], at: Instant)
      case lease(at: Instant)
      /// Tells a chunk's primary about its current replica set.
      case lead(Place)
      /// Tells a server to delete a stale replica.
      case discard(chunk: Int, version: Int)
      case find(chunk: Int, call: Int, append: Bool)
      /// The response to `find`, including the replicas that can serve reads.
      case found(Place, readers: [NodeID], call: Int)
      case fetch(chunk: Int, version: Int, call: Int)
      /// The response to `fetch`: the chunk's records, or nil if the server has no valid replica.
      case data([Record]?, call: Int)
      case add(Record, Place)
      /// Forwards all of a chunk's records to the next server in the chain.
      case store(Place, [Record], call: Int?)
      /// Confirms that every server in the chain has stored this operation's record.
      case stored(call: Int)
    }

    /// A chunkserver's replicas, or the master's metadata.
    struct Disk: Sendable, Readable {
      private var copies: [Copy?] = chunks.map { _ in nil }
      /// Empty except on the master.
      var places: [Place] = []

      subscript(chunk: Int) -> Copy? {
        get { copies[chunk - 1] }
        set { copies[chunk - 1] = newValue }
      }

      var versions: [Int] { copies.map { $0?.version ?? 0 } }

      var fields: [Field] {
        if !places.isEmpty {
          let rows = places.filter { $0.version > 1 }.map { $0.fields.map(\.value) }
          return [Field(name: "changed", value: .table(rows))]
        }
        let storedChunks = chunks.filter { self[$0] != nil }
        let records = storedChunks.flatMap { self[$0]?.records ?? [] }
        return [
          Field(name: "chunks", value: .list(storedChunks.map(Value.int))),
          Field(name: "records", value: .list(records.map { .text($0.description) })),
        ]
      }
    }

    /// A chunk that's being copied to this server.
    struct Arrival: Sendable {
      var place: Place
      var records: [Record]
      /// The appends waiting for the copy to finish. A nil entry stands for the re-replication itself.
      var calls: [Int?]
    }

    /// A client request that the app hasn't responded to yet.
    private struct Job: Sendable {
      let request: Request
      let call: CallID
      var tries = 0
      /// Whether the next heartbeat retries the request. It's toggled on every heartbeat.
      var isOld = false
    }

    let id: NodeID
    var settings: GFS
    private(set) var disk: Disk

    // Chunkserver state.
    private var leaseEnd = Instant.zero
    /// The chunks being copied here. Only the first is in progress.
    private(set) var arriving: [Arrival] = []

    // Master state. The first three arrays are indexed by server and describe its latest heartbeat.
    private var heard: [Instant] = []
    private var stamps: [Instant] = []
    private var reports: [[Int]] = []
    private var alive = servers

    // App state.
    private var jobs: [Job] = []

    init(id: NodeID, settings: GFS, disk: Disk) {
      self.id = id
      self.settings = settings
      self.disk = disk
    }

    static let fields: [NodeField<Server>] = [
      NodeField("copies", .int, "on a server: how many chunks are on its disk") { node in
        servers.contains(node.id) ? .int(node.disk.versions.count { $0 > 0 }) : .none
      },
      NodeField("gets", .int, "on a server: the chunk being copied to it") { node in
        node.arriving.first.map { .int($0.place.chunk) } ?? .none
      },
      NodeField("dead", .list(.node), "on the master: the servers it considers dead") {
        $0.id == master ? .list($0.deadServers.map(Value.node)) : .none
      },
      NodeField("open", .int, "on the app: its pending requests") {
        $0.id == app ? .int($0.jobs.count) : .none
      },
    ]

    var badge: Badge { arriving.isEmpty ? Badge() : Badge("COPY", tone: .waiting) }
    private var deadServers: [NodeID] { servers.filter { !alive.contains($0) } }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      heard = servers.map { _ in io.monotonic }
      stamps = servers.map { _ in .zero }
      reports = servers.map { _ in [] }
      wake(.heartbeat, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      if timer == .copy {
        endCopy(&io)
        return
      }
      io.setTimer(.heartbeat, after: id == master ? .seconds(1) : .milliseconds(250))
      switch id {
      case master: review(&io)
      case app: askAgain(&io)
      default: report(&io)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .flip(let chunk): flip(chunk, call, &io)
      case .read, .append:
        if id == app {
          jobs.append(Job(request: request, call: call))
          ask(jobs[jobs.count - 1], &io)
        } else if call.attempt == 1 {
          // Refuse only the first attempt, because the app may already have executed an earlier one.
          io.reply(.list([.text("ask"), .node(app)]), to: call, .refused)
        }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let versions, let time): hear(versions, at: time, from: sender, &io)
      case .lease(let time): leaseEnd = max(leaseEnd, time + settings.lease)
      case .lead(let location):
        if let records = lead(location, &io) { pass(location, records, nil, &io) }
      case .discard(let chunk, let version):
        if disk[chunk]?.version == version { disk[chunk] = nil }
      case .find(let chunk, let call, let isAppend):
        if isAppend { completeChain(of: chunk, &io) }
        let location = disk.places[chunk - 1]
        io.send(.found(location, readers: readers(of: location), call: call), to: sender)
      case .found(let location, let readers, let call): goOn(with: call, at: location, readers, &io)
      case .fetch(let chunk, let version, let call):
        let replica = check(chunk, &io)
        let isCurrent = (replica?.version ?? 0) >= version
        io.send(.data(isCurrent ? replica?.records : nil, call: call), to: sender)
      case .data(let records, let call): read(records, for: call, &io)
      case .add(let record, let location): append(record, location, &io)
      case .store(let location, let records, let call): store(location, records, call, &io)
      case .stored(let call):
        if id == app { end(call, .none, &io) } else { io.send(.stored(call: call), to: app) }
      }
    }
  }
}

// MARK: - Chunkserver

extension GFS.Server {
  private func report(_ io: inout Effects<Self>) {
    io.send(.heartbeat(disk.versions, at: io.monotonic), to: GFS.master)
  }

  private mutating func flip(_ chunk: Int, _ call: CallID, _ io: inout Effects<Self>) {
    guard var replica = disk[chunk] else {
      io.reply(.text("no replica here"), to: call, .refused)
      return
    }
    replica.isDamaged = true
    if !replica.records.isEmpty {
      replica.records[0].value = bitFlipped(replica.records[0].value, &io.random)
    }
    disk[chunk] = replica
    io.reply(.none, to: call)
  }

  /// Returns this server's replica of a chunk. If its checksum is wrong, discards it and returns nil (§5.2).
  private mutating func check(_ chunk: Int, _ io: inout Effects<Self>) -> GFS.Copy? {
    guard settings.checksum, disk[chunk]?.isDamaged == true else { return disk[chunk] }
    io.note("discards its replica of chunk \(chunk): checksum mismatch")
    disk[chunk] = nil
    report(&io)
    return nil
  }

  /// Adopts the chunk's new version as its primary and returns its records. Returns nil if this server has no
  /// valid replica, or if `location` is out of date.
  private mutating func lead(_ location: GFS.Place, _ io: inout Effects<Self>) -> [GFS.Record]? {
    guard let replica = check(location.chunk, &io), replica.version <= location.version else { return nil }
    disk[location.chunk]?.version = location.version
    return replica.records
  }

  private mutating func append(_ record: GFS.Record, _ location: GFS.Place, _ io: inout Effects<Self>) {
    // It's safe to drop the append, because the app will retry.
    guard io.monotonic < leaseEnd, var records = lead(location, &io) else { return }
    if !records.contains(where: { $0.call == record.call }) { records.append(record) }
    disk[location.chunk]?.records = records
    pass(location, records, record.call, &io)
  }

  private mutating func store(
    _ location: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>
  ) {
    guard let replica = disk[location.chunk] else {
      beginCopy(location, records, call, &io)
      return
    }
    if replica.version > location.version { return }
    // Within a version, only the primary adds records, so the longer list is the newer one.
    if replica.version < location.version || replica.records.count < records.count {
      disk[location.chunk] = GFS.Copy(version: location.version, records: records)
    }
    pass(location, records, call, &io)
  }

  /// Forwards the records to the next server in the chain. The last server confirms the append instead.
  private func pass(_ location: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>) {
    let chain = location.chain
    let next = (chain.firstIndex(of: id) ?? 0) + 1
    if next < chain.count {
      io.send(.store(location, records, call: call), to: chain[next])
    } else if let call {
      io.send(.stored(call: call), to: next == 1 ? GFS.app : chain[0])
    }
  }

  /// Queues the transfer of a whole chunk, or updates the transfer that's already queued for it.
  private mutating func beginCopy(
    _ location: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>
  ) {
    guard let index = arriving.firstIndex(where: { $0.place.chunk == location.chunk }) else {
      arriving.append(Arrival(place: location, records: records, calls: [call]))
      if arriving.count == 1 { io.setTimer(.copy, after: settings.copying) }
      return
    }
    let existing = arriving[index]
    if (location.version, records.count) >= (existing.place.version, existing.records.count) {
      arriving[index].place = location
      arriving[index].records = records
    }
    if !existing.calls.contains(call) { arriving[index].calls.append(call) }
  }

  private mutating func endCopy(_ io: inout Effects<Self>) {
    let transfer = arriving.removeFirst()
    disk[transfer.place.chunk] = GFS.Copy(version: transfer.place.version, records: transfer.records)
    for call in transfer.calls { pass(transfer.place, transfer.records, call, &io) }
    report(&io)
    if !arriving.isEmpty { io.setTimer(.copy, after: settings.copying) }
  }
}

// MARK: - Master

extension GFS.Server {
  /// Returns the chunk's holders that are alive and haven't reported losing their replica.
  private func readers(of location: GFS.Place) -> [NodeID] {
    location.holders.filter { server in
      let report = reports[server.index]
      return alive.contains(server) && (report.isEmpty || report[location.chunk - 1] > 0)
    }
  }

  private mutating func change(
    _ chunk: Int, to holders: [NodeID], joining: NodeID?, _ io: inout Effects<Self>
  ) {
    let version = disk.places[chunk - 1].version + 1  // §4.5
    let location = GFS.Place(chunk: chunk, version: version, holders: holders, joining: joining)
    disk.places[chunk - 1] = location
    io.send(.lead(location), to: holders[0])
  }

  /// Removes dead servers from the chunk's chain, because they would block every append.
  private mutating func completeChain(of chunk: Int, _ io: inout Effects<Self>) {
    let location = disk.places[chunk - 1]
    let holders = readers(of: location)
    let joining = location.joining.flatMap { alive.contains($0) ? $0 : nil }
    if holders.isEmpty || holders == location.holders && joining == location.joining { return }
    change(chunk, to: holders, joining: joining, &io)
  }

  private mutating func hear(
    _ versions: [Int], at time: Instant, from server: NodeID, _ io: inout Effects<Self>
  ) {
    // Don't let a delayed heartbeat overwrite a newer one.
    guard time >= stamps[server.index] else { return }
    heard[server.index] = io.monotonic
    stamps[server.index] = time
    reports[server.index] = versions
    io.send(.lease(at: time), to: server)
    for location in disk.places {
      let version = versions[location.chunk - 1]
      if location.joining == server, version >= location.version {
        disk.places[location.chunk - 1].holders.append(server)
        disk.places[location.chunk - 1].joining = nil
      } else if version > 0, version < location.version, !location.chain.contains(server) {
        io.send(.discard(chunk: location.chunk, version: version), to: server)
      }
    }
    repair(&io)
  }

  /// Resends the replica set of any chunk whose replicas are behind, then continues re-replication.
  private mutating func review(_ io: inout Effects<Self>) {
    for location in disk.places {
      // The message to the primary, or one further down the chain, may have been lost.
      let isBehind = location.chain.contains { server in
        let version = reports[server.index].isEmpty ? 0 : reports[server.index][location.chunk - 1]
        return server == location.joining || version > 0 && version < location.version
      }
      if isBehind { io.send(.lead(location), to: location.holders[0]) }
    }
    repair(&io)
  }

  /// Detects dead servers and starts re-replicating one chunk, unless a copy is already in progress. Copying
  /// one chunk at a time limits the impact on clients (§4.3).
  private mutating func repair(_ io: inout Effects<Self>) {
    let responsive = GFS.servers.filter { io.monotonic - heard[$0.index] < settings.lease }
    for server in alive where !responsive.contains(server) {
      io.note("declares \(server) dead: no heartbeat for \(settings.lease.text)")
    }
    alive = responsive
    var underReplicated: [(chunk: Int, holders: [NodeID])] = []
    for location in disk.places {
      let holders = readers(of: location)
      if let joining = location.joining, alive.contains(joining), holders == location.holders { return }
      if !holders.isEmpty, holders.count < min(GFS.copies, alive.count) {
        underReplicated.append((location.chunk, holders))
      }
    }
    let next =
      settings.repair == .number
      ? underReplicated.first : underReplicated.min { $0.holders.count < $1.holders.count }  // §4.3
    guard let next, let target = target(besides: next.holders) else { return }
    io.note("re-replicates chunk \(next.chunk) to \(target): it has \(next.holders.count) of 3 replicas")
    change(next.chunk, to: next.holders, joining: target, &io)
  }

  /// Picks a server for a new replica: the one with the fewest chunks, preferably in another rack (§4.2).
  private func target(besides holders: [NodeID]) -> NodeID? {
    let candidates = alive.filter { !holders.contains($0) }
    let racks = Set(holders.map(GFS.rack(of:)))
    let inOtherRacks = candidates.filter { !racks.contains(GFS.rack(of: $0)) }
    let shortlist = settings.placement == .any || inOtherRacks.isEmpty ? candidates : inOtherRacks
    let loads = GFS.servers.map { server in disk.places.count { $0.chain.contains(server) } }
    return shortlist.min { loads[$0.index] < loads[$1.index] }
  }
}

// MARK: - App

extension GFS.Server {
  private func ask(_ job: Job, _ io: inout Effects<Self>) {
    let chunk = GFS.chunk(of: job.request.key ?? "")
    let isAppend = job.request.effect == .write
    io.send(.find(chunk: chunk, call: job.call.number, append: isAppend), to: GFS.master)
  }

  /// Retries each pending request on every second heartbeat.
  private mutating func askAgain(_ io: inout Effects<Self>) {
    for index in jobs.indices {
      if jobs[index].isOld {
        jobs[index].tries += 1
        ask(jobs[index], &io)
      }
      jobs[index].isOld.toggle()
    }
  }

  /// Sends a pending request to a chunkserver, now that the master has said where its chunk is.
  private func goOn(with call: Int, at location: GFS.Place, _ readers: [NodeID], _ io: inout Effects<Self>) {
    guard !readers.isEmpty, let job = jobs.first(where: { $0.call.number == call }) else { return }
    if case .append(let key, let value) = job.request {
      io.send(.add(GFS.Record(key: key, call: call, value: value), location), to: location.holders[0])
    } else {
      let server = readers[job.tries % readers.count]
      io.send(.fetch(chunk: location.chunk, version: location.version, call: call), to: server)
    }
  }

  private mutating func read(_ records: [GFS.Record]?, for call: Int, _ io: inout Effects<Self>) {
    guard let index = jobs.firstIndex(where: { $0.call.number == call }) else { return }
    if let records {
      let matches = records.filter { $0.key == jobs[index].request.key }
      end(call, .list(matches.map { .text($0.value) }), &io)
      return
    }
    // Another replica may be intact. After trying all of them, wait for the next periodic retry.
    jobs[index].tries += 1
    if jobs[index].tries % GFS.copies != 0 { ask(jobs[index], &io) }
  }

  private mutating func end(_ call: Int, _ value: Value, _ io: inout Effects<Self>) {
    for job in jobs where job.call.number == call { io.reply(value, to: job.call) }
    jobs.removeAll { $0.call.number == call }
  }
}
