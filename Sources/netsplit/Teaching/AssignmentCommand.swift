import App
import ArgumentParser
import Console
import Engine
import Labs
import Lessons
import Platform
import Sessions

/// `netsplit assignment`, which opens a student's version of an assignment and writes the file to hand in.
struct AssignmentCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "assignment", abstract: "Work on an assignment, and write the file to hand in.",
    discussion: "Run the same command again to resume. `netsplit help teaching` explains assignments.")

  @Argument(help: "The assignment file from your teacher.", completion: .file()) var file: String
  @Argument(help: "A lesson, challenge, alert or brief to open instead of the menu.", completion: .lesson)
  var item: String?
  @Option(help: "Your student ID, which picks your seeds.") var id: String
  @Flag(help: "Only show what you've solved, and write the file to hand in.") var status = false
  @Flag(help: "Use plain text, line by line. This needs something to open.") var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    guard Assignment.isValid(name: id) else { throw ValidationError("An ID has \(Assignment.nameRule).") }
    if status { try reject(["--plain": plain, "a lesson": item != nil], with: "--status") }
    if plain, item == nil {
      throw ValidationError("--plain needs a lesson, challenge, alert or brief to open.")
    }
  }

  func run() throws {
    let assignment = try Assignment(reading: file, lessons: screen.lessons)
    let ids = assignment.lessons.map(\.header.id)
    let items = ids + assignment.drills.map(\.subject)
    if let item, !items.contains(item) {
      throw ExitStatus.usage.error(
        "\(quotedForMessage(item)) isn't part of this assignment (\(truncatedList(items)))")
    }
    let student = id.lowercased()
    let seeds = concurrentMap(ids.count) { assignment.seed(of: student, in: assignment.lessons[$0]) }
    let path = "\(assignment.name)-\(student)\(Submission.fileExtension)"
    let coursework = Coursework(
      assignment, student: student, seeds: seeds, handInPath: path,
      command: "netsplit assignment \(shellQuoted(file)) --id \(student)")
    let files = UserFiles(environment: ProcessInfo.processInfo.environment, coursework: coursework)
    guard files.createFolders() else { throw ExitStatus.cannotOpen.error(files.unavailableReason) }
    let opensApp = !status && !items.isEmpty
    if opensApp { save(coursework, files: files, beforeOpeningScreen: !plain) }
    if let item {
      try screen.runLesson(isPlain: plain, coursework: coursework) { app in
        guard !ids.contains(item), let drill = assignment.drills.first(where: { $0.subject == item }) else {
          return try app.open(lesson: item)
        }
        try withDrillErrors { try app.open(.latest(drill)) }
      }
    } else if opensApp {
      try screen.run(coursework: coursework) { _ in }
    }
    let work = save(coursework, files: files, beforeOpeningScreen: false)
    guard work.failure == nil else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
    report(GradedSubmission(work.submission, path: path, for: assignment), assignment)
  }

  /// Brings both copies of the work up to date, and prints any problems.
  ///
  /// - Parameter beforeOpeningScreen: Whether to wait for Enter, since the screen would hide the problems.
  @discardableResult
  private func save(_ coursework: Coursework, files: UserFiles, beforeOpeningScreen: Bool) -> SubmissionFile {
    var work = SubmissionFile(coursework, files: files)
    guard let problems = work.save() else { return work }
    printError("netsplit: \(problems)")
    if beforeOpeningScreen, FileDescriptor.standardInput.isTerminal {
      printError("Press Enter to continue.")
      _ = readLine()
    }
    return work
  }

  private func report(_ graded: GradedSubmission, _ assignment: Assignment) {
    var rows = zip(assignment.lessons, graded.scores).map { lesson, score in
      (id: lesson.header.id, text: score.text.isEmpty ? "not solved yet" : score.text)
    }
    rows += zip(assignment.drills, graded.drillResults).map {
      (id: $0.description, text: $1.isEmpty ? "not started yet" : $1)
    }
    rows += assignment.labs.map { (id: $0, text: "a lab: run `netsplit lab \($0)`, and hand in your code") }
    printLine("Assignment \(assignment.name), for \(graded.student):")
    for line in TextTable(rows.map { [$0.id, $0.text] }).lines { printLine("  " + line) }
    for rejection in graded.rejections { printError("netsplit: solve this again: \(rejection.reason)") }
    printLine("Hand in \(graded.path). Keep its name, and don't edit it.")
  }
}

extension Assignment {
  /// Reads an assignment file.
  ///
  /// - Parameter folder: The folder to read lessons from, or nil for the usual ones.
  /// - Throws: An exit code, after printing what's wrong.
  init(reading path: String, lessons folder: String?) throws {
    try requireFolder(ofLessons: folder)
    let lines = try readTextFile(path).lines
    let library = LessonLibrary(in: .current(folder: folder))
    do {
      try self.init(
        parsing: lines, library: library, knownLabs: Lab.all.map(\.id),
        drillJudge: DrillCatalog(library: library))
    } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(path, error)) }
  }
}
