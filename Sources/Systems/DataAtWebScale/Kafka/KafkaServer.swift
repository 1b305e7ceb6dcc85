import Engine

extension Kafka {
  /// What a client has sent, and the epoch of the leader that took it. The number of its operation tells
  /// equal records apart.
  struct Record: Hashable, Sendable, CustomStringConvertible {
    let key: String
    let value: String
    let call: Int
    var epoch = 0
    var description: String { "\(key)=\(value)" }
  }
  /// The records of a partition on a broker. Those before the high watermark are on all in-sync replicas.
  struct Log: Sendable { var records: [Record] = [], watermark = 0 }
  /// A payment that the bank has booked: a record, and its place in its partition.
  struct Line: Equatable, Sendable { let record: Record, partition: Int, index: Int }

  /// A broker, the controller, a consumer or the bank.
  struct Server: Node {
    typealias Request = Kafka.Request
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat }
    enum Message: NamedKinds {
      /// A node runs, and has heard of so many changes.
      case heartbeat(change: Int)
      case metadata(Cluster)
      /// A leader wants other replicas to be in sync than those of this version.
      case alterISR(partition: Int, inSync: [NodeID], version: Int)
      case forward(Record, CallID)
      /// Asks for the records from a place on. `after` is the epoch of the record before it.
      case fetch(partition: Int, from: Int, after: Int, watermark: Int, epoch: Int, brokerEpoch: Int)
      case records([Record], partition: Int, from: Int, watermark: Int, epoch: Int)
      /// What the follower holds from `to` on is not what the leader holds.
      case truncate(to: Int, partition: Int, from: Int, after: Int, epoch: Int)
      case post(Line)
      case posted(partition: Int, offset: Int)
      case commit(partition: Int, offset: Int)
      case committed(partition: Int, offset: Int)
      /// A broker has restarted, and won't lead or fetch until the controller knows.
      case register(incarnation: Int, isWiped: Bool)
    }
    struct Disk: Sendable, Readable {
      /// What the controller has decided, as far as this node knows.
      var cluster = Cluster()
      var logs = Array(repeating: Log(), count: partitions)
      /// On a leader, the in-sync replicas that it wants, until the controller has answered.
      var proposals: [[NodeID]] = Array(repeating: [], count: partitions)
      /// How many records a leader had when its epoch began.
      var starts = Array(repeating: 0, count: partitions)
      var lines: [Line] = []
      /// Whether this disk replaced a lost one, and the controller hasn't been told yet.
      var isWiped = false
      var fields: [Field] {
        let leaders = cluster.partitions.map { $0.leader.map(Value.node) ?? .none }
        let logs = logs.enumerated().map { index, log in
          Field(name: "log \(index)", value: .list(log.records.map { .text("\($0)") }))
        }
        let booked = Field(name: "posted", value: .list(lines.map { .text("\($0.record)") }))
        return [Field(name: "leaders", value: .list(leaders))] + logs + [booked]
      }
    }
    /// What a leader knows of a node that fetches from it. Open: the node waits for something new.
    struct Fetch: Sendable {
      var caughtUp: Instant
      var from = -1
      var watermark = 0
      var isOpen = false
    }
    struct Pending: Sendable { let call: CallID, partition: Int, index: Int }
    enum Step: Sendable { case fetch, post, commit }
    /// What a consumer does in a partition, with the record at this index. Old: since the last heartbeat.
    struct Reading: Sendable {
      var index: Int
      var step = Step.fetch
      var record: Record? = nil
      var isOld = false
    }

    let id: NodeID
    var settings: Kafka
    private(set) var disk: Disk
    /// On a leader: who fetches, by partition and node, and which clients wait for the high watermark.
    private var fetches: [[Fetch]] = []
    private var pending: [Pending] = []
    private var readings: [Reading?] = Array(repeating: nil, count: partitions)
    /// On the controller: when it has heard last of each node.
    private var heard: [Instant] = []
    /// On the bank: whether it has booked a payment twice.
    private(set) var hasDoubled = false
    /// On a broker: what tells this process from earlier ones. After a restart it's nil until `start`.
    private var incarnation: Int?

    init(id: NodeID, settings: Kafka, _ power: PowerOn<Disk>) {
      self.id = id
      self.settings = settings
      disk = Disk()
      switch power {
      case .first: incarnation = 0
      case .restart(let saved): disk = saved
      case .wiped: disk.isWiped = true
      }
      // A consumer asks for the offsets, because others may have read on.
      if consumers.contains(id) { self.disk.cluster = Cluster(change: 0, generation: 0, readers: []) }
    }
    private var cluster: Cluster { disk.cluster }
    var leads: [Int] { disk.logs.indices.filter { cluster.partitions[$0].leader == id && !mustRegister } }
    private var mustRegister: Bool {
      settings.brokerEpochs && brokers.contains(id)
        && cluster.registrations[id.index].incarnation != incarnation
    }

    static let fields: [NodeField<Server>] = [
      NodeField("leads", .list(.int), "on a broker: the partitions it thinks it leads") {
        .list($0.leads.map(Value.int))
      },
      NodeField("reads", .list(.int), "on a consumer: its assigned partitions") {
        .list($0.reads.map(Value.int))
      },
      NodeField(
        "posted", .list(.text), "on the bank: the payments it has processed, oldest first"
      ) { node in .list(node.disk.lines.map { .text($0.record.description) }) },
    ]
    var badge: Badge { leads.isEmpty ? Badge() : Badge("LEAD", tone: .strong) }
    private var reads: [Int] { readings.indices.filter { readings[$0] != nil } }
    mutating func start(_ io: inout Effects<Self>) {
      if incarnation == nil { incarnation = 1 + Int(io.random.below(1_000_000_000)) }
      heard = Array(repeating: io.monotonic, count: nodes)
      fetches = heard.map { now in Array(repeating: Fetch(caughtUp: now), count: nodes) }
      wake(.heartbeat, &io)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      io.setTimer(.heartbeat, after: .milliseconds(250))
      if id == controller { return elect(&io) }
      if id == bank { return }
      if mustRegister, let incarnation {
        return io.send(.register(incarnation: incarnation, isWiped: disk.isWiped), to: controller)
      }
      disk.isWiped = false
      io.send(.heartbeat(change: cluster.change), to: controller)
      for partition in 0..<partitions {
        if consumers.contains(id) {
          actAgain(partition, &io)
        } else if leads.contains(partition) {
          review(partition, &io)
        } else {
          fetch(partition, &io)
        }
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let change):
        heard[sender.index] = io.monotonic
        if change < cluster.change { io.send(.metadata(cluster), to: sender) }
      case .register(let incarnation, let isWiped): register(sender, incarnation, isWiped: isWiped, &io)
      case .metadata(let new): if new.change > cluster.change { adopt(new, &io) }
      case .alterISR(let partition, let inSync, let version):
        guard cluster.partitions[partition].version == version else { return }
        let alive = inSync.filter { $0 == sender || isAlive($0, io) }
        disk.cluster.partitions[partition].setInSync(alive, minimum: settings.minInSync)
        disk.cluster.partitions[partition].version += 1
        tellAll(&io)
      case .forward(let record, let call):
        // Who does not lead drops it, because two brokers could hand it to each other for ever.
        if leads.contains(Kafka.partition(of: record.key)) { take(record, call, &io) }
      case .fetch(let partition, let from, let after, let watermark, let epoch, let brokerEpoch):
        guard leads.contains(partition) else { return }
        let fetch = Fetch(caughtUp: io.monotonic, from: from, watermark: watermark, isOpen: true)
        if consumers.contains(sender) {
          fetches[partition][sender.index] = fetch
          advance(partition, &io)
        } else if epoch == cluster.partitions[partition].epoch,
          brokerEpoch == cluster.registrations[sender.index].epoch  // KIP-903
        {
          follow(fetch, after: after, partition, by: sender, &io)
        }
      case .records(let new, let partition, let from, let watermark, let epoch):
        consumers.contains(id)
          ? begin(new[0], partition, from, &io) : append(new, partition, from, watermark, epoch, &io)
      case .truncate(let to, let partition, let from, let after, let epoch):
        guard disk.logs[partition].records.last?.epoch == after, fits(partition, from, epoch) else { return }
        io.note("truncates partition \(partition) to offset \(to) to match \(sender)'s log")
        disk.logs[partition].records.removeLast(from - to)
        disk.logs[partition].watermark = min(disk.logs[partition].watermark, to)
        fetch(partition, &io)
      case .post(let line): book(line, for: sender, &io)
      case .posted(let partition, let offset): end(.post, partition, offset, &io)
      case .commit(let partition, let offset):
        guard cluster.partitions(of: sender).contains(partition) else { return }
        disk.cluster.offsets[partition] = max(cluster.offsets[partition], offset)
        io.send(.committed(partition: partition, offset: offset), to: sender)
      case .committed(let partition, let offset): end(.commit, partition, offset, &io)
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard case .send(let key, let value) = request else { return }
      if brokers.contains(id) {
        if settings.acks == .zero { io.reply(.none, to: call) }
        take(Record(key: key, value: value, call: call.number), call, &io)
      } else if call.attempt == 1 {
        // Later attempts get no answer, because a broker may have taken the record by now.
        io.reply(.text("ask a broker"), to: call, .refused)
      }
    }

    // MARK: A broker that leads

    private mutating func take(_ record: Record, _ call: CallID, _ io: inout Effects<Self>) {
      let partition = Kafka.partition(of: record.key)
      let state = cluster.partitions[partition]
      guard leads.contains(partition) else {
        if let leader = state.leader, leader != id { io.send(.forward(record, call), to: leader) }
        return
      }
      let known = disk.logs[partition].records.firstIndex { $0.call == record.call }
      let index = known ?? disk.logs[partition].records.count
      if known == nil {
        if settings.acks == .all, state.inSync.count < settings.minInSync {
          return io.reply(.text("not enough replicas"), to: call, .refused)
        }
        disk.logs[partition].records.append(record)
        disk.logs[partition].records[index].epoch = state.epoch
      }
      if settings.acks == .one { io.reply(.none, to: call) }
      if settings.acks == .all { pending.append(Pending(call: call, partition: partition, index: index)) }
      advance(partition, &io)
    }
    /// Notes how far a follower is, or tells it from where on its log is another one.
    private mutating func follow(
      _ fetch: Fetch, after: Int, _ partition: Int, by follower: NodeID, _ io: inout Effects<Self>
    ) {
      let records = disk.logs[partition].records
      let from = fetch.from
      if from > 0, from > records.count || records[from - 1].epoch != after {
        // The end of the last epoch that both may have (KIP-101).
        let end = records.lastIndex { $0.epoch <= after }.map { $0 + 1 } ?? 0
        let epoch = cluster.partitions[partition].epoch
        let to = min(end, from - 1)
        return io.send(
          .truncate(to: to, partition: partition, from: from, after: after, epoch: epoch), to: follower)
      }
      let last = fetches[partition][follower.index]
      fetches[partition][follower.index] = fetch
      if from < records.count { fetches[partition][follower.index].caughtUp = last.caughtUp }
      review(partition, &io)
      advance(partition, &io)
    }
    /// Moves the high watermark to what all in-sync replicas have, and answers who waits for that.
    private mutating func advance(_ partition: Int, _ io: inout Effects<Self>) {
      let records = disk.logs[partition].records
      let state = cluster.partitions[partition]
      // A replica that may be in sync soon counts as well, because the controller may let it lead.
      let ends = (state.inSync + disk.proposals[partition]).map {
        $0 == id ? records.count : fetches[partition][$0.index].from
      }
      let isSafe = state.inSync.count >= settings.minInSync
      // Nothing is committed while the ISR is too small, so the eligible replicas stay complete (KIP-966).
      let watermark = max(disk.logs[partition].watermark, isSafe ? ends.min() ?? 0 : 0)
      disk.logs[partition].watermark = watermark
      let isDone = { (item: Pending) in isSafe && item.partition == partition && item.index < watermark }
      for item in pending where isDone(item) { io.reply(.none, to: item.call) }
      pending.removeAll(where: isDone)
      for (place, fetch) in fetches[partition].enumerated() where fetch.isOpen {
        let isFollower = place < brokers.count
        let end = isFollower ? records.count : watermark
        guard end > fetch.from || isFollower && watermark > fetch.watermark else { continue }
        fetches[partition][place].isOpen = false
        io.send(
          .records(
            Array(records[fetch.from..<end]), partition: partition, from: fetch.from, watermark: watermark,
            epoch: state.epoch), to: NodeID(place))
      }
    }
    /// Asks the controller for other in-sync replicas when a follower has fallen behind or has caught up.
    private mutating func review(_ partition: Int, _ io: inout Effects<Self>) {
      let state = cluster.partitions[partition]
      let least = max(disk.logs[partition].watermark, disk.starts[partition])
      let fit = brokers.filter { broker in
        let fetch = fetches[partition][broker.index]
        let isFresh = io.monotonic - fetch.caughtUp < settings.timeout
        return broker == id || isFresh && (state.inSync.contains(broker) || fetch.from >= least)
      }
      // A proposal stays until it is answered, because the controller may have carried it out (KIP-497).
      if disk.proposals[partition].isEmpty, fit != state.inSync { disk.proposals[partition] = fit }
      let inSync = disk.proposals[partition]
      if inSync.isEmpty { return }
      io.send(.alterISR(partition: partition, inSync: inSync, version: state.version), to: controller)
    }

    // MARK: A broker that follows

    private func fetch(_ partition: Int, _ io: inout Effects<Self>) {
      let log = disk.logs[partition]
      let state = cluster.partitions[partition]
      guard let leader = state.leader, leader != id, !mustRegister else { return }
      let after = log.records.last?.epoch ?? 0
      io.send(
        .fetch(
          partition: partition, from: log.records.count, after: after, watermark: log.watermark,
          epoch: state.epoch, brokerEpoch: cluster.registrations[id.index].epoch), to: leader)
    }
    /// Whether a leader's answer is for the log as it is now.
    private func fits(_ partition: Int, _ from: Int, _ epoch: Int) -> Bool {
      let state = cluster.partitions[partition]
      return state.leader != id && state.epoch == epoch && disk.logs[partition].records.count == from
    }
    private mutating func append(
      _ new: [Record], _ partition: Int, _ from: Int, _ watermark: Int, _ epoch: Int,
      _ io: inout Effects<Self>
    ) {
      guard fits(partition, from, epoch) else { return }
      disk.logs[partition].records += new
      let known = min(watermark, disk.logs[partition].records.count)
      disk.logs[partition].watermark = max(disk.logs[partition].watermark, known)
      fetch(partition, &io)
    }
    /// Takes over what the controller has decided.
    private mutating func adopt(_ new: Cluster, _ io: inout Effects<Self>) {
      let last = cluster
      disk.cluster = new
      if consumers.contains(id) { return share(after: last.generation, &io) }
      for partition in 0..<partitions
      where new.partitions[partition].version > last.partitions[partition].version {
        disk.proposals[partition] = []
        guard leads.contains(partition) else {
          pending.removeAll { $0.partition == partition }  // the clients ask again
          fetch(partition, &io)
          continue
        }
        if new.partitions[partition].epoch > last.partitions[partition].epoch {
          disk.starts[partition] = disk.logs[partition].records.count
          fetches[partition] = Array(repeating: Fetch(caughtUp: io.monotonic), count: nodes)
        }
        // What a broker had fetched before it restarted says nothing about its log now.
        for broker in brokers.indices where new.registrations[broker] != last.registrations[broker] {
          fetches[partition][broker] = Fetch(caughtUp: io.monotonic)
        }
        advance(partition, &io)
      }
    }

    // MARK: A consumer

    /// Takes its share of the partitions, and begins each new one at the offset of the group.
    private mutating func share(after generation: Int, _ io: inout Effects<Self>) {
      let own = cluster.partitions(of: id)
      for partition in 0..<partitions {
        let isKept = readings[partition] != nil && cluster.generation <= generation + 1
        if !own.contains(partition) {
          readings[partition] = nil
        } else if !isKept {
          readings[partition] = Reading(index: cluster.offsets[partition])
        }
        if readings[partition]?.step == .fetch { act(partition, &io) }
      }
    }
    private mutating func begin(_ record: Record, _ partition: Int, _ index: Int, _ io: inout Effects<Self>) {
      guard readings[partition]?.step == .fetch, readings[partition]?.index == index else { return }
      readings[partition] = Reading(
        index: index, step: settings.commit == .before ? .commit : .post, record: record)
      act(partition, &io)
    }
    /// Goes on when the bank or the controller has confirmed a step.
    private mutating func end(_ step: Step, _ partition: Int, _ offset: Int, _ io: inout Effects<Self>) {
      guard var reading = readings[partition], reading.step == step else { return }
      let next: Step =
        switch (settings.commit, step) {
        case (.before, .commit): .post
        case (.after, .post): .commit
        default: .fetch
        }
      // With the offset in its book, the bank knows best how far the group is.
      guard offset == reading.index + 1 || settings.commit == .together else { return }
      reading = Reading(index: next == .fetch ? offset : reading.index, step: next, record: reading.record)
      readings[partition] = reading
      act(partition, &io)
    }
    private func act(_ partition: Int, _ io: inout Effects<Self>) {
      guard let reading = readings[partition] else { return }
      switch (reading.step, reading.record) {
      case (.post, let record?):
        io.send(.post(Line(record: record, partition: partition, index: reading.index)), to: bank)
      case (.commit, _): io.send(.commit(partition: partition, offset: reading.index + 1), to: controller)
      default:
        guard let leader = cluster.partitions[partition].leader else { return }
        io.send(
          .fetch(partition: partition, from: reading.index, after: 0, watermark: 0, epoch: 0, brokerEpoch: 0),
          to: leader)
      }
    }
    /// Repeats a step that has no answer since the last heartbeat.
    private mutating func actAgain(_ partition: Int, _ io: inout Effects<Self>) {
      guard let reading = readings[partition] else { return }
      readings[partition]?.isOld = true
      if !reading.isOld { return }
      // Who has committed before the booking asks for it only once, and goes on.
      if settings.commit == .before, reading.step == .post {
        end(.post, partition, reading.index + 1, &io)
      } else {
        act(partition, &io)
      }
    }

    // MARK: The controller

    private func isAlive(_ node: NodeID, _ io: Effects<Self>) -> Bool {
      io.monotonic - heard[node.index] < settings.timeout
    }
    private mutating func register(
      _ broker: NodeID, _ incarnation: Int, isWiped: Bool, _ io: inout Effects<Self>
    ) {
      heard[broker.index] = io.monotonic
      guard cluster.registrations[broker.index].incarnation != incarnation else {
        return io.send(.metadata(cluster), to: broker)
      }
      io.note("sees that \(broker) has restarted, so it must catch up before it counts as in sync")
      disk.cluster.register(broker, incarnation: incarnation, isWiped: isWiped, minInSync: settings.minInSync)
      elect(&io, isChanged: true)
    }
    /// Replaces silent leaders, and shares the partitions among the consumers that run.
    private mutating func elect(_ io: inout Effects<Self>, isChanged: Bool = false) {
      let alive = (brokers + consumers).filter { isAlive($0, io) }
      var isChanged = isChanged
      for partition in 0..<partitions {
        var state = cluster.partitions[partition]
        let isUnclean = state.elect(among: alive, settings)
        if let leader = state.leader, state.epoch > cluster.partitions[partition].epoch {
          io.note("elects \(leader) leader of partition \(partition)\(isUnclean ? " (unclean)" : "")")
        }
        if state == cluster.partitions[partition] { continue }
        state.version += 1
        disk.cluster.partitions[partition] = state
        isChanged = true
      }
      let readers = consumers.filter(alive.contains)
      if readers != cluster.readers {
        disk.cluster.readers = readers
        isChanged = true
        disk.cluster.generation += 1
      }
      if isChanged { tellAll(&io) }
    }
    private mutating func tellAll(_ io: inout Effects<Self>) {
      disk.cluster.change += 1
      io.broadcast(.metadata(cluster), to: brokers + consumers)
    }

    // MARK: The bank

    private mutating func book(_ line: Line, for consumer: NodeID, _ io: inout Effects<Self>) {
      let isKnown = disk.lines.contains { $0.record.call == line.record.call }
      let isNext = line.index == disk.lines.end(of: line.partition)
      if settings.commit == .together ? isNext : !(settings.idempotency && isKnown) {
        disk.lines.append(line)
        hasDoubled = hasDoubled || isKnown
      }
      let offset = settings.commit == .together ? disk.lines.end(of: line.partition) : line.index + 1
      io.send(.posted(partition: line.partition, offset: offset), to: consumer)
    }
  }
}

extension [Kafka.Line] {
  /// The place behind the last record of a partition that is booked.
  func end(of partition: Int) -> Int { last { $0.partition == partition }.map { $0.index + 1 } ?? 0 }
}
