import Engine
import Lessons
import Sessions
import Testing
import TUI

@testable import App
@testable import Views

/// With keys alone, the learner says in which order operations took effect, and draws a snapshot.
@Suite struct JudgeTests {
  private static let lesson = "04-replication-and-consistency/20-linearizability"
  private func press(_ keys: [Key], _ play: inout Play) { for key in keys { _ = play.update(key) } }
  private func marks(_ play: Play) -> [Bool] { play.lesson?.marks(in: play.session).map(\.holds) ?? [] }

  @Test func `arrows and Enter number the operations, and the right order reaches the goal`() throws {
    var play = try LessonPagesTests.play(Self.lesson, step: "one") { _ in true }
    #expect(play.workspace.focus == .history && Golden.text(play.drawn()).contains("you judge"))
    // b, a, c, d
    press([.down, .down, .enter], &play)
    #expect(play.status == "Step 1 is b, so dose is 10. a, c, d have no number yet.")
    press([.up, .enter, .down, .down, .enter, .down], &play)
    #expect(marks(play) == [false])
    let screen = Golden.text(play.drawn())
    #expect(screen.contains("2.  a kim  write dose 5  then 5") && screen.contains("·   d lee"), "\(screen)")
    press([.enter], &play)
    #expect(marks(play) == [true] && play.status.hasPrefix("Right: "), "\(play.status)")
    // Enter goes on now.
    press([.enter], &play)
    #expect(play.lesson?.goal == nil && play.lesson?.page.task == .read)
  }

  @Test func `a number is taken back by z, by Enter on it, and all of them by Esc`() throws {
    var play = try LessonPagesTests.play(Self.lesson, step: "one") { _ in true }
    func given() -> [Int]? { play[HistoryPanel.self].exercise.order }
    press([.down, .enter, .down, .enter, .down, .enter], &play)
    #expect(given() == [0, 1, 2])
    press([.character("z")], &play)
    #expect(given() == [0, 1])
    press([.up, .up, .enter], &play)
    #expect(given() == [1], "the others move up")
    press([.escape], &play)
    #expect(given() == nil && play.workspace.stage == .history)
  }

  @Test func `a wrong order is told by the read or by the pair that breaks it`() throws {
    var play = try LessonPagesTests.play(Self.lesson, step: "one") { _ in true }
    _ = play.run(line: "order a b c d")
    #expect(play.status == "No: c would read 10 there, but it got 5.")
    _ = play.run(line: "order c b a d")
    #expect(play.status.hasPrefix("No: b finished before c started"), "\(play.status)")
    _ = play.run(line: "order impossible c")
    #expect(play.status.hasPrefix("No: there is a valid order"))
    _ = play.run(line: "order a z")
    #expect(play.status == "The operations are labeled a to d here." && marks(play) == [false])
  }

  @Test func `the program keeps its verdict until the learner's own is right`() throws {
    var play = try LessonPagesTests.play(Self.lesson, step: "three") { $0.goal != nil }
    #expect(!Golden.text(play.drawn()).contains("linearizable"))
    press([.up, .down, .down, .down, .character("!")], &play)
    #expect(marks(play) == [true] && Golden.text(play.drawn()).contains("not linearizable"), "\(play.status)")
  }

  @Test func `in free play, O lets the learner judge, and Esc the program again`() throws {
    var play = try Play.free("register-3")
    for line in ["op west write x 1", "seek 1s", "op east read x", "seek 2s", "view history"] {
      _ = play.run(line: line)
      play.finishWork()
    }
    #expect(Golden.text(play.drawn()).contains("linearizable so far"))
    press([.character("O"), .down, .enter, .down, .enter], &play)
    #expect(play.status.hasPrefix("Right: "), "\(play.status)")
    press([.escape], &play)
    #expect(play[HistoryPanel.self].exercise.order == nil && play.workspace.stage == .history)
  }

  // MARK: Snapshots

  private static let money = "02-time-and-ordering/13-distributed-snapshots"

  @Test func `Enter draws the line behind an event, and says what it counts`() throws {
    var play = try LessonPagesTests.play(Self.money, step: "draw") { $0.goal != nil }
    #expect(play.workspace.focus == .spaceTime)
    press([.left, .enter], &play)
    #expect(play.status.hasPrefix("This state really occurred."), "\(play.status)")
    #expect(play.status.hasSuffix("= 1000 coins."), "\(play.status)")
    #expect(Golden.text(play.drawn()).contains("┃"))
    _ = play.run(line: "snapshot oslo 8 bern 7 rome 3")
    #expect(play.status.hasPrefix("Inconsistent: "), "\(play.status)")
    #expect(marks(play) == [true])
  }

  @Test(arguments: [
    ("snapshot oslo 1 bern 1", "A snapshot needs one event per node: rome is missing."),
    ("snapshot oslo 1 bern 1 rome 900", "rome has no event 900 yet."),
    ("snapshot oslo 1 bern 1 paris 1", "No node is called \"paris\""),
  ])
  func `a snapshot that cannot be drawn says what is missing`(_ line: String, _ answer: String) throws {
    var play = try LessonPagesTests.play(Self.money, step: "draw") { $0.goal != nil }
    _ = play.run(line: line)
    #expect(play.status.hasPrefix(answer), "\(play.status)")
  }
}
