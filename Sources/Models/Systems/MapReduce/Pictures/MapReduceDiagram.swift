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

/// A job's nodes are in this order: the workers, the master, and the file system that stores the output.
extension Array {
  fileprivate var workers: ArraySlice<Element> { dropLast(2) }
  fileprivate var master: Element? { dropLast().last }
  fileprivate var store: Element? { last }
}

extension Simulation<MapReduce> {
  /// A task attempt that takes longer than this is shown as a straggler.
  var stragglerThreshold: Duration { system.taskTime * 3 / 2 }

  /// The true time at which the job's output (`index`) became complete, or nil if it isn't. The store records
  /// that moment by its own clock.
  var completionTime: Instant? {
    guard let end = index?.completionTime, let store = setup.roster.nodes.indices.map(NodeID.init).store
    else { return nil }
    return MonotonicClock(of: store, in: self).trueTime(of: end)
  }

  /// How long the job took, or has taken so far.
  var jobTime: Duration { (completionTime ?? now) - .zero }

  /// The workers whose reports can't reach the master, while the job is unfinished. Their map output becomes
  /// unusable once the master times them out.
  var cutOffWorkers: [NodeID] {
    let nodes = setup.roster.nodes.indices.map(NodeID.init)
    guard index?.completionTime == nil, let master = nodes.master else { return [] }
    return nodes.workers.filter { link(from: $0, to: master).isBlocked }
  }
}

/// A timeline of the job, with a *lane* for each node and a bar for each *attempt* (one run of a task).
///
///     worker   ██ map ██  ██ map ██  ██ reduce    reducing
///     worker   ╳╳ map ╳╳                          work lost
///     master                                      assigns reduce tasks
///     store                                       stores the job's output
///
/// The text at the end of a lane is its *remark*. The *index* is the job's output: a count for each word.
///
/// A *straggler* is an unusually slow attempt, and a *backup* is a second attempt that races it. An attempt
/// is *over* once it's finished or *lost* (abandoned, or its output destroyed by a crash). It can be both,
/// since a finished map task's output is only on its worker's disk.
private struct JobPicture {
  private typealias TaskID = MapReduce.TaskID

  private static let mapColor = State.identity(0)
  private static let reduceColor = State.identity(3)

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

  private var isJobFinished: Bool { index.completionTime != nil }

  // MARK: Headlines

  var headlines: [Headline] {
    [Headline(.duration(run.jobTime), "elapsed", detail: progress), wordCountHeadline]
  }

  private var wordCountHeadline: Headline {
    let expected = MapReduce.Index.expectedTotal
    let isWrong = index.totalCount > expected || (isJobFinished && !index.isCorrect)
    let state: State = if isWrong { .bad } else if index.isCorrect { .good } else { .normal }
    return Headline(
      .part(index.totalCount, of: expected), "words counted", detail: isWrong ? "wrong counts" : "",
      state: state, knownTo: machines.store?.id)
  }

  private var progress: String {
    if run.completionTime != nil { return "the job is finished" }
    let doneMapCount = TaskID.maps.count(where: completed.contains)
    let usableAttempts = attempts.filter { worker, attempt in
      attempt.isFinished && !attempt.isLost && !cutOffWorkers.contains(worker)
    }
    let usableMapCount = Set(usableAttempts.map(\.attempt.task)).count(where: \.isMap)
    if usableMapCount < TaskID.maps.count {
      let cutOffCount = doneMapCount - usableMapCount
      let caveat = cutOffCount > 0 ? ", \(cutOffCount) cut off" : ""
      return "\(doneMapCount) of \(TaskID.maps.count) map tasks done\(caveat)"
    }
    return "\(completed.count - doneMapCount) of \(TaskID.reduces.count) reduce tasks done"
  }

  // MARK: The time axis

  var ruler: TimeRuler {
    let (window, earlierSpan) = visibleTimes
    var ruler = TimeRuler(
      of: run, in: .seconds, window: window, keeping: earlierSpan,
      lanes: machines.workers.map(lane(ofWorker:)) + serviceLanes)
    if attempts.contains(where: \.attempt.isLost) {
      ruler.legend = [.period(.crossed, "lost work", .bad)]
    }
    if attempts.contains(where: { $0.attempt.isBackup && !$0.attempt.isLost }) {
      ruler.legend.append(.period(.hatched, "backup task", .waiting))
    }
    return ruler
  }

  /// The axis covers both the job and the present. Once those are far apart, it has a break: `earlierSpan`
  /// has the job, and `window` has the present.
  private var visibleTimes: (window: ClosedRange<Instant>, earlierSpan: ClosedRange<Instant>?) {
    let job = jobSpan
    let rightMargin: Duration = job.length / 8
    let longestUnbrokenGap: Duration = job.length / 4
    let end: Instant = max(job.upperBound, run.now + rightMargin)
    let needsBreak = run.now > job.upperBound + longestUnbrokenGap
    guard needsBreak else { return (window: job.lowerBound...end, earlierSpan: nil) }
    let start: Instant = max(job.lowerBound, run.now - job.length)
    return (window: start...end, earlierSpan: job)
  }

  /// The part of the axis for the job's attempts, with room for more.
  private var jobSpan: ClosedRange<Instant> {
    let taskTime = run.system.taskTime
    let isActive = !isJobFinished || attempts.contains { !$0.attempt.isOver }
    let lastAttemptEnd = attempts.map(\.attempt.end).max() ?? run.now
    let lastActivity = isActive ? run.now : lastAttemptEnd
    // Round up to the next step, so that the bars don't shift on every frame.
    let step = (taskTime * 2).inMicroseconds
    let elapsedRoundedUp = Duration.microseconds((lastActivity.microseconds / step + 1) * step)
    let lengthWithHeadroom: Duration = elapsedRoundedUp * 3 / 2
    let minLength: Duration = taskTime * 4
    let maxLength: Duration = taskTime * 40
    return TimeRuler.window(endingAt: .zero + lengthWithHeadroom, length: minLength...maxLength)
  }

  // MARK: The workers' lanes

  private func lane(ofWorker worker: MapReduce.Machine) -> TimeRuler.Lane {
    let ownAttempts = attempts.filter { $0.worker == worker.id }.map(\.attempt)
    let current: MapReduce.Attempt? = if let last = ownAttempts.last, !last.isOver { last } else { nil }
    let status = current.map { Card.Line(activity(of: worker, on: $0.task)) }
    var lane = TimeRuler.Lane(Card(worker.id, [status ?? Card.Line("idle", state: .muted)]))
    let clock = MonotonicClock(of: worker.id, in: run)
    lane.periods = ownAttempts.map { bar(for: $0, by: clock) }
    // A worker writes its output straight to the store, which works without the master. So while it's
    // writing, the remark is about the write, even if the worker is cut off.
    let isWriting = current != nil && worker.stage == .writing
    if cutOffWorkers.contains(worker.id), run.condition(of: worker.id) == .up, !isWriting {
      lane.remark = Caption("its reports to the master are lost", or: "reports lost", state: .bad)
    } else if let current {
      lane.remark =
        notableRemark(on: current, since: clock.trueTime(of: current.start), by: worker)
        ?? routineRemark(on: current.task, by: worker)
    } else {
      lane.remark = inactiveRemark(about: worker.id, after: ownAttempts)
    }
    if let timeLeft = timeLeft(for: worker.id) { lane.remark = addingCountdown(timeLeft, to: lane.remark) }
    return lane
  }

  private func activity(of worker: MapReduce.Machine, on task: TaskID) -> String {
    if task.isMap { return "mapping \(task)" }
    return worker.stage == .fetching ? "shuffling \(task)" : "reducing \(task)"
  }

  private func routineRemark(on task: TaskID, by worker: MapReduce.Machine) -> Caption? {
    // The last worker hears that its output was stored just after the job ends, but shouldn't look busy.
    if worker.stage == .writing, isJobFinished { return nil }
    return Caption(activity(of: worker, on: task), or: task.description)
  }

  /// Returns the remark for a worker that isn't running a task.
  private func inactiveRemark(about worker: NodeID, after pastAttempts: [MapReduce.Attempt]) -> Caption? {
    if run.condition(of: worker) == .down {
      // Name the lost tasks here, because an interrupted task's bar is often too short for a label.
      let lost = pastAttempts.filter(\.isLost).map(\.task.description).joined(separator: ", ")
      guard !lost.isEmpty else { return nil }
      return Caption("lost its work on \(lost)", or: "lost \(lost)", "work lost", state: .bad)
    }
    if pastAttempts.isEmpty {
      let isSlowed = run.node(worker).slowdown > 1
      return isSlowed ? nil : Caption("waiting for its first task", or: "idle", state: .muted)
    }
    return isJobFinished ? nil : Caption("idle", state: .muted)
  }

  private func addingCountdown(_ timeLeft: Duration, to remark: Caption?) -> Caption {
    let countdown = "timeout in \(abbreviated(timeLeft))"
    guard let remark else { return Caption(countdown, state: .waiting) }
    return Caption(
      "\(remark.text), \(countdown)", or: "\(remark.shortText), \(countdown)", countdown, remark.shortText,
      state: remark.state)
  }

  /// Returns how long it is until the master gives up on a worker that has gone silent.
  private func timeLeft(for worker: NodeID) -> Duration? {
    guard !isJobFinished, let machine = machines.master,
      run.hasGoneSilent(worker, to: machine.id), let lastHeard = machine.master.lastReportTime(of: worker)
    else { return nil }
    return run.timeLeft(
      of: run.system.timeout, at: machine.id, lastHeard: lastHeard, interval: MapReduce.heartbeatInterval)
  }

  private func isStraggling(since start: Instant) -> Bool { run.now - start > run.stragglerThreshold }

  private func bar(for attempt: MapReduce.Attempt, by clock: MonotonicClock) -> TimeRuler.Period {
    let start = clock.trueTime(of: attempt.start)
    let end = attempt.isOver ? clock.trueTime(of: attempt.end) : run.now
    let name = attempt.task.description
    if attempt.isLost {
      return TimeRuler.Period(from: start, to: end, Caption(name), texture: .crossed, state: .bad)
    }
    let isStraggler = end - start > run.stragglerThreshold
    let kind = if attempt.isBackup { "backup of" } else if attempt.task.isMap { "map" } else { "reduce" }
    // A straggler's bar is longer, so it has room for a fuller label.
    let label = isStraggler ? Caption("\(kind) \(name)", or: name) : Caption(name)
    return TimeRuler.Period(
      from: start, to: end, label, texture: attempt.isBackup ? .hatched : .solid,
      state: isStraggler || attempt.isBackup ? .waiting : usualColor(of: attempt))
  }

  private func usualColor(of attempt: MapReduce.Attempt) -> State {
    guard attempt.task.isMap else { return Self.reduceColor }
    return attempt.isOver ? Self.mapColor : .normal
  }

  /// Returns the most important thing to point out about a running attempt, if there is one.
  private func notableRemark(
    on attempt: MapReduce.Attempt, since start: Instant, by worker: MapReduce.Machine
  ) -> Caption? {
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
    if worker.stage == .writing, let store = machines.store, !run.canTalk(worker.id, store.id) {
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

  // MARK: The lanes of the master and the store

  private var serviceLanes: [TimeRuler.Lane] {
    guard let master = machines.master, let store = machines.store else { return [] }
    return [lane(ofMaster: master), lane(ofStore: store)]
  }

  private func lane(ofMaster machine: MapReduce.Machine) -> TimeRuler.Lane {
    let count = run.replicas[machine.id.index].process?.master.liveWorkerCount ?? 0
    let status: Card.Line =
      attempts.isEmpty
      ? "assigns tasks" : Card.Line("tracks \(counted(count, "worker"))", or: counted(count, "worker"))
    var lane = TimeRuler.Lane(Card(machine.id, [status]), isMinor: true)
    let hasTasksLeft = machine.disk.completedReduceTasks.count < TaskID.reduces.count
    let isMapping = machine.master.completedMapCount < TaskID.maps.count
    if hasTasksLeft, !isJobFinished, run.condition(of: machine.id) == .up {
      lane.remark = Caption(
        "assigns \(isMapping ? "map" : "reduce") tasks", or: "assigns tasks", state: .muted)
    }
    return lane
  }

  private func lane(ofStore store: MapReduce.Machine) -> TimeRuler.Lane {
    let output = Card.Line(
      "output: \(counted(index.totalCount, "word"))", or: counted(index.totalCount, "word"))
    var lane = TimeRuler.Lane(Card(store.id, [output]), isMinor: true)
    if let completionTime = run.completionTime {
      // Never mark this moment as a failure, because the counts may have been correct until a later write.
      let state: State = index.isCorrect ? .good : .normal
      let label = Caption(index.isCorrect ? "job done" : "finished", state: state)
      lane.marks = [TimeRuler.Mark(.write, at: completionTime, label, state: state)]
    } else if run.condition(of: store.id) == .up {
      lane.remark = Caption("stores the job's output", or: "stores output", state: .muted)
    }
    return lane
  }
}
