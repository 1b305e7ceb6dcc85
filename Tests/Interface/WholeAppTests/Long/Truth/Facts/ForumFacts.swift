import Engine

@testable import Systems

extension Forum: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of 4 session guarantees broken") { said, evidence in
        // ForumTests compares the table with the checkers' verdicts on the whole history.
        said.counts[0] == Set(evidence.rows("anomalies").map { $0["guarantee"] }).count
      },
      Fact("{n} of {n} replicas up to date") { said, evidence in
        let upToDate = evidence.nodes.count { node in
          evidence.writes.allSatisfy { write in
            guard let key = write.key, let newest = evidence.newestValue(of: key) else { return true }
            return evidence.diskField(key, of: node) == newest
          }
        }
        return said.counts == [upToDate, evidence.nodes.count]
      },
      Fact("up to date {n} down", equals: { $0.nodes.count - $0.liveNodes.count }),
      Fact("{node} lost its disk and reused") { $1.wipedNodes.contains($0.nodes[0]) },
      Fact("{node} missed {word} after writing it") { said, evidence in
        evidence.requests(before: said).contains { $0.input == .text(said.words[0]) }
      },
      Fact("{node} missed {word} after reading it") { said, evidence in
        evidence.requests(before: said).contains { $0.output == .text(said.words[0]) }
      },
      Fact("{node} missed {word} after reading a later write by {node}") { said, evidence in
        let writes = evidence.writes.filter { $0.client == said.nodes[1] }
        let laterValues = writes.drop { $0.input != .text(said.words[0]) }.dropFirst().map(\.input)
        return evidence.requests(before: said).contains { laterValues.contains($0.output) }
      },
      Fact("{node} missed {word} after reading a write that followed it") { said, evidence in
        let rest = evidence.world.history.drop { $0.output != .text(said.words[0]) }
        let laterValues = rest.filter { $0.effect == .write }.map(\.input)
        return evidence.requests(before: said).contains { laterValues.contains($0.output) }
      },
      Fact("{node} can't answer {node} until it has {node} {n}") { said, evidence in
        evidence.appliedCount(from: said.nodes[2], at: said.nodes[0]) < said.counts[0]
          && evidence.world.history.contains { $0.client == said.nodes[1] && $0.status == .pending }
      },
      Fact("holds back {word} until {node} {n}") { said, evidence in
        evidence.liveNodes.contains {
          evidence.field("held_back", of: $0) != .int(0)
            && evidence.appliedCount(from: said.nodes[0], at: $0) < said.counts[0]
        }
      },
    ]
  }

  static var scripts: [[String]] {
    let question = ["set workload off", "cut us-asia", "op alice write question lunch", "wait 1s"]
    let failover = ["op bob read question", "wait 10ms", "crash eu", "op bob read question", "wait 400ms"]
    let secondWrite = ["crash us", "op alice write answer pizza", "wait 1500ms"]
    let carolsReads = ["op carol read answer", "wait 10ms", "op carol read question", "wait 10ms"]
    let reuse = ["crash us wipe", "restart us", "op alice write question tea", "wait 1s"]
    return [
      question + failover, ["set token all"] + question + failover, question + secondWrite + carolsReads,
      question + reuse,
    ]
  }
}

extension Evidence {
  fileprivate var writes: [Operation] { world.history.filter { $0.effect == .write } }

  /// Returns the value of the latest write to a key that was acknowledged or is on some disk.
  fileprivate func newestValue(of key: String) -> Value? {
    let stored = nodes.map { diskField(key, of: $0) }
    return writes.last { $0.key == key && ($0.isAcknowledged || stored.contains($0.input)) }?.input
  }

  /// Returns a client's earlier requests, or none unless its latest one is a read that missed the value.
  fileprivate func requests(before miss: WordPattern.Match) -> [Operation] {
    let requests = world.history.filter { $0.client == miss.nodes[0] }
    guard let read = requests.last, read.effect == .read, read.isAcknowledged,
      read.output != .text(miss.words[0])
    else { return [] }
    return requests.dropLast().filter(\.isAcknowledged)
  }

  fileprivate func appliedCount(from origin: NodeID, at node: NodeID) -> Int {
    if case .clock(let counts) = field("applied", of: node) { counts[origin.index] } else { 0 }
  }
}
