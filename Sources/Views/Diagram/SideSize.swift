import Engine
import TUI

/// The size of one side of a partition. If the system votes, only voting nodes count.
struct SideSize {
  let nodeCount: Int
  /// The number of nodes that count, on all sides together.
  let total: Int
  /// Whether the system votes, so that majorities matter.
  let isVoting: Bool

  /// Measures the side that consists of the given endpoints.
  init(of side: some Sequence<NodeID>, in scene: Scene) {
    let countedNodes = scene.roster.nodes.indices.dropFirst(scene.firstVoter ?? 0).filter {
      scene.node(NodeID($0))?.isSpare != true
    }
    self.init(
      nodeCount: side.count { countedNodes.contains($0.index) }, total: countedNodes.count,
      isVoting: scene.firstVoter != nil)
  }

  init(nodeCount: Int, total: Int, isVoting: Bool = true) {
    self.nodeCount = nodeCount
    self.total = total
    self.isVoting = isVoting
  }

  /// The size in full, such as `majority 3 of 5` or `half 2 of 4`. If the system doesn't vote, it's
  /// `3 of 5 nodes`.
  var text: String { isVoting ? "\(quorumStatus) \(shortText)" : "\(shortText) nodes" }

  /// The word `majority`, `minority` or `half`.
  var quorumStatus: String {
    if 2 * nodeCount == total { return "half" }
    return 2 * nodeCount > total ? "majority" : "minority"
  }

  var shortText: String { "\(nodeCount) of \(total)" }
  var fractionText: String { "\(nodeCount)/\(total)" }

  /// Finds a position for a label in one of the areas that the partition's wall separates, as close to the
  /// wall as possible and clear of cards. The label covers links only if `mayCoverLinks` is set.
  static func labelPosition(
    width: Int, in area: Int, of wall: Wall, cards: [Rect], linkCells: CellSet, mayCoverLinks: Bool
  ) -> Point? {
    let bounds = wall.bounds
    var best: (cost: Int, point: Point)?
    let obstacles = cards.map { $0.grown(by: 1, 0) }
    guard bounds.width > width + 2 else { return nil }
    for y in bounds.y..<bounds.maxY {
      for x in bounds.x + 1..<bounds.maxX - width {
        let labelRect = Rect(x: x, y: y, width: width, height: 1)
        guard isFree(labelRect, area, wall), obstacles.allSatisfy({ $0.intersection(labelRect).isEmpty })
        else { continue }
        let crossingCount = (x..<labelRect.maxX).count { linkCells.contains(Point($0, y)) }
        guard mayCoverLinks || crossingCount == 0 else { continue }
        // Prefer lower rows, so that the labels on both sides of a vertical wall line up.
        let cost = 4 * distance(labelRect, wall) + 6 * crossingCount + (bounds.maxY - y)
        if cost < best?.cost ?? .max { best = (cost, Point(x, y)) }
      }
    }
    return best?.point
  }

  private static func isFree(_ labelRect: Rect, _ area: Int, _ wall: Wall) -> Bool {
    (labelRect.x - 1...labelRect.maxX).allSatisfy { wall.area(of: Point($0, labelRect.y)) == area }
  }

  /// Returns the visual distance from a label to the nearest wall cell, in columns.
  private static func distance(_ labelRect: Rect, _ wall: Wall) -> Int {
    wall.cells.map { cell in
      let dx = max(0, labelRect.x - cell.x, cell.x - labelRect.maxX + 1)
      let dy = abs(cell.y - labelRect.y)
      return dx + 2 * dy
    }.min() ?? 0
  }
}

extension NodeCard {
  /// The side of a partition that a node is on.
  struct Side {
    /// The index of the side, or nil if the node isn't assigned to one.
    var number: Int?

    /// The size of the side, or nil while the partition is being edited.
    var size: SideSize?

    var name: String { number.map(Self.numeral) ?? "?" }

    /// A one-character name for the side.
    var letter: String { number.map(Self.letter) ?? "?" }

    /// The text for a card's border, such as `majority` or `side II`.
    var label: String {
      if let size, size.isVoting { return size.quorumStatus }
      return "side \(name)"
    }

    /// Returns a Roman numeral, which can't be mistaken for a node's name or a keyboard shortcut. Sides
    /// beyond the tenth get Arabic numerals.
    static func numeral(_ side: Int) -> String {
      let numerals = ["I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X"]
      return numerals.indices.contains(side) ? numerals[side] : "\(side + 1)"
    }

    static func letter(_ side: Int) -> String {
      String(Character(Unicode.Scalar(UInt8(ascii: "A") + UInt8(min(25, max(0, side))))))
    }
  }
}
