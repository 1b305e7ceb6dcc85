import Stage
import TUI

/// The position of every visible panel and bar.
///
/// The title bar is at the top, and the status line, the action bar, the timeline and the footer are at the
/// bottom. The lesson takes a column on the right, or a strip below the diagram in a narrow window. The
/// diagram gets everything else, and gives up some of that only for the panels that someone asked for.
/// In a large window, a lesson is a `LessonBlock` instead, with the status and the moves in its column.
/// Free play is a `FreePlayLayout`.
///
/// A compact window, such as 80x24, has no room for both a page and a large diagram, so the text makes
/// way for a run that needs its rows. A page on which the learner acts shows everything at once.
/// A larger window changes to another arrangement only if that leaves the diagram as much room as 80x24 does.
package struct ScreenLayout: Equatable, Sendable {
  /// Returns how many rows a puzzle's page can take, with its heading, without squeezing the diagram.
  static func maxPuzzleRows(on size: Size, above actions: ActionSpace) -> Int {
    // The title, the status line and the footer take one row each.
    size.height - fullDiagram.height - actions.rows(on: size) + actions.rowsFromPicture(on: size) - 3
  }

  /// Returns the rows that a lesson's diagram can count on, whether the learner reads, watches or acts.
  static func steadyDiagramHeight(on size: Size) -> Int {
    let whileReading = ScreenLayout(size, lesson: LessonSpace())[.diagram]?.height ?? 0
    return LessonBlock.fits(size) ? whileReading : max(fullDiagram.height, whileReading - usualActionRows)
  }

  /// The height of the action bar, in a window that can spare it a second row.
  private static let usualActionRows = 2

  /// The height of the strip below the diagram at 80x24, including its heading.
  private static let stripRows = 9

  /// The height that the strip can grow to for a long page, in a window that has the rows.
  private static let maxStripRows = 15

  /// The rows below the diagram while watching: two for the lesson and the status, and the timeline's.
  private static let watchingRows = 3

  /// The size that diagrams are designed for.
  package static let fullDiagram = Size(76, 13)

  /// The most room that a lesson's diagram gets at 80x24.
  static let watchedDiagram = Size(80, 19)

  /// The smallest size at which a diagram is still worth showing.
  static let smallDiagram = Size(40, 11)

  package let size: Size

  /// The visible panels and bars. Their rectangles never overlap.
  package private(set) var panels: [PanelID: Rect] = [:]

  /// The row for the diagram's headlines, above a page that has taken the diagram's place.
  package private(set) var headlines: Rect?

  /// How many rows at the bottom of the diagram are behind a long status, and so not part of its rectangle.
  private(set) var coveredDiagramRows = 0

  /// The part of the action bar that has a puzzle's settings.
  package private(set) var settingsBar: Rect?

  package private(set) var block: LessonBlock?

  package private(set) var tabs = ViewTabs()

  /// In free play, everything between the stage and the moves.
  package private(set) var storyArea: Rect?

  /// Whether the status leaves out what the story's last lines say.
  package private(set) var isStatusBesideStory: Bool = false

  /// The fewest rows that hold the action bar, or 0 if there is none.
  private var minActionRows = 0
  private var isMenuOpen = false
  private var hasSingleActionRow = false

  /// Whether the footer offers the hidden text, because tabs would change the title bar as a run starts.
  package private(set) var hasTextKey = false

  /// The message to show instead of any panels if the screen is too small.
  package private(set) var tooSmallMessage: String?

  /// Lays out a screen.
  ///
  /// - Parameters:
  ///   - size: The size of the screen.
  ///   - lesson: The needs of the lesson's page, or nil in free play.
  ///   - companions: The panels to show with the diagram, most important first.
  ///   - zoomed: The panel that has the screen to itself, if any.
  ///   - statusRows: The height of the status message, which is 0 if there is none.
  ///   - actions: The needs of the action bar, or nil if there is none.
  ///   - tabs: The views to choose from, apart from the lesson's text.
  init(
    _ size: Size, lesson: LessonSpace? = nil, companions: [Companion] = [], zoomed: PanelID? = nil,
    statusRows: Int = 1, actions: ActionSpace? = nil, tabs: ViewTabs = ViewTabs()
  ) {
    self.size = size
    if size.width < 40 || size.height < 12 {
      tooSmallMessage = "\(size.width)x\(size.height) is too small: at least 40x12"
      return
    }
    let (title, belowTitle) = Rect(size).split(top: 1)
    let (tabRow, belowTabs) = belowTitle.split(top: lesson == nil && tabs.panels.count > 1 ? 1 : 0)
    let (body, footer) = belowTabs.split(bottom: 1)
    panels = [.title: title, .footer: footer]
    self.tabs = tabs
    minActionRows = actions?.rows(on: size) ?? 0
    isMenuOpen = actions?.isMenuOpen == true
    hasSingleActionRow = actions?.isSingleRow == true
    if let lesson, zoomed == nil {
      place(lesson, in: body, statusRows: statusRows, actions: actions)
    } else {
      panels[zoomed ?? .diagram] = placeBars(in: body, statusRows: statusRows, keepsTimeline: true)
      if lesson != nil { addTextTab(isCurrent: zoomed == .lesson) }
    }
    if isMenuOpen, block == nil, let bar = panels[.actions], panels.removeValue(forKey: .timeline) != nil {
      panels[.actions] = Rect(x: bar.x, y: bar.y, width: bar.width, height: bar.height + 1)
    }
    if let bar = panels[.actions], let (settings, buttons) = actions?.divide(bar) {
      settingsBar = settings
      panels[.settings] = settings
      panels[.actions] = buttons
    }
    if !tabRow.isEmpty {
      panels[.tabs] = tabRow
    } else if self.tabs.panels.count > 1, !hasTextKey {
      // A lesson has no row to spare, and only a few tabs.
      divide(title.split(right: min(self.tabs.width, size.width * 3 / 5)), between: .title, and: .tabs)
    }
    if zoomed == nil { place(companions, hasLesson: lesson != nil) }
    guard block == nil else { return }
    if let lesson { growColumn(for: lesson) }
    growStatus(to: statusRows)
  }

  /// Lays out free play, in a window that has room for more than one panel.
  init(_ size: Size, freePlay: FreePlayLayout.Needs, views: [Companion], actions: ActionSpace, tabs: ViewTabs)
  {
    let (title, belowTitle) = Rect(size).split(top: 1)
    let (body, footer) = belowTitle.split(bottom: 1)
    let layout: FreePlayLayout = FreePlayLayout(
      in: body, on: size, needs: freePlay, views: views, actions: actions)
    self.size = size
    self.tabs = tabs
    self.tabs.current = layout.currentTab
    panels = layout.panels.merging([.title: title, .footer: footer]) { $1 }
    coveredDiagramRows = layout.coveredDiagramRows
    storyArea = layout.storyArea
    isStatusBesideStory = layout.isStatusBesideStory
  }

  /// Lays out only a stage and any tabs, without the bars or the lesson.
  init(stage: Rect, companions: [Companion], tabs: ViewTabs = ViewTabs()) {
    size = Size(stage.maxX, stage.maxY)
    self.tabs = tabs
    panels[.diagram] = stage
    if tabs.panels.count > 1 { divide(stage.split(top: 1), between: .tabs, and: .diagram) }
    for companion in companions { place(companion) }
  }

  /// Lays out a stage as it was recorded, with the tabs above it if the area has a row to spare.
  init(stage: Rect, as recorded: RecordedStage, tabs: ViewTabs = ViewTabs()) {
    size = Size(stage.maxX, stage.maxY)
    self.tabs = tabs
    panels = recorded.panels.mapValues { recorded.place($0, in: stage) }
    if tabs.panels.count > 1, stage.height > recorded.height { panels[.tabs] = stage.split(top: 1).0 }
  }

  package subscript(panel: PanelID) -> Rect? { panels[panel] }

  /// The visible panels, in drawing order.
  package var visiblePanels: [(PanelID, Rect)] {
    PanelID.allCases.compactMap { panel in self[panel].map { (panel, $0) } }
  }

  /// The first row below the status and the moves, which a dialog stays above.
  package var barsBottom: Int? {
    block == nil ? (self[.actions] ?? settingsBar ?? self[.status])?.maxY : self[.footer]?.y
  }

  /// Whether the action bar's buttons would fit in one row fewer.
  var hasSpareActionRow: Bool { !isMenuOpen && (self[.actions]?.height ?? 0) > minActionRows }

  /// Adds the clocks. This comes last, so that nothing on the stage can depend on them.
  mutating func place(_ clocks: ClockSpace) {
    let hasSettingsInBar = settingsBar != nil && settingsBar == panels[.settings]
    panels = clocks.panels(in: self)
    if hasSettingsInBar { settingsBar = panels[.settings] }
  }

  /// Returns whether a screen is too small to show more than one panel at a time.
  package static func fitsOnlyOnePanel(_ size: Size) -> Bool { size.width < 60 || size.height < 20 }

  /// Returns whether a lesson on this screen may have to hide its text while the learner watches.
  package static func isCompact(_ size: Size) -> Bool {
    // From this height on, the strip and the bars leave room for `watchedDiagram`.
    columnWidth(on: size) == nil && size.height < 34
  }

  static func isTall(_ size: Size) -> Bool { size.height >= 30 }

  /// Returns the width of the lesson's column, or nil if a column would squeeze the diagram or
  /// couldn't hold what a strip does.
  private static func columnWidth(on size: Size) -> Int? {
    let width = min(60, max(36, min(40, size.width - 80), min(size.width / 4 + 5, size.width / 6 + 17)))
    let textCells = (width - 4) * (size.height - 8)
    return size.width - width >= watchedDiagram.width && textCells >= 80 * (stripRows - 1) ? width : nil
  }

  /// Places the bars at the bottom of `body`, and returns the area above them.
  private mutating func placeBars(in body: Rect, statusRows: Int, keepsTimeline: Bool) -> Rect {
    var rows = RowStack([.diagram, .status, .actions, .timeline], in: body, filledBy: .diagram)
    let actionRows =
      if hasSingleActionRow { 1 } else if minActionRows == 1 { Self.usualActionRows } else { minActionRows }
    rows.grow(.timeline, to: 1, leaving: [.diagram: 0])
    rows.grow(.actions, to: actionRows, leaving: [.diagram: 0])
    rows.grow(.status, to: 1, leaving: [.diagram: 0])
    rows.grow(.status, to: statusRows, leaving: [.timeline: keepsTimeline ? 1 : 0])
    place(rows)
    let content = panels.removeValue(forKey: .diagram) ?? Rect(Size(0, 0))
    return content.inset(top: Self.isTall(size) ? 1 : 0)
  }

  /// Gives the right side of the diagram to the live space-time diagram, in a large window.
  mutating func placeLiveSpaceTime(on window: Size) {
    let columns = LiveSpaceTime.columns(on: window)
    guard columns > 0, let stage = panels[.diagram] else { return }
    divide(stage.split(right: columns), between: .diagram, and: .liveSpaceTime)
  }

  /// Makes room for a long message, which takes the bottom rows of what's above it.
  private mutating func growStatus(to rows: Int) {
    guard let status = panels[.status], status.height < rows else { return }
    let grown = Rect(x: status.x, y: status.maxY - rows, width: status.width, height: rows)
    for (panel, rect) in visiblePanels where !rect.intersection(grown).isEmpty {
      let (visible, covered) = rect.split(bottom: rect.intersection(grown).height)
      panels[panel] = visible.isEmpty ? nil : visible
      if panel == .diagram { coveredDiagramRows += covered.height }
    }
    panels[.status] = grown
  }

  private mutating func place(_ rows: RowStack) { panels.merge(rows.rects) { $1 } }

  // MARK: The lesson

  private mutating func place(_ lesson: LessonSpace, in body: Rect, statusRows: Int, actions: ActionSpace?) {
    if let width = Self.columnWidth(on: size) {
      let area = lesson.isComparing ? body : LessonBlock.area(in: body, on: size)
      if LessonBlock.fits(size), !lesson.isComparing {
        block = LessonBlock(in: area, columnWidth: width, needs: lesson.block, actions: actions)
        return panels.merge(block?.panels ?? [:]) { $1 }
      }
      let content = placeBars(in: area, statusRows: statusRows, keepsTimeline: lesson.keepsTimeline)
      divide(content.split(right: width), between: .diagram, and: .lesson)
      return
    }
    if minActionRows > 0 { return placeForActing(lesson, in: body, statusRows: statusRows) }
    let rows = stripHeight(for: lesson, in: body)
    if lesson.isReading, !lesson.fits(Size(size.width, rows)) {
      placeTextAlone(in: body, statusRows: statusRows)
    } else if !Self.isCompact(size) {
      let content = placeBars(in: body, statusRows: statusRows, keepsTimeline: lesson.keepsTimeline)
      divide(content.split(bottom: rows), between: .diagram, and: .lesson)
      if !lesson.fits(Size(size.width, rows)) { addTextTab(isCurrent: false) }
    } else {
      placeInCompactWindow(lesson, stripRows: rows, in: body, statusRows: statusRows)
    }
  }

  /// Keeps the page where it opened, unless the learner is watching something that needs its rows.
  private mutating func placeInCompactWindow(
    _ lesson: LessonSpace, stripRows: Int, in body: Rect, statusRows: Int
  ) {
    if !lesson.isReading {
      let opensInStrip = lesson.fitsWithoutPause(Size(size.width, stripRows))
      let isStageShort = lesson.needsTallStage && body.height - stripRows < Self.watchedDiagram.height
      if isStageShort || !opensInStrip {
        hasTextKey = opensInStrip && tabs.panels.count == 1
        return placeForWatching(lesson, in: body, statusRows: statusRows)
      }
    }

    var rows = RowStack([.diagram, .lesson, .status, .timeline], in: body, filledBy: .diagram)
    rows.grow(.lesson, to: stripRows, leaving: [.diagram: 0])
    rows.grow(.status, to: statusRows, leaving: [.lesson: 0])
    if !lesson.isReading {
      let textRows = lesson.keepsTimeline ? 0 : max(lesson.spacedRows(), Self.watchingRows + 1)
      rows.grow(.timeline, to: 1, leaving: [.lesson: textRows])
    }
    place(rows)
  }

  /// Returns one of only two heights, so that the diagram doesn't change size with every page.
  private func stripHeight(for lesson: LessonSpace, in body: Rect) -> Int {
    let usual = Self.stripRows + (Self.isCompact(size) ? 0 : (size.height - 30) / 3)
    let strip = Size(size.width, usual)
    let mayKeepText = Self.isCompact(size) || !lesson.needsTallStage
    let isLong = lesson.isReading ? !lesson.fits(strip) : mayKeepText && !lesson.fitsWithoutPause(strip)
    return min(isLong ? max(usual, Self.maxStripRows) : usual, body.height - Self.fullDiagram.height)
  }

  private mutating func addTextTab(isCurrent: Bool) {
    tabs.panels.append(.lesson)
    if isCurrent { tabs.current = .lesson }
  }

  private mutating func placeTextAlone(in body: Rect, statusRows: Int) {
    let (top, rest) = body.split(top: 1)
    var rows = RowStack([.lesson, .status, .actions], in: rest, filledBy: .lesson)
    rows.grow(.actions, to: minActionRows, leaving: [.lesson: 0])
    rows.grow(.status, to: statusRows, leaving: [.lesson: 0])
    headlines = top
    place(rows)
    addTextTab(isCurrent: true)
  }

  /// Shows the diagram, the whole page and the action bar at once.
  private mutating func placeForActing(_ lesson: LessonSpace, in body: Rect, statusRows: Int) {
    let (small, full) = (Self.smallDiagram.height, Self.fullDiagram.height)
    let pageRows = lesson.puzzleRows()
    let minPageRows = Self.watchingRows + 1
    var rows = RowStack([.diagram, .status, .lesson, .actions, .timeline], in: body, filledBy: .diagram)

    // What the diagram gives up, most important first.
    rows.grow(.actions, to: minActionRows, leaving: [.diagram: 0])
    rows.grow(.lesson, to: minPageRows, leaving: [.diagram: 0])
    rows.grow(.status, to: 1, leaving: [.diagram: 0])
    rows.grow(.lesson, to: pageRows, leaving: [.diagram: small])
    rows.grow(.actions, to: Self.usualActionRows, leaving: [.diagram: full])
    rows.grow(.timeline, to: 1, leaving: [.diagram: full])
    if rows[.lesson] < pageRows {
      if lesson.isReading { return placeTextAlone(in: body, statusRows: statusRows) }
      addTextTab(isCurrent: false)
    }

    // Messages and menus come and go, so they borrow elsewhere and the diagram holds still.
    let timeline = lesson.keepsTimeline ? 1 : 0
    let withoutHeading = max(minPageRows, rows[.lesson] - 1)
    rows.grow(.status, to: statusRows, leaving: [.timeline: timeline, .lesson: withoutHeading])
    if isMenuOpen {
      rows.grow(.actions, leaving: [.lesson: withoutHeading, .status: statusRows])
    } else {
      rows.grow(.status, to: statusRows, leaving: [.actions: minActionRows, .lesson: Self.watchingRows])
      // A loss or a new hint mustn't hide the instructions.
      rows.grow(
        .lesson, to: lesson.rowsWithNews(.strip, body.width),
        leaving: [.status: statusRows, .actions: minActionRows, .timeline: timeline, .diagram: small])
    }
    place(rows)
  }

  /// Lends a column the rows for a loss or a new hint. They come from the panel below it, which can scroll.
  private mutating func growColumn(for lesson: LessonSpace) {
    let minPanelRows = 5
    guard let page = panels[.lesson], page.x > 0,
      let (panel, below) = visiblePanels.first(where: { $1.x == page.x && $1.y > page.y })
    else { return }
    let rows = min(lesson.rowsWithNews(.column, page.width) - page.height, below.height - minPanelRows)
    guard rows > 0 else { return }
    panels[.lesson] = Rect(x: page.x, y: page.y, width: page.width, height: page.height + rows)
    panels[panel] = below.split(top: rows).1
  }

  /// Shares three rows below the diagram among the status, the lesson's notes and the timeline.
  private mutating func placeForWatching(_ lesson: LessonSpace, in body: Rect, statusRows: Int) {
    var rows = RowStack([.diagram, .lesson, .status, .timeline], in: body, filledBy: .diagram)
    rows.grow(.lesson, to: Self.watchingRows, leaving: [.diagram: 0])
    rows.grow(.status, to: statusRows, leaving: [.lesson: 0])
    let noteRows = lesson.keepsTimeline ? 0 : lesson.noteRows(rows[.lesson])
    rows.grow(.timeline, to: 1, leaving: [.lesson: noteRows])
    place(rows)
    addTextTab(isCurrent: false)
  }

  // MARK: Other panels

  private mutating func place(_ companions: [Companion], hasLesson: Bool) {
    // Narrow panels go first if there's a column, because they can share it only while it's still whole.
    let hasColumn = (panels[.lesson]?.x ?? 0) > 0
    let early = companions.filter { hasColumn && $0.space.isNarrow }
    let late = companions.filter { !hasColumn || !$0.space.isNarrow }
    // In a compact window, a panel that nobody needs would make the diagram change size for nothing.
    let isTight = hasLesson && Self.isCompact(size)
    for companion in early + late where !isTight || companion.priority != .low { place(companion) }
  }

  private mutating func place(_ companion: Companion) {
    guard let area = panels[.diagram] else { return }
    let roomy = companion.priority == .low ? Self.watchedDiagram : Self.fullDiagram
    if place(companion, in: area, leaving: roomy) || placeBelowLesson(companion) { return }
    if companion.priority == .low || place(companion, in: area, leaving: Self.smallDiagram) { return }
    if companion.priority == .required {
      panels[companion.id] = area
      panels[.diagram] = nil
    }
  }

  /// Puts a narrow panel beside the diagram, and a wide one below it if possible. Returns false if that
  /// would leave the diagram less than `minimum`.
  private mutating func place(_ companion: Companion, in area: Rect, leaving minimum: Size) -> Bool {
    let space = companion.space
    let rows = min(space.size.height, area.height - minimum.height, area.height / 2)
    if !space.isNarrow, rows >= space.minimumHeight, area.width >= min(minimum.width, size.width) {
      divide(area.split(bottom: rows), between: .diagram, and: companion.id)
      return true
    }
    let columns = min(space.size.width, area.width - minimum.width)
    guard columns >= space.minimumWidth else { return false }
    divide(area.split(right: columns), between: .diagram, and: companion.id)
    return true
  }

  /// Puts a narrow panel at the bottom of the lesson's column. Returns false if there's no room there.
  private mutating func placeBelowLesson(_ companion: Companion) -> Bool {
    let minLessonRows = 16
    guard companion.space.isNarrow, let diagram = panels[.diagram], let lesson = panels[.lesson],
      block == nil, lesson.x == diagram.maxX, lesson.height == diagram.height
    else { return false }
    let rows = min(companion.space.size.height, lesson.height - minLessonRows)
    guard rows >= min(companion.space.size.height, 10) else { return false }
    let width = max(lesson.width, companion.space.size.width)
    let both = Rect(x: 0, y: lesson.y, width: size.width, height: lesson.height)
    let (left, column) = both.split(right: width)
    panels[.diagram] = left
    let (upper, lower) = column.split(bottom: rows)
    panels[.lesson] = upper.split(bottom: 1).0
    panels[companion.id] = lower
    return true
  }

  private mutating func divide(_ parts: (Rect, Rect), between first: PanelID, and second: PanelID) {
    panels[first] = parts.0
    panels[second] = parts.1
  }
}
