import Engine

/// What a server has won, even before a crash.
private struct ElectionWins: Equatable {
  let terms: Set<Int>
  let lastTerm: Int?
}

/// What a server has in its log, and what it has ever applied.
private struct AppliedLog: Equatable {
  let log: LogOutline
  /// Nil unless it's the leader.
  let termAsLeader: Int?
  let lastApplied: Int
  let appliedPrefix: LogPrefix
  let appliedTerm: Int
}

extension RaftServer {
  fileprivate var wins: ElectionWins {
    ElectionWins(terms: observations.termsWon, lastTerm: observations.lastTermWon)
  }

  fileprivate var appliedLog: AppliedLog {
    AppliedLog(
      log: disk.log.outline, termAsLeader: role == .leader ? disk.currentTerm : nil, lastApplied: lastApplied,
      appliedPrefix: observations.appliedPrefix, appliedTerm: observations.appliedTerm)
  }

  fileprivate var hasOnlyAppended: Bool {
    role != .leader || disk.log.starts(with: observations.leaderPrefix)
  }
}

extension RaftStore {
  static var invariants: [Invariant<Self>] {
    safetyInvariants + [.atEachNode("no write takes effect twice") { $0.state.maxApplyCount <= 1 }]
  }

  /// The five safety properties of Figure 3, in the paper's order.
  ///
  /// They use closures, because in a debug build, a generic key path takes longer than the whole check.
  static var safetyInvariants: [Invariant<Self>] {
    [
      Invariant("at most one leader is elected in each term", reading: { $0.raft.wins }) { servers in
        servers.compactMap { $0.lastTerm }.allSatisfy { term in servers.count { $0.terms.contains(term) } == 1
        }
      },
      .atEachNode("a leader only appends to its log") { $0.raft.hasOnlyAppended },
      Invariant(
        "logs that share an entry's index and term are identical up to that entry",
        reading: { $0.raft.disk.log.outline }
      ) { logs in
        // Usually every log is a prefix of the longest, which saves comparing each pair.
        guard let longest = logs.max(by: { $0.whole.index < $1.whole.index }) else { return true }
        return logs.allSatisfy { longest.starts(with: $0.whole) }
          || logs.indices.allSatisfy { index in logs[..<index].allSatisfy(logs[index].matches) }
      },
      Invariant(
        "every leader has all entries that were committed before its term", reading: { $0.raft.appliedLog }
      ) { servers in
        servers.allSatisfy { leader in
          guard let term = leader.termAsLeader else { return true }
          return servers.allSatisfy { $0.appliedTerm > term || leader.log.starts(with: $0.appliedPrefix) }
        }
      },
      Invariant("no two servers apply different entries at the same index", reading: { $0.raft.appliedLog }) {
        servers in
        let prefixes: [LogPrefix] = servers.map { $0.appliedPrefix }
        return servers.allSatisfy { server in
          prefixes.allSatisfy { server.lastApplied < $0.index || server.log.starts(with: $0) }
        }
      },
    ]
  }
}
