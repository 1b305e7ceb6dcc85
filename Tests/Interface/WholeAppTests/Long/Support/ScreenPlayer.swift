import Engine
import Lessons
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Plays the real app at 80x24, using only the buttons that it finds on the screen.
final class ScreenPlayer {
  enum Device: CaseIterable { case keys, mouse }

  private static let size = Size(80, 24)

  private let home = AppFlowTests.Home()
  private let device: Device
  private var app: App

  init(_ lessonID: String, step: String, page: Int, using device: Device) throws {
    self.device = device
    app = home.app()
    try app.open(lesson: lessonID, step: step)
    app.resize(to: Self.size)
    _ = app.updatePlay { play in
      if page != play.lesson?.pageIndex { play.turnPage(.to(page: page)) }
      play.pause()
      return []
    }
  }

  var play: PlayScreen { get throws { try #require(app.play) } }
  var screen: Comment { "\(rows.joined(separator: "\n"))" }
  private var rows: [String] { app.frame(Self.size).rows }

  /// Changes the run directly, which is much faster than looking for buttons.
  func update(_ change: (inout PlayScreen) -> Void) {
    _ = app.updatePlay { play in
      change(&play)
      return []
    }
  }

  /// Takes a step, and waits for the clock to stop.
  func take(_ step: HeadlessGame.Step) throws {
    if case .move(let move) = step { try make(move) } else { try press("run", in: .footer) }
    for _ in 0..<100_000 where app.isAnimating { app.tick(.seconds(1)) }
  }

  /// Presses the button with a label, turning the bar's pages to find it.
  func press(_ label: String, in panel: PanelID = .actions, of subject: String? = nil) throws {
    for _ in 0..<40 {
      guard try button(label, in: panel, of: subject) == nil, let more = try button("More") else { break }
      press(more)
    }
    let found = try button(label, in: panel, of: subject)
    press(try #require(found, "no button says \(label)\n\(screen)"))
  }

  private func press(_ button: (key: Key, point: Point)) {
    if device == .keys { _ = app.update(button.key) } else { click(button.point) }
  }

  private func click(_ point: Point) {
    _ = app.frame(Self.size)
    for action in [Mouse.Action.press, .release] { _ = app.update(.mouse(Mouse(action, point))) }
  }

  /// Finds a label, after its subject if one is given, and reads the key cap in front of it.
  private func button(_ label: String, in panel: PanelID = .actions, of subject: String? = nil) throws
    -> (key: Key, point: Point)?
  {
    guard let rect = try play.layout[panel] else { return nil }
    let width = Self.size.width + 2
    let text = rows[rect.y..<rect.maxY].map { $0.padded(to: width) }.joined().replacing("►", with: " ")
      .replacing("│", with: " ")
    let start = subject.flatMap { text.firstRange(of: " \($0): ")?.upperBound } ?? text.startIndex
    guard let range = text[start...].firstRange(of: "  \(label)  "),
      let cap = text[..<range.lowerBound].split(separator: " ").last,
      let key = Key(cap.count == 1 ? String(cap) : cap.lowercased())
    else { return nil }
    let offset = text[..<range.lowerBound].count + 2
    return (key, Point(offset % width, rect.y + offset / width))
  }

  // MARK: Moves

  private func make(_ move: Move) throws {
    if case .fault(.partition(let sides)) = move.command { return try partition(sides) }
    if case .set(let name, let value) = move.command { return try set(name, to: value) }
    switch move.subject {
    case .request(let sender):
      if try !play.offeredMoves.contains(move) { try select(sender) }
      return try press(move.label, of: play.roster.name(sender))
    case .node(let id): try select(id)
    case .message(let name):
      for _ in try play.world.inFlightMessages where try play.selection != .message(name) {
        try press(button("Messages") == nil ? "Next message" : "Messages")
      }
    case .network, .setting: break
    }
    if try button(move.label) == nil { try press("\(move.menu ?? move.command.name.capitalizedFirst)…") }
    while let menu = try play.dialog as? MoveMenu,
      let submenu = menu.choices.first(where: { $0.moves.count > 1 && $0.moves.contains(move) })
    {
      try press(submenu.label)
    }
    try press(move.label)
  }

  private func select(_ node: NodeID) throws {
    let play = try play
    guard play.selection != .node(node) else { return }
    if device == .mouse {
      let place = try #require(play.workspace.stageMap(in: play.context)?.places[node]?.first, screen)
      let stage = try #require(play.layout[.diagram])
      return click(Point(stage.x + place.middle.x, stage.y + place.middle.y))
    }
    let digit = play.nodeNumbers[node].flatMap { Key("\($0)") }
    for key in try digit.map({ [$0] }) ?? arrows(to: node) { _ = app.update(key) }
  }

  /// Returns the shortest way to a node that has no number.
  private func arrows(to node: NodeID) throws -> [Key] {
    var ways: [(play: PlayScreen, keys: [Key])] = [(try play, [])]
    var index = 0
    while index < ways.count {
      for key in [Key.left, .right, .up, .down] {
        var next = ways[index].play
        _ = next.update(key)
        if !ways.contains(where: { $0.play.selection == next.selection }) {
          ways.append((next, ways[index].keys + [key]))
        }
      }
      index += 1
    }
    return try #require(ways.first { $0.play.selection == .node(node) }?.keys, screen)
  }

  private func partition(_ sides: [[NodeID]]) throws {
    try press("Partition…")
    for id in try play.visibleNodes {
      // A client that has followed its server takes two presses to move.
      for _ in 0..<2 {
        let isCutOff = try play.partitionEditor?.sides[id] == 1
        guard isCutOff != sides[0].contains(id) else { break }
        try press("\(isCutOff ? "■" : "□") \(play.roster.name(id))")
      }
    }
    try press("partition", in: .footer)
  }

  private func set(_ name: String, to value: Value) throws {
    func setting() throws -> ParameterSchema {
      try #require(try play.world.parameters.first { $0.name == name })
    }
    if let button = try button("Settings") { press(button) }
    let marked = "►" + (try setting().label.prefix(14))
    let panel = try #require(try play.layout[.settings], screen)
    for _ in try play.world.parameters where !rows.contains(where: { $0.contains(marked) }) {
      _ = app.update(device == .keys ? .down : .mouse(Mouse(.wheelDown, panel.middle)))
    }
    let values = try play.controller.legalMoves.values(of: setting())
    let isUp = try values.drop { try $0 != setting().value }.contains(value)
    for _ in values where try setting().value != value {
      let y = try #require(rows.lastIndex { $0.contains(marked) }, screen)
      let x = try #require(Array(rows[y]).lastIndex(of: isUp ? "►" : "◄"), screen)
      press((isUp ? .right : .left, Point(x, y)))
    }
    if let button = try button("Close") { press(button) }
  }
}
