import Engine
import Sessions

/// One screenful of a step: some prose, followed by at most one task.
package struct Page: Equatable, Sendable {
  /// What the learner has to do on a page.
  package enum Task: Equatable, Sendable {
    /// There's nothing to do but read.
    case read
    /// A prediction is scored by the run that follows it, while a quiz is scored immediately.
    case question(Question, isPrediction: Bool)
    /// The learner watches a scripted run.
    case run(ScriptedRun)
    /// The learner experiments with the allowed commands, without a goal.
    case experiment
    /// The learner has to reach a goal.
    case goal(Goal)
    /// The learner watches a replay of an earlier run with one setting changed (a `contrast` fence).
    case replay(ReplayWithChange)
  }

  package var prose: [Paragraph] = []
  package var task: Task = .read
  /// The page's `do` fence, which says what the learner may do. If it's nil, every command is allowed.
  package var activity: Activity?
  package var hints: [Hints] = []
  /// The picture that the page loads, or nil if it keeps the one from the page before.
  package var scene: LessonScene?
  /// The headlines to show, or nil for all of them.
  package var headlines: HeadlineChoice?
  /// What the picture has to show.
  package var visiblePhrases: [VisiblePhrase] = []
  /// The index of the page's scenario in `Lesson.scenarios`.
  package var part = 0

  package var goal: Goal? { if case .goal(let goal) = task { goal } else { nil } }
  var isPrediction: Bool { if case .question(_, isPrediction: true) = task { true } else { false } }

  /// The id under which the page's goal is recorded as reached, or nil if the page has no goal.
  var goalID: String? { goal?.id }

  /// The name of the run in which "Show me" plays the solution. A lesson's own names have no dashes.
  var solutionRunName: String? { goalID.map { "solution-\($0)" } }

  /// The id under which the page's goal or replay is saved as completed. Goal ids can't contain a dash, so
  /// they never collide with replay ids.
  var taskID: String? {
    if case .replay(let replay) = task { "replay-\(replay.name)" } else { goalID }
  }

  var isReplay: Bool { if case .replay = task { true } else { false } }
  var question: Question? { if case .question(let question, _) = task { question } else { nil } }

  /// Whether moving on without completing the task counts as skipping it. A scripted run isn't skippable,
  /// because moving on plays it to the end.
  var isSkippable: Bool {
    switch task {
    case .goal, .replay: true
    case .read, .question, .run, .experiment: false
    }
  }

  /// Whether completing the task reveals the outcome of earlier predictions.
  var scoresPredictions: Bool {
    switch task {
    case .run, .goal, .replay: true
    case .read, .question, .experiment: false
    }
  }

  /// Whether the page starts a scripted run or a fresh run for the learner.
  var startsRun: Bool { if case .run = task { true } else { activity?.newRunName != nil } }

  /// The time at which the page's own run opens.
  package var runStart: Instant {
    if case .run(let run) = task { run.start } else { activity?.start ?? .zero }
  }

  /// The name of the run that this page plays, replays or starts, or nil if it uses an earlier run.
  var runName: String? {
    switch task {
    case .run(let run): run.name
    case .replay(let replay): replay.name
    default: activity?.newRunName
    }
  }

  /// Whether the page's goal comes with a fresh run, which the learner can restart at any time.
  var hasOwnRun: Bool { goal != nil && activity?.newRunName != nil }

  /// Whether the learner is only meant to watch the page's run, not to change it.
  var isReadOnly: Bool {
    switch task {
    case .read, .question, .run, .replay: return true
    case .experiment: return false
    case .goal(let goal):
      guard let activity = self.activity else { return goal.parts.allSatisfy(\.condition.readsOtherRuns) }
      return activity.newRunName == nil && !activity.hasMoves
    }
  }

  /// The message to show if the learner presses Enter before completing the task.
  var reminder: StatusText {
    switch task {
    case .read, .run: ""
    case .question: "Pick an option first: press its number."
    case .experiment: "\(press: .enter) again to continue."
    case .goal:
      "You haven't reached the goal yet. \(press: .hint) for a hint, or \(key: .skip) to skip this goal."
    case .replay: "\(press: .play) to replay with one setting changed, or \(key: .skip) to skip it."
    }
  }

  /// Whether this page starts the named run, either as a scripted run or as a fresh one for the learner.
  func startsRun(named name: String) -> Bool {
    if case .run(let run) = task { run.name == name } else { activity?.newRunName == name }
  }

  /// Whether the prose describes the end of a run rather than the moment at the playhead.
  func describesFinishedRun(when state: LessonRun.TaskState) -> Bool {
    switch task {
    case .read, .question: true
    case .run, .replay: state == .done
    case .experiment, .goal: false
    }
  }

  /// Splits a step into pages. Each task ends a page, and the result always has at least one page.
  package static func pages(of step: LessonStep) -> [Page] {
    var pages: [Page] = []
    var page = Page(headlines: step.inheritedHeadlines, part: step.part)

    func endPage(with task: Task) {
      page.task = task
      pages.append(page)
      page = Page(headlines: page.headlines, part: step.part)
    }
    for block in step.blocks {
      switch block.content {
      case .paragraph(let paragraph): page.prose.append(paragraph)
      case .activity(let activity): page.activity = activity
      case .scene(let scene): page.scene = scene
      case .headlines(let choice): page.headlines = choice
      case .visible(let phrases): page.visiblePhrases += phrases
      case .run(let run): endPage(with: .run(run))
      case .predict(let question): endPage(with: .question(question, isPrediction: true))
      case .quiz(let question): endPage(with: .question(question, isPrediction: false))
      case .goal(let goal): endPage(with: .goal(goal))
      case .contrast(let replay): endPage(with: .replay(replay))
      case .hint(let hints):
        // Hints are written after the task that they help with.
        if pages.isEmpty {
          page.hints.append(hints)
        } else {
          pages[pages.count - 1].hints.append(hints)
        }
      case .scenario, .show, .watch, .solution: break
      }
    }
    if page.activity != nil {
      endPage(with: .experiment)
    } else if !page.prose.isEmpty || page.scene != nil || pages.isEmpty {
      endPage(with: .read)
    } else {
      pages[pages.count - 1].visiblePhrases += page.visiblePhrases
    }
    return pages
  }
}

extension LessonStep {
  package var watches: [Watch] {
    blocks.compactMap { if case .watch(let watch) = $0.content { watch } else { nil } }
  }

  /// The choice of headlines that carries over to the next step.
  var finalHeadlines: HeadlineChoice? {
    blocks.reduce(inheritedHeadlines) { if case .headlines(let choice) = $1.content { choice } else { $0 } }
  }

  /// The step's `show` fences combined, or nil if it has none.
  package var layout: Layout? {
    blocks.reduce(nil) { layout, block in
      guard case .show(let next) = block.content else { return layout }
      return layout?.updated(by: next) ?? next
    }
  }
}

extension Lesson {
  /// Returns the names of the earlier runs that must be played in order to start the lesson at a step.
  ///
  /// These are the last run before the step, plus any run that a later page replays, quotes in its prose,
  /// or queries in a goal.
  func runNames(neededFromStep step: Int) -> [String] {
    let earlierPages = steps[..<step].filter { $0.part == steps[step].part }.flatMap(Page.pages)
    let remainingPages = steps[step...].flatMap(Page.pages)
    var names = remainingPages.flatMap { page -> [String] in
      let quotedRuns = page.prose.flatMap(\.liveValues).flatMap(\.runs)
      return switch page.task {
      case .replay(let replay): quotedRuns + [replay.originalName]
      case .goal(let goal): quotedRuns + goal.parts.flatMap(\.condition.runs)
      default: quotedRuns
      }
    }
    if let latestRun = earlierPages.last(where: { $0.runName != nil })?.runName { names.append(latestRun) }
    // A replay depends on its original run.
    for page in earlierPages.reversed() {
      guard case .replay(let replay) = page.task, names.contains(replay.name) else { continue }
      names.append(replay.originalName)
    }
    return names
  }

  /// Returns the layout in effect at a step. Everything but the pairs and the cut carries over from the
  /// earlier steps of its part.
  func layout(at step: Int) -> Layout {
    let layouts = steps[...step].filter { $0.part == steps[step].part }.compactMap(\.layout)
    var layout = layouts.reduce(Layout()) { $0.updated(by: $1) }
    layout.pairs = steps[step].layout?.pairs ?? []
    layout.cut = steps[step].layout?.cut
    return layout
  }
}
