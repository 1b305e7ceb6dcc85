import Engine

/// The marks on the timeline of a run. They reach up to its live edge, even if the playhead is further back.
package struct Marks: Sendable {
  package enum Kind: Hashable, Sendable {
    /// A fault or setting, by the name of its command.
    case command(String)
    /// An operation of a client, by its first word.
    case operation(String)
    case violation
    /// The system entered a new epoch.
    case epoch
  }
  package struct Mark: Equatable, Sendable {
    package let instant: Instant
    package let kind: Kind
  }
  /// The latest epoch that any node knows from this instant on.
  package struct EpochSpan: Equatable, Sendable {
    package let instant: Instant
    package let epoch: Int
  }
  /// The marks, ordered by time.
  package private(set) var marks: [Mark] = []
  package private(set) var bands: [EpochSpan] = []
  /// The periods in which something was not as usual, ordered by their start.
  package var faultIntervals: [FaultInterval] { found.all }
  private var found = FaultIntervals()
  private var landmarks = 0

  package init() {}

  /// Adds the marks of everything that happened since the last call.
  mutating func read(_ world: any World) {
    guard landmarks < world.landmarkCount || bands.count < world.epochCount else { return }
    for index in landmarks..<world.landmarkCount {
      let line = world.traceLine(world.landmark(index))
      if let kind = Self.kind(of: line) { insert(Mark(instant: line.time, kind: kind)) }
      if let fault = line.fault { found.read(fault, at: line.time, world.roster) }
    }
    landmarks = world.landmarkCount
    for index in bands.count..<world.epochCount {
      let change = world.epochChange(index)
      if !bands.isEmpty { insert(Mark(instant: change.instant, kind: .epoch)) }
      bands.append(EpochSpan(instant: change.instant, epoch: change.epoch))
    }
  }

  private mutating func insert(_ mark: Mark) {
    let place = marks.lastIndex { $0.instant <= mark.instant }.map { $0 + 1 } ?? 0
    marks.insert(mark, at: place)
  }

  private static func kind(of line: TraceView) -> Kind? {
    switch line.content {
    case .command(.call(_, let words)): .operation(words.first?.text ?? "")
    case .command(let command): .command(command.name)
    case .violation: .violation
    default: nil
    }
  }
}
