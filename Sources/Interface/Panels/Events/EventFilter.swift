import Engine
import Sessions

/// Criteria that select the events to list. An event has to match every criterion that isn't nil.
package struct EventFilter: Hashable, Sendable {
  package var node: String?
  package var kind: TraceEntry.Kind?
  package var text: String?

  package init(node: String? = nil, kind: TraceEntry.Kind? = nil, text: String? = nil) {
    self.node = node
    self.kind = kind
    self.text = text
  }

  package static let all = EventFilter()

  /// The kinds that can be filtered on, in the order that the `F` key cycles through them.
  package static let kinds: [TraceEntry.Kind] = [
    .command, .boot, .send, .receive, .lost, .timer, .serve, .note, .violation, .outcome,
  ]

  /// The filter as command arguments, such as `node n2 kind receive text vote`, or `off` if it's empty.
  package var arguments: String {
    var parts: [String] = []
    if let node { parts.append("node \(node)") }
    if let kind { parts.append("kind \(kind.rawValue)") }
    if let text { parts.append("text \(text)") }
    return parts.isEmpty ? "off" : parts.joined(separator: " ")
  }

  /// A copy that filters on the next kind of event. After the last kind, it matches all kinds again.
  package var withNextKind: EventFilter {
    var filter = self
    let next = kind.flatMap(Self.kinds.firstIndex).map { $0 + 1 } ?? 0
    filter.kind = next < Self.kinds.count ? Self.kinds[next] : nil
    return filter
  }
}

/// An incremental search for the events that match a filter, working backward from the newest.
package struct EventScan: Sendable {
  /// The inputs of a scan. If any of them changes, the scan starts over.
  package struct Query: Equatable, Sendable {
    var filter: EventFilter
    var generation: Int

    package init(filter: EventFilter, generation: Int) {
      self.filter = filter
      self.generation = generation
    }
  }

  private(set) var currentQuery: Query?
  /// The trace indices of the matches so far, oldest first.
  package private(set) var matches: [Int] = []
  /// The lowest trace index that has been scanned.
  private var scannedStart = 0
  /// One past the highest trace index that has been scanned.
  private var scannedEnd = 0

  /// Whether the scan has reached the start of the trace.
  package var isComplete: Bool { scannedStart == 0 }

  package init() {}

  /// Scans any new events, and then continues backward through older ones. It stops when it has `minMatches`
  /// matches or has scanned `limit` older events.
  package mutating func update(_ world: any WorldView, _ query: Query, minMatches: Int = .max, limit: Int) {
    let count = world.traceCount
    if query != currentQuery || count > scannedEnd + limit {
      currentQuery = query
      matches = []
      scannedStart = count
      scannedEnd = count
    }
    if count < scannedEnd {
      while let last = matches.last, last >= count { matches.removeLast() }
      scannedEnd = count
      scannedStart = min(scannedStart, count)
    }
    let isMatch = Self.predicate(query, world)
    for index in scannedEnd..<count where isMatch(index) { matches.append(index) }
    scannedEnd = count
    var older: [Int] = []
    let lowerBound = max(0, scannedStart - limit)
    while scannedStart > lowerBound, matches.count + older.count < minMatches {
      scannedStart -= 1
      if isMatch(scannedStart) { older.append(scannedStart) }
    }
    if !older.isEmpty { matches = older.reversed() + matches }
  }

  /// Returns a function that tests whether the event at a trace index matches the query.
  static func predicate(_ query: Query, _ world: any WorldView) -> (Int) -> Bool {
    let filter = query.filter
    let node = filter.node.map { world.roster.id(named: $0) ?? NodeID(-1) }
    let needle = filter.text?.lowercased()
    return { index in
      if let kind = filter.kind, world.traceKind(index) != kind { return false }
      if let node {
        let event = world.traceEvent(index)
        // A lost message belongs to neither end in particular, so it matches both sender and receiver.
        if event.node != node, event.kind != .lost || event.peer != node { return false }
      }
      guard let needle else { return true }
      return Self.searchableText(world.traceView(index), world.roster).contains(needle)
    }
  }

  /// Returns the lowercase text that searches are matched against.
  package static func searchableText(_ record: TraceEntry, _ roster: Roster) -> String {
    let endpoints = [record.node, record.peer].compactMap { $0.map(roster.name) }.joined(separator: " ")
    return "\(endpoints) \(record.roundedText)".lowercased()
  }
}

/// The trace indices of the listed events, oldest first.
package struct EventList {
  /// The indices that match the filter, or nil if every event is listed.
  var matches: [Int]?
  /// The number of events in the trace.
  var total: Int

  package init(matches: [Int]?, total: Int) {
    self.matches = matches
    self.total = total
  }

  package var count: Int { matches?.count ?? total }
  package subscript(row: Int) -> Int { matches?[row] ?? row }

  /// Returns the row of the last listed event at or before a trace index, or -1 if there is none.
  package func row(of index: Int) -> Int {
    (0..<count).partitioningIndex { self[$0] > index } - 1
  }
}
