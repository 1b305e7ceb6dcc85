import Engine

extension Kafka {
  /// A message from a producer.
  struct Record: Hashable, Sendable, CustomStringConvertible {
    let key: String
    let value: String
    /// The number of the producer's operation, which identifies retries.
    let call: Int
    /// The epoch of the leader that appended the record.
    var epoch = 0
    var description: String { "\(key)=\(value)" }
  }

  /// One broker's replica of a partition.
  struct Log: Sendable {
    var records: [Record] = []
    /// The high watermark. Every in-sync replica has all the records below this offset.
    var watermark = 0
  }

  /// A payment in the bank's ledger, with the partition and offset that it came from.
  struct LedgerEntry: Equatable, Sendable {
    let record: Record
    let partition: Int
    /// The record's offset in its partition.
    let index: Int
  }
}

extension [Kafka.LedgerEntry] {
  /// Returns the offset after the last record posted from `partition`, or 0 if there is none.
  func nextOffset(in partition: Int) -> Int {
    guard let entry = last(where: { $0.partition == partition }) else { return 0 }
    return entry.index + 1
  }
}
