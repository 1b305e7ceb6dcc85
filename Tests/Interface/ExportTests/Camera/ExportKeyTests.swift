import App
import TUI
import Testing

/// Exports from inside the program.
@Suite struct ExportKeyTests {
  @Test func `the picker exports the run at the screen's size, and never over an earlier file`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    app.resize(to: Size(90, 25))
    app.type("seek 20ms")
    for key in "X3X3".unicodeScalars { _ = app.update(.character(key)) }
    #expect(try studio.fileNames == ["raft-2.cast", "raft.cast"])
    #expect(try studio.read("raft.cast").contains(#""width":90"#))
    try studio.write("precious", to: "my.html")
    app.type("export my.html")
    #expect(try studio.read("my.html") == "precious")
  }

  @Test func `plain mode lists the formats and says where the file is`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(lesson: "raft-leader-election")
    var lesson = PlainRun(app, width: 200)
    _ = lesson.start()
    #expect(lesson.respond(to: "export").joined().contains("asciinema"))
    #expect(lesson.respond(to: "4").joined().contains(studio.folder))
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
