import Engine

/// One row for each replica, and one column for each log position or key.
public struct ReplicaTable: Equatable, Sendable {
  /// What the columns stand for.
  public enum Columns: Equatable, Sendable {
    /// Consecutive positions in a log, which the system calls `unit` (such as `index`), starting at `first`.
    case log(unit: String, first: Int)
    /// Named columns, such as keys. The one at `focus` stays visible if they don't all fit.
    case named([Caption], focus: Int)
  }

  /// Which replicas send messages to each other.
  public enum Links: Equatable, Sendable {
    /// Another figure shows the links.
    case hidden
    case allPairs
    /// The leader, if there is one, exchanges messages with each of the others.
    case leader(NodeID?)
  }

  /// A log entry or a value.
  public struct Cell: Equatable, Sendable {
    /// The content. Its words mustn't depend on anything that the replica can't know.
    public var caption: Caption

    /// A second line for when there's room, or an empty string.
    public var note: String

    /// False if the content is uncommitted or out of date.
    public var isSettled: Bool

    /// The content as a bar, which follows the caption if there's room. A table's bars share one scale.
    public var bar: [Segment] = []

    public init(_ caption: Caption, note: String = "", isSettled: Bool = true) {
      self.caption = caption
      self.note = note
      self.isSettled = isSettled
    }
  }

  /// A stretch of a cell's bar, with a mark for each thing that it counts.
  public struct Segment: Equatable, Sendable {
    public let count: Int
    public let mark: Mark

    public init(_ count: Int, _ mark: Mark) {
      self.count = max(0, count)
      self.mark = mark
    }
  }

  /// One replica's copy.
  public struct Row: Equatable, Sendable {
    /// The replica. The card's first line is its role.
    public var card: Card

    /// The content of each column, or nil where the replica has nothing. It can end early.
    public var cells: [Cell?]

    /// What's wrong with this copy, if anything.
    public var remark: Caption?

    /// The replica whose log this one copies, if any.
    public var leader: NodeID?

    /// An acknowledged entry that this log used to have.
    public var overwritten: Cell?

    /// A word for the end of the row, in a table that has an `endingTitle`.
    public var ending: Caption?

    /// Where the replica itself believes the commit line is.
    public var knownBoundary: Boundary?

    public init(_ card: Card, cells: [Cell?], remark: Caption? = nil, knownBoundary: Boundary? = nil) {
      self.card = card
      self.cells = cells
      self.remark = remark
      self.knownBoundary = knownBoundary
    }

    public subscript(column: Int) -> Cell? { cells.indices.contains(column) ? cells[column] : nil }
  }

  /// The line between the committed part of a log and the rest.
  public struct Boundary: Equatable, Sendable {
    /// The first position after the line.
    public var position: Int
    public var label: Caption

    /// What to call the entries after the line, or nil to leave them unlabeled.
    public var tailLabel: Caption?

    public init(before position: Int, _ label: Caption, tailLabel: Caption? = nil) {
      self.position = position
      self.label = label
      self.tailLabel = tailLabel
    }
  }

  /// How far a log has been read.
  public struct Cursor: Equatable, Sendable {
    /// The node that's reading, or nil if there is none.
    public var reader: NodeID?

    /// The next position to read.
    public var position: Int
    public var label: Caption

    /// The distance to the boundary, in words.
    public var lag: Caption?

    public init(reader: NodeID?, position: Int, _ label: Caption, lag: Caption?) {
      self.reader = reader
      self.position = position
      self.label = label
      self.lag = lag
    }
  }

  /// The replicas that have answered one request.
  public struct Quorum: Equatable, Sendable {
    /// The name and the required size. Its state says whether the quorum is complete.
    public var title: Caption

    /// The replica that collects the answers, or nil before the first request.
    public var coordinator: NodeID?
    public var members: [NodeID]

    /// What each member did, such as `stored`.
    public var answer: Caption

    public init(_ title: Caption, coordinator: NodeID?, members: [NodeID], answer: Caption) {
      self.title = title
      self.coordinator = coordinator
      self.members = members
      self.answer = answer
    }
  }

  /// What's replicated. Every node's view shows it, so it mustn't reveal any state.
  public var title: Caption
  public var subtitle: Caption?
  public var columns: Columns
  public var rows: [Row]
  public var links = Links.allPairs
  public var boundary: Boundary?
  public var cursor: Cursor?
  public var quorums: [Quorum] = []

  /// Whether to say what the links are for. Values that travel along them show that without words.
  public var namesLinks = true

  /// What has gone wrong between pairs of replicas.
  public var linkRemarks: [LinkRemark] = []

  /// How the current versions descend from an earlier one, as the rows of a small tree.
  public var versionTree: [Caption] = []

  /// The heading of the rows' endings. A log that has one is packed to go beside another figure: it has no
  /// roles or links, and each column is only as wide as its entries.
  public var endingTitle: String?

  /// A sentence about the table as a whole.
  public var remark: Caption?

  public init(_ title: Caption, columns: Columns, rows: [Row]) {
    self.title = title
    self.columns = columns
    self.rows = rows
  }

  /// Returns the offsets of the entries that are worth making cells for: up to 64, around the commit line.
  public static func window(ofLogLength length: Int, committed: Int) -> Range<Int> {
    let end = min(length, committed + 32)
    return max(0, end - 64)..<end
  }

  /// The number of cells in the longest row.
  public var length: Int { rows.map(\.cells.count).max() ?? 0 }

  public var isLog: Bool { firstPosition != nil }

  /// The log position of the first column, or nil if the table isn't a log.
  public var firstPosition: Int? { if case .log(_, let first) = columns { first } else { nil } }

  // MARK: A node's view

  func seen(by viewpoint: NodeID) -> ReplicaTable {
    let ownRow = rows.first { $0.card.node == viewpoint }
    var cells = (ownRow?.cells ?? []).enumerated().map { column, cell in
      cell.map { ownView(of: $0, column: column, boundary: ownRow?.knownBoundary) }
    }
    var table = ReplicaTable(title, columns: columns, rows: [])
    switch columns {
    case .log(let unit, let first):
      table.columns = .log(unit: unit, first: cells.isEmpty ? min(first, 1) : first)
    case .named(let names, _):
      // A node doesn't know about the keys that it has never stored.
      table.columns = .named(zip(names, cells).filter { $1 != nil }.map(\.0), focus: 0)
      cells.removeAll { $0 == nil }
    }
    // The order of the rows could give away the leader.
    table.rows = rows.sorted { $0.card.node < $1.card.node }.map {
      Row($0.card.seen(by: viewpoint), cells: $0.card.node == viewpoint ? cells : [])
    }
    table.endingTitle = endingTitle
    if let index = table.rows.firstIndex(where: { $0.card.node == viewpoint }) {
      table.rows[index].ending = ownRow?.ending
    }
    table.links = if case .leader = links { .leader(nil) } else { links }
    table.boundary = ownRow?.knownBoundary
    table.quorums = quorums.filter { $0.coordinator == viewpoint }
    // A coordinator can't tell that a complete quorum gave it the wrong answer.
    for index in table.quorums.indices where table.quorums[index].title.state == .bad {
      table.quorums[index].title.state = .good
    }
    return table
  }

  /// Returns a cell without the markings that come from comparing it with the other replicas.
  private func ownView(of cell: Cell, column: Int, boundary: Boundary?) -> Cell {
    let isSettled = boundary.map { (firstPosition ?? 0) + column < $0.position } ?? true
    var caption = cell.caption.withoutHue.marking(asSettled: isSettled)
    if case .identity = caption.state { return Cell(caption, isSettled: isSettled) }
    caption.state = if boundary == nil { .normal } else if isSettled { .good } else { .waiting }
    return Cell(caption, isSettled: isSettled)
  }

  // MARK: Plain mode

  /// The number of entries at the end of a log that plain mode reads out.
  private static let spokenEntryCount = 8

  func sentences(in world: any NodeSource) -> [String] {
    let roster = world.roster
    let facts = [subtitle?.text, boundaryText, cursor?.label.text, cursor?.lag?.text].compactMap { $0 }
    let quorumSentences = quorums.filter { !$0.members.isEmpty }.map {
      "The \($0.title.text): \($0.members.map(roster.name).joined(separator: ", "))."
    }
    return [([title.text] + facts).joined(separator: "; ") + "."]
      + rows.compactMap { sentence(about: $0, in: world) } + quorumSentences
      + (remark.map { ["\($0.spokenText)."] } ?? [])
  }

  private var boundaryText: String? {
    guard let boundary, case .log(let unit, _) = columns else { return nil }
    return "\(boundary.label.text) (before \(unit) \(boundary.position))"
  }

  private func sentence(about row: Row, in world: any NodeSource) -> String? {
    guard var role = row.card.lines.first?.caption.spokenText else { return nil }
    let node = row.card.node
    if world.condition(of: node) == .down {
      // If a node has several rows, their first lines are all that tells them apart.
      role = rows.count { $0.card.node == node } > 1 ? "crashed, \(role)" : "crashed"
    }
    let contents: [String] =
      switch columns {
      case .log: row.cells.suffix(Self.spokenEntryCount).compactMap { $0?.caption.spokenText }
      case .named(let names, _):
        zip(names, row.cells).compactMap { name, cell in
          cell.map { "\(name.text): \($0.caption.spokenText)" }
        }
      }
    let isAbridged = isLog && row.cells.count > contents.count
    let list = contents.isEmpty ? "nothing" : contents.joined(separator: ", ")
    let remark = row.remark.map { " (\($0.spokenText))" } ?? ""
    return "\(world.roster.name(node)), \(role), \(isAbridged ? "ends with" : "has") \(list)\(remark)."
  }
}
