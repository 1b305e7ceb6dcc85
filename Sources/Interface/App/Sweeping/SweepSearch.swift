import Documents
import Engine
import Lessons
import ManyRuns
import Sessions

/// A sweep that goes on in the background, and what it has measured so far.
struct SweepSearch: Sendable {
  private(set) var sweep: Sweep
  /// Nil until the learner chooses one, so that the chart follows whatever varies most.
  var chosenMeasure: Int?
  private var job: Job<Sweep>?

  init(_ start: Sweep, measure: Int?) {
    sweep = start
    chosenMeasure = measure
    job = Job(publishing: { progress, publish in
      var sweep = start
      while !sweep.isFinished {
        sweep.advance { !progress.isCanceled }
        publish(sweep)
      }
      return sweep
    })
  }

  var isRunning: Bool { job != nil }
  var measure: Int { chosenMeasure ?? sweep.shownMeasure }

  /// The curve and what to do with it, for plain mode.
  var paragraphs: [String] {
    let others = sweep.availableMeasures.filter { $0 != measure }.map { sweep.measures[$0].id }
    return sweep.paragraphs(for: measure) + [
      "Type sweep watch and a point's number to open its median run.",
      "To save the curve, type sweep export svg, or sweep export csv.",
      "For other values, type sweep \(sweep.variable.name) and a list or a range, such as 1...8.",
    ] + (others.isEmpty ? [] : ["Type sweep measure and a name to see \(alternatives(others))."])
  }

  mutating func poll(waiting timeout: Duration) {
    let finished = job?.output(within: timeout)
    sweep = finished ?? job?.partialOutput ?? sweep
    if finished != nil { job = nil }
  }

  mutating func stop() {
    poll(waiting: .zero)
    job.take()?.progress.cancel()
    sweep.stop()
  }
}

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
