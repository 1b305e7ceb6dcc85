import Engine
import Figures

extension HeartbeatFailover: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(400), ["west write cart book$n", "west read cart"])],
    experiments: [
      Experiment(
        "Cut the primary off",
        watch: "A backup takes over while {primary} carries on: that's split brain.",
        steps: ["set rule alone", "isolate {primary}", "wait 900ms", "op east write cart lamp"]),
      Experiment(
        "Crash the primary",
        watch: "The heartbeats from {primary} stop, and a backup takes over.",
        steps: ["crash {primary}"]),
      Experiment(
        "Cut the primary off, with majority rule",
        watch: "{primary} can't acknowledge writes alone, so only one side accepts them.",
        steps: ["set rule majority", "isolate {primary}", "wait 900ms", "op east write cart lamp"]),
    ])
}

extension Voting: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(every: .milliseconds(600), ["n1 campaign", "n2 campaign"]), .restart(after: .seconds(3)),
    ],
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

extension BankBroadcast: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(every: .milliseconds(700), ["n2 deposit", "n3 interest"]), .restart(after: .seconds(4)),
    ],
    experiments: [
      Experiment(
        "Race two updates under causal broadcast",
        watch: "The updates are concurrent, so n2 and n3 each deliver their own first.", needsNewRun: true,
        steps: ["set broadcast causal", "op n2 deposit", "op n3 interest"]),
      Experiment(
        "Crash a best-effort sender halfway",
        watch: "n1 gets the deposit, but nobody passes it on to n3.", needsNewRun: true,
        steps: ["set broadcast best_effort", "cut n2>n3", "op n2 deposit", "wait 50ms", "crash n2"]),
      Experiment(
        "Crash the sequencer",
        watch: "In total order broadcast, new updates are held back until n1 returns.", needsNewRun: true,
        steps: ["crash n1", "op n2 deposit"]),
    ])
}

extension Raft: Playable {
  static let playground = Playground(
    slowdown: 20,
    workload: [
      .requests(
        every: .milliseconds(200), ["west write cart book", "east write cart lamp", "west write cart vase"])
    ],
    experiments: [
      Experiment(
        "Crash the leader",
        watch: "With {leader} gone, the first follower to time out starts an election.",
        steps: ["crash {leader}"]),
      Experiment(
        "Cut the leader off",
        watch: "{leader} can't commit alone, and the majority elects a new leader.",
        steps: ["isolate {leader}"]),
      Experiment(
        "Cut a follower off",
        watch: "{follower} falls behind, and keeps starting elections that it can't win.",
        steps: ["isolate {follower}"]),
    ])
}

extension RaftReconfig: Playable {
  static let playground = Playground(
    slowdown: 20,
    workload: [.requests(every: .milliseconds(200), ["west write cart book", "west write cart lamp"])],
    experiments: [
      Experiment(
        "Grow to five servers",
        watch: "New servers catch up as learners, and then join through joint consensus.",
        steps: ["await {leader}", "op west add n4 n5"]),
      Experiment(
        "Remove the leader",
        watch: "{leader} commits its own removal and steps down, and the others elect a leader.",
        steps: ["op west remove {leader}"]),
      Experiment(
        "Switch to five during a partition",
        watch: "Three of the five and two of the original three are both majorities.",
        steps: [
          "set change direct", "set learners off", "partition {leader} n4 n5 | rest", "op {leader} add n4 n5",
        ]),
    ])
}

extension Synod: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [
      .requests(every: .milliseconds(150), ["p1 propose mia", "p2 propose tom"]),
      .restart(after: .seconds(1)),
    ],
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
