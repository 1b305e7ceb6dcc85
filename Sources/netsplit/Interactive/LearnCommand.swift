import Engine
import App
import ArgumentParser
import Console
import Curses
import Documents
import Lessons
import NodeRunner
import Panels
import Platform
import Stage
import Systems
import TUI
import TextLayout

/// The options that all full-screen subcommands share, and the code that starts the app with them.
struct ScreenOptions: ParsableArguments {
  @Option(
    help: "braille, plain or ascii; detected from the locale and terminal by default.",
    completion: .list(GlyphLevel.allCases.map(\.rawValue)))
  var glyphs: String?
  @Option(
    help: "dark, light or mono; matches the terminal by default.",
    completion: .list(Palette.Name.allCases.map(\.rawValue)))
  var theme: String?
  @Option(help: "A lesson folder to use instead of the built-in one.", completion: .directory)
  var lessons: String?

  func validate() throws {
    if let glyphs, GlyphLevel(rawValue: glyphs) == nil {
      throw ValidationError("--glyphs \(glyphs): expected braille, plain or ascii.")
    }
    if let theme, Palette.Name(rawValue: theme) == nil {
      throw ValidationError("--theme \(theme): expected dark, light or mono.")
    }
  }

  /// The options that another command needs to find the same lessons, quoted for the shell.
  private var courseOptions: [String] {
    lessons.map { ["--lessons", shellQuoted($0)] } ?? []
  }

  /// Opens the terminal, runs the app until the user quits, and restores the terminal.
  ///
  /// - Parameters:
  ///   - coursework: The assignment to work on, or nil for the whole course.
  ///   - textCommand: The arguments to suggest if there's no terminal, and no fallback.
  ///   - prepare: Sets up the app, for example by opening a lesson.
  ///   - fallback: Runs the app in plain mode if the terminal can't be used, and receives the reason.
  ///     Without a fallback, the subcommand fails instead.
  func run(
    coursework: Coursework? = nil, textCommand: String? = nil, _ prepare: (inout App) throws -> Void,
    orElse fallback: ((App, TerminalOpenError) throws -> Void)? = nil
  ) throws {
    CurrentProcess.limitHeapGrowth()
    let environment = ProcessInfo.processInfo.environment
    let files = UserFiles(environment: environment, coursework: coursework)
    var app = try makeApp(files, environment, coursework: coursework)
    // The status line may be too short for this, and we may never get as far as showing it.
    var damageNotice = app.damageNotice
    defer { if let damageNotice { printError("netsplit: \(damageNotice)") } }
    // Do this before opening the terminal, so that any errors are printed on the normal screen.
    try EventLoop.startOpening(in: &app, prepare)
    if coursework == nil { OpenAssignment.take() }
    var terminal: CursesTerminal
    do {
      terminal = try CursesTerminal(
        logPath: files.logPath, environment: environment,
        overrides: Capabilities.Overrides(glyphs: app.settings.glyphs))
      FilePath(files.logPath).inheritOwner()
    } catch {
      // A hosted student has a separate link for plain mode.
      guard let fallback, files.seat == nil, error != .outOfResources else {
        let advice = error == .notATerminal ? textCommand.map { "; for text, use `netsplit \($0)`" } : nil
        throw ExitStatus.noTerminal.error(error.description + (advice ?? ""))
      }
      damageNotice = nil
      EventLoop.finishOpening(in: &app)
      try fallback(app, error)
      return
    }
    // This sets only the default theme. A theme from `--theme` or the config file takes precedence.
    let background = Background(reportedColor: terminal.backgroundColor, environment: environment)
    app.setTerminalTheme(Theme(terminal.capabilities, isLight: background == .light))
    let isRemote = environment["SSH_CONNECTION"] != nil || files.seat != nil
    let frameInterval: Duration = isRemote ? .milliseconds(100) : .milliseconds(33)
    app.didOpenFromShell()
    let exit = EventLoop.run(
      &app, on: &terminal, frameInterval: frameInterval, idleLimit: files.seat?.idleLimit,
      sharesMachine: files.seat != nil, knowsBackground: background != nil)
    let notice = terminal.notice
    terminal.close()
    let saveError = app.finishSaving().map { ExitStatus.cannotOpen.error($0) }
    if let seat = files.seat, let reason = exit.exceededLimit {
      printLine("\(reason)\(saveError == nil ? " Your work is saved." : "")\n\(seat.returnAdvice)")
      // After any other status, the browser would reconnect by itself.
      throw ExitCode.success
    }
    if case .signal(let signal) = exit { CurrentProcess.exit(by: Signal(rawValue: signal)) }
    if let saveError { throw saveError }
    if let transfer = HostedSession.Transfer(from: app) { throw transfer }
    if let notice { printError("netsplit: \(notice)") }
    if let command = app.replayCommand {
      printLine("To watch what you did: " + ([command] + courseOptions).joined(separator: " "))
    }
    if let seat = files.seat, coursework == nil { printLine("Your work is saved. \(seat.returnAdvice)") }
  }

  /// Whether someone is at a terminal that can show the full-screen interface.
  static var hasTerminal: Bool {
    FileDescriptor.standardInput.isTerminal && FileDescriptor.standardOutput.isTerminal
      && !["dumb", ""].contains(ProcessInfo.processInfo.environment["TERM"] ?? "")
  }

  /// Opens the menu. Only a seat has one in plain mode, so there's no falling back to that.
  func runMenu(isPlain: Bool, coursework: Coursework? = nil, _ prepare: (inout App) -> Void) throws {
    let textCommand = coursework == nil ? "learn --plain" : nil
    guard isPlain else { return try run(coursework: coursework, textCommand: textCommand, prepare) }
    try run(isPlain: true, coursework: coursework, prepare)
  }

  /// Runs whatever `open` opens, in plain mode if asked to or if there's no terminal.
  func run(isPlain: Bool, coursework: Coursework? = nil, _ open: (inout App) throws -> Void) throws {
    if isPlain {
      let environment = ProcessInfo.processInfo.environment
      let files = UserFiles(environment: environment, coursework: coursework)
      var app = try makeApp(files, environment, coursework: coursework)
      do {
        try open(&app)
      } catch {
        if let notice = app.damageNotice { printError("netsplit: \(notice)") }
        throw error
      }
      if coursework == nil { OpenAssignment.take() }
      try PlainModeLoop(app, options: courseOptions).run()
      return
    }
    try run(coursework: coursework, open) { app, error in
      let reason = error == .notATerminal ? nil : error.description
      try PlainModeLoop(app, options: courseOptions, reason: reason).run()
    }
  }

  /// Creates the app. The terminal isn't open yet, so the theme is guessed from the environment.
  func makeApp(_ files: UserFiles, _ environment: [String: String], coursework: Coursework? = nil) throws
    -> App
  {
    try requireFolder(ofLessons: lessons)
    var (settings, problems) = files.readSettings()
    settings = HostedSession.settings.withLock { $0 } ?? settings
    if let level = glyphs.flatMap(GlyphLevel.init(rawValue:)) { settings.apply(.glyphs(level)) }
    if let theme = theme.flatMap(Palette.Name.init(rawValue:)) { settings.apply(.theme(theme)) }
    let capabilities = Capabilities(
      environment: environment, terminfoColorCount: 256, isLocaleUTF8: CursesTerminal.isLocaleUTF8,
      overrides: Capabilities.Overrides(glyphs: settings.glyphs))
    let background = Background(reportedColor: nil, environment: environment)
    let library = LessonLibrary(
      .current(folder: lessons), systems: .netsplit.readingProgramRecordings, panels: PanelInfo.lessonNames,
      coursework: coursework)
    var files = files
    if coursework == nil, let seat = files.seat, let student = seat.student {
      let loader = ClassworkLoader(student: student, files: files, library: library)
      files.loadClasswork = loader.watch(FilePath(seat.handoutsPath))
    }
    return App(
      files: files, library: library, theme: Theme(capabilities, isLight: background == .light),
      settings: settings, drills: DrillCatalog(library: library), problem: problems.first)
  }
}

extension EventLoop.Exit {
  /// SIGXCPU, on both Linux and macOS.
  private static let outOfCPUTime = Self.signal(24)

  /// Which of a seat's limits ended the program, as a sentence; nil if none did.
  fileprivate var exceededLimit: String? {
    if self == .outOfCPUTime { return "This session has used up its CPU time." }
    return self == .idle ? "This session ended because you were away." : nil
  }
}

/// `netsplit course`, which opens the course menu. It's the default subcommand.
struct CourseCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "course", abstract: "Open the course: lessons, systems and recordings.")

  @Flag(help: .private) var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain, HostedSession() == nil {
      throw ValidationError("--plain needs something to open. Try `netsplit learn --plain`.")
    }
  }

  func run() throws {
    if let assignment = OpenAssignment.take() { return try assignment.run(isPlain: plain) }
    try screen.runMenu(isPlain: plain) { _ in }
  }
}

/// `netsplit learn`, which opens a lesson in the full-screen interface or in plain (line-by-line) mode.
struct LearnCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "learn", abstract: "Open a lesson.",
    discussion:
      "To answer a question, press its number. With --plain, or without a capable terminal (TERM=dumb, a "
      + "pipe), the lesson is printed line by line and reads commands such as `answer 2` from standard "
      + "input. Type help to list them. `netsplit recap LESSON` prints just the recap, and "
      + "`netsplit continue` reopens whatever you were doing last.")

  @Argument(
    help:
      "A lesson's id, title or topic, or its number in --list. The default is the first unfinished one.",
    completion: .lesson)
  var lesson: String?
  @Flag(help: "List the track's lessons, with your progress.") var list = false
  @Option(help: "Follow the track with this in its name, such as interview or all.") var track: String?
  @Option(help: "The step to open: its number on screen, or its id.") var step: String?
  @Flag(help: "Use plain text, line by line, for screen readers, serial lines and scripts.")
  var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
    if list { try reject(["A lesson": lesson != nil, "--step": step != nil], with: "--list") }
  }

  func run() throws {
    if list { return try printList() }
    try screen.run(isPlain: plain, open)
  }

  /// Whether the menu can take the place of an error. A step would mean nothing there.
  private var canOfferChoice: Bool { !plain && step == nil && ScreenOptions.hasTerminal }

  private func open(_ app: inout App) throws {
    let library = app.library
    if let track { app.follow(try library.outline.track(matching: track)) }
    guard let name = lesson else { return try continueTrack(in: &app) }
    if let word = ResumeWord(name), library.path(of: name) == nil {
      return try goOn(after: word, in: &app)
    }
    let current = app.menu.track
    if let id = try library.lessonID(named: name, on: current) { return try open(lesson: id, in: &app) }
    // The lesson may exist, but in a file whose header can't be parsed.
    let problems = library.entries.compactMap(\.problem)
    if track == nil, name.count > 3, let named = try? library.outline.track(matching: name) {
      app.follow(named)
      try continueTrack(in: &app)
    } else if problems.isEmpty, canOfferChoice, NameKind.isWorthSearching(for: name) {
      app.search(for: sanitizedForTerminal(name))
    } else {
      for problem in problems { printError(problem) }
      throw NameKind.lesson.error(for: name, in: library, status: problems.isEmpty ? .usage : .badInput)
    }
  }

  private func goOn(after word: ResumeWord, in app: inout App) throws {
    guard word == .lastRun, track == nil, step == nil, let request = app.menu.resumeRequest else {
      return try continueTrack(in: &app)
    }
    _ = app.perform([request])
    // Some recordings can only be watched, and plain mode has no player.
    if app.screen is ReplayScreen, !canOfferChoice { try continueTrack(in: &app) }
  }

  private func continueTrack(in app: inout App) throws {
    if let id = app.menu.firstUnfinishedLesson { return try open(lesson: id, in: &app) }
    guard canOfferChoice else {
      throw ExitStatus.usage.error("this track has no unfinished lessons; name a lesson, or another --track")
    }
    app.report("This track has no unfinished lessons. Choose one, or another track.")
  }

  private func open(lesson: String, in app: inout App) throws {
    if HostedSession() != nil {
      // A link is treated like a choice in the menu, which offers credit for assigned work.
      _ = app.perform([.openLesson(lesson, step: step)])
      return
    }
    do {
      try app.followLink(to: lesson, step: step)
    } catch let error as LessonFileError {
      if case .unknownStep = error { throw ExitStatus.usage.error(error.lines.joined(separator: "\n")) }
      throw ExitCode(error.report().rawValue)
    }
  }

  private func printList() throws {
    try requireFolder(ofLessons: screen.lessons)
    let library = LessonLibrary(in: .current(folder: screen.lessons))
    let progress = SavedProgress(in: library).current
    let chosen =
      try track.map(library.outline.track(matching:)) ?? library.outline.track(followedIn: progress)
    let rows = zip(1..., library.entries(in: chosen).compactMap(\.header)).map { number, header -> [String] in
      let state =
        switch progress.state(of: header.id) {
        case .notStarted: "\(header.minutes) min"
        case .inProgress: "started"
        case .done: "done"
        }
      return ["\(number)", header.id, state, header.title]
    }
    for line in TextTable(rows).lines { printLine(line) }
    guard !chosen.isWholeCourse else { return }
    printError("\nThat's the \(chosen.name) track. `netsplit lessons` lists the whole course.")
  }
}
