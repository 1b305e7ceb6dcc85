import Engine
import Figures

extension Bigtable: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [
      .requests(
        every: .milliseconds(400),
        ["west write ana $n", "east read ana", "east write tom $n", "west read tom"])
    ],
    experiments: [
      Experiment(
        "Crash a tablet server",
        watch: "When t1's lock expires, another server replays its log and takes over.",
        steps: ["crash t1"]),
      Experiment(
        "Pause a server that ignores its lock",
        watch: "t1 wakes up and serves a tablet that has already been reassigned.",
        steps: ["set check off", "freeze t1 for 4s"]),
      Experiment(
        "Crash Chubby",
        watch: "The servers can't renew their locks, so they stop serving.",
        steps: ["crash chubby"]),
    ])
}
