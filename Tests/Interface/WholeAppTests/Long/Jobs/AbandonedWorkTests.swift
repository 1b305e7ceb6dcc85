import Engine
import Foundation
import Sampling
import Sessions
import Synchronization
import Systems
import TUI
import Testing

@testable import App

/// Work that nobody is waiting for stops, and a recording can't ask for unlimited memory.
@Suite struct AbandonedWorkTests {
  /// Tells whether any world of a system is still in memory.
  private final class Census: Sendable {
    private let worlds = Mutex<[@Sendable () -> Bool]>([])

    var hasWorlds: Bool { worlds.withLock { $0.contains { isAlive in isAlive() } } }

    func watching(_ system: SystemEntry) -> SystemEntry {
      SystemEntry(schema: system.schema) { setup in
        let probe = WorldProbe()
        self.worlds.withLock { $0.append { [weak probe] in probe != nil } }
        return WatchedWorld(inner: system.makeWorld(setup), watch: probe)
      }
    }
  }

  private static let busyRun = [
    "run main", "system lamport-clocks", "workload every 1ms", "workload op p tell q",
  ]

  private let home = AppFlowTests.Home()
  private let census = Census()

  /// Returns an app, and a recording that never even reaches the memory limit, since its sender is down.
  private func makeApp() throws -> (app: App, path: String) {
    let system = census.watching(try Catalog.netsplit.entry(named: "lamport-clocks"))
    try #require(home.files.createFolders())
    let file = try home.files.newRecording(
      of: "endless", containing: Self.busyRun + ["0s crash p", "900d reached"])
    file.close()
    var app = home.app(systems: Catalog([system]))
    app.jobs.maxWait = .zero
    return (app, file.path)
  }

  private func expectWorkToStop(after keys: String, in app: inout App) throws {
    try #require(eventually { census.hasWorlds })
    _ = app.jobs.addElapsed(.seconds(1))
    for key in Key.list(keys) { _ = app.update(key) }
    withExtendedLifetime(app) { #expect(eventually { !census.hasWorlds }) }
  }

  @Test func `leaving the player stops its simulation`() throws {
    var (app, path) = try makeApp()
    try app.watch(path)
    try expectWorkToStop(after: "esc", in: &app)
  }

  @Test func `canceling a resume stops its simulation`() throws {
    var (app, path) = try makeApp()
    try app.resume(path)
    try expectWorkToStop(after: "esc", in: &app)
  }

  @Test func `canceling an export stops its simulation`() throws {
    var (app, _) = try makeApp()
    app.showRecordings()
    _ = app.update(.character("X"))
    try expectWorkToStop(after: "esc", in: &app)
  }

  @Test(.long, arguments: ["tab", "/", "enter esc"])
  func `a preview stops once it's out of sight`(keys: String) throws {
    var (app, _) = try makeApp()
    app.showRecordings()
    app.tick(MenuPreview.loadDelay)
    try expectWorkToStop(after: keys, in: &app)
  }

  @Test func `a job that has finished isn't canceled by letting go of it`() {
    let progress = { () -> JobProgress in
      let job = Job { _ in 1 }
      #expect(job.takeOutput(within: .seconds(60)) == 1)
      return job.progress
    }()
    #expect(!progress.isCanceled)
  }

  private func run(_ lines: [String]) throws -> Run {
    let text = ([RecordingText.header] + lines + ["900d reached\n"]).joined(separator: "\n")
    return try #require(RecordingText.read(text, systems: .netsplit).recording.runs.last)
  }

  /// A frozen sender queues its requests, so that run grows without a single event.
  @Test(.long, arguments: [[], ["0s freeze p"]])
  func `a workload ends with the run that has become too large`(faults: [String]) throws {
    let run = try run(Self.busyRun + faults)
    let world = WorldDriver(playing: run).world
    #expect(world.stopReason != nil && world.now == run.end.instant)
  }

  @Test(.long)
  func `a film of years has a limited number of frames`() throws {
    let session = Session(resuming: try run(["run main", "system lamport-clocks"]))
    let pace = Pace(.zero...session.end, of: RunController(session, mode: .free), rate: .smooth)
    #expect(pace.frameCount < 10_000 && pace.instant(ofFrame: pace.frameCount - 1) == session.end)
  }
}
