import Engine
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How values, times and status messages are worded on the screen.
@Suite struct ScreenWordingTests {
  static let systems = Catalog.netsplit.names

  @Test func `a note stores nodes and durations as values until it is formatted`() {
    let note: Note = "suspects \(NodeID(1)), silent for \(Duration.microseconds(2_063_784)) and \("x 5s")"
    let event = TraceEvent(
      index: 0, time: .zero, kind: .note, node: NodeID(0), peer: nil, message: nil, lamport: 0)
    let line = TraceEntry(event, .note(note), roster: Roster(nodes: ["a", "b"]))
    #expect(line.text == "suspects b, silent for 2063784us and x 5s")
    #expect(line.roundedText == "suspects b, silent for 2.063 s and x 5s")
  }

  /// Plays a system's example requests twice, then skews a clock and runs for three more seconds.
  private func play(_ system: String) throws -> PlayScreen {
    var play = try PlayScreen.free(system, seed: 2, Size(140, 40))
    let description = play.world.schema.description
    let defaultSender = description.clients.first?.name ?? description.nodes.first ?? ""
    for (index, example) in (description.examples + description.examples).enumerated() {
      let name =
        description.clients.isEmpty
        ? defaultSender : description.clients[index % description.clients.count].name
      _ = play.run(line: "op \(name) \(example)")
      _ = play.run(line: "seek +\(index % 2 == 0 ? 20 : 1_500)ms")
    }
    _ = play.run(line: "clock \(description.nodes[0]) +4803us")
    _ = play.run(line: "seek +3s")
    return play
  }

  @Test(.long, arguments: Sample.of(systems, every: 3))
  func `the inspector never shows Swift's debug descriptions`(_ system: String) throws {
    let play = try play(system)
    for id in play.roster.ids {
      let pane = InspectorPane(play.context.scene, selection: .node(id), theme: Theme())
      var detailedPane = pane
      detailedPane.details = InspectorDetails(play.world, Scene(play.world), .node(id))
      for line in detailedPane.lines {
        #expect(!line.contains(/[A-Za-z]\(.*:|Optional|Instant|nil|\[\[/), "\(system): \(line)")
        #expect(!line.contains(/\d(us|ms)\b/), "\(system): \(line)")
      }
    }
  }

  @Test(.long, arguments: Sample.of(systems, examples: Sample.systems))
  func `no panel shows a duration in command syntax`(_ system: String) throws {
    var play = try play(system)
    // A regex literal inside the loop would be recompiled for each row.
    let typedTime = /\d(us|ms)\b/
    for size in [Size(140, 40), Size(200, 60)] {
      play.size = size
      for id in play.roster.ids {
        play.selection = .node(id)
        for row in play.renderScreen().rows where !row.contains(":") || row.contains("▲") == false {
          // Commands are shown as they were typed.
          if [":clock", ":op", "Command: clock", "lease", "Lease"].contains(where: row.contains) { continue }
          #expect(!row.contains(typedTime), "\(system) \(size): \(row)")
        }
      }
    }
  }

  @Test func `a replica's versions of a key get separate rows`() throws {
    var play = try PlayScreen.free("version-vectors")
    for line in ["op ann write plan cake", "op ben write plan scones", "seek +1s"] {
      _ = play.run(line: line)
    }
    let disk = play.world.disk(of: NodeID(0))
    #expect(disk.map(\.name) == ["plan", "count", "taken", "newest"])
    #expect(
      disk[0].value
        == .table([
          [.text("value"), .text("cake"), .text("[1 0 0]")],
          [.text("sibling"), .text("scones"), .text("[0 1 0]")], [.text("seen"), .text("[1 1 0]")],
        ]))
  }

  @Test func `timers with the same name show which node each is for`() throws {
    var play = try PlayScreen.free("failure-detector", Size(140, 40))
    _ = play.run(line: "seek +1s")
    #expect(play.world.node(NodeID(0)).timers.map(\.detail).sorted() == ["n1", "n2", "n3"])
    _ = play.run(line: "focus inspector")
    #expect(play.renderScreen().rows.contains { $0.contains("suspect n2") })
  }

  @Test func `multi-value reads aren't reported as linearizable`() throws {
    var play = try PlayScreen.free("version-vectors")
    let lines = [
      "op ann write plan cake", "op ben write plan scones", "seek +1s", "op ann read plan", "seek +1s",
    ]
    for line in lines { _ = play.run(line: line) }
    var checks = HistoryChecks()
    checks.update(from: play.session)
    #expect(checks.verdict == "no order guarantee")
  }

  // MARK: Status line

  private static let hintLength = " Enter jumps there.".count

  private func lines(_ text: String, _ width: Int, _ rows: Int) -> [String] {
    let status = StatusLine(
      text: StatusText(String(text.dropLast(Self.hintLength))), hint: StatusHint.jumpToCause)
    return StatusBar(status, theme: Theme()).lines(width: width, rows: rows)
  }

  @Test func `a long status drops its hint first, and is never truncated inside a value`() {
    let text =
      "n3 last changed at 0.341 s: log (got greeting=hi there), vector [1 20 300]. Enter jumps there."
    #expect(lines(text, 200, 1) == [text])
    #expect(lines(text, 80, 1) == [String(text.dropLast(Self.hintLength))])
    #expect(lines(text, 60, 1) == ["n3 last changed at 0.341 s: log (got greeting=hi there) …"])
    #expect(lines(text, 50, 1) == ["n3 last changed at 0.341 s: log …"])
    #expect(lines(text, 60, 2).joined(separator: " ") == text)
    for width in 0..<100 {
      for rows in 0..<3 {
        let lines = lines(text, width, rows)
        #expect(lines.count <= rows && lines.allSatisfy { $0.columns <= width })
      }
    }
  }

  @Test func `a long status takes a second row`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    play.show(.message("\(String(repeating: "word ", count: 20))end"))
    let rows = play.renderScreen().rows
    let y = try #require(play.layout[.status]).y
    #expect(rows[y].hasPrefix(" word") && rows[y + 1].contains("end"), "\(rows)")
  }

  // MARK: The current moment

  @Test func `a step reports the event, the node's note, its state changes and the messages it sent`() throws
  {
    var play = try PlayScreen.free("heartbeat-failover", seed: 3)
    _ = play.run(line: "crash n1")
    for _ in 0..<60 where !play.status.contains("takes over") { _ = play.update(.character(".")) }
    let status = play.status
    #expect(status.contains("timer promote fires. n"), "\(status)")
    #expect(status.contains("gets no heartbeats and promotes itself; takes over as primary in epoch 2."))
    #expect(status.contains("Now role primary, epoch 2, primary n"), "\(status)")
    #expect(status.contains(" sends whole log, heartbeat to n1, n"), "\(status)")
    _ = play.update(.character("."))
    _ = play.update(.character(","))
    #expect(play.status == status, "stepping forward or back to a moment gives the same status")
  }

  @Test func `a seek reports only the time`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    _ = play.run(line: "seek 1050ms")
    #expect(play.status == "At 00:01.050.")
  }

  @Test func `the title bar mentions the speed and a node's view only when they matter`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(120, 35))
    func title() -> String { play.renderScreen().rows[0] }
    _ = play.run(line: "speed 1/4")
    #expect(!title().contains("speed") && !title().contains("view"), "\(title())")
    _ = play.run(line: "node-view n3")
    _ = play.update(.character(" "))
    #expect(title().contains("1/4× speed") && title().contains("n3's view"), "\(title())")
  }

  // MARK: Keys

  @Test func `the footer shows what a key currently does`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(140, 40))
    func label(_ key: String) -> String? { play.footer.first { $0.key == key }?.label }
    #expect(label("space")?.hasPrefix("run") == true)
    _ = play.update(.character(" "))
    #expect(label("space") == "pause")
  }

  @Test func `clicking the footer's ellipsis opens the key list`() {
    let bar = FooterBar(
      items: (0..<40).map { ("k\($0)", "does something") } + [("?", "help"), ("q", "leave")], pinnedCount: 2,
      theme: Theme())
    let rect = Rect(x: 0, y: 22, width: 80, height: 2)
    var canvas = Canvas(Size(80, 24))
    bar.draw(on: &canvas, in: rect)
    let keys: [Key?] = canvas.buttons.map(\.key)
    #expect(keys.contains(Key("?")))
    #expect(!keys.contains(Key("…")))
  }
}
