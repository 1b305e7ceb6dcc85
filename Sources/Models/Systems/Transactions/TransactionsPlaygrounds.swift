import Engine
import Figures

extension MVCC: Playable {
  static let playground = Playground(
    slowdown: 4,
    workload: [
      .requests(
        every: .milliseconds(400),
        (turns(1, 2, 1, 2, 1, 2) + ["retry t2", "finish t2", "reset"]).map { "app \($0)" })
    ],
    experiments: [
      experiment(
        "Cause write skew", watch: "Each doctor sees two on call, so both leave. Nothing aborts.", .onCall,
        .repeatableRead, turns(1, 2, 1, 2, 1, 2)),
      experiment(
        "Lose an update", watch: "t2 waits for t1's lock, and then overwrites t1's deposit.", .deposits,
        .readCommitted, turns(1, 2, 1, 2, 1, 2)),
      experiment(
        "Cause a deadlock",
        watch: "Each transfer needs the row that the other has locked, so one is aborted.",
        .transfers, .readCommitted, turns(1, 2, 1, 2, 1)),
    ])

  private static func turns(_ sessions: Int...) -> [String] { sessions.map { "next t\($0)" } }

  private static func experiment(
    _ title: String, watch: String, _ application: Application, _ level: MVCCDatabase.Level, _ turns: [String]
  ) -> Experiment {
    let setup = [
      "set workload off", "set application \(application.rawValue)", "set isolation \(level.rawValue)",
    ]
    return Experiment(
      title, watch: watch, steps: setup + ["op app reset"] + turns.flatMap { ["wait 300ms", "op app \($0)"] })
  }
}

extension TwoPhaseCommit: Playable {
  static let playground = Playground(
    slowdown: 10,
    workload: [.requests(every: .milliseconds(300), ["ana transfer 100", "ana return 100"])],
    experiments: [
      Experiment(
        "Crash the coordinator after the votes",
        watch: "Both branches voted yes, so they hold their locks and wait for paris.",
        steps: ["await {milan>paris yes}", "crash paris"]),
      Experiment(
        "Crash a branch before it votes",
        watch: "The coordinator times out, and aborts the transfer everywhere.",
        steps: ["await {paris>milan prepare}", "crash milan"]),
      Experiment(
        "Lose the decision",
        watch: "milan stays locked until it asks the coordinator what was decided.",
        steps: ["drop {paris>milan commit}"]),
    ])
}

extension TrueTime: Playable {
  static let playground = Playground(
    slowdown: 20,
    setup: ["set epsilon 30ms", "clock west +25ms", "clock east -25ms"],
    workload: [
      .requests(
        every: .milliseconds(250),
        ["app transfer x y", "app audit east now", "app transfer y x", "app audit east now"])
    ],
    experiments: [
      Experiment(
        "Crash the coordinator's region",
        watch: "Row y stays locked until shard X has a new leader, which finishes the transfer.",
        steps: ["await {east>west prepared}", "crash west"]),
      Experiment(
        "Read without waiting for the safe time",
        watch: "The audit sees the transfer on shard X, but not yet on shard Y.",
        steps: ["set safe_time off", "await {west>east committed}", "op app audit west now"]),
      Experiment(
        "Skip commit wait",
        watch: "The later transaction gets the earlier timestamp, as east's clock is slow.",
        needsNewRun: true, steps: ["set wait off", "op app chain x y"]),
    ])
}
