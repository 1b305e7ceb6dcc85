import TUI

/// Free play, between the title and the footer.
///
///     tabs                in a short window, only above a view that has replaced the picture
///     picture, or a view  │ in a large window, the live space-time diagram, or a view
///     clocks              │
///     timeline            │   in a short window, one row shows either of these
///     story               │
///     status              │   takes its rows from the story
///     moves
///
/// The picture's size depends only on the window, so no node moves as views, messages and menus come and go.
/// Only the settings make it narrower, because the point of changing one is to watch what happens.
struct FreePlayLayout {
  /// What the layout has to know about the run.
  struct Needs {
    var hasStory: Bool = true

    /// Whether the story says part of what the status would, which then leaves that out.
    var storyCoversStatus: Bool = false

    var statusRows: (_ width: Int, _ isBesideStory: Bool) -> Int = { _, _ in 0 }

    /// Returns how many rows a status has to leave to the story.
    var keptStoryRows: (_ width: Int) -> Int = { _ in 0 }

    /// Nil if not even their key is on offer.
    var clocks: ClockKind? = .wall
    var hasChosenClocks: Bool = false
    var isRewound: Bool = false
    var isDraggingTimeline: Bool = false

    /// Whether the picture should keep the rows for its charts, which are flat unless it's under load.
    var prefersCharts: Bool = false

    /// Whether the picture already is a space-time diagram.
    var showsSequence: Bool = false
  }

  /// A view that wants more rows than this takes those of the story, too.
  private static let maxRowsAboveStory: Int = 20

  private(set) var panels: [PanelID: Rect] = [:]

  /// How many rows at the bottom of the picture are behind a long status.
  private(set) var coveredDiagramRows: Int = 0

  /// Everything between the stage and the moves.
  private(set) var storyArea: Rect?

  private(set) var isStatusBesideStory: Bool = false

  /// The view that's open in a large window's side column.
  private let sideView: Companion?

  /// The view that has the picture's place.
  private let mainView: Companion?
  private let window: Size
  private let needs: Needs

  /// The tab that's on the screen.
  var currentTab: PanelID { (mainView ?? sideView).flatMap { $0.id == .settings ? nil : $0.id } ?? .diagram }

  /// Whether the story's last lines are under the stage.
  private var hasStoryRows: Bool {
    guard let mainView else { return needs.hasStory }
    let tellsStory: Bool = [.story, .events].contains(mainView.id)
    return needs.hasStory && !tellsStory && mainView.space.size.height <= Self.maxRowsAboveStory
  }

  /// - Parameter views: The panels that are open, most important first.
  init(in body: Rect, on window: Size, needs: Needs, views: [Companion], actions: ActionSpace) {
    let sideColumns: Int = needs.showsSequence ? 0 : LiveSpaceTime.columns(on: window)
    self.window = window
    self.needs = needs
    sideView = views.first.flatMap { $0.space.size.width <= sideColumns ? $0 : nil }
    mainView = sideView == nil ? views.first { $0.priority == .required && $0.id != .settings } : nil
    isStatusBesideStory = hasStoryRows && needs.storyCoversStatus && sideView?.id != .story

    let isTall: Bool = ScreenLayout.isTall(window)
    let (tabs, rest) = body.split(top: isTall || mainView != nil ? 1 : 0)
    if !tabs.isEmpty { panels[.tabs] = tabs }
    let area: Rect = rest.inset(top: isTall ? 1 : 0)
    let columns: Int = mainView == nil && (needs.hasStory || sideView != nil) ? sideColumns : 0
    let actionRows: Int = actions.isSingleRow && mainView != nil ? 1 : actions.rows(on: window)
    let (left, side) = area.inset(bottom: actionRows).split(right: columns)
    placeRows(in: left, lendingRowToMenu: actions.isMenuOpen, reservesStatus: !actions.isSingleRow)

    // A third row is only for menus. It stays blank otherwise, so that the picture holds still.
    panels[.actions] = area.split(bottom: actions.isMenuOpen ? actionRows + 1 : min(2, actionRows)).1
    if !side.isEmpty { panels[sideView?.id ?? .liveSpaceTime] = side.inset(bottom: 1) }
    if !hasStoryRows || sideView?.id == .story { panels[.latestLines] = nil }
    if sideView == nil, let settings = views.first(where: { $0.id == .settings }) { place(settings) }
    if let mainView { panels[mainView.id] = panels.removeValue(forKey: .diagram) }
  }

  private mutating func placeRows(in area: Rect, lendingRowToMenu: Bool, reservesStatus: Bool) {
    var rows: RowStack = RowStack(
      [.diagram, .clocks, .timeline, .latestLines, .status, .actions], in: area, filledBy: .diagram)
    rows.grow(.timeline, to: 1, leaving: [.diagram: 0])
    rows.grow(.latestLines, to: reservesStatus || mainView == nil ? 1 : 0, leaving: [.diagram: 0])
    if hasStoryRows {
      let wanted: Int = storyRows(of: area.height - 1)
      rows.grow(.latestLines, to: wanted, leaving: [.diagram: ScreenLayout.fullDiagram.height])
    }
    let stageRows: Int = rows[.diagram]
    storyArea = area.inset(top: stageRows)

    if (needs.clocks ?? .off) != .off, hasStoryRows || mainView == nil {
      let needsTimeline: Bool = needs.isRewound || needs.isDraggingTimeline
      if ScreenLayout.isTall(window) || needsTimeline && needs.hasChosenClocks {
        rows.grow(.clocks, to: 1, leaving: [.latestLines: 1])
      }
      if !needsTimeline { rows.grow(.clocks, to: 1, leaving: [.timeline: 0]) }
    }

    let timeline: Int = needs.isDraggingTimeline ? 1 : 0
    let statusRows: Int = needs.statusRows(area.width, isStatusBesideStory)
    let kept: Int = hasStoryRows && statusRows > 0 && !lendingRowToMenu ? needs.keptStoryRows(area.width) : 0
    let lenders: KeyValuePairs<PanelID, Int> = [
      .latestLines: kept, .clocks: 0, .timeline: timeline, .diagram: 0,
    ]
    rows.grow(.latestLines, to: kept, leaving: [.clocks: 0, .timeline: timeline, .diagram: 0])
    rows.grow(.actions, to: lendingRowToMenu ? 1 : 0, leaving: lenders)
    rows.grow(.status, to: statusRows, leaving: lenders)
    panels.merge(rows.rects) { $1 }
    if mainView == nil { coveredDiagramRows = stageRows - rows[.diagram] }

    guard needs.clocks != nil, mainView == nil, rows[.clocks] == 0, let row = panels[.timeline] else {
      return
    }
    panels[.timeline] = row.inset(right: ClockStrip.keyColumns)
    panels[.clockKey] = row.split(right: ClockStrip.keyColumns).1
  }

  /// Returns how many of the available rows the story would like, including any for the clocks.
  private func storyRows(of available: Int) -> Int {
    if LiveSpaceTime.columns(on: window) > 0, !needs.prefersCharts { return available / 4 }
    // Any more would cost a window of 60 rows its charts. The Story tab has the rest.
    if LatestLines.isDated(on: window) { return 7 }
    return ScreenLayout.isTall(window) ? 4 : 3
  }

  /// Puts the settings beside the stage, or in its place if they'd leave too little of it.
  private mutating func place(_ settings: Companion) {
    guard let stage = panels[.diagram] else { return }
    let (rest, column) = stage.split(right: settings.space.size.width)
    if rest.width >= mainView?.space.minimumWidth ?? ScreenLayout.smallDiagram.width {
      panels[.diagram] = rest
      panels[.settings] = column
    } else if settings.priority == .required {
      panels[.settings] = panels.removeValue(forKey: .diagram)
    }
  }
}
