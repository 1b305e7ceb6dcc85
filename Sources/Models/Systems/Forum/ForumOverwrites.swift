import Engine

extension Forum {
  /// Notices the writes that lose to a timestamp: those whose rival, from another client, hadn't seen them.
  struct Overwrites: Witness {
    /// A replica's replacing one such write with its rival.
    struct Overwrite: Sendable {
      let loser: Write
      let winner: Write
      let node: NodeID
      let time: Instant
    }

    /// The losers that each replica last replaced, or turned away as they arrived.
    private(set) var erasures: Erasures = Erasures()

    /// The first replacement of the latest write to be replaced, and how many writes have been.
    private(set) var latest: Overwrite?
    private(set) var count: Int = 0

    /// What each replica had as of its last step.
    private var previous: [(values: [Write], applied: VersionVector)] = []

    mutating func observe(_ step: Step<Server>) {
      erasures.begin(step)
      if previous.isEmpty { previous = Array(repeating: ([], VersionVector()), count: step.nodeCount) }
      let disk = step.process.disk
      let old = previous[step.node.index]
      guard disk.applied != old.applied else { return }
      previous[step.node.index] = (disk.values, disk.applied)
      guard case .message(.batch(let batch), _) = step.trigger else { return }
      let arrived = batch.filter {
        old.applied[$0.id.node] < $0.id.number && $0.id.number <= disk.applied[$0.id.node]
      }
      var victims: [Erasures.Victim] = []
      for write in arrived + old.values {
        guard let winner = disk.write(to: write.key), write.timestamp < winner.timestamp,
          winner.dependencies[write.id.node] < write.id.number, winner.timestamp < step.operationCount,
          step.operation(winner.timestamp).client != step.operation(write.timestamp).client
        else { continue }
        let wasStored = old.values.contains(write)
        victims.append(Erasures.Victim(copy: write.copy, wasStored: wasStored))
        guard wasStored, latest?.loser.timestamp != write.timestamp else { continue }
        latest = Overwrite(loser: write, winner: winner, node: step.node, time: step.time)
        count += 1
      }
      if !victims.isEmpty { erasures.record(victims, on: step.node, at: step.time) }
    }
  }
}

extension Forum.Write {
  var copy: WriteChips.Copy { WriteChips.Copy(key: key, value: value, write: timestamp) }
}
