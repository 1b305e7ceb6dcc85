import App
import ArgumentParser
import Console
import Engine
import Lessons
import Sessions
import TextLayout

/// `netsplit challenges`, which lists the challenges or opens one.
struct ChallengesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "challenges", abstract: "List the challenges with their par, or open one.",
    discussion:
      "A challenge is a goal with no lesson around it. Every fault, request or changed setting is a move, "
      + "and par is the fewest moves known to win. Looking around and rewinding are free, and so are moves "
      + "that you undo. In a design challenge, you choose settings instead, and it attacks them.")

  @Argument(help: "A challenge to open, or a system whose challenges to list.", completion: .challenge)
  var name: String?
  @Flag(help: "Play the challenge in plain text, line by line.") var plain = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
  }

  func run() throws {
    try requireFolder(ofLessons: screen.lessons)
    let library = LessonLibrary(in: .current(folder: screen.lessons))
    if let name, library.challenge(name) != nil { return try open(name) }
    for problem in library.problems { printError(problem) }
    if let name, library.systems[name] == nil {
      if let match = NameKind.challenge.resolve(name, in: library) { return try open(match.id) }
      throw NameKind.challenge.error(for: name, in: library)
    }
    if plain { throw ExitStatus.usage.error("--plain needs the id of a challenge") }
    let progress = SavedProgress(in: library).current
    let standings = ChallengeStanding.all(in: library, progress: progress)
      .filter { name == nil || $0.challenge.system == name }
    print(standings)
  }

  private func open(_ id: String) throws {
    try screen.run(isPlain: plain) { app in
      do {
        try app.open(lesson: id)
      } catch let error as LessonFileError { throw ExitCode(error.report().rawValue) }
    }
  }

  private func print(_ standings: [ChallengeStanding]) {
    guard !standings.isEmpty else {
      printLine("There are no challenges\(name.map { " for \($0)" } ?? "").")
      return
    }
    let rows = standings.map { standing in
      let challenge = standing.challenge
      return [challenge.id, challenge.system, challenge.note, standing.result ?? "", challenge.title]
    }
    for line in TextTable(rows).lines { printLine(line) }
  }
}
