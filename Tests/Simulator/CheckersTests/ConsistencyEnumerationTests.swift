import Checkers
import Engine
import Sampling
import Testing

private let sessionGuarantees: [Consistency] = [
  .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads,
]

/// Compares each checker with its brute-force definition, and verifies that stronger models imply weaker
/// ones.
///
/// - Parameter passCounts: The number of histories that each model has accepted so far.
/// - Returns: A description of the first discrepancy, or nil if there is none.
private func firstDiscrepancy(_ history: History, _ passCounts: inout [Consistency: Int]) throws -> String? {
  let bruteForce = BruteForceChecker(history)
  var verdicts: [Consistency: Verdict] = [:]
  for consistency in Consistency.allCases {
    let report = try consistency.check(history)
    verdicts[consistency] = report.verdict
    if report.verdict == .ok { passCounts[consistency, default: 0] += 1 }
    guard (report.verdict == .notOk) == !report.findings.isEmpty else { return "\(consistency): no finding" }
    for finding in report.findings {
      let cycle = finding.cycle
      let isClosed = cycle.indices.allSatisfy { cycle[$0].to == cycle[($0 + 1) % cycle.count].from }
      if !isClosed {
        return "\(consistency): \(finding.cycle) isn't a cycle"
      }
    }
  }
  func disagrees(_ consistency: Consistency, _ expected: Bool) -> Bool {
    verdicts[consistency] != (expected ? .ok : .notOk)
  }
  let hasSources = !bruteForce.readsFromRelations.isEmpty
  if disagrees(.causal, hasSources && bruteForce.isCausal) { return "causal" }
  for guarantee in sessionGuarantees {
    if disagrees(guarantee, hasSources && bruteForce.satisfies(guarantee)) {
      return guarantee.rawValue
    }
    if verdicts[.causal] == .ok, verdicts[guarantee] != .ok { return "causal, but not \(guarantee)" }
  }
  return nil
}

@Test(.long, arguments: 1...4)
func `every checker agrees with its definition on all small histories`(size: Int) throws {
  let operations = ["wx1", "wx2", "rx-", "rx1", "rx2", "wy1", "wy2", "ry-", "ry1", "ry2"]
  let processPatterns: [String] =
    switch size {
    case 1: ["a"]
    case 2: ["aa", "ab"]
    case 3: ["aaa", "aab", "abc"]
    default: ["aaaa", "aaab", "aabb", "aabc"]
    }
  var passCounts: [Consistency: Int] = [:]
  var total = 1
  for _ in 0..<size { total *= operations.count }
  for processPattern in processPatterns {
    // The keys are symmetric, so only enumerate histories whose first call is on x. Two clients with two
    // calls each distinguish the most guarantees, so the other four-call patterns are only sampled.
    let step = size < 4 || processPattern == "aabb" ? 1 : Sample.depth(7, full: 1)
    for number in stride(from: 0, to: total / 2, by: step) {
      var digits = total / 2 - 1 - number
      var calls: [String] = []
      for process in processPattern.reversed() {
        calls.append("\(process) \(operations[digits % operations.count])")
        digits /= operations.count
      }
      let timeline = Timeline(calls.reversed().joined(separator: ", "))
      if let problem = try firstDiscrepancy(timeline.history, &passCounts) {
        Issue.record("\(problem): Timeline(\"\(timeline)\")")
        return
      }
    }
  }
  if size == 4 {
    #expect(
      sessionGuarantees.allSatisfy { passCounts[.causal]! < passCounts[$0]! },
      "\(passCounts)")
  }
}

/// Generates five calls by three clients. The calls may overlap, fail or time out.
private func randomHistory(_ seed: UInt64) -> History {
  var random = Random(seed: seed, stream: "history")
  func below(_ bound: UInt64) -> Int { Int((random.next() >> 33) % bound) }
  var history = History(processes: ["a", "b", "c"])
  var pendingCalls: [Int?] = [nil, nil, nil]
  var position = 0
  while history.calls.count < 5 || pendingCalls.contains(where: { $0 != nil }) {
    let process = below(3)
    if let call = pendingCalls[process] {
      pendingCalls[process] = nil
      let outcome: Call.Outcome = [.ok, .ok, .ok, .ok, .ok, .ok, .unknown, .fail][below(8)]
      history.calls[call].outcome = outcome
      if outcome != .unknown { history.calls[call].returned = position }
      if history.calls[call].function == "read", outcome == .ok {
        history.calls[call].output = [.none, .int(1), .int(2)][below(3)]
      }
    } else if history.calls.count < 5 {
      let isWrite = below(2) == 0
      pendingCalls[process] = history.calls.count
      history.calls.append(
        Call(
          process: process, isWrite ? "write" : "read", key: .text(below(3) == 0 ? "y" : "x"),
          input: isWrite ? .int(1 + below(2)) : .none, invoked: position, returned: nil))
    }
    position += 1
  }
  return history
}

@Test(.long)
func `every checker agrees with its definition on random histories`() throws {
  var passCounts: [Consistency: Int] = [:]
  let count = Sample.count(1_500, full: 6_000)
  for seed in 1...UInt64(count) {
    let history = randomHistory(seed)
    if let problem = try firstDiscrepancy(history, &passCounts) {
      Issue.record("\(problem): randomHistory(\(seed)), which is: \(history.transcript)")
      return
    }
  }
  #expect(
    Consistency.allCases.allSatisfy { (count / 120..<count - count / 120).contains(passCounts[$0] ?? 0) },
    "\(passCounts)")
}
