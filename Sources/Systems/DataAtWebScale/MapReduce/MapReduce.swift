import Engine

/// A MapReduce job that counts the words in this course, and gets the right answer even when workers fail.
///
/// The master assigns 24 map tasks, each of which counts the words on a few pages, and then 6 reduce tasks,
/// each of which sums the counts for one partition of the words. Map output is stored on the worker's local
/// disk, so when a worker fails, its map tasks have to run again elsewhere. With `backup on`, idle workers
/// run backup copies of straggling tasks.
///
/// It's safe to run a task twice because tasks are deterministic, and because a reduce task's output
/// atomically replaces any earlier version. Two classic bugs break these assumptions. With `output append`,
/// output is appended to the index, so words are counted twice. With `partitioner clock`, the current time
/// decides which reduce task gets a word, so rerunning a map task can send a word to two reduce tasks, or to
/// none.
///
/// The model follows §3.1, §3.3 and §3.6 of the MapReduce paper. The second bug is SPARK-23207.
struct MapReduce: System {
  enum Output: String, CaseIterable, Sendable { case rename, append }
  enum Spread: String, CaseIterable, Sendable { case hash, clock }

  var backup = true
  var taskTime = Duration.seconds(2)
  var patience = Duration.seconds(2)
  var output = Output.rename
  var spread = Spread.hash

  init() {}

  static let description = SystemDescription(
    name: "mapreduce", version: 2, title: "MapReduce",
    summary: "A master splits the job of indexing this course across six workers.",
    sources: ["Dean and Ghemawat, MapReduce: Simplified Data Processing on Large Clusters, OSDI 2004"],
    leftOut: "combiners, shuffling while map tasks are still running, and transferring the input",
    shape: .tiers, nodes: ["w1", "w2", "w3", "w4", "w5", "w6", "master", "index"])

  static let latency = Duration.milliseconds(1)
  /// The service time of one step. Tasks run as a series of steps, so that slowing a worker down by a factor
  /// of ten makes its tasks take ten times as long.
  static let step = Duration.milliseconds(10)
  var service: Duration { Self.step }

  static let parameters: [Parameter<MapReduce>] = [
    .flag("backup", \.backup, "whether idle workers run backup copies of straggling tasks"),
    .time("task_time", \.taskTime, .milliseconds(100)...(.seconds(10)), "how long a task takes"),
    .time(
      "timeout", \.patience, .seconds(1)...(.seconds(20)),
      "how long a worker can be silent before the master declares it dead"),
    .choice("output", \.output, "whether a task's output replaces earlier output or is added to it"),
    .choice("partitioner", \.spread, "how words are partitioned among reduce tasks"),
  ]

  static let metrics: [Metric<MapReduce>] = [
    Metric("job_time", .time, "how long the job took; nil until it finishes") {
      $0.index?.completed.map { .time($0 - .zero) } ?? .none
    },
    Metric("counted", .int, "how many words the index has counted so far") { .int($0.index?.counted ?? 0) },
    Metric("expected", .int, "how many words the pages contain") { _ in .int(Index.expected) },
    Metric("right", .bool, "whether the index is complete and every count is correct") {
      .bool($0.index?.isRight ?? false)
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
      let attempts = run.executions
      for (_, attempt) in attempts where attempt.isFinished {
        firstCompletions[attempt.task] = min(firstCompletions[attempt.task] ?? attempt.end, attempt.end)
      }
      return attempts.map { worker, attempt in
        let isRerun = if let end = firstCompletions[attempt.task] { end <= attempt.begin } else { false }
        return [
          .node(worker), .text(attempt.task.description), .time(attempt.begin - .zero),
          attempt.isOver ? .time(attempt.end - .zero) : .none, .text(attempt.state),
          .text(attempt.task.isMap ? "map" : "reduce"), .bool(isRerun),
        ]
      }
    },
    Table(
      "words", "the twenty most frequent words in the index",
      [FieldSchema("word", .text, "the word"), FieldSchema("count", .int, "how often it occurs")]
    ) { run in
      let words = run.index?.words.sorted { ($1.count, $0.word) < ($0.count, $1.word) } ?? []
      return words.prefix(20).map { [.text($0.word), .int($0.count)] }
    },
  ]

  static let invariants = [
    Invariant<Computer>("the finished index has the correct counts") { machines in
      machines.allSatisfy { $0.disk.index.completed == nil || $0.disk.index.isRight }
    }
  ]

  static let eventualInvariants = [
    Invariant<Computer>("the index is complete") { machines in
      machines.contains { $0.disk.index.completed != nil }
    }
  ]

  /// In the worst case, every task has to run again, one at a time on each worker.
  static let settling = Duration.seconds(40)
  var recovery: Duration { .seconds(10) + patience + taskTime * 14 }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Computer.Disk>) -> Computer {
    var disk = Computer.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return Computer(id: id, nodes: nodes, settings: self, disk: disk)
  }

  func adjust(_ node: inout Computer) { node.settings = self }
}

extension Simulation<MapReduce> {
  fileprivate var index: MapReduce.Index? {
    process(lastAt: NodeID(setup.roster.nodes.count - 1))?.disk.index
  }

  /// Every worker's task attempts, ordered by start time.
  fileprivate var executions: [(worker: NodeID, MapReduce.Execution)] {
    let attempts = setup.roster.nodes.indices.map(NodeID.init).flatMap { id in
      let log = process(lastAt: id)?.log ?? []
      return (condition(of: id) == .down ? log.map(\.afterCrash) : log).map { (id, $0) }
    }
    return attempts.sorted { ($0.1.begin, $0.0) < ($1.1.begin, $1.0) }
  }
}

extension MapReduce {
  /// A worker, the master (the second-to-last node) or the file system that stores the index (the last node).
  struct Computer: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case report(Report)
      /// Assigns a task to a worker. For a reduce task, it includes the locations of the map outputs.
      case run(Order)
      /// Requests one partition of the output of these map tasks.
      case fetch(part: Int, of: [TaskID])
      case counts(part: Int, Counts)
      /// Commits a reduce task's output to the index.
      case rename(part: Int, Counts)
      case renamed(part: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case step }

    /// The persistent state of the master and the file system. A worker discards its map output when it
    /// restarts, because those tasks are reassigned anyway.
    struct Disk: Sendable, Readable {
      fileprivate(set) var index = Index()
      /// On the master, the completed reduce tasks.
      fileprivate var finished: [TaskID] = []
      /// Whether this node has started before, which lets the master recognize a restart.
      fileprivate var hasRun = false

      var fields: [Field] {
        [
          Field(name: "words", value: .int(index.counted)),
          Field(name: "finished", value: .list(finished.map { .text($0.description) })),
        ]
      }
    }

    /// What a worker is currently doing.
    enum Stage: Sendable { case idle, fetching, working, writing }

    let id: NodeID
    let nodes: [NodeID]
    var settings: MapReduce
    private(set) var disk: Disk
    private var master: Master
    /// When the master may start assigning tasks.
    private var opening = Instant.zero

    // Worker state.
    private var task: TaskID?
    private var stage = Stage.idle
    private var steps = 0
    /// The input that the current reduce task has fetched so far, by map task.
    private var fetched: [TaskID: [WordCount]] = [:]
    /// The output of each map task completed here, indexed by partition.
    private var kept: [TaskID: [[WordCount]]] = [:]
    private var finished: [TaskID] = []
    private var time: Duration?
    private var reported = Instant.zero
    /// Every task attempt, for the Gantt chart.
    private(set) var log: [Execution] = []

    init(id: NodeID, nodes: [NodeID], settings: MapReduce, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      master = Master(workers: nodes.dropLast(2).count)
    }

    private var masterID: NodeID { nodes[max(0, nodes.count - 2)] }
    private var indexID: NodeID { nodes[nodes.count - 1] }
    private var isWorker: Bool { id.index < nodes.count - 2 }

    static let fields: [NodeField<Computer>] = [
      NodeField("task", .text, "on a worker: its current task") { node in
        node.task.map { .text($0.description) } ?? .none
      },
      NodeField("outputs", .int, "on a worker: how many map outputs are on its disk") {
        $0.isWorker ? .int($0.kept.count) : .none
      },
      NodeField("words", .int, "on the index: how many words it has counted") {
        $0.id == $0.indexID ? .int($0.disk.index.counted) : .none
      },
    ]

    var badge: Badge {
      let isIndex = id == indexID
      let text = isIndex && disk.index.completed != nil ? "DONE" : task?.description ?? ""
      return Badge(text, tone: isIndex ? .strong : .plain)
    }

    mutating func keepMeasures(of previous: Computer) { log = previous.log.map(\.afterCrash) }

    mutating func start(_ io: inout Effects<Self>) {
      if isWorker {
        report(&io)
        return
      }
      // A restarted master collects reports first, so that it doesn't reassign completed tasks.
      if disk.hasRun { opening = io.monotonic + .seconds(1) }
      disk.hasRun = true
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .report(let report):
        disk.finished += report.finished.filter { !$0.isMap && !disk.finished.contains($0) }
        master.hear(report, from: sender, at: io.monotonic)
        handOut(&io)
      case .run(let assignment): take(assignment, &io)
      case .fetch(let part, let mapTasks):
        let counts = mapTasks.compactMap { mapTask in kept[mapTask].map { (mapTask, $0[part]) } }
        if !counts.isEmpty { io.send(.counts(part: part, Counts(counts)), to: sender) }
      case .counts(let part, let counts):
        guard stage == .fetching, task == TaskID.reduces[part] else { return }
        for (mapTask, output) in counts.lists { fetched[mapTask] = output }
        workIfComplete(&io)
      case .rename(let part, let counts):
        disk.index.put(counts.lists.flatMap(\.counts), as: part, settings.output, at: io.monotonic)
        io.send(.renamed(part: part), to: sender)
      case .renamed(let part):
        if stage == .writing, task == TaskID.reduces[part] { finish(&io) }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch stage {
      case .idle, .fetching: report(&io)
      case .working: work(&io)
      case .writing: write(&io)
      }
    }

    // MARK: Master

    private mutating func handOut(_ io: inout Effects<Self>) {
      let now = io.monotonic
      for worker in master.losses(at: now, after: settings.patience) {
        io.note("declares \(worker) dead: no heartbeat for \(settings.patience)")
      }
      if now < opening { return }
      for (worker, assignment) in master.orders(finished: disk.finished, backup: settings.backup, at: now) {
        io.send(.run(assignment), to: worker)
      }
    }

    // MARK: Worker

    /// Reports this worker's status to the master. Unless it's working, it schedules another report.
    private mutating func report(_ io: inout Effects<Self>) {
      let report = Report(task: task, isWaiting: stage == .fetching, finished: finished, time: time)
      io.send(.report(report), to: masterID)
      reported = io.monotonic
      if stage != .working { io.setTimer(.step, after: .milliseconds(500)) }
    }

    private mutating func take(_ assignment: Order, _ io: inout Effects<Self>) {
      // An assignment can be delayed or duplicated.
      if finished.contains(assignment.task) { return }
      if stage == .idle || stage == .fetching && assignment.task != task {
        begin(assignment, at: io.monotonic)
      }
      guard assignment.task == task else { return }
      if assignment.task.isMap, steps == 0 {
        stage = .working
        io.setTimer(.step, after: .zero)
      } else if stage == .fetching {
        fetch(assignment, &io)
      }
    }

    private mutating func begin(_ assignment: Order, at now: Instant) {
      if stage == .fetching { log[log.count - 1].isLost = true }
      task = assignment.task
      stage = .fetching
      steps = 0
      fetched = [:]
      log.append(Execution(task: assignment.task, isCopy: assignment.isCopy, begin: now, end: now))
    }

    /// Fetches the missing input of a reduce task, with one request per worker that has some of it.
    private mutating func fetch(_ assignment: Order, _ io: inout Effects<Self>) {
      let partition = assignment.task.part
      for node in nodes {
        let mapTasks = TaskID.maps.filter { fetched[$0] == nil && assignment.places[$0.index] == node }
        if node == id {
          for mapTask in mapTasks { fetched[mapTask] = kept[mapTask]?[partition] }
        } else if !mapTasks.isEmpty {
          io.send(.fetch(part: partition, of: mapTasks), to: node)
        }
      }
      io.setTimer(.step, after: .seconds(1))
      workIfComplete(&io)
    }

    private mutating func workIfComplete(_ io: inout Effects<Self>) {
      guard fetched.count == TaskID.maps.count else { return }
      stage = .working
      io.setTimer(.step, after: .zero)
    }

    /// Performs one step of the current task, and produces the output after the last step.
    private mutating func work(_ io: inout Effects<Self>) {
      steps += 1
      log[log.count - 1].end = io.monotonic
      if MapReduce.step * steps < settings.taskTime {
        if io.monotonic - reported >= .milliseconds(500) { report(&io) }
        io.setTimer(.step, after: .zero)
        return
      }
      guard let task else { return }
      if task.isMap {
        kept[task] = settings.spread.parts(of: task.counts, at: io.clock)
        finish(&io)
      } else {
        stage = .writing
        write(&io)
      }
    }

    /// Sums the fetched counts and sends them to the index, retrying every second until it confirms.
    private mutating func write(_ io: inout Effects<Self>) {
      guard let task else { return }
      let sums = WordCount.sum(TaskID.maps.flatMap { fetched[$0] ?? [] })
      io.send(.rename(part: task.part, Counts([(task, sums)])), to: indexID)
      io.setTimer(.step, after: .seconds(1))
    }

    private mutating func finish(_ io: inout Effects<Self>) {
      if let task { finished.append(task) }
      time = io.monotonic - log[log.count - 1].begin
      log[log.count - 1].end = io.monotonic
      log[log.count - 1].isFinished = true
      task = nil
      stage = .idle
      report(&io)
    }
  }
}
