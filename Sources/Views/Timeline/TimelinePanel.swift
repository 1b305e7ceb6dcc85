import Engine
import Lessons
import Sessions
import TUI
import Wording

extension PanelID { package static let timeline = PanelID("timeline") }

/// The run's timeline. Left and right step through events, and up and down switch branches.
struct TimelinePanel: Panel {
  static let info = PanelInfo(
    id: .timeline, title: "The timeline", traits: [.supportsViewpoint, .draggable, .automatic])

  static func availability(in context: ViewContext) -> Availability { .all }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    Self.pane(in: context, frame.theme, in: rect, isFocused: isFocused(in: context))
      .draw(on: &canvas, in: rect)
  }

  static func pane(in context: ViewContext, _ theme: Theme, in rect: Rect, isFocused: Bool) -> TimelinePane {
    // A node knows what time it is, but not about markers or other branches.
    var pane =
      context.viewpoint == nil
      ? TimelinePane(context.session, lesson: context.lesson, theme: theme)
      : TimelinePane(
        bands: [], marks: [], now: context.now, edge: context.now, branch: context.session.branchName,
        theme: theme)
    pane.isFocused = isFocused
    pane.isOpen = ScreenLayout.isOpen(tape: rect, context.size)
    return pane
  }

  func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let move) where move.isVertical: return [.switchBranch(toNext: move == .down)]
    case .move(let move): return [.step(isForward: move == .right)]
    case .click(let click):
      guard let rect = context.rect else { return [] }
      let time = Self.pane(in: context, Theme(), in: rect, isFocused: false).time(at: click.point.x, in: rect)
      // Dragging never extends the run past its latest moment.
      return [.seek(min(time, context.session.end))]
    case .why: return [.explain(Explainer(context).explainLastMarker())]
    default: return nil
    }
  }

  /// Returns how the timeline draws one of the session's markers.
  static func sign(of kind: Marks.Kind) -> TimelinePane.Sign {
    switch kind {
    case .operation(let request): .operation(request.unicodeScalars.first ?? "·")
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
}

extension TimelinePane {
  /// Creates the full timeline of a run. While a lesson's run is in progress, it extends to that run's end.
  package init(_ session: Session, lesson: LessonRun?, theme: Theme) {
    let world = session.world
    let epochLetter = world.schema.description.epoch?.prefix(1).uppercased() ?? ""
    let latest = lesson?.stage == .open ? max(session.end, lesson?.runEnd ?? session.end) : session.end
    self.init(
      bands: session.marks.bands.map { Band($0.instant, "\(epochLetter)\($0.epoch)", identity: $0.epoch) },
      marks: session.marks.marks.map { Mark($0.instant, TimelinePanel.sign(of: $0.kind)) },
      now: session.now, edge: latest, branch: session.branchName, fork: session.branches.fork?.instant,
      others: session.branches.count - 1, theme: theme)
    spells = session.marks.faultIntervals.map { fault in
      let name = fault.node.map { world.roster.name($0) + " " } ?? ""
      return Spell(fault.kind, fault.start, fault.end, name + Self.word(fault.kind))
    }
    siblings = session.branches.others.map { Sibling(session.branchName($0.number), $0.start, $0.end) }
  }

  private static func word(_ kind: FaultInterval.Kind) -> String {
    switch kind {
    case .down: "down"
    case .frozen: "frozen"
    case .cut: "partition"
    case .slow: "slow"
    }
  }
}
