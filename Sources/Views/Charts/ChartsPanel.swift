import Engine
import Sessions
import TUI

extension PanelID { package static let chart = PanelID("chart") }

/// Charts of the run over time, with a cursor for reading the values at a given time.
struct ChartsPanel: Panel {
  static let info = PanelInfo(
    id: .chart, title: "The charts panel", traits: [.primary, .scrollable],
    view: ViewInfo(name: "charts"),
    keys: [PanelKey(key: .enter, help: "jump to the time under the chart cursor", example: "seek 4s")])

  /// The maximum number of events that one refresh reads. A long run loads over several frames.
  static let eventsPerRefresh = 20_000

  /// The time whose values are shown, or nil for the latest.
  var cursor: Instant?
  private(set) var series = RunSeries()

  let preferredSize: PreferredSize? = PreferredSize(size: Size(70, 16), minimumWidth: 40)

  func isEmpty(in context: ViewContext) -> Bool { context.now == .zero }

  /// Returns the cursor, unless the run has been rewound to before it.
  private func validCursor(in context: ViewContext) -> Instant? {
    cursor.flatMap { $0 <= context.world.now ? $0 : nil }
  }

  mutating func refresh(in context: ViewContext) {
    guard isOpen(in: context) else { return }
    series.update(
      from: context.world, generation: context.generation, maxRecords: Self.eventsPerRefresh)
  }

  func isLoading(in context: ViewContext) -> Bool {
    isOpen(in: context)
      && !series.isUpToDate(with: context.world, generation: context.generation)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, frame.theme, isFocused: isFocused(in: context)).draw(on: &canvas, in: rect)
  }

  func pane(in context: ViewContext, _ theme: Theme, isFocused: Bool = false) -> ChartsPane {
    let world = context.world
    var pane = ChartsPane(
      series: series, roster: context.roster, systemSeries: SystemSeries.all(of: world),
      hasRequests: world.operationCount > 0, now: world.now,
      markers: (context.run.session?.markers.all ?? []).map {
        TimelinePane.Marker($0.instant, TimelinePanel.markerKind(of: $0.kind))
      },
      cursor: validCursor(in: context), theme: theme, isFocused: isFocused)
    pane.inFlightCount = world.inFlightMessages.count
    pane.pendingCount = world.history.suffix(2_000).count { $0.status == .pending }
    return pane
  }

  func status(in context: ViewContext) -> PanelStatus {
    PanelStatus(handlesEnter: validCursor(in: context) != nil)
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show: return [.showMessage("Charts: left and right move through time, and Enter jumps there.")]
    case .move(let move): return move.isVertical ? [] : moveCursor(by: move.step, in: context)
    case .key(.enter):
      guard let time = validCursor(in: context) else {
        return [.showMessage("Choose a time with left and right first.")]
      }
      cursor = nil
      return [.seek(time)]
    case .close where context.stage == Self.id && cursor != nil:
      cursor = nil
      return []
    default: return nil
    }
  }

  private mutating func moveCursor(by step: Int, in context: ViewContext) -> [Intent] {
    let maxColumns = ChartsPane.timeColumnCount(in: context.rect ?? Rect(context.size))
    let now = context.world.now
    let columnDuration = ChartColumns(series, maxColumns: maxColumns).columnDuration
    let column = min(cursor ?? now, now).microseconds / columnDuration
    let time = Instant(microseconds: max(0, column + Int64(step)) * columnDuration)
    cursor = time <= now ? time : nil
    guard cursor != nil else { return [.showMessage("Showing the latest values.")] }
    let end = time + .microseconds(columnDuration)
    return [
      .showMessage(
        "Values from \(secondsText(time - .zero)) to \(secondsText(end - .zero)). Enter jumps there.")
    ]
  }
}
