import Conditions
import Documents
import Engine
import Sessions

/// Parses a lesson and runs every check that doesn't require a simulation.
package enum LessonText {
  /// Returns the lesson, or nil along with its errors in file order.
  ///
  /// - Parameter panels: the names that `panel:` accepts.
  package static func parse(
    _ text: String, systems: Catalog, panels: [String]
  ) -> (lesson: Lesson?, problems: [Diagnostic]) {
    let source = DocumentSource(text)
    guard source.problems.isEmpty || !source.steps.isEmpty else { return (nil, source.problems) }
    var frontMatter = FrontMatter(source.frontMatter)
    let header = frontMatter.header()
    return parse(source, header: header, frontMatter.problems, systems: systems, panels: panels)
  }

  /// Like `parse`, but for the text of a challenge.
  package static func parseChallenge(
    _ text: String, systems: Catalog, panels: [String]
  ) -> (lesson: Lesson?, problems: [Diagnostic]) {
    var source = DocumentSource(text, isChallenge: true)
    guard !source.steps.isEmpty else { return (nil, source.problems) }
    var frontMatter = FrontMatter(source.frontMatter, isChallenge: true)
    var challenge = Challenge(&frontMatter, isDesign: source.isDesignChallenge)
    var rules = ChallengeRules(problems: frontMatter.problems, isDesign: source.isDesignChallenge)
    rules.prepare(&source.steps[0])
    let result = parse(source, header: challenge?.header, rules.problems, systems: systems, panels: panels)
    guard var lesson = result.lesson else { return result }
    challenge?.system = lesson.scenario.system.name
    lesson.challenge = challenge
    rules.check(lesson, systems: systems)
    return (rules.problems.isEmpty ? lesson : nil, rules.sortedProblems)
  }

  private static func parse(
    _ source: DocumentSource, header: DocumentHeader?, _ earlierProblems: [Diagnostic], systems: Catalog,
    panels: [String]
  ) -> (lesson: Lesson?, problems: [Diagnostic]) {
    var reader = LessonReader(source, systems: systems, panelNames: panels)
    reader.report(earlierProblems)
    reader.readScenarios()
    reader.collectNames()
    var steps = reader.readSteps()
    reader.checkGoalsHaveSolutions(steps)
    reader.checkScenes(steps)
    let design: DesignChallenge? =
      source.isDesignChallenge && reader.problems.isEmpty
      ? reader.design(in: &steps[0], from: reader.fences.map(\.fence)) : nil
    let problems = reader.sortedProblems
    guard problems.isEmpty, let header else { return (nil, problems) }
    var lesson = Lesson(header: header, scenarios: reader.parts.compactMap(\.scenario), steps: steps)
    lesson.design = design
    do { try lesson.resolveRolesInSolutions() } catch { return (nil, [error]) }
    return (lesson, [])
  }
}

/// Builds the steps of a lesson from the paragraphs and fences (fenced code blocks) in a `DocumentSource`,
/// collecting errors along the way.
struct LessonReader: ProblemCollector {
  private let source: DocumentSource
  private let systems: Catalog
  let panelNames: [String]
  var problems: [Diagnostic]
  /// Where each part of the lesson begins, and its scenario if that's valid.
  private(set) var parts: [(firstStep: Int, scenario: Scenario?)] = [(0, nil)]
  /// The index of the part being read.
  private(set) var part = 0
  private(set) var scenario: Scenario?
  /// The names that conditions can use. Nil if the scenario is invalid, in which case conditions are parsed
  /// but not type-checked.
  private(set) var scope: ConditionScope?
  private(set) var commandText: CommandText?
  /// The ids of all goals in the lesson.
  private(set) var goalIDs: [String] = []
  /// The goal id of each solution in the lesson.
  private(set) var solvedGoalIDs: [String] = []
  /// The names of all runs in the lesson, each with the index of the step that creates it.
  private var runs: [(name: String, step: Int)] = []
  /// The index of the step being read.
  private(set) var stepIndex = 0

  init(_ source: DocumentSource, systems: Catalog, panelNames: [String]) {
    self.systems = systems
    self.source = source
    self.panelNames = panelNames
    problems = source.problems
  }

  var fences: [(fence: DocumentSource.Fence, step: Int)] {
    source.steps.enumerated().flatMap { index, step in
      step.parts.compactMap { part in
        if case .fence(let fence) = part { return (fence, index) }
        return nil
      }
    }
  }

  // MARK: Scenario

  mutating func readScenarios() {
    let scenarioFences = fences.filter { $0.fence.kind == "scenario" }
    guard let first = scenarioFences.first else {
      report(1, 1, "a lesson needs a scenario: a fence that begins with system and its name")
      return
    }
    parts = [(0, parseScenario(in: first.fence))]
    for (previous, (fence, step)) in zip(scenarioFences, scenarioFences.dropFirst()) {
      if step == previous.step {
        report(fence.line, 1, "a step has one scenario; the first is on line \(previous.fence.line)")
      } else {
        parts.append((step, parseScenario(in: fence)))
      }
    }
  }

  mutating func parseScenario(in fence: DocumentSource.Fence) -> Scenario? {
    var reader = ScenarioReader(systems: systems)
    let problemCount = problems.count
    for line in fence.lines {
      do {
        try reader.read(line.text, line: line.number)
      } catch {
        problems.append(error)
        // Without a valid system, every remaining line would fail too.
        if line.text.firstKeyword == "system" { return nil }
      }
    }
    guard problems.count == problemCount else { return nil }
    do {
      return try reader.finish()
    } catch {
      report(fence.line, 1, error.message)
      return nil
    }
  }

  /// Makes a scenario's names apply to whatever is read next.
  mutating func adopt(_ scenario: Scenario?) {
    self.scenario = scenario
    scope = scenario.map { ConditionScope($0.system.schema, roster: $0.roster, goals: goalIDs) }
    commandText = scenario.map { CommandText(roster: $0.roster, schema: $0.system.schema) }
  }

  private mutating func enterPart(containingStep step: Int) {
    part = parts.lastIndex { $0.firstStep <= step } ?? 0
    adopt(parts[part].scenario)
  }

  // MARK: Names

  /// Collects the names of all goals, questions and runs up front, because conditions can refer to later
  /// ones.
  mutating func collectNames() {
    var questions: [String] = []
    for (fence, step) in fences {
      let location = SourceLocation(fence.line, fence.words.count > 1 ? fence.words[1].column : 1)
      switch fence.kind {
      case "goal":
        guard let id = validatedID(fence, location, allowingDashes: false) else { continue }
        if goalIDs.contains(id) { report(location, "the goal \"\(id)\" already exists") }
        enterPart(containingStep: step)
        checkForNameCollision(id, location)
        goalIDs.append(id)
      case "predict", "quiz":
        guard let id = validatedID(fence, location, allowingDashes: true) else { continue }
        if questions.contains(id) { report(location, "the question \"\(id)\" already exists") }
        questions.append(id)
      case "run":
        if let id = validatedID(fence, location, allowingDashes: false) {
          runs.append((id, step))
        }
      case "do":
        if let name = Self.resetName(fence)?.text { runs.append((name, step)) }
      case "contrast":
        if let name = Self.replayName(fence) { runs.append((name, step)) }
      case "solution" where !source.isDesignChallenge:
        guard let id = validatedID(fence, location, allowingDashes: false) else { continue }
        if solvedGoalIDs.contains(id) {
          report(location, "the goal \"\(id)\" already has a solution")
        }
        solvedGoalIDs.append(id)
      default:
        guard FenceKind.names.contains(fence.kind) else { continue }
        if fence.words.count > 1 { report(location, "\"\(fence.kind)\" doesn't take a name") }
      }
      if fence.words.count > 2 { report(fence.line, fence.words[2].column, "expected only one name") }
    }
  }

  private mutating func validatedID(
    _ fence: DocumentSource.Fence, _ location: SourceLocation, allowingDashes: Bool
  ) -> String? {
    guard let id = fence.id else {
      report(fence.line, 1, "\"\(fence.kind)\" needs a name after it")
      return nil
    }
    guard id.isIdentifier(allowingDashes: allowingDashes) else {
      let dash = allowingDashes ? "-" : "_"
      report(location, "\(quotedForMessage(id)) is not a name: use a letter, then letters, digits or \(dash)")
      return nil
    }
    return id
  }

  /// Reports a goal id that collides with another name, since conditions refer to goals by bare name.
  private mutating func checkForNameCollision(_ id: String, _ location: SourceLocation) {
    guard let scope else { return }
    var scopeWithoutGoals = scope
    scopeWithoutGoals.goals = []
    let meanings = ConditionChecker(scopeWithoutGoals).candidates(id)
    if let first = meanings.first {
      report(location, "\"\(id)\" is already \(first.kind); choose another name")
    }
  }

  /// Returns the scope for the current step, which includes the runs created so far.
  ///
  /// - Parameter includingLaterRuns: Whether to add runs from later steps, which the `truth:` condition of a
  ///   prediction's option can refer to.
  func currentScope(includingLaterRuns: Bool = false) -> ConditionScope? {
    var result = scope
    result?.runs = includingLaterRuns ? runsInPart.map(\.name) : runsSoFar
    return result
  }

  /// The names of the runs created in this step, or in an earlier one with the same scenario.
  var runsSoFar: [String] { runsInPart.filter { $0.step <= stepIndex }.map(\.name) }

  /// Conditions are checked against one system, so they can't see the runs of other parts.
  private var runsInPart: [(name: String, step: Int)] {
    runs.filter { run in parts.lastIndex { $0.firstStep <= run.step } == part }
  }

  // MARK: Steps

  mutating func readSteps() -> [LessonStep] {
    var steps: [LessonStep] = []
    for (index, sourceStep) in source.steps.enumerated() {
      stepIndex = index
      enterPart(containingStep: index)
      var blocks: [Block] = []
      for part in sourceStep.parts {
        switch part {
        case .paragraph(let lines, let role):
          guard let first = lines.first, let paragraph = self.paragraph(lines, as: role) else { continue }
          blocks.append(Block(line: first.number, content: .paragraph(paragraph)))
        case .fence(let fence):
          blocks += read(fence).map { Block(line: $0.line, content: $0.content) }
        }
      }
      steps.append(
        LessonStep(
          id: sourceStep.id, title: sourceStep.title, line: sourceStep.line, part: part, blocks: blocks,
          sourceHash: sourceStep.hash, inheritedHeadlines: steps.last?.finalHeadlines))
    }
    return steps
  }

  private mutating func read(_ fence: DocumentSource.Fence) -> [(line: Int, content: Block.Content)] {
    let singleBlock = { (content: Block.Content?) in content.map { [(line: fence.line, content: $0)] } ?? [] }
    switch fence.kind {
    case "scenario": return singleBlock(.scenario)
    case "show": return singleBlock(layout(fence).map(Block.Content.show))
    case "scene": return singleBlock(scene(fence).map(Block.Content.scene))
    case "headlines": return singleBlock(.headlines(headlineChoice(fence)))
    case "visible": return singleBlock(.visible(visiblePhrases(fence)))
    case "run": return singleBlock(scriptedRun(fence).map(Block.Content.run))
    case "predict": return singleBlock(question(fence).map(Block.Content.predict))
    case "quiz": return singleBlock(question(fence).map(Block.Content.quiz))
    case "do": return singleBlock(activity(fence).map(Block.Content.activity))
    case "goal": return singleBlock(goal(fence).map(Block.Content.goal))
    case "watch": return watches(fence).map { (line: $0.line, content: .watch($0.watch)) }
    case "hint": return singleBlock(hints(fence).map(Block.Content.hint))
    case "contrast": return singleBlock(contrast(fence).map(Block.Content.contrast))
    case "attack" where !source.isDesignChallenge:
      report(fence.line, 1, "only a challenge can have an attack fence; see `netsplit help defending`")
    // These depend on the settings in the do fence, so they're read last.
    case "attack": break
    case "solution" where source.isDesignChallenge: break
    case "solution":
      // Solutions are usually at the end of the file, but they belong to their goal's scenario.
      let goalStep = fences.first { $0.fence.kind == "goal" && $0.fence.id == fence.id }?.step
      enterPart(containingStep: goalStep ?? stepIndex)
      defer { enterPart(containingStep: stepIndex) }
      return singleBlock(solution(fence).map(Block.Content.solution))
    case "":
      report(fence.line, 1, "a fence must begin with its type: \(FenceKind.names.joined(separator: ", "))")
    default:
      let suggestion = didYouMean(fence.kind, among: FenceKind.names)
      let column = fence.words.first?.column ?? 1
      let list = FenceKind.names.joined(separator: ", ")
      report(
        fence.line, column, "unknown fence \(quotedForMessage(fence.kind)); fences are \(list)\(suggestion)")
    }
    return []
  }

  /// Reports goals that have no solution to show they're reachable. A goal that only queries other runs is
  /// exempt, because playing those runs reaches it.
  mutating func checkGoalsHaveSolutions(_ steps: [LessonStep]) {
    for block in steps.flatMap(\.blocks) {
      guard case .goal(let goal) = block.content, !solvedGoalIDs.contains(goal.id) else {
        continue
      }
      let onlyQueriesRuns = goal.parts.allSatisfy {
        $0.condition.readsOtherRuns && $0.condition.tables.isEmpty && !$0.condition.needsTrace
      }
      if !onlyQueriesRuns {
        report(block.line, 1, "the goal \"\(goal.id)\" has no solution; add a fence: solution \(goal.id)")
      }
    }
  }
}
