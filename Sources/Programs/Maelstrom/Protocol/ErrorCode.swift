/// The standard codes of an `error` reply. A program may also use codes of its own, from 1000 up.
public enum ErrorCode: Int, CaseIterable, Sendable {
  case timeout = 0
  case nodeNotFound = 1
  case notSupported = 10
  case temporarilyUnavailable = 11
  case malformedRequest = 12
  case crash = 13
  case abort = 14
  case keyDoesNotExist = 20
  case keyAlreadyExists = 21
  case preconditionFailed = 22
  case transactionConflict = 30

  /// Returns the code of a reply, or nil if the reply isn't an error with a standard code.
  public init?(of reply: JSON) {
    guard reply["type"] == "error", let code = reply["code"]?.int else { return nil }
    self.init(rawValue: code)
  }

  /// The code's name in Maelstrom's documentation.
  public var name: String {
    switch self {
    case .timeout: "timeout"
    case .nodeNotFound: "node-not-found"
    case .notSupported: "not-supported"
    case .temporarilyUnavailable: "temporarily-unavailable"
    case .malformedRequest: "malformed-request"
    case .crash: "crash"
    case .abort: "abort"
    case .keyDoesNotExist: "key-does-not-exist"
    case .keyAlreadyExists: "key-already-exists"
    case .preconditionFailed: "precondition-failed"
    case .transactionConflict: "txn-conflict"
    }
  }

  /// Whether the error guarantees that the request didn't take effect, and never will.
  public var isDefinite: Bool { self != .timeout && self != .crash }

  /// Returns the body of an error reply, without `in_reply_to`.
  public func reply(_ text: String) -> JSON {
    ["type": "error", "code": .int(rawValue), "text": .string(text)]
  }
}
