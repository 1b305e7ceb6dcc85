import Checkers
import Engine
import Sampling
import Testing

/// Generates a few transactions on two or three keys, whose reads are plausible but often wrong.
private struct SmallTransactions {
  private typealias Step = (isWrite: Bool, key: Int, value: Int)

  private let kind: Transactions.Kind
  private var random: Random

  static func history(_ kind: Transactions.Kind, _ seed: UInt64) -> History {
    var generator = SmallTransactions(kind: kind, random: Random(seed: seed, stream: "transactions"))
    return generator.history()
  }

  private mutating func below(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }

  private mutating func history() -> History {
    let keyCount = 2 + below(2)
    let plans: [[Step]] = (0..<3 + below(3)).map { index in
      (0..<1 + below(2) + below(3)).map { (below(2) == 0, below(keyCount), 10 * index + $0 + 1) }
    }
    let outcomes: [Call.Outcome] = plans.indices.map {
      $0 == 0 ? .ok : [1: .unknown, 2: .fail][below(16)] ?? .ok
    }
    var busyUntil = [-1, -1]
    let calls = plans.indices.map { index in
      let start = 2 * (2 * index + below(4))
      let end = start + 1 + 2 * below(6)
      // A process has one call at a time.
      var process = below(2)
      if busyUntil[process] > start { process = 2 + index } else { busyUntil[process] = end }
      let output = results(of: index, plans, outcomes)
      return Call(
        process: process, "txn", input: .list(plans[index].map { operation($0, .none) }),
        output: outcomes[index] == .ok ? .list(output) : .none, outcome: outcomes[index], invoked: start,
        returned: outcomes[index] == .unknown ? nil : end)
    }
    return History(calls.sorted { $0.invoked < $1.invoked }, processes: (0..<8).map { "c\($0)" })
  }

  /// Runs a transaction on some of the others' writes: usually earlier ones, and the same for every read.
  private mutating func results(of index: Int, _ plans: [[Step]], _ outcomes: [Call.Outcome]) -> [Value] {
    var view = randomView(of: index, outcomes)
    let isFuzzy = below(3) == 0
    return plans[index].enumerated().map { position, step in
      if isFuzzy { view = randomView(of: index, outcomes) }
      var steps = view.flatMap { plans[$0] } + plans[index][..<position]
      if below(40) == 0, !steps.isEmpty { steps.remove(at: below(steps.count)) }
      if below(40) == 0 { steps += plans[below(plans.count)].filter { new in !steps.contains { $0 == new } } }
      let values = steps.filter { $0.isWrite && $0.key == step.key }.map { Value.int($0.value) }
      return operation(step, kind == .register ? values.last ?? .none : .list(values))
    }
  }

  private mutating func randomView(of index: Int, _ outcomes: [Call.Outcome]) -> [Int] {
    let view = outcomes.indices.filter { other in
      other != index && (outcomes[other] != .fail || below(8) == 0)
        && (other < index ? below(4) > 0 : below(10) == 0)
    }
    return below(kind == .register ? 3 : 12) == 0 ? view.reversed() : view
  }

  private func operation(_ step: Step, _ result: Value) -> Value {
    let name = step.isWrite ? (kind == .register ? "w" : "append") : "r"
    return .list([.text(name), .text(["x", "y", "z"][step.key]), step.isWrite ? .int(step.value) : result])
  }
}

@Suite struct TransactionBruteForceTests {
  /// Expects the right verdict at every level, and returns how many were ok, and what was found.
  private func compare(_ kind: Transactions.Kind, seeds: Range<UInt64>) throws -> (
    okCounts: [Int], names: Set<String>
  ) {
    var okCounts = IsolationLevel.allCases.map { _ in 0 }
    var names: Set<String> = []
    for seed in seeds {
      let history = SmallTransactions.history(kind, seed)
      let definitions = IsolationDefinitions(history, kind)
      for (index, level) in IsolationLevel.allCases.enumerated() {
        let report = try Transactions.check(history, as: kind, isolation: level)
        let expected: Verdict = definitions.satisfies(level) ? .ok : .notOk
        if expected == .ok { okCounts[index] += 1 }
        names.formUnion(report.findings.map(\.name))
        let flaws = report.inconsistencies(in: history)
        guard report.verdict != expected || !flaws.isEmpty else { continue }
        let calls = history.calls.map { "\($0.process) \($0.invoked)-\($0.returned ?? 99) \($0.summary)" }
        Issue.record(
          "seed \(seed) is \(expected) at \(level): \(calls) \(flaws) \(report.findings.map(\.name))")
      }
    }
    return (okCounts, names)
  }

  @Test(.long, arguments: Transactions.Kind.allCases)
  func `every level agrees with a search of every order that it allows`(_ kind: Transactions.Kind) throws {
    let okCounts = try compare(kind, seeds: 0..<200).okCounts
    #expect(okCounts.allSatisfy { $0 >= 20 } && okCounts.count { $0 <= 190 } >= 8, "\(okCounts)")
  }

  @Test(.long, arguments: Transactions.Kind.allCases)
  func `they also agree on rare histories, which only the search for an order decides`(
    _ kind: Transactions.Kind
  ) throws {
    let (okCounts, names) = try compare(kind, seeds: 200..<Sample.count(1_500, full: 20_000))
    #expect(names.contains(Anomaly.noValidOrder.rawValue))
    #expect(Set(okCounts).count >= 7, "the histories should tell the levels apart: \(okCounts)")
  }
}
