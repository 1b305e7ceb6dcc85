import Engine

/// Peers in a ring or a small tree, with their clients.
public struct Cluster: Figure {
  /// A node or a client.
  public struct Member: Equatable, Sendable {
    public var card: Card

    /// One character that replaces the card's color on a monochrome screen when only the name fits.
    public var mark: String

    /// What this member believes about others. It's shown in this member's view, instead of the remarks.
    public var beliefs: [Remark]

    public init(_ card: Card, mark: String = "", beliefs: [Remark] = []) {
      self.card = card
      self.mark = mark
      self.beliefs = beliefs
    }
  }

  /// An arrow for a link that's in use, which is drawn even between messages.
  public struct Link: Hashable, Sendable {
    public let from: NodeID
    public let to: NodeID
    public let state: State
    public let label: Caption?

    /// Whether the link is one example of many. Only a few are drawn, and none that would cross anything.
    public let isOptional: Bool

    /// Whether the link has an arrowhead. One that only says who's a neighbor doesn't.
    public let isDirected: Bool

    public init(
      _ from: NodeID, _ to: NodeID, state: State = .muted, label: Caption? = nil, isOptional: Bool = false,
      isDirected: Bool = true
    ) {
      self.from = from
      self.to = to
      self.state = state
      self.label = label
      self.isOptional = isOptional
      self.isDirected = isDirected
    }
  }

  /// A topology that the nodes are wired in, in the order in which they're listed.
  public enum Shape: Equatable, Sendable {
    case line
    /// A clockwise loop, with room for an arrow from each node to the next.
    case loop
    /// A square that's filled row by row.
    case grid
    /// A tree that's filled level by level.
    case tree(fanOut: Int)
  }

  public var nodes: [Member]
  public var clients: [Member] = []
  public var links: [Link]
  public var remarks: [Remark] = []

  /// The shape to draw instead of a ring. The nodes keep their places in it during a partition, and there's
  /// no room for clients.
  public var shape: Shape?

  /// Nodes that the others depend on but that aren't their peers, such as a key-value store. They stay clear
  /// of a partition's wall.
  public var services: [Member] = []

  /// A node to draw above all the others, instead of in a ring with them.
  public var root: NodeID?

  /// What the members' colors and marks mean.
  public var legend: [(mark: String, meaning: Caption)] = []

  /// The most lines that a node's card ever has. It's fixed so that the layout holds still as cards change.
  public let lineCount: Int

  /// Creates a cluster of the given nodes, and adds the world's clients with their latest requests.
  public init(
    _ nodes: [Member], lineCount: Int, links: [Link] = [], remarks: [Remark] = [], in world: any World
  ) {
    self.init(
      nodes, lineCount: lineCount, links: links, roster: world.roster, operations: world.latestOperations)
    self.remarks = remarks
  }

  /// Creates a cluster of the given nodes, and adds the roster's clients with the last of their operations.
  public init(_ nodes: [Member], lineCount: Int, links: [Link], roster: Roster, operations: [Operation]) {
    self.nodes = nodes
    self.lineCount = lineCount
    self.links = links
    for id in roster.ids where roster.isClient(id) {
      let operation = operations.last { $0.client == id }
      clients.append(Member(Card(client: id, latest: operation)))
      if let server = operation?.node ?? roster.nearestNode(to: id) { self.links.append(Link(id, server)) }
    }
  }

  public func seen(by viewpoint: NodeID) -> Cluster {
    func redacted(_ member: Member) -> Member {
      var visible = member.card.node == viewpoint ? member : Member(member.card)
      visible.card = member.card.seen(by: viewpoint)
      return visible
    }
    var cluster = self
    cluster.nodes = nodes.map(redacted)
    cluster.clients = clients.map(redacted)
    cluster.services = services.map(redacted)
    cluster.links = []
    cluster.remarks = nodes.first { $0.card.node == viewpoint }?.beliefs ?? []
    return cluster
  }

  public func sentences(in world: any NodeSource) -> [String] {
    (nodes + services + clients).compactMap { $0.card.sentence(in: world) }
      + remarks.map { "\(world.roster.name($0.node)): \($0.caption.spokenText)." }
  }
}
