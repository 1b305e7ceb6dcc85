import Engine
import Sessions

/// The part of a step that is on the screen at one time: some prose, and at most one task.
package struct Page: Equatable, Sendable {
  package enum Task: Equatable, Sendable {
    /// The learner only reads.
    case read
    /// A prediction is scored by the run that follows, and a quiz at once.
    case question(Question, isPrediction: Bool)
    case run(ScriptedRun)
    /// The learner may use the allowed commands freely.
    case act
    case goal(Goal, isStretch: Bool)
    case await(Await)
    case contrast(ReplayWithChange)
  }
  package var prose: [Paragraph] = []
  package var task: Task = .read
  /// The commands that the learner may use; nil allows all.
  package var allowed: Allowed?
  package var hints: [Hints] = []

  var isStretch: Bool { if case .goal(_, isStretch: true) = task { true } else { false } }
  /// The name under which it is kept that the goal was reached; nil without one.
  var goalID: String? {
    guard case .goal(let goal, let isStretch) = task else { return nil }
    return goal.id ?? (isStretch ? "stretch" : nil)
  }
  /// The name under which progress keeps that the goal was reached or the replay watched. A goal's id has no
  /// dash, so the two can't collide.
  var taskID: String? {
    if case .contrast(let contrast) = task { "replay-\(contrast.name)" } else { goalID }
  }
  var isContrast: Bool { if case .contrast = task { true } else { false } }
  var question: Question? { if case .question(let question, _) = task { question } else { nil } }
  /// Whether the learner can move on without the task having happened. Enter plays a scripted run to its end,
  /// so that always happens.
  var isSkippable: Bool {
    switch task {
    case .goal, .contrast, .await: true
    case .read, .question, .run, .act: false
    }
  }
  var scoresPredictions: Bool {
    switch task {
    case .run, .goal, .contrast: true
    case .read, .question, .act, .await: false
    }
  }
  /// Whether a run begins on this page.
  var beginsRun: Bool { if case .run = task { true } else { allowed?.reset != nil } }

  /// The name of the run that is played, replayed or begun on this page; nil if it refers to an earlier run.
  var runName: String? {
    switch task {
    case .run(let run): run.name
    case .contrast(let contrast): contrast.name
    default: allowed?.reset ?? (isStretch && allowed == nil ? "stretch" : nil)
    }
  }

  /// Splits a step into pages, in the order of its blocks.
  package static func pages(of step: Step) -> [Page] {
    var pages: [Page] = []
    var page = Page()
    func close(_ task: Task) {
      page.task = task
      pages.append(page)
      page = Page()
    }
    for block in step.blocks {
      switch block.content {
      case .say(let paragraph): page.prose.append(paragraph)
      case .act(let allowed): page.allowed = allowed
      case .run(let run): close(.run(run))
      case .predict(let question): close(.question(question, isPrediction: true))
      case .quiz(let question): close(.question(question, isPrediction: false))
      case .goal(let goal): close(.goal(goal, isStretch: false))
      case .stretch(let goal): close(.goal(goal, isStretch: true))
      case .await(let wait): close(.await(wait))
      case .contrast(let contrast): close(.contrast(contrast))
      case .hint(let hints):
        if pages.isEmpty { page.hints.append(hints) } else { pages[pages.count - 1].hints.append(hints) }
      case .scenario, .show, .watch, .branch, .solution, .note: break
      }
    }
    if page.allowed != nil { close(.act) } else if !page.prose.isEmpty { close(.read) }
    return pages.isEmpty ? [Page()] : pages
  }
}

extension Step {
  package var watches: [Watch] {
    blocks.compactMap { if case .watch(let watch) = $0.content { watch } else { nil } }
  }
  package var branches: [Branch] {
    blocks.flatMap { block -> [Branch] in
      if case .branch(let branches) = block.content { branches } else { [] }
    }
  }
  package var layout: Layout? {
    blocks.reduce(nil) { layout, block in
      guard case .show(let next) = block.content else { return layout }
      return layout?.replaced(by: next) ?? next
    }
  }
}

extension Lesson {
  /// Every page in the order of the file, with the indices of its step and of the page within that step.
  var placedPages: [(place: [Int], page: Page)] {
    steps.enumerated().flatMap { step, content in
      Page.pages(of: content).enumerated().map { ([step, $0.offset], $0.element) }
    }
  }

  /// The names of the earlier runs that a step and those after it refer to: the last one, and those that a
  /// contrast replays, a goal asks, the prose quotes or the table of runs shows.
  func runs(neededFrom step: Int) -> [String] {
    let before = steps[..<step].flatMap(Page.pages)
    let after = steps[step...].flatMap(Page.pages)
    if steps[step...].contains(where: { $0.layout?.panels.contains("runs") == true }) {
      return before.compactMap(\.runName)
    }
    var names = after.flatMap { page -> [String] in
      let quoted = page.prose.flatMap(\.liveValues).flatMap(\.runs) + page.prose.compactMap(\.after)
      return switch page.task {
      case .contrast(let contrast): quoted + [contrast.original]
      case .goal(let goal, _): quoted + goal.parts.flatMap(\.condition.runs)
      default: quoted
      }
    }
    if let last = before.last(where: { $0.runName != nil })?.runName { names.append(last) }
    // A replay needs the run that it replays.
    for page in before.reversed() {
      guard case .contrast(let contrast) = page.task, names.contains(contrast.name) else { continue }
      names.append(contrast.original)
    }
    return names
  }
  func layout(at step: Int) -> Layout {
    var layout = steps[...step].compactMap(\.layout).reduce(Layout()) { $0.replaced(by: $1) }
    layout.events = steps[step].layout?.events ?? []
    return layout
  }
}

extension LessonRun {
  /// What clients ask for in the runs up to this step, and in the solutions of its own goals, each once.
  /// These are the operations that somebody wants to try here.
  package var operations: [Command] {
    let goals = step.blocks.compactMap { block -> String? in
      switch block.content {
      case .goal(let goal), .stretch(let goal): goal.id
      default: nil
      }
    }
    let blocks = lesson.steps[...stepIndex].flatMap(\.blocks)
    let runs = blocks.compactMap { if case .run(let run) = $0.content { run.script.commands } else { nil } }
    let solutions = goals.flatMap(lesson.solutions).map(\.script.commands)
    var operations: [Command] = []
    for command in ([lesson.scenario.script] + runs + solutions).joined().map(\.content) {
      if case .call = command, !operations.contains(command) { operations.append(command) }
    }
    return operations
  }

  /// The names in code spans of the prose, for this page first and then for earlier pages.
  package var namesInProse: [String] {
    let before = lesson.steps[..<stepIndex].map { Page.pages(of: $0) }.joined()
    let pages = Array(before) + pages.prefix(pageIndex + 1)
    let spans = pages.reversed().flatMap { $0.prose.flatMap(\.spans) }
    return spans.flatMap { span -> [String] in
      guard case .code(let text) = span else { return [] }
      return text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init)
    }
  }
}
