import TUI

/// A span of styled text on a node's card. It records whether it was truncated, so that the card can try a
/// roomier layout.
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
