extension Workload {
  /// Returns what's wrong with the form of a reply, in full sentences, or nil if nothing is.
  ///
  /// It also knows the replies to `init` and `topology`. Whether a reply is true is for `check` to say.
  public func problem(in reply: JSON, to request: JSON) -> String? {
    guard let type = request["type"]?.string else { return nil }
    if reply["type"] == "error" {
      guard reply["code"]?.int == nil else { return nil }
      return #"An error needs an integer "code", such as 11 for temporarily-unavailable."#
    }
    return ReplySchema(requestType: type, field: replyField(for: type)).problem(in: reply)
      ?? transactionProblem(in: reply, to: request)
  }

  /// Returns the field that carries the answer to a request, if it has one.
  private func replyField(for type: String) -> ReplySchema.Field? {
    switch (self, type) {
    case (_, "echo"): .init(name: "echo", shape: "the same value as in the request")
    case (_, "generate"): .init(name: "id", shape: "the new ID")
    case (.broadcast, "read"): .init(name: "messages", shape: "an array of integers", accepts: \.isIntegers)
    case (.gSet, "read"): .init(name: "value", shape: "an array of integers", accepts: \.isIntegers)
    case (.gCounter, "read"), (.pnCounter, "read"):
      .init(name: "value", shape: "an integer") { $0.int != nil }
    case (_, "read"): .init(name: "value", shape: "the key's value")
    case (_, "txn"):
      .init(name: "txn", shape: #"an array of steps like ["r", 1, null]"#) {
        $0.array?.allSatisfy { TransactionStep($0) != nil } == true
      }
    case (_, "send"): .init(name: "offset", shape: "an integer, 0 or more") { $0.int ?? -1 >= 0 }
    case (_, "poll"):
      .init(name: "msgs", shape: #"an object with [offset, message] pairs, like {"a": [[0, 7]]}"#) {
        $0.object?.values.allSatisfy { $0.list?.allSatisfy(\.isLogEntry) == true } == true
      }
    case (_, "list_committed_offsets"):
      .init(name: "offsets", shape: #"an object with integer offsets, like {"a": 3}"#) {
        $0.object?.values.allSatisfy { $0.int != nil } == true
      }
    default: nil
    }
  }

  private func transactionProblem(in reply: JSON, to request: JSON) -> String? {
    guard let asked = request["txn"]?.array?.compactMap(TransactionStep.init),
      let answered = reply["txn"]?.array?.compactMap(TransactionStep.init)
    else { return nil }
    let advice = "Send back the same steps in the same order, with only the reads filled in."
    guard asked.count == answered.count else {
      return "The reply has a different number of steps (\(answered.count)) than the request. \(advice)"
    }
    for (number, (step, answer)) in zip(1..., zip(asked, answered)) {
      let isRead = step.function == .read
      guard answer.function == step.function, answer.key == step.key, isRead || answer == step else {
        return "Step \(number) of the reply (\(answer.text)) doesn't match the request. \(advice)"
      }
      let readsList = self == .txnListAppend
      guard isRead, answer.value != .null, readsList ? !answer.value.isIntegers : answer.value.int == nil
      else { continue }
      return "Step \(number) read \(answer.value.excerpt()), but a read must return "
        + "\(readsList ? "an array of integers" : "an integer"), or null if the key doesn't exist."
    }
    return nil
  }
}

/// The form of a successful reply.
struct ReplySchema {
  struct Field {
    let name: String
    /// What the field holds, in words.
    let shape: String
    var accepts: (JSON) -> Bool = { _ in true }
  }

  /// The keys that any reply may have.
  static let reservedKeys = ["type", "msg_id", "in_reply_to"]

  let requestType: String
  let field: Field?

  func problem(in reply: JSON) -> String? {
    let type = requestType + "_ok"
    guard reply["type"]?.string == type else {
      let found = reply["type"].map { "its type is \($0.excerpt())" } ?? "it has no type"
      return #"A reply to \#(requestType) must have the type "\#(type)" or "error", but \#(found)."#
    }
    if let field {
      guard let value = reply[field.name] else {
        return #"The \#(type) reply has no "\#(field.name)" field, which should hold \#(field.shape)."#
      }
      guard field.accepts(value) else {
        let isNilMap = value == .null && field.accepts([:])
        let hint = isNilMap ? " In Go, a nil map becomes null, so start with an empty one." : ""
        return
          #"In \#(type), "\#(field.name)" must be \#(field.shape), but it's \#(value.excerpt()).\#(hint)"#
      }
    }
    // Maelstrom rejects extra fields everywhere but here, and a program that passes should pass there too.
    guard requestType != "init" else { return nil }
    let extra = reply.members.first { $0.key != field?.name && !Self.reservedKeys.contains($0.key) }
    return extra.map {
      "The \(type) reply has an extra field, \(JSON.string($0.key).excerpt()), which the protocol doesn't "
        + "allow. Build a new body for the reply instead of reusing the request's."
    }
  }
}

extension JSON {
  fileprivate var isIntegers: Bool { list?.allSatisfy { $0.int != nil } == true }
  fileprivate var isLogEntry: Bool { array?.count == 2 && isIntegers && self[0]?.int ?? -1 >= 0 }
}
