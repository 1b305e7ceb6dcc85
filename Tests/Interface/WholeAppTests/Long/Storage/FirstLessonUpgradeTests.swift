import Foundation
import Sampling
import Sessions
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons

/// Opens files that netsplit 1.4 wrote in the real first lesson, which has since gained clocks and a goal.
@Suite(.long) struct FirstLessonUpgradeTests {
  private static let folder = projectRoot.path + "/Tests/Fixtures/Version1.4FirstLesson"
  private let id = "what-is-a-distributed-system"
  private let home = AppFlowTests.Home()

  private var progress: CourseProgress { home.files.progressFile.read().progress }

  private func app(withFilesOf name: String) throws -> App {
    try #require(home.files.createFolders())
    let source = "\(Self.folder)/\(name)"
    try FileManager.default.copyItem(atPath: source + ".json", toPath: home.files.progressPath)
    try FileManager.default.copyItem(
      atPath: source + ".netsplit", toPath: "\(home.files.recordingsPath)/\(id)-old.netsplit")
    return home.app()
  }

  @Test(arguments: ["why", "split", "recap"])
  func `a finished lesson stays finished, even after another visit`(step: String) throws {
    var app = try app(withFilesOf: "finished")
    #expect(app.menu.firstUnfinishedLesson != id)
    try app.open(lesson: id, step: step)
    try app.press(keys: step == "split" ? "G" : "backspace")
    app.close()
    #expect(progress.state(of: id) == .done && !progress.isOnlyRead(id))
  }

  @Test func `its last page replays the old win`() throws {
    var app = try app(withFilesOf: "finished")
    try app.open(lesson: id, step: "recap")
    try app.press(keys: "R")
    while app.hasPendingWork { app.doPendingWork() }
    let player = try #require(app.screen as? ReplayScreen)
    #expect(player.failure == nil && player.attemptIndex == 1)
  }

  @Test(arguments: [("hook", 0), ("act", 1)], [false, true])
  func `a half-played step restarts with a notice, and keeps earlier wins`(
    place: (step: String, wins: Int), isFromMenu: Bool
  ) throws {
    var app = try app(withFilesOf: place.step)
    if isFromMenu { try app.press(keys: "enter") } else { try app.open(lesson: id) }
    let play = try #require(app.play)
    let run = try #require(play.lesson)
    #expect(run.step.id == place.step && run.goalCount.0 == place.wins)
    #expect(play.session.movesSoFar.isEmpty && play.resumeNotice != nil)
  }

  /// Ada followed our solutions. Bob crashed the wrong server first, and met a goal's parts in reverse.
  @Test(arguments: ["ada", "bob"]) func `a submission keeps full marks`(student: String) throws {
    let text = try String(contentsOfFile: Self.folder + "/first.txt", encoding: .utf8)
    let assignment = try Assignment(
      parsing: text.components(separatedBy: "\n"), library: home.app().library, knownLabs: [])
    let graded = GradedSubmission(reading: "\(Self.folder)/first-\(student).submission", for: assignment)
    #expect(graded.rejections == [] && graded.points == assignment.points)
  }
}
