import Engine
import TUI
import Wording

extension PanelID { package static let deliveries = PanelID("deliveries") }

/// What is under way, line by line, for a learner who is the network: the number of a line delivers it.
struct DeliveriesPanel: Panel {
  static let id = PanelID.deliveries
  static let keys = [
    TableRow(
      .enter(id), "enter", "deliver the selected message (or press its number)", "deliver",
      "deliver n1>n2 replicate#1", in: id),
    TableRow(
      line: "view deliveries", title: "messages in flight; Enter or a number delivers one",
      command: "view deliveries"),
  ]
  static let isList = true
  static let viewName: String? = "deliveries"
  static func title(in play: Play) -> String { "The list of deliveries" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }
  static func invitation(in play: Play) -> String? {
    play.world.isManual ? "Your turn: press a message's number to deliver it, or z to undo." : nil
  }

  /// The line that has the cursor.
  private var selected = 0
  private var lines: [DeliveryLine] = []
  private(set) var wish: PanelWish? = PanelWish(size: Size(34, 9), leastWidth: 30)

  mutating func follow(_ play: Play) {
    guard Self.isOpen(in: play) || play.focus == Self.id else { return }
    lines = play.fog == nil ? DeliveryLine.lines(of: play.world.flights) : []
    selected = selected.clamped(toLast: lines.count - 1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    let theme = frame.theme
    let isFocused = play.focus == Self.id
    let keys = lines.count == 1 ? "1" : "1-\(min(9, lines.count))"
    canvas.clipped(to: rect) { canvas in
      let inside = theme.frame(
        "In flight", right: lines.isEmpty ? "" : "skipped",
        note: isFocused && !lines.isEmpty ? "\(keys) delivers" : "", isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      if lines.isEmpty {
        let words = play.fog == nil ? "Nothing is in flight." : "No node can see what's in flight."
        canvas.write(words, at: Point(inside.x + 1, inside.y), style: theme.style(.muted))
      }
      let places = lines.indices.dropFirst(firstLine(of: inside.height)).prefix(inside.height)
      for (row, place) in places.enumerated() {
        let line = lines[place]
        let age = String(line.age)
        let isSelected = isFocused && place == selected
        let room = inside.width - age.columns - 1
        let text = "\(place < 9 ? String(place + 1) : " ") \(line.text(in: play.roster, width: room - 2))"
        let start = Point(inside.x, inside.y + row)
        canvas.write(
          text.padded(to: room) + " " + age, at: start, style: isSelected ? theme.style(.selection) : .plain)
        if isSelected { canvas.rest(at: start) }
      }
      theme.settle(&canvas, in: rect)
    }
  }

  /// The first of so many lines that have room: the selected one is among them.
  private func firstLine(of height: Int) -> Int { max(0, selected - height + 1) }

  mutating func show(_ argument: String, in play: inout Play) {
    play.status =
      play.world.isManual
      ? "Messages in flight. Press Enter or a message's number to deliver it."
      : "Messages in flight. Set scheduling to manual (a) to deliver them yourself."
  }
  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard move.isUpright else { return play.moveSelection(move) }
    selected = (selected + move.step).clamped(toLast: lines.count - 1)
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    let row = click.point.y - rect.y - 1
    let place = firstLine(of: rect.height - 2) + row
    if row >= 0, lines.indices.contains(place) { selected = place }
    return []
  }
  func footer(in play: Play) -> [(key: String, label: String)]? {
    [
      ("1-9", "deliver"), ("z", "undo"), ("0", "restart"), ("H", "hint"), ("tab", "panel"), ("?", "help"),
      ("q", "quit"),
    ]
  }
  func hasChoice(in play: Play) -> Bool { !lines.isEmpty }
  mutating func enter(in play: inout Play) -> [Request] {
    if let line = lines[ifPresent: selected] { play.deliver(line.messages) }
    return []
  }
  mutating func press(number: Int, in play: inout Play) -> Bool {
    guard lines.indices.contains(number - 1) else { return false }
    selected = number - 1
    play.deliver(lines[selected].messages)
    return true
  }
}

/// Messages under way that say the same, and come from one node or go to one node.
struct DeliveryLine {
  private(set) var messages: [MessageName]
  /// The content, without what is missing in it.
  private let words: String
  /// How many other messages were delivered by hand since the first of them was sent.
  let age: Int

  /// The lines of messages in the order in which they were sent.
  static func lines(of flights: [MessageView]) -> [DeliveryLine] {
    flights.reduce(into: []) { lines, flight in
      let payload = flight.payload
      let said = payload.parts.filter { $0.value != .none }.map(\.words)
      let words = ([payload.name] + said).joined(separator: " ")
      if let place = lines.lastIndex(where: { $0.takes(flight.name, words) }) {
        lines[place].messages.append(flight.name)
      } else {
        lines.append(DeliveryLine(messages: [flight.name], words: words, age: flight.passedOver))
      }
    }
  }
  private func takes(_ name: MessageName, _ words: String) -> Bool {
    guard words == self.words, !messages.contains(where: { $0.from == name.from && $0.to == name.to }) else {
      return false
    }
    return messages.allSatisfy { $0.from == name.from } || messages.allSatisfy { $0.to == name.to }
  }

  /// `p1>a1 a2 a3 prepare 3`, or `p1>3 nodes prepare 3` where the names have no room.
  func text(in roster: Roster, width: Int) -> String {
    func names(_ ids: [NodeID]) -> [String] {
      ids.reduce(into: []) { names, id in
        if !names.contains(roster.name(id)) { names.append(roster.name(id)) }
      }
    }
    let from = names(messages.map(\.from))
    let to = names(messages.map(\.to))
    let full = "\(from.joined(separator: " "))>\(to.joined(separator: " ")) \(words)"
    if full.columns <= width { return full }
    func short(_ names: [String]) -> String { names.count == 1 ? names[0] : "\(names.count) nodes" }
    return "\(short(from))>\(short(to)) \(words)".fitted(to: width)
  }
}
