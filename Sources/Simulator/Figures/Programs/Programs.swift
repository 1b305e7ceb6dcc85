import Engine

/// The state of the programs behind a run whose nodes are real processes instead of models.
///
/// Unlike a model, a program can be broken, can take any amount of time to respond, and isn't there at all
/// when a recording is opened.
public struct Programs: Sendable {
  /// Whether the same seed and commands give the same run. They don't if the programs run in real time.
  public let isRepeatable: Bool

  /// Whether the programs can be run, as opposed to only their recorded output being available.
  public let areAvailable: Bool

  /// Stops waiting for a program that hasn't responded yet. It can be called from any thread.
  public let interrupt: @Sendable () -> Void

  public init(
    isRepeatable: Bool, areAvailable: Bool, interrupt: @escaping @Sendable () -> Void
  ) {
    self.isRepeatable = isRepeatable
    self.areAvailable = areAvailable
    self.interrupt = interrupt
  }
}

/// Something that the learner has to read in full, so it gets a dialog instead of the status line.
public struct Notice: Equatable, Sendable {
  /// A few words that stay the same if the same thing happens again.
  public let title: String
  public let time: Instant
  /// The explanation, one paragraph per line. It may quote a program, so it's never treated as markup.
  public let text: String
  /// Whether playback should stop for it.
  public let isUrgent: Bool

  public init(_ title: String, at time: Instant, text: String, isUrgent: Bool = true) {
    self.title = title
    self.time = time
    self.text = text
    self.isUrgent = isUrgent
  }
}

/// A system whose nodes are programs.
public protocol ProgramHost: System {
  var programs: Programs { get }

  /// How the system opens in free play. Unlike a `Playable` model's, it depends on the run's settings.
  var playground: Playground { get }

  /// Returns the first example of each thing that has gone wrong so far. It's called for every frame.
  static func problems(in run: Simulation<Self>) -> [Notice]
}

/// A world whose system is a `ProgramHost`.
protocol ProgramHostWorld {
  var hostedPrograms: Programs { get }
  var hostedProblems: [Notice] { get }
  var hostedPlayground: Playground { get }
}

extension Simulation: ProgramHostWorld where S: ProgramHost {
  var hostedPrograms: Programs { system.programs }
  var hostedProblems: [Notice] { S.problems(in: self) }
  var hostedPlayground: Playground { system.playground }
}

extension ConfigurationSource {
  /// Whether the nodes are programs instead of models.
  public var hasPrograms: Bool { schema.isExternal }
}

extension World {
  /// The programs behind the nodes, or nil if the nodes are models.
  public var programs: Programs? { programHost?.hostedPrograms }

  /// What has gone wrong with the programs up to this moment.
  public var programProblems: [Notice] { programHost?.hostedProblems ?? [] }

  var programHost: (any ProgramHostWorld)? { hasPrograms ? self as? any ProgramHostWorld : nil }
}
