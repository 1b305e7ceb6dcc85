import Engine

@testable import Systems

extension ByzantineGenerals: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of {n} loyal generals attack") { said, evidence in
        let count = evidence.decisions.count { $0 == "attack" }
        return !evidence.running.isEmpty && said.counts[0] == count
          && evidence.allows(traitorCount: evidence.nodes.count - said.counts[1])
      },
      Fact("{n} traitor|traitors among {n}") {
        $1.allows(traitorCount: $0.counts[0]) && $0.counts[1] == $1.nodes.count
      },
      Fact("they agree") { _, evidence in
        Set(evidence.decisions).count == 1
          && evidence.allows(traitorCount: evidence.nodes.count - evidence.decisions.count)
      },
      Fact("no agreement") { Set($1.decisions).count == 2 },
      Fact("{node} exposed by signatures") { $1.field("loyal", of: $0.nodes[0]) == .bool(false) },
    ]
  }

  static var scripts: [[String]] {
    [
      // A general that's frozen with an old decision doesn't disagree with later battles.
      ["wait 900ms", "freeze ann", "set order retreat", "wait 2s"],
      ["set signed on", "set to_ann retreat", "wait 900ms", "freeze ann", "set traitor nobody", "wait 2s"],
    ]
  }
}

extension Evidence {
  /// The decisions that have been made since the latest battle began.
  fileprivate var decisions: [String] {
    let start = trace(.timer).last { $0.content == .timer("begin") }?.index ?? 0
    let notes = trace(.note).filter { $0.index > start }.map(\.noteWords)
    return notes.filter { $0.first == "decides" }.map { $0[2] }
  }

  /// Returns whether the settings call for this many traitors. A change only applies from the next battle.
  fileprivate func allows(traitorCount: Int) -> Bool {
    traitorCount == ["nobody": 0, "both": 2][global("traitor").unquotedText, default: 1]
      || trace(.command, inLast: .seconds(1)).contains { $0.fault == nil }
  }
}
