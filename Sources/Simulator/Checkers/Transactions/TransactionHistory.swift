import Engine
import OrderedCollections

/// A validated history of transactions, with keys and values interned as integer indices.
struct TransactionHistory {
  /// A micro-operation: a single read or write within a transaction.
  struct Step {
    var isWrite: Bool
    var key: Int
    /// The element written, or the elements read: a list's contents or a register's value. Empty if the read
    /// returned the initial value.
    var elements: [Int]
  }

  /// Whether a transaction committed, as far as the history shows.
  enum Status {
    case committed, aborted
    /// The client never learned the outcome, and no read saw the transaction's writes.
    case unknown
  }

  /// A `txn` call, parsed into its steps.
  struct Transaction {
    /// An index into `History.calls`.
    var call: Int
    var status: Status
    var steps: [Step] = []
  }

  /// A value written to or read from a particular key. An element is written at most once, so a read of it
  /// identifies the writer.
  struct Element {
    var key: Int
    var value: Value
    /// The transaction that wrote the element, or nil if no known transaction did.
    var writer: Int?
    /// The next element that the same transaction wrote to this key.
    var nextWrite: Int?
    /// The element that the same transaction wrote to this key just before.
    var previousWrite: Int?
  }

  let kind: Transactions.Kind
  /// The original history.
  let base: History
  var keys: [Value] { keyIndices.elements }
  private(set) var elements: [Element] = []
  private(set) var transactions: [Transaction] = []
  private var keyIndices = OrderedSet<Value>()
  private var elementIndices = OrderedSet<ElementKey>()

  /// What uniquely identifies an element.
  private struct ElementKey: Hashable {
    var key: Int
    var value: Value
  }

  /// A register's value before its first write.
  let initialValue: Value
  /// Whether some transaction's operations are unknown, so that it could have written anything.
  private(set) var hasUnknownWrites = false
  /// Whether a transaction may see the writes of one that hasn't committed, and perhaps never will.
  let allowsDirtyReads: Bool

  init(_ history: History, as kind: Transactions.Kind, initial: Value, allowsDirtyReads: Bool)
    throws(TransactionError)
  {
    self.kind = kind
    self.allowsDirtyReads = allowsDirtyReads
    base = history
    initialValue = initial
    // Collect all the writes first, so that reads can find their writers anywhere in the history.
    for call in base.calls.indices {
      let steps = try parseSteps(of: call)
      let status: Status =
        switch base.calls[call].outcome {
        case .ok: .committed
        case .fail: .aborted
        case .unknown: .unknown
        }
      transactions.append(Transaction(call: call, status: status, steps: steps))
    }
    for call in base.calls.indices where base.calls[call].outcome == .ok { try addReads(of: call) }
    if allowsDirtyReads { return }
    // If a transaction's writes were read, it must have committed, even if its client got no response.
    for index in transactions.indices where base.calls[transactions[index].call].outcome == .ok {
      for step in transactions[index].steps where !step.isWrite {
        for element in step.elements {
          guard let writer = elements[element].writer, transactions[writer].status == .unknown else {
            continue
          }
          transactions[writer].status = .committed
        }
      }
    }
  }
}

extension TransactionHistory {
  /// Returns the transaction that wrote the element, or nil if there is none or it didn't commit.
  func committedWriter(of element: Int) -> Int? {
    guard let writer = elements[element].writer, transactions[writer].status == .committed else { return nil }
    return writer
  }

  /// Whether the element was written by an aborted transaction.
  func isAborted(_ element: Int) -> Bool {
    guard let writer = elements[element].writer else { return false }
    return transactions[writer].status == .aborted
  }

  /// The transactions that completed successfully, which are the only ones whose read results are known.
  var acknowledgedTransactions: [Int] { transactions.indices.filter { call(of: $0).outcome == .ok } }

  func call(of transaction: Int) -> Call { base.calls[transactions[transaction].call] }

  /// Returns the last element that the transaction wrote to the key, if any.
  func lastWrite(of transaction: Int, to key: Int) -> Int? {
    transactions[transaction].steps.last { $0.isWrite && $0.key == key }?.elements[0]
  }
}

// MARK: - Parsing

extension TransactionHistory {
  /// A micro-operation whose key and value haven't been interned yet.
  private struct Operation {
    var isWrite: Bool
    var key: Value
    var value: Value
  }

  private func error(_ call: Int, _ problem: TransactionError.Problem) -> TransactionError {
    TransactionError(call: call, line: base.calls[call].line, problem: problem)
  }

  private func parseOperations(_ list: Value, of call: Int) throws(TransactionError) -> [Operation] {
    guard case .list(let items) = list else { throw error(call, .notAList(list)) }
    var operations: [Operation] = []
    for item in items {
      guard case .list(let parts) = item, case .text(let name)? = parts.first, (2...3).contains(parts.count)
      else {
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

  /// Parses a call's invocation into steps and registers its writes. Reads are left empty for now.
  private mutating func parseSteps(of call: Int) throws(TransactionError) -> [Step] {
    let invocation = base.calls[call]
    guard invocation.function == "txn" else {
      throw error(call, .notATransaction(function: invocation.function))
    }
    if invocation.hasUnknownArgument {
      hasUnknownWrites = true
      return []
    }
    var steps: [Step] = []
    var lastWriteByKey: [Int: Int] = [:]
    for operation in try parseOperations(invocation.input, of: call) {
      let key = keyIndices.append(operation.key).index
      guard operation.isWrite else {
        steps.append(Step(isWrite: false, key: key, elements: []))
        continue
      }
      guard operation.value != .none else { throw error(call, .nilWritten(key: operation.key)) }
      let element = elementIndex(of: operation.value, key: key)
      guard kind == .listAppend || operation.value != initialValue else {
        throw error(call, .initialValueWritten(operation.value, key: operation.key))
      }
      guard elements[element].writer == nil else {
        throw error(call, .writtenTwice(operation.value, key: operation.key))
      }
      elements[element].writer = call
      if let previous = lastWriteByKey.updateValue(element, forKey: key) {
        elements[previous].nextWrite = element
        elements[element].previousWrite = previous
      }
      steps.append(Step(isWrite: true, key: key, elements: [element]))
    }
    return steps
  }

  /// Fills in read results from a call's completion, after checking that it matches the invocation.
  private mutating func addReads(of call: Int) throws(TransactionError) {
    let input = base.calls[call].input
    let output = base.calls[call].output
    let invokedOperations = try parseOperations(input, of: call)
    let completedOperations = try parseOperations(output, of: call)
    guard invokedOperations.count == completedOperations.count else {
      throw error(call, .mismatchedResponse(output, to: input))
    }
    for (index, (invocation, completion)) in zip(invokedOperations, completedOperations).enumerated() {
      guard invocation.isWrite == completion.isWrite, invocation.key == completion.key,
        !invocation.isWrite || invocation.value == completion.value
      else { throw error(call, .mismatchedResponse(output, to: input)) }
      if completion.isWrite { continue }
      let key = transactions[call].steps[index].key
      let values: [Value] =
        switch (kind, completion.value) {
        case (_, .none): []
        case (.register, initialValue): []
        case (.listAppend, .list(let values)): values
        case (.listAppend, let other): throw error(call, .nonListRead(other))
        case (.register, let value): [value]
        }
      transactions[call].steps[index].elements = values.map { elementIndex(of: $0, key: key) }
    }
  }

  /// Returns the index of the element with this key and value, registering it if it's new.
  private mutating func elementIndex(of value: Value, key: Int) -> Int {
    let index = elementIndices.append(ElementKey(key: key, value: value)).index
    if index == elements.count { elements.append(Element(key: key, value: value)) }
    return index
  }
}
