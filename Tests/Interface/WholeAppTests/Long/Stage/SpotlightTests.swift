import Conditions
import Engine
import Figures
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons
@testable import Panels
@testable import Stage

/// What the stage points at and grays out at a lesson's pause, and what it hides from a prediction.
@Suite struct SpotlightTests {
  private static let words = "Look here"

  /// A moment of free play, at which a callout can be tried out.
  private struct Moment {
    var play: PlayScreen

    init(_ system: String, _ lines: [String]) throws {
      play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
      for line in lines {
        _ = play.run(line: line)
        play.finishLongTask()
      }
    }

    mutating func stepToMessage() throws -> MessageName {
      for _ in 0..<500 where play.world.inFlightMessages.isEmpty { _ = play.run(line: "step") }
      return try #require(play.world.inFlightMessages.last?.name)
    }

    func callout(_ target: String) throws -> Pause.Callout {
      try Pause.Callout(
        parsing: "at \(target) \"\(words)\"", at: .init(1, 1), scenario: play.session.scenario)
    }

    func board(_ target: String, _ size: Size = Size(80, 19)) throws -> Board {
      var options = StageOptions()
      options.spotlight = Spotlight(on: Pause(message: "", callout: try callout(target)), in: play.world)
      let pane = StagePane(play.world.diagram(), scene: Scene(play.world), theme: Theme(), options: options)
      return pane.backdrop(in: Rect(size)).board
    }

    func problem(_ target: String) throws -> String? {
      CalloutCheck.problem(with: try callout(target), in: play.world, picture: nil)
    }
  }

  /// Follows the callout's pointer, and returns the first lit cell that isn't part of its stem.
  private func pointee(on board: Board) -> Point? {
    let steps: [Unicode.Scalar: Point] = [
      "▲": Point(0, -1), "▼": Point(0, 1), "◄": Point(-1, 0), "►": Point(1, 0),
    ]
    let pointer = board.bounds.cells.first {
      board.canvas[$0].style == board.theme.fill(.waiting) && steps[board.canvas[$0].scalar] != nil
    }
    guard let pointer, let step = steps[board.canvas[pointer].scalar] else { return nil }
    return (1..<80).map { Point(pointer.x + $0 * step.x, pointer.y + $0 * step.y) }.first {
      board.occupancy[$0].isLit
        && board.canvas[$0].style.foreground != board.theme.style(Role.waiting).foreground
    }
  }

  @Test(arguments: [
    ("raft", "n3 item 2"), ("raft", "item 2"), ("raft", "n3 item timeout"), ("kafka", "n2 item 1:0"),
    ("gfs", "item 13"), ("consistent-hashing", "B item keys"), ("mapreduce", "item m1"),
    ("queue-server", "server item queue"),
  ])
  func `a callout points at its item, and everything else is gray`(_ system: String, _ target: String) throws
  {
    let moment = try Moment(system, ["seek 1s"])
    let board = try moment.board(target, Size(120, 31))
    guard case .item(let label, _) = try moment.callout(target).target else { throw CancellationError() }
    let areas = board.map.calloutTargets.areas(ofItem: label, on: board.options.spotlight.calloutNode)
    let picture = Comment(rawValue: Golden.text(board.canvas))
    let cell = try #require(pointee(on: board), picture)
    #expect(areas.contains { $0.contains(cell) }, picture)
    #expect(board.map.defects == [])
    let grays =
      [Role.muted, .faint, .frame].map { board.theme.style($0).foreground } + [
        board.theme.palette.neutralFill.background,
        board.theme.palette.grayed(board.theme.fill(.normal)).foreground,
      ]
    let colored = board.bounds.cells.filter {
      board.canvas[$0] != .blank && !grays.contains(board.canvas[$0].style.foreground)
    }
    #expect(!colored.isEmpty && colored.allSatisfy { board.occupancy[$0].isLit })
    #expect(colored.count < 300, picture)
  }

  @Test(arguments: [Size(80, 12), Size(120, 31)])
  func `a site's shelves stay in color when a pause is about it`(_ size: Size) throws {
    let board = try Moment("cdn", ["seek 1s"]).board("tokyo", size)
    let marks = board.bounds.cells.filter { board.canvas[$0].scalar == "□" }
    let litCount = marks.count { board.occupancy[$0].isLit }
    #expect(litCount > 0 && litCount < marks.count, "\(Golden.text(board.canvas))")
  }

  @Test
  func `an entry that has scrolled out of view falls back to its node, and not to a number on its card`()
    throws
  {
    let moment = try Moment("raft", ["seek 6s"])
    #expect(try moment.board("n3 item 1").map.calloutAim == .node)
    #expect(try moment.problem("n3 item 99") != nil)
    #expect(try moment.problem("n3 item 29") == nil)
  }

  @Test(arguments: ["raft", "rpc", "clock-sync", "token-ring"])
  func `a callout finds a message in flight or just lost, but not one on another link`(_ system: String)
    throws
  {
    var moment = try Moment(system, [])
    let message = try moment.stepToMessage()
    let (from, to) = (moment.play.roster.name(message.from), moment.play.roster.name(message.to))
    let target = "\(from)>\(to) \(message.kind)"
    #expect(try moment.board(target).map.calloutAim == .target)
    #expect(try moment.problem("\(from)>\(to)") == nil)
    #expect(try moment.problem("\(to)>\(from) \(message.kind)") != nil)
    #expect(try moment.problem("\(target)#\(message.number + 1)") != nil)
    _ = moment.play.run(line: "drop \(target)#\(message.number)")
    #expect(try moment.problem(target) == nil)
  }

  @Test(arguments: ["primary-backup", "kafka"], [Size(80, 11), Size(80, 13), Size(80, 19)])
  func `a callout's line never runs through another node`(_ system: String, _ size: Size) throws {
    let moment = try Moment(system, ["seek 1s"])
    for node in moment.play.roster.ids {
      let board = try moment.board(moment.play.roster.name(node), size)
      let others = moment.play.roster.ids.filter { $0 != node }.flatMap { board.map.places[$0] ?? [] }
      let isCrossed = others.flatMap(\.cells).contains {
        board.occupancy[$0].content == .line && board.canvas[$0].style == board.theme.style(Role.waiting)
          && board.occupancy[$0].isLit
      }
      #expect(!isCrossed, Comment(rawValue: Golden.text(board.canvas)))
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `a callout on any node is drawn on a small stage`(_ system: String) throws {
    let moment = try Moment(system, ["seek 500ms"])
    for name in [moment.play.roster.names.first, moment.play.roster.names.last].compactMap(\.self) {
      let board = try moment.board(name)
      #expect(board.canvas.rows.contains { $0.contains(Self.words) } && board.map.defects == [], "\(name)")
    }
  }

  @Test(arguments: [
    "n9", "n1>n9", "n1>n1", "n1>n2>n3", "n1>n2 gossip", "n1>n2 reply#x", "n1 item", "item", "n1 5",
  ])
  func `a target that can't exist is a mistake`(_ target: String) throws {
    let moment = try Moment("raft", [])
    #expect(throws: Diagnostic.self) { try moment.callout(target) }
  }

  @Test(.long, arguments: [("n2 item epoch", true), ("n2 item 7", false), ("n3>n1 heartbeat", false)])
  func `prove checks a callout at the moment of its pause`(_ target: String, _ exists: Bool) throws {
    let text = try SampleLesson.failover.text().replacing(
      "at n1 \"Discarded", with: "at \(target) \"Discarded")
    let findings = Proof.findings(
      for: try Lesson.parse(text), seeds: 0..<1, calloutJudge: CalloutCheck.problem)
    #expect(findings.contains { $0.subject == "callout" && !$0.holds } == !exists)
  }

  @Test func `a pause leaves the headlines as they are`() throws {
    let moment = try Moment("web-tiers", ["seek 2s"])
    let row = Rect(Size(80, 1))
    let pane = StagePane(moment.play.world.diagram(), scene: Scene(moment.play.world), theme: Theme())
    let headlines = pane.backdrop(in: Rect(Size(80, 19))).board.canvas.cropped(to: row).cells
    #expect(headlines.contains { $0 != .blank })
    #expect(try moment.board("web1").canvas.cropped(to: row).cells == headlines)
  }

  @Test func `a scene's callout dims nothing, since its page may explain any part of the picture`() throws {
    func style(ofOtherNodeWith line: String) throws -> [Style] {
      let scene = "```scene\nuntil 1s\n\(line)```\nLook at all of it.\n\n## later · Later\n```predict p1"
      let text = Self.prediction.replacing("seat-booking", with: "kafka")
      var play = PlayScreen(try Lesson.parse(text.replacing("```predict p1", with: scene)))
      play.size = Size(120, 35)
      let (screen, map) = play.renderWithStageMap()
      #expect(screen.rows.contains { $0.contains(Self.words) } == !line.isEmpty)
      let stage = screen.cropped(to: try #require(play.layout[.diagram]))
      return stage.cropped(to: try #require(map?.places[NodeID(0)]?.first)).cells.map(\.style)
    }
    let pointed = try style(ofOtherNodeWith: "point at n3 \"\(Self.words)\"\n")
    #expect(try pointed == style(ofOtherNodeWith: ""))
  }

  // MARK: Captions

  /// A lesson about a system that has a caption from the very start.
  private static let prediction = """
    ---
    id: guess
    title: Guess
    subtitle: A guess
    summary: A prediction and its run.
    chapter: 1
    minutes: 1
    ---

    ## guess · Guess
    ```scenario
    system seat-booking
    ```
    ```predict p1
    What happens?
    - [x] Little.
          why: Nothing fails.
    - [ ] A lot.
          why: Nothing fails.
    ```
    ```run quiet
    until 1s
    ```

    ## recap · Recap
    That's all.
    """

  @Test func `nothing on the stage comments on a run until its prediction is scored`() throws {
    var play = PlayScreen(try Lesson.parse(Self.prediction))
    play.size = Size(200, 60)
    let diagram = play.world.diagram()
    let caption = try #require(diagram.captions.first).text
    let headline = try #require(diagram.headlines.first).label
    func shows(_ text: String) -> [Bool] {
      [play.renderScreen().rows, play.workspace.describe([.diagram], in: play.context)].map { lines in
        lines.contains { $0.lowercased().contains(text.lowercased()) }
      }
    }
    #expect(shows(caption) == [false, false] && shows(headline) == [false, false])
    let places = play.renderWithStageMap().map?.places
    play.answerCorrectly()
    while play.lesson?.runEnd == nil { _ = play.run(line: "next") }
    play.advance(by: .milliseconds(500))
    #expect(shows(caption) == [false, false] && shows(headline) == [true, true])
    play.advance(by: .seconds(1))
    #expect(shows(caption) == [true, true])
    #expect(play.renderWithStageMap().map?.places == places)
  }

  @Test func `a pause replaces the figure's caption`() throws {
    let moment = try Moment("kafka", [])
    let caption = try #require(moment.play.world.diagram().captions.first).text
    #expect(try !moment.board("n1", Size(120, 31)).canvas.rows.contains { $0.contains(caption) })
  }

  @Test func `the node that the moves act on is bright, even if it was selected by default`() throws {
    var play = try PlayScreen.free("raft")
    let stage = try #require(play.layout[.diagram])
    func isBright() -> Bool {
      let cells = play.renderScreen().cropped(to: stage).cells
      return cells.contains { $0.scalar == "n" && $0.style == Theme().style(.accent).adding(.bold) }
    }
    #expect(isBright() && play.renderScreen().rows.contains { $0.contains("►n1") })
    _ = play.run(line: "select n2")
    #expect(isBright())
  }
}
