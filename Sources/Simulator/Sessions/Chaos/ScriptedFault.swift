import Engine

/// A fault in a script, with the commands that repair it. Together, they count as one fault.
package struct ScriptedFault: Equatable, Sendable {
  /// The index of its command.
  let index: Int
  package let fault: Fault
  package let start: Instant
  /// When it ends, or nil if nothing ends it.
  package let end: Instant?
  /// The indices of the commands that repair it. One `heal` can repair several faults.
  let repairs: [Int]

  /// Returns whether it's in effect at some time, counting the instants at which it begins and ends.
  package func covers(_ time: Instant) -> Bool { (start...(end ?? max(start, time))).contains(time) }

  /// Returns the faults among some commands, oldest first.
  ///
  /// - Parameter network: Any moment of the run. It says what's normal for each link.
  package static func all(in commands: [Timed<Command>], on network: any NetworkSource) -> [ScriptedFault] {
    var ledger = FaultLedger()
    var faults: [(index: Int, fault: Fault, start: Instant)] = []
    for (index, timed) in commands.enumerated() {
      // Choosing who times out first is luck, and not a fault.
      guard case .fault(let fault) = timed.content, fault.kind != .fire else { continue }
      let start = timed.position.instant
      if !ledger.record(fault, as: index, at: start, in: network) { faults.append((index, fault, start)) }
    }
    return faults.map { index, fault, start in
      let entry = ledger.entries.first { $0.move == index }
      return ScriptedFault(
        index: index, fault: fault, start: start, end: entry == nil ? start : entry?.end,
        repairs: entry?.repairs ?? [])
    }
  }
}

extension [ScriptedFault] {
  /// Returns whether a fault plan with these kinds could have had all of the faults.
  package func areAmong(_ kinds: [FaultKind]) -> Bool {
    let wipes = filter { if case .crash(_, .wipe) = $0.fault { true } else { false } }
    let isReimaging = wipes.allSatisfy { wipe in
      wipe.fault == wipes[0].fault
        && wipe.end.map { $0 - wipe.start <= FaultGenerator.maxReimageTime } == true
    }
    return allSatisfy { $0.fault.kinds.contains { kinds.contains($0) && ($0 != .reimage || isReimaging) } }
  }
}

extension Fault {
  /// The kinds of random fault that use this command.
  package var kinds: [FaultKind] {
    switch self {
    case .crash(_, .plain): [.crash]
    case .crash(_, .wipe): [.wipe, .reimage]
    case .crash(_, .unsynced): [.unsynced]
    case .crash(_, .torn): [.torn]
    case .freeze: [.freeze]
    case .slow: [.slow]
    case .partition, .isolate: [.partition]
    case .cut(_, nil): [.cut, .swizzle, .partition]
    case .cut: [.kind]
    case .clog: [.clog]
    case .link(_, let change) where change.delay != nil: [.delay]
    case .link(_, let change) where change.lossPPM != nil: [.loss]
    case .link(_, let change) where change.duplicatePPM != nil: [.duplicate]
    case .link, .deliver: [.reorder]
    case .drop: [.loss]
    case .duplicate: [.duplicate]
    case .hold: [.hold]
    case .corrupt: [.corrupt]
    case .clock: [.clock]
    case .restart, .thaw, .restore, .heal, .release, .fire: []
    }
  }

  /// The command that ends the fault, or nil if it needs none. A `heal` ends others, too.
  package var repair: Fault? {
    switch self {
    case .crash(let node, _): .restart(node)
    case .freeze(let node, nil): .thaw(node)
    case .slow(let node, _): .slow(node, times: 1)
    case .partition, .isolate, .link: .heal
    case .cut(let links, let kind): .restore(links, kind: kind)
    case .hold(let message): .release(message)
    case .clock(let node, _, .some): .clock(node, jump: nil, driftPPM: 0)
    default: nil
    }
  }

  /// Returns the same fault at another node, or nil if it isn't a crash or a freeze.
  func retargeted(at node: NodeID) -> Fault? {
    switch self {
    case .crash(_, let kind): .crash(node, kind)
    case .freeze: .freeze(node, for: nil)
    default: nil
    }
  }
}
