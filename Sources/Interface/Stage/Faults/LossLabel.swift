import Engine
import Figures
import TUI

/// The words for a lost message, and where they are: right at its mark, or else at the edge of the stage.
struct LossLabel: Sendable {
  /// How long a label holds still, on the wall clock.
  static let readingTime = Duration.seconds(2)

  let loss: Loss
  let text: String
  let area: Rect

  /// The mark that the label touches, unless it's at the edge or on a crashed receiver's card.
  let mark: Point?

  /// How long the label has been on the screen while the run was playing.
  var age = Duration.zero

  var isBeingRead: Bool { age < Self.readingTime }
}

/// Finds a place for a loss's label where it can stay, and can't be taken for a remark on something else.
struct LossLabelView {
  /// The columns beside a bare name in which words would seem to be about that node.
  private static let nameReach = 18

  let loss: Loss
  let mark: Point?

  /// The cells of the working links that are drawn.
  let wires: Set<Point>

  /// The visible part of the stage, below the headlines.
  let region: Rect

  /// - Parameter previous: The label that the same link had in the last frame.
  func draw(captions: MessageCaptions, after previous: LossLabel?, on board: inout Board) {
    if let previous, previous.isBeingRead, redraw(previous, on: &board) { return }
    let caption = loss.caption(in: board.scene, captions: captions)
    if let previous, (caption.wordings + caption.padded.wordings).contains(previous.text),
      redraw(previous, on: &board)
    {
      return
    }
    if writeOnCard(caption, on: &board) || writeAtMark(caption, on: &board) { return }
    // At a lesson's pause, the callout needs the room.
    if !board.options.spotlight.isOn { writeAtEdge(caption, on: &board) }
  }

  private func redraw(_ label: LossLabel, on board: inout Board) -> Bool {
    // The mark can slide along its link as other lines come and go.
    let isOnLink = label.mark.map { board.map.route(loss.link)?.contains($0) == true } ?? true
    guard isOnLink, label.isBeingRead || label.mark == nil || label.mark == mark else { return false }
    // A line that has just appeared has to wait for the reader.
    let covers: [Occupancy.Cover] = [.border, .wall] + (label.isBeingRead ? [.lines] : [.background])
    let (words, spot) = (Caption(label.text, state: .bad), Spot(label.area.origin))
    guard covers.contains(where: { board.label(words, at: [spot], over: $0, within: region) != nil }) else {
      return false
    }
    board.map.lossLabels.append(
      LossLabel(loss: loss, text: label.text, area: label.area, mark: label.mark, age: label.age))
    return true
  }

  private func writeOnCard(_ caption: Caption, on board: inout Board) -> Bool {
    guard case .crashedNode(let node) = loss.site, let card = board.map.places[node]?.first else {
      return false
    }
    return write(caption.padded, at: [Spot(centeredOn: card, y: card.maxY - 1)], over: .border, on: &board)
  }

  private func writeAtMark(_ caption: Caption, on board: inout Board) -> Bool {
    // A wall's name may be covering the mark.
    guard let mark, board.content(at: mark) != .text else { return false }
    let beside = Spot.beside(Rect(cell: mark), y: mark.y)
    let walls = board.map.wallCells
    let isOnWall = write(caption.padded, at: beside, over: .wall, touching: mark, on: &board) {
      $0.widened(by: 1).cells.allSatisfy(walls.contains)
    }
    if isOnWall { return true }
    let others = wires.union(board.map.losses.map(\.cell)).subtracting([mark])
    // A message could come along any route while the label is there.
    let routes = board.options.isPaused ? [] : board.map.routeCells
    // With only a space between them, two labels would read as one.
    let labels = board.map.texts.filter { $0.text.contains(where: \.isLetter) }.map(\.area)
    return write(caption, at: beside + Spot.aboveAndBelow(mark), touching: mark, on: &board) {
      others.isDisjoint(with: $0.outset(by: 1).cells) && routes.isDisjoint(with: $0.cells)
        && !$0.widened(by: 2).overlaps(anyOf: labels)
    }
  }

  /// Writes in the first corner that has room, or as close to one as possible.
  private func writeAtEdge(_ caption: Caption, on board: inout Board) {
    // A figure's remarks come and go in its last row, so the top is safer.
    let rows = (region.y..<region.maxY).sorted {
      min($0 - region.y, region.maxY - $0 + 1) < min($1 - region.y, region.maxY - $1 + 1)
    }
    let spots = rows.flatMap { [Spot(region.maxX - 1, $0, .right), Spot(region.x, $0)] }
    let names = board.cardFootprints.map(\.area).filter { $0.height == 1 }
    let surroundings = names.map { $0.widened(by: Self.nameReach) }
    let routes = board.map.routeCells
    let isApart = write(caption, at: spots, margin: 3, on: &board) {
      !$0.overlaps(anyOf: surroundings) && routes.isDisjoint(with: $0.cells)
    }
    if isApart { return }
    let ends = [region.y, region.maxY - 1].flatMap { y in (region.x..<region.maxX).map { Spot($0, y) } }
    write(caption, at: spots + ends, margin: 2, on: &board) { !$0.widened(by: 3).overlaps(anyOf: names) }
  }

  @discardableResult
  private func write(
    _ caption: Caption, at spots: [Spot], over cover: Occupancy.Cover = .nothing, margin: Int = 1,
    touching mark: Point? = nil, on board: inout Board, where isSuitable: (Rect) -> Bool = { _ in true }
  ) -> Bool {
    for words in caption.alternatives {
      let width = words.text.columns
      let spot = spots.first {
        let area = $0.area(width: width)
        return region.encloses(area) && board.occupancy.hasRoom(for: area, over: cover, margin: margin)
          && isSuitable(area)
      }
      guard let spot, let area = board.label(words, at: [spot], over: cover) else { continue }
      board.map.lossLabels.append(LossLabel(loss: loss, text: words.text, area: area, mark: mark))
      return true
    }
    return false
  }
}
