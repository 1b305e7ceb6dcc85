import Checkers
import Engine

/// A toy database that generates histories by randomly interleaving the transactions of a few clients under a
/// given isolation mode.
struct TransactionStore {
  /// The store's concurrency control.
  enum Isolation: String {
    /// Each transaction runs atomically, at some point between its invocation and its response.
    case strict

    /// A transaction reads from a snapshot taken when it starts, and aborts if another has since committed a
    /// write to a key that it also writes.
    case snapshot

    /// A transaction holds write locks until it ends and aborts on a lock conflict. Reads see committed data.
    case committed

    /// Like `committed`, but reads also see uncommitted writes.
    case uncommitted
  }

  /// A transaction in progress.
  private struct ActiveTransaction {
    var call: Int
    var steps: [(isWrite: Bool, key: Int, value: Value)]
    var results: [Value] = []

    /// The transaction's private copy of each key, or nil where it reads the shared data.
    var privateCopies: [[Value]?]

    /// The length of each key's list at the time of the snapshot or the transaction's first write to it.
    var baseLengths: [Int?]
  }

  private let kind: Transactions.Kind
  private let isolation: Isolation
  private var random: Random
  private var data: [[Value]]
  private var locks: [Int?]
  private var activeTransactions: [ActiveTransaction?]
  private var processes: [Int]
  private var history = History()
  private var nextPosition = 0
  private var lastValue = 0

  /// Runs a random workload and returns its history. The same seed always gives the same history.
  static func run(
    _ kind: Transactions.Kind, _ isolation: Isolation, seed: UInt64, transactions: Int = 24, keys: Int = 3,
    clients: Int = 3
  ) -> History {
    var store = TransactionStore(kind, isolation, seed, keys, clients)
    while store.history.calls.count < transactions || store.activeTransactions.contains(where: { $0 != nil })
    {
      let client = Int(store.random.below(Int64(clients)))
      if store.activeTransactions[client] != nil {
        store.advance(client)
      } else if store.history.calls.count < transactions {
        store.startTransaction(client)
      }
    }
    return store.history
  }

  private init(_ kind: Transactions.Kind, _ isolation: Isolation, _ seed: UInt64, _ keys: Int, _ clients: Int)
  {
    self.kind = kind
    self.isolation = isolation
    random = Random(seed: seed, stream: "store")
    data = Array(repeating: [], count: keys)
    locks = Array(repeating: nil, count: keys)
    activeTransactions = Array(repeating: nil, count: clients)
    processes = Array(0..<clients)
    history.processes = processes.map { "c\($0)" }
  }

  private mutating func startTransaction(_ client: Int) {
    let steps = (0...random.below(4)).map { _ in
      lastValue += 1
      return (
        isWrite: random.below(2) == 0, key: Int(random.below(Int64(data.count))), value: Value.int(lastValue)
      )
    }
    let usesSnapshot = isolation == .snapshot
    activeTransactions[client] = ActiveTransaction(
      call: history.calls.count, steps: steps, privateCopies: usesSnapshot ? data : data.map { _ in nil },
      baseLengths: data.map { usesSnapshot ? $0.count : nil })
    history.calls.append(
      Call(
        process: processes[client], "txn", input: .list(steps.map { operation($0, nil) }), outcome: .unknown,
        invoked: nextPosition, returned: nil))
    nextPosition += 1
  }

  private func operation(_ step: (isWrite: Bool, key: Int, value: Value), _ readValue: Value?) -> Value {
    let writeFunction = kind == .listAppend ? "append" : "w"
    return .list([
      .text(step.isWrite ? writeFunction : "r"),
      .text(["x", "y", "z"][step.key % 3] + (step.key > 2 ? "\(step.key)" : "")),
      step.isWrite ? step.value : readValue ?? .none,
    ])
  }

  private mutating func advance(_ client: Int) {
    guard var transaction = activeTransactions[client] else { return }
    var mustAbort = false
    repeat {
      guard transaction.results.count < transaction.steps.count else { break }
      mustAbort = !executeNextStep(&transaction, client)
    } while isolation == .strict && !mustAbort
    activeTransactions[client] = transaction
    if mustAbort {
      finishTransaction(client, commits: false)
    } else if transaction.results.count == transaction.steps.count,
      isolation == .strict || random.below(2) == 0
    {
      finishTransaction(client, commits: random.below(10) > 0)
    }
  }

  /// Executes the transaction's next operation. Returns false if the transaction has to abort.
  private mutating func executeNextStep(_ transaction: inout ActiveTransaction, _ client: Int) -> Bool {
    let step = transaction.steps[transaction.results.count]
    let key = step.key
    guard step.isWrite else {
      let list = transaction.privateCopies[key] ?? data[key]
      transaction.results.append(operation(step, kind == .listAppend ? .list(list) : list.last ?? .none))
      return true
    }
    if isolation == .committed || isolation == .uncommitted {
      guard locks[key] ?? client == client else { return false }
      locks[key] = client
    }
    if transaction.baseLengths[key] == nil { transaction.baseLengths[key] = data[key].count }
    if isolation == .uncommitted {
      data[key].append(step.value)
    } else {
      transaction.privateCopies[key] = (transaction.privateCopies[key] ?? data[key]) + [step.value]
    }
    transaction.results.append(operation(step, nil))
    return true
  }

  private mutating func finishTransaction(_ client: Int, commits: Bool) {
    guard let transaction = activeTransactions[client] else { return }
    let writtenKeys = data.indices.filter { key in
      transaction.steps.prefix(transaction.results.count).contains { $0.isWrite && $0.key == key }
    }
    let commits =
      commits
      && (isolation != .snapshot || writtenKeys.allSatisfy { data[$0].count == transaction.baseLengths[$0] })
    for key in writtenKeys {
      if commits, let copy = transaction.privateCopies[key] { data[key] = copy }
      if !commits, isolation == .uncommitted {
        data[key].removeLast(data[key].count - (transaction.baseLengths[key] ?? 0))
      }
    }
    for key in data.indices where locks[key] == client { locks[key] = nil }
    activeTransactions[client] = nil
    // Sometimes drop the response, but never for an abort under dirty reads: the checker couldn't tell that
    // the transaction had failed.
    if random.below(8) == 0, commits || isolation != .uncommitted {
      processes[client] = history.processes.count
      history.processes.append("c\(processes[client])")
      return
    }
    history.calls[transaction.call].outcome = commits ? .ok : .fail
    history.calls[transaction.call].output = commits ? .list(transaction.results) : .none
    history.calls[transaction.call].returned = nextPosition
    nextPosition += 1
  }
}
