import Engine
import Figures

extension CRDT: Playable {
  private static let items = ["milk", "eggs", "tea", "jam"]

  static let playground = Playground(
    slowdown: 2,
    setup: ["link all 150ms"],
    workload: [
      .requests(every: .milliseconds(400), ["ann like", "ben like", "eve like", "ann like", "ben unlike"])
    ],
    requests: [
      RequestPreset("l", "Like", "like"),
      RequestPreset("y", "Unlike", "unlike"),
      RequestPreset("i", "Add", "add {}", values: items, suggesting: .fresh),
      RequestPreset("e", "Remove", "remove {}", values: items, suggesting: .latest),
      RequestPreset("r", "Read", "read"),
    ],
    timers: [TimerPreset("t", "Sync now", timer: "send")],
    featuredMoves: [.partition, .set, .duplicate],
    experiments: [
      Experiment(
        "Partition the replicas",
        watch: "The counts diverge.",
        advice: "\(press: .heal) to heal, and they merge with nothing lost.",
        steps: ["partition n1 ann | rest"]),
      Experiment(
        "Duplicate an update to a plain counter",
        watch: "n2 counts the same likes twice, and the replicas never agree again.",
        steps: ["set type counter", "op ann like", "duplicate {n1>n2 update}"]),
      Experiment(
        "Add and remove an item concurrently",
        watch: "In an OR-set, the add wins on every replica.",
        steps: [
          "set type or-set", "set workload off", "op ann add milk", "wait 1500ms", "op ann remove milk",
          "op ben add milk",
        ]),
    ])

  /// Only the counter or the cart is on the screen, so a change to the other would seem to do nothing.
  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    switch request {
    case .like, .unlike: !run.system.type.isSet
    case .add, .remove: run.system.type.isSet
    case .read: true
    }
  }
}
