import Engine

/// The commands, violations, epochs and faults that a run's timeline highlights. They extend to the latest
/// moment, regardless of where the playhead is.
package struct Marks: Sendable {
  package enum Kind: Hashable, Sendable {
    /// A fault or a change of setting, with the name of the command.
    case command(String)
    /// A client operation, with the first word of the request.
    case operation(String)
    case violation
    /// The system entered a new epoch.
    case epoch
  }

  package struct Mark: Equatable, Sendable {
    package let instant: Instant
    package let kind: Kind
  }

  /// A period, starting at `instant`, in which `epoch` is the highest epoch known to any node.
  package struct EpochSpan: Equatable, Sendable {
    package let instant: Instant
    package let epoch: Int
  }

  /// The markers, in chronological order.
  package private(set) var marks: [Mark] = []
  package private(set) var bands: [EpochSpan] = []
  /// The periods in which faults were active, ordered by start time.
  package var faultIntervals: [FaultInterval] { found.all }
  private var found = FaultIntervals()
  private var landmarks = 0

  package init() {}

  /// Adds markers for everything that has happened since the last call.
  mutating func read(_ world: any World) {
    guard landmarks < world.landmarkCount || bands.count < world.epochCount else { return }
    for index in landmarks..<world.landmarkCount {
      let record = world.traceLine(world.landmark(index))
      if let kind = Self.kind(of: record) { insert(Mark(instant: record.time, kind: kind)) }
      if let fault = record.fault { found.read(fault, at: record.time, world.roster) }
    }
    landmarks = world.landmarkCount
    for index in bands.count..<world.epochCount {
      let change = world.epochChange(index)
      if !bands.isEmpty { insert(Mark(instant: change.instant, kind: .epoch)) }
      bands.append(EpochSpan(instant: change.instant, epoch: change.epoch))
    }
  }

  private mutating func insert(_ marker: Mark) {
    let index = marks.lastIndex { $0.instant <= marker.instant }.map { $0 + 1 } ?? 0
    marks.insert(marker, at: index)
  }

  private static func kind(of record: TraceView) -> Kind? {
    switch record.content {
    case .command(.call(_, let words)): .operation(words.first?.text ?? "")
    case .command(let command): .command(command.name)
    case .violation: .violation
    default: nil
    }
  }
}
