/// Lines up rows of text in columns. Each column is as wide as its widest cell, and an empty one is left out.
public struct TextTable {
  /// A column's alignment and minimum width. A minimum keeps a table still while its values change.
  public enum Column {
    case left(Int = 0)
    case right(Int = 0)
  }

  /// One line for each row.
  public let lines: [String]

  /// - Parameters:
  ///   - rows: The cells of each row. Rows may differ in length.
  ///   - columns: The layout of the first columns. Any others are aligned to the left.
  ///   - gap: The number of spaces between columns.
  public init(_ rows: [[String]], columns: [Column] = [], gap: Int = 2) {
    let widths = (0..<(rows.map(\.count).max() ?? 0)).map { index in
      rows.map { index < $0.count ? $0[index].columns : 0 }.max() ?? 0
    }
    lines = rows.map { row in
      let cells = row.enumerated().map { index, cell in
        switch index < columns.count ? columns[index] : .left() {
        case .left(let minimum): cell.padded(to: max(minimum, index == row.count - 1 ? 0 : widths[index]))
        case .right(let minimum): cell.rightAligned(to: max(minimum, widths[index]))
        }
      }
      return cells.filter { !$0.isEmpty }.joined(separator: "".padded(to: gap))
    }
  }
}
