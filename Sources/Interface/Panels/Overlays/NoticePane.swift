import Engine
import Figures
import Stage
import TUI

/// A dialog that shows notices in full, and scrolls if they don't fit.
package struct NoticePane: Pane {
  private static let maxWidth = 92

  let notices: [Notice]
  let showsTimes: Bool
  /// The index of the first visible row.
  let offset: Int
  let advice: String
  let theme: Theme

  package init(_ notices: [Notice], showsTimes: Bool, offset: Int, advice: String = "", theme: Theme) {
    self.notices = notices
    self.showsTimes = showsTimes
    self.offset = offset
    self.advice = advice
    self.theme = theme
  }

  /// Returns how many rows the dialog can scroll when it's drawn in `rect`.
  package func maxOffset(in rect: Rect) -> Int { max(0, text(in: rect).rows.count - max(1, rect.height - 4)) }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let text = text(in: rect)
    let maxOffset = maxOffset(in: rect)
    let box = rect.centered(Size(text.width + 6, text.rows.count + 4))
    let frame = theme.dialogFrame(
      "", note: "Esc closes", rightNote: offset < maxOffset ? "▼ \(maxOffset - offset) more" : "")
    canvas.withClip(to: rect) { canvas in
      let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      canvas.addButtons(forNote: frame.note, in: box)
      let content = Rect(x: inside.x + 2, y: inside.y + 1, width: text.width, height: inside.height - 2)
      if !content.isEmpty { text.draw(on: &canvas, in: content, offset: min(offset, maxOffset)) }
      canvas.drawAdvice(advice, inDialog: box, theme: theme)
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  private func text(in rect: Rect) -> TextRows {
    var text = TextRows(width: min(Self.maxWidth, rect.width - 2) - 6, theme: theme)
    for notice in notices {
      text.addBlankRow()
      let titleStyle = theme.style(notice.isUrgent ? Role.bad : Role.waiting).adding(.bold)
      let time = showsTimes ? "At \(timestampText(notice.time)) s: " : ""
      for line in Self.lines(of: "\(time)\(notice.title)", width: text.width) {
        text.addRow([Span(line, titleStyle)])
      }
      text.addBlankRow()
      for paragraph in notice.text.split(separator: "\n", omittingEmptySubsequences: false) {
        // An indented line is a quotation or a command.
        let style = paragraph.hasPrefix(" ") ? theme.style(.focusedFrame) : .plain
        for line in Self.lines(of: paragraph, width: text.width) { text.addRow([Span(line, style)]) }
      }
    }
    return text
  }

  /// Wraps a paragraph, and gives every line the indent of the first.
  private static func lines(of paragraph: Substring, width: Int) -> [String] {
    let indent = min(width / 2, paragraph.prefix { $0 == " " }.count)
    return wrapped(paragraph.drop { $0 == " " }, width: width, indent: indent, splitsWords: true)
  }
}
