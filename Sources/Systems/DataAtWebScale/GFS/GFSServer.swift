import Engine

extension GFS {
  /// What a client has appended. The number of its operation tells equal records apart.
  struct Record: Hashable, Sendable, CustomStringConvertible {
    let key: String
    let call: Int
    var value: String
    var description: String { "\(key)=\(value)" }
  }
  /// A copy of a chunk on a disk.
  struct Copy: Sendable {
    var version = 1
    var records: [Record] = []
    /// Whether a bit has flipped since it was written. A server learns this only from the checksum.
    var isDamaged = false
  }
  /// Which servers have a chunk, as the master has decided it.
  struct Place: Equatable, Sendable, Readable {
    let chunk: Int
    /// It grows with each change. So a copy that has missed one is known by its version.
    var version = 1
    /// Those who have everything that clients were told ok for. The first of them is the primary.
    var holders: [NodeID]
    /// Who is getting a copy.
    var joining: NodeID?

    /// The way of a record.
    var chain: [NodeID] { holders + (joining.map { [$0] } ?? []) }
    var fields: [Field] {
      [
        Field(name: "chunk", value: .int(chunk)), Field(name: "version", value: .int(version)),
        Field(name: "on", value: .list(chain.map(Value.node))),
      ]
    }
  }

  /// A server with its disk, the master, or the app that clients ask.
  struct Server: Node {
    typealias Request = GFS.Request
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat, copy }
    enum Message: NamedKinds {
      /// The versions of the 24 chunks on a server, 0 for none, and the time on its clock.
      case heartbeat([Int], at: Instant)
      case lease(at: Instant)
      /// The master has changed the place of a chunk: this is for its primary.
      case lead(Place)
      /// The master tells a server to throw away an old copy.
      case discard(chunk: Int, version: Int)
      case find(chunk: Int, call: Int, append: Bool)
      /// The answer to that, and who can be asked to read.
      case found(Place, readers: [NodeID], call: Int)
      case fetch(chunk: Int, version: Int, call: Int)
      /// The records of a chunk; nil if the server has no good copy.
      case data([Record]?, call: Int)
      case add(Record, Place)
      /// All records of a chunk, for the next server of the chain.
      case store(Place, [Record], call: Int?)
      /// The whole chain has the record of this operation.
      case stored(call: Int)
    }
    struct Disk: Sendable, Readable {
      private var copies: [Copy?] = chunks.map { _ in nil }
      /// On the master.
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
        let held = chunks.filter { self[$0] != nil }
        let records = held.flatMap { self[$0]?.records ?? [] }
        return [
          Field(name: "chunks", value: .list(held.map(Value.int))),
          Field(name: "records", value: .list(records.map { .text($0.description) })),
        ]
      }
    }
    /// A chunk that is being copied to a server, and the operations that wait for that.
    struct Arrival: Sendable { var place: Place, records: [Record], calls: [Int?] }
    /// A request that the app has not answered yet. Old: since the last heartbeat.
    private struct Job: Sendable {
      let request: Request
      let call: CallID
      var tries = 0
      var isOld = false
    }

    let id: NodeID
    var settings: GFS
    private(set) var disk: Disk
    /// On a server: when its lease ends, and what is being copied to it, one chunk after the other.
    private var leaseEnd = Instant.zero
    private(set) var arriving: [Arrival] = []
    /// On the master: when it has heard last of each server, the time on the server's clock, and what it has.
    private var heard: [Instant] = []
    private var stamps: [Instant] = []
    private var reports: [[Int]] = []
    private var alive = servers
    /// On the app.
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
      if timer == .copy { return endCopy(&io) }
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
          // Later attempts get no answer, because the app may have carried out an earlier one.
          io.reply(.list([.text("ask"), .node(app)]), to: call, .refused)
        }
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let versions, let time): hear(versions, at: time, from: sender, &io)
      case .lease(let time): leaseEnd = max(leaseEnd, time + settings.lease)
      case .lead(let place):
        if let records = lead(place, &io) { pass(place, records, nil, &io) }
      case .discard(let chunk, let version): if disk[chunk]?.version == version { disk[chunk] = nil }
      case .find(let chunk, let call, let isAppend):
        if isAppend { completeChain(of: chunk, &io) }
        let place = disk.places[chunk - 1]
        io.send(.found(place, readers: readers(of: place), call: call), to: sender)
      case .found(let place, let readers, let call): goOn(with: call, at: place, readers, &io)
      case .fetch(let chunk, let version, let call):
        let copy = check(chunk, &io)
        let isCurrent = (copy?.version ?? 0) >= version
        io.send(.data(isCurrent ? copy?.records : nil, call: call), to: sender)
      case .data(let records, let call): read(records, for: call, &io)
      case .add(let record, let place): append(record, place, &io)
      case .store(let place, let records, let call): store(place, records, call, &io)
      case .stored(let call):
        if id == app { end(call, .none, &io) } else { io.send(.stored(call: call), to: app) }
      }
    }
  }
}

// MARK: - A server

extension GFS.Server {
  private func report(_ io: inout Effects<Self>) {
    io.send(.heartbeat(disk.versions, at: io.monotonic), to: GFS.master)
  }
  private mutating func flip(_ chunk: Int, _ call: CallID, _ io: inout Effects<Self>) {
    guard var copy = disk[chunk] else { return io.reply(.text("no replica here"), to: call, .refused) }
    copy.isDamaged = true
    if !copy.records.isEmpty { copy.records[0].value = bitFlipped(copy.records[0].value, &io.random) }
    disk[chunk] = copy
    io.reply(.none, to: call)
  }
  /// The copy of a chunk, unless its checksum is wrong. Such a copy is thrown away (5.2).
  private mutating func check(_ chunk: Int, _ io: inout Effects<Self>) -> GFS.Copy? {
    guard settings.checksum, disk[chunk]?.isDamaged == true else { return disk[chunk] }
    io.note("discards its replica of chunk \(chunk): checksum mismatch")
    disk[chunk] = nil
    report(&io)
    return nil
  }
  /// Takes over the place of a chunk as its primary. Returns the records, or nil if it cannot lead.
  private mutating func lead(_ place: GFS.Place, _ io: inout Effects<Self>) -> [GFS.Record]? {
    guard let copy = check(place.chunk, &io), copy.version <= place.version else { return nil }
    disk[place.chunk]?.version = place.version
    return copy.records
  }
  private mutating func append(_ record: GFS.Record, _ place: GFS.Place, _ io: inout Effects<Self>) {
    // Without an answer, the app asks again.
    guard io.monotonic < leaseEnd, var records = lead(place, &io) else { return }
    if !records.contains(where: { $0.call == record.call }) { records.append(record) }
    disk[place.chunk]?.records = records
    pass(place, records, record.call, &io)
  }
  private mutating func store(
    _ place: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>
  ) {
    guard let copy = disk[place.chunk] else { return beginCopy(place, records, call, &io) }
    if copy.version > place.version { return }
    // Within a version, only the primary adds records, so the longer list is the newer one.
    if copy.version < place.version || copy.records.count < records.count {
      disk[place.chunk] = GFS.Copy(version: place.version, records: records)
    }
    pass(place, records, call, &io)
  }
  /// Sends the records to the next server of the chain. After the last one, the primary hears of it.
  private func pass(_ place: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>) {
    let chain = place.chain
    let next = (chain.firstIndex(of: id) ?? 0) + 1
    if next < chain.count {
      io.send(.store(place, records, call: call), to: chain[next])
    } else if let call {
      io.send(.stored(call: call), to: next == 1 ? GFS.app : chain[0])
    }
  }

  /// A whole chunk takes its time.
  private mutating func beginCopy(
    _ place: GFS.Place, _ records: [GFS.Record], _ call: Int?, _ io: inout Effects<Self>
  ) {
    guard let index = arriving.firstIndex(where: { $0.place.chunk == place.chunk }) else {
      arriving.append(Arrival(place: place, records: records, calls: [call]))
      if arriving.count == 1 { io.setTimer(.copy, after: settings.copying) }
      return
    }
    let last = arriving[index]
    if (place.version, records.count) >= (last.place.version, last.records.count) {
      arriving[index].place = place
      arriving[index].records = records
    }
    if !last.calls.contains(call) { arriving[index].calls.append(call) }
  }
  private mutating func endCopy(_ io: inout Effects<Self>) {
    let arrival = arriving.removeFirst()
    disk[arrival.place.chunk] = GFS.Copy(version: arrival.place.version, records: arrival.records)
    for call in arrival.calls { pass(arrival.place, arrival.records, call, &io) }
    report(&io)
    if !arriving.isEmpty { io.setTimer(.copy, after: settings.copying) }
  }
}

// MARK: - The master

extension GFS.Server {
  /// Who has the chunk and runs.
  private func readers(of place: GFS.Place) -> [NodeID] {
    place.holders.filter { server in
      let report = reports[server.index]
      return alive.contains(server) && (report.isEmpty || report[place.chunk - 1] > 0)
    }
  }
  private mutating func change(
    _ chunk: Int, to holders: [NodeID], joining: NodeID?, _ io: inout Effects<Self>
  ) {
    let version = disk.places[chunk - 1].version + 1  // 4.5
    let place = GFS.Place(chunk: chunk, version: version, holders: holders, joining: joining)
    disk.places[chunk - 1] = place
    io.send(.lead(place), to: holders[0])
  }
  /// Takes dead servers out of the chain, because no record would get past them.
  private mutating func completeChain(of chunk: Int, _ io: inout Effects<Self>) {
    let place = disk.places[chunk - 1]
    let holders = readers(of: place)
    let joining = place.joining.flatMap { alive.contains($0) ? $0 : nil }
    if holders.isEmpty || holders == place.holders && joining == place.joining { return }
    change(chunk, to: holders, joining: joining, &io)
  }
  private mutating func hear(
    _ versions: [Int], at time: Instant, from server: NodeID, _ io: inout Effects<Self>
  ) {
    // An older report must not hide a newer one.
    guard time >= stamps[server.index] else { return }
    heard[server.index] = io.monotonic
    stamps[server.index] = time
    reports[server.index] = versions
    io.send(.lease(at: time), to: server)
    for place in disk.places {
      let version = versions[place.chunk - 1]
      if place.joining == server, version >= place.version {
        disk.places[place.chunk - 1].holders.append(server)
        disk.places[place.chunk - 1].joining = nil
      } else if version > 0, version < place.version, !place.chain.contains(server) {
        io.send(.discard(chunk: place.chunk, version: version), to: server)
      }
    }
    repair(&io)
  }
  private mutating func review(_ io: inout Effects<Self>) {
    for place in disk.places {
      // The message to the primary may be lost, or what it sent along the chain.
      let isBehind = place.chain.contains { server in
        let version = reports[server.index].isEmpty ? 0 : reports[server.index][place.chunk - 1]
        return server == place.joining || version > 0 && version < place.version
      }
      if isBehind { io.send(.lead(place), to: place.holders[0]) }
    }
    repair(&io)
  }
  /// Gives one chunk another copy. The next one waits until this is done, so that clients are not slowed down
  /// much (4.3).
  private mutating func repair(_ io: inout Effects<Self>) {
    let running = GFS.servers.filter { io.monotonic - heard[$0.index] < settings.lease }
    for server in alive where !running.contains(server) {
      io.note("declares \(server) dead: no heartbeat for \(settings.lease.text)")
    }
    alive = running
    var lacking: [(chunk: Int, holders: [NodeID])] = []
    for place in disk.places {
      let holders = readers(of: place)
      if let joining = place.joining, alive.contains(joining), holders == place.holders { return }
      if !holders.isEmpty, holders.count < min(GFS.copies, alive.count) {
        lacking.append((place.chunk, holders))
      }
    }
    let first =
      settings.repair == .number
      ? lacking.first : lacking.min { $0.holders.count < $1.holders.count }  // 4.3
    guard let first, let target = target(besides: first.holders) else { return }
    io.note("re-replicates chunk \(first.chunk) to \(target): it has \(first.holders.count) of 3 replicas")
    change(first.chunk, to: first.holders, joining: target, &io)
  }
  /// The server with the fewest chunks, in another rack if there is one (4.2).
  private func target(besides holders: [NodeID]) -> NodeID? {
    let free = alive.filter { !holders.contains($0) }
    let racks = Set(holders.map(GFS.rack(of:)))
    let apart = free.filter { settings.placement == .any || !racks.contains(GFS.rack(of: $0)) }
    let loads = GFS.servers.map { server in disk.places.count { $0.chain.contains(server) } }
    return (apart.isEmpty ? free : apart).min { loads[$0.index] < loads[$1.index] }
  }
}

// MARK: - The app

extension GFS.Server {
  private func ask(_ job: Job, _ io: inout Effects<Self>) {
    let chunk = GFS.chunk(of: job.request.key ?? "")
    let isAppend = job.request.effect == .write
    io.send(.find(chunk: chunk, call: job.call.number, append: isAppend), to: GFS.master)
  }
  /// Repeats what has no answer since the last heartbeat.
  private mutating func askAgain(_ io: inout Effects<Self>) {
    for index in jobs.indices {
      if jobs[index].isOld {
        jobs[index].tries += 1
        ask(jobs[index], &io)
      }
      jobs[index].isOld.toggle()
    }
  }
  private func goOn(with call: Int, at place: GFS.Place, _ readers: [NodeID], _ io: inout Effects<Self>) {
    guard !readers.isEmpty, let job = jobs.first(where: { $0.call.number == call }) else { return }
    if case .append(let key, let value) = job.request {
      io.send(.add(GFS.Record(key: key, call: call, value: value), place), to: place.holders[0])
    } else {
      let server = readers[job.tries % readers.count]
      io.send(.fetch(chunk: place.chunk, version: place.version, call: call), to: server)
    }
  }
  private mutating func read(_ records: [GFS.Record]?, for call: Int, _ io: inout Effects<Self>) {
    guard let index = jobs.firstIndex(where: { $0.call.number == call }) else { return }
    if let records {
      let own = records.filter { $0.key == jobs[index].request.key }
      return end(call, .list(own.map { .text($0.value) }), &io)
    }
    // The next server may have a good copy. When all were asked, it waits.
    jobs[index].tries += 1
    if jobs[index].tries % GFS.copies != 0 { ask(jobs[index], &io) }
  }
  private mutating func end(_ call: Int, _ value: Value, _ io: inout Effects<Self>) {
    for job in jobs where job.call.number == call { io.reply(value, to: job.call) }
    jobs.removeAll { $0.call.number == call }
  }
}
