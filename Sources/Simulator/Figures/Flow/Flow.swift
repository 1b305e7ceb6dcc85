import Engine

/// Requests moving through tiers of servers, from left to right.
///
/// Links between neighboring tiers share a bus and can point either way. A link that skips a tier, or that
/// answers an earlier link, goes around the outside.
public struct Flow: Figure, Equatable {
  /// A node or a client, with whatever is waiting in front of it.
  public struct Station: Equatable, Sendable {
    public var card: Card

    /// A longer name, such as `load balancer`, for when there's room.
    public var title: String?

    /// What to call the node when there's no room for `title`, if its name is cryptic.
    public var shortTitle: String?

    /// Whether the card sums up several nodes. If so, its sentence uses `title` instead of a node's name.
    public var isGroup = false

    public var queue: Queue?

    /// Requests that arrive from outside the system. They're only drawn in the first tier.
    public var inflow: Inflow?

    /// The card for the node's own view, if `card` says something that the node can't know.
    public var ownCard: Card?

    public init(
      _ card: Card, title: String? = nil, or shortTitle: String? = nil, queue: Queue? = nil,
      inflow: Inflow? = nil, ownCard: Card? = nil
    ) {
      self.card = card
      self.ownCard = ownCard
      self.title = title
      self.shortTitle = shortTitle
      self.queue = queue
      self.inflow = inflow
    }

    public var node: NodeID { card.node }
  }

  /// Something that requests pass through on their way into a tier, and that isn't a node.
  public struct Filter: Equatable, Sendable {
    public let name: String

    /// What it does with the requests. Each takes a row, and is drawn only if there's room.
    public let notes: [Caption]

    public let hasFailed: Bool

    public init(_ name: String, notes: [Caption] = [], hasFailed: Bool = false) {
      self.name = name
      self.notes = notes
      self.hasFailed = hasFailed
    }
  }

  /// Stations that do the same job, drawn one above the other.
  public struct Tier: Equatable, Sendable {
    /// What the stations are, such as `4 web servers`. Every node's view shows it, so it must be constant.
    public let title: Caption?

    public fileprivate(set) var stations: [Station]

    /// The columns to keep for the cards' text, so that the picture holds still while the text changes.
    public let textWidth: Int

    /// The columns to keep for the labels between this tier and the one before it.
    public let labelWidth: Int

    /// Whether the stations lie side by side, with the earlier tiers above them and the later ones below.
    /// That suits a wide fan-out. Each station shows only its first line, or else its tag.
    public let isFanOut: Bool

    public let filter: Filter?

    /// The most lines on any card.
    public let lineCount: Int

    /// The longest queue that's worth drawing item by item, or 0 if there are no queues.
    public let queueScale: Int

    public init(
      _ stations: [Station], title: Caption? = nil, textWidth: Int = 9, labelWidth: Int = 0,
      isFanOut: Bool = false, filter: Filter? = nil
    ) {
      self.stations = stations
      self.title = title
      self.textWidth = textWidth
      self.labelWidth = labelWidth
      self.isFanOut = isFanOut
      self.filter = filter
      lineCount = stations.map(\.card.lines.count).max() ?? 0
      queueScale = stations.compactMap(\.queue?.scale).max() ?? 0
    }
  }

  /// The requests that are waiting for a station.
  public struct Queue: Equatable, Sendable {
    /// Consecutive requests of the same kind.
    public struct Run: Equatable, Sendable {
      public let mark: Mark
      public let count: Int
    }

    /// The requests, starting at the head of the queue.
    public let runs: [Run]

    public let label: Caption

    /// The longest queue that's worth drawing item by item. One that outgrows its space is drawn to scale.
    public let scale: Int

    /// The length at which the queue is full, or nil if it has no limit worth showing.
    public let capacity: Int?

    /// Whether each run is a separate queue, with rows of its own.
    public let hasLanes: Bool

    public init(
      runs: [(mark: Mark, count: Int)], label: Caption, scale: Int = 24, capacity: Int? = nil,
      hasLanes: Bool = false
    ) {
      self.runs = runs.map { Run(mark: $0.mark, count: max(0, $0.count)) }
      self.label = label
      self.scale = scale
      self.capacity = capacity
      self.hasLanes = hasLanes
    }

    public init(length: Int, state: State = .normal) {
      let label = Caption("\(length) queued", or: "\(length)", state: state == .normal ? .muted : state)
      self.init(runs: [(Mark(state), length)], label: label)
    }

    public var length: Int { runs.reduce(0) { $0 + $1.count } }
  }

  /// Requests from people or machines that aren't nodes.
  public struct Inflow: Equatable, Sendable {
    public var label: Caption

    /// In requests per second.
    public var rate: Int

    public init(_ label: Caption, rate: Int) {
      self.label = label
      self.rate = rate
    }
  }

  /// A path that requests take.
  public struct Link: Equatable, Sendable {
    public let from: NodeID
    public let to: NodeID

    /// In requests per second. It sets the density of the dots on the wire.
    public var rate: Int

    public var label: Caption?
    public var breaker: Breaker?

    /// The color of the arrow. A muted link is on standby, and is dashed like a broken one. An `identity`
    /// colors only the dots.
    public var state: State

    /// The node whose view shows the link's rate, label, breaker and state. By default, it's the sender.
    public let knownTo: NodeID

    /// Whether the link exists only in some states of `knownTo`, so that other nodes' views leave it out.
    public var revealsState = false

    public init(
      _ from: NodeID, _ to: NodeID, rate: Int = 0, label: Caption? = nil, breaker: Breaker? = nil,
      state: State = .normal, knownTo: NodeID? = nil
    ) {
      self.knownTo = knownTo ?? from
      self.from = from
      self.to = to
      self.rate = rate
      self.label = label
      self.breaker = breaker
      self.state = state
    }
  }

  /// The position of a circuit breaker, which is drawn as a switch.
  public enum Breaker: String, Sendable {
    case closed, open
    case halfOpen = "half-open"
  }

  /// A boundary around the last tiers, such as a private network.
  public struct Zone: Equatable, Sendable {
    public let title: Caption

    /// The index of the first tier that's inside.
    public let firstTier: Int

    public init(_ title: Caption, firstTier: Int) {
      self.title = title
      self.firstTier = firstTier
    }
  }

  public let zone: Zone?
  public private(set) var tiers: [Tier]
  public private(set) var links: [Link]

  /// Most important first. A remark may end up far from its node, so it has to make sense by itself.
  public var remarks: [Remark]

  /// The message that passes through the tiers, drawn below them if there's room.
  public var packet: Packet?

  /// Creates a flow that only lists the nodes, for a scenario that lacks the ones that a system's roles need.
  public init(listing roster: Roster) {
    self.init(tiers: [Tier(roster.nodes.indices.map { Station(Card(NodeID($0))) })], links: [])
  }

  /// Creates a flow, leaving out empty tiers and any links to nodes that aren't in a tier.
  public init(tiers: [Tier], links: [Link], remarks: [Remark] = [], zone: Zone? = nil) {
    let nodes = Set(tiers.flatMap(\.stations).map(\.node))
    self.tiers = tiers.filter { !$0.stations.isEmpty }
    self.links = links.filter { $0.from != $0.to && nodes.contains($0.from) && nodes.contains($0.to) }
    self.remarks = remarks
    self.zone = zone
  }

  public func seen(by viewpoint: NodeID) -> Flow {
    var flow = self
    for index in tiers.indices {
      flow.tiers[index].stations = tiers[index].stations.map { station in
        guard station.node == viewpoint else {
          return Station(Card(station.node), title: station.title, or: station.shortTitle)
        }
        return Station(
          (station.ownCard ?? station.card).seen(by: viewpoint), title: station.title, or: station.shortTitle,
          queue: station.queue, inflow: station.inflow)
      }
    }
    flow.links = links.compactMap { link in
      if link.knownTo == viewpoint { return link }
      return link.revealsState ? nil : Link(link.from, link.to)
    }
    flow.remarks = []
    flow.packet = packet?.seen(by: viewpoint)
    return flow
  }

  public func sentences(in world: any NodeSource) -> [String] {
    let roster = world.roster
    let stations = tiers.flatMap(\.stations).compactMap { station in
      var card = station.card
      card.lines += [station.queue?.label, station.inflow?.label].compactMap { $0.map { Card.Line($0) } }
      return card.sentence(in: world, about: station.isGroup ? station.title : nil)
    }
    let links = links.compactMap { link -> String? in
      let facts = [link.breaker.map { "circuit breaker \($0.rawValue)" }, link.label?.text].compactMap(\.self)
      guard !facts.isEmpty else { return nil }
      return "\(roster.name(link.from)) to \(roster.name(link.to)): \(facts.joined(separator: ", "))."
    }
    return stations + links + (packet?.sentences ?? []) + remarks.map { "\($0.caption.text)." }
  }
}
