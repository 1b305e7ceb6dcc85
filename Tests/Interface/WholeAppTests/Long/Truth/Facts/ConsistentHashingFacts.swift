import Engine

@testable import Systems

// Checks that the diagram of consistent hashing tells the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
// The model spreads 1,000 keys over some servers. When the placement changes, a key that's *reassigned* is
// first *leaving* its old server, and has *moved* once it's in the `moves` table. It can be on both disks in
// between, so most of these facts check a range instead of an exact number.

private let totalKeys = 1_000
private let maxBatchSize = 100

/// Returns the numbers of keys that round down to a percentage. For example, 12% is 120 to 129 keys.
private func keyCounts(shownAs percent: Int) -> ClosedRange<Int> {
  let keysPerPercent = totalKeys / 100
  let fewest = percent * keysPerPercent
  return fewest...(fewest + keysPerPercent - 1)
}

extension ConsistentHashing: Audited {
  static var facts: [Fact] { countFacts + remarkFacts }

  private static var countFacts: [Fact] {
    [
      // `.lasting` marks a statement that stays true during an outage.
      Fact("{n} % of keys reassigned", .lasting) { said, evidence in
        evidence.possibleReassignedCounts.overlaps(keyCounts(shownAs: said.count))
      },
      Fact("{n} % of keys reassigned moved") { said, evidence in
        let moved = evidence.movedCount
        if said.count == 0 { return keyCounts(shownAs: 0).contains(moved) }
        // Keys travel in batches, so no more can have moved than the delivered batches could hold.
        let batchCount = evidence.trace(.receive).count { $0.message?.kind == "keys" }
        return keyCounts(shownAs: said.count).lowerBound <= min(moved, batchCount * maxBatchSize)
      },
      Fact("{n} % of keys reassigned moving") { said, evidence in
        let claimed = keyCounts(shownAs: said.count)
        let moved = evidence.movedCount
        guard evidence.isLeavingCountComplete else { return claimed.upperBound >= moved }
        // A key counts as both moved and leaving if the placement changed again while it was on its way. So
        // 100 moved and 30 leaving are 100 to 130 distinct keys, or fewer if some are on two disks.
        let leaving = evidence.leavingCount
        let fewest = max(moved, leaving) - evidence.duplicateCount
        let most = moved + leaving
        return claimed.upperBound >= fewest && claimed.lowerBound <= most
      },
      Fact("{n} key|keys on the fullest server") { said, evidence in
        let fullest = evidence.nodes.map(evidence.keyCount).max() ?? 0
        return evidence.couldOwn(said.count, ofStoredKeys: fullest)
      },
      Fact("{n} key|keys is|are lost") { said, evidence in evidence.global("lost") == .int(said.count) },
      Fact("{n} key|keys is|are unavailable") { said, evidence in
        let stopped = evidence.nodes.filter { !evidence.running.contains($0) }
        return evidence.couldOwn(said.count, ofStoredKeys: stopped.map(evidence.keyCount).reduce(0, +))
      },
    ]
  }

  private static var remarkFacts: [Fact] {
    [
      Fact("{node} can't hand its keys to {node}") { said, evidence in
        !evidence.areConnected(said.nodes[0], said.nodes[1])
      },
      Fact("{node} joined and {n} key|keys") { said, evidence in
        evidence.isOnlyRecipient(said.node) && evidence.possibleReassignedCounts.contains(said.count)
      },
      Fact("all to its successor {node}") { said, evidence in
        evidence.global("placement") == .text("ring") && evidence.isOnlyRecipient(said.node)
      },
      // With `mod` placement, a key's server is its hash modulo the number of servers.
      Fact("changes most remainders {n} key|keys") { said, evidence in
        evidence.global("placement") == .text("mod") && said.count > totalKeys / 2
          && evidence.possibleReassignedCounts.contains(said.count)
      },
      Fact("lookup of key {word} returned {word}") { said, evidence in
        guard let lookup = evidence.world.history.last else { return false }
        let key = said.words[0]
        let result = said.words[1]
        return lookup.words.last?.text == key && lookup.output?.unquotedText == result
      },
      Fact("no server joined or left but a setting changed") { _, evidence in
        // Every request other than `find` changes the membership.
        !evidence.world.history.contains { $0.kind != "find" && $0.isAcknowledged }
      },
      Fact("uneven arcs") { _, evidence in
        evidence.global("placement") == .text("ring") && evidence.global("lost") == .int(0)
      },
      Fact("uneven arcs {node} has {n} key|keys") { said, evidence in
        evidence.keyCount(on: said.node) == said.count
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set workload off", "op admin leave B", "wait 300ms", "op admin join E", "wait 500ms", "wait 5s"],
      ["set workload off", "set virtual_nodes 1", "wait 12s", "op admin leave B", "wait 1s", "wait 8s"],
      ["set workload off", "set virtual_nodes 1", "wait 12s", "op admin reweight F 1", "wait 9s"],
      ["set workload off", "op admin find 17", "wait 1s"],
      ["set workload off", "crash B wipe", "restart B", "wait 10ms", "wait 2s"],
      ["set workload off", "set confirm off", "op admin join E", "wait 200ms", "isolate E", "wait 2s"],
    ]
  }
}

extension Evidence {
  fileprivate func keyCount(on server: NodeID) -> Int { diskField("keys", of: server)?.int ?? 0 }

  /// How many more keys are on the disks than there are distinct keys.
  fileprivate var duplicateCount: Int {
    let survivingKeys = totalKeys - (global("lost").int ?? 0)
    return nodes.map(keyCount).reduce(0, +) - survivingKeys
  }

  /// The diagram counts a key that's on two disks only for its owner, so it can show fewer than are stored.
  fileprivate func couldOwn(_ count: Int, ofStoredKeys stored: Int) -> Bool {
    count <= stored && count >= stored - duplicateCount
  }

  fileprivate var movedCount: Int { rows("moves").compactMap { $0["keys"]?.int }.reduce(0, +) }
  fileprivate var leavingCount: Int { nodes.compactMap { field("leaving", of: $0).int }.reduce(0, +) }

  /// `leavingCount` misses lost keys, and those on a server that has an outdated membership list.
  fileprivate var isLeavingCountComplete: Bool {
    // The membership list is the last field on a server's disk.
    let membershipLists = Set(nodes.map { world.disk(of: $0).last?.value })
    return membershipLists.count == 1 && global("lost") == .int(0)
  }

  fileprivate var possibleReassignedCounts: ClosedRange<Int> {
    let fewest = min(movedCount - maxMovedTwice, totalKeys)
    let most = isLeavingCountComplete ? movedCount + leavingCount : totalKeys
    return fewest...most
  }

  /// `movedCount` counts a key twice if its receiver passed it on, or left so that it had to be sent again.
  /// For example, a server that received 50 keys and sent 20 passed on at most 20. If it left, all 50 count.
  private var maxMovedTwice: Int {
    var count = 0
    for (node, name) in zip(nodes, world.roster.nodes) {
      let received = keysMoved("to", name)
      let hasLeft = field("weight", of: node) == .int(0)
      count += hasLeft ? received : min(received, keysMoved("from", name))
    }
    return count
  }

  private func keysMoved(_ column: String, _ server: String) -> Int {
    rows("moves").filter { $0[column] == .text(server) }.compactMap { $0["keys"]?.int }.reduce(0, +)
  }

  fileprivate func isOnlyRecipient(_ server: NodeID) -> Bool {
    rows("moves").allSatisfy { $0["to"] == .text(world.roster.name(server)) }
  }
}
