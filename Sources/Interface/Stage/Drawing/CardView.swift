import Engine
import Figures
import TUI

/// Draws a node as a box, or as a one-row chip with just its name.
///
/// Every diagram type draws its nodes this way, so that a crash, the selection or a node's view looks the
/// same everywhere.
struct CardView {
  private let card: Card
  private let node: NodeSnapshot?
  private let name: String
  /// Where the node's key is in its name, if it's the number that the name ends in.
  private let keyOffset: Int?
  private let lastHeard: (text: String, age: Duration)?
  private let theme: Theme
  private let options: StageOptions

  /// Whether a word beside the chip names its fault, so that the selection's marker can replace the fault's.
  var isFaultNamed = false

  /// Whether the node is already on the stage, where any fault of its is marked.
  private let isRepeat: Bool

  /// The width of a bar gauge, and the width that it can shrink to.
  private static let barWidths = (full: 8, minimum: 4)

  /// - Parameter title: What to call the node, if not by its name.
  init(_ card: Card, title: String? = nil, on board: borrowing Board) {
    self.card = card
    node = board.scene.node(card.node)
    name = title ?? board.scene.roster.name(card.node)
    let own: String = board.scene.roster.name(card.node)
    let number: Int? = board.options.numbers[card.node]
    let endsInKey: Bool = own.last?.wholeNumberValue == number && own.dropLast().last?.isNumber != true
    keyOffset = number != nil && endsInKey && name.hasPrefix(own) ? own.count - 1 : nil
    let now: Instant = board.scene.now
    lastHeard = board.scene.lastHeard[card.node].map { ($0.text, now - $0.time) }
    theme = board.theme
    options = board.options
    isRepeat = board.map.places[card.node] != nil
  }

  // MARK: Sizes

  /// The width of a chip, which has one column on each side of the name.
  var chipWidth: Int { name.columns + 2 }

  /// Returns the width of a box that shows the first `rows` lines, in their shortest form if `isCompact`.
  func width(rows: Int, isCompact: Bool = false) -> Int {
    width(of: lines.prefix(rows), isCompact: isCompact)
  }

  /// Like `width`, but keeps room for the lines that a crash hides, so that the box doesn't shrink.
  func steadyWidth(rows: Int, isCompact: Bool = false) -> Int {
    let shown = width(rows: rows, isCompact: isCompact)
    guard !options.hides(card.node) else { return shown }
    return max(shown, width(of: card.lines.prefix(rows), isCompact: isCompact))
  }

  private func width(of lines: ArraySlice<Card.Line>, isCompact: Bool) -> Int {
    func columns(_ caption: Caption) -> Int { (isCompact ? caption.shortText : caption.text).columns }
    let lineWidths = lines.map { line in
      let gaugeWidth = line.gauge.map { Self.width(of: $0, isCompact: isCompact) } ?? 0
      let textWidth = columns(line.caption)
      return textWidth + gaugeWidth + (textWidth > 0 && gaugeWidth > 0 ? 1 : 0)
    }
    let topWidth = chipWidth + 2 + (card.tag.map { columns($0) + 3 } ?? 0)
    return max(topWidth, (lineWidths.max() ?? 0) + 4)
  }

  /// Returns the wording of the tag that fits beside the name in a box's top border, if any.
  func tagText(inBoxOfWidth width: Int) -> String? { card.tag?.wording(fitting: width - chipWidth - 5) }

  private static func width(of gauge: Gauge, isCompact: Bool) -> Int {
    let barWidth = isCompact ? barWidths.minimum : barWidths.full
    return switch gauge {
    case .bar: barWidth
    case .slots(_, let total, _): min(total, isCompact ? barWidth : 2 * barWidth)
    case .marks(let marks, _): min(marks.count, isCompact ? barWidth : 3 * barWidth)
    }
  }

  // MARK: Drawing

  /// Draws the name alone, and returns its area.
  @discardableResult
  func drawChip(on board: inout Board, at point: Point, _ alignment: Board.Alignment = .left) -> Rect {
    let suffix: String = keyPrefix != nil ? "" : isSelected ? faultMarker ?? " " : " "
    let area = board.write([Span(title + suffix, highlight ?? nameStyle)], at: point, alignment)
    let before: Point = Point(area.x - 1, area.y)
    if isSelected, keyPrefix != nil, !isRepeat, let faultMarker, board.isEmpty(before),
      board.content(at: before.moved(.left)) != .text
    {
      board.put(faultMarker.unicodeScalars.first ?? "×", theme.style(state), at: before)
    }
    markKey(ofNameAt: Point(area.x + title.columns - name.columns, area.y), on: &board)
    register(area, markerX: area.x + (keyPrefix?.columns == 2 ? 1 : 0), on: &board)
    return area
  }

  /// Draws as many lines as fit in `rect`, centered and without gauges, to go beneath a chip.
  func drawCaptions(on board: inout Board, in rect: Rect) {
    let captions = lines.filter { $0.gauge == nil }
    if let countdown, captions.count < rect.height {
      let spans = theme.spans(of: countdown, width: rect.width)
      let area = Spot(rect.middle.x, rect.y + captions.count, .center).area(width: spans.columns)
      if board.isFree(area) {
        board.write(spans, at: area.origin)
        board.map.unplacedCountdowns[card.node] = nil
      }
    }
    for (row, line) in captions.prefix(rect.height).enumerated() {
      board.label(
        line.caption.about(node), at: [Spot(rect.middle.x, rect.y + row, .center, width: rect.width)])
    }
  }

  /// Draws the name without a chip's margins, and returns its area. The selection's marker goes to its left.
  @discardableResult
  func drawName(on board: inout Board, at point: Point, _ alignment: Board.Alignment = .left) -> Rect {
    let area = board.write([Span(name, highlight ?? nameStyle)], at: point, alignment)
    let hasRoom: Bool = board.isFree(Rect(x: area.x - 3, y: area.y, width: 3, height: 1))
    let prefix: String = hasRoom || keyPrefix == nil ? String(title.dropLast(name.count)) : marker ?? " "
    let start: Int = area.x - prefix.columns
    for (x, symbol) in zip(start..., prefix) where symbol != " " {
      board.overwrite("\(symbol)", theme.style(state), at: Point(x, area.y), as: .shape)
    }
    if hasRoom || keyPrefix == nil { markKey(ofNameAt: area.origin, on: &board) }
    register(area, markerX: keyPrefix?.columns == 2 ? area.x - 1 : start, on: &board)
    return area
  }

  /// Draws the node as a single character, which may cover another node's.
  func drawDot(on board: inout Board, at point: Point) {
    let symbol = marker ?? (isTroubled ? "!" : "■")
    let state = state == .normal ? summary?.state ?? .muted : state
    board.overwrite(symbol, highlight ?? theme.style(state), at: point, as: .shape)
    register(Rect(cell: point), markerX: point.x, on: &board)
  }

  /// Draws the box with as many lines as fit in `rect`, which needs at least two rows.
  func draw(on board: inout Board, in rect: Rect) {
    if !board.bounds.encloses(rect) || rect.width < chipWidth + 2 {
      board.map.defects.append(.truncated(name))
    } else if !board.isFree(rect) {
      board.map.defects.append(.overlap(name))
    }
    board.box(rect, borderStyle, kind: node?.condition == .up ? .rounded : .dashed)
    let tagText = tagText(inBoxOfWidth: rect.width)
    let room: Int = rect.width - 2 - (tagText.map { $0.columns + 3 } ?? 0)
    // Without room for both margins, the one that parts the name from the border's line matters more.
    let margined: String =
      [title + " ", title.drop { $0 == " " } + " ", title].first { $0.columns <= room } ?? title
    let start: Point = Point(rect.x + 1, rect.y)
    board.overwrite(margined, highlight ?? theme.style(state).adding(.bold), at: start)
    let nameX: Int = start.x + margined.columns - name.columns - (margined == title ? 0 : 1)
    markKey(ofNameAt: Point(nameX, rect.y), on: &board)
    if let tag = card.tag, let text = tagText, !text.isEmpty {
      let point = Point(rect.maxX - text.columns - 4, rect.y)
      board.overwrite(" \(text) ", theme.style(tag.state).adding(.bold), at: point)
      offer(tag, at: Rect(Size(text.columns + 2, 1), at: point), on: &board)
    }
    drawBottomBorder(of: rect, on: &board)
    for (row, line) in lines.prefix(max(0, rect.height - 2)).enumerated() {
      draw(line, on: &board, at: Point(rect.x + 2, rect.y + 1 + row), width: rect.width - 4)
      offer(
        line.caption, at: Rect(x: rect.x + 1, y: rect.y + 1 + row, width: rect.width - 2, height: 1),
        on: &board)
    }
    board.reserve(rect)
    board.map.badgeCells[card.node] = [rect.origin]
    register(rect, on: &board)
  }

  private func drawBottomBorder(of rect: Rect, on board: inout Board) {
    let start = Point(rect.x + 1, rect.maxY - 1)
    var spans: [Span] = []
    if let text = footnote?.wording(fitting: rect.width - 4) {
      spans = [Span(" \(text) ", theme.style(Role.waiting))]
    } else if let countdown {
      spans = [Span(" ")] + theme.spans(of: countdown, width: rect.width - 4) + [Span(" ")]
      offer(countdown.label, at: Rect(Size(spans.columns, 1), at: start), on: &board)
    }
    var x = start.x
    for span in spans { x = board.overwrite(span.text, span.style, at: Point(x, start.y)) }
  }

  private func draw(_ line: Card.Line, on board: inout Board, at point: Point, width: Int) {
    let gaugeWidth = line.gauge.map { Self.width(of: $0, isCompact: true) + 1 } ?? 0
    let caption = line.caption.about(node)
    let room = line.room(in: width) - gaugeWidth
    let text =
      caption.shortText.isEmpty && caption.wording(fitting: room) == nil
      ? "" : board.fitting(caption, in: room)
    var x = board.overwrite(text, from: caption, at: text.columns > width ? point.moved(.left) : point)
    guard let gauge = line.gauge else { return }
    if !text.isEmpty { x += 1 }
    let gaugeColumns = min(Self.width(of: gauge, isCompact: false), point.x + width - x)
    for span in theme.spans(of: gauge, width: gaugeColumns) {
      x = board.overwrite(span.text, span.style, at: Point(x, point.y))
    }
  }

  /// Lets a callout point at a line by its words. A number would be mistaken for a log index.
  private func offer(_ line: Caption, at area: Rect, on board: inout Board) {
    board.offer(
      .cardLine, labeled: line.itemLabels.filter { $0.first?.isLetter == true }, of: card.node, at: area)
  }

  /// Registers a node that has no box. A badge replaces a fault's marker only as a last resort.
  private func register(_ area: Rect, markerX: Int, on board: inout Board) {
    let columns = faultMarker == nil ? [markerX] : [area.maxX, area.x - 1, markerX]
    board.map.badgeCells[card.node] = columns.map { Point($0, area.y) }
    if board.map.places[card.node] == nil { board.map.unplacedCountdowns[card.node] = countdown }
    register(area, on: &board)
  }

  private func register(_ area: Rect, on board: inout Board) {
    board.map.place(card.node, at: area)
    board.offer(card.node, at: area)
    if options.spotlight.isOn, isNamedByPause || isSelected { board.light(area.cells) }
    if isSelected { board.moveCursor(to: Point(area.x + 1, area.y)) }
  }

  // MARK: Content

  /// The most important thing to say about the node, for a figure that has no room for its box.
  var summary: Caption? {
    options.hides(card.node) ? lines.first?.caption : footnote ?? lines.first?.caption
  }

  /// Whether the node is selected or in trouble.
  var standsOut: Bool { isSelected || isTroubled }

  /// What's wrong with the node, if anything, for a figure that draws it as a chip.
  var fault: Caption? {
    node?.condition == .down ? Caption("crashed", or: "down", state: .bad) : footnote
  }

  /// Everything that the box would say, including its footnote, for a figure that writes it next to the chip.
  var rows: [Card.Line] {
    guard node?.condition != .down, let footnote else { return lines }
    return [Card.Line(footnote)] + lines
  }

  private var isSelected: Bool { options.selection == .node(card.node) }
  private var isTroubled: Bool { state.isTroubled }
  private var isNamedByPause: Bool { options.spotlight.nodes.contains(card.node) }

  /// Whether a pause is about the node as a whole.
  private var isLit: Bool { isNamedByPause && !options.spotlight.isOnDetail }

  private var faultMarker: String? {
    if isSelected, isFaultNamed { return nil }
    return switch node?.condition {
    case .down?: "×"
    case .frozen?: "*"
    default: nil
    }
  }

  /// The character in front of the name, which shows the selection or else a fault.
  private var marker: String? { isSelected ? "►" : faultMarker }

  /// The card's timer, unless the node is in no condition to act on it.
  private var countdown: Countdown? {
    node?.condition == .up && !options.hides(card.node) ? card.countdown : nil
  }

  private var number: Int? { options.numbers[card.node] }

  /// Any other key goes before the name. A console with eight colors has no superscripts.
  private var keyPrefix: String? {
    guard let number, keyOffset == nil else { return nil }
    let isPlain: Bool =
      theme.glyphs == .ascii || !theme.palette.hasSubtleColors && theme.palette.variant != .mono
    return isPlain ? "\(number):" : String(Array("⁰¹²³⁴⁵⁶⁷⁸⁹")[number])
  }

  /// The name after its marker and its key. A key with a colon leaves no column for a marker, so the
  /// selection takes the colon's place, and a fault that no word names takes the key's.
  private var title: String {
    guard let number, keyPrefix?.columns == 2 else { return "\(marker ?? " ")\(keyPrefix ?? "")\(name)" }
    if isSelected { return "\(number)►\(name)" }
    return faultMarker.flatMap { isFaultNamed || isRepeat ? nil : "\($0) \(name)" } ?? "\(number):\(name)"
  }

  /// Gives the node's key the look of one, once its name has been drawn.
  private func markKey(ofNameAt start: Point, on board: inout Board) {
    guard let offset = keyOffset ?? keyPrefix.map({ -$0.columns }),
      offset != -2 || title.first?.isNumber == true
    else { return }
    board.restyle(Point(start.x + offset, start.y)) { style in
      let isFilled: Bool = style.attributes.contains(.reverse)
      let colored: Style =
        isFilled || theme.palette.variant == .mono ? style : theme.style(.accent).adding(.bold)
      return keyOffset == nil || theme.palette.hasSubtleColors
        ? colored : colored.adding(.underline)
    }
  }

  private var state: State {
    if options.hides(card.node) { return .muted }
    return switch node?.condition {
    case .down: .bad
    case .frozen: .waiting
    case .up, nil: card.state
    }
  }

  /// Whether the node is in the red although it's running. Only a crash gets a red fill.
  private var isAiling: Bool { state == .bad && node?.condition == .up }

  /// The style of a name that has no box. Where the colors allow, only a crash or a freeze fills it.
  private var nameStyle: Style {
    let isStopped = isTroubled && faultMarker != nil
    if isStopped || !theme.palette.hasSubtleColors && !isAiling { return theme.fill(state) }
    return state == .muted ? theme.style(state) : theme.style(state).adding(.bold)
  }

  /// The style of the name if the node is selected or in the spotlight. Neither hides a fault's color.
  private var highlight: Style? {
    if isSelected, !isTroubled {
      return theme.palette.hasSubtleColors ? theme.style(.accent).adding(.bold) : theme.style(.selection)
    }
    guard isSelected || isLit, !isAiling else { return nil }
    // A white name would look like a state of its own, so the spotlight only strengthens a color.
    if [.normal, .muted, .strong].contains(state) { return nil }
    // Only a leader, a fault or a value is filled.
    if isSelected, !isLit, node?.condition == .up, theme.palette.hasSubtleColors { return nil }
    return theme.style(state).adding(.reverse).adding(.bold)
  }

  private var borderStyle: Style {
    if isTroubled { return theme.style(state) }
    return state == .normal && !isLit ? theme.style(.frame) : theme.style(state)
  }

  /// The lines to show, which depend on the node's condition and on whose view this is.
  var lines: [Card.Line] {
    if options.hides(card.node) { return lastHeardLines }
    // A quiet status such as "idle" would hide that work is piling up.
    if options.showsBacklogs, let backlog = node?.backlog, let status = card.lines.first,
      status.caption.state == .muted, status.gauge == nil
    {
      return [Card.Line(backlog.shortText, or: "", state: backlog.state)] + card.lines.dropFirst()
    }
    guard let node, node.condition == .down else { return card.lines }
    // A crashed node has lost its memory, so its last state would be misleading.
    let damage = node.diskDamageText.map { Card.Line($0, or: "", state: .bad) }
    return [Card.Line("crashed", or: "down", state: .bad)] + (damage.map { [$0] } ?? [])
  }

  /// All that a node knows about another: when it last heard from it, and what it heard.
  private var lastHeardLines: [Card.Line] {
    guard let message = lastHeard else { return [Card.Line("no news", or: "?", state: .muted)] }
    let age = abbreviated(message.age)
    return [
      Card.Line(Caption("heard \(age) ago", or: "\(age) ago", age, "", state: .muted)),
      Card.Line(message.text, or: "", state: .muted),
    ]
  }

  /// A fault that leaves the node's state intact, for the bottom border.
  private var footnote: Caption? {
    guard let node else { return nil }
    if node.condition == .frozen { return Caption("frozen", state: .waiting) }
    return node.slowdown > 1 ? Caption("slowed", or: "slow", state: .waiting) : nil
  }
}

extension Card {
  /// Removes the lines that have no wording narrow enough.
  mutating func removeLines(widerThan width: Int) {
    lines.removeAll { $0.caption.wording(fitting: $0.room(in: width)) == nil }
  }
}

extension Card.Line {
  /// Returns the columns that the line may take, given those between a box's margins.
  fileprivate func room(in width: Int) -> Int { mayTouchBorders ? width + 2 : width }
}

extension State {
  /// Whether the state is a warning or a failure.
  var isTroubled: Bool { self == .waiting || self == .bad }
}
