import ArgumentParser
import Console
import Documents
import Engine
import Lessons
import Panels
import Platform
import Sessions
import Systems

/// `netsplit check`, which validates documents without running them.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Check lessons and other documents without running them.",
    discussion:
      "Each problem is printed to standard error as file:line:column: message. Advice on style is only a "
      + "warning, and doesn't fail the check. A lesson that's in the "
      + "course, or in a folder that you pass, is also checked against the others: it can't need a later "
      + "lesson, and shouldn't use a term that the course or one of its tracks hasn't taught yet. To verify "
      + "what a lesson claims about its simulation, use `netsplit prove`. A scenario with captions is the "
      + "one thing that does get run, to see that they all appear. Assignments that you check together need "
      + "different names. In a hosted class, each handout is checked as students would get it, and the end "
      + "of its link is printed.")

  @Argument(
    help: ArgumentHelp(
      "Folders, assignments, rosters, scenarios, or files named ID.KIND.md: lessons, challenges, "
        + "incidents, alerts, briefs, labs or tests."),
    completion: .file(extensions: ["md", "scenario", "txt", "csv"]))
  var files: [String]
  @Option(help: "The folder to read an assignment's lessons from.", completion: .directory)
  var lessons: String?
  @Flag(help: "Fail for warnings too.") var strict: Bool = false

  func run() throws {
    if files.count == 1, Catalog.netsplit[files[0]] != nil, FilePath(files[0]).metadata == nil {
      throw ExitStatus.cannotOpen.error(
        "check takes a file, and \(files[0]) is a system",
        suggesting: [Suggestion("chaos \(files[0])", "Check its guarantees under random faults")])
    }
    var worstCode: Int32 = 0
    try requireFolder(ofLessons: lessons)
    let library = LessonLibrary(in: .current(folder: lessons))
    let checks = try files.flatMap { path in
      let isCourse = LessonLibrary.isFolder(path) && !ClassFolder(path: FilePath(path)).isForHosting
      let order = LessonOrder(library, folder: isCourse ? path : nil)
      for problem in order.outlineProblems {
        printError(problem)
        worstCode = ExitStatus.badInput.rawValue
      }
      let files: [String] = try documents(at: path)
      // Telling what else a file might be is slow, and in a course's folder, Markdown is never anything else.
      let areDocuments: Bool = isCourse && files.first.flatMap(HandoutCheck.of) == nil
      return files.map { (file: $0, order: order, isDocument: areDocuments && $0.hasSuffix(".md")) }
    }
    for (file, order, isDocument) in checks {
      do {
        let handout = isDocument ? nil : HandoutCheck.of(file)
        if handout == nil, !isDocument, ClassRoster.isRoster(file) {
          try check(roster: file)
          continue
        }
        let link = try handout?.run()
        if handout?.kind != .assignment {
          try check(file, among: checks.map(\.file), library: library, order: order)
        }
        printLine("\(printablePath(file)): ok" + (link.map { ", at \($0)" } ?? ""))
      } catch let code as ExitCode { worstCode = max(worstCode, code.rawValue) }
    }
    if worstCode != 0 { throw ExitCode(worstCode) }
  }

  private func check(_ file: String, among files: [String], library: LessonLibrary, order: LessonOrder) throws
  {
    let assignment = AssignmentCheck(path: file)
    if assignment.isAssignment {
      let whole = lessons == nil ? library : LessonLibrary(in: .current(folder: lessons).forAssignment)
      return try assignment.run(among: files, library: whole, isStrict: strict)
    }
    let draft = try Draft(at: file, among: files, library: library)
    var problems: [Diagnostic] = []
    var warnings: [Diagnostic] = []
    switch draft {
    case .lesson(let lesson):
      problems = order.problems(in: lesson, at: file) + lesson.curveProblems
      warnings = lesson.warnings + PageBudget(lesson).warnings + order.warnings(about: lesson, at: file)
    case .test(let test): warnings = test.warnings
    case .scenario(let scenario):
      problems = scenario.captionFindings().filter { !$0.holds }.map {
        Diagnostic(line: $0.line, column: 1, $0.text)
      }
    case .incidents, .brief, .lab: break
    }
    let advice = warnings.map { Diagnostic(line: $0.line, column: $0.column, "warning: \($0.message)") }
    let status = LessonFileError.invalidLesson(file, advice + problems).report()
    if !problems.isEmpty || strict && !warnings.isEmpty { throw ExitCode(status.rawValue) }
  }

  private func check(roster file: String) throws {
    let roster = try ClassRoster(reading: file)
    let source = roster.heading.map { ", from the column \(quotedForMessage($0))" } ?? ""
    printLine("\(printablePath(file)): ok, with \(counted(roster.students.count, "student"))\(source)")
  }

  /// Returns the files to check in a folder, or just `path` if it isn't a folder.
  private func documents(at path: String) throws -> [String] {
    guard LessonLibrary.isFolder(path) else { return [path] }
    let folder = ClassFolder(path: FilePath(path))
    // The rest of a class's folder has the students' own files.
    if folder.isForHosting {
      if folder.roster.metadata != nil { try check(roster: folder.roster.string) }
      return HandoutCheck.all(in: folder).map(\.path.string)
    }
    let contents = (folder.path.visibleContents ?? []).map(\.string)
    if contents.first.flatMap(HandoutCheck.of) != nil { return contents }
    var paths = LessonLibrary.filePaths(
      in: path, suffixes: DocumentKind.allCases.map(\.suffix) + [ExampleScenario.suffix])
    paths += AssignmentCheck.files(in: path)
    guard !paths.isEmpty else {
      throw ExitStatus.cannotOpen.error(
        "cannot open \(printablePath(path)): no *.lesson.md or other document in this folder")
    }
    return paths
  }
}

extension LessonFileError {
  /// Prints the errors to standard error and returns their exit status.
  func report() -> ExitStatus {
    for line in lines { printError(isOpenFailure ? "netsplit: \(line)" : line) }
    return isOpenFailure ? .cannotOpen : .badInput
  }
}
