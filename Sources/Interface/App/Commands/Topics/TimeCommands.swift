import Conditions
import Engine
import Figures
import Lessons
import Panels
import Sessions

extension CommandTopic {
  /// Playing, stepping, seeking and undoing.
  static let time = CommandTopic([
    PlayPauseCommand.self, PauseCommand.self, StepCommand.self, MarkerCommand.self,
    SpeedCommand.self, SeekCommand.self, ResetCommand.self, UndoCommand.self, UndoMoveCommand.self,
    RedoCommand.self,
  ])
}

/// Starts playing.
struct PlayPauseCommand: SimpleCommand {
  static let name = "play"
  static let bindings = [
    RunBinding("space", "run or pause", example: "play") { play in
      if play.controller.isPlaying { return PauseCommand() }
      if play.isOnStillPage { return TurnPageCommand(step: 1) }
      return PlayPauseCommand()
    }
  ]
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.startPlaying()
  }
}

/// Stops playing.
struct PauseCommand: SimpleCommand {
  static let name = "pause"
  static let bindings = [
    RunBinding.keyless("stop playing", PauseCommand()).refused {
      $0.controller.isPlaying ? nil : .other("has nothing to stop")
    }
  ]
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    // On a screen, the title says so.
    play.pause(with: .message(play.hasScreen ? "" : "Paused."))
  }
}

/// Moves to the next or previous event.
struct StepCommand: NamedCommand {
  static let name = "step"
  static let bindings = [
    RunBinding(".", "step to the next event", StepCommand(isForward: true)),
    RunBinding(",", "step back", StepCommand(isForward: false)),
  ]

  let isForward: Bool
  var arguments: String { isForward ? "" : "back" }
  var traits: CommandTraits { [.worksWhileComparing, .onlyLooks] }
  var viewCommandName: ViewCommandName? { isForward ? .step : .stepBack }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(isForward: !reader.take(word: "back"))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.controller.step(isForward: isForward)
  }
}

/// Jumps to the next or previous marker on the timeline.
struct MarkerCommand: NamedCommand {
  static let name = "mark"
  static let bindings = [
    RunBinding("]", "next marker (fault, epoch, problem)", MarkerCommand(isNext: true)),
    RunBinding("[", "previous marker", MarkerCommand(isNext: false)),
  ].map { $0.adding(.hiddenInNodeView) }

  let isNext: Bool
  var arguments: String { isNext ? "next" : "previous" }
  var traits: CommandTraits { .worksWhileComparing }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(isNext: try reader.choice(of: ["next", "previous"]) == "next")
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let noMarkerMessage: StatusText = isNext ? "No later markers." : "No earlier markers."
    if let comparison = play.controller.mode.comparison {
      guard let time = comparison.runs.markerTimes.nearest(to: comparison.runs.now, isNext: isNext) else {
        return .message((isNext ? comparison.unreachableMarkerMessage : nil) ?? noMarkerMessage)
      }
      return play.seek(to: .time(time - .zero))
    }
    guard play.controller.audience == .everyone else {
      return .message("Markers are hidden in a node's view. \(press: .leaveNodeView) to see everything.")
    }
    guard jump(in: &play) else { return .message(noMarkerMessage) }
    return play.controller.captionOutcome ?? .describeCurrentEvent
  }

  /// Pauses at the timeline's next or previous marker. Returns false if there's none.
  private func jump(in play: inout PlayScreen) -> Bool {
    play.pause()
    if isNext { play.awaitScenario { $0.controller.marker(isNext: true) != nil } }
    guard let time = play.controller.marker(isNext: isNext) else { return false }
    play.controller.jump(to: time)
    return true
  }
}

/// Sets the playback speed.
struct SpeedCommand: NamedCommand {
  static let name = "speed"
  static let bindings = [
    RunBinding("+ =", "faster", example: "speed 1/4") { SpeedCommand(steppingUp: true, from: $0.controller) },
    RunBinding("-", "slower", example: "speed 1/4") { SpeedCommand(steppingUp: false, from: $0.controller) },
    RunBinding.prompt("speed ", "play at a constant speed, or auto", example: "speed 1/4"),
  ]

  /// Nil for the automatic speed.
  let speed: Speed?
  var arguments: String { speed?.text ?? Speed.automaticText }
  var traits: CommandTraits { [.worksWhileComparing, .needsScreen] }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(speed: try Speed.parse(&reader))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard !play.controller.isBoundToRealTime else {
      return .invalid("Your program is running in real time, so it can only play at x1.")
    }
    play.controller.speed.chosenSpeed = speed
    guard let speed else { return .message("Automatic speed: playback slows down for whatever matters.") }
    let time = abbreviated(speed.realTimePerSecond)
    let pace =
      speed.rate > 1 ? ", or as close as this computer can get" : ": one simulated second takes \(time)"
    return .message("Speed x\(speed.text)\(pace).", hint: "To undo, type :speed auto.")
  }
}

extension SpeedCommand {
  /// Chooses the next speed up or down. The automatic speed takes the place of those that it ranges over, so
  /// each key undoes the other.
  fileprivate init(steppingUp isUp: Bool, from controller: RunController) {
    let world = controller.session.world
    let steadyRate = Tempo.steadyRate(of: world, length: controller.plan.length)
    let idleRate = Tempo(of: world, length: controller.plan.length).idleRate
    let isPaced = controller.audience == .everyone && !controller.mode.isComparing
    let automaticRate = isPaced ? idleRate : Speed(atLeast: steadyRate).rate
    let speeds: [Speed?] =
      Speed.all.filter { $0.rate < automaticRate && $0.rate <= steadyRate } + [nil]
      + Speed.all.filter { $0.rate > automaticRate }
    func rate(of speed: Speed?) -> Double { speed?.rate ?? automaticRate }
    let current = controller.speed.chosenSpeed
    let next =
      isUp
      ? speeds.firstIndex { rate(of: $0) > rate(of: current) }
      : speeds.lastIndex { rate(of: $0) < rate(of: current) }
    self.init(speed: next.map({ speeds[$0] }) ?? current)
  }
}

/// Where to move the playhead.
package enum SeekTarget: Equatable, Sendable {
  case start, end
  /// A time since the start of the run.
  case time(Duration)
  case forward(Duration), back(Duration)

  func time(now: Instant, end: Instant) -> Instant {
    switch self {
    case .start: .zero
    case .end: end
    case .time(let time): .zero + time
    case .forward(let span): now + span
    case .back(let span): max(.zero, now - span)
    }
  }
}

/// Moves the playhead to a time.
struct SeekCommand: NamedCommand {
  static let name = "seek"
  static let bindings = [
    RunBinding.keyless("jump to the start", SeekCommand(target: .start)),
    RunBinding.keyless("jump to the latest moment", SeekCommand(target: .end)),
    RunBinding.prompt("seek ", "jump to a time in the run", example: "seek 4s"),
  ]

  let target: SeekTarget
  var traits: CommandTraits { [.worksWhileComparing, .onlyLooks] }

  var arguments: String {
    switch target {
    case .start: "start"
    case .end: "end"
    case .time(let time): time.text
    case .forward(let span): "+\(span.text)"
    case .back(let span): "-\(span.text)"
    }
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    if reader.take(word: "start") { return Self(target: .start) }
    if reader.take(word: "end") { return Self(target: .end) }
    reader.offer(words: ["+1s", "-1s"])
    reader.joinUnit()
    guard let token = reader.peek, let sign = token.text.first, sign == "+" || sign == "-" else {
      return Self(target: .time(try reader.time("a time such as 4s, +1s, -1s, start or end")))
    }
    _ = reader.take()
    var magnitudeReader = try TokenReader(String(token.text.dropFirst()), column: token.column + 1)
    let span = try magnitudeReader.time("a time such as 1s")
    return Self(target: sign == "+" ? .forward(span) : .back(span))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.seek(to: target)
  }
}

/// Jumps to the event that a panel points to, and pauses there.
struct JumpCommand: UserCommand {
  /// The event's index in the trace that's on screen.
  let index: Int
  var traits: CommandTraits { .onlyLooks }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.controller.jump(toRecord: play.controller.visibleRun.indexInWholeTrace(index))
    return .message(StatusText(play.playhead.lastEvent), hint: StatusHint.playFromHere)
  }
}

/// Restarts the step or the lesson.
struct ResetCommand: NamedCommand {
  enum Scope: String, CaseIterable { case step, lesson }

  static let name = "reset"
  static let bindings = [
    RunBinding("0", "start over", ResetCommand(scope: .step)),
    RunBinding.keyless("start the whole lesson over", ResetCommand(scope: .lesson))
      .refused { $0.lesson == nil ? .needsLesson : nil },
  ]

  let scope: Scope
  /// Whether the learner has agreed to something that can't be undone.
  var isConfirmed = false
  var arguments: String { scope.rawValue + (isConfirmed ? " yes" : "") }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    let scope = try reader.choice(of: Scope.self)
    return Self(scope: scope, isConfirmed: !reader.isAtEnd && reader.take(word: "yes"))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.pause()
    switch scope {
    case .lesson where play.lesson != nil && !isConfirmed:
      return .message("You can't undo this. To confirm, type :\(text) yes")
    case .lesson where play.lesson != nil:
      play.turnPage(.restartLesson)
      return .message("Started the lesson over.")
    case .step where play.lesson?.isReplayPage == true && play.lesson?.taskState == .done:
      return play.controller.startLessonReplay()
    case .step, .lesson: return startOver(&play)
    }
  }

  /// Starts the lesson's step, the scenario or free play over. The learner's settings stay.
  private func startOver(_ play: inout PlayScreen) -> CommandOutcome {
    guard let scenario = play.controller.scenarioFile else {
      defer { play.returnToSettings() }
      return play.isShowingSolution ? play.leaveSolution() : play.controller.restart()
    }
    _ = play.controller.restart()
    play.goToOpening(of: scenario, waitsForEnd: !play.abilities.playsInRealTime)
    return scenario.restartOutcome(in: play.session)
  }
}

/// Undoes the last action in the run or, after a loss, goes back to where the goal can still be reached.
struct UndoCommand: SimpleCommand {
  static let name = "undo"
  // If the focused panel has something to undo, the key goes to the panel.
  static let bindings = [
    RunBinding("z", "undo", example: "undo") { play in
      guard isHandledByPanel(in: play) else { return UndoCommand() }
      return PanelEventCommand(event: .undo, panel: play.workspace.focus)
    }
    .refused { play in
      play.controller.canUndo || isHandledByPanel(in: play) ? nil : .nothingToUndo
    }
  ]

  private static func isHandledByPanel(in play: PlayScreen) -> Bool {
    play.workspace.focus == .history && play.workspace.preview(.undo, to: .history, in: play.context) != nil
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.undo(recovering: true)
  }
}

/// Takes back exactly one move, even after a loss, for a learner who has a plan of their own.
struct UndoMoveCommand: SimpleCommand {
  static let name = "undo-move"
  static let bindings = [
    RunBinding.keyless("after a loss, undo just one move", UndoMoveCommand()).suggested()
      .refused { play in
        guard case .lost = play.lesson?.puzzle?.verdict(in: play.session) else {
          return .other("is for an attempt that's over: \(press: .undo) to undo")
        }
        return play.session.movesSoFar.isEmpty ? .nothingToUndo : nil
      }
  ]

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.undo(recovering: false)
  }
}

/// Redoes the last action that was undone.
struct RedoCommand: SimpleCommand {
  static let name = "redo"
  static let bindings = [
    RunBinding.keyless("redo", RedoCommand()).suggested()
      .refused { $0.session.branches.canRedo ? nil : .nothingToRedo }
  ]

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.controller.redo()
  }
}

extension PlayScreen {
  /// - Parameter recovers: Whether a lost attempt goes as far back as it takes to be winnable again.
  fileprivate mutating func undo(recovering recovers: Bool) -> CommandOutcome? {
    defer { returnToSettings() }
    return isShowingSolution ? leaveSolution() : accept(controller.undo(recovering: recovers))
  }

  /// A win takes the arrows away from a puzzle's settings, so taking the win back has to return them.
  fileprivate mutating func returnToSettings() {
    if workspace.focus == .lesson, restingFocus == .settings { workspace.focus = .settings }
  }

  mutating func seek(to target: SeekTarget) -> CommandOutcome? {
    if !controller.mode.isComparing, let end = activePreload?.end {
      awaitScenario(beyond: target.time(now: session.now, end: end))
    }
    let outcome = controller.seek(to: target)
    guard case .seekFinished = outcome, !controller.isPlaying else { return outcome }
    controller.findCaptions(upTo: session.now)
    return controller.captionOutcome ?? outcome
  }
}
