import Engine
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons
@testable import Panels
@testable import Stage

/// States that differ in color must also differ in symbols, text or attributes.
@Suite struct MonochromeTests {
  private static let theme = Theme(.mono, glyphs: .ascii)

  private static func draw(_ pane: any Pane, _ size: Size = Size(63, 19)) -> Canvas {
    var canvas = Canvas(size)
    pane.draw(on: &canvas, in: Rect(size))
    return canvas
  }

  /// Draws each state in the monochrome theme, and checks that no two look the same.
  private func expectDistinct(
    _ states: [(name: String, pane: any Pane)], _ size: Size = Size(63, 19),
    sourceLocation: SourceLocation = #_sourceLocation
  ) {
    let pictures = states.map { (name: $0.name, cells: Self.draw($0.pane, size).cells) }
    for (index, picture) in pictures.enumerated() {
      #expect(
        picture.cells.allSatisfy { $0.style.foreground == -1 && $0.style.background == -1 },
        sourceLocation: sourceLocation)
      for other in pictures[(index + 1)...] {
        #expect(
          picture.cells != other.cells, "\(picture.name) and \(other.name) look the same without color",
          sourceLocation: sourceLocation)
      }
    }
  }

  @Test func `up, down, frozen, leader and candidate nodes look different`() {
    func scene(_ condition: NodeCondition, _ tone: Tone) -> any Pane {
      var scene = Scenes.election
      scene.nodes[2] = Scenes.node(
        2, "n3", badge: "ROLE", tone: tone, condition: condition, since: 3000, now: 4182,
        ["role": .text("x")])
      return StagePane(scene, theme: Self.theme)
    }
    expectDistinct([
      ("up", scene(.up, .plain)), ("down", scene(.down, .plain)), ("frozen", scene(.frozen, .plain)),
      ("leader", scene(.up, .strong)), ("candidate", scene(.up, .waiting)),
    ])
  }

  @Test func `every operation status looks different`() {
    func pane(_ status: Operation.Status, to end: Int64?) -> any Pane {
      let operation = Scenes.operation(
        0, client: 3, node: 0, ["write", "x", "1"], from: 5000, to: end, status)
      return HistoryPane(
        [operation], roster: Scenes.failover.roster, now: Scenes.at(7310), theme: Self.theme)
    }
    // Cover both layouts: with the operations listed below the bars, and with the bars alone.
    for size in [Size(63, 8), Size(63, 4), Size(24, 5)] {
      expectDistinct(
        [
          ("ok", pane(.ok, to: 6000)), ("pending", pane(.pending, to: nil)),
          ("refused", pane(.refused, to: 6000)), ("timeout", pane(.timeout, to: 6000)),
          ("unknown", pane(.unknown, to: 6000)),
        ], size)
    }
  }

  @Test func `in-flight, held, clogged, corrupted and lost messages look different`() {
    func pane(_ change: (inout Scene) -> Void) -> any Pane {
      var scene = Scenes.election
      scene.inFlightMessages = []
      scene.losses = []
      change(&scene)
      return StagePane(scene, theme: Self.theme)
    }
    let message = Scenes.message(2, 3, "Vote", progress: 0.5)
    expectDistinct([
      ("none", pane { _ in }), ("in flight", pane { $0.inFlightMessages = [message] }),
      ("held", pane { $0.inFlightMessages = [Scenes.message(2, 3, "Vote", progress: 0.5, held: true)] }),
      (
        "stopped at a cut",
        pane {
          $0.links[Direction(NodeID(2), NodeID(3))] = Scenes.link(cut: true)
          $0.inFlightMessages = [Scenes.message(2, 3, "Vote", progress: 0.95, blocked: true)]
        }
      ),
      (
        "clogged", pane { $0.inFlightMessages = [Scenes.message(2, 3, "Vote", progress: 0.5, clogged: true)] }
      ),
      (
        "corrupted",
        pane { $0.inFlightMessages = [Scenes.message(2, 3, "Vote", progress: 0.5, corrupt: true)] }
      ),
      ("lost", pane { $0.losses = [Loss(message: message.name, time: Scenes.at(4170), reason: .dropped)] }),
    ])
  }

  @Test func `healthy, cut, clogged, slow and lossy links look different`() {
    func pane(_ link: LinkSnapshot?) -> any Pane {
      var scene = Scenes.election
      if let link { scene.links[Direction(NodeID(2), NodeID(3))] = link }
      return StagePane(scene, theme: Self.theme)
    }
    expectDistinct([
      ("healthy", pane(nil)), ("cut", pane(Scenes.link(cut: true))),
      ("one kind cut", pane(Scenes.link(kinds: ["Vote"]))), ("clogged", pane(Scenes.link(clogged: 6300))),
      ("slow", pane(Scenes.link(200, changed: true))), ("lossy", pane(Scenes.link(changed: true, loss: 5))),
    ])
  }

  @Test func `the selection is visible in every list and in the cluster`() {
    let nodes: [(String, any Pane)] = (0..<5).map { index in
      ("n\(index + 1)", StagePane(Scenes.election, theme: Self.theme, selection: .node(NodeID(index))))
    }
    expectDistinct(nodes + [("none", StagePane(Scenes.election, theme: Self.theme))])
    let rows: [(String, any Pane)] = (0..<6).map { row in
      ("row \(row)", MenuPane(TextScenes.menu(selected: row), theme: Self.theme))
    }
    expectDistinct(rows)
    let keys: [(String, any Pane)] = (0..<4).map { row in
      ("row \(row)", TextScenes.palette(Self.theme, selected: row))
    }
    expectDistinct(keys, Size(80, 24))
    let options = ["a", "b", "c"].map { PickerPane.Row($0, "") }
    expectDistinct(
      (0..<3).map { ("row \($0)", PickerPane("Choose", options, selectedIndex: $0, theme: Self.theme)) })
    expectDistinct(
      (57..<61).map { (index: Int) in
        (
          "event \(index)",
          EventsPane(
            Scenes.electionTrace, count: 61, roster: Scenes.election.roster, theme: Self.theme,
            selected: index)
        )
      })
  }

  @Test func `finished, started, unstarted and broken lessons look different`() {
    let marks: [(String, MenuView.Marker)] = [
      ("none", .none), ("open", .notStarted), ("begun", .inProgress), ("done", .done), ("broken", .broken),
    ]
    expectDistinct(
      marks.map { name, mark in
        (
          name,
          MenuPane(
            MenuView([.init("Messages", [.init("first"), .init("lesson", marker: mark)])]), theme: Self.theme)
        )
      })
  }

  @Test func `satisfied goal parts and finished pages look different`() throws {
    let goal = try TextScenes.page("goal")
    func page(_ parts: [Bool], done: Bool = false) -> any Pane {
      var view = goal
      view.puzzleExtent = PuzzleText.Extent(Page(), briefing: nil)
      view.goalParts = parts.map { .init("a part", $0) }
      view.isTaskDone = done
      return LessonPane(view, theme: Self.theme)
    }
    expectDistinct([
      ("open", page([false, false])), ("one", page([true, false])), ("the other", page([false, true])),
      ("both", page([true, true])), ("done", page([true, true], done: true)),
    ])
  }

  @Test func `the playback state and the boundaries between epochs are visible`() {
    func title(_ isPlaying: Bool) -> any Pane {
      TitleBar(title: "a", isPlaying: isPlaying, now: Scenes.at(1), theme: Self.theme)
    }
    expectDistinct([("playing", title(true)), ("paused", title(false))], Size(60, 1))
    // The boundary between epochs stays visible even when their names don't fit.
    func timeline(_ start: Int64) -> any Pane {
      TimelinePane(
        markers: [.init(Scenes.at(start), .newEpoch, label: "epoch 2")],
        now: Scenes.at(9999), latest: Scenes.at(9999), theme: Self.theme)
    }
    expectDistinct(
      [("5 s", timeline(5000)), ("7 s", timeline(7000)), ("9.6 s", timeline(9600))], Size(40, 2))
    expectDistinct([("7 s", timeline(3000)), ("8 s", timeline(6000))], Size(20, 1))
  }

  @Test func `past, future and concurrent events look different in the space-time diagram`() throws {
    var play = try SpaceTimeTests.scene(Size(140, 40))
    try SpaceTimeTests.press("tab tab 1", &play)
    let noSelection = play.renderScreen(Self.theme)
    try SpaceTimeTests.press("up left left left enter", &play)
    let firstSelection = play.renderScreen(Self.theme)
    try SpaceTimeTests.press("left left enter", &play)
    let secondSelection = play.renderScreen(Self.theme)
    let legend = firstSelection.rows.joined(separator: "\n")
    for word in ["past", "future", "concurrent"] { #expect(legend.contains(word), "\(legend)") }
    // Compare only the diagram, because the status line and footer change with the selection anyway.
    func lanes(_ canvas: Canvas) -> [Cell] {
      canvas.cropped(to: Rect(x: 0, y: 2, width: 70, height: 24)).cells
    }
    #expect(lanes(noSelection) != lanes(firstSelection) && lanes(firstSelection) != lanes(secondSelection))
  }
}
