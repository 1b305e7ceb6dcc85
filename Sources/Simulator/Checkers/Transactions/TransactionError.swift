import Engine

/// An error indicating that a call isn't a valid transaction, so its history can't be checked.
package struct TransactionError: Error, Equatable, Sendable, CustomStringConvertible {
  /// What's wrong with the call.
  package enum Problem: Equatable, Sendable {
    case notATransaction(function: String)
    case notAList(Value)
    case notAnOperation(Value, of: Transactions.Kind)
    /// The completion's micro-operations don't match the invocation's.
    case mismatchedResponse(Value, to: Value)
    /// A read in a list-append history returned something other than a list.
    case nonListRead(Value)
    case nilWritten(key: Value)
    case writtenTwice(Value, key: Value)
    case initialValueWritten(Value, key: Value)
  }

  /// The call's index in `History.calls`.
  package var call: Int
  /// The call's line number, if the history came from a file.
  package var line: Int?
  package var problem: Problem

  package var description: String {
    let location = line.map { "line \($0): " } ?? ""
    return location + problem.message
  }
}

extension TransactionError.Problem {
  /// The error message. Values are quoted because they come from untrusted files.
  var message: String {
    func quoted(_ value: Value) -> String { quotedForMessage(value.description) }
    return switch self {
    case .notATransaction(let function):
      "found the operation \(quotedForMessage(function)), expected only transactions (:f :txn); a model "
        + "such as register checks operations on one key"
    case .notAList(let value):
      "found the transaction \(quoted(value)), expected a list of operations such as [[:r 1 nil] "
        + "[:append 1 2]]"
    case .notAnOperation(let value, .listAppend):
      "\(quoted(value)) isn't a list operation; expected [append KEY VALUE] or [r KEY nil]; the model for "
        + "[w KEY VALUE] is rw-register"
    case .notAnOperation(let value, .register):
      "\(quoted(value)) isn't a register operation; expected [w KEY VALUE] or [r KEY nil]; the model for "
        + "[append KEY VALUE] is list-append"
    case .mismatchedResponse(let completion, let invocation):
      "\(quoted(completion)) doesn't match the invocation \(quoted(invocation)); "
        + "expected the same operations, with the values read"
    case .nonListRead(let value):
      "\(quoted(value)) was read, expected a list of the appended values; the model for single values is "
        + "rw-register"
    case .nilWritten(let key): "nil was written to \(quoted(key)), but nil is reserved for unwritten keys"
    case .writtenTwice(let value, let key):
      "\(quoted(value)) was already written to \(quoted(key)); values must be unique, so that each read "
        + "identifies the write it saw"
    case .initialValueWritten(let value, let key):
      "\(quoted(value)) is written to \(quoted(key)), but --initial says that every key starts with it, so a "
        + "read can't show which it saw; write only other values, or leave out --initial"
    }
  }
}
