import Engine

extension Kafka {
  static let heartbeatInterval = Duration.milliseconds(250)

  /// A broker, the controller, a consumer or the bank, depending on its ID.
  ///
  /// A leader appends records, and takes each follower's fetch as an acknowledgment of everything before that
  /// offset. Only the controller changes a partition's leader or its in-sync replica set (ISR). A record
  /// isn't committed until the whole ISR has it, so the controller can elect any member without comparing
  /// logs.
  ///
  /// The messages are in `KafkaMessage.swift`, the log in `KafkaRecords.swift`, the controller's rules for
  /// elections in `KafkaCluster.swift`, and a consumer's steps in `KafkaConsumer.swift`.
  struct Server: Node {
    typealias Request = Kafka.Request
    typealias Message = Kafka.Message
    enum Timer: String, CaseIterable, NamedKinds { case heartbeat }

    /// A node's persistent state. Each role uses only some of the properties.
    struct Disk: Sendable, Inspectable {
      /// The latest metadata that this node has seen.
      var cluster = ClusterMetadata()
      var logs = Array(repeating: Log(), count: partitionCount)
      /// On a leader, the ISR that it has proposed for each partition. An entry is empty unless a proposal is
      /// outstanding.
      var proposedISRs: [[NodeID]] = Array(repeating: [], count: partitionCount)
      /// On a leader, each partition's log length at the start of the current epoch.
      var epochStartOffsets = Array(repeating: 0, count: partitionCount)
      /// On the bank, the payments posted so far.
      var ledger = CallLog<LedgerEntry>()
      /// Whether this disk replaced a lost one, and the controller hasn't been told yet.
      var isWiped = false
      /// On a broker, the leader that it chose for each call, which may be itself.
      var routes = CallTable<CallID, NodeID>()
      var refusals = RefusalLog()

      var fields: [Field] {
        let leaders = cluster.partitions.map { $0.leader.map(Value.node) ?? .none }
        let logs = logs.enumerated().map { index, log in
          Field(name: "log \(index)", value: .list(log.records.map { .text("\($0)") }))
        }
        let payments = Field(name: "posted", value: .list(ledger.map { .text("\($0.record)") }))
        return [Field(name: "leaders", value: .list(leaders))] + logs + [payments]
      }
    }

    let id: NodeID
    var settings: Kafka
    private(set) var disk: Disk
    /// On a leader, the latest fetches, indexed by partition and then by node.
    private var fetches: [[FetchState]] = []
    private var pendingWrites: [PendingWrite] = []
    private(set) var consumer = Consumer()
    /// On the controller, when each node was last heard from.
    private(set) var lastHeard: [Instant] = []
    /// On the bank, how many posts have repeated an earlier one since it started.
    private(set) var duplicateCount = 0
    /// On a broker, a number that distinguishes this process from earlier ones. After a restart, it's nil
    /// until `start` runs.
    private var incarnation: Int?

    init(id: NodeID, settings: Kafka, _ power: PowerOn<Disk>) {
      self.id = id
      self.settings = settings
      disk = Disk()
      switch power {
      case .first: incarnation = 0
      case .restart(let savedDisk): disk = savedDisk
      case .wiped: disk.isWiped = true
      }
      // A consumer starts without metadata, because the group may have committed newer offsets.
      if consumers.contains(id) { disk.cluster = ClusterMetadata(change: 0, generation: 0, readers: []) }
    }

    private var cluster: ClusterMetadata { disk.cluster }

    /// The partitions that this broker believes it leads.
    var ledPartitions: [Int] {
      disk.logs.indices.filter { cluster.partitions[$0].leader == id && !mustRegister }
    }

    /// Whether this is a restarted broker whose new process the controller hasn't registered yet.
    ///
    /// It may have lost records. If it resumed leading, its followers would truncate their copies to match.
    private var mustRegister: Bool {
      settings.usesBrokerEpochs && brokers.contains(id)
        && cluster.registrations[id.index].incarnation != incarnation
    }

    // MARK: Handlers

    mutating func start(_ io: inout Effects<Self>) {
      if incarnation == nil { incarnation = 1 + Int(io.random.below(1_000_000_000)) }
      lastHeard = Array(repeating: io.monotonic, count: nodeCount)
      let initialFetches = Array(repeating: FetchState(lastCaughtUp: io.monotonic), count: nodeCount)
      fetches = Array(repeating: initialFetches, count: partitionCount)
      wake(.heartbeat, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      io.setTimer(.heartbeat, after: Kafka.heartbeatInterval)
      if id == controller {
        electLeaders(&io)
        return
      }
      if id == bank { return }
      if mustRegister, let incarnation {
        io.send(.register(incarnation: incarnation, isWiped: disk.isWiped), to: controller)
        return
      }
      disk.isWiped = false
      io.send(.heartbeat(change: cluster.change), to: controller)
      for partition in 0..<partitionCount {
        if consumers.contains(id) {
          consumer.retryIfStalled(partition, in: cluster, mode: settings.commit, &io)
        } else if ledPartitions.contains(partition) {
          updateISR(partition, &io)
        } else {
          fetchFromLeader(partition, &io)
        }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .heartbeat(let change):
        lastHeard[sender.index] = io.monotonic
        if change < cluster.change { io.send(.metadata(cluster), to: sender) }
      case .register(let incarnation, let isWiped):
        register(sender, incarnation: incarnation, isWiped: isWiped, &io)
      case .metadata(let metadata):
        if metadata.change > cluster.change { applyMetadata(metadata, &io) }
      case .alterISR(let partition, let inSync, let version):
        // A deposed leader could otherwise put a replica that lacks committed records back in the ISR.
        guard cluster.partitions[partition].version == version else { return }
        alterISR(of: partition, to: inSync, for: sender, &io)
      case .forward(let record, let call):
        // Never forward twice, or two brokers with stale metadata could bounce the record forever.
        if ledPartitions.contains(Kafka.partition(of: record.key)) { produce(record, call, &io) }
      case .fetch(let partition, let offset, let previousEpoch, let watermark, let epoch, let brokerEpoch):
        guard ledPartitions.contains(partition) else { return }
        let fetch = FetchState(
          lastCaughtUp: io.monotonic, offset: offset, watermark: watermark, isWaiting: true)
        if consumers.contains(sender) {
          fetches[partition][sender.index] = fetch
          advanceWatermark(partition, &io)
        } else if epoch == cluster.partitions[partition].epoch,
          brokerEpoch == cluster.registrations[sender.index].epoch  // KIP-903
        {
          handleFollowerFetch(fetch, previousEpoch: previousEpoch, partition: partition, from: sender, &io)
        }
      case .records(let records, let partition, let offset, let watermark, let epoch):
        if consumers.contains(id) {
          consumer.process(records[0], at: offset, of: partition, in: cluster, mode: settings.commit, &io)
        } else {
          append(records, partition: partition, offset: offset, watermark: watermark, epoch: epoch, &io)
        }
      case .truncate(let newEnd, let partition, let oldEnd, let previousEpoch, let epoch):
        guard disk.logs[partition].records.last?.epoch == previousEpoch,
          isResponseCurrent(partition: partition, offset: oldEnd, epoch: epoch)
        else { return }
        let erased = Array(disk.logs[partition].records[newEnd...])
        io.report(KafkaDecision.truncate(erased, partition: partition, to: newEnd, leader: sender))
        disk.logs[partition].records.removeLast(oldEnd - newEnd)
        disk.logs[partition].watermark = min(disk.logs[partition].watermark, newEnd)
        fetchFromLeader(partition, &io)
      case .post(let entry): post(entry, for: sender, &io)
      case .posted(let partition, let offset):
        consumer.complete(.post, of: partition, nextOffset: offset, in: cluster, mode: settings.commit, &io)
      case .commit(let partition, let offset, let generation):
        guard !cluster.skipsGeneration(after: generation) else { return }
        guard cluster.partitions(of: sender).contains(partition) else { return }
        disk.cluster.offsets[partition] = max(cluster.offsets[partition], offset)
        io.send(.committed(partition: partition, offset: offset), to: sender)
      case .committed(let partition, let offset):
        consumer.complete(.commit, of: partition, nextOffset: offset, in: cluster, mode: settings.commit, &io)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard case .send(let key, let value, let order) = request else { return }
      if brokers.contains(id) {
        if settings.acks == .zero { io.reply(.none, to: call) }
        produce(Record(key: key, value: value, call: call.number, order: order), call, &io)
      } else if call.attempt == 1 {
        // Refuse only the first attempt, because a broker may already have accepted an earlier one.
        io.reply(.text("ask a broker"), to: call, .refused)
      }
    }

    // MARK: Leader

    /// What a leader knows about a follower or consumer from its latest fetch.
    struct FetchState: Sendable {
      /// When the follower last had the leader's whole log.
      var lastCaughtUp: Instant
      /// The requested offset, or -1 if the node hasn't fetched yet.
      var offset = -1
      var watermark = 0
      /// Whether the fetch is being held until there's something new to return.
      var isWaiting = false
    }

    /// A write with `acks all` that's waiting for the high watermark to pass it.
    struct PendingWrite: Sendable {
      let call: CallID
      let partition: Int
      let offset: Int
    }

    /// Appends a producer's record, unless it's already in the log. If another broker leads the record's
    /// partition, forwards the record instead.
    private mutating func produce(_ record: Record, _ call: CallID, _ io: inout Effects<Self>) {
      let partition = Kafka.partition(of: record.key)
      let state = cluster.partitions[partition]
      guard let leader = state.leader, leader != id || ledPartitions.contains(partition) else { return }
      // If copies of a call went to two leaders, one could accept what the other has refused.
      guard disk.routes[call, default: leader] == leader else { return }
      disk.routes[call] = leader
      guard leader == id else { return io.send(.forward(record, call), to: leader) }
      let existingOffset = disk.logs[partition].records.lastIndex(ofCall: record.call)
      let offset = existingOffset ?? disk.logs[partition].records.count
      if existingOffset == nil {
        // Without a minimum, "all" could mean the leader alone, and one lost disk would lose the record.
        let lacksReplicas = settings.acks == .all && state.inSync.count < settings.minInSync
        let disorder = settings.acks == .zero ? nil : disk.logs[partition].objection(to: record)
        let objection: Value? = lacksReplicas ? .text("not enough replicas") : disorder
        guard disk.refusals.admit(call, unless: objection, &io) else { return }
        disk.logs[partition].records.append(record)
        disk.logs[partition].records[offset].epoch = state.epoch
      }
      if settings.acks == .one { io.reply(.none, to: call) }
      if settings.acks == .all {
        pendingWrites.append(PendingWrite(call: call, partition: partition, offset: offset))
      }
      advanceWatermark(partition, &io)
    }

    /// Records a follower's progress, or tells it to truncate if its log has diverged.
    ///
    /// Detecting divergence takes epochs as well as offsets: a follower may hold an old leader's record at
    /// the same offset, and would otherwise be counted as having this leader's.
    private mutating func handleFollowerFetch(
      _ fetch: FetchState, previousEpoch: Int, partition: Int, from follower: NodeID,
      _ io: inout Effects<Self>
    ) {
      let records = disk.logs[partition].records
      let offset = fetch.offset
      if offset > 0, offset > records.count || records[offset - 1].epoch != previousEpoch {
        // Find the end of the latest epoch that both logs may share (KIP-101).
        let epochEnd = records.lastIndex { $0.epoch <= previousEpoch }.map { $0 + 1 } ?? 0
        let epoch = cluster.partitions[partition].epoch
        let divergenceOffset = min(epochEnd, offset - 1)
        io.send(
          .truncate(
            to: divergenceOffset, partition: partition, from: offset, after: previousEpoch, epoch: epoch),
          to: follower)
        return
      }
      let previousFetch = fetches[partition][follower.index]
      fetches[partition][follower.index] = fetch
      if offset < records.count {
        fetches[partition][follower.index].lastCaughtUp = previousFetch.lastCaughtUp
      }
      updateISR(partition, &io)
      advanceWatermark(partition, &io)
    }

    /// Advances the high watermark to the offset that the whole ISR has reached, then completes any writes
    /// and fetches that were waiting for it.
    private mutating func advanceWatermark(_ partition: Int, _ io: inout Effects<Self>) {
      let records = disk.logs[partition].records
      let state = cluster.partitions[partition]
      // Proposed members count too, because the controller may already consider them electable.
      let logEnds = (state.inSync + disk.proposedISRs[partition]).map {
        $0 == id ? records.count : fetches[partition][$0.index].offset
      }
      let hasMinInSync = state.inSync.count >= settings.minInSync
      // Nothing is committed while the ISR is too small, so replicas that just left it can still lead
      // (KIP-966).
      let watermark = max(disk.logs[partition].watermark, hasMinInSync ? logEnds.min() ?? 0 : 0)
      disk.logs[partition].watermark = watermark
      let isCommitted = { (write: PendingWrite) in
        hasMinInSync && write.partition == partition && write.offset < watermark
      }
      for write in pendingWrites where isCommitted(write) { io.reply(.none, to: write.call) }
      pendingWrites.removeAll(where: isCommitted)
      for (nodeIndex, fetch) in fetches[partition].enumerated() where fetch.isWaiting {
        let isFollower = nodeIndex < brokers.count
        // Consumers stop at the high watermark, or they could act on a record that a failover then erases.
        let end = isFollower ? records.count : watermark
        guard end > fetch.offset || isFollower && watermark > fetch.watermark else { continue }
        fetches[partition][nodeIndex].isWaiting = false
        io.send(
          .records(
            Array(records[fetch.offset..<end]), partition: partition, from: fetch.offset,
            watermark: watermark,
            epoch: state.epoch), to: NodeID(nodeIndex))
      }
    }

    /// Proposes a new ISR to the controller when a follower has fallen behind or caught up.
    ///
    /// A leader that shrank the ISR by itself could commit records without a follower that the controller
    /// might still elect.
    private mutating func updateISR(_ partition: Int, _ io: inout Effects<Self>) {
      let state = cluster.partitions[partition]
      // To join, a follower needs every committed record. A new leader's high watermark can lag behind its
      // predecessor's, so the follower must reach the start of this epoch too.
      let minOffset = max(disk.logs[partition].watermark, disk.epochStartOffsets[partition])
      let desiredISR = brokers.filter { broker in
        let fetch = fetches[partition][broker.index]
        let isKeepingUp = io.monotonic - fetch.lastCaughtUp < settings.timeout
        return broker == id || isKeepingUp && (state.inSync.contains(broker) || fetch.offset >= minOffset)
      }
      // Keep a proposal until it's answered, because the controller may already have applied it (KIP-497).
      if disk.proposedISRs[partition].isEmpty, desiredISR != state.inSync {
        disk.proposedISRs[partition] = desiredISR
      }
      let proposedISR = disk.proposedISRs[partition]
      if proposedISR.isEmpty { return }
      io.send(.alterISR(partition: partition, inSync: proposedISR, version: state.version), to: controller)
    }

    // MARK: Follower

    private func fetchFromLeader(_ partition: Int, _ io: inout Effects<Self>) {
      let log = disk.logs[partition]
      let state = cluster.partitions[partition]
      guard let leader = state.leader, leader != id, !mustRegister else { return }
      let previousEpoch = log.records.last?.epoch ?? 0
      io.send(
        .fetch(
          partition: partition, from: log.records.count, after: previousEpoch, watermark: log.watermark,
          epoch: state.epoch, brokerEpoch: cluster.registrations[id.index].epoch), to: leader)
    }

    /// Returns whether a leader's response matches this follower's current epoch and log end.
    ///
    /// Without this check, a deposed leader could change the log, or records could be appended twice.
    private func isResponseCurrent(partition: Int, offset: Int, epoch: Int) -> Bool {
      let state = cluster.partitions[partition]
      return state.leader != id && state.epoch == epoch && disk.logs[partition].records.count == offset
    }

    private mutating func append(
      _ records: [Record], partition: Int, offset: Int, watermark: Int, epoch: Int,
      _ io: inout Effects<Self>
    ) {
      guard isResponseCurrent(partition: partition, offset: offset, epoch: epoch) else { return }
      disk.logs[partition].records += records
      let localWatermark = min(watermark, disk.logs[partition].records.count)
      disk.logs[partition].watermark = max(disk.logs[partition].watermark, localWatermark)
      fetchFromLeader(partition, &io)
    }

    /// Applies new metadata from the controller, on a broker or a consumer.
    private mutating func applyMetadata(_ metadata: ClusterMetadata, _ io: inout Effects<Self>) {
      let previous = cluster
      disk.cluster = metadata
      if consumers.contains(id) {
        consumer.rebalance(in: cluster, previousGeneration: previous.generation, &io)
        return
      }
      for partition in 0..<partitionCount
      where metadata.partitions[partition].version > previous.partitions[partition].version {
        disk.proposedISRs[partition] = []
        guard ledPartitions.contains(partition) else {
          pendingWrites.removeAll { $0.partition == partition }  // The producers will retry.
          fetchFromLeader(partition, &io)
          continue
        }
        if metadata.partitions[partition].epoch > previous.partitions[partition].epoch {
          disk.epochStartOffsets[partition] = disk.logs[partition].records.count
          fetches[partition] = Array(repeating: FetchState(lastCaughtUp: io.monotonic), count: nodeCount)
        }
        // A restarted broker may have lost records, so forget its earlier fetches.
        for broker in brokers.indices where metadata.registrations[broker] != previous.registrations[broker] {
          fetches[partition][broker] = FetchState(lastCaughtUp: io.monotonic)
        }
        advanceWatermark(partition, &io)
      }
    }

    // MARK: Controller

    private func isAlive(_ node: NodeID, _ io: Effects<Self>) -> Bool {
      io.monotonic - lastHeard[node.index] < settings.timeout
    }

    private mutating func alterISR(
      of partition: Int, to proposal: [NodeID], for leader: NodeID, _ io: inout Effects<Self>
    ) {
      let liveReplicas = proposal.filter { $0 == leader || isAlive($0, io) }
      let previous = cluster.partitions[partition].inSync
      let silent = previous.filter { proposal.contains($0) && !liveReplicas.contains($0) }
      io.report(KafkaDecision.alterISR(partition: partition, from: previous, to: liveReplicas + silent))
      if !silent.isEmpty {
        io.report(KafkaDecision.dropSilent(silent, partition: partition, timeout: settings.timeout))
      }
      disk.cluster.partitions[partition].setInSync(liveReplicas, minimum: settings.minInSync)
      disk.cluster.partitions[partition].version += 1
      broadcastMetadata(&io)
    }

    private mutating func register(
      _ broker: NodeID, incarnation: Int, isWiped: Bool, _ io: inout Effects<Self>
    ) {
      lastHeard[broker.index] = io.monotonic
      guard cluster.registrations[broker.index].incarnation != incarnation else {
        io.send(.metadata(cluster), to: broker)
        return
      }
      io.report(KafkaDecision.register(broker, isWiped: isWiped))
      disk.cluster.register(broker, incarnation: incarnation, isWiped: isWiped, minInSync: settings.minInSync)
      electLeaders(forceBroadcast: true, wiped: isWiped ? broker : nil, &io)
    }

    /// Replaces unresponsive leaders and rebalances the partitions among the live consumers.
    ///
    /// - Parameter forceBroadcast: Whether to broadcast the metadata even if this call doesn't change it.
    private mutating func electLeaders(
      forceBroadcast: Bool = false, wiped: NodeID? = nil, _ io: inout Effects<Self>
    ) {
      let liveNodes = (brokers + consumers).filter { isAlive($0, io) }
      var needsBroadcast = forceBroadcast
      for partition in 0..<partitionCount {
        let old = cluster.partitions[partition]
        var state = old
        let candidacy = state.electLeader(among: liveNodes, wiped: wiped, settings: settings)
        if state == old { continue }
        let silent = old.inSync.filter { !liveNodes.contains($0) }
        if let leader = state.leader, let candidacy {
          io.report(
            KafkaDecision.elect(
              leader, partition: partition, replacing: old.leader, timeout: settings.timeout,
              as: candidacy))
        } else if !silent.isEmpty {
          io.report(KafkaDecision.dropSilent(silent, partition: partition, timeout: settings.timeout))
        }
        state.version += 1
        disk.cluster.partitions[partition] = state
        needsBroadcast = true
      }
      let liveConsumers = consumers.filter(liveNodes.contains)
      if liveConsumers != cluster.readers {
        io.report(
          KafkaDecision.rebalance(from: cluster.readers, to: liveConsumers, timeout: settings.timeout))
        disk.cluster.readers = liveConsumers
        needsBroadcast = true
        disk.cluster.generation += 1
      }
      if needsBroadcast { broadcastMetadata(&io) }
    }

    private mutating func broadcastMetadata(_ io: inout Effects<Self>) {
      disk.cluster.change += 1
      io.broadcast(.metadata(cluster), to: brokers + consumers)
    }

    // MARK: Bank

    /// Adds a payment to the ledger and confirms it. With `commit together`, the bank skips a payment that
    /// isn't at the next offset. Otherwise it skips duplicates, but only with `idempotency on`.
    private mutating func post(_ entry: LedgerEntry, for sender: NodeID, _ io: inout Effects<Self>) {
      let storesOffset = settings.commit == .together
      let isDuplicate = disk.ledger.contains(call: entry.record.call)
      let isNext = entry.index == disk.ledger.nextOffset(in: entry.partition)
      let shouldPost = storesOffset ? isNext : !(settings.usesIdempotencyKeys && isDuplicate)
      if shouldPost {
        disk.ledger.append(entry)
        if isDuplicate { duplicateCount += 1 }
      } else if isDuplicate {
        io.report(KafkaDecision.ignoreDuplicate(entry.record))
      }
      let offset = storesOffset ? disk.ledger.nextOffset(in: entry.partition) : entry.index + 1
      io.send(.posted(partition: entry.partition, offset: offset), to: sender)
    }
  }
}
