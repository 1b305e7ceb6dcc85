import Engine

/// Which server stores what: a row for each server, grouped by rack, and a column for each chunk.
public struct PlacementGrid: Figure {
  /// A server and its copies.
  public struct Row: Sendable {
    public var card: Card

    /// One element per column, which is nil where the server has no copy.
    public var copies: [StoredCopy?]

    public init(_ card: Card, copies: [StoredCopy?]) {
      self.card = card
      self.copies = copies
    }
  }

  /// Servers that belong together, such as a rack.
  public struct Rack: Sendable {
    public let title: String
    public var rows: [Row]

    /// What's happening in the rack.
    public var remark: Caption?

    public init(_ title: String, rows: [Row], remark: Caption? = nil) {
      self.title = title
      self.rows = rows
      self.remark = remark
    }
  }

  /// A copy on its way from one server to another.
  public struct Transfer: Sendable {
    public let column: Int
    public let source: NodeID
    public let destination: NodeID

    /// From 0 to 1.
    public let progress: Double

    public init(column: Int, from source: NodeID, to destination: NodeID, progress: Double) {
      self.column = column
      self.source = source
      self.destination = destination
      self.progress = progress
    }
  }

  /// What a column stands for, such as `chunk`.
  public let itemName: String
  public var columns: [Caption]
  public var racks: [Rack]

  /// The clients and the nodes that store nothing, such as a master. They go above the grid.
  public var others: [Card]

  /// The number of usable copies in each column, or an empty array to leave that row out.
  public var copyCounts: [Caption] = []

  public var transfer: Transfer?

  public init(of itemName: String, columns: [Caption], racks: [Rack], others: [Card]) {
    self.itemName = itemName
    self.columns = columns
    self.racks = racks
    self.others = others
  }

  public var rows: [Row] { racks.flatMap(\.rows) }

  public func seen(by viewpoint: NodeID) -> PlacementGrid {
    let racks = racks.map { rack in
      let rows = rack.rows.map { row in
        let isOwn = row.card.node == viewpoint
        return Row(row.card.seen(by: viewpoint), copies: row.copies.map { isOwn ? $0?.seenByItsServer : nil })
      }
      return Rack(rack.title, rows: rows)
    }
    return PlacementGrid(
      of: itemName, columns: columns.map { Caption($0.text, state: .muted) }, racks: racks,
      others: others.map { $0.seen(by: viewpoint) })
  }

  public func sentences(in roster: Roster) -> [String] {
    let contents = rows.compactMap { row -> String? in
      let copies = zip(columns, row.copies).compactMap { column, copy in
        copy.map { $0.note.isEmpty ? column.text : "\(column.text) (\($0.note))" }
      }
      return copies.isEmpty
        ? nil : "\(roster.name(row.card.node)) has \(itemName)s \(copies.joined(separator: ", "))."
    }
    return others.compactMap { $0.sentence(in: roster) } + contents
      + racks.compactMap { $0.remark.map { "\($0.text)." } }
  }
}
