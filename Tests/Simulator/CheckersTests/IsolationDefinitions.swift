import Checkers
import Engine

/// Decides an isolation level by trying every order in which the transactions could have committed, and
/// every state that each could have seen. It runs the transactions, and knows nothing about cycles.
struct IsolationDefinitions {
  private struct Step {
    let isWrite: Bool
    let key: Value
    /// What was written, or what was read: a list, or a register's value as a list of at most one.
    let values: [Value]
  }

  private let calls: [Call]
  private let steps: [[Step]]
  private let isList: Bool

  init(_ history: History, _ kind: Transactions.Kind) {
    calls = history.calls
    isList = kind == .listAppend
    steps = history.calls.map { call in
      guard case .list(let items) = call.outcome == .ok ? call.output : call.input else { return [] }
      return items.compactMap { item in
        guard case .list(let parts) = item, parts[0] != .text("r") || call.outcome == .ok else { return nil }
        var values = parts[2] == .none ? [] : [parts[2]]
        if case .list(let elements) = parts[2] { values = elements }
        return Step(isWrite: parts[0] != .text("r"), key: parts[1], values: values)
      }
    }
  }

  func satisfies(_ level: IsolationLevel) -> Bool {
    if level == .readUncommitted, !canInterleave { return false }
    return extend([], level, seeing: [:])
  }

  /// - Parameter visible: The transactions whose writes each one in `order` saw.
  private func extend(_ order: [Int], _ level: IsolationLevel, seeing visible: [Int: Set<Int>]) -> Bool {
    let rest = calls.indices.filter { !order.contains($0) && calls[$0].outcome != .fail }
    // Those that timed out don't have to take effect.
    guard rest.contains(where: { calls[$0].outcome == .ok }) else {
      return level != .readUncommitted || order.allSatisfy { explainsDirtyReads(of: $0, in: order) }
    }
    return rest.contains { next in
      guard !rest.contains(where: { mustSee($0, by: next, level) }) else { return false }
      return views(of: next, after: order, level, visible).contains { view in
        extend(order + [next], level, seeing: visible.merging([next: Set(view)]) { $1 })
      }
    }
  }

  /// Returns each set of earlier transactions that the level lets `next` see, and that explains its reads.
  private func views(of next: Int, after order: [Int], _ level: IsolationLevel, _ visible: [Int: Set<Int>])
    -> [[Int]]
  {
    let prefixes = (0...order.count).map { Array(order.prefix($0)) }
    let candidates: [[Int]]
    switch level {
    case .readUncommitted: return [[]]
    case .readCommitted:
      // Each read may see a different moment, but one that follows its own write sees the latest.
      let isExplained = steps[next].indices.allSatisfy { index in
        let hasWritten = steps[next][..<index].contains { $0.isWrite && $0.key == steps[next][index].key }
        return (hasWritten ? [order] : prefixes).contains { explains(step: index, of: next, seeing: $0) }
      }
      return isExplained ? [[]] : []
    case .consistentView:
      candidates = order.reduce([[]]) { views, earlier in
        views + views.filter { visible[earlier]?.isSubset(of: $0) == true }.map { $0 + [earlier] }
      }
    case .snapshotIsolation, .strongSessionSnapshotIsolation, .strongSnapshotIsolation: candidates = prefixes
    case .repeatableRead, .serializable, .strongSessionSerializable, .strictSerializable: candidates = [order]
    }
    return candidates.filter { view in
      order.allSatisfy { view.contains($0) || !mustSee($0, by: next, level) && !writeSameKey($0, next) }
        && steps[next].indices.allSatisfy { explains(step: $0, of: next, seeing: view) }
    }
  }

  private func mustSee(_ earlier: Int, by later: Int, _ level: IsolationLevel) -> Bool {
    guard calls[earlier].outcome == .ok, calls[earlier].precedes(calls[later]) else { return false }
    return switch level {
    case .strictSerializable, .strongSnapshotIsolation: true
    case .strongSessionSerializable, .strongSessionSnapshotIsolation:
      calls[earlier].process == calls[later].process
    default: false
    }
  }

  private func writeSameKey(_ one: Int, _ other: Int) -> Bool {
    steps[one].contains { $0.isWrite && !writes(to: $0.key, in: steps[other]).isEmpty }
  }

  private func writes(to key: Value, in steps: some Sequence<Step>) -> [Value] {
    steps.filter { $0.isWrite && $0.key == key }.flatMap(\.values)
  }

  private func explains(step index: Int, of reader: Int, seeing view: [Int]) -> Bool {
    let step = steps[reader][index]
    let values = writes(to: step.key, in: view.flatMap { steps[$0] } + steps[reader][..<index])
    return step.isWrite || step.values == (isList ? values : values.suffix(1))
  }

  /// Whether each read shows the committed writes up to some point that's no earlier than its own last one,
  /// along with any that were rolled back.
  private func explainsDirtyReads(of reader: Int, in order: [Int]) -> Bool {
    steps[reader].indices.allSatisfy { index in
      let step = steps[reader][index]
      let committed = writes(to: step.key, in: order.flatMap { steps[$0] })
      let seen = step.values.filter(committed.contains)
      if step.isWrite || !isList && seen != step.values { return true }
      let own = writes(to: step.key, in: steps[reader][..<index]).last.flatMap(committed.firstIndex) ?? -1
      return (own + 1...committed.count).contains { count in
        seen == (isList ? Array(committed.prefix(count)) : committed.prefix(count).suffix(1))
      }
    }
  }

  /// Whether the steps can run in an order in which everything that's read has been written.
  private var canInterleave: Bool {
    var remaining = steps.map { $0[...] }
    var written: Set<Value> = []
    while let next = remaining.firstIndex(where: {
      $0.first.map { $0.isWrite || written.isSuperset(of: $0.values) } ?? false
    }) {
      written.formUnion(remaining[next].removeFirst().values)
    }
    return remaining.allSatisfy(\.isEmpty)
  }
}
