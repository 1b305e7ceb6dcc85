import Engine

extension GFS {
  /// An appended key-value pair. `callNumber` identifies the client's operation, which a retry's duplicate
  /// shares.
  struct Record: CallRecord, CustomStringConvertible {
    let key: String
    let callNumber: Int
    var value: String
    var description: String { "\(key)=\(value)" }
    var loggedCall: Int? { callNumber }
  }

  /// One replica of a chunk on a server's disk.
  struct ChunkReplica: Equatable, Sendable {
    var version = 1
    var records: CallLog<Record> = []
    /// Whether a bit has flipped on disk. A server can only find out by verifying the checksum.
    var isCorrupt = false
  }

  /// The master's record of which servers store a chunk.
  struct ChunkLocation: Equatable, Sendable, Inspectable {
    let chunk: Int
    /// Incremented when the master picks a new replica set, so that stale replicas can be detected.
    var version = 1
    /// The servers that have every acknowledged record, primary first.
    var holders: [NodeID]
    /// The server that the chunk is being re-replicated to, if any.
    var joining: NodeID?
    /// Former holders that haven't missed an append, so their replicas are still good if they come back.
    var spares: [NodeID] = []

    var upToDateServers: [NodeID] { holders + spares }

    /// The servers that an append passes through, in order.
    var chain: [NodeID] { holders + (joining.map { [$0] } ?? []) }

    var fields: [Field] {
      [
        Field(name: "chunk", value: .int(chunk)), Field(name: "version", value: .int(version)),
        Field(name: "on", value: .list(chain.map(Value.node))),
      ]
    }
  }
}
