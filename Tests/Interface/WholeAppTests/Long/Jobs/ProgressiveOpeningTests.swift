import Engine
import Foundation
import Lessons
import Panels
import Sampling
import Sessions
import Stories
import Systems
import TUI
import Testing

@testable import App

/// A replay or a scenario can be used while the rest of it is being prepared.
@Suite(.timeLimit(.minutes(5))) final class ProgressiveOpeningTests {
  private static let lines = [
    "system heartbeat-failover", "set heartbeat 50ms", "1s crash n3", "55s crash n2",
  ]
  private static let end = Instant.zero + .seconds(60)

  private let home = AppFlowTests.Home()
  private let probe = WorldProbe()
  private var app: App

  init() throws {
    let system = WatchedWorld.entry(try Catalog.netsplit.entry(named: "heartbeat-failover"), probe)
    app = home.app(systems: Catalog([system]))
    probe.block(from: .zero + .seconds(20))
  }

  deinit { probe.unblock() }

  private var player: ReplayScreen? { app.screen as? ReplayScreen }
  private var showsProgress: Bool { app.frame(Size(80, 24)).rows.contains { $0.contains("Esc stops") } }

  /// Holds the preparation up until it is due to publish, and then again well before the end.
  private func prepareStart() throws {
    try #require(eventually { probe.isHolding })
    Thread.sleep(forTimeInterval: RunPreparation.publishInterval / .seconds(1))
    probe.block(from: .zero + .seconds(45))
    let isReady = eventually {
      _ = app.finishJob(within: .zero)
      app.jobs.maxWait = nil
      app.doPendingWork()
      let time = app.play?.session.end ?? (player?.replayed as? ReplayedRun)?.preview?.ready
      return time ?? .zero > .zero + .seconds(10)
    }
    try #require(isReady)
  }

  private func prepareRest() {
    probe.unblock()
    EventLoop.finishOpening(in: &app)
    app.jobs.maxWait = nil
    while app.hasPendingWork { app.doPendingWork() }
  }

  // MARK: Replays

  private func watch(ending: String = "60s reached") throws {
    try openReplay(ending: ending)
    try prepareStart()
  }

  private func openReplay(ending: String = "60s reached") throws {
    try #require(home.files.createFolders())
    let file = try home.files.newRecording(of: "long", containing: ["run main"] + Self.lines + [ending])
    file.close()
    try app.watch(file.path)
  }

  @Test(.long) func `a replay plays before it's ready, and keeps the viewer's place once it is`() throws {
    try watch()
    for _ in 0..<300 { app.tick(.milliseconds(100)) }
    try app.press(keys: "space tab")
    let before = try #require(player?.shownRun)
    #expect(before.session.now > .zero && player?.replayed?.isAtEnd == false && !showsProgress)
    prepareRest()
    let after = try #require(player?.shownRun)
    #expect(after.world.digest == before.world.digest && after.workspace.stage == before.workspace.stage)
    let whole = try #require(player).recording.simulate(attempt: 0)
    #expect(player?.replayed?.narration.map(\.text) == whole.narration.map(\.text))
  }

  @Test(.long, arguments: [false, true])
  func `seeking ahead shows progress, and arrives unless it's canceled`(cancels: Bool) throws {
    try watch()
    try app.press(keys: cancels ? "end esc" : "end")
    #expect(showsProgress != cancels && player?.replayed?.now == .zero)
    prepareRest()
    #expect(!showsProgress && player?.replayed?.now == (cancels ? .zero : Self.end))
  }

  @Test(.long, arguments: [false, true])
  func `early keys wait their turn, but choose nothing unseen`(hasPreview: Bool) throws {
    if !hasPreview { probe.block(from: .zero + .microseconds(1)) }
    try hasPreview ? watch() : openReplay()
    try #require((player?.replayed != nil) == hasPreview)
    for key in Key.list("end R enter 1") { _ = app.update(key) }
    #expect(player?.status.isEmpty == false)
    prepareRest()
    let picker = try #require(player?.dialogs.top as? Picker)
    #expect(player?.replayed?.now == Self.end && picker.rows.allSatisfy { $0.submenu != nil })
  }

  /// Takes so long over the first few slices that each of them is published.
  private struct SlowStart: Panels.ProgressReporting {
    func start(_ title: String) {}

    func report(_ fraction: Double) -> Bool {
      if fraction < 0.2 { Thread.sleep(forTimeInterval: RunPreparation.publishInterval / .seconds(1)) }
      return true
    }
  }

  @Test(.long) func `a far moment has its picture before its story`() throws {
    probe.unblock()
    try openReplay()
    prepareRest()
    let time = Instant.zero + .seconds(56)
    var first: ReplayedRun?
    _ = try #require(player).recording.simulate(attempt: 0, progress: SlowStart()) { preview in
      first = first ?? preview.picture(at: time)
      return time
    }
    let picture = try #require(first)
    #expect(picture.now == time && picture.preview?.ready ?? time < .zero + .seconds(30))
    #expect(picture.play.world.condition(of: NodeID(1)) == .down && picture.narrationSoFar.isEmpty)
  }

  @Test func `a search waits for the whole replay`() throws {
    try watch()
    try app.press(keys: "/ c r a s h e d space n 2 enter")
    #expect(showsProgress)
    prepareRest()
    #expect(player?.replayed?.now == .zero + .seconds(55))
  }

  @Test func `a mismatch stops a replay that has started playing`() throws {
    try watch(ending: "60s end events=0123456789abcdef")
    #expect(player?.failure == nil)
    prepareRest()
    #expect(player?.failure != nil && player?.replayed == nil)
  }

  @Test(.long, arguments: [false, true])
  func `taking over waits until the replay has been checked`(matches: Bool) throws {
    try watch(ending: matches ? "60s reached" : "60s end events=0123456789abcdef")
    probe.unblock()
    _ = app.update(.enter)
    prepareRest()
    #expect(matches ? app.play != nil : player?.failure != nil)
  }

  // MARK: Scenarios

  private func openScenario(adding extra: [String] = []) throws {
    let text = (["title \"Long\""] + Self.lines + extra + ["until 60s"]).joined(separator: "\n")
    app.jobs.maxWait = .zero
    app.open(try ScenarioFile.read(text, systems: app.library.systems), named: "long")
    try prepareStart()
  }

  @Test func `the menu stays out of sight while the command line's choice is opening`() throws {
    let menu = Set(app.frame(Size(80, 24)).rows.filter { $0.contains(where: \.isLetter) })
    let text = (["title \"Long\""] + Self.lines + ["until 60s"]).joined(separator: "\n")
    let file = try ScenarioFile.read(text, systems: app.library.systems)
    probe.block(from: .zero)
    EventLoop.startOpening(in: &app) { app in
      app.jobs.maxWait = .zero
      app.open(file, named: "long")
    }
    #expect(app.isBusy && menu.isDisjoint(with: app.frame(Size(80, 24)).rows))
    _ = app.update(.escape)
    #expect(!menu.isDisjoint(with: app.frame(Size(80, 24)).rows))
  }

  @Test func `a scenario takes keys before it's ready, and its next marker waits`() throws {
    try openScenario()
    try app.press(keys: "]")
    #expect(app.play?.session.now == .zero + .seconds(1))
    app.jobs.maxWait = .zero
    try app.press(keys: "]")
    _ = app.jobs.addElapsed(.seconds(1))
    #expect(showsProgress)
    prepareRest()
    #expect(app.play?.session.now == .zero + .seconds(55) && app.play?.session.end == Self.end)
  }

  @Test func `canceling a typed seek closes the palette`() throws {
    try openScenario()
    try app.press(keys: ": s e e k space 5 0 s")
    app.jobs.maxWait = .zero
    _ = app.update(.enter)
    _ = app.jobs.addElapsed(.seconds(1))
    try #require(showsProgress)
    _ = app.update(.escape)
    #expect(app.play?.dialog == nil && app.play?.session.now == .zero && !app.isBusy)
  }

  @Test func `a move keeps out the future that it has made untrue`() throws {
    try openScenario()
    try app.press(keys: "] 1 c")
    prepareRest()
    let session = try #require(app.play).session
    #expect(session.branches.commands.count == 1 && session.end == session.now)
    try app.press(keys: "z")
    prepareRest()
    #expect(app.play?.session.end == Self.end)
  }

  @Test func `an expectation that fails joins the opening notes`() throws {
    try openScenario(adding: ["description \"Two crashes.\"", "expect n2.up"])
    func cardWarns() -> Bool? {
      if let card = app.play?.dialog as? OpeningCard { card.warning != nil } else { nil }
    }
    #expect(cardWarns() == false)
    prepareRest()
    #expect(cardWarns() == true)
  }
}
