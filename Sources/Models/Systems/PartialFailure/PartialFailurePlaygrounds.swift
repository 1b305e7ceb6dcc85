import Engine
import Figures

extension Microservices: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.timer("visit")],
    experiments: [
      Experiment(
        "Crash a service, with no safety net",
        watch: "Pages that call recs1 fail, although everything else is healthy.",
        steps: ["set retry off", "set fallback off", "crash recs1"]),
      Experiment(
        "Crash both recommenders",
        watch: "Pages fall back to the popular list, so the site stays up.",
        steps: ["crash recs1", "crash recs2"]),
      Experiment(
        "Cut one link",
        watch: "db1 is fine for web1 and dead for web2, which retries on db2.",
        steps: ["cut web2-db1"]),
    ])
}

extension SWIM: Playable {
  static let playground = Playground(
    slowdown: 2,
    workload: [],
    experiments: [
      Experiment(
        "Crash a member",
        watch: "A ping to n5 goes unanswered, and the suspicion spreads by gossip.",
        steps: ["crash n5"]),
      Experiment(
        "Pause a member",
        watch: "n7 is suspected while it's paused, and then refutes the rumor.",
        steps: ["freeze n7 for 2500ms"]),
      Experiment(
        "Partition the cluster",
        watch: "Each side will declare the other side dead.",
        steps: ["partition n1 n2 n3 n4 | rest"]),
    ])
}

extension LeaseLock: Playable {
  static let playground = Playground(
    slowdown: 1,
    setup: ["set edit 500ms", "set save 100ms"],
    workload: [.requests(every: .milliseconds(1500), ["worker1 add a$n", "worker2 add b$n"])],
    experiments: [
      Experiment(
        "Pause the lease holder, without fencing",
        watch: "worker1 wakes up after its lease expired, and overwrites worker2's edit.",
        needsNewRun: true,
        steps: [
          "set fencing off", "set workload off", "op worker1 add nuts", "wait 600ms", "freeze worker1 for 4s",
          "op worker2 add aspirin",
        ]),
      Experiment(
        "Pause the lease holder, with fencing",
        watch: "Storage rejects worker1's late write, because its token is stale.",
        needsNewRun: true,
        steps: [
          "set fencing all", "set workload off", "op worker1 add nuts", "wait 600ms", "freeze worker1 for 4s",
          "op worker2 add aspirin",
        ]),
      Experiment(
        "Crash the lock service",
        watch: "No one can get a lease, so all writes stop.",
        steps: ["crash lock"]),
    ])
}
