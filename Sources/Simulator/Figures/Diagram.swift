import Engine

/// What the stage shows for a system at one moment: a few headline numbers and one or two figures.
///
/// A diagram says what there is to see, never where it goes. The views lay it out for the space they have.
///
/// This one illustrates the example in `System`:
///
/// ```swift
/// extension PingPong: Illustrated {
///   static func diagram(of run: Simulation<Self>, topics: [String]) -> Diagram {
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

  public init(headlines: [Headline] = [], _ figures: any Figure..., messages: MessageCaptions = .init()) {
    self.headlines = headlines
    self.figures = figures
    self.messages = messages
  }

  /// Returns the diagram without anything that `viewpoint` couldn't know.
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

/// A system that declares its own diagram.
public protocol Illustrated: System {
  /// Describes the current moment of a run.
  ///
  /// This is called about ten times a second, so its cost mustn't grow with the length of the run.
  ///
  /// - Parameter topics: The names on the lesson's `fields:` line, which say what the page is about. In free
  ///   play, they're empty until the learner chooses another of the `pictures`.
  static func diagram(of run: Simulation<Self>, topics: [String]) -> Diagram

  /// Lists the pictures that topics lead to, starting with the usual one. It's empty if that's the only one.
  static func pictures(of run: Simulation<Self>) -> [PictureChoice]
}

extension Illustrated {
  public static func pictures(of run: Simulation<Self>) -> [PictureChoice] { [] }
}

/// A world whose system is `Illustrated`.
protocol IllustratedWorld {
  var declaredPictures: [PictureChoice] { get }
  func diagram(topics: [String]) -> Diagram
}

extension Simulation: IllustratedWorld where S: Illustrated {
  var declaredPictures: [PictureChoice] { S.pictures(of: self) }
  func diagram(topics: [String]) -> Diagram { S.diagram(of: self, topics: topics) }
}

extension World {
  /// The pictures to choose from in free play, or none if the system has only one.
  public var pictures: [PictureChoice] { (self as? any IllustratedWorld)?.declaredPictures ?? [] }

  /// Returns the system's diagram of the current moment, or nil if it doesn't declare one.
  public func declaredDiagram(topics: [String] = []) -> Diagram? {
    (self as? any IllustratedWorld)?.diagram(topics: topics)
  }
}
