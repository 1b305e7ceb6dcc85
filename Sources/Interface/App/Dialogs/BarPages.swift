import Panels
import Stage
import TUI

/// A list of choices, split into pages that each fit in the action bar.
struct BarPages {
  private static let more = ActionBar.Button(.pageDown, "More")
  /// None of these is a fault's, so a key that comes a moment too late can't crash a node. Nor is it vim's.
  private static let letters = Array("abeimnrtvwy")

  private let title: String
  private let buttons: [ActionBar.Button]
  /// The index of each page's first choice.
  private var starts = [0]

  init(_ title: String, _ buttons: [ActionBar.Button], in play: PlayScreen) {
    self.title = title
    self.buttons = buttons
    let rect = play.layout[.actions] ?? Rect(play.size)
    for (index, button) in buttons.enumerated().dropFirst() {
      let page = Array(buttons[starts[starts.count - 1]..<index])
      let ending = index == buttons.count - 1 && starts.count == 1 ? [] : [Self.more]
      let longer = ActionBar([ActionBar.Group(title, page + [button] + ending)], theme: Theme())
      if page.contains(where: { $0.keys == button.keys }) || !longer.fits(in: rect) { starts.append(index) }
    }
  }

  /// Returns the key for a place in a list. In a long one, the letters repeat on later pages.
  static func letter(at place: Int) -> Key { Key(letter: letters[place % letters.count]) }

  private func page(containing index: Int) -> Range<Int> {
    (starts.last { $0 <= index } ?? 0)..<(starts.first { $0 > index } ?? buttons.count)
  }

  /// Returns the choice that a key picks. A letter has to be on the cursor's page, but a digit is unique.
  func index(of key: Key, near cursor: Int) -> Int? {
    (key.digit == nil ? page(containing: cursor) : buttons.indices).first { buttons[$0].key == key }
  }

  /// Moves a cursor. Returns what to say if the key doesn't, and otherwise nil.
  func move(_ cursor: inout Int, with key: Key, offering hints: [KeyHint]) -> String? {
    let previous = cursor
    switch key.resolvingVimKeys {
    case .left, .up, .backTab: cursor = buttons.indices.cycle(from: previous, by: -1) ?? 0
    case .right, .down, .tab: cursor = buttons.indices.cycle(from: previous, by: 1) ?? 0
    case .pageUp: cursor = starts.last { $0 < previous } ?? 0
    case .pageDown where starts.count > 1: cursor = starts.first { $0 > previous } ?? 0
    case .home: cursor = 0
    case .end, .pageDown: cursor = max(0, buttons.count - 1)
    default: return KeyAdvice.text(for: key, offering: hints)
    }
    return cursor == previous ? KeyAdvice.atEdge : nil
  }

  func bar(cursor: Int, theme: Theme) -> ActionBar {
    let shown = Array(buttons[page(containing: cursor)]) + (starts.count > 1 ? [Self.more] : [])
    var bar = ActionBar([ActionBar.Group(title, shown, isSelected: true)], theme: theme)
    bar.cursor = buttons[ifPresent: cursor]?.key
    return bar
  }
}
