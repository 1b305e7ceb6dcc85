import Engine

extension MapReduce {
  /// A worker, the master (the second-to-last node) or the file system that stores the index (the last node).
  ///
  /// The master assigns 24 map tasks, each of which counts the words on a few pages, and then 6 reduce tasks,
  /// each of which sums the counts for one partition of the words. Together, the partitions form the job's
  /// output, called the word index. Map output is stored on the worker's local disk, so when a worker fails,
  /// its map tasks have to run again elsewhere. With `backup on`, idle workers run backup copies of
  /// straggling tasks.
  ///
  /// The master's scheduler and the index are in `MapReduceTasks.swift`.
  struct Machine: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case report(Report)
      /// Assigns a task to a worker. For a reduce task, it includes the locations of the map outputs.
      case run(Assignment)
      /// Requests one partition of the output of these map tasks.
      case fetch(part: Int, of: [TaskID])
      case counts(part: Int, PartitionCounts)
      /// Commits a reduce task's output to the index.
      case rename(part: Int, PartitionCounts)
      case renamed(part: Int)
      /// Adds a reduce task's output to whatever the index already has.
      case append(part: Int, PartitionCounts)
      case appended(part: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds {
      /// Continues a worker's task, or retries whatever it's blocked on.
      case step
      case heartbeat
      /// Fires on the master when a worker has been silent for too long.
      case timeout
    }

    /// The persistent state of the master and the file system. A worker discards its map output when it
    /// restarts, because those tasks are reassigned anyway.
    struct Disk: Sendable, Inspectable {
      fileprivate(set) var index = Index()
      /// On the master, the completed reduce tasks.
      fileprivate(set) var completedReduceTasks: [TaskID] = []
      /// Whether this node has started before, which lets the master recognize a restart.
      fileprivate var hasStarted = false
    }

    /// What a worker is currently doing.
    enum Stage: Sendable { case idle, fetching, working, writing }

    let id: NodeID
    let nodes: [NodeID]
    var settings: MapReduce
    private(set) var disk: Disk
    /// The scheduler. Only the master uses it.
    private(set) var master: Master
    /// When the master may start assigning tasks.
    private var schedulingStart = Instant.zero

    // Worker state.
    private(set) var task: TaskID?
    private(set) var stage = Stage.idle
    private var completedSteps = 0
    /// The input that the current reduce task has fetched so far, by map task.
    private var reduceInputs: [TaskID: [WordCount]] = [:]
    /// Whether the latest fetch has timed out, so the worker needs the master to say where to look.
    private var isFetchOverdue = false
    /// The output of each map task completed here, indexed by partition.
    private(set) var mapOutputs: [TaskID: [[WordCount]]] = [:]
    private var completedTasks: [TaskID] = []
    private var lastTaskDuration: Duration?
    private var lastReportTime = Instant.zero
    /// Every task attempt, for the diagram and the `tasks` table.
    private(set) var attempts: [Attempt] = []

    init(id: NodeID, nodes: [NodeID], settings: MapReduce, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      master = Master(workerCount: nodes.dropLast(2).count)
    }

    private var masterID: NodeID { nodes[max(0, nodes.count - 2)] }
    var indexID: NodeID { nodes[nodes.count - 1] }
    var isWorker: Bool { id.index < nodes.count - 2 }

    mutating func start(_ io: inout Effects<Self>) {
      if isWorker {
        if attempts.contains(where: { $0.isFinished && $0.task.isMap }) {
          io.report(MapReduceDecision.discardMapOutput)
        }
        sendReport(&io)
        return
      }
      // A restarted master collects reports first, so that it doesn't reassign completed tasks.
      if disk.hasStarted {
        schedulingStart = io.monotonic + .seconds(1)
        if id == masterID, hasTasksLeft { io.report(MapReduceDecision.rebuildSchedule) }
      }
      disk.hasStarted = true
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .report(let report):
        record(report, from: sender, &io)
        assignTasks(&io)
      case .run(let assignment): accept(assignment, &io)
      case .fetch(let partition, let mapTasks):
        let counts = mapTasks.compactMap { mapTask in mapOutputs[mapTask].map { (mapTask, $0[partition]) } }
        if !counts.isEmpty { io.send(.counts(part: partition, PartitionCounts(counts)), to: sender) }
      case .counts(let partition, let counts):
        guard stage == .fetching, task == TaskID.reduces[partition] else { return }
        for (mapTask, output) in counts.byTask { reduceInputs[mapTask] = output }
        startReducingIfReady(&io)
      case .rename(let partition, let counts):
        commit(counts, as: partition, .rename, &io)
        io.send(.renamed(part: partition), to: sender)
      case .append(let partition, let counts):
        commit(counts, as: partition, .append, &io)
        io.send(.appended(part: partition), to: sender)
      case .renamed(let partition), .appended(let partition):
        if stage == .writing, task == TaskID.reduces[partition] { finishTask(&io) }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch (timer, stage) {
      case (.timeout, _): assignTasks(&io)
      case (.heartbeat, _): sendReport(&io)
      case (.step, .idle): break
      case (.step, .fetching):
        isFetchOverdue = true
        sendReport(&io)
      case (.step, .working): performStep(&io)
      case (.step, .writing): commitOutput(&io)
      }
    }

    // MARK: File system

    private mutating func commit(
      _ counts: PartitionCounts, as partition: Int, _ mode: OutputMode, _ io: inout Effects<Self>
    ) {
      if disk.index.has(partition) {
        io.report(MapReduceDecision.commitAgain(TaskID.reduces[partition], mode))
      }
      disk.index.commit(counts.byTask.flatMap(\.counts), as: partition, mode, at: io.monotonic)
    }

    // MARK: Master

    private var hasTasksLeft: Bool { disk.completedReduceTasks.count < TaskID.reduces.count }

    private mutating func record(_ report: Report, from worker: NodeID, _ io: inout Effects<Self>) {
      disk.completedReduceTasks += report.completedTasks.filter {
        !$0.isMap && !disk.completedReduceTasks.contains($0)
      }
      let wasConsideredDead = master.lastReportTime(of: worker) == nil && io.monotonic >= schedulingStart
      if wasConsideredDead, hasTasksLeft, report.mapOutputCount > 0 {
        io.report(MapReduceDecision.takeBack(worker))
      }
      master.record(report, from: worker, at: io.monotonic)
    }

    private mutating func removeDeadWorkers(_ io: inout Effects<Self>) {
      let dead = master.removeDeadWorkers(at: io.monotonic, timeout: settings.timeout)
      guard !dead.isEmpty else { return }
      for (worker, _) in dead { io.report(MapReduceDecision.declareDead(worker, silence: settings.timeout)) }
      let outputs = hasTasksLeft ? dead.reduce(0) { $0 + $1.report.mapOutputCount } : 0
      io.report(
        MapReduceDecision.writeOff(dead.map(\.worker), silence: settings.timeout, mapOutputs: outputs))
    }

    private mutating func assignTasks(_ io: inout Effects<Self>) {
      let now = io.monotonic
      removeDeadWorkers(&io)
      if let oldest = master.oldestReportTime {
        io.setTimer(.timeout, after: oldest + settings.timeout - now)
      }
      if now < schedulingStart { return }
      let assignments = master.assignTasks(
        finished: disk.completedReduceTasks, backup: settings.usesBackupTasks, at: now)
      for (worker, assignment) in assignments { io.send(.run(assignment), to: worker) }
    }

    // MARK: Worker

    /// Reports this worker's status to the master and schedules the next report. In the `working` stage,
    /// `performStep` sends the reports instead, so none is scheduled.
    private mutating func sendReport(_ io: inout Effects<Self>) {
      let report = Report(
        task: task, isWaiting: stage == .fetching && isFetchOverdue, completedTasks: completedTasks,
        lastTaskDuration: lastTaskDuration)
      io.send(.report(report), to: masterID)
      lastReportTime = io.monotonic
      if stage != .working { io.setTimer(.heartbeat, after: heartbeatInterval) }
    }

    private mutating func accept(_ assignment: Assignment, _ io: inout Effects<Self>) {
      // An assignment can be delayed or duplicated.
      if completedTasks.contains(assignment.task) { return }
      if stage == .idle || stage == .fetching && assignment.task != task {
        startTask(assignment, at: io.monotonic)
      }
      guard assignment.task == task else { return }
      if assignment.task.isMap, completedSteps == 0 {
        startWorking(&io)
      } else if stage == .fetching {
        fetchInputs(assignment, &io)
      }
    }

    private mutating func startTask(_ assignment: Assignment, at now: Instant) {
      if stage == .fetching { attempts[attempts.count - 1].isLost = true }
      task = assignment.task
      stage = .fetching
      completedSteps = 0
      reduceInputs = [:]
      attempts.append(Attempt(task: assignment.task, isBackup: assignment.isBackup, start: now, end: now))
    }

    /// Fetches the missing input of a reduce task, with one request per worker that has some of it.
    private mutating func fetchInputs(_ assignment: Assignment, _ io: inout Effects<Self>) {
      let partition = assignment.task.partition
      for node in nodes {
        let mapTasks = TaskID.maps.filter {
          reduceInputs[$0] == nil && assignment.mapOutputLocations[$0.index] == node
        }
        if node == id {
          for mapTask in mapTasks { reduceInputs[mapTask] = mapOutputs[mapTask]?[partition] }
        } else if !mapTasks.isEmpty {
          io.send(.fetch(part: partition, of: mapTasks), to: node)
        }
      }
      isFetchOverdue = false
      io.setTimer(.step, after: .seconds(1))
      startReducingIfReady(&io)
    }

    private mutating func startReducingIfReady(_ io: inout Effects<Self>) {
      if reduceInputs.count == TaskID.maps.count { startWorking(&io) }
    }

    private mutating func startWorking(_ io: inout Effects<Self>) {
      stage = .working
      io.cancel(.heartbeat)
      io.setTimer(.step, after: .zero)
    }

    /// Performs one step of the current task, and produces the output after the last step.
    private mutating func performStep(_ io: inout Effects<Self>) {
      completedSteps += 1
      attempts[attempts.count - 1].end = io.monotonic
      if MapReduce.stepTime * completedSteps < settings.taskTime {
        if io.monotonic - lastReportTime >= heartbeatInterval { sendReport(&io) }
        io.setTimer(.step, after: .zero)
        return
      }
      guard let task else { return }
      if task.isMap {
        mapOutputs[task] = settings.partitioner.partitions(of: task.counts, at: io.clock)
        finishTask(&io)
      } else {
        stage = .writing
        io.setTimer(.heartbeat, after: lastReportTime + heartbeatInterval - io.monotonic)
        commitOutput(&io)
      }
    }

    /// Sums the fetched counts and sends them to the file system, retrying every second until it confirms.
    private mutating func commitOutput(_ io: inout Effects<Self>) {
      guard let task else { return }
      let sums = WordCount.sum(TaskID.maps.flatMap { reduceInputs[$0] ?? [] })
      let counts = PartitionCounts([(task, sums)])
      switch settings.output {
      case .rename: io.send(.rename(part: task.partition, counts), to: indexID)
      case .append: io.send(.append(part: task.partition, counts), to: indexID)
      }
      io.setTimer(.step, after: .seconds(1))
    }

    private mutating func finishTask(_ io: inout Effects<Self>) {
      if let task { completedTasks.append(task) }
      if let task, attempts[attempts.count - 1].isBackup {
        io.report(MapReduceDecision.finishBackup(task))
      }
      lastTaskDuration = io.monotonic - attempts[attempts.count - 1].start
      attempts[attempts.count - 1].end = io.monotonic
      attempts[attempts.count - 1].isFinished = true
      task = nil
      stage = .idle
      io.cancel(.step)
      sendReport(&io)
    }

    mutating func inheritStatistics(from previous: Machine) { attempts = previous.attempts.map(\.afterCrash) }
  }
}

extension MapReduce.Machine.Disk {
  var fields: [Field] {
    [
      Field(name: "words", value: .int(index.totalCount)),
      Field(name: "finished", value: .list(completedReduceTasks.map { .text($0.description) })),
    ]
  }
}
