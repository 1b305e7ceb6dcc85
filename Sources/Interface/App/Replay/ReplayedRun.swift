import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// A recorded run, with its lesson's picture if it has one.
struct ReplayedRun: ReplayedAttempt {
  /// With more responses than this, only those to the learner's own requests are narrated.
  private static let maxResponseCount = 16
  /// Showing a single move replays the run, which is too slow after this many events.
  private static let maxEventsBetweenMoves = 20_000

  @Boxed private(set) var play: PlayScreen
  private(set) var narration: [NarrationLine] = []
  /// What the viewer should know, such as that the recording was cut short.
  let remark: String?
  let testFailure: Notice?
  let verdict: CheckedVerdict?
  /// The run at its end, which can be between two events of one instant.
  @Boxed private(set) var finished: Session
  private let lessonStep: StepReference?

  init(_ run: Run, at step: StepReference?, of attempt: RecordedAttempt, in recording: LoadedRecording)
    throws(ReplayError)
  {
    let (session, mismatch) = Session.replaying(run)
    if Cancellation.isRequested { throw .canceled }
    if let mismatch, mismatch.preventsPlaying {
      throw .mismatch(mismatch, release: recording.contents.release)
    }
    let installed = step.flatMap { try? recording.library.lesson($0.lesson) }
    verdict = try CheckedVerdict(of: attempt) {
      // Free play has no goal to win or lose.
      guard let step else { return [] }
      return installed?.possibleResults(of: session, at: step) ?? [.won, .lost]
    }
    var position = Recording()
    position.lesson = step
    let lesson = step.flatMap { step in
      installed.flatMap { LessonEdit(since: step, in: $0)?.preservesRun == false ? nil : $0 }
    }
    let fitsLesson = lesson?.scenario.system == run.scenario.system
    var play = PlayScreen(resuming: position, session, fitsLesson ? lesson.map { LessonRun($0) } : nil)
    // The verdict is already known, so nothing has to watch the goal.
    play.controller.session = session
    play.controller.isReplay = true
    play.overlay = nil
    play.clearOutcome()
    play.workspace.focus = .diagram
    play.workspace.detail = nil
    let failure = recording.contents.testFailure
    testFailure = failure
    remark =
      mismatch.map { "\($0.summary)." }
      ?? (session.world.hasPrograms ? nil : play.playhead.stopReason)
      ?? (failure == nil ? recording.contents.notes.last.map { "Note: \($0)" } : nil)
    lessonStep = step
    self.play = play
    finished = session
    narration = narrate(attempt, isOwn: recording.isOwn)
    seek(to: play.lesson?.page.activity?.start ?? .zero)
  }

  /// Whether the run is from a lesson that's missing, or that it no longer fits.
  var hasLostLesson: Bool { lessonStep != nil && play.lesson == nil }
  /// Whether the viewer asked to see only what one node knows, which rules out the narration and markers.
  var isInNodeView: Bool { play.controller.audience != .everyone }
  var now: Instant { play.session.now }
  var end: Instant { finished.now }
  /// Why the test failed, and what went wrong with the learner's program.
  var notices: [Notice] { [testFailure].compactMap(\.self) + finished.world.programProblems }

  /// The settings that the run could be repeated with. Programs would have to be running.
  var settings: [(name: String, moves: [Move])] {
    guard !play.world.hasPrograms else { return [] }
    var start = finished
    start.seek(to: .zero)
    let moves = LegalMoves(in: start)
    return start.world.parameters.map {
      ("\($0.label): \(start.world.labels.text(ofSetting: $0.value))", moves.moves(on: $0))
    }.filter { !$0.1.isEmpty }
  }

  /// Returns a recording that ends at the playhead. Someone else's run leaves its lesson behind.
  ///
  /// - Parameter keepsOpeningMoves: Whether moves stay made even if the clock hasn't left the start.
  func recordingSoFar(in recording: LoadedRecording, keepsOpeningMoves: Bool) -> Recording {
    var part = Recording()
    var session = play.session
    // A puzzle allows no moves while it's being set up.
    let start = play.lesson?.page.activity?.start ?? .zero
    if now < start || now == start && !keepsOpeningMoves {
      // A first move that changed the number of nodes is part of the recorded scenario.
      session = play.lesson?.puzzle?.makeSession() ?? Session(finished.scenario)
      if session.now < start { session.advance(by: start - session.now) }
    }
    part.runs = [session.runUpToPlayhead(named: play.session.name)]
    guard recording.isOwn, play.lesson != nil else { return part }
    part.lesson = lessonStep
    // These are from the end of the sitting, so this run's own would be a later attempt.
    part.bookmarks = recording.contents.bookmarks.filter { $0.name != play.session.name }
    return part
  }

  // MARK: Playing

  var isBetweenMoves: Bool { play.session.branches.commands.count < finished.branches.commands.count }

  var narrationSoFar: ArraySlice<NarrationLine> {
    let lines = narration.prefix { $0.time <= now }
    guard isBetweenMoves else { return lines }
    let moves = lines.indices.filter { lines[$0].kind == .move }
    return lines.prefix(moves[ifPresent: play.session.branches.commands.count] ?? lines.count)
  }

  mutating func rewindInstant() {
    guard testFailure == nil, play.world.eventCount <= Self.maxEventsBetweenMoves else { return }
    stop(beforeMove: finished.branches.commands.count { $0.position.instant < now })
  }

  /// Goes to the end of the instant instead if the move with this index isn't in it.
  private mutating func stop(beforeMove index: Int) {
    let moves = finished.branches.commands
    guard let next = moves[ifPresent: index]?.position, next.instant == now else { return seek(to: now) }
    let branches = Branches(commands: Array(moves[..<index]), end: next)
    play.controller.session = Session(
      resuming: Run(name: finished.name, scenario: finished.scenario, branches: branches))
    play.refresh()
  }

  mutating func seek(to time: Instant) {
    if isBetweenMoves { play.controller.session = finished }
    if time >= end {
      play.controller.session = finished
    } else {
      play.controller.session.seek(to: max(.zero, time))
    }
    play.refresh()
  }

  mutating func step(isForward: Bool) {
    if isBetweenMoves {
      let index = play.session.branches.commands.count + (isForward ? 1 : -1)
      if isForward || finished.branches.commands[ifPresent: index]?.position.instant == now {
        stop(beforeMove: index)
      } else if now > .zero {
        seek(to: now - .microseconds(1))
      }
      return
    }
    _ = isForward ? play.controller.session.step() : play.controller.session.stepBack()
    if isForward, play.session.isAtLatest || play.session.nextTime == nil {
      play.controller.session = finished
    }
    play.refresh()
  }

  mutating func simulatedTime(for elapsed: Duration) -> Duration {
    let plan = Pacer.Plan(length: end - .zero, end: end, topics: play.lesson?.layout.fields ?? [])
    let session = play.session
    return play.controller.clock.simulatedTime(for: elapsed, in: session, plan: plan) ?? .zero
  }

  /// Lets `change` switch views, select, scroll or move the playhead, as it would in a live run.
  mutating func look<Result>(_ change: (inout PlayScreen) -> Result) -> Result {
    let (moves, time, eventCount) = (play.session.branches.commands, now, play.world.eventCount)
    let result = change(&play)
    assert(play.session.branches.commands == moves, "Looking can't change a recording.")
    // The session knows neither where the recording ends, nor the moves that are still being held back.
    let hasMoved = now != time || play.world.eventCount != eventCount
    if hasMoved, isBetweenMoves || now > end || play.world.eventCount > finished.world.eventCount {
      seek(to: now)
    }
    return result
  }

  func timeline(theme: Theme) -> TimelinePane {
    guard !isInNodeView else { return TimelinePane(markers: [], now: now, latest: end, theme: theme) }
    var pane = TimelinePane(finished, lesson: nil, theme: theme)
    pane.now = now
    if let testFailure { pane.markers.append(.init(testFailure.time, .violation, label: "test failed")) }
    return pane
  }

  func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool) {
    Viewfinder(size: canvas.size, theme: theme, framing: .stage)
      .drawStage(of: play, on: &canvas, in: rect, isMoving: isPlaying)
  }

  /// Draws the picture for someone who can look around in it, with its tabs, numbers and focus.
  func drawForLooking(
    on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool, cache: DiagramCache
  ) {
    var play = play
    play.workspace.replayArea = rect
    play.controller.isPlaying = isPlaying
    PlayView(play, theme: theme, cache: cache).draw(on: &canvas)
  }

  // MARK: Narration

  private func narrate(_ attempt: RecordedAttempt, isOwn: Bool) -> [NarrationLine] {
    let (world, activity) = (finished.world, play.lesson?.page.activity)
    var moves = finished.branches.commands[...]
    var unanswered: [Command] = []
    var lines: [NarrationLine] = []
    for index in 0..<world.traceCount where [.command, .outcome, .violation].contains(world.traceKind(index))
    {
      let record = world.traceView(index)
      func add(_ text: String, _ kind: NarrationLine.Kind) {
        lines.append(.init(time: record.time, kind: kind, text: text))
      }
      switch record.content {
      case .command(let command):
        let number = moves.prefix { $0.position.instant <= record.time }.firstIndex { $0.content == command }
        if let number { moves = moves[(number + 1)...] }
        if case .call = command {
          // A test sends hundreds of requests, which would bury its faults.
          guard number != nil, testFailure == nil else { continue }
          unanswered.append(command)
        }
        let words = command.narration(in: world, activity: activity)
        if let number {
          lines.append(.init(move: words, at: record.time, isOwn: isOwn && number >= attempt.inheritedCount))
        } else if record.time > .zero, !world.isRefused(record) {
          add("The script \(words).", .event)
        }
      case .outcome(let request, _, _, _):
        let own = record.node.flatMap { unanswered.firstIndex(of: .call($0, request)) }
        if let own { unanswered.remove(at: own) }
        guard own != nil || testFailure == nil && world.operationCount <= Self.maxResponseCount else {
          continue
        }
        if let text = record.responseSentence(label: { $0.requestLabel(in: world, activity: activity) }) {
          add(text, .event)
        }
      case .violation: add("\(record.text.capitalizedFirst).", .failure)
      default: break
      }
    }
    lines += notices.map { NarrationLine(time: min($0.time, end), kind: .failure, text: "\($0.title).") }
    if let verdict { lines.append(NarrationLine(time: end, kind: verdict.kind, text: verdict.text)) }
    return lines.sorted { $0.time < $1.time }
  }
}

extension Session {
  /// Replays a run as far as its recording goes, and compares the result with what was recorded.
  static func replaying(_ run: Run) -> (session: Session, mismatch: ReplayMismatch?) {
    let session = Session(resuming: run)
    let mismatch = ReplayMismatch(of: run, replayedAs: session.world)
    guard let cutoff = mismatch?.truncation?.time else { return (session, mismatch) }
    let recordedPart = run.copy(upTo: Position(max(.zero, cutoff - .microseconds(1))), named: run.name)
    return (Session(resuming: recordedPart), mismatch)
  }
}

extension Recording {
  var notes: [String] { claims.compactMap { if case .note(let text) = $0 { text } else { nil } } }
  /// The explanation that a failed test left in this recording, or nil if it has none.
  package var testFailure: Notice? { Notice(testFailureIn: notes) }
}
