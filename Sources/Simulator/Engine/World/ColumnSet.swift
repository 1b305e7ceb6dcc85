/// The set of table columns that a caller needs, by index.
///
/// A lesson's goals read tables after every event, and a single column, such as a log, can cost more than
/// all the others combined. This set lets the world skip the columns that nobody reads.
public struct ColumnSet: Hashable, Sendable {
  /// One bit per column. Columns at index 63 and above share the last bit.
  private var bits: UInt64

  public static let none = ColumnSet(bits: 0)
  public static let all = ColumnSet(bits: .max)

  public func contains(_ column: Int) -> Bool { bits & Self.bit(of: column) != 0 }
  public mutating func insert(_ column: Int) { bits |= Self.bit(of: column) }
  private static func bit(of column: Int) -> UInt64 { 1 << min(column, 63) }
}

extension MetricSource {
  /// Returns a table's rows with every column filled in, or nil if there's no such table.
  public func rows(of table: String) -> [[Value]]? { rows(of: table, columns: .all) }
}
