import Engine
import Figures

extension SecureChannel: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .seconds(1), ["ana pay 10"])],
    experiments: [
      Experiment(
        "Tamper with an encrypted order",
        watch: "eve can't read the order, but flipping a bit still changes the amount.",
        needsNewRun: true,
        steps: [
          "set protection encrypted", "set workload off", "op ana pay 100", "wait 300ms", "op eve flip 128",
          "op eve send",
        ]),
      Experiment(
        "Replay an order that has a MAC",
        watch: "The copy is authentic, so the bank pays twice.",
        needsNewRun: true,
        steps: ["set protection mac", "set workload off", "op ana pay 100", "wait 300ms", "op eve send"]),
      Experiment(
        "Replay a numbered order",
        watch: "The bank has seen this sequence number, so it rejects the copy.",
        needsNewRun: true, steps: ["set workload off", "op ana pay 100", "wait 300ms", "op eve send"]),
    ])
}

extension ServiceIdentity: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .milliseconds(700), ["gateway home ana", "gateway account ben"])],
    experiments: [
      Experiment(
        "Trust the internal network",
        watch: "The intruder in recs asks billing for a card, and simply gets it.",
        steps: ["set check nothing", "op recs ask billing card ben"]),
      Experiment(
        "Check only who's calling",
        watch: "billing trusts profile, so the intruder gets profile to ask for it.",
        steps: ["set check caller", "op recs ask profile card ben"]),
      Experiment(
        "Require scoped tokens",
        watch: "The intruder has no token for cards, so the request is denied.",
        steps: ["set check scoped", "op recs ask profile card ana"]),
    ])
}

extension ByzantineGenerals: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.timer("begin")],
    experiments: [
      Experiment(
        "Leave only three generals",
        watch: "With one traitor among three, ann can't tell who is lying.",
        needsNewRun: true, steps: ["set generals 3", "set traitor bob", "set to_ann retreat"]),
      Experiment(
        "Make the commander the traitor",
        watch: "The lieutenants get different orders, but still agree by majority.",
        steps: ["set traitor commander", "set to_ann attack", "set to_bob retreat", "set to_cal attack"]),
      Experiment(
        "Add a second traitor",
        watch: "Four generals can't tolerate two traitors, so ann and cal disagree.",
        steps: ["set traitor both", "set to_ann attack", "set to_cal retreat"]),
    ])
}

extension FactoryFloor: Playable {
  static let playground = Playground(
    slowdown: 2,
    setup: ["set fire_at 0s"],
    workload: [.timer("measure")],
    experiments: [
      Experiment(
        "Upgrade a sensor before the gateway",
        watch: "The gateway can't parse format v2, so s1's fire goes unnoticed.",
        needsNewRun: true, steps: ["set reads v1", "op s1 upgrade", "set fire_at 1200ms"]),
      Experiment(
        "Lose the cloud during a fire",
        watch: "The alarm rule runs in the cloud, so no alarm goes off.",
        needsNewRun: true, steps: ["set rule cloud", "cut gateway-cloud", "set fire_at 1s"]),
      Experiment(
        "Switch a sensor to Fahrenheit",
        watch: "The reading parses fine but means something else: a false alarm.",
        steps: ["set fahrenheit on", "op s3 upgrade"]),
    ])
}

extension SharedPool: Playable {
  static let playground = Playground(
    slowdown: 1,
    workload: [.timer("arrive")],
    experiments: [
      Experiment(
        "Let a noisy neighbor in",
        watch: "At noon, the video studio's burst queues ahead of the shop's requests.",
        needsNewRun: true, steps: ["set policy fifo"]),
      Experiment(
        "Give each tenant a quota",
        watch: "The shop is protected, but servers sit idle while videos wait.",
        needsNewRun: true, steps: ["set policy quota"]),
      Experiment(
        "Shrink the pool",
        watch: "Four servers can't keep up, and every tenant waits.",
        steps: ["set servers 4"]),
    ])
}
