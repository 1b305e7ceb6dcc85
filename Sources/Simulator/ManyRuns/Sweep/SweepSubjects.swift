import Engine
import Figures
import Sessions

/// Choosing what to offer first, so that someone's first sweep has a curve to show.
extension SweepVariable {
  /// How many of the system's subjects come before luck, the size, the load and the network.
  private static let leadingCount: Int = 3
  private static let maxTriedSettings: Int = 5
  /// These limits keep the trials to a moment, since someone is waiting for a list.
  private static let maxEventsPerTrialRun: Int = 30_000
  private static let trialBudget: Int = 100_000
  private static let maxTrialLength: Duration = .seconds(60)

  /// Returns what can be varied: the settings that someone has changed, and then what the system is about.
  ///
  /// Many settings only matter after some fault, so the first subject is one that's seen to matter to this
  /// very run, if there is one.
  ///
  /// - Parameter tries: False to skip those trials, for someone who has already seen a curve.
  package static func offered(for run: Run, tries: Bool = true) -> [SweepVariable] {
    let all: [SweepVariable] = all(in: run.scenario)
    let world: any World = run.worldWithLastSettings
    let changed: [SweepVariable] = run.commands.reversed().compactMap { move in
      all.first { $0.name == move.content.settingName || $0 == .skew && move.content.clockJump != nil }
    }
    let subjects: [SweepVariable] = subjects(of: world, among: all)
    let candidates: [SweepVariable] =
      subjects.prefix(maxTriedSettings)
      + [load(in: run.scenario), .network(.loss), .network(.jitter)].compactMap(\.self)
    let first: SweepVariable? =
      tries && changed.isEmpty ? firstToMatter(among: candidates, to: run, in: world) : nil
    let leading: [SweepVariable] = distinct((first.map { [$0] } ?? []) + subjects)
    return distinct(changed + leading.prefix(leadingCount) + all)
  }

  /// Returns the stand-in for the system's foremost move, the settings in its experiments, and the others.
  private static func subjects(of world: any World, among all: [SweepVariable]) -> [SweepVariable] {
    let playground: Playground = world.playground
    let featured: [SweepVariable] =
      switch playground.featuredMoves.first {
      case .clock: [.skew]
      case .drop: [.network(.loss)]
      default: []
      }
    let names: [String] =
      playground.experiments.flatMap(\.steps).map { $0.split(separator: " ") }
      .compactMap { $0.first == "set" ? $0.dropFirst().first.map(String.init) : nil }
      + world.schema.parameters.map(\.name)
    return distinct(featured + names.compactMap { name in all.first { $0.name == name } })
  }

  private static func distinct(_ variables: [SweepVariable]) -> [SweepVariable] {
    variables.map(\.name).uniqued().compactMap { name in variables.first { $0.name == name } }
  }

  /// Sweeps each candidate on two seeds, and only at the ends of a range, until one makes a clear difference.
  private static func firstToMatter(among candidates: [SweepVariable], to run: Run, in world: any World)
    -> SweepVariable?
  {
    var driver: WorldDriver = WorldDriver(run.scenario)
    guard run.end.instant - .zero <= maxTrialLength,
      driver.run(run.commands, to: run.end, maxEvents: maxEventsPerTrialRun)
    else { return nil }
    var budget: Int = trialBudget
    for variable in distinct(candidates) where budget > 0 {
      var values: [Value] = variable.suggestedValues(in: world, of: run)
      if values.count > 2, values[0].quantity != nil { values = [values[0], values[values.count - 1]] }
      let seeds: [UInt64] = [run.scenario.seed, run.scenario.seed &+ 1]
      guard var sweep = try? Sweep(run, varying: variable, over: values, seeds: seeds) else { continue }
      sweep.setup.maxEvents = maxEventsPerTrialRun
      let showsDifference: Bool = seeds.allSatisfy { _ in
        sweep.advance(jobs: values.count)
        return sweep.teachesSomething
      }
      if showsDifference { return variable }
      budget -= sweep.points.flatMap(\.runs).map(\.eventCount).reduce(0, +)
    }
    return nil
  }
}

extension Sweep {
  /// Whether it opens on a clear difference in what the users get. A metric may only echo a setting, and the
  /// throughput only echoes the load for as long as the system keeps up.
  fileprivate var teachesSomething: Bool {
    let measure: Measure = measures[shownMeasure]
    if case .metric = measure.source { return false }
    return isClear(shownMeasure) && !measure.countsMessages
      && !(variesLoad && measure.harm == nil && measuredRuns.allSatisfy(\.keepsUp))
  }
}
