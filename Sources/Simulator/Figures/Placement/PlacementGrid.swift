import Engine

/// Which server stores what: a row for each server, grouped by rack, and a column for each chunk.
public struct PlacementGrid: Figure {
  /// A server and its copies.
  public struct Row: Sendable {
    public var card: Card

    /// One element per column, which is nil where the server has no copy.
    public var copies: [StoredCopy?]

    /// The copies as the server itself would list them, if that doesn't follow from `copies`.
    public var ownCopies: [StoredCopy?]?

    /// What's wrong with the server, in a word or two.
    public var note: Caption?

    public init(_ card: Card, copies: [StoredCopy?]) {
      self.card = card
      self.copies = copies
    }

    var copiesSeenByItsServer: [StoredCopy?] { ownCopies ?? copies.map { $0?.seenByItsServer } }
  }

  /// Servers that belong together, such as a rack.
  public struct Rack: Sendable {
    public let title: String
    public var rows: [Row]

    public init(_ title: String, rows: [Row]) {
      self.title = title
      self.rows = rows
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

  public var clients: [Card]

  /// The node through which the clients reach the master and the servers.
  public var gateway: Card

  /// The node that knows where the copies are, and gets the servers' heartbeats.
  public var master: Card

  /// The number of usable copies in each column, or an empty array to leave that row out.
  public var copyCounts: [Caption] = []

  public var transfer: Transfer?

  /// What's happening or going wrong.
  public var remark: Caption?

  public init(
    of itemName: String, columns: [Caption], racks: [Rack], clients: [Card], gateway: Card, master: Card
  ) {
    self.itemName = itemName
    self.columns = columns
    self.racks = racks
    self.clients = clients
    self.gateway = gateway
    self.master = master
  }

  public var rows: [Row] { racks.flatMap(\.rows) }

  public func seen(by viewpoint: NodeID) -> PlacementGrid {
    let racks = racks.map { rack in
      let rows = rack.rows.map { row in
        let isOwn = row.card.node == viewpoint
        return Row(row.card.seen(by: viewpoint), copies: row.copiesSeenByItsServer.map { isOwn ? $0 : nil })
      }
      return Rack(rack.title, rows: rows)
    }
    return PlacementGrid(
      of: itemName, columns: columns.map { Caption($0.text, state: .muted) }, racks: racks,
      clients: clients.map { $0.seen(by: viewpoint) }, gateway: gateway.seen(by: viewpoint),
      master: master.seen(by: viewpoint))
  }

  public func sentences(in world: any NodeSource) -> [String] {
    let contents = rows.compactMap { row -> String? in
      let copies = zip(columns, row.copies).compactMap { column, copy in
        copy.map { $0 == .intact ? column.text : "\(column.text) (\($0.name))" }
      }
      return copies.isEmpty
        ? nil : "\(world.roster.name(row.card.node)) has \(itemName)s \(copies.joined(separator: ", "))."
    }
    return (clients + [gateway, master]).compactMap { $0.sentence(in: world) } + contents
      + (remark.map { ["\($0.text)."] } ?? [])
  }
}
