/// The memory that a run takes, estimated from how many elements it holds. A run that has grown to `most`
/// stops.
///
/// The estimate counts elements, not what the allocator gives out. So a run stops at the same event on every
/// machine.
struct MemoryUse: Sendable {
  /// The most bytes of a run. Some screens show two runs, and each has snapshots besides.
  static let most = 160_000_000
  /// How many times a run's changing state counts toward `most`. Snapshots share the trace, but the state
  /// (nodes, queued events, messages in flight) is copied: besides the live run there's always a recent
  /// snapshot, the copy that a key press works on, and the old buffer of an array that is growing.
  static let stateCopies = 4

  /// The number of events after which the run is measured again.
  private(set) var nextCheck: Int
  /// The least number of events between two measurements. It grows with the number of nodes, because looking
  /// at one node takes as long as some dozens of events.
  private let leastGap: Int
  /// What the nodes take. A snapshot has a copy of it.
  private(set) var nodes = 0
  /// When the run stopped because it had become too large; nil if it has not.
  private(set) var stop: Instant?

  init(nodeCount: Int) {
    leastGap = max(16_384, 1_024 * nodeCount)
    nextCheck = leastGap
  }

  mutating func note(nodes: Int, total: Int, after events: Int, at now: Instant) {
    self.nodes = nodes
    nextCheck = events + max(leastGap, events / 8)
    if total > Self.most { stop = now }
  }
}

extension Core {
  /// Measures the run.
  ///
  /// - Parameter contents: the estimated bytes of the messages between nodes.
  mutating func checkMemory(nodes processes: [Any], contents: Int) {
    let nodes = processes.reduce(0) { $0 + bytesOutside(of: $1) }
    let shared = trace.estimatedBytes + operations.estimatedBytes + contents
    let total = shared + MemoryUse.stateCopies * (nodes + ownBytes)
    memory.note(nodes: nodes, total: total, after: eventCount, at: now)
  }

  /// The bytes of which each snapshot has a copy of its own.
  var stateBytes: Int { memory.nodes + ownBytes }
  private var ownBytes: Int {
    let flight = MemoryLayout<InFlightMessage>.stride + 4 * endpointCount
    return queue.bytes + flights.count * flight + sentCounts.bytes
  }
}

extension Trace {
  fileprivate var estimatedBytes: Int {
    records.bytes + messages.bytes + calls.estimatedBytes + notes.estimatedBytes + commands.estimatedBytes
      + landmarks.bytes + epochs.bytes + clocks.bytes
  }
}

extension ChunkedArray {
  /// The bytes of the elements and of what they refer to.
  var estimatedBytes: Int { bytes + bytesOutside(ofElements: self) }
}

/// Returns how many bytes a value takes in addition to its own size, such as the elements of its lists.
///
/// Swift has no such function. This one looks at all stored properties, but only at some elements of a long
/// list.
func bytesOutside(of value: Any) -> Int {
  func hasReferences<Content>(_: Content) -> Bool { !_isPOD(Content.self) }
  guard _openExistential(value, do: hasReferences) else { return 0 }
  if let text = value as? String { return text.utf8.count < 16 ? 0 : text.utf8.count + 32 }
  let mirror = Mirror(reflecting: value)
  switch mirror.displayStyle {
  case .collection:
    guard let list = value as? any RandomAccessCollection else { return 0 }
    return bytes(ofBuffer: list) + bytesOutside(ofElements: list)
  case .set, .dictionary:
    guard let elements = value as? any Collection else { return 0 }
    return 2 * bytes(ofBuffer: elements) + bytesOutside(ofUnordered: elements)
  default: return mirror.children.reduce(0) { $0 + bytesOutside(of: $1.value) }
  }
}

private func bytes<List: Collection>(ofBuffer list: List) -> Int {
  list.isEmpty ? 0 : 32 + list.count * MemoryLayout<List.Element>.stride
}

/// Visits every element, because a sample of a set or dictionary would differ from one process to the next.
private func bytesOutside<Elements: Collection>(ofUnordered elements: Elements) -> Int {
  _isPOD(Elements.Element.self) ? 0 : elements.reduce(0) { $0 + bytesOutside(of: $1) }
}

private func bytesOutside<List: RandomAccessCollection>(ofElements list: List) -> Int {
  let count = list.count
  let samples = min(count, 16)
  guard samples > 0 else { return 0 }
  let sum = (0..<samples).reduce(0) { sum, sample in
    sum + bytesOutside(of: list[list.index(list.startIndex, offsetBy: sample * count / samples)])
  }
  return sum * count / samples
}
