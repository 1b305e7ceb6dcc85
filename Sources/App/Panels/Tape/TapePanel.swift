import Engine
import TUI
import Wording

extension PanelID { package static let tape = PanelID("tape") }

/// Logs as tapes, one below the other: a cell for each entry, and marks behind the entries.
struct TapePanel: Panel {
  static let id = PanelID.tape
  static let keys = [
    TableRow(line: "view tape ", title: "each log as a row, with its markers", command: "view tape")
  ]
  static let isList = true
  static let viewName: String? = "tape"
  static func title(in play: Play) -> String { "The log panel" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }
  /// A larger screen has room for them below the cluster.
  static func isPicture(on size: Size) -> Bool { LogsPanel.isPicture(on: size) }

  /// The name of a table of entries; nil for the one that the lesson names, or the first one.
  private var name: String?
  /// How many of the last entries are scrolled past, and how many of the first tapes.
  private var offset = 0
  private var top = 0
  var wish: PanelWish? { PanelWish(size: Size(76, 13), leastWidth: 40) }

  private func logs(in play: Play) -> NodeLogs {
    let tables = NodeLogs.tables(of: play.world.schema)
    let name = name ?? play.subject(of: Self.id)
    let table = tables.first { $0.name == name } ?? tables.first
    return NodeLogs(play.world, seenBy: play.fog, table: table)
  }

  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    return reader.isAtEnd ? "" : try reader.name("a table of entries").text
  }
  mutating func show(_ argument: String, in play: inout Play) {
    let names = NodeLogs.tables(of: play.world.schema).map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return play.say(unknownName("No table of entries", argument, among: names))
    }
    name = argument.isEmpty ? name : argument
    offset = 0
    top = 0
    play.status = "One row per log. Scroll with left and right."
  }
  /// Left and right scroll the tapes; up and down go to others where not all have room.
  mutating func move(_ move: Action.Move, in play: inout Play) {
    let logs = logs(in: play)
    let tapes = Tapes(logs, in: play.layout[Self.id] ?? Rect(play.size))
    if move.isUpright {
      top = (top + move.step).clamped(toLast: logs.names.count - tapes.rows)
    } else {
      offset = (offset - move.step).clamped(toLast: logs.count - tapes.columns)
    }
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    Tapes(logs(in: play), in: rect, offset: offset, top: top).draw(on: &canvas, in: rect, frame, play)
  }
}
