import Engine
import Figures
import Maelstrom

extension Workload {
  /// The delay between nodes in free play. Maelstrom's default is none, which would leave nothing to see.
  package var watchableLatency: Duration {
    switch self {
    case .broadcast, .gSet, .gCounter, .pnCounter: .milliseconds(100)
    default: .milliseconds(50)
    }
  }

  /// Whether a node can serve every request without talking to another.
  fileprivate var isLocal: Bool { self == .echo || self == .uniqueIDs }

  fileprivate var requestPresets: [RequestPreset] {
    // The keys are 0 and 1, and the background requests write numbers from 10 up.
    let numbers = (2...9).map(String.init)
    return switch self {
    case .echo:
      [RequestPreset("e", "Echo", "echo {}", values: ["hello", "hola", "ciao"], suggesting: .fresh)]
    case .uniqueIDs: [RequestPreset("i", "Generate an ID", "generate")]
    case .broadcast:
      [
        RequestPreset("b", "Broadcast", "broadcast {}", values: numbers, suggesting: .fresh),
        RequestPreset("r", "Read", "read"),
      ]
    case .gSet:
      [
        RequestPreset("i", "Add", "add {}", values: numbers, suggesting: .fresh),
        RequestPreset("r", "Read", "read"),
      ]
    case .gCounter:
      [RequestPreset("i", "Add", "add {}", values: ["1", "2", "5"]), RequestPreset("r", "Read", "read")]
    case .pnCounter:
      [
        RequestPreset("i", "Add", "add {}", values: ["1", "2", "5"]),
        RequestPreset("e", "Subtract", "add -{}", values: ["1", "2", "5"]),
        RequestPreset("r", "Read", "read"),
      ]
    case .linKV:
      [
        RequestPreset("w", "Write", "write 0 {}", values: numbers, suggesting: .fresh),
        RequestPreset("r", "Read", "read 0"),
        RequestPreset(
          "e", "Swap", "cas 0 {} 0", values: numbers, labeled: "Swap {} for 0", suggesting: .latest),
      ]
    case .txnListAppend:
      [
        RequestPreset(
          "w", "Append to 0", "txn append 0 {} r 1", values: numbers, labeled: "Append {} to key 0",
          suggesting: .fresh),
        RequestPreset(
          "e", "Append to 1", "txn r 0 append 1 {}", values: numbers, labeled: "Append {} to key 1",
          suggesting: .fresh), RequestPreset("r", "Read both", "txn r 0 r 1"),
      ]
    case .txnRWRegister:
      [
        RequestPreset(
          "w", "Write key 0", "txn w 0 {} r 1", values: numbers, labeled: "Set key 0 to {}",
          suggesting: .fresh),
        RequestPreset(
          "e", "Write key 1", "txn r 0 w 1 {}", values: numbers, labeled: "Set key 1 to {}",
          suggesting: .fresh), RequestPreset("r", "Read both", "txn r 0 r 1"),
      ]
    case .kafka:
      [
        RequestPreset("w", "Send", "send a {}", values: numbers, suggesting: .fresh),
        RequestPreset("r", "Poll", "poll a 0"),
        RequestPreset(
          "t", "Commit", "commit_offsets a {}", values: ["0", "1", "2", "3"], labeled: "Commit offset {}"),
        RequestPreset("l", "List offsets", "list_committed_offsets a"),
      ]
    case .election: []
    }
  }
}

extension ClusterOptions {
  /// How the cluster opens in free play.
  var playground: Playground {
    // A larger cluster gets more requests, so that each node still hears from a client now and then.
    let interval = Duration.milliseconds(workload.isLocal ? 500 : max(100, min(400, 1_250 / nodeCount)))
    return Playground(
      slowdown: slowdown, workload: requests.isEmpty ? [] : [.requests(every: interval, requests)],
      requests: workload.requestPresets, experiments: experiments)
  }

  /// A slowdown that keeps a message on the screen long enough to follow.
  private var slowdown: Int {
    guard latency > .zero, !workload.isLocal else { return 1 }
    return [1, 2, 4].first { latency * $0 >= .milliseconds($0 == 4 ? 50 : 400) } ?? 10
  }

  /// The workload's sample requests, once for each node. A read goes to the far side of the cluster from the
  /// write before it, which is where it's most likely to be stale.
  private var requests: [String] {
    (0..<nodeCount).flatMap { round in
      // `$n` only counts whole passes through the list, so each round appends its own digits to it.
      let number = "$n" + (nodeCount > 10 && round < 10 ? "0" : "") + String(round)
      return workload.sampleRequests.enumerated().map { index, request in
        let client = (round + index * (nodeCount / 2)) % nodeCount + 1
        return "c\(client) \(request.replacing("$n", with: number))"
      }
    }
  }

  private var experiments: [Experiment] {
    let node = workload == .election ? "{leader}" : "n0"
    let name = workload == .election ? "the leader" : node
    let restart = Experiment(
      "Crash \(name), and restart it", watch: "\(node) is down for 2 s, and comes back with an empty memory.",
      steps: ["crash \(node)", "wait 2s", "restart \(node)"])
    let freeze = Experiment(
      "Freeze \(name) for 2 s", watch: "\(node) will wake up to a backlog of messages and overdue timers.",
      steps: ["freeze \(node) for 2s"])
    guard nodeCount > 1, !workload.isLocal else { return [restart, freeze] }
    let isolate = Experiment(
      "Cut \(name) off for 5 s", watch: "\(node) can't reach its peers for 5 s. \(partitionQuestion)",
      steps: ["isolate \(node)", "wait 5s", "heal"])
    return [isolate, restart, freeze]
  }

  private var partitionQuestion: String {
    switch workload {
    case .election: "Do they elect a new leader?"
    case .linKV, .txnListAppend, .txnRWRegister, .kafka: "Does it keep answering?"
    default: "Does it catch up afterward?"
    }
  }
}
