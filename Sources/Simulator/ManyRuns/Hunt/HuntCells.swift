import Engine
import Figures
import Sessions
import Stories

/// A hunt's answer, as a row for each harm and a column for each set of faults.
extension Hunt {
  package var table: HuntTable {
    if let obstacle { return HuntTable(title: title, headings: [], rows: [], notes: [obstacle.explanation]) }
    let headings: [String] = headings
    let rows: [HuntTable.Row] = ClientHarm.allCases.filter(isChecked).map { harm in
      // Only a crash is tried for an outage, so worse faults have nothing to add.
      let count: Int = harm == .down && passes[0].kinds.contains(.crash) ? 1 : headings.count
      let cells: [HuntTable.Cell] = (0..<count).map { cell(for: harm, withWorseFaults: $0 > 0) }
      return HuntTable.Row(harm: harm, label: label(of: harm), cells: cells)
    }
    return HuntTable(title: title, headings: [""] + headings, rows: rows, notes: notes)
  }

  private func isOrdinary(_ found: Break) -> Bool { findings.tier(of: found.cause) == .ordinary }

  /// Returns the one cell that says the most about a harm, for a table that has no room for two.
  func summary(of harm: ClientHarm) -> HuntTable.Cell {
    guard isChecked(harm) else {
      let reason: String = obstacle?.explanation ?? "This wasn't checked, since \(reasonUnchecked(harm))."
      return HuntTable.Cell(text: "not checked", tone: .unknown, remarks: [reason])
    }
    return cell(showing: breaks(of: harm))
      ?? emptyCell(for: harm, in: passes.indices, tried: passes.flatMap(\.triedKinds))
  }

  private func cell(for harm: ClientHarm, withWorseFaults isWorse: Bool) -> HuntTable.Cell {
    let all: [Break] = breaks(of: harm)
    if let cell = cell(showing: all.filter { isOrdinary($0) != isWorse }) { return cell }
    if isWorse, let found = all.first {
      return HuntTable.Cell(text: "the same", tone: .unknown, found: found, remarks: remarks(on: found))
    }
    guard isWorse else {
      let isTried: Bool = harm != .down || passes[0].kinds.contains(.crash)
      guard isTried else { return HuntTable.Cell(text: "not tried", tone: .unknown) }
      return emptyCell(for: harm, in: 0..<1, tried: passes[0].triedKinds.filter { !$0.harmsDisk })
    }
    let tried: [FaultKind] = passes.flatMap(\.triedKinds)
    if harm != .down, isFinished, !isStopped,
      tried.allSatisfy({ !$0.harmsDisk && passes[0].kinds.contains($0) })
    {
      let reason: String = scope.replicas.count == 1 ? "Nothing survives the loss of its only disk." : ""
      return HuntTable.Cell(text: "not tried", tone: .unknown, remarks: [reason].filter { !$0.isEmpty })
    }
    return emptyCell(for: harm, in: passes.indices, tried: tried)
  }

  /// Shows the break that asks least of its faults. If another kind of fault takes fewer, it says that too.
  private func cell(showing all: [Break]) -> HuntTable.Cell? {
    guard let found = all.first else { return nil }
    let other: Break? = all.dropFirst().first { findings.tier(of: $0.cause) == .beyond }
    let causes: String = found.cause.text + (other.map { ", or \($0.cause.text)" } ?? "")
    return HuntTable.Cell(
      text: found.harm == .down ? outageText : causes,
      tone: found.promise != nil && found.isWithinClaims ? .broken : .possible, found: found,
      remarks: remarks(on: found))
  }

  private func emptyCell(for harm: ClientHarm, in range: Range<Int>, tried: [FaultKind]) -> HuntTable.Cell {
    let isDone: Bool = harm == .down ? outageSearch != nil && !isCrashingNodes : passIndex >= range.upperBound
    let remarks: [String] =
      harm == .down ? outageCoverage : coverage(of: harm, in: passes[range], tried: tried)
    if isDone, isTooBusy(toRuleOut: harm, in: passes[range]) {
      return HuntTable.Cell(
        text: "can't tell", tone: .unknown, remarks: ["Its runs are too busy to judge."] + remarks)
    }
    if isDone { return HuntTable.Cell(text: "none found", remarks: remarks) }
    guard isStopped else { return HuntTable.Cell(text: "looking", tone: .unknown) }
    return HuntTable.Cell(
      text: "stopped", tone: .unknown, remarks: ["You stopped it before it was done."] + remarks)
  }

  /// Returns whether finding nothing may only mean that runs were cut short.
  private func isTooBusy(toRuleOut harm: ClientHarm, in passes: ArraySlice<Pass>) -> Bool {
    guard harm != .down else { return outageSearch?.unjudgedCount ?? 0 > 0 }
    return harm == .rules && findings.hasEndlessRun
      || passes.contains { $0.unfinishedCount > 0 } && !passes.contains(where: \.hasJudgedFault)
  }

  private var outageText: String {
    let outages: [OutageSearch.Outage] = outageSearch?.outages ?? []
    let names: [String] = outages.map { scope.roster.name($0.node) }
    if names.count > 1, names.count == scope.servers.count { return "whichever it is" }
    let choices: [String] = names.count > 3 ? names.prefix(2) + ["\(names.count - 2) others"] : names
    return "if it's \(alternatives(choices))"
  }
}
