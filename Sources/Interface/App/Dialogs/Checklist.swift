import Panels
import Stage
import TUI

/// A list of checkboxes in the action bar. Its owner keeps the cursor, and decides what's checked.
/// ```
///  Cut off:  1 ►□ n1   2  ■ n2   3  □ n3
/// ```
struct Checklist {
  struct Item {
    /// An item without a number gets a letter.
    let number: Int?
    let name: String
    let isChecked: Bool
  }

  enum Response {
    /// Space was pressed on the item under the cursor.
    case toggled
    /// An item's own key was pressed or clicked, and the cursor has moved there.
    case picked
    case moved, confirmed, canceled
    case unused(advice: String)
  }

  let pages: BarPages

  init(_ title: String, _ items: [Item], in play: PlayScreen) {
    let buttons = items.enumerated().map { index, item -> ActionBar.Button in
      let key = item.number.flatMap { Key("\($0)") } ?? BarPages.letter(at: index)
      return ActionBar.Button(key, "\(item.isChecked ? "■" : "□") \(item.name)")
    }
    pages = BarPages(title, buttons, in: play)
  }

  /// - Parameter verb: What Enter does.
  static func footer(verb: String = "confirm") -> [KeyHint] {
    [("left right", "move"), ("space", "check"), ("enter", verb), ("esc", "cancel")]
  }

  func handle(_ key: Key, cursor: inout Int) -> Response {
    switch key {
    case .escape, .character("q"): return .canceled
    case .enter: return .confirmed
    case .character(" "): return .toggled
    default:
      guard let index = pages.index(of: key, near: cursor) else {
        return pages.move(&cursor, with: key, offering: Self.footer()).map(Response.unused) ?? .moved
      }
      cursor = index
      return .picked
    }
  }
}
