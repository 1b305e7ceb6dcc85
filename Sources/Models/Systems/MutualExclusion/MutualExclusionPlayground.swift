import Engine
import Figures

extension MutualExclusion: Playable {
  static let playground: Playground = Self().playground(for: defaultRoster)

  func playground(for roster: Roster) -> Playground {
    let first = roster.nodes[0]
    let second = roster.nodes[1]
    let last = roster.nodes[roster.nodes.count - 1]
    // The processes compete in pairs. Asking again from inside does nothing, which lets the queue drain.
    let turns = roster.nodes.indices.flatMap { pair in
      [0, 1, 1].map { (offset: Int) in roster.nodes[(2 * pair + offset) % roster.nodes.count] }
    }
    return Playground(
      slowdown: 2,
      setup: ["link all 100ms", "set hold 600ms", "set timeout 1s"],
      workload: [.requests(every: .milliseconds(500), turns.map { "\($0) enter" })],
      requests: [RequestPreset("e", "Ask to enter", "enter")],
      featuredMoves: [.crash, .partition, .hold, .drop],
      experiments: [
        Experiment(
          "Crash one process", watch: "Every new request needs \(last)'s OK, so it has to wait.",
          steps: ["crash \(last)"]),
        Experiment(
          "Treat silence as consent, and partition",
          watch: "Each side gives up on the other, so \(first) and \(second) both enter.", needsNewRun: true,
          steps: [
            "set workload off", "set silence consent", roster.partition(cuttingOff: [first]),
            "op \(first) enter",
            "op \(second) enter",
          ]),
        Experiment(
          "Have everyone ask at once", watch: "The timestamps are equal, so the lowest ID goes first.",
          needsNewRun: true, steps: ["set workload off"] + roster.nodes.map { "op \($0) enter" }),
      ])
  }

  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    run.replicas[run.server(of: sender).index].process.map { $0.state == .released } ?? true
  }
}
