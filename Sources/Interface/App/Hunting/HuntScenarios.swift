import Engine
import Figures
import Lessons
import ManyRuns
import Sessions
import Stories

extension Session {
  /// The scenario in which today's settings, and the network's, hold from the start, whoever changed them.
  var scenarioWithCurrentSettings: Scenario {
    let opening = scenario.initialWorld
    let changed = world.parameters.filter { $0.value != opening.global($0.name) }
    let scheduling: [Command] =
      world.isManualScheduling ? [.set(parameter: "scheduling", to: .text("manual"))] : []
    let settings: [Command] = changed.map { .set(parameter: $0.name, to: $0.value) } + scheduling
    let network: NetworkState = NetworkState(of: world)
    // A change to only some links is a fault, and no part of the design.
    return NetworkSetting.allCases.filter {
      network[$0] != NetworkState(of: opening)[$0] && !network.uneven.contains($0)
    }
    .reduce(scenario.startingFreePlay(with: settings)) { $0.starting(with: .network($1), at: network[$1]) }
  }

  /// Says what that scenario lacks, if anything.
  var omissionsFromHunt: [String] {
    let hasOwnLinks: Bool = movesSoFar.contains { move in
      guard case .fault(.link(let links, _)) = move.content else { return false }
      return links != .all && world.roster.networkChange(madeBy: move.content) == nil
    }
    return hasOwnLinks ? ["Left out: any change to only some of the links."] : []
  }
}

extension Story {
  /// Returns the line that first reports a harm.
  func line(on harm: ClientHarm, in world: any World) -> Line? {
    func name(_ harm: ClientHarm) -> String { world.declaredConcern(for: harm)?.name ?? harm.rawValue }
    let breach: Problem? = firstBreaches.first {
      harm == .rules
        ? !ClientHarm.allCases.map(name).contains($0.concern.name) : $0.concern.name == name(harm)
    }
    return breach.flatMap { breach in lines.first { $0.kind == .problem(breach.index) } }
  }
}

extension ScenarioFile {
  /// Creates the scenario of a break. It opens just before the first move.
  package init(_ found: Break) {
    let opening = found.steps.first.map { Position(max(.zero, $0.time - .milliseconds(20))) }
    self.init(found.run.scenario, title: found.headline, opening: opening, end: found.run.end)
  }
}
