import Engine
import Figures

extension ReplicatedKV: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.requests(every: .milliseconds(150), ["user write greeting hello$n", "user read greeting"])],
    experiments: [
      Experiment(
        "Crash the client's server",
        watch: "The client's request to n2 times out, and its retry goes to n3.",
        steps: ["crash n2"]),
      Experiment(
        "Cut a replica off from the leader",
        watch: "n2 misses new writes, but keeps serving its stale copy.",
        steps: ["cut n1-n2", "op n1 write greeting bye"]),
      Experiment(
        "Crash the leader",
        watch: "Reads still work, but no write can be acknowledged without n1.",
        steps: ["crash n1"]),
    ])
}

extension PingStream: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: ["set count 12", "set interval 200ms"],
    workload: [.timer("next"), .restart(after: .seconds(3))],
    experiments: [
      Experiment(
        "Lose, delay and duplicate messages",
        watch: "n2 never gets 1, gets 3 before 2, and gets 4 twice.",
        steps: [
          "drop {n1>n2 number}", "wait 200ms", "hold n1>n2 number#2", "wait 300ms", "release n1>n2 number#2",
          "wait 120ms", "duplicate n1>n2 number#4",
        ]),
      Experiment(
        "Lose a segment over TCP",
        watch: "n2 holds later numbers back until the lost one is retransmitted.",
        steps: ["set transport tcp", "drop {n1>n2 segment}"]),
      Experiment(
        "Cut the link",
        watch: "n1 keeps sending, and can't tell that nothing arrives.",
        steps: ["wait 500ms", "cut n1-n2"]),
    ])
}

extension RPC: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: ["set opening 10000"],
    workload: [.requests(every: .milliseconds(600), ["user pay o$n 10"])],
    experiments: [
      Experiment(
        "Lose a reply, with no idempotency key",
        watch: "The client times out and retries, so one order is charged twice.",
        steps: ["set dedupe off", "drop {server>user reply}", "set workload off"]),
      Experiment(
        "Lose a reply, with idempotency keys",
        watch: "The server recognizes the retry's key, and charges only once.",
        steps: ["set dedupe atomic", "drop {server>user reply}", "set workload off"]),
      Experiment(
        "Crash the server",
        watch: "All the client sees is a timeout, just as if a message were lost.",
        steps: ["crash server"]),
    ])
}

extension HeartbeatFD: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["link all 60ms"],
    workload: [],
    experiments: [
      Experiment(
        "Pause a healthy node",
        watch: "The monitor will suspect n2, although it's only paused for 4 s.",
        steps: ["freeze n2 for 4s"]),
      Experiment(
        "Crash a node",
        watch: "The monitor can't know until the timeout has passed.",
        steps: ["crash n3"]),
      Experiment(
        "Shorten the timeout",
        watch: "n3's heartbeats are sometimes late, so it's falsely suspected.",
        steps: ["set timeout 300ms", "set late 30"]),
    ])
}

extension QueueServer: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    experiments: [
      Experiment(
        "Start a retry storm",
        watch: "The server stalls for 3 s, and retries keep it overloaded long after.",
        steps: ["set queue_cap 0", "freeze server for 3s"]),
      Experiment(
        "Stall the server, with a retry budget",
        watch: "Retries are capped at 10%, so the queue drains after the stall.",
        steps: ["set queue_cap 0", "set budget on", "freeze server for 3s"]),
      Experiment(
        "Double the traffic",
        watch: "The queue fills up, and the server sheds the excess load.",
        steps: ["set rate 160"]),
    ])
}

extension TwoGenerals: Playable {
  static let playground = Playground(
    slowdown: 1,
    setup: ["set nights 10000", "set dawn 4s"],
    workload: [.timer("dusk")],
    experiments: [
      Experiment(
        "Capture the acknowledgment",
        watch: "g2 attacks alone, because g1 never learns that the plan arrived.",
        steps: ["drop {g2>g1 ack}"]),
      Experiment(
        "Acknowledge the acknowledgment",
        watch: "The last message can still be lost, and now g1 attacks alone.",
        steps: ["set k 2", "drop {g1>g2 ack}"]),
      Experiment(
        "Send more messengers",
        watch: "With 30% loss, four messengers make failure rare but not impossible.",
        steps: ["link g1-g2 1s loss 30%", "set copies 4"]),
    ])
}
