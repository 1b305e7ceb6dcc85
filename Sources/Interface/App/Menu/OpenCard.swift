import Lessons
import Panels
import Stage
import TUI

/// A recap or a lab that's open over the menu, and how far it's scrolled.
struct OpenCard: Sendable {
  /// The ID of the card's lesson or lab.
  let id: String
  let card: ReferenceCard
  private(set) var offset = 0
  /// The maximum scroll offset at the current screen size.
  private var maxOffset = Int.max

  init(_ card: ReferenceCard, of id: String) {
    self.card = card
    self.id = id
  }

  /// Scrolls the card. Returns what to say if the key doesn't, and otherwise nil.
  mutating func scroll(with key: Key, offering hints: [KeyHint]) -> String? {
    let pagingKeys: [Key: Key] = [.left: .pageUp, .right: .pageDown]
    var scroller: Scroller = Scroller(offset: offset)
    scroller.handle(pagingKeys[key] ?? key, pageHeight: 12, maxOffset: maxOffset, offering: hints)
    if scroller.offset == offset, key.scrollDistance(pageHeight: 1) != nil { return KeyAdvice.atEdge }
    offset = scroller.offset
    return scroller.advice.isEmpty ? nil : scroller.advice
  }

  /// Scrolls one of the card's lines to near the top of the screen, leaving some of what precedes it in view.
  mutating func scroll(toLine line: Int, on size: Size, theme: Theme) {
    let preceding = ReferenceCard(title: card.title, lines: Array(card.lines.prefix(line)))
    let row = CardPane(preceding, offset: 0, status: "", theme: theme).rowCount(on: size)
    offset = min(max(0, row - size.height / 5), maxOffset)
  }

  mutating func resize(to size: Size, theme: Theme) {
    maxOffset = CardPane(card, offset: 0, status: "", theme: theme).maxOffset(on: size)
    offset = min(offset, maxOffset)
  }
}
