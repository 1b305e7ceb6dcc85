import Engine
import Figures
import TUI

/// Draws the messages that run into a partition's wall or a cut, and the values that meet a crashed node.
///
///     n1 ──[stolen]×────────╳── n3        sliding, and already marked with a cross
///     n1 ───────────[stolen]╳── n3        resting there, for as long as n3 lacks it
///                      lost
///
/// A resting value is part of the backdrop, and a sliding message is drawn in every frame.
enum WallMarks {
  /// Beside a value, "lost" would read as a lost write, when it's only one message that didn't arrive.
  private static let chipFate: String = "dropped"
  /// The most sliding messages other than values that say that they're lost. The rest have only a red cross.
  private static let maxLabels = 1

  /// With more nodes than this, a value is shown at a wall once, instead of once for each link.
  private static let maxNodesWithEveryCopy: Int = 3

  /// On a shorter path, a chip has to go beside its wire.
  private static let minRestingLength: Int = 5

  /// Finds the blocked messages whose links lead up to a wall, and draws those that are resting.
  static func prepare(_ board: inout Board, captions: MessageCaptions) {
    guard !board.scene.links.isEmpty || board.carriesValues, let world = board.scene.trace as? any WorldView
    else { return }
    let messages = BlockedMessage.all(in: world, captions: captions).filter {
      // A callout points at the mark on the wall.
      $0.loss.isCurrent(in: board.scene) && path(of: $0, on: board) != nil
        && !board.options.singlesOut($0.loss.message)
    }
    board.map.blockedMessages = withoutRepeats(messages, on: board)
    for message in board.map.blockedMessages where message.arrival <= board.scene.now {
      draw(message, progress: 1, isLabeled: true, on: &board)
    }
  }

  /// In a large cluster, keeps one value for each obstacle: the newest, on its shortest path. A leader's
  /// copies for three followers would otherwise fill the gaps between the cards.
  private static func withoutRepeats(_ messages: [BlockedMessage], on board: Board) -> [BlockedMessage] {
    guard board.scene.roster.nodes.count > maxNodesWithEveryCopy else { return messages }
    func sharesObstacle(_ first: Loss, _ second: Loss) -> Bool {
      guard first.reason == .partition, second.reason == .partition else { return first.site == second.site }
      return !board.scene.isPartitioned(first.link.from, from: second.link.from)
    }
    let ranks: [(Int, Int, Int, Int)?] = messages.enumerated().map { index, message in
      guard let cargo = message.cargo, let length = path(of: message, on: board)?.count else { return nil }
      return (-cargo.operation, length < minRestingLength ? 1 : 0, length, index)
    }
    return zip(messages, ranks).filter { message, rank in
      guard let rank else { return true }
      return !zip(messages, ranks).contains { $1 ?? rank < rank && sharesObstacle($0.loss, message.loss) }
    }
    .map(\.0)
  }

  /// Returns how many values are sliding.
  static func slidingValueCount(on board: Board) -> Int {
    board.map.blockedMessages.count { $0.chip != nil && $0.arrival > board.scene.now }
  }

  /// Draws the messages that were sliding when the backdrop was drawn.
  ///
  /// - Parameter showsChips: False if so many values are moving that they have to be dots.
  static func drawSliding(at time: Instant, showsChips: Bool, on board: inout Board) {
    var labelCount = 0
    for message in board.map.blockedMessages
    where message.arrival > board.scene.now && (time < message.arrival || message.stays) {
      if message.chip == nil { labelCount += 1 }
      let isLabeled = message.chip == nil ? labelCount <= maxLabels : showsChips
      draw(message, progress: message.progress(at: time), isLabeled: isLabeled, on: &board)
    }
  }

  /// Returns a message's route up to whatever stopped it, or nil if the picture doesn't have one.
  private static func path(of message: BlockedMessage, on board: Board) -> ArraySlice<Point>? {
    guard let route = board.map.route(message.loss.link) else { return nil }
    let wall = route.firstIndex(where: board.map.isBarrier)
    if message.loss.isAtCrashedNode { return wall == nil ? route[...] : nil }
    guard let wall, wall > 0 else { return nil }
    return route[..<wall]
  }

  /// - Parameter isLabeled: False to draw only a mark of one cell.
  private static func draw(
    _ message: BlockedMessage, progress: Double, isLabeled: Bool, on board: inout Board
  ) {
    guard let path = path(of: message, on: board) else { return }
    let fraction = progress < 1 ? board.theme.motion.fraction(at: progress) : 1
    let index = min(path.count - 1, Int(fraction * Double(path.count)))
    let line = board.map.line(message.loss.link).flatMap { $0.cells.starts(with: path) ? $0 : nil }
    board.draw(lit: board.options.spotlight.isAbout(message.loss.message)) { board in
      board.fillGaps(in: path, of: line)
      let value = isLabeled ? message.chip?.caption : nil
      // A chip that's at rest needs no room to move.
      let fits = progress == 1 || path.count >= 2 * (value?.text.columns ?? 0)
      // A crashed node has no mark like a wall's, so the last cell is kept for a cross.
      let end = message.loss.isAtCrashedNode ? path.last : nil
      if let end, board.isOpen(end) {
        board.put(board.theme.glyph(.lost), board.theme.style(Role.bad), at: end, as: .cut)
      }
      // At rest where another wire crosses, it would seem to be traveling along that one.
      let others: Set<Point> = progress < 1 ? [] : board.map.routeCells.subtracting(path)
      if let value, fits,
        let area = board.ride(value, on: path, at: index, avoiding: others)
          ?? board.ride(value, on: path, at: index)
      {
        markLost(area, on: path, hasArrived: progress == 1, board: &board)
      } else if let value, let end {
        // Without the word, the chip would seem to be the crashed node's own.
        let saysLost = progress == 1 && !board.options.isPreview
        if saysLost, board.attach(value.map { "\($0) \(chipFate)" }, to: end) != nil { return }
        board.attach(value, to: end)
      } else {
        drawCross(for: message, on: path[...index], isLabeled: isLabeled, board: &board)
      }
    }
  }

  /// Puts a cross in front of a chip that hasn't reached the wall, and the word beside one that has.
  private static func markLost(_ chip: Rect, on path: ArraySlice<Point>, hasArrived: Bool, board: inout Board)
  {
    if let front = path.lastIndex(where: chip.contains), front + 1 < path.endIndex,
      !hasArrived || board.content(at: path[path.endIndex - 1]) != .cut
    {
      board.put(board.theme.glyph(.lost), board.theme.style(Role.bad), at: path[front + 1])
    }
    guard hasArrived, !board.options.isPreview else { return }
    let spots = [chip.maxY, chip.y - 1].flatMap {
      [Spot(centeredOn: chip, y: $0), Spot(chip.maxX - 1, $0, .right), Spot(chip.x, $0)]
    }
    board.label(Caption(chipFate, state: .bad), at: spots, over: .background)
  }

  /// Draws a red cross at the end of a path, with its value or a word as its label.
  private static func drawCross(
    for message: BlockedMessage, on path: ArraySlice<Point>, isLabeled: Bool, board: inout Board
  ) {
    guard let cell = path.last(where: { board.isOpen($0) && !board.isMarker($0) }) else { return }
    board.put(board.theme.glyph(.lost), board.theme.style(Role.bad), at: cell)
    board.reserve(cell)
    guard isLabeled, !board.options.isPreview else { return }
    if let chip = message.chip, board.attach(chip.caption, to: cell) != nil { return }
    board.label(Caption("lost", state: .bad), near: cell)
  }
}
