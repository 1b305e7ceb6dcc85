import Engine
import Figures
import Sessions

/// Cuts off each new leader with a write in hand, so that their logs disagree in as many ways as they can.
///
/// Whoever rejoins times out first, since its stale log is the likeliest to do harm.
///
/// Source: Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm, ATC 2014, Figure 8.
struct LeaderChase: Sendable {
  let update: RequestForm
  let leaderCount: Int

  /// Adds its moves to a run as it plays it, and returns whether there was a leader to cut off.
  func play(_ run: inout ProbeRun, scope: HuntScope) -> Bool {
    var absent: NodeID?
    for serial in 1...leaderCount {
      guard let leader = nextLeader(after: absent, in: &run, scope: scope) else { break }
      let now: Instant = run.world.now
      run.add(Strike(splitting: [leader], in: scope, at: now).commands)
      run.add([update.command(at: leader, serial: serial)], at: now + .milliseconds(1))
      if let absent { hurry(absent, in: &run, scope: scope) }
      absent = leader
    }
    guard let absent else { return false }
    run.play(to: run.world.now + scope.beat * 7 / 10)
    run.add([.fault(.heal)], at: run.world.now)
    hurry(absent, in: &run, scope: scope)
    return true
  }

  private func nextLeader(after previous: NodeID?, in run: inout ProbeRun, scope: HuntScope) -> NodeID? {
    let deadline: Instant = run.world.now + scope.adaptationTime
    let epoch: Int? = run.world.epoch
    while run.world.now < deadline, run.play(to: run.world.now + step(in: scope)) {
      // Looking up a role is slow, and there's no new leader without a new epoch.
      guard run.world.epoch != epoch || previous == nil || epoch == nil else { continue }
      if let leader = RoleLookup(in: run.world).soleHolder(of: "leader"), leader != previous { return leader }
    }
    return nil
  }

  /// Fires a deposed leader's timer as soon as it's running, before its successor can repair its log.
  private func hurry(_ node: NodeID, in run: inout ProbeRun, scope: HuntScope) {
    let names: [String] = scope.world.playground.timers.map(\.timer)
    let deadline: Instant = run.world.now + scope.timeout
    while !names.isEmpty, run.world.now < deadline, run.play(to: run.world.now + step(in: scope)) {
      guard let timer = run.world.timers(of: node).first(where: { names.contains($0.name) }) else { continue }
      return run.add([.fault(.fire(node, timer: timer.name))], at: run.world.now)
    }
  }

  /// How often to look, which is about twice in the time that a message takes.
  private func step(in scope: HuntScope) -> Duration {
    .milliseconds(max(1, scope.linkDelay.inMicroseconds / 2_000, scope.beat.inMicroseconds / 200_000))
  }
}
