import Engine

/// Workers count the words of this course, and the counts are right whichever of the workers fail.
///
/// A master hands out 24 map tasks, each of which counts the words of some pages, and then 6 reduce tasks,
/// each of which adds up the counts of some words. A worker keeps the counts of its map tasks on its own
/// disk. So when it is lost, they are lost too, and other workers do these tasks again. With `backup on`, a
/// worker for whom no task is left does a copy of one that takes another worker too long.
///
/// A task may run twice because it always gives the same result, and because its part of the index takes the
/// place of an earlier one in one step. With `output append`, parts are added to the index, so that words are
/// counted twice (a classic mistake). With `partitioner clock`, the time decides which reduce task gets a
/// word.
/// Then a map task that runs again can give a word to two reduce tasks, or to none (another one).
///
/// The model follows §3.1, §3.3 and §3.6 of the MapReduce paper. The second mistake is SPARK-23207.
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
  /// A task is as many steps of this length as its time has. So a worker that is ten times slower takes ten
  /// times as long for it.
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
        FieldSchema(
          "worker", .node, "the worker that ran it"), FieldSchema("task", .text, "m1 to m24, or r1 to r6"),
        FieldSchema("begin", .time, "when it started"),
        FieldSchema("end", .time, "when it ended; nil while running"),
        FieldSchema(
          "state", .symbol(["done", "runs", "copy", "lost"]),
          "copy: a backup of a running task; lost: its output is gone"),
        FieldSchema("kind", .symbol(["map", "reduce"]), "whether it counts words or adds up counts"),
        FieldSchema("again", .bool, "whether this task had already been completed once"),
      ]
    ) { run in
      // When each task was finished for the first time.
      var finished: [TaskID: Instant] = [:]
      let all = run.executions
      for (_, execution) in all where execution.isFinished {
        finished[execution.task] = min(finished[execution.task] ?? execution.end, execution.end)
      }
      return all.map { worker, execution in
        [
          .node(worker), .text(execution.task.description), .time(execution.begin - .zero),
          execution.isOver ? .time(execution.end - .zero) : .none, .text(execution.state),
          .text(execution.task.isMap ? "map" : "reduce"),
          .bool(finished[execution.task].map { $0 <= execution.begin } ?? false),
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
    Invariant<Computer>("the finished index has the correct counts") { computers in
      computers.allSatisfy { $0.disk.index.completed == nil || $0.disk.index.isRight }
    }
  ]
  static let eventualInvariants = [
    Invariant<Computer>("the index is complete") { computers in
      computers.contains { $0.disk.index.completed != nil }
    }
  ]
  /// All tasks may have to run again, one after the other on each worker.
  static let settling = Duration.seconds(40)
  var recovery: Duration { .seconds(10) + patience + taskTime * 14 }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Computer.Disk>) -> Computer {
    var disk = Computer.Disk()
    if case .restart(let last) = power { disk = last }
    return Computer(id: id, nodes: nodes, settings: self, disk: disk)
  }
  func adjust(_ node: inout Computer) { node.settings = self }
}

extension Simulation<MapReduce> {
  fileprivate var index: MapReduce.Index? {
    process(lastAt: NodeID(setup.roster.nodes.count - 1))?.disk.index
  }
  /// What all workers have done, the earliest first.
  fileprivate var executions: [(worker: NodeID, MapReduce.Execution)] {
    let all = setup.roster.nodes.indices.map(NodeID.init).flatMap { id in
      let log = process(lastAt: id)?.log ?? []
      return (condition(of: id) == .down ? log.map(\.afterCrash) : log).map { (id, $0) }
    }
    return all.sorted { ($0.1.begin, $0.0) < ($1.1.begin, $1.0) }
  }
}

extension MapReduce {
  /// One node: a worker, the master, or the file system that has the index. The last two are the last nodes.
  struct Computer: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      case report(Report)
      /// What a worker has to do. For a reduce task, it says where the counts are.
      case run(Order)
      /// Asks for the counts of these map tasks that belong to a part of the index.
      case fetch(part: Int, of: [TaskID])
      case counts(part: Int, Counts)
      /// Gives a finished part its name in the index.
      case rename(part: Int, Counts)
      case renamed(part: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case step }
    /// A worker has nothing here: whoever starts again deletes what it had, because others do these tasks.
    struct Disk: Sendable, Readable {
      fileprivate(set) var index = Index()
      /// On the master: the reduce tasks that are done, and whether it has been switched on before.
      fileprivate var finished: [TaskID] = []
      fileprivate var hasRun = false
      var fields: [Field] {
        [
          Field(name: "words", value: .int(index.counted)),
          Field(name: "finished", value: .list(finished.map { .text($0.description) })),
        ]
      }
    }
    enum Stage: Sendable { case idle, fetching, working, writing }

    let id: NodeID
    let nodes: [NodeID]
    var settings: MapReduce
    private(set) var disk: Disk
    private var master: Master
    /// When the master begins to hand out tasks.
    private var opening = Instant.zero
    /// What a worker is at, how many steps of it are done, and the counts that a reduce task has fetched.
    private var task: TaskID?
    private var stage = Stage.idle
    private var steps = 0
    private var fetched: [TaskID: [WordCount]] = [:]
    /// The counts of each map task that it has done, by the part of the index to which they belong.
    private var kept: [TaskID: [[WordCount]]] = [:]
    private var finished: [TaskID] = []
    private var time: Duration?
    private var reported = Instant.zero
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
    mutating func keepMeasures(of last: Computer) { log = last.log.map(\.afterCrash) }

    mutating func start(_ io: inout Effects<Self>) {
      if isWorker { return report(&io) }
      // A new master first listens, so that it does not hand out again what is done.
      if disk.hasRun { opening = io.monotonic + .seconds(1) }
      disk.hasRun = true
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .report(let report):
        disk.finished += report.finished.filter { !$0.isMap && !disk.finished.contains($0) }
        master.hear(report, from: sender, at: io.monotonic)
        handOut(&io)
      case .run(let order): take(order, &io)
      case .fetch(let part, let maps):
        let counts = maps.compactMap { map in kept[map].map { (map, $0[part]) } }
        if !counts.isEmpty { io.send(.counts(part: part, Counts(counts)), to: sender) }
      case .counts(let part, let counts):
        guard stage == .fetching, task == TaskID.reduces[part] else { return }
        for (map, counts) in counts.lists { fetched[map] = counts }
        workIfComplete(&io)
      case .rename(let part, let counts):
        disk.index.put(counts.lists.flatMap(\.counts), as: part, settings.output, at: io.monotonic)
        io.send(.renamed(part: part), to: sender)
      case .renamed(let part): if stage == .writing, task == TaskID.reduces[part] { finish(&io) }
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch stage {
      case .idle, .fetching: report(&io)
      case .working: work(&io)
      case .writing: write(&io)
      }
    }

    // MARK: The master

    private mutating func handOut(_ io: inout Effects<Self>) {
      let now = io.monotonic
      for worker in master.losses(at: now, after: settings.patience) {
        io.note("declares \(worker) dead: no heartbeat for \(settings.patience)")
      }
      if now < opening { return }
      for (worker, order) in master.orders(finished: disk.finished, backup: settings.backup, at: now) {
        io.send(.run(order), to: worker)
      }
    }

    // MARK: A worker

    /// Says what it does and has done. Who has nothing to do says it again and again.
    private mutating func report(_ io: inout Effects<Self>) {
      let report = Report(task: task, isWaiting: stage == .fetching, finished: finished, time: time)
      io.send(.report(report), to: masterID)
      reported = io.monotonic
      if stage != .working { io.setTimer(.step, after: .milliseconds(500)) }
    }
    private mutating func take(_ order: Order, _ io: inout Effects<Self>) {
      // An order can come late, or twice.
      if finished.contains(order.task) { return }
      if stage == .idle || stage == .fetching && order.task != task { begin(order, at: io.monotonic) }
      guard order.task == task else { return }
      if order.task.isMap, steps == 0 {
        stage = .working
        io.setTimer(.step, after: .zero)
      } else if stage == .fetching {
        fetch(order, &io)
      }
    }
    private mutating func begin(_ order: Order, at now: Instant) {
      if stage == .fetching { log[log.count - 1].isLost = true }
      task = order.task
      stage = .fetching
      steps = 0
      fetched = [:]
      log.append(Execution(task: order.task, isCopy: order.isCopy, begin: now, end: now))
    }
    /// Asks every worker once for all counts that it has.
    private mutating func fetch(_ order: Order, _ io: inout Effects<Self>) {
      let part = order.task.part
      for node in nodes {
        let maps = TaskID.maps.filter { fetched[$0] == nil && order.places[$0.index] == node }
        if node == id {
          for map in maps { fetched[map] = kept[map]?[part] }
        } else if !maps.isEmpty {
          io.send(.fetch(part: part, of: maps), to: node)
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
    private mutating func work(_ io: inout Effects<Self>) {
      steps += 1
      log[log.count - 1].end = io.monotonic
      if MapReduce.step * steps < settings.taskTime {
        if io.monotonic - reported >= .milliseconds(500) { report(&io) }
        return io.setTimer(.step, after: .zero)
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
    /// Adds up the counts, and puts them into the index until it confirms them.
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
