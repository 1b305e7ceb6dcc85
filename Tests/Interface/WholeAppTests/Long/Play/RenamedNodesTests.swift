import Engine
import Figures
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App

/// Free play with other names for the nodes. A node's name seeds its randomness, so the digests differ.
@Suite(.long) struct RenamedNodesTests {
  private static let systems = Catalog.netsplit.all.filter { system in
    switch system.schema.description.accepts {
    case .anyNames, .count: true
    case .defaultNames, .roles: false
    }
  }.map(\.name)

  private func renamedScenario(of system: SystemEntry) throws -> Scenario {
    let usual = system.schema.roster()
    var roster = Roster(nodes: usual.nodes.indices.map { "Z\($0)" }, clients: usual.clients)
    for (index, client) in usual.clients.enumerated() {
      roster.clients[index].nearestNode = roster.name(try #require(usual.id(named: client.nearestNode)))
    }
    let bare = Scenario(system: system, roster: roster)
    let lines = ScenarioText.print(bare) + system.makeWorld(bare.setup).playground.scenarioLines
    return try ScenarioText.read(lines, systems: .netsplit)
  }

  /// The traffic and the requests on offer, with each node's position in place of its name.
  private func requests(in scenario: Scenario) -> [String] {
    let world = Session(scenario).world
    let offers = world.playground.requests.flatMap { preset in
      preset.senders(in: world.roster).flatMap { sender in
        preset.choices(for: sender, in: world).map { Command.call(sender, $0.words) }
      }
    }
    return (scenario.workload.requests + offers).compactMap { command in
      guard case .call(let sender, let words) = command else { return nil }
      let text = words.map { world.roster.nodes.firstIndex(of: $0.text)?.description ?? $0.text }
      return "\(sender.index): \(text)"
    }
  }

  @Test(arguments: systems) func `renamed nodes get the same requests`(name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    #expect(
      requests(in: try renamedScenario(of: system)) == requests(in: Scenario(playground: system, seed: 1)))
  }

  @Test(arguments: Sample.of(systems, every: 6))
  func `experiments run, and use only the new names`(name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    let original = PlayScreen(playground: try renamedScenario(of: system))
    // A name without a digit may also be an ordinary word, such as "server".
    let oldNames = Set(system.schema.description.nodes.filter { $0.contains(where: \.isNumber) })
    for (index, experiment) in original.world.playground.experiments.enumerated() {
      var play = original
      play.size = Size(140, 40)
      play.perform(ExperimentCommand(number: index + 1))
      #expect(play.lastOutcome?.isFailure == false, "\(experiment.steps)")
      play.advance(by: play.world.playground.simulatedTime(in: .seconds(5)))
      let text = ([experiment.title, experiment.watch] + play.renderScreen().rows).joined(separator: "\n")
      let words = text.split { !$0.isLetter && !$0.isNumber }.map(String.init)
      #expect(oldNames.isDisjoint(with: words), "\(text)")
    }
  }
}
