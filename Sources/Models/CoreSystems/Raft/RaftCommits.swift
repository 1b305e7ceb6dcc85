import Engine

/// Every entry that has ever been committed. The servers can't say, because a crash erases a commit index.
struct RaftCommits<Request: RaftRequest>: Witness {
  /// Identifies an entry. Its index and term aren't enough, because wiped servers reuse both.
  private struct Key: Hashable {
    let digest: UInt64
    let serial: Int?

    init(_ index: Int, in log: RaftLog<Request>) {
      digest = log.prefix(through: index).digest
      serial = log[index].serial
    }
  }

  /// The entries that have been committed at each index. A safe run has one at each.
  private var keys: PersistentArray<[Key]> = []

  /// The recently committed writes, in true time.
  private(set) var recentWrites = SlidingWindowCounter()

  /// When the cluster first had a leader, and so could begin to commit.
  private(set) var startTime: Instant?

  /// The winner of the highest term so far, and that term.
  private(set) var latestLeader: NodeID?
  private var latestTermWon = 0

  /// The writes that each server last gave up for a leader's entries.
  private(set) var erasures = Erasures()

  /// Each server's whole log and its commit index, as of its last step.
  private var logs: [LogPrefix] = []
  private var commitIndexes: [Int] = []

  mutating func observe(_ step: Step<RaftStore<Request>>) {
    let raft: RaftServer<RaftStore<Request>> = step.process.raft
    if raft.role == .leader, raft.disk.currentTerm > latestTermWon {
      startTime = startTime ?? step.time
      latestLeader = raft.id
      latestTermWon = raft.disk.currentTerm
    }
    erasures.begin(step)
    if logs.count == 0 {
      logs = Array(repeating: LogPrefix(), count: step.nodeCount)
      commitIndexes = Array(repeating: 0, count: step.nodeCount)
    }
    let log = raft.disk.log
    guard log.outline.whole != logs[raft.id.index] || raft.commitIndex != commitIndexes[raft.id.index] else {
      return
    }
    noteErasure(in: log, after: step)
    commitIndexes[raft.id.index] = raft.commitIndex
    var index = min(raft.commitIndex, log.count)
    while keys.count <= index { keys.append([]) }
    while index > log.compactedCount, !isCommitted(index, in: log) {
      keys[index].append(Key(index, in: log))
      if log[index].serial != nil { recentWrites.record(step.time.microseconds) }
      index -= 1
    }
  }

  private mutating func noteErasure(in log: RaftLog<Request>, after step: Step<RaftStore<Request>>) {
    let old = logs[step.node.index]
    logs[step.node.index] = log.outline.whole
    guard !log.starts(with: old) else {
      forgetVictims(in: log, after: old.index, on: step.node)
      return
    }
    var victims: [Erasures.Victim] = []
    // What a crash takes wasn't given up for another write.
    if case .message = step.trigger {
      let entries = log.discarded
      victims = zip(entries, (old.index - entries.count)...).compactMap { entry, offset in
        WriteChips.Copy(entry).map { Erasures.Victim(copy: $0, offset: offset) }
      }
    }
    erasures.record(victims, on: step.node, at: step.time)
    forgetVictims(in: log, after: 0, on: step.node)
  }

  /// Forgets the erased writes that a log has after an index, as it can after a client's retry.
  private mutating func forgetVictims(in log: RaftLog<Request>, after index: Int, on node: NodeID) {
    guard index < log.count else { return }
    let first = max(index, log.compactedCount) + 1
    erasures.forget(on: node) { [keys] copy in
      if (first..<log.count + 1).contains(where: { WriteChips.Copy(log[$0]) == copy }) { return true }
      // A snapshot doesn't list its writes, so any committed one may be in it.
      return index < log.compactedCount && keys.joined().contains { $0.serial == copy.write }
    }
  }

  /// Returns how many of a log's entries are committed. They always come first.
  func count(in log: RaftLog<Request>) -> Int {
    (log.compactedCount..<log.count).partitioningIndex { !isCommitted($0 + 1, in: log) }
  }

  private func isCommitted(_ index: Int, in log: RaftLog<Request>) -> Bool {
    index < keys.count && keys[index].contains(Key(index, in: log))
  }
}

extension Simulation where S: RaftSystem {
  var commits: RaftCommits<S.Request> { witness(RaftCommits<S.Request>.self) }
}
