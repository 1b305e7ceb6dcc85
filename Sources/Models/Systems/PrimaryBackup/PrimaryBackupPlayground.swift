import Engine
import Figures

extension PrimaryBackup: Playable {
  static let playground = Playground(
    slowdown: 4,
    clients: [.sticky, .redirects],
    workload: [.requests(every: .milliseconds(300), ["user add v$n"])],
    operatorRequests: ["promote"],
    requests: [
      RequestPreset("w", "Write", "add {}", values: ["ana", "ben", "eve", "mia", "tom"], suggesting: .fresh)
        .sent(by: "user", "n2"),
      RequestPreset("r", "Read", "read").sent(by: "user", "n2"),
      RequestPreset("t", "Promote", "promote").sent(by: "n2", "n1"),
    ],
    featuredMoves: [.crash, .partition, .set],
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

  /// Only a backup can be promoted, and only a primary takes requests from someone at its console.
  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    if run.roster.isClient(sender) { return true }
    let isPrimary = run.latestProcess(at: sender)?.disk.role == .primary
    return if case .promote = request { !isPrimary } else { isPrimary }
  }
}
