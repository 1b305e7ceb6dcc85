import Engine

/// Checks `g-counter` and `pn-counter`: a read may lag behind, but in the end every node must have the total.
///
/// Sums are 128 bits wide, so that no delta or reply can make them overflow.
struct CounterChecker {
  private let adds: [(exchange: Exchange, delta: Int128)]
  private let reads: [(exchange: Exchange, value: Int128)]

  init(_ exchanges: [Exchange]) {
    adds = exchanges.compactMap { add in add.request["delta"]?.int.map { (add, Int128($0)) } }
    reads = exchanges.filter(\.isAcknowledged).compactMap { read in
      read.reply["value"]?.int.map { (read, Int128($0)) }
    }
  }

  func check(_ verdict: inout WorkloadVerdict) {
    checkFinalReads(&verdict)
    checkBounds(&verdict)
    verdict.count("acknowledged adds", adds.count { $0.exchange.isAcknowledged })
    verdict.count("uncertain adds", uncertainDeltas.count)
  }

  /// The deltas of the adds that may or may not have taken effect.
  private var uncertainDeltas: [Int128] {
    adds.filter { !$0.exchange.isAcknowledged && !$0.exchange.isRefused }.map(\.delta)
  }

  /// Whether every earlier total is a lower one, so that a stale read can't make a total too high.
  private var onlyGrows: Bool { adds.allSatisfy { $0.delta >= 0 } }

  private func checkFinalReads(_ verdict: inout WorkloadVerdict) {
    let finalReads = reads.filter(\.exchange.isFinal)
    guard let first = finalReads.first else {
      verdict.unknownReason = "There were no final reads, so a missing add could still be on its way."
      return
    }
    if adds.isEmpty { verdict.unknownReason = "Nothing was added, so there's nothing to check." }
    let sum = adds.filter(\.exchange.isAcknowledged).reduce(0) { $0 + $1.delta }
    let totals = Self.totals(from: sum, addingAnyOf: uncertainDeltas)
    let overview =
      "The final reads were \(listedBriefly(finalReads.map { "\($0.value) at \($0.exchange.node)" }))."
    if let wrong = finalReads.first(where: { read in !totals.contains { $0.contains(read.value) } }) {
      let allowed = totals.map {
        $0.lowerBound == $0.upperBound ? "\($0.lowerBound)" : "\($0.lowerBound) to \($0.upperBound)"
      }
      let allowance =
        uncertainDeltas.isEmpty
        ? "" : " Allowing for adds with no clear outcome, the possible totals are \(listedBriefly(allowed))."
      let isOvercount: Bool = wrong.value > totals[totals.count - 1].upperBound && onlyGrows
      let mayBeStale: Bool = wrong.exchange.staleRead != nil && !isOvercount
      let diagnosis: String =
        if isOvercount {
          " That's too much, so an add was counted twice"
            + (adds.contains(where: \.exchange.isRefused) ? ", or although it was refused." : ".")
        } else if finalReads.allSatisfy({ $0.value == first.value }) {
          " No node differs, so an add was overwritten, forgotten or counted twice."
        } else {
          " The nodes disagree, so some update either never reached all of them or was merged wrongly."
            + " We can't tell which, because a total doesn't show which adds are in it."
        }
      verdict.fail(
        "wrong-total",
        "\(wrong.exchange.node) ended up with \(wrong.value), but the acknowledged adds come to \(sum)."
          + allowance, evidence: [wrong.exchange], mayBeStale: mayBeStale,
        because: overview + (mayBeStale ? "" : diagnosis))
    } else if let other = finalReads.first(where: { $0.value != first.value }) {
      verdict.fail(
        "diverged", "The nodes never agreed on the total.", evidence: [first.exchange, other.exchange],
        because: "\(overview) An add with no clear outcome may count or not, but it has to be the same "
          + "everywhere.")
    }
  }

  /// Requires each read to lie between the sum of the decrements so far and the sum of the increments.
  private func checkBounds(_ verdict: inout WorkloadVerdict) {
    var remaining = adds.filter { !$0.exchange.isRefused }[...]
    var lowest: Int128 = 0
    var highest: Int128 = 0
    let readsInOrder = reads.sorted {
      $0.exchange.operation.endTraceIndex ?? 0 < $1.exchange.operation.endTraceIndex ?? 0
    }
    for read in readsInOrder {
      while let add = remaining.first, !read.exchange.precedes(add.exchange) {
        lowest += min(0, add.delta)
        highest += max(0, add.delta)
        remaining.removeFirst()
      }
      guard read.value < lowest || read.value > highest else { continue }
      verdict.fail(
        "impossible-read", "\(read.exchange.node) returned a value that the counter could never have had.",
        evidence: [read.exchange], mayBeStale: false,
        because: "Any combination of the adds sent by then comes to between \(lowest) and \(highest). Check "
          + "whether an add is counted again when a message is repeated, or when two nodes merge.")
    }
  }

  /// Returns every total that some subset of `deltas` leads to, as ascending, disjoint ranges.
  static func totals(from sum: Int128, addingAnyOf deltas: [Int128]) -> [ClosedRange<Int128>] {
    // Large deltas can double the number of ranges each time. Past this many, we give up on the gaps.
    let maxRanges = 4_096
    var totals = [sum...sum]
    for delta in deltas {
      let candidates = totals + totals.map { ($0.lowerBound + delta)...($0.upperBound + delta) }
      let ignoresGaps = totals.count > maxRanges
      totals = []
      for range in candidates.sorted(by: { $0.lowerBound < $1.lowerBound }) {
        if let last = totals.last, ignoresGaps || range.lowerBound <= last.upperBound + 1 {
          totals[totals.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
        } else {
          totals.append(range)
        }
      }
    }
    return totals
  }
}
