import Engine
import Figures

/// What each Raft server would answer to a read, and why a leader believes that it may.
struct RaftReadsOverview {
  @Boxed private var run: Simulation<Raft>
  private let recent: RecentRequests

  init(_ run: Simulation<Raft>) {
    self.run = run
    recent = RecentRequests(run)
  }

  var headlines: [Headline] {
    let read = recent.operations.last { $0.effect == .read && $0.isAcknowledged }
    let latency = Headline(
      .duration(read.map { ($0.returned ?? run.now) - $0.invoked } ?? .zero), "for the last read",
      detail: read.map(recent.outcomeText) ?? "")
    return [recent.staleReadsHeadline, latency.sampled(at: read?.returned, now: run.now)]
  }

  var cluster: Cluster {
    let base = RaftOverview(run, lostWrites: []).cluster
    let members = zip(base.nodes, run.replicas).map { member, replica in
      guard let store = replica.process else { return member }
      var card = member.card
      let status = store.raft.role == .leader ? readLine(of: store) : nil
      card.lines = [card.lines[0], valueLine(of: store)] + (status.map { [$0] } ?? card.lines.dropFirst())
      // A small card has room for only two lines, and the lease matters more than the value.
      if status != nil, run.system.config.readMode == .lease { card.lines.swapAt(1, 2) }
      if honorsLease(store) { card.lines[2] = Card.Line("refuses to vote", or: "won't vote", state: .muted) }
      if store.raft.role == .leader { card.countdown = lease(of: store) }
      return Cluster.Member(card)
    }
    let stores = run.replicas.compactMap(\.process)
    var remarks = stores.compactMap(remark)
    remarks += base.remarks.filter { remark in !remarks.contains { $0.node == remark.node } }
    var cluster = Cluster(members, lineCount: 3, remarks: remarks, in: run)
    cluster.links = base.links
    if let read = recent.latestReadIfStale,
      recent.operations.last(where: { $0.client == read.client }) == read,
      let index = cluster.clients.firstIndex(where: { $0.card.node == read.client })
    {
      cluster.clients[index].card.lines.insert(Card.Line("STALE", state: .bad).asHindsight, at: 1)
    }
    return cluster
  }

  /// The value of the key that a server would return. It's the first key, so that the card depends only on
  /// what the server knows.
  private func valueLine(of store: Raft.Store) -> Card.Line {
    guard let (key, value) = store.state.values.min(by: { $0.key < $1.key }) else {
      return Card.Line("no data", state: .muted)
    }
    return Card.Line("\(key)=\(value)", or: value)
  }

  /// Whether a follower ignores candidates, because its leader's lease may depend on that.
  private func honorsLease(_ store: Raft.Store) -> Bool {
    let config = run.system.config
    return config.readMode == .lease && config.isSticky && store.raft.role == .follower
      && store.raft.hasLiveLeader(at: run.monotonicTime(at: store.raft.id))
  }

  private func leaseLeft(on store: Raft.Store) -> Duration {
    store.raft.lease.timeLeft(at: run.monotonicTime(at: store.raft.id))
  }

  /// Says what a leader's reads depend on right now, or returns nil if there's nothing to say.
  private func readLine(of store: Raft.Store) -> Card.Line? {
    if !store.pendingReads.isEmpty {
      return Card.Line(Caption("holding a read", or: "read waits", state: .waiting))
    }
    guard run.system.config.readMode == .lease, lease(of: store) == nil else { return nil }
    // A new leader's lease hasn't expired. It has yet to get one.
    return Card.Line("no lease", state: .waiting)
  }

  /// Returns what's left of a leader's lease by its own clock, or nil if it has none.
  private func lease(of store: Raft.Store) -> Countdown? {
    let config = run.system.config
    let left = leaseLeft(on: store)
    guard config.readMode == .lease, left > .zero else { return nil }
    return Countdown(Caption("lease", state: .good), timeLeft: left, of: config.leaseLength)
  }

  private func remark(about store: Raft.Store) -> Remark? {
    let id = store.raft.id
    if store.raft.role == .leader, run.system.config.readMode == .lease, leaseLeft(on: store) > .zero,
      run.isStale(store.raft)
    {
      return Remark(Caption("Replaced, but trusts its lease", or: "Trusts its lease", state: .bad), about: id)
    }
    let drift = run.node(id).driftPPM
    guard abs(drift) >= 10_000 else { return nil }
    let rate = "\(abs(drift) / 10_000)% \(drift < 0 ? "slow" : "fast")"
    return Remark(Caption("Clock runs \(rate)", or: rate, state: .waiting), about: id)
  }
}
