import Engine

/// The sequential specification of an object: how each operation changes its state and what it may return.
///
/// `step` must be pure, because its results are cached. Every model represents its state as a `Value`, so the
/// code that handles states is compiled only once.
package protocol Model: Sendable {
  /// An operation together with its argument and, if known, its result.
  associatedtype Action: Hashable & Sendable

  /// The state before any operation.
  var initial: Value { get }

  /// Returns the action for a call, or nil if the call doesn't constrain the order (say, because it failed).
  func action(of call: Call) throws(ModelError) -> Action?

  /// Returns the atomic steps of a call. Other operations may interleave with them. The default is the single
  /// result of `action(of:)`, if any.
  func actions(of call: Call) throws(ModelError) -> [Action]

  /// Returns the state after an action, or nil if the action or its result is impossible in `state`.
  func step(_ state: Value, _ action: Action) -> Value?

  /// Returns whether the action never changes the state, whatever that state is.
  func isReadOnly(_ action: Action) -> Bool

  /// Formats a state for a report.
  func describe(_ state: Value) -> String
}

extension Model {
  package func actions(of call: Call) throws(ModelError) -> [Action] {
    try action(of: call).map { [$0] } ?? []
  }

  package func describe(_ state: Value) -> String { state.description }
}

/// An error for an operation that's malformed or that the model doesn't support.
package enum ModelError: Error, Equatable, Sendable {
  /// The model has no operation with this name.
  case unknownFunction(Call, model: ModelName)

  /// The argument or result has the wrong shape. `expected` describes the correct one.
  case malformed(Call, expected: String)

  /// The offending call.
  package var call: Call {
    switch self {
    case .unknownFunction(let call, _), .malformed(let call, _): call
    }
  }

  package var description: String {
    switch self {
    case .unknownFunction(let call, let model):
      let functions = model.functions
      let otherModels = ModelName.allCases.filter { $0.functions.contains(call.function) }.map(\.rawValue)
      return "the model \(model.rawValue) has no operation \(quotedForMessage(call.function))"
        + didYouMean(call.function, among: functions) + "; it has \(functions.joined(separator: ", "))"
        + (otherModels.isEmpty
          ? "" : "; \(quotedForMessage(call.function)) belongs to \(otherModels.joined(separator: ", "))")
    case .malformed(let call, let expected):
      return "found \(quotedForMessage(call.summary)), expected \(expected)"
    }
  }
}

/// The models that a history can be checked against. The raw values are their command-line names.
package enum ModelName: String, CaseIterable, Hashable, Sendable {
  case register

  /// A register with compare-and-set. As in Knossos, a failed cas reveals nothing about the value.
  case casRegister = "cas-register"

  /// Like `casRegister`, but a failed cas proves that the value didn't match, as in Porcupine's etcd model.
  case etcdRegister = "etcd-register"

  case kvAppend = "kv-append"
  case queue, mutex, set, counter
  case fencedLock = "fenced-lock"
  case log

  /// The names of the operations that the model supports.
  package var functions: [String] {
    switch self {
    case .register: ["read", "write"]
    case .casRegister, .etcdRegister: ["read", "write", "cas"]
    case .kvAppend: ["get", "put", "append"]
    case .queue: ["enqueue", "dequeue", "drain"]
    case .mutex, .fencedLock: ["acquire", "release"]
    case .set: ["add", "remove", "read", "contains"]
    case .counter: ["add", "read"]
    case .log: ["append", "write", "read"]
    }
  }

  /// A one-line description for help text.
  package var summary: String {
    switch self {
    case .register: "a single value that can be written and read"
    case .casRegister: "a register with cas [old new]; a failed cas is ignored"
    case .etcdRegister: "a register with cas [old new]; a failed cas means the value didn't match"
    case .kvAppend: "a string with get, put and append"
    case .queue: "a FIFO queue; dequeue returns nil if it's empty, and drain removes everything"
    case .mutex: "a lock with at most one holder"
    case .set: "values that are added and removed; a read sees all of them"
    case .counter: "a number that is added to; a read sees the sum"
    case .fencedLock: "a lock that issues increasing fencing tokens; only its holder can release it"
    case .log: "a list that is appended to (append or write); a read sees all of it"
    }
  }
}
