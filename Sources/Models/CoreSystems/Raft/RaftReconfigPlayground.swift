import Engine
import Figures

extension RaftReconfig: Playable {
  static let playground = Playground(
    slowdown: 20,
    clients: [.sticky],
    workload: [.requests(every: .milliseconds(200), ["west write cart book", "west write cart lamp"])],
    operatorRequests: ["add", "remove"],
    requests: [
      RequestPreset(
        "j", "Add",
        choices: [
          "Add n4": "add n4", "Add n5": "add n5", "Add n4 and n5": "add n4 n5", "Add n1": "add n1",
          "Add n2": "add n2", "Add n3": "add n3",
        ]),
      RequestPreset(
        "l", "Remove",
        choices: [
          "Remove n1": "remove n1", "Remove n2": "remove n2", "Remove n3": "remove n3",
          "Remove n4": "remove n4", "Remove n5": "remove n5", "Remove n4 and n5": "remove n4 n5",
        ]),
      RequestPreset(
        "w", "Write", "write cart {}", values: ["pen", "mug", "hat", "book", "lamp"], suggesting: .fresh),
      RequestPreset("r", "Read", "read cart"),
    ],
    timers: [TimerPreset("t", "Time out", timer: "election")],
    featuredMoves: [.crash, .partition, .set],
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
