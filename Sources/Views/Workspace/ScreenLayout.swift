import TUI

/// The position of every visible panel and bar.
///
/// There's one fixed arrangement for each class of screen size, so panels don't jump around during a run. The
/// stage is the large area that normally shows the cluster diagram ("the cluster" below), where each node is
/// drawn as a box called a card.
package struct ScreenLayout: Equatable, Sendable {
  package let size: Size

  /// The visible panels and bars. Their rectangles never overlap.
  package private(set) var panels: [PanelID: Rect] = [:]

  /// The message to show instead of any panels if the screen is too small.
  package private(set) var tooSmallMessage: String?

  /// Lays out a screen.
  ///
  /// - Parameters:
  ///   - size: The size of the screen.
  ///   - open: The panels to show if they fit. The bars, the timeline and the cluster are always open.
  ///   - focus: The focused panel, which is always visible.
  ///   - isZoomed: Whether the focused panel fills the screen.
  ///   - lessonRows: Returns the height that the lesson needs at a given width, including its border.
  ///   - lessonMayWiden: Whether the lesson may take width from its neighbors to avoid scrolling.
  ///   - lessonMayFill: Whether the lesson may cover the cluster on a small screen while it has focus.
  ///   - stage: The panel on the stage. To show the space-time diagram, put it in `open` instead.
  ///   - lessonPanels: The panels that the lesson asks for, most important first.
  ///   - preferredSizes: The sizes that panels would like next to the cluster.
  ///   - statusRows: The height that the status bar would like. A second row comes out of a two-row footer,
  ///     or else covers the bottom border of the panel above.
  ///   - timelineRows: The height of the timeline on a huge screen, including its border.
  ///   - cardSize: Returns the size that node cards would have if the cluster filled a given rectangle.
  init(
    _ size: Size, open: Set<PanelID> = [], focus: PanelID = .diagram, isZoomed: Bool = false,
    lessonRows: @escaping (Int) -> Int = { _ in 5 }, lessonMayWiden: Bool = false,
    lessonMayFill: Bool = false, stage: PanelID = .diagram, lessonPanels: [PanelID] = [],
    preferredSizes: [PanelID: PreferredSize] = [:], statusRows: Int = 1, timelineRows: Int = 4,
    cardSize: (Rect) -> CardSize = { _ in .small }
  ) {
    self.size = size
    if size.width < 40 || size.height < 12 {
      tooSmallMessage = "\(size.width)x\(size.height) is too small: at least 40x12"
      return
    }
    let (title, belowTitle) = Rect(size).split(top: 1)
    let fitsOnlyOnePanel = size.width < 80 || size.height < 24
    let hasTallFooter = Self.hasTwoFooterRows(size)
    let statusExpands = !hasTallFooter && !fitsOnlyOnePanel && statusRows > 1
    let (content, bars) = belowTitle.split(bottom: hasTallFooter || statusExpands && isZoomed ? 3 : 2)
    let (status, footer) = bars.split(top: bars.height == 3 && statusRows > 1 ? 2 : 1)
    panels = [.title: title, .status: status, .footer: footer]
    if fitsOnlyOnePanel || isZoomed {
      let (main, timeline) = content.split(bottom: size.height >= 16 ? 2 : 0)
      panels[.timeline] = timeline.isEmpty ? nil : timeline
      let isBarFocused = focus == .timeline || PanelID.bars.contains(focus)
      let stagedPanel = open.contains(.spaceTime) ? .spaceTime : stage
      panels[isBarFocused ? stagedPanel : focus] = main
      return
    }
    // The panel on the stage doesn't need a second slot.
    let sidePanels = lessonPanels.filter { open.contains($0) && $0 != stage }
    let rowsNeeded = lessonMayWiden ? lessonRows : nil
    switch (size.width, size.height) {
    case _ where Self.isHuge(size): arrangeHuge(content, open, sidePanels, preferredSizes, timelineRows)
    case (140..., 30...): arrangeWide(content, open, sidePanels, preferredSizes, rowsNeeded)
    case (100..., 30...): arrangeStandard(content, open, sidePanels, preferredSizes, cardSize, rowsNeeded)
    case (100..., _): arrangeShort(content, open, rowsNeeded)
    default: arrangeSmall(content, open, lessonRows(size.width), lessonMayFill && focus == .lesson)
    }
    if open.contains(.conditions) { makeRoomForConditions() }
    if stage == .diagram, !open.contains(.spaceTime) {
      for panel in sidePanels where panels[panel] == nil {
        if let preferredSize = preferredSizes[panel] { makeRoom(for: panel, preferredSize, cardSize) }
      }
    }
    arrangeStage(stage, open)
    ensureVisible(focus)
    if statusExpands { expandStatusUpward(status) }
  }

  package subscript(panel: PanelID) -> Rect? { panels[panel] }

  /// The visible panels, in drawing order.
  package var visiblePanels: [(PanelID, Rect)] {
    PanelID.allCases.compactMap { panel in self[panel].map { (panel, $0) } }
  }

  // MARK: Screen sizes

  /// Returns whether charts fit next to the cluster.
  static func mayShowCharts(_ size: Size) -> Bool { size.width >= 140 && size.height >= 30 }

  /// Returns whether the screen fits large cards with charts below them.
  static func isHuge(_ size: Size) -> Bool { size.width >= 200 && size.height >= 50 }

  /// Returns whether the cluster and the space-time diagram fit on the screen together.
  static func fitsBothDiagrams(_ size: Size, hasLesson: Bool = false) -> Bool {
    isHuge(size) || !hasLesson && size.width >= 160 && size.height >= 45
  }

  /// Returns whether a two-row status bar has taken over the timeline's bottom border.
  static func statusCoversBottomBorder(ofTimeline timeline: Rect, on size: Size) -> Bool {
    !hasTwoFooterRows(size) && timeline.maxY == size.height - 3
  }

  private static func hasTwoFooterRows(_ size: Size) -> Bool {
    size.height >= 24 && (size.width < 100 || size.height < 30)
  }

  // MARK: The arrangement for each size

  /// Arranges a screen of at least 80x24. The lesson gets five or more rows below the cluster, and the
  /// timeline has no border.
  private mutating func arrangeSmall(
    _ content: Rect, _ open: Set<PanelID>, _ lessonRows: Int, _ lessonMayFill: Bool
  ) {
    let (upper, timeline) = content.split(bottom: 2)
    panels[.timeline] = timeline
    if open.contains(.lesson) {
      if lessonMayFill, lessonRows > upper.height - 8 {
        panels[.lesson] = upper
        return
      }
      let rows = min(max(lessonRows, 5 + max(0, upper.height - 18) / 3), max(5, upper.height - 8))
      assign(upper.split(bottom: rows), to: .diagram, and: .lesson)
    } else {
      let rows = upper.height >= 24 ? 6 : 0
      let (diagram, events) = upper.split(bottom: rows)
      panels[.diagram] = diagram
      if rows > 0 { panels[.events] = events }
    }
  }

  /// Arranges a screen of at least 100x24. The lesson or the inspector gets a column next to the cluster.
  private mutating func arrangeShort(_ content: Rect, _ open: Set<PanelID>, _ rowsNeeded: ((Int) -> Int)?) {
    let (upper, timeline) = content.split(bottom: 2)
    panels[.timeline] = timeline
    let defaultWidth = min(44, 37 + max(0, size.width - 100) / 4)
    let width = Self.lessonWidth(
      default: defaultWidth, max: size.width * 3 / 4, height: upper.height, rowsNeeded: rowsNeeded)
    assign(upper.split(right: width), to: .diagram, and: open.contains(.lesson) ? .lesson : .inspector)
  }

  /// Arranges a screen of at least 100x30, which adds the events below the cluster and a border around the
  /// timeline.
  private mutating func arrangeStandard(
    _ content: Rect, _ open: Set<PanelID>, _ sidePanels: [PanelID],
    _ preferredSizes: [PanelID: PreferredSize], _ cardSize: (Rect) -> CardSize, _ rowsNeeded: ((Int) -> Int)?
  ) {
    let (upper, timeline) = content.split(bottom: 4)
    panels[.timeline] = timeline
    let (top, bottom) = upper.split(bottom: 4 + max(0, upper.height - 23) / 4)
    let defaultWidth = 37 + max(0, size.width - 100) / 4
    var (left, right) = top.split(right: defaultWidth)
    var events = bottom
    if open.contains(.lesson), let rowsNeeded, rowsNeeded(defaultWidth) > top.height {
      // To show a question in full, take space from the events first and then from the cluster.
      let width = Self.lessonWidth(
        default: defaultWidth, max: size.width * 3 / 5, height: upper.height, rowsNeeded: rowsNeeded)
      left = top.split(right: width).0
      right = upper.split(right: width).1
      events = bottom.split(right: width).0
    }
    panels[.events] = events
    panels[.diagram] = left
    if open.contains(.lesson) {
      panels[.lesson] = right
      // The space-time diagram needs the full height, so while it's open, the history is shown only if the
      // lesson asks for it.
      let defaultPanels = open.contains(.history) && !open.contains(.spaceTime) ? [PanelID.history] : []
      let candidates = (sidePanels + defaultPanels).filter { preferredSizes[$0] != nil || $0 == .history }
      if let first = candidates.first, top.height >= 19 {
        let maxRows = preferredSizes[first].map { min(max(5, $0.size.height), 9) }
        let rows = maxRows.map { Self.panelHeight(max: $0, in: left, cardSize: cardSize) } ?? 6
        assign(left.split(bottom: rows), to: .diagram, and: first)
        // The lesson's second panel replaces the event list, which its keyboard shortcut can still open.
        if let second = sidePanels.first(where: { $0 != first && candidates.contains($0) }) {
          panels[.events] = nil
          panels[second] = events
        }
      }
    } else {
      panels[.inspector] = right
      if open.contains(.history) {
        assign(right.split(bottom: right.height * 2 / 5), to: .inspector, and: .history)
      }
    }
  }

  /// Arranges a screen of at least 140x30, which adds a third column for the inspector.
  private mutating func arrangeWide(
    _ content: Rect, _ open: Set<PanelID>, _ sidePanels: [PanelID],
    _ preferredSizes: [PanelID: PreferredSize], _ rowsNeeded: ((Int) -> Int)?
  ) {
    let (upper, timeline) = content.split(bottom: 4)
    panels[.timeline] = timeline
    let (top, bottom) = upper.split(bottom: max(5, upper.height / 4))
    let (main, inspector) = top.split(right: 34)
    panels[.inspector] = inspector
    if open.contains(.lesson) {
      let width = Self.lessonWidth(
        default: 38, max: main.width * 3 / 5, height: main.height, rowsNeeded: rowsNeeded)
      assign(main.split(right: width), to: .diagram, and: .lesson)
    } else {
      panels[.diagram] = main
    }
    let extras = extraPanels(open, sidePanels, preferredSizes)
    if let first = extras.first {
      assign(bottom.split(left: bottom.width / 2), to: .events, and: first)
    } else {
      panels[.events] = bottom
    }
    if extras.count > 1, sidePanels.contains(extras[1]) {
      assign(inspector.split(bottom: inspector.height * 2 / 5), to: .inspector, and: extras[1])
    }
  }

  /// Arranges a screen of at least 200x50. The inspector and the events share a column, and the extra panels
  /// go below the cluster.
  private mutating func arrangeHuge(
    _ content: Rect, _ open: Set<PanelID>, _ sidePanels: [PanelID],
    _ preferredSizes: [PanelID: PreferredSize], _ timelineRows: Int
  ) {
    let (left, right) = content.split(right: max(64, min(100, size.width * 2 / 5)))
    let (upper, timeline) = left.split(bottom: timelineRows)
    panels[.timeline] = timeline
    assign(right.split(top: right.height * 2 / 5), to: .inspector, and: .events)
    let extras = extraPanels(open, sidePanels, preferredSizes)
    let (top, bottom) = upper.split(bottom: extras.isEmpty ? 0 : max(8, upper.height / 4))
    if open.contains(.lesson) {
      assign(top.split(right: 42), to: .diagram, and: .lesson)
    } else {
      panels[.diagram] = top
    }
    var freeArea = bottom
    for (index, panel) in extras.enumerated() {
      // A panel gets its preferred width as long as that leaves 30 columns for each remaining one.
      let remainingCount = extras.count - index - 1
      let preferredWidth = min(preferredSizes[panel]?.size.width ?? 0, freeArea.width - 30 * remainingCount)
      let (rect, rest) = freeArea.split(left: max(freeArea.width / (remainingCount + 1), preferredWidth))
      panels[panel] = rect
      freeArea = rest
    }
  }

  /// Returns the additional panels for a large screen: the lesson's first, then the history and the charts.
  private func extraPanels(
    _ open: Set<PanelID>, _ sidePanels: [PanelID], _ preferredSizes: [PanelID: PreferredSize]
  ) -> [PanelID] {
    var extras = sidePanels.filter { preferredSizes[$0] != nil || [.history, .chart].contains($0) }
    for panel in [PanelID.history, .chart] where open.contains(panel) && !extras.contains(panel) {
      extras.append(panel)
    }
    return extras
  }

  /// Returns the width of the lesson's column, which grows from the default until the page fits in `height`.
  private static func lessonWidth(
    default defaultWidth: Int, max maxWidth: Int, height: Int, rowsNeeded: ((Int) -> Int)?
  ) -> Int {
    guard let rowsNeeded else { return defaultWidth }
    let widths = stride(from: defaultWidth, to: maxWidth, by: 4)
    return widths.first { rowsNeeded($0) <= height } ?? max(defaultWidth, maxWidth)
  }

  /// Returns the height of a panel below the cluster, reduced if that lets the cluster keep readable cards.
  private static func panelHeight(max maxRows: Int, in rect: Rect, cardSize: (Rect) -> CardSize) -> Int {
    let candidates = [maxRows, 6, 5].filter { $0 <= maxRows }
    func height(allowing size: CardSize) -> Int? {
      candidates.first { cardSize(rect.split(bottom: $0).0) <= size }
    }
    return height(allowing: .compact) ?? height(allowing: .narrow) ?? maxRows
  }

  // MARK: Adjustments

  /// Splits off part of the cluster's area for the conditions panel, which lesson authors use.
  private mutating func makeRoomForConditions() {
    guard let rect = panels[.diagram] else { return }
    let parts =
      rect.height >= 18 ? rect.split(bottom: rect.height / 2) : rect.split(right: max(30, rect.width * 2 / 5))
    assign(parts, to: .diagram, and: .conditions)
  }

  /// Splits off part of the cluster's area for a panel: below a tall cluster, or next to a short one if its
  /// cards stay readable. Otherwise the panel stays hidden until it gets focus.
  private mutating func makeRoom(
    for panel: PanelID, _ preferredSize: PreferredSize, _ cardSize: (Rect) -> CardSize
  ) {
    guard let rect = panels[.diagram], rect.height >= 5 else { return }
    if rect.height >= 16 {
      let rows = min(max(5, preferredSize.size.height), rect.height / 2)
      assign(rect.split(bottom: rows), to: .diagram, and: panel)
    } else if rect.width >= 60 {
      let minWidth = 22
      let maxWidth = min(max(minWidth, preferredSize.size.width), rect.width * 2 / 5)
      let readableWidth = min(maxWidth, max(minWidth, preferredSize.minimumWidth))
      // Shrink the cards before making the panel so narrow that it has to drop columns.
      let candidates: [(width: Int, smallestCard: CardSize)] = [
        (maxWidth, .compact), (readableWidth, .narrow), (minWidth, .narrow),
      ]
      for candidate in candidates {
        let (left, right) = rect.split(right: candidate.width)
        if cardSize(left) <= candidate.smallestCard || cardSize(rect) >= .chip {
          panels[.diagram] = left
          panels[panel] = right
          return
        }
      }
    }
  }

  /// Gives the cluster's area to the panel on the stage, or shares it with the space-time diagram.
  private mutating func arrangeStage(_ stage: PanelID, _ open: Set<PanelID>) {
    guard let rect = panels[.diagram] else { return }
    if stage != .diagram {
      // If the panel already has a slot, swap it with the cluster, so no gap opens and nothing else moves.
      panels[.diagram] = panels[stage]
      panels[stage] = rect
    } else if open.contains(.spaceTime) {
      if Self.fitsBothDiagrams(size, hasLesson: open.contains(.lesson)) {
        let halves =
          rect.height >= 32 ? rect.split(bottom: rect.height / 2) : rect.split(right: rect.width / 2)
        assign(halves, to: .diagram, and: .spaceTime)
      } else {
        panels[.diagram] = nil
        panels[.spaceTime] = rect
      }
    }
  }

  /// Makes sure that a panel is visible. If it has no slot, it replaces the first visible panel among these:
  /// the cluster, the space-time diagram, the charts and the lesson.
  private mutating func ensureVisible(_ panel: PanelID) {
    let candidates: [PanelID] = [.diagram, .spaceTime, .chart, .lesson]
    guard panels[panel] == nil, let donor = candidates.first(where: { panels[$0] != nil }) else { return }
    panels[panel] = panels[donor]
    panels[donor] = nil
  }

  /// Gives the status bar a second row by covering the bottom border of the panels above, so nothing moves.
  private mutating func expandStatusUpward(_ status: Rect) {
    for panel in PanelID.allCases {
      if let rect = panels[panel], rect.maxY == status.y { panels[panel] = rect.split(bottom: 1).0 }
    }
    panels[.status] = Rect(x: status.x, y: status.y - 1, width: status.width, height: 2)
  }

  /// Gives the two parts of a split rectangle to two panels.
  private mutating func assign(_ parts: (Rect, Rect), to first: PanelID, and second: PanelID) {
    panels[first] = parts.0
    panels[second] = parts.1
  }
}
