import Engine
import Lessons
import Sessions
import TUI

@testable import App

/// A learner who enters and leaves lessons by every route, and does a little work wherever they end up.
struct Wanderer {
  enum Route: CaseIterable {
    case menu, search, question, contents, explanation, takeover, commandLine, brokenPage, quit, kill
  }

  /// Something that really happened, as opposed to being tried.
  enum Feat: Hashable {
    case route(Route)
    case answer, win, solution, creditOffer
  }

  private(set) var terminal: WanderingTerminal
  private(set) var feats: Set<Feat> = []
  private var random: Random
  /// Whether they may still be in a takeover, which doesn't have to move the bookmark.
  private var hasTakenOver = false
  private var app: App { terminal.app }

  init(_ setting: WanderingTerminal.Setting, seed: UInt64) throws {
    terminal = try WanderingTerminal(setting)
    random = Random(seed: seed, stream: setting.rawValue)
  }

  /// Tries each route once, in a random order.
  mutating func wander() throws {
    var routes = Route.allCases
    while !routes.isEmpty {
      let route = routes.remove(at: random.integer(below: routes.count))
      terminal.trail += "\n\(route):"
      if try take(route), terminal.lesson != nil {
        feats.insert(.route(route))
        if [.menu, .search, .explanation, .commandLine, .takeover].contains(route) {
          hasTakenOver = route == .takeover
        }
      }
      try terminal.audit(hasWorked: false)
      for _ in 0..<random.integer(in: 0...4) {
        try work()
        try terminal.audit(hasWorked: true)
      }
      guard !app.isInMenu, isOne(in: 4) else { continue }
      try terminal.press("q")
      try terminal.audit(hasWorked: false)
    }
  }

  private mutating func isOne(in count: Int) -> Bool { random.integer(below: count) == 0 }

  // MARK: Routes

  /// Returns false if the route isn't open just now.
  private mutating func take(_ route: Route) throws -> Bool {
    if [.menu, .search, .question, .explanation, .commandLine].contains(route), isOne(in: 2) {
      terminal.leaveAssignment()
    }
    let lesson: WanderedLesson = terminal.isInAssignment || !isOne(in: 3) ? .graded : .ungraded
    // An assignment locks the later steps, so aim at the first three more often.
    let step = random.integer(below: isOne(in: 2) ? 3 : WanderedLesson.steps.count)
    let keyword = lesson.keywords[step % lesson.keywords.count]
    if [.contents, .takeover, .brokenPage].contains(route), terminal.lesson == nil { _ = try take(.menu) }
    switch route {
    case .menu: return try search(for: lesson.title) { $0 == .lesson(id: lesson.id) }
    case .search: return try search(for: keyword) { $0.passage != nil }
    case .question: return try ask(about: keyword)
    case .contents:
      let start = terminal.run?.stepIndex
      try terminal.press("J \(step + 1)")
      if app.play?.dialog != nil { try terminal.press("esc") }
      return start != step && terminal.run?.stepIndex == step
    case .explanation: return try followExplanation()
    case .takeover: return try takeOver()
    case .commandLine: return try launch(lesson, at: isOne(in: 4) ? nil : "\(step + 1)")
    case .brokenPage:
      try terminal.press("P")
      guard app.play?.isDetour == true else { return false }
      try terminal.press("c")
      if isOne(in: 2), try !take(.kill) { return false }
      try terminal.press("q")
      return true
    case .quit:
      try terminal.enter("q")
      return try resume()
    case .kill:
      terminal.relaunch()
      return try resume()
    }
  }

  /// Presses a key that should open something, and accepts any offer of credit.
  private mutating func open(with key: String) throws -> Bool {
    try terminal.press(key)
    if app.screens.question != nil {
      feats.insert(.creditOffer)
      try terminal.press("enter")
    }
    return app.play != nil
  }

  private mutating func returnToMenu() throws {
    for _ in 0..<10 where !app.isInMenu { try terminal.press("q") }
    if app.menu.query != nil { try terminal.press("esc") }
  }

  private mutating func search(for text: String, choosing isWanted: (Menu.Item) -> Bool) throws -> Bool {
    try returnToMenu()
    try terminal.press("/")
    try terminal.type(text)
    guard let index = app.menu.rows.firstIndex(where: { isWanted($0.item) }) else {
      try terminal.press("esc")
      return false
    }
    for _ in 0..<index { try terminal.press("down") }
    return try open(with: "enter")
  }

  private mutating func ask(about keyword: String) throws -> Bool {
    if app.play == nil { try returnToMenu() }
    let start = terminal.run?.stepReference
    try terminal.press("?")
    try terminal.type(keyword + "?")
    _ = try open(with: "enter")
    if app.screens.isEditingText { try terminal.press("esc") }
    return terminal.run?.stepReference != start
  }

  private mutating func followExplanation() throws -> Bool {
    terminal.trail += " [play replicated-kv]"
    try returnToMenu()
    try terminal.app.open(system: "replicated-kv")
    for command in ["pause", "crash n1", "op user write greeting hi", "seek 1s"] {
      try terminal.enter(command)
    }
    try terminal.press("W")
    return try open(with: "O")
  }

  private mutating func takeOver() throws -> Bool {
    try returnToMenu()
    // Sorting by name keeps the choice from depending on the files' times.
    let paths = app.files.listRecordings().map(\.path).sorted().filter {
      RecordingSummary(reading: $0).map { $0.lesson != nil && !$0.attempts.isEmpty } == true
    }
    guard let path = paths.first else { return false }
    terminal.trail += " [replay]"
    try terminal.app.watch(path)
    try terminal.press("home")
    for _ in 0..<3 where app.screen is ReplayScreen { _ = try open(with: "enter") }
    return true
  }

  /// Does what `netsplit learn` does.
  private mutating func launch(_ lesson: WanderedLesson, at step: String?) throws -> Bool {
    terminal.relaunch()
    terminal.trail += " [learn \(lesson.id) \(step ?? "")]"
    _ = terminal.app.perform([.openLesson(lesson.id, step: step)])
    terminal.app.didOpenFromShell()
    return try app.screens.question == nil || open(with: "enter")
  }

  private mutating func resume() throws -> Bool {
    // A hosted student starts on their class's tab.
    if app.menu.tab == .classwork { try terminal.press("tab") }
    guard case .resume = app.menu.selectedItem else { return false }
    return try open(with: "enter")
  }

  // MARK: Work

  private mutating func work() throws {
    guard let run = terminal.run, let lesson = terminal.lesson else { return }
    if run.isFinished || isOne(in: 8) { return try terminal.press("backspace") }
    if run.isQuestionOpen, case .question(let question, _) = run.page.task {
      let index = random.integer(below: question.options.count)
      try terminal.press("\(index + 1)")
      terminal[lesson].answers[question.id] = question.options[index].number
      feats.insert(.answer)
    } else if run.goal != nil, run.taskState == .open {
      guard try play(run.step.id, of: lesson) else { return }
    } else {
      try terminal.press("enter")
      guard terminal.run?.stepIndex != run.stepIndex else { return }
    }
    guard !hasTakenOver || terminal.run?.isFinished == true else { return }
    terminal[lesson].furthestStep = max(terminal[lesson].furthestStep, terminal.run?.stepIndex ?? 0)
  }

  /// Wins, loses or asks for the solution. Returns whether the learner made a move of their own.
  private mutating func play(_ goal: String, of lesson: WanderedLesson) throws -> Bool {
    try terminal.press("0")
    if isOne(in: 4) {
      for _ in 0..<3 where app.play?.isShowingSolution == false { try terminal.press("H") }
      guard app.play?.demonstration != nil else { return false }
      feats.insert(.solution)
      try terminal.press("enter")
      return false
    }
    let wins = !isOne(in: 4)
    try terminal.press(wins ? "2 c" : "3 c")
    for _ in 0..<100 where terminal.run?.taskState == .open && app.play?.controller.isGoalOutOfReach == false
    {
      if app.isAnimating { terminal.app.tick(.seconds(1)) } else { try terminal.press("space") }
    }
    if wins {
      terminal[lesson].wins.insert(goal)
      feats.insert(.win)
    }
    return true
  }
}
