import Engine
import Lessons
import Sessions
import Stage
import TUI

/// Measures a lesson's pages without running it, to tell its author which ones are too long.
package struct PageBudget {
  /// The window in which a page shares the screen with its scene.
  private static let smallWindow = Size(80, 24)
  /// The window in which every page has to fit beside the diagram.
  private static let largeWindow = Size(120, 35)

  private let strip = PageBudget.pageRect(in: smallWindow)
  private let column = PageBudget.pageRect(in: largeWindow)

  package private(set) var warnings: [Diagnostic] = []

  package init(_ lesson: Lesson) {
    var predictions: [LessonView.Quiz] = []
    for step in lesson.steps where !step.isRecap && lesson.design == nil {
      let pages = Page.pages(of: step)
      for (index, page) in pages.enumerated() {
        var view = LessonView(previewing: page, of: lesson)
        if view.quiz == nil { view.pendingPredictions = predictions }
        let name = pages.count == 1 ? "this step's page" : "page \(index + 1) of this step"
        let scenario = lesson.scenarios[page.part]
        let settings = SettingsBar(page.activity, schema: scenario.system.schema)
        let actions = ActionSpace(page.activity, roster: scenario.roster, settings: settings)
        if let excess = excess(of: view, needsPicture: page.scene != nil, actions: actions) {
          warnings.append(Diagnostic(line: step.line, column: 1, "\(name) \(excess); shorten or split it"))
        }
        switch page.task {
        case .question(let question, let isPrediction):
          checkFeedback(on: question, needsPicture: isPrediction || page.scene != nil)
          guard isPrediction, var quiz = view.quiz else { break }
          quiz.picked = zip(1..., quiz.options).max { $0.1.text.count < $1.1.text.count }?.0
          predictions.append(quiz)
        case .run, .goal, .replay: predictions = []
        case .read, .experiment: break
        }
      }
    }
  }

  private static func pageRect(in size: Size) -> Rect {
    ScreenLayout(size, lesson: .init(), statusRows: 0)[.lesson] ?? Rect(size)
  }

  private mutating func checkFeedback(on question: Question, needsPicture: Bool) {
    for (index, option) in question.options.enumerated() {
      var view = LessonView(lesson: "", title: "", step: 1, of: 1)
      view.quiz = LessonView.Quiz(question, isPrediction: false)
      view.quiz?.picked = index + 1
      view.quiz?.state = .scored
      guard let excess = excess(of: view, needsPicture: needsPicture) else { continue }
      let message = "the feedback on this option \(excess); shorten its \"why:\", or the right option's"
      warnings.append(Diagnostic(line: option.line, column: 1, message))
    }
  }

  /// Returns a phrase that says how far the text is over its budget, or nil if it fits.
  private func excess(of view: LessonView, needsPicture: Bool, actions: ActionSpace? = nil) -> String? {
    let pane = LessonPane(view, theme: Theme())
    let puzzleRows = pane.puzzleRows(width: strip.width)
    if view.puzzleExtent != nil,
      let maxRows = actions.map({ ScreenLayout.maxPuzzleRows(on: Self.smallWindow, above: $0) }),
      puzzleRows > maxRows
    {
      return
        "takes \(puzzleRows) rows at 80x24 for its heading, its goals, and its clue, settings and schedule "
        + "or its longest hint or loss, and \(maxRows) fit above its action bar"
    }
    let stripRows = pane.stripRows(width: strip.width)
    if needsPicture, stripRows >= strip.height {
      return "takes \(stripRows) rows at 80x24, and \(strip.height - 1) fit below the picture"
    }
    let area = pane.textArea(in: column)
    let rows = PageText(view, theme: Theme(), width: area.width, density: .normal).requiredRowCount
    return rows > area.height
      ? "takes \(rows) rows at 120x35, and \(area.height) fit beside the picture" : nil
  }
}

extension LessonView {
  /// Creates the view of a page as it opens.
  fileprivate init(previewing page: Page, of lesson: Lesson) {
    self.init(lesson: "", title: "", step: 1, of: 1)
    task = page.task
    prose = page.typicalProse
    switch page.task {
    case .question(let question, let isPrediction): quiz = Quiz(question, isPrediction: isPrediction)
    case .goal(let goal):
      puzzleExtent = PuzzleText.Extent(page, briefing: Briefing(page, of: lesson))
      goalParts = goal.parts.map { GoalPart($0.label, false) }
    case .replay: replay = Replay(change: "Failover rule set to majority", isReady: true)
    case .read, .run, .experiment: break
    }
  }
}
