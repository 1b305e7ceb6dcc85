import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Sessions
@testable import Stories

/// What a key replays doesn't grow with the run. These count events, since times depend on the machine.
@Suite(.long) struct LongRunTests {
  /// An undo goes to the end of its branch and back, and the story follows it.
  private static let maxEvents = 4 * SnapshotStore.minInterval

  private let home = AppFlowTests.Home()
  private let probe = WorldProbe()

  /// Returns an app at the end of a run that's far longer than a key may replay.
  private func playLongRun() throws -> (app: App, length: Duration) {
    let system = WatchedWorld.entry(try Catalog.netsplit.entry(named: "heartbeat-failover"), probe)
    var app = home.app(systems: Catalog([system]))
    try app.openIdle(system: system.name)
    enter("set heartbeat 20ms", in: &app)
    while try #require(app.play).world.eventCount < 10 * Self.maxEvents { enter("seek +20s", in: &app) }
    return (app, try #require(app.play).session.now - .zero)
  }

  private func enter(_ line: String, in app: inout App) {
    _ = app.updatePlay { $0.run(line: line) }
    while app.hasPendingWork { app.doPendingWork() }
  }

  private func expectLittleWork(for keys: String, in app: inout App) {
    for key in Key.list(keys) {
      let before = probe.eventCount
      _ = app.update(key)
      while app.hasPendingWork { app.doPendingWork() }
      #expect(probe.eventCount - before <= Self.maxEvents, "\(key) of \(keys)")
    }
  }

  @Test func `a step, a crash and an undo replay only a few events, anywhere in a run`() throws {
    var (app, length) = try playLongRun()
    let digest = app.play?.world.digest
    for percent in [100, 93, 61, 7] {
      enter("seek \((length * percent / 100).text)", in: &app)
      expectLittleWork(for: ", , . 1 c 2 c", in: &app)
      #expect(app.play?.session.branches.commands.count == 3)
      expectLittleWork(for: "z z", in: &app)
      #expect(app.play?.session.worldAtEnd.digest == digest)
    }
  }

  @Test(arguments: [true, false])
  func `taking over a replay reuses its run and its story`(isOwn: Bool) throws {
    var (app, _) = try playLongRun()
    enter("crash n3", in: &app)
    app.close()
    var recording = try LoadedRecording(
      reading: try #require(home.files.listRecordings().first).path, files: home.files, library: app.library,
      drills: DrillCatalog())
    recording.isOwn = isOwn
    app.watch(recording)
    while app.hasPendingWork { app.doPendingWork() }
    expectLittleWork(for: "end left left left left enter 1 c", in: &app)
    let story = try #require(app.play?.controller.storyTracker).story
    #expect(
      story.lines.filter { $0.entry.command != nil }.map(\.entry.actor) == [isOwn ? "You" : "Someone", "You"])
  }
}
