import Engine
import Figures
import TUI

/// Adds what the figures had no place for: wrong clocks, backlogs, and the timers of nodes without a box.
enum NodeMarks {
  /// The most timers beside names, or wrong clocks at the edge of the stage. Any more would bury the figure.
  private static let maxNotes = 3

  /// - Parameter state: The color of the words.
  static func drawClockErrors(as state: State, on board: inout Board) {
    let skewed = board.scene.nodes.filter(\.hasWrongClock)
    var unplaced: [NodeSnapshot] = []
    for node in skewed.filter({ !isStated(errorOf: $0, among: skewed, in: board.map) }) {
      let caption = caption(forClockError: node.clockError).with(state)
      if !board.annotate(node.id, with: caption) { unplaced.append(node) }
    }
    for node in unplaced.sorted(by: { $0.clockError.magnitude > $1.clockError.magnitude }).prefix(maxNotes) {
      let caption = caption(forClockError: node.clockError).with(state).map { "\(node.name)'s \($0)" }
      board.mention(caption, near: [node.id], isEssential: true)
    }
  }

  static func drawBacklogs(on board: inout Board) {
    for node in board.scene.nodes.filter({ $0.backlog != nil }).prefix(maxNotes) {
      guard let backlog = node.backlog, let places = board.map.places[node.id] else { continue }
      let card = places.map { $0.extended(.down, by: 1) }
      let isStated = board.map.texts.contains {
        $0.text == backlog.shortText && $0.area.overlaps(anyOf: card)
      }
      if isStated || board.annotate(node.id, with: backlog) { continue }
      board.mention(backlog.map { "\($0) for \(node.name)" }, near: [node.id], isEssential: false)
    }
  }

  static func drawCountdowns(on board: inout Board) {
    let countdowns = board.map.unplacedCountdowns.sorted {
      ($0.value.barFraction, $0.key) < ($1.value.barFraction, $1.key)
    }
    for (node, countdown) in countdowns.prefix(maxNotes) {
      guard let time = countdown.timeLeft else { continue }
      let caption = countdown.caption(withTime: abbreviated(time))
      // In a crowd, one of the first timers to run out is enough.
      if board.annotate(node, with: caption), countdowns.count > maxNotes { return }
    }
  }

  private static func caption(forClockError error: Duration) -> Caption {
    let offset = error.clockOffsetText
    let compact = offset.replacing(".0 ", with: " ")
    return Caption("clock \(error.clockErrorText)", or: "clock \(offset)", "clock \(compact)")
  }

  /// Returns whether a picture that's about clocks already says how wrong a node's is.
  private static func isStated(errorOf node: NodeSnapshot, among nodes: [NodeSnapshot], in map: StageMap)
    -> Bool
  {
    let error = node.clockError.clockErrorText
    let statements = map.texts.filter { $0.text == error || $0.text.hasSuffix(" \(error)") }
    return statements.contains { $0.area.overlaps(anyOf: map.places[node.id] ?? []) }
      || statements.count >= nodes.count { $0.clockError.clockErrorText == error }
  }
}

extension NodeSnapshot {
  /// How many messages the node will find when it thaws, or nil if it isn't frozen or has none.
  var backlog: Caption? {
    guard condition == .frozen, queuedMessageCount > 0 else { return nil }
    return Caption(
      "\(counted(queuedMessageCount, "message")) waiting", or: "\(queuedMessageCount) waiting",
      state: .waiting)
  }

  /// Whether the node's clock is far enough off for a picture to say so. The offset that it started with
  /// doesn't count, since every clock has one.
  package var hasWrongClock: Bool {
    min(clockError.magnitude, (clockError - initialClockError).magnitude) >= .milliseconds(1)
      && condition != .down && !isSpare
  }
}

extension Board {
  /// Writes a few words on a node's bottom border or beside it, and returns whether there was room.
  @discardableResult
  mutating func annotate(_ node: NodeID, with caption: Caption) -> Bool {
    guard let place = map.places[node]?.first else { return false }
    if label(caption, onBorderOf: place) != nil { return true }
    // Words that are just as close to another node might seem to be about that one.
    let others = map.places.filter { $0.key != node }.values.joined().map { $0.widened(by: 3) }
    func isClear(_ area: Rect) -> Bool {
      !area.overlaps(anyOf: others) && occupancy.hasRoom(for: area, over: .lines, margin: 1)
    }
    let beside = (place.y..<place.maxY).flatMap { Spot.beside(place, y: $0) }
    return caption.alternatives.contains { wording in
      let spots = beside.filter { isClear($0.area(width: wording.text.columns)) }
      return label(wording, at: spots, over: .background) != nil
    }
  }

  /// Writes a caption that names its own subject, as close to one of the nodes as there's room.
  ///
  /// - Parameter isEssential: Whether it's better to cover a stretch of a line than to leave it out.
  /// - Returns: Whether there was room.
  @discardableResult
  mutating func mention(_ caption: Caption, near nodes: [NodeID], isEssential: Bool) -> Bool {
    let places = nodes.flatMap { map.places[$0] ?? [] }
    for place in places where label(caption, at: Spot.around(place), over: .background) != nil { return true }
    let inside = bounds.inset(left: 1, right: 1)
    let origin = places.first.map { Point($0.x, $0.maxY) } ?? Point(inside.x, inside.maxY)
    let columns = (inside.x..<inside.maxX).sorted { abs($0 - origin.x) < abs($1 - origin.x) }
    let rows = (inside.y..<inside.maxY).sorted { abs($0 - origin.y) < abs($1 - origin.y) }
    var spots: [Spot] = []
    for y in rows {
      for x in columns where isFree(Point(x, y)) { spots.append(Spot(x, y)) }
    }
    if labelApart(caption, at: spots, within: inside) != nil { return true }
    guard isEssential else { return false }
    let covers: [(Occupancy.Cover, margin: Int)] = [(.background, 0), (.lines, 2), (.lines, 0)]
    return covers.contains { label(caption, at: spots, over: $0, margin: $1, within: inside) != nil }
  }

  /// Marks a node that has no room for words with one character, in a cell that its card offers.
  mutating func badge(_ node: NodeID, with symbol: String, state: State) {
    let cells = map.badgeCells[node] ?? []
    guard let cell = cells.first(where: { bounds.contains($0) && content(at: $0) != .text }) ?? cells.last
    else { return }
    overwrite(symbol, theme.style(state).adding(.bold), at: cell)
    reserve(cell)
  }
}
