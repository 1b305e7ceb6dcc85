import Engine
import Lessons
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Exercises in which the learner uses the keyboard to put operations in order or to draw a snapshot.
@Suite struct OrderAndSnapshotExerciseTests {
  private static let orderLesson = "linearizability"
  private func press(_ keys: [Key], _ play: inout PlayScreen) { for key in keys { _ = play.update(key) } }
  private func goalStates(_ play: PlayScreen) -> [Bool] {
    play.lesson?.goalStatus(in: play.session).map(\.holds) ?? []
  }

  @Test func `Enter numbers the operations, and a valid order reaches the goal`() throws {
    var play = try PlayScreen.reaching("one", of: .sample(Self.orderLesson))
    #expect(play.workspace.focus == .history && Golden.text(play.renderScreen()).contains("you judge"))
    // Number the operations in the order b, a, c, d.
    press([.down, .down, .enter], &play)
    #expect(play.status == "Step 1 is b, so dose is 10. a, c, d have no number yet.")
    press([.up, .enter, .down, .down, .enter, .down], &play)
    #expect(goalStates(play) == [false])
    let screen = Golden.text(play.renderScreen())
    #expect(screen.contains("2.  a kim  write dose 5  then 5") && screen.contains("·   d lee"), "\(screen)")
    press([.enter], &play)
    #expect(goalStates(play) == [true] && play.status.hasPrefix("Right: "), "\(play.status)")
    // With the goal reached, Enter advances the lesson.
    press([.enter], &play)
    #expect(play.lesson?.goal == nil && play.lesson?.page.task == .read)
    #expect(play[HistoryPanel.self].exercise.order == [1, 0, 2, 3], "the debrief keeps the answer")
  }

  @Test func `z removes the last number, Enter removes the selected one, and Esc clears them all`()
    throws
  {
    var play = try PlayScreen.reaching("one", of: .sample(Self.orderLesson))
    func order() -> [Int]? { play[HistoryPanel.self].exercise.order }
    press([.down, .enter, .down, .enter, .down, .enter], &play)
    #expect(order() == [0, 1, 2])
    press([.character("z")], &play)
    #expect(order() == [0, 1])
    press([.up, .up, .enter], &play)
    #expect(order() == [1], "the remaining operations are renumbered")
    press([.escape], &play)
    #expect(order() == nil && play.workspace.stage == .history)
  }

  @Test func `an invalid order is explained by the read or the pair of operations that rules it out`() throws
  {
    var play = try PlayScreen.reaching("one", of: .sample(Self.orderLesson))
    _ = play.run(line: "order a b c d")
    #expect(play.status == "No: c would read 10 there, but it got 5.")
    _ = play.run(line: "order c b a d")
    #expect(play.status.hasPrefix("No: b finished before c started"), "\(play.status)")
    _ = play.run(line: "order impossible c")
    #expect(play.status.hasPrefix("No: there is a valid order"))
    _ = play.run(line: "order a z")
    #expect(play.status == "The operations are labeled a to d here." && goalStates(play) == [false])
  }

  @Test func `the checker's verdict is hidden until the learner answers correctly`() throws {
    var play = try PlayScreen.reaching("three", of: .sample(Self.orderLesson)) { $0.goal != nil }
    #expect(!Golden.text(play.renderScreen()).contains("linearizable"))
    press([.up, .down, .down, .down, .character("!")], &play)
    #expect(
      goalStates(play) == [true] && Golden.text(play.renderScreen()).contains("not linearizable"),
      "\(play.status)")
  }

  @Test func `with nothing selected, ! opens no prompt`() throws {
    var play = try PlayScreen.reaching("one", of: .sample(Self.orderLesson))
    press([.character("!")], &play)
    #expect(play.dialog == nil && !play.status.isEmpty)
  }

  @Test func `in free play, O starts the ordering exercise and Esc ends it`() throws {
    var play = try PlayScreen.free("replicated-register")
    for line in ["op west write x 1", "seek 1s", "op east read x", "seek 2s", "view history"] {
      _ = play.run(line: line)
      play.finishLongTask()
    }
    #expect(Golden.text(play.renderScreen()).contains("linearizable so far"))
    press([.character("O"), .down, .enter, .down, .enter], &play)
    #expect(play.status.hasPrefix("Right: "), "\(play.status)")
    press([.escape], &play)
    #expect(play[HistoryPanel.self].exercise.order == nil && play.workspace.stage == .history)
  }

  // MARK: Snapshots

  private static let snapshotLesson = "distributed-snapshots"

  @Test func `Enter draws a cut after an event and reports the snapshot's total`() throws {
    var play = try PlayScreen.reaching("draw", of: .sample(Self.snapshotLesson)) { $0.goal != nil }
    #expect(play.workspace.focus == .spaceTime)
    press([.left, .enter], &play)
    #expect(play.status.hasPrefix("This state really occurred."), "\(play.status)")
    #expect(play.status.hasSuffix("= 1000 coins."), "\(play.status)")
    #expect(Golden.text(play.renderScreen()).contains("┃"))
    _ = play.run(line: "snapshot oslo 8 bern 7 rome 3")
    #expect(play.status.hasPrefix("Inconsistent: "), "\(play.status)")
    #expect(play.status.contains("has received a message that"), "\(play.status)")
    #expect(goalStates(play) == [true])
  }

  @Test func `the arrows skip timers while a cut is being drawn`() throws {
    var play = try PlayScreen.reaching("draw", of: .sample(Self.snapshotLesson)) { $0.goal != nil }
    for _ in 0..<6 {
      press([.left], &play)
      let selected = try #require(play[SpaceTimePanel.self].selected)
      #expect(selected.kind != .timer, "\(play.status)")
    }
  }

  @Test func `a transfer's amount is written on its arrow`() throws {
    var play = try PlayScreen.reaching("draw", of: .sample(Self.snapshotLesson)) { $0.goal != nil }
    press([.left], &play)
    let screen = Golden.text(play.renderScreen())
    #expect(screen.contains(/[\x{2801}-\x{28FF}][1-9]0|[1-9]0[\x{2801}-\x{28FF}]/), "\(screen)")
  }

  @Test(arguments: [
    ("snapshot oslo 1 bern 1", "A snapshot needs one event per node: rome is missing."),
    ("snapshot oslo 1 bern 1 rome 900", "rome has no event 900 yet."),
    ("snapshot oslo 1 bern 1 paris 1", "No node is called \"paris\""),
  ])
  func `an invalid snapshot command says what's missing`(_ line: String, _ expectedStatus: String) throws {
    var play = try PlayScreen.reaching("draw", of: .sample(Self.snapshotLesson)) { $0.goal != nil }
    _ = play.run(line: line)
    #expect(play.status.hasPrefix(expectedStatus), "\(play.status)")
  }
}
