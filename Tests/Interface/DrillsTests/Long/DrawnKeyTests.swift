import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Drills

/// Every key that's drawn can be pressed and clicked, and does what its label says, or says why it can't.
@Suite(.long)
struct DrawnKeyTests {
  private static let sizes = [Size(80, 24), Size(140, 40), Size(200, 60)]

  private let home = DrillHome()

  private func makeApp() -> App {
    let library = home.library()
    return home.app(DrillCatalog([OnCallSeries(library: library), InterviewSeries(library: library)]))
  }

  /// Presses each group of keys, and audits the screen that it leads to.
  ///
  /// - Parameter command: The arguments that open the first screen, for reproducing a failure.
  private func audit(_ app: inout App, _ command: String, after groups: [String], waits: Bool = false) throws
  {
    for (index, keys) in groups.enumerated() {
      for key in keys.split(separator: " ") {
        try app.press(String(key))
        for _ in 0..<1_000 where waits && app.isAnimating { app.tick(.seconds(1)) }
      }
      // Copies would share the recording's open file, and leaving the lesson in one would close it for all.
      if app.play?.lesson != nil { app.autosaver.recorder = Recorder(files: home.files, storageProblem: nil) }
      // Outside a full run, the screens take turns at being small and large.
      for size in Sample.depth([Self.sizes[index % 2]], full: Self.sizes) {
        let audit = KeyAudit(app, size: size)
        let problems = audit.problems
        let place = "netsplit \(command) at \(size.width)x\(size.height)"
        let steps = "\(place), then: \(groups[...index].joined(separator: " "))"
        if !problems.isEmpty {
          Issue.record("\(problems.joined(separator: " "))\nreproduce: \(steps)\n\(audit.screenText)")
        }
      }
    }
  }

  private func openFreePlay(_ system: String) throws -> App {
    var app = makeApp()
    try app.open(system: system)
    // The audit's copies would share the recording, and one that leaves closes it for the others.
    app.autosaver.recorder.close()
    return app
  }

  private func openLesson(at step: String) throws -> App {
    var app = makeApp()
    try app.open(lesson: "split-brain", step: step)
    return app
  }

  @Test func `in the menu`() throws {
    var app = makeApp()
    try audit(&app, "", after: ["", "?", "esc tab", "tab", "tab", "tab / r a f t"])
    try app.press("esc")
    _ = app.perform([.openRecap("split-brain")])
    try audit(&app, "(the recap of split-brain)", after: [""])
  }

  @Test func `in a test`() throws {
    var app = makeApp()
    try audit(&app, "", after: ["o", "enter", "down", "q"])
    try app.press("esc")
    while app.review?.question != nil { try app.press("1") }
    try audit(&app, "(after the test's questions)", after: [""])
  }

  @Test func `on each kind of page in a lesson`() throws {
    for (step, keys) in [("carts", [""]), ("see", ["", "down", "enter"]), ("recap", ["", "r", "r"])] {
      var app = try openLesson(at: step)
      try audit(&app, "learn split-brain --step \(step)", after: keys, waits: true)
    }
  }

  @Test func `among a lesson's pointers to other lessons`() throws {
    var app = makeApp()
    try app.open(lesson: "cap-theorem", step: "recap")
    try app.press("pgdn pgdn")
    #expect(app.frame(Size(80, 24)).buttons.contains { $0.key.digit == 1 })
    try audit(&app, "learn cap-theorem --step recap", after: ["", "D", "p a x o s"])
  }

  @Test func `in each state of a puzzle`() throws {
    let command = "learn split-brain --step hook"
    var app = try openLesson(at: "hook")
    try audit(&app, command, after: ["", "space"], waits: true)
    #expect(app.play.flatMap { $0.lesson?.setback(in: $0.session) } != nil)

    app = try openLesson(at: "hook")
    try audit(&app, command, after: ["c", "space", "e"], waits: true)
    #expect(app.play?.lesson?.taskState == .done)
  }

  @Test func `in a puzzle that's running, or showing its solution`() throws {
    var app = try openLesson(at: "break")
    try audit(&app, "learn split-brain --step break", after: ["space", "H", "H H", "H", "esc"])
    #expect(app.play?.isShowingSolution == true)
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: ["dynamo", "clock-sync"])) func `in free play`(
    _ system: String
  ) throws {
    var app = try openFreePlay(system)
    for _ in 0..<10 { app.tick(.milliseconds(200)) }
    try audit(&app, "play \(system)", after: ["", "space m"])
  }

  @Test func `in free play's menus and dialogs`() throws {
    var app = try openFreePlay("heartbeat-failover")
    let keys = ["space c", "x", "esc p 2", "enter E", "esc ?", "esc a", "esc w", "esc 2 v"]
    try audit(&app, "play heartbeat-failover", after: keys)
  }

  @Test func `in the story and its explanation`() throws {
    var app = try openFreePlay("heartbeat-failover")
    let command = "play heartbeat-failover"
    try audit(&app, command, after: ["E 3", "tab up up"], waits: true)
    try app.press("W")
    while app.hasPendingWork { app.doPendingWork() }
    try audit(&app, "\(command) (why it broke)", after: ["", "down", "enter tab end"])
    #expect(app.play?.isExplaining == true)
  }

  @Test func `in the space-time diagram and the events`() throws {
    var app = try openFreePlay("heartbeat-failover")
    try app.press("space")
    for line in ["seek 1s", "crash n1", "seek 2s", "view space-time"] {
      _ = app.updatePlay { $0.run(line: line) }
    }
    try audit(&app, "play heartbeat-failover (in space-time, after a crash)", after: ["", "A"])
    _ = app.updatePlay { $0.run(line: "filter kind lost") }
    try audit(&app, "play heartbeat-failover (in the events, with a filter)", after: [""])
  }

  @Test func `in the player`() throws {
    var app = makeApp()
    try audit(&app, "", after: ["shift-tab enter", "right right", "R", "enter enter right"])
    #expect((app.screen as? ReplayScreen)?.replayed is ReplayedComparison)
  }

  @Test func `on call`() throws {
    var app = makeApp()
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    try audit(&app, "oncall errors --seed 1", after: ["esc c", "a", "esc / x", "esc g enter", "1 1 down"])
    try app.press("enter enter")
    while app.hasPendingWork { app.doPendingWork() }
    try audit(&app, "oncall errors --seed 1 (the postmortem)", after: [""])
    #expect(app.drill?.result != nil)
  }

  @Test func `in an interview`() throws {
    var app = makeApp()
    let path = home.folder + "/notes.brief.md"
    try InterviewTests.text.write(toFile: path, atomically: true, encoding: .utf8)
    try app.open(.new(DrillRecord(.interview, subject: path, seed: 1)))
    let stages = [
      "", "1 n enter", "9", "enter enter i", "z enter", "n enter", "enter n enter", "1", "enter n enter",
    ]
    try audit(&app, "interview notes.brief.md", after: stages)
    #expect(app.drill?.result != nil)
  }
}
