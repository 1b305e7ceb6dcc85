import Engine
import Lessons
import Sampling
import Sessions
import Stories
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Identifiers are for typing, so they appear only in commands.
@Suite struct IdentifierTests {
  /// Units, and the real settings that ours are modeled on.
  private static let properNames: Set = ["kB", "max_connections", "maxReceiveCount"]

  /// Returns a sample line for each word in snake case or camel case.
  private static func linesWithIdentifiers(_ lines: [String]) -> [String] {
    var samples: [String: String] = [:]
    for line in Set(lines).sorted() where !line.contains(":set ") {
      for word in line.split(whereSeparator: { !$0.isLetter && !$0.isNumber && $0 != "_" })
      where word.first?.isLowercase == true && word.contains(where: { $0 == "_" || $0.isUppercase }) {
        samples[String(word)] = line
      }
    }
    return samples.filter { !properNames.contains($0.key) }.map { "\($0) in: \($1)" }.sorted()
  }

  private static func latestEvents(_ count: Int, in world: any World) -> [String] {
    (0..<world.traceCount).suffix(count).map { world.traceView($0).timedSentence }
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `no view of a run shows an identifier`(_ system: String) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    _ = play.run(line: "seek 1500ms")
    let world = play.world
    let scene = Scene(world)
    var lines = Self.latestEvents(100, in: world) + world.diagram().sentences(in: world)
    lines += world.nodes.map { StatusSentence.describe($0, in: world.schema) }
    for selection in world.roster.ids.map(Selection.node)
      + world.inFlightMessages.prefix(5).map({ .message($0.name) })
    {
      var inspector = InspectorPane(scene, selection: selection, theme: Theme())
      inspector.details = InspectorDetails(world, scene, selection)
      lines += inspector.lines
    }
    for command in ["step", "view space-time", "view settings"] {
      _ = play.run(line: command)
      lines += play.renderScreen().rows
    }
    for line in Self.linesWithIdentifiers(lines) {
      Issue.record("play \(system) --seed 1, at 1.5 s: \(line)")
    }
  }

  @Test(arguments: Catalog.netsplit.names)
  func `no move is described with an identifier`(_ system: String) throws {
    let play = try PlayScreen.free(system)
    let schema = play.world.schema
    let moves = schema.parameters.filter { $0.limits == nil }.flatMap {
      play.controller.legalMoves.moves(on: $0)
    }
    var faults = schema.timers.map { Fault.fire(NodeID(0), timer: $0) }
    for kind in schema.messageKinds {
      faults += [
        .cut(.all, kind: kind), .drop(MessageName(from: NodeID(0), to: NodeID(0), kind: kind, number: 1)),
      ]
    }
    var lines = moves.map(\.label) + schema.parameters.map(\.summary) + [schema.description.omissions]
    for command in moves.map(\.command) + faults.map(Command.fault) {
      lines.append(StatusSentence.describe(command, in: play.world).onScreen)
      lines.append(MoveSentence.predicate(of: command, in: play.world))
    }
    #expect(Self.linesWithIdentifiers(lines) == [])
  }

  @Test(arguments: Catalog.netsplit.names)
  func `every label names one thing that exists`(_ system: String) throws {
    let schema = try Catalog.netsplit.entry(named: system).schema
    var groups: [[Labels.Identifier]] = [
      (schema.parameters + [.workload]).map { .setting($0.name) }, schema.nodeFields.map { .field($0.name) },
      schema.metrics.map { .field($0.name) }, schema.messageKinds.map { .message($0) },
      schema.timers.map { .timer($0) },
    ]
    for case .symbol(let choices) in (schema.globals + schema.nodeFields).map(\.type) {
      groups.append(choices.map { .choice($0) })
    }
    #expect(Set(schema.labels.exceptions.keys).subtracting(groups.joined()) == [])
    for group in groups {
      #expect(Set(group.map { schema.labels[$0] }).count == Set(group).count, "\(group)")
    }
  }

  @Test func `a request goes by its button's label in the history and when it's undone`() throws {
    var play = try PlayScreen.free("mvcc")
    for line in ["op app next t1", "seek 1s", "view history"] { _ = play.run(line: line) }
    let command = try #require(play.session.branches.commands.last?.content)
    let button = try #require(play.controller.legalMoves.all.first { $0.command == command })
    let history = play.renderScreen().cropped(to: try #require(play.layout[.history]))
    #expect(history.rows.contains { $0.contains(button.label) })
    #expect(Retreat.beforeMove(command).sentence(in: play.world, activity: nil).contains(button.label))
  }

  @Test func `a message's nested cases are spelled out too`() throws {
    var play = try PlayScreen.free("shop")
    for line in ["set listing 40", "set repricing 40", "seek 1s"] { _ = play.run(line: line) }
    #expect(Self.linesWithIdentifiers(Self.latestEvents(500, in: play.world)) == [])
  }

  @Test func `data and a learner's own identifiers keep their spelling`() {
    let payload = Payload("catchUp", [.init("orderID", .text("my_key=iPhone"))])
    #expect(Labels().applied(to: payload).description == "catch up order ID=my_key=iPhone")
    #expect(Labels.verbatim.applied(to: payload) == payload)
  }

  @Test(arguments: [(0, "0 s"), (1_250, "1.25 s"), (150, "150 ms"), (90_000, "90 s"), (86_400_000, "1 day")])
  func `a setting's duration is exact`(milliseconds: Int, text: String) {
    #expect(Labels.verbatim.text(ofSetting: .time(.milliseconds(milliseconds))) == text)
  }

  @Test func `items of several words are kept apart`() {
    #expect(abbreviated(.list([.text("Red pandas"), .text("Otters")])) == "Red pandas, Otters")
    #expect(abbreviated(.list([.int(1), .int(2)])) == "1 2")
  }

  @Test func `a list of lessons doesn't end when the digits do`() {
    var view = LessonView(lesson: "Test", title: "Results", step: 1, of: 1)
    view.links = (10...21).map { "Lesson\($0)" }
    var canvas = Canvas(Size(80, 24))
    LessonPane(view, sheet: 0, theme: Theme()).draw(on: &canvas, in: Rect(Size(80, 24)))
    #expect(view.links.filter { !canvas.rows.joined().contains($0) } == [])
  }
}
