import Engine
import Figures

extension Voting: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(every: .milliseconds(600), ["n1 campaign", "n2 campaign"]), .restart(after: .seconds(3)),
    ],
    requests: [RequestPreset("e", "Campaign", "campaign")],
    featuredMoves: [.crash, .partition, .set],
    experiments: [
      Experiment(
        "Trust a timeout",
        watch: "n2 is only cut off, but each side takes the other for crashed.", needsNewRun: true,
        steps: ["set rule timeout", "isolate n2", "op n1 campaign", "op n2 campaign"]),
      Experiment(
        "Lose a voter's disk",
        watch: "n3 votes for n1, forgets that, and then votes for n2.", needsNewRun: true,
        steps: [
          "cut n1-n2", "op n1 campaign", "wait 250ms", "crash n3 wipe", "wait 100ms", "restart n3",
          "op n2 campaign",
        ]),
    ])
}
