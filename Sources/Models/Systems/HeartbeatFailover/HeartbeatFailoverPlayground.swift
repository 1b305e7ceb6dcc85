import Engine
import Figures

extension HeartbeatFailover: Playable {
  static let playground = Playground(
    slowdown: 4,
    clients: [.sticky, .redirects],
    workload: [
      .requests(
        every: .milliseconds(400),
        ["west write cart$g book$n", "west read cart$g", "east write cart$g lamp$n", "east read cart$g"])
    ],
    requests: [
      RequestPreset(
        "w", "Write", "write cart {}", values: ["book", "lamp", "pen", "mug", "hat"], suggesting: .fresh),
      RequestPreset("r", "Read", "read cart"),
    ],
    featuredMoves: [.crash, .freeze, .partition],
    experiments: [
      Experiment(
        "Cut the primary off",
        watch: "A backup takes over while {primary} carries on: that's split brain.",
        steps: ["set rule alone", "isolate {primary}"]),
      Experiment(
        "Crash the primary",
        watch: "The heartbeats from {primary} stop, and a backup takes over.",
        steps: ["crash {primary}"]),
      Experiment(
        "Cut the primary off, with majority rule",
        watch: "{primary} can't acknowledge writes alone, so only one side accepts them.",
        steps: ["set rule majority", "isolate {primary}"]),
    ])
}
