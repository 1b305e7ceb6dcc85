import Engine
import Lessons
import Sessions
import Stage
import TUI
import Sampling
import Testing

@testable import App
@testable import Panels

/// Searching, seeking, selecting and the display settings work in the player as they do in a run.
@Suite(.long) struct LookingTests {
  private let home = AppFlowTests.Home()
  private let size = Size(80, 24)

  /// Returns a paused run of three seconds, with a crash after the first.
  private func liveRun() throws -> App {
    var app = home.app()
    try app.openIdle(system: "raft")
    try give([":seek 1s", ":crash n2", ":seek 3s"], to: &app)
    return app
  }

  private func replay() throws -> App {
    var app = try liveRun()
    try app.watch(#require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    try give([":pause"], to: &app)
    return app
  }

  /// Each input is a line to type after `:` or `/`, some text to click on after `@`, or the names of keys.
  private func give(_ inputs: [String], to app: inout App) throws {
    for input in inputs {
      while app.hasPendingWork { app.doPendingWork() }
      if input.hasPrefix("@") {
        let rows = app.frame(size).rows
        let y = try #require(rows.firstIndex { $0.contains(input.dropFirst()) }, "\(input) in \(rows)")
        let range = try #require(rows[y].firstRange(of: input.dropFirst()))
        try app.press(keys: "click-\(String(rows[y][..<range.lowerBound]).columns)-\(y)")
      } else if input.hasPrefix(":") || input.hasPrefix("/") {
        for key in input.unicodeScalars.map(Key.init(typed:)) + [.enter] { _ = app.update(key) }
      } else {
        try app.press(keys: input)
      }
      for size in [Size(0, 0), Size(20, 9), size] { _ = app.frame(size) }
    }
  }

  private func shownRun(in app: App) throws -> PlayScreen {
    try #require((app.screen as? ReplayScreen)?.shownRun)
  }

  private func view(of play: PlayScreen) -> String {
    let workspace = play.workspace
    let parts: [Any] = [
      play.session.now, play.selection as Any, workspace.stage, workspace.focus, play.controller.audience,
      play.controller.picture as Any, workspace.storyCursor?.record as Any,
      workspace.panels.compactMap { ($0 as? EventsPanel)?.cursor ?? ($0 as? InspectorPanel)?.cursor },
    ]
    return "\(parts)"
  }

  @Test(
    arguments: [
      [":view events", "/vote", "/", "enter", "esc"], [":seek 2s", ":seek -500ms", ":step back"],
      ["tab", "shift-tab", "tab tab", "@Story", "up up", "A", "up up", "home", "end", "@Picture"],
      ["3", ":view inspector", "down down", "esc", "v", "esc"], ["@n3", ":select n1>n3"], ["V 2", "V 1"],
    ])
  func `the same input shows the same thing`(inputs: [String]) throws {
    var (player, live) = (try replay(), try liveRun())
    try give([":seek end"], to: &player)
    for input in inputs {
      let before = view(of: try shownRun(in: player))
      try give([input], to: &player)
      try give([input], to: &live)
      let (seen, expected) = (view(of: try shownRun(in: player)), view(of: try #require(live.play)))
      #expect(seen == expected && seen != before, "after \(input)")
    }
  }

  @Test func `a search finds what has yet to be played`() throws {
    var app = try replay()
    try give([":view events", "/crash"], to: &app)
    let play = try shownRun(in: app)
    #expect(play.session.now >= .zero + .seconds(1) && play.workspace.focus == .events)
  }

  @Test func `a search finds the story's sentences, from the picture or from the events`() throws {
    for (var app, view) in [(try replay(), ":view cluster"), (try liveRun(), ":view events")] {
      try give([view, "/you crashed"], to: &app)
      let play = try app.play ?? shownRun(in: app)
      #expect(play.workspace.focus == .story && play.workspace.storyCursor?.command?.kind == .crash)
      #expect(app.frame(size).rows.count { $0.contains("You crashed") } == 1)
    }
  }

  @Test(arguments: [
    ("partition n1 | rest", "partition"), ("isolate n3", "partition"), ("freeze n2", "freeze"),
  ])
  func `a search for a fault's name finds the move`(move: String, name: String) throws {
    var app = home.app()
    try app.openIdle(system: "heartbeat-failover")
    try give([":seek 100ms", ":\(move)", ":seek 500ms"], to: &app)
    try app.watch(#require(home.files.listRecordings().first).path)
    try give([":pause", "/\(name)"], to: &app)
    #expect(try shownRun(in: app).workspace.storyCursor?.command?.name == name)
  }

  @Test func `an amount agrees with its unit`() {
    #expect([0, 1, 21].map { amountText(String($0), of: "coins") } == ["0 coins", "1 coin", "21 coins"])
  }

  @Test func `a node's view hides the moves and the markers`() throws {
    var app = try replay()
    try give([":seek end", "1 v"], to: &app)
    let screen = app.frame(size).rows.joined(separator: "\n")
    #expect(!screen.lowercased().contains("crash"), "\(screen)")
  }

  @Test func `nothing changes the recording, or plays past its end`() throws {
    var app = try replay()
    try give([":seek end"], to: &app)
    let original = try shownRun(in: app).session.run
    for input in ["c", "z", "E", ":crash n1", ":undo", ":bookmark mine"] {
      try give(["end", input], to: &app)
      #expect(
        app.screen.status.contains(Refusal.replaying.message(for: "").onScreen.dropLast()),
        "\(input): \(app.screen.status)")
    }
    try give([":seek 10s", ":step"], to: &app)
    _ = app.update(.mouse(Mouse(.wheelDown, Point(40, 8))))
    #expect(try shownRun(in: app).session.run == original)
  }

  @Test func `the display settings work in the player and the menu`() throws {
    for var app in [try replay(), home.app()] {
      try give([":set mouse off", ":set theme light", ":set glyphs nonsense"], to: &app)
      #expect(!app.settings.isMouseEnabled && app.settings.theme == .light && app.settings.glyphs == nil)
    }
  }
}
