import Checkers
import Engine

/// Checks `txn-list-append` and `txn-rw-register` for the anomalies that a consistency model forbids.
struct TransactionChecker {
  private let exchanges: [Exchange]
  private let kind: Transactions.Kind
  private let history: History

  init(_ exchanges: [Exchange], kind: Transactions.Kind, _ processes: [String]) {
    func steps(in body: JSON) -> Value {
      .list(Self.steps(in: body).map { .list([.text($0.function.rawValue), .int($0.key), Value($0.value)]) })
    }
    self.exchanges = exchanges
    self.kind = kind
    let calls = exchanges.map { $0.call("txn", input: steps(in: $0.request), output: steps(in: $0.reply)) }
    history = History(calls, processes: processes)
  }

  func check(against models: [ConsistencyModel], maxSteps: Int, _ verdict: inout WorkloadVerdict) {
    verdict.count("committed", exchanges.count(where: \.isAcknowledged))
    verdict.count("aborted", exchanges.count(where: \.isRefused))
    // This says more than the general anomaly that it would otherwise be reported as.
    checkOwnWrites(&verdict)
    for model in models.isEmpty ? WorkloadOptions().consistencyModels : models {
      do {
        let report = try Transactions.check(
          history, as: kind, isolation: model, within: Bounds(steps: maxSteps))
        if let reason = report.unknownReason { verdict.giveUp(because: reason) }
        for finding in report.findings where !finding.isAllowed { add(finding, model, to: &verdict) }
      } catch {
        verdict.giveUp(because: "The transactions can't be checked: \(error.description).")
      }
    }
    // The weak models only forbid seeing the wrong writes, so a node that stores nothing satisfies them.
    if verdict.outcome == .valid { checkVisibility(&verdict) }
    if verdict.outcome == .valid, !hasSharedKey {
      verdict.unknownReason = "No transaction read a key that another wrote, so there's nothing to check."
    }
  }

  private static func steps(in body: JSON) -> [TransactionStep] {
    body["txn"]?.array?.compactMap(TransactionStep.init) ?? []
  }

  /// Whether any transaction could have seen another's write.
  private var hasSharedKey: Bool {
    var writers: [Int: Set<Int>] = [:]
    for exchange in exchanges where !exchange.isRefused {
      for step in Self.steps(in: exchange.request) where step.function != .read {
        writers[step.key, default: []].insert(exchange.operation.number)
      }
    }
    return exchanges.filter(\.isAcknowledged).contains { reader in
      Self.steps(in: reader.request).contains { step in
        step.function == .read && writers[step.key]?.contains { $0 != reader.operation.number } == true
      }
    }
  }

  private func checkOwnWrites(_ verdict: inout WorkloadVerdict) {
    for exchange in exchanges where exchange.isAcknowledged {
      var written: Set<Int> = []
      for step in Self.steps(in: exchange.reply) {
        if step.function != .read { written.insert(step.key) }
        guard step.values.isEmpty, written.contains(step.key) else { continue }
        return verdict.fail(
          "missed-own-write", "A transaction wrote key \(step.key), and then found nothing there.",
          evidence: [exchange],
          because: "Nothing deletes a key, so that's wrong at any isolation level. Run the steps in order, "
            + "and fill in each read, counting the transaction's own writes.")
      }
    }
  }

  /// Withholds a pass if transactions had many chances to see each other's writes, and never did.
  private func checkVisibility(_ verdict: inout WorkloadVerdict) {
    let minChances = 10
    var firstWriters: [Int: Exchange] = [:]
    var chanceCount = 0
    for exchange in exchanges where exchange.isAcknowledged {
      let steps = Self.steps(in: exchange.reply)
      let writes = steps.filter { $0.function != .read }
      for read in steps where read.function == .read {
        let own = writes.filter { $0.key == read.key }.map(\.value)
        guard read.values.allSatisfy(own.contains) else { return }
        if own.isEmpty, firstWriters[read.key]?.precedes(exchange) == true { chanceCount += 1 }
      }
      for write in writes where firstWriters[write.key] == nil { firstWriters[write.key] = exchange }
    }
    guard chanceCount >= minChances else { return }
    verdict.unknownReason =
      "No transaction ever saw another one's write, although \(chanceCount) reads came after a write to "
      + "their key, so there's no isolation to check. Make sure that your nodes store what they commit."
  }

  private func add(_ finding: Finding, _ model: ConsistencyModel, to verdict: inout WorkloadVerdict) {
    guard !verdict.failures.contains(where: { $0.kind == finding.name }) else { return }
    let evidence = finding.calls.map { exchanges[$0] }
    let meaning = Anomaly(rawValue: finding.name).map { ": \($0.meaning)" } ?? ""
    let headline = "The history has an anomaly that \(model.rawValue) forbids, \(finding.name)\(meaning)."
    let names = finding.calls.map(Transactions.name)
    let stories = zip(names, evidence).map { "\($0): \($1.story)" }
    let causes = zip(names, evidence).compactMap { name, exchange in
      exchange.staleRead.map { "\(name): " + $0.explanation(readerName: exchange.node) }
    }
    // A stale read can only bring back what was once true.
    let inventions: [Anomaly?] = [.garbageRead, .duplicateElements, .futureRead]
    let mayBeStale: Bool = !inventions.contains(Anomaly(rawValue: finding.name))
    let reasons: [String] = [finding.explanation] + advice(for: finding) + causes.prefix(mayBeStale ? 1 : 0)
    verdict.failures.append(
      WorkloadVerdict.Failure(
        kind: finding.name,
        explanation: ([headline] + stories + reasons).joined(separator: "\n"),
        time: evidence.map(\.endTime).max() ?? .zero, operations: evidence.map(\.operation.number),
        missing: nil))
  }

  /// Recognizes a missing key that was read as 0, which is what a Go map returns for one.
  private func advice(for finding: Finding) -> [String] {
    let steps = finding.calls.flatMap { Self.steps(in: exchanges[$0].reply) }
    guard finding.name == Anomaly.garbageRead.rawValue,
      steps.contains(where: { $0.function == .read && finding.key == .int($0.key) && $0.value == 0 })
    else { return [] }
    return ["A key that doesn't exist yet must be read as null, and not as 0."]
  }
}

extension Anomaly {
  /// What the anomaly's name means, as a clause.
  fileprivate var meaning: String {
    switch self {
    case .garbageRead: "a transaction read a value that nobody wrote"
    case .duplicateElements: "one append took effect twice"
    case .g0: "transactions overwrote each other in different orders on different keys"
    case .incompatibleOrder: "two reads disagree about the contents of a list"
    case .dirtyUpdate: "a committed write builds on an aborted one"
    case .g1a: "a transaction read a write that was aborted"
    case .g1b: "a transaction saw another one halfway through"
    case .futureRead: "a transaction read a write before it was made"
    case .cyclicVersions: "a key's values can't be put in any order"
    case .g1c: "transactions saw each other's writes, in a circle"
    case .internal: "a transaction contradicts its own earlier steps"
    case .lostUpdate: "two transactions updated the same version of a key"
    case .gSingle: "a transaction missed a write that it otherwise depends on"
    case .gNonadjacent: "transactions saw the same writes happen in different orders"
    case .g2Item: "transactions each missed the other's write, as in write skew"
    case .g0Process, .g1cProcess, .gSingleProcess, .gNonadjacentProcess, .g2ItemProcess:
      "the results contradict the order in which one client ran its transactions"
    case .g0Realtime, .g1cRealtime, .gSingleRealtime, .gNonadjacentRealtime, .g2ItemRealtime:
      "a transaction appears to run before one that had already finished"
    case .noValidOrder: "no order of the writes explains what was read"
    }
  }
}
