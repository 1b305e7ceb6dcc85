import Engine
import Figures

extension SecureChannel: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [.requests(every: .seconds(1), ["ana pay 10"])],
    requests: [
      RequestPreset("w", "Pay", "pay {}", values: ["100", "50", "20"], labeled: "Pay ${}").sent(by: "ana"),
      RequestPreset(
        "b", "Flip", "flip {}", values: ["128", "64", "32", "16", "8", "4", "2", "1"], labeled: "Flip bit {}"
      ).sent(by: "eve"),
      RequestPreset("r", "Resend", "send").sent(by: "eve"),
      RequestPreset("e", "Renumber", "renumber").sent(by: "eve"),
    ],
    featuredMoves: [.set, .drop, .duplicate],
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
