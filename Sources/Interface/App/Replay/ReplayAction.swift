import Engine

/// What a key or a command does in the player.
package enum ReplayAction: Sendable {
  case setPlaying(Bool)
  case setLooping(Bool)
  case startOver
  case closeCard
  /// Gives up on whatever was waiting for more of the run to be ready.
  case stopWaiting
  /// Runs the moves on the current model, for this attempt and any other whose model has changed.
  case rerun
  case step(isForward: Bool)
  case scrub(isForward: Bool)
  case seek(SeekTarget)
  /// Goes to the next or previous line of the narration.
  case jump(isForward: Bool)
  /// Goes to the next or previous note, in the layout for a projector.
  case present(isForward: Bool)
  case skipAttempts(Int)
  case go(ReplayMoment)
  case changeSpeed(isFaster: Bool)
  case setSpeed(Speed)
  /// Plays the run beside the same moves with this `set` command.
  case vary(Command)
  case takeOver, pickSetting, showNotices, highlightOtherRun, endComparison
  case request(Request)
  /// Does what the key does in a run, where it only changes the view.
  case look(RunAction)

  /// Translates one of a run's commands, if it's about something that the player does for itself, such as
  /// moving the playhead.
  init?(_ command: any UserCommand) {
    switch command {
    case is PlayPauseCommand: self = .setPlaying(true)
    case is PauseCommand: self = .setPlaying(false)
    case let step as StepCommand: self = .step(isForward: step.isForward)
    case let seek as SeekCommand: self = .seek(seek.target)
    case let marker as MarkerCommand: self = .jump(isForward: marker.isNext)
    case let speed as SpeedCommand: self = .setSpeed(speed.speed ?? .realTime)
    case let reset as ResetCommand where reset.scope == .step: self = .startOver
    case let export as ExportRunCommand: self = .request(.export(export.choices))
    case let moment as ReplayMoment: self = .go(moment)
    case let vary as VarySettingCommand: self = .vary(vary.setting)
    case is ProblemsCommand: self = .showNotices
    case is HelpCommand: self = .request(.openPalette(""))
    case is OpenMenuCommand: self = .request(.openMenu)
    default: return nil
    }
  }
}
