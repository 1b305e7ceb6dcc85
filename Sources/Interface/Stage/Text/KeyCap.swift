import Engine
import TUI

/// The names of one or more keys, the way they're printed on a keyboard. A click on a name presses its key.
package struct KeyCap {
  private static let arrows: [Character: String] = ["←": "left", "→": "right", "↑": "up", "↓": "down"]

  /// Whether it stands for several digits, as in `1-3`.
  package let isRange: Bool
  private var parts: [(text: String, key: Key?)]

  /// - Parameter names: Names in the form that `Key.list` reads, or arrows such as `↑↓`.
  package init(_ names: String) {
    let spelled = names.compactMap { Self.arrows[$0] }
    let words = spelled.isEmpty ? names.split(separator: " ").map(String.init) : spelled
    let symbols = words.compactMap { word in Self.arrows.first { $0.value == word }?.key }
    let ends = names.split(separator: "-").filter { $0.allSatisfy(\.isNumber) }
    isRange = ends.count == 2
    if isRange {
      parts = [("\(ends[0])-", Key("\(ends[0])")), ("\(ends[1])", Key("\(ends[1])"))]
    } else if symbols.count == words.count {
      parts = zip(symbols, words).map { (String($0), Key($1)) }
    } else {
      parts = words.enumerated().map {
        (($0 > 0 ? " " : "") + ($1.count > 1 ? $1.capitalizedFirst : $1), Key($1))
      }
    }
    guard !parts.isEmpty else { return }
    parts[0].text = " " + parts[0].text
    parts[parts.count - 1].text += " "
  }

  /// The text, with a space on each side.
  package var text: String { parts.map(\.text).joined() }
  /// The keys that can be clicked.
  package var keys: [Key] { parts.compactMap(\.key) }

  package func spans(theme: Theme, isFilled: Bool = false) -> [Span] {
    parts.map { Span($0.text, isFilled ? theme.palette.keyCap : theme.palette.barKey, key: $0.key) }
  }
}
