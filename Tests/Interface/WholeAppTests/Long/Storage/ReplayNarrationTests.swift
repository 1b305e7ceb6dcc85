import Engine
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TUI
import Testing

@testable import App

/// How the player tells the story of a run.
@Suite(.long) struct ReplayNarrationTests {
  private let library = AppFlowTests.Home().sampleApp().library

  private static func time(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  /// Replays three seconds of Raft, in which one server is cut off and another crashes.
  private func replay(isOwn: Bool = true, inheritedCount: Int = 0) throws -> any ReplayedAttempt {
    var play = try PlayScreen.free("raft")
    for line in ["seek 1s", "isolate n5", "seek 2500ms", "crash n4", "seek 3s"] { _ = play.run(line: line) }
    let attempt = RecordedAttempt(
      RecordingSummary.savedRun, .run(play.session.run, step: nil), inheritedCount: inheritedCount)
    var recording = LoadedRecording(title: "", attempts: [attempt], library: library, drills: DrillCatalog())
    recording.isOwn = isOwn
    return try recording.simulate(attempt: 0)
  }

  @Test(arguments: [(true, 0, [true, true]), (true, 1, [false, true]), (false, 0, [false, false])])
  func `only the learner's own moves are theirs`(isOwn: Bool, inheritedCount: Int, expected: [Bool]) throws {
    let moves = try replay(isOwn: isOwn, inheritedCount: inheritedCount).narration.filter { $0.kind == .move }
    #expect(moves.map { $0.text.hasPrefix("You ") } == expected)
  }

  @Test func `the timeline marks a problem that only the story knows about`() throws {
    var play = try PlayScreen.free("raft")
    for line in ["seek 1s", "crash n1", "crash n2", "crash n3", "crash n4", "seek 6s"] {
      _ = play.run(line: line)
    }
    let attempt = RecordedAttempt(RecordingSummary.savedRun, .run(play.session.run, step: nil))
    let recording = LoadedRecording(title: "", attempts: [attempt], library: library, drills: DrillCatalog())
    #expect(
      try recording.simulate(attempt: 0).timeline(theme: Theme()).markers.contains { $0.kind == .problem })
  }

  @Test func `a condition is marked where it appears, though it's dated earlier`() throws {
    var play = try PlayScreen.free("raft")
    for line in ["seek 1s", "crash n1", "crash n2", "crash n3", "seek 3s"] { _ = play.run(line: line) }
    var replayed = ReplayedRun(showing: Footage(play))
    let line = try #require(replayed.narration.first { $0.onset < $0.time })
    for time in [line.time, line.time - .milliseconds(1)] {
      replayed.seek(to: time)
      #expect(replayed.narrationSoFar.contains(line) == (time == line.time))
    }
  }

  @Test func `repeats are counted only up to the playhead`() throws {
    var replayed = try replay()
    let first = try #require(
      replayed.narration.first { $0.time > Self.time(1_000) && $0.text.hasPrefix("n5") })
    var texts: [String?] = []
    for time in [first.time, Self.time(1_900), Self.time(2_400), first.time] {
      replayed.seek(to: time)
      #expect(replayed.narrationSoFar.allSatisfy { $0.time <= time })
      texts.append(replayed.narrationSoFar.first { $0.time == first.time }?.text)
    }
    #expect(texts[0] == first.text && texts[3] == first.text && Set(texts).count == 3, "\(texts)")
  }

  @Test func `a node's view has only that node's story`() throws {
    var run = try #require(try replay() as? ReplayedRun)
    run.seek(to: run.end)
    _ = run.look { $0.run(line: "node-view n5") }
    #expect(!run.narrationSoFar.isEmpty && run.narrationSoFar.allSatisfy { $0.text.hasPrefix("n5 ") })
    #expect(run.ending.isEmpty)
  }

  @Test(arguments: 3...6) func `a long sentence is wrapped, and shown whole or not at all`(height: Int) {
    let lines = ["a", "b"].map {
      NarrationLine(time: .zero, kind: .event, text: String(repeating: "\($0) ", count: 75))
    }
    var canvas = Canvas(Size(78, height))
    NarrationPane(lines: lines, end: .zero, now: .zero, theme: Theme()).draw(
      on: &canvas, in: Rect(canvas.size))
    let counts = ["a", "b"].map { (letter: Character) in canvas.rows.joined().count { $0 == letter } }
    #expect(counts == [height == 6 ? 75 : 0, 75])
  }
}
