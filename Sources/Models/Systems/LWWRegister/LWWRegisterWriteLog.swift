import Engine
import Figures

extension LWWRegister {
  /// Remembers the latest writes, and the ones that lost to earlier writes, whatever the replicas forget.
  struct WriteLog: Witness {
    struct Write: Sendable {
      let version: Version
      /// The true time at which the replica accepted it.
      let time: Instant
      /// The setting at that time, which says what the timestamp means.
      let kind: TimestampKind
    }

    /// The latest writes that each replica accepted, oldest first.
    private(set) var writes: [NodeID: [Write]] = [:]

    /// The winner's call number for each loser's.
    private(set) var winners: [Int: Int] = [:]

    /// How many writes lost on arrival, or to a write whose replica hadn't seen them.
    private(set) var discardCount = 0
    private(set) var latestConflict: (loser: Version, winner: Version, time: Instant)?

    /// What each replica lost the last time that it restarted without all of its data.
    private(set) var forgotten: [NodeID: [Version]] = [:]

    /// What each replica held after its last step.
    private var held: [[Version]] = []

    /// For each write that its own replica still holds, the other replicas that have applied it.
    private var copies: [Int: [NodeID]] = [:]

    /// Returns how far ahead a replica's clock was when it stamped a write, or nil if the write is too old to
    /// remember, or its timestamp isn't just a clock reading.
    func clockError(whenStamping version: Version) -> Duration? {
      let write = writes[version.node]?.last { $0.version == version && $0.kind == .clock }
      return write.map { Instant(microseconds: version.stamp) - $0.time }
    }

    /// Returns whether the loser came later in true time, but got the lower clock reading.
    func wereReorderedByClocks(_ loser: Version, _ winner: Version) -> Bool {
      guard let loserError = clockError(whenStamping: loser),
        let winnerError = clockError(whenStamping: winner), loser.stamp < winner.stamp
      else { return false }
      return Duration.microseconds(winner.stamp - loser.stamp) < winnerError - loserError
    }

    mutating func observe(_ step: Step<Register>) {
      findConflicts(in: step)
      for write in step.process.recentWrites {
        if let winner = write.winner { winners[write.version.callNumber] = winner.callNumber }
      }
      let known = writes[step.node] ?? []
      guard let version = step.process.recentWrites.last?.version, version != known.last?.version else {
        return
      }
      let write = Write(version: version, time: step.time, kind: step.process.settings.timestampKind)
      writes[step.node] = known.suffix(Ordering.capacity) + [write]
      if step.process.disk.versions.contains(where: { $0.key == version.key && $0 > version }) {
        discardCount += 1
      }
    }

    private mutating func findConflicts(in step: Step<Register>) {
      while held.count <= step.node.index { held.append([]) }
      let (before, after) = (held[step.node.index], step.process.disk.versions)
      guard before != after else { return }
      held[step.node.index] = after
      if case .start = step.trigger { forgotten[step.node] = before.filter { !after.contains($0) } }
      // A step writes at most one key, and the versions are ordered by key.
      guard let new = zip(after, before).first(where: { $0 != $1 })?.0 ?? after.dropFirst(before.count).first
      else { return }
      if new.node != step.node {
        copies[new.callNumber]?.append(step.node)
      } else if new == step.process.recentWrites.last?.version, new != writes[step.node]?.last?.version {
        // It has just accepted this write, as opposed to getting back one that it lost with its disk.
        copies[new.callNumber] = []
      }
      guard let old = before.first(where: { $0.key == new.key }), old.node == step.node, old < new,
        let holders = copies.removeValue(forKey: old.callNumber), new.node != step.node,
        new.callNumber != old.callNumber, !holders.contains(new.node)
      else { return }
      discardCount += 1
      latestConflict = (old, new, step.time)
    }
  }
}
