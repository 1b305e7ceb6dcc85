import Engine

/// Converts the operations of a simulated run into a history for the checkers.
extension History {
  /// Makes a history of the reads and writes of a run. A process has one open operation at a time, so a
  /// client with overlapping operations becomes several processes.
  package init(_ operations: [Operation], roster: Roster) {
    self.init()
    var lanes: [Lane] = []
    for operation in operations {
      var call = Call(operation)
      let place = lanes.firstIndex { $0.client == operation.client && $0.isFree(at: call.invoked) }
      call.process = place ?? lanes.count
      if place == nil {
        let sameClient = lanes.count { $0.client == operation.client }
        lanes.append(Lane(client: operation.client))
        processes.append(roster.name(operation.client) + (sameClient > 0 ? " (\(sameClient + 1))" : ""))
      }
      lanes[call.process].busyUntil = operation.ended.map { 2 * $0 + 1 } ?? .max
      calls.append(call)
    }
  }

  /// Makes the history of a whole run for a file. The initial values of the keys become writes of the
  /// process `start`.
  package init(of world: any World) {
    let operations = world.history.filter { $0.effect != .none }
    self.init(operations, roster: world.roster)
    guard world.schema.keepsOnlyLastWrite else { return }
    var keys: [String] = []
    for operation in operations {
      if let key = operation.key, !keys.contains(key), world.initial(of: key) != .none { keys.append(key) }
    }
    let first = keys.enumerated().map { index, key in
      Call(
        process: processes.count, "write", key: .text(key), input: world.initial(of: key),
        invoked: 2 * (index - keys.count), returned: 2 * (index - keys.count) + 1)
    }
    if !first.isEmpty { processes.append("start") }
    calls = first + calls
  }

  /// A process of the history: operations of one client that do not overlap.
  private struct Lane {
    let client: NodeID
    var busyUntil = -1
    func isFree(at place: Int) -> Bool { busyUntil < place }
  }
}

extension Call {
  /// Converts an operation of a run. The caller sets `process`. An operation without an answer, or with the
  /// answer `unknown`, may take effect at any later time.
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
      invoked: 2 * operation.begun, returned: outcome == .unknown ? nil : operation.ended.map { 2 * $0 + 1 })
    invokedTime = operation.invoked.microseconds * 1_000
    returnedTime = operation.returned.map { $0.microseconds * 1_000 }
  }
}

/// A view of the operations of a run. It does not copy the list.
package struct OperationList: RandomAccessCollection {
  private let world: any World
  package init(_ world: any World) { self.world = world }
  package var startIndex: Int { 0 }
  package var endIndex: Int { world.operationCount }
  package subscript(number: Int) -> Operation { world.operation(number) }
}

/// Checks linearizability on one key while the run goes on. A copy is a snapshot.
package struct OnlineChecker: Equatable, Sendable {
  package let key: String
  private var frontier: Frontier<Register>
  /// The number of operations that were read so far, and the numbers of those that were still pending.
  private var seen = 0
  private var open: [Int] = []

  /// - Parameter initial: the value of the key before the first write. A log ignores it.
  package init(key: String, keepsOnlyLastWrite: Bool, initial: Value) {
    self.key = key
    frontier = Frontier(Register(keepsOnlyLastWrite ? .register : .log, initial: initial))
  }
  /// Takes `keepsOnlyLastWrite` and `initial` from the world.
  package init(key: String, of world: any World) {
    self.init(key: key, keepsOnlyLastWrite: world.schema.keepsOnlyLastWrite, initial: world.initial(of: key))
  }

  /// The verdict on the operations that `follow` has read so far.
  package var verdict: Verdict { frontier.verdict }

  /// Reads what is new since the last call. `operations` must have all operations of that call, in
  /// the same order.
  ///
  /// - Parameter end: the number of trace records up to which it reads. What happened later is not yet known.
  package mutating func follow(
    _ operations: some RandomAccessCollection<Operation>, upTo end: Int = .max
  ) {
    guard verdict == .ok else { return }
    var ends: [(place: Int, isReturn: Bool, number: Int)] = []
    var stillOpen: [Int] = []
    func addEnd(_ operation: Operation) {
      if operation.status == .pending || operation.ended.map({ $0 >= end }) ?? false {
        stillOpen.append(operation.number)
      } else {
        ends.append((operation.ended ?? .max, true, operation.number))
      }
    }
    let first = operations.startIndex
    for number in open { addEnd(operations[operations.index(first, offsetBy: number)]) }
    for operation in operations.dropFirst(seen) {
      guard operation.begun < end else { break }
      seen += 1
      guard operation.key == key, operation.effect != .none else { continue }
      ends.append((operation.begun, false, operation.number))
      addEnd(operation)
    }
    open = stillOpen
    let ordered = ends.sorted { a, b in
      (a.place, a.isReturn ? 1 : 0, a.number) < (b.place, b.isReturn ? 1 : 0, b.number)
    }
    for end in ordered {
      let operation = operations[operations.index(first, offsetBy: end.number)]
      if end.isReturn { close(operation) } else { begin(operation) }
    }
  }

  private mutating func begin(_ operation: Operation) {
    let value = operation.input ?? .none
    let write: Register.Action = frontier.model.name == .log ? .append(value) : .write(value)
    frontier.begin(operation.number, operation.effect == .write ? write : nil, isKnown: true)
  }

  private mutating func close(_ operation: Operation) {
    let call = Call(operation)
    switch call.outcome {
    case .ok: frontier.end(operation.number, try? frontier.model.action(of: call))
    case .fail: frontier.fail(operation.number)
    case .unknown: frontier.lose(operation.number)
    }
  }
}

extension Linearizability {
  /// Checks the operations of a run for linearizability, on one key or on all keys.
  ///
  /// - Returns: the history that was checked, and the report, whose indices refer to that history.
  package static func check(
    _ operations: [Operation], of world: any World, key: String? = nil, within bounds: Bounds = Bounds()
  ) -> (History, Report) {
    let keepsOnlyLastWrite = world.schema.keepsOnlyLastWrite
    let about = operations.filter { $0.effect != .none && $0.key != nil && (key == nil || $0.key == key) }
    let history = History(about, roster: world.roster)
    let initial: (Value?) -> Value = { key in
      guard case .text(let name)? = key else { return .none }
      return world.initial(of: name)
    }
    do {
      let model: ModelName = keepsOnlyLastWrite ? .register : .log
      return (history, try check(history, model: model, within: bounds, initial: initial))
    } catch { return (history, Report(.unknown, obstacle: error.description)) }
  }
}
