import Checkers

/// A guarantee that the transaction workloads can be checked against, such as `read-committed`.
package typealias ConsistencyModel = IsolationLevel

/// The settings of the workloads that have keys. They're named after Maelstrom's options.
package struct WorkloadOptions: Equatable, Sendable {
  /// How many keys are in use at a time. If it's nil, the workload picks a number that causes contention.
  package var keyCount: Int?
  /// The most steps in a transaction.
  package var maxTransactionLength = 4
  /// How many writes a key gets before a new key replaces it, which keeps checking fast.
  package var maxWritesPerKey = 16
  /// The guarantees that transactions must satisfy.
  package var consistencyModels: [ConsistencyModel] = [.strictSerializable]
  /// Whether most writes of `lin-kv` have IDs, and are sent again until they're served.
  package var retries = false
  /// How long to search for a valid order. It's in steps, so that a verdict doesn't depend on the machine.
  package var maxSearchSteps = 20_000_000

  /// The values that `keyCount` can have. Others are clamped.
  package static let keyCounts = 1...100_000
  /// The most logs that one request can name, and still fit in an `op` command.
  static let maxLogsPerRequest: Int = 30
  /// The values of `maxTransactionLength` for which every request fits in one.
  package static let transactionLengths = 1...20

  package init() {}
}
