import Documents
import Engine
import Panels
import Stage
import TUI

/// What a picker, a menu or a dialog says about a key that has changed nothing, so that it never looks hung.
package enum KeyAdvice {
  package static let atEdge = "There's nothing further that way."
  package static let whileWaiting = "Keys will work once this is done. Press q to leave."

  /// Names the keys that do work. It's empty for the mouse.
  static func text(for key: Key, offering hints: [KeyHint]) -> String {
    guard !key.isMouse else { return "" }
    return "\(dismissal(of: key)) Use \(alternatives(hints.map { KeyCap($0.key).text.trimmed }))."
  }

  /// Does the same where the key may have tried to scroll past an end.
  static func text(forScrolling key: Key, offering hints: [KeyHint]) -> String {
    let scrolls = !key.isMouse && key.resolvingVimKeys.scrollDistance(pageHeight: 1) != nil
    return scrolls ? atEdge : text(for: key, offering: hints)
  }

  static func dismissal(of key: Key) -> String {
    if case .paste = key { return "You can't paste here." }
    let name = key.description.count > 1 ? key.description.capitalizedFirst : key.description
    return "\(name) does nothing here."
  }
}

extension Key {
  /// Whether it's the second half of a click, which mustn't erase the answer to the first.
  var isMouseRelease: Bool { if case .mouse(let mouse) = self { mouse.action == .release } else { false } }
}
