import Engine

/// The runs of one row of a hunt, in the order that they're tried. It never ends.
///
/// It goes from no faults, to each single fault, to the combinations that break textbook designs, and then to
/// random ones. The order never depends on an outcome, so it's the same on any number of cores.
struct HuntPlan: Sendable {
  private enum Stage: CaseIterable {
    case calm, singles, combinations, startup, races, longOutages, otherClients

    /// The most of the budget that it may take, in percent.
    var share: Int {
      switch self {
      case .calm: 10
      // Each of these runs costs three of the others.
      case .longOutages: 5
      case .singles: 35
      case .combinations: 25
      case .startup, .races, .otherClients: 15
      }
    }
  }

  /// Two nodes time out together on about one seed in five.
  private static let startupSeeds: ClosedRange<UInt64> = 1...16

  private let scope: HuntScope
  private let kinds: FaultChoice
  /// About how many runs the budget pays for.
  private let affordableCount: Int
  private var stages: ArraySlice<Stage> = Stage.allCases[...]
  private var pending: ArraySlice<HuntRun> = []
  private var random = Random(seed: 1, stream: "hunt plan")

  init(scope: HuntScope, kinds: FaultChoice, affordableCount: Int) {
    self.scope = scope
    self.kinds = kinds
    self.affordableCount = affordableCount
  }

  mutating func next() -> HuntRun {
    while pending.isEmpty, let stage = stages.popFirst() {
      let runs = runs(in: stage).filter { !$0.followUps.isEmpty || kinds.isNew($0.strike.kinds) }
      pending = runs.prefix(max(1, affordableCount * stage.share / 100))
    }
    return pending.popFirst() ?? randomRun()
  }

  private var writer: ProbeWriter { ProbeWriter(scope: scope) }
  private var mainProbe: Probe { writer.rivalry(writer.updates.first) }

  private var raceProbes: [Probe] {
    guard let first = writer.updates.first else { return [] }
    return writer.updates.prefix(2).map { writer.race(first, $0) }
  }

  private func runs(in stage: Stage) -> [HuntRun] {
    switch stage {
    case .calm:
      return ([mainProbe] + raceProbes + [writer.traffic].compactMap(\.self)).map { HuntRun(probe: $0) }
    case .singles: return runs(of: mainProbe, \.singles)
    case .combinations: return runs(of: mainProbe, \.volleys) + laggingRuns(of: mainProbe)
    case .startup: return Self.startupSeeds.flatMap { runs(of: writer.startup(seed: $0), \.raceBounces) }
    case .races:
      return raceProbes.flatMap { runs(of: $0, \.volleys) } + raceProbes.flatMap { runs(of: $0, \.singles) }
    case .longOutages:
      // Caches and keys only expire after a while.
      var probe = mainProbe
      probe.repairTime = scope.time(1_800)
      return runs(of: probe, \.singles)
    case .otherClients:
      guard let update = writer.updates.first else { return [] }
      let probes = update.senders.indices.prefix(3).dropFirst().map { writer.rivalry(update, sender: $0) }
      return probes.flatMap { runs(of: $0, \.volleys) } + probes.flatMap { runs(of: $0, \.singles) }
    }
  }

  private func aim(at probe: Probe) -> Aim {
    var run = ProbeRun(probe, scope: scope)
    return Aim(support: run.approach(probe.targets[0], scope: scope), scope: scope, kinds: kinds.allowed)
  }

  private func runs(of probe: Probe, _ strikes: (Aim) -> [Strike]) -> [HuntRun] {
    strikes(aim(at: probe)).map { HuntRun(probe: probe, strike: $0) }
  }

  /// Leaves some nodes behind, lets the others acknowledge a write, and then takes those away.
  private func laggingRuns(of probe: Probe) -> [HuntRun] {
    let aim = aim(at: probe)
    let lags = aim.lags
    let lossCount = min(4, aim.losses.count)
    return lags.flatMap { lag in
      probe.targets.indices.flatMap { target in
        (0..<lossCount).map { HuntRun(probe: probe, strike: lag, followUps: [.loss($0, target: target)]) }
      }
    }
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
    return HuntRun(probe: probe, followUps: targets.sorted().map { .gamble(seed: random.next(), target: $0) })
  }
}
