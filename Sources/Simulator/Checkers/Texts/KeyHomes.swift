import Engine

/// Where each of a history's operations says that its key is kept, such as in which `table`.
struct KeyHomes: Equatable, Sendable {
  /// The values of each field, from both of an operation's lines.
  private typealias Home = [String: Set<Value>]

  private static let fieldNames: Set<String> = [
    "table", "database", "db", "schema", "collection", "bucket", "keyspace", "namespace", "tenant",
  ]

  /// By the index of the call. Most histories have none.
  private var homes: [Int: Home] = [:]

  mutating func add(_ event: HistoryEvent, toCall index: Int) {
    for (name, field) in event.otherFields where Self.fieldNames.contains(name.lowercased()) {
      guard field.value != .none else { continue }
      homes[index, default: [:]][name, default: []].insert(field.value)
    }
  }

  /// Returns the first field in which the operations on one key differ.
  func firstDifference(among calls: [Call]) -> UnreadField? {
    guard !homes.isEmpty else { return nil }
    var homesByKey: [Value: Home] = [:]
    for (index, call) in calls.enumerated() {
      // What failed had no effect in any table, but a cas that fails has still seen a value.
      guard let key = call.key, call.outcome != .fail || call.function == "cas" else { continue }
      let home: Home = homes[index] ?? [:]
      let earlier: Home = homesByKey.updateValue(home, forKey: key) ?? home
      let names: [String] = (Array(home.keys) + earlier.keys).filter {
        home[$0] != earlier[$0] || home[$0]?.count != 1
      }
      if let name = names.min() { return UnreadField(name: name, line: call.line ?? 0) }
    }
    return nil
  }
}

extension History {
  /// A field such as `table` that shows that one key stands for several objects, if there is one.
  package var fieldThatSplitsKey: UnreadField? { keyHomes.firstDifference(among: calls) }
}
