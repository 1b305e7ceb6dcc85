import Engine
import Lessons
import Sessions

/// The run that free play has left to try something else, and what it takes to undo going to and fro.
struct MainLine: Equatable, Sendable {
  /// A run, and where its playhead was.
  struct Place: Equatable, Sendable {
    let run: Run
    let position: Position
  }

  /// A change of run that undo takes back, once any later moves have been undone.
  struct Switch: Equatable, Sendable {
    let origin: Place
    let result: Run
    let restartCount: Int
    /// The script's moves that it took out.
    let skipped: [Timed<Command>]
  }

  /// Where it was left, or nil if it never was.
  var place: Place?
  /// Whether that run is no longer the main line, and is kept only for the notes that were left there.
  var isFormer: Bool = false
  /// Whether it was left while presenting, or by cutting off its notes. If so, it stays the recording's main
  /// line, however the sitting ends.
  var isWhatIf: Bool = false
  var switches: [Switch] = []
  /// How many times starting over has replaced the run, which undo has to take back first.
  var restartCount: Int = 0
  /// Whether the run has been presented, so that even a move at its end is a detour.
  var isPresented: Bool = false
  /// Whether it's in the player, because this run began with a takeover.
  var isInPlayer: Bool = false
  /// Whether the player has notes to go on with, and nobody has written any here.
  var hasTalkInPlayer: Bool = false

  /// Makes the current run the main line, since that's the one that someone is writing on.
  mutating func moveHere(canReturn: Bool) {
    if !canReturn { place = nil }
    isFormer = canReturn
    isWhatIf = false
    isPresented = false
    hasTalkInPlayer = false
  }

  /// Returns the scenario for starting a run over, with any faults that were skipped in it.
  func restoringSkippedFaults(of current: Scenario, in fresh: Scenario) -> Scenario {
    var scenario = fresh
    let skipped = switches.last { $0.result.scenario == current }?.skipped ?? []
    if !skipped.isEmpty { scenario.script = sortedByPosition(fresh.script + skipped) }
    return scenario
  }
}

extension MainLine.Place {
  init(_ session: Session) {
    self.init(run: session.run, position: Position(session.now, eventCount: session.world.eventsAtNow))
  }
}

extension RunController {
  /// The place to return to, unless the run is the main line.
  var placeOnMainLine: MainLine.Place? {
    mainLine.place.flatMap { lesson == nil && !$0.run.hasMoves(of: session.run) ? $0 : nil }
  }

  /// Says how many notes are at that place and not in this run, if any are, and how to get to them.
  var notesAtPlaceOnMainLine: StatusText? {
    guard let place = placeOnMainLine else { return nil }
    let count: Int = noteCount(in: place.run, missingFrom: session.run)
    guard count > 0 else { return nil }
    let subject: String = "\(counted(count, "note")) \(inflected("is", plural: "are", for: count))"
    return "\(subject) in the take that you left. \(press: .mainLine) to go back."
  }

  /// Whether this branch has no more notes or captions to present, and the main line does.
  var isNextNoteOnMainLine: Bool {
    guard let place = placeOnMainLine, !mainLine.isFormer, !cues.contains(where: { $0.time > session.now })
    else { return false }
    let time = place.position.instant
    if notebook.cues(in: place.run).contains(where: { $0.time > time }) { return true }
    // Finding a scenario's captions would take simulating the main line.
    let hasCaptions = scenarioFile?.file.captions.isEmpty == false
    return hasCaptions && time < (scenarioFile?.end ?? .zero)
  }

  /// Remembers where the main line was left, if a command has just done that.
  mutating func noteDeparture(from origin: MainLine.Place) {
    let (old, new) = (origin.run, session.run)
    guard lesson == nil, !new.hasMoves(of: old) else { return }
    let startsWhatIf: Bool = mainLine.isPresented || noteCount(in: old, missingFrom: new) > 0
    let earlier: Run? = mainLine.isFormer ? nil : mainLine.place?.run
    if let earlier, !earlier.hasMoves(of: old) {
      // The main line was left before. That place gives way only to a talk, and only if it isn't one.
      guard startsWhatIf, !mainLine.isWhatIf, noteCount(in: earlier, missingFrom: old) == 0 else { return }
    }
    let carriesOn =
      !origin.position.precedes(old.end) && new.scenario == old.scenario
      && new.commands.starts(with: old.commands)
    let staysOnMainLine: Bool = carriesOn && !mainLine.isPresented && scenarioFile == nil
    if staysOnMainLine, mainLine.isFormer { return }
    // A takeover has the talk only up to the playhead.
    let whole: Run = earlier.flatMap { mainLine.isWhatIf && $0.includes(old) ? $0 : nil } ?? old
    mainLine.place = staysOnMainLine ? nil : MainLine.Place(run: whole, position: origin.position)
    mainLine.isWhatIf = startsWhatIf && !staysOnMainLine
    mainLine.isFormer = false
  }

  private func noteCount(in run: Run, missingFrom other: Run) -> Int {
    // Placing a note hashes its past, and one from before the runs differ is in both or in neither.
    let change: Instant? =
      run.scenario == other.scenario ? run.commands.firstDifference(from: other.commands) : .zero
    guard let change else { return 0 }
    return notebook.notes.count { $0.time >= change && $0.time(in: run) != nil && $0.time(in: other) == nil }
  }

  mutating func returnToMainLine() -> CommandOutcome {
    guard let place = placeOnMainLine else { return .ignored }
    let origin: MainLine.Place = MainLine.Place(session)
    switchRun(to: place.run, at: place.position, skipping: [])
    if mainLine.isFormer {
      // Each of the two takes has notes of its own, so the key goes to and fro.
      mainLine.place = origin
      if let rest = notesAtPlaceOnMainLine { return .message("This is the main line again. \(rest)") }
      mainLine.place = place
      mainLine.isFormer = false
    }
    return .message("Back on the main line, where you left it.", hint: "\(press: .undo) to undo.")
  }

  /// Takes the faults that are still to come out of the script.
  mutating func skipComingFaults() -> CommandOutcome {
    let faults = ComingFaults(in: session)
    var run = session.run
    guard let subject = faults.subject else { return .ignored }
    let earlier = mainLine.switches.last { $0.result.scenario == run.scenario }?.skipped ?? []
    run.scenario.script.removeAll(where: faults.moves.contains)
    switchRun(to: run, at: MainLine.Place(session).position, skipping: earlier + faults.moves)
    continueAttempt()
    let hint: StatusText = "\(press: .play) to play, or \(key: .mainLine) for the main line."
    return .message("Skipping \(subject).", hint: hint)
  }

  /// Undoes the last switch, if nothing has been done since. Returns nil otherwise.
  mutating func undoSwitch() -> CommandOutcome? {
    guard canUndoSwitch, let last = mainLine.switches.popLast() else { return nil }
    if mainLine.isFormer, last.skipped.isEmpty { mainLine.place = MainLine.Place(session) }
    open(last.origin.run, at: last.origin.position)
    return .message(
      last.skipped.isEmpty ? "Back where you were, off the main line." : "The script's faults are back.")
  }

  var canUndoSwitch: Bool {
    mainLine.switches.last.map {
      $0.restartCount == mainLine.restartCount && $0.result.hasMoves(of: session.run)
    }
      ?? false
  }

  private mutating func switchRun(to run: Run, at position: Position, skipping skipped: [Timed<Command>]) {
    let origin: MainLine.Place = MainLine.Place(session)
    open(run, at: position)
    mainLine.switches.append(
      MainLine.Switch(
        origin: origin, result: session.run, restartCount: mainLine.restartCount, skipped: skipped))
  }

  private mutating func open(_ run: Run, at position: Position) {
    settleAttempt()
    playback.pause()
    isKeptByLearner = true
    session.restore(run)
    session.seek(to: position)
    didOpenRun()
    findCaptions(upTo: session.end)
  }
}
