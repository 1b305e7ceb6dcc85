import Engine
import Foundation
import Lessons
import Platform
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// A recording replays as it was played, and the program says so whenever it doesn't.
@Suite(.long) struct RecordingIntegrityTests {
  private let home = AppFlowTests.Home()

  private func type(_ lines: String..., in app: inout App) {
    for line in lines {
      for key in [Key.character(":"), .paste(line), .enter] { _ = app.update(key) }
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  private func contents(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

  private func edit(_ path: String, _ change: (String) -> String) throws {
    let original = try contents(path)
    try #require(change(original) != original, "the edit changes nothing")
    try change(original).write(toFile: path, atomically: true, encoding: .utf8)
  }

  private func lastRun(in path: String) throws -> Run {
    try #require(try home.files.readRecording(path, systems: .netsplit).recording.runs.last)
  }

  private func isInSync(_ path: String) throws -> Bool? {
    let run = try lastRun(in: path)
    return run.isInSync(with: WorldDriver(playing: run).world)
  }

  private func screen(of app: inout App) -> String { app.frame(Size(80, 24)).rows.joined(separator: "\n") }

  /// Records two seconds of free play with one crash, and returns the file's path.
  private func recordFreePlay() throws -> String {
    var app = home.app()
    try app.openIdle(system: "heartbeat-failover")
    type("seek 1s", "crash n1", "bookmark crashed", "seek 2s", in: &app)
    app.close()
    return try #require(home.files.listRecordings().first).path
  }

  // MARK: Digests

  @Test(
    arguments: Catalog.netsplit.all.filter { $0.schema.nodeCountParameter != nil }.map(\.name))
  func `a run with a different node count replays in sync`(_ name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    let setting = try #require(system.schema.nodeCountParameter)
    let defaultCount = system.schema.description.nodes.count - (setting.sizing?.uncountedNodes ?? 0)
    let otherCount = setting.isInRange(.int(defaultCount - 1)) ? defaultCount - 1 : defaultCount + 1
    for counts in [[otherCount], [defaultCount], [defaultCount, otherCount]] {
      // This is the scenario that `netsplit play --set` opens.
      let settings = counts.map { Command.set(parameter: setting.name, to: .int($0)) }
      let scenario = Scenario(
        system: system, roster: system.schema.roster(with: settings),
        script: settings.map { Timed(.start, $0) })
      var app = home.app()
      app.open(ScenarioFile(scenario), named: name)
      type("seek 300ms", in: &app)
      app.close()
    }
    var app = home.app()
    try app.openIdle(system: name)
    type("set \(setting.name) \(otherCount)", "seek 300ms", in: &app)
    app.close()
    #expect(home.files.listRecordings().count == 4)
    for entry in home.files.listRecordings() {
      let text = try contents(entry.path)
      #expect(try isInSync(entry.path) == true, "netsplit replay --headless on:\n\(text)")
    }
  }

  @Test func `save-run writes the digest of the whole run, wherever the playhead is`() throws {
    var app = home.app()
    try app.openIdle(system: "heartbeat-failover")
    type("seek 1s", "crash n1", "seek 2s", in: &app)
    let digest = RunDigest(of: try #require(app.play?.world))
    let path = home.folder + "/saved"
    type("seek 500ms", "save-run \(path)", in: &app)
    #expect(try lastRun(in: path).digest == digest)
    #expect(try isInSync(path) == true)
    try edit(path) { $0.replacing("crash n1", with: "crash n2") }
    #expect(try isInSync(path) == false)
  }

  // MARK: Changed models

  @Test(arguments: [
    (isOlder: true, isAltered: false, notice: "model has changed"),
    (isOlder: true, isAltered: true, notice: "model has changed"),
    (isOlder: false, isAltered: true, notice: "out of sync"),
  ])
  func `a mismatch is reported, and resuming leaves the original file unchanged`(
    _ sample: (isOlder: Bool, isAltered: Bool, notice: String)
  ) throws {
    let path = try recordFreePlay()
    if sample.isOlder { try edit(path) { $0.replacing(#/version \d+/#, with: "version 1") } }
    if sample.isAltered { try edit(path) { $0.replacing("crash n1", with: "crash n2") } }
    let original = try contents(path)

    var app = home.app()
    try app.watch(path)
    while app.hasPendingWork { app.doPendingWork() }
    #expect(screen(of: &app).contains(sample.notice))
    #expect(((app.screen as? ReplayScreen)?.replayed == nil) == sample.isAltered)
    if sample.isAltered {
      _ = app.update(.enter)
      while app.hasPendingWork { app.doPendingWork() }
      #expect(((app.screen as? ReplayScreen)?.replayed != nil) == sample.isOlder)
    }
    #expect(app.frame(Size(80, 24)).rows[0].contains("Rerun") == (sample.isOlder && sample.isAltered))

    try app.resume(path)
    #expect(app.play?.status.contains(sample.notice) == true)
    type("seek 3s", in: &app)
    app.close()
    #expect(try contents(path) == original)
    let copy = try #require(home.files.listRecordings().first { $0.path != path }).path
    #expect(try isInSync(copy) == true)
    #expect(try RecordingText.read(contents(copy), systems: .netsplit).warnings == [])
  }

  @Test(arguments: [("crash n1", "set gone 3"), ("crash n1", "crash n9")])
  func `a run that uses something that's gone resumes without it, and says so`(old: String, new: String)
    throws
  {
    let path = try recordFreePlay()
    try edit(path) {
      $0.replacing(#/version \d+/#, with: "version 1").replacing(old, with: new)
        .replacing(#/events=\w+/#, with: "events=0000000000000001")
    }
    var app = home.app()
    try app.resume(path)
    #expect(app.play?.resumeNotice?.onScreen.contains(new) == true)
    type("seek 3s", in: &app)
    app.close()
    #expect(try isInSync(#require(home.files.listRecordings().first { $0.path != path }).path) == true)
  }

  @Test func `an unchanged recording resumes as a new sitting, without a notice`() throws {
    let path = try recordFreePlay()
    var app = home.app()
    try app.resume(path)
    #expect(app.play?.resumeNotice == nil)
    type("seek 3s", in: &app)
    app.close()
    let copy = try #require(home.files.listRecordings().first { $0.path != path }).path
    #expect(try isInSync(copy) == true && lastRun(in: copy).commands == lastRun(in: path).commands)
    #expect(try lastRun(in: path).end.instant == .zero + .seconds(2))
  }

  @Test func `resuming a damaged recording reports the line on the menu`() throws {
    let path = try recordFreePlay()
    try edit(path) { $0.replacing("seed 1", with: "seed x") }
    var app = home.app()
    _ = app.perform([.openRecording(path)])
    #expect(app.isInMenu && app.menu.status.contains(".netsplit:5:"), "\(app.menu.status)")
  }

  // MARK: Edited lessons

  private static let lesson = """
    ---
    id: edited
    title: Edited
    chapter: 1
    minutes: 5
    ---

    ## watch · Watch
    The primary crashes.

    ```scenario
    system heartbeat-failover
    seed 21
    ```
    ```run first
    at 1s crash n1
    until 2s
    ```

    ## try · Try it
    Now it's your turn.

    ```do
    allow: set crash
    reset: mine
    ```

    ## end · The end
    That's all.

    """

  private var lessonPath: String { home.folder + "/lessons/01-networks-and-messages/01-edited.lesson.md" }

  private func appWithLesson() -> App {
    let places = LessonSearchPaths(
      folder: home.folder + "/lessons", environment: [:], workingFolder: home.folder)
    return App(
      files: home.files, library: LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames),
      theme: Theme())
  }

  /// Records the step `try` with one changed setting and one crash, and returns the recording's path.
  private func recordLesson() throws -> String {
    try FileManager.default.createDirectory(
      atPath: FilePath(lessonPath).removingLastComponent().string, withIntermediateDirectories: true)
    try Self.lesson.write(toFile: lessonPath, atomically: true, encoding: .utf8)
    var app = appWithLesson()
    try app.open(lesson: "edited", step: "try")
    type("set heartbeat 123ms", "seek 1s", "crash n2", in: &app)
    app.close()
    return try #require(home.files.listRecordings().first).path
  }

  /// A text replacement in the lesson, and its expected effect on a resumed recording.
  struct Edit: Sendable, CustomTestStringConvertible {
    let old: String
    let new: String
    /// Text that the notice must contain; nil if there must be no notice.
    let expectedNotice: String?
    let keepsRun: Bool
    var step = "try"
    var testDescription: String { "\(old) -> \(new)" }
  }

  @Test(arguments: [
    Edit(old: "That's all.", new: "That's it.", expectedNotice: nil, keepsRun: true),
    Edit(old: "The primary crashes.", new: "The primary\ncrashes.", expectedNotice: nil, keepsRun: true),
    Edit(old: "your turn", new: "your move", expectedNotice: "text", keepsRun: true),
    Edit(old: "seed 21", new: "seed 22", expectedNotice: "scenario", keepsRun: false),
    Edit(old: "heartbeat-failover", new: "raft", expectedNotice: "scenario", keepsRun: false),
    Edit(old: "at 1s crash n1", new: "at 1s crash n3", expectedNotice: "runs", keepsRun: false),
    Edit(old: "reset: mine", new: "reset: yours", expectedNotice: "runs", keepsRun: false),
    Edit(old: "## try", new: "## attempt", expectedNotice: "no longer", keepsRun: false, step: "watch"),
  ])
  func `an edited lesson says what changed, and restarts the step if the run no longer fits`(_ change: Edit)
    throws
  {
    let path = try recordLesson()
    let original = try contents(path)
    try edit(lessonPath) { $0.replacing(change.old, with: change.new) }
    var app = appWithLesson()
    try app.resume(path)
    let play = try #require(app.play)
    #expect(play.lesson?.step.id == change.step)
    #expect(play.session.branches.commands.isEmpty != change.keepsRun)
    #expect(play.session.scenario.seed == play.lesson?.lesson.scenario.seed)
    #expect(play.session.scenario.system == play.lesson?.lesson.scenario.system)
    guard let noticeText = change.expectedNotice else {
      #expect(play.resumeNotice == nil)
      return
    }
    #expect(play.status.contains(noticeText), "\(play.status)")
    app.close()
    #expect(try contents(path) == original)

    guard let newEntry = home.files.listRecordings().first(where: { $0.path != path }) else {
      #expect(change.step == "watch", "only an untouched first step goes unrecorded")
      return
    }
    try app.resume(newEntry.path)
    #expect(app.play?.resumeNotice == nil, "each edit is reported once")
  }

  @Test(arguments: ["digest", "fingerprint"])
  func `a lesson run that can't be verified restarts its step`(_ part: String) throws {
    let path = try recordLesson()
    try edit(path) { text in
      part == "digest"
        ? text.replacing("crash n2", with: "crash n3") : text.replacing(#/ scenario=.*/#, with: "")
    }
    var app = appWithLesson()
    try app.resume(path)
    let play = try #require(app.play)
    #expect(play.status.contains("starts over") && play.session.end == .zero, "\(play.status)")
    #expect(play.world.global("heartbeat") != .time(.milliseconds(123)))
  }

  @Test func `a deleted lesson is reported, and its run opens as free play`() throws {
    let path = try recordLesson()
    try FileManager.default.removeItem(atPath: lessonPath)
    var app = appWithLesson()
    try app.resume(path)
    let play = try #require(app.play)
    #expect(play.lesson == nil && play.status.contains("edited"), "\(play.status)")
  }

  // MARK: Long recordings

  @Test func `the menu offers a long recording without parsing its middle`() throws {
    let path = try recordLesson()
    let filler = String(repeating: "1s reached\n", count: 7_000)
    try edit(path) {
      $0 + filler + "not a line of a recording\n" + filler + "7s reached\n3s bookmark a\n9s rea"
    }
    let summary = try #require(RecordingSummary(reading: path))
    #expect(summary.lesson == "edited" && summary.system == "heartbeat-failover")
    #expect(summary.end == Instant.zero + .seconds(7))
    #expect(appWithLesson().menu.rows.first?.item == .resume(path: path))
  }
}
