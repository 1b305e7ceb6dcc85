import Engine

/// One run of a recording: how it starts, the commands that were given, and how far it was played.
package struct Run: Equatable, Sendable {
  package var name: String
  package var scenario: Scenario
  package private(set) var branches: Branches
  /// The digest of the world at `end`; nil if the run was not ended there, or went on later.
  package var digest: RunDigest?
  package var commands: [Timed<Command>] { branches.commands }
  package var end: Position { branches.end }
  package init(name: String, scenario: Scenario, branches: Branches = Branches(), digest: RunDigest? = nil) {
    self.name = name
    self.scenario = scenario
    self.branches = branches
    self.digest = digest
  }

  /// Adds a command, like `Branches.submit`. The digest becomes nil, because the run goes on after it.
  package mutating func submit(_ command: Command, at position: Position) {
    branches.submit(command, at: position)
    digest = nil
  }
  /// Records that the run was played up to this position.
  package mutating func reach(_ position: Position) {
    let before = end
    branches.reach(position)
    if end != before { digest = nil }
  }
  /// Undoes the last action, like `Branches.undo`.
  package mutating func undo() -> Position? {
    let place = branches.undo()
    if place != nil { digest = nil }
    return place
  }
  package mutating func redo() -> Position? {
    let place = branches.redo()
    if place != nil { digest = nil }
    return place
  }

  /// Returns the run up to a position, as a bookmark keeps it: without later commands and without undo.
  package func kept(until position: Position? = nil, as name: String) -> Run {
    guard let position, position.isPast(of: end) else {
      return Run(
        name: name, scenario: scenario, branches: Branches(commands: commands, end: end), digest: digest)
    }
    let before = commands.prefix { !position.isPast(of: $0.position) }
    return Run(
      name: name, scenario: scenario, branches: Branches(commands: Array(before), end: position))
  }
}

/// The step of a lesson in which a recording was made.
package struct LessonStep: Equatable, Sendable {
  package var lesson: String
  package var step: String
  /// What the lesson looked like at the time; nil in recordings that are older than fingerprints.
  package var fingerprint: Fingerprint?

  package init(lesson: String, step: String, fingerprint: Fingerprint? = nil) {
    self.lesson = lesson
    self.step = step
    self.fingerprint = fingerprint
  }

  /// Hashes of the parts of a lesson that a recorded step depends on. They reveal later edits.
  package struct Fingerprint: Equatable, Sendable {
    /// The lesson's scenario.
    package var scenario: UInt64
    /// How each run is set up, in this step and the ones before it.
    package var runs: UInt64
    /// The step's source text.
    package var text: UInt64

    package init(scenario: UInt64, runs: UInt64, text: UInt64) {
      self.scenario = scenario
      self.runs = runs
      self.text = text
    }
  }
}

/// The runs that were played and bookmarked. Only commands are kept, because a replay gives the events.
package struct Recording: Equatable, Sendable {
  package var lesson: LessonStep?
  /// The runs in the order in which they were begun. The last one is the present run.
  package var runs: [Run] = []
  /// The bookmarked runs, oldest first. Each name occurs once.
  package var bookmarks: [Run] = []
  /// What the learner has said of the run since the lesson's step began.
  package var claims: [Claim] = []
  /// The node whose knowledge limits the view (the fog), and whether there was any fog since the step began.
  package var fog: String?
  package var wasFogged = false
  package init() {}

  /// Returns the bookmark with this name, or else the last run with it.
  package func run(named name: String) -> Run? {
    bookmarks.last { $0.name == name } ?? runs.last { $0.name == name }
  }
}

/// A line that the program appends to a recording as soon as something happens.
package enum RecordingLine: Equatable, Sendable {
  /// The first line of every recording.
  case header
  case lesson(LessonStep)
  case run(String, from: String?)
  case command(Timed<Command>)
  /// A command at the start of the run, before anything was played. It is part of the scenario.
  case head(Command)
  case undo, redo
  case bookmark(String, at: Position?)
  case claim(Claim)
  case fog(String?)
  case reached(Position)
  case end(Position, digest: RunDigest)
}
