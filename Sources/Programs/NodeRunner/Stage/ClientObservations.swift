import Engine
import Figures
import Maelstrom

/// What clients have seen at each node, which is all we know about a program that doesn't report its state.
struct ClientObservations {
  /// A node's latest read of replicated state, compared with the writes that were acknowledged before it.
  struct Reading {
    let time: Instant
    /// What the node has, such as `12 values`.
    let content: Caption
    /// Whether it had every acknowledged write.
    let isCurrent: Bool
    /// What was overdue, or nil if it lacked nothing but the latest writes.
    let shortfall: Caption?
  }

  /// How far back availability is measured, and how long a reading describes the present.
  static let window = Duration.seconds(5)
  /// How long a write may take to spread. Without any allowance, a healthy node would always be behind.
  private static let gracePeriod = Duration.milliseconds(1_500)

  private let workload: Workload
  private let history: [Operation]
  private let now: Instant
  /// Each node's latest operation.
  private(set) var latest: [NodeID: Operation] = [:]
  /// Each node's latest operation that has finished.
  private(set) var latestFinished: [NodeID: Operation] = [:]
  /// Empty unless the workload replicates a set or a counter. A node has no reading if it has stopped running
  /// or failed a read since, because we no longer know what it holds.
  private(set) var readings: [NodeID: Reading] = [:]
  /// When the latest write to a set or a counter was acknowledged.
  private(set) var lastWriteTime: Instant?

  init(_ world: some World, of workload: Workload) {
    self.workload = workload
    history = world.history
    now = world.now
    var reads: [NodeID: Operation] = [:]
    for operation in history.suffix(1_000) {
      latest[operation.node] = operation
      guard operation.status != .pending else { continue }
      latestFinished[operation.node] = operation
      if operation.kind == "read" { reads[operation.node] = operation.isAcknowledged ? operation : nil }
    }
    guard workload.isConvergent else { return }
    reads = reads.filter { id, read in
      let node = world.node(id)
      return node.condition == .up && node.since <= read.returned ?? .zero
    }
    let writes = history.compactMap { operation in
      operation.words.last.flatMap { Int($0.text) }.map { (value: $0, operation: operation) }
    }
    lastWriteTime = writes.filter(\.operation.isAcknowledged).compactMap(\.operation.returned).max()
    let isSet = workload == .broadcast || workload == .gSet
    readings = reads.mapValues {
      isSet ? Self.reading(ofSet: $0, writes) : Self.reading(ofCounter: $0, writes)
    }
  }

  /// How many of the operations that finished within `window` were served, and how many there are.
  var availability: (served: Int, total: Int) {
    let finished = history.suffix(1_000).filter { $0.returned.map { now - $0 <= Self.window } == true }
    return (finished.count(where: workload.wasServed), finished.count)
  }

  /// When an operation last finished.
  var lastFinishTime: Instant? { history.suffix(1_000).compactMap(\.returned).max() }

  /// Describes how an operation ended.
  func outcome(of operation: Operation) -> Caption {
    guard let reply = operation.reply else {
      return operation.status == .timeout
        ? Caption("timed out", or: "timeout", state: .bad) : Caption("no reply", or: "?", state: .bad)
    }
    let summary = workload.summary(of: reply)
    if operation.isAcknowledged {
      return summary == "ok"
        ? Caption("ok", state: .good) : Caption("→ \(summary)", or: summary, "ok", state: .good)
    }
    if ErrorCode(of: reply) == .temporarilyUnavailable {
      return Caption(summary, or: "unavailable", "error", state: .bad)
    }
    return workload.wasServed(operation)
      ? Caption(summary, or: "refused") : Caption(summary, or: "error", state: .bad)
  }

  private static func reading(ofSet read: Operation, _ writes: [(value: Int, operation: Operation)])
    -> Reading
  {
    let reply = read.reply
    let values = Set((reply?["messages"] ?? reply?["value"])?.array?.compactMap(\.int) ?? [])
    let missing = writes.filter { $0.operation.wasAcknowledged(before: read) && !values.contains($0.value) }
    let overdue = missing.filter { isOverdue($0.operation, at: read) }
    let count = overdue.count
    let list = count <= 4 ? overdue.map { String($0.value) }.joined(separator: ", ") : "\(count) values"
    let noun = inflected("value", for: values.count)
    let shortfall = Caption("missing \(list)", or: "\(count) behind", "-\(count)", state: .waiting)
    return Reading(
      time: read.invoked,
      content: Caption("has \(values.count) \(noun)", or: "\(values.count) \(noun)", "has \(values.count)"),
      isCurrent: missing.isEmpty, shortfall: count == 0 ? nil : shortfall)
  }

  private static func reading(ofCounter read: Operation, _ writes: [(value: Int, operation: Operation)])
    -> Reading
  {
    let value = read.reply?["value"]?.int ?? 0
    let adds = writes.filter {
      $0.operation.status != .refused && $0.operation.invoked <= read.returned ?? .zero
    }
    // A learner can type any delta, so the sums need room to spare.
    func total(where isCounted: (Int, Operation) -> Bool) -> Int128 {
      adds.reduce(0) { $0 + (isCounted($1.value, $1.operation) ? Int128($1.value) : 0) }
    }
    func isPossible(requiring isRequired: (Operation) -> Bool) -> Bool {
      let lowest = total { delta, add in delta < 0 || isRequired(add) }
      let highest = total { delta, add in delta > 0 || isRequired(add) }
      return (lowest...highest).contains(Int128(value))
    }
    let expected = total { _, add in add.wasAcknowledged(before: read) }
    let shortfall = Caption("should be \(expected)", or: "not \(expected)", "stale", state: .waiting)
    return Reading(
      time: read.invoked, content: Caption("counts \(value)", or: "\(value)", ""),
      isCurrent: isPossible { $0.wasAcknowledged(before: read) },
      shortfall: isPossible { isOverdue($0, at: read) } ? nil : shortfall)
  }

  private static func isOverdue(_ write: Operation, at read: Operation) -> Bool {
    write.isAcknowledged && write.returned.map { $0 + gracePeriod <= read.invoked } == true
  }
}

extension Workload {
  /// Whether every node should eventually return the same thing from `read`.
  var isConvergent: Bool { [.broadcast, .gSet, .gCounter, .pnCounter].contains(self) }
}

extension Operation {
  fileprivate func wasAcknowledged(before other: Operation) -> Bool {
    isAcknowledged && endTraceIndex ?? .max <= other.startTraceIndex
  }
}
