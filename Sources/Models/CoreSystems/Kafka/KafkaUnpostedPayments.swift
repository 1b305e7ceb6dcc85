import Engine

extension Kafka {
  /// Follows each payment from when a leader appends it until the bank posts it.
  struct UnpostedPayments: Sendable {
    /// How the consumers can be past a payment that the bank lacks.
    enum Hazard: Sendable {
      case committedFirst
      /// The log had lost committed records, and the payment took the offset of one of them.
      case reusedOffset
      /// The bank had posted it, and then lost its disk.
      case erased
    }

    struct Payment: Sendable {
      let entry: LedgerEntry
      fileprivate(set) var hazard: Hazard?
    }

    /// Oldest first, including any that a failover has erased.
    fileprivate var all: [Payment] = []
    private var postedCalls = CallSet()
    private var posted = PersistentArray<LedgerEntry>()

    /// What `all` becomes if the bank loses its disk.
    fileprivate var afterWipe: [Payment] { posted.map { Payment(entry: $0, hazard: .erased) } + all }

    /// - Parameter watermark: Returns the highest that a partition's high watermark was before this step.
    mutating func observe(_ step: Step<Server>, watermark: (Int) -> Int) {
      switch step.trigger {
      case .request(.send(let key, _, _), let call): add(call, key: key, after: step, watermark: watermark)
      case .message(.forward(let record, let call), _):
        add(call, key: record.key, after: step, watermark: watermark)
      case .message(.post, _):
        guard let entry = step.process.disk.ledger.last, postedCalls.insert(entry.record.call) else { return }
        posted.append(entry)
        all.removeAll { $0.entry.record.call == entry.record.call }
      case .start where step.node == bank && step.process.disk.ledger.isEmpty:
        all = afterWipe
        posted = PersistentArray()
        postedCalls = CallSet()
      case .message(.records(_, let partition, _, _, _), _):
        guard let cursor = step.process.consumer.cursors[partition], cursor.step == .commit,
          let index = all.lastIndex(where: { $0.entry.record == cursor.record })
        else { return }
        all[index].hazard = .committedFirst
      default: break
      }
    }

    /// Starts to follow a call's payment, if the step appended it.
    private mutating func add(_ call: CallID, key: String, after step: Step<Server>, watermark: (Int) -> Int)
    {
      let partition = Kafka.partition(of: key)
      let records = step.process.disk.logs[partition].records
      guard let record = records.last, record.call == call.number, !postedCalls.contains(call.number) else {
        return
      }
      let entry = LedgerEntry(record: record, partition: partition, index: records.count - 1)
      guard !all.contains(where: { $0.entry == entry }) else { return }
      all.append(Payment(entry: entry, hazard: entry.index < watermark(partition) ? .reusedOffset : nil))
    }
  }
}

extension Simulation<Kafka> {
  /// The payments in the log that the bank lacks, and that nobody will send again, oldest first.
  var skippedPayments: [Kafka.UnpostedPayments.Payment] {
    let payments = witness(Kafka.CommitWitness.self).unposted
    let unposted = isWiped(Kafka.bank) ? payments.afterWipe : payments.all
    guard !unposted.isEmpty else { return [] }
    let replicas = replicas
    let offsets = (0..<Kafka.partitionCount).map { replicas.committedOffset(in: $0, mode: system.commit) }
    let passed = unposted.filter { $0.entry.index < offsets[$0.entry.partition] }
    guard !passed.isEmpty else { return [] }
    let logs = (0..<Kafka.partitionCount).map(replicas.records)
    let abandoned = passed.filter { payment in
      let entry = payment.entry
      return logs[entry.partition].dropFirst(entry.index).first == entry.record
        && !Kafka.consumers.contains { mayPost(entry, from: $0, among: replicas) }
    }
    return removingUndelivered(from: abandoned)
  }

  /// Returns whether a consumer may yet post a payment that the committed offset has already passed.
  private func mayPost(_ entry: Kafka.LedgerEntry, from consumer: NodeID, among replicas: [Replica<N>])
    -> Bool
  {
    guard let cursor = replicas[consumer.index].process?.consumer.cursors[entry.partition],
      cursor.offset <= entry.index
    else { return false }
    switch system.commit {
    case .together: return false
    case .after: return true
    // It sends each post only once, and the controller only accepts commits from a partition's owner.
    case .before where cursor.offset == entry.index: return cursor.step != .post
    case .before: return replicas.cluster.partitions(of: consumer).contains(entry.partition)
    }
  }

  /// Leaves out the payments that are on their way to the bank, or in its queue.
  private func removingUndelivered(from payments: [Kafka.UnpostedPayments.Payment])
    -> [Kafka.UnpostedPayments.Payment]
  {
    guard !payments.isEmpty else { return [] }
    var calls: Set<Int> = []
    for case .post(let entry) in undeliveredMessages { calls.insert(entry.record.call) }
    return payments.filter { !calls.contains($0.entry.record.call) }
  }
}
