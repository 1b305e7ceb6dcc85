import Engine
import Figures
import TUI

/// Marks where messages have just been lost, and labels the two most important losses.
///
/// Losses are grouped by site: the crashed node, the partition's wall or the link that stopped them. One loss
/// represents each site, and gets its label. Drawing takes three steps:
///
/// 1. Rank the sites (`sortedByImportance`).
/// 2. Mark the representatives of the top two sites. Other losses get marks only if the figure draws their
///   link, or the message is *singled out*: selected by the learner, or pointed at by a lesson's callout.
/// 3. Label those representatives, or only the first among the arrows of a crowded stage.
///
/// A site has no label while `WallMarks` is showing one of its messages. Nothing depends on earlier frames,
/// so seeking to a moment draws what playing to it does.
///
/// Only the mark and its label are red. A red path would look like a broken link.
enum LossMarks {
  /// The most sites that get marks, and the most that get labels.
  private static let maxSites = 6
  private static let maxLabels = 2

  /// A loss at the receiver is marked in one of this many open cells at the end of its route. An open cell
  /// isn't reserved and has no text, but it may have a line.
  private static let cellsNearReceiver = 3

  /// A link that's drawn, has no fault, and has no crashed end. A mark on it would make it look broken.
  private typealias WorkingWire = (link: Direction, cells: [Point])

  /// A loss to label, with the path to its mark if it has one.
  private typealias PendingLabel = (loss: Loss, path: ArraySlice<Point>)

  private struct Mark {
    let loss: Loss

    /// The message's route, up to where it was lost.
    let path: ArraySlice<Point>

    var cell: Point { path[path.endIndex - 1] }
  }

  /// - Parameter region: Where labels may go.
  static func draw(on board: inout Board, in region: Rect, captions: MessageCaptions) {
    let sites = sites(on: board)
    guard !sites.isEmpty else { return }
    let wires = workingWires(on: board)
    var labels: [PendingLabel] = []
    for losses in sites {
      let getsLabel = labels.count < maxLabels
      let candidates = getsLabel ? losses : losses.filter { isAlwaysMarked($0, on: board) }
      let label = drawMarks(for: candidates, among: wires, on: &board)
      if getsLabel, let label { labels.append(label) }
    }
    if board.isCrowded, board.map.hasDirectedWires { labels = Array(labels.prefix(1)) }
    labels.removeAll { !needsLabel($0.loss, on: board) }
    guard !labels.isEmpty else { return }
    let routes = board.map.routeCells
    for (loss, path) in labels {
      let others = wires.filter { $0.link != loss.link && $0.link != loss.link.reversed }.flatMap(\.cells)
      let view = LossLabelView(loss: loss, path: path, wires: Set(others), routes: routes, region: region)
      board.draw(lit: board.options.spotlight.isAbout(loss.message)) {
        view.draw(captions: captions, on: &$0)
      }
    }
  }

  private static func workingWires(on board: Board) -> [WorkingWire] {
    board.map.drawnLinks.compactMap { link in
      let hasFault = board.scene.links[link] != nil
      if hasFault || board.scene.isDown(link.from) || board.scene.isDown(link.to) { return nil }
      return (link: link, cells: board.map.route(link) ?? [])
    }
  }

  /// Draws one site's marks, and returns the label for the loss that represents it.
  private static func drawMarks(for losses: [Loss], among wires: [WorkingWire], on board: inout Board)
    -> PendingLabel?
  {
    func rank(_ mark: Mark) -> (Int, NodeID, NodeID) {
      (mark.path.count, mark.loss.link.from, mark.loss.link.to)
    }
    let marks = losses.compactMap { mark(for: $0, among: wires, on: board) }.sorted { rank($0) < rank($1) }
    // Prefer a loss that gets a mark anyway, and then the one with the shortest path. Which came last doesn't
    // matter, so the label stays on one link.
    let markable: [Loss] = marks.map(\.loss)
    let unmarkable = losses.min { ($0.link.from, $0.link.to) < ($1.link.from, $1.link.to) }
    guard
      let representative = markable.first(where: { isAlwaysMarked($0, on: board) }) ?? markable.first
        ?? unmarkable
    else { return nil }
    for mark in marks where isAlwaysMarked(mark.loss, on: board) || mark.loss == representative {
      draw(mark, on: &board)
    }
    return (representative, marks.first { $0.loss == representative }?.path ?? [])
  }

  /// Returns whether a loss is marked even if it doesn't represent its site.
  private static func isAlwaysMarked(_ loss: Loss, on board: Board) -> Bool {
    board.map.isDrawn(loss.link) || board.options.singlesOut(loss.message)
  }

  private static func needsLabel(_ loss: Loss, on board: Board) -> Bool {
    let options = board.options
    if board.map.blockedMessages.contains(where: { $0.loss.site == loss.site }) { return false }
    // Where values travel, words about anything else would compete with them, and the fault shows why.
    if board.carriesValues, ![.random, .dropped, .corrupted, .messageKindCut].contains(loss.reason) {
      return false
    }
    // A loss at a crashed node is self-explanatory, so leave the room for a callout that points at a node.
    if case .crashedNode = loss.site, case .node? = options.spotlight.callout?.target { return false }
    let isExplainedByCallout = options.spotlight.message == loss.message
    return !options.isPreview && !isExplainedByCallout
  }

  // MARK: Choosing the sites

  /// Returns the losses to show, grouped by site, with the most important site first.
  private static func sites(on board: Board) -> [[Loss]] {
    let recent = board.scene.losses.filter { loss in
      (loss.isCurrent(in: board.scene) || board.options.singlesOut(loss.message))
        && board.map.route(loss.link) != nil
        // A value that rests against a crashed node has brought its own cross.
        && !(loss.isAtCrashedNode && board.map.blockedMessages.contains { $0.loss.link == loss.link })
    }
    let sites = Dictionary(grouping: recent, by: \.site).sorted { $0.key < $1.key }.map(\.value)
    return Array(sortedByImportance(sites, on: board).prefix(maxSites))
  }

  /// Puts the sites of singled-out messages first. The rest go round-robin by the fault that caused them,
  /// latest fault first, so that one fault can't use every label.
  private static func sortedByImportance(_ sites: [[Loss]], on board: Board) -> [[Loss]] {
    // Lower rounds go first. A fault's first site is in round 1, its second in round 2, and so on. If a crash
    // has site A, and a later fault has sites B and C, the order is B, A, C.
    let singledOutRound = 0
    var siteCountByFault: [Int: Int] = [:]
    let ranked = sites.map { losses -> (round: Int, faultIndex: Int, losses: [Loss]) in
      let faultIndex = board.scene.traceIndex(ofLatestFault: { fault in losses[0].isCaused(by: fault) })
      siteCountByFault[faultIndex, default: 0] += 1
      let isSingledOut = losses.contains { board.options.singlesOut($0.message) }
      return (
        round: isSingledOut ? singledOutRound : siteCountByFault[faultIndex, default: 0], faultIndex, losses
      )
    }
    let sorted = ranked.sorted { first, second in
      if first.round != second.round { return first.round < second.round }
      return first.faultIndex > second.faultIndex
    }
    return sorted.map(\.losses)
  }

  // MARK: Placing a mark

  /// Returns where to mark a loss, or nil if every place would be misleading.
  private static func mark(for loss: Loss, among wires: [WorkingWire], on board: Board) -> Mark? {
    let link = loss.link
    guard let route = board.map.route(link) else { return nil }
    let isAtReceiver = loss.site == .crashedNode(link.to) || loss.reason == .corrupted
    // If the learner tampered with the message or singled it out, even an ambiguous mark is better than none.
    let mustShow = [.dropped, .corrupted].contains(loss.reason) || board.options.singlesOut(loss.message)

    // A barrier is a wall or a cut. No mark goes beyond one.
    let barrier = route.firstIndex(where: board.map.isBarrier)
    if let barrier {
      // The barrier stopped the message, unless it was lost at the receiver, at random or by a `drop`
      // command. That leaves partitions and cuts.
      let wasBlocked = !isAtReceiver && loss.reason != .random && loss.reason != .dropped
      if wasBlocked { return Mark(loss: loss, path: route[...barrier]) }
      // The receiver is beyond the barrier, and a mark on this side would blame the wrong fault.
      if isAtReceiver, !mustShow { return nil }
    }

    let ideal = idealIndex(for: loss, on: route, isAtReceiver: isAtReceiver, board: board)
    let openIndices = route.indices.prefix(barrier ?? route.count).filter { board.isOpen(route[$0]) }
    let nearestFirst: [Int] = openIndices.sorted { abs($0 - ideal) < abs($1 - ideal) }
    let candidates = nearestFirst.prefix(isAtReceiver ? cellsNearReceiver : nearestFirst.count)

    let otherWires = wires.filter { $0.link != link && $0.link != link.reversed }
    // If the figure doesn't draw this link, only a dotted path ties the mark to its sender:
    //
    //     n1 ·····×          clear: n1's message was lost
    //     n2 ─────×────► n3  misleading: n1's mark landed on n2's arrow
    //
    // That matters where wires are arrows (`hasDirectedWires`), since a mark on one says that its traffic
    // failed. There, the mark must be off every line, and the route needs a second cell for the dots.
    let needsOwnPath = isOnHiddenPartitionedLink(loss, on: board) && board.map.hasDirectedWires
    func isUnambiguous(_ index: Int) -> Bool {
      if needsOwnPath, route.count == 1 || board.content(at: route[index]) == .line { return false }
      return !otherWires.contains { $0.cells.contains(route[index]) }
    }
    let fallback = mustShow ? nearestFirst.first : nil
    guard let index = candidates.first(where: isUnambiguous) ?? fallback else { return nil }
    return Mark(loss: loss, path: route[...index])
  }

  /// Returns where in its route a loss would be marked if nothing were in the way.
  private static func idealIndex(for loss: Loss, on route: [Point], isAtReceiver: Bool, board: Board) -> Int {
    let receiverEnd = route.count - 1
    // A vertical route may cross other nodes' rows, where a mark would seem to be about them. So mark the end
    // at the node that was cut off. A partition's last side is "the rest" of the cluster, so if the sender is
    // there, that node is the receiver.
    if isOnHiddenPartitionedLink(loss, on: board), route.allSatisfy({ $0.x == route[0].x }) {
      let isSenderAmongTheRest = board.partition?.sides.last?.contains(loss.link.from) ?? false
      return isSenderAmongTheRest ? receiverEnd : 0
    }
    // `stop(on:)` is just before a barrier, or halfway if there is none.
    return isAtReceiver ? receiverEnd : board.map.stop(on: route)
  }

  private static func isOnHiddenPartitionedLink(_ loss: Loss, on board: Board) -> Bool {
    loss.reason == .partition && !board.map.isDrawn(loss.link)
  }

  /// Draws a mark and the path that leads up to it.
  private static func draw(_ mark: Mark, on board: inout Board) {
    let message = mark.loss.message
    let lineAlongPath = board.map.line(Direction(of: message)).flatMap { line in
      line.cells.starts(with: mark.path) ? line : nil
    }
    board.draw(lit: board.options.spotlight.isAbout(message)) { board in
      if !board.scene.isDown(message.from) { board.fillGaps(in: mark.path, of: lineAlongPath) }
      let style = board.theme.style(Role.bad)
      if board.content(at: mark.cell) == .wall {
        board.overwrite(String(board.theme.glyph(.partition)), style, at: mark.cell, as: .cut)
      } else if !board.map.isBarrier(mark.cell), !touchesCrashedName(mark, on: board) {
        board.put(board.theme.glyph(.lost), style, at: mark.cell)
      }
    }
    board.offer(message, at: Rect(cell: mark.cell))
    board.map.losses.append((mark.cell, mark.loss))
  }

  /// Returns whether a mark would run into the name of a crashed node, which has a cross of its own.
  private static func touchesCrashedName(_ mark: Mark, on board: Board) -> Bool {
    guard case .crashedNode(let node) = mark.loss.site, let name = board.map.places[node]?.first else {
      return false
    }
    let isUnboxed = name.height == 1
    let crossAndSpaceWidth = 2
    return isUnboxed && name.extended(.left, by: crossAndSpaceWidth).contains(mark.cell)
  }
}
