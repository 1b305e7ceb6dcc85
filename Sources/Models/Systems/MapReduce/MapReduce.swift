import Engine

/// A MapReduce job that counts the words on a set of pages, and gets the right answer even if workers fail.
///
/// The algorithm is in `MapReduceMachine.swift`.
///
/// It's safe to run a task twice because tasks are deterministic, and because a reduce task's output
/// atomically replaces any earlier version. Two classic bugs break these assumptions. With `output append`,
/// output is appended to the index, so words are counted twice. With `partitioner clock`, the current time
/// decides which reduce task gets a word, so rerunning a map task can send a word to two reduce tasks, or to
/// none.
///
/// The model follows §3.1, §3.3 and §3.6 of the MapReduce paper. The second bug is SPARK-23207.
struct MapReduce: System {
  enum OutputMode: String, CaseIterable, Sendable { case rename, append }
  enum Partitioner: String, CaseIterable, Sendable { case hash, clock }

  var usesBackupTasks = true
  var taskTime = Duration.seconds(2)
  var timeout = Duration.seconds(2)
  var output = OutputMode.rename
  var partitioner = Partitioner.hash

  init() {}

  static let description = SystemDescription(
    name: "mapreduce", version: 4, title: "MapReduce",
    summary: "A master splits a word count across six workers.",
    sources: ["Dean and Ghemawat, MapReduce: Simplified Data Processing on Large Clusters, OSDI 2004"],
    omissions:
      "combiners, data locality, transferring the input, shuffling while map tasks are still running, "
      + "aborting the job when the master fails (ours resumes it), canceling a task that its backup has "
      + "beaten, and timeouts of minutes (ours defaults to 2 seconds)",
    algorithmFile: "Systems/MapReduce/MapReduceMachine.swift",
    nodes: ["w1", "w2", "w3", "w4", "w5", "w6", "master", "index"], accepts: .count(5...12))

  static let latency = Duration.milliseconds(1)
  /// The service time of one step. Tasks run as a series of steps, so that slowing a worker down by a factor
  /// of ten makes its tasks take ten times as long.
  static let stepTime = Duration.milliseconds(10)
  var timePerEvent: Duration { Self.stepTime }
  static let heartbeatInterval = Duration.milliseconds(500)

  static let parameters: [Parameter<MapReduce>] = [
    .flag(
      "backup", label: "Backup tasks", \.usesBackupTasks,
      "whether idle workers run backup copies of straggling tasks"),
    .time("task_time", \.taskTime, .milliseconds(100)...(.seconds(10)), "how long a task takes"),
    .time(
      "timeout", \.timeout, .seconds(1)...(.seconds(20)),
      "how long a worker can be silent before the master declares it dead"),
    .choice("output", \.output, "whether a task's output replaces earlier output or is added to it"),
    .choice("partitioner", \.partitioner, "how words are partitioned among reduce tasks"),
  ]

  static let metrics: [Metric<MapReduce>] = [
    Metric("job_time", .time, "how long the job took; nil until it finishes") {
      $0.index?.completionTime.map { .time($0 - .zero) } ?? .none
    },
    Metric("counted", .int, "how many words the index has counted so far") {
      .int($0.index?.totalCount ?? 0)
    },
    Metric("expected", .int, "how many words the pages contain") { _ in .int(Index.expectedTotal) },
    Metric("right", .bool, "whether the index is complete and every count is correct") {
      .bool($0.index?.isCorrect ?? false)
    },
  ]

  static let tables: [Table<MapReduce>] = [
    Table(
      "tasks", "every task attempt, earliest first",
      [
        FieldSchema("worker", .node, "the worker that ran it"),
        FieldSchema("task", .text, "m1 to m24, or r1 to r6"),
        FieldSchema("begin", .time, "when it started"),
        FieldSchema("end", .time, "when it ended; nil while running"),
        FieldSchema(
          "state", .symbol(["done", "runs", "copy", "lost"]),
          "copy: a backup of a running task; lost: its output is gone"),
        FieldSchema("kind", .symbol(["map", "reduce"]), "whether it counts words or adds up counts"),
        FieldSchema("again", .bool, "whether this task had already been completed once"),
      ]
    ) { run in
      var firstCompletions: [TaskID: Instant] = [:]
      let attempts = run.taskAttempts
      for (_, attempt) in attempts where attempt.isFinished {
        firstCompletions[attempt.task] = min(firstCompletions[attempt.task] ?? attempt.end, attempt.end)
      }
      return attempts.map { worker, attempt in
        let isRerun = if let end = firstCompletions[attempt.task] { end <= attempt.start } else { false }
        return [
          .node(worker), .text(attempt.task.description), .time(attempt.start - .zero),
          attempt.isOver ? .time(attempt.end - .zero) : .none, .text(attempt.state),
          .text(attempt.task.isMap ? "map" : "reduce"), .bool(isRerun),
        ]
      }
    },
    Table(
      "words", "the twenty most frequent words in the index",
      [FieldSchema("word", .text, "the word"), FieldSchema("count", .int, "how often it occurs")]
    ) { run in
      let words = run.index?.wordCounts.sorted { ($1.count, $0.word) < ($0.count, $1.word) } ?? []
      return words.prefix(20).map { [.text($0.word), .int($0.count)] }
    },
  ]

  static let invariants = [
    Invariant<Machine>.atEachNode("the finished index has the correct counts") {
      $0.disk.index.completionTime == nil || $0.disk.index.isCorrect
    }
  ]

  static let eventualInvariants = [
    Invariant<Machine>("the index is complete") { machines in
      machines.contains { $0.disk.index.completionTime != nil }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(40)

  /// Long enough to detect a dead worker and then run every task again.
  var recoveryTime: Duration { .seconds(10) + timeout + taskTime * 14 }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Machine.Disk>) -> Machine {
    var disk = Machine.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return Machine(id: id, nodes: nodes, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Machine) { node.settings = self }
}

extension MapReduce.Machine {
  static let fields: [NodeField<Self>] = [
    NodeField("task", .text, "on a worker: its current task") { node in
      node.task.map { .text($0.description) } ?? .none
    },
    NodeField("outputs", .int, "on a worker: how many map outputs are on its disk") {
      $0.isWorker ? .int($0.mapOutputs.count) : .none
    },
    NodeField("words", .int, "on the index: how many words it has counted") {
      $0.id == $0.indexID ? .int($0.disk.index.totalCount) : .none
    },
  ]

  var badge: Badge {
    let isIndex = id == indexID
    let text = isIndex && disk.index.completionTime != nil ? "DONE" : task?.description ?? ""
    return Badge(text, tone: isIndex ? .strong : .plain)
  }
}

extension Simulation<MapReduce> {
  /// The job's output, or nil if the disk that stores it has been destroyed.
  var index: MapReduce.Index? {
    let store = NodeID(setup.roster.nodes.count - 1)
    return (condition(of: store) == .down ? replicas[store.index].disk : latestProcess(at: store)?.disk)?
      .index
  }

  /// Every worker's task attempts, ordered by start time.
  var taskAttempts: [(worker: NodeID, attempt: MapReduce.Attempt)] {
    let allAttempts = setup.roster.nodes.indices.map(NodeID.init).flatMap { id in
      var attempts = latestProcess(at: id)?.attempts ?? []
      if condition(of: id) == .down { attempts = attempts.map(\.afterCrash) }
      return attempts.map { (worker: id, attempt: $0) }
    }
    return allAttempts.sorted { ($0.attempt.start, $0.worker) < ($1.attempt.start, $1.worker) }
  }
}
