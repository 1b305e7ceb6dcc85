import Engine

extension Kafka {
  /// A message from a producer.
  struct Record: CallRecord, CustomStringConvertible {
    let key: String
    let value: String
    /// The number of the producer's operation, which identifies retries.
    let call: Int
    /// The epoch of the leader that appended the record.
    var epoch = 0
    /// The record's place among its producer's, if that producer keeps them in order.
    var order: RequestOrder?
    var description: String { "\(key)=\(value)" }
    var loggedCall: Int? { call }

    /// Ignores `order`, which can differ between two attempts to send the same record.
    static func == (a: Record, b: Record) -> Bool {
      (a.call, a.epoch, a.key, a.value) == (b.call, b.epoch, b.key, b.value)
    }

    func hash(into hasher: inout Hasher) {
      hasher.combine(call)
      hasher.combine(epoch)
      hasher.combine(key)
      hasher.combine(value)
    }
  }

  /// One broker's replica of a partition.
  struct Log: Equatable, Sendable {
    var records: CallLog<Record> = []
    /// The high watermark. Every in-sync replica has all the records below this offset.
    var watermark = 0

    /// Returns why appending a new record would break its producer's order, or nil if it wouldn't.
    func objection(to record: Record) -> Value? {
      guard let order = record.order else { return nil }
      let latest = records.last { $0.key == record.key && $0.order?.client == order.client }?.call ?? -1
      // The producer gave up on this record before it arrived.
      if latest > record.call { return .text("too late") }
      return latest < order.predecessor ?? -1 ? RequestOrder.refusal : nil
    }
  }

  /// Remembers each partition's last committed record. Followers learn the high watermark late, so it would
  /// otherwise move backward when a leader loses its disk.
  struct CommitWitness: Witness {
    private var commits: [(end: Int, record: Record)?] = Array(repeating: nil, count: partitionCount)

    private(set) var unposted = UnpostedPayments()

    /// The records that each broker last gave up for a leader's log.
    private(set) var logs = LogErasures<Record>()

    mutating func observe(_ step: Step<Server>) {
      for partition in 0..<partitionCount where step.node.index < brokers.count {
        logs.observe(step.process.disk.logs[partition].records, number: partition, after: step) { $0.copy }
      }
      unposted.observe(step) { [commits] in commits[$0]?.end ?? 0 }
      for (partition, log) in step.process.disk.logs.enumerated()
      where log.watermark > commits[partition]?.end ?? 0 {
        commits[partition] = (log.watermark, log.records[log.watermark - 1])
      }
    }

    /// Returns the highest high watermark so far, or 0 if `records` has lost the record below it.
    func watermark(of partition: Int, in records: CallLog<Record>) -> Int {
      guard let (end, record) = commits[partition], end <= records.count else { return 0 }
      return records[end - 1] == record ? end : 0
    }
  }

  /// A payment in the bank's ledger, with the partition and offset that it came from.
  struct LedgerEntry: CallRecord {
    let record: Record
    let partition: Int
    /// The record's offset in its partition.
    let index: Int
    var loggedCall: Int? { record.call }
  }
}

extension CallLog<Kafka.LedgerEntry> {
  /// Returns the offset after the last record posted from `partition`, or 0 if there is none.
  func nextOffset(in partition: Int) -> Int {
    guard let entry = last(where: { $0.partition == partition }) else { return 0 }
    return entry.index + 1
  }
}
