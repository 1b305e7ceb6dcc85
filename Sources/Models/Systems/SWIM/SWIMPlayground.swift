import Engine
import Figures

extension SWIM: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [],
    featuredMoves: [.crash, .freeze, .cut, .partition],
    experiments: [
      Experiment(
        "Crash a member",
        watch: "A ping to n5 goes unanswered, and the suspicion spreads by gossip.",
        steps: ["crash n5"]),
      Experiment(
        "Pause a member",
        watch: "n7 is suspected while it's paused, and then refutes the rumor.",
        steps: ["freeze n7 for 2500ms"]),
      Experiment(
        "Partition the cluster",
        watch: "Each side will declare the other side dead.",
        steps: ["partition n1 n2 n3 n4 | rest"]),
    ])
}
