/// Which characters the terminal's font is assumed to have: Unicode including braille, Unicode without
/// braille or rounded corners, or only ASCII.
package enum GlyphLevel: String, Hashable, CaseIterable, Sendable {
  case braille, plain, ascii
}

/// The symbols that the program draws, named by their meaning.
package enum Glyph: Hashable, CaseIterable, Sendable {
  case arrowLeft, arrowRight, arrowUp, arrowDown
  /// An arrow within text, as in `n1 → n2`.
  case inlineArrow
  /// An in-flight message.
  case message
  /// An in-flight message of a kind that is too frequent to label.
  case heartbeat
  /// A message that was dropped.
  case lost
  /// The boundary between the sides of a network partition.
  case partition
  /// A link that drops only some kinds of messages.
  case partialCut
  /// A clogged link, which holds back all messages, or a message stuck on such a link.
  case clog
  /// A lesson step that has been completed.
  case done
  /// A lesson step that hasn't been completed yet.
  case pending
  case ellipsis
  /// The current moment on a timeline.
  case playhead
  /// The marker in front of the selected item.
  case selection
  /// A message that is being held, or is waiting for the user to deliver it.
  case held
  /// A lesson that has been started but not finished.
  case inProgress
  /// The dot between items on a line.
  case separator

  /// The character that represents this glyph at `level`.
  package func scalar(for level: GlyphLevel) -> Unicode.Scalar {
    level == .ascii ? variants.ascii : variants.unicode
  }

  /// DejaVu, Hack, JetBrains Mono, Fira and Noto have all of these characters. They have no check mark in
  /// common, so none is used.
  private var variants: (unicode: Unicode.Scalar, ascii: Unicode.Scalar) {
    switch self {
    case .arrowLeft: ("◄", "<")
    case .arrowRight: ("►", ">")
    case .arrowUp: ("▲", "^")
    case .arrowDown: ("▼", "v")
    case .inlineArrow: ("→", ">")
    case .message: ("●", "*")
    case .heartbeat: ("·", ".")
    case .lost: ("×", "x")
    case .partition: ("╳", "X")
    case .partialCut: ("╱", "/")
    case .clog: ("▒", "&")
    case .done: ("■", "#")
    case .pending: ("□", "-")
    case .ellipsis: ("…", "~")
    case .playhead: ("▲", "^")
    case .selection: ("►", ">")
    case .held: ("▪", "%")
    case .inProgress: ("◆", "@")
    case .separator: ("·", "-")
    }
  }

  /// The eight bars of a sparkline, from shortest to tallest.
  package static func sparklineBars(for level: GlyphLevel) -> [Unicode.Scalar] {
    Array((level == .ascii ? "_.-:=+*#" : "▁▂▃▄▅▆▇█").unicodeScalars)
  }
}

/// The line style of a box, which conveys its meaning even without color.
package enum BorderKind: Hashable, CaseIterable, Sendable {
  /// A panel, or a node that is up.
  case rounded
  /// A node that is a leader or a candidate.
  case heavy
  /// A node that is down, or a region.
  case dashed
}

/// The six characters used to draw a border.
package struct Border: Hashable, Sendable {
  package let topLeft: Unicode.Scalar
  package let topRight: Unicode.Scalar
  package let bottomLeft: Unicode.Scalar
  package let bottomRight: Unicode.Scalar
  package let horizontal: Unicode.Scalar
  package let vertical: Unicode.Scalar

  package init(_ kind: BorderKind, _ level: GlyphLevel) {
    typealias Scalar = Unicode.Scalar
    let scalars: (Scalar, Scalar, Scalar, Scalar, Scalar, Scalar) =
      switch (kind, level) {
      case (.rounded, .braille): ("╭", "╮", "╰", "╯", "─", "│")
      case (.dashed, .braille): ("╭", "╮", "╰", "╯", "╌", "╎")
      // Liberation and Noto Mono have no rounded corners.
      case (.rounded, .plain): ("┌", "┐", "└", "┘", "─", "│")
      case (.dashed, .plain): ("┌", "┐", "└", "┘", "╌", "╎")
      case (.heavy, .braille), (.heavy, .plain): ("┏", "┓", "┗", "┛", "━", "┃")
      case (.rounded, .ascii): ("+", "+", "+", "+", "-", "|")
      case (.heavy, .ascii): ("#", "#", "#", "#", "=", "#")
      case (.dashed, .ascii): ("+", "+", "+", "+", ".", ":")
      }
    topLeft = scalars.0
    topRight = scalars.1
    bottomLeft = scalars.2
    bottomRight = scalars.3
    horizontal = scalars.4
    vertical = scalars.5
  }
}
