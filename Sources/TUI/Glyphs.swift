/// The characters that the terminal's font is expected to have.
package enum GlyphLevel: String, Hashable, CaseIterable, Sendable {
  case braille, plain, ascii
}

/// The symbols that the program draws, named by their meaning.
package enum Glyph: Hashable, CaseIterable, Sendable {
  case arrowLeft, arrowRight, arrowUp, arrowDown
  /// An arrow in a text, as in `n1 → n2`.
  case to
  /// A message in flight. `heartbeat` is for messages that are too frequent to have a label.
  case message, heartbeat
  case lost
  /// The line between the sides of a network partition.
  case wall
  /// `partialCut`: a link that stops some kinds of messages. `clog`: a link that holds back all messages, or
  /// a message that waits there.
  case partialCut, clog
  /// A step of a lesson that is done, or still open.
  case done, open
  case ellipsis, playhead, selection, held, cursor, separator

  package func at(_ level: GlyphLevel) -> Unicode.Scalar { level == .ascii ? table.ascii : table.unicode }

  /// The fonts DejaVu, Hack, JetBrains Mono, Fira and Noto all have these characters. They have no
  /// common check mark.
  private var table: (unicode: Unicode.Scalar, ascii: Unicode.Scalar) {
    switch self {
    case .arrowLeft: ("◄", "<")
    case .arrowRight: ("►", ">")
    case .arrowUp: ("▲", "^")
    case .arrowDown: ("▼", "v")
    case .to: ("→", ">")
    case .message: ("●", "*")
    case .heartbeat: ("·", ".")
    case .lost: ("×", "x")
    case .wall: ("╳", "X")
    case .partialCut: ("╱", "/")
    case .clog: ("▒", "&")
    case .done: ("■", "#")
    case .open: ("□", "-")
    case .ellipsis: ("…", "~")
    case .playhead: ("▲", "^")
    case .selection: ("►", ">")
    case .held: ("▪", "%")
    case .cursor: ("◆", "@")
    case .separator: ("·", "-")
    }
  }

  /// The bars of a one-row chart, from the lowest to the highest.
  package static func steps(_ level: GlyphLevel) -> [Unicode.Scalar] {
    Array((level == .ascii ? "_.-:=+*#" : "▁▂▃▄▅▆▇█").unicodeScalars)
  }
}

/// The line style of a box. It shows the kind of the box even without colour.
package enum BorderKind: Hashable, CaseIterable, Sendable {
  /// A panel, or a node that is up.
  case rounded
  /// A node that is a leader or a candidate.
  case heavy
  /// A node that is down, or a region.
  case dashed
}

/// The six characters of a border.
package struct Border: Hashable, Sendable {
  package let topLeft: Unicode.Scalar
  package let topRight: Unicode.Scalar
  package let bottomLeft: Unicode.Scalar
  package let bottomRight: Unicode.Scalar
  package let horizontal: Unicode.Scalar
  package let vertical: Unicode.Scalar

  package init(_ kind: BorderKind, _ level: GlyphLevel) {
    (topLeft, topRight, bottomLeft, bottomRight, horizontal, vertical) =
      switch (kind, level) {
      case (.rounded, .braille): ("╭", "╮", "╰", "╯", "─", "│")
      case (.dashed, .braille): ("╭", "╮", "╰", "╯", "╌", "╎")
      // Liberation and Noto Mono have no round corners.
      case (.rounded, .plain): ("┌", "┐", "└", "┘", "─", "│")
      case (.dashed, .plain): ("┌", "┐", "└", "┘", "╌", "╎")
      case (.heavy, .braille), (.heavy, .plain): ("┏", "┓", "┗", "┛", "━", "┃")
      case (.rounded, .ascii): ("+", "+", "+", "+", "-", "|")
      case (.heavy, .ascii): ("#", "#", "#", "#", "=", "#")
      case (.dashed, .ascii): ("+", "+", "+", "+", ".", ":")
      }
  }
}
