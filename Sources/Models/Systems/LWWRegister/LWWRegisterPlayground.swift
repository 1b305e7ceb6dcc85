import Engine
import Figures

extension LWWRegister: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(500), ["ann write title draft$n", "ben write title final$n"])],
    requests: [
      RequestPreset(
        "w", "Write", "write title {}", values: ["draft", "edited", "final", "extra"], suggesting: .fresh),
      RequestPreset("r", "Read", "read title"),
    ],
    featuredMoves: [.clock, .partition, .set],
    experiments: [
      Experiment(
        "Set one clock ahead",
        watch: "A's writes carry future timestamps, so B's later writes are lost.",
        steps: ["clock A +1200ms"]),
      Experiment(
        "Skew a clock, with hybrid timestamps",
        watch: "B stamps its writes above any it has seen, so they survive the skew.",
        steps: ["set stamp hybrid", "clock A +1200ms"]),
      Experiment(
        "Partition the replicas",
        watch: "Both sides accept writes.",
        advice: "\(press: .heal) to heal, and one side's are lost.",
        steps: ["partition A ann | B ben"]),
    ])
}
