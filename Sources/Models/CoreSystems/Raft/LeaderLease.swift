import Engine

/// The time during which a Raft leader assumes that nobody else can be elected (§6.4.1 of the dissertation).
///
/// It starts when the leader sends a round of heartbeats that a majority goes on to acknowledge. Starting it
/// at the replies would be unsafe, because they can be delayed. Times are on the leader's monotonic clock.
///
/// The lease holds only if those followers refuse to vote until it's over, so it must be shorter than the
/// minimum election timeout, with a margin for clock drift. Otherwise, a new leader could commit a write
/// while this one is still serving the old value.
struct LeaderLease: Sendable {
  /// When the lease would end if each of the unconfirmed rounds were confirmed, oldest first.
  private var pendingRounds: [(round: Int, expiry: Instant)] = []
  private var expiry = Instant.zero

  /// Returns how long the lease still lasts, which is zero if it has expired.
  func timeLeft(at now: Instant) -> Duration { max(.zero, expiry - now) }

  mutating func begin(round: Int, at now: Instant, length: Duration) {
    pendingRounds.removeAll { $0.expiry <= now }
    pendingRounds.append((round, now + length))
  }

  /// Extends the lease, given the latest round that a majority has acknowledged.
  mutating func confirm(round: Int) {
    while let pending = pendingRounds.first, pending.round <= round {
      expiry = pending.expiry
      pendingRounds.removeFirst()
    }
  }
}
