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

  /// Where an open puzzle is waiting, if that's in the past. Undoing a wait only moves the playhead.
  fileprivate var playhead: String?
  /// The indices of the commands that one undo takes back together.
  fileprivate var batches: [Range<Int>]?
  /// The indices of the commands that stopped the traffic to make way for a request.
  fileprivate var trafficStops: [Int]?
  /// The indices of the commands that changed the network's settings.
  fileprivate var networkChoices: [Int]?
  private var moments: Moments?

  init() {}

  init(of play: PlayScreen) {
    let session = play.session
    if play.controller.undecidedPuzzle != nil, play.lesson?.taskState == .open, !session.isAtLatest {
      playhead = session.runUpToPlayhead(named: session.name).end.text
    }
    var ranges = play.controller.batches.ranges(in: session)
    if let steps = play.controller.experiment?.commands, steps.count > 1 {
      ranges += session.branches.commands.ranges(of: steps)
    }
    if !ranges.isEmpty { batches = ranges.suffix(Self.maxActions) }
    let stops = play.controller.trafficStops.indices(in: session)
    if !stops.isEmpty { trafficStops = stops.suffix(Self.maxActions) }
    let choices = play.controller.networkChoices.indices(in: session)
    if !choices.isEmpty { networkChoices = choices.suffix(Self.maxActions) }
    guard let both = play.controller.source.moments else { return }
    let (shown, early) = (both.shown, both.early)
    let isShown = session.scenario == shown.scenario
    guard isShown || session.scenario == early.scenario else { return }
    moments = Moments(
      shownMoves: shown.commands.map { "\($0.position.text) \(session.commandText.print($0.content))" },
      shownEnd: shown.end.text, earlyEnd: early.end.text,
      scriptedCount: isShown ? 0 : shown.commands.count - early.commands.count, isOwn: both.isOwn)
  }

  /// Reads the note about a recording's last run. One that makes no sense counts as empty.
  init(in recording: Recording) {
    self =
      recording.resumeNote.flatMap { try? JSONDecoder().decode(Self.self, from: Data($0.utf8)) } ?? Self()
  }

  var line: String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let json = (try? encoder.encode(self)) ?? Data()
    return RecordingText.resumePrefix + String(decoding: json, as: UTF8.self)
  }

  fileprivate func detourMoments(in session: Session) -> DetourMoments? {
    guard let moments, let end = Self.position(moments.shownEnd), let early = Self.position(moments.earlyEnd)
    else { return nil }
    var moves: [Timed<Command>] = []
    for line in moments.shownMoves {
      guard var reader = try? TokenReader(line, isStored: true), let position = try? reader.position(),
        let command = try? session.commandText.parseOne(&reader)
      else { return nil }
      moves.append(Timed(position, command))
    }
    var scenario = session.scenario
    for move in moves.suffix(max(0, moments.scriptedCount)) {
      guard let index = scenario.script.lastIndex(of: move) else { return nil }
      scenario.script.remove(at: index)
    }
    let shown = Run(name: session.name, scenario: scenario, branches: Branches(commands: moves, end: end))
    return DetourMoments(shown: shown, rewoundTo: early.instant, isOwn: moments.isOwn)
  }

  fileprivate static func position(_ text: String) -> Position? {
    guard var reader = try? TokenReader(text) else { return nil }
    return try? reader.position()
  }
}

extension RunController {
  /// Restores what a note says to a run that has just been replayed to its end.
  mutating func restore(_ note: ResumeNote) {
    if let position = note.playhead.flatMap(ResumeNote.position), position.precedes(session.branches.end) {
      session.seek(to: position)
    }
    batches = MoveBatches(at: note.batches ?? [], in: session)
    trafficStops = TrafficStops(at: note.trafficStops ?? [], in: session)
    networkChoices = NetworkChoices(at: note.networkChoices ?? [], in: session)
    source.moments = note.detourMoments(in: session)
  }
}
