import Engine
import Lessons
import Sessions
import Stage
import TUI

extension PanelID { package static let timeline = PanelID("timeline") }

/// The run's timeline. A click or a drag moves the playhead.
struct TimelinePanel: Panel {
  static let info = PanelInfo(
    id: .timeline, title: "The timeline", traits: [.showsInNodeView, .draggable, .automatic])

  static func availability(in context: ViewContext) -> Availability { .open }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, frame.theme).draw(on: &canvas, in: rect)
  }

  func pane(in context: ViewContext, _ theme: Theme) -> TimelinePane {
    // A node knows what time it is, but not about markers or other branches.
    var pane =
      context.run.session.map { TimelinePane($0, lesson: context.lesson, theme: theme) }
      ?? TimelinePane(markers: [], now: context.now, latest: context.now, theme: theme)
    if let tracker = context.run.storyTracker { pane.markProblems(toldBy: tracker) }
    pane.markCaptions(at: context.captionTimes)
    if context.isPredictionOpen { pane.markers.removeAll { $0.time > context.now } }
    if context.lesson?.runEnd == nil, !context.isReplay { pane.minEnd = Self.roundedUp(pane.latest) }
    return pane
  }

  /// Returns the time at which a run's timeline ends.
  static func end(of session: Session, in context: ViewContext) -> Instant {
    if let end = context.lesson?.runEnd { return max(end, session.end) }
    return context.isReplay ? session.end : roundedUp(session.end)
  }

  /// Returns the next round time. An open-ended run grows toward it, so that its markers hold still.
  private static func roundedUp(_ time: Instant) -> Instant {
    let seconds: [Int64] = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_200, 1_800, 3_600]
    let ends = [100_000, 200_000, 500_000] + seconds.map { $0 * 1_000_000 }
    guard time > .zero else { return time }
    return Instant(microseconds: ends.first { $0 >= time.microseconds } ?? time.microseconds)
  }

  func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .click(let click):
      guard let rect = context.rect else { return [] }
      return [.seek(pane(in: context, Theme()).time(at: click.point.x, in: rect))]
    default: return nil
    }
  }

  /// Returns how the timeline draws one of the session's markers.
  static func markerKind(of kind: TimelineMarkers.Kind) -> TimelinePane.MarkerKind {
    switch kind {
    case .operation: .operation
    case .epoch: .newEpoch
    case .violation: .violation
    case .command(.fault(let fault)): markerKind(of: fault)
    case .command(.set), .command(.call): .action
    }
  }

  private static func markerKind(of fault: Fault) -> TimelinePane.MarkerKind {
    switch fault {
    case .crash: .crash
    case .freeze: .freeze
    case .restart, .thaw: .restart
    case .partition, .isolate, .cut: .partition
    case .heal, .restore: .heal
    case .drop, .duplicate, .hold, .clock, .slow, .link, .clog, .fire, .release, .deliver, .corrupt: .action
    }
  }
}

extension TimelinePane {
  /// Creates the full timeline of a run. While a lesson's run is in progress, it extends to that run's end.
  package init(_ session: Session, lesson: LessonRun?, theme: Theme) {
    let world = session.world
    let latest = lesson?.taskState == .open ? max(session.end, lesson?.runEnd ?? session.end) : session.end
    let epochName = world.schema.description.epochField ?? "epoch"
    let epochMarkers = session.markers.epochs.dropFirst().map {
      Marker($0.instant, .newEpoch, label: "\(epochName) \($0.epoch)")
    }
    var settings = Dictionary(world.schema.parameters.map { ($0.name, $0.value) }) { first, _ in first }
    // While the learner is still attacking a system, a breach isn't the one that the goal asks for. It may be
    // of a guarantee that the lesson hasn't even made.
    let showsBreaches =
      lesson?.goal == nil || lesson?.taskState != .open || lesson?.page.activity?.permits(.set) == true
    var otherMarkers: [Marker] = []
    lazy var requestLabels = RequestLabels(in: world, lesson: lesson)
    for marker in session.markers.all where marker.kind != .epoch {
      var label = Self.label(for: marker.kind, in: world, settings: settings)
      // The verb is enough, unless the request's button uses another.
      if case .operation(let sender, let words) = marker.kind, let name = requestLabels[words, from: sender],
        !name.lowercased().hasPrefix(label)
      {
        label = name
      }
      if case .command(.set(let name, let value)) = marker.kind { settings[name] = value }
      guard !Self.isSetup(marker), marker.kind != .violation || showsBreaches else { continue }
      otherMarkers.append(Marker(marker.instant, TimelinePanel.markerKind(of: marker.kind), label: label))
    }
    self.init(markers: epochMarkers + otherMarkers, now: session.now, latest: latest, theme: theme)
    if lesson == nil { fork = session.branches.forkPosition?.instant }
    faultSpans = session.markers.faultPeriods.map { FaultSpan($0.kind, $0.start, $0.end) }
  }

  /// Returns whether a marker only configures the network or the system before the run starts.
  private static func isSetup(_ marker: TimelineMarkers.Marker) -> Bool {
    marker.instant == .zero && TimelinePanel.markerKind(of: marker.kind) == .action
  }

  /// - Parameter settings: The settings' values just before the marker.
  private static func label(for kind: TimelineMarkers.Kind, in world: any World, settings: [String: Value])
    -> String
  {
    switch kind {
    case .violation: return "guarantee broken"
    case .operation(_, let words): return words.first?.text ?? ""
    case .command(.fault(let fault)): return label(for: world.labels.applied(to: fault), in: world.roster)
    case .command(.set(let name, let value)):
      let values = [settings[name] ?? value, value].uniqued().map(world.labels.text)
      return "\(world.labels[.setting(name)]) \(values.joined(separator: " → "))"
    case .command(.call), .epoch: return ""
    }
  }

  private static func label(for fault: Fault, in roster: Roster) -> String {
    switch fault {
    case .crash(let node, _): "\(roster.name(node)) crashed"
    case .restart(let node): "\(roster.name(node)) restarted"
    case .freeze(let node, _): "\(roster.name(node)) frozen"
    case .thaw(let node): "\(roster.name(node)) resumed"
    case .slow(let node, let factor): "\(roster.name(node)) \(factor == 1 ? "recovered" : "slowed")"
    case .clock(let node, _, _): "\(roster.possessive(node)) clock changed"
    case .isolate(let nodes) where nodes.count == 1: "\(roster.name(nodes[0])) cut off"
    case .partition, .isolate: "partition"
    case .cut: "link cut"
    case .heal, .restore: "healed"
    case .link: "link changed"
    case .clog: "link clogged"
    case .drop(let message): "\(message.kind) dropped"
    case .duplicate(let message): "\(message.kind) duplicated"
    case .hold(let message): "\(message.kind) held"
    case .release(let message): "\(message.kind) released"
    case .corrupt(let message): "\(message.kind) corrupted"
    case .fire: "timer fired"
    case .deliver: ""
    }
  }
}
