import Engine

/// Keeps a node's refusals true when the network duplicates a request. It belongs on the node's disk.
///
/// A node's reason to refuse can come or go between two copies of a request, as when a backup takes over. So
/// it has to keep refusing a call that it has refused once, and it can't refuse one that it has acted on.
package struct RefusalLog: Sendable, CustomStringConvertible {
  private enum Decision: Equatable {
    case admitted
    case refused(reason: Value)
  }

  private var decisions = CallTable<CallID, Decision>()

  package init() {}

  /// The number of refusals, for the inspector.
  package var description: String { String(decisions.values.count { $0 != .admitted }) }

  /// Returns true if the node may act on the call. Otherwise, replies to it.
  ///
  /// - Parameter objection: Why the node can't serve the call right now, or nil if it can.
  package mutating func admit(_ call: CallID, unless objection: Value?, _ io: inout Effects<some Node>)
    -> Bool
  {
    switch (decisions[call], objection) {
    case (.refused(let reason)?, _): refuse(call, because: objection ?? reason, &io)
    case (nil, let objection?): refuse(call, because: objection, &io)
    case (.admitted?, let objection?): io.reply(objection, to: call, .unknown)
    case (_, nil):
      decisions[call] = .admitted
      return true
    }
    return false
  }

  /// Refuses a call for good. If it was admitted, the caller must be sure that it has had no effect.
  package mutating func refuse(_ call: CallID, because reason: Value, _ io: inout Effects<some Node>) {
    decisions[call] = .refused(reason: reason)
    io.reply(reason, to: call, .refused)
  }
}
