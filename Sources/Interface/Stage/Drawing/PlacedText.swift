import Engine
import TUI

/// A piece of text on the stage.
struct PlacedText: Sendable {
  let text: String
  let area: Rect

  /// The node that the text is part of, such as the owner of a log entry.
  let owner: NodeID?

  /// Returns the node whose name is written in a column of the stage, if any.
  func node(namedAt column: Int, in roster: Roster) -> NodeID? {
    let word = text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.first { word in
      let start = area.x + String(text[..<word.startIndex]).columns
      return (start..<start + String(word).columns).contains(column)
    }
    return word.flatMap { roster.id(named: String($0)) }
  }
}
