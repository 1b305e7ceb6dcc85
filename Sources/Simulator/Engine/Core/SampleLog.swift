/// How a sampled request ended, according to the node where it began.
///
/// A sentence is in the past tense, and says what the user got, such as "The visitor got an error."
public enum SampleOutcome: Equatable, Sendable {
  case served
  /// The user got something, but not all that they wanted.
  case degraded(String)
  case timedOut
  /// It needs no sentence if an answer's `CallTag` gives the error.
  case failed(String? = nil)
}

/// A request that a node makes for a user outside the simulation, and that has no place in the history.
package struct SampledRequest: Sendable {
  package struct End: Sendable {
    package let outcome: SampleOutcome
    package let time: Instant
    /// The last record before the outcome was known.
    package let record: Int
  }

  package let node: NodeID
  package let traceID: Int
  /// What it is, such as `a sign-in`.
  package let name: String
  package let start: Instant
  /// The first record after it began, which identifies it.
  package let record: Int
  package fileprivate(set) var end: End?
}

/// The beginnings and ends of a run's sampled requests. Like notes, they're no part of any digest.
///
/// A run only appends to it. Beginnings are matched with their ends when someone asks, a stretch at a time.
package struct SampleLog: Sendable {
  enum Event: Sendable {
    case begin(name: String)
    case end(SampleOutcome)
  }

  private struct Key: Hashable {
    let node: NodeID
    let traceID: Int
  }

  private struct Mark: Sendable {
    let key: Key
    let event: Event
    let time: Instant
    /// How many records the trace had.
    let record: Int

    var isBeginning: Bool { if case .begin = event { true } else { false } }
  }

  /// How many marks a search takes at a time.
  private static let stretchLength = 5_000
  /// A request that's still open this many marks later is taken never to end.
  private static let lookAhead = 200_000

  private var marks = ChunkedArray<Mark>()

  package var isEmpty: Bool { marks.isEmpty }

  package var requests: [SampledRequest] { requests(beginningIn: 0..<marks.count) }

  /// The nodes at which requests have begun since a record.
  package func origins(since record: Int) -> Set<NodeID> {
    Set(marks[position(of: record)...].map(\.key.node))
  }

  mutating func append(_ event: Event, traceID: Int, at node: NodeID, time: Instant, record: Int) {
    marks.append(Mark(key: Key(node: node, traceID: traceID), event: event, time: time, record: record))
  }

  /// Returns whether there's a request with this `SampledRequest.record`.
  package func hasRequest(at record: Int) -> Bool { beginning(at: record) != nil }

  package func request(at record: Int) -> SampledRequest? {
    beginning(at: record).flatMap { requests(beginningIn: $0..<$0 + 1).first }
  }

  /// Returns the first matching request among those that began after a record.
  package func first(after record: Int, where matches: (SampledRequest) -> Bool) -> SampledRequest? {
    for start in stride(from: position(of: record + 1), to: marks.count, by: Self.stretchLength) {
      let stretch = start..<min(marks.count, start + Self.stretchLength)
      if let request = requests(beginningIn: stretch).first(where: matches) { return request }
    }
    return nil
  }

  /// Returns the last matching request among those that began before a record.
  package func last(before record: Int, where matches: (SampledRequest) -> Bool) -> SampledRequest? {
    for end in stride(from: position(of: record), to: 0, by: -Self.stretchLength) {
      let stretch = max(0, end - Self.stretchLength)..<end
      if let request = requests(beginningIn: stretch).last(where: matches) { return request }
    }
    return nil
  }

  /// Returns the `SampledRequest.record` of the first request to end after a record.
  package func firstToEnd(after record: Int) -> Int? {
    guard let end = marks[position(of: record + 1)...].firstIndex(where: { !$0.isBeginning }) else {
      return nil
    }
    return marks[..<end].last { $0.key == marks[end].key }?.record
  }

  private func position(of record: Int) -> Int { marks.partitioningIndex { $0.record >= record } }

  private func beginning(at record: Int) -> Int? {
    (position(of: record)..<marks.count).prefix { marks[$0].record == record }.first { marks[$0].isBeginning }
  }

  private func requests(beginningIn stretch: Range<Int>) -> [SampledRequest] {
    var requests: [SampledRequest] = []
    var open: [Key: Int] = [:]
    for position in stretch.lowerBound..<min(marks.count, stretch.upperBound + Self.lookAhead) {
      if open.isEmpty, !stretch.contains(position) { break }
      let mark = marks[position]
      switch mark.event {
      case .begin(let name) where stretch.contains(position):
        open[mark.key] = requests.count
        requests.append(
          SampledRequest(
            node: mark.key.node, traceID: mark.key.traceID, name: name, start: mark.time, record: mark.record)
        )
      case .begin: continue
      case .end(let outcome):
        guard let index = open.removeValue(forKey: mark.key) else { continue }
        requests[index].end = .init(outcome: outcome, time: mark.time, record: mark.record - 1)
      }
    }
    return requests
  }
}
