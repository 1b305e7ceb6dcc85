import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App

/// Resuming a lesson restores the learner's labels and viewpoint.
@Suite(.long) struct ResumedLessonTests {
  typealias Home = AppFlowTests.Home

  private static func type(_ lines: [String], _ app: inout App) {
    for line in lines {
      for key in [Key.character(":"), .paste(line), .enter] { _ = app.update(key) }
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  private static func play(_ app: App) throws -> PlayScreen {
    guard let play = app.play else { throw NoRun() }
    return play
  }

  private struct NoRun: Error {}

  /// Types `lines` in the labeling step of the happens-before lesson, quits, and returns the resumed run.
  private static func resumed(_ home: Home, after lines: [String]) throws -> PlayScreen {
    var app = home.sampleCourseApp()
    try app.open(lesson: "happens-before", step: "see")
    for _ in 0..<40 where try play(app).lesson?.step.id != "label" {
      if try play(app).lesson?.isQuestionOpen == true { type(["answer 2"], &app) }
      _ = app.update(.enter)
    }
    type(lines, &app)
    app.close()
    var resumedApp = home.sampleCourseApp()
    try resumedApp.resume(try #require(home.files.listRecordings().first).path)
    return try play(resumedApp)
  }

  @Test func `restored labels count toward the goal`() throws {
    var play = try Self.resumed(Home(), after: ["label p 3 q 2 before", "label q 2 r 3 concurrent"])
    #expect(play.lesson?.step.id == "label")
    #expect(play.lesson?.goalStatus(in: play.session).map(\.holds) == [true, true, false], "\(play.status)")
    _ = play.run(line: "label p 3 r 6 before")
    #expect(play.lesson?.taskState == .done)
  }

  @Test func `reopening the lesson restores its labels too`() throws {
    let home = Home()
    _ = try Self.resumed(home, after: ["label p 3 q 2 before"])
    var app = home.sampleCourseApp()
    try app.open(lesson: "happens-before")
    #expect(app.play?.lesson?.learnerState.claims.count == 1)
  }

  @Test
  func `labels and viewpoint use survive a rollover to a new recording file`() throws {
    let home = Home()
    _ = try Self.resumed(home, after: ["label p 3 q 2 before", "node-view q", "node-view off"])
    let originalPath = try #require(home.files.listRecordings().first).path
    var app = home.sampleCourseApp()
    try app.resume(originalPath)
    // The new sitting has no file until something happens.
    Self.type(["bookmark resumed"], &app)
    RecordingFileTests.lengthenRecording(in: &app)
    let earlierPaths = home.files.listRecordings().map(\.path)
    Self.type(["label q 2 r 3 concurrent"], &app)
    app.close()

    let newEntry = try #require(home.files.listRecordings().first { !earlierPaths.contains($0.path) })
    var resumedApp = home.sampleCourseApp()
    try resumedApp.resume(newEntry.path)
    let play = try Self.play(resumedApp)
    #expect(play.lesson?.goalStatus(in: play.session).map(\.holds) == [true, true, false], "\(play.status)")
    #expect(
      play.lesson?.learnerState.commandNames.contains("node_view") == true
        && play.controller.audience == .everyone)
  }

  @Test func `restarting a step also clears its recorded labels`() throws {
    let lines = ["label p 3 q 2 before", "reset step", "label q 2 r 3 concurrent"]
    let play = try Self.resumed(Home(), after: lines)
    #expect(play.lesson?.learnerState.claims.count ?? 0 <= 1)
    #expect(play.lesson?.goalStatus(in: play.session).first?.holds == false)
  }

  @Test func `the viewpoint is restored in lessons and in free play`() throws {
    let home = Home()
    #expect(try Self.resumed(home, after: ["node-view q"]).controller.audience.node == NodeID(1))
    #expect(try Self.resumed(home, after: ["node-view q", "node-view off"]).controller.audience == .everyone)
    var app = home.sampleCourseApp()
    try app.openIdle(system: "lamport-clocks")
    Self.type(["seek 2s", "op p tell q", "node-view r"], &app)
    app.close()
    var resumedApp = home.sampleCourseApp()
    try resumedApp.resume(
      try #require(home.files.listRecordings().first { $0.name.hasPrefix("lamport-clocks") }).path)
    let play = try Self.play(resumedApp)
    #expect(play.controller.audience.node == NodeID(2) && play.lesson == nil)
  }
}
