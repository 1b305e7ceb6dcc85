import Engine

/// Nodes on a circle, such as a hash ring with the arcs and the keys that each node owns.
///
/// Positions are fractions of a turn from 0 to 1, clockwise from the top.
public struct RingFigure: Figure {
  /// One of a node's positions on the ring.
  public struct Token: Equatable, Sendable {
    public let node: NodeID
    public let position: Double

    public init(_ node: NodeID, at position: Double) {
      self.node = node
      self.position = position
    }
  }

  /// The rule that arranges the nodes.
  public enum Placement: Equatable, Sendable {
    /// Each token ends an arc that its node owns. `tokens` is sorted by position, and `labeled` has the one
    /// token per node that bears its name. Without `tokens`, only the order of the nodes is shown.
    case hashed(tokens: [Token], labeled: [Token])
    /// The nodes are evenly spaced, and each sends messages only to its neighbors.
    case cycle([NodeID])
    /// There's no ring. A key belongs to the node whose index is the key's hash modulo the number of nodes.
    /// `previous` is the list before the last change, or empty.
    case modulo([NodeID], previous: [NodeID])

    /// The nodes that have a place.
    public var nodes: [NodeID] {
      switch self {
      case .hashed(_, let labeled): labeled.map(\.node)
      case .cycle(let nodes), .modulo(let nodes, _): nodes
      }
    }
  }

  /// A stored key, and what the last rebalancing means for it.
  public struct Key: Equatable, Sendable {
    public enum Status: Sendable { case stays, mustMove, moved, unavailable, lost }

    public let position: Double
    public let status: Status

    public init(at position: Double, _ status: Status) {
      self.position = position
      self.status = status
    }
  }

  /// The number of keys that a node stores, by their status.
  public struct Share: Equatable, Sendable {
    public let staying: Int
    public let arrived: Int
    public let leaving: Int

    public init(staying: Int, arrived: Int, leaving: Int) {
      self.staying = staying
      self.arrived = arrived
      self.leaving = leaving
    }

    public var total: Int { staying + arrived + leaving }
  }

  /// What a member's own view shows, where the figure has something that the member can't know.
  public struct OwnView: Equatable, Sendable {
    public let share: Share?
    public let inscription: [Caption]
    public let handoffs: [LinkRemark]

    public init(share: Share?, inscription: [Caption], handoffs: [LinkRemark]) {
      self.share = share
      self.inscription = inscription
      self.handoffs = handoffs
    }
  }

  /// A node or a client.
  public struct Member: Equatable, Sendable {
    public var card: Card

    /// What every node knows about this one, such as its rank on a preference list.
    public var role: Caption?

    public var share: Share?

    /// The placement that this member believes in, if it isn't the figure's.
    public var belief: Placement?

    public var ownView: OwnView?

    public init(_ card: Card, role: Caption? = nil, share: Share? = nil, belief: Placement? = nil) {
      self.card = card
      self.role = role
      self.share = share
      self.belief = belief
    }
  }

  public var placement: Placement
  public var members: [Member]

  /// A few phrases for the middle of the ring, starting with its name.
  public var inscription: [Caption]

  /// The heading of a table with a row for each member. Without one, the members' cards sit on the ring.
  public var tableTitle: Caption?

  /// The stored keys, sorted by position.
  public var keys: [Key] = []

  /// Returns the positions that a request would add to the ring. Nil if none can.
  public var addedTokens: (@Sendable ([Word]) -> [Token])?

  /// The positions that the learner is choosing among, sorted.
  public fileprivate(set) var candidates: [Token] = []

  /// The one key that the figure follows.
  public var namedKey: (name: String, position: Double)?

  /// The arc from the named key to the last node that should store it. It may extend past 1.
  public var replicaArc: ClosedRange<Double>?

  /// The data that nodes still have to deliver to others. With `routing`, the successors that skip part of
  /// the ring, which is then drawn as split.
  public var handoffs: [LinkRemark] = []

  /// The copies of a write that's in progress.
  public var writes: [LinkRemark] = []

  /// The former position of the node that left most recently, and the handoff of its keys.
  public var departure: (position: Double, handoff: LinkRemark)?

  /// How the named key's current versions descend from an earlier one, as the rows of a small tree.
  public var versionTree: [Caption] = []

  /// The nodes' finger tables and the latest lookup, which replace the table of members and the remark.
  public var routing: RingRouting?

  /// What's happening or going wrong.
  public var remark: Caption?

  public init(_ placement: Placement, members: [Member], inscription: [Caption]) {
    self.placement = placement
    self.members = members
    self.inscription = inscription
  }

  public func seen(by viewpoint: NodeID) -> RingFigure {
    var figure = self
    figure.placement = members.first { $0.card.node == viewpoint }?.belief ?? placement
    figure.members = members.map { member in
      var visible = member.card.node == viewpoint ? member : Member(member.card, role: member.role)
      visible.card = member.card.seen(by: viewpoint)
      return visible
    }
    figure.keys = []
    figure.versionTree = []
    figure.handoffs = handoffs.filter { $0.from == viewpoint }
    figure.writes = writes.filter { $0.from == viewpoint }
    figure.departure = nil
    figure.remark = nil
    figure.routing = routing?.seen(by: viewpoint)
    if routing != nil { figure.namedKey = nil }
    if let index = members.firstIndex(where: { $0.card.node == viewpoint }), let own = members[index].ownView
    {
      figure.members[index].share = own.share
      figure.inscription = own.inscription
      figure.handoffs = own.handoffs
      figure.namedKey = nil
    }
    return figure
  }

  public func sentences(in world: any NodeSource) -> [String] {
    let facts = members.flatMap { member in
      let name = world.roster.name(member.card.node)
      return [
        member.role.map { "\(name) is \($0.text)." },
        member.share.map { "\(name) stores \($0.total) keys, and has to hand off \($0.leaving)." },
        member.card.sentence(in: world),
      ]
    }
    let all = [placementSentence(in: world.roster)] + facts + [remark.map { "\($0.spokenText)." }]
    return all.compactMap { $0 } + candidateSentences(in: world.roster) + (routing?.sentences ?? [])
  }

  private func candidateSentences(in roster: Roster) -> [String] {
    guard case .hashed(let tokens, _) = placement, let first = tokens.first, let last = tokens.last else {
      return []
    }
    return candidates.map { candidate in
      let start = tokens.last { $0.position < candidate.position } ?? last
      let end = tokens.first { $0.position >= candidate.position } ?? first
      func distance(to token: Token) -> Double {
        token.position - start.position + (token.position > start.position ? 0 : 1)
      }
      let share = Percentage(fraction: distance(to: candidate) / distance(to: end))
      return "A new place for \(roster.name(candidate.node)) would be \(share) of the way from "
        + "\(roster.name(start.node)) to \(roster.name(end.node))."
    }
  }

  private func placementSentence(in roster: Roster) -> String? {
    func list(_ nodes: [NodeID]) -> String { nodes.map(roster.name).joined(separator: ", ") }
    if placement.nodes.isEmpty { return nil }
    switch placement {
    case .hashed(let tokens, let labeled) where tokens.count > labeled.count:
      return "The hash ring has \(tokens.count) virtual nodes, which belong to \(list(placement.nodes))."
    case .hashed(let tokens, let labeled):
      return "Clockwise, the hash ring has \(list((tokens.isEmpty ? labeled : tokens).map(\.node)))."
    case .cycle(let nodes): return "Clockwise, the ring has \(list(nodes))."
    case .modulo(let nodes, _): return "A key's hash mod \(nodes.count) picks one of \(list(nodes))."
    }
  }
}

extension Diagram {
  /// Returns the diagram with a mark on its ring, if it has one, wherever a request would add a position.
  ///
  /// - Parameter requests: Returns the requests that the learner is choosing among.
  public func markingCandidates(of requests: () -> [[Word]]) -> Diagram {
    guard var ring = figures.first as? RingFigure, let addedTokens = ring.addedTokens else { return self }
    ring.candidates = requests().flatMap(addedTokens).sorted { $0.position < $1.position }
    var diagram = self
    diagram.figures[0] = ring
    return diagram
  }
}
