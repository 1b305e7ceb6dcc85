import Engine
import Panels
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Lessons
@testable import Stories

/// Varying a change, or leaving it out, gives the same run as playing that way by hand.
@Suite(.long) struct VariedRunTests {
  private static let library = AppFlowTests.Home().app().library
  private static let playTime = Duration.milliseconds(200)

  @Test(
    arguments: Sample.of(
      library.course.map(\.id), examples: ["heterogeneity", "scaling-limits", "cap-theorem"]))
  func `a comparison is the run that its title names`(_ id: String) throws {
    let lesson = try Self.library.lesson(id)
    for puzzle in lesson.puzzles where puzzle.activity.permits(.set) {
      let start = puzzle.makeSession()
      for setting in start.world.parameters {
        let choices = puzzle.legalMoves(in: start).moves(on: setting).map(\.command)
        try check(choices, from: start, in: lesson) { _ = try puzzle.make($0, in: &$1) }
      }
    }
    // Any lesson's run can be changed in free play.
    var start = Session(lesson.scenario)
    start.advance(by: .milliseconds(30))
    let choices = start.world.parameters.lazy.filter { $0.sizing == nil }.map { [start] setting in
      LegalMoves(in: start).moves(on: setting).map(\.command).filter {
        (try? start.world.validate($0)) != nil
      }
    }
    try check(choices.first { !$0.isEmpty } ?? [], from: start, in: lesson) { try $1.submit($0) }
  }

  /// Plays the lowest and the highest choice by hand, and gets each of those runs from the other.
  private func check(
    _ choices: [Command], from start: Session, in lesson: Lesson,
    make: (Command, inout Session) throws -> Void
  ) throws {
    guard let lowest = choices.first, let highest = choices.last else { return }
    let end = Position(start.now + Self.playTime)
    func byHand(_ change: Command?) throws -> Session {
      var session = start
      if let change { try make(change, &session) }
      session.removeObserver()
      session.advance(by: Self.playTime)
      return session
    }
    let untouched = try byHand(nil)
    let changes: [Command] = [lowest, highest].uniqued()
    let attempts = try changes.map { (change: $0, session: try byHand($0)) }
    for ((change, played), other) in zip(attempts, attempts.reversed()) {
      let place = "NETSPLIT_CASE=\(lesson.header.id), run \(start.name), \(start.commandText.print(change))"
      let original = lesson.scenario(resizedIn: played.run)
      let varied = played.run.varying(other.change, named: "changed", resizedFrom: original)
      let isVariedAlike =
        varied.scenario.script == other.session.scenario.script
        && WorldDriver(playing: varied).world.digest == other.session.world.digest
      #expect(isVariedAlike, "\(place)")

      var tracker = StoryTracker(played.scenario, scriptBy: .lesson)
      tracker.update(with: played)
      let plan = WhatIfPlan(
        EpisodeList(tracker, in: played.world).latest, breach: nil, of: played.run, resizedFrom: original,
        at: played.world, tracker: tracker)
      let whatIf = plan.without(plan.interventions.filter { $0.command == change })
      var driver = tracker.rerun(whatIf.run, differingFrom: whatIf.divergence, focus: nil).driver
      driver.run(whatIf.run.commands, to: end)
      #expect(driver.world.digest == untouched.world.digest, "\(place), left out")
    }
  }

  @Test(arguments: [("heterogeneity", "hook"), ("scaling-limits", "resize")])
  func `the player confirms the verdict, and varies the change`(_ id: String, step: String) throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    func type(_ keys: [Key]) {
      for key in keys {
        _ = app.update(key)
        while app.hasPendingWork { app.doPendingWork() }
      }
    }
    try app.open(lesson: id, step: step)
    type([.right, .character(" ")])
    for _ in 0..<1_000 where app.isAnimating { app.tick(.milliseconds(250)) }
    app.close()
    try app.watch(try #require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    let run = try #require((app.screen as? ReplayScreen)?.replayed as? ReplayedRun)
    #expect(run.verdict?.isConfirmed == true)
    let name = try #require(run.finished.run.commands.last?.content.settingName)
    let row = try #require(run.settings.firstIndex { $0.moves[0].command.settingName == name })
    type([.character("R")] + Array(repeating: .down, count: row) + [.enter, .down, .enter])
    let runs = try #require((app.screen as? ReplayScreen)?.replayed as? ReplayedComparison).comparison.runs
    let values = [runs.left, runs.right].compactMap { $0.worldAtEnd.global(name) }
    let titles = [runs.uniqueCommands.left, runs.uniqueCommands.right].map { $0.first?.content }
    #expect(titles == values.map { Command.set(parameter: name, to: $0) })
    #expect(titles[1] == run.settings[row].moves[1].command && runs.firstDifference != nil)
  }

  @Test func `a replay's setting isn't overridden by the learner's later change`() throws {
    var session = Session(try ScenarioFile.read("system factory-floor", systems: .netsplit).scenario)
    session.advance(by: Self.playTime)
    try session.submit(session.commandText.parse("set reads v2"))
    let run = Session.makeReplay(
      of: session.run, named: "b", with: try session.commandText.parse("set reads both"))
    #expect(WorldDriver(playing: run).world.global("reads") == .text("both"))
  }
}
