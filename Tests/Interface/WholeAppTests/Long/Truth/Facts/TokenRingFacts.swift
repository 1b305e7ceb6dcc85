import Engine

@testable import Systems

/// What the diagram can say, and how to tell whether it's true. `StatementTests` checks these under faults.
extension TokenRing: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} handoff|handoffs so far", .total) { said, evidence in
        // A token with a new number is always accepted. An old one needs a wipe or `check off`.
        let numbers = evidence.trace(.receive).compactMap(\.payload).compactMap(\.tokenNumber)
        let distinctCount = Set(numbers).count
        return (distinctCount...(evidence.isSafe ? distinctCount : numbers.count)).contains(said.counts[0])
      },
      Fact("{n} token|tokens in the ring") { said, evidence in
        let holders = evidence.stations(that: "holds")
        let leaving = holders.filter { holder in
          evidence.world.inFlightMessages.contains { message in
            let known = evidence.field("number", of: message.name.to).int ?? 0
            return message.name.from == holder && message.payload.tokenNumber ?? 0 > known
          }
        }
        return evidence.isSafe ? said.counts[0] == 1 : said.counts[0] >= holders.count + leaving.count
      },
      Fact("the token was duplicated") { _, evidence in
        let senders = evidence.world.inFlightMessages.filter { $0.name.kind == "token" }.map(\.name.from)
        let hasSentOne = evidence.stations(that: "holds").contains(where: senders.contains)
        return !evidence.isSafe && (evidence.stations(that: "holds", "passes").count > 1 || hasSentOne)
      },
      Fact("the token is lost") { _, evidence in
        !evidence.wipedNodes.isEmpty && evidence.highestNumberIfRepaired == evidence.highestNumber
      },
      Fact("the token is stuck at {node}") { said, evidence in
        var later = evidence.world
        later.run(until: later.now + .seconds(1))
        // A token that was already on its way can still arrive, but no station passes it on from here.
        let successor = NodeID((said.nodes[0].index + 1) % evidence.nodes.count)
        let isInFlight = evidence.world.inFlightMessages.contains { $0.name.kind == "token" }
        let isBlocked =
          Evidence(world: later).field("number", of: successor) == evidence.field("number", of: successor)
        let isNewest = evidence.field("number", of: said.nodes[0]).int == evidence.highestNumber
        return (isBlocked || isInFlight) && (isNewest || !evidence.isSafe)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      // n1 never hears an acknowledgment, so it keeps resending the token.
      ["set check off", "cut n2>n1", "wait 450ms", "wait 200ms", "wait 1s"],
      // n1 crashes while it's still resending a token that n2 has accepted.
      ["cut n2>n1", "wait 350ms", "crash n1", "wait 10ms"],
    ]
  }
}

extension Payload {
  fileprivate var tokenNumber: Int? { name == "token" ? parts.first?.value.int : nil }
}

extension Evidence {
  /// Whether the run meets the assumptions under which there's exactly one token.
  fileprivate var isSafe: Bool { global("check") == .bool(true) && wipedNodes.isEmpty }

  /// The highest number that any station has received, or the first token's.
  fileprivate var highestNumber: Int {
    trace(.receive).compactMap(\.payload?.tokenNumber).max() ?? 1
  }

  /// The highest number after restarting every station and running for a while.
  fileprivate var highestNumberIfRepaired: Int {
    var later = world
    for node in nodes where condition(of: node) == .down { later.replay(.fault(.restart(node)), by: .script) }
    later.run(until: later.now + .seconds(3))
    return Evidence(world: later).highestNumber
  }

  fileprivate func stations(that states: String...) -> [NodeID] {
    nodes.filter { world.node($0).crash != .wipe && states.map(Value.text).contains(field("state", of: $0)) }
  }
}
