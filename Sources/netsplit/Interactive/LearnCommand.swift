import Platform
import App
import ArgumentParser
import Console
import Curses
import Views
import Lessons
import Systems
import TUI

/// The options of all subcommands that open a screen.
struct ScreenOptions: ParsableArguments {
  @Option(help: "braille, plain or ascii; detected from the locale and terminal by default.")
  var glyphs: String?
  @Option(help: "dark, light or mono; matches the terminal by default.") var theme: String?
  @Option(help: "A lesson folder to use instead of the built-in one.") var lessons: String?
  @OptionGroup var language: LanguageOption

  func validate() throws {
    if let glyphs, GlyphLevel(rawValue: glyphs) == nil {
      throw ValidationError("--glyphs \(glyphs): expected braille, plain or ascii.")
    }
    if let theme, Palette.Name(rawValue: theme) == nil {
      throw ValidationError("--theme \(theme): expected dark, light or mono.")
    }
  }

  /// Opens the screen, runs the program that `open` has prepared, and restores the terminal.
  ///
  /// - Parameter narrate: runs the program without a screen when none can be opened, and gets the reason. If
  ///   it is nil, the subcommand fails instead.
  func run(
    _ open: (inout App) throws -> Void, orElse narrate: ((App, OpenFailure) throws -> Void)? = nil
  ) throws {
    CurrentProcess.limitHeapGrowth()
    let environment = ProcessInfo.processInfo.environment
    let files = PersonalFiles(environment: environment)
    var app = try program(files, environment)
    // This comes first, so that its errors appear before the screen opens.
    try open(&app)
    var terminal: CursesTerminal
    do {
      terminal = try CursesTerminal(
        log: files.log, environment: environment,
        overrides: Capabilities.Overrides(glyphs: app.settings.glyphs))
    } catch {
      if let narrate, error != .outOfResources { return try narrate(app, error) }
      throw ExitStatus.noTerminal.error(error.description)
    }
    // Options and configuration are in the settings already, and take precedence over this.
    let background = Background(answer: terminal.background, environment: environment)
    app.setTerminalTheme(Theme(terminal.capabilities, isLight: background == .light))
    let frame: Duration = environment["SSH_CONNECTION"] == nil ? .milliseconds(33) : .milliseconds(100)
    let signal = EventLoop.run(&app, on: &terminal, frameInterval: frame)
    let notice = terminal.notice
    terminal.close()
    let failure = app.finish().map { ExitStatus.cannotOpen.error($0) }
    if let signal { CurrentProcess.exit(by: Signal(rawValue: signal)) }
    if let failure { throw failure }
    if let notice { warn("netsplit: \(notice)") }
  }
}

extension ScreenOptions {
  /// The program before anything is opened. Its look is a guess from the environment, because no
  /// terminal is open yet.
  func program(_ files: PersonalFiles, _ environment: [String: String]) throws -> App {
    try requireFolder(ofLessons: lessons)
    var (settings, problems) = files.readSettings()
    if let level = glyphs.flatMap(GlyphLevel.init(rawValue:)) { settings.apply(.glyphs(level)) }
    if let theme = theme.flatMap(Palette.Name.init(rawValue:)) { settings.apply(.theme(theme)) }
    let guess = Capabilities(
      environment: environment, terminalColours: 256,
      overrides: Capabilities.Overrides(glyphs: settings.glyphs))
    let background = Background(answer: nil, environment: environment)
    return App(
      files: files,
      shelf: LessonShelf(
        .current(folder: lessons), systems: .netsplit, panels: PanelInfo.lessonNames,
        languages: language.languages(settings)),
      theme: Theme(guess, isLight: background == .light), settings: settings, problem: problems.first)
  }
}

/// Opens the course. It is the default when no subcommand is given.
struct CourseCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "course", abstract: "Open the course: lessons, systems, recordings (the default).")
  @OptionGroup var screen: ScreenOptions

  func run() throws { try screen.run { _ in } }
}

struct LearnCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "learn", abstract: "Open a lesson.",
    discussion:
      "To answer a question, press its number and then Enter; the left and right arrows set an optional "
      + "confidence. With --plain, or without a capable terminal (TERM=dumb, a pipe), the lesson is "
      + "printed line by line and reads commands such as `answer 2` or `answer 2 sure 3` from standard "
      + "input. Type help to list them. `netsplit recap LESSON` prints just the recap.")
  @Argument(help: "The lesson's id, as listed by `netsplit lessons`.") var lesson: String
  @Option(help: "The step to open: its number on screen, or its id.") var step: String?
  @Flag(help: "Use plain text, line by line, for screen readers, serial lines and scripts.")
  var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
  }

  func run() throws {
    if plain {
      let environment = ProcessInfo.processInfo.environment
      var app = try screen.program(PersonalFiles(environment: environment), environment)
      try open(&app)
      return try Conversation(app).run()
    }
    try screen.run(open) { app, failure in
      let reason = failure == .notATerminal ? nil : failure.description
      try Conversation(app, reason: reason).run()
    }
  }

  private func open(_ app: inout App) throws {
    do {
      try app.open(lesson: lesson, step: step)
      sayIfUntranslated()
    } catch let error as LessonFileError {
      if case .unknownStep = error { throw ExitStatus.usage.error(error.lines.joined(separator: "\n")) }
      // The lesson may be in a file whose header cannot be read.
      let broken = isUnknown(error) ? unreadable : []
      for line in broken + error.lines { warn(line) }
      let isUsage = isUnknown(error) && broken.isEmpty
      throw ExitCode((error.isUnopened ? ExitStatus.cannotOpen : isUsage ? .usage : .badInput).rawValue)
    }
  }
}

extension LearnCommand {
  private var unreadable: [String] {
    LessonShelf(.current(folder: screen.lessons), systems: .netsplit, panels: PanelInfo.lessonNames).entries
      .compactMap(\.problem)
  }

  /// Warns when the user asks for a language that the lesson does not have.
  private func sayIfUntranslated() {
    guard let lang = screen.language.lang, let languages = Languages(lang) else { return }
    let shelf = LessonShelf(
      .current(folder: screen.lessons), systems: .netsplit, panels: PanelInfo.lessonNames,
      languages: languages)
    guard let entry = shelf.entries.first(where: { $0.header?.id == lesson }),
      let header = entry.header, entry.translation == nil, !lang.hasPrefix(header.lang)
    else { return }
    let others =
      entry.translations.isEmpty
      ? "" : " (available: " + entry.translations.map(\.lang).joined(separator: ", ") + ")"
    warn("netsplit: \(lesson) is not translated to \(lang); showing it in \(header.lang)\(others)")
  }
}

private func isUnknown(_ error: LessonFileError) -> Bool { if case .unknown = error { true } else { false } }
