import Engine
import Figures
import TUI

/// The words for a lost message, and where they are.
struct LossLabel: Sendable {
  let loss: Loss
  let text: String
  let area: Rect
}

/// Writes a loss's label right at its mark or on its crashed receiver. If there's no room in either place,
/// it's left to the story.
struct LossLabelView {
  let loss: Loss

  /// The message's route, up to and including its mark. It's empty if there is no mark.
  let path: ArraySlice<Point>

  /// The cells of the working links that are drawn.
  let wires: Set<Point>

  /// The cells that a message could come along while the label is there.
  let routes: Set<Point>

  /// The visible part of the stage, below the headlines.
  let region: Rect

  func draw(captions: MessageCaptions, on board: inout Board) {
    let brief = loss.caption(in: board.scene, captions: captions)
    let full = brief.map { "\(loss.link.name(in: board.scene.roster)) \($0)" }
    if writeOnCard(full, on: &board) || writeAtMark(full, on: &board) { return }
    // A link that's drawn can be followed back to its sender, so its ends needn't be named.
    if board.map.isDrawn(loss.link) { writeAtMark(brief, on: &board) }
  }

  private func writeOnCard(_ caption: Caption, on board: inout Board) -> Bool {
    guard case .crashedNode(let node) = loss.site, let card = board.map.places[node]?.first else {
      return false
    }
    return write(caption.padded, at: [Spot(centeredOn: card, y: card.maxY - 1)], over: .border, on: &board)
  }

  @discardableResult
  private func writeAtMark(_ caption: Caption, on board: inout Board) -> Bool {
    // A wall's name may be covering the mark.
    guard let mark = path.last, board.content(at: mark) != .text else { return false }
    let beside = Spot.beside(Rect(cell: mark), y: mark.y)
    let map = board.map
    let isOnWall = write(caption.padded, at: beside, over: .wall, on: &board) {
      $0.widened(by: 1).cells.allSatisfy(map.wallCells.contains)
    }
    if isOnWall { return true }
    let others = wires.union(map.losses.map(\.cell)).subtracting([mark])
    // With only a space between them, two labels would read as one.
    let labels = map.texts.filter { $0.text.contains(where: \.isLetter) }.map(\.area)
    // Beyond the wall, the words would seem to be about something that got there.
    let approach = path.dropLast().last ?? mark
    return write(caption, at: beside + Spot.aboveAndBelow(mark), on: &board) {
      others.isDisjoint(with: $0.outset(by: 1).cells) && routes.isDisjoint(with: $0.cells)
        && !$0.widened(by: 2).overlaps(anyOf: labels) && !map.hasWall(between: approach, and: $0)
    }
  }

  private func write(
    _ caption: Caption, at spots: [Spot], over cover: Occupancy.Cover = .nothing, on board: inout Board,
    where isSuitable: (Rect) -> Bool = { _ in true }
  ) -> Bool {
    for words in caption.alternatives {
      let width = words.text.columns
      let spot = spots.first {
        let area = $0.area(width: width)
        return region.encloses(area) && board.occupancy.hasRoom(for: area, over: cover, margin: 1)
          && isSuitable(area)
      }
      guard let spot, let area = board.label(words, at: [spot], over: cover) else { continue }
      board.map.lossLabels.append(LossLabel(loss: loss, text: words.text, area: area))
      return true
    }
    return false
  }
}
