import Conditions
import Engine
import Sessions

/// Parses a lesson and makes all checks that need no simulation.
package enum LessonText {
  /// Returns the lesson, or nil and all errors in the order of the file.
  package static func parse(
    _ text: String, systems: Catalog
  ) -> (lesson: Lesson?, problems: [Diagnostic]) {
    let source = LessonSource(text)
    var reader = LessonReader(source)
    guard source.problems.isEmpty || !source.steps.isEmpty else { return (nil, source.problems) }
    var matter = FrontMatter(source.frontMatter)
    let header = matter.header()
    reader.report(matter.problems)
    reader.readScenario(systems)
    reader.collectNames()
    let steps = reader.readSteps()
    reader.checkGoals(steps)
    reader.checkPaths(steps)
    let problems = reader.sortedProblems
    guard problems.isEmpty, let header, let scenario = reader.scenario else { return (nil, problems) }
    return (Lesson(header: header, scenario: scenario, steps: steps, scorecard: reader.gradedBy), [])
  }
}

/// Converts the parts of a lesson file to steps, and collects the errors.
struct LessonReader {
  private let source: LessonSource
  private(set) var problems: [Diagnostic]
  private(set) var scenario: Scenario?
  /// The names that conditions may use; nil after an error in the scenario, when they are only parsed.
  private(set) var scope: ConditionScope?
  private(set) var commands: CommandText?
  /// The ids of all goals and solutions in the lesson.
  private(set) var goals: [String] = []
  private(set) var solutions: [String] = []
  /// The names of all runs in the lesson, each with the index of the step that creates it.
  private var runs: [(name: String, step: Int)] = []
  /// The index of the step that is being read.
  private(set) var stepIndex = 0
  /// The ids of the goals that have been read so far.
  var goalsSoFar: [String] = []
  /// The goals, stretch goals and replays that have been read so far, which `[after NAME]` can name.
  private(set) var tasksSoFar: [String] = []
  private(set) var gradedBy: Scorecard?

  init(_ source: LessonSource) {
    self.source = source
    problems = source.problems
  }

  var sortedProblems: [Diagnostic] {
    Array(problems.sorted { ($0.line, $0.column) < ($1.line, $1.column) }.prefix(LessonSource.problemLimit))
  }

  mutating func report(_ all: [Diagnostic]) { problems += all }
  mutating func report(_ line: Int, _ column: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: column, message))
  }
  mutating func report(_ place: SourceLocation, _ message: String) {
    report(place.line, place.column, message)
  }

  var stepIDs: [String] { source.steps.map(\.id) }

  private var fences: [(fence: LessonSource.Fence, step: Int)] {
    source.steps.enumerated().flatMap { index, step in
      step.parts.compactMap { part in
        if case .fence(let fence) = part { return (fence, index) }
        return nil
      }
    }
  }

  // MARK: the scenario

  mutating func readScenario(_ systems: Catalog) {
    let all = fences.map(\.fence).filter { $0.verb == "scenario" }
    guard let fence = all.first else {
      report(1, 1, "a lesson needs a scenario: a fence that begins with system and its name")
      return
    }
    for other in all.dropFirst() {
      report(other.line, 1, "a lesson has one scenario; the first is on line \(fence.line)")
    }
    var reader = ScenarioReader(systems: systems)
    let before = problems.count
    for line in fence.lines {
      do {
        try reader.read(line.text, line: line.number)
      } catch {
        problems.append(error)
        // Without a valid system, every other line would cause an error as well.
        if line.text.words.first?.text == "system" { return }
      }
    }
    guard problems.count == before else { return }
    do {
      let scenario = try reader.finish()
      self.scenario = scenario
      let schema = scenario.system.schema
      scope = ConditionScope(schema, roster: scenario.roster)
      commands = CommandText(roster: scenario.roster, schema: schema)
    } catch {
      report(fence.line, 1, error.message)
    }
  }

  // MARK: names

  /// Collects the names of all goals, questions and runs, because a condition may use one that comes later.
  mutating func collectNames() {
    var questions: [String] = []
    for (fence, step) in fences {
      let place = SourceLocation(fence.line, fence.words.count > 1 ? fence.words[1].column : 1)
      switch fence.verb {
      case "goal", "stretch":
        guard let id = checkedID(fence, place, dashes: false, isNeeded: fence.verb == "goal") else {
          continue
        }
        if goals.contains(id) { report(place, "the goal \"\(id)\" already exists") }
        checkIsFree(id, place)
        goals.append(id)
      case "predict", "quiz":
        guard let id = checkedID(fence, place, dashes: true, isNeeded: true) else { continue }
        if questions.contains(id) { report(place, "the question \"\(id)\" already exists") }
        questions.append(id)
      case "run":
        if let id = checkedID(fence, place, dashes: false, isNeeded: true) { runs.append((id, step)) }
      case "do":
        if let name = Self.resetName(fence)?.text { runs.append((name, step)) }
      case "contrast":
        if let name = Self.contrastName(fence) { runs.append((name, step)) }
      case "solution":
        guard let id = checkedID(fence, place, dashes: false, isNeeded: true) else { continue }
        if solutions.contains(id), !keepsRun(fence) {
          report(place, "the goal \"\(id)\" already has a solution")
        }
        solutions.append(id)
      default:
        guard Self.verbs.contains(fence.verb) else { continue }
        if fence.words.count > 1 { report(place, "\"\(fence.verb)\" doesn't take a name") }
      }
      if fence.words.count > 2 { report(fence.line, fence.words[2].column, "expected only one name") }
    }
    scope?.goals = goals
    scope?.questions = questions
  }

  private mutating func checkedID(
    _ fence: LessonSource.Fence, _ place: SourceLocation, dashes: Bool, isNeeded: Bool
  ) -> String? {
    guard let id = fence.id else {
      if isNeeded { report(fence.line, 1, "\"\(fence.verb)\" needs a name after it") }
      return nil
    }
    guard id.isIdentifier(dashes: dashes) else {
      let dash = dashes ? "-" : "_"
      report(place, "\(quotedForMessage(id)) is not a name: use a letter, then letters, digits or \(dash)")
      return nil
    }
    return id
  }

  /// Checks that nothing else has the goal's id, because conditions use it as a bare name.
  private mutating func checkIsFree(_ id: String, _ place: SourceLocation) {
    guard let scope else { return }
    var other = scope
    other.goals = []
    let taken = ConditionChecker(other).candidates(id)
    if let first = taken.first { report(place, "\"\(id)\" is already \(first.kind); choose another name") }
  }

  /// Returns the scope at the current step, with the runs up to this step. `everyRun` adds all later runs,
  /// which the `truth` of a prediction may read.
  func scopeHere(everyRun: Bool = false) -> ConditionScope? {
    var out = scope
    out?.runs = runs.filter { everyRun || $0.step <= stepIndex }.map(\.name)
    return out
  }
  /// The names of the runs that this step or an earlier one creates.
  var runsHere: [String] { runs.filter { $0.step <= stepIndex }.map(\.name) }

  // MARK: steps

  mutating func readSteps() -> [Step] {
    var steps: [Step] = []
    for (index, raw) in source.steps.enumerated() {
      stepIndex = index
      var blocks: [Block] = []
      for part in raw.parts {
        switch part {
        case .paragraph(let lines, let role):
          guard let first = lines.first, let paragraph = self.paragraph(lines, as: role) else { continue }
          blocks.append(Block(line: first.number, content: .say(paragraph)))
        case .fence(let fence):
          blocks += read(fence).map { Block(line: $0.line, content: $0.content) }
          if ["goal", "stretch"].contains(fence.verb), let id = fence.id { tasksSoFar.append(id) }
          if fence.verb == "contrast", let name = Self.contrastName(fence) { tasksSoFar.append(name) }
        }
      }
      steps.append(Step(id: raw.id, title: raw.title, line: raw.line, blocks: blocks, sourceHash: raw.hash))
    }
    report(steps.flatMap { $0.overlongPages(lines: $0.blocks.map(\.line)) })
    return steps
  }

  static let verbs = FenceKind.names

  private mutating func read(_ fence: LessonSource.Fence) -> [(line: Int, content: Block.Content)] {
    let one = { (content: Block.Content?) in content.map { [(line: fence.line, content: $0)] } ?? [] }
    switch fence.verb {
    case "scenario": return one(.scenario)
    case "show": return one(layout(fence).map(Block.Content.show))
    case "run": return one(scriptedRun(fence).map(Block.Content.run))
    case "predict": return one(question(fence).map(Block.Content.predict))
    case "quiz": return one(question(fence).map(Block.Content.quiz))
    case "do": return one(allowed(fence).map(Block.Content.act))
    case "await": return one(awaited(fence).map(Block.Content.await))
    case "goal":
      let goal = self.goal(fence)
      if let id = fence.id { goalsSoFar.append(id) }
      return one(goal.map(Block.Content.goal))
    case "stretch": return one(goal(fence).map(Block.Content.stretch))
    case "watch": return watches(fence).map { (line: $0.line, content: .watch($0.watch)) }
    case "hint": return one(hints(fence).map(Block.Content.hint))
    case "branch": return one(branches(fence).map(Block.Content.branch))
    case "contrast": return one(contrast(fence).map(Block.Content.contrast))
    case "solution": return one(solution(fence).map(Block.Content.solution))
    case "note": return one(.note(fence.lines.map(\.text).joined(separator: "\n")))
    case "scorecard":
      if gradedBy != nil { report(fence.line, 1, "a lesson can have only one scorecard") }
      gradedBy = scorecard(fence)
    case "":
      report(fence.line, 1, "a fence must begin with its type: \(Self.verbs.joined(separator: ", "))")
    default:
      let near = didYouMean(fence.verb, among: Self.verbs)
      let column = fence.words.first?.column ?? 1
      let list = Self.verbs.joined(separator: ", ")
      report(fence.line, column, "unknown fence \(quotedForMessage(fence.verb)); fences are \(list)\(near)")
    }
    return []
  }

  /// Reports every goal without a solution, because the solution shows that the goal can be reached. A goal
  /// that reads only other runs needs none, because playing those runs reaches it.
  mutating func checkGoals(_ steps: [Step]) {
    for block in steps.flatMap(\.blocks) {
      guard case .goal(let goal) = block.content, let id = goal.id, !solutions.contains(id) else { continue }
      let isAboutRuns = goal.parts.allSatisfy {
        $0.condition.asksRuns && $0.condition.tables.isEmpty && !$0.condition.needsTrace
      }
      if !isAboutRuns {
        report(block.line, 1, "the goal \"\(id)\" has no solution; add a fence: solution \(id)")
      }
    }
  }
}
