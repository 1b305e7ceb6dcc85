import Engine
import Lessons
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// What the action bar offers, and how the selection and the tabs behave.
@Suite struct ActionBarTests {
  private func press(_ keys: String, _ play: inout PlayScreen) {
    for key in Key.list(keys) { _ = play.update(key) }
  }

  /// Leaves out any key that the answer to the last one mentions.
  private func keysAroundPicture(in play: PlayScreen) -> [Key] {
    let layout = play.layout
    let skipped = [layout[.diagram], layout[.status]].compactMap { $0 }
    return play.renderScreen().buttons.filter { button in
      !skipped.contains { $0.contains(button.rect.origin) }
    }.map(\.key)
  }

  @Test(arguments: [("drop", "m"), ("partition", "p"), ("link", "x"), ("clock", "k")])
  func `searching the help for a fault opens what its key would`(_ word: String, _ key: String) throws {
    var pressed = try PlayScreen.free("raft")
    _ = pressed.run(line: "seek 1s")
    var searched = pressed
    press(key, &pressed)
    for scalar in "?\(word)\r".unicodeScalars { _ = searched.update(Key(typed: scalar)) }
    #expect(!(searched.dialog is Prompt))
    #expect(searched.selection == pressed.selection && searched.status == pressed.status)
  }

  @Test func `a wipe mentions Caps Lock, and a crash doesn't`() throws {
    var play = try PlayScreen.free("raft")
    press("1 C", &play)
    #expect(play.status.contains("If you meant c, check Caps Lock."))
    press("2 c", &play)
    #expect(!play.status.contains("Caps Lock"))
  }

  @Test func `the picture follows the checklist's cursor, and Enter needs a check`() throws {
    var play = try PlayScreen.free("raft")
    press("2 p space enter right", &play)
    #expect(play.context.stageOptions.selection == .node(NodeID(2)) && play.session.movesSoFar.isEmpty)
    press("space tab space space enter", &play)
    #expect(play.world.partitionSides.first == [NodeID(2)] && play.selection == .node(NodeID(1)))
  }

  @Test(arguments: [
    ("raft", "x a", "b a"), ("raft", "x a", "a b"), ("consistent-hashing", "l", "b"),
  ])
  func `a choice keeps its letter once another has been made`(_ name: String, menu: String, choice: String)
    throws
  {
    var play = try PlayScreen.free(name, Size(160, 40))
    func buttons() throws -> [ActionBar.Button] {
      press(menu, &play)
      return try #require(play.dialog?.actionBar(in: play, theme: Theme())).groups[0].buttons
    }
    let before = try buttons()
    press(choice, &play)
    play.advance(by: .milliseconds(200))
    let after = try buttons()
    let kept = after.filter { before.map(\.label).contains($0.label) }
    #expect(after != before && !kept.isEmpty && kept.allSatisfy(before.contains))
  }

  @Test func `free play offers the selected client's requests`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    for name in ["east", "west"] {
      _ = play.run(line: "select \(name)")
      let sender = try #require(play.roster.id(named: name))
      let requests = play.offeredMoves.filter { $0.command.kind == .request }
      #expect(!requests.isEmpty && requests.allSatisfy { $0.subject == .request(from: sender) })
    }
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `free play's few keys always include the basic faults, the repairs and the experiments`(_ name: String)
    throws
  {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    let selected = try #require(play.selection?.node)
    #expect(!["users", "clients", "viewers"].contains(play.roster.name(selected)))
    let steps = [
      ("", "c p f E"), ("f", "c p f E"), ("p space enter", "c p f h E"), ("T space", "c p f h E"), ("m", "E"),
    ]
    for (keys, expected) in steps {
      press(keys, &play)
      for size in [Size(160, 30), Size(80, 24)] {
        play.size = size
        let shown = keysAroundPicture(in: play)
        #expect(
          Set(shown).count <= 18 && shown.contains(.character("?")), play.report("\(name), up to \(keys)"))
      }
      let bar = try #require(play.layout[.actions])
      let drawn = play.renderScreen().buttons.filter { $0.rect.y >= bar.y }.map(\.key)
      #expect(
        bar.height == 2 && Key.list(expected).allSatisfy(drawn.contains),
        "netsplit play \(name), up to \(keys)")
    }
  }

  @Test func `only the keys that a status advises can be clicked, wherever it wraps`() {
    let status: StatusText =
      "Press z is what n1 said about z. \(press: .play) to run, or \(key: .undo) to undo."
    for width in [24, 40, 80] {
      var canvas = Canvas(Size(width, 4))
      StatusBar(text: status, theme: Theme()).draw(on: &canvas, in: Rect(canvas.size))
      #expect(canvas.buttons.map(\.key) == Key.list("space z"))
    }
  }

  @Test func `a sender isn't named if none of its requests fit`() {
    let experiments = ActionBar.Button(keys: "E", "Experiments", isPinned: true)
    let groups = [
      ActionBar.Group("n1", [ActionBar.Button(keys: "c", "Crash")]),
      ActionBar.Group("ana", [ActionBar.Button(keys: "r", "Read the greeting")]),
      ActionBar.Group(
        "ben", [ActionBar.Button(keys: "w", "Write a very long greeting instead"), experiments]),
    ]
    var canvas = Canvas(Size(56, 2))
    ActionBar(groups, theme: Theme()).draw(on: &canvas, in: Rect(canvas.size))
    #expect(canvas.rows[1].contains("Experiments") && !canvas.rows[1].contains("ben"))
  }

  @Test func `a frozen node can be thawed while a message is selected`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    press("2 f", &play)
    _ = play.run(line: "op west read cart")
    press("m", &play)
    try #require(play.selection?.node == nil)
    press("f", &play)
    #expect(play.world.condition(of: NodeID(1)) == .up)
  }

  @Test func `two digits select a node in a large cluster`() throws {
    var play = try PlayScreen.free("scatter-gather")
    press("1 7", &play)
    #expect(play.selection?.node == play.roster.id(named: "n17"))
    for (keys, name) in [("1 0", "n10"), ("1", "n1"), ("1 2", "n12"), ("1", "n1"), ("2", "n2")] {
      play.endKeySequence()
      press(keys, &play)
      #expect(play.selection?.node == play.roster.id(named: name))
    }
  }

  @Test(arguments: ["", "1 L", "4 L"])
  func `a partition's keys don't depend on an earlier selection`(_ keys: String) throws {
    var play = try PlayScreen.free("heartbeat-failover")
    press("\(keys) p 1 4 enter", &play)
    #expect(play.world.partitionSides.contains([NodeID(0), NodeID(3)]))
  }

  @Test func `two requests can be sent at one instant, until Space ends the stepping`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    press("w . n r", &play)
    #expect(play.world.operationCount == 2 && !play.isAnimating)
    press("space space r", &play)
    #expect(play.isAnimating)
  }

  @Test func `a client can be parted from its nearest node`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    press("p 1 4 4 enter", &play)
    #expect(play.world.partitionSides.first == [NodeID(0)])
    press("p 3 enter", &play)
    #expect(play.world.partitionSides.first?.contains(NodeID(3)) == false)
  }

  @Test(arguments: ["version-vectors", "replicated-kv", "raft"])
  func `clients follow their server, as they do in the typed command`(_ name: String) throws {
    var picked = try PlayScreen.free(name)
    var typed = picked
    let server = try #require(picked.roster.clients.first).nearestNode
    let index = try #require(picked.roster.names.firstIndex(of: server))
    press("p \(index + 1) enter", &picked)
    _ = typed.run(line: "partition \(server) | rest")
    #expect(picked.world.partitionSides == typed.world.partitionSides)
    #expect(picked.world.partitionSides.first?.contains { picked.roster.client($0) != nil } == true)
  }

  @Test(arguments: ["crash n2", "freeze n2", "cut n1>n2", "crash west"])
  func `a node's view doesn't reveal a fault`(_ fault: String) throws {
    func groups(after lines: [String]) throws -> [ActionBar.Group] {
      var play = try PlayScreen.free("heartbeat-failover")
      for line in lines + ["node-view n3", "select n2"] { _ = play.run(line: line) }
      return play.keymap.actionBar(theme: Theme()).groups
    }
    #expect(try groups(after: [fault]) == groups(after: []))
  }

  @Test func `undo selects what the move acted on`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    press("2 c 3 z", &play)
    #expect(play.selection == .node(NodeID(1)))
  }

  @Test func `a page of text has no bar, and takes no moves`() throws {
    var play = PlayScreen(try .sample(.numbers))
    press("c", &play)
    #expect(play.layout[.actions] == nil && play.session.branches.commands.isEmpty)
  }

  @Test func `Tab visits every tab, and so does the mouse`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    let tabs = play.layout.tabs.panels
    for tab in tabs.dropFirst() + [.diagram] {
      press("tab", &play)
      #expect(play.layout.tabs.current == tab && play.layout[tab] != nil)
    }
    play.size = Size(100, 30)
    var clicked: Set<PanelID> = []
    for cell in try #require(play.layout[.tabs]).cells.dropFirst(6) {
      _ = play.update(Mouse(.press, cell), on: nil)
      clicked.insert(play.layout.tabs.current)
    }
    #expect(clicked == Set(tabs))
  }
}
