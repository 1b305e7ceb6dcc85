import Engine
import Figures

extension TokenRing: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["link all 60ms"],
    workload: [.requests(every: .milliseconds(900), ["user use"])],
    // A request with `values:` opens a menu of them. See `RequestPreset` for the keys that are free.
    requests: [RequestPreset("t", "Use the token", "use")],
    featuredMoves: [.crash, .drop, .cut],
    experiments: [
      Experiment(
        "Crash a station",
        watch: "The token can't get past n2, so the whole ring stops.",
        steps: ["crash n2"]),
      Experiment(
        "Lose the acknowledgments, without the check",
        watch: "n2 takes a resent token for a new one, so two tokens circulate.",
        steps: ["set check off", "await {n1>n2 token}", "cut n2>n1", "wait 500ms", "heal"]),
      Experiment(
        "Lose the token",
        watch: "n1 gets no acknowledgment, so it sends the token again.",
        steps: ["drop {n1>n2 token}"]),
    ])
}
