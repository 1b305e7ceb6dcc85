import Engine

@testable import Systems

extension ProofOfWork: Audited {
  static var facts: [Fact] { paymentFacts + chainFacts }

  private static var paymentFacts: [Fact] {
    [
      Fact("{n} confirmed payment|payments reversed", .total, equals: { $0.replacedPayments.count }),
      Fact("{word} lost {word} to {word} after the payment was confirmed") {
        $1.replacedPayments.contains($0.words)
      },
      Fact("{word} is double-spent") { said, evidence in
        let payments = evidence.nodes.flatMap {
          evidence.payments("mined", at: $0) + evidence.payments("pending", at: $0)
        }
        return Set(payments.filter { $0[0] == said.words[0] }).count > 1
      },
      Fact("{word} has {n} confirmation|confirmations") { said, evidence in
        guard let request = evidence.world.history.last(where: \.isAcknowledged) else { return false }
        let coin = if case .text(let picked)? = request.output { picked } else { request.words[1].text }
        let payment = Blockchain.Payment(coin: coin, payee: said.words[0])
        let depth = evidence.storedBlocks.map { $0.drop { !$0.payments.contains(payment) }.count }.max() ?? 0
        return said.counts[0] == (evidence.global("own_block") == .bool(true) ? depth : max(0, depth - 1))
      },
    ]
  }

  private static var chainFacts: [Fact] {
    [
      Fact("{n} public branch|branches") { said, evidence in
        let chains = evidence.storedBlocks.map { $0.map(\.hash) }
        let tips = Set(chains.compactMap(\.last)).subtracting(chains.flatMap { $0.dropLast() })
        return said.counts[0] == max(1, tips.count)
      },
      Fact("the secret branch is {n} block|blocks behind", equals: { $0.secretDeficit }),
      Fact("the secret branch is {n} block|blocks ahead", equals: { -$0.secretDeficit }),
      Fact("the secret branch is tied") { $1.secretDeficit == 0 },
      Fact("chance of a {word} {n} {n} {n} {n}") { said, evidence in
        let share = evidence.global("attacker").int ?? 0
        let gap = evidence.secretDeficit + (said.words[0] == "lead" ? 1 : 0)
        let odds = Numerics.exp(Double(gap) * Numerics.ln(Double(share) / Double(100 - share)))
        return said.counts.prefix(3) == [share, 100 - share, gap] && abs(said.numbers[3] - odds) <= 0.0005
      },
      Fact("{node} {n} % hash power") { said, evidence in
        let share = evidence.global("attacker").int ?? 0
        let honestCount = evidence.nodes.count - share.signum()
        return abs(said.numbers[0] - Double(100 - share) / Double(honestCount)) <= 0.5
      },
      Fact("{node} {n} % of the hash power attacker") { $0.counts[0] == $1.global("attacker").int },
      Fact("{node} {word} % {...} missing {n} blocks") { $0.counts[0] == $1.blockLag(of: $0.nodes[0]) },
      Fact("{node} {word} % {...} shorter by {n}") { $0.counts[0] == $1.blockLag(of: $0.nodes[0]) },
      Fact("{node} {word} % {...} tied branch") { $1.blockLag(of: $0.nodes[0]) == 0 },
    ]
  }

  static var scripts: [[String]] {
    let attack = ["set workload off", "set attacker 30", "op m1 pay gold ann", "wait 100ms"]
    let block = ["fire m1 mine", "wait 50ms"]
    return [
      attack + block + block + ["op m3 attack gold", "wait 1ms", "set catch_up lead", "wait 1ms"],
      ["set mining steady"] + attack + ["op m3 attack gold", "wait 1ms", "fire m3 mine", "wait 1ms"],
      ["op m1 spend ann"] + block,
      ["fire m1 mine", "fire m2 mine", "wait 1ms"],
    ]
  }
}

extension Evidence {
  fileprivate var storedBlocks: [[Blockchain.Block]] {
    (world as? Simulation<ProofOfWork>)?.replicas.map { Array($0.disk?.chain.blocks ?? []) } ?? []
  }

  /// Returns the payments in a field, each as the words `COIN to PAYEE`.
  fileprivate func payments(_ name: String, at node: NodeID) -> [[String]] {
    survivingField(name, of: node).list.map { $0.description.split(separator: " ").map(String.init) }
  }

  /// The old payee, the coin and the new payee, wherever a miner's chain contradicts what it once confirmed.
  fileprivate var replacedPayments: Set<[String]> {
    Set(
      trace(.note).compactMap { note in
        let words = note.noteWords
        guard words.first == "confirms", let node = note.node,
          let payee = payments("mined", at: node).first(where: { $0[0] == words[4] })?.last,
          payee != words[6], payee != world.roster.name(node)
        else { return nil }
        return [words[6], words[4], payee]
      })
  }

  fileprivate func blockLag(of node: NodeID) -> Int {
    let heights = nodes.map { survivingField("height", of: $0).int ?? 0 }
    return (heights.max() ?? 0) - heights[node.index]
  }

  fileprivate var secretDeficit: Int {
    nodes.last.map { blockLag(of: $0) + (field("behind", of: $0).int ?? 0) } ?? 0
  }
}
