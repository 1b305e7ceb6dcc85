/// The index of a node or client in its run. Nodes come first, then clients. Lists and pictures show them in
/// this order.
public struct NodeID: Hashable, Comparable, Sendable {
  public let index: Int
  @inlinable public init(_ index: Int) { self.index = index }
  @inlinable public static func < (a: NodeID, b: NodeID) -> Bool { a.index < b.index }
}

/// A client: an endpoint that sends requests to the system, and remembers the answers.
public struct Client: Equatable, Sendable {
  public var name: String
  /// The name of the node that it asks first. The delay between the two is 1 ms until a command changes it.
  public var near: String
  /// How long each attempt waits for its answer.
  public var timeout: Duration
  /// The maximum number of attempts. Each attempt asks the next node.
  public var tries: Int
  public init(name: String, near: String, timeout: Duration = .seconds(1), tries: Int = 1) {
    self.name = name
    self.near = near
    self.timeout = timeout
    self.tries = tries
  }
}

/// A rack or region: a name that stands for all its members.
public struct Group: Equatable, Sendable {
  public enum Kind: String, Sendable { case region, rack }
  public var kind: Kind
  public var name: String
  public var members: [String]
  public init(kind: Kind, name: String, members: [String]) {
    self.kind = kind
    self.name = name
    self.members = members
  }
}

/// The nodes, clients and groups of a run, by name.
public struct Roster: Equatable, Sendable {
  public var nodes: [String]
  public var clients: [Client]
  public var groups: [Group]
  public init(nodes: [String], clients: [Client] = [], groups: [Group] = []) {
    self.nodes = nodes
    self.clients = clients
    self.groups = groups
  }
  /// The number of endpoints: nodes and clients.
  public var count: Int { nodes.count + clients.count }
  public var ids: [NodeID] { (0..<count).map(NodeID.init) }
  public var names: [String] { nodes + clients.map(\.name) }
  public func name(_ id: NodeID) -> String {
    id.index < nodes.count ? nodes[id.index] : clients[id.index - nodes.count].name
  }
  public func isClient(_ id: NodeID) -> Bool { id.index >= nodes.count }
  public func client(_ id: NodeID) -> Client? { isClient(id) ? clients[id.index - nodes.count] : nil }
  public func id(named name: String) -> NodeID? {
    if let node = nodes.firstIndex(of: name) { return NodeID(node) }
    return clients.firstIndex { $0.name == name }.map { NodeID(nodes.count + $0) }
  }
  /// The members of the rack or region with this name; nil if there is none.
  public func group(named name: String) -> [NodeID]? {
    groups.first { $0.name == name }.map { $0.members.compactMap(id(named:)) }
  }
}

/// What a world is created from in addition to its system: who takes part, and the seed of all random
/// numbers.
public struct Setup: Equatable, Sendable {
  public var seed: UInt64
  public var roster: Roster
  public init(seed: UInt64, roster: Roster) {
    self.seed = seed
    self.roster = roster
  }
}
