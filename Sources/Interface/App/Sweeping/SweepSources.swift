import Documents
import Engine
import Lessons
import ManyRuns
import Sessions

extension Sweep {
  /// Creates a sweep from what someone has typed. Without any values, it chooses some.
  ///
  /// - Parameter world: The run at its latest moment, for the value to choose them around.
  package init(
    _ run: Run, at world: any World, varying name: String, over text: String, seeds: [UInt64]? = nil,
    until end: Instant? = nil
  ) throws(SweepError) {
    let variable = try SweepVariable(named: name, in: run.scenario)
    let values =
      text.isEmpty
      ? variable.suggestedValues(in: world, of: run) : try variable.parseValues(text, in: run.scenario)
    try self.init(run, varying: variable, over: values, seeds: seeds, until: end)
  }

  /// Creates the curve that a lesson's recap offers, from the `curve` in its front matter.
  package init(curveOf lesson: Lesson) throws(SweepError) {
    let items = lesson.header.curve
    guard items.count >= 3 else { throw SweepError("write a curve as [title, measure, setting, move, move]") }
    let system = lesson.scenario.system
    let text = (["system \(system.name)", "set workload on"] + items.dropFirst(3)).joined(separator: "\n")
    let run: Run
    do {
      run = try ScenarioFile.read(text, systems: Catalog([system])).run
    } catch { throw SweepError(error.message) }
    let name = items[2].prefix { $0 != " " }
    let values = items[2].dropFirst(name.count).trimmed
    try self.init(run, at: run.scenario.initialWorld, varying: String(name), over: values)
    chosenMeasure = try measure(named: items[1])
  }

  /// Returns one of the runs, to be watched from just before what was measured.
  func file(ofPoint index: Int, seed: UInt64) throws(SweepError) -> ScenarioFile {
    let (scenario, span) = try scenario(ofPoint: index, seed: seed)
    let point = "\(variable.label): \(points[index].label)"
    let opening = span.lowerBound - .milliseconds(20)
    return ScenarioFile(
      scenario, title: variable == .seed ? scenario.system.schema.description.title : point,
      opening: opening > .zero ? Position(opening) : nil, end: Position(span.upperBound))
  }
}

extension Lesson {
  /// What's wrong with the `curve` in its front matter, if anything.
  package var curveProblems: [Diagnostic] {
    guard !header.curve.isEmpty else { return [] }
    do {
      _ = try Sweep(curveOf: self)
      return []
    } catch { return [Diagnostic(line: 1, column: 1, "the curve can't be drawn: \(error)")] }
  }
}
