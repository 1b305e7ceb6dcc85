import Documents
import Engine
import Export
import Lessons
import Stage

/// Presents the app's screens as a line-by-line exchange, for screen readers, pipes and dumb terminals.
package struct PlainMode {
  /// Whether the exchange has ended, usually because the learner quit.
  package private(set) var isOver = false
  /// The lines to print after `close()`.
  package private(set) var farewell: [String] = []
  @Boxed package private(set) var app: App
  /// Takes over the app while a run is open, since a run is narrated as it plays.
  @Boxed private var run: PlainRun?
  /// Why there's nothing to review.
  private var refusal: String?
  private let width: Int
  private let options: [String]

  /// - Parameters:
  ///   - review: The review to open, unless the app already has a screen open.
  ///   - options: What to add to any command that's suggested.
  package init(
    _ app: App, review: Review.Kind? = nil, width: Int = PlainText.comfortableWidth, options: [String] = []
  ) {
    self.app = app
    self.width = width
    self.options = options
    if let review { refusal = self.app.openReview(review) }
  }

  private var isHosted: Bool { app.files.seat != nil }
  private var formatter: PlainText { PlainText(width: width, isASCII: app.theme.glyphs == .ascii) }
  private var commands: SuggestedCommands { SuggestedCommands(for: app, options: options) }

  /// Returns the opening lines of the current screen, starting with `notice` if there is one.
  package mutating func start(notice: String? = nil) -> [String] {
    if let question = app.screens.question { return question.lines.flatMap(format) }
    if isHosted, app.isInMenu { return introduceMenu() }
    if app.play != nil {
      run = PlainRun(app, width: width, options: options)
      return run?.start(notice: notice) ?? []
    }
    isOver = app.isInMenu
    let notices = formatter.lines(of: [notice, app.notice, refusal].compactMap(\.self))
    return refusal == nil ? notices + update { ($0.introduce(), []) } : notices
  }

  /// Handles a line of input, and returns the lines to print.
  package mutating func respond(to typed: String) -> [String] {
    let line = Self.resolvingHabit(typed)
    let text = echo(line.split(whereSeparator: \.isWhitespace).joined(separator: " "))
    if let question = app.screens.question {
      let choice = question.choices.first { $0.command == text.lowercased() }
      guard let choice, let key = choice.key else { return start() }
      let step = app.update(key)
      return isHosted && choice.request == .quit ? returnToMenu() : proceed(after: step)
    }
    guard isHosted else { return respondOnScreen(to: line) }
    if app.isInMenu {
      let reply = PlainMenu(menu: app.menu).respond(to: text)
      return reply.requests.isEmpty
        ? reply.lines.flatMap(format) : proceed(after: app.perform(reply.requests))
    }
    let output = respondOnScreen(to: line)
    return isOver ? output + returnToMenu() : output
  }

  /// Returns the lines that take a while to work out, and so follow the last response once it's printed.
  package mutating func followUp() -> [String] { run?.followUp() ?? [] }

  /// Takes the place of quitting in a hosted class, where there's no shell to return to.
  private mutating func returnToMenu() -> [String] {
    if let run = run.take() { app = run.app }
    app.showMenu(status: nil)
    return proceed(after: .proceed)
  }

  /// Turns `exit`, `:q`, `:help` and the like into the words that every screen takes.
  private static func resolvingHabit(_ line: String) -> String {
    let word = PlainInput.normalize(line)
    // Without a colon, a single letter is a key, and `q` goes back one screen at a time.
    let isKey = word.count == 1 && !line.contains(":")
    let command = isKey ? word : CommandTable.resolvingAlias(word)
    return ["q", QuitCommand.name, HelpCommand.name].contains(command) ? command : line
  }

  private mutating func proceed(after step: LoopStep) -> [String] {
    isOver = step == .quit
    return isOver ? [] : start()
  }

  private mutating func introduceMenu() -> [String] {
    // The offer to resume is about keys. Here, a lesson resumes when it's opened.
    let status = if case .resume = app.menu.selectedItem { app.notice ?? "" } else { app.menu.status }
    app.report("")
    return ((status.isEmpty ? [] : [.text(status)]) + PlainMenu(menu: app.menu).introduction).flatMap(format)
  }

  private mutating func respondOnScreen(to line: String) -> [String] {
    if let output = run?.respond(to: line) { return output + returnFromRun() }
    let text = echo(line.split(whereSeparator: \.isWhitespace).joined(separator: " "))
    guard !text.hasPrefix("#") else { return [] }
    let keymap = app.screen.keys
    if text == "moves" { return keymap.lines.flatMap(format) }
    if app.drill != nil || app.screen is DesignScreen, text.split(separator: " ").first == "export" {
      return export(text)
    }
    let request =
      text == "q" ? .leave : keymap.listed.first { $0.command == text && !text.isEmpty }?.request
    // A typed command is deliberate, but nothing else says that quitting would forfeit a test.
    if request == .leave, app.screens.forfeitWarning != nil {
      return proceed(after: app.finishUpdate([.quit]))
    }
    return update { screen in request.map { ([], [$0]) } ?? screen.respond(to: text) }
  }

  /// There's no dialog here, so a bare `export` writes the two files that people usually want.
  private mutating func export(_ line: String) -> [String] {
    do {
      let typed = (try CommandParser.parseNamed(line) as? ExportRunCommand)?.choices
      let choices = typed.map { [$0] } ?? [ExportChoices(format: .html), ExportChoices(format: .markdown)]
      return update { _ in ([], choices.map(Request.export)) }
    } catch { return formatter.lines(of: ["\(error.message.capitalizedFirst)."]) }
  }

  /// Returns a line of input in a form that's safe to print.
  package func echo(_ line: String) -> String { formatter.sanitized(line) }

  /// Ends the exchange. Returns a message if something couldn't be saved.
  @discardableResult
  package mutating func close() -> String? {
    if run != nil {
      defer { farewell = run?.farewell ?? [] }
      return run?.close()
    }
    app.close()
    let problem = app.finishSaving()
    farewell = commands.replayAdvice(for: app)
    if problem == nil, let drill = app.drill, drill.result == nil, !drill.record.lines.isEmpty {
      let id = DrillID(of: drill.record)
      // An assignment always reopens the attempt that counts, rather than any later practice.
      if commands.coursework != nil, case .progress? = app.autosaver.drillSlot?.destination { return nil }
      farewell += [.text("Saved. Run this to resume:"), .code(commands.drill(id))].flatMap(format)
    }
    return problem
  }

  /// Takes the app back if the run has led to another screen, and introduces that.
  private mutating func returnFromRun() -> [String] {
    isOver = run?.isOver == true
    guard !isOver, let run, run.app.play == nil || run.app.screens.question != nil else { return [] }
    app = run.app
    self.run = nil
    return app.screens.question != nil ? start() : update { ($0.introduce(), []) }
  }

  /// Retries any failed writes, and returns how long to wait before the next try; nil if all is saved.
  package mutating func retryWrites() -> Duration? {
    if run != nil { return run?.retryWrites() }
    app.autosaver.retryIfDue()
    return app.autosaver.retryDelay
  }

  /// Applies a change to the screen, carries out its requests, and returns the lines to print.
  private mutating func update(_ change: (inout any Screen) -> Screen.Reply) -> [String] {
    let reply = app.updateScreen(change)
    let notice = app.autosaver.drillSlot?.notice.take()
    let notices = [notice].compactMap(\.self) + app.autosaver.takeNotices()
    var output = formatter.lines(of: notices) + reply.lines.flatMap(format)
    for request in reply.requests {
      if request != .leave { _ = app.perform([request]) }
      switch request {
      case .leave: isOver = true
      case .openLesson, .openDrill, .openRun, .visitDesign: output += start()
      case .export: output += formatter.lines(of: [app.screen.status])
      default: break
      }
    }
    return output
  }

  private func format(_ line: ProseLine) -> [String] {
    switch line {
    case .heading(let text): formatter.lines(of: ["", text])
    case .text(let text): formatter.lines(of: [text])
    case .item(let text): formatter.lines(of: ["- \(text)"])
    case .code(let text): ["  " + formatter.sanitized(text)]
    }
  }
}
