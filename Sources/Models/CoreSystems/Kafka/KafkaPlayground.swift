import Engine
import Figures

extension Kafka: Playable {
  static let playground = Playground(
    slowdown: 4,
    setup: ["link all 50ms"],
    workload: [.requests(every: .milliseconds(250), ["producer send ana $n", "producer send ben $n"])],
    requests: [
      RequestPreset(
        "w", "Send for ana", "send ana {}", values: ["200", "300", "400", "500"], labeled: "Send {} for ana",
        suggesting: .fresh),
      RequestPreset(
        "b", "Send for ben", "send ben {}", values: ["600", "700", "800", "900"], labeled: "Send {} for ben",
        suggesting: .fresh),
    ],
    featuredMoves: [.crash, .freeze, .set, .cut],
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
