import Engine
import Figures

extension GFS: Playable {
  private static let sampleChunks = ["7", "3", "14", "20"]

  static let playground = Playground(
    slowdown: 2,
    workload: [
      .requests(
        every: .milliseconds(500), ["user read 7", "user append 3 v$n", "user read 14", "user read 20"])
    ],
    operatorRequests: ["flip"],
    requests: [
      RequestPreset(
        "r", "Read", "read {}", values: sampleChunks, labeled: "Read chunk {}", suggesting: .latest),
      RequestPreset(
        "w", "Append",
        choices: [
          "Append ana to 7": "append 7 ana", "Append ben to 7": "append 7 ben",
          "Append eve to 3": "append 3 eve", "Append mia to 14": "append 14 mia",
          "Append tom to 20": "append 20 tom",
        ]),
      RequestPreset("b", "Corrupt", "flip {}", values: sampleChunks, labeled: "Corrupt chunk {}").sent(
        by: "s1", "s2", "s3", "s4", "s5", "s6"),
    ],
    featuredMoves: [.crash, .set, .partition],
    experiments: [
      Experiment(
        "Destroy a chunkserver's disk",
        watch: "Once s1's lease expires, the master re-replicates its chunks.",
        steps: ["set lease 1s", "crash s1 wipe"]),
      Experiment(
        "Destroy two disks at once",
        watch: "Chunks with a single replica left are repaired first.",
        steps: ["crash s1 wipe", "crash s4 wipe"]),
      Experiment(
        "Crash the master",
        watch: "Appends and repairs stop. A read works only if its location is cached.",
        steps: ["crash master"]),
    ])

  /// A server can corrupt only a chunk that it stores.
  static func offers(_ request: Request, from sender: NodeID, in run: Simulation<Self>) -> Bool {
    guard case .flip(let chunk) = request else { return true }
    return run.latestProcess(at: run.roster.nearestNode(to: sender) ?? sender)?.disk[chunk] != nil
  }
}
