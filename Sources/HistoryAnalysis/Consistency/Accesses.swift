import Checkers
import Engine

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
    let isSure: Bool
  }

  /// Where a read's value came from: the key's initial value, or the write with this access index.
  enum Source: Equatable { case initial, write(Int) }

  /// A history's reads and writes, indexed by process and by key. The consistency checks identify an access
  /// by its index in `all`.
  struct Accesses {
    let history: History

    /// The keys, in order of first appearance.
    var keys: [Value?] { keyNumbers.elements }

    private var keyNumbers = Interner<Value?>()
    /// The initial value of each key.
    private(set) var initial: [Value] = []
    /// All accesses, in invocation order.
    private(set) var all: [Access] = []
    /// The accesses of each process.
    private(set) var sessions: [[Int]]
    /// The writes to each key.
    private(set) var writes: [[Int]] = []
    /// For each read, the sources that could have supplied its value. Empty for writes.
    private(set) var candidates: [[Source]] = []

    init(_ history: History, initial: (Value?) -> Value) throws(ConsistencyError) {
      self.history = history
      sessions = Array(repeating: [], count: history.processes.count)
      for (index, call) in history.calls.enumerated() {
        let isWrite = call.function == "write" || call.function == "put"
        guard isWrite || call.function == "read" || call.function == "get" else {
          throw .notARegister(function: call.function, call: index)
        }
        let key = keyNumbers.number(of: call.key)
        if key == writes.count {
          self.initial.append(initial(call.key))
          writes.append([])
        }
        guard call.outcome == .ok || call.outcome == .unknown && isWrite else { continue }
        sessions[call.process].append(all.count)
        if isWrite { writes[key].append(all.count) }
        all.append(
          Access(
            call: index, process: call.process, key: key, isWrite: isWrite,
            value: isWrite ? call.input : call.output, isSure: call.outcome == .ok))
      }
      var writesByValue: [[Value: [Source]]] = Array(repeating: [:], count: writes.count)
      for write in writes.joined() {
        writesByValue[all[write].key][all[write].value, default: []].append(.write(write))
      }
      candidates = all.map { read in
        guard !read.isWrite else { return [] }
        return (self.initial[read.key] == read.value ? [.initial] : [])
          + (writesByValue[read.key][read.value] ?? [])
      }
    }

    /// Whether both accesses belong to the same process and `first` definitely took effect before `second`.
    func comesFirst(_ first: Int, _ second: Int) -> Bool {
      first < second && all[first].isSure && all[first].process == all[second].process
    }

    /// Returns the accesses that precede this one in its session.
    func before(_ access: Int) -> [Int] {
      sessions[all[access].process].filter { comesFirst($0, access) }
    }
  }
}

extension Consistency.Accesses {
  /// Describes an access and its process, such as `write x 2 by c1`.
  func words(_ access: Int) -> String { history.words(of: all[access].call) }

  /// Describes an access without its process, such as `write x 2`.
  func deed(_ access: Int) -> String { history.calls[all[access].call].words }

  func name(_ access: Int) -> String { history.processes[all[access].process] }

  /// Converts access indices to indices into `History.calls`.
  func calls(_ accesses: [Int]) -> [Int] { accesses.map { all[$0].call } }

  /// Finds reads of values that were never written, which no consistency model allows.
  func thinAirReads() -> [Finding] {
    all.indices.filter { !all[$0].isWrite && candidates[$0].isEmpty }.map { read in
      let access = all[read]
      let (origin, failedWrites) = history.originOfUnwritten(access.call)
      return Finding(
        "thin-air read", key: keys[access.key], calls: [access.call] + failedWrites,
        "\(words(read)) saw a value that \(origin)")
    }
  }
}

// MARK: - Values that were written more than once

extension Consistency.Accesses {
  /// The maximum number of source assignments to try before giving up.
  static var mostChoices: Int { 1024 }

  /// Runs `check` on each way of assigning sources to reads, stopping at the first one with no violations. If
  /// every assignment has violations, reports the one with the fewest.
  func tryingSources(
    _ budget: inout Consistency.Budget,
    _ check: ([Consistency.Source?], inout Consistency.Budget) throws(Consistency.Overrun) -> [Finding]
  ) throws(Consistency.Overrun) -> Report {
    var assignmentCount = 1
    for options in candidates where options.count > 1 {
      assignmentCount *= options.count
      guard assignmentCount <= Self.mostChoices else { return tooManyChoices(steps: budget.steps) }
    }
    var fewestFindings: [Finding] = []
    for assignment in 0..<assignmentCount {
      var remainder = assignment
      var sources: [Consistency.Source?] = []
      for options in candidates {
        sources.append(options.isEmpty ? nil : options[remainder % options.count])
        remainder /= max(options.count, 1)
      }
      let findings = try check(sources, &budget)
      if findings.isEmpty { return Report(.ok, steps: budget.steps) }
      if assignment == 0 || findings.count < fewestFindings.count {
        fewestFindings = findings.map { $0.supposing(assignmentCount == 1 ? nil : supposition(sources)) }
      }
    }
    return Report(.notOk, fewestFindings, steps: budget.steps)
  }

  /// Describes the source assumed for each ambiguous read.
  private func supposition(_ sources: [Consistency.Source?]) -> String {
    let assumptions = all.indices.filter { candidates[$0].count > 1 }.map { read in
      switch sources[read] {
      case .write(let write)?: "\(words(read)) saw \(words(write))"
      default: "\(words(read)) saw the initial value"
      }
    }
    return "assuming that \(assumptions.joined(separator: ", ")); no other choice works either"
  }

  private func tooManyChoices(steps: Int) -> Report {
    let read = candidates.firstIndex { $0.count > 1 } ?? 0
    let key = keys[all[read].key].map { " to \($0)" } ?? ""
    return Report(
      .unknown,
      obstacle: "values were written more than once, such as \(word(all[read].value))\(key), so it's unclear "
        + "which write each read saw, and there are more than \(Self.mostChoices) choices",
      steps: steps)
  }

  func word(_ value: Value) -> String { value == .none ? "nil" : value.description }
}

extension Finding {
  /// Returns the finding with the assumption, if any, appended to its explanation.
  fileprivate func supposing(_ assumption: String?) -> Finding {
    guard let assumption else { return self }
    var finding = self
    finding.sentence += " (\(assumption))"
    return finding
  }
}
