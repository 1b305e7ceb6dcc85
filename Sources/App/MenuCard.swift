import Drawing
import Lessons
import TUI

/// Reference cards in the menu: a lesson that is done can be looked up.
extension Menu {
  struct OpenCard: Sendable {
    let id: String
    let card: ReferenceCard
    var offset = 0
    /// The furthest that it can be scrolled on the screen as it is.
    var lastOffset = Int.max
  }

  /// Asks for the card of the selected lesson, or says why there is none.
  mutating func askForCard() -> [Request] {
    guard case .lesson(let id) = selectedItem else {
      status = "Only lessons have reference cards."
      return []
    }
    guard rows[selected].view.mark == .done else {
      status = "The reference card has the answers, so finish the lesson first."
      return []
    }
    return [.openCard(id)]
  }

  mutating func show(_ card: ReferenceCard, of id: String) {
    self.card = OpenCard(id: id, card: card)
    status = "Use the arrows to scroll, Enter to retake the lesson, and Esc to go back."
  }

  /// A key while a card is open.
  mutating func updateCard(_ key: Key) -> [Request] {
    guard let card else { return [] }
    switch key {
    case .up, .character("k"): scroll(by: -1)
    case .down, .character("j"): scroll(by: 1)
    case .pageUp: scroll(by: -10)
    case .pageDown, .character(" "): scroll(by: 10)
    case .home, .character("g"): scroll(by: -card.offset)
    case .end, .character("G"): scroll(by: card.lastOffset)
    case .enter:
      self.card = nil
      return [.openLesson(card.id, step: nil)]
    case .escape, .character("q"), .character("r"), .backspace, .left:
      self.card = nil
      status = "Press Enter to open the lesson, or r for its reference card."
    case .control("c"): return [.quit]
    case .control("l"): return [.repaint]
    case .control("z"): return [.suspend]
    default: status = "Use the arrows to scroll, Enter to retake the lesson, and Esc to go back."
    }
    return []
  }

  private mutating func scroll(by count: Int) {
    guard let card else { return }
    let (sum, isTooFar) = card.offset.addingReportingOverflow(count)
    self.card?.offset = isTooFar ? card.lastOffset : sum.clamped(toLast: card.lastOffset)
  }

  /// Tells how large the screen is, so that scrolling stops at the end.
  mutating func fitCard(to size: Size, _ theme: Theme) {
    guard let card else { return }
    let last = CardPane(card.card, offset: 0, status: "", theme: theme).lastOffset(on: size)
    self.card?.lastOffset = last
    self.card?.offset = min(card.offset, last)
  }
}
