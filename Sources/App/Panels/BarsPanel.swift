import Drawing
import Engine
import Lessons
import TUI
import Wording

extension PanelID { package static let barChart = PanelID("bars") }

/// A number of each row of a table as a bar, such as the balance of each node.
struct BarsPanel: Panel {
  static let id = PanelID.barChart
  static let keys = [
    TableRow(line: "view bars ", title: "a table column as a bar chart", command: "view bars nodes")
  ]
  static let isList = true
  static let viewName: String? = "bars"
  static func title(in play: Play) -> String { "The bar chart" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }

  /// `nodes balance`: a table, and a column with numbers; nil for what the lesson names, or the nodes.
  private var subject: String?
  /// How many rows are scrolled past.
  private var offset = 0
  private(set) var wish: PanelWish? = PanelWish(size: Size(36, 8), leastWidth: 28)

  private typealias Quantity = (table: TableSchema, field: FieldSchema)
  private static func numbers(of table: TableSchema) -> [FieldSchema] {
    table.fields.dropFirst().filter { $0.name != "index" && $0.type.isNumber }
  }
  private func quantity(in play: Play) -> Quantity? {
    let schema = play.world.schema
    let words = (subject ?? play.subject(of: Self.id) ?? "").split(separator: " ")
    let name = words.first.map(String.init) ?? "nodes"
    guard let table = schema.tables.first(where: { $0.name == name }) else { return nil }
    // Of the nodes, what the system itself says of them tells more than their clocks.
    let numbers = Self.numbers(of: table)
    let own = numbers.first(where: schema.nodeFields.contains)
    let field = numbers.first { words.count > 1 && $0.name == words[1] } ?? own ?? numbers.first
    return field.map { (table, $0) }
  }

  mutating func follow(_ play: Play) {
    guard !play.isPlaying, Self.isOpen(in: play), let table = quantity(in: play)?.table else { return }
    let count = play.world.rows(of: table.name)?.count ?? 0
    offset = offset.clamped(toLast: count - 1)
    wish = PanelWish(size: Size(36, min(count, 9) + 2), leastWidth: 28)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    guard !rect.isEmpty, let (table, field) = quantity(in: play) else { return }
    let theme = frame.theme
    let isFocused = play.focus == Self.id
    let room = rect.inset(by: 1)
    let place = table.fields.firstIndex(of: field) ?? 0
    let rows = play.fog == nil ? play.world.rows(of: table.name) ?? [] : []
    let bars = rows.map { (RunGrid.cell($0[0]), $0[place].amount ?? 0, RunGrid.cell($0[place])) }
    let isWhole = rows.count <= room.height
    let offset = offset.clamped(toLast: rows.count - room.height)
    theme.frame(
      "\(table.name): \(field.name)",
      right: isWhole ? "" : "\(offset + 1) to \(min(offset + room.height, rows.count)) of \(rows.count)",
      note: isFocused ? "left right change column" : "", isFocused: isFocused
    ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.clipped(to: room) { canvas in
      let names = min(room.width / 3, bars.map(\.0.columns).max() ?? 0)
      let x = room.x + names + 2
      let most = bars.map(\.1).max() ?? 0
      let texts = bars.map(\.2.columns).max() ?? 0
      let longest = max(1, room.maxX - x - texts - 2)
      let step = rows.count * 2 <= room.height + 1 ? 2 : 1
      for (row, bar) in bars.dropFirst(offset).enumerated() {
        let y = room.y + row * step
        let share = most > 0 ? max(0, bar.1) / most : 0
        let length = share > 0 ? max(1, Int((share * Double(longest)).rounded())) : 0
        canvas.write(bar.0.fitted(to: names), at: Point(room.x + 1, y))
        canvas.write(String(repeating: "█", count: length), at: Point(x, y), style: theme.style(.accent))
        canvas.write(bar.2, at: Point(x + length + (length > 0 ? 1 : 0), y))
      }
      if rows.isEmpty {
        let words = play.fog == nil ? "No rows yet." : "No single node can see this."
        canvas.write(words.fitted(to: max(0, room.width - 2)), at: Point(room.x + 1, room.y))
      }
    }
    theme.settle(&canvas, in: rect)
  }
  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    if reader.isAtEnd { return "" }
    let table = try reader.name("a table such as nodes").text
    return reader.isAtEnd ? table : try table + " " + reader.name("a numeric column").text
  }
  mutating func show(_ argument: String, in play: inout Play) {
    let tables = play.world.schema.tables.filter { !Self.numbers(of: $0).isEmpty }
    let words = argument.split(separator: " ").map(String.init)
    if let name = words.first {
      guard let table = tables.first(where: { $0.name == name }) else {
        return play.say(unknownName("No table with numbers", name, among: tables.map(\.name)))
      }
      let fields = Self.numbers(of: table).map(\.name)
      if words.count > 1, !fields.contains(words[1]) {
        return play.say(unknownName("No column with numbers", words[1], among: fields))
      }
      subject = argument
      offset = 0
    }
    play.status = quantity(in: play).map { "\($0.field.name): \($0.field.sentence)" } ?? "No numeric data."
  }

  /// Up and down scroll; left and right go to another column with numbers.
  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard let (table, field) = quantity(in: play) else { return }
    if move.isUpright {
      let rows = (play.layout[Self.id]?.height ?? 0) - 2
      offset = (offset + move.step).clamped(toLast: (play.world.rows(of: table.name)?.count ?? 0) - rows)
    } else if let next = Self.numbers(of: table).cycle(from: field, by: move.step) {
      show("\(table.name) \(next.name)", in: &play)
    }
  }
}

extension Value {
  /// A number that can be compared with others of its kind; nil for everything else.
  var amount: Double? {
    switch self {
    case .int(let number): Double(number)
    case .number(let number): number
    case .percent(let share): Double(share)
    case .time(let time): Double(time.inMicroseconds)
    default: nil
    }
  }
}
