import Engine
import Figures
import Sessions

/// The faults in a script. The lesser of two has fewer faults, fewer lost disks, or more ordinary faults.
///
/// A fault and its repair count as one, and so do a fault and the operator's response to it.
package struct Cause: Comparable, Sendable {
  /// The kinds of fault, starting with the most ordinary.
  private static let nouns: KeyValuePairs<FaultKind, String> = [
    .crash: "crash", .partition: "partition", .freeze: "freeze", .loss: "lost message", .cut: "cut link",
    .hold: "late message", .duplicate: "duplicate", .slow: "slow node", .delay: "slow link",
    .clog: "stalled link", .reorder: "reordering", .kind: "filtered link", .clock: "wrong clock",
    .corrupt: "garbled message", .wipe: "lost disk", .unsynced: "unsynced write", .torn: "torn write",
  ]

  private let faults: [ScriptedFault]
  private let kinds: [FaultKind]
  /// The operator's requests that answer no fault.
  private let requestCount: Int
  /// The kinds of those that do.
  private let responses: [String]

  init(_ commands: [Timed<Command>], on world: any World) {
    let faults: [ScriptedFault] = ScriptedFault.all(in: commands, on: world)
    let operatorRequests: [String] = world.playground.operatorRequests
    self.faults = faults
    kinds = faults.compactMap(\.fault.kinds.first)
    let requests: [(kind: String, isResponse: Bool)] = commands.compactMap { timed in
      guard case .call(_, let words) = timed.content, operatorRequests.contains(words[0].text) else {
        return nil
      }
      return (words[0].text, faults.contains { $0.covers(timed.position.instant) })
    }
    requestCount = requests.count { !$0.isResponse }
    responses = requests.filter(\.isResponse).map(\.kind).uniqued()
  }

  package var faultCount: Int { kinds.count + requestCount }

  /// How many of the faults cost a disk some or all of its data.
  package var diskCount: Int { kinds.count(where: \.harmsDisk) }

  var wipedNodes: Set<NodeID> {
    Set(faults.compactMap { if case .crash(let node, .wipe) = $0.fault { node } else { nil } })
  }

  func isAmong(_ kinds: [FaultKind]) -> Bool { faults.areAmong(kinds) }

  /// The faults in words, such as "a partition + 2 lost disks".
  package var text: String {
    let counts: [(noun: String, count: Int)] =
      Self.nouns.map { kind, noun in (noun, kinds.count { $0 == kind }) }
      + [("operator's request", requestCount)]
    let parts: [String] = counts.filter { $0.count > 0 }.map { noun, count in
      if count == 1 { return ("aeiou".contains(noun.prefix(1)) ? "an " : "a ") + noun }
      return counted(count, noun, plural: noun + (noun.hasSuffix("sh") ? "es" : "s"))
    }
    let sequel: String = responses.isEmpty ? "" : ", then \(listed(responses))"
    return parts.isEmpty ? "no fault at all" : parts.joined(separator: " + ") + sequel
  }

  private var rank: (Int, Int, Int) {
    let oddness: [Int] = kinds.compactMap { kind in Self.nouns.firstIndex { $0.key == kind } }
    return (faultCount, diskCount, oddness.reduce(0, +))
  }

  package static func < (a: Cause, b: Cause) -> Bool { a.rank < b.rank }
  package static func == (a: Cause, b: Cause) -> Bool { a.rank == b.rank }
}

extension FaultKind {
  var harmsDisk: Bool { crashKind != nil && self != .crash }
}
