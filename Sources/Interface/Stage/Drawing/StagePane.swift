import Engine
import Figures
import TUI

/// Draws a system's diagram: the headlines, the figures, the lesson's callout and the moving messages.
package struct StagePane: Pane {
  private static let minTallHeight = 20

  let diagram: Diagram
  let scene: Scene
  let theme: Theme
  let options: StageOptions

  /// The headlines' past, or nil to draw them without it.
  package var history: HeadlineHistory?

  /// How many more rows the picture has than its rectangle. Something else is covering them for now, so the
  /// picture holds still if they're blank, and otherwise makes do without them.
  package var coveredRows = 0

  /// The rows that the stage has on every page of a lesson. The picture keeps to them unless it needs the
  /// rest, so that it holds still as the stage grows and shrinks.
  package var steadyHeight: Int?

  /// - Parameter scene: The same moment as `diagram`, for the same audience.
  package init(_ diagram: Diagram, scene: Scene, theme: Theme, options: StageOptions = StageOptions()) {
    self.diagram = diagram
    self.scene = scene
    self.theme = theme
    self.options = options
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    backdrop(in: rect).draw(scene.inFlightMessages, on: &canvas)
  }

  /// Draws everything that doesn't move, so that several frames can share it.
  package func backdrop(in rect: Rect) -> Backdrop {
    var board = Board(
      Size(rect.width, rect.height + coveredRows), scene: scene, theme: theme, options: options)
    board.carriesValues = diagram.messages.cargo != nil
    let inside = board.bounds.inset(left: 1, right: 1)
    let headlines = HeadlineBar(
      headlines: diagram.headlines, history: history, allowsCharts: options.allowsCharts)
    let used = usedArea(of: inside, below: headlines, on: board)
    let (top, rest) = inside.split(top: headlines.height(in: used, glyphs: theme.glyphs))
    // The headlines say what has come of whatever a pause is about, so they never go gray.
    board.draw(lit: true) { headlines.draw(on: &$0, in: top) }
    // Labels may use the blank row below the headlines.
    board.reserve(top.inset(bottom: top.height > 1 ? 1 : 0))
    if rect.height > 1, !rest.isEmpty {
      for (var figure, area) in arrangeFigures(in: rest.intersection(used), on: board) {
        if board.isThumbnail { figure.reduceToThumbnail() }
        figure.draw(on: &board, in: area)
        if !area.overlaps(anyOf: board.map.dividedAreas) { board.markPartition(in: area, allowsWalls: false) }
      }
      if !board.bounds.split(bottom: coveredRows).1.cells.allSatisfy(board.isEmpty) {
        var shorter = self
        shorter.coveredRows = 0
        return shorter.backdrop(in: rect)
      }
      if options.audience == .everyone, !options.isPreview {
        NodeMarks.drawClockErrors(as: diagram.ignoresClocks ? .muted : .waiting, on: &board)
      }
      let visible = rest.extended(.up, by: top.height > 1 ? 1 : 0).inset(bottom: coveredRows)
      LinkMarks.draw(on: &board, in: visible, captions: diagram.messages)
      if options.showsBacklogs { NodeMarks.drawBacklogs(on: &board) }
      if !options.isPreview { NodeMarks.drawCountdowns(on: &board) }
      board.spaceWords()
    }
    if options.spotlight.isOn, rect.height > 1 {
      // Nothing moves at a pause, and the callout may point at a message.
      Traffic(messages: scene.inFlightMessages, captions: diagram.messages).draw(at: scene.now, on: &board)
      options.spotlight.finish(&board)
    }
    board.tintZones()
    // Holding on to the messages or the history would force a copy of the trace when it grows.
    board.scene.inFlightMessages = []
    board.scene.history = []
    board.scene.trace = nil
    board.resetDirtyRows()
    return Backdrop(board: board, captions: diagram.messages, rect: rect)
  }

  /// Returns whether a taller stage would show more, as opposed to spreading out or leaving its rows blank.
  package func showsMore(in tall: Size, than short: Size) -> Bool {
    let small = backdrop(in: Rect(short)).board
    let large = backdrop(in: Rect(tall)).board
    if large.map.showsCalloutTarget, !small.map.showsCalloutTarget { return true }
    // Lifelines reach the bottom of any stage, and a taller one may only space the same events out.
    if figures.count == 1, figures[0] is SequenceFigure {
      return large.map.scrolledRowCount < small.map.scrolledRowCount
    }

    // A stray label below the picture isn't worth all of those rows.
    let extraRows = large.canvas.rows.dropFirst(short.height)
    let usedRowCount = extraRows.count { row in row.contains { $0 != " " } }
    guard usedRowCount * 2 >= extraRows.count else { return false }
    func words(on board: Board) -> Set<Substring> {
      Set(board.canvas.rows.flatMap { row in row.split { !$0.isLetter && !$0.isNumber } })
    }
    return !words(on: large).isSubset(of: words(on: small))
  }

  private var isSteadilyTall: Bool { (steadyHeight ?? 0) >= Self.minTallHeight }

  /// Returns the part of the stage that the picture is laid out in. Labels and callouts may use the rest.
  private func usedArea(of stage: Rect, below headlines: HeadlineBar, on board: Board) -> Rect {
    guard let steadyHeight, steadyHeight < stage.height else { return stage }
    func arrangement(in area: Rect) -> [(any DrawableFigure, Rect)] {
      arrangeFigures(in: area.inset(top: headlines.height(in: area, glyphs: theme.glyphs)), on: board)
    }
    let (steady, spare) = stage.split(top: steadyHeight)
    let (small, large) = (arrangement(in: steady), arrangement(in: stage))
    guard small.count == large.count else { return stage }
    // A tall picture won't miss a tenth of its rows.
    if spare.height <= stage.height / 10, isSteadilyTall { return steady }
    let losesNothing = zip(small, large).allSatisfy { small, large in
      (small.0 as? any SteadyFigure)?.showsAsMuch(in: small.1, as: large.1, on: board) == true
    }
    return losesNothing ? steady : stage
  }

  /// The figures to draw. A lesson's pause replaces their captions, and its callout the remarks on its node.
  private var figures: [any Figure] {
    guard options.spotlight.isOn else { return diagram.figures }
    return diagram.removingCaptions { _, node in node == nil || node == options.spotlight.calloutNode }
      .figures
  }

  /// Puts the second figure below the main one if both fit, or else beside it, or else leaves it out.
  private func arrangeFigures(in rect: Rect, on board: Board) -> [(any DrawableFigure, Rect)] {
    let figures = figures.compactMap { $0 as? any DrawableFigure }
    guard figures.count > 1 else { return figures.map { ($0, rect) } }
    let main = figures[0].minimumSize
    let second = figures[1].minimumSize
    let spareRows = rect.height - main.height - second.height - 1
    if spareRows >= 0, second.width <= rect.width {
      let rows = min(second.height + spareRows / 2, figures[1].maximumHeight ?? .max)
      let (upper, lower) = rect.split(bottom: rows)
      return [(figures[0], upper.inset(bottom: 1)), (figures[1], lower)]
    }
    let spareColumns = rect.width - main.width - second.width - 2
    guard spareColumns >= 0, second.height <= rect.height else {
      // Giving up the blank row keeps the second figure from coming and going with a puzzle's action bar.
      let (upper, lower) = rect.split(bottom: second.height)
      let taller = upper.extended(.down, by: 1)
      guard isSteadilyTall, spareRows == -1, second.width <= rect.width,
        (figures[0] as? any SteadyFigure)?.showsAsMuch(in: upper, as: taller, on: board) == true
      else { return [(figures[0], rect)] }
      return [(figures[0], upper), (figures[1], lower)]
    }
    let (left, right) = rect.split(right: second.width + spareColumns / 3)
    return [(figures[0], left.inset(right: 2)), (figures[1], right)]
  }
}

/// The part of a frame that doesn't move.
package struct Backdrop {
  package let board: Board
  let captions: MessageCaptions

  /// Where the visible part of the board is on the screen.
  package let rect: Rect

  var origin: Point { rect.origin }

  /// Draws the backdrop with messages on top of it, and returns the screen rows that the messages touch.
  ///
  /// - Parameters:
  ///   - now: The time, if it has moved on since the backdrop was drawn.
  ///   - staleRows: The rows of `canvas` that don't already show the bare backdrop.
  @discardableResult
  package func draw(
    _ messages: [MessageSnapshot], at now: Instant? = nil, on canvas: inout Canvas,
    restoring staleRows: RowSet = .all
  ) -> RowSet {
    var board = board
    // At a lesson's pause, the backdrop already has the messages.
    if !board.options.spotlight.isOn {
      Traffic(messages: messages, captions: captions).draw(at: now ?? board.scene.now, on: &board)
      board.tintZones(in: board.canvas.dirtyRows)
    }
    var trafficRows = RowSet.none
    for y in 0..<rect.height where board.canvas.dirtyRows.contains(y) {
      trafficRows.insert(origin.y + y)
    }
    var rows = staleRows
    rows.formUnion(trafficRows)
    var picture = board.canvas
    board.theme.applyASCIIFallback(&picture, in: board.bounds)
    canvas.withClip(to: rect) { $0.put(picture, at: origin, rows: rows) }
    if let cursor = board.canvas.cursor, cursor.y < rect.height {
      canvas.cursor = Point(origin.x + cursor.x, origin.y + cursor.y)
    }
    return trafficRows
  }

  /// Returns whether a value has set out since this was drawn. Its sender's card may not show it yet.
  func predatesValue(among messages: [MessageSnapshot]) -> Bool {
    guard let cargo = captions.cargo, !Traffic(messages: messages, captions: captions).isDense else {
      return false
    }
    return messages.contains { $0.sentAt > board.scene.now && ($0.isRequest || cargo($0) != nil) }
  }

  /// Returns the lost message whose mark is at or next to a point on the screen.
  func loss(at point: Point) -> Loss? {
    board.map.losses.last { $0.cell.y + origin.y == point.y && abs($0.cell.x + origin.x - point.x) <= 1 }?
      .loss
  }

  /// Returns the request that a click at a point on the screen sends, if any.
  package func request(at point: Point) -> Command? {
    board.map.requests.last { $0.area.contains(Point(point.x - origin.x, point.y - origin.y)) }?.command
  }

  /// Returns what a click at a point on the screen selects.
  func target(at point: Point, among messages: [MessageSnapshot]) -> Selection? {
    guard rect.contains(point) else { return nil }
    let point = Point(point.x - origin.x, point.y - origin.y)
    let target = board.map.target(at: point, among: messages, in: board.scene.roster)
    return board.options.audience == .everyone || target?.node != nil ? target : nil
  }
}
