import Engine
import Figures

extension LamportClocks: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set every 1500ms", "link all uniform 100ms 400ms"],
    workload: [.timer("talk")],
    experiments: [
      Experiment(
        "Isolate a node",
        watch: "r's events are now concurrent with the others', and its clock lags.",
        steps: ["isolate r"]),
      Experiment(
        "Compete for the lock",
        watch: "All three ask at once, and Lamport timestamps decide the order.",
        steps: ["op p lock", "op q lock", "op r lock"]),
      Experiment(
        "Crash a node, then ask for the lock",
        watch: "p needs a reply from everyone, so it waits for q forever.",
        steps: ["crash q", "op p lock"]),
    ])
}
