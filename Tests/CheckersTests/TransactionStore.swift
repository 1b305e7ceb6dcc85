import HistoryAnalysis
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
  private struct Running {
    var call: Int
    var steps: [(isWrite: Bool, key: Int, value: Value)]
    var answers: [Value] = []

    /// The transaction's private copy of each key, or nil where it reads the shared data.
    var own: [[Value]?]

    /// The length of each key's list at the time of the snapshot or the transaction's first write to it.
    var lengths: [Int?]
  }

  private let kind: Transactions.Kind
  private let isolation: Isolation
  private var random: Random
  private var data: [[Value]]
  private var locks: [Int?]
  private var running: [Running?]
  private var processes: [Int]
  private var history = History()
  private var places = 0
  private var values = 0

  /// Runs a random workload and returns its history. The same seed always gives the same history.
  static func run(
    _ kind: Transactions.Kind, _ isolation: Isolation, seed: UInt64, transactions: Int = 24, keys: Int = 3,
    clients: Int = 3
  ) -> History {
    var store = TransactionStore(kind, isolation, seed, keys, clients)
    while store.history.calls.count < transactions || store.running.contains(where: { $0 != nil }) {
      let client = Int(store.random.below(Int64(clients)))
      if store.running[client] != nil {
        store.proceed(client)
      } else if store.history.calls.count < transactions {
        store.begin(client)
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
    running = Array(repeating: nil, count: clients)
    processes = Array(0..<clients)
    history.processes = processes.map { "c\($0)" }
  }

  private mutating func begin(_ client: Int) {
    let steps = (0...random.below(4)).map { _ in
      values += 1
      return (
        isWrite: random.below(2) == 0, key: Int(random.below(Int64(data.count))), value: Value.int(values)
      )
    }
    let usesSnapshot = isolation == .snapshot
    running[client] = Running(
      call: history.calls.count, steps: steps, own: usesSnapshot ? data : data.map { _ in nil },
      lengths: data.map { usesSnapshot ? $0.count : nil })
    history.calls.append(
      Call(
        process: processes[client], "txn", input: .list(steps.map { operation($0, nil) }), outcome: .unknown,
        invoked: places, returned: nil))
    places += 1
  }

  private func operation(_ step: (isWrite: Bool, key: Int, value: Value), _ readValue: Value?) -> Value {
    let writeFunction = kind == .listAppend ? "append" : "w"
    return .list([
      .text(step.isWrite ? writeFunction : "r"),
      .text(["x", "y", "z"][step.key % 3] + (step.key > 2 ? "\(step.key)" : "")),
      step.isWrite ? step.value : readValue ?? .none,
    ])
  }

  private mutating func proceed(_ client: Int) {
    guard var transaction = running[client] else { return }
    var mustAbort = false
    repeat {
      guard transaction.answers.count < transaction.steps.count else { break }
      mustAbort = !take(&transaction, client)
    } while isolation == .strict && !mustAbort
    running[client] = transaction
    if mustAbort {
      end(client, commits: false)
    } else if transaction.answers.count == transaction.steps.count,
      isolation == .strict || random.below(2) == 0
    {
      end(client, commits: random.below(10) > 0)
    }
  }

  /// Executes the transaction's next operation. Returns false if the transaction has to abort.
  private mutating func take(_ transaction: inout Running, _ client: Int) -> Bool {
    let step = transaction.steps[transaction.answers.count]
    let key = step.key
    guard step.isWrite else {
      let list = transaction.own[key] ?? data[key]
      transaction.answers.append(operation(step, kind == .listAppend ? .list(list) : list.last ?? .none))
      return true
    }
    if isolation == .committed || isolation == .uncommitted {
      guard locks[key] ?? client == client else { return false }
      locks[key] = client
    }
    if transaction.lengths[key] == nil { transaction.lengths[key] = data[key].count }
    if isolation == .uncommitted {
      data[key].append(step.value)
    } else {
      transaction.own[key] = (transaction.own[key] ?? data[key]) + [step.value]
    }
    transaction.answers.append(operation(step, nil))
    return true
  }

  private mutating func end(_ client: Int, commits: Bool) {
    guard let transaction = running[client] else { return }
    let writtenKeys = data.indices.filter { key in
      transaction.steps.prefix(transaction.answers.count).contains { $0.isWrite && $0.key == key }
    }
    let commits =
      commits
      && (isolation != .snapshot || writtenKeys.allSatisfy { data[$0].count == transaction.lengths[$0] })
    for key in writtenKeys {
      if commits, let copy = transaction.own[key] { data[key] = copy }
      if !commits, isolation == .uncommitted {
        data[key].removeLast(data[key].count - (transaction.lengths[key] ?? 0))
      }
    }
    for key in data.indices where locks[key] == client { locks[key] = nil }
    running[client] = nil
    // Sometimes drop the response, but never for an abort under dirty reads: the checker couldn't tell that
    // the transaction had failed.
    if random.below(8) == 0, commits || isolation != .uncommitted {
      processes[client] = history.processes.count
      history.processes.append("c\(processes[client])")
      return
    }
    history.calls[transaction.call].outcome = commits ? .ok : .fail
    history.calls[transaction.call].output = commits ? .list(transaction.answers) : .none
    history.calls[transaction.call].returned = places
    places += 1
  }
}
