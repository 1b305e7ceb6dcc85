import Engine
import Figures

extension Paxos: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [
      .requests(every: .milliseconds(150), ["p1 propose mia", "p2 propose tom"]),
      .restart(after: .seconds(1)),
    ],
    requests: [
      RequestPreset("w", "Propose", "propose {}", values: ["mia", "tom", "zoe", "raj"], suggesting: .fresh)
        .sent(by: "p1", "p2")
    ],
    featuredMoves: [.crash, .hold, .partition],
    experiments: [
      Experiment(
        "Let two proposers compete",
        watch: "p2's higher ballot preempts p1's accept, and only one value is chosen.",
        steps: ["op p1 propose mia", "wait 75ms", "op p2 propose tom"]),
      Experiment(
        "Crash a proposer halfway",
        watch: "p2 learns of the accepted value, and has to propose it instead of its own.",
        steps: ["op p1 propose mia", "wait 160ms", "crash p1"]),
      Experiment(
        "Crash two acceptors",
        watch: "Without a majority of promises, no value can be chosen.",
        steps: ["crash a2", "crash a3"]),
    ])
}
