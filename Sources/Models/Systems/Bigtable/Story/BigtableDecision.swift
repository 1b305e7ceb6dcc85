import Engine

/// What Bigtable's nodes decide, as the trace and the story word it.
enum BigtableDecision: Reportable {
  // A tablet server
  case stopServing
  case compact(Bigtable.Tablet, Bigtable.Compaction, into: Bigtable.Files, for: CallID?)
  case takeOver(Bigtable.RowRange, replayedCount: Int)

  // GFS, Chubby and the master
  case reject(Bigtable.Version, Bigtable.RowRange, from: NodeID)
  case expireLock(of: NodeID, lease: Duration)
  /// Sums up the locks that expired together.
  case giveUp(on: [NodeID], lease: Duration)
  case reassign(tablet: Int, from: NodeID, to: NodeID)

  var note: Note? {
    switch self {
    case .stopServing: "stops serving its tablets: it has lost its lock"
    case .compact(let tablet, let kind, _, _):
      "starts a \(String(describing: kind)) compaction of \(tablet.rows.description)"
    case .takeOver(let rows, let count):
      "starts serving \(rows.description) after replaying its log (writes: \(count))"
    case .reject(let version, _, let server):
      "rejects \(version.description) from \(server): another server has opened the log"
    case .expireLock(let server, let lease): "expires \(server)'s lock: no renewal for \(lease.text)"
    case .reassign(let tablet, let old, let new):
      "reassigns \(Bigtable.tablets[tablet]) to \(new): \(old) has lost its lock"
    case .giveUp: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .stopServing:
      Telling(
        "stopped serving, because the lease from Chubby had run out",
        repeated: "stopped serving {} times, because the lease from Chubby had run out")
    case .compact(let tablet, let kind, let files, let call):
      Telling(
        tablet.news(of: kind, into: files), repeated: call == nil ? "compacted a tablet {} times" : nil,
        scope: call.map { .request($0.number) } ?? .withoutTraffic)
    case .takeOver(let rows, let count):
      Telling(
        "took over rows \(rows), with \(counted(count, "write")) to replay from the log in GFS",
        repeated: "completed {} takeovers, each by replaying a tablet's log from GFS", isDetail: true)
    case .reject(_, let rows, let server):
      Telling(
        "rejected a write from \(server), whose fencing token for rows \(rows) didn't match the log's",
        repeated: "rejected a write {} times, because its fencing token didn't match the log's")
    case .giveUp(let servers, let lease):
      Telling(
        """
        got no renewal from \(Note(servers)) within the \(lease) lease, and took away \
        \(inflected("its lock", plural: "their locks", for: servers.count))
        """)
    case .reassign(let tablet, let old, let new):
      Telling(
        "gave rows \(Bigtable.tablets[tablet]) to \(new), since \(old) had lost its lock",
        repeated: "made {} reassignments, each for a tablet whose server had lost its lock")
    case .expireLock: nil
    }
  }
}

extension Bigtable.Tablet {
  /// Says what a compaction does to the tablet, given its result.
  fileprivate func news(of compaction: Bigtable.Compaction, into result: Bigtable.Files) -> Note {
    guard compaction != .minor else {
      return "began to flush \(counted(memtable.count, "write")) from the memtable to a new SSTable"
    }
    let inputs = compaction == .major ? files.sstables : files.sstables.suffix(2)
    let merge = "began to merge \(counted(inputs.count, "SSTable"))"
    let revived = result.visibleVersions(with: memtable) { read($0, asOf: nil) == Bigtable.nothing }
    guard let version = revived.first else { return "\(merge)" }
    return "\(merge), and dropped the tombstone that hid an older value of \"\(version.cell)\""
  }
}
