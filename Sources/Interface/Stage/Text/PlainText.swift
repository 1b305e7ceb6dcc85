import Engine
import TUI

/// Formats text for plain (line-by-line) mode, by wrapping it and replacing characters that the terminal
/// can't safely display.
package struct PlainText: Equatable, Sendable {
  /// The maximum line width, in columns.
  package let width: Int

  package let isASCII: Bool

  /// The default line width, which is easy to read. It's used even if the terminal is wider.
  package static let comfortableWidth = 72

  package init(width: Int = PlainText.comfortableWidth, isASCII: Bool = false) {
    self.width = max(20, width)
    self.isASCII = isASCII
  }

  /// Wraps paragraphs into lines. A paragraph may contain `**strong**` and `` `code` `` markup, and an empty
  /// one becomes a blank line.
  package func lines(of paragraphs: [String]) -> [String] {
    paragraphs.flatMap { paragraph in
      let text = sanitized(paragraph).replacing("<kbd>", with: "[").replacing("</kbd>", with: "]")
      return TextFlow(text, width: width).lines.map { line in
        String(line.text.reversed().drop { $0 == " " }.reversed())
      }
    }
  }

  /// Wraps paragraphs that have no markup, such as a program's output. One that fits is left as it is.
  package func lines(ofLiteral paragraphs: [String]) -> [String] {
    paragraphs.map(sanitized).flatMap {
      $0.columns <= width ? [$0] : wrapped($0, width: width, splitsWords: true)
    }
  }

  /// Replaces control characters, which a terminal might interpret, with `?`. In ASCII mode, also substitutes
  /// ASCII for all other characters.
  package func sanitized(_ text: String) -> String {
    var result = String.UnicodeScalarView()
    for scalar in text.unicodeScalars {
      switch scalar.properties.generalCategory {
      case .control, .format, .surrogate, .privateUse, .lineSeparator, .paragraphSeparator:
        result.append("?")
      default:
        if !isASCII || scalar.isASCII {
          result.append(scalar)
        } else if scalar == "…" {
          result.append(contentsOf: "...".unicodeScalars)
        } else if scalar == "→" {
          result.append(contentsOf: "->".unicodeScalars)
        } else {
          result.append(Theme.asciiFallback(for: scalar))
        }
      }
    }
    return String(result)
  }
}
