import Engine
import Figures

extension Bigtable: Playable {
  static let playground = Playground(
    slowdown: 2,
    clients: [.sticky, .redirects],
    workload: [
      .requests(
        every: .milliseconds(400),
        ["west write ana $n", "east read ana", "east write tom $n", "west read tom"])
    ],
    operatorRequests: ["flush", "merge", "compact"],
    requests: [
      RequestPreset(
        "w", "Write",
        choices: [
          "Set ana to 20": "write ana 20", "Set ana to 90": "write ana 90", "Set tom to 50": "write tom 50",
          "Set tom to 70": "write tom 70", "Set ana:pet to cat": "write ana:pet cat",
        ]),
      RequestPreset(
        "r", "Read",
        choices: [
          "Read ana": "read ana", "Read tom": "read tom", "Read ana:pet": "read ana:pet",
          "Scan ana's row": "scan ana",
        ]),
      RequestPreset(
        "t", "Compact",
        choices: [
          "Flush ana's memtable": "flush ana", "Merge ana's SSTables": "merge ana",
          "Compact ana's tablet": "compact ana", "Flush tom's memtable": "flush tom",
          "Merge tom's SSTables": "merge tom", "Compact tom's tablet": "compact tom",
        ]),
      RequestPreset("e", "Delete", "delete {}", values: ["ana", "tom", "ana:pet"]),
    ],
    featuredMoves: [.crash, .freeze, .partition],
    experiments: [
      Experiment(
        "Crash a tablet server",
        watch: "When t1's lock expires, another server replays its log and takes over.",
        steps: ["crash t1"]),
      Experiment(
        "Pause a server that ignores its lock",
        watch: "t1 wakes up and serves a stale read from a tablet that has moved.",
        steps: [
          "set check off", "op west write mia 20", "wait 100ms", "freeze t1 for 4s", "wait 3500ms",
          "op east write mia 90", "wait 600ms",
          // By now, west has switched to another server.
          "op t1 read mia",
        ]),
      Experiment(
        "Crash Chubby",
        watch: "The servers can't renew their locks, so they stop serving.",
        steps: ["crash chubby"]),
    ])
}
