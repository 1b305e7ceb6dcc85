import Export
import Sampling
import TUI
import Testing

@testable import App

/// Exports from inside the program.
@Suite(.long) struct ExportKeyTests {
  @Test func `the dialog exports the run at the screen's size, and never over an earlier file`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    app.resize(to: Size(90, 25))
    app.type("seek 20ms")
    for _ in 1...2 { app.press("X left left left left enter") }
    #expect(try studio.fileNames == ["raft-2.cast", "raft.cast"])
    #expect(try studio.read("raft.cast").contains(#""width":90"#))
    try studio.write("precious", to: "my.html")
    app.type("export my.html")
    #expect(try studio.read("my.html") == "precious")
  }

  private func brokenRaft(in studio: Studio) throws -> App {
    var app = studio.makeApp()
    try app.open(system: "raft")
    for line in ["seek 400ms", "crash n2", "seek 700ms", "restart n2", "seek 1s"] { app.type(line) }
    return app
  }

  @Test func `a marked range keeps its title, and has only its own part of the story`() throws {
    let studio = try Studio()
    var app = try brokenRaft(in: studio)
    app.type("export from 600ms until 800ms clip.md")
    app.type("export from 600ms cast")
    for text in try ["clip.md", "raft.cast"].map(studio.read) {
      #expect(text.contains("Raft") && text.contains("restarted n2"))
    }
    #expect(try !studio.read("clip.md").contains("crashed n2"))
    // The dialog's range starts at the first move.
    app.press("X up right up up left left left enter")
    let text = try studio.read("raft.md")
    #expect(text.contains("crashed n2") && !text.contains("term 1"), "\(text)")
  }

  @Test func `a bad choice keeps the dialog open, with what was typed`() throws {
    let studio = try Studio()
    var app = try brokenRaft(in: studio)
    try studio.write("precious", to: "q.html")
    app.press("X down ctrl-u q enter")
    #expect(app.screens.hasDialog && app.frame(Size(80, 24)).rows.joined().contains("already exists"))
    app.press("up right enter")
    #expect(app.screens.hasDialog && app.frame(Size(80, 24)).rows.joined().contains("apt install"))
    app.press("left left left enter")
    #expect(try studio.fileNames == ["q.html", "q.mmd"] && studio.read("q.html") == "precious")
  }

  @Test func `a file never gets a format that its extension doesn't name`() throws {
    let studio = try Studio()
    var app = try brokenRaft(in: studio)
    for line in ["export still clip.cast", "export svg clip.html"] {
      app.type(line)
      app.press("esc")
    }
    app.press("X down ctrl-u a . p n g enter")
    #expect(try app.screens.hasDialog && studio.fileNames == [])
  }

  @Test func `the dialog takes clicks, and draws at any size`() throws {
    let studio = try Studio()
    var app = try brokenRaft(in: studio)
    app.press("X")
    for word in ["One moment", "svg"] {
      let rows = app.frame(Size(80, 24)).rows
      let y = try #require(rows.firstIndex { $0.contains(word) })
      let x = try #require(rows[y].firstRange(of: word)).lowerBound
      _ = app.update(.mouse(Mouse(.press, Point(rows[y].distance(from: rows[y].startIndex, to: x), y))))
    }
    for size in [Size(0, 0), Size(7, 3), Size(30, 9), Size(200, 60)] { _ = app.frame(size) }
    app.press("enter")
    #expect(try !studio.read("raft.svg").contains("@keyframes"))
  }

  @Test func `a comparison exports both runs`() throws {
    let studio = try Studio()
    var app = try brokenRaft(in: studio)
    for line in ["save-run my.netsplit"] { app.type(line) }
    try app.watch(studio.folder + "/my.netsplit")
    while app.hasPendingWork { app.doPendingWork() }
    app.press("R enter enter")
    while app.hasPendingWork { app.doPendingWork() }
    app.press("X left left enter")
    #expect(try studio.read("my.md").ranges(of: "sequenceDiagram").count == 2)
    app.press("X left enter")
    let diagram = try studio.read("my.mmd")
    #expect(diagram.ranges(of: "crashed n2").count == 2 && diagram.ranges(of: " as n2").count == 1)
    let cast = try studio.export("my.netsplit --compare prevote=on --until 100ms --to cast -o -").output
    #expect(cast.contains("recorded") && cast.contains("changed"))
  }

  @Test func `plain mode lists the formats and says where the file is`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(lesson: "raft-leader-election")
    var lesson = PlainRun(app, width: 200)
    _ = lesson.start()
    #expect(lesson.respond(to: "export").joined().contains("asciinema"))
    #expect(lesson.respond(to: "export still").joined().contains(studio.folder))
    #expect(try studio.fileNames == ["raft-leader-election.svg"])
  }

  @Test(arguments: ["export", "share"], [Key.character(":"), .character("?")])
  func `searching finds it`(_ word: String, opener: Key) throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    for key in [opener] + word.unicodeScalars.map(Key.character) { _ = app.update(key) }
    #expect(app.frame(Size(100, 30)).rows.contains { $0.contains("Export this run") })
  }
}
