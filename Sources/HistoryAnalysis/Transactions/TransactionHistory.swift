import Checkers
import Engine

/// A history of transactions in which keys and values are numbers.
struct TransactionHistory {
  /// An operation of a transaction. `elements` has the value of a write, or the result of a read: the
  /// elements of a list, or the value of a register. It is empty when a read found the initial value.
  struct Step {
    var isWrite: Bool
    var key: Int
    var elements: [Int]
  }

  enum Fate {
    case committed, aborted
    /// The transaction may have committed or not, and no read saw its writes.
    case unknown
  }

  struct Transaction {
    var call: Int
    var fate: Fate
    var steps: [Step] = []
  }

  /// A value of a key. It is written at most once, so each read of it identifies the writer.
  struct Element {
    var key: Int
    var value: Value
    var writer: Int?
    /// The next value that the same transaction wrote to the key.
    var successor: Int?
  }

  let kind: Transactions.Kind
  /// The history as it was read.
  let base: History
  var keys: [Value] { keyNumbers.elements }
  private(set) var elements: [Element] = []
  private(set) var transactions: [Transaction] = []
  private var keyNumbers = Interner<Value>()
  private var names = Interner<Name>()

  private struct Name: Hashable {
    var key: Int
    var value: Value
  }

  /// The value of a register before the first write.
  private let initial: Value
  /// Whether a transaction may have written anything, because nobody knows what it was.
  private(set) var isIncomplete = false

  init(_ history: History, as kind: Transactions.Kind, initial: Value = .none) throws(TransactionError) {
    self.kind = kind
    base = history
    self.initial = initial
    // All writes are collected first, so that a read finds its writer anywhere in the history.
    for call in base.calls.indices {
      let steps = try writes(of: call)
      let fate: Fate =
        switch base.calls[call].outcome {
        case .ok: .committed
        case .fail: .aborted
        case .unknown: .unknown
        }
      transactions.append(Transaction(call: call, fate: fate, steps: steps))
    }
    for call in base.calls.indices where base.calls[call].outcome == .ok { try addReads(of: call) }
    // A transaction whose writes were read has committed, even if its client got no answer.
    for index in transactions.indices where base.calls[transactions[index].call].outcome == .ok {
      for step in transactions[index].steps where !step.isWrite {
        for element in step.elements {
          guard let writer = elements[element].writer, transactions[writer].fate == .unknown else { continue }
          transactions[writer].fate = .committed
        }
      }
    }
  }
}

extension TransactionHistory {
  /// The writer of an element, if it has committed.
  func committedWriter(_ element: Int) -> Int? {
    elements[element].writer.flatMap { transactions[$0].fate == .committed ? $0 : nil }
  }
  func isAborted(_ element: Int) -> Bool {
    elements[element].writer.map { transactions[$0].fate == .aborted } ?? false
  }
  /// The transactions whose reads are known.
  var answered: [Int] { transactions.indices.filter { call($0).outcome == .ok } }

  func call(_ transaction: Int) -> Call { base.calls[transactions[transaction].call] }

  /// The last element that a transaction wrote to a key.
  func lastWrite(of transaction: Int, to key: Int) -> Int? {
    transactions[transaction].steps.last { $0.isWrite && $0.key == key }?.elements[0]
  }
}

// MARK: - Reading

extension TransactionHistory {
  private struct Operation {
    var isWrite: Bool
    var key: Value
    var value: Value
  }

  private func error(_ call: Int, _ problem: TransactionError.Problem) -> TransactionError {
    TransactionError(call: call, line: base.calls[call].line, problem: problem)
  }

  private func operations(_ list: Value, of call: Int) throws(TransactionError) -> [Operation] {
    guard case .list(let items) = list else { throw error(call, .notAList(list)) }
    var operations: [Operation] = []
    for item in items {
      guard case .list(let parts) = item, case .text(let name)? = parts.first, 2...3 ~= parts.count else {
        throw error(call, .notAnOperation(item, of: kind))
      }
      let isWrite =
        switch (name.hasPrefix(":") ? String(name.dropFirst()) : name, kind, parts.count) {
        case ("append", .listAppend, 3), ("w", .register, 3): true
        case ("r", _, _): false
        default: throw error(call, .notAnOperation(item, of: kind))
        }
      operations.append(
        Operation(isWrite: isWrite, key: parts[1], value: parts.count == 3 ? parts[2] : .none))
    }
    return operations
  }

  private mutating func writes(of call: Int) throws(TransactionError) -> [Step] {
    let asked = base.calls[call]
    guard asked.function == "txn" else {
      throw error(call, .notATransaction(function: asked.function))
    }
    if asked.hasUnknownArgument {
      isIncomplete = true
      return []
    }
    var steps: [Step] = []
    var lastOfKey: [Int: Int] = [:]
    for operation in try operations(asked.input, of: call) {
      let key = keyNumbers.number(of: operation.key)
      guard operation.isWrite else {
        steps.append(Step(isWrite: false, key: key, elements: []))
        continue
      }
      guard operation.value != .none else { throw error(call, .nothingWritten(key: operation.key)) }
      let element = number(of: operation.value, key)
      guard elements[element].writer == nil, kind == .listAppend || operation.value != initial else {
        throw error(call, .writtenTwice(operation.value, key: operation.key))
      }
      elements[element].writer = call
      if let last = lastOfKey.updateValue(element, forKey: key) { elements[last].successor = element }
      steps.append(Step(isWrite: true, key: key, elements: [element]))
    }
    return steps
  }

  private mutating func addReads(of call: Int) throws(TransactionError) {
    let asked = base.calls[call].input
    let answer = base.calls[call].output
    let before = try operations(asked, of: call)
    let after = try operations(answer, of: call)
    guard before.count == after.count else { throw error(call, .notTheAnswer(answer, to: asked)) }
    for (index, (question, operation)) in zip(before, after).enumerated() {
      guard question.isWrite == operation.isWrite, question.key == operation.key,
        !question.isWrite || question.value == operation.value
      else { throw error(call, .notTheAnswer(answer, to: asked)) }
      if operation.isWrite { continue }
      let key = transactions[call].steps[index].key
      let values: [Value] =
        switch (kind, operation.value) {
        case (_, .none): []
        case (.register, initial): []
        case (.listAppend, .list(let values)): values
        case (.listAppend, let other): throw error(call, .notAReadList(other))
        case (.register, let value): [value]
        }
      transactions[call].steps[index].elements = values.map { number(of: $0, key) }
    }
  }

  private mutating func number(of value: Value, _ key: Int) -> Int {
    let number = names.number(of: Name(key: key, value: value))
    if number == elements.count { elements.append(Element(key: key, value: value)) }
    return number
  }
}
