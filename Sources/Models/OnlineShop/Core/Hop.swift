import Engine
import Figures

extension Shop {
  /// One kind of call from one node to another, which a story examines for faults.
  struct Hop {
    let kind: String
    let caller: NodeID
    let target: NodeID

    /// Whether the call got to its target, or nil if that isn't known.
    let hasArrived: Bool?

    init(_ kind: String, from caller: NodeID, to target: NodeID, hasArrived: Bool? = nil) {
      self.kind = kind
      self.caller = caller
      self.target = target
      self.hasArrived = hasArrived
    }

    /// The messages that can be to blame, given how far the call got.
    var messages: Messages {
      hasArrived == false
        ? .along([caller, target], sending: kind)
        : .along([caller, target], sending: kind, reply: "response")
    }
  }
}

extension Simulation<Shop> {
  /// Returns whether there are callers, and none of them can get an answer.
  func isOutOfReach(_ target: NodeID, ofAll callers: [NodeID], sending kind: String) -> Bool {
    !callers.isEmpty && !callers.contains { canSend(kind, from: $0, to: target, reply: "response") }
  }

  func isBroken(_ hop: Shop.Hop) -> Bool { isOutOfReach(hop.target, ofAll: [hop.caller], sending: hop.kind) }

  /// Returns the outage on the first of some hops whose calls have run into one.
  func outage(on hops: [Shop.Hop]) -> Obstacle? {
    hops.filter { hop in
      let canReply =
        condition(of: hop.target) == .up && canSend("response", from: hop.target, to: hop.caller)
      return isBroken(hop) && !(hop.hasArrived == true && canReply)
    }.compactMap { obstacle(to: $0.messages)?.asOutage }.first
  }

  /// Returns what has made some calls slow or unreliable.
  ///
  /// - Parameter extraDelay: How much slower than usual a link must be to get the blame.
  func impairment(of hops: [Shop.Hop], slowBy extraDelay: Duration = .milliseconds(50)) -> FailureCause? {
    let targets = hops.map(\.target)
    if let behind = targets.first(where: hasUnreadBacklog) {
      return FailureCause("\(name(behind)) had fallen behind")
    }
    let impaired = hops.filter { hop in
      [link(from: hop.caller, to: hop.target), link(from: hop.target, to: hop.caller)].contains { link in
        link.isLossy || link.cloggedUntil != nil
          || link.delay.typical - link.defaultDelay.typical >= extraDelay.inMicroseconds
      }
    }
    return impaired.compactMap { obstacle(to: $0.messages) }.first.map(FailureCause.init(obstacle:))
      ?? targets.compactMap(handicap).last.map { FailureCause($0) }
  }
}
