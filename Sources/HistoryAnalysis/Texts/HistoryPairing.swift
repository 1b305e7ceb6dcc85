import Checkers
import Engine

/// Builds a history by pairing each completion with its process's pending invocation.
struct HistoryPairing {
  private let source: SourceText
  private var history = History()
  private var processes = Interner<String>()
  /// The index of each process's pending call, if it has one.
  private var open: [Int?] = []
  private var places = 0
  /// The most recent `:index`, used to detect lines that are out of order.
  private var lastIndex: Int?
  /// Whether to treat any operation whose value is a list of micro-operations as a `txn`, regardless of its
  /// `:f`.
  private let transactions: Bool

  init(_ source: SourceText, transactions: Bool) {
    self.source = source
    self.transactions = transactions
  }

  mutating func add(_ event: HistoryEvent) throws(Diagnostic) {
    if let index = event.index {
      if let lastIndex, index <= lastIndex {
        throw problem(
          event, "the :index \(index) comes after \(lastIndex); sort the lines by :index, or leave it out")
      }
      lastIndex = index
    }
    guard let process = event.process else {
      addLone(event)
      return
    }
    if event.kind == .invoke {
      try begin(event, process)
    } else {
      try complete(event, process)
    }
  }

  /// Returns the completed history. Call this after adding the last event.
  func finished() -> History {
    guard transactions else { return history }
    var history = history
    for (index, call) in history.calls.enumerated() where call.outcome != .ok {
      if call.input == .none || call.input.isTransaction { history.calls[index].function = "txn" }
    }
    return history
  }

  private func problem(_ event: HistoryEvent, _ message: String) -> Diagnostic {
    source.diagnostic(at: event.offset, message)
  }

  private func shown(_ name: String) -> String { quotedForMessage(name) }

  /// Describes a call's invocation, such as `"write" on line 4`.
  private func beginning(_ call: Int) -> String {
    "\(shown(history.calls[call].function)) on line \(history.calls[call].line ?? 0)"
  }

  /// Adds a transaction that has no process or timing, treating it as concurrent with everything else.
  private mutating func addLone(_ event: HistoryEvent) {
    let value = event.value ?? .none
    let outcome: Call.Outcome =
      switch event.kind {
      case .ok: .ok
      case .fail: .fail
      case .invoke, .info: .unknown
      }
    let function = transactions ? "txn" : event.function ?? "txn"
    history.calls.append(
      Call(
        process: number(of: "the client of line \(event.line)"), function, input: value,
        output: outcome == .ok ? value : .none, outcome: outcome, invoked: 0, returned: nil, line: event.line)
    )
  }

  private mutating func begin(_ event: HistoryEvent, _ name: String) throws(Diagnostic) {
    let process = number(of: name)
    let function = event.function ?? ""
    if let call = open[process] {
      throw problem(
        event,
        "\(name) invokes \(shown(function)), but its \(beginning(call)) is still pending; "
          + "a process runs one operation at a time, so complete it with :ok, :fail or :info, "
          + "or give each client its own process")
    }
    open[process] = history.calls.count
    var call = Call(
      process: process, function, key: event.key, input: event.value ?? .none, outcome: .unknown,
      invoked: places, returned: nil, line: event.line)
    call.invokedTime = event.time
    history.calls.append(call)
    places += 1
  }

  /// Returns the process's index, registering it if it's new.
  private mutating func number(of process: String) -> Int {
    let index = processes.number(of: process)
    if index == history.processes.count {
      history.processes.append(process)
      open.append(nil)
    }
    return index
  }

  private mutating func complete(_ event: HistoryEvent, _ name: String) throws(Diagnostic) {
    guard let process = processes.find(name), let index = open[process] else {
      throw problem(
        event,
        "\(name) completes \(event.function.map(shown) ?? "an operation"), but it never invoked anything; "
          + "every completion needs an earlier :invoke from the same process")
    }
    var call = history.calls[index]
    if let function = event.function, function != call.function {
      throw problem(
        event, "\(name) completes \(shown(function)), but it invoked \(beginning(index))")
    }
    if let key = event.key, key != call.key {
      let invocationKey = call.key.map { "key " + shown($0.description) } ?? "no key"
      throw problem(
        event,
        "\(name) completes \(shown(call.function)) with key \(shown(key.description)), but it invoked "
          + "\(beginning(index)) with \(invocationKey)")
    }
    open[process] = nil
    let hasEnded = event.kind != .info || event.hasEnded
    switch event.kind {
    case .invoke, .info: break
    case .fail: call.outcome = .fail
    case .ok:
      if transactions, (event.value ?? call.input).isTransaction { call.function = "txn" }
      if CallValues.isKnown(call, ended: event.value) {
        call.outcome = .ok
        let values = CallValues.read(
          call.function, begun: call.input, ended: event.value ?? .none)
        call.input = values.input
        call.output = values.output
      } else {
        call.lacksValue = true
      }
    }
    if hasEnded {
      call.returned = places
      call.returnedTime = event.time
      places += 1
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
  /// Operations whose completion value is always a result, even if it equals the invocation value.
  private static let questions = ["read", "get", "dequeue", "peek", "drain"]

  /// Whether an `ok` completion has enough information to use. A read with no value has an unknown result,
  /// which isn't the same as reading nil. Likewise, a write is unknown if neither event has a value.
  static func isKnown(_ call: Call, ended completion: Value?) -> Bool {
    if completion != nil { return true }
    if questions.contains(call.function) || call.function == "txn" { return false }
    return call.input != .none || !Call.needArgument.contains(call.function)
  }

  /// Derives a call's input and output from its invocation and completion values.
  ///
  /// Most updates simply echo their argument on completion, which doesn't count as output. A transaction
  /// completes with its micro-operations, with the read values filled in. Some clients choose the argument
  /// after invoking, so it appears only in the completion.
  static func read(
    _ function: String, begun invocation: Value, ended completion: Value
  ) -> (input: Value, output: Value) {
    if function == "txn" { return (invocation == .none ? completion : invocation, completion) }
    if questions.contains(function) { return (invocation == completion ? .none : invocation, completion) }
    if invocation == .none, Call.needArgument.contains(function) { return (completion, .none) }
    return (invocation, invocation == completion ? .none : completion)
  }

  /// Returns the `:value` to write in a successful call's completion.
  static func ended(_ call: Call) -> Value {
    if call.function == "txn" || questions.contains(call.function) { return call.output }
    return call.output == .none ? call.input : call.output
  }
}
