/// The columns of a table that somebody reads, by their indexes.
///
/// Goals read tables after every event, and one column, such as a log, can cost more than all the others.
public struct Columns: Hashable, Sendable {
  /// The last bit stands for all columns from the 64th on.
  private var bits: UInt64

  public static let none = Columns(bits: 0)
  public static let all = Columns(bits: .max)

  public func contains(_ column: Int) -> Bool { bits & Self.bit(of: column) != 0 }
  public mutating func insert(_ column: Int) { bits |= Self.bit(of: column) }
  private static func bit(of column: Int) -> UInt64 { 1 << min(column, 63) }
}

extension World {
  /// The rows of a table with all their values; nil for an unknown table.
  public func rows(of table: String) -> [[Value]]? { rows(of: table, columns: .all) }
}
