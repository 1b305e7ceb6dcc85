import Engine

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

  /// A register with compare-and-set. As in Jepsen, a failed cas reveals nothing about the value.
  case casRegister = "cas-register"

  /// Like `casRegister`, but a failed cas proves that the value didn't match, as in Porcupine's etcd model.
  case etcdRegister = "etcd-register"

  case log
  case set

  /// The names of the operations that the model supports.
  package var functions: [String] {
    switch self {
    case .register: ["read", "write"]
    case .casRegister, .etcdRegister: ["read", "write", "cas"]
    case .log: ["append", "write", "read"]
    case .set: ["add", "remove", "read"]
    }
  }

  /// Whether it holds a single value. The other models are collections, which start out empty.
  package var isRegister: Bool { self != .log && self != .set }

  /// A one-line description for help text.
  package var summary: String {
    switch self {
    case .register: "a single value that can be written and read"
    case .casRegister: "a register with cas [old new]; a failed cas is ignored"
    case .etcdRegister: "a register with cas [old new]; a failed cas means the value didn't match"
    case .log: "a list that is appended to (append or write); a read sees all of it"
    case .set: "a set with add and remove; a read sees all of it, in any order"
    }
  }
}
