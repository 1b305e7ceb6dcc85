import Engine
import Figures
import TUI

/// Draws a cluster's links: first the lines, then the arrowheads, and then the labels.
///
///     n1 ───── append ─────► n2
///     n1 ───────┃            n3
///
/// A partition is drawn as a wall (`┃`). A link that runs into it stops there, and is called a stub.
///
/// A *directed* link is an arrow, and an undirected one only shows who's a neighbor. An *optional* link is
/// one example of many. A link's state sets its color: `.bad` for a failure, and `.muted` for gray.
///
/// Three kinds of links may be left out: a crashed node's arrows, redundant stubs (`showsStub`), and optional
/// links that would add clutter (`allowsOptionalLink` and `isClear`).
struct ClusterLinks {
  private struct DrawnLink {
    let link: Cluster.Link

    /// The cells from the sender to the receiver. A stub's last cell is in the wall.
    let cells: [Point]
  }

  private static let maxOptionalLinks = 2

  /// The fewest cells that an optional link needs to be recognizable as an arrow.
  private static let minOptionalLength = 8

  let links: [Cluster.Link]

  /// The cells of the partition's wall, if there is one.
  var wall: Set<Point> = []

  /// - Parameter beforeLabels: Runs once the arrows are drawn, so that the caller can use the free space
  ///   before the labels take it.
  func draw(on board: inout Board, beforeLabels: (inout Board) -> Void = { _ in }) {
    // Tells the code that marks faults and deliveries that these lines have their own arrowheads and colors.
    board.map.hasDirectedWires = true
    let drawnLinks = drawLines(on: &board)
    for drawn in drawnLinks { drawArrowhead(of: drawn, on: &board) }
    beforeLabels(&board)
    guard !board.options.isPreview else { return }
    for drawn in drawnLinks { drawLabel(of: drawn, among: drawnLinks, on: &board) }
  }

  // MARK: Lines

  /// Draws the links that are worth showing, and records them as routes for messages to follow.
  private func drawLines(on board: inout Board) -> [DrawnLink] {
    var drawnLinks: [DrawnLink] = []
    for link in links {
      guard let line = board.map.line(Direction(link.from, link.to)) else { continue }
      // A crashed node sends nothing, so its arrows are left out unless they show a failure.
      if link.isDirected, link.state != .bad, board.scene.isDown(link.from) { continue }
      let stubLength = line.cells.firstIndex(where: wall.contains)
      if let stubLength, !showsStub(of: link, length: stubLength, on: board) { continue }
      if link.isOptional {
        guard allowsOptionalLink(from: link.from, after: drawnLinks), isClear(line, on: board) else {
          continue
        }
      }

      // A stub is gray, because a red one would look like part of the wall.
      let state: State = stubLength == nil ? link.state : .muted
      let isIdle = !link.isDirected && link.state == .muted
      let stubRange: Range<Int>? = stubLength.map { 0..<$0 }
      // A nil range draws the whole line, and a nil style draws a plain wire that labels may cover.
      line.draw(stubRange, style: isIdle ? nil : board.theme.style(state), on: &board)

      // One route serves both directions.
      let hasRoute = drawnLinks.contains { Set([$0.link.from, $0.link.to]) == [link.from, link.to] }
      if !hasRoute { board.route(from: link.from, to: link.to, along: line.cells) }
      let cells: [Point] = if let stubLength { Array(line.cells[...stubLength]) } else { line.cells }
      drawnLinks.append(DrawnLink(link: link, cells: cells))
    }
    return drawnLinks
  }

  /// Returns whether to draw a link that runs into the wall. One arrow is enough to show that a sender is
  /// blocked, so unless values travel, only the shortest of its stubs with the same label is drawn.
  private func showsStub(of link: Cluster.Link, length: Int, on board: Board) -> Bool {
    guard link.isDirected, !link.isOptional else { return false }
    // A value may slide along any of them.
    if board.carriesValues { return true }
    // A stub of length 0 would be invisible, so it ranks last. The receiver's ID breaks ties.
    func rank(length: Int, receiver: NodeID) -> (Int, NodeID) { (length == 0 ? .max : length, receiver) }
    let hasBetterStub = links.contains { other in
      guard other.from == link.from, other.label == link.label, !other.isOptional,
        let line = board.map.line(Direction(other.from, other.to)),
        let otherLength = line.cells.firstIndex(where: wall.contains)
      else { return false }
      return rank(length: otherLength, receiver: other.to) < rank(length: length, receiver: link.to)
    }
    return !hasBetterStub
  }

  /// Optional links are only examples, so just a few are drawn, from nodes that have no link yet.
  private func allowsOptionalLink(from sender: NodeID, after drawnLinks: [DrawnLink]) -> Bool {
    let hasLink = drawnLinks.contains { $0.link.from == sender || $0.link.to == sender }
    return !hasLink && drawnLinks.count(where: \.link.isOptional) < Self.maxOptionalLinks
  }

  /// Returns whether a line is long enough, is unobstructed, and has a blank margin except near its ends.
  private func isClear(_ line: LinkLine, on board: Board) -> Bool {
    guard line.cells.count >= Self.minOptionalLength, line.cells.allSatisfy(board.isFree) else {
      return false
    }
    let cellsNearEnd = 2
    let innerCells = line.cells.dropFirst(cellsNearEnd).dropLast(cellsNearEnd)
    return innerCells.allSatisfy { board.occupancy.hasRoom(for: Rect(cell: $0), over: .nothing, margin: 1) }
  }

  private func drawArrowhead(of drawn: DrawnLink, on board: inout Board) {
    let link = drawn.link
    guard link.isDirected, !board.scene.isDown(link.from) else { return }
    // Nothing arrives over a severed (cut or partitioned) link, so it gets no arrowhead.
    if let status = board.scene.links[Direction(link.from, link.to)], status.isSevered { return }
    let style = board.theme.style(link.state == .muted ? .normal : link.state)
    board.arrowhead(on: drawn.cells, into: board.map.anchors[link.to], style: style)
  }

  // MARK: Labels

  private func drawLabel(of drawn: DrawnLink, among drawnLinks: [DrawnLink], on board: inout Board) {
    let link = drawn.link
    guard let label = link.label else { return }
    // If both directions have labels, each one goes near its own arrowhead.
    let isTwoWay = links.contains { $0.from == link.to && $0.to == link.from && $0.label != nil }
    if isTwoWay, writeAtHead(label, of: drawn.cells, on: &board) { return }

    // Arrows from one sender can overlap. A failed link's label avoids the cells and the arrowheads of the
    // working ones, or they would seem to have failed too.
    let arrowsToAvoid = link.state == .bad ? workingArrows(from: link.from, among: drawnLinks) : []
    let ownCells = drawn.cells.filter { cell in !arrowsToAvoid.contains { $0.cells.contains(cell) } }
    guard let lastCell = ownCells.last else { return }
    let arrowheads: [Point] = arrowsToAvoid.compactMap(\.cells.last)
    let obstacles = arrowheads + tailsOfClientArrows(unrelatedTo: link, among: drawnLinks, on: board)

    // Aim for the middle, or three quarters of the way to the head if the reverse link has a label too.
    let preferredIndex: Int = isTwoWay ? ownCells.count * 3 / 4 : ownCells.count / 2
    let didFit = board.label(label, near: ownCells[preferredIndex], avoiding: obstacles) != nil
    if !didFit, wall.contains(lastCell) { board.label(label, near: lastCell, avoiding: obstacles) }
  }

  private func workingArrows(from sender: NodeID, among drawnLinks: [DrawnLink]) -> [DrawnLink] {
    drawnLinks.filter { $0.link.state != .bad && $0.link.isDirected && $0.link.from == sender }
  }

  /// Returns the first cell of each arrow from a client that isn't an end of `link`. A label next to such a
  /// cell would seem to describe the client's arrow.
  private func tailsOfClientArrows(
    unrelatedTo link: Cluster.Link, among drawnLinks: [DrawnLink], on board: Board
  ) -> [Point] {
    drawnLinks.compactMap { other in
      let sender = other.link.from
      guard sender != link.from, sender != link.to, other.link.isDirected, board.scene.roster.isClient(sender)
      else { return nil }
      return other.cells.first
    }
  }

  /// Writes a label next to the head of a horizontal arrow: above one that points right, and below one that
  /// points left. Returns false if the arrow isn't horizontal or the label doesn't fit.
  ///
  ///               ping →
  ///     n1 ◄─────────────► n2
  ///         ← pong
  private func writeAtHead(_ label: Caption, of cells: [Point], on board: inout Board) -> Bool {
    guard let head = cells.last, head.y == cells[0].y else { return false }
    // Stay clear of the arrowhead at each end. `.right` aligns the end of the text with the spot.
    let width = cells.count - 2
    let isRightward = head.x > cells[0].x
    let above = Spot(head.x - 1, head.y - 1, .right, width: width)
    let below = Spot(head.x + 1, head.y + 1, width: width)
    let caption = label.map { isRightward ? "\($0) →" : "← \($0)" }
    return board.label(caption, at: [isRightward ? above : below], over: .background) != nil
  }
}
