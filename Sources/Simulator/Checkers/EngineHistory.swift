import Engine

extension History {
  /// Creates a history from the reads and writes of a simulated run.
  ///
  /// A process can have only one pending operation, so a client with overlapping operations is split into
  /// several processes.
  package init(_ operations: [Operation], roster: Roster) {
    self.init()
    var lanes: [Lane] = []
    for operation in operations {
      var call = Call(operation)
      let freeLane = lanes.firstIndex { $0.client == operation.client && $0.isFree(at: call.invoked) }
      call.process = freeLane ?? lanes.count
      if freeLane == nil {
        let clientLaneCount = lanes.count { $0.client == operation.client }
        lanes.append(Lane(client: operation.client))
        processes.append(
          roster.name(operation.client) + (clientLaneCount > 0 ? " (\(clientLaneCount + 1))" : ""))
      }
      lanes[call.process].busyUntil = operation.endTraceIndex.map { 2 * $0 + 1 } ?? .max
      calls.append(call)
    }
  }

  /// Creates the history of an entire run for export. If the keys are registers, their initial values appear
  /// as writes by a process named `start`.
  package init(of world: some HistorySource) {
    let operations = world.history.filter { $0.effect != .none }
    if world.storesSets {
      self.init(ofSets: operations, roster: world.roster)
      return
    }
    self.init(operations, roster: world.roster)
    guard world.schema.keepsOnlyLastWrite else { return }
    var keys: [String] = []
    for operation in operations {
      if let key = operation.key, !keys.contains(key), world.initialValue(of: key) != .none {
        keys.append(key)
      }
    }
    let initialWrites = keys.enumerated().map { index, key in
      Call(
        process: processes.count, "write", key: .text(key), input: world.initialValue(of: key),
        invoked: 2 * (index - keys.count), returned: 2 * (index - keys.count) + 1)
    }
    if !initialWrites.isEmpty { processes.append("start") }
    calls = initialWrites + calls
  }

  /// One process in the history: a sequence of non-overlapping operations by the same client.
  private struct Lane {
    let client: NodeID
    /// The position at which the lane's latest operation returned, or `.max` if it never did.
    var busyUntil = -1

    func isFree(at position: Int) -> Bool { busyUntil < position }
  }
}

extension Call {
  /// Converts an operation from a simulated run. The caller must set `process`.
  ///
  /// Trace index `i` maps to position `2i` for an invocation and `2i + 1` for a response, so operations that
  /// meet at the same index overlap. An operation whose outcome is unknown may take effect at any later time.
  package init(_ operation: Operation) {
    let isRead = operation.effect == .read
    let outcome: Outcome =
      switch operation.status {
      case .ok: .ok
      case .refused: .fail
      case .pending, .timeout, .unknown, .other: .unknown
      }
    self.init(
      process: 0, isRead ? "read" : "write", key: operation.key.map(Value.text),
      input: isRead ? .none : operation.input ?? .none,
      output: isRead && outcome == .ok ? operation.output ?? .none : .none, outcome: outcome,
      invoked: 2 * operation.startTraceIndex,
      returned: outcome == .unknown ? nil : operation.endTraceIndex.map { 2 * $0 + 1 })
    if operation.isSwap {
      function = "cas"
      input = operation.input ?? .none
      output = .none
      if isRead { self.outcome = .fail }
    }
    invokedTime = operation.invoked.microseconds * 1_000
    returnedTime = operation.returned.map { $0.microseconds * 1_000 }
  }
}

/// A collection that reads a run's operations directly from the world, without copying them.
package struct OperationList: RandomAccessCollection {
  private let world: any World

  package init(_ world: any World) { self.world = world }
  package var startIndex: Int { 0 }
  package var endIndex: Int { world.operationCount }
  package subscript(number: Int) -> Operation { world.interpreted(world.operation(number)) }
}

/// Checks one key for linearizability incrementally, as a run progresses. It's a value type, so a copy is a
/// snapshot.
package struct OnlineChecker: Equatable, Sendable {
  package let key: String
  private var frontier: Frontier

  /// The number of operations processed so far.
  private var processedCount = 0

  /// The numbers of the processed operations that were still pending at the last update.
  private var pending: [Int] = []

  /// - Parameter initial: The key's value before the first write. Ignored for a log.
  package init(key: String, keepsOnlyLastWrite: Bool, initial: Value) {
    self.key = key
    frontier = Frontier(Register(keepsOnlyLastWrite ? .etcdRegister : .log, initial: initial))
  }

  /// Creates a checker that takes the key's semantics and initial value from `world`.
  package init(key: String, of world: some HistorySource) {
    self.init(
      key: key, keepsOnlyLastWrite: world.schema.keepsOnlyLastWrite, initial: world.initialValue(of: key))
  }

  /// The verdict for the operations processed so far.
  package var verdict: Verdict { frontier.verdict }

  /// Processes the invocations and responses since the last update.
  ///
  /// - Parameters:
  ///   - operations: All operations so far. This must extend the collection passed to the previous update.
  ///   - end: The trace index to stop at. Events at or after it are treated as not having happened yet.
  package mutating func update(
    with operations: some RandomAccessCollection<Operation>, upTo end: Int = .max
  ) {
    guard verdict == .ok else { return }
    var events: [(position: Int, isResponse: Bool, number: Int)] = []
    var stillPending: [Int] = []
    func collectResponse(_ operation: Operation) {
      let finishesLater = if let endIndex = operation.endTraceIndex { endIndex >= end } else { false }
      if operation.status == .pending || finishesLater {
        stillPending.append(operation.number)
      } else {
        events.append((operation.endTraceIndex ?? .max, true, operation.number))
      }
    }
    let start = operations.startIndex
    for number in pending { collectResponse(operations[operations.index(start, offsetBy: number)]) }
    for operation in operations.dropFirst(processedCount) {
      guard operation.startTraceIndex < end else { break }
      processedCount += 1
      guard operation.key == key, operation.effect != .none else { continue }
      events.append((operation.startTraceIndex, false, operation.number))
      collectResponse(operation)
    }
    pending = stillPending
    events.sort { a, b in
      (a.position, a.isResponse ? 1 : 0, a.number) < (b.position, b.isResponse ? 1 : 0, b.number)
    }
    for event in events {
      let operation = operations[operations.index(start, offsetBy: event.number)]
      if event.isResponse { recordCompletion(operation) } else { recordInvocation(operation) }
    }
  }

  private mutating func recordInvocation(_ operation: Operation) {
    let value = operation.input ?? .none
    if operation.isSwap, case .list(let pair) = value, pair.count == 2 {
      return frontier.recordInvocation(operation.number, .cas(old: pair[0], new: pair[1], succeeded: nil))
    }
    let write: Register.Action = frontier.model.name == .log ? .append(value) : .write(value)
    frontier.recordInvocation(operation.number, operation.effect == .write ? write : nil, isResultKnown: true)
  }

  private mutating func recordCompletion(_ operation: Operation) {
    let call = Call(operation)
    switch call.outcome {
    case .ok: frontier.recordResponse(operation.number, try? frontier.model.action(of: call))
    case .fail where operation.isSwap:
      frontier.recordResponse(operation.number, try? frontier.model.action(of: call))
    case .fail: frontier.recordFailure(operation.number)
    case .unknown: frontier.recordTimeout(operation.number)
    }
  }
}

extension Linearizability {
  /// Checks a run's operations for linearizability, on `key` or, if it's nil, on every key.
  ///
  /// - Returns: The history that was checked and the report, whose indices refer to that history. The verdict
  ///   is `unknown` if the model doesn't support one of the operations.
  package static func check(
    _ operations: [Operation], of world: some HistorySource, key: String? = nil,
    within bounds: Bounds = Bounds()
  ) -> (History, Report) {
    let keepsOnlyLastWrite = world.schema.keepsOnlyLastWrite
    let storesSets = world.storesSets
    let relevantOperations = operations.filter {
      let name = storesSets ? $0.words.dropFirst().first?.text : $0.key
      return $0.effect != .none && name != nil && (key == nil || name == key)
    }
    let history =
      storesSets
      ? History(ofSets: relevantOperations, roster: world.roster)
      : History(relevantOperations, roster: world.roster)
    let initial: (Value?) -> Value = { key in
      guard case .text(let name)? = key else { return .none }
      return world.initialValue(of: name)
    }
    do {
      let register: ModelName = relevantOperations.contains(where: \.isSwap) ? .etcdRegister : .register
      let model = storesSets ? .set : keepsOnlyLastWrite ? register : .log
      return (history, try check(history, model: model, within: bounds, initial: initial))
    } catch {
      return (history, Report(.unknown, unknownReason: error.description))
    }
  }
}
