import Checkers
import Engine

/// The reads and writes on which all consistency checks work.
extension Consistency {
  /// A read with an answer, or a write that happened or may have happened.
  struct Access {
    /// The operation, as an index of `History.calls`.
    let call: Int
    let process: Int
    /// An index of `Accesses.keys`.
    let key: Int
    let isWrite: Bool
    let value: Value
    /// Whether the access certainly happened, and happened before the next access of its process.
    let isSure: Bool
  }

  /// Where the value of a read comes from: the initial value of the key, or a write.
  enum Source: Equatable { case initial, write(Int) }

  /// The reads and writes of a history, in the form that the checks of this folder need. These checks refer
  /// to an access by its index in `all`.
  struct Accesses {
    let history: History
    /// The keys, in the order in which they first appear in the history.
    var keys: [Value?] { keyNumbers.elements }
    private var keyNumbers = Interner<Value?>()
    private(set) var initial: [Value] = []
    /// All accesses, in the order of their invocations.
    private(set) var all: [Access] = []
    /// The accesses of each process.
    private(set) var sessions: [[Int]]
    /// The writes to each key.
    private(set) var writes: [[Int]] = []
    /// The possible sources of the value of each read; empty for a write.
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
      var writesOfValue: [[Value: [Source]]] = Array(repeating: [:], count: writes.count)
      for write in writes.joined() {
        writesOfValue[all[write].key][all[write].value, default: []].append(.write(write))
      }
      candidates = all.map { read in
        guard !read.isWrite else { return [] }
        return (self.initial[read.key] == read.value ? [.initial] : [])
          + (writesOfValue[read.key][read.value] ?? [])
      }
    }

    /// Whether the same process did both accesses, and the first certainly happened before the second.
    func comesFirst(_ first: Int, _ second: Int) -> Bool {
      first < second && all[first].isSure && all[first].process == all[second].process
    }
    func before(_ access: Int) -> [Int] {
      sessions[all[access].process].filter { comesFirst($0, access) }
    }
  }
}

extension Consistency.Accesses {
  func words(_ access: Int) -> String { history.words(of: all[access].call) }
  /// The operation as text without its process.
  func deed(_ access: Int) -> String { history.calls[all[access].call].words }
  func name(_ access: Int) -> String { history.processes[all[access].process] }
  func calls(_ accesses: [Int]) -> [Int] { accesses.map { all[$0].call } }

  /// Finds reads of a value that was never written. No consistency model allows them.
  func thinAirReads() -> [Finding] {
    all.indices.filter { !all[$0].isWrite && candidates[$0].isEmpty }.map { read in
      let access = all[read]
      let (why, failed) = history.originOfUnwritten(access.call)
      return Finding(
        "thin-air read", key: keys[access.key], calls: [access.call] + failed,
        "\(words(read)) saw a value that \(why)")
    }
  }
}

// MARK: - Values that were written more than once

extension Consistency.Accesses {
  /// The maximum number of combinations of read sources that a check tries.
  static var mostChoices: Int { 1024 }

  /// Runs a check for every combination of read sources until one has no violation. If none is free of
  /// violations, the report has the findings of the combination with the fewest.
  func tryingSources(
    _ budget: inout Consistency.Budget,
    _ check: ([Consistency.Source?], inout Consistency.Budget) throws(Consistency.Overrun) -> [Finding]
  ) throws(Consistency.Overrun) -> Report {
    var choices = 1
    for options in candidates where options.count > 1 {
      choices *= options.count
      guard choices <= Self.mostChoices else { return tooManyChoices(steps: budget.steps) }
    }
    var least: [Finding] = []
    for number in 0..<choices {
      var rest = number
      var sources: [Consistency.Source?] = []
      for options in candidates {
        sources.append(options.isEmpty ? nil : options[rest % options.count])
        rest /= max(options.count, 1)
      }
      let findings = try check(sources, &budget)
      if findings.isEmpty { return Report(.ok, steps: budget.steps) }
      if number == 0 || findings.count < least.count {
        least = findings.map { $0.supposing(choices == 1 ? nil : supposition(sources)) }
      }
    }
    return Report(.notOk, least, steps: budget.steps)
  }

  private func supposition(_ sources: [Consistency.Source?]) -> String {
    let chosen = all.indices.filter { candidates[$0].count > 1 }.map { read in
      switch sources[read] {
      case .write(let write)?: "\(words(read)) saw \(words(write))"
      default: "\(words(read)) saw the initial value"
      }
    }
    return
      "assuming that \(chosen.joined(separator: ", ")); no other choice works either"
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
  fileprivate func supposing(_ supposition: String?) -> Finding {
    guard let supposition else { return self }
    var finding = self
    finding.sentence += " (\(supposition))"
    return finding
  }
}
