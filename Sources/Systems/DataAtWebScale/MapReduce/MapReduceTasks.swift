import Engine

extension MapReduce {
  /// One of the map tasks m1 to m24, or of the reduce tasks r1 to r6.
  struct TaskID: Hashable, Sendable, CustomStringConvertible {
    let index: Int
    static let maps = (0..<24).map(TaskID.init)
    static let reduces = (24..<30).map(TaskID.init)
    var isMap: Bool { index < 24 }
    /// Which part of the index a reduce task makes, counted from 0.
    var part: Int { index - 24 }
    var description: String { isMap ? "m\(index + 1)" : "r\(part + 1)" }

    /// The words of the pages of a map task. They are the same each time, so they are counted only once.
    var counts: [WordCount] { Self.counts[index] }
    private static let counts = maps.map { map in
      let pages = CoursePages.all.enumerated().filter { $0.offset % maps.count == map.index }
      return WordCount.counts(in: pages.map(\.element.text).joined(separator: " "))
    }
  }

  /// What a worker says of itself.
  struct Report: Sendable, Readable {
    /// What it works on; nil if it has nothing to do.
    var task: TaskID?
    /// Whether it cannot go on, because it does not have all counts yet.
    var isWaiting = false
    /// What it has finished. The counts of these map tasks are on its disk.
    var finished: [TaskID] = []
    /// How long the last of them took.
    var time: Duration?
    var fields: [Field] {
      [
        Field(name: "at", value: .text(task?.description ?? "nothing")),
        Field(name: "finished", value: .int(finished.count)),
      ]
    }
  }

  /// What a worker has to do.
  struct Order: Sendable, Readable {
    let task: TaskID
    let isCopy: Bool
    /// Where the counts of each map task are; nil if nobody has them now.
    let places: [NodeID?]
    var fields: [Field] { [Field(name: isCopy ? "backup" : "task", value: .text("\(task)"))] }
  }

  /// What some tasks have counted for one part of the index.
  struct Counts: Sendable, CustomStringConvertible {
    let lists: [(task: TaskID, counts: [WordCount])]
    init(_ lists: [(TaskID, [WordCount])]) { self.lists = lists }
    var description: String { "\(lists.reduce(0) { $0 + $1.counts.count }) words" }
  }

  /// One attempt of a worker at a task.
  struct Execution: Sendable {
    let task: TaskID
    let isCopy: Bool
    let begin: Instant
    /// When the worker was at it last.
    var end: Instant
    var isFinished = false
    var isLost = false

    /// The same when its worker has crashed. The counts of a map task were on its disk, and the index has
    /// those of a reduce task.
    var afterCrash: Execution {
      var execution = self
      execution.isLost = isLost || !isFinished || task.isMap
      return execution
    }
    var isOver: Bool { isFinished || isLost }
    var state: String { isLost ? "lost" : isCopy ? "copy" : isFinished ? "done" : "runs" }
  }

  /// What the master knows: only what workers have reported. So a new one learns it from the next reports.
  struct Master: Sendable {
    private struct Worker: Sendable {
      var report = Report()
      /// When it has reported last; nil if it is taken for lost.
      var heard: Instant?
      /// Its last order, and when it got this.
      var task: TaskID?
      var isCopy = false
      var since = Instant.zero
    }
    private var workers: [Worker]
    /// How long the fastest task has taken so far; nil if none is done.
    private var fastest: Duration?
    init(workers count: Int) { workers = Array(repeating: Worker(), count: count) }

    mutating func hear(_ report: Report, from worker: NodeID, at now: Instant) {
      let last = workers[worker.index]
      if let time = report.time { fastest = min(fastest ?? time, time) }
      workers[worker.index].report = report
      workers[worker.index].heard = now
      if let task = report.task, task != last.task {
        workers[worker.index].task = task
        workers[worker.index].since = now
      }
    }
    /// Returns the workers that are silent for too long since now.
    mutating func losses(at now: Instant, after patience: Duration) -> [NodeID] {
      let lost = workers.indices.filter { workers[$0].heard.map { now - $0 > patience } ?? false }
      for worker in lost { workers[worker] = Worker() }
      return lost.map(NodeID.init)
    }

    /// Finds something to do for each worker that waits.
    ///
    /// - Parameter finished: the reduce tasks that are done.
    mutating func orders(
      finished: [TaskID], backup: Bool, at now: Instant
    ) -> [(worker: NodeID, order: Order)] {
      let reduces = TaskID.reduces.filter { !finished.contains($0) }
      if reduces.isEmpty { return [] }
      let places = TaskID.maps.map { map in
        workers.firstIndex { $0.report.finished.contains(map) }.map(NodeID.init)
      }
      let maps = TaskID.maps.filter { places[$0.index] == nil }
      let open = maps.isEmpty ? reduces : maps
      var orders: [(worker: NodeID, order: Order)] = []
      for index in workers.indices where workers[index].heard != nil {
        guard workers[index].report.task == nil || workers[index].report.isWaiting,
          let (task, isCopy) = next(for: index, maps + reduces, open)
            ?? (backup ? copy(of: open, at: now) : nil)
        else { continue }
        if workers[index].task != task { workers[index].since = now }
        workers[index].task = task
        workers[index].isCopy = isCopy
        workers[index].report.task = task
        workers[index].report.isWaiting = false
        orders.append((NodeID(index), Order(task: task, isCopy: isCopy, places: places)))
      }
      return orders
    }
    /// - Parameters:
    ///   - undone: all tasks that are not done.
    ///   - open: those of them that can begin: reduce tasks only when all map tasks are done.
    private func next(for index: Int, _ undone: [TaskID], _ open: [TaskID]) -> (TaskID, isCopy: Bool)? {
      let worker = workers[index]
      let free = open.first { task in !workers.contains { $0.task == task } }
      // Its order was lost, or the order's result. Who waits for lost counts helps to make them again.
      if let task = worker.task, undone.contains(task), !worker.report.isWaiting || free == nil {
        return (task, worker.isCopy)
      }
      return free.map { ($0, false) }
    }
    /// The task that runs for the longest time, if that is half as long again as the fastest one took, and if
    /// only one worker is at it. These are the backup tasks of section 3.6, which copies all that still run.
    private func copy(of open: [TaskID], at now: Instant) -> (TaskID, isCopy: Bool)? {
      guard let fastest else { return nil }
      let late = workers.filter { worker in
        guard let task = worker.task, open.contains(task), (now - worker.since) * 2 > fastest * 3 else {
          return false
        }
        return workers.count { $0.task == task } == 1
      }
      return late.min { $0.since < $1.since }?.task.map { ($0, true) }
    }
  }

  /// The result in a file system that outlives the workers: the counts of all words, in six parts.
  struct Index: Sendable {
    private var parts: [[WordCount]?] = TaskID.reduces.map { _ in nil }
    /// When all parts were there for the first time.
    private(set) var completed: Instant?
    /// How many words it has counted so far.
    private(set) var counted = 0
    /// Whether it is complete, and all counts are right.
    private(set) var isRight = false

    /// What somebody finds who counts the words of all pages alone.
    private static let right = WordCount.counts(in: CoursePages.all.map(\.text).joined(separator: " "))
    static let expected = right.reduce(0) { $0 + $1.count }

    var words: [WordCount] { WordCount.sum(parts.flatMap { $0 ?? [] }) }
    mutating func put(_ counts: [WordCount], as part: Int, _ output: Output, at now: Instant) {
      parts[part] = output == .append ? (parts[part] ?? []) + counts : counts
      let words = words
      counted = words.reduce(0) { $0 + $1.count }
      isRight = words == Self.right
      if completed == nil, parts.allSatisfy({ $0 != nil }) { completed = now }
    }
  }
}

extension MapReduce.Spread {
  /// The counts of a map task for each part of the index.
  func parts(of counts: [WordCount], at clock: Instant) -> [[WordCount]] {
    let shift = self == .clock ? clock.microseconds.magnitude / 1_000_000 : 0
    var parts = MapReduce.TaskID.reduces.map { _ in [WordCount]() }
    for count in counts {
      parts[Int((HashRing.place(of: count.word) &+ shift) % UInt64(parts.count))].append(count)
    }
    return parts
  }
}
