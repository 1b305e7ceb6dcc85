import Checkers
import Engine
import OrderedCollections

/// Checks `broadcast` and `g-set`: a read may lag behind, but in the end every node must have every element.
///
/// Jepsen's `set-full` lets an element pass if the very last read has it, while we require it in the final
/// read of every node.
struct SetChecker {
  private let exchanges: [Exchange]
  private let isBroadcast: Bool
  private let history: History

  init(_ exchanges: [Exchange], isBroadcast: Bool) {
    self.exchanges = exchanges
    self.isBroadcast = isBroadcast
    history = History(
      exchanges.map { exchange in
        exchange.type == "read"
          ? exchange.call("read", output: Value(exchange.elements.map(JSON.array)))
          : exchange.call("add", input: Value(exchange.addedElement))
      })
  }

  private var noun: String { isBroadcast ? "message" : "element" }

  func check(_ verdict: inout WorkloadVerdict) {
    let timelines: ElementTimelines
    do {
      timelines = try ElementTimelines(ofAllCallsIn: history)
    } catch {
      verdict.giveUp(because: error.description)
      return
    }
    let lost = timelines.elements.filter(isLost)
    if let first = lost.first { explainLoss(of: first, among: lost, &verdict) }
    checkOrigins(timelines, &verdict)
    if let duplicate = timelines.duplicates.first {
      verdict.fail(
        "duplicate-element", "A read returned \(noun) \(duplicate.element) more than once.",
        evidence: [exchanges[duplicate.read]], mayBeStale: false,
        because: "The same \(noun) can reach a node twice, by another route or as a retry, so a node has to "
          + "check whether it already has it.")
    }
    let stable = timelines.elements.filter { $0.isStable && !isLost($0) }
    verdict.stableLatencies = stable.map(stableLatency).sorted()
    verdict.count("attempted", timelines.elements.count)
    verdict.count("stable", stable.count)
    verdict.count("stale", stable.count(where: \.wasMissed))
    verdict.count("lost", lost.count)
    if !exchanges.contains(where: { $0.isFinal && $0.elements != nil }) {
      verdict.unknownReason = "There were no final reads, so a missing \(noun) could still be on its way."
    } else if stable.isEmpty {
      verdict.unknownReason = "No \(noun) was ever stored, so there's nothing to check. Try a longer run."
    }
  }

  /// Returns whether a final read lacks an element that was known to exist when the read began.
  private func isLost(_ element: ElementTimelines.Element) -> Bool {
    guard let known = element.knownSince, let absent = element.lastAbsent else { return false }
    return exchanges[absent.call].isFinal && known.position < absent.position
  }

  /// Returns the time from when an element was known to exist until the last read that missed it began.
  private func stableLatency(of element: ElementTimelines.Element) -> Duration {
    guard let known = element.knownSince, let absent = element.lastAbsent else { return .zero }
    return max(.zero, exchanges[absent.call].operation.invoked - exchanges[known.call].endTime)
  }

  private func explainLoss(
    of element: ElementTimelines.Element, among lost: [ElementTimelines.Element],
    _ verdict: inout WorkloadVerdict
  ) {
    guard let known = element.knownSince, let absent = element.lastAbsent else { return }
    let finalRead = exchanges[absent.call]
    func hasElement(_ read: Exchange) -> Bool {
      read.elements?.contains { Value($0) == element.value } == true
    }
    func nodes(of reads: [Exchange]) -> [String] {
      OrderedSet(reads.sorted { $0.operation.node < $1.operation.node }.map(\.node)).elements
    }
    let finalReads = exchanges.filter { $0.isFinal && $0.elements != nil }
    let holders = nodes(of: finalReads.filter(hasElement))
    let misses = finalReads.filter { !hasElement($0) }
    let lacking = nodes(of: misses)
    let earlierRead = exchanges[..<absent.call].last { $0.node == finalRead.node && hasElement($0) }
    var reason =
      "That final read doesn't include \(element.value), although the network was healthy by then. "
    if let earlierRead {
      reason +=
        "\(finalRead.node) did have it at \(timestampText(earlierRead.endTime)) s, so it has since forgotten "
      reason += "it, by restarting or by overwriting its state."
    } else if holders.isEmpty {
      reason += "No node has it anymore, so it wasn't stored anywhere that lasted."
    } else {
      reason += "It did reach \(listedBriefly(holders))."
    }
    if lost.count > 1 {
      reason += " In all, \(counted(lost.count, noun)) are missing somewhere: "
      reason += "\(listedBriefly(lost.map(\.value.description)))."
    }
    var missing: MissingValue?
    if case .int(let value) = element.value {
      missing = MissingValue(
        value: value, nodes: Set(misses.map(\.operation.node)).sorted(), read: finalRead.operation.number)
    }
    verdict.fail(
      "lost-element", "In the end, \(noun) \(element.value) was missing from \(listedBriefly(lacking)).",
      evidence: [exchanges[known.call], finalRead], missing: missing, because: reason)
  }

  /// Looks for elements that no client added, or that a node said it wouldn't add.
  private func checkOrigins(_ timelines: ElementTimelines, _ verdict: inout WorkloadVerdict) {
    if let unexpected = timelines.unexpectedElements.first {
      verdict.fail(
        "unexpected-element", "A read returned \(noun) \(unexpected.element), which no client had sent.",
        evidence: [exchanges[unexpected.read]], mayBeStale: false,
        because: "Check that the node stores the right field of each message that it receives.")
    }
    let adds = Dictionary(grouping: exchanges.filter { $0.type != "read" }) { Value($0.addedElement) }
    for element in timelines.elements {
      guard let read = element.lastPresent, let attempts = adds[element.value],
        attempts.allSatisfy(\.isRefused)
      else { continue }
      verdict.fail(
        "refused-element", "A read returned \(noun) \(element.value), although it had been refused.",
        evidence: [attempts[0], exchanges[read.call]], mayBeStale: false,
        because: ErrorCode.definiteErrorAdvice)
    }
  }
}

extension Exchange {
  /// What a successful read returned.
  fileprivate var elements: [JSON]? { isAcknowledged ? (reply["messages"] ?? reply["value"])?.list : nil }
  fileprivate var addedElement: JSON? { request["message"] ?? request["element"] }
}

extension ErrorCode {
  /// What to tell the author of a node that refused a request and then carried it out.
  static let definiteErrorAdvice =
    "That error promises that the request had no effect and never will. If a node can't be sure, it should "
    + "answer with error 13 (crash) or not at all. Also check that no node executes a request twice."
}
