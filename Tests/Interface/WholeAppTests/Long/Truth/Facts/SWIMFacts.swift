import Engine

@testable import Systems

// Checks that SWIM's diagram tells the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
// Each SWIM member has two lists of its peers: the `suspects`, and those that it has declared `dead`.
// A member's *accusers* are the live peers that have it on either list. A frozen member counts as live.

extension SWIM: Audited {
  static var facts: [Fact] { clusterFacts + memberFacts }

  private static var clusterFacts: [Fact] {
    [
      Fact("{n} of {n} members suspect a failure") { said, evidence in
        // The headline is about whichever member has the most accusers.
        let agreeing = said.counts[0]
        let total = said.counts[1]
        let mostAccusers = evidence.nodes.map(evidence.accuserCount).max() ?? 0
        return agreeing == mostAccusers && total == evidence.liveNodes.count
      },
      Fact("nobody is suspected") { _, evidence in evidence.rows("rumors").isEmpty },
      Fact("none of them has noticed") { _, evidence in
        evidence.rows("rumors").isEmpty && !evidence.liveNodes.isEmpty
      },
      Fact("{n} of {n} members suspect a failure they suspect {node}") { said, evidence in
        let suspecting = evidence.peerCount(listing: said.node, on: "suspects")
        return said.counts == [suspecting, evidence.liveNodes.count]
      },
      Fact("{n} say|says {node} is dead") { said, evidence in
        evidence.peerCount(listing: said.node, on: "dead") == said.count
      },
      Fact("{n} live members declared dead", equals: { $0.global("wrongly_dead").int ?? 0 }),
      Fact("{node} is dead a false positive") { said, evidence in !evidence.hasCrashed(said.node) },
      Fact("{node} is dead but it has restarted") { said, evidence in
        evidence.hasCrashed(said.node) && evidence.liveNodes.contains(said.node)
      },
      Fact("{node} is dead and it is") { said, evidence in evidence.condition(of: said.node) == .down },
      Fact("{node} is alive") { said, evidence in evidence.liveNodes.contains(said.node) },
      Fact("{node} but it's alive") { said, evidence in evidence.liveNodes.contains(said.node) },
    ]
  }

  private static var memberFacts: [Fact] {
    [
      Fact("{node} suspects {node}") { said, evidence in
        evidence.members(on: "suspects", of: said.nodes[0]) == [said.nodes[1]]
      },
      Fact("{node} no suspects") { said, evidence in evidence.field("suspects", of: said.node).list.isEmpty },
      Fact("{node} suspects {n} peers") { said, evidence in
        evidence.members(on: "suspects", of: said.node).count == said.count
      },
      Fact("{node} says {node} is dead") { said, evidence in
        evidence.members(on: "dead", of: said.nodes[0]) == [said.nodes[1]]
      },
      Fact("{node} suspects both {node} and {node}") { said, evidence in
        evidence.members(on: "suspects", of: said.nodes[0]).sorted() == Array(said.nodes[1...])
      },
      Fact("{node} says {node} and {node} are dead") { said, evidence in
        evidence.members(on: "dead", of: said.nodes[0]).sorted() == Array(said.nodes[1...])
      },
      Fact("{node} says {node} {node} and {node} are dead") { said, evidence in
        evidence.members(on: "dead", of: said.nodes[0]).sorted() == Array(said.nodes[1...])
      },
      Fact("{node} says {n} are dead") { said, evidence in
        evidence.members(on: "dead", of: said.node).count == said.count
      },
      Fact("{node} no suspects {n} peers seem alive") { said, evidence in
        let peerCount = evidence.nodes.count - 1
        return said.count == peerCount - evidence.members(on: "dead", of: said.node).count
      },
      Fact("heard {node} is OK") { said, evidence in
        // A member refutes a rumor about itself by announcing that it's alive.
        evidence.trace(.note).contains { $0.node == said.node && $0.noteWords.contains("refutes") }
      },
      // `.lasting` marks a statement that stays true during an outage.
      Fact("{time} between pings", .lasting) { said, evidence in
        said.time == period && evidence.global("detector") == .text("swim")
      },
      Fact("{n} messages/s per member") { said, evidence in
        let average = Double(evidence.messagesSentInLastFullSecond) / Double(evidence.liveNodes.count)
        return abs(said.numbers[0] - average) <= 1
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set refute off", "wait 1s", "crash n5", "wait 8s", "restart n5", "wait 1s"],
      ["crash n5", "crash n6", "wait 3s", "wait 8s"],
      ["crash n4", "crash n5", "crash n6", "wait 2s", "wait 1s", "wait 8s"],
      ["crash n4", "crash n5", "crash n6", "crash n7", "wait 12s"],
    ]
  }
}

extension Evidence {
  fileprivate func members(on list: String, of member: NodeID) -> [NodeID] {
    field(list, of: member).list.compactMap { world.roster.id(named: $0.description) }
  }

  fileprivate func hasCrashed(_ member: NodeID) -> Bool {
    trace(.command).contains {
      if case .crash(let crashed, _) = $0.fault { crashed == member } else { false }
    }
  }

  fileprivate func livePeers(of member: NodeID) -> [NodeID] { liveNodes.filter { $0 != member } }

  /// Returns how many of a member's live peers have it on one of their lists.
  fileprivate func peerCount(listing member: NodeID, on list: String) -> Int {
    livePeers(of: member).count { peer in members(on: list, of: peer).contains(member) }
  }

  fileprivate func accuserCount(of member: NodeID) -> Int {
    peerCount(listing: member, on: "suspects") + peerCount(listing: member, on: "dead")
  }

  /// At 5.3 s, for example, this covers 4 s to 5 s. It only counts senders that are still alive.
  fileprivate var messagesSentInLastFullSecond: Int {
    func second(of time: Instant) -> Int64 { time.microseconds / 1_000_000 }
    let lastFullSecond = second(of: now) - 1
    let members = liveNodes
    // That second began less than 2 s ago.
    return traceEvents(inLast: .seconds(2)).count { event in
      guard event.kind == .send, let sender = event.node else { return false }
      return second(of: event.time) == lastFullSecond && members.contains(sender)
    }
  }
}
