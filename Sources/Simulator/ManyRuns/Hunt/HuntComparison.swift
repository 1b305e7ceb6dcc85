import Engine
import Figures
import Sessions
import Stories

/// A hunt at each of a few values of one setting, side by side with what each costs in latency.
package struct HuntComparison: HarmSearch {
  /// More columns than this don't fit a small window.
  package static let maxValues: Int = 4

  package let variable: SweepVariable
  package let values: [Value]
  /// One for each of the values.
  package private(set) var hunts: [Hunt]

  /// Returns what can be compared: the system's settings, and then the network's.
  package static func variables(in scenario: Scenario) -> [SweepVariable] {
    let settings: [ParameterSchema] = scenario.system.schema.parameters
    return settings.filter { $0.limits != nil || $0.choices != nil }.map(SweepVariable.setting)
      + NetworkSetting.allCases.map(SweepVariable.network)
  }

  /// - Parameter text: A list or a range of values. If it's empty, they're the nearest to the scenario's own.
  package init(
    _ scenario: Scenario, varying name: String, over text: String = "", kinds: [FaultKind]? = nil,
    budget: Int = Hunt.defaultBudget
  ) throws(SweepError) {
    let all: [SweepVariable] = Self.variables(in: scenario)
    guard let variable = try? SweepVariable(named: name, in: scenario), all.contains(variable) else {
      let names: [String] = all.map(\.name)
      throw SweepError(
        "\(scenario.system.name) has no setting called \(quotedForMessage(name))"
          + "\(didYouMean(name, among: names)) (it has \(names.joined(separator: ", ")))")
    }
    let run: Run = Run(name: "", scenario: scenario)
    let values: [Value] =
      text.isEmpty ? Self.nearestValues(of: variable, in: run) : try variable.parseValues(text, in: scenario)
    guard values.count <= Self.maxValues else {
      throw SweepError(
        "that's \(values.count) values, and a table has room for \(Self.maxValues), so list the ones that "
          + "you want, as in \(variable.name)=\(values[0]),\(values[values.count - 1])")
    }
    for value in values {
      guard let conflict = variable.conflict(with: value, in: run) else { continue }
      throw SweepError("with \(variable.name) at \(value), \(conflict)")
    }
    self.variable = variable
    self.values = values
    hunts = values.map { Hunt(scenario.starting(with: variable, at: $0), kinds: kinds, budget: budget) }
  }

  private static func nearestValues(of variable: SweepVariable, in run: Run) -> [Value] {
    let world: any World = run.scenario.initialWorld
    let current: Value = variable.value(in: world, of: run.scenario)
    // The values near a very long lifetime would all outlast every fault, and get the same answer.
    if case .time(let time) = current, time > HuntScope.maxLifetime * 10,
      let shorter = try? variable.parseValues("1s, 60s", in: run.scenario)
    {
      return shorter + [current]
    }
    let all: [Value] = variable.suggestedValues(in: world, of: run)
    let own: Int = all.firstIndex(of: current) ?? 0
    return Array(all.dropFirst(max(0, min(own - maxValues / 2, all.count - maxValues))).prefix(maxValues))
  }

  package var isFinished: Bool { hunts.allSatisfy(\.isFinished) }
  package var runCount: Int { hunts.map(\.runCount).reduce(0, +) }
  package var progress: Double { hunts.map(\.progress).reduce(0, +) / Double(hunts.count) }

  /// Advances the hunt that's furthest behind, so that the columns fill in together.
  package mutating func advance(
    jobs: Int? = nil, while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) {
    let unfinished: [Int] = hunts.indices.filter { !hunts[$0].isFinished }
    guard let index = unfinished.min(by: { hunts[$0].progress < hunts[$1].progress }) else { return }
    hunts[index].advance(jobs: jobs, while: shouldContinue)
  }

  package mutating func stop() { for index in hunts.indices { hunts[index].stop() } }

  package var table: HuntTable {
    let labels: [String] = values.map(hunts[0].scope.world.labels.text(ofSetting:))
    let harms: [ClientHarm] = hunts.flatMap(\.scope.judge.harms).uniqued().filter { harm in
      harm != .rules && hunts.contains { $0.hasRow(for: harm) }
    }
    let rows: [HuntTable.Row] =
      harms.map { harm in
        let label: String = hunts.first { $0.isChecked(harm) }?.label(of: harm) ?? ""
        return HuntTable.Row(harm: harm, label: label, cells: hunts.map { $0.summary(of: harm) })
      } + ruleRows
    let obstacles: [String] = zip(labels, hunts).compactMap { label, hunt in
      hunt.obstacle.map { rows.isEmpty ? $0.explanation : "At \(label): \($0.explanation)" }
    }
    let limits: [String] = hunts.filter { $0.obstacle == nil }.flatMap(\.limits)
    return HuntTable(
      title: hunts[0].title(omitting: variable.name), headings: [variable.label] + labels,
      rows: rows.isEmpty
        ? [] : rows + [latencies(ofReads: false), latencies(ofReads: true)].compactMap(\.self),
      notes: note(onTiesAmong: rows, labels: labels)
        + (hunts[0].passes.count > 1 ? ["Each column may use any fault, even a lost disk."] : [])
        + limits.uniqued()
        + obstacles.uniqued() + hunts[0].note(onSettingsBesides: variable.name))
  }

  /// A row for the rule that each column broke first. A hunt doesn't keep track of any others.
  private var ruleRows: [HuntTable.Row] {
    hunts.filter { $0.hasRow(for: .rules) }.map { $0.label(of: .rules) }.uniqued().map { label in
      let reason: String = "Another rule broke first."
      let cells: [HuntTable.Cell] = hunts.map { hunt in
        hunt.hasRow(for: .rules) && hunt.label(of: .rules) != label
          ? HuntTable.Cell(text: "can't tell", tone: .unknown, remarks: [reason], aside: reason)
          : hunt.summary(of: .rules)
      }
      return HuntTable.Row(harm: .rules, label: label, cells: cells)
    }
  }

  /// Equal columns look like equal designs, but may only differ in what no row covers.
  private func note(onTiesAmong rows: [HuntTable.Row], labels: [String]) -> [String] {
    guard isFinished, !rows.isEmpty else { return [] }
    let columns: [[String]] = hunts.indices.map { column in rows.map(\.cells[column].markedText) }
    return columns.uniqued().map { column in
      labels.indices.filter { columns[$0] == column }.map { labels[$0] }
    }
    .filter { $0.count > 1 }.map { "This hunt can't tell the harms of \(listed($0)) apart." }
  }

  private func latencies(ofReads areReads: Bool) -> HuntTable.Row? {
    let times: [Duration?] = hunts.map { $0.latency(ofReads: areReads) }
    guard times.contains(where: { $0 != nil }) else { return nil }
    let noun: String =
      areReads ? "read" : hunts[0].scope.forms.contains { $0.effect != .none } ? "write" : "request"
    let cells: [HuntTable.Cell] = times.map { time in
      guard let time else { return HuntTable.Cell(text: "-", tone: .unknown) }
      let remark: String = "That's the median of a few \(noun)s, with no faults"
      return HuntTable.Cell(
        text: abbreviated(time), remarks: [remark + (areReads ? ", so a cache may be cold." : ".")])
    }
    return HuntTable.Row(harm: nil, label: "A \(noun) takes", cells: cells)
  }
}

extension Hunt {
  /// Returns the median time to a successful answer without faults, for the reads or for the other requests.
  package func latency(ofReads areReads: Bool) -> Duration? { calmHistory.medianLatency(ofReads: areReads) }
}

extension Scenario {
  /// Returns the scenario with another value for one of the system's settings, or the network's.
  package func starting(with variable: SweepVariable, at value: Value) -> Scenario {
    guard case .network(let setting) = variable else {
      return startingFreePlay(with: [.set(parameter: variable.name, to: value)])
    }
    let change: LinkChange = NetworkState(of: initialWorld).change(setting: setting, to: value)
    return startingFreePlay(with: roster.commands(making: change))
  }
}
