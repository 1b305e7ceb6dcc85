import Diagrams
import Engine
import Lessons
import TUI

/// What a lesson's pause is pointing at. The stage dims every other node.
package struct Spotlight: Equatable, Sendable {
  /// The nodes to light up. If it's empty, nothing is dimmed.
  private var nodes: Set<NodeID> = []

  private(set) var callout: Pause.Callout?

  init() {}

  init(on pause: Pause, in roster: Roster) {
    nodes = pause.subjects(in: roster)
    callout = pause.callout
  }

  func dims(_ node: NodeID) -> Bool { !nodes.isEmpty && !nodes.contains(node) }

  /// Writes the callout next to its node. If there's no room there, it goes in the nearest blank space, with
  /// the node's name in front. Failing that, it's left out, since the pause's message says the same thing.
  func drawCallout(on board: inout Board) {
    guard !board.map.hasCallout else { return }
    guard let callout, board.options.viewpoint == nil, let places = board.map.places[callout.node] else {
      return
    }
    let style = board.theme.fill(.waiting)
    let text = " \(callout.text) "
    if let spot = places.flatMap({ Board.spots(width: text.columns, around: $0) }).first(where: board.isBlank)
    {
      board.write([Span(text, style)], at: Point(spot.x, spot.y))
      return
    }
    let namedText = " \(board.scene.roster.name(callout.node)):\(text)"
    guard let spot = Self.nearestBlankSpot(width: namedText.columns, to: places[0], on: board) else { return }
    board.write([Span(namedText, style)], at: Point(spot.x, spot.y))
  }

  private static func nearestBlankSpot(width: Int, to anchor: Rect, on board: Board) -> Rect? {
    // Any farther, and the callout would seem to belong to something else.
    let maxDistance = 8
    func distance(_ spot: Rect) -> Int {
      let columns = max(0, spot.x - anchor.maxX, anchor.x - spot.maxX)
      let rows = max(0, spot.y - anchor.maxY, anchor.y - spot.maxY)
      // A cell is about twice as tall as it is wide.
      return columns + 2 * rows
    }
    let spots = (0..<board.bounds.height).flatMap { y in
      stride(from: 1, to: board.bounds.width - width, by: 2).map {
        Rect(x: $0, y: y, width: width, height: 1)
      }
    }
    return spots.filter { distance($0) <= maxDistance && board.isBlank($0) }.min {
      distance($0) < distance($1)
    }
  }
}
