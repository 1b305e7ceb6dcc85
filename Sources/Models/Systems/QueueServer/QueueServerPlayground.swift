import Engine
import Figures

extension QueueServer: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    featuredMoves: [.freeze, .set, .crash],
    experiments: [
      Experiment(
        "Start a retry storm",
        watch: "The server stalls for 3 s, and retries keep it overloaded long after.",
        steps: ["set queue_cap 0", "freeze server for 3s"]),
      Experiment(
        "Stall the server, with a retry budget",
        watch: "Retries are capped at 10%, so the queue drains after the stall.",
        steps: ["set queue_cap 0", "set budget on", "freeze server for 3s"]),
      Experiment(
        "Double the traffic",
        watch: "The queue fills up, and the server sheds the excess load.",
        steps: ["set rate 160"]),
    ])
}
