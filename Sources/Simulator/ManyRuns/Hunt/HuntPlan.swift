import Engine
import Figures
import Sessions

/// The runs of one pass of a hunt, in the order that they're tried. It never ends.
///
/// After the runs without faults, its tactics take turns, so that a small budget still tries each of them.
/// The order never depends on an outcome, so it's the same on any number of cores.
struct HuntPlan: Sendable {
  private enum Tactic: CaseIterable {
    case phases, singles, cutWriteKill, takeovers, operators, volleys, leaders, startup, races, sequels,
      otherClients, longOutages, lifetimes, crowds, revisits

    /// How many runs it gets in each round, for as long as it has any.
    var share: Int {
      switch self {
      case .phases, .singles, .operators: 8
      case .cutWriteKill: 6
      case .takeovers, .volleys, .startup, .races, .sequels, .revisits: 2
      case .leaders, .otherClients, .longOutages, .lifetimes, .crowds: 1
      }
    }
  }

  private static let randomShare: Int = 3
  /// Two nodes time out together on about one seed in five.
  private static let startupSeeds: ClosedRange<UInt64> = 1...16

  private let scope: HuntScope
  private let kinds: FaultChoice
  /// About how many runs the budget pays for.
  private let affordableCount: Int
  /// The runs that each tactic has left, once it has had a turn.
  private var queues: [Tactic: ArraySlice<HuntRun>] = [:]
  private var turns: ArraySlice<Tactic?> = []
  private var calmRuns: ArraySlice<HuntRun> = []
  private var random: Random = Random(seed: 1, stream: "hunt plan")
  /// The events that it has taken to aim, since the last run that was handed out.
  private var aimingEventCount: Int = 0

  init(scope: HuntScope, kinds: FaultChoice, affordableCount: Int) {
    self.scope = scope
    self.kinds = kinds
    self.affordableCount = affordableCount
    guard kinds.known == nil else { return }
    let takeover: Probe? = writer.updates.first.map { writer.takeover($0) }
    let late: Probe? = scope.judge.states.isEmpty ? nil : writer.updates.first.map(writer.longOutage)
    let probes: [Probe?] = [mainProbe] + raceProbes + [takeover, writer.traffic, late, writer.shortcut]
    calmRuns = probes.compactMap(\.self).map { HuntRun(probe: $0) }[...]
  }

  /// Returns the next run, and the events that it took to plan it.
  mutating func next() -> (run: HuntRun, eventCount: Int) {
    aimingEventCount = 0
    if let run = calmRuns.popFirst() { return (run, 0) }
    while true {
      if turns.isEmpty { turns = Self.round[...] }
      guard let tactic = turns.removeFirst() else { return (randomRun(), aimingEventCount) }
      if queues[tactic] == nil {
        let runs: [HuntRun] = runs(of: tactic)
        queues[tactic] = runs.filter { kinds.isNew($0.kinds) }[...]
      }
      if let run = queues[tactic]?.popFirst() { return (run, aimingEventCount) }
    }
  }

  /// Whose turn it is throughout a round, with nil for a random run.
  private static let round: [Tactic?] = (0..<Tactic.singles.share).flatMap { turn -> [Tactic?] in
    Tactic.allCases.filter { turn < $0.share } + (turn < Tactic.singles.share - randomShare ? [] : [nil])
  }

  private var writer: ProbeWriter { ProbeWriter(scope: scope) }
  private var mainProbe: Probe { writer.rivalry(writer.updates.first) }

  private var raceProbes: [Probe] {
    guard let first = writer.updates.first else { return [] }
    let undoings: [Probe] = writer.updates.dropFirst().prefix(1).filter { $0.sharesValue(with: first) }
      .flatMap { undo in
        [1, 2].map {
          writer.undoing(first, with: undo, rivalSerial: $0, after: scope.linkDelay * (2 * $0 - 1) / 2)
        }
      }
    return writer.updates.prefix(2).map { writer.race(first, $0) } + undoings
  }

  private mutating func runs(of tactic: Tactic) -> [HuntRun] {
    switch tactic {
    case .phases:
      return Self.interleaved(
        scope.phases.reversed().map {
          runs(of: Probe(targets: [$0], repairTime: $0 + scope.adaptationTime * 2), \.disruptions)
        })
    case .singles: return runs(of: mainProbe, \.singles)
    case .volleys: return runs(of: mainProbe, \.volleys)
    case .startup: return Self.startupSeeds.flatMap { runs(of: writer.startup(seed: $0), \.raceBounces) }
    case .races:
      return raceProbes.flatMap { runs(of: $0, \.volleys) } + raceProbes.flatMap { runs(of: $0, \.singles) }
    case .longOutages:
      // Caches and keys only expire after a while.
      var probe = mainProbe
      probe.repairTime = scope.time(1_800)
      let probes: [Probe] = [probe] + writer.updates.prefix(1).map(writer.longOutage)
      return Array(Self.interleaved(probes.map { runs(of: $0, \.singles) }).prefix(affordableCount / 15))
    case .lifetimes:
      return scope.lifetimes.flatMap { length in
        var probe: Probe = mainProbe
        probe.repairTime = probe.targets[0] + length + scope.beat
        let count: Int = affordableCount / (2 * Int(length / scope.beat))
        return runs(of: probe) { $0.freezes + $0.singles }.filter { kinds.isNew($0.kinds) }.prefix(count)
      }
    case .crowds:
      var probe: Probe = mainProbe
      probe.keepsTraffic = true
      return scope.quietSettings.isEmpty ? [] : runs(of: probe, \.singles)
    case .operators:
      let forms: [RequestForm] = scope.forms.filter { $0.isOperators && !$0.usage.arguments.isEmpty }
      let chores: [Probe] = forms.flatMap { form in
        form.senders.indices.dropFirst().map { writer.maintenance(form, sender: $0) }
          + forms.filter { $0.usage != form.usage }.map { writer.housekeeping(form, then: $0) }
      }
      return chores.map { HuntRun(probe: $0) }
        + forms.flatMap { runs(of: writer.maintenance($0), \.divisions) }
    case .cutWriteKill, .takeovers, .leaders, .sequels, .otherClients, .revisits:
      return writer.updates.first.map { runs(of: tactic, with: $0) } ?? []
    }
  }

  private mutating func runs(of tactic: Tactic, with update: RequestForm) -> [HuntRun] {
    switch tactic {
    case .cutWriteKill:
      let maxCuts: Int = min(24, max(2, affordableCount / 4))
      let search: CutWriteKill = CutWriteKill(update, scope: scope, kinds: kinds.allowed, maxCuts: maxCuts)
      aimingEventCount += search.eventCount
      return search.runs
    case .takeovers: return runs(of: writer.takeover(update), \.depositions)
    case .revisits:
      guard scope.judge.canJudge(.stale) else { return [] }
      return runs(of: writer.revisit(update, aimingAt: 110), \.outages).prefix(1)
        + Self.interleaved([
          runs(of: writer.revisit(update, aimingAt: 100)) { $0.lags + $0.singles },
          runs(of: writer.revisit(update, aimingAt: 80), \.stalls),
        ])
    case .sequels:
      return Self.interleaved(
        writer.updates.dropFirst().map { runs(of: writer.sequel(to: update, $0), \.lapses) })
    case .leaders:
      guard scope.world.schema.description.leaderRole != nil, kinds.allowed.contains(.partition) else {
        return []
      }
      return (1...6).map { seed in
        let chase: LeaderChase = LeaderChase(update: update, leaderCount: seed % 3 == 0 ? 3 : 2)
        return HuntRun(probe: writer.aftermath(of: update, seed: UInt64(seed)), chase: chase)
      }
    default:
      let probes = update.senders.indices.prefix(3).dropFirst().map { writer.rivalry(update, sender: $0) }
      return probes.flatMap { runs(of: $0, \.volleys) } + probes.flatMap { runs(of: $0, \.singles) }
    }
  }

  static func interleaved(_ lists: [[HuntRun]]) -> [HuntRun] {
    lists.flatMap { $0.enumerated() }.sorted { $0.offset < $1.offset }.map(\.element)
  }

  private func runs(of probe: Probe, _ strikes: (Aim) -> [Strike]) -> [HuntRun] {
    probe.runs(in: scope, kinds: kinds.allowed, strikes)
  }

  /// Returns a run with up to three strikes, each aimed at how the system coped with the ones before it.
  private mutating func randomRun() -> HuntRun {
    let updates = writer.updates
    var probe: Probe
    switch random.integer(below: 4) {
    case 0 where !updates.isEmpty:
      probe = writer.rivalry(random.element(of: updates), sender: random.integer(below: 6))
    case 1 where !updates.isEmpty:
      probe = writer.race(random.element(of: updates), random.element(of: updates))
    case 2: probe = writer.traffic ?? writer.mixture(using: &random)
    default: probe = writer.mixture(using: &random)
    }
    probe.seed = UInt64(random.integer(in: 1...99))
    let targets = (0..<random.integer(in: 1...3)).map { _ in random.integer(below: probe.targets.count) }
    return HuntRun(probe: probe, gambles: targets.sorted().map { (random.next(), $0) })
  }
}
