import Engine

/// Nodes at their places on a world map.
public struct MapFigure: Figure {
  /// A place on Earth, in degrees north and east.
  public struct Coordinate: Equatable, Sendable {
    public let latitude: Double
    public let longitude: Double

    public init(latitude: Double, longitude: Double) {
      self.latitude = latitude
      self.longitude = longitude
    }
  }

  /// Things of one kind that a site holds, with a mark for each, such as the videos in a cache.
  public struct Shelf: Equatable, Sendable {
    /// What the things are, such as `episodes`.
    public let label: String

    public fileprivate(set) var marks: [Mark]

    /// The same in words, such as `8 of 20 episodes`. It's empty if the card already says so.
    public let text: String

    public init(_ label: String, _ marks: [Mark], text: String = "") {
      self.label = label
      self.marks = marks
      self.text = text
    }
  }

  /// A node or a client, and where it is.
  public struct Site: Equatable, Sendable {
    public var card: Card
    public let coordinate: Coordinate

    /// What to call the node, if not by its name.
    public let title: String?

    /// Most important first. A small stage shows only the first.
    public var shelves: [Shelf]

    public init(_ card: Card, at coordinate: Coordinate, title: String? = nil, shelves: [Shelf] = []) {
      self.card = card
      self.coordinate = coordinate
      self.title = title
      self.shelves = shelves
    }

    fileprivate func seen(by viewpoint: NodeID) -> Site {
      var own = card.node == viewpoint ? shelves : []
      // A node doesn't know that something it holds is bad.
      for index in own.indices {
        own[index].marks = own[index].marks.map { $0 == .failed ? Mark(.muted) : $0 }
      }
      return Site(card.seen(by: viewpoint), at: coordinate, title: title, shelves: own)
    }

    fileprivate func sentence(in world: any NodeSource) -> String? {
      var card = card
      card.lines += shelves.map { Card.Line($0.text) }
      return card.sentence(in: world)
    }
  }

  /// A link that's drawn even while it's idle. It points the way that requests go.
  public struct Link: Equatable, Sendable {
    public let from: NodeID
    public let to: NodeID

    /// The time for a message and its reply, or nil to leave the link unlabeled.
    public let roundTrip: Duration?

    public let state: State

    public init(from: NodeID, to: NodeID, roundTrip: Duration? = nil, state: State = .normal) {
      self.from = from
      self.to = to
      self.roundTrip = roundTrip
      self.state = state
    }
  }

  /// The map's left and right edges fall on the opposite side of the world from the first site.
  public var sites: [Site]

  public var links: [Link]

  /// The site at one end of every link, if there is one. A small stage then leaves out the geography.
  public var hub: NodeID?

  /// What goes along the links, such as `cache misses`.
  public var requestName: String?

  /// What the messages' colors mean.
  public var legend: [Caption] = []

  /// The heading of a table with each site's first line. Without one, the lines go on the map.
  public var tableTitle: String?

  /// What's happening or going wrong.
  public var remark: Caption?

  public init(sites: [Site], links: [Link], remark: Caption? = nil) {
    self.sites = sites
    self.links = links
    self.remark = remark
  }

  public func seen(by viewpoint: NodeID) -> MapFigure {
    var figure = MapFigure(
      sites: sites.map { $0.seen(by: viewpoint) },
      links: links.filter { $0.from == viewpoint || $0.to == viewpoint }.map {
        Link(from: $0.from, to: $0.to)
      })
    figure.tableTitle = tableTitle
    figure.hub = hub
    return figure
  }

  public func sentences(in world: any NodeSource) -> [String] {
    let roster = world.roster
    let distances = links.compactMap { link in
      link.roundTrip.map {
        "A round trip between \(roster.name(link.from)) and \(roster.name(link.to)) takes \(abbreviated($0))."
      }
    }
    return sites.compactMap { $0.sentence(in: world) } + distances
      + (remark.map { ["\($0.text)."] } ?? [])
  }
}
