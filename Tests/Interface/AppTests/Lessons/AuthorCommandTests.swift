import Engine
import Foundation
import Lessons
import Sessions
import TUI
import Testing

@testable import App

/// Commands for lesson authors: explaining the state of a goal, and saving a run as a scenario.
@Suite struct AuthorCommandTests {
  typealias Home = AppFlowTests.Home

  private static let commands = [
    "seek 4s", "partition n1 west | n2 n3 east", "seek 5s", "op west write cart \"book\"", "seek 6s",
    "op east write cart \"lamp\"", "seek 8s",
  ]

  /// Opens the split-brain exercise, partitions the network and writes on both sides.
  private func splitBrainApp() throws -> App {
    var app = Home().sampleApp()
    try app.open(lesson: "failover", step: "break")
    for line in Self.commands { type(line, &app) }
    return app
  }

  /// Returns the labels of the parts of the exercise's goal.
  private func goalLabels() throws -> [String] {
    let lesson = try Lesson.sample(.failover)
    let goal = try #require(lesson.goal("g1"))
    return goal.parts.map(\.label)
  }

  private func type(_ line: String, _ app: inout App) {
    for scalar in ":\(line)".unicodeScalars { _ = app.update(Key(typed: scalar)) }
    _ = app.update(.enter)
  }

  private func play(_ app: App) throws -> PlayScreen {
    guard let play = app.play else { throw CancellationError() }
    return play
  }

  @Test func `why lists a goal's parts, and Enter jumps to the most recent change`() throws {
    var app = try splitBrainApp()
    type("why g1", &app)
    guard case .picker(let picker) = try play(app).overlay else {
      Issue.record("the list of parts didn't open")
      return
    }
    #expect(picker.title == "why g1: 2 of 3 hold now")
    let labels = try goalLabels()
    #expect(picker.rows[0].title == "■ \(labels[0])")
    #expect(picker.rows[0].detail.hasPrefix("since 4."), "\(picker.rows[0].detail)")
    #expect(picker.rows[1].detail.hasPrefix("since 6."))
    #expect(picker.rows[2].detail == "not yet" && picker.selectedIndex == 1)
    let traceCount = try play(app).world.traceCount
    _ = app.update(.enter)
    let afterJump = try play(app)
    #expect(afterJump.overlay == nil && afterJump.world.traceCount < traceCount)
    #expect(afterJump.world.history.count { $0.isAcknowledged } == 2)
    #expect(afterJump.status.hasSuffix("y digs deeper, G returns."), "\(afterJump.status)")
  }

  @Test func `why explains a single part in the status line, and Enter jumps to its change`() throws {
    var app = try splitBrainApp()
    type("why g1 1", &app)
    let status = try play(app).status
    let labels = try goalLabels()
    #expect(status.hasPrefix("\"\(labels[0])\" has held since 4."), "\(status)")
    #expect(status.hasSuffix("Enter jumps there."))
    _ = app.update(.enter)
    #expect(try play(app).world.now < Instant.zero + .seconds(5))
    type("why g1 9", &app)
    #expect(try play(app).status == "The goal g1 has 3 parts.")
    type("why g7", &app)
    #expect(try play(app).status == "No goal \"g7\"; did you mean \"g1\"? Goals: g1, g2.")
  }

  @Test func `plain mode prints a goal's parts as text`() throws {
    let home = Home()
    let learner = try PlainLessonTests.learner(home, .failover, step: "break")
    for line in Self.commands { learner.type(line) }
    let output = learner.type("why g1")
    #expect(output.contains("why g1: 2 of 3 hold now:"), "\(output)")
    let labels = try goalLabels()
    let text = output.joined(separator: " ").split(separator: " ").joined(separator: " ")
    #expect(text.contains("- holds: \(labels[0]); since 4."), "\(text)")
    #expect(text.contains("- does not hold: \(labels[2]); not yet"), "\(text)")
    #expect(learner.play?.overlay == nil)
  }

  @Test func `save-scenario creates a new file and never overwrites one`() throws {
    let folder = NSTemporaryDirectory() + "netsplit-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var app = try splitBrainApp()
    let path = "\(folder)/mine.md"
    type("save-scenario \(path)", &app)
    #expect(try play(app).status == "Saved to \(path): a scenario and a run for a lesson.")
    let text = try String(contentsOfFile: path, encoding: .utf8)
    #expect(text.hasPrefix("```scenario\nsystem heartbeat-failover\nseed 21\n"))
    #expect(text.contains("```run alone\n4s/1 partition n1 west | n2 n3 east\n5s/1 op west write cart"))
    type("save-scenario \(path)", &app)
    #expect(try play(app).status.hasPrefix("\(path) already exists"))
    type("save-scenario \(folder)/none/mine.md", &app)
    #expect(try play(app).status.hasPrefix("Cannot write \(folder)/none/mine.md: "))
  }
}
