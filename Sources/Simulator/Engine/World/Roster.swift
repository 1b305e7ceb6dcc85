/// The index of a node or client within its run. Nodes come before clients, and the UI lists them in this
/// order.
public struct NodeID: Hashable, Comparable, Sendable {
  public let index: Int
  @inlinable public init(_ index: Int) { self.index = index }
  @inlinable public static func < (a: NodeID, b: NodeID) -> Bool { a.index < b.index }
}

/// An endpoint that sends requests to the system and records the responses.
public struct Client: Equatable, Sendable {
  /// Something that a client library does to cope with failures. A client with no options is pinned: it
  /// starts every operation at its nearest node, and takes any reply as final.
  public enum Option: String, CaseIterable, Sendable {
    /// Keeps using the server that last worked, and moves on to the next one when it goes silent.
    case sticky
    /// Resends a request to the node that a refusal names. See `Value.redirect(to:)`.
    case redirects
    /// Keeps the requests for each key in order, if the system supports it. See `RequestOrder`.
    case ordered
  }

  public var name: String

  /// The name of the node that the client starts out with. By default, the link between the two has a delay
  /// of 1 ms.
  public var nearestNode: String

  /// How long each attempt waits for a response.
  public var timeout: Duration

  /// How many attempts may time out before the client gives up. Each retry goes to another node.
  public var maxAttempts: Int

  public var options: Set<Option>

  public init(
    name: String, near: String, timeout: Duration = .seconds(1), maxAttempts: Int = 1,
    options: Set<Option> = []
  ) {
    self.name = name
    self.nearestNode = near
    self.timeout = timeout
    self.maxAttempts = maxAttempts
    self.options = options
  }
}

extension Set<Client.Option> {
  /// The options as they end a line of a scenario, each after a space.
  public var suffixText: String { Element.allCases.filter(contains).map { " \($0.rawValue)" }.joined() }
}

/// A named set of nodes, such as a rack or region, that commands can target all at once.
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

  /// Like `id(named:)`, for a name that someone typed, in any case.
  public func id(spelled name: String) -> NodeID? { names.spelling(of: name).flatMap(id(named:)) }

  /// Returns the node that a client starts out with, or nil if `id` isn't a client.
  public func nearestNode(to id: NodeID) -> NodeID? { client(id).flatMap { self.id(named: $0.nearestNode) } }

  /// Returns the members of a rack or region, or nil if there's no group with this name.
  public func group(named name: String) -> [NodeID]? {
    groups.first { $0.name == name }.map { $0.members.compactMap(id(named:)) }
  }
}

/// The participants and the random seed. Together with a system, they determine a world's initial state.
public struct Setup: Equatable, Sendable {
  public var seed: UInt64
  public var roster: Roster
  /// The names of the timers that generate the system's own load, which `set workload off` suspends.
  public var workloadTimers: [String] = []
  /// If this isn't zero, every clock starts between 1 ms and this much ahead of true time, or behind it.
  public var maxClockOffset = Duration.zero

  public init(seed: UInt64, roster: Roster) {
    self.seed = seed
    self.roster = roster
  }
}
