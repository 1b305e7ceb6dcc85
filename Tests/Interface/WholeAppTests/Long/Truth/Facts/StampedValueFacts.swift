import Engine

extension Fact {
  /// The facts about `StampedValueRows`, which several systems draw.
  ///
  /// - Parameter replicaCount: Returns how many nodes count as replicas.
  static func stampedValues(replicaCount: @escaping (Evidence) -> Int) -> [Fact] {
    [
      Fact("{n} of {n} replicas up to date") { said, evidence in
        let replicas = evidence.nodes.prefix(replicaCount(evidence))
        let writesByKey = Dictionary(grouping: evidence.writes) { $0.key ?? "" }
        // While writes overlap or are in doubt, the history allows more than one answer.
        let possibly = replicas.count { node in
          writesByKey.allSatisfy { $1.allows(evidence.storedValue(of: $0, at: node)) }
        }
        let certainly = replicas.count { node in
          writesByKey.allSatisfy { $1.requires(evidence.storedValue(of: $0, at: node)) }
        }
        return said.counts[1] == replicas.count && certainly <= said.counts[0] && said.counts[0] <= possibly
      },
      Fact("up to date {n} down") { said, evidence in
        let replicas = evidence.nodes.prefix(replicaCount(evidence))
        return said.counts[0] == replicas.count { evidence.condition(of: $0) == .down }
      },
      Fact("doesn't have {word}") { said, evidence in
        Dictionary(grouping: evidence.writes, by: \.key).values.contains { $0.allows(.text(said.words[0])) }
      },
      Fact("stale doesn't have {word}") { said, evidence in
        evidence.writes.contains { $0.isAcknowledged && $0.input == .text(said.words[0]) }
      },
      Fact("is waiting for a quorum {n} of {n} so far") { said, evidence in
        said.counts[0] < said.counts[1]
          && evidence.nodes.contains { evidence.field("open", of: $0) != .int(0) }
      },
    ]
  }
}

extension Evidence {
  fileprivate var writes: [Operation] { world.history.filter { $0.effect == .write } }

  fileprivate func storedValue(of key: String, at node: NodeID) -> Value? {
    diskField(key, of: node)?.list.first
  }
}

/// The writes to one key, oldest first.
extension [Operation] {
  /// Returns whether a read that started now could return `value` without being stale.
  fileprivate func allows(_ value: Value?) -> Bool {
    guard let cutoff = last(where: \.isAcknowledged)?.invoked else { return true }
    return contains { $0.input == value && (!$0.isAcknowledged || $0.returned ?? cutoff >= cutoff) }
  }

  /// Returns whether `value` is from a write that was acknowledged after all the others, without overlap.
  fileprivate func requires(_ value: Value?) -> Bool {
    guard let last, last.isAcknowledged, last.input == value else { return false }
    return dropLast().allSatisfy { $0.isAcknowledged && $0.returned ?? last.invoked < last.invoked }
  }
}
