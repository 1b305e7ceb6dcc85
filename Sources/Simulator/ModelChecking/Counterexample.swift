import Engine
import Sessions

/// A run that violates a guarantee.
package struct Counterexample {
  package let guarantee: String
  /// The commands for each step. Delivering a duplicate takes two.
  package let steps: [[Command]]
  /// The steps as a run of the real simulation, or nil if that didn't violate the guarantee too.
  package let run: Run?

  init(_ guarantee: String, _ actions: [SearchStep], in space: StateSpace) {
    let steps = space.commands(for: actions)
    self.guarantee = guarantee
    self.steps = steps
    // Slower is easier to watch, but no timer may have the time to fire by itself.
    run =
      [100_000, 20_000, 5_000, 1].lazy.compactMap { gap in
        Self.replay(steps, of: space.problem.scenario, microsecondsApart: gap, violating: guarantee)
      }.first
  }

  private static func replay(
    _ steps: [[Command]], of scenario: Scenario, microsecondsApart gap: Int, violating guarantee: String
  ) -> Run? {
    func position(_ step: Int) -> Position { Position(Instant(microseconds: Int64((step + 1) * gap))) }
    let commands = steps.enumerated().flatMap { step, commands in commands.map { Timed(position(step), $0) } }
    var run = Run(
      name: "counterexample", scenario: scenario,
      branches: Branches(commands: commands, end: position(steps.count)))
    let world = WorldDriver(playing: run).world
    let timerCount = (0..<world.traceCount).count { world.traceKind($0) == .timer }
    guard timerCount == commands.count(where: { $0.content.kind == .fire }), world.ignoredCommands.isEmpty,
      RunVerdict(of: world, requiresProgress: false).violations.contains(where: { $0.guarantee == guarantee })
    else { return nil }
    run.digest = RunDigest(of: world)
    return run
  }
}

extension StateSpace {
  /// Returns the commands that make a simulation take these steps from the initial state.
  func commands(for actions: [SearchStep]) -> [[Command]] {
    var nodes = model.initialStates
    var network = MessageNames()
    func take(_ input: NodeInput, at node: Int) {
      let transition = transition(from: nodes[node], on: input)
      nodes[node] = transition.target
      for message in transition.messages { network.send(message, route: model.routes[message]) }
    }
    for node in nodes.indices { take(.start, at: node) }
    return actions.map { action in
      defer { take(action.input, at: action.node) }
      let id = NodeID(action.node)
      switch action.input {
      case .start: return [.fault(.restart(id))]
      case .crash(let kind): return [.fault(.crash(id, kind))]
      case .request(let index): return [problem.requests[index]]
      case .message(let message): return network.deliver(message, isDuplicate: action.isDuplicate)
      case .timer(let index):
        let names = model.timers[nodes[action.node]] ?? []
        return [.fault(.fire(id, timer: names[index], number: names[...index].count { $0 == names[index] }))]
      }
    }
  }
}

/// Keeps track of what a simulation calls the messages in flight, which the search knows only by content.
private struct MessageNames {
  private var sentCounts: [MessageName: Int] = [:]
  private var copyCounts: [MessageName: Int] = [:]
  private var inFlight: [Int: [MessageName]] = [:]

  mutating func send(_ message: Int, route: MessageName) {
    var name = route
    name.number = sentCounts[route, default: 0] + 1
    sentCounts[route] = name.number
    inFlight[message, default: []].append(name)
  }

  mutating func deliver(_ message: Int, isDuplicate: Bool) -> [Command] {
    guard let name = inFlight[message]?.first else { return [] }
    guard isDuplicate else {
      inFlight[message]?.removeFirst()
      return [.fault(.deliver(name))]
    }
    var copy = name
    copy.copy = copyCounts[name, default: 0] + 1
    copyCounts[name] = copy.copy
    return [.fault(.duplicate(name)), .fault(.deliver(copy))]
  }
}
