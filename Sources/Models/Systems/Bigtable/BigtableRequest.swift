import Engine

extension Bigtable {
  /// A client's request. A `KEY` names a cell, as in `ana:coins`.
  enum Request: ClientRequest, CustomStringConvertible {
    /// Reads the newest version or, given a timestamp, the newest one that's no later than it.
    case read(Cell, asOf: Int?)
    case scan(row: String)
    /// Adds a version of a cell, which is a tombstone if the value is nil.
    case write(Cell, value: String?)
    case compact(Compaction, row: String)

    static var usages: [Usage] {
      [
        Usage("read", ["KEY", "[TIMESTAMP]"], "returns a cell's value, now or at a timestamp"),
        Usage("write", ["KEY", "VALUE"], "adds a version of a cell, whose key is ROW or ROW:COLUMN"),
        Usage("scan", ["ROW"], "returns every column of a row"),
        Usage("delete", ["KEY"], "deletes every version of a cell"),
        Usage("flush", ["ROW"], "writes the memtable of the row's tablet to an SSTable"),
        Usage("merge", ["ROW"], "merges that tablet's two newest SSTables"),
        Usage("compact", ["ROW"], "merges all of that tablet's SSTables"),
      ]
    }

    init?(words: [Word]) {
      guard words.count >= 2 else { return nil }
      let cell = Cell(words[1].text)
      switch (words[0].text, words.count) {
      case ("read", 2): self = .read(cell, asOf: nil)
      case ("read", 3):
        guard let timestamp = Int(words[2].text) else { return nil }
        self = .read(cell, asOf: timestamp)
      case ("scan", 2): self = .scan(row: cell.row)
      case ("write", 3): self = .write(cell, value: words[2].text)
      case ("delete", 2): self = .write(cell, value: nil)
      case (let kind, 2):
        guard let compaction = Compaction(rawValue: kind) else { return nil }
        self = .compact(compaction, row: cell.row)
      default: return nil
      }
    }

    var row: String {
      switch self {
      case .read(let cell, _), .write(let cell, _): cell.row
      case .scan(let row), .compact(_, let row): row
      }
    }

    /// A read of the past is supposed to be stale, so the history's checkers leave it out.
    var effect: Operation.Effect {
      switch self {
      case .read(_, asOf: nil): .read
      case .write: .write
      case .read, .scan, .compact: .none
      }
    }

    var key: String? {
      switch self {
      case .read(let cell, asOf: nil), .write(let cell, _): cell.description
      case .read, .scan, .compact: nil
      }
    }

    var input: Value? {
      guard case .write(_, let value) = self else { return nil }
      return value.map(Value.text) ?? nothing
    }

    var description: String {
      switch self {
      case .read(let cell, let timestamp): "read \(cell)" + (timestamp.map { " \($0)" } ?? "")
      case .scan(let row): "scan \(row)"
      case .write(let cell, let value): value.map { "\(cell)=\($0)" } ?? "delete \(cell)"
      case .compact(let compaction, let row): "\(compaction.rawValue) \(row)"
      }
    }
  }
}
