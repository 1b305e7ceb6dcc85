import Engine
import Figures

/// How much vertical space a table of replicas gets for each of its parts.
struct RowDensity {
  /// 1 for a chip and a line of cells, or 3 or 4 for a card and tiles.
  var rowHeight = 1
  var rowGap = 0

  /// The extra rows in a table's footer, which also separate it from the next table.
  var margin = 0
  var hasTitleRow = true

  /// Whether the commit line's label has a row of its own below the title.
  var hasBoundaryRow = false

  /// Whether a partition gets a line of its own when there's no gap to draw it in.
  var hasDividers = true
  var hasFooter = true
  var hasHeadings = true

  /// The width that a table needs before its replicas are drawn as cards.
  private static let minCardTableWidth = 44

  /// The densities for a single table, from the most generous to the tightest.
  private static let cards = [
    RowDensity(rowHeight: 4, rowGap: 5, margin: 2), RowDensity(rowHeight: 4, rowGap: 3, margin: 1),
    RowDensity(rowHeight: 4, rowGap: 1, margin: 1), RowDensity(rowHeight: 3, rowGap: 1, margin: 1),
    RowDensity(rowHeight: 3, rowGap: 1), RowDensity(rowHeight: 3, rowGap: 1, hasTitleRow: false),
    RowDensity(rowHeight: 3, margin: 1), RowDensity(rowHeight: 3),
    RowDensity(rowHeight: 3, hasTitleRow: false),
  ]
  private static let chips = [RowDensity(rowGap: 1, margin: 1), RowDensity(rowGap: 1), RowDensity(margin: 1)]

  /// The same for tables that need their titles.
  private static let titledCards = [
    RowDensity(rowHeight: 4, margin: 1, hasBoundaryRow: true),
    RowDensity(rowHeight: 3, margin: 1, hasBoundaryRow: true), RowDensity(rowHeight: 3, margin: 1),
  ]
  private static let titledChips = [
    RowDensity(rowGap: 1, margin: 1, hasBoundaryRow: true), RowDensity(margin: 1, hasBoundaryRow: true),
    RowDensity(margin: 1),
  ]

  private static let tightest = RowDensity(
    hasTitleRow: false, hasDividers: false, hasFooter: false, hasHeadings: false)

  /// Returns the most generous density at which the tables fit, or else the tightest one.
  static func fitting(_ tables: [ReplicaTable], width: Int, height: Int, scene: Scene) -> RowDensity {
    // Several tables can only be told apart by their titles.
    let needsTitles = tables.count > 1 || tables.contains { $0.cursor != nil }
    var candidates: [RowDensity] = []
    // A table without links only accompanies another figure, so it stays compact.
    if tables.contains(where: { $0.links != .hidden }) {
      if width >= minCardTableWidth {
        // Between two logs, a whole arrow matters more than a second line in the cards.
        if tables.allSatisfy({ $0.isLog && $0.rows.count == 2 }) {
          candidates += cards.prefix(2) + [RowDensity(rowHeight: 3, rowGap: 3, margin: 1)]
        }
        candidates += needsTitles ? titledCards : cards
      }
      candidates += needsTitles ? titledChips : chips
    }
    candidates += [
      RowDensity(hasTitleRow: needsTitles), RowDensity(hasTitleRow: needsTitles, hasDividers: false),
      RowDensity(hasTitleRow: needsTitles, hasDividers: false, hasHeadings: !needsTitles),
      RowDensity(hasTitleRow: needsTitles, hasDividers: false, hasFooter: false, hasHeadings: !needsTitles),
    ]
    // Many cards leave a row for a partition's line, so that they don't turn into chips when it appears.
    let spareRows = tables.count == 1 && tables[0].rows.count > 3 && scene.sides.isEmpty ? 1 : 0
    return candidates.first {
      $0.height(of: tables, in: scene) + ($0.isBoxed && $0.rowGap == 0 ? spareRows : 0) <= height
    } ?? tightest
  }

  var isBoxed: Bool { rowHeight > 1 }
  var headerHeight: Int { (hasTitleRow ? 1 : 0) + (hasBoundaryRow ? 1 : 0) + (hasHeadings ? 1 : 0) }
  var footerHeight: Int { hasFooter ? 1 + margin : 0 }

  /// The gap between two rows that are on different sides of a partition.
  var dividerGap: Int { max(rowGap, hasDividers ? 1 : 0) }

  func height(of tables: [ReplicaTable], in scene: Scene) -> Int {
    tables.reduce(0) { $0 + height(of: $1, in: scene) }
  }

  func height(of table: ReplicaTable, in scene: Scene) -> Int {
    let dividerCount = max(0, Set(table.rows.map { scene.sideIndex(of: $0.card.node) }).count - 1)
    let gaps = (table.rows.count - 1 - dividerCount) * rowGap + dividerCount * dividerGap
    return headerHeight + table.rows.count * rowHeight + gaps + footerHeight
  }
}
