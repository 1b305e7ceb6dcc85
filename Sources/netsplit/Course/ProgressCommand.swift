import Views
import Platform
import App
import ArgumentParser
import Console
import Engine
import Lessons
import Sessions
import Systems

/// Shows, exports, imports or resets the progress of the learner.
struct ProgressCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "progress", abstract: "Show, export, import or reset your progress.",
    discussion: "Progress is stored in $XDG_STATE_HOME/netsplit/progress (~/.local/state by default).",
    subcommands: [Card.self, Export.self, Import.self, Reset.self])

  func run() throws {
    let files = try PersonalFiles.current
    guard files.progressFile.exists else { return say("You haven't started any lessons yet.") }
    var progress = try files.progressFile.read(strictlyFor: "read")
    progress.rename(LessonShelf(.current(), systems: .netsplit, panels: PanelInfo.lessonNames).renamedIDs)
    let states = progress.lessons.map { (id: $0, state: progress.state(of: $0)) }
    let done = states.count { $0.state == .done }
    let begun = states.count { if case .at = $0.state { true } else { false } }
    say("\(count(done, "lesson")) done, \(begun) started, \(count(progress.answers.count, "answer")) given.")
    let width = states.map(\.id.count).max() ?? 0
    for (id, state) in states {
      let step = progress.step(in: id)
      let words =
        switch state {
        case .untouched: "opened"
        case .at(let step): "at \(step)"
        case .done: step.map { "done, again at \($0)" } ?? "done"
        }
      say("\(id.padded(to: width + 2))\(words)")
    }
  }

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

  struct Export: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "export", abstract: "Write your progress to a file or to standard output.")
    @Argument(help: "The file to write. Default: standard output.") var file: String?

    func run() throws {
      let progress = try PersonalFiles.current.progressFile.read(strictlyFor: "export")
      guard let file else { return say(progress.text, ending: "") }
      do {
        try TextFile.write(file, progress.text)
      } catch { throw ExitStatus.cannotOpen.error("\(error)") }
    }
  }

  struct Import: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import", abstract: "Merge in progress from another machine. Nothing is lost.")
    @Argument(help: "A file from `netsplit progress export`.") var file: String

    func run() throws {
      let other = try ProgressFile.read(file)
      let files = try PersonalFiles.current
      guard files.prepare() else { throw ExitStatus.cannotOpen.error(files.obstacle) }
      let before = files.progressFile.read()
      if let problem = before.problem { warn("netsplit: \(problem)") }
      let outcome = files.progressFile.apply([.merge(other)], known: before.progress)
      if let problem = outcome.problem { warn("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      let answers = outcome.progress.answers.count - before.progress.answers.count
      let done = finished(outcome.progress) - finished(before.progress)
      say("Imported: \(count(done, "lesson")) done, \(count(answers, "answer")).")
    }
    private func finished(_ progress: Lessons.Progress) -> Int {
      progress.lessons.count { progress.state(of: $0) == .done }
    }
  }

  struct Reset: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "reset", abstract: "Reset all progress, or just one lesson's, and keep a backup.")
    @Option(help: "Reset only the lesson with this id.") var lesson: String?

    func run() throws {
      let files = try PersonalFiles.current
      if let lesson {
        let known = try files.progressFile.read(strictlyFor: "reset").lessons
        guard known.contains(lesson) else {
          throw ExitStatus.usage.error(
            "no progress for lesson \(quotedForMessage(lesson))\(didYouMean(lesson, among: known))")
        }
      }
      let (outcome, aside) = files.progressFile.reset(lesson: lesson)
      if let problem = outcome.problem { warn("netsplit: \(problem)") }
      guard outcome.isWritten else { throw ExitCode(ExitStatus.cannotOpen.rawValue) }
      guard let aside else { return say("There was nothing to reset.") }
      say("Reset: \(lesson ?? "all progress"). A backup is in \(shownPath(aside)).")
    }
  }
}

/// `1 lesson`, `2 lessons`.
private func count(_ number: Int, _ word: String) -> String { "\(number) \(word)\(number == 1 ? "" : "s")" }

extension PersonalFiles {
  /// The store of the user who runs the program.
  ///
  /// - Throws: An exit code if the environment doesn't say where the files go.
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
  /// Reads a progress file.
  ///
  /// - Throws: the error that ends the subcommand, after its message is printed.
  static func read(_ path: String) throws -> Lessons.Progress {
    do {
      return try progress(in: path)
    } catch let error as TextFileError {
      if case .cannotOpen = error { throw ExitStatus.cannotOpen.error("\(error)") }
      throw ExitStatus.badInput.error(at: "\(error)")
    } catch { throw ExitStatus.badInput.error(at: "\(error)") }
  }

  /// Reads the progress so far. It fails when the file cannot be read, so that the subcommand does not
  /// change the file.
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
