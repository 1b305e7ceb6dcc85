import Engine
import Figures
import TUI

/// A callout's text with a pointer, and the straight line, or stem, that joins it to its target.
///
///     target ──── ◄ text
///            stem
///
/// To place one, we walk outward from every cell around the target, and try the text at each step. Each
/// candidate has a cost, for what it hides and for how hard its stem is to follow. The cheapest wins.
struct CalloutBubble {
  /// Penalties, relative to one column of stem.
  private enum Cost {
    static let stemColumn = 1
    static let stemRow = 2

    /// For each better anchor that the bubble passes over, and the most that those add up to.
    static let skippedAnchor = 5
    static let maxForSkippedAnchors = 20

    /// The most for a vertical stem that's off center.
    static let maxOffCenter = 4

    // For each cell that the stem crosses. It passes over lines, and behind text and symbols.
    static let overReservedBlank = 2
    static let overLine = 3
    static let overLitLine = 8
    static let behindText = 16
    static let behindLitText = 30
    static let enteringBox = 30

    // For a bubble that covers lines: once, and then for each cell.
    static let coveringAnyLine = 4
    static let coveredLineCell = 1
    static let coveredLitLineCell = 12

    /// At this cost, naming the target is clearer than pointing at it.
    static let limit = 70
  }

  /// A cell next to the target where a stem could start, heading away from it.
  private typealias StemStart = (cell: Point, heading: Heading, cost: Int)

  /// With a stem of more cells than this, a bubble inside a table would seem to be about the rows around it.
  private static let maxStemInTable = 3

  private let text: String
  private let origin: Point
  private let stem: [Point]
  private let cost: Int

  /// Returns the cheapest bubble, or nil if they all cost too much.
  /// - Parameter anchors: The areas that it could point at, best first.
  static func best(saying words: String, at anchors: [CalloutTargets.Anchor], on board: borrowing Board)
    -> CalloutBubble?
  {
    var best: CalloutBubble?
    for (rank, anchor) in anchors.enumerated() {
      let otherCards = cards(on: board, apartFrom: anchor.area)
      let anchorCost = min(rank * Cost.skippedAnchor, Cost.maxForSkippedAnchors)
      for start in stemStarts(around: anchor, baseCost: anchorCost) {
        let limit = best?.cost ?? Cost.limit
        if let better = cheapest(saying: words, from: start, avoiding: otherCards, below: limit, on: board) {
          best = better
        }
      }
    }
    return best
  }

  /// Returns the cards that a target isn't on. A stem through one of them would seem to point at that card.
  private static func cards(on board: borrowing Board, apartFrom target: Rect) -> [Rect] {
    board.map.places.sorted { $0.key < $1.key }.flatMap(\.value).filter { $0.intersection(target).isEmpty }
  }

  /// Returns the cells around an anchor. The farther one is from the middle of its side, the more it costs.
  private static func stemStarts(around anchor: CalloutTargets.Anchor, baseCost: Int) -> [StemStart] {
    let area = anchor.area
    var starts: [StemStart] = []
    for x in area.x..<area.maxX where !anchor.isSidewaysOnly {
      let cost = baseCost + min(Cost.maxOffCenter, abs(x - area.middle.x))
      starts += [(Point(x, area.y - 1), .up, cost), (Point(x, area.maxY), .down, cost)]
    }
    for y in area.y..<area.maxY {
      let cost = baseCost + abs(y - area.middle.y)
      starts += [(Point(area.maxX, y), .right, cost), (Point(area.x - 1, y), .left, cost)]
    }
    return starts
  }

  /// Extends a stem one cell at a time, and returns the cheapest bubble on it that costs less than `limit`.
  private static func cheapest(
    saying words: String, from start: StemStart, avoiding cards: [Rect], below limit: Int,
    on board: borrowing Board
  ) -> CalloutBubble? {
    let isVertical = start.heading == .up || start.heading == .down
    var best: CalloutBubble?
    var costToBeat = limit
    var stem: [Point] = []
    var stemCost = start.cost
    var cell = start.cell
    while board.bounds.contains(cell), stemCost < costToBeat {
      if cards.contains(where: { $0.contains(cell) }) { break }
      // Directly beside its target, a bubble would read as part of the target's text.
      let touchesSide = !isVertical && stem.isEmpty
      for (text, x) in forms(of: words, at: cell.x, start.heading) where !touchesSide {
        let area = Rect(x: x, y: cell.y, width: text.columns, height: 1)
        if stem.count > maxStemInTable, board.occupancy.isBetweenRowsOfText(area) { continue }
        guard let textCost = cost(ofCovering: area, on: board), stemCost + textCost < costToBeat else {
          continue
        }
        costToBeat = stemCost + textCost
        best = CalloutBubble(text: text, origin: area.origin, stem: stem, cost: costToBeat)
      }
      stemCost += isVertical ? Cost.stemRow : Cost.stemColumn
      stemCost += cost(ofCrossing: cell, on: board)
      // A stem may leave the box that it starts in, but one that enters a box would seem to end there.
      if board.content(at: cell) == .border, !stem.isEmpty { stemCost += Cost.enteringBox }
      stem.append(cell)
      cell = cell.moved(start.heading)
    }
    return best
  }

  /// Returns the ways to write a bubble that meets its stem in column `x`, each with its first column.
  private static func forms(of words: String, at x: Int, _ heading: Heading) -> [(text: String, x: Int)] {
    let width = words.columns + 4  // The pointer and three blanks.
    let pointer = heading == .up ? "▼" : "▲"
    return switch heading {
    case .right: [(" ◄ \(words) ", x)]
    case .left: [(" \(words) ► ", x + 1 - width)]
    case .up, .down: [(" \(pointer) \(words) ", x - 1), (" \(words) \(pointer) ", x + 2 - width)]
    }
  }

  /// Returns the cost of hiding what's in an area, or nil if it holds anything but lines and background.
  private static func cost(ofCovering area: Rect, on board: borrowing Board) -> Int? {
    if board.occupancy.hasRoom(for: area, over: .background) { return 0 }
    guard board.occupancy.hasRoom(for: area, over: .lines) else { return nil }
    var cost = Cost.coveringAnyLine
    for x in area.x..<area.maxX {
      let occupant = board.occupancy[Point(x, area.y)]
      if occupant.content == .line { cost += occupant.isLit ? Cost.coveredLitLineCell : Cost.coveredLineCell }
    }
    return cost
  }

  private static func cost(ofCrossing cell: Point, on board: borrowing Board) -> Int {
    let occupant = board.occupancy[cell]
    let isBlank = occupant.content == .empty || occupant.content == .background
    if isBlank { return occupant.isReserved ? Cost.overReservedBlank : 0 }
    if isHidden(at: cell, on: board) { return occupant.isLit ? Cost.behindLitText : Cost.behindText }
    return occupant.isLit ? Cost.overLitLine : Cost.overLine
  }

  /// Returns whether the stem has to pass behind a cell, because it holds text or a symbol.
  private static func isHidden(at cell: Point, on board: borrowing Board) -> Bool {
    if [.empty, .background, .line, .border].contains(board.content(at: cell)) { return false }
    // Blanks and half blocks have nothing to read, so the stem may cover them.
    let isPadding = " ▄▀".unicodeScalars.contains(board.canvas[cell].scalar)
    return !isPadding
  }

  func draw(on board: inout Board) {
    board.write([Span(text, board.theme.fill(.waiting))], at: origin)
    for cell in stem where !Self.isHidden(at: cell, on: board) {
      let isInPhrase: Bool = [cell.moved(.left), cell, cell.moved(.right)].allSatisfy {
        board.content(at: $0) == .text && (board.canvas[$0].scalar == " ") == ($0 == cell)
      }
      if isInPhrase { continue }
      board.overwrite(cell.y == origin.y ? "─" : "│", board.theme.style(Role.waiting), at: cell, as: .line)
    }
  }
}
