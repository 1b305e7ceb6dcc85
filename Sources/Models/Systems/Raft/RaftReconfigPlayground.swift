import Engine
import Figures

extension RaftReconfig: Playable {
  static let playground = Playground(
    slowdown: 20,
    workload: [.requests(every: .milliseconds(200), ["west write cart book", "west write cart lamp"])],
    experiments: [
      Experiment(
        "Grow to five servers",
        watch: "New servers catch up as learners, and then join through joint consensus.",
        steps: ["await {leader}", "op west add n4 n5"]),
      Experiment(
        "Remove the leader",
        watch: "{leader} commits its own removal and steps down, and the others elect a leader.",
        steps: ["op west remove {leader}"]),
      Experiment(
        "Switch to five during a partition",
        watch: "Three of the five and two of the original three are both majorities.",
        steps: [
          "set change direct", "set learners off", "partition {leader} n4 n5 | rest", "op {leader} add n4 n5",
        ]),
    ])
}
