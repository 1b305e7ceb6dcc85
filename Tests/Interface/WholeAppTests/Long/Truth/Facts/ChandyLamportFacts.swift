import Engine

@testable import Systems

extension ChandyLamport: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} coin|coins in the bank") { said, evidence in
        let count = 1_000 - evidence.lostCoins
        return evidence.hasWipeInFaultTable ? said.counts[0] <= count : said.counts[0] == count
      },
      Fact("{n} of {n} branches {word}") { said, evidence in
        // A branch joins an audit when the request, a marker or a question reaches it.
        let reached = evidence.trace(.receive).filter {
          ["audit", "marker", "request"].contains($0.message?.kind)
        }
        return said.counts[1] == evidence.nodes.count
          && said.counts[0] <= Set(reached.compactMap(\.node)).count { evidence.condition(of: $0) != .down }
      },
      Fact("{n} coin|coins in the audit") { $0.counts[0] == $1.latestCount },
      Fact("{n} missed") { 1_000 - $0.counts[0] == $1.latestCount },
      Fact("{n} counted twice") { 1_000 + $0.counts[0] == $1.latestCount },
      Fact("they moved while it ran") { $1.lostCoins == 0 && !$1.hasWipeInFaultTable },
      Fact("{node} counted {n}") { said, evidence in
        guard let audit = evidence.audits.last, audit.client == said.nodes[0] else { return false }
        return audit.output == .int(said.counts[0])
          || audit.status == .pending && evidence.isOpen(from: audit.node, to: audit.client)
      },
    ]
  }

  static var scripts: [[String]] {
    [["cut oslo-bern", "wait 2s", "heal", "op auditor audit", "wait 1s", "wait 1s", "wait 1s"]]
  }
}

extension Evidence {
  fileprivate var audits: [Engine.Operation] { world.history.filter { $0.kind == "audit" } }

  fileprivate var lostCoins: Int {
    trace(.lost).filter { $0.message?.kind == "coins" }.compactMap { $0.payload?.parts[0].value.int }.reduce(
      0, +)
  }

  /// The total that a branch counted last, or nil if an audit that began after that has failed.
  fileprivate var latestCount: Int? {
    guard let note = trace(.note).last(where: { $0.noteWords.contains("counted") }),
      !audits.contains(where: { $0.invoked > note.time && $0.status == .timeout })
    else { return nil }
    return Int(note.noteWords[2])
  }
}
