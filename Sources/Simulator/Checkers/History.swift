import Engine

/// The operations that clients invoked on a system, along with their results. This is all a checker sees.
///
/// Source: Herlihy & Wing, Linearizability: A Correctness Condition for Concurrent Objects, TOPLAS 1990,
/// section 2.
package struct History: Equatable, Sendable {
  /// The operations, in invocation order.
  package var calls: [Call]

  /// Process names, such as `c1` or `process 3`, indexed by `Call.process`.
  package var processes: [String]

  /// Whether calls of different processes are known to be in the order of their positions. A file with only
  /// results gives just each process's own order.
  var hasRealTimeOrder: Bool = true

  /// The fields of a file that we don't read, and in which its operations without a key differ.
  package internal(set) var unreadFields: [UnreadField] = []
  var keyHomes: KeyHomes = KeyHomes()

  package init(_ calls: [Call] = [], processes: [String] = []) {
    self.calls = calls
    self.processes = processes
  }
}

/// A single client operation, from invocation to response. The checkers use "call" and "operation"
/// interchangeably; the type is named `Call` because the engine already has an `Operation`.
package struct Call: Equatable, Sendable {
  /// How an operation ended.
  package enum Outcome: String, Hashable, Sendable {
    case ok

    /// The operation definitely didn't take effect.
    case fail

    /// The operation may have taken effect, may do so later, or may never. Jepsen calls this `info`.
    case unknown = "info"
  }

  /// The invoking process, as an index into `History.processes`. A process has at most one pending operation.
  package var process: Int

  /// The operation's name, such as `read`, `write`, `cas`, `append` or `txn`.
  package var function: String

  /// The object being operated on, or nil if the history has only one.
  package var key: Value?

  /// The argument, such as the value of a write or `[old new]` for a compare-and-set (`cas`). It's `.none`
  /// for a read.
  package var input: Value

  /// The return value, or `.none` if the operation returned nil or has no result.
  package var output: Value

  package var outcome: Outcome

  /// The invocation's position in the real-time order of all invocations and responses. If one operation
  /// returns at the same position where another is invoked, they overlap.
  package var invoked: Int

  /// The response's position in the same order, or nil if the operation never completed and may take effect
  /// at any later time.
  package var returned: Int?

  /// The time of the invocation in nanoseconds since the history started, if recorded.
  package var invokedTime: Int64?

  /// The time of the response or the timeout in nanoseconds since the history started, if recorded.
  package var returnedTime: Int64?

  /// The invocation's line number, if the history came from a file.
  package var line: Int?

  /// Whether the history file reports success but omits the value read or written. If so, `outcome` is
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
  /// The names of the operations that are meaningless without an argument.
  package static let functionsRequiringArgument = ["write", "put", "append", "add", "remove", "cas", "txn"]

  /// Whether the argument is missing because it would have been recorded with a response that never came.
  package var hasUnknownArgument: Bool {
    outcome == .unknown && input == .none && Self.functionsRequiringArgument.contains(function)
  }

  /// Returns whether the result says anything about the object's value, so that it could be wrong.
  ///
  /// - Parameter model: The object's model, or nil for transactions.
  package func observes(in model: ModelName?) -> Bool {
    switch (function, outcome, output) {
    case ("read", .ok, _), ("get", .ok, _), ("cas", .ok, _): true
    case ("cas", .fail, _): model == .etcdRegister
    case ("txn", .ok, .list(let steps)):
      steps.contains { step in
        guard case .list(let words) = step, case .text(let name)? = words.first else { return false }
        return name == "r" || name == ":r"
      }
    default: false
    }
  }

  /// Returns whether this operation completed before `other` was invoked, so it must be linearized first.
  package func precedes(_ other: Call) -> Bool {
    guard let returned else { return false }
    return returned < other.invoked
  }

  /// A short description without the process, such as `write x 2`, `read x -> 1` or `cas x [1 2] failed`.
  package var summary: String {
    var parts = [function]
    // A transaction's result repeats its steps, and any one of them could be the wrong answer.
    if function == "txn", case .list(let steps) = outcome == .ok ? output : input {
      parts += steps.map { step in
        guard case .list(let words) = step else { return step.reportText }
        return "[" + words.map(\.reportText).joined(separator: " ") + "]"
      }
      return (parts + (outcome == .fail ? ["failed"] : [])).joined(separator: " ")
    }
    if let key { parts.append(key.reportText) }
    if input != .none { parts.append(input.reportText) }
    switch outcome {
    case .ok: if output != .none || input == .none { parts += ["->", output.reportText] }
    case .fail: parts.append("failed")
    case .unknown: break
    }
    return parts.joined(separator: " ")
  }
}

extension Value {
  /// The value formatted for a report. `.none` appears as `nil`, strings are quoted if they're empty or
  /// contain spaces, and long values are truncated in the middle.
  package var reportText: String {
    switch self {
    case .none: "nil"
    case .text(let text):
      text.isEmpty || text.contains(" ") ? "\"\(Self.truncated(text))\"" : Self.truncated(text)
    default: Self.truncated(description)
    }
  }

  /// Truncates `text` in the middle if it's longer than 48 characters.
  static func truncated(_ text: String) -> String {
    text.count <= 48 ? text : "\(text.prefix(22))...\(text.suffix(22))"
  }
}

extension History {
  /// Describes the call at the given index along with its process, as in `write x 2 by c1`.
  package func summary(of index: Int) -> String {
    "\(calls[index].summary) by \(processes[calls[index].process])"
  }
}
