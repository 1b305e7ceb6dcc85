import Engine
import Export
import Sampling
import Sessions
import Systems
import Testing

@testable import App

/// The exports that tell the story in writing.
@Suite struct WriteupTests {
  private func text(_ format: ExportFormat, of footage: Footage) throws -> String {
    String(decoding: try Exporter(format).contents(of: .footage(footage, .whole)), as: UTF8.self)
  }

  /// The systems whose first experiment is about load or speed, so that no one message explains it.
  private static let withoutMessages = ["social-graph", "scatter-gather", "shared-pool", "mapreduce"]

  @Test(
    .long,
    arguments: Sample.of(
      Catalog.netsplit.names, examples: ["heartbeat-failover", "two-phase-commit", "mapreduce"]))
  func `the diagram is valid, and has the story's lines in order`(_ system: String) throws {
    let footage = try Footage(playground: Catalog.netsplit.entry(named: system), experiment: 1)
    let source = try text(.mermaid, of: footage)
    let diagram = try ParsedMermaid(source)
    let markdown = try text(.markdown, of: footage)
    let command = "netsplit export \(system) --experiment 1 --to markdown -o -"
    let hasMessages = !Self.withoutMessages.contains(system)
    #expect(markdown.contains("```mermaid\n\(source)```") == hasMessages, "\(command)")
    var run = ReplayedRun(showing: footage)
    run.seek(to: run.end)
    let lines = try #require(run.play.controller.visibleRun.storyLines).suffix(50)
    let notes = diagram.rows.filter { $0.arrow == nil }.map { $0.label.filter { !$0.isWhitespace } }
    #expect(!lines.isEmpty && diagram.arrows.isEmpty != hasMessages, "\(command)")
    for line in lines {
      let words = line.text.filter { !$0.isWhitespace && $0 != "`" }
      #expect(notes.contains { $0.hasSuffix(words) }, "\(command): \(line.text)")
    }
  }

  @Test func `a value isn't taken for Markdown`() throws {
    var session = Session(
      Scenario(playground: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1))
    try session.submit(session.commandText.parse("op west write cart \"*a* _b_ c_d\""))
    session.advance(by: .milliseconds(100))
    let markdown = try text(.markdown, of: Footage(PlayScreen(session), attribution: nil))
    #expect(markdown.contains(#"\*a\* \_b\_ c_d"#))
  }

  @Test func `a broken guarantee comes with its explanation, and a lost message is drawn as lost`() throws {
    let footage = try Footage(playground: Catalog.netsplit.entry(named: "heartbeat-failover"), experiment: 1)
    #expect(try text(.markdown, of: footage).contains("| What if | guarantee |"))
    #expect(try ParsedMermaid(text(.mermaid, of: footage)).arrows.contains { $0.arrow == "-x" })
  }

  @Test(.long) func `an outage comes with its impact, and a table of what-ifs`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    for line in ["seek 1s", "crash n1", "crash n2", "crash n3", "seek 1500ms", "export a.md"] {
      app.type(line)
    }
    let text = try studio.read("a.md")
    #expect(text.contains(/\*\*Impact:\*\* .+\n\n- \*\*1\.00 s\*\* You crashed/), "\(text)")
    let widths = text.split(separator: "\n").filter { $0.hasPrefix("|") }.map { $0.count { $0 == "|" } }
    #expect(widths.count >= 4 && Set(widths).count == 1, "\(text)")
  }

  @Test(.long) func `a value can't become markup`() throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "heartbeat-failover")
    let value = "<b>;[x](y)```#end"
    for line in ["op west write cart \"\(value)\"", "seek 1s", "export a.md", "export a.mmd"] {
      app.type(line)
    }
    let prose = try studio.read("a.md").split(separator: "```mermaid")[0]
    #expect(prose.contains("\\<b>") && prose.contains("\\[x]") && !prose.contains("```"))
    #expect(try ParsedMermaid(studio.read("a.mmd")).rows.contains { $0.label.contains("<b>;[x](y)") })
  }
}
