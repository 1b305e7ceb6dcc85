import Foundation
import Sampling
import Systems
import Sessions
import TUI
import TestSupport
import Testing

/// However netsplit exits, it restores the terminal and saves the learner's work.
@Suite(.long, .timeLimit(.minutes(10))) struct ShutdownTests {
  @Test func `pressing q exits with 0 and restores the terminal`() throws {
    let home = try Home()
    let (shell, modes) = try home.launchFromShell("play heartbeat-failover --idle")
    try shell.type(":seek +1s\r", until: "At 00:01.000.")
    #expect(shell.screen.isOnAlternateScreen && shell.modes != modes)
    try shell.leaveRun()
    try shell.wait(forText: "ended 0")
    shell.expectRestored(modes)
    #expect(
      try RecordingText.read(try home.recording(), systems: .netsplit).recording.runs.last?.digest != nil)
  }

  @Test func `ctrl-c quits from anywhere`() throws {
    let (shell, modes) = try Home().launchFromShell("play heartbeat-failover --idle")
    try shell.type(":", until: "What you can do")
    try shell.type("\u{3}", until: "ended 0")
    shell.expectRestored(modes)
  }

  @Test func `ctrl-z restores the terminal, and no time passes while suspended`() throws {
    let (shell, modes) = try Home().launchFromShell(
      "play heartbeat-failover --idle", then: "; echo stopped; read go; fg")
    try shell.type(":speed 1\r", until: "Speed x1:")
    try shell.type(" ", until: "Playing")
    shell.send("\u{1A}")
    try shell.wait(forText: "stopped")
    shell.expectRestored(modes)
    let timeBefore = try #require(shell.lastDisplayedMilliseconds)
    try shell.settle(seconds: 1.2)
    let resumption = ContinuousClock.now
    shell.send("\n")
    try shell.wait(for: "the run to continue") { ($0.displayedMilliseconds ?? 0) > timeBefore }
    let timeAfter = try #require(shell.displayedMilliseconds)
    let playedTime = ContinuousClock.now - resumption
    #expect(
      Duration.milliseconds(timeAfter - timeBefore) < playedTime + .seconds(1),
      "\(timeBefore) ms, then \(timeAfter) ms\n\(shell.screenshot)")
    try shell.type(" ", until: "Paused  ")
    try shell.leaveRun()
    try shell.wait(forText: "ended 0")
    shell.expectRestored(modes)
  }

  @Test(arguments: [SIGTERM, SIGHUP])
  func `a termination signal is re-raised after the recording is finished`(_ signal: Int32) throws {
    let home = try Home()
    let (shell, modes) = try home.launchFromShell("play heartbeat-failover --idle")
    try shell.type(":seek +1s\r", until: "At 00:01.000.")
    try shell.type("2c", until: "crashed")
    kill(try shell.child(), signal)
    try shell.wait(forText: "ended \(128 + signal)")
    shell.expectRestored(modes)
    let recording = try RecordingText.read(try home.recording(), systems: .netsplit)
    #expect(recording.warnings == [] && recording.recording.runs.last?.digest != nil)
    #expect(try home.run(["replay", "--headless"] + home.recordings).status == .exited(0))
  }

  @Test(arguments: [SIGTRAP, SIGILL, SIGABRT, SIGSEGV])
  func `a crash restores the terminal`(_ signal: Int32) throws {
    let home = try Home()
    let (shell, modes) = try home.launchFromShell("play heartbeat-failover --idle")
    try shell.type("2c", until: "crashed")
    kill(try shell.child(), signal)
    try shell.wait(forText: "ended \(128 + signal)")
    shell.expectRestored(modes)
    #expect(try home.recording().contains(" crash n2\n"))
  }

  @Test
  func `SIGKILL loses at most a second, and the next launch resumes the run`() throws {
    let home = try Home()
    let pty = try home.launch(["learn", "split-brain", "--step", "see"])
    try pty.type(":speed 1\r", until: "Speed x1:")
    try pty.type(" ", until: "Playing")
    try pty.wait(for: "2.5 s of the run") { ($0.displayedMilliseconds ?? 0) >= 2500 }
    let displayedTime = try #require(pty.displayedMilliseconds)
    pty.signal(SIGKILL)
    #expect(try pty.exitStatus() == .killed(by: SIGKILL))
    let result = try RecordingText.read(try home.recording(), systems: .netsplit)
    let savedTime = try #require(result.recording.runs.last).end.instant
    #expect(result.recording.lesson?.step == "see")
    #expect(
      savedTime.microseconds >= Int64(displayedTime - 1100) * 1000,
      "saved \(savedTime), displayed \(displayedTime) ms")
    #expect(try home.run(["replay", "--headless"] + home.recordings).status == .exited(0))
    let relaunch = try home.launch()
    let lesson = try LessonWording(LessonWording.splitBrain)
    try relaunch.wait(forText: "Resume \(lesson.title)")
    try relaunch.type("\r", until: "Step 3 of")
    #expect(relaunch.displayedMilliseconds == Int(savedTime.microseconds / 1000), "\(relaunch.screenshot)")
    try relaunch.type(" ", until: "Playing")
  }

  @Test func `a position reached by stepping survives SIGKILL`() throws {
    let home = try Home()
    let pty = try home.launch(["play", "heartbeat-failover", "--idle"])
    for second in 1...2 { try pty.type(":seek +1s\r", until: "At 00:0\(second).000.") }
    pty.signal(SIGKILL)
    #expect(try pty.exitStatus() == .killed(by: SIGKILL))
    let relaunch = try home.launch()
    try relaunch.wait(forText: "Resume Heartbeat failover")
    try relaunch.type("\r", until: "Paused   2.000 s")
    try relaunch.type("2c", until: "crashed")
    #expect(try relaunch.quitThroughMenu() == .exited(0))
    let resumed = try home.recordings.filter { try TextFile(reading: $0).text.contains("crash n2") }
    #expect(try home.run(["replay", "--headless"] + resumed).status == .exited(0))
  }

  @Test func `a paused run writes nothing and uses no CPU`() throws {
    let pty = try Home().launch(["play", "heartbeat-failover", "--idle"])
    try pty.type(":seek +1s\r", until: "At 00:01.000.")
    try pty.waitUntilIdle()
    let byteCount = pty.received.count
    let ticks = try pty.cpuTicks()
    try pty.settle(seconds: 1)
    #expect(pty.received.count == byteCount)
    #expect(try pty.cpuTicks() == ticks)
    try pty.press("2")
    #expect(pty.received.count > byteCount)
  }
}

extension Pty {
  /// The time that the title bar showed just before netsplit last left the alternate screen, in milliseconds.
  fileprivate var lastDisplayedMilliseconds: Int? {
    guard let exit = received.ranges(of: Array("\u{1B}[?1049l".utf8)).last else { return nil }
    var terminal = VirtualTerminal(screen.size)
    terminal.feed(received[..<exit.lowerBound])
    return terminal.displayedMilliseconds
  }
}
