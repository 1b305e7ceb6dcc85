import Engine
import Figures
import TUI

/// Draws one lane of a ruler. Every lane's shapes are drawn before any labels, so that labels can avoid them.
struct LaneView {
  let row: RulerLayout.Row
  private let ruler: TimeRuler
  private let scale: RulerScale
  private let nowX: Int

  /// The labels of the clock, most important first.
  private var clockLabels: [RulerLabel] = []

  /// The labels of periods and marks, least important first.
  private var labels: [RulerLabel] = []

  /// The period that's visible in each column, as an index into `periods`.
  private var periodIndices: [Int: Int] = [:]

  init(_ row: RulerLayout.Row, of ruler: TimeRuler, scale: RulerScale) {
    self.row = row
    self.ruler = ruler
    self.scale = scale
    nowX = scale.present.x(of: ruler.now)
  }

  private var lane: TimeRuler.Lane { row.lane }
  private var y: Int { row.trackY }

  /// Whether the lane has rows besides its track.
  private var hasLabelRows: Bool { row.area.height > 1 }

  // MARK: Shapes

  func drawBaseline(on board: inout Board) {
    for section in scale.sections {
      for x in section.minX..<min(nowX, section.minX + section.width) {
        board.put("·", board.theme.style(.faint), at: Point(x, y), as: .background)
      }
    }
  }

  mutating func drawShapes(on board: inout Board) {
    let periods = periods
    for index in periods.indices { drawBar(index, of: periods, on: &board) }
    for period in lane.periods where isRaised(period) { drawRaised(period, on: &board) }
    if let clock = lane.clock { drawError(of: clock, on: &board) }
    for mark in lane.marks { drawOrigin(of: mark, on: &board) }
    var markLabels: [RulerLabel] = []
    var failure: (index: Int, x: Int)?
    for mark in lane.marks {
      guard let x = scale.x(ofEventAt: mark.time) else { continue }
      if failure?.x == x { failure = nil }
      let isRaised = lane.periods.contains { $0.end == mark.time && self.isRaised($0) }
      let y = isRaised && mark.symbol == .failure ? raisedY : y
      if y == barY { periodIndices[x] = nil }
      board.overwrite(String(mark.symbol.scalar), board.theme.style(mark.state), at: Point(x, y), as: .shape)
      board.reserve(Point(x, y))
      let labels = [mark.symbol.name] + (mark.label?.itemLabels ?? [])
      board.offer(.event, labeled: labels, of: lane.node, at: Rect(cell: Point(x, y)))
      if let label = mark.label {
        if mark.symbol == .failure || mark.state == .bad { failure = (markLabels.count, x) }
        markLabels.append(RulerLabel(caption: label, spots: spots(for: mark, at: x)))
      }
    }
    for index in periods.indices { label(periods[index], at: index, on: &board) }
    // The latest visible failure needs its label more than the routine events that followed it.
    if let failure { markLabels.append(markLabels.remove(at: failure.index)) }
    labels += markLabels
    if let clock = lane.clock { drawReading(of: clock, on: &board) }
  }

  /// The row for a period that would hide something on the track.
  private var raisedY: Int { y > row.area.y ? y - 1 : y + 1 }

  /// The row for the periods' bars, which make way for a clock's interval.
  private var barY: Int { hasLabelRows && lane.clock?.uncertainty != nil ? raisedY : y }

  /// Returns whether a period is a countdown that moves off the track, where it would hide an outage.
  private func isRaised(_ period: TimeRuler.Period) -> Bool {
    hasLabelRows && barY == y && period.texture == .thin
      && lane.outages.contains { $0.start < period.end && $0.end ?? ruler.now > period.start }
  }

  private func drawRaised(_ period: TimeRuler.Period, on board: inout Board) {
    let style = board.theme.style(period.state)
    for columns in scale.columns(from: period.start, to: period.end) {
      for x in columns where x != nowX {
        let future: Unicode.Scalar = x == columns.last ? "┫" : "╌"
        board.put(x > nowX ? future : x == columns.first ? "┣" : "━", style, at: Point(x, raisedY))
      }
      let past = columns.clamped(to: row.area.x..<max(row.area.x, nowX))
      guard let label = period.label else { continue }
      let area = Rect(x: columns.lowerBound, y: raisedY, width: columns.count, height: 1)
      board.offer(.event, labeled: label.itemLabels, of: lane.node, at: area)
      let spot = Spot(past.lowerBound + past.count / 2, raisedY, .center, width: past.count - 2)
      board.label(label.padded, at: [spot], style: style)
    }
  }

  /// Draws a dashed line from the moment that a timestamp was assigned to its value.
  private func drawOrigin(of mark: TimeRuler.Mark, on board: inout Board) {
    guard let start = mark.origin.flatMap(scale.x(ofEventAt:)), let end = scale.x(ofEventAt: mark.time),
      start != end
    else { return }
    let step = (end - start).signum()
    for x in stride(from: start, to: end, by: step) {
      guard [.empty, .background, .line].contains(board.content(at: Point(x, y))) else { continue }
      let scalar: Unicode.Scalar = x == start ? "○" : "╌"
      board.put(scalar, board.theme.style(mark.state), at: Point(x, y))
    }
  }

  /// The lane's periods in drawing order. An outage covers the node's own activities, but not what other
  /// nodes do about it.
  private var periods: [TimeRuler.Period] {
    let outages = lane.outages.map { outage in
      let end = outage.end ?? ruler.now
      let length = abbreviated(end - outage.start)
      return outage.kind == .down
        ? TimeRuler.Period(
          from: outage.start, to: end, Caption("crashed", or: "down", state: .bad), texture: .crossed,
          state: .bad)
        : TimeRuler.Period(
          from: outage.start, to: end, Caption("frozen for \(length)", or: "frozen", state: .waiting),
          texture: .hatched, state: .waiting)
    }
    let onTrack = lane.periods.filter { !isRaised($0) }
    return onTrack.filter { $0.knownTo == nil } + outages + onTrack.filter { $0.knownTo != nil }
  }

  private mutating func drawBar(_ index: Int, of periods: [TimeRuler.Period], on board: inout Board) {
    let period = periods[index]
    let style = board.theme.style(period.state)
    // In a lane of one row, a solid bar would merge with the next lane's.
    let past = !hasLabelRows && period.texture == .solid ? "━" : period.texture.scalar
    for columns in scale.columns(from: period.start, to: period.end) {
      // Leave a gap after the previous period, so that the two don't run together.
      let before = columns.lowerBound - 1
      if let previous = periodIndices[before - 1], periods[previous].end <= period.start,
        [nil, previous].contains(periodIndices[before]), period.texture != .thin, before != nowX
      {
        periodIndices[before] = nil
        board.erase(Rect(cell: Point(before, barY)))
      }
      for x in columns {
        periodIndices[x] = index
        guard x != nowX || columns.count == 1 else { continue }
        let future: Unicode.Scalar = period.texture == .thin ? "╌" : "░"
        let isDeadline = period.texture == .thin && x == scale.x(of: period.end).map { $0 - 1 }
        board.put(x > nowX ? (isDeadline ? "┫" : future) : past, style, at: Point(x, barY))
      }
    }
  }

  /// Writes a period's label inside its longest visible run, or else saves it for a spot nearby.
  private mutating func label(_ period: TimeRuler.Period, at index: Int, on board: inout Board) {
    guard let label = period.label else { return }
    let runs = scale.columns(from: period.start, to: period.end).flatMap { columns in
      columns.split { periodIndices[$0] != index || $0 == nowX }
    }
    guard let run = runs.max(by: { $0.count < $1.count }), let start = run.first else { return }
    board.offer(
      .event, labeled: label.itemLabels, of: lane.node,
      at: Rect(x: start, y: barY, width: run.count, height: 1))
    let style = board.theme.style(label.state == .normal ? period.state : label.state)
    if period.texture != .thin, let text = label.wording(fitting: run.count - 1) {
      // A short name goes at the very start, so that a row of them lines up.
      let isPadded = text.columns > 3 && run.count >= text.columns + 3
      // On a textured bar, a filled label would look like a separate period.
      let isFilled = hasLabelRows && period.texture == .solid && start < nowX
      let span = Span(isPadded ? " \(text) " : text, style.adding(isFilled ? .reverse : .bold))
      let indent = isFilled || !isPadded ? 0 : (run.count - span.text.columns) / 2
      board.write([span], at: Point(start + indent, barY))
    } else if barY != y {
      let whole = (runs.first?.first ?? start)..<(runs.last?.last ?? start) + 1
      labels.append(RulerLabel(caption: label, spots: spots(beside: whole, y: barY), style: style))
    } else if (hasLabelRows && label.text.columns > 3) || period.texture == .thin {
      let whole = start..<(runs.last?.last ?? start) + 1
      let along = period.texture == .thin ? [] : labelRows.flatMap { spots(along: whole, y: $0) }
      let places = (ruler.hasInstantMessages ? spots(beside: whole, y: y) : []) + along + spots(around: whole)
      // A long label would reach over the next period.
      let caption = ruler.hasInstantMessages ? Caption(label.shortText) : label
      labels.append(RulerLabel(caption: caption, spots: places, style: style))
    }
  }

  /// Draws the clock's uncertainty or, if it has none, its distance from true time.
  private mutating func drawError(of clock: TimeRuler.Clock, on board: inout Board) {
    let reading = ruler.now + lane.clockError
    let style = board.theme.style(clock.state == .normal ? .muted : clock.state)
    let x = scale.present.x(of: reading)
    guard let uncertainty = clock.uncertainty else {
      // A timestamp's dashed line already shows the distance.
      guard lane.marks.allSatisfy({ $0.origin == nil }) else { return }
      for column in min(x, nowX)...max(x, nowX) where column != nowX {
        board.put("─", style, at: Point(column, y))
      }
      return
    }
    let earliest = scale.present.x(of: reading - uncertainty)
    let latest = scale.present.x(of: reading + uncertainty)
    for column in earliest...latest {
      let isCrossing = board.content(at: Point(column, y)) == .line
      let scalar: Unicode.Scalar = column == earliest ? "┣" : column == latest ? "┫" : isCrossing ? "┿" : "━"
      board.put(scalar, style, at: Point(column, y))
    }
    guard clock.labelsBounds else { return }
    let low = ruler.unit.text(reading - uncertainty)
    let wait = clock.awaitedStamp.map { "\(low) must pass \(ruler.unit.text($0))" }
    let ends = [
      (wait.map { Caption("earliest \($0)", or: $0, low) } ?? Caption(low), Spot(earliest - 2, y, .right)),
      (Caption(ruler.unit.text(reading + uncertainty)), Spot(latest + 2, y, .left)),
    ]
    for (caption, spot) in ends {
      clockLabels.append(RulerLabel(caption: caption, spots: [spot], style: style))
    }
  }

  /// Draws the clock's reading, as an arrow at the edge if it's off the axis.
  private mutating func drawReading(of clock: TimeRuler.Clock, on board: inout Board) {
    let reading = ruler.now + lane.clockError
    let window = scale.present.window
    let x = scale.present.x(of: reading)
    let scalar: Unicode.Scalar = window.contains(reading) ? "●" : reading < window.lowerBound ? "◄" : "►"
    board.put(scalar, board.theme.style(clock.state).adding(.bold), at: Point(x, y))
    board.reserve(Point(x, y))
    board.offer(.part, labeled: ["clock"], of: lane.node, at: Rect(cell: Point(x, y)))
    let value = ruler.unit.text(reading)
    let error = lane.clockError.clockErrorText
    let hasStamps = clock.uncertainty != nil && lane.marks.contains { $0.origin != nil }
    let brief = clock.labelsBounds || hasStamps ? "\(value), \(error)" : "clock \(error)"
    let caption =
      ruler.viewpoint == nil
      ? Caption(hasStamps ? brief : "clock \(value), \(error)", or: brief, error, value, state: .strong)
      : Caption("clock \(value)", or: value, state: .strong)
    let end = scale.present.x(of: reading + (clock.uncertainty ?? .zero))
    let beside = [Spot(max(end, nowX) + 2, y, .left)].filter { _ in end >= nowX && !clock.labelsBounds }
    if ruler.hasInstantMessages, x >= nowX {
      // The other rows belong to the arrows.
      let caption = Caption(caption.text, or: ruler.viewpoint == nil ? brief : value, state: .strong)
      clockLabels.insert(RulerLabel(caption: caption, spots: beside), at: 0)
      return
    }
    let afterNow = x > nowX ? labelRows.prefix(2).map { Spot(nowX + 2, $0, .left) } : []
    let beforeNow = (nowX - 12..<nowX).contains(x) ? [Spot(nowX - 2, y + 1, .right)] : []
    let places = beside + [Spot(x, y + 1, .center)] + afterNow + beforeNow + spots(around: x..<x + 1)
    clockLabels.insert(RulerLabel(caption: caption, spots: places, shortensToAvoidLines: true), at: 0)
  }

  // MARK: Labels

  /// - Parameter linkFault: What's wrong with the node's links, if anything.
  func drawLabels(on board: inout Board, linkFault: Caption?) {
    clockLabels.first?.draw(on: &board, in: row.area)
    for label in labels.suffix(2).reversed() { label.draw(on: &board, in: row.area) }
    for label in clockLabels.dropFirst() { label.draw(on: &board, in: row.area) }
    for remark in [linkFault, lane.remark, slowdownRemark(in: board.scene)] {
      guard let remark else { continue }
      RulerLabel(caption: remark, spots: remarkSpots, shortensToAvoidLines: true).draw(
        on: &board, in: row.area)
    }
    // Older labels get only one row, so that they don't pile up.
    let lowerRow = row.area.intersection(Rect(x: row.area.x, y: y + 1, width: row.area.width, height: 1))
    for label in labels.dropLast(2).reversed() { label.draw(on: &board, in: lowerRow) }
  }

  /// Says that the node is slow, unless its box or its remark does.
  private func slowdownRemark(in scene: Scene) -> Caption? {
    guard lane.remark == nil, row.gutter.height < 3, let factor = scene.node(lane.node)?.slowdown, factor > 1
    else { return nil }
    return Caption("slowed", or: "slow", state: .waiting)
  }

  /// The rows next to the track, best first.
  private var labelRows: [Int] { [y + 1, y - 1, y + 2, y - 2] }

  /// Returns the spots in another row that are directly above or below some columns.
  private func spots(along columns: Range<Int>, y: Int) -> [Spot] {
    let middle = (columns.lowerBound + columns.upperBound) / 2
    return [
      Spot(middle, y, .center), Spot(columns.lowerBound, y, .left), Spot(columns.upperBound - 1, y, .right),
    ]
  }

  /// Returns the spots on all sides of some columns, nearest first.
  private func spots(around columns: Range<Int>) -> [Spot] {
    let first = columns.lowerBound
    let last = columns.upperBound - 1
    let nearby = labelRows.map { y in
      spots(along: columns, y: y) + [Spot(last + 2, y, .left), Spot(first - 2, y, .right)]
    }
    let beside = [Spot(last + 2, y, .left), Spot(first - 2, y, .right)]
    return nearby[0] + nearby[1] + beside + nearby[2] + nearby[3]
  }

  /// Returns the spots in a row before and after some columns, skipping the line that marks the present.
  private func spots(beside columns: Range<Int>, y: Int) -> [Spot] {
    let before = Spot(columns.lowerBound - 2, y, .right)
    let after = Spot(
      (nowX - 1...nowX).contains(columns.upperBound) ? nowX + 2 : columns.upperBound + 1, y, .left)
    return columns.lowerBound > nowX ? [after] : [before, after]
  }

  private func spots(for mark: TimeRuler.Mark, at x: Int) -> [Spot] {
    let beside = ruler.hasInstantMessages ? spotsInOrder(beside: mark, at: x) : []
    // A timestamp's label goes above it, which leaves the row below for the clock's.
    let above = mark.origin == nil ? [] : spots(along: x..<x + 1, y: y - 1)
    let origin = mark.origin.flatMap(scale.x(ofEventAt:))
    let belowOrigin = origin.map { $0 < nowX ? spots(along: $0..<$0 + 1, y: y + 1) : [] } ?? []
    return beside + above + spots(awayFromNeighborOf: x) + spots(around: x..<x + 1) + belowOrigin
  }

  /// Returns a mark's spots on the track. The labels of marks that touch must still read in order of time.
  private func spotsInOrder(beside mark: TimeRuler.Mark, at x: Int) -> [Spot] {
    let sides = spots(beside: x..<x + 1, y: y)
    let touching = lane.marks.filter { other in
      other.label != nil && scale.x(ofEventAt: other.time).map { abs($0 - x) <= 1 } == true
    }
    if touching.contains(where: { $0.time > mark.time }) { return Array(sides.dropLast()) }
    return touching.contains { $0.time < mark.time } ? Array(sides.suffix(1)) : sides
  }

  /// Returns the spots that face away from a nearby mark, where it's clear whose a label is.
  private func spots(awayFromNeighborOf x: Int) -> [Spot] {
    let neighbors = lane.marks.filter { $0.label != nil }.compactMap { scale.x(of: $0.time) }
    let distance = neighbors.map { $0 - x }.filter { $0 != 0 }.min { abs($0) < abs($1) }
    guard let distance, abs(distance) < 12 else { return [] }
    return labelRows.prefix(2).map { Spot(x, $0, distance > 0 ? .right : .left) }
  }

  /// The spots for a remark. It's about the present, so those just to the right of that line come first.
  private var remarkSpots: [Spot] {
    let rows = row.gutter.height == 1 ? [y] : [y] + labelRows
    let area = row.area
    let after = stride(from: nowX + 2, to: area.maxX, by: 2).flatMap { x in rows.map { Spot(x, $0, .left) } }
    let before = stride(from: area.maxX - 1, to: area.x, by: -2).flatMap { x in
      rows.map { Spot(x, $0, .right) }
    }
    return after + before
  }
}

extension TimeRuler.Mark.Symbol {
  /// What a callout can call a mark, even one without a label.
  var name: String {
    switch self {
    case .beat: "beat"
    case .write: "write"
    case .reply: "reply"
    case .failure: "failure"
    }
  }

  var scalar: Unicode.Scalar {
    switch self {
    case .beat: "▲"
    case .write: "◆"
    case .reply: "○"
    case .failure: "×"
    }
  }
}

extension TimeRuler.Period.Texture {
  var scalar: Unicode.Scalar {
    switch self {
    case .solid: "█"
    case .thin: "━"
    case .hatched: "▒"
    case .crossed: "×"
    }
  }
}
