import Checkers
import Engine

/// A compact notation for a history of transactions, such as `a: ax1 ry; b 1-2: wx1 rx-; c!: ax3`.
///
/// Each transaction starts with its process, optionally followed by the positions of its invocation and
/// response (0 and 9 by default), and by `?` if it got no response or `!` if it failed.
///
/// Its operations follow the colon. For lists, `ax1` appends 1 to x, `rx12` reads [1 2], and `rx` reads an
/// empty list. For registers, `wx1` writes 1, `rx1` reads 1, and `rx-` reads nil.
struct TransactionTimeline {
  let kind: Transactions.Kind
  let text: String

  init(_ kind: Transactions.Kind, _ text: String) {
    self.kind = kind
    self.text = text
  }

  var history: History {
    var processes: [String] = []
    var calls: [Call] = []
    for part in text.split(separator: ";") {
      let halves = part.split(separator: ":")
      var head = halves[0].filter { $0 != " " }
      let name = String(head.removeFirst())
      let outcome = Call.Outcome(suffix: head.last)
      let positions = head.filter { $0.isNumber || $0 == "-" }.split(separator: "-").compactMap { Int($0) }
      if !processes.contains(name) { processes.append(name) }
      let steps = halves[1].split(separator: " ").map { $0.map(String.init) }
      calls.append(
        Call(
          process: processes.firstIndex(of: name)!, "txn",
          input: .list(steps.map { operation($0, includingResult: false) }),
          output: outcome == .ok ? .list(steps.map { operation($0, includingResult: true) }) : .none,
          outcome: outcome,
          invoked: positions.first ?? 0, returned: outcome == .unknown ? nil : positions.last ?? 9))
    }
    return History(calls, processes: processes)
  }

  private func operation(_ letters: [String], includingResult: Bool) -> Value {
    let values = letters.dropFirst(2).compactMap(Int.init).map(Value.int)
    let key = Value.text(letters[1])
    let firstValue = values.first ?? .none
    let readResult = kind == .register ? firstValue : .list(values)
    return switch letters[0] {
    case "a": .list([.text("append"), key, firstValue])
    case "w": .list([.text("w"), key, firstValue])
    default: .list([.text("r"), key, includingResult ? readResult : .none])
    }
  }

  func check(_ level: IsolationLevel = .strictSerializable) throws -> Report {
    try Transactions.check(history, as: kind, isolation: level)
  }
}

extension Report {
  /// Returns the ways in which the report is inconsistent, such as a cycle that doesn't close or whose edges
  /// don't match its anomaly. A correct checker produces none, whatever the history.
  func inconsistencies(in history: History) -> [String] {
    var flaws: [String] = []
    if (verdict == .notOk) != findings.contains(where: { !$0.isAllowed }) { flaws.append("verdict") }
    for finding in findings {
      let words: [String] = finding.explanation.split { $0 != "T" && !$0.isNumber }.map { String($0) }
      let names: [String] = finding.calls.map(Transactions.name)
      if words.contains(where: { $0.count > 1 && $0.hasPrefix("T") && !names.contains($0) }) {
        flaws.append("names: \(finding.explanation)")
      }
    }
    for finding in findings where !finding.cycle.isEmpty {
      let cycle = finding.cycle
      func add(_ flaw: String) { flaws.append("\(finding.name) \(flaw): \(finding.explanation)") }
      if !finding.calls.starts(with: cycle.map(\.from)) || Set(finding.calls).count != finding.calls.count {
        add("calls")
      }
      for (index, edge) in cycle.enumerated() {
        if edge.to != cycle[(index + 1) % cycle.count].from { add("gap") }
        let source = history.calls[edge.from]
        let target = history.calls[edge.to]
        switch edge.kind {
        case .process where source.process != target.process || !source.precedes(target): add("process")
        case .realtime where !source.precedes(target): add("realtime")
        default: break
        }
      }
      if let flaw = Self.edgeMismatch(of: cycle.map(\.kind), finding.name) { add(flaw) }
    }
    return flaws
  }

  private static func edgeMismatch(of kinds: [Dependency.Kind], _ name: String) -> String? {
    let antiDependencyCount = kinds.count { $0 == .rw }
    let hasAdjacentPair = kinds.indices.contains { kinds[$0] == .rw && kinds[($0 + 1) % kinds.count] == .rw }
    let baseName = name.split(separator: "-").filter { $0 != "process" && $0 != "realtime" }
    let matchesName =
      switch baseName.joined(separator: "-") {
      case "G0": antiDependencyCount == 0 && !kinds.contains(.wr)
      case "G1c": antiDependencyCount == 0 && kinds.contains(.wr)
      case "G-single": antiDependencyCount == 1
      case "G-nonadjacent": antiDependencyCount > 1 && !hasAdjacentPair
      case "G2-item", "lost-update": antiDependencyCount > 1 && hasAdjacentPair
      case "cyclic-versions": kinds.allSatisfy { $0 == .wr }
      default: false
      }
    if !matchesName { return "kinds \(kinds)" }
    let hasRealTimeEdge = kinds.contains(.realtime)
    let hasProcessEdge = kinds.contains(.process)
    if name.hasSuffix("-process") { return hasProcessEdge && !hasRealTimeEdge ? nil : "edges" }
    return !hasProcessEdge && (name.hasSuffix("-realtime") || !hasRealTimeEdge) ? nil : "edges"
  }
}
