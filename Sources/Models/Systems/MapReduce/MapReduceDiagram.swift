import Engine
import Figures

extension MapReduce: MultiPicture {
  enum Picture: String, NamedPicture {
    case tasks
    case wordCounts = "word-counts"

    var title: String {
      switch self {
      case .tasks: "Tasks"
      case .wordCounts: "Word counts"
      }
    }
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [NoOption]) -> Diagram {
    let job = JobPicture(run)
    let ruler = job.ruler
    let flow = WordFlow(of: run, cards: ruler.lanes.map(\.card))
    let captions = MessageCaptions(caption: caption)
    return picture == .wordCounts
      ? Diagram(headlines: job.headlines, flow, messages: captions)
      : Diagram(headlines: job.headlines, ruler, flow, messages: captions)
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .report: .unlabeled
    case .run: Caption("next task", or: "task")
    case .fetch, .counts: Caption("shuffle")
    case .rename, .renamed, .append, .appended: Caption(view.label)
    case nil: nil
    }
  }
}

extension Simulation<MapReduce> {
  /// The true time at which the index became complete, or nil if it isn't.
  var completionTime: Instant? {
    guard let end = index?.completionTime else { return nil }
    return MonotonicClock(of: NodeID(setup.roster.nodes.count - 1), in: self).trueTime(of: end)
  }

  /// How long the job took, or has taken so far.
  var jobTime: Duration { (completionTime ?? now) - .zero }

  /// The workers whose reports can't reach the master while the job needs them. Nobody will be sent to fetch
  /// their map output once the master gives up on them.
  var cutOffWorkers: [NodeID] {
    let nodes = setup.roster.nodes.indices.map(NodeID.init)
    guard index?.completionTime == nil, let master = nodes.dropLast().last else { return [] }
    return nodes.dropLast(2).filter { link(from: $0, to: master).isBlocked }
  }
}

/// Every task attempt, in its worker's lane.
private struct JobPicture {
  private typealias TaskID = MapReduce.TaskID

  @Boxed private var run: Simulation<MapReduce>
  private let machines: [MapReduce.Machine]
  private let attempts: [(worker: NodeID, attempt: MapReduce.Attempt)]
  private let index: MapReduce.Index
  private let cutOffWorkers: [NodeID]

  /// The tasks whose output exists.
  private let completed: Set<TaskID>

  init(_ run: Simulation<MapReduce>) {
    self.run = run
    machines = run.roster.ids.compactMap(run.latestProcess)
    attempts = run.taskAttempts
    index = run.index ?? MapReduce.Index()
    cutOffWorkers = run.cutOffWorkers
    completed = Set(attempts.map(\.attempt).filter { $0.isFinished && !$0.isLost }.map(\.task))
  }

  var headlines: [Headline] {
    let expected = MapReduce.Index.expectedTotal
    let isWrong = index.totalCount > expected || (index.completionTime != nil && !index.isCorrect)
    let counted = Headline(
      .part(index.totalCount, of: expected), "words counted", detail: isWrong ? "wrong counts" : "",
      state: isWrong ? .bad : index.isCorrect ? .good : .normal, knownTo: machines.last?.id)
    let maps = TaskID.maps.count(where: completed.contains)
    let usable = attempts.filter { $1.isFinished && !$1.isLost && !cutOffWorkers.contains($0) }
    let strandedCount = maps - Set(usable.map(\.attempt.task)).count(where: \.isMap)
    let caveat = strandedCount > 0 ? ", \(strandedCount) cut off" : ""
    let progress =
      run.completionTime != nil
      ? "the job is finished"
      : maps - strandedCount < TaskID.maps.count
        ? "\(maps) of \(TaskID.maps.count) map tasks done\(caveat)"
        : "\(completed.count - maps) of \(TaskID.reduces.count) reduce tasks done"
    return [Headline(.duration(run.jobTime), "elapsed", detail: progress), counted]
  }

  var ruler: TimeRuler {
    let taskTime = run.system.taskTime
    let isRunning = index.completionTime == nil || attempts.contains { !$0.attempt.isOver }
    // Grow in steps, so that the bars don't shift on every frame.
    let step = (taskTime * 2).inMicroseconds
    let lastActivity = isRunning ? run.now : attempts.map(\.attempt.end).max() ?? run.now
    let elapsed = Duration.microseconds((lastActivity.microseconds / step + 1) * step)
    let job = TimeRuler.window(endingAt: .zero + elapsed * 3 / 2, length: taskTime * 4...taskTime * 40)
    // The window shows the whole job and the present, with a break between them once they're far apart.
    let present = max(job.lowerBound, run.now - job.length)...max(job.upperBound, run.now + job.length / 8)
    let isLongOver = run.now > job.upperBound + job.length / 4
    var ruler = TimeRuler(
      of: run, in: .seconds, window: isLongOver ? present : job.lowerBound...present.upperBound,
      keeping: isLongOver ? job : nil, lanes: machines.dropLast(2).map(lane(ofWorker:)) + serviceLanes)
    if attempts.contains(where: \.attempt.isLost) {
      ruler.legend = [.period(.crossed, "lost work", .bad)]
    }
    if attempts.contains(where: { $0.attempt.isBackup && !$0.attempt.isLost }) {
      ruler.legend.append(.period(.hatched, "backup task", .waiting))
    }
    return ruler
  }

  private static let mapState = State.identity(0)
  private static let reduceState = State.identity(3)

  private func lane(ofWorker worker: MapReduce.Machine) -> TimeRuler.Lane {
    let own = attempts.filter { $0.worker == worker.id }.map(\.attempt)
    let current = own.last.flatMap { $0.isOver ? nil : $0 }
    let status = current.map { attempt in
      let activity = attempt.task.isMap ? "mapping" : worker.stage == .fetching ? "shuffling" : "reducing"
      return Card.Line("\(activity) \(attempt.task)")
    }
    var lane = TimeRuler.Lane(Card(worker.id, [status ?? Card.Line("idle", state: .muted)]))
    let clock = MonotonicClock(of: worker.id, in: run)
    lane.periods = own.map { period(of: $0, by: clock) }
    let isWriting = current != nil && worker.stage == .writing
    if cutOffWorkers.contains(worker.id), run.condition(of: worker.id) == .up, !isWriting {
      lane.remark = Caption("its reports to the master are lost", or: "reports lost", state: .bad)
    } else if let current {
      // The job ends a moment before its last worker hears that its output was stored.
      let activity = isWriting && index.completionTime != nil ? nil : status
      lane.remark =
        remark(on: current, since: clock.trueTime(of: current.start), by: worker)
        ?? activity.map { Caption($0.caption.text, or: current.task.description) }
    } else if run.condition(of: worker.id) == .down {
      // An interrupted task's bar is often too short for its name.
      let lost = own.filter(\.isLost).map(\.task.description).joined(separator: ", ")
      if !lost.isEmpty {
        lane.remark = Caption("lost its work on \(lost)", or: "lost \(lost)", "work lost", state: .bad)
      }
    } else if own.isEmpty {
      let factor = run.node(worker.id).slowdown
      lane.remark = factor > 1 ? nil : Caption("waiting for its first task", or: "idle", state: .muted)
    } else if index.completionTime == nil {
      lane.remark = Caption("idle", state: .muted)
    }
    if let left = timeLeft(for: worker.id) {
      let countdown = "timeout in \(abbreviated(left))"
      lane.remark =
        lane.remark.map {
          Caption(
            "\($0.text), \(countdown)", or: "\($0.shortText), \(countdown)", countdown, $0.shortText,
            state: $0.state)
        } ?? Caption(countdown, state: .waiting)
    }
    return lane
  }

  /// Returns how long it is until the master gives up on a worker that has gone silent.
  private func timeLeft(for worker: NodeID) -> Duration? {
    guard index.completionTime == nil, let machine = machines.dropLast().last,
      run.hasGoneSilent(worker, to: machine.id), let lastHeard = machine.master.lastReportTime(of: worker)
    else { return nil }
    return run.timeLeft(
      of: run.system.timeout, at: machine.id, lastHeard: lastHeard, interval: MapReduce.heartbeatInterval)
  }

  private func isStraggling(since start: Instant) -> Bool { run.now - start > run.system.taskTime * 3 / 2 }

  private func period(of attempt: MapReduce.Attempt, by clock: MonotonicClock) -> TimeRuler.Period {
    let start = clock.trueTime(of: attempt.start)
    let end = attempt.isOver ? clock.trueTime(of: attempt.end) : run.now
    let name = attempt.task.description
    let label = Caption(
      "\(attempt.isBackup ? "backup of" : attempt.task.isMap ? "map" : "reduce") \(name)", or: name)
    if attempt.isLost {
      return TimeRuler.Period(from: start, to: end, Caption(name), texture: .crossed, state: .bad)
    }
    let isSlow = end - start > run.system.taskTime * 3 / 2
    let usualState = !attempt.task.isMap ? Self.reduceState : attempt.isOver ? Self.mapState : .normal
    return TimeRuler.Period(
      from: start, to: end, isSlow ? label : Caption(name), texture: attempt.isBackup ? .hatched : .solid,
      state: isSlow || attempt.isBackup ? .waiting : usualState)
  }

  private func remark(on attempt: MapReduce.Attempt, since start: Instant, by worker: MapReduce.Machine)
    -> Caption?
  {
    let task = attempt.task
    if completed.contains(task), worker.stage == .writing, run.system.output == .append {
      return Caption("appends its totals a second time", or: "appends \(task) again", state: .bad)
    }
    if completed.contains(task), isStraggling(since: start) {
      return Caption("straggler, no longer needed", or: "straggler, overtaken", "overtaken", state: .muted)
    }
    if attempt.isBackup { return Caption("backup task for \(task)", or: "backup of \(task)", "backup") }
    if worker.stage == .fetching, !task.isMap {
      return Caption("fetching map output", or: "shuffle", state: .waiting)
    }
    if worker.stage == .writing, let store = machines.last, !run.canTalk(worker.id, store.id) {
      return Caption("can't store its output", or: "can't write", state: .bad)
    }
    if isStraggling(since: start) {
      let factor = run.node(worker.id).slowdown
      return Caption(
        factor > 1 ? "straggler, \(factor)× slower" : "straggler", or: "straggler", state: .waiting)
    }
    let isRerun = attempts.contains { $0.attempt.task == task && $0.attempt.isOver }
    return isRerun ? Caption("rerunning \(task)", or: "rerun") : nil
  }

  /// The lanes of the master and the file system.
  private var serviceLanes: [TimeRuler.Lane] {
    guard machines.count >= 2, let store = machines.last else { return [] }
    let master = machines[machines.count - 2]
    let count = run.replicas[master.id.index].process?.master.liveWorkerCount ?? 0
    let status: Card.Line =
      attempts.isEmpty
      ? "assigns tasks" : Card.Line("tracks \(counted(count, "worker"))", or: counted(count, "worker"))
    var masterLane = TimeRuler.Lane(Card(master.id, [status]), isMinor: true)
    let reduced = master.disk.completedReduceTasks.count
    let isMapping = master.master.completedMapCount < TaskID.maps.count
    if reduced < TaskID.reduces.count, index.completionTime == nil, run.condition(of: master.id) == .up {
      masterLane.remark = Caption(
        "assigns \(isMapping ? "map" : "reduce") tasks", or: "assigns tasks", state: .muted)
    }
    let output = Card.Line(
      "output: \(counted(index.totalCount, "word"))", or: counted(index.totalCount, "word"))
    var storeLane = TimeRuler.Lane(Card(store.id, [output]), isMinor: true)
    if let completionTime = run.completionTime {
      // The counts may have gone wrong only later, so it's left to the headline to say so.
      let state: State = index.isCorrect ? .good : .normal
      let label = Caption(index.isCorrect ? "job done" : "finished", state: state)
      storeLane.marks = [TimeRuler.Mark(.write, at: completionTime, label, state: state)]
    } else if run.condition(of: store.id) == .up {
      storeLane.remark = Caption("stores the job's output", or: "stores output", state: .muted)
    }
    return [masterLane, storeLane]
  }
}
