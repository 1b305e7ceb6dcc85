import Engine
import Figures
import TUI

/// The surface that figures draw on.
///
/// A board records what's in each cell in `occupancy`, and where the nodes and links are in `map`. That gives
/// every figure labels that avoid each other, moving messages, fault markers, selection and callouts without
/// any code of its own. Draw lines first and text last, because text hides lines.
package struct Board {
  /// Where text goes relative to the point it's written at.
  enum Alignment { case left, center, right }

  private(set) var canvas: Canvas
  private(set) var occupancy: Occupancy
  package var map = StageMap()

  var scene: Scene
  let theme: Theme
  let options: StageOptions
  let partition: Partition?

  /// Whether what's being drawn keeps its color at a lesson's pause.
  private var isDrawingLit = false

  /// The node that what's being drawn is part of.
  var owner: NodeID?

  /// Whether values travel along the wires as chips, so that a partition's words have to keep off them.
  var carriesValues = false

  init(_ size: Size, scene: Scene, theme: Theme, options: StageOptions) {
    canvas = Canvas(size)
    occupancy = Occupancy(size)
    self.scene = scene
    self.theme = theme
    self.options = options
    partition = Partition(in: scene, options: options)
  }

  var bounds: Rect { Rect(canvas.size) }

  /// Whether many nodes share a stage as small as an 80x24 window's, so that it has to do with fewer marks.
  var isCrowded: Bool { bounds.width < 90 && bounds.height <= 20 && scene.roster.nodes.count >= 5 }

  mutating func moveCursor(to cell: Point) { canvas.cursor = cell }

  /// Clears the canvas's `dirtyRows`, so that they show only what's drawn from now on.
  mutating func resetDirtyRows() { canvas.dirtyRows = .none }

  // MARK: Space

  /// Keeps labels, lines and messages out of an area.
  mutating func reserve(_ area: Rect) { occupancy.update(area) { $0.isReserved = true } }

  mutating func reserve(_ cell: Point) { occupancy[cell].isReserved = true }

  /// Returns whether a cell is on the board and isn't reserved. It may hold a line or a shape.
  func isFree(_ cell: Point) -> Bool { !occupancy[cell].isReserved }

  func isFree(_ area: Rect) -> Bool { area.isEmpty || occupancy.hasRoom(for: area, over: .anything) }

  // In a debug build, a mutating method copies the board to call one of these. So the methods that draw
  // cell by cell ask `occupancy` instead.
  func isOpen(_ cell: Point) -> Bool { occupancy[cell].isOpen }
  func isEmpty(_ cell: Point) -> Bool { occupancy[cell].isEmpty }
  func isMarker(_ cell: Point) -> Bool { occupancy[cell].isMarker }

  func content(at cell: Point) -> Occupancy.Content { occupancy[cell].content }

  // MARK: The spotlight

  /// Draws something that keeps its color at a lesson's pause if `isLit` is true.
  mutating func draw(lit isLit: Bool, _ body: (inout Board) -> Void) {
    let wasLit = isDrawingLit
    isDrawingLit = wasLit || isLit
    body(&self)
    isDrawingLit = wasLit
  }

  /// Lets cells that are already drawn keep their color at a lesson's pause.
  mutating func light(_ cells: [Point]) {
    for cell in cells { occupancy[cell].isLit = true }
  }

  mutating func restyle(_ cell: Point, _ change: (Style) -> Style) {
    if bounds.contains(cell) { canvas[cell].style = change(canvas[cell].style) }
  }

  /// Lights up an area, and makes it stand out even if it's healthy and therefore muted.
  mutating func emphasize(_ area: Rect) {
    light(area.cells)
    for cell in area.cells {
      canvas[cell].style = theme.palette.emphasized(canvas[cell].style, canFill: area.height == 1)
    }
  }

  mutating func grayOutUnlitCells() {
    for cell in bounds.cells where !occupancy[cell].isLit && canvas[cell] != .blank {
      canvas[cell].style = theme.palette.grayed(canvas[cell].style)
    }
  }

  /// Tints the sides of a partition that are cut off, behind whatever has been drawn in the given rows.
  mutating func tintZones(in rows: RowSet = .all) {
    for zone in map.zones {
      guard let tint = theme.palette.tint(ofSide: zone.side) else { return }
      for y in zone.area.y..<zone.area.maxY where rows.contains(y) {
        for x in zone.area.x..<zone.area.maxX {
          let style = canvas[Point(x, y)].style
          guard style.background < 0, !style.attributes.contains(.reverse) else { continue }
          canvas[Point(x, y)].style.background = tint
          // Lines and shapes, which start at the box-drawing characters, are meant to recede.
          if canvas[Point(x, y)].scalar < "─" {
            canvas[Point(x, y)].style = theme.palette.text(style, on: tint)
          }
        }
      }
    }
  }

  // MARK: Shapes

  /// Draws one character, unless its cell is reserved or holds text.
  mutating func put(
    _ scalar: Unicode.Scalar, _ style: Style, at cell: Point, as content: Occupancy.Content = .shape
  ) {
    guard occupancy[cell].isOpen else { return }
    canvas[cell] = Cell(scalar, style)
    occupancy[cell] = Occupancy.Occupant(content: content, isLit: isDrawingLit)
  }

  /// Draws one character in every free cell of an area.
  mutating func fill(
    _ area: Rect, with scalar: Unicode.Scalar, _ style: Style, as content: Occupancy.Content = .shape
  ) {
    for y in area.y..<area.maxY {
      for x in area.x..<area.maxX { put(scalar, style, at: Point(x, y), as: content) }
    }
  }

  /// Draws characters whether or not their cells are reserved, such as inside a card, and doesn't reserve
  /// them. Returns the column after the last one.
  @discardableResult
  mutating func overwrite(
    _ text: String, _ style: Style, at point: Point, as content: Occupancy.Content = .text
  ) -> Int {
    let end = canvas.write(text, at: point, style: style)
    let area = Rect(x: point.x, y: point.y, width: end - point.x, height: 1)
    record(content, in: area)
    map.texts.append(PlacedText(text: text, area: area, owner: owner))
    return end
  }

  /// Like the other `overwrite`, but for one of a caption's wordings, which may have a chip.
  @discardableResult
  mutating func overwrite(_ wording: String, from caption: Caption, at point: Point) -> Int {
    guard caption.chip != nil else { return overwrite(wording, theme.style(caption.state), at: point) }
    return theme.spans(of: wording, from: caption).reduce(point.x) { x, span in
      overwrite(span.text, span.style, at: Point(x, point.y))
    }
  }

  mutating func erase(_ area: Rect) {
    canvas.fill(area)
    record(.empty, in: area)
  }

  /// Draws an empty box over whatever is there.
  mutating func box(_ rect: Rect, _ style: Style, kind: BorderKind = .rounded) {
    guard rect.width >= 2, rect.height >= 2 else { return }
    let inside = Frame(kind: kind, style: style).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    record(.border, in: rect)
    record(.empty, in: inside)
  }

  /// Draws the junction at which a line leaves a box's bottom border, unless the border has text there.
  mutating func branchOffBorder(at cell: Point) {
    guard content(at: cell) == .border else { return }
    canvas[cell].scalar = "┬"
    occupancy[cell].content = .line
  }

  /// Adds a braille pattern to the dots in a cell, or draws a single dot if the terminal has no braille. Dots
  /// pass behind everything but other dots and the background.
  mutating func plot(_ dots: UInt8, _ style: Style, at cell: Point, as content: Occupancy.Content) {
    let existing = occupancy[cell]
    guard !existing.isReserved, existing.dots != 0 || existing.isEmpty || existing.content == .background
    else { return }
    let dots = existing.dots | dots
    put(theme.glyphs == .braille ? DotCanvas.scalar(for: dots) : "·", style, at: cell, as: content)
    occupancy[cell].dots = dots
  }

  private mutating func record(_ content: Occupancy.Content, in area: Rect) {
    let isLit = isDrawingLit
    occupancy.update(area) {
      $0 = Occupancy.Occupant(content: content, isReserved: $0.isReserved, isLit: isLit)
    }
  }

  // MARK: Required text

  /// Writes one row of text, and returns the area that it covers. Records a defect if the text doesn't fit
  /// or covers other text.
  @discardableResult
  mutating func write(_ spans: [Span], at point: Point, _ alignment: Alignment = .left) -> Rect {
    let area = Spot(point, alignment).area(width: spans.columns)
    guard !area.isEmpty else { return area }
    if !bounds.encloses(area) {
      map.defects.append(.truncated(spans.text))
    } else if !isFree(area) {
      map.defects.append(.overlap(spans.text))
    }
    var x = area.x
    for span in spans { x = overwrite(span.text, span.style, at: Point(x, area.y)) }
    reserve(area)
    return area
  }

  @discardableResult
  mutating func write(_ text: String, _ state: State, at point: Point, _ alignment: Alignment = .left) -> Rect
  {
    write([Span(text, theme.style(state))], at: point, alignment)
  }

  /// Writes the longest wording of a caption that fits in `width` columns. Records a defect if none does.
  @discardableResult
  mutating func write(_ caption: Caption, at point: Point, width: Int, _ alignment: Alignment = .left) -> Rect
  {
    write(theme.spans(of: fitting(caption, in: width), from: caption), at: point, alignment)
  }

  /// Returns the longest wording that fits. If none does, records a defect and returns a truncated one.
  mutating func fitting(_ caption: Caption, in width: Int) -> String {
    if let text = caption.wording(fitting: width) { return text }
    map.defects.append(.truncated(caption.shortText))
    return caption.shortText.truncated(to: max(0, width))
  }

  // MARK: Optional labels

  /// Writes the longest wording of a caption that there's room for, in the first spot that has room for it.
  /// Returns the area that it covers, or nil if it's left out.
  ///
  /// - Parameters:
  ///   - margin: The columns on each side that have to be as clear as the label's own.
  ///   - region: The area to stay inside, if not the whole board.
  ///   - style: The style, if not that of the caption's state.
  @discardableResult
  mutating func label(
    _ caption: Caption, at spots: [Spot], over cover: Occupancy.Cover = .anything, margin: Int = 0,
    within region: Rect? = nil, style: Style? = nil
  ) -> Rect? {
    for text in caption.wordings where !text.isEmpty {
      let width = text.columns
      for spot in spots where width <= spot.maxWidth {
        let area = spot.area(width: width)
        guard (region ?? bounds).encloses(area), occupancy.hasRoom(for: area, over: cover, margin: margin),
          !wouldTouch(text, in: area)
        else { continue }
        if let style {
          overwrite(text, style, at: area.origin)
        } else {
          overwrite(text, from: caption, at: area.origin)
        }
        reserve(area)
        return area
      }
    }
    return nil
  }

  /// Labels a mark in one cell, beside it if possible and otherwise above or below.
  ///
  /// - Parameters:
  ///   - others: Marks to keep away from, because the label would seem to be about them.
  ///   - areas: Other places that it mustn't overlap.
  ///   - style: The style, if not that of the caption's state.
  @discardableResult
  mutating func label(
    _ caption: Caption, near cell: Point, prefersLeft: Bool = false, avoiding others: [Point] = [],
    outside areas: [Rect] = [], style: Style? = nil
  ) -> Rect? {
    // A sloping line takes up a few more cells of the mark's row, so the label may have to skip them.
    // Beyond another wire, it would seem to name that one.
    func spots(step: Int, _ alignment: Alignment) -> [Spot] {
      (1...4).map { Point(cell.x + step * $0, cell.y) }
        .prefix { isFree($0) && occupancy[$0].arms != .vertical }
        .map { Spot($0.x + step, $0.y, alignment) }
    }
    let left = spots(step: -1, .right)
    let right = spots(step: 1, .left)
    let spots = (prefersLeft ? left + right : right + left) + Spot.aboveAndBelow(cell)
    let surroundings = others.map { Rect(cell: $0).outset(by: 1).widened(by: 1) } + areas
    for wording in caption.alternatives {
      let width = wording.text.columns
      let clear = spots.filter {
        let area = $0.area(width: width)
        return !area.overlaps(anyOf: surroundings) && !map.hasWall(between: cell, and: area)
      }
      if let area = label(wording, at: clear, over: .nothing, margin: 1, style: style) { return area }
      if let area = label(wording, at: clear, over: .background, style: style) { return area }
    }
    return nil
  }

  /// Writes a caption in blank space. If it can, it keeps its distance from other text in the same row, which
  /// it would seem to continue.
  mutating func labelApart(_ caption: Caption, at spots: [Spot], within region: Rect? = nil) -> Rect? {
    for wording in caption.alternatives {
      let width = wording.text.columns
      var crowded: Spot?
      for spot in spots where width <= spot.maxWidth {
        let area = spot.area(width: width)
        guard (region ?? bounds).encloses(area), occupancy.hasRoom(for: area, over: .nothing, margin: 1)
        else { continue }
        let isApart = (area.x - 4..<area.maxX + 4).allSatisfy { content(at: Point($0, area.y)) != .text }
        if isApart { return label(wording, at: [spot]) }
        crowded = crowded ?? spot
      }
      if let crowded { return label(wording, at: [crowded]) }
    }
    return nil
  }

  /// Labels the middle of a card's bottom border.
  @discardableResult
  mutating func label(_ caption: Caption, onBorderOf card: Rect, style: Style? = nil) -> Rect? {
    let spot = Spot(centeredOn: card, y: card.maxY - 1)
    return label(caption.padded, at: [spot], over: .border, margin: 1, style: style)
  }

  /// Centers a figure's remark in the last row of `rect`, and returns the rows above it.
  mutating func writeRemark(_ remark: Caption?, atBottomOf rect: Rect) -> Rect {
    let (rest, row) = rect.split(bottom: 1)
    if let remark { label(remark, at: [Spot(row.middle, .center)], within: row) }
    return rest
  }

  // MARK: Lines and arrows

  /// Draws horizontal and vertical segments through the given corners, joining any wires that they meet.
  /// Returns the cells in order.
  ///
  /// - Parameter style: The style, if not that of an idle wire.
  @discardableResult
  mutating func wire(through corners: [Point], style: Style? = nil, isDashed: Bool = false) -> [Point] {
    let cells = Wire.cells(through: corners)
    let style = style ?? theme.style(.wire)
    for (index, cell) in cells.enumerated() {
      let existing = occupancy[cell]
      if existing.isReserved || existing.isMarker { continue }
      let arms = existing.arms.union(Wire.arms(at: index, of: cells)).extendingLooseEnd
      put(arms.scalar(for: theme.glyphs, isDashed: isDashed), style, at: cell, as: .line)
      occupancy[cell].arms = arms
      occupancy[cell].isDashed = isDashed
    }
    return cells
  }

  /// Adds one cell of a wire to any that's there. Like dots, it passes behind everything but other lines.
  mutating func join(_ arms: Wire.Arms, _ style: Style, at cell: Point, as content: Occupancy.Content) {
    let existing = occupancy[cell]
    switch existing.content {
    case .empty, .background, .line: if existing.isReserved { return }
    default: return
    }
    let arms = existing.arms.union(arms)
    // A cross would look like a junction, so one wire passes over the other.
    let shown = arms == .cross ? .vertical : arms
    let isBehind = content == .background && existing.content == .line
    let scalar = shown.scalar(for: theme.glyphs, isDashed: false)
    put(scalar, isBehind ? canvas[cell].style : style, at: cell, as: isBehind ? .line : content)
    occupancy[cell].arms = arms
  }

  /// Draws a line like a wire's that passes behind everything else, to group things instead of linking them.
  mutating func outline(through corners: [Point], style: Style, isDashed: Bool = false) {
    let cells = Wire.cells(through: corners)
    for (index, cell) in cells.enumerated() where isEmpty(cell) {
      let scalar = Wire.arms(at: index, of: cells).scalar(for: theme.glyphs, isDashed: isDashed)
      put(scalar, style, at: cell, as: .line)
    }
  }

  /// Draws a wire that ends in an arrowhead, and returns its cells.
  @discardableResult
  mutating func arrow(
    through corners: [Point], into target: Rect? = nil, style: Style, isDashed: Bool = false
  ) -> [Point] {
    let cells = wire(through: corners, style: style, isDashed: isDashed)
    arrowhead(on: cells, into: target, style: style)
    return cells
  }

  /// Draws an arrowhead on the last free cell of a line, and returns that cell.
  ///
  /// - Parameters:
  ///   - fraction: How far along the line the arrowhead may go, from 0 to 1.
  ///   - target: What the arrowhead points at if it touches it, or if the line is a single cell.
  @discardableResult
  mutating func arrowhead(
    on cells: [Point], upTo fraction: Double = 1, into target: Rect? = nil, style: Style
  ) -> Point? {
    let reach = cells.prefix(Int(Double(cells.count) * fraction))
    guard let index = reach.lastIndex(where: { occupancy[$0].content != .gap && !occupancy[$0].isReserved })
    else { return nil }
    let tip = cells[index]
    // A sloping line moves in uneven steps, so it takes a few of them to tell where it's going.
    let (before, after) = occupancy[tip].arms.isEmpty ? (2, 2) : (1, 0)
    var heading = Heading(from: cells[max(0, index - before)], to: cells[min(cells.count - 1, index + after)])
    if let nearest = target?.cell(nearest: tip),
      index == 0 || abs(nearest.x - tip.x) + abs(nearest.y - tip.y) == 1
    {
      heading = Heading(from: tip, to: nearest)
    }
    guard let heading else { return nil }
    arrowhead(at: tip, pointing: heading, style: style)
    return tip
  }

  mutating func arrowhead(at cell: Point, pointing heading: Heading, style: Style) {
    let arms = occupancy[cell].arms
    put(theme.glyph(heading.glyph), style, at: cell, as: .arrowhead)
    occupancy[cell].arms = arms
  }

  /// Recolors the free cells of a route, and dots the empty ones.
  mutating func highlight(_ cells: some Sequence<Point>, style: Style) {
    for cell in cells where isFree(cell) {
      if isEmpty(cell) { put("·", style, at: cell, as: .line) } else { canvas[cell].style = style }
      occupancy[cell].isLit = isDrawingLit
    }
  }

  /// Draws faint dots in the empty cells of a route, or of the start of one.
  ///
  /// - Parameter line: The line that the route follows, if it does.
  mutating func fillGaps(in route: ArraySlice<Point>, of line: LinkLine?) {
    for index in route.indices where isEmpty(route[index]) || line?.isWire == true {
      if let line {
        line.draw(index..<index + 1, on: &self)
      } else {
        put("·", theme.style(.wire), at: route[index], as: .background)
      }
    }
  }

  // MARK: Links

  /// Sends a link's messages along `cells`, in both directions.
  ///
  /// - Parameter isDrawn: Whether the figure shows the link while it's idle.
  mutating func route(from: NodeID, to: NodeID, along cells: [Point], isDrawn: Bool = true) {
    map.setRoute(Direction(from, to), cells: cells, isDrawn: isDrawn)
  }

  /// Returns whether enough of a route is drawn for the eye to follow it.
  func shows(_ route: [Point]) -> Bool {
    let cells = route.prefix { !map.wallCells.contains($0) }.filter(isFree)
    return 4 * cells.count(where: isEmpty) < cells.count
  }

  /// Returns whether a link has a fault or holds the selection, in either direction.
  func isFaultyOrSelected(_ link: Direction) -> Bool {
    [link, link.reversed].contains { link in
      if case .message(let name) = options.selection, Direction(of: name) == link { return true }
      return scene.links[link]?.hasOwnFault == true || options.selection == .link(link)
        || options.spotlight.link == link
    }
  }
}

extension Caption {
  /// Returns the longest wording that fits in `width` columns, or nil if none does.
  func wording(fitting width: Int) -> String? { wordings.first { $0.columns <= width } }
}

extension [Span] {
  package var columns: Int { reduce(0) { $0 + $1.text.columns } }
  var text: String { map(\.text).joined() }
}

extension Collection<Int> {
  /// Returns the length of items with these lengths in a row or a column, with a gap between each two.
  func total(gap: Int) -> Int { reduce(0, +) + gap * (count - 1) }
}
