import Engine
import Lessons
import Panels
import Sessions
import TUI

/// The result of a command. The full-screen interface and plain mode each word it differently.
indirect enum CommandOutcome: Sendable {
  /// A purely informational message. If code has to recognize an outcome, give it its own case instead.
  case status(StatusLine)
  /// The command had nothing to act on, and any explanation has already been shown.
  case ignored
  /// The command's syntax or arguments were wrong.
  case invalid(StatusText)
  /// The current mode doesn't allow the named command.
  case refused(Refusal, command: String)
  /// A key or a help entry can't be used right now.
  case unavailable(Refusal, key: Key?)

  /// The playhead has moved, so describe the most recent event at its new position.
  case describeCurrentEvent
  /// A seek has finished.
  case seekFinished
  /// No more events can happen. The text is shown unless the simulation reports its own `stopReason`.
  case stalled(StatusText)
  /// The run paused because a condition that the lesson or the scenario watches for came true.
  case alert(String)
  /// A puzzle is waiting for the learner's decision.
  case turn(Turn)
  /// The lesson's goal was reached. `byAnswer` is true if the learner reached it by answering an exercise,
  /// such as ordering two events, and false if the run itself changed.
  case goalReached(byAnswer: Bool)

  /// The command opens a dialog, to ask for more input or to show a long task's progress.
  case present(any Dialog, message: StatusText? = nil)
  /// The command needs something that only `App` can do.
  case request(Request, confirmation: String? = nil)
  /// The command delegates to another command, which runs in its place.
  case redirect(any UserCommand)

  /// An informational message. The hint is dropped first when space is short.
  static func message(_ text: StatusText, hint: StatusText? = nil) -> CommandOutcome {
    .status(StatusLine(text: text, hint: hint))
  }

  /// A message about the present, which `text` keeps up to date, or withdraws by returning nil.
  static func message(
    about session: Session, hint: StatusText? = nil, topic: StatusLine.Topic? = nil,
    _ text: @escaping @Sendable (Session) -> StatusText?
  ) -> CommandOutcome {
    // Another run may not have the nodes that the message is about.
    let nodes = session.world.roster.nodes
    let count = session.world.roster.count
    var line = StatusLine(text: text(session) ?? "", hint: hint) {
      $0.world.roster.count >= count && $0.world.roster.nodes == nodes ? text($0) : nil
    }
    line.topic = topic
    return .status(line)
  }

  /// A message that the lesson's page also shows, so that plain mode doesn't have to repeat it.
  static func messageRepeatingPage(_ text: StatusText) -> CommandOutcome {
    .status(StatusLine(text: text, repeatsPage: true))
  }

  /// Whether the command counts toward `did(...)`, a lesson's condition on what the learner has done.
  var countsAsDone: Bool { if case .ignored = self { false } else { true } }

  /// Whether the command didn't take effect.
  var isFailure: Bool {
    switch self {
    case .ignored, .invalid, .refused, .unavailable: true
    default: false
    }
  }

  var isWin: Bool { if case .goalReached = self { true } else { false } }

  /// The dialog that this outcome opens, if any.
  var dialog: (any Dialog)? { if case .present(let dialog, _) = self { dialog } else { nil } }

  /// Returns the full-screen interface's wording, or nil to leave the status line as it is.
  func statusLine(in play: PlayScreen) -> StatusLine? {
    var goalMessage: String { play.lesson?.winMessage(in: play.session) ?? "" }
    // As a hint, this never takes a row from the picture.
    let next: StatusText = "\(press: .enter) to continue."
    switch self {
    case .status(let line): return line
    case .alert(let text) where play.hasScreen && play.controller.cue?.isClosing == false:
      return StatusLine(text: StatusText(text), hint: "\(press: .play) to go on.")
    case .alert(let text): return StatusLine(text: StatusText(text))
    case .invalid(let text): return StatusLine(text: text)
    case .refused(let refusal, let command): return StatusLine(text: refusal.message(for: command))
    case .unavailable(let refusal, let key): return StatusLine(text: refusal.message(forKey: key, in: play))
    case .turn(let turn): return StatusLine(text: turn.status)
    case .describeCurrentEvent: return StatusLine(text: StatusText(play.playhead.lastEvent))
    case .seekFinished:
      var line: StatusLine = StatusLine(text: StatusText(play.playhead.seekMessage))
      // The title has the time, and the story can use the row.
      if play.playhead.stopReason == nil { line.textBesideStory = "" }
      return line
    case .stalled(let text):
      let advice = DetourOutlook(play)?.adviceAtRest.map { " " + $0 } ?? ""
      return StatusLine(text: play.playhead.stopReason.map { StatusText($0) } ?? text + advice)
    // The status line explains why the learner's answer is right, so append to it. In plain mode, the
    // page announces the goal.
    case .goalReached(byAnswer: true):
      guard play.hasScreen else { return StatusLine(text: play.statusText) }
      return StatusLine(text: "\(play.statusText) \(goalMessage)", hint: next)
    case .goalReached(byAnswer: false):
      return StatusLine(text: StatusText(goalMessage), hint: next, repeatsPage: true)
    case .present(_, let text): return text.map { StatusLine(text: $0) }
    case .request(_, let text): return text.map { StatusLine(text: StatusText($0)) }
    case .ignored, .redirect: return nil
    }
  }
}
