import Engine

/// A system whose requests are `add KEY ITEM`, `remove KEY ITEM` and `read KEY`, which returns a list.
///
/// The engine only knows registers and logs, so it can't judge such reads by itself.
package protocol SetStore: System {}

/// A world whose system is a `SetStore`.
protocol SetWorld {}

extension Simulation: SetWorld where S: SetStore {}

extension HistorySource {
  /// Whether each key holds a set; see `SetStore`.
  package var storesSets: Bool { self is any SetWorld }
}

extension History {
  /// Creates the history of a `SetStore`.
  package init(ofSets operations: [Operation], roster: Roster) {
    self.init(operations, roster: roster)
    for (index, operation) in operations.enumerated() {
      calls[index].function = operation.kind
      calls[index].key = operation.words.dropFirst().first.map { .text($0.text) }
    }
  }

  /// In a history of sets, the number of reads that missed an `add` or a `remove`, although it had been
  /// acknowledged before they began, and nothing could have undone it.
  package var staleSetReadCount: Int {
    let updates = calls.filter { $0.function != "read" && $0.outcome != .fail }
    let updatesByKey = Dictionary(grouping: updates, by: \.key).mapValues {
      Dictionary(grouping: $0, by: \.input).mapValues { Dictionary(grouping: $0, by: \.function) }
    }
    return calls.count { read in
      guard read.function == "read", read.outcome == .ok, case .list(let items) = read.output else {
        return false
      }
      let present = Set(items)
      return updatesByKey[read.key, default: [:]].contains { item, updates in
        /// The updates that began before the read ended. They're in order, so the rest needn't be scanned.
        func begun(_ function: String) -> ArraySlice<Call> {
          let all: [Call] = updates[function] ?? []
          return all[..<all.partitioningIndex { read.precedes($0) }]
        }
        let isPresent: Bool = present.contains(item)
        guard let missed = begun(isPresent ? "remove" : "add").last(where: { $0.precedes(read) }) else {
          return false
        }
        return begun(isPresent ? "add" : "remove").reversed().allSatisfy { $0.precedes(missed) }
      }
    }
  }
}
