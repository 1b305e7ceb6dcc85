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

  var goal: Goal? { if case .goal(let goal, _) = task { goal } else { nil } }
  var isPrediction: Bool { if case .question(_, isPrediction: true) = task { true } else { false } }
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

  /// Whether the page has a run of the learner's own, which can begin again at any time.
  var hasOwnRun: Bool { goal != nil && (allowed?.reset != nil || isStretch) }

  /// Whether the page permits no command that changes a run.
  var isReadOnly: Bool {
    switch task {
    case .read, .question, .run, .contrast: true
    case .act, .await: false
    case .goal(let goal, _):
      allowed.map { allowed in
        allowed.reset == nil && !allowed.commands.isEmpty
          && !allowed.commands.contains(where: CommandText.names.contains)
      } ?? goal.parts.allSatisfy(\.condition.asksRuns)
    }
  }

  /// The sentence that Enter shows while the task is open.
  var reminder: String {
    switch task {
    case .read, .run: ""
    case .question: "Pick an option first: press its number."
    case .act, .await: "Press Enter again to continue."
    case .goal(_, isStretch: true): "Press Enter again to skip this for now."
    case .goal: "Not reached yet" + (hints.isEmpty ? "" : " (H for a hint)") + ". Press Enter again to skip."
    case .contrast: "Press R to replay with one setting changed, or Enter again to skip it."
    }
  }

  /// The names in the code spans of the prose.
  var namesInProse: [String] {
    prose.flatMap(\.spans).flatMap { span -> [String] in
      guard case .code(let text) = span else { return [] }
      return text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init)
    }
  }

  /// Whether the scripted run or the learner's own run of that name begins on this page.
  func begins(runNamed name: String) -> Bool {
    if case .run(let run) = task { run.name == name } else { allowed?.reset == name }
  }

  /// Whether the prose describes the end of a run, and not the moment at the playhead.
  func isAboutFinishedRun(at stage: LessonRun.Stage) -> Bool {
    switch task {
    case .read, .question: true
    case .run, .contrast: stage == .done
    case .act, .await, .goal: false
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
  /// Returns the client operations in the scripted runs up to a step and in the solutions of its goals,
  /// without duplicates.
  func operations(upToStep index: Int) -> [Command] {
    let goals = steps[index].blocks.compactMap { block -> String? in
      switch block.content {
      case .goal(let goal), .stretch(let goal): goal.id
      default: nil
      }
    }
    let blocks = steps[...index].flatMap(\.blocks)
    let runs = blocks.compactMap { if case .run(let run) = $0.content { run.script.commands } else { nil } }
    let solved = goals.flatMap(solutions).map(\.script.commands)
    var operations: [Command] = []
    for command in ([scenario.script] + runs + solved).joined().map(\.content) {
      if case .call = command, !operations.contains(command) { operations.append(command) }
    }
    return operations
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
