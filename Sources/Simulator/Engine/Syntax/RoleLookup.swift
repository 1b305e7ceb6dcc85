/// A system that has leaders, but no `role` field that says who they are.
public protocol LeaderNaming: System {
  /// Returns the nodes that `leader` could mean in a command, whether or not they're running.
  func leaders(in run: Simulation<Self>) -> [NodeID]
}

private protocol LeaderSource {
  var namedLeaders: [NodeID] { get }
}

extension Simulation: LeaderSource where S: LeaderNaming {
  fileprivate var namedLeaders: [NodeID] { system.leaders(in: self) }
}

/// Finds the node that a command means by a role, as in `crash leader`.
package struct RoleLookup: Sendable {
  private let world: any World
  /// The kind of command that's being parsed.
  var command: Command.Kind?

  package init(in world: any World) { self.world = world }

  /// Returns the one node in a role, or nil if the word isn't a role.
  ///
  /// - Throws: A diagnostic at `token` if there's no such node, or more than one.
  func node(_ role: String, at token: Token, _ reader: TokenReader) throws(Diagnostic) -> NodeID? {
    guard world.schema.isRole(role) else { return nil }
    guard let holders = holders(of: role) else {
      let names = truncatedList(world.roster.nodes)
      throw reader.diagnostic("this system has no \(role) role; name a node (\(names))", at: token)
    }
    if holders.count == 1 { return holders[0] }
    let noun = command == .restart ? "crashed \(role)" : command == .thaw ? "frozen \(role)" : role
    let time = abbreviated(world.now - .zero)
    let names = truncatedList(holders.map(world.roster.name))
    throw reader.diagnostic(
      holders.isEmpty
        ? "there's no \(noun) at \(time); choose another time, or name a node"
        : "there's more than one \(noun) at \(time) (\(names)); name one of them", at: token)
  }

  /// Returns the running node that has a role, or nil unless there's exactly one.
  package func soleHolder(of role: String) -> NodeID? {
    holders(of: role).flatMap { $0.count == 1 ? $0[0] : nil }
  }

  /// Returns the nodes that fit, or nil if the system doesn't have the role.
  private func holders(of role: String) -> [NodeID]? {
    if role == "leader", let source = world as? any LeaderSource {
      return Set(source.namedLeaders).sorted().filter(isEligible)
    }
    let leaderRole = world.schema.leaderRole
    guard let value = role == "leader" ? leaderRole : role else { return nil }
    let nodes = world.nodes.filter { isEligible($0.id) && $0.inspection?["role"] == .text(value) }
    // A deposed leader may still claim the role.
    let latestEpoch = nodes.map(epoch).max()
    return nodes.filter { value != leaderRole || epoch(of: $0) == latestEpoch }.map(\.id)
  }

  /// A repair is meant for the node that was hit, and not for its successor.
  private func isEligible(_ id: NodeID) -> Bool {
    switch command {
    case .restart: world.condition(of: id) == .down
    case .thaw: world.condition(of: id) == .frozen
    default: world.condition(of: id) != .down
    }
  }

  private func epoch(of node: NodeSnapshot) -> Int {
    let value = world.schema.description.epochField.flatMap { node.inspection?[$0] }
    return if case .int(let epoch) = value { epoch } else { 0 }
  }
}

extension Schema {
  /// The values of the nodes' `role` field.
  package var roles: [String] {
    if case .symbol(let names) = nodeFields.first(where: { $0.name == "role" })?.type { names } else { [] }
  }

  fileprivate var leaderRole: String? {
    description.leaderRole ?? ["leader", "primary", "coordinator", "winner"].first(where: roles.contains)
  }

  /// Returns whether a word is `leader`, or a value of the nodes' `role` field.
  package func isRole(_ word: String) -> Bool { word == "leader" || roles.contains(word) }
}
