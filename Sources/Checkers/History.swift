import Engine

/// The operations that clients invoked on a system, with their results. A checker knows nothing else.
///
/// Source: Herlihy & Wing, Linearizability: A Correctness Condition for Concurrent Objects, TOPLAS
/// 1990, section 2.
package struct History: Equatable, Sendable {
  /// The operations in the order of their invocations.
  package var calls: [Call]
  /// The names of the processes, such as `c1` or `process 3`. `Call.process` is an index of this array.
  package var processes: [String]

  package init(_ calls: [Call] = [], processes: [String] = []) {
    self.calls = calls
    self.processes = processes
  }
}

/// One operation of a client: its invocation and its result.
package struct Call: Equatable, Sendable {
  package enum Outcome: String, Hashable, Sendable {
    case ok
    /// The operation certainly did not take effect.
    case fail
    /// The result is unknown. The operation may have taken effect, or may take effect later. Jepsen calls
    /// this `info`.
    case unknown = "info"
  }
  /// The process that invoked the operation, as an index of `History.processes`. A process has at most one
  /// open operation at a time.
  package var process: Int
  /// The name of the operation: `read`, `write`, `cas`, `append`, `enqueue`, `txn`.
  package var function: String
  /// The object that the operation is about; nil when the history has only one object.
  package var key: Value?
  /// The argument: the value of a write, or `[old new]` of a cas. A read has `.none`.
  package var input: Value
  /// The returned value. `.none` means that the operation returned nothing, or that it returned nil.
  package var output: Value
  package var outcome: Outcome
  /// The positions of the invocation and the completion in the order of all these events. Two operations
  /// overlap when one completes at the position where the other begins. `returned` is nil for an operation
  /// that never completed; it may take effect at any later time.
  package var invoked: Int
  package var returned: Int?
  /// The times of the invocation and the completion in nanoseconds since the start, if the history has them.
  package var invokedTime: Int64?
  package var returnedTime: Int64?
  /// The line of the invocation in its file.
  package var line: Int?
  /// Whether the file says that the operation succeeded but not what it read or wrote. Its outcome is then
  /// `unknown`.
  package var lacksValue = false

  package init(
    process: Int, _ function: String, key: Value? = nil, input: Value = .none, output: Value = .none,
    outcome: Outcome = .ok, invoked: Int, returned: Int?, line: Int? = nil
  ) {
    self.process = process
    self.function = function
    self.key = key
    self.input = input
    self.output = output
    self.outcome = outcome
    self.invoked = invoked
    self.returned = returned
    self.line = line
  }
}

extension Call {
  /// Operations that do nothing without an argument.
  package static let needArgument = ["write", "put", "append", "enqueue", "add", "remove", "cas", "txn"]

  /// Whether nobody knows what the operation did, because its argument would have come with its answer.
  package var hasUnknownArgument: Bool {
    outcome == .unknown && input == .none && Self.needArgument.contains(function)
  }

  /// Whether this operation completed before the other one was invoked. Every valid order then has it first.
  package func precedes(_ other: Call) -> Bool { returned.map { $0 < other.invoked } ?? false }

  /// The operation as text without its process: `write x 2`, `read x -> 1`, `cas x [1 2] failed`.
  package var words: String {
    var words = [function]
    if let key { words.append(key.inHistory) }
    if input != .none { words.append(input.inHistory) }
    switch outcome {
    case .ok: if output != .none || input == .none { words += ["->", output.inHistory] }
    case .fail: words.append("failed")
    case .unknown: break
    }
    return words.joined(separator: " ")
  }
}

extension Value {
  /// The value as text for people. Nothing is `nil`, an empty text or one with spaces has quotes, and a long
  /// value is shortened in the middle.
  package var inHistory: String {
    switch self {
    case .none: "nil"
    case .text(let text):
      text.isEmpty || text.contains(" ") ? "\"\(Self.shortened(text))\"" : Self.shortened(text)
    default: Self.shortened(description)
    }
  }
  static func shortened(_ text: String) -> String {
    text.count <= 48 ? text : "\(text.prefix(22))...\(text.suffix(22))"
  }
}

extension History {
  /// The operation as text with its process, such as `write x 2 by c1`.
  package func words(of call: Int) -> String {
    "\(calls[call].words) by \(processes[calls[call].process])"
  }
}
