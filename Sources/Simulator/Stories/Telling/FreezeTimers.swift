import Engine
import Figures

/// Notices when a timed freeze ends, which leaves no record in the trace.
struct FreezeTimers: Equatable, Sendable {
  private struct Timer: Equatable, Sendable {
    let node: NodeID
    let end: Instant
  }

  /// A freeze that's shorter than this is over before the reader could wonder about it.
  private static let minLength = Duration.milliseconds(500)

  /// In the order in which they end.
  private var timers: [Timer] = []

  /// Returns some new entries, with one more for each freeze that has ended among them.
  mutating func addingThaws(to entries: [StoryEntry], in world: any World) -> [StoryEntry] {
    if entries.isEmpty, timers.isEmpty { return [] }
    var result: [StoryEntry] = []
    for entry in entries {
      result += thaws(upTo: entry.time, in: world) + [entry]
      switch entry.command {
      case .fault(.freeze(let node, let length?)) where length >= Self.minLength:
        let timer = Timer(node: node, end: entry.time + length)
        timers.insert(timer, at: timers.partitioningIndex { $0.end > timer.end })
      case .fault(.thaw(let node)), .fault(.crash(let node, _)): timers.removeAll { $0.node == node }
      default: break
      }
    }
    return result + thaws(upTo: world.now, in: world)
  }

  private mutating func thaws(upTo time: Instant, in world: any World) -> [StoryEntry] {
    let ended = timers.prefix { $0.end <= time }
    timers.removeFirst(ended.count)
    return ended.map {
      StoryEntry(
        kind: .thaw, time: $0.end, record: world.firstTraceIndex(atOrAfter: $0.end) - 1,
        text: "\(world.name($0.node)) woke up from its freeze.", nodes: [$0.node])
    }
  }
}
