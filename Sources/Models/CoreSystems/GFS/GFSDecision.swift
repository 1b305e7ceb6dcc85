import Engine

/// What the chunkservers and the master decide, as the trace and the story word it.
enum GFSDecision: Reportable {
  // A chunkserver
  case deleteLeftover(chunk: Int)
  case discardCorrupt(chunk: Int)
  case appendDuplicate(chunk: Int)

  // The master
  case declareDead(NodeID, lease: Duration)
  /// Sums up the servers that were declared dead together.
  case giveUp(on: [NodeID], lease: Duration)
  /// A server that was declared dead turns out to have sent its heartbeat on time.
  case retract(NodeID)
  case shortenChain(chunk: Int, to: [NodeID])
  case reReplicate(chunk: Int, to: NodeID, replicaCount: Int)
  case takeBack(chunk: Int, on: NodeID)

  var note: Note? {
    switch self {
    case .discardCorrupt(let chunk): "discards its replica of chunk \(chunk): checksum mismatch"
    case .declareDead(let server, let lease): "declares \(server) dead: no heartbeat for \(lease.text)"
    case .reReplicate(let chunk, let target, let count):
      "re-replicates chunk \(chunk) to \(target): it has \(count) of 3 replicas"
    case .deleteLeftover, .appendDuplicate, .giveUp, .retract, .shortenChain, .takeBack: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .deleteLeftover(let chunk):
      Telling(
        "deleted a leftover replica of chunk \(chunk)", repeated: "deleted {} leftover replicas",
        isDetail: true)
    case .discardCorrupt(let chunk):
      Telling("found that its replica of chunk \(chunk) failed its checksum, and discarded it")
    case .appendDuplicate(let chunk):
      Telling(
        "got the same append again, and added a duplicate record to chunk \(chunk)",
        repeated: "added {} duplicate records, because the same appends kept arriving")
    case .giveUp(let servers, let lease):
      Telling("declared \(Note(servers)) dead, after at least \(lease) without a heartbeat")
    case .retract(let server):
      Telling(
        "found that \(server) had been healthy when its heartbeat was due, but the heartbeat was held up",
        repeated: "found {} times that a \"dead\" server had been healthy when its heartbeat was due")
    case .shortenChain(let chunk, let holders):
      Telling(
        "let appends to chunk \(chunk) go on with only \(Note(holders))",
        repeated: "let appends go on with fewer replicas {} times", isDetail: true)
    case .reReplicate(let chunk, _, let count):
      Telling(
        "began to copy chunk \(chunk), which was down to \(counted(count, "replica"))",
        repeated: "started {} copies of chunks that were down to \(counted(count, "replica"))")
    case .takeBack(let chunk, let server):
      Telling(
        "took back \(server)'s replica of chunk \(chunk), which had missed no appends",
        repeated: "took back {} replicas that had missed no appends")
    case .declareDead: nil
    }
  }
}
