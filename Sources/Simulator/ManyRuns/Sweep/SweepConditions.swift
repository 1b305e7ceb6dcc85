import Engine
import Sessions
import Stories

/// What all the points of a sweep have in common, which a chart needs if it's to be read on its own.
extension Sweep {
  package var variesLoad: Bool { variable == SweepVariable.load(in: original.scenario) }

  /// What decides the load, with its value, if that's the same in every run and for all that's measured.
  var steadyLoad: (variable: SweepVariable, value: Value)? {
    guard let load = SweepVariable.load(in: original.scenario), ![load, .scenario].contains(variable),
      !original.stopsTraffic
    else { return nil }
    let start: Instant = points[0].span.lowerBound
    let changes: Bool = original.allMoves.contains {
      $0.content.settingName == load.name && $0.position.instant > start
    }
    let world: any World = original.worldWithLastSettings
    guard !changes, world.isWorkloadOn else { return nil }
    return (load, raisedLoad ?? load.value(in: world, of: original.scenario))
  }

  /// How many requests are sent each second, if the runs bear that out.
  package var offeredLoad: Double? {
    guard let (load, value) = steadyLoad, let amount = value.quantity else { return nil }
    let rate: Double =
      load == .traffic && raisedLoad == nil
      ? .seconds(1) / original.scenario.workload.interval : Double(amount)
    // A system may have more sources of requests than the one that can be varied.
    return measuredRuns.contains { abs($0.offeredRate - rate) <= 0.15 * rate } ? rate : nil
  }

  /// The settings that every run ends with, where those aren't the usual ones.
  package var changedSettings: [ParameterSchema] {
    guard variable != .scenario else { return [] }
    let world: any World = original.worldWithLastSettings
    return world.parameters.filter { $0.name != variable.name && $0.value != world.usualValue(of: $0.name) }
  }

  /// A few phrases, with the most important first, such as `offered load 300 a second`.
  package var conditions: [String] {
    let scenario: Scenario = original.scenario
    let load: String? = offeredLoad.map { rate in
      let count: String = fixedPointText(Int((rate * 10).rounded()), scale: 10)
      return "offered load \(count) \(inflected("request", for: count == "1" ? 1 : 2)) a second"
    }
    let hiddenName: String? = load == nil && raisedLoad == nil ? nil : steadyLoad?.variable.name
    let settings: [String] = changedSettings.filter { $0.name != hiddenName }.map {
      "\($0.label.inMidSentence): \(scenario.system.schema.labels.text(ofSetting: $0.value))"
    }
    let span: ClosedRange<Instant> = points[0].span
    let end: String = abbreviated(span.upperBound - .zero)
    let time: String =
      span.lowerBound == .zero
      ? "runs of \(end)" : "measured from \(abbreviated(span.lowerBound - .zero)) to \(end)"
    return [load].compactMap(\.self) + faultPhrases + settings + networkPhrases + [time]
  }

  /// A fault may hit another node in each run, so this names only its kind.
  private var faultPhrases: [String] {
    guard variable != .scenario else { return [] }
    let faults: [Timed<Command>] = self.faults.filter { variable != .skew || $0.content.clockJump == nil }
    guard let first = faults.first else { return [] }
    let time: String = abbreviated(first.position.instant - .zero)
    return [
      faults.count == 1
        ? "one fault (\(first.content.kind.rawValue)) at \(time)" : "\(faults.count) faults from \(time) on"
    ]
  }

  /// The settings of the network that aren't the usual ones.
  package var networkPhrases: [String] {
    guard variable != .scenario else { return [] }
    let world: any World = original.worldWithLastSettings
    let network: NetworkState = NetworkState(of: world)
    let usual: NetworkState = NetworkState(
      of: Scenario(playground: original.scenario.system, seed: 1).initialWorld)
    return NetworkSetting.allCases.filter {
      variable != .network($0) && network[$0] != usual[$0] && !network.uneven.contains($0)
    }
    .map { "\(spelledOut($0.name)): \(world.labels.text(ofSetting: network[$0]))" }
  }
}
