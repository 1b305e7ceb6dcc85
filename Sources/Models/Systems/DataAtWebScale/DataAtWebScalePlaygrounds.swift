import Engine
import Figures

extension ScatterGather: Playable {
  static let playground = Playground(
    slowdown: 20,
    workload: [.requests(every: .milliseconds(120), ["user search slow server", "user search lost order"])],
    experiments: [
      Experiment(
        "Stop hedging",
        watch: "One slow shard out of twenty now holds up the whole search.",
        steps: ["set hedge 1s"]),
      Experiment(
        "Crash an index server",
        watch: "Hedged requests get n7's shard from another replica.",
        steps: ["crash n7"]),
      Experiment(
        "Crash a server with no replica",
        watch: "The root waits for its deadline, and then returns partial results.",
        steps: ["set replicas 1", "crash n7"]),
    ])
}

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

extension MapReduce: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.restart(after: .seconds(18))],
    experiments: [
      Experiment(
        "Slow one worker",
        watch: "The whole job waits for the straggler, w3.",
        steps: ["set backup off", "slow w3 10"]),
      Experiment(
        "Slow one worker, with backup tasks",
        watch: "Idle workers rerun w3's task, and the first copy to finish wins.",
        steps: ["set backup on", "slow w3 10"]),
      Experiment(
        "Crash a worker",
        watch: "w5's map output is lost with it, so its tasks have to run again.",
        steps: ["wait 3s", "crash w5"]),
    ])
}

extension Durability: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("week")],
    experiments: [
      Experiment(
        "Lose a data center",
        watch: "A third of the copies are gone, and rebuilding them takes months.",
        steps: ["set repair 90d", "crash north wipe"]),
      Experiment(
        "Keep a single copy",
        watch: "With no redundancy, every disk failure loses photos for good.",
        needsNewRun: true, steps: ["set copies 1", "set afr 50"]),
      Experiment(
        "Put every copy in one data center",
        watch: "Replication doesn't help when all the copies fail together.",
        needsNewRun: true, steps: ["set datacenters 1", "wait 1s", "crash north wipe"]),
    ])
}

extension Kafka: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: ["link all 50ms"],
    workload: [.requests(every: .milliseconds(250), ["producer send ana $n", "producer send ben $n"])],
    experiments: [
      Experiment(
        "Pause a follower",
        watch: "The high watermark stalls until n3 is dropped from the ISR.",
        steps: ["freeze n3 for 3s"]),
      Experiment(
        "Crash a leader, with acks=1",
        watch: "n1 acknowledged records that no follower has, so they're lost.",
        steps: ["set acks one", "cut n1>n2", "cut n1>n3", "wait 600ms", "crash n1"]),
      Experiment(
        "Crash a consumer",
        watch: "Lag builds up until consumer2 takes over the partition.",
        steps: ["crash consumer1"]),
    ])
}
