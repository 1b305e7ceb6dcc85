import Engine
import Figures
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Looks at the stage of every system, the way a reviewer would. `CourseWalkTests` does so for lessons.
@Suite(.long) struct StageWalkTests {
  @Test(arguments: Catalog.netsplit.names)
  func `every system declares figures that the stage can draw`(_ name: String) throws {
    let diagram = try #require(try PlayScreen.free(name).world.declaredDiagram())
    #expect(!diagram.figures.isEmpty && diagram.figures.allSatisfy { $0 is any DrawableFigure })
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `free play is clean as it opens, in every experiment and under faults`(_ name: String) throws {
    for (steps, play) in try Self.moments(of: name) {
      expectCleanScreens(play, "netsplit play \(name), then \(steps)")
    }
  }

  /// A standby link carries nothing until something fails, so this also runs the experiments, sends requests
  /// from every client, and crashes each node in turn.
  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `every link that's drawn carries messages`(_ name: String) throws {
    var opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    opening.size = Size(120, 35)
    opening.advance(by: .seconds(2))
    var unused = Set(opening.renderWithStageMap().map?.drawnLinks ?? [])
    let experiments = opening.world.playground.experiments.indices.map { "experiment \($0 + 1)" }
    let requests = opening.roster.clients.flatMap { client in
      opening.world.schema.description.examples.map { "op \(client.name) \($0)" }
    }
    let crashes = opening.roster.nodes.map { "crash \($0)" }
    for line in ["pause"] + experiments + requests + crashes where !unused.isEmpty {
      var play = opening
      _ = play.run(line: line)
      play.advance(by: .seconds(10))
      for index in 0..<play.world.traceCount {
        guard let message = play.world.traceEvent(index).message else { continue }
        unused.subtract([Direction(message.from, message.to), Direction(message.to, message.from)])
      }
    }
    let names = unused.map { "\(opening.roster.name($0.from))-\(opening.roster.name($0.to))" }.sorted()
    #expect(names.isEmpty, "netsplit play \(name)")
  }

  /// Returns moments of a system's free play, each with the steps that lead to it.
  private static func moments(of name: String) throws -> [(steps: String, play: PlayScreen)] {
    var opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    var moments = [("nothing", opening)]
    opening.advance(by: .seconds(1))
    let names = opening.roster.names
    let sides = (0..<min(3, names.count)).map { side in
      names.indices.filter { $0 % 3 == side }.map { names[$0] }.joined(separator: " ")
    }
    let experiments = opening.world.playground.experiments.indices.map { ["experiment \($0 + 1)"] }
    let faults = [
      ["partition \(sides.joined(separator: " | "))"], opening.roster.nodes.map { "crash \($0)" },
    ]
    for lines in [["pause"]] + experiments + faults {
      var play = opening
      for line in lines { _ = play.run(line: line) }
      for _ in 0..<3 {
        play.advance(by: .milliseconds(1_100))
        moments.append(
          ("at 1s \(lines.joined(separator: ", ")), until \((play.session.now - .zero).text)", play))
      }
    }
    return moments
  }
}
