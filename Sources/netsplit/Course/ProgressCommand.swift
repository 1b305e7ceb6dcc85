import App
import ArgumentParser
import Console
import Engine
import Labs
import Lessons
import Platform
import Sessions
import TextLayout

/// `netsplit progress`, which shows the learner's progress. Its subcommands export, import and reset it.
struct ProgressCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "progress", abstract: "Show, export, import or reset your progress.",
    discussion: "Progress is stored in $XDG_STATE_HOME/netsplit/progress (~/.local/state by default).",
    subcommands: [Export.self, Import.self, Reset.self])

  func run() throws {
    let files = try UserFiles.current
    try files.progressFile.requireUsable()
    let library = LessonLibrary()
    let progress = SavedProgress(in: library).current
    guard !progress.isEmpty else {
      printLine("You haven't started any lessons yet.")
      return
    }
    let labs = LabProgress.all(in: progress).filter(\.isStarted)
    let lessonIDs = progress.lessonIDs.filter { !labs.map(\.lab.recordID).contains($0) }
    let states = lessonIDs.map { (id: $0, state: progress.state(of: $0)) }
    let doneCount = states.count { $0.state == .done }
    let startedCount = states.count { if case .inProgress = $0.state { true } else { false } }
    let answers = counted(progress.answers.count, "answer")
    printLine("\(counted(doneCount, "lesson")) done, \(startedCount) started, \(answers) given.")
    let rows = states.map { id, state in
      let steps = (try? library.lesson(id))?.steps.map(\.id) ?? []
      func place(_ step: String) -> String {
        steps.firstIndex(of: step).map { "at step \($0 + 1) of \(steps.count)" } ?? "at \(step)"
      }
      let status =
        switch state {
        case .notStarted: "opened"
        case .inProgress(let step): progress.isOnlyRead(id) ? "read, but not solved" : place(step)
        case .done: progress.currentStep(in: id).map { "done, again \(place($0))" } ?? "done"
        }
      return [id, status]
    }
    for line in TextTable(rows).lines { printLine(line) }
    for track in library.outline.tracks where progress.hasPassed(track: track.name) {
      printLine("\(track.testTitle): passed")
    }
    for lab in labs { printLine("Lab \(lab.lab.id): \(lab.summary)") }
    if let summary = ChallengeStanding.summary(of: library, progress: progress) { printLine(summary) }
    let catalog = DrillCatalog(library: library)
    for standing in DrillStanding.all(in: catalog, history: progress.drills, files: files) {
      if let summary = standing.summary { printLine(sanitizedForTerminal("\(standing.id): \(summary)")) }
    }
  }

  /// `netsplit progress export`, which writes the progress in a form that `import` reads.
  struct Export: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "export", abstract: "Write your progress to a file or to standard output.")

    @Argument(help: "The file to write. Default: standard output.", completion: .file()) var file: String?
    @Flag(help: "Replace the file even if it isn't an export, or has work that you don't.") var force = false

    func validate() throws {
      if force, file == nil { throw ValidationError("--force needs the name of a file.") }
    }

    func run() throws {
      let files = try UserFiles.current
      let progress = try files.progressFile.readStrictly(to: "export")
      let text = progress.text(replacingFileAt: files.progressPath)
      guard let file else {
        printLine(text, terminator: "")
        return
      }
      let output = try OutputKind.progress.file(at: file, force: force, inputs: [files.progressPath])
      if !force, let backup = try? ProgressFile(file).peek(), !progress.includes(backup, in: LessonLibrary())
      {
        let name = printablePath(file)
        throw ExitStatus.cannotOpen.error(
          "\(name) has work that your progress doesn't. Merge it in with `netsplit progress import "
            + "\(shellQuoted(name))`, choose another name, or pass --force to replace it")
      }
      try output.writeOrFail(text)
    }
  }

  /// `netsplit progress import`, which merges an exported file into the saved progress.
  struct Import: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import", abstract: "Merge in progress from another machine. Nothing is lost.")

    @Argument(help: "A file from `netsplit progress export`.", completion: .file()) var file: String

    func run() throws {
      let importedProgress = try ProgressFile.read(file)
      let files = try UserFiles.current
      guard files.createFolders() else { throw ExitStatus.cannotOpen.error(files.unavailableReason) }
      try files.progressFile.requireUsable()
      let original = files.progressFile.read()
      if let problem = original.problem { printError("netsplit: \(problem)") }
      let outcome = files.progressFile.apply([.merge(importedProgress)], fallingBackTo: original.progress)
      if let problem = outcome.problem { printError("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      let newAnswerCount = outcome.progress.answers.count - original.progress.answers.count
      let newLessonCount =
        completedLessonCount(in: outcome.progress) - completedLessonCount(in: original.progress)
      let newStageCount = passedStageCount(in: outcome.progress) - passedStageCount(in: original.progress)
      var counts = ["\(counted(newLessonCount, "lesson")) done", counted(newAnswerCount, "answer")]
      if newStageCount > 0 { counts.append("\(counted(newStageCount, "lab stage")) passed") }
      let newAttempts = Set(outcome.progress.drills.attempts).subtracting(original.progress.drills.attempts)
      for kind in DrillRecord.Kind.allCases {
        let count = newAttempts.count { $0.drill.record.kind == kind }
        if count > 0 { counts.append(counted(count, kind == .onCall ? "incident" : "interview")) }
      }
      printLine("Imported: \(counts.joined(separator: ", ")).")
    }

    private func passedStageCount(in progress: Lessons.CourseProgress) -> Int {
      LabProgress.all(in: progress).reduce(0) { $0 + $1.passedCount }
    }

    private func completedLessonCount(in progress: Lessons.CourseProgress) -> Int {
      progress.lessonIDs.count { progress.state(of: $0) == .done }
    }
  }

  /// `netsplit progress reset`, which clears the progress after backing it up.
  struct Reset: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "reset", abstract: "Reset all progress, or one lesson's or lab's, and keep a backup.")

    @Option(help: "Reset only the lesson with this id.", completion: .lesson) var lesson: String?
    @Option(help: "Reset only the lab with this id.", completion: .lab) var lab: String?

    func validate() throws {
      if lab != nil { try reject(["--lesson": lesson != nil], with: "--lab") }
    }

    func run() throws {
      let files = try UserFiles.current
      if let lesson {
        let lessonIDs = try files.progressFile.readStrictly(to: "reset").lessonIDs
        guard lessonIDs.contains(lesson) else {
          throw ExitStatus.usage.error(
            "no progress for lesson \(quotedForMessage(lesson))\(didYouMean(lesson, among: lessonIDs))")
        }
      }
      let recordID = try lab.map { try find(lab: $0).recordID } ?? lesson
      let (outcome, backupPath) = files.progressFile.reset(lesson: recordID)
      if let problem = outcome.problem { printError("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      guard let backupPath else {
        printLine("There was nothing to reset.")
        return
      }
      printLine("Reset: \(lab ?? lesson ?? "all progress"). A backup is in \(printablePath(backupPath)).")
    }
  }
}

extension UserFiles {
  /// The current user's files.
  ///
  /// - Throws: An exit code if the environment doesn't say where they're stored.
  static var current: UserFiles {
    get throws {
      let files = UserFiles(environment: ProcessInfo.processInfo.environment)
      guard files.hasStateFolder else {
        throw ExitStatus.cannotOpen.error("progress can't be saved: \(files.unavailableReason)")
      }
      return files
    }
  }
}

extension ProgressFile {
  /// Reads the progress file at `path`.
  ///
  /// - Throws: An exit code, after printing why the file can't be opened or parsed.
  static func read(_ path: String) throws -> Lessons.CourseProgress {
    do {
      return try progress(in: path)
    } catch let error as TextFileError {
      if case .cannotOpen = error { throw ExitStatus.cannotOpen.error("\(error)") }
      throw ExitStatus.badInput.error(withLocation: "\(error)")
    } catch { throw ExitStatus.badInput.error(withLocation: "\(error)") }
  }

  /// - Throws: An exit code, after printing why the file can't be opened and how to fix that.
  func requireAccess() throws {
    if let accessNotice { throw ExitStatus.cannotOpen.error(accessNotice) }
  }

  /// - Throws: An exit code, after printing why this release can't read or change the file.
  func requireUsable() throws {
    try requireAccess()
    if let upgradeNotice { throw ExitStatus.badInput.error(upgradeNotice) }
  }

  /// Reads the saved progress without ever modifying the file. A missing or damaged file is an error.
  ///
  /// - Parameter action: The verb in the error message, such as "export" in "there is no progress to
  ///   export yet".
  func readStrictly(to action: String) throws -> Lessons.CourseProgress {
    try requireAccess()
    guard exists else {
      throw ExitStatus.cannotOpen.error("there is no progress to \(action) yet (\(printablePath(path)))")
    }
    do {
      try TextFile.requireRegularFile(path)
    } catch { throw ExitStatus.cannotOpen.error("\(error)") }
    return try ProgressFile.read(path)
  }
}
