import ArgumentParser
import Console
import Engine
import Labs
import Lessons
import Platform
import Sessions

/// `netsplit grade`, which replays the submissions to an assignment and prints the grades.
struct GradeCommand: ParsableCommand {
  enum Format: String, CaseIterable, ExpressibleByArgument { case csv, json, gradescope }

  private static let maxFolderDepth = 32

  static let configuration = CommandConfiguration(
    commandName: "grade", abstract: "Replay the submissions to an assignment, and print the grades.",
    discussion: "`netsplit help teaching` explains the columns, and what a grade does and doesn't show.")

  @Argument(help: "Your copy of the assignment file.", completion: .file()) var assignment: String
  @Argument(help: "The submitted files, folders of them, or a hosted class's folder.", completion: .file())
  var submissions: [String]
  @Option(help: "The folder to read lessons from.", completion: .directory) var lessons: String?
  @Option(help: "How to print the grades.") var format = Format.csv
  @Option(help: "With --format gradescope: the student who uploaded the files.") var id: String?
  @Flag(help: "Run the students' lab programs, each in a sandbox. This needs bubblewrap.") var runLabs = false
  @Flag(help: "With --run-labs: do without the sandbox, as in a container that's only for one student.")
  var noSandbox = false
  @Option(
    help: ArgumentHelp(
      "With --run-labs: a folder that programs may read, such as another language's runtime.",
      valueName: "folder"), completion: .directory)
  var share: [String] = []
  @Option(help: "With --run-labs: seeds that students haven't seen, such as 7000...7009.") var seeds: String?
  @Option(
    help: ArgumentHelp(
      "The CPU time for replaying one file. Default: 20, plus 3 per lesson or challenge and 60 per drill.",
      valueName: "seconds"))
  var timeLimit: Int?
  @Flag(help: .private) var worker = false

  func validate() throws {
    if (format == .gradescope) != (id != nil) {
      throw ValidationError("Use --format gradescope and --id together, so that nobody gets another's grade.")
    }
    let labOptions: KeyValuePairs = [
      "--seeds": seeds != nil, "--no-sandbox": noSandbox, "--share": !share.isEmpty,
    ]
    if !runLabs, let option = labOptions.first(where: \.value)?.key {
      throw ValidationError("\(option) needs --run-labs.")
    }
    if let missing = share.first(where: { !LessonLibrary.isFolder($0) }) {
      throw ValidationError("--share \(quotedForMessage(missing)): there's no such folder.")
    }
    if let timeLimit, timeLimit < 1 { throw ValidationError("--time-limit must be at least 1.") }
  }

  func run() throws {
    let seeds = try self.seeds.map(parseSeeds)
    // Every worker reads the assignment again, which a pipe wouldn't allow.
    guard self.assignment != "-", FilePath(self.assignment).metadata?.isStream != true else {
      throw ExitStatus.cannotOpen.error("the assignment has to be a file, not a pipe")
    }
    let assignment = try Assignment(reading: self.assignment, lessons: lessons)
    let seconds = timeLimit ?? 20 + 3 * assignment.lessons.count + 60 * assignment.drills.count
    let grader = GradingWorker(assignment: assignment, maxSeconds: seconds)
    if worker { return try grader.serve(submissions) }

    let hosted = try hostedWork(on: assignment)
    let paths = submissions.flatMap { path -> [String] in
      if let hosted {
        return hosted.paths(among: Self.files(in: path, isQuiet: hosted.folder.isWrittenBySeats))
      }
      if LessonLibrary.isFolder(path) {
        return Self.files(in: path, reportsSkipped: id == nil, isQuiet: { _ in id != nil })
      }
      // A student could name a file "-", which would otherwise mean standard input.
      return [path == "-" ? "./-" : path]
    }
    guard !paths.isEmpty || id != nil || hosted != nil else {
      throw ExitStatus.cannotOpen.error("there are no files to grade")
    }
    let hasLabs = assignment.items.contains { Lab($0) != nil }
    let runner = try runLabs && hasLabs ? labRunner() : nil
    let options = ["--worker", "--time-limit=\(seconds)"] + (lessons.map { ["--lessons=\($0)"] } ?? [])
    var rows = try grader.grade(paths, arguments: ["grade"] + options + ["--", self.assignment])
    rows = hosted?.rows(from: rows) ?? rows
    if let id { rows = [Self.best(of: rows, by: id, for: assignment)] }
    rows = LabGrader(assignment: assignment, runner: runner, seeds: seeds).grade(rows)
    let gradebook = Gradebook(rows, for: assignment)
    switch format {
    case .csv: printLine(gradebook.csv, terminator: "")
    case .json: try printJSON(gradebook.rows)
    case .gradescope: try printJSON(gradebook.rows[0])
    }
    let missing = rows.filter { $0.rejections.first?.kind == .missing }.map(\.student)
    printError(
      "Graded \(counted(rows.count - missing.count, "file")), and flagged \(gradebook.flaggedCount).")
    if !missing.isEmpty { printError("There's no submission from \(truncatedList(missing)).") }
    for warning in assignment.ungradableGoalWarnings { printError("netsplit: warning: \(warning)") }
    printAdvice(about: rows, hasLabs: hasLabs)
  }

  private func printAdvice(about rows: [GradedSubmission], hasLabs: Bool) {
    let outdatedCount = rows.count(where: \.needsOtherVersion)
    if outdatedCount > 0 {
      printError(
        "\(counted(outdatedCount, "file")) may earn more on another version of the course. Grade again with "
          + "the netsplit and the lessons (--lessons) that you handed out, and keep each item's higher score."
      )
    }
    let blamedCount = rows.count { $0.rejections.contains { $0.kind == .machine } }
    if blamedCount > 0 {
      printError(
        "\(counted(blamedCount, "file")) may have lost points because of this machine. See the problems that "
          + "are listed, and grade again.")
    }
    if runLabs, hasLabs, !LabWorker.isolatesNodes {
      printError(
        "Nodes weren't isolated, so a program could have passed by sharing a file between them. Read the "
          + "code, or grade again on Linux 5.19 or later, with Landlock enabled.")
    }
    if !runLabs, hasLabs {
      printError("The labs count as 0, because students' programs are only run with --run-labs.")
    }
  }

  /// Returns nil unless we were given only a hosted class. Among several folders, one that looks like a class
  /// may be a student's upload, with a roster that names their classmates.
  private func hostedWork(on assignment: Assignment) throws -> ClassSubmissions? {
    let folders = submissions.map { ClassFolder(path: FilePath($0)) }
    guard folders.count == 1 else {
      for folder in folders where folder.isHosted {
        printError(
          "To get a row for each student in \(printablePath(folder.path.string)), grade it by itself.")
      }
      return nil
    }
    try folders[0].requireAccess()
    return folders[0].isHosted ? try ClassSubmissions(in: folders[0], to: assignment, by: id) : nil
  }

  private func labRunner() throws -> LabRunner {
    let home = ProcessInfo.processInfo.environment["HOME"].map { [$0, $0 + "/.local/share"] } ?? []
    let paths = submissions + [assignment, lessons ?? ".", "."] + home
    let secret = paths.filter { FilePath($0).metadata != nil }.map { path in
      let resolved = FilePath(path).resolvingSymlinks()
      return LessonLibrary.isFolder(path) ? resolved : resolved.removingLastComponent()
    }
    let shared = share.map { FilePath($0).resolvingSymlinks() }
    if !noSandbox, let folder = shared.first(where: secret.contains) {
      throw ValidationError(
        "--share would let students' programs read \(printablePath(folder.string)), which has the class's "
          + "files or your own. Share only the folder in which the language is installed.")
    }
    return try LabRunner(isSandboxed: !noSandbox, shared: shared, secret: secret.uniqued())
  }

  /// Returns a student's best file, or else a row that tells them what's wrong.
  private static func best(of rows: [GradedSubmission], by id: String, for assignment: Assignment)
    -> GradedSubmission
  {
    let own = rows.filter {
      $0.student.isEmpty || Assignment.canonical($0.student) == Assignment.canonical(id)
    }
    let advice =
      "hand in the \(Submission.fileExtension) file from `netsplit assignment` with --id \(shellQuoted(id))"
    return own.filter(\.isAccepted).max { $0.points < $1.points } ?? own.first
      ?? GradedSubmission(damaged: "", reason: advice, for: assignment)
  }

  /// Returns the submissions in a folder and its subfolders. It skips links, which could lead to another
  /// student's work.
  private static func files(
    in folder: String, depth: Int = 0, reportsSkipped: Bool = false, isQuiet: (FilePath) -> Bool
  )
    -> [String]
  {
    guard depth < maxFolderDepth else { return [] }
    // Names that aren't UTF-8 can all decode to the name of one folder, which would be searched many times.
    let names = Set((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [])
    // In one student's own folder, the other files are their programs.
    let hasOneStudent = names.count(where: Submission.isNamedLikeOne) == 1
    return names.filter { !$0.hasPrefix(".") }.sorted().flatMap { name -> [String] in
      let path = FilePath(folder).appending(name)
      let isSubmission = Submission.isNamedLikeOne(name) && !LessonLibrary.isFolder(path.string)
      let found: [String] =
        if path.isSymbolicLink {
          []
        } else if isSubmission {
          [path.string]
        } else {
          files(in: path.string, depth: depth + 1, isQuiet: isQuiet)
        }
      if found.isEmpty, !isQuiet(path), let reason = reasonToOpen(path) {
        printError("No row for \(printablePath(path.string)): \(reason).")
      } else if found.isEmpty, reportsSkipped,
        !hasOneStudent || path.isSymbolicLink || LessonLibrary.isFolder(path.string)
      {
        let isUnreadable = LessonLibrary.isFolder(path.string) && path.visibleContents == nil
        let reason = isUnreadable ? "it can't be opened" : "it has no submission, or it's a link"
        printError("No row for \(printablePath(path.string)): \(reason).")
      }
      return found
    }
  }

  /// Returns what to do with a file that we don't grade, if it may be someone's work.
  private static func reasonToOpen(_ path: FilePath) -> String? {
    guard !path.isSymbolicLink, path.metadata?.isRegularFile == true else { return nil }
    if ["zip", "tar", "gz", "tgz", "7z", "rar", "xz", "bz2"].contains(path.extension?.lowercased()) {
      return "it's an archive, so unpack it if it has a submission"
    }
    let contents = (try? TextFile.utf8(of: path.string, maxBytes: 4 << 20)) ?? []
    let isOne =
      path.lastComponent?.string.lowercased().contains(Submission.fileExtension) == true
      || (try? Submission(parsing: String(decoding: contents, as: UTF8.self))) != nil
    return isOne
      ? "it looks like a submission, so to grade it, end its name in \(Submission.fileExtension)" : nil
  }
}
