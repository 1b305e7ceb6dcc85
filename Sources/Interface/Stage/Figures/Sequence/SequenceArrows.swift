import Engine
import Figures
import TUI

/// Draws the messages of a sequence diagram.
///
///     n1             n2
///     ├──╮           │     a departure, which turns down at its bend
///     ├──│── b ─────►│     a straight arrow, passing the other's descent
///     │  ╰── a ─────►│     a bent arrow, which ends at its tip
///
/// An arrow is bent if it's sent in one row and ends in a later one. One arrow can stand for several
/// messages, such as a broadcast. A `direction` is 1 for rightward and -1 for leftward, so `x + direction` is
/// one column further along an arrow.
///
/// A message is pending until it's delivered or lost. Meanwhile, its `fate` is in flight (moving), held
/// (stopped on its link by a fault) or queued (waiting for its receiver, or to be delivered by hand).
///
/// The figure's `detail` matters in two cases. With `.arrivalOrder`, every arrow is straight. With
/// `.lamportTimestamps`, an arrow has a timestamp at each end.
///
/// A cell of the board is free until it's reserved, even if it has a line in it. That's how a label can be
/// written over its own arrow, but not over a descent, which reserves its cells.
struct SequenceArrows {
  /// How many columns a label may move along its arrow to find free cells.
  private static let maxLabelShift = 7

  private let layout: SequenceLayout
  private let partition: SequencePartition?

  /// The cells of the walls between the sides of a partition.
  private let walls: [Point]

  /// Where each bent arrow leaves its sender's row and turns downward.
  private var bends: [MessageName: Point] = [:]

  /// The vertical parts of the bent arrows.
  private var descents: [(x: Int, rows: Range<Int>)] = []

  init(_ layout: SequenceLayout, partition: SequencePartition?) {
    self.layout = layout
    self.partition = partition
    walls = partition?.wall ?? []
    // For each column, the row at which its latest descent ends. A new descent prefers a free column.
    var busyUntil: [Int: Int] = [:]
    for (index, row) in layout.rows.enumerated() {
      for message in row.departures {
        let choices = bendColumns(for: message)
        let column = choices.first { busyUntil[$0, default: -1] < index } ?? choices[0]
        bends[message.name] = Point(column, layout.y(ofRow: index))
        let arrivalRow = layout.rows[index...].firstIndex { $0.messages.contains { $0.name == message.name } }
        // A message with no arrival row has no descent, and its nil marks the column as free.
        busyUntil[column] = arrivalRow
        descents.append((column, index..<(arrivalRow ?? index)))
      }
    }
  }

  /// Returns where a message could turn down: every other column, up to a third of the way to the
  /// next lifeline.
  private func bendColumns(for message: SequenceEvents.Message) -> [Int] {
    let from = x(message.name.from)
    let direction = direction(of: message)
    let room = abs(layout.columns.next(after: from, direction: direction) - from)
    let leavesRoomForTimestamp = layout.figure.detail == .lamportTimestamps && room >= 15
    let nearest = leavesRoomForTimestamp ? 5 : 3
    return stride(from: nearest, through: max(nearest, room / 3), by: 2).map { from + $0 * direction }
  }

  /// Returns the columns in which bent arrows pass down through a row.
  func descentColumns(inRow index: Int) -> [Int] { descents.filter { $0.rows.contains(index) }.map(\.x) }

  func draw(on board: inout Board) {
    let spotlight = board.options.spotlight
    let names = layout.visibleRows.flatMap { layout.rows[$0].messages }.map(\.name)
    let latest = names.last(where: spotlight.isAbout)
    // A lesson's pause can spotlight some nodes and dim the rest. Lighting all of their messages would light
    // most of the picture, so only these three kinds stay lit.
    func isLit(_ message: SequenceEvents.Message) -> Bool {
      let isLatest = message.name == latest
      let isBetweenSpotlitNodes = spotlight.isAbout(Direction(of: message.name))
      let isPendingInSpotlight = message.ended == nil && spotlight.isAbout(message.name)
      return isLatest || isBetweenSpotlitNodes || isPendingInSpotlight
    }
    // Vertical segments go first, so that other arrows and their labels leave them unbroken.
    for index in layout.visibleRows {
      for arrow in layout.rows[index].arrows {
        board.draw(lit: arrow.messages.contains(where: isLit)) {
          drawDescent(of: arrow, to: layout.y(ofRow: index), on: &$0)
        }
      }
    }
    for index in layout.visibleRows {
      let row = layout.rows[index]
      let y = layout.y(ofRow: index)
      for message in row.departures {
        board.draw(lit: isLit(message)) { drawDeparture(of: message, in: row, on: &$0) }
      }
      for arrow in row.arrows {
        board.draw(lit: arrow.messages.contains(where: isLit)) { draw(arrow, y: y, on: &$0) }
      }
    }
  }

  // MARK: Geometry

  private func x(_ node: NodeID) -> Int { layout.columns.x(of: node) ?? 0 }
  private func direction(of message: SequenceEvents.Message) -> Int { layout.columns.direction(of: message) }

  /// Returns whether an arrow going in `direction` reaches column `x` before column `other`.
  private func precedes(_ x: Int, _ other: Int, going direction: Int) -> Bool {
    x * direction < other * direction
  }

  /// Returns the first cell beside a lifeline that isn't covered by a timestamp.
  private func edge(of node: NodeID, direction: Int, y: Int, on board: borrowing Board) -> Int {
    let lifelineX = self.x(node)
    let maxDistance = 3
    var x = lifelineX + direction
    while board.bounds.contains(Point(x, y)), abs(x - lifelineX) < maxDistance, !board.isFree(Point(x, y)) {
      x += direction
    }
    return x
  }

  /// Returns the column at which a message's line ends: at its receiver, unless the network lost it
  /// on the way.
  private func tip(of message: SequenceEvents.Message, y: Int, on board: borrowing Board) -> Int {
    let direction = direction(of: message)
    let end = edge(of: message.name.to, direction: -direction, y: y, on: board)
    guard case .lost(let reason) = message.fate, reason != .receiverDown, reason != .receiverCrashed else {
      return end
    }
    let from = x(message.name.from)
    let crossedWalls = walls.filter { $0.y == y }.map(\.x).filter { wall in
      precedes(from, wall, going: direction) && precedes(wall, end, going: direction)
    }
    if reason == .partition, let wall = crossedWalls.min(by: { abs($0 - from) < abs($1 - from) }) {
      return wall - direction
    }
    // Stop at the edge of the sender's side of the partition. Ending beside the receiver would suggest that
    // the receiver is the one that's cut off.
    if let partition, partition.stopped(message, y: y), let exit = partition.exit(for: message) {
      return exit
    }
    // Any other lost message stops short of its receiver, somewhere after the previous lifeline. In a wide
    // gap, it stops early enough for `drawLossReason` to write "lost" or "corrupted" after the tip.
    let gap = abs(layout.columns.next(after: x(message.name.to), direction: -direction) - end)
    let isWideGap = gap >= 38
    // Past the receiver, the word for a cut would be on another link.
    let needsRoomForCut = reason == .cut && gap >= 17 && layout.columns.columns.count > 2
    let shortfall = isWideGap ? gap / 3 : needsRoomForCut ? 5 : min(2, gap / 4)
    return end - direction * shortfall
  }

  private func style(of messages: [SequenceEvents.Message], on board: borrowing Board) -> Style {
    let theme = board.theme
    let selection = board.options.selection
    let isSelected = messages.contains {
      selection == .message($0.name) || selection == .link(Direction($0.name.from, $0.name.to))
    }
    if isSelected { return theme.style(.focusedFrame) }
    if messages.allSatisfy(\.fate.isLost) { return theme.style(Role.bad) }
    let isDuplicate = messages[0].name.copy != nil
    if messages[0].fate == .held || isDuplicate { return theme.style(Role.waiting) }
    let state = messages[0].label.state
    if state == .normal, bends[messages[0].name] != nil, wasOvertaken(messages[0]) {
      return theme.style(Role.waiting)
    }
    return state == .normal ? theme.style(.activeWire) : theme.style(state)
  }

  // MARK: Lines

  private func put(_ scalar: Unicode.Scalar, _ style: Style, at point: Point, on board: inout Board) {
    // Don't draw over a shape, such as a bar on a lifeline.
    if board.content(at: point) != .shape { board.put(scalar, style, at: point, as: .line) }
  }

  private func corner(_ rounded: Unicode.Scalar, _ square: Unicode.Scalar, on board: borrowing Board)
    -> Unicode.Scalar
  {
    let supportsRoundedCorners = board.theme.glyphs == .braille
    return supportsRoundedCorners ? rounded : square
  }

  private func drawDescent(of arrow: SequenceArrow, to y: Int, on board: inout Board) {
    guard let bend = bends[arrow.first.name], bend.y < y else { return }
    let style = style(of: arrow.messages, on: board)
    for row in max(layout.body.lowerBound, bend.y + 1)..<y {
      put("│", style, at: Point(bend.x, row), on: &board)
      board.reserve(Point(bend.x, row))
    }
  }

  /// Draws the start of a bent arrow. A row's departures share one line, and each branches off it
  /// at its bend.
  private func drawDeparture(of message: SequenceEvents.Message, in row: SequenceRow, on board: inout Board) {
    guard let bend = bends[message.name] else { return }
    let style = style(of: [message], on: board)
    let direction = direction(of: message)
    guard row.arrows.isEmpty else {
      // Branch off the row's arrow. Reserving the junction keeps that arrow and its label from hiding it.
      put("┬", style, at: bend, on: &board)
      board.reserve(bend)
      return
    }
    let bendXs = row.departures.compactMap { bends[$0.name]?.x }
    let farthestX = bendXs.max { precedes($0, $1, going: direction) } ?? bend.x
    // The first departure draws the shared line, including the corner at its end.
    guard row.departures.first?.name == message.name else {
      if bend.x != farthestX { put("┬", style, at: bend, on: &board) }
      return
    }
    drawStart(of: message, y: bend.y, style, on: &board)
    let start = edge(of: message.name.from, direction: direction, y: bend.y, on: board)
    for x in stride(from: start, to: farthestX, by: direction) {
      put(x == bend.x ? "┬" : "─", style, at: Point(x, bend.y), on: &board)
    }
    let scalar = direction > 0 ? corner("╮", "┐", on: board) : corner("╭", "┌", on: board)
    put(scalar, style, at: Point(farthestX, bend.y), on: &board)
  }

  /// Joins an arrow to its sender's lifeline.
  private func drawStart(of message: SequenceEvents.Message, y: Int, _ style: Style, on board: inout Board) {
    let point = Point(x(message.name.from), y)
    if layout.figure.detail == .lamportTimestamps, let stamp = message.sent.lamport {
      drawTimestamp(stamp, at: point, on: &board)
    } else if board.occupancy[point].arms == .vertical {
      put(direction(of: message) > 0 ? "├" : "┤", board.theme.style(.frame), at: point, on: &board)
    }
  }

  private func drawTimestamp(_ stamp: Int, at point: Point, on board: inout Board) {
    board.label(" \(stamp) ", at: [Spot(point, .center)], style: board.theme.fill(.strong))
  }

  /// The horizontal part of one message's arrow.
  private struct Shaft {
    let message: SequenceEvents.Message
    let start: Point
    let tip: Point

    var isPending: Bool { message.ended == nil }
  }

  private func draw(_ arrow: SequenceArrow, y: Int, on board: inout Board) {
    let direction = direction(of: arrow.first)
    let style = style(of: arrow.messages, on: board)
    let bend = bends[arrow.first.name]
    for message in arrow.messages {
      if bend == nil { drawStart(of: message, y: y, style, on: &board) }
      guard layout.figure.detail == .lamportTimestamps, message.fate == .delivered,
        let stamp = message.ended?.lamport
      else { continue }
      drawTimestamp(stamp, at: Point(x(message.name.to), y), on: &board)
    }
    let shafts: [Shaft] = arrow.messages.map { message in
      let startX =
        bend.map { $0.x + direction } ?? edge(of: message.name.from, direction: direction, y: y, on: board)
      return Shaft(
        message: message, start: Point(startX, y), tip: Point(tip(of: message, y: y, on: board), y))
    }
    // Dashed lines go first, so that solid ones cover them where they overlap.
    for shaft in shafts.filter(\.isPending) + shafts.filter({ !$0.isPending }) {
      for x in stride(from: shaft.start.x, to: shaft.tip.x, by: direction) {
        put(shaft.isPending ? "╌" : "─", style, at: Point(x, y), on: &board)
      }
    }
    if let bend {
      let scalar = direction > 0 ? corner("╰", "└", on: board) : corner("╯", "┘", on: board)
      put(scalar, style, at: Point(bend.x, y), on: &board)
    }
    for shaft in shafts { drawEnds(of: shaft.message, in: arrow, at: shaft.tip, on: &board) }

    // The label goes on the stretch that all of the arrow's messages travel.
    let lastStartX = shafts.map(\.start.x).max { precedes($0, $1, going: direction) } ?? 0
    let firstTipX = shafts.map(\.tip.x).min { precedes($0, $1, going: direction) } ?? 0
    let isSelected = arrow.messages.contains { board.options.selection == .message($0.name) }
    let labelStyle = isSelected ? board.theme.style(.selection) : style
    drawLabel(of: arrow, labelStyle, from: Point(lastStartX, y), to: firstTipX, on: &board)

    for shaft in shafts {
      let cells = Wire.cells(through: [shaft.start, shaft.tip])
      // A queued message waits before the arrow's first tip, so that it doesn't look delivered. If no cell
      // there is free to show it in, it uses its whole line.
      let approach = cells.filter { precedes($0.x, firstTipX, going: direction) }
      let stopsShort = waitsPartway(shaft.message, in: board.scene) && approach.contains { board.isFree($0) }
      board.offer(shaft.message.name, at: calloutArea(of: shaft, isShared: shafts.count > 1))
      register(shaft.message, along: stopsShort ? approach : cells, on: &board)
    }
    if let farthest = shafts.max(by: { precedes($0.tip.x, $1.tip.x, going: direction) }) {
      drawLossReason(of: farthest.message, after: farthest.tip, on: &board)
    }
  }

  /// Returns what a lesson's callout points at: the line, or only its tip if the message shares it
  /// or was lost.
  private func calloutArea(of shaft: Shaft, isShared: Bool) -> Rect {
    if isShared || shaft.message.fate.isLost { return Rect(cell: shaft.tip) }
    let width = abs(shaft.tip.x - shaft.start.x) + 1
    return Rect(x: min(shaft.start.x, shaft.tip.x), y: shaft.tip.y, width: width, height: 1)
  }

  /// Returns whether a message that's queued for the user to deliver is shown partway along its arrow, rather
  /// than at its receiver.
  private func waitsPartway(_ message: SequenceEvents.Message, in scene: Scene) -> Bool {
    message.fate == .queued && layout.figure.detail == .arrivalOrder
      && scene.inFlightMessages.contains { $0.name == message.name }
  }

  private func drawEnds(
    of message: SequenceEvents.Message, in arrow: SequenceArrow, at tip: Point, on board: inout Board
  ) {
    let theme = board.theme
    let style = style(of: [message], on: board)
    if arrow.hasSeveralSenders {
      put("•", style, at: Point(x(message.name.from), tip.y), on: &board)
    }
    switch message.fate {
    case .queued where !waitsPartway(message, in: board.scene):
      put(theme.glyph(.held), theme.style(Role.waiting), at: tip, on: &board)
    case .delivered, .inFlight, .held, .queued:
      let style = message.fate == .delivered ? style : theme.style(Role.muted)
      board.arrowhead(at: tip, pointing: direction(of: message) > 0 ? .right : .left, style: style)
    case .lost: put(theme.glyph(.lost), theme.style(Role.bad).adding(.bold), at: tip, on: &board)
    case .unknown: put("?", theme.style(Role.muted), at: tip, on: &board)
    }
  }

  /// Makes a message's line clickable. If the message is still on its way, a click selects it, and it moves
  /// along the line's free cells. Otherwise, a click selects its link.
  ///
  /// Where click targets overlap, the last one in `targets` wins, so a link goes first.
  private func register(_ message: SequenceEvents.Message, along cells: [Point], on board: inout Board) {
    guard let first = cells.first, let last = cells.last else { return }
    let area = Rect(x: min(first.x, last.x), y: first.y, width: cells.count, height: 1)
    guard board.scene.inFlightMessages.contains(where: { $0.name == message.name }) else {
      board.map.targets.insert((area, .link(Direction(message.name.from, message.name.to))), at: 0)
      return
    }
    let route = cells.filter { board.isFree($0) }
    board.map.setRoute(of: message.name, cells: route)
    // A broadcast's lines overlap, so shorter lines go later, or they could never be clicked.
    let index = board.map.targets.firstIndex { $0.area.y == area.y && $0.area.width < area.width }
    board.map.targets.insert((area, .message(message.name)), at: index ?? board.map.targets.count)
  }

  // MARK: Text

  /// Writes an arrow's label in the first place that fits: above its line, on the line, or past its tip.
  private func drawLabel(
    of arrow: SequenceArrow, _ style: Style, from start: Point, to tip: Int, on board: inout Board
  ) {
    let message = arrow.first
    let direction = direction(of: message)
    var wordings = wordings(for: arrow, length: abs(tip - start.x))
    let isOrdinary = message.label.state == .normal && style == board.theme.style(.activeWire)
    let style = isOrdinary ? .plain : style
    let beforeNextLifeline = layout.columns.next(after: start.x, direction: direction) - direction
    let above = Point(start.x + direction, start.y - 1)
    // Above the line, the label may run to the next lifeline or to the tip, whichever is farther.
    let end = direction > 0 ? max(beforeNextLifeline, tip) : min(beforeNextLifeline, tip)
    if layout.rowHeight > 1,
      write(wordings, style, from: above, to: end - direction, direction, on: &board)
    {
      return
    }
    let hasNodesSharingBox = !layout.columns.groupIndices.isEmpty
    if hasNodesSharingBox {
      // Their lifelines are close together, and among so many arrowheads, a label needs a space on each side.
      let fittingWithSpaces = wordings.filter { $0.columns + 2 <= abs(tip - start.x) }
      let shortestAsFallback = wordings.suffix(1)
      wordings = fittingWithSpaces + shortestAsFallback
    }
    // On the line, try `── a ──►`, then `─ a ─►`, ` a ►` and `a►`.
    let margins: [(inset: Int, padding: String)] = [(2, " "), (1, " "), (0, " "), (0, "")]
    let beforeTip = tip - direction
    for text in wordings {
      for (inset, padding) in margins {
        let from = Point(start.x + inset * direction, start.y)
        let limit = beforeTip - inset * direction
        if write([padding + text + padding], style, from: from, to: limit, direction, on: &board) { return }
      }
    }
    // Past the tip, the label has to end before the receiver, so this only fits if the line stops short.
    let beforeReceiver = x(message.name.to) - direction
    let receiverX = layout.columns.next(after: beforeReceiver, direction: direction)
    let pastTip = Point(tip + 3 * direction, start.y)
    write(wordings, style, from: pastTip, to: receiverX - direction, direction, on: &board)
  }

  /// Returns the wordings of an arrow's label, longest first. The longer ones add what's unusual about it.
  private func wordings(for arrow: SequenceArrow, length: Int) -> [String] {
    let message = arrow.first
    let plain = message.label.wordings
    func adding(_ suffix: String) -> [String] { plain.map { "\($0) \(suffix)" } }
    if message.name.copy != nil { return adding("(duplicate)") + adding("(dup)") + ["dup"] }
    if message.fate == .held { return adding("(held)") + plain }
    if (arrow.isBent && wasOvertaken(message)) || trailsBroadcast(message) {
      return adding("(delayed)") + plain
    }
    // A straight arrow doesn't show when it was sent, so a message that was held would look like a new one.
    if message.wasHeld, !arrow.isBent, message.fate == .delivered, arrow.repeatCount == 1 {
      return ["\(message.label.text) (delayed)"] + plain
    }
    if arrow.repeatCount > 1 {
      // A lost message's arrow ends in a cross, which would run together with a count like ×4.
      return adding(message.fate.isLost ? "(\(arrow.repeatCount) times)" : "×\(arrow.repeatCount)") + plain
    }
    let counted = "\(arrow.messages.count) × \(message.label.text)"
    let showsCount =
      arrow.hasSeveralSenders && layout.figure.detail != .arrivalOrder && counted.columns + 4 <= length
    return showsCount ? [counted] + plain : plain
  }

  /// Returns whether a message arrived after others of its broadcast, whose arrow is in an earlier row.
  private func trailsBroadcast(_ message: SequenceEvents.Message) -> Bool {
    guard message.fate == .delivered, layout.figure.detail == .arrivalOrder, let arrival = message.ended?.time
    else { return false }
    let earliest = layout.rows.lazy.flatMap(\.arrows).map(\.first).first { other in
      // Stop at this message's own arrow, since only the arrows before it count.
      if other.name == message.name { return true }
      return other.isBroadcast(with: message) && direction(of: other) == direction(of: message)
    }
    guard let earliestArrival = earliest?.ended?.time else { return false }
    return earliestArrival < arrival
  }

  /// Returns whether a later message on the same link arrived first.
  private func wasOvertaken(_ message: SequenceEvents.Message) -> Bool {
    layout.figure.events.messages.contains { other in
      other.name.from == message.name.from && other.name.to == message.name.to && other.fate == .delivered
        && other.sent.index > message.sent.index && other.endIndex < message.endIndex
    }
  }

  private func drawLossReason(of message: SequenceEvents.Message, after tip: Point, on board: inout Board) {
    guard case .lost(let reason) = message.fate else { return }
    // The partition's own caption already explains the messages that it stops.
    if let partition, partition.stopped(message, y: tip.y) { return }
    let direction = direction(of: message)
    let start = Point(tip.x + 2 * direction, tip.y)
    // Once a link has been restored, its losses are the only sign that it was cut.
    let loss = reason == .cut ? ["link cut", "lost"] : ["lost"]
    let wordings = reason == .corrupted ? ["corrupted"] : reason == .cut ? ["link cut", "cut"] : loss
    let style = board.theme.style(Role.bad)
    let receiver = x(message.name.to)
    if write(wordings, style, from: start, to: receiver - 2 * direction, direction, on: &board) { return }
    // The word didn't fit before the receiver's lifeline, so try the other side if that's close enough.
    let limit = layout.columns.next(after: receiver, direction: direction) - 2 * direction
    let isNearReceiver = abs(receiver - tip.x) <= 4
    if isNearReceiver {
      write(loss, style, from: Point(receiver + 3 * direction, tip.y), to: limit, direction, on: &board)
    }
  }

  /// Writes the first wording that fits between `start` and the column `limit`, going right if `direction` is
  /// 1 and left if it's -1. Returns false if none does.
  @discardableResult
  private func write(
    _ wordings: [String], _ style: Style, from start: Point, to limit: Int, _ direction: Int,
    on board: inout Board
  )
    -> Bool
  {
    func spot(_ shift: Int) -> Spot {
      Spot(start.x + shift * direction, start.y, direction > 0 ? .left : .right)
    }
    for text in wordings {
      let slack = (limit - start.x) * direction + 1 - text.columns
      // If a descent is in the way, the text slides past it: `─│ack──►`. With a column to spare, text that
      // has no leading space slides one more, so that the two don't touch: `─│─ack─►`.
      let freeShifts = stride(from: 0, through: min(slack, Self.maxLabelShift), by: 1)
        .filter { board.isFree(spot($0).area(width: text.columns)) }
      let spots: [Spot] = freeShifts.map { shift in
        let addsGap = shift > 0 && shift < slack && !text.hasPrefix(" ")
        return spot(addsGap ? shift + 1 : shift)
      }
      if board.label(Caption(text), at: spots, style: style) != nil { return true }
    }
    return false
  }
}
