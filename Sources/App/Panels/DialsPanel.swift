import Engine
import Lessons
import TUI
import Wording

extension PanelID { package static let dials = PanelID("settings") }

/// The dials of the system, one in each line: up and down choose one, left and right turn it.
struct DialsPanel: Panel {
  static let id = PanelID.dials
  static let keys = [
    TableRow(line: "view settings", title: "all settings; arrows change them", command: "view settings")
  ]
  static let isList = true
  static let viewName: String? = "settings"
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }
  static func invitation(in play: Play) -> String? { dials(in: play).first.map(sentence) }

  private var selected = 0
  private(set) var wish: PanelWish?

  /// What the lesson names behind the panel: dials, and numbers of the run for the frame.
  private static func names(in play: Play) -> [String] {
    play.subject(of: id)?.split(separator: " ").map(String.init) ?? []
  }
  private static func dials(in play: Play) -> [ParameterSchema] {
    let all = play.world.parameters
    let named = names(in: play).flatMap { name in all.filter { $0.name == name } }
    return named.isEmpty ? all : named
  }
  private static func figures(in play: Play) -> [String] {
    let metrics = play.world.schema.metrics.map(\.name)
    return names(in: play).filter(metrics.contains).map { "\($0) \(brief(play.world.global($0) ?? .none))" }
  }
  private static func sentence(of dial: ParameterSchema) -> String { "\(dial.name): \(dial.sentence)." }

  mutating func follow(_ play: Play) {
    guard Self.isOpen(in: play) else { return }
    let count = Self.dials(in: play).count
    selected = selected.clamped(toLast: count - 1)
    wish = PanelWish(size: Size(26, count + 2), leastWidth: 26)
  }
  mutating func turnPage() { selected = 0 }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    let theme = frame.theme
    let isFocused = play.focus == Self.id
    let dials = Self.dials(in: play)
    let grid = Grid(dials, selected: selected, in: rect.inset(by: 1))
    let hidden = dials.indices.count { grid.cell(of: $0) == nil }
    canvas.clipped(to: rect) { canvas in
      theme.frame(
        "Settings", right: hidden > 0 ? "\(hidden) more" : "",
        note: Self.figures(in: play).joined(separator: ", "), isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      for (place, dial) in dials.enumerated() {
        guard let cell = grid.cell(of: place) else { continue }
        let isSelected = isFocused && place == selected
        let start = Point(cell.x, cell.y)
        let value = isSelected ? "< \(dial.value) >" : "  \(dial.value)"
        let text = " \(dial.name.padded(to: grid.nameWidth)) \(value)".fitted(to: cell.width)
        let style = dial.value == .bool(false) ? theme.style(.muted) : .plain
        canvas.write(
          text.padded(to: cell.width), at: start, style: isSelected ? theme.style(.selection) : style)
        if isSelected { canvas.rest(at: start) }
      }
      theme.settle(&canvas, in: rect)
    }
  }
  func lines(in play: Play) -> [String] {
    guard Self.isOpen(in: play) else { return [] }
    let dials = Self.dials(in: play).map { "- \($0.name) \($0.value) (\($0.range)): \($0.sentence)" }
    return ["Settings (change one with set NAME VALUE):"] + dials + Self.figures(in: play)
  }

  mutating func move(_ move: Action.Move, in play: inout Play) {
    let dials = Self.dials(in: play)
    guard let index = dials.indices.cycle(from: selected, by: move.isUpright ? move.step : 0) else {
      return play.say("This system has no settings.")
    }
    selected = index
    let dial = dials[index]
    if move.isUpright { return play.say(Self.sentence(of: dial)) }
    guard let value = dial.turned(by: move.step) else { return play.say("\(dial.name) takes \(dial.range).") }
    play.submit(.set(parameter: dial.name, to: value))
    if play.world.global(dial.name) == value { play.say(Self.sentence(of: dial)) }
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    let dials = Self.dials(in: play)
    let grid = Grid(dials, selected: selected, in: rect.inset(by: 1))
    if let place = dials.indices.first(where: { grid.cell(of: $0)?.contains(click.point) == true }) {
      selected = place
      play.say(Self.sentence(of: dials[place]))
    }
    return []
  }
  func footer(in play: Play) -> [(key: String, label: String)]? {
    var onward = play.isAtPlayEnd ? [] : [("space", "play"), (">", "+1 s")]
    if play.lesson != nil { onward.append(("enter", "next")) }
    return [("up down", "choose"), ("left right", "change")] + onward + [("?", "help"), ("q", "quit")]
  }

  /// The places of the dials: in as many columns as have room, and scrolled so that the selected one is seen.
  private struct Grid {
    let nameWidth: Int
    private let room: Rect
    private let width: Int
    private let count: Int
    private let first: Int

    init(_ dials: [ParameterSchema], selected: Int, in room: Rect) {
      self.room = room
      nameWidth = dials.map(\.name.columns).max() ?? 0
      width = max(1, min(room.width, nameWidth + 18))
      count = max(0, room.width / width * room.height)
      first = max(0, selected - count + 1)
    }
    func cell(of dial: Int) -> Rect? {
      guard (0..<count).contains(dial - first) else { return nil }
      let (column, row) = (dial - first).quotientAndRemainder(dividingBy: room.height)
      return Rect(x: room.x + column * width, y: room.y + row, width: width, height: 1)
    }
  }
}

extension ParameterSchema {
  /// The next value upwards or downwards; nil at the end of the range. Numbers move in their first digit.
  fileprivate func turned(by step: Int) -> Value? {
    func next(_ number: Int) -> Int {
      var unit = 1
      while unit * 10 <= number + min(0, step) { unit *= 10 }
      return number + step * unit
    }
    let turned: Value
    switch (value, type) {
    case (.bool(let isOn), _): turned = .bool(!isOn)
    case (.int(let number), _): turned = .int(next(number))
    case (.time(let time), _): turned = .time(.milliseconds(next(Int(time.inMicroseconds / 1_000))))
    case (.text(let word), .symbol(let words)):
      turned = .text(words.cycle(from: word, by: step) ?? word)
    default: return nil
    }
    return isInRange(turned) ? turned : nil
  }
}
