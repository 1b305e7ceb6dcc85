import Export
import Sampling
import TestSupport
import Testing

/// Runs `netsplit export` as a user would.
@Suite(.long) struct ExportCommandTests {
  @Test func `the file is named after the recording, and only --force replaces it`() throws {
    let studio = try Studio()
    try studio.record(as: "my.netsplit")
    let arguments = "my.netsplit --to svg --at 500ms"
    #expect(try studio.export(arguments).status == .exited(0))
    let image = try studio.read("my.svg")
    #expect(try studio.export("\(arguments) -o -").output == image)
    try studio.write("precious", to: "my.svg")
    #expect(try studio.export(arguments).status == .exited(66) && studio.read("my.svg") == "precious")
    #expect(try studio.export("\(arguments) --force").errors == "" && studio.read("my.svg") == image)
    #expect(try studio.fileNames == ["my.netsplit", "my.svg"])
  }

  @Test func `the extension implies the format, and the options reach the film`() throws {
    let studio = try Studio()
    try studio.record(as: "my.netsplit", then: ["seek 600ms", "bookmark early", "seek end"])
    _ = try studio.export("my.netsplit --run early --speed 1 --size 60x20 --glyphs ascii -o a.cast")
    let cast = try studio.read("a.cast")
    #expect(cast.contains(#""width":60"#) && cast.allSatisfy(\.isASCII))
    #expect(cast.contains(#""m","Someone crashed n2.""#) && !cast.contains("restarted n2"))
  }

  @Test func `a challenge, which has no scripted run, exports its solution`() throws {
    let run = try Studio().export("lose-a-write --to cast --speed 60 -o -")
    #expect(run.status == .exited(0) && run.errors.isEmpty && run.output.contains("We froze n1"))
  }

  @Test(arguments: [
    ("my.netsplit", 64), ("my.netsplit --to webm", 64), ("my.netsplit --to cast -o a.svg", 64),
    ("my.netsplit --to cast --at 1s", 64),
    ("my.netsplit --to svg --at 1s --from 0s", 64), ("my.netsplit --to svg --at 2s", 64),
    ("my.netsplit --to svg --from 800ms --until 200ms", 64), ("my.netsplit --to svg --until soon", 64),
    ("my.netsplit --to svg --size 9x9", 64), ("my.netsplit --to svg --view nothing", 64),
    ("my.netsplit --to svg --run other", 64), ("my.netsplit --to svg --experiment 1", 64),
    ("raft --to svg --experiment 0", 64), ("rafd --to svg", 64), ("broken.netsplit --to html", 65),
    ("missing.netsplit --to html", 66), ("my.netsplit -o missing/a.html", 66),
    ("my.netsplit --to svg --attempt 2", 64), ("raft --to svg --attempt 1", 64),
    ("my.netsplit --to svg --compare speed=9", 64), ("my.netsplit --to markdown --size 80x24", 64),
    ("my.netsplit --to mermaid --unedited", 64), ("my.netsplit --to png --from 0s", 64),
    ("--course site --project-url javascript:x", 64),
  ])
  func `bad input gets an error and leaves no file`(_ arguments: String, status: Int32) throws {
    let studio = try Studio()
    try studio.record(as: "my.netsplit")
    try studio.write("not a recording\n", to: "broken.netsplit")
    let run = try studio.export(arguments)
    #expect(run.status == .exited(status) && !run.errors.isEmpty && run.output.isEmpty)
    #expect(try studio.fileNames == ["broken.netsplit", "my.netsplit"])
  }

  @Test(arguments: ["", "--force"]) func `a write that fails halfway leaves no file`(_ flag: String) throws {
    let studio = try Studio()
    let run = try studio.shell("ulimit -f 1 && \"$netsplit\" export raft --at 1s --to html \(flag)")
    #expect(run.status == .exited(66))
    #expect(try studio.fileNames == [])
  }

  @Test(
    arguments: ExportFormat.allCases.filter { !$0.needsFFmpeg })
  func `hostile notes and names are harmless, and every export gives the same bytes`(_ format: ExportFormat)
    throws
  {
    let studio = try Studio()
    let markup = "</script><img/src=x>"
    try studio.record(as: "my.netsplit")
    let note = "note \"\(markup) ]]> \\\\u001b[2J\"\n"
    try studio.write(studio.read("my.netsplit") + note, to: "my.netsplit")
    _ = try studio.shell("cp my.netsplit \"$(printf 'a\\033[2J.netsplit')\"")
    let arguments = "a*.netsplit --to \(format) --from 900ms"
    let first = try studio.export("\(arguments) -o -")
    #expect(first.status == .exited(0) && !first.output.contains("\u{1B}"))
    // A cast is JSON for a terminal, where markup means nothing.
    #expect(format == .cast || !first.output.contains(markup))
    let second = try studio.export(arguments)
    #expect(!second.output.contains("\u{1B}"))
    #expect(try studio.read("a\u{1B}[2J.\(format.fileExtension)") == first.output)
  }
}
