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

extension SeatBooking: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [
      .requests(
        every: .milliseconds(250), ["ana book 12B", "ben book 12C", "ana cancel 12B", "ben cancel 12C"])
    ],
    experiments: [
      Experiment(
        "Race for the last seat",
        watch: "Both servers see 12A free before either claims it, so it's sold twice.",
        steps: ["set mode check_then_write", "op ana book 12A", "op ben book 12A", "set workload off"]),
      Experiment(
        "Race with compare-and-set",
        watch: "dublin grants only the first claim, and turns the second one down.",
        steps: ["set mode compare_and_set", "op ana book 12A", "op ben book 12A", "set workload off"]),
      Experiment(
        "Crash dublin",
        watch: "No seat can be sold while the node that decides is down.",
        steps: ["crash dublin"]),
    ])
}

extension QuorumKV: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.requests(every: .milliseconds(150), ["west write price $n0", "mid read price"])],
    experiments: [
      Experiment(
        "Shrink the quorums",
        watch: "With R = W = 1, n3 answers reads alone, and misses the writes.",
        steps: ["set w 1", "set r 1", "partition n1 n2 west | n3 far mid east"]),
      Experiment(
        "Crash one replica",
        watch: "Two of three replicas are still a quorum, so nothing fails.",
        steps: ["crash n2"]),
      Experiment(
        "Crash two replicas",
        watch: "Neither reads nor writes can reach a quorum.",
        steps: ["crash n2", "crash n3"]),
    ])
}

extension Forum: Playable {
  static let playground = Playground(
    slowdown: 3,
    workload: [
      .requests(
        every: .milliseconds(400),
        [
          "alice write question q$n", "alice read question", "bob read question", "bob write answer a$n",
          "carol read answer", "carol read question",
        ])
    ],
    experiments: [
      Experiment(
        "Move alice to a lagging replica",
        watch: "alice fails over to eu just after posting, and misses her own post.",
        needsNewRun: true,
        steps: [
          "set workload off", "op alice write post hello", "wait 20ms", "crash us", "op alice read post",
        ]),
      Experiment(
        "Let answers overtake their questions",
        watch: "asia gets bob's answers from eu, but not the questions from us.",
        steps: ["set delivery fifo", "cut us-asia"]),
      Experiment(
        "Cut a link with causal delivery",
        watch: "asia holds back each answer, because it doesn't have the question.",
        steps: ["set delivery causal", "cut us-asia"]),
    ])
}

extension Dynamo: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [
      .requests(
        every: .milliseconds(200),
        [
          "mia add cart book", "tom read cart", "tom add cart hat", "mia remove cart book",
          "tom remove cart hat",
        ])
    ],
    experiments: [
      Experiment(
        "Partition the ring",
        watch: "Both sides accept a write, with hints for replicas they can't reach.",
        needsNewRun: true,
        steps: [
          "set workload off", "partition A B mia | C D E tom", "op mia add cart pen", "op tom add cart mug",
        ]),
      Experiment(
        "Crash a replica",
        watch: "With W = 3, another node stands in for C, and keeps a hint for it.",
        steps: ["set w 3", "crash C"]),
      Experiment(
        "Partition without hinted handoff",
        watch: "The side that lacks a quorum of home replicas can't write.",
        steps: ["set handoff off", "partition A B mia | C D E tom"]),
    ])
}

extension CRDT: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["link all 150ms"],
    workload: [
      .requests(every: .milliseconds(400), ["ann like", "ben like", "eve like", "ann like", "ben unlike"])
    ],
    experiments: [
      Experiment(
        "Partition the replicas",
        watch: "The counts diverge. Press P to heal, and they merge with nothing lost.",
        steps: ["partition n1 ann | n2 n3 ben eve"]),
      Experiment(
        "Duplicate an update to a plain counter",
        watch: "n2 counts the same likes twice, and the replicas never agree again.",
        steps: ["set type counter", "duplicate {n1>n2 update}"]),
      Experiment(
        "Add and remove an item concurrently",
        watch: "In an OR-set, the add wins on every replica.",
        steps: [
          "set type or-set", "set workload off", "op ann add milk", "wait 1500ms", "op ann remove milk",
          "op ben add milk",
        ]),
    ])
}

extension Register3: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.requests(every: .milliseconds(200), ["west write phone v$n", "east read phone"])],
    experiments: [
      Experiment(
        "Partition, and stay available",
        watch: "n3 keeps answering from its own copy, so east reads stale values.",
        steps: ["set mode local", "partition n1 n2 west mid | n3 east"]),
      Experiment(
        "Partition, and stay consistent",
        watch: "n3 can't reach a majority, so east gets no answer at all.",
        steps: ["set mode majority", "partition n1 n2 west mid | n3 east"]),
      Experiment(
        "Crash a replica",
        watch: "The other two are a majority, so reads and writes carry on.",
        steps: ["crash n2"]),
    ])
}
