import Engine
import Foundation
import Lessons
import Sessions
import Stage
import Stories
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Writing notes, and where they end up.
@Suite struct NoteTests {
  private static let hostile = "**a** `b` <kbd>c</kbd> <img src=x> \"d\\\" # [e](f)"

  private let desk: Desk

  init() throws {
    desk = try Desk(lesson: PlugLesson.text)
    try desk.app.openIdle(system: "raft")
    desk.run("seek 500ms")
  }

  private func notes(_ recording: LoadedRecording, attempt: Int = 0) throws -> [String] {
    try recording.simulate(attempt: attempt).narration.compactMap(\.note)
  }

  @Test func `a note is in the file at once, and changes nothing else`() throws {
    let (run, digest) = (try desk.play.session.run, try desk.play.world.digest)
    desk.note("Who leads? q: z")
    #expect(try notes(desk.recording) == ["Who leads? q: z"])
    #expect(try desk.play.session.run == run && desk.play.world.digest == digest)
  }

  @Test func `editing or deleting a note removes its old text, and the recording goes on`() throws {
    desk.note("secret")
    desk.press("N")
    #expect(desk.screen.contains("secret"))
    desk.press("esc")
    desk.note("public")
    desk.run("seek 600ms", "crash n1")
    #expect(try !desk.file.contains("secret") && desk.file.contains("crash n1"))
    #expect(try notes(desk.recording) == ["public"])
    desk.run("seek 500ms")
    desk.note("")
    #expect(try !desk.file.contains("public") && desk.recording.damage == nil)
  }

  @Test func `a note that's too long is refused, and stays in the editor`() throws {
    desk.press("N")
    _ = desk.app.update(.paste(String(repeating: "x", count: RunNote.maxLength + 1)))
    desk.press("enter")
    #expect(desk.screen.contains("too long"))
    desk.press("backspace enter")
    #expect(try notes(desk.recording).map(\.count) == [RunNote.maxLength])
  }

  @Test(arguments: [
    ("\u{FE0F} a", "a"), ("\u{301}e\u{301}", "e\u{301}"), ("a\u{600}", "a"),
    ("a\u{600}\"\u{301}b\\\u{301}c", "a\"b\\c"), ("a\u{200D}b\u{200C}c", "abc"),
    ("می\u{200C}رود", "می\u{200C}رود"), ("👩\u{200D}💻 👍🏽", "👩\u{200D}💻 👍🏽"),
  ])
  func `no character in a note or a lesson damages a recording`(typed: String, stored: String) throws {
    desk.note(typed)
    #expect(try desk.recording.damage == nil && notes(desk.recording) == [stored])
    desk.run("seek 600ms", "seek 500ms")
    #expect(desk.screen.split(separator: "\n").contains { $0.contains("Note: ") && !$0.contains("?") })
    let file = try Exporter(.scenario).contents(of: .sitting(desk.recording))
    #expect(
      try ScenarioFile.read(TextFile(file, path: "").text, systems: .netsplit).cues().map(\.caption.note) == [
        stored
      ])
    var words = ShownWords()
    words[.goal] = [typed]
    let lines = [RecordingText.header] + words.lines(replacing: nil) + [""]
    _ = try RecordingText.read(lines.joined(separator: "\n"), systems: .netsplit)
  }

  @Test func `a note is storable only if its line reads back`() throws {
    let run = try desk.play.session.run
    #expect(RunNote("a", atEndOf: run).isStorable && !RunNote("\u{301}a", atEndOf: run).isStorable)
  }

  @Test func `a solution can't get a note`() throws {
    try desk.app.open(lesson: "plug")
    for _ in 0..<5 where try !desk.play.isShowingSolution { desk.run("hint") }
    try #require(try desk.play.isShowingSolution)
    desk.run("note x")
    #expect(try desk.play.status.contains("our solution") && desk.play.controller.notebook.notes.isEmpty)
  }

  /// Quits, and then continues a recording at the time of its note.
  private func resume(_ path: String) throws {
    try desk.install(nil)
    try desk.app.resume(path)
    desk.press("")
    desk.run("seek 500ms")
  }

  private func count(of text: String) throws -> Int {
    try desk.home.files.listRecordings().count { try TextFile(reading: $0.path).text.contains(text) }
  }

  @Test func `editing or deleting a note after continuing reaches every earlier copy`() throws {
    // The same run, in another sitting, has a note of its own at the same time.
    desk.note("unrelated")
    try desk.install(nil)
    try desk.app.openIdle(system: "raft")
    desk.run("seek 500ms")
    desk.note("secret")
    for _ in 0..<2 { try resume(desk.path) }
    try #require(try count(of: "secret") == 3)
    desk.note("private")
    #expect(try count(of: "secret") == 0 && count(of: "private") == 3)
    #expect(try desk.play.status.contains("Also changed in 2 other recordings."))
    desk.note("")
    #expect(try count(of: "private") == 0 && count(of: "unrelated") == 1)
    #expect(try desk.play.status.contains("Also deleted in 2 other recordings."))
    for entry in desk.home.files.listRecordings() {
      #expect(try desk.app.recording(at: entry.path).damage == nil)
    }
  }

  @Test func `deleting a note in the player reaches its copies too`() throws {
    desk.note("secret")
    try resume(desk.path)
    desk.app.close()
    try #require(try count(of: "secret") == 2)
    var recording = try desk.recording
    let notice = recording.save([])
    #expect(notice == "Deleted here. Also deleted in 1 other recording.")
    #expect(try count(of: "secret") == 0)
  }

  @Test func `a recording isn't a copy of itself`() throws {
    desk.note("only")
    desk.app.close()
    var recording = try desk.recording
    var notes = recording.contents.runNotes
    notes[0].text = "reworded"
    #expect(recording.save(notes) == nil)
  }

  @Test func `a new note in place of your own old one has no copies`() throws {
    desk.note("old")
    try resume(desk.path)
    for text in ["", "new", "newer"] { desk.note(text) }
    #expect(try desk.play.status.contains("Changed the note."))
  }

  @Test func `the same note in an unrelated sitting is left alone`() throws {
    desk.note("twin")
    try desk.app.openIdle(system: "raft")
    desk.run("seek 500ms")
    desk.note("twin")
    try resume(desk.path)
    try #require(try count(of: "twin") == 3)
    desk.note("")
    #expect(try count(of: "twin") == 1)
  }

  @Test func `a note without an identity is changed only where it's open`() throws {
    desk.note("twin")
    desk.app.close()
    let (path, text) = (try desk.path, try desk.file.replacing(#/ id=\w+/#, with: ""))
    try text.write(toFile: path, atomically: true, encoding: .utf8)
    try resume(path)
    desk.note("")
    #expect(try count(of: "twin") == 1 && desk.play.status.contains("stays as it is"))
  }

  @Test func `a note on the last line needs no newline`() throws {
    desk.run("note Mine.", "save-run \(desk.home.folder)/a.netsplit")
    let text = String(try TextFile(reading: desk.home.folder + "/a.netsplit").text.dropLast())
    try TextFile.create(desk.home.folder + "/b.netsplit", text)
    let recording = try desk.app.recording(at: desk.home.folder + "/b.netsplit")
    #expect(try recording.damage == nil && notes(recording) == ["Mine."])
    #expect(try RecordingText.read(text, systems: .netsplit).warnings == [])
    #expect(try RecordingText.read(text + "\n1s crash n1", systems: .netsplit).warnings.count == 1)
  }

  @Test func `an edit in an assignment's recording reaches the copies beside it`() throws {
    desk.note("secret")
    desk.app.close()
    let files = desk.home.files
    let recordings = URL(fileURLWithPath: files.recordingsPath)
    let folder = recordings.deletingLastPathComponent().path + "/week/" + recordings.lastPathComponent
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    for name in ["a", "b"] { try TextFile.create("\(folder)/\(name).netsplit", desk.file) }
    var recording = try desk.app.recording(at: folder + "/a.netsplit")
    _ = recording.save([])
    #expect(try !TextFile(reading: folder + "/b.netsplit").text.contains("secret"))
    #expect(try count(of: "secret") == 1)
  }

  @Test func `someone else's recording keeps its note, and the status says so`() throws {
    desk.note("secret")
    desk.app.close()
    let path = desk.home.folder + "/sent.netsplit"
    try FileManager.default.moveItem(atPath: desk.path, toPath: path)
    try resume(path)
    desk.note("")
    #expect(try count(of: "secret") == 0 && TextFile(reading: path).text.contains("secret"))
    #expect(try desk.play.status.contains("keeps its copy"))
  }

  @Test func `a recording can have only so many notes`() throws {
    let lines = (0...RunNote.maxCount).map { "+note \($0)ms \"x\" past=0000000000000000\n" }
    func read(_ count: Int) throws -> Int {
      try RecordingText.read(RecordingText.header + "\n" + lines.prefix(count).joined(), systems: .netsplit)
        .recording.runNotes.count
    }
    #expect(try read(RunNote.maxCount) == RunNote.maxCount)
    #expect(throws: Diagnostic.self) { try read(RunNote.maxCount + 1) }
  }

  @Test func `a note lasts as long as the run matches up to its time`() throws {
    desk.note("early")
    desk.run("seek 600ms", "crash n1", "seek 800ms")
    desk.note("late")
    desk.run("seek 900ms", "crash n2")
    #expect(try desk.play.controller.cues.map(\.caption.note) == ["early", "late"])
    desk.run("seek 550ms", "crash n3", "seek 1s")
    #expect(try desk.play.controller.cues.map(\.caption.note) == ["early"])
    desk.run("undo")
    #expect(try desk.play.controller.cues.count == 2)
  }

  @Test func `a note that announces a move shows the picture from before it`() throws {
    desk.run("seek 512345us")
    desk.note("Now we crash n1.")
    desk.run("crash n1", "seek 1s")
    desk.press("pgup")
    #expect(try desk.screen.contains("Now we crash n1.") && desk.play.world.condition(of: NodeID(0)) == .up)
  }

  @Test func `a note stays text on the screen and in every export`() throws {
    desk.note(Self.hostile)
    desk.run("seek 700ms")
    desk.press("pgup")
    #expect(desk.screen.contains(Self.hostile))
    desk.press("space space")
    #expect(try desk.markdown.contains("**Note:** " + Self.hostile.asLiteralMarkdown))
    func export(_ exporter: Exporter) throws -> String {
      String(decoding: try exporter.contents(of: .sitting(desk.recording)), as: UTF8.self)
    }
    for exporter in try [Exporter(.html), Exporter(.svg), Exporter(.mermaid)] {
      let text = try export(exporter)
      #expect(text.contains("Note") && !text.contains("<img"), "\(text.prefix(80))")
    }
    let file = try ScenarioFile.read(export(Exporter(.scenario)), systems: .netsplit)
    #expect(file.cues().map(\.caption.note) == [Self.hostile])
  }

  @Test func `one note doesn't displace a clip's story`() throws {
    desk.run("crash n1", "seek 1s")
    desk.note("Look.")
    let replayed = try desk.recording.simulate(attempt: 0)
    let script = ClipScript(replayed, during: .zero...replayed.end)
    #expect(script.captions == nil && script.lines.count { $0.note != nil } == 1 && script.lines.count > 2)
  }

  @Test func `a note remembers its view, in a scenario and in its recording`() throws {
    desk.run("view space-time")
    desk.note("Arrows.")
    let text = String(decoding: try Exporter(.scenario).contents(of: .sitting(desk.recording)), as: UTF8.self)
    try desk.open(scenario: "title \"T\"\n" + text.replacing(#/open at .*\n/#, with: ""))
    #expect(try desk.play.workspace.stage == .diagram)
    desk.press("]")
    for _ in 0..<5 where try desk.play.controller.cue == nil { desk.press("]") }
    #expect(try desk.play.workspace.stage == .spaceTime)
    desk.run("seek 100ms", "seek end")
    #expect(try desk.file.contains("+scenario caption at 500ms -> view space-time note \"Arrows.\""))
    #expect(try notes(desk.recording) == ["Arrows."])
  }

  @Test func `the player stops on a note, and writes in your own recording`() throws {
    desk.note("Here.")
    desk.run("seek 1s")
    try desk.app.watch(desk.path)
    desk.press("")
    desk.wait()
    #expect(
      try desk.player.replayed?.now == .zero + .milliseconds(500) && desk.screen.contains("Note: Here."))
    desk.note("There.")
    #expect(try !desk.file.contains("Here.") && notes(desk.recording) == ["There."])
    #expect(desk.screen.contains("Note: There.") && !desk.screen.contains("Here."))
    desk.press("space")
    desk.wait()
    #expect(try desk.player.replayed?.now == .zero + .seconds(1))
  }

  @Test func `someone else's recording gets a copy, which shows everything without the lesson`() throws {
    try desk.app.open(lesson: "plug")
    desk.run("crash n1", "seek 2s")
    desk.app.close()
    let (theirs, text) = (desk.home.folder + "/ada.netsplit", try desk.file)
    try TextFile.create(theirs, text)
    let count = desk.home.files.listRecordings().count
    try desk.app.watch(theirs)
    desk.press("end")
    desk.note("Try freezing.")
    desk.note("Try a freeze.")
    #expect(try TextFile(reading: theirs).text == text && desk.home.files.listRecordings().count == count)
    try desk.install(nil)
    let copy = try desk.app.recording(at: desk.home.folder + "/ada-notes.netsplit")
    let replayed = try copy.simulate(attempt: 0)
    #expect(try notes(copy) == ["Try a freeze."] && !copy.isOwn)
    #expect(replayed.goal != nil && replayed.premise != nil && replayed.verdict != nil)
  }

  @Test(arguments: [false, true])
  func `the player shows a note at the very end of a failed attempt`(hasLesson: Bool) throws {
    try desk.app.open(lesson: "plug")
    desk.run("crash n1", "seek 2s")
    desk.app.close()
    let theirs = desk.home.folder + "/ada.netsplit"
    try TextFile.create(theirs, desk.file)
    try desk.app.watch(theirs)
    desk.press("end")
    desk.note("Try a freeze.")
    try desk.install(hasLesson ? PlugLesson.text : nil)
    try desk.app.watch(desk.home.folder + "/ada-notes.netsplit")
    desk.press("")
    desk.wait()
    #expect(desk.screen.contains("Note: Try a freeze."))
  }

  /// Writes two notes, and then leaves the main line at the first.
  private func branchBetweenNotes() {
    desk.note("First.")
    desk.run("seek 800ms")
    desk.note("Second.")
    desk.run("seek 500ms", "crash n3", "seek 600ms")
  }

  @Test func `the help lists the keys for notes once they work`() throws {
    func listedKeys() throws -> [Key] {
      let entries = PaletteContents(play: try desk.play).entries.filter { $0.isSuggested }
      let keys: [Key] = entries.compactMap { Key($0.key) }
      return Key.list("N Z pgdn pgup").filter { keys.contains($0) }
    }
    #expect(try listedKeys() == Key.list("N"))
    branchBetweenNotes()
    #expect(try listedKeys() == Key.list("N Z pgdn pgup"))
  }

  @Test func `a clicker goes on from a what-if to the main line's next note`() throws {
    branchBetweenNotes()
    desk.press("pgdn")
    desk.wait()
    #expect(desk.screen.contains("Second.") && desk.screen.contains("Note 2 of 2"))
  }

  @Test func `resuming a what-if says where the other notes are`() throws {
    branchBetweenNotes()
    let path = try desk.path
    try desk.install(nil)
    try desk.app.resume(path)
    desk.press("")
    #expect(try desk.play.status.contains("1 note is in the take that you left."))
    desk.press("Z")
    #expect(try desk.play.controller.cues.count == 2)
  }

  @Test func `a note in a lesson is replayed, even before any move`() throws {
    try desk.app.open(lesson: "plug")
    desk.note("Why n2?")
    #expect(try notes(desk.recording) == ["Why n2?"] && desk.play.lesson?.taskState == .open)
    desk.run("freeze n2", "seek 2s")
    #expect(try desk.recording.attempts.map(\.summary.result) == [.won])
  }

  @Test func `plain mode writes, shows and deletes a note`() throws {
    let learner = PlainLearner(desk.app)
    learner.type("note A **bold** claim")
    learner.type("seek 0s")
    #expect(learner.type("seek 500ms").contains { $0.contains("Note: A **bold** claim") })
    learner.type("note \"\"")
    #expect(try !desk.file.contains("bold"))
  }

  @Test func `search opens a recording at a note or a written value, and idle sittings fold`() throws {
    desk.run("op west write cart zebra", "seek 800ms")
    desk.note("Quokka time.")
    for _ in 0..<3 {
      try desk.app.openIdle(system: "paxos")
      desk.run("seek 100ms")
    }
    for (word, time) in [("quokka", 800), ("zebra", 500)] {
      try desk.install(nil)
      desk.app.showRecordings()
      desk.press("/")
      desk.type(word)
      #expect(try desk.player.replayed?.now == .zero + .milliseconds(time))
    }
    try desk.install(nil)
    desk.app.showRecordings()
    #expect(desk.app.menu.recordings?.entries.map(\.isFold) == [true, false])
    desk.press("enter")
    #expect(desk.app.menu.recordings?.entries.map(\.isIdle) == [true, true, true, false])
  }

  @Test func `a time in the story, typed, shows what it dates`() throws {
    desk.run("seek 1s")
    let line = try #require(
      try desk.recording.simulate(attempt: 0).narration.first { $0.text.contains("leader") })
    for text in [storyTimeText(line.time), eventTimeText(line.time) + " s"] {
      desk.run("seek " + text.replacing(" ", with: ""))
      #expect(try (line.time...line.time + .milliseconds(10)).contains(desk.play.session.now))
    }
    #expect(storyTimeText(.zero + .milliseconds(170)) == "0.17 s")
  }
}
