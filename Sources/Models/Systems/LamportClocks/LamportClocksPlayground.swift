import Engine
import Figures

extension LamportClocks: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set every 1500ms", "link all uniform 100ms 400ms"],
    workload: [.timer("talk")],
    requests: [
      RequestPreset("t", "Send a chat", forEachNode: "tell {}", labeled: "Send to node {}"),
      RequestPreset("l", "Local event", "local"),
    ],
    featuredMoves: [.hold, .link, .partition],
    experiments: [
      Experiment(
        "Isolate a node",
        watch: "r's events are now concurrent with the others', and its clock lags.",
        steps: ["isolate r"]),
      Experiment(
        "Wipe a node's disk",
        watch: "q's clock starts over, and it reuses timestamps until a message arrives.",
        steps: ["crash q wipe", "restart q"]),
    ])
}
