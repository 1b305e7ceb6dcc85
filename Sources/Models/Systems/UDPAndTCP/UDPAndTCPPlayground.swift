import Engine
import Figures

extension UDPAndTCP: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: ["set count 12", "set interval 200ms"],
    workload: [.timer("next"), .restart(after: .seconds(3))],
    featuredMoves: [.drop, .link, .set],
    experiments: [
      Experiment(
        "Lose, delay and duplicate messages",
        watch: "n2 never gets 1, gets 3 before 2, and gets 4 twice.",
        steps: [
          "drop {n1>n2 datagram}", "wait 200ms", "hold n1>n2 datagram#2", "wait 300ms",
          "release n1>n2 datagram#2",
          "wait 120ms", "duplicate n1>n2 datagram#4",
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
