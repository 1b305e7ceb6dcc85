import Engine

/// The fields of a message side by side, with a row for each version of it along a flow.
public struct Packet: Equatable, Sendable {
  /// One part of the message, such as a header or a checksum.
  public struct Field: Equatable, Sendable {
    public let title: Caption

    /// A label for each cell, such as a bit's value. A label can be empty.
    public let cellLabels: [String]

    /// The columns to keep for each cell, so that the picture holds still.
    public let cellWidth: Int

    /// Whether the packet's bracket spans this field.
    public let isBracketed: Bool

    /// The request that a click on each cell sends, or none if the cells can't be changed.
    public var cellRequests: [Command] = []

    public init(_ title: Caption, cellLabels: [String] = [""], cellWidth: Int, isBracketed: Bool = false) {
      self.title = title
      self.cellLabels = cellLabels
      self.cellWidth = cellWidth
      self.isBracketed = isBracketed
    }
  }

  /// The message as one node has it.
  public struct Row: Equatable, Sendable {
    public let node: NodeID
    public let title: Caption

    /// Each field's cells. A field that the node doesn't have is empty.
    public var cells: [[Caption]]

    /// What the row amounts to, shown after its last field.
    public var note: Caption?

    public init(_ title: Caption, of node: NodeID, cells: [[Caption]] = [], note: Caption? = nil) {
      self.node = node
      self.title = title
      self.cells = cells
      self.note = note
    }
  }

  public let fields: [Field]
  public private(set) var rows: [Row]

  /// What the bracketed fields have in common. They have to be neighbors.
  public let bracket: Caption

  public init(fields: [Field], rows: [Row], bracket: Caption) {
    self.fields = fields
    self.rows = rows
    self.bracket = bracket
  }

  /// Returns only a node's own rows, without the colors that come from comparing them with the others.
  func seen(by viewpoint: NodeID) -> Packet {
    var packet = self
    packet.rows = rows.map { row in
      guard row.node == viewpoint else { return Row(row.title, of: row.node) }
      return Row(
        row.title, of: row.node, cells: row.cells.map { $0.map { $0.with(.normal) } },
        note: row.note?.with(.normal))
    }
    return packet
  }

  var sentences: [String] {
    let contents = rows.filter { !$0.cells.isEmpty }.map { row in
      let values = zip(fields, row.cells).filter { !$1.isEmpty }.map { field, cells in
        "\(field.title.text) \(cells.map(\.text).joined())"
      }
      return "\(row.title.text): \((values + [row.note?.text].compactMap(\.self)).joined(separator: ", "))."
    }
    let bracketed = fields.filter(\.isBracketed).map(\.title.text)
    return contents + (bracketed.isEmpty ? [] : ["\(bracketed.joined(separator: " and ")): \(bracket.text)."])
  }
}
