import Engine
import OrderedCollections

/// The register accesses that every consistency check operates on.
extension Consistency {
  /// A successful read, or a write that took effect or may have.
  struct Access {
    /// An index into `History.calls`.
    let call: Int
    let process: Int
    /// An index into `Accesses.keys`.
    let key: Int
    let isWrite: Bool
    let value: Value
    /// Whether the access definitely took effect before its process's next access. False for an indeterminate
    /// write, which is one whose outcome is unknown.
    let isDefinite: Bool
  }

  /// Where a read's value came from: the key's initial value, or a write (an index into `Accesses.all`).
  enum Source: Equatable { case initial, write(Int) }

  /// A history's reads and writes, indexed by process and by key. The consistency checks identify an access
  /// by its index in `all`.
  struct Accesses {
    let history: History

    /// The keys, in order of first appearance.
    var keys: [Value?] { keyIndices.elements }

    private var keyIndices = OrderedSet<Value?>()
    /// The initial value of each key.
    private var initialValues: [Value] = []
    /// All accesses, in invocation order.
    private(set) var all: [Access] = []
    /// Each process's session: its accesses, in the order it issued them.
    private(set) var sessions: [[Int]]
    /// The writes to each key.
    private(set) var writesByKey: [[Int]] = []
    /// For each read, the sources that could have supplied its value. Empty for writes.
    private(set) var candidateSources: [[Source]] = []

    init(_ history: History, initial: (Value?) -> Value) throws(ConsistencyError) {
      self.history = history
      sessions = Array(repeating: [], count: history.processes.count)
      for (index, call) in history.calls.enumerated() {
        let isWrite = call.function == "write" || call.function == "put"
        guard isWrite || call.function == "read" || call.function == "get" else {
          throw .unsupportedOperation(function: call.function, callIndex: index)
        }
        let key = keyIndices.append(call.key).index
        if key == writesByKey.count {
          initialValues.append(initial(call.key))
          writesByKey.append([])
        }
        guard call.outcome == .ok || call.outcome == .unknown && isWrite else { continue }
        sessions[call.process].append(all.count)
        if isWrite { writesByKey[key].append(all.count) }
        all.append(
          Access(
            call: index, process: call.process, key: key, isWrite: isWrite,
            value: isWrite ? call.input : call.output, isDefinite: call.outcome == .ok))
      }
      var writesByValue: [[Value: [Source]]] = Array(repeating: [:], count: writesByKey.count)
      for write in writesByKey.joined() {
        writesByValue[all[write].key][all[write].value, default: []].append(.write(write))
      }
      candidateSources = all.map { read in
        guard !read.isWrite else { return [] }
        return (initialValues[read.key] == read.value ? [.initial] : [])
          + (writesByValue[read.key][read.value] ?? [])
      }
    }

    /// Whether both accesses belong to the same process and `first` definitely took effect before `second`.
    func precedesInSession(_ first: Int, _ second: Int) -> Bool {
      first < second && all[first].isDefinite && all[first].process == all[second].process
    }

    /// Returns the accesses that precede this one in its session.
    func sessionPredecessors(of access: Int) -> [Int] {
      sessions[all[access].process].filter { precedesInSession($0, access) }
    }
  }
}

extension Consistency.Accesses {
  /// Describes an access and its process, such as `write x 2 by c1`.
  func describe(_ access: Int) -> String { history.summary(of: all[access].call) }

  /// Describes an access without its process, such as `write x 2`.
  func describeOperation(_ access: Int) -> String { history.calls[all[access].call].summary }

  func processName(of access: Int) -> String { history.processes[all[access].process] }

  /// Converts access indices to indices into `History.calls`.
  func callIndices(of accesses: [Int]) -> [Int] { accesses.map { all[$0].call } }

  /// Finds reads of values that were never written, which no consistency model allows.
  func thinAirReads() -> [Finding] {
    all.indices.filter { !all[$0].isWrite && candidateSources[$0].isEmpty }.map { read in
      let access = all[read]
      let (origin, failedWrites) = history.explainThinAirRead(access.call)
      return Finding(
        Finding.thinAirReadName, key: keys[access.key], calls: [access.call] + failedWrites,
        "\(describe(read)) saw a value that \(origin)")
    }
  }
}

// MARK: - Values that were written more than once

extension Consistency.Accesses {
  /// The maximum number of source assignments to try before giving up.
  static var maxAssignments: Int { 1024 }

  /// Runs `check` on each way of assigning sources to reads, stopping at the first one with no violations. If
  /// every assignment has violations, reports the one with the fewest. The verdict is `unknown` if there are
  /// more than `maxAssignments`.
  func checkEachReadsFromMapping(
    _ budget: inout Consistency.Budget,
    _ check: ([Consistency.Source?], inout Consistency.Budget) throws(Consistency.LimitExceeded) -> [Finding]
  ) throws(Consistency.LimitExceeded) -> Report {
    var assignmentCount = 1
    for candidates in candidateSources where candidates.count > 1 {
      assignmentCount *= candidates.count
      guard assignmentCount <= Self.maxAssignments else { return ambiguityReport(steps: budget.steps) }
    }
    var fewestFindings: [Finding] = []
    for assignment in 0..<assignmentCount {
      var remainder = assignment
      var sources: [Consistency.Source?] = []
      for candidates in candidateSources {
        sources.append(candidates.isEmpty ? nil : candidates[remainder % candidates.count])
        remainder /= max(candidates.count, 1)
      }
      let findings = try check(sources, &budget)
      if findings.isEmpty { return Report(.ok, steps: budget.steps) }
      if assignment == 0 || findings.count < fewestFindings.count {
        fewestFindings = findings.map {
          $0.assuming(assignmentCount == 1 ? nil : describeAssumptions(sources))
        }
      }
    }
    return Report(.notOk, fewestFindings, steps: budget.steps)
  }

  /// Describes the source assumed for each ambiguous read.
  private func describeAssumptions(_ sources: [Consistency.Source?]) -> String {
    let assumptions = all.indices.filter { candidateSources[$0].count > 1 }.map { read in
      switch sources[read] {
      case .write(let write)?: "\(describe(read)) saw \(describe(write))"
      default: "\(describe(read)) saw the initial value"
      }
    }
    return "assuming that \(assumptions.joined(separator: ", ")); no other choice works either"
  }

  private func ambiguityReport(steps: Int) -> Report {
    let read = candidateSources.firstIndex { $0.count > 1 } ?? 0
    let keySuffix = keys[all[read].key].map { " to \($0)" } ?? ""
    return Report(
      .unknown,
      unknownReason:
        "values were written more than once, such as \(describeValue(all[read].value))\(keySuffix), "
        + "so it's unclear which write each read saw, "
        + "and there are more than \(Self.maxAssignments) choices",
      steps: steps)
  }

  func describeValue(_ value: Value) -> String { value == .none ? "nil" : value.description }
}

extension Finding {
  /// Returns the finding with the assumption, if any, appended to its explanation.
  fileprivate func assuming(_ assumption: String?) -> Finding {
    guard let assumption else { return self }
    var finding = self
    finding.explanation += " (\(assumption))"
    return finding
  }
}
