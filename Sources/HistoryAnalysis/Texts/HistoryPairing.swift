import Checkers
import Engine

/// Makes calls from the events of a history. Each completion belongs to the open call of its process.
struct HistoryPairing {
  private let source: SourceText
  private var history = History()
  private var processes = Interner<String>()
  /// The open call of each process.
  private var open: [Int?] = []
  private var places = 0
  private var lastIndex: Int?
  /// Whether an operation whose value is a list of micro-operations is a `txn`, whatever its `:f` says.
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
    guard let process = event.process else { return addLone(event) }
    if event.kind == .invoke { try begin(event, process) } else { try complete(event, process) }
  }

  /// The history. Call this after the last event.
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
  /// The invocation of a call as text: `"write" in line 4`.
  private func beginning(_ call: Int) -> String {
    "\(shown(history.calls[call].function)) on line \(history.calls[call].line ?? 0)"
  }

  /// Adds a transaction of which nobody knows when it ran, so that it may have run at any time.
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
        "\(name) invokes \(shown(function)), but its \(beginning(call)) is still pending; a process runs one "
          + "operation at a time, so complete it with :ok, :fail or :info, or give each client "
          + "its own process")
    }
    open[process] = history.calls.count
    var call = Call(
      process: process, function, key: event.key, input: event.value ?? .none, outcome: .unknown,
      invoked: places, returned: nil, line: event.line)
    call.invokedTime = event.time
    history.calls.append(call)
    places += 1
  }

  private mutating func number(of process: String) -> Int {
    let number = processes.number(of: process)
    if number == history.processes.count {
      history.processes.append(process)
      open.append(nil)
    }
    return number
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
      throw problem(
        event,
        "\(name) completes \(shown(call.function)) with key \(shown(key.description)), but it invoked "
          + "\(beginning(index)) with \(call.key.map { "key " + shown($0.description) } ?? "no key")")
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
        (call.input, call.output) = CallValues.read(
          call.function, begun: call.input, ended: event.value ?? .none)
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

/// Finds the argument and the result of an operation in the values of its invocation and its completion.
enum CallValues {
  /// Operations whose completion always has the result as its value, even when it equals the value of
  /// the invocation.
  private static let questions = ["read", "get", "dequeue", "peek", "drain"]

  /// Whether an `ok` tells enough. A read without a value has an unknown result, which is not nil. The same
  /// holds for a write of which neither end has a value.
  static func isKnown(_ call: Call, ended: Value?) -> Bool {
    if ended != nil { return true }
    if questions.contains(call.function) || call.function == "txn" { return false }
    return call.input != .none || !Call.needArgument.contains(call.function)
  }

  /// The argument and the result. Most other operations repeat the argument in their completion, and that is
  /// no result. The completion of a transaction has its operations with the values that they read. Some
  /// clients choose the argument late, so that only the completion has it.
  static func read(_ function: String, begun: Value, ended: Value) -> (input: Value, output: Value) {
    if function == "txn" { return (begun == .none ? ended : begun, ended) }
    if questions.contains(function) { return (begun == ended ? .none : begun, ended) }
    if begun == .none, Call.needArgument.contains(function) { return (ended, .none) }
    return (begun, begun == ended ? .none : ended)
  }

  /// The value in the completion of an `ok` call.
  static func ended(_ call: Call) -> Value {
    if call.function == "txn" || questions.contains(call.function) { return call.output }
    return call.output == .none ? call.input : call.output
  }
}
