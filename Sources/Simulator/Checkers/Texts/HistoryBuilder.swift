import Engine
import OrderedCollections

/// Builds a history by pairing each completion with its process's pending invocation.
struct HistoryBuilder {
  private let source: SourceText
  private var history = History()
  private var processes = OrderedSet<String>()
  /// The index of each process's pending call, if it has one.
  private var pendingCalls: [Int?] = []
  private var nextPosition = 0
  /// The most recent `:index`, used to detect lines that are out of order.
  private var previousEventIndex: Int?
  /// Whether to treat any operation whose value is a list of micro-operations as a `txn`, regardless of its
  /// `:f`.
  private let detectsTransactions: Bool
  /// The first result of a transaction that nothing invoked, if the history has had no invocations so far.
  private var firstBareResult: HistoryEvent?
  /// In a history of bare results, the position at which each process was last free to start another.
  private var freePositions: [Int: Int] = [:]
  private var unreadFields: UnreadFieldSearch = UnreadFieldSearch()

  init(_ source: SourceText, detectsTransactions: Bool) {
    self.source = source
    self.detectsTransactions = detectsTransactions
  }

  mutating func add(_ event: HistoryEvent) throws(Diagnostic) {
    if let index = event.index {
      if let lastIndex = previousEventIndex, index <= lastIndex {
        throw diagnostic(
          at: event, "the :index \(index) comes after \(lastIndex); sort the lines by :index, or leave it out"
        )
      }
      previousEventIndex = index
    }
    unreadFields.add(event)
    guard let process = event.process else {
      addStandaloneTransaction(event)
      return
    }
    if event.kind == .invoke {
      if let firstBareResult { throw missingInvocation(of: firstBareResult) }
      try addInvocation(event, process: process)
    } else if detectsTransactions, event.value?.isTransaction == true,
      nextPosition == 0 || firstBareResult != nil
    {
      addBareResult(event, process: process)
    } else {
      try addCompletion(event, process: process)
    }
  }

  /// Returns the completed history. Call this after adding the last event.
  func build() -> History {
    var history = history
    history.unreadFields = unreadFields.differingFields
    guard detectsTransactions else { return history }
    if firstBareResult != nil {
      history.calls.sort { $0.invoked < $1.invoked }
      history.hasRealTimeOrder = history.processes.count == 1
    }
    for (index, call) in history.calls.enumerated() where call.outcome != .ok {
      if call.input == .none || call.input.isTransaction { history.calls[index].function = "txn" }
    }
    return history
  }

  private func diagnostic(at event: HistoryEvent, _ message: String) -> Diagnostic {
    source.diagnostic(at: event.offset, message)
  }

  private func quote(_ name: String) -> String { quotedForMessage(name) }

  /// Describes a call's invocation, such as `"write" on line 4`.
  private func describeInvocation(of call: Int) -> String {
    "\(quote(history.calls[call].function)) on line \(history.calls[call].line ?? 0)"
  }

  /// Adds a transaction that has no process or timing, treating it as concurrent with everything else.
  private mutating func addStandaloneTransaction(_ event: HistoryEvent) {
    history.calls.append(
      transaction(endingWith: event, process: processIndex(of: "the client of line \(event.line)")))
  }

  /// Adds a transaction from a history that has only results. All that's known of its start is that its
  /// process had finished the one before.
  private mutating func addBareResult(_ event: HistoryEvent, process name: String) {
    firstBareResult = firstBareResult ?? event
    var call = transaction(endingWith: event, process: processIndex(of: name))
    call.invoked = freePositions[call.process] ?? 0
    if event.kind != .info {
      call.returned = nextPosition + 1
      nextPosition += 2
      freePositions[call.process] = nextPosition
    }
    history.calls.append(call)
  }

  private func transaction(endingWith event: HistoryEvent, process: Int) -> Call {
    let value = event.value ?? .none
    let outcome: Call.Outcome =
      switch event.kind {
      case .ok: .ok
      case .fail: .fail
      case .invoke, .info: .unknown
      }
    let function = detectsTransactions ? "txn" : event.function ?? "txn"
    return Call(
      process: process, function, input: value, output: outcome == .ok ? value : .none, outcome: outcome,
      invoked: 0, returned: nil, line: event.line)
  }

  private func missingInvocation(of event: HistoryEvent) -> Diagnostic {
    diagnostic(
      at: event,
      "\(event.process ?? "") completes \(event.function.map(quote) ?? "an operation"), but has no pending "
        + "invocation; every completion needs an earlier :invoke from the same process")
  }

  private mutating func addInvocation(_ event: HistoryEvent, process name: String) throws(Diagnostic) {
    let process = processIndex(of: name)
    let function = event.function ?? ""
    if let call = pendingCalls[process] {
      throw diagnostic(
        at: event,
        "\(name) invokes \(quote(function)), but its \(describeInvocation(of: call)) is still pending; "
          + "a process runs one operation at a time, so complete it with :ok, :fail or :info, "
          + "or give each client its own process")
    }
    pendingCalls[process] = history.calls.count
    history.keyHomes.add(event, toCall: history.calls.count)
    var call = Call(
      process: process, function, key: event.key, input: event.value ?? .none, outcome: .unknown,
      invoked: nextPosition, returned: nil, line: event.line)
    call.invokedTime = event.time
    history.calls.append(call)
    nextPosition += 1
  }

  /// Returns the process's index, registering it if it's new.
  private mutating func processIndex(of process: String) -> Int {
    let index = processes.append(process).index
    if index == history.processes.count {
      history.processes.append(process)
      pendingCalls.append(nil)
    }
    return index
  }

  private mutating func addCompletion(_ event: HistoryEvent, process name: String) throws(Diagnostic) {
    guard let process = processes.firstIndex(of: name), let index = pendingCalls[process] else {
      throw missingInvocation(of: event)
    }
    var call = history.calls[index]
    if let function = event.function, function != call.function {
      throw diagnostic(
        at: event, "\(name) completes \(quote(function)), but it invoked \(describeInvocation(of: index))")
    }
    if let key = event.key, key != call.key {
      let invocationKey = call.key.map { "key " + quote($0.description) } ?? "no key"
      throw diagnostic(
        at: event,
        "\(name) completes \(quote(call.function)) with key \(quote(key.description)), but it invoked "
          + "\(describeInvocation(of: index)) with \(invocationKey)")
    }
    pendingCalls[process] = nil
    history.keyHomes.add(event, toCall: index)
    let hasEnded = event.kind != .info || event.hasEnded
    switch event.kind {
    case .invoke, .info: break
    case .fail: call.outcome = .fail
    case .ok:
      if detectsTransactions, (event.value ?? call.input).isTransaction { call.function = "txn" }
      if CallValues.hasKnownValue(call, completion: event.value) {
        call.outcome = .ok
        let values = CallValues.inputAndOutput(
          of: call.function, invocation: call.input, completion: event.value ?? .none)
        call.input = values.input
        call.output = values.output
      } else {
        call.lacksValue = true
      }
    }
    call.returnedTime = event.time
    if hasEnded {
      call.returned = nextPosition
      nextPosition += 1
    }
    history.calls[index] = call
  }
}

extension Value {
  /// Whether this is a list of micro-operations, such as `[[r 1 nil] [w 1 2]]`.
  fileprivate var isTransaction: Bool {
    guard case .list(let operations) = self else { return false }
    return operations.allSatisfy { if case .list = $0 { true } else { false } }
  }
}

/// Converts between a call's input and output and the `:value` fields of its invocation and completion.
enum CallValues {
  /// Operations whose completion carries a result, even when its value equals the invocation's.
  private static let queryFunctions = ["read", "get"]

  /// Whether an `ok` completion has enough information to use. A read with no value has an unknown result,
  /// which isn't the same as reading nil. Likewise, a write's argument is unknown if neither its invocation
  /// nor its completion has a value.
  static func hasKnownValue(_ call: Call, completion: Value?) -> Bool {
    if completion != nil { return true }
    if queryFunctions.contains(call.function) || call.function == "txn" { return false }
    return call.input != .none || !Call.functionsRequiringArgument.contains(call.function)
  }

  /// Derives a call's input and output from its invocation and completion values.
  ///
  /// Most updates simply echo their argument on completion, and that echo doesn't count as output. A
  /// transaction's completion repeats its micro-operations, with the read values filled in. Some clients
  /// choose an argument only after invoking the operation, so the argument appears only in the completion.
  static func inputAndOutput(
    of function: String, invocation: Value, completion: Value
  ) -> (input: Value, output: Value) {
    if function == "txn" { return (invocation == .none ? completion : invocation, completion) }
    if queryFunctions.contains(function) {
      return (invocation == completion ? .none : invocation, completion)
    }
    if invocation == .none, Call.functionsRequiringArgument.contains(function) { return (completion, .none) }
    return (invocation, invocation == completion ? .none : completion)
  }

  /// Returns the `:value` to write in a successful call's completion.
  static func completionValue(of call: Call) -> Value {
    if call.function == "txn" || queryFunctions.contains(call.function) { return call.output }
    return call.output == .none ? call.input : call.output
  }
}
