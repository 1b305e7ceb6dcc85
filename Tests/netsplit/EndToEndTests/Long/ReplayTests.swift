import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

/// Takes a lesson in a pseudo-terminal, and then watches the recording.
@Suite(.long, .timeLimit(.minutes(10))) struct ReplayTests {
  private let home: Home

  init() throws {
    home = try Home()
    _ = try home.write("plug.lesson.md", PlugLesson.text)
  }

  private func launch(_ arguments: String..., in viewer: Home? = nil) throws -> Pty {
    try (viewer ?? home).launch(arguments, ["NETSPLIT_LESSONS": home.folder], size: Size(80, 24))
  }

  /// Loses, wins in a way that the author didn't, and goes on to the lesson's own run.
  private func takeLesson(isKilled: Bool = false) throws {
    let pty = try launch("learn", "plug")
    try pty.wait(forText: "Your move")
    try pty.speedUp()
    try pty.press("1c")
    try pty.passTurns(until: "Nobody noticed")
    try pty.press("0")
    try pty.press("2f")
    try pty.passTurns(until: "Enter  next")
    if isKilled {
      pty.signal(SIGKILL)
      #expect(try pty.exitStatus() == .killed(by: SIGKILL))
    } else {
      try pty.proceed(to: "The run is over")
      #expect(try pty.quitFromRun() == .exited(0))
    }
  }

  @Test(arguments: [false, true]) func `the menu plays exactly the learner's attempts`(isKilled: Bool) throws
  {
    try takeLesson(isKilled: isKilled)
    let pty = try launch()
    try pty.wait(forText: "Recordings")
    try pty.type("\t\t\t", until: "2 attempts")
    try pty.type(Pty.enter, until: "Take over")
    try pty.wait(forText: "Goal missed. Nobody noticed")
    for text in ["1 of 2", "n1 crashed"] { pty.expect(text) }
    try pty.wait(forText: "Goal reached")
    for text in ["2 of 2", "n2 frozen"] { pty.expect(text) }
    #expect(!pty.screen.text.contains("crashed"), "\(pty.screenshot)")
  }

  @Test func `a headless replay checks the earlier attempts too`() throws {
    try takeLesson()
    #expect(try home.run(["replay", "--headless"] + home.recordings).status == .exited(0))
    let text = try home.recording().replacing("crash n1", with: "crash n3", maxReplacements: 1)
    let path = try home.write("changed.netsplit", text)
    #expect(try home.run(["replay", "--headless", path]).status == .exited(1))
  }

  @Test func `a headless replay describes the attempts, and not the example that came after`() throws {
    try takeLesson()
    let result = try home.run(["replay", "--headless", "--lessons", home.folder] + home.recordings)
    let verdicts = result.output.matches(of: #/Goal (missed|reached)/#).map(\.1)
    #expect(verdicts == ["missed", "reached"], "\(result.output)")
    let attempts = try RecordingText.read(home.recording(), systems: .netsplit).recording.attempts ?? []
    let digests = attempts.compactMap { attempt -> String? in
      guard case .run(let run, _) = attempt.content else { return nil }
      return RecordingText.digestText(WorldDriver(playing: run).world.reportedDigest)
    }
    #expect(result.output.matches(of: #/digest=(\w+)/#).map { String($0.1) } == digests)
  }

  @Test func `a headless replay of a failed test says why, and fails`() throws {
    let path = projectRoot.path + "/Tests/Fixtures/Version1Recordings/failed-test.netsplit"
    let result = try home.run(["replay", "--headless", path])
    #expect(
      result.status == .exited(1) && result.output.contains("mumble"), "\(result.output)\(result.errors)")
    #expect(!result.output.contains("violations: none"))
  }

  @Test func `a recording that's out of sync isn't exported, even in part`() throws {
    try takeLesson()
    let output = home.folder + "/film.cast"
    for (move, options) in [("crash n1", []), ("freeze n2", ["--from", "0s"])] {
      let path = try home.write("changed.netsplit", home.recording().replacing(move, with: "crash n3"))
      let result = try home.run(["export", path, "--output", output] + options)
      #expect(result.status != .exited(0) && result.errors.contains("out of sync"), "\(result.errors)")
      #expect(!FileManager.default.fileExists(atPath: output))
    }
  }

  @Test(
    arguments: [
      "replay --headless", "export --to markdown -o -", "export --to mermaid -o -",
      "export --to svg --at 1s -o -",
      "export --to svg --at 1s --stage-only -o -", "export --to markdown --compare rule=majority -o -",
    ])
  func `a changed model's recording is only shown on request, and as a rerun`(command: String) throws {
    let text = """
      netsplit recording 3 release=1.1.0
      sitting "Old"
      run main
      system heartbeat-failover version 1
      1s crash n1
      attempt 1 played "Seed 1" "1 crash" 2s events=0000000000000001

      """
    let arguments = try command.components(separatedBy: " ") + [home.write("old.netsplit", text)]
    let refusal = try home.run(arguments)
    #expect(refusal.status != .exited(0) && refusal.output.isEmpty && refusal.errors.contains("--rerun"))
    let rerun = try home.run(arguments + ["--rerun"])
    #expect(rerun.status == .exited(0) && rerun.output.contains("rerun"), "\(rerun.errors)")
  }

  @Test func `taking over leaves the original as it was`() throws {
    try takeLesson()
    let (original, path) = (try home.recording(), home.recordings[0])
    let pty = try launch("replay")
    try pty.wait(forText: "2 attempts")
    try pty.type(Pty.enter, until: "Take over")
    try pty.type(",[0.", until: "Paused")
    try pty.wait(forText: "You crashed n1")
    try pty.type(Pty.freshEnter, until: "Your move")
    try pty.press("3f")
    try pty.type("q", until: "Recordings")
    #expect(try String(contentsOfFile: path, encoding: .utf8) == original)
    let copy = try String(contentsOfFile: #require(home.recordings.first { $0 != path }), encoding: .utf8)
    #expect(copy.contains("crash n1") && copy.contains("freeze n3"))
  }

  @Test func `someone else's win earns nothing, even after taking over`() throws {
    try takeLesson()
    let viewer = try Home()
    let pty = try launch("replay", home.recordings[0], in: viewer)
    try pty.wait(forText: "Take over")
    try pty.type("]", until: "Goal reached")
    #expect(viewer.recordings.isEmpty && !pty.screen.text.contains("You "))
    try pty.type(Pty.enter, until: "taken over")
    pty.send("\u{3}")
    #expect(try pty.exitStatus() == .exited(0))
    #expect(!FileManager.default.fileExists(atPath: viewer.folder + "/state/netsplit/progress"))
    #expect(try !viewer.recording().contains("lesson plug"))
  }
}
