import Engine
import Lessons
import Sessions
import Stories
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// A sitting's main line is what comes back: in the player, in an export, and on resuming.
@Suite struct MainLineTests {
  private let desk: Desk

  init() throws {
    desk = try Desk()
    try desk.app.openIdle(system: "heartbeat-failover")
  }

  private func moves(of run: Run?) -> [String]? {
    run.map { run in run.commands.map { CommandText(roster: run.scenario.roster).print($0.content) } }
  }

  private func quitAndContinue() throws {
    let path = try desk.path
    try desk.install(nil)
    try desk.app.resume(path)
    desk.press("")
  }

  /// Returns the notes that a clicker comes to in the player.
  private func presentedNotes() throws -> [String] {
    try desk.app.watch(desk.path)
    var notes: [String] = []
    for _ in 0..<10 {
      desk.press("pgdn")
      desk.wait()
      if let note = try desk.player.run?.currentNote?.note, note != notes.last { notes.append(note) }
    }
    return notes
  }

  private func scenario() throws -> ScenarioFile {
    let bytes = try Exporter(.scenario).contents(of: .sitting(desk.recording))
    return try ScenarioFile.read(String(decoding: bytes, as: UTF8.self), systems: .netsplit)
  }

  @Test func `the player presents the take that stood, and not one that was rewound`() throws {
    desk.run("seek 1s", "note One.", "crash n2", "seek 3s", "seek 2s", "restart n2", "seek 2500ms")
    desk.run("note Two.", "seek 3s", "note Three.")
    #expect(try presentedNotes() == ["One.", "Two.", "Three."])
    #expect(try desk.recording.attempts.count == 2 && desk.recording.forExport.attempts.count == 1)
    desk.press("pgup pgup")
    #expect(desk.screen.contains("Note 1 of 3"))
  }

  @Test(arguments: ["seek 500ms", "seek end"], ["main-line", "undo"])
  func `a what-if that was taken back is left out`(departure: String, wayBack: String) throws {
    desk.run("seek 1s", "note One.", "crash n1", "seek 2s", "note Two.")
    desk.press("pgup esc")
    desk.run(departure, "crash n3", "seek 2500ms", wayBack)
    desk.app.close()
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1"])
    #expect(try scenario().cues().map(\.caption.note) == ["One.", "Two."])
    #expect(try !desk.recording.forExport.attempts.contains { moves(of: $0.run) != ["crash n1"] })
    #expect(try presentedNotes() == ["One.", "Two."])
  }

  @Test func `without notes, a saved scenario still leaves out a move that was undone`() throws {
    desk.run("seek 1s", "crash n1", "seek 2s", "crash n3", "seek 3s", "undo")
    desk.app.close()
    #expect(try scenario().scenario.script.count { $0.content.name == "crash" } == 1)
    #expect(try desk.recording.forExport.attempts == desk.recording.attempts)
  }

  @Test func `a run with no moves is the main line once you come back to it`() throws {
    desk.run("seek 1s", "seek 500ms", "crash n1", "seek 800ms", "main-line")
    desk.app.close()
    #expect(try moves(of: desk.recording.contents.mainRun) == [])
  }

  @Test func `continuing leaves behind the notes that nothing can bring back`() throws {
    desk.run("seek 1s", "crash n2", "seek 2s", "note Draft.", "undo", "crash n1", "seek 2s", "note Mine.")
    desk.run("reset step", "seek 1s", "crash n3", "note Last.", "reset step", "seek 1s", "note Final.")
    try quitAndContinue()
    let notes = try desk.play.controller.notebook.notes.map(\.text)
    #expect(notes.contains("Final.") && notes.contains("Last.") && !notes.contains("Draft."))
  }

  @Test func `starting over just before quitting doesn't replace the rehearsal`() throws {
    desk.run("note Intro.", "seek 1s", "crash n1", "seek 2s", "note Two.", "reset step")
    desk.app.close()
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1"])
    try quitAndContinue()
    desk.press("z")
    #expect(try moves(of: desk.play.session.run) == ["crash n1"] && desk.play.controller.cues.count == 2)
  }

  @Test func `a note in a what-if says what it leaves behind, and the way back outlasts the sitting`() throws
  {
    desk.run("seek 1s", "note One.", "seek 2s", "note Two.", "seek 500ms", "crash n3", "note Mine.")
    #expect(try desk.play.status.contains("2 notes are in the take that you left"))
    try quitAndContinue()
    desk.press("Z")
    #expect(try desk.play.controller.cues.map(\.caption.note) == ["One.", "Two."])
    #expect(try desk.play.status.contains("1 note is in the take that you left"))
    desk.press("Z")
    #expect(try desk.play.controller.cues.map(\.caption.note) == ["Mine."])
  }

  @Test func `the list and the player say that there are notes, even in another take`() throws {
    desk.run("seek 1s", "note One.", "seek 500ms", "crash n3", "note Mine.")
    desk.app.close()
    #expect(try RecordingSummary(reading: desk.path)?.line.hasPrefix("2 notes") == true)
    #expect(try desk.recording.sideNoteCount == 1)
    try desk.app.watch(desk.path)
    desk.press("")
    #expect(desk.screen.contains("2 notes, 1 here"))
  }

  @Test func `a run that was just started over comes back with its nodes up`() throws {
    desk.run("seek 1s", "crash n1", "reset step", "pause")
    let digest = try desk.play.world.digest
    try quitAndContinue()
    #expect(try desk.play.world.digest == digest)
  }

  @Test func `a sitting that only undoes a move is the latest recording`() throws {
    desk.run("seek 1s", "crash n1", "seek 2s", "crash n2", "seek 3s")
    try quitAndContinue()
    desk.press("z")
    let path = try #require(desk.app.autosaver.recorder.path)
    desk.app.close()
    #expect(try moves(of: desk.app.recording(at: path).contents.mainLine?.run) == ["crash n1"])
  }

  @Test func `moves that were made together are undone together after a takeover`() throws {
    desk.run("seek 1s", "crash n1 n2", "seek 2s")
    try desk.app.watch(desk.path)
    desk.press("end enter z")
    #expect(try desk.play.session.branches.commands.isEmpty && desk.play.session.now == .zero + .seconds(1))
  }

  @Test(arguments: ["Z pgdn", "pgdn"]) func `a what-if in the player leaves the talk as it was`(keys: String)
    throws
  {
    desk.run("seek 1s", "note One.", "crash n1", "seek 2s", "note Two.")
    let path = try desk.path
    try desk.app.watch(path)
    desk.press("pgdn pgdn enter")
    desk.run("crash n3", "seek 3s")
    desk.press(keys)
    desk.wait()
    #expect(try desk.player.run?.currentNote?.note == "Two.")
    desk.app.close()
    let paths = desk.home.files.listRecordings().map(\.path)
    #expect(paths.count == 2 && paths.first == path)
  }

  @Test(arguments: [false, true]) func `a clicker's other buttons give nothing away`(inPlayer: Bool) throws {
    desk.run("seek 1s", "crash n1", "seek 2s", "note Who leads now?", "seek 3s")
    if inPlayer { try desk.app.watch(desk.path) }
    desk.press(inPlayer ? "pgdn pgdn" : "pgup")
    let slide = desk.screen
    try #require(slide.contains("Who leads now?") && slide.contains("PgUp back"))
    desk.press(". f5")
    #expect(desk.screen == slide)
    desk.press("esc")
    #expect(!desk.app.isInMenu && !desk.screen.contains("PgUp back"))
  }

  @Test func `a note grays nothing out by naming a node`() throws {
    desk.run("seek 1s", "note Watch n1.", "seek 2s", "seek 1s")
    #expect(try desk.play.status.contains("Watch n1.") && desk.play.context.caption == nil)
  }

  @Test(arguments: ["1000900us", "1010ms"]) func `N edits the note that's on the screen`(time: String) throws
  {
    desk.run("seek 1000400us", "note Old.", "seek \(time)")
    desk.press("N ! enter")
    desk.run("note Unseen.", "seek 1020ms")
    desk.press("N x enter")
    #expect(try desk.play.controller.cues.map(\.caption.note) == ["Old.!", "Unseen.", "x"])
    desk.run("seek \(time)", "note \"\"")
    let moment = try desk.recording.moment(reading: .zero + .seconds(1), inAttempt: 0)
    #expect(moment.time == .zero + .microseconds(1_000_400))
  }

  @Test func `no line is dated later than the clock beside it`() throws {
    // Only a large window dates its lines.
    func screen(after lines: String...) throws -> String {
      for line in lines { desk.run(line) }
      var play = try desk.play
      play.size = Size(120, 35)
      return play.renderScreen().rows.joined()
    }
    let first = try screen(after: "seek 400412us", "cut n1-n2")
    #expect(first.contains("0.400 s") && !first.contains("0.41 s"))
    #expect(try screen(after: "seek 405ms").contains("0.401s"))
    #expect(try screen(after: "seek 410ms").contains("0.41 s"))
    try desk.app.watch(
      desk.app.recording(at: desk.path), from: .init(attempt: 0, time: .zero + .microseconds(400_999)))
    desk.press("")
    #expect(desk.screen.contains("now") && !desk.screen.contains("0.41 s"))
  }

  @Test func `a q that follows a colon is a letter, however long the colon takes`() {
    var jobs = JobRunner()
    #expect(jobs.isCanceled(by: .character("q"), isTyping: false))
    desk.app.jobs.maxWait = .zero
    _ = desk.app.update(.character(":"))
    jobs = desk.app.jobs
    #expect(!jobs.isCanceled(by: .character("q"), isTyping: desk.app.screens.isEditingText))
  }

  private func rehearse() {
    desk.run("seek 1s", "note One.", "crash n1", "seek 2s", "note Two.", "seek 3s", "note Three.")
  }

  @Test(arguments: ["pgup", "pgup pgup", "pgup pgdn pgdn"], [false, true])
  func `a sitting that ends in a what-if keeps its talk`(keys: String, isKilled: Bool) throws {
    rehearse()
    desk.press(keys + " esc")
    desk.run("crash n3", "seek 4s")
    let whatIf = try moves(of: desk.play.session.run)
    if isKilled {
      desk.app.autosaver.recorder.close()
      desk.app = desk.home.sampleApp()
    }
    try desk.install(nil)
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1"])
    #expect(try scenario().cues().map(\.caption.note) == ["One.", "Two.", "Three."])
    #expect(try presentedNotes() == ["One.", "Two.", "Three."])

    try quitAndContinue()
    #expect(try moves(of: desk.play.session.run) == whatIf)
    desk.run("crash n2", "seek 5s")
    #expect(desk.home.files.listRecordings().count == 2)
    #expect(try presentedNotes() == ["One.", "Two.", "Three."])
    try quitAndContinue()
    desk.press("Z")
    #expect(try moves(of: desk.play.session.run) == ["crash n1"])
  }

  @Test func `cutting off a note starts a what-if, and a note of its own ends that`() throws {
    rehearse()
    desk.run("seek 1500ms", "crash n3", "seek 2s")
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1"])
    desk.run("note Better.")
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1", "crash n3"])
  }

  @Test func `a move that spares every note is no what-if`() throws {
    desk.run("seek 1s", "note One.", "seek 3s", "seek 2s", "crash n3", "seek 4s")
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n3"])
  }

  @Test func `undoing one of the talk's moves edits the talk`() throws {
    desk.run("seek 1s", "crash n1", "seek 2s", "crash n2", "seek 3s", "note One.")
    desk.run("seek 2500ms", "crash n3", "seek 3s", "undo", "undo")
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1"])
    desk.run("restart n1", "seek 4s")
    #expect(try moves(of: desk.recording.contents.mainRun) == ["crash n1", "restart n1"])
  }

  @Test(arguments: ["pgdn enter", "pgdn pgdn enter"])
  func `quitting in a what-if that began in the player keeps the talk`(keys: String) throws {
    desk.run("seek 1s", "note One.", "seek 1500ms", "crash n1", "seek 2s", "note Two.")
    desk.run("seek 3s", "note Three.")
    try desk.app.watch(desk.path)
    desk.press(keys)
    desk.run("crash n3", "seek 3s")
    desk.app.close()
    #expect(desk.home.files.listRecordings().count == 2)
    #expect(try presentedNotes() == ["One.", "Two.", "Three."])
  }
}
