import Engine
import Figures

extension Raft: Playable {
  static let playground = Playground(
    slowdown: 20,
    clients: [.sticky],
    workload: [
      .requests(
        every: .milliseconds(200), ["west write cart book", "east write cart lamp", "west write cart vase"])
    ],
    requests: [
      RequestPreset(
        "w", "Write", "write cart {}", values: ["pen", "mug", "hat", "book", "lamp"], suggesting: .fresh),
      RequestPreset("r", "Read", "read cart"),
    ],
    timers: [TimerPreset("t", "Time out", timer: "election")],
    featuredMoves: [.crash, .partition, .fire],
    experiments: [
      Experiment(
        "Crash the leader",
        watch: "With {leader} gone, the first follower to time out starts an election.",
        steps: ["crash {leader}"]),
      Experiment(
        "Cut the leader off",
        watch: "{leader} can't commit alone, and the majority elects a new leader.",
        steps: ["isolate {leader}"]),
      Experiment(
        "Cut a follower off",
        watch: "{follower} falls behind, and keeps starting elections that it can't win.",
        steps: ["isolate {follower}"]),
    ])
}
