import Engine
import Figures

extension LWWRegister: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(500), ["ann write title draft$n", "ben write title final$n"])],
    experiments: [
      Experiment(
        "Set one clock ahead",
        watch: "A's writes carry future timestamps, so B's later writes are lost.",
        steps: ["clock A +1200ms"]),
      Experiment(
        "Skew a clock, with hybrid timestamps",
        watch: "B stamps its writes above any it has seen, so they survive the skew.",
        steps: ["set stamp hybrid", "clock A +1200ms"]),
      Experiment(
        "Partition the replicas",
        watch: "Both sides accept writes. Press P to heal, and one side's are lost.",
        steps: ["partition A ann | B ben"]),
    ])
}

extension CristianNTP: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set poll 1s", "clock site +400ms"],
    workload: [.timer("poll")],
    experiments: [
      Experiment(
        "Make the network asymmetric",
        watch: "The site assumes equal delays, so its clock ends up 150 ms off.",
        steps: ["set samples 1", "link site>server 320ms", "link server>site 20ms"]),
      Experiment(
        "Lose the time server",
        watch: "With no corrections, the site's clock drifts further every second.",
        steps: ["crash server", "clock site drift 20000ppm"]),
      Experiment(
        "Jump the site's clock",
        watch: "The next poll finds the error and steps the clock backward.",
        steps: ["set samples 1", "clock site +2s"]),
    ])
}

extension GossipTrio: Playable {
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

extension VectorKV: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(
        every: .milliseconds(300),
        ["ann read plan", "ann write plan tea$n", "ben read plan", "ben write plan cake$n"])
    ],
    experiments: [
      Experiment(
        "Write on both sides of a partition",
        watch: "Neither write has seen the other, so both survive as siblings.",
        steps: [
          "partition A ann | B C ben", "op ann write plan tea", "op ben write plan cake", "set workload off",
          "wait 700ms", "heal",
        ]),
      Experiment(
        "Resolve the conflict by timestamp",
        watch: "After the partition heals, one concurrent write silently disappears.",
        steps: [
          "set rule lamport", "partition A ann | B C ben", "op ann write plan tea", "op ben write plan cake",
          "set workload off", "wait 700ms", "heal",
        ]),
    ])
}

extension TokenBank: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [.timer("pay"), .requests(every: .seconds(2), ["auditor audit"])],
    experiments: [
      Experiment(
        "Audit without a snapshot",
        watch: "Coins in flight are missed or counted twice, so the total is wrong.",
        steps: ["set audit naive", "op auditor audit"]),
      Experiment(
        "Take a consistent snapshot",
        watch: "Markers catch the coins in flight, so the total is exact.",
        steps: ["set audit markers", "op auditor audit"]),
      Experiment(
        "Crash a branch during an audit",
        watch: "The snapshot can't finish without a marker from rome.",
        steps: ["op auditor audit", "crash rome"]),
    ])
}
