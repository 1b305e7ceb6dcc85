import Views
import Platform
import App
import ArgumentParser
import Console
import Engine
import Lessons
import Sessions
import Systems

/// `netsplit progress`, which shows the learner's progress. Its subcommands export, import and reset it.
struct ProgressCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "progress", abstract: "Show, export, import or reset your progress.",
    discussion: "Progress is stored in $XDG_STATE_HOME/netsplit/progress (~/.local/state by default).",
    subcommands: [Card.self, Export.self, Import.self, Reset.self])

  func run() throws {
    let files = try PersonalFiles.current
    guard files.progressFile.exists else {
      say("You haven't started any lessons yet.")
      return
    }
    var progress = try files.progressFile.read(strictlyFor: "read")
    progress.rename(LessonShelf(.current(), systems: .netsplit, panels: PanelInfo.lessonNames).renamedIDs)
    let states = progress.lessons.map { (id: $0, state: progress.state(of: $0)) }
    let doneCount = states.count { $0.state == .done }
    let startedCount = states.count { if case .at = $0.state { true } else { false } }
    let answers = count(progress.answers.count, "answer")
    say("\(count(doneCount, "lesson")) done, \(startedCount) started, \(answers) given.")
    let width = states.map(\.id.count).max() ?? 0
    for (id, state) in states {
      let step = progress.step(in: id)
      let status =
        switch state {
        case .untouched: "opened"
        case .at(let step): "at \(step)"
        case .done: step.map { "done, again at \($0)" } ?? "done"
        }
      say("\(id.padded(to: width + 2))\(status)")
    }
  }

  /// `netsplit progress card`, which prints a summary to share.
  struct Card: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "card", abstract: "Print a shareable summary of lessons done, dates and hints used.")

    func run() throws {
      let shelf = LessonShelf(.current(), systems: .netsplit, panels: PanelInfo.lessonNames)
      var progress = try PersonalFiles.current.progressFile.read(strictlyFor: "print")
      progress.rename(shelf.renamedIDs)
      for line in ProgressCard(progress, of: shelf).lines { say(line) }
    }
  }

  /// `netsplit progress export`, which writes the progress in a form that `import` reads.
  struct Export: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "export", abstract: "Write your progress to a file or to standard output.")

    @Argument(help: "The file to write. Default: standard output.") var file: String?

    func run() throws {
      let progress = try PersonalFiles.current.progressFile.read(strictlyFor: "export")
      guard let file else {
        say(progress.text, ending: "")
        return
      }
      do {
        try TextFile.write(file, progress.text)
      } catch { throw ExitStatus.cannotOpen.error("\(error)") }
    }
  }

  /// `netsplit progress import`, which merges an exported file into the saved progress.
  struct Import: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import", abstract: "Merge in progress from another machine. Nothing is lost.")

    @Argument(help: "A file from `netsplit progress export`.") var file: String

    func run() throws {
      let importedProgress = try ProgressFile.read(file)
      let files = try PersonalFiles.current
      guard files.prepare() else { throw ExitStatus.cannotOpen.error(files.obstacle) }
      let original = files.progressFile.read()
      if let problem = original.problem { warn("netsplit: \(problem)") }
      let outcome = files.progressFile.apply([.merge(importedProgress)], known: original.progress)
      if let problem = outcome.problem { warn("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      let newAnswerCount = outcome.progress.answers.count - original.progress.answers.count
      let newLessonCount = finished(outcome.progress) - finished(original.progress)
      say("Imported: \(count(newLessonCount, "lesson")) done, \(count(newAnswerCount, "answer")).")
    }

    private func finished(_ progress: Lessons.Progress) -> Int {
      progress.lessons.count { progress.state(of: $0) == .done }
    }
  }

  /// `netsplit progress reset`, which clears the progress after backing it up.
  struct Reset: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "reset", abstract: "Reset all progress, or just one lesson's, and keep a backup.")

    @Option(help: "Reset only the lesson with this id.") var lesson: String?

    func run() throws {
      let files = try PersonalFiles.current
      if let lesson {
        let lessonIDs = try files.progressFile.read(strictlyFor: "reset").lessons
        guard lessonIDs.contains(lesson) else {
          throw ExitStatus.usage.error(
            "no progress for lesson \(quotedForMessage(lesson))\(didYouMean(lesson, among: lessonIDs))")
        }
      }
      let (outcome, backupPath) = files.progressFile.reset(lesson: lesson)
      if let problem = outcome.problem { warn("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      guard let backupPath else {
        say("There was nothing to reset.")
        return
      }
      say("Reset: \(lesson ?? "all progress"). A backup is in \(shownPath(backupPath)).")
    }
  }
}

/// Formats a number with a singular or plural noun: `1 lesson`, `2 lessons`.
private func count(_ number: Int, _ noun: String) -> String {
  "\(number) \(noun)\(number == 1 ? "" : "s")"
}

extension PersonalFiles {
  /// The current user's files.
  ///
  /// - Throws: An exit code if the environment doesn't say where they're stored.
  static var current: PersonalFiles {
    get throws {
      let files = PersonalFiles(environment: ProcessInfo.processInfo.environment)
      guard files.hasPlace else {
        throw ExitStatus.cannotOpen.error("progress can't be saved: \(files.obstacle)")
      }
      return files
    }
  }
}

extension ProgressFile {
  /// Reads the progress file at `path`.
  ///
  /// - Throws: An exit code, after printing why the file can't be opened or parsed.
  static func read(_ path: String) throws -> Lessons.Progress {
    do {
      return try progress(in: path)
    } catch let error as TextFileError {
      if case .cannotOpen = error { throw ExitStatus.cannotOpen.error("\(error)") }
      throw ExitStatus.badInput.error(at: "\(error)")
    } catch { throw ExitStatus.badInput.error(at: "\(error)") }
  }

  /// Reads the saved progress without ever modifying the file. A missing or damaged file is an error.
  ///
  /// - Parameter action: The verb for the error message "there is no progress to export yet".
  func read(strictlyFor action: String) throws -> Lessons.Progress {
    guard exists else {
      throw ExitStatus.cannotOpen.error("there is no progress to \(action) yet (\(shownPath(path)))")
    }
    do {
      try TextFile.requireRegularFile(path)
    } catch { throw ExitStatus.cannotOpen.error("\(error)") }
    return try ProgressFile.read(path)
  }
}
