import Engine
import Foundation
import Incidents
import Lessons
import Sampling
import TUI
import Testing

@testable import App
@testable import Drills

/// The action bar, the core keys and the mouse, through the whole app.
@Suite(.long) struct ControlsTests {
  /// Every label that a core key may have.
  private static let meanings: [String: Set<String>] = [
    "space": ["run", "pause"], "z": ["undo"], "0": ["start over"], "H": ["hint"], "X": ["export"],
    "/": ["search"], "q": ["leave", "quit", "give up"], "esc": ["close", "cancel"], "+": ["faster"],
    "-": ["slower"], ",": ["-1 s"], ".": ["+1 s", "+5 s"], "tab": ["section"], "?": [], ":": [],
  ]
  private static let size = Size(80, 24)

  private let home = DrillHome()

  private func makeApp() -> App {
    let library = home.library()
    return home.app(DrillCatalog([OnCallSeries(library: library), InterviewSeries(library: library)]))
  }

  private func openIncident() throws -> App {
    let incidents = IncidentLibrary(library: home.library())
    let seed = try (UInt64(1)...50).first {
      try incidents.incident(subject: "errors", seed: $0).id == "bad-config"
    }
    var app = makeApp()
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: try #require(seed))))
    app.catchUp()
    return app
  }

  private func openInterview() throws -> App {
    var app = makeApp()
    let path = home.folder + "/notes.brief.md"
    try InterviewTests.text.write(toFile: path, atomically: true, encoding: .utf8)
    try app.open(.new(DrillRecord(.interview, subject: path, seed: 1)))
    return app
  }

  /// Clicks the lowest occurrence of each text on the screen.
  private func click(_ texts: String..., in app: inout App) throws {
    for text in texts {
      let rows = app.frame(Self.size).rows
      let y = try #require(
        rows.lastIndex { $0.contains(text) }, "\(text) in\n\(rows.joined(separator: "\n"))")
      let start = try #require(rows[y].firstRange(of: text)).lowerBound
      let x = String(rows[y][..<start]).columns
      try app.press("click-\(x)-\(y) release-\(x)-\(y)")
    }
  }

  private func checkCoreKeys(_ app: App) throws {
    let keymap = app.screen.keys
    #expect(Set(keymap.listed.map(\.key)).count == keymap.listed.count)
    for binding in keymap.listed {
      #expect(Self.meanings[binding.keys[0].description]?.contains(binding.label) != false)
    }
    for name in keymap.moves.map(\.keys[0].description) {
      #expect(name.count == 1 && ("a"..."y").contains(name))
    }
    // Digits make a move only where the footer says so.
    let digits = keymap.footer.contains { $0.key?.digit == 1 } ? "" : "1 2 9"
    for name in "esc space tab shift-tab + - , up down / ? \(digits)".split(separator: " ") {
      var copy = app
      #expect(copy.update(try #require(Key(String(name)))) == .proceed)
      #expect(type(of: copy.screen) == type(of: app.screen), "\(name) left the screen")
      #expect(copy.drill?.record == app.drill?.record, "\(name) made a move")
      #expect(copy.review?.stage == app.review?.stage, "\(name) turned the page")
    }
    var copy = app
    try copy.press("? q u o r u m")
    let findsTerm = copy.frame(Self.size).rows.contains { $0.contains("glossary") }
    #expect(findsTerm != app.screens.isInTest)
  }

  @Test func `no core key has another meaning in the menu or a review`() throws {
    var app = makeApp()
    for keys in ["", "/", "esc home o", "enter"] {
      try app.press(keys)
      try checkCoreKeys(app)
    }
    #expect(app.review?.question != nil)
  }

  @Test func `no core key has another meaning on call`() throws {
    var app = try openIncident()
    for keys in ["", "a", "esc down", "tab", "g enter", "tab", "esc 1 1", "1 enter"] {
      try app.press(keys)
      try checkCoreKeys(app)
    }
    #expect(app.drill?.result != nil)
  }

  @Test func `no core key has another meaning in an interview`() throws {
    var app = try openInterview()
    let stages = [
      "", "enter n enter", "s enter enter", "enter", "n enter", "enter n enter", "1", "enter n enter",
    ]
    for keys in stages {
      try app.press(keys)
      try checkCoreKeys(app)
    }
    #expect(app.drill?.result != nil)
  }

  @Test func `an action can be undone until the clock moves`() throws {
    var app = try openIncident()
    var idle = app
    try app.press("c down c z z .")
    try idle.press(".")
    #expect(app.drill?.record == idle.drill?.record && app.drill?.report == idle.drill?.report)
    try app.press("c . z")
    #expect((app.drill as? OnCallDrill)?.duty.shift.moves.count == 1)
  }

  @Test func `an alternative keeps its letter when the current one changes`() throws {
    var app = try openIncident()
    try app.press("a")
    let before = app.screen.keys.moves
    try app.press("\(before[0].keys[0]) . . . . a")
    let after = app.screen.keys.moves
    try #require(after.count == before.count && after.map(\.label) != before.map(\.label))
    for old in before { #expect(after.allSatisfy { ($0.label == old.label) == ($0.key == old.key) }) }
  }

  @Test func `undo takes back one change to a design at a time`() throws {
    var app = try openInterview()
    try app.press("n enter s enter enter i")
    let report = app.drill?.report
    try app.press("i down i z")
    #expect(app.drill?.report != report)
    try app.press("z")
    #expect(app.drill?.report == report)
  }

  @Test func `giving up and starting over ask first`() throws {
    var app = try openIncident()
    try app.press("c")
    let record = app.drill?.record
    try app.press("g g esc 0 0 esc")
    #expect(app.drill?.record == record)
    try app.press("0 enter")
    #expect(app.drill?.record == record?.start.adding([.repeated]))
  }

  @Test func `a seed that has been played is marked as a repeat, however it's reopened`() throws {
    var app = try openIncident()
    let start = try #require(app.drill?.record)
    try app.press(".")
    var first = app
    try app.open(.new(start))
    app.catchUp()
    try first.press("g enter 1 1 1 enter")
    try app.press("g enter 1 1 1 enter")
    #expect(first.drill?.result?.summary.contains("repeat") == false)
    #expect(app.drill?.result?.summary.contains("repeat") == true)
  }

  @Test func `nothing stops a live clock`() throws {
    var app = try openIncident()
    try app.press("c")
    let before = try #require(app.drill?.record)
    for keys in ["l enter", "space", "a", "esc /", "esc ?", "esc g"] {
      try app.press(keys)
      #expect(app.isAnimating, "\(keys)")
    }
    #expect(app.drill?.record.flags == [.live] && app.drill?.record.continues(before) == true)
  }

  @Test func `typing a search makes no move`() throws {
    var app = try openIncident()
    try app.press("/ c q 0 . g enter")
    let drill = try #require(app.drill as? OnCallDrill)
    #expect(drill.record.lines.isEmpty && drill.duty.console.browser.query == "cq0.g")
  }

  @Test func `starting over once the cause is known is only practice`() throws {
    var app = try openIncident()
    try app.press("c . g enter 1 1 1 enter")
    let record = app.drill?.record
    try app.press("0 down r . 0 enter")
    #expect(app.drill?.record == record && (app.drill as? OnCallDrill)?.duty.shift.moves == [])
  }

  @Test func `an incident can be passed with only the mouse`() throws {
    var app = try openIncident()
    try click("Logs", "web1", "Roll back", in: &app)
    for _ in 0..<20 where (app.drill as? OnCallDrill)?.debrief == nil { try click("+5 s", in: &app) }
    try click("Changes", "Diagnosis", in: &app)
    for question in try #require((app.drill as? OnCallDrill)?.debrief).form.questions {
      try click(String(question.text(of: question.truth).prefix(50)), in: &app)
    }
    #expect(app.drill?.result == nil)
    try click("Submit", in: &app)
    while app.hasPendingWork, app.drill?.result == nil { app.doPendingWork() }
    #expect(app.drill?.result?.isPassed == true)
    try click("leave", in: &app)
    #expect(app.isInMenu)
  }

  @Test func `an interview can be passed with only the mouse and typed numbers`() throws {
    var app = try openInterview()
    try click("What color", "Enter  ask", "continue", in: &app)
    try app.press("9 0")
    try click("answer", "continue", "database", "web ×1", "Increase", "►", in: &app)
    try click("test", "move on", "Move on", "continue", in: &app)
    try click("test", "move on", "Move on", in: &app)
    for _ in 0..<2 { try click(" 1  ", "continue", in: &app) }
    #expect(app.drill?.result?.isPassed == true && app.drill?.record.lines.first == "ask color")
  }
}

extension App {
  /// Does the pending work, apart from a postmortem's replays, which are slow.
  mutating func catchUp() {
    while hasPendingWork, (drill as? OnCallDrill)?.debrief == nil { doPendingWork() }
  }

  mutating func press(_ keys: String) throws {
    for name in keys.split(separator: " ") {
      _ = update(try #require(Key(String(name))))
      catchUp()
    }
  }
}
