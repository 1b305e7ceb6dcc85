import Engine
import TUI

/// How large a side of a partition is, in words: all of its nodes, or only those that vote where some do.
struct SideWords {
  let nodes: Int
  let of: Int
  let isVote: Bool

  /// The size of the side on which these endpoints are.
  init(of side: some Sequence<NodeID>, in scene: Scene) {
    let all = scene.roster.nodes.indices.dropFirst(scene.firstVoter ?? 0).filter {
      scene.node(NodeID($0))?.isSpare != true
    }
    self.init(nodes: side.count { all.contains($0.index) }, of: all.count, isVote: scene.firstVoter != nil)
  }
  init(nodes: Int, of: Int, isVote: Bool = true) {
    self.nodes = nodes
    self.of = of
    self.isVote = isVote
  }

  /// `majority 3 of 5`, `minority 2 of 5`; `half 2 of 4`, of which neither has a majority. Where nobody
  /// votes, `3 of 5 nodes`.
  var text: String { isVote ? "\(word) \(short)" : "\(short) nodes" }
  var word: String { 2 * nodes > of ? "majority" : 2 * nodes == of ? "half" : "minority" }
  var short: String { "\(nodes) of \(of)" }
  var shortest: String { "\(nodes)/\(of)" }

  /// A place for words of `width` in one part of a room with a wall: as near to it as can be, away from cards
  /// and ways.
  static func place(
    _ width: Int, in part: Int, of wall: Wall, cards: [Rect], ways: CellSet, mayCross: Bool
  ) -> Point? {
    let room = wall.room
    var best: (cost: Int, point: Point)?
    let blocks = cards.map { $0.grown(by: 1, 0) }
    guard room.width > width + 2 else { return nil }
    for y in room.y..<room.maxY {
      for x in room.x + 1..<room.maxX - width {
        let run = Rect(x: x, y: y, width: width, height: 1)
        guard isFree(run, part, wall), blocks.allSatisfy({ $0.intersection(run).isEmpty }) else { continue }
        let crossed = (x..<run.maxX).count { ways.contains(Point($0, y)) }
        guard mayCross || crossed == 0 else { continue }
        // Below before above, so that words on both sides of an upright wall are level.
        let cost = 4 * distance(run, wall) + 6 * crossed + (room.maxY - y)
        if cost < best?.cost ?? .max { best = (cost, Point(x, y)) }
      }
    }
    return best?.point
  }
  private static func isFree(_ run: Rect, _ part: Int, _ wall: Wall) -> Bool {
    (run.x - 1...run.maxX).allSatisfy { wall.part(of: Point($0, run.y)) == part }
  }
  /// In columns, as the eye sees it; a blank or the next row is no distance.
  private static func distance(_ run: Rect, _ wall: Wall) -> Int {
    wall.cells.map { stone in
      let dx = max(0, run.x - stone.x, stone.x - run.maxX + 1)
      let dy = abs(stone.y - run.y)
      return dx + 2 * dy
    }.min() ?? 0
  }
}

extension NodeCard {
  /// The side of a partition on which a node is.
  struct Side {
    /// Nil for a node that was not put on any side.
    var number: Int?
    /// Nil while the sides are chosen.
    var size: SideWords?

    var name: String { number.map(Self.numeral) ?? "?" }
    /// The name of a side where there is one cell for it.
    var letter: String { number.map(Self.letter) ?? "?" }
    var words: String { size.flatMap { $0.isVote ? $0.word : nil } ?? "side \(name)" }

    /// `I`, `II`, `III`: neither a name of a node nor a key that selects one.
    static func numeral(_ side: Int) -> String {
      let few = ["I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X"]
      return few.indices.contains(side) ? few[side] : "\(side + 1)"
    }
    static func letter(_ side: Int) -> String {
      String(Character(Unicode.Scalar(UInt8(65 + min(25, max(0, side))))))
    }
  }
}
