import Drawing
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension PanelID { package static let timeline = PanelID("timeline") }

/// The tape of the run: left and right go through its events, up and down through its branches.
struct TimelinePanel: Panel {
  static let id = PanelID.timeline

  /// Whether the mouse's button was pressed on the tape and is still down.
  var holdsMouse = false

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    Self.pane(play, frame.theme, in: rect, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }

  static func pane(_ play: Play, _ theme: Theme, in rect: Rect, isFocused: Bool) -> TimelinePane {
    var pane = pane(of: play.session, play, theme, isHidden: play.fog != nil, isFocused: isFocused)
    pane.isOpen = Layout.isOpen(tape: rect, play.size)
    return pane
  }
  /// The tape of a run, which need not be the one that is played.
  /// - Parameter isHidden: whether what nobody inside can know is left out.
  static func pane(
    of session: Session, _ play: Play, _ theme: Theme, isHidden: Bool = false, isFocused: Bool = false
  ) -> TimelinePane {
    let world = session.world
    let lesson = play.lesson
    let letter = world.schema.description.epoch?.prefix(1).uppercased() ?? ""
    let bands = session.marks.bands.map {
      TimelinePane.Band($0.instant, "\(letter)\($0.epoch)", identity: $0.epoch)
    }
    let marks = session.marks.marks.map { TimelinePane.Mark($0.instant, sign(of: $0.kind)) }
    let others = session.branches.count - 1
    let edge = lesson?.stage == .open ? max(session.end, lesson?.runEnd ?? session.end) : session.end
    var pane = TimelinePane(
      bands: isHidden ? [] : bands, marks: isHidden ? [] : marks,
      now: isHidden ? play.localNow : session.now, edge: isHidden ? play.localNow : edge,
      branch: session.branchName,
      fork: isHidden ? nil : session.branches.fork?.instant, others: isHidden ? 0 : others, theme: theme,
      isFocused: isFocused)
    guard !isHidden else { return pane }
    pane.spells = session.marks.faultIntervals.map { trouble in
      let name = trouble.node.map { world.roster.name($0) + " " } ?? ""
      return TimelinePane.Spell(trouble.kind, trouble.start, trouble.end, name + word(trouble.kind))
    }
    pane.siblings = session.branches.others.map { other in
      TimelinePane.Sibling(session.branchName(other.number), other.start, other.end)
    }
    return pane
  }
  private static func word(_ kind: FaultInterval.Kind) -> String {
    switch kind {
    case .down: "down"
    case .frozen: "frozen"
    case .cut: "partition"
    case .slow: "slow"
    }
  }

  static func sign(of kind: Marks.Kind) -> TimelinePane.Sign {
    switch kind {
    case .operation(let word): .operation(word.unicodeScalars.first ?? "·")
    case .epoch: .election
    case .violation: .violation
    case .command("crash"): .crash
    case .command("freeze"): .freeze
    case .command("restart"), .command("thaw"): .restart
    case .command("partition"), .command("isolate"), .command("cut"): .cut
    case .command("heal"), .command("restore"): .repair
    case .command("drop"): .act("d")
    case .command("duplicate"): .act("u")
    case .command("hold"): .act("o")
    case .command("set"): .act("a")
    case .command("clock"): .act("J")
    case .command("slow"), .command("link"): .act("~")
    case .command("clog"): .act("▒")
    case .command: .act("·")
    }
  }

  mutating func move(_ move: Action.Move, in play: inout Play) {
    if move.isUpright {
      play.switchBranch(toNext: move == .down)
    } else {
      _ = play.perform(move == .right ? ViewCommand.step : .stepBack)
    }
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    holdsMouse = true
    return play.scrub(to: click.point.x, in: rect)
  }
  func why(in play: Play) -> WhyAnswer? { play.whyMark }
}
