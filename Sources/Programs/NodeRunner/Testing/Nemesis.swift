/// A kind of fault that a test injects. The name comes from Jepsen, whose nemesis is the process that causes
/// the faults.
package enum Nemesis: String, CaseIterable, Sendable {
  case partition, kill, pause, loss, duplicate
  case oneWay = "one-way"
  case messageType = "message-type"

  /// What the fault does, for the help.
  package var summary: String {
    switch self {
    case .partition:
      "splits the network: it isolates one node, a third of the nodes or just under half, or forms a ring "
        + "in which every node reaches a different majority"
    case .kill: "crashes some of the nodes, and later restarts them with empty memory and a new `init`"
    case .pause: "freezes some of the nodes, as a long garbage collection would"
    case .loss: "drops 10 to 50% of the messages between nodes, or with a service"
    case .duplicate: "repeats 10 to 50% of the messages between nodes, or with a service"
    case .oneWay: "cuts a node's links in one direction, so that it can only send or only receive"
    case .messageType: "drops every message of one `type`, chosen from those that the nodes have been sending"
    }
  }

  /// Whether the fault affects the network, as opposed to processes.
  var affectsNetwork: Bool { self != .kill && self != .pause }
}
