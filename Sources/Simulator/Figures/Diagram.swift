import Engine

/// What the stage shows for a system at one moment: a few headline numbers and one or two figures.
///
/// A diagram says what there is to see, never where it goes. The views lay it out for the space they have.
///
/// This one illustrates the example in `System`:
///
/// ```swift
/// extension PingPong: Illustrated {
///   static func diagram(of run: Simulation<Self>) -> Diagram {
///     let members = run.replicas.map { node in
///       let line = Card.Line(counted(node.process?.pongCount ?? 0, "pong"))
///       return Cluster.Member(Card(node.id, [line]))
///     }
///     let traffic = Headline(count: run.inFlightMessages.count, "message", "in flight")
///     return Diagram(headlines: [traffic], Cluster(members, lineCount: 1, in: run))
///   }
/// }
/// ```
public struct Diagram: Sendable {
  /// One or two numbers that say how the system is doing, most important first.
  public var headlines: [Headline]

  /// Headlines that only their node's view shows, because more important ones have taken their place.
  public var displacedHeadlines: [Headline] = []

  /// The main figure, optionally followed by a second one that's drawn if there's room for it.
  public var figures: [any Figure]

  public let messages: MessageCaptions

  /// Whether the system never reads the time of day, so that a wrong clock is background and not a warning.
  public var ignoresClocks = false

  public init(headlines: [Headline] = [], _ figures: any Figure..., messages: MessageCaptions = .init()) {
    self.headlines = headlines
    self.figures = figures
    self.messages = messages
  }

  /// Returns the diagram without anything that `viewpoint` couldn't know. A headline stays only if its
  /// `knownTo` is that node.
  public func seen(by viewpoint: NodeID) -> Diagram {
    var diagram = self
    diagram.headlines = (headlines + displacedHeadlines).filter { $0.knownTo == viewpoint }
    diagram.displacedHeadlines = []
    diagram.figures = figures.map { $0.seen(by: viewpoint) }
    return diagram
  }

  /// Returns the state that the diagram shows as sentences, for plain mode.
  public func sentences(in world: any NodeSource) -> [String] {
    headlines.map(\.sentence) + figures.flatMap { $0.sentences(in: world) }
  }
}

/// The content of one of the diagram types, such as a cluster or a hash ring.
public protocol Figure: Sendable {
  /// Returns the figure without anything that `viewpoint` couldn't know. The other nodes keep their places.
  func seen(by viewpoint: NodeID) -> Self

  /// Returns the state that the figure shows as sentences, for plain mode.
  func sentences(in world: any NodeSource) -> [String]
}

/// A system that declares its own diagram. One that has several conforms to `MultiPicture`.
public protocol Illustrated: System {
  /// Describes the current moment of a run.
  ///
  /// This is called about ten times a second, so its cost mustn't grow with the length of the run.
  static func diagram(of run: Simulation<Self>) -> Diagram
}

/// A world whose system is `Illustrated`.
protocol IllustratedWorld {
  var usualDiagram: Diagram { get }
}

extension Simulation: IllustratedWorld where S: Illustrated {
  var usualDiagram: Diagram { S.diagram(of: self) }
}

extension World {
  /// The ways to draw this run. There's always at least one.
  public var pictures: PictureList { (self as? any MultiPictureWorld)?.declaredPictures ?? .single }

  /// Returns the system's diagram of the current moment, or nil if it doesn't declare one.
  ///
  /// - Parameter picture: If it's nil or unknown, the result is the usual picture.
  public func declaredDiagram(picture: PictureChoice? = nil) -> Diagram? {
    if let picture, let diagram = (self as? any MultiPictureWorld)?.chosenDiagram(picture) { return diagram }
    return (self as? any IllustratedWorld)?.usualDiagram
  }
}
