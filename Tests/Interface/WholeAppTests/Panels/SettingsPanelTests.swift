import Engine
import Systems
import TUI
import Sampling
import Testing

@testable import App
@testable import Lessons
@testable import Panels
@testable import Stage

/// The settings as sliders, toggles and choices beside the running picture.
@Suite struct SettingsPanelTests {
  private static func open(_ system: String) throws -> PlayScreen {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    _ = play.update(.character("a"))
    return play
  }

  /// Returns where some text starts in the row of a setting.
  private static func point(of text: String, inRowOf name: String, in play: PlayScreen) throws -> Point {
    let panel = try #require(play.layout[.settings])
    let rows = play.renderScreen().rows.map { $0.dropFirst(panel.x) }
    let y = try #require(rows.firstIndex { $0.dropFirst(2).hasPrefix(name + " ") })
    let start = try #require(rows[y].firstRange(of: text)).lowerBound
    return Point(panel.x + rows[y][..<start].count, y)
  }

  @Test func `arrows change settings while the picture keeps running`() throws {
    var play = try Self.open("raft")
    for key in Key.list("right down down down enter down down left") { _ = play.update(key) }
    #expect(play.world.global("timeout") == .time(.milliseconds(200)))
    #expect(play.world.global("restriction") == .bool(false))
    #expect(play.world.global("commit") == .text("any_term"))
    #expect(play.isAnimating && play.layout[.diagram] != nil)
    _ = play.update(.escape)
    #expect(play.layout[.settings] == nil)
  }

  @Test func `a slider can be dragged, but dragging doesn't flip a toggle`() throws {
    var play = try Self.open("raft")
    play.size = Size(80, 25)
    let knob = try Self.point(of: "●", inRowOf: "Timeout spread", in: play)
    let toggle = try Self.point(of: "◄", inRowOf: "No-op entry", in: play)
    let gestures: [(Mouse.Action, Point)] = [
      (.press, knob), (.drag, Point(0, knob.y + 2)), (.release, knob),
      (.press, toggle), (.drag, toggle), (.release, toggle),
    ]
    for (action, point) in gestures { _ = play.update(Mouse(action, point), on: nil) }
    #expect(play.world.global("spread") == .time(.zero))
    #expect(play.world.global("noop") == .bool(false))
    #expect(play.session.branches.commands.count == 2)
  }

  @Test func `clicks alone reach every value`() throws {
    var play = try Self.open("raft")
    let arrow = try Self.point(of: "◄", inRowOf: "Timeout spread", in: play)
    let setting = try #require(play.world.parameters.first { $0.name == "spread" })
    for value in play.controller.legalMoves.values(of: setting).prefix(while: { $0 != setting.value })
      .reversed()
    {
      for action in [Mouse.Action.press, .release] { _ = play.update(Mouse(action, arrow), on: nil) }
      #expect(play.world.global("spread") == value)
    }
    #expect(play.world.global("spread") == .time(.zero))
  }

  @Test func `labels are plain and distinct, and large systems have groups`() {
    for settings in Catalog.netsplit.all.map(\.schema.parameters) {
      #expect(Set(settings.map(\.label)).count == settings.count)
      #expect(settings.map(\.label).filter { !(3...18).contains($0.count) } == [])
      #expect(settings.count <= 12 || settings.allSatisfy { $0.group != nil })
    }
  }

  @Test func `every slider reaches both of its limits and its default`() {
    for setting in Catalog.netsplit.all.flatMap(\.schema.parameters) where setting.limits != nil {
      for step in [-1, 1] {
        var value = setting.value
        var visited = [value]
        while let next = control(for: setting, at: value).value(after: step) {
          value = next
          visited.append(next)
        }
        let limit = step < 0 ? setting.limits?.lowerBound : setting.limits?.upperBound
        #expect(value == limit.map { setting.type == .time ? .time(.microseconds($0)) : .int(Int($0)) })
        if visited.count > 1 {
          #expect(control(for: setting, at: visited[1]).value(after: -step) == visited[0])
        }
      }
    }
  }

  private func control(for setting: ParameterSchema, at value: Value) -> SettingControl {
    let changed = ParameterSchema(
      name: setting.name, type: setting.type, summary: "", rangeText: "", value: value, limits: setting.limits
    )
    return SettingControl(
      setting: changed,
      stops: SettingScale.stops(of: changed, presets: [], including: [value, setting.value]))
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `each setting shows its name, its value and its whole description`(_ system: String) throws {
    var play = try Self.open(system)
    let panel = try #require(play.layout[.settings])
    for setting in play.world.parameters {
      let rows = play.renderScreen().rows.map { $0.dropFirst(panel.x) }
      #expect(
        rows.contains {
          $0.contains("►\(setting.label) ") && $0.contains(play.world.labels.text(ofSetting: setting.value))
        })
      #expect(
        rows.joined().lowercased().filter(\.isLetter).contains(
          setting.summary.lowercased().filter(\.isLetter)))
      _ = play.update(.down)
    }
  }
}
