import TUI

/// A span on a node's card that remembers whether it was cut short, so that the card can try a layout that
/// gives it more room.
struct CardSpan {
  let span: Span
  let isTruncated: Bool

  var text: String { span.text }

  /// Whether the ellipsis directly follows a digit, as in `10…`.
  var isTruncatedAfterDigit: Bool { isTruncated && text.dropLast().last?.isNumber == true }

  init(_ text: String, _ style: Style = .plain, isTruncated: Bool = false) {
    span = Span(text, style)
    self.isTruncated = isTruncated
  }

  /// Creates a span that ends in an ellipsis if `text` is wider than `width` columns.
  init(_ text: String, _ style: Style = .plain, width: Int) {
    self.init(text.truncated(to: width), style, isTruncated: width > 0 && text.columns > width)
  }
}
