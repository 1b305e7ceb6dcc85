import Engine
import Stage
import TUI

/// The bar that describes what just happened. It grows to fit a long message.
package struct StatusBar: Pane {
  private let status: StatusText
  private let text: String
  private let textWithoutHint: String
  /// What goes in front of each row, or only the first row of a win.
  private let margin: String
  private let isWin: Bool
  package var theme: Theme
  package init(text: StatusText, theme: Theme) { self.init(StatusLine(text: text), theme: theme) }

  package init(_ line: StatusLine, theme: Theme) {
    status = line.fullText
    text = Self.withoutCodeMarkers(status.onScreen)
    textWithoutHint = Self.withoutCodeMarkers(line.text.onScreen)
    isWin = line.isWin
    margin = if isWin { "■ " } else if line.isPause && !line.text.isEmpty { "▌ " } else { "" }
    self.theme = theme
  }

  /// Removes the backticks around code spans, which a lesson's pause message can contain. The status bar
  /// draws everything in one style.
  private static func withoutCodeMarkers(_ text: String) -> String {
    guard text.contains("`") else { return text }
    return wrapped(text, width: text.columns).joined(separator: " ")
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let lines = lines(width: rect.width - 2 - margin.columns, rows: rect.height)
      if isWin { canvas.fill(rect.split(top: lines.count).0, with: Cell(" ", theme.winStyle)) }
      let style: Style =
        if isWin { theme.winStyle } else if margin.isEmpty { theme.style(.muted) } else { .plain }
      let rows = status.spans(of: lines, style: style)
      for (y, spans) in zip(rect.y..., rows) {
        let margin = isWin && y > rect.y ? String(repeating: " ", count: margin.columns) : margin
        canvas.write(
          [Span(margin, isWin ? style : theme.style(.waiting))] + spans, at: Point(rect.x + 1, y),
          width: rect.width - 2)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the number of rows that the message needs, up to 4. The hint alone doesn't justify another row.
  package func preferredRows(width: Int) -> Int {
    let width = width - margin.columns
    if width < 3 || textWithoutHint.columns <= width - 2 { return 1 }
    return min(4, Self.wrapped(textWithoutHint, width: width - 2).count)
  }

  /// Returns the number of rows that show the whole message and its hint.
  package func fullRows(width: Int) -> Int {
    text.isEmpty ? 0 : lines(width: width - 2 - margin.columns, rows: .max).count
  }

  /// Fits the message into `rows` lines, by dropping the hint if necessary and truncating as a last resort.
  func lines(width: Int, rows: Int) -> [String] {
    guard width > 0, rows > 0 else { return [] }
    for candidate in [text, textWithoutHint] where candidate.columns <= width { return [candidate] }
    for candidate in [text, textWithoutHint] {
      let lines = Self.wrapped(candidate, width: width)
      if lines.count <= rows { return lines }
    }
    let lines = Self.wrapped(textWithoutHint, width: width)
    return lines.prefix(rows - 1) + [
      lines.dropFirst(rows - 1).joined(separator: " ").truncatedAtWord(to: width)
    ]
  }

  private static func wrapped(_ text: String, width: Int) -> [String] {
    text.keepingUnits { TextFlow($0, width: width).lines.map(\.text) }
  }
}

extension Theme {
  /// A solid block, since a win has to stand out without color, and below a picture that's full of red.
  var winStyle: Style { style(.good).adding([.reverse, .bold]) }
}
