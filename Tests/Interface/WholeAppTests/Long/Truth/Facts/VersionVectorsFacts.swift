import Engine

@testable import Systems

extension VersionVectors: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} key|keys in conflict") { said, evidence in
        // Until the replicas have exchanged everything, a conflict may not be visible on any one of them.
        let rows = evidence.rows("replicas")
        // The table adds up a replica's epochs, so only the inspector has the exact vectors.
        let vectors = evidence.nodes.flatMap { evidence.world.disk(of: $0) }.compactMap { field -> Value? in
          guard case .table(let rows) = field.value else { return nil }
          return rows.first { $0[0] == .text("seen") }?[1]
        }
        guard Set(vectors).count == 1 else { return said.counts[0] <= 1 }
        return said.counts[0] == (rows.contains { $0["values"]?.int ?? 0 > 1 } ? 1 : 0)
      },
      Fact("conflict {n} siblings") { said, evidence in
        evidence.rows("replicas").contains { $0["values"]?.int == said.counts[0] }
      },
      Fact("doesn't have {word}") { said, evidence in
        let holders = evidence.nodes.count { node in
          evidence.world.disk(of: node).contains { field in
            guard case .table(let rows) = field.value else { return false }
            return rows.contains { $0[1] == .text(said.words[0]) }
          }
        }
        return holders > 0 && holders < evidence.nodes.count
      },
    ]
  }
}
