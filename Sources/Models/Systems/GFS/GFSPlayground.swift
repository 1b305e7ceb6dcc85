import Engine
import Figures

extension GFS: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [
      .requests(
        every: .milliseconds(500), ["user read 7", "user append 3 v$n", "user read 14", "user read 20"])
    ],
    experiments: [
      Experiment(
        "Destroy a chunkserver's disk",
        watch: "Once s1's lease expires, the master re-replicates its chunks.",
        steps: ["set lease 1s", "crash s1 wipe"]),
      Experiment(
        "Destroy two disks at once",
        watch: "Chunks with a single replica left are repaired first.",
        steps: ["crash s1 wipe", "crash s4 wipe"]),
      Experiment(
        "Crash the master",
        watch: "The data is intact, but nothing gets located or repaired.",
        steps: ["crash master"]),
    ])
}
