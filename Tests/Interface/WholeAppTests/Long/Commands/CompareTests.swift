import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Comparing two runs side by side.
@Suite struct CompareTests {
  @Test(arguments: [80, 120]) func `a request's row has both results`(width: Int) throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(width, 35))
    let writes = (1...12).map { "op west write cart a_rather_long_value_\($0)" }
    let ending = [
      "seek 8s", "bookmark alone", "replay alone as majority with set rule majority",
      "compare alone majority",
    ]
    for line in ["seek 2s", "partition n1 west | rest", "seek 4s"] + writes + ending {
      _ = play.run(line: line)
    }
    let pane = try #require(play.controller.mode.comparison).pane(lesson: nil, picture: nil, theme: Theme())
    let requests = pane.differences.filter { if case .operation = $0.subject { true } else { false } }
    try #require(requests.count > 10)
    var canvas = Canvas(Size(width, 33))
    ComparePane(
      sides: pane.sides, summary: "", impacts: pane.impacts, differences: requests, roster: play.roster,
      theme: Theme()
    ).draw(on: &canvas, in: Rect(canvas.size))
    let rows = canvas.rows.filter { $0.contains("≠ west") }
    #expect(!rows.isEmpty && rows.allSatisfy { $0.contains("\(requests[0].left) | \(requests[0].right)") })
  }

  /// Compares two runs of a partition with writes on both sides, under the rules `alone` and `majority`.
  static func scene(_ size: Size) throws -> PlayScreen {
    var play = try PlayScreen.free("heartbeat-failover", size)
    for line in [
      "seek 2s", "partition n1 n2 west | n3 east", "seek 4s", "op west write cart book",
      "op east write cart lamp", "seek 5s", "bookmark alone",
      "replay alone as majority with set rule majority", "compare alone majority",
    ] { #expect(play.run(line: line).isEmpty, "\(line)") }
    return play
  }

  @Test(.long) func `the comparison matches its golden file`() throws {
    try Golden.checkScene(named: "compare") { try Self.scene($0).renderScreen($1) }
  }

  @Test func `the difference in leaders is visible without color`() throws {
    let text = Golden.text(try Self.scene(Size(100, 30)).renderScreen(Theme(.mono, glyphs: .ascii)))
    #expect(text.contains("! leaders  2 | 1"), "\(text)")
    #expect(text.contains("majority (Failover rule: majority)"))
    #expect(text.contains("Identical until"))
  }

  @Test(.long) func `each run shows its own impact, up to the playhead`() throws {
    var play = try PlayScreen.free("raft")
    for line in [
      "seek 2s", "bookmark calm", "seek 1s", "crash n1", "crash n2", "crash n3", "seek 2s", "bookmark down",
      "compare calm down",
    ] { _ = play.run(line: line) }
    for (time, outage) in [("1700ms", 700_000), ("1200ms", 200_000)] {
      _ = play.run(line: "seek \(time)")
      let sides = try #require(play.controller.mode.comparison?.impacts.sides)
      #expect(sides.map { $0.impact.costs.map(\.count).contains(outage) } == [false, true])
      #expect(
        play.renderScreen().rows.contains { $0.hasPrefix(" down ") && $0.contains("\(outage / 1_000) ms") })
    }
  }

  @Test(.long) func `runs that have diverged aren't called identical`() throws {
    var play = try PlayScreen.free("raft", Size(100, 30))
    for line in [
      "seek 1s", "bookmark whole", "seek 500ms", "cut n1>n2", "seek 1s", "bookmark split",
      "compare whole split",
    ] { _ = play.run(line: line) }
    for (time, isIdentical) in [("499ms", true), ("500ms", false)] {
      _ = play.run(line: "seek \(time)")
      try #require(play.controller.mode.comparison?.runs.differences == [])
      #expect(Golden.text(play.renderScreen()).contains("are identical") == isIdentical)
    }
  }

  @Test func `one playhead moves both runs, and neither can be changed`() throws {
    var play = try Self.scene(Size(100, 30))
    let originalCommands = play.session.branches.commands
    let divergence = try #require(play.controller.mode.comparison?.runs.firstDifference?.instant)
    for (line, microseconds) in [("seek start", Int64(0)), ("seek 3s", 3_000_000), ("seek +1s", 4_000_000)] {
      _ = play.run(line: line)
      let runs = try #require(play.controller.mode.comparison?.runs)
      #expect(
        [runs.now, runs.left.now, runs.right.now].allSatisfy { $0.microseconds == microseconds }, "\(line)")
    }
    _ = play.run(line: "seek start")
    var stops: Set<Instant> = []
    for _ in 0..<20 {
      _ = play.update(.character("]"))
      stops.insert(play.controller.mode.comparison?.runs.now ?? .zero)
    }
    #expect(stops.contains(divergence))
    for key in ["c", "p", "z", "0", "v"] {
      _ = play.update(try #require(Key(key)))
      #expect(play.status.contains("comparing: press Esc first"), "\(key): \(play.status)")
      #expect(play.dialog == nil)
    }
    _ = play.run(line: "crash n1")
    #expect(
      play.status.contains("comparing: press Esc first") && play.session.branches.commands == originalCommands
    )
    _ = play.update(.escape)
    #expect(play.controller.mode.comparison == nil && play.status == "Back in the run majority.")
  }

  @Test func `playback pauses where the runs diverge`() throws {
    var play = try Self.scene(Size(100, 30))
    _ = play.run(line: "seek start")
    _ = play.run(line: "speed 1")
    _ = play.run(line: "play")
    for _ in 0..<200 where play.controller.isPlaying { play.tick(.milliseconds(33)) }
    #expect(
      play.controller.mode.comparison?.runs.now
        == play.controller.mode.comparison?.runs.firstDifference?.instant
        && !play.controller.isPlaying)
  }

  @Test func `an unknown run is rejected, and run names are completed`() throws {
    var play = try Self.scene(Size(100, 30))
    _ = play.run(line: "compare off")
    _ = play.run(line: "compare alone majorty")
    #expect(
      play.controller.mode.comparison == nil && play.status.contains("No run \"majorty\""), "\(play.status)")
    #expect(Prompt("compare al", in: play).completions(in: play) == ["alone"])
    #expect(Prompt("compare alone m", in: play).completions(in: play) == ["majority"])
    #expect(
      try CommandParser.parseNamed("compare alone majority") as? CompareCommand == .runs("alone", "majority"))
    #expect(try CommandParser.parseNamed("compare off") as? CompareCommand == .off)
  }

  @Test(.long) func `the pane never draws outside its rectangle`() throws {
    let play = try Self.scene(Size(100, 30))
    let pane = try #require(play.controller.mode.comparison?.pane(lesson: play.lesson, theme: Theme()))
    let widths = [0, 1, 2, 3, 5, 8, 13, 20, 31, 40]
    let sizes = widths.flatMap { width in (0...12).map { Size(width, $0) } } + [Size(80, 9), Size(79, 33)]
    for size in sizes {
      var canvas = Canvas(Size(84, 38))
      let rect = Rect(x: 2, y: 2, width: size.width, height: size.height)
      pane.draw(on: &canvas, in: rect)
      #expect(canvas.isUntouched(outside: rect), "\(size)")
    }
  }

  @Test func `when only one run fits, Tab switches to the other`() throws {
    var play = try Self.scene(Size(70, 24))
    #expect(Golden.text(play.renderScreen()).contains("►alone ─"))
    _ = play.update(.tab)
    #expect(Golden.text(play.renderScreen()).contains("►majority (Failover rule: majority) ─"))
  }
}

/// The `motion` setting, which turns off animation.
@Suite struct MotionTests {
  @Test func `with motion off, a message has three positions and no tail`() {
    let progressValues = (0...100).map { Double($0) / 100 }
    let positions = progressValues.map { Motion.stepped.fraction(at: $0) }
    #expect(Set(positions) == [0.02, 0.5, 0.98] && positions == positions.sorted())
    #expect(!Motion.stepped.hasTail && Motion.smooth.hasTail)
    #expect(Set(progressValues.map { Motion.smooth.fraction(at: $0) }).count > 90)
  }

  @Test func `the motion setting is applied to the theme`() throws {
    var settings = Settings()
    #expect(Theme().applying(settings).motion == .smooth)
    settings.apply(.motion(false))
    #expect(Theme().applying(settings).motion == .stepped)
  }

  /// Code that animates by a message's progress has to go through `Motion`, or it would ignore the setting.
  @Test func `only Motion animates messages`() throws {
    var readers: Set<String> = []
    for folder in [
      "Sources/Interface/App", "Sources/Interface/Panels", "Sources/Interface/Curses",
      "Sources/Interface/TUI",
    ] {
      let files = try #require(
        FileManager.default.enumerator(
          at: projectRoot.appending(path: folder), includingPropertiesForKeys: nil))
      for case let file as URL in files where file.pathExtension == "swift" {
        // Passing the progress straight to `Motion` is fine.
        let text = try String(contentsOf: file, encoding: .utf8)
          .replacing(#/motion\.\w+\(at: message\.progress\)/#, with: "")
        if text.contains("message.progress") || text.contains("flight.progress")
          || text.contains("].progress") || text.lowercased().contains("a_blink")
        {
          readers.insert(file.lastPathComponent)
        }
      }
    }
    // The space-time diagram uses the progress as a position on its time axis, and the inspector prints it
    // as a number.
    #expect(readers == ["SpaceTimeEvents.swift", "InspectorRows.swift"])
  }
}
