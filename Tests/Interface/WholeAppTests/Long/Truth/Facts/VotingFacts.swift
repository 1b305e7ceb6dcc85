import Engine

@testable import Systems

extension Voting: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} winner|winners so far", .total) { said, evidence in
        said.counts[0] == Set(evidence.trace(.note).filter { $0.noteWords.first == "wins" }.map(\.node)).count
      },
      Fact("{n} node|nodes voted twice", .total) { said, evidence in
        said.counts[0] == evidence.nodes.count { evidence.candidates(backedBy: $0).count > 1 }
      },
      Fact("{node} voted for {node} and {node}") { said, evidence in
        evidence.candidates(backedBy: said.nodes[0]).isSuperset(
          of: said.nodes.dropFirst().map { Value.node($0).description })
      },
    ]
  }
}

extension Evidence {
  fileprivate func candidates(backedBy voter: NodeID) -> Set<String> {
    let notes = trace(.note).filter { $0.node == voter }.map(\.noteWords)
    return Set(notes.filter { $0.first == "votes" }.compactMap(\.last))
  }
}
