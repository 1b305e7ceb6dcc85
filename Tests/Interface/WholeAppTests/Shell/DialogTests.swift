import Engine
import Panels
import Stage
import TUI
import TestSupport
import Testing

@testable import App

/// Lists the nodes that are down, and restarts them all on Enter.
struct DownDialog: Dialog {
  let nodes: [NodeID]

  func footer(in context: some DialogContext) -> [KeyHint] { [("enter", "restart"), ("esc", "close")] }

  func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    guard key == .enter else { return key == .escape ? [.close] : [] }
    return [.close] + nodes.map { .run(SubmitCommand(.fault(.restart($0)))) }
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    let box: Rect = area.centered(Size(30, 3))
    let inside: Rect = theme.dialogFrame("Down").draw(on: &canvas, in: box, glyphs: theme.glyphs)
    canvas.write(context.shownRun?.roster.list(nodes) ?? "", at: inside.origin)
  }

  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm {
    .text(["Down: \(play.roster.list(nodes))."])
  }
}

/// A dialog needs no help from the screen that it's on. `DownDialog` is the tour's example.
@Suite struct DialogTests {
  private let desk: Desk

  init() throws {
    desk = try Desk()
    try desk.app.openIdle(system: "heartbeat-failover")
    desk.run("seek 1s", "crash n1 n2", "seek 2s")
  }

  private func present(_ dialog: any Dialog) { desk.app.updateScreen { $0.dialogs.present(dialog) } }

  private func open(screen: String) throws {
    if screen == "player" { try desk.app.watch(desk.path) }
    if screen == "menu" { desk.app.showMenu(status: nil) }
    desk.press("")
  }

  @Test func `the tour's example is this one`() throws {
    let tour = try String(
      contentsOf: projectRoot.appending(path: "Sources/Interface/README.md"), encoding: .utf8)
    let example = try #require(tour.components(separatedBy: "```").first { $0.contains("struct DownDialog") })
    #expect(try String(contentsOfFile: #filePath, encoding: .utf8).contains(example.dropFirst("swift".count)))
  }

  @Test func `a new dialog is drawn, takes keys and makes moves`() throws {
    present(DownDialog(nodes: [NodeID(0), NodeID(1)]))
    #expect(desk.screen.contains("n1 and n2") && desk.screen.contains("restart"))
    desk.press("enter")
    #expect(try desk.play.dialog == nil && desk.play.world.condition(of: NodeID(1)) == .up)
  }

  @Test func `plain mode reads it out`() throws {
    present(DownDialog(nodes: [NodeID(0)]))
    #expect(PlainRun(desk.app).opening.contains("Down: n1."))
  }

  @Test(arguments: ["run", "player", "menu"])
  func `every screen has the same wheel, and the same palette over a dialog`(screen: String) throws {
    try open(screen: screen)
    present(Picker(title: "Pick", rows: ["a", "b"].map { Picker.Row(title: $0) }))
    _ = desk.app.update(.mouse(Mouse(.wheelDown, Point(0, 5))))
    desk.press("?")
    #expect(desk.app.screen.dialogs.top is Prompt)
    desk.press("esc")
    #expect((desk.app.screen.dialogs.top as? Picker)?.selectedIndex == 1)
    desk.press("esc")
    #expect(!desk.app.screens.hasDialog)
  }

  @Test func `pasting into the palette keeps the dialog under it`() throws {
    present(DownDialog(nodes: [NodeID(0)]))
    desk.press(": s")
    _ = desk.app.update(.paste("eek"))
    desk.press("esc")
    #expect(try desk.play.dialog is DownDialog)
  }

  @Test func `a dialog that comes up by itself waits for the palette`() throws {
    try open(screen: "player")
    desk.press(":")
    desk.app.updateScreen { $0.dialogs.enqueue(Picker(title: "Pick", rows: [Picker.Row(title: "a")])) }
    #expect(desk.app.screen.dialogs.top is Prompt)
    desk.press("esc")
    #expect(desk.app.screen.dialogs.top is Picker)
  }

  @Test func `a stopped job keeps what it had, in every copy`() {
    var counter = Ongoing(0) { count, _ in
      count += 1
      return true
    }
    while counter.value == 0 { counter.poll(waiting: .milliseconds(1)) }
    var copy = counter
    counter.stop { $0 = -$0 }
    copy.poll(waiting: .zero)
    #expect(counter.value < 0 && copy.value > 0 && !counter.isRunning && !copy.isRunning)
  }
}

extension PlainRun {
  fileprivate var opening: [String] {
    var run = self
    return run.start()
  }
}
