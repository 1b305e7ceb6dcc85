import Engine
import Lessons
import Platform
import Sessions

/// What it takes to go on with a run as the learner left it, besides its moves. A replay needs none of it.
///
/// It's recorded whenever it changes, since we may be killed at any time. Each field is optional, so the
/// usual run has no note at all.
struct ResumeNote: Codable, Equatable, Sendable {
  /// `DetourMoments`, without the scenario, which the recording has already.
  private struct Moments: Codable, Equatable, Sendable {
    let shownMoves: [String]
    let shownEnd: String
    let earlyEnd: String
    /// How many of the last moves have become part of the run's script, if it's the early one.
    let scriptedCount: Int
    let isOwn: Bool
  }

  /// Each note repeats the last, so only the latest actions are kept together.
  private static let maxActions = 32

  fileprivate struct Experiment: Codable, Equatable, Sendable {
    let title: String
    let moves: [Int]
    var replacedRun: Bool
  }

  /// Where free play or an open puzzle is, if that's in the past. Undoing a wait only moves the playhead.
  fileprivate var playhead: String?
  /// The indices of the commands that one undo takes back together. All indices are in a `MoveIndex`.
  fileprivate var batches: [Range<Int>]?
  /// The indices of the commands that stopped the traffic to make way for a request.
  fileprivate var trafficStops: [Int]?
  /// The indices of the commands that changed the network's settings.
  fileprivate var networkChoices: [Int]?
  fileprivate var experiment: Experiment?
  private var moments: Moments?

  init() {}

  init(of play: PlayScreen) {
    let session = play.session
    let controller: RunController = play.controller
    let isOpen: Bool =
      play.lesson == nil || controller.undecidedPuzzle != nil && play.lesson?.taskState == .open
    if isOpen, !session.isAtLatest { playhead = session.runUpToPlayhead(named: session.name).end.text }
    let index: MoveIndex = MoveIndex([session.run] + AsideRuns(of: controller).runs)
    let ranges: [Range<Int>] = controller.batches.ranges(in: index, limit: Self.maxActions)
    if !ranges.isEmpty { batches = ranges }
    let stops: [Int] = index.indices(of: controller.trafficStops.stops.suffix(Self.maxActions))
    if !stops.isEmpty { trafficStops = stops }
    let choices: [Int] = index.indices(of: controller.networkChoices.moves.suffix(Self.maxActions))
    if !choices.isEmpty { networkChoices = choices }
    if let latest = controller.experiment, case let moves = index.indices(of: latest.commands), !moves.isEmpty
    {
      experiment = Experiment(title: latest.title, moves: moves, replacedRun: latest.replacedRun)
    }
    guard let both = play.controller.source.moments else { return }
    let (shown, early) = (both.shown, both.early)
    let isShown = session.scenario == shown.scenario
    guard isShown || session.scenario == early.scenario else { return }
    moments = Moments(
      shownMoves: shown.commands.map(session.commandText.line),
      shownEnd: shown.end.text, earlyEnd: early.end.text,
      scriptedCount: isShown ? 0 : shown.commands.count - early.commands.count, isOwn: both.isOwn)
  }

  /// Reads a recording's note. One that makes no sense counts as empty.
  init(json: String?) { self = Self.decoded(from: json) ?? Self() }

  var playheadTime: Instant? { playhead.flatMap { try? Position(parsing: $0) }?.instant }

  /// What still holds for someone who takes over part way: which of the moves so far go together.
  var forTakeover: ResumeNote {
    var note: ResumeNote = self
    note.playhead = nil
    note.moments = nil
    note.experiment?.replacedRun = false
    return note
  }

  fileprivate func detourMoments(in session: Session) -> DetourMoments? {
    guard let moments, let end = try? Position(parsing: moments.shownEnd),
      let early = try? Position(parsing: moments.earlyEnd)
    else { return nil }
    let moves: [Timed<Command>] = moments.shownMoves.compactMap(session.commandText.move)
    guard moves.count == moments.shownMoves.count else { return nil }
    var scenario = session.scenario
    for move in moves.suffix(max(0, moments.scriptedCount)) {
      guard let index = scenario.script.lastIndex(of: move) else { return nil }
      scenario.script.remove(at: index)
    }
    let shown = Run(name: session.name, scenario: scenario, branches: Branches(commands: moves, end: end))
    return DetourMoments(shown: shown, rewoundTo: early.instant, isOwn: moments.isOwn)
  }
}

extension RunController {
  /// Restores what a note says to a run that has just been replayed to its end.
  mutating func restore(_ note: ResumeNote, _ aside: AsideRuns) {
    if let position = note.playhead.flatMap({ try? Position(parsing: $0) }),
      position.precedes(session.branches.end)
    {
      session.seek(to: position)
    }
    let index: MoveIndex = MoveIndex([session.run] + aside.runs)
    batches = MoveBatches(at: note.batches ?? [], in: index)
    trafficStops = TrafficStops(stops: index.moves(at: note.trafficStops ?? []))
    networkChoices = NetworkChoices(moves: index.moves(at: note.networkChoices ?? []))
    experiment = note.experiment.map {
      ExperimentRun(
        resuming: $0.title, index.moves(at: $0.moves), in: session.scenario, replacedRun: $0.replacedRun)
    }
    source.moments = note.detourMoments(in: session)
  }
}

/// Numbers every move that undo and redo can come to, starting with those of the current branch.
struct MoveIndex {
  let entries: [(index: Int, move: Timed<Command>)]

  init(_ runs: [Run]) { entries = runs.flatMap(\.branches.everyMove) }

  func indices(of moves: [Timed<Command>]) -> [Int] {
    moves.compactMap { move in entries.firstIndex { $0.move == move } }
  }
  func moves(at indices: [Int]) -> [Timed<Command>] { indices.compactMap { entries[ifPresent: $0]?.move } }
}

extension CommandText {
  func line(of move: Timed<Command>) -> String { RecordingText.line(.command(move), in: self) }

  func move(in line: String) -> Timed<Command>? {
    guard var reader = try? TokenReader(line, isStored: true), let position = try? reader.position(),
      let command = try? parseOne(&reader)
    else { return nil }
    return Timed(position, command)
  }
}

extension Decodable {
  static func decoded(from json: String?) -> Self? {
    json.flatMap { try? JSONDecoder().decode(Self.self, from: Data($0.utf8)) }
  }
}
