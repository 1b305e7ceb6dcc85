import Engine
import Figures

extension PrimaryBackup: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(300), ["user add v$n"])],
    experiments: [
      Experiment(
        "Fail over with async replication",
        watch: "Writes that only n1 had were acknowledged, and now they're lost.",
        steps: ["set mode async", "set interval 2s", "wait 1s", "crash n1", "op n2 promote"]),
      Experiment(
        "Crash the backup with sync replication",
        watch: "The primary can't acknowledge any write without its backup.",
        steps: ["set mode sync", "crash n2"]),
      Experiment(
        "Promote the backup during a partition",
        watch: "Now there are two primaries, and their logs diverge.",
        steps: ["set mode async", "partition n1 user | n2", "op n2 promote", "op n2 add other"]),
    ])
}
