import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

/// Property tests that drive a session with random actions.
@Suite struct SessionWalkTests {
  private func walk(_ scenario: Scenario, seed: UInt64, actions: Int) throws {
    var walk = try RandomWalk(scenario, seed: seed)
    for _ in 0..<actions {
      walk.performRandomAction()
      let failure = try walk.failure ?? walk.differenceFromFreshRun()
      guard failure == nil else {
        Issue.record(
          "walk \(seed) of \(scenario.system): \(failure ?? "")\n\(walk.log.joined(separator: "\n"))")
        return
      }
    }
  }

  @Test(.long, arguments: 0..<24)
  func `every state in a random walk matches a fresh run`(seed: Int) throws {
    try walk(Scripts.scenario(Scripts.heartbeat), seed: UInt64(seed), actions: 50)
  }

  @Test(.long, arguments: 0..<6)
  func `a random walk across many snapshots matches a fresh run`(seed: Int) throws {
    try walk(Scripts.scenario(Scripts.busy), seed: UInt64(seed), actions: 50)
  }

  @Test(.long, arguments: 0..<6)
  func `every prefix of a recording resumes where the session was`(seed: Int) throws {
    var walk = try RandomWalk(Scripts.scenario(Scripts.heartbeat), seed: UInt64(seed))
    var lines = [RecordingText.header]
    var states: [(lineCount: Int, run: Run)] = []
    for _ in 0..<40 {
      walk.performRandomAction()
      walk.session.recordLatestMoment()
      lines += walk.session.takeLines()
      states.append((lines.count, walk.session.run))
    }
    for (lineCount, run) in states {
      let result = try RecordingText.read(
        lines[..<lineCount].joined(separator: "\n") + "\n", systems: .netsplit)
      let parsedRun = try #require(result.recording.runs.last)
      guard parsedRun.commands == run.commands, parsedRun.end == run.end, parsedRun.scenario == run.scenario
      else {
        let text = walk.session.commandText
        let commands = run.commands.map { "\($0.position.text) \(text.print($0.content))" }
        let ends = "\(parsedRun.end.text) instead of \(run.end.text), \(commands)"
        Issue.record("walk \(seed): \(ends)\n\(lines[..<lineCount].joined(separator: "\n"))")
        return
      }
      var resumedSession = Session(resuming: parsedRun, bookmarks: result.recording.bookmarks)
      let expected = WorldDriver(playing: run)
      #expect(stateDump(resumedSession.world) == stateDump(expected.world), "walk \(seed), line \(lineCount)")
      #expect(resumedSession.takeLines() == [])
      // The undo history survives resuming.
      while resumedSession.undo() {}
      #expect(resumedSession.run.commands == [])
    }
    // Simulate being killed partway through writing a line.
    let lastLine = try #require(lines.last)
    for length in 0..<lastLine.utf8.count {
      let text = (lines.dropLast() + [String(lastLine.prefix(length))]).joined(separator: "\n")
      let result = try RecordingText.read(text, systems: .netsplit)
      #expect(
        result.recording
          == (try RecordingText.read(lines.dropLast().joined(separator: "\n") + "\n", systems: .netsplit))
          .recording)
    }
  }

  @Test(arguments: 0..<6)
  func `the recording of a random walk replays to the same digest`(seed: Int) throws {
    var walk = try RandomWalk(Scripts.scenario(Scripts.heartbeat), seed: UInt64(seed))
    for _ in 0..<40 { walk.performRandomAction() }
    walk.session.finish()
    let text = ([RecordingText.header] + walk.session.takeLines()).joined(separator: "\n") + "\n"
    let run = try #require(try RecordingText.read(text, systems: .netsplit).recording.runs.last)
    #expect(WorldDriver(playing: run).world.digest == walk.session.worldAtEnd.digest)
    #expect(run.isInSync(with: WorldDriver(playing: run).world) == true, "walk \(seed): \(walk.log)")
  }
}
