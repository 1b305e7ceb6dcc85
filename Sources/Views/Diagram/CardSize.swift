import TUI

/// The sizes at which a node's card can be drawn, from largest to smallest. Note that a larger card compares
/// as less than a smaller one.
package enum CardSize: CaseIterable, Comparable {
  /// Cards with a border.
  case giant, huge, large, medium, small, compact, narrow
  /// A single line without a border.
  case chip
  /// Just a name and a status symbol, for a crowd: a cluster with too many nodes for cards.
  case cell

  /// The default size of a node's card.
  var nodeSize: Size {
    switch self {
    case .giant: Size(34, 10)
    case .huge: Size(24, 8)
    case .large: Size(18, 6)
    case .medium: Size(16, 5)
    case .small: Size(16, 4)
    case .compact: Size(16, 3)
    case .narrow: Size(13, 3)
    case .chip: Size(13, 1)
    case .cell: Size(6, 1)
    }
  }

  /// The width of a node's card when there's enough space, so that field names aren't truncated.
  var preferredWidth: Int {
    switch self {
    case .giant, .huge: 34
    case .large: 28
    case .medium, .small, .compact: 24
    case .narrow: 13
    case .chip: 20
    case .cell: 6
    }
  }

  /// The size of a client's card.
  var clientSize: Size {
    switch self {
    case .giant, .huge: Size(20, 3)
    case .large: Size(16, 3)
    case .medium, .small: Size(14, 3)
    case .compact: Size(12, 1)
    case .narrow: Size(10, 1)
    case .chip: Size(10, 1)
    case .cell: Size(6, 1)
    }
  }

  /// The minimum space between two cards, so that a message is visible between them.
  var minGap: Size {
    switch self {
    case .giant, .huge, .large: Size(8, 2)
    case .medium: Size(5, 2)
    case .small: Size(4, 1)
    case .compact, .narrow: Size(4, 1)
    case .chip: Size(2, 1)
    case .cell: Size(1, 0)
    }
  }
}
