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
        bands: [], markers: [], now: context.now, latest: context.now, branch: context.session.branchName,
        theme: theme)
    pane.isFocused = isFocused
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
  static func markerKind(of kind: TimelineMarkers.Kind) -> TimelinePane.MarkerKind {
    switch kind {
    case .operation(let request): .operation(request.unicodeScalars.first ?? "·")
    case .epoch: .newEpoch
    case .violation: .violation
    case .command(.fault(let fault)): markerKind(of: fault)
    case .command(.set): .action("a")
    case .command(.call): .action("·")
    }
  }

  private static func markerKind(of fault: Fault) -> TimelinePane.MarkerKind {
    switch fault {
    case .crash: .crash
    case .freeze: .freeze
    case .restart, .thaw: .restart
    case .partition, .isolate, .cut: .partition
    case .heal, .restore: .heal
    case .drop: .action("d")
    case .duplicate: .action("u")
    case .hold: .action("o")
    case .clock: .action("J")
    case .slow, .link: .action("~")
    case .clog: .action("▒")
    case .fire, .release, .deliver, .corrupt: .action("·")
    }
  }
}

extension TimelinePane {
  /// Creates the full timeline of a run. While a lesson's run is in progress, it extends to that run's end.
  package init(_ session: Session, lesson: LessonRun?, theme: Theme) {
    let world = session.world
    let epochLetter = world.schema.description.epochField?.prefix(1).uppercased() ?? ""
    let latest = lesson?.taskState == .open ? max(session.end, lesson?.runEnd ?? session.end) : session.end
    self.init(
      bands: session.markers.epochs.map {
        Band($0.instant, "\(epochLetter)\($0.epoch)", colorIndex: $0.epoch)
      },
      markers: session.markers.all.map { Marker($0.instant, TimelinePanel.markerKind(of: $0.kind)) },
      now: session.now, latest: latest, branch: session.branchName,
      fork: session.branches.forkPosition?.instant,
      otherBranchCount: session.branches.count - 1, theme: theme)
    faultSpans = session.markers.faultIntervals.map { fault in
      let name = fault.node.map { world.roster.name($0) + " " } ?? ""
      return FaultSpan(fault.kind, fault.start, fault.end, name + Self.faultLabel(for: fault.kind))
    }
    otherBranches = session.branches.otherBranches.map {
      OtherBranch(session.branchName($0.number), $0.start, $0.end)
    }
  }

  private static func faultLabel(for kind: FaultInterval.Kind) -> String {
    switch kind {
    case .down: "down"
    case .frozen: "frozen"
    case .partition: "partition"
    case .slow: "slow"
    }
  }
}
