import Conditions
import Engine
import Sessions

/// Grades one of the learner's runs. The lesson counts as done only if that run passes.
package struct Scorecard: Equatable, Sendable {
  package struct Row: Equatable, Sendable {
    package let name: Value
    package let target: Value
    package let measured: Value
    package let result: Value
  }

  package struct Grade: Equatable, Sendable {
    /// The table's rows at the end of the graded run, or nil if there was no run to grade.
    package let rows: [Row]?
    package let isPassing: Bool
  }

  static let columnCount = 4

  /// The names of the runs that can be graded.
  let runs: [String]
  /// The name of the system's table that supplies the rows.
  let table: String
  /// The condition that must hold at the end of the run.
  let passCondition: CheckedCondition
  /// The id of the step that contains the `scorecard` fence. A learner who doesn't pass resumes there.
  package let step: String
  let line: Int

  /// Replays a run and grades its final state. A nil run gets a failing grade.
  func grade(_ run: Run?) -> Grade {
    guard let run else { return Grade(rows: nil, isPassing: false) }
    let rows = (Playback(playing: run).world.rows(of: table) ?? []).map { cells in
      Row(name: cells[0], target: cells[1], measured: cells[2], result: cells[3])
    }
    return Grade(rows: rows, isPassing: run.finalValues(of: [passCondition]) == [.bool(true)])
  }
}

extension LessonReader {
  /// Parses a `scorecard` fence.
  mutating func scorecard(_ fence: LessonSource.Fence) -> Scorecard? {
    var lines: [String: (rest: String, location: SourceLocation)] = [:]
    for (text, location) in statements(fence) {
      guard let line = splitAtColon(text, at: location), ["runs", "table", "passed"].contains(line.key),
        lines[line.key] == nil
      else {
        report(location, "a scorecard has one line each for runs:, table: and passed:")
        return nil
      }
      lines[line.key] = (line.rest, line.location)
    }
    guard let runs = lines["runs"], let table = lines["table"], let passed = lines["passed"],
      !runs.rest.isEmpty
    else {
      report(fence.line, 1, "a scorecard needs runs: NAMES, table: NAME and passed: CONDITION")
      return nil
    }
    let names = runs.rest.words.map(\.text)
    checkRuns(names, at: runs.location)
    checkScorecardTable(table.rest, at: table.location)
    guard let condition = condition(passed.rest, at: passed.location) else { return nil }
    return Scorecard(
      runs: names, table: table.rest, passCondition: condition, step: stepIDs[stepIndex], line: fence.line)
  }

  private mutating func checkRuns(_ names: [String], at location: SourceLocation) {
    guard let runNames = currentScope(includingLaterRuns: true)?.runs else { return }
    for name in names where !runNames.contains(name) {
      report(location, "this lesson has no run \(quotedForMessage(name))\(didYouMean(name, among: runNames))")
    }
  }

  private mutating func checkScorecardTable(_ name: String, at location: SourceLocation) {
    guard let tables = scenario?.system.schema.tables else { return }
    guard let table = tables.first(where: { $0.name == name }) else {
      let suggestion = didYouMean(name, among: tables.map(\.name))
      report(location, "the system has no table \(quotedForMessage(name))\(suggestion)")
      return
    }
    if table.fields.count != Scorecard.columnCount {
      report(location, "a scorecard's table needs four columns: name, target, measured and result")
    }
  }
}
