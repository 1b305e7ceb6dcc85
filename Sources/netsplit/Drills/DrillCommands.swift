import App
import ArgumentParser
import Console
import Engine
import Lessons
import Platform
import Sessions
import TextLayout

/// `netsplit on-call`, which pages the learner.
struct OnCallCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "on-call", abstract: "Get paged: restore a failing service, and find the cause.",
    discussion:
      "An alert has several possible causes. The seed picks one and varies its details, so everyone who uses "
      + "the same alert and seed gets the same incident. An unfinished incident resumes, unless you pass "
      + "--seed, --new or --live.")

  @Argument(
    help: "An alert's id or number from --list, or an incident's Markdown file.",
    completion: .drill(.onCall))
  var alert: String?
  @Flag(help: "Start over, with a clock that doesn't stop.") var live = false
  @OptionGroup var options: DrillOptions

  func validate() throws {
    if live { try reject(["--plain": options.plain, "--list": options.list], with: "--live") }
  }

  func run() throws { try options.run(.onCall, named: alert, isLive: live) }
}

/// `netsplit interview`, which opens a system design interview.
struct InterviewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "interview", abstract: "Take a system design interview, and see your design run.",
    discussion: "An unfinished interview resumes, unless you pass --seed or --new.")

  @Argument(
    help: "A brief's id or number from --list, or a brief's Markdown file.",
    completion: .drill(.interview))
  var brief: String?
  @OptionGroup var options: DrillOptions

  func run() throws { try options.run(.interview, named: brief) }
}

/// The options that both kinds of drill share, and the code that opens one.
struct DrillOptions: ParsableArguments {
  @Option(help: "Start over with this seed.") var seed: UInt64?
  @Flag(help: "Start over, even if there's an unfinished one.") var new = false
  @Flag(help: "List what there is to choose from, with your results.") var list = false
  @Flag(help: "Use plain text, line by line.") var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
    if list { try reject(["--seed": seed != nil, "--new": new, "--plain": plain], with: "--list") }
  }

  func run(_ kind: DrillRecord.Kind, named name: String?, isLive: Bool = false) throws {
    try requireFolder(ofLessons: screen.lessons)
    let files = UserFiles(environment: ProcessInfo.processInfo.environment)
    let catalog = DrillCatalog(library: LessonLibrary(in: .current(folder: screen.lessons)))
    for problem in catalog.problems(of: kind) { printError(problem) }
    // Unless this only lists, it's up to the app to report a damaged file.
    let progress = list ? SavedProgress().current : (try? files.progressFile.peek()) ?? CourseProgress()
    let history = progress.drills
    let standings = DrillStanding.all(in: catalog, history: history, files: files).filter {
      $0.id.kind == kind
    }
    if list {
      try reject(["A name": name != nil], with: "--list")
      return printList(standings)
    }
    let choice = try choice(
      of: kind, named: name, among: standings, history: history, files: files, isLive: isLive)
    try screen.run(isPlain: plain) { app in try withDrillErrors { try app.open(choice) } }
  }

  private func choice(
    of kind: DrillRecord.Kind, named name: String?, among standings: [DrillStanding], history: DrillHistory,
    files: UserFiles, isLive: Bool
  ) throws -> DrillChoice {
    let named = try name.map { try subject(named: $0, of: kind, among: standings, files: files) }
    let unfinished = history.unfinished { $0.kind == kind && (named == nil || $0.subject == named) }
    let resumable = seed == nil && !new && !isLive ? unfinished : nil
    guard !standings.isEmpty || named != nil else {
      if let resumable { return .resume(resumable, orStart: nil) }
      throw ExitStatus.cannotOpen.error("the lesson folder has nothing for \(kind.rawValue)")
    }
    let actualSeed = seed ?? kind.freshSeed()
    // A seed by itself has to mean the same thing to everyone, whatever they've tried or installed.
    let next = seed == nil ? standings.first { !$0.isTried } ?? standings.first { !$0.isPassed } : nil
    let chosen = named ?? (next ?? standing(for: actualSeed, among: standings)).id.subject
    let record = DrillRecord(kind, subject: chosen, seed: actualSeed).adding(isLive ? [.live] : [])
    return resumable.map { .resume($0, orStart: record) } ?? .new(record)
  }

  private func standing(for seed: UInt64, among standings: [DrillStanding]) -> DrillStanding {
    var course = LessonSearchPaths.current(folder: screen.lessons)
    course.includesOwnFiles = false
    let ids = DrillCatalog(library: LessonLibrary(in: course)).ids
    let builtIn = standings.filter { ids.contains($0.id) }
    let pool = builtIn.isEmpty ? standings : builtIn
    return pool[Int(seed % UInt64(pool.count))]
  }

  private func subject(
    named name: String, of kind: DrillRecord.Kind, among standings: [DrillStanding], files: UserFiles
  ) throws -> String {
    let ids = standings.map(\.id.subject)
    if ids.contains(name) { return name }
    if let number = Int(name), number > 0, number <= ids.count { return ids[number - 1] }
    guard name.contains(where: "./".contains) else {
      let library = LessonLibrary(in: .current(folder: screen.lessons))
      let nameKind: NameKind = kind == .onCall ? .alert : .brief
      if let match = nameKind.resolve(name, in: library) { return match.id }
      throw nameKind.error(for: name, in: library)
    }
    _ = try readTextFile(name)
    return files.path(typed: name)
  }

  private func printList(_ standings: [DrillStanding]) {
    let rows = zip(1..., standings).map { number, standing in
      let title = standing.subject.title + (standing.summary.map { " (\($0))" } ?? "")
      return ["\(number)", standing.id.subject, title]
    }
    for line in TextTable(rows).lines { printLine(sanitizedForTerminal(line)) }
  }
}

/// Returns what `body` returns.
///
/// - Throws: An exit code, after printing why a drill couldn't be opened.
func withDrillErrors<Value>(_ body: () throws -> Value) throws -> Value {
  do {
    return try body()
  } catch { throw ExitStatus.badInput.error("\(error)") }
}
