import Engine
import Lessons
import Sessions
import TestSupport
import Testing

@testable import App

/// A recording says what its lesson said, whatever has become of the lesson since.
@Suite struct RecordedWordsTests {
  private static let debrief = "The client retried."
  private static let notice = "words come from the recording"
  private static let lesson = PlugLesson.text.replacing("```solution", with: "\(debrief)\n```solution")
  private static let reworded = lesson.replacing("Make the", with: "Have the").replacing(
    "retried", with: "moved on")

  private let desk: Desk

  init() throws {
    desk = try Desk(lesson: Self.lesson)
    try desk.app.open(lesson: "plug")
  }

  private func win() {
    desk.run("freeze n2", "seek 2s")
    desk.app.close()
  }

  private func edit(_ change: (String) -> String) throws {
    try change(desk.file).write(toFile: desk.path, atomically: true, encoding: .utf8)
  }

  /// Leaves the recording as release 1.7 would have written it.
  private func forgetWords() throws { try edit { $0.replacing(#/\+(shown|asked|outcome) .*\n/#, with: "") } }

  @Test func `rewording a lesson only adds a notice to its recordings`() throws {
    win()
    let original = try desk.markdown
    #expect(["Make the", "**Goal:**", "Goal reached", Self.debrief].allSatisfy { original.contains($0) })
    try desk.install(Self.reworded)
    let lines = try desk.markdown.split(separator: "\n")
    let others = lines.filter { !$0.contains(Self.notice) }
    #expect(others == original.split(separator: "\n") && lines.count == others.count + 1)
  }

  @Test func `a confirmed verdict never has the recording's sentence`() throws {
    win()
    try desk.install(Self.reworded)
    try edit { $0.replacing("+shown goal ", with: "+shown win \"Full marks.\"\n+shown goal ") }
    let verdict = try #require(try desk.recording.simulate(attempt: 0).verdict)
    #expect(verdict.isConfirmed && verdict.text == "Goal reached.")
    try desk.install(nil)
    let claim = try #require(try desk.recording.simulate(attempt: 0).verdict)
    #expect(claim.text == "The recording says that the goal was reached. Full marks.")
  }

  @Test func `without the lesson, it has every word, but only claims its verdict`() throws {
    win()
    try desk.install(nil)
    let text = try desk.markdown
    #expect(["Make the", "**Goal:**", "The recording says", Self.debrief].allSatisfy { text.contains($0) })
    #expect(!text.contains("Goal reached"))
  }

  @Test func `a lost attempt doesn't record the debrief`() throws {
    desk.run("crash n1", "seek 2s")
    #expect(try desk.file.contains("+shown goal \"") && !desk.file.contains(Self.debrief))
  }

  @Test func `today's goal doesn't vouch for a label that was edited`() throws {
    win()
    try desk.install(Self.reworded)
    try edit { $0.replacing("+shown goal \"", with: "+shown goal \"Beat the teacher. ") }
    #expect(try desk.recording.simulate(attempt: 0).verdict?.isConfirmed == false)
  }

  @Test func `an assignment hides the recorded words too`() throws {
    win()
    try desk.install(Self.reworded, withholding: true)
    #expect(try desk.markdown.contains("**Goal:**") && !desk.markdown.contains(Self.debrief))
  }

  @Test func `an older recording gets today's words, and says so`() throws {
    win()
    try forgetWords()
    try desk.install(Self.reworded)
    let text = try desk.markdown
    #expect(["reworded", "Have the", "Goal reached", "moved on"].allSatisfy { text.contains($0) })
  }

  @Test func `it gets no debrief if its run no longer wins`() throws {
    win()
    try forgetWords()
    try desk.install(Self.reworded.replacing(#/(```goal .*\n)/#) { "\($0.1)Stop n3: n3.down\n" })
    let text = try desk.markdown
    #expect(text.contains("Stop n3") && text.contains("The recording says") && !text.contains("moved on"))
  }

  @Test func `it says why there are no words to show`() throws {
    win()
    try forgetWords()
    try desk.install(nil)
    #expect(
      try desk.markdown.contains("you don't have the lesson plug") && !desk.markdown.contains("**Goal:**"))
  }

  @Test func `the outcome is what remains when the model changes`() throws {
    try desk.app.openIdle(system: "raft")
    desk.run("seek 1s", "crash n1", "crash n2", "crash n3", "seek 2s")
    desk.app.close()
    let outcome = try #require(try desk.recording.attempts.last?.outcome)
    #expect(try RecordingSummary(reading: desk.path)?.outcome == outcome)
    try edit {
      $0.replacing(#/raft version \d+/#, with: "raft version 99").replacing("crash n3", with: "crash n4")
    }
    try desk.app.watch(desk.path)
    desk.press("")
    #expect(try desk.player.failure != nil && desk.screen.contains(outcome.prefix(12)), "\(desk.screen)")
  }
}
