import Checkers
import Engine

/// Checks consistency models straight from their definitions by trying every order. It's only fast enough for
/// small histories.
struct BruteForceChecker {
  /// Maps each read to the write it observed, or to nil if it observed the initial value.
  typealias ReadsFrom = [Int: Int?]

  let history: History

  /// The successful reads, and the writes that aren't known to have failed.
  let calls: [Int]

  init(_ history: History) {
    self.history = history
    calls = history.calls.indices.filter {
      let call = history.calls[$0]
      return call.outcome == .ok || call.outcome == .unknown && call.function == "write"
    }
  }

  func isWrite(_ call: Int) -> Bool { history.calls[call].function == "write" }
  func succeeded(_ call: Int) -> Bool { history.calls[call].outcome == .ok }
  func key(_ call: Int) -> Value? { history.calls[call].key }
  func process(_ call: Int) -> Int { history.calls[call].process }

  func precedesInProcess(_ one: Int, _ other: Int) -> Bool {
    one < other && succeeded(one) && process(one) == process(other)
  }

  /// Returns whether any permutation of `calls` that respects `mustPrecede` satisfies `isValid`.
  func hasOrder(
    of calls: [Int], respecting mustPrecede: (Int, Int) -> Bool, _ isValid: ([Int]) -> Bool
  ) -> Bool {
    func extend(_ order: [Int], _ remainingCalls: [Int]) -> Bool {
      if remainingCalls.isEmpty { return isValid(order) }
      return remainingCalls.contains { next in
        !remainingCalls.contains { $0 != next && mustPrecede($0, next) }
          && extend(order + [next], remainingCalls.filter { $0 != next })
      }
    }
    return extend([], calls)
  }

  // MARK: - Reads-from relations

  /// Every way to match each read with a write of the value it returned.
  var readsFromRelations: [ReadsFrom] {
    var relations: [ReadsFrom] = [[:]]
    for read in calls where !isWrite(read) {
      let output = history.calls[read].output
      let writes = calls.filter { isWrite($0) && key($0) == key(read) && history.calls[$0].input == output }
      let options: [Int?] = writes.map { $0 } + (output == .none ? [nil] : [])
      relations = relations.flatMap { readsFrom in
        options.map { option in readsFrom.merging([read: option]) { $1 } }
      }
    }
    return relations
  }

  /// Returns the calls that definitely took effect: those that succeeded, and writes that a read observed.
  func effectiveCalls(given readsFrom: ReadsFrom) -> [Int] {
    calls.filter { call in succeeded(call) || readsFrom.contains { $0.value == call } }
  }

  var isCausal: Bool {
    readsFromRelations.contains { readsFrom in
      let activeCalls = effectiveCalls(given: readsFrom)
      var causalOrder = Set<[Int]>()
      for one in activeCalls {
        for other in activeCalls where precedesInProcess(one, other) || readsFrom[other] == .some(.some(one))
        {
          causalOrder.insert([one, other])
        }
      }
      for middle in activeCalls {
        for one in activeCalls where causalOrder.contains([one, middle]) {
          for other in activeCalls where causalOrder.contains([middle, other]) {
            causalOrder.insert([one, other])
          }
        }
      }
      if activeCalls.contains(where: { causalOrder.contains([$0, $0]) }) { return false }
      return history.processes.indices.allSatisfy { process in
        hasOrder(
          of: activeCalls.filter { isWrite($0) || self.process($0) == process },
          respecting: { causalOrder.contains([$0, $1]) },
          { order in
            order.indices.allSatisfy { index in
              let call = order[index]
              if isWrite(call) { return true }
              let latestWrite = order[..<index].last { isWrite($0) && key($0) == key(call) }
              return latestWrite == readsFrom[call]!
            }
          })
      }
    }
  }

  /// Returns whether each process has some order of all writes in which it never reads an older version than
  /// the session guarantee allows.
  func satisfies(_ guarantee: Consistency) -> Bool {
    readsFromRelations.contains { readsFrom in
      let writes = effectiveCalls(given: readsFrom).filter(isWrite)
      func isOlder(_ one: Int, _ other: Int) -> Bool {
        key(one) == key(other) && precedesInProcess(one, other)
      }
      func wasReadFirst(_ one: Int, _ other: Int) -> Bool {
        key(one) == key(other)
          && calls.contains { precedesInProcess($0, other) && readsFrom[$0] == .some(.some(one)) }
      }
      let cyclicKeys = Set(history.calls.map(\.key)).filter { key in
        !hasOrder(of: writes.filter { self.key($0) == key }, respecting: { _, _ in false }) { order in
          isSorted(order) { isOlder($0, $1) || wasReadFirst($0, $1) }
        }
      }
      func mustBeOlder(_ one: Int, _ other: Int) -> Bool {
        isOlder(one, other) || !cyclicKeys.contains(key(one)) && wasReadFirst(one, other)
      }
      if guarantee == .writesFollowReads, !cyclicKeys.isEmpty { return false }
      return history.processes.indices.allSatisfy { process in
        if guarantee == .monotonicWrites, observesWritesOutOfOrder(process, readsFrom) { return false }
        let requirements = obligations(guarantee, to: process, readsFrom)
        if requirements.isEmpty { return true }
        return hasOrder(of: writes, respecting: { _, _ in false }) { order in
          isSorted(order, mustBeOlder)
            && requirements.allSatisfy { write, read in
              guard let observedWrite = readsFrom[read]! else { return false }
              return order.firstIndex(of: write)! <= order.firstIndex(of: observedWrite)!
            }
        }
      }
    }
  }

  private func isSorted(_ order: [Int], _ mustBeOlder: (Int, Int) -> Bool) -> Bool {
    order.indices.allSatisfy { later in
      order[...later].allSatisfy { !mustBeOlder(order[later], $0) }
    }
  }

  /// Returns whether a process observed two writes by one writer to one key in reverse order.
  private func observesWritesOutOfOrder(_ process: Int, _ readsFrom: ReadsFrom) -> Bool {
    let observedWrites = calls.filter { self.process($0) == process }.compactMap { readsFrom[$0] ?? nil }
    return observedWrites.indices.contains { index in
      observedWrites[..<index].contains {
        key($0) == key(observedWrites[index]) && precedesInProcess(observedWrites[index], $0)
      }
    }
  }

  /// Returns pairs of a read by `process` and a write that the guarantee requires that read to reflect.
  private func obligations(
    _ guarantee: Consistency, to process: Int, _ readsFrom: ReadsFrom
  ) -> [(write: Int, read: Int)] {
    let reads = calls.filter { !isWrite($0) && self.process($0) == process }
    return reads.flatMap { read in
      let observedWrites = reads.filter { $0 < read }.compactMap { readsFrom[$0]! }
      let requiredWrites: [Int] =
        switch guarantee {
        case .readYourWrites: calls.filter { isWrite($0) && precedesInProcess($0, read) }
        case .monotonicReads: observedWrites
        case .monotonicWrites:
          observedWrites.flatMap { write in calls.filter { isWrite($0) && precedesInProcess($0, write) } }
        default: readDependencies(of: observedWrites, readsFrom)
        }
      return requiredWrites.filter { key($0) == key(read) }.map { ($0, read) }
    }
  }

  /// Returns the writes that the authors of `writes` had read beforehand, transitively.
  private func readDependencies(of writes: [Int], _ readsFrom: ReadsFrom) -> [Int] {
    var dependencies: Set<Int> = []
    var worklist = writes
    while let write = worklist.popLast() {
      for read in calls where precedesInProcess(read, write) {
        if let earlier = readsFrom[read] ?? nil, dependencies.insert(earlier).inserted {
          worklist.append(earlier)
        }
      }
    }
    return dependencies.sorted()
  }
}
