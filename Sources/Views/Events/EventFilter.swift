import Engine
import Wording

/// Which events are listed: all that fit every part that is given.
package struct EventFilter: Hashable, Sendable {
  package var node: String?
  package var kind: TraceView.Kind?
  package var text: String?
  package init(node: String? = nil, kind: TraceView.Kind? = nil, text: String? = nil) {
    self.node = node
    self.kind = kind
    self.text = text
  }
  package static let all = EventFilter()
  /// The kinds that a filter can name, in the order in which a key goes through them.
  package static let kinds: [TraceView.Kind] = [
    .command, .boot, .send, .receive, .lost, .timer, .serve, .note, .violation, .outcome,
  ]

  /// `node n2 kind receive text vote`; `off` where it lets everything through.
  package var words: String {
    var parts: [String] = []
    if let node { parts.append("node \(node)") }
    if let kind { parts.append("kind \(kind.rawValue)") }
    if let text { parts.append("text \(text)") }
    return parts.isEmpty ? "off" : parts.joined(separator: " ")
  }

  /// The same with the next kind of event, and with all kinds after the last.
  package var withNextKind: EventFilter {
    var filter = self
    let next = kind.flatMap(Self.kinds.firstIndex).map { $0 + 1 } ?? 0
    filter.kind = next < Self.kinds.count ? Self.kinds[next] : nil
    return filter
  }
}

/// The records that a filter lets through, found from the newest backwards, a part at a time.
package struct EventScan: Sendable {
  package struct Question: Equatable, Sendable {
    var filter: EventFilter
    var viewpoint: NodeID?
    var generation: Int
    package init(filter: EventFilter, viewpoint: NodeID?, generation: Int) {
      self.filter = filter
      self.viewpoint = viewpoint
      self.generation = generation
    }
  }
  private(set) var question: Question?
  /// Oldest first.
  package private(set) var found: [Int] = []
  /// The records from `low` up to `high` were looked at.
  private var low = 0
  private var high = 0
  package var isComplete: Bool { low == 0 }

  package init() {}

  /// Looks at what is new, then further back until so many records are found, or `limit` were looked at.
  package mutating func follow(_ world: any World, _ question: Question, wanted: Int = .max, limit: Int) {
    let count = world.traceCount
    if question != self.question || count > high + limit {
      self.question = question
      found = []
      low = count
      high = count
    }
    if count < high {
      while let last = found.last, last >= count { found.removeLast() }
      (high, low) = (count, min(low, count))
    }
    let fits = Self.test(question, world)
    for index in high..<count where fits(index) { found.append(index) }
    high = count
    var older: [Int] = []
    let bottom = max(0, low - limit)
    while low > bottom, found.count + older.count < wanted {
      low -= 1
      if fits(low) { older.append(low) }
    }
    if !older.isEmpty { found = older.reversed() + found }
  }

  static func test(_ question: Question, _ world: any World) -> (Int) -> Bool {
    let filter = question.filter
    let viewpoint = question.viewpoint
    let node = filter.node.map { world.roster.id(named: $0) ?? NodeID(-1) }
    let needle = filter.text?.lowercased()
    return { index in
      if let kind = filter.kind, world.traceKind(index) != kind { return false }
      if viewpoint != nil || node != nil {
        let event = world.traceEvent(index)
        if let viewpoint, !event.isKnown(to: viewpoint) { return false }
        // An event is that of its node; what was lost is of both ends, as it happened to neither.
        if let node, event.node != node, event.kind != .lost || event.other != node { return false }
      }
      guard let needle else { return true }
      return Self.words(world.traceLine(index), world.roster).contains(needle)
    }
  }
  /// What a line says, for finding: in lower case.
  package static func words(_ line: TraceView, _ roster: Roster) -> String {
    let ends = [line.node, line.other].compactMap { $0.map(roster.name) }.joined(separator: " ")
    return "\(ends) \(line.words)".lowercased()
  }
}

/// The records that are listed, oldest first: all, or those that were found.
package struct EventList {
  /// Nil where nothing is left out.
  var found: [Int]?
  /// How many records there are in all.
  var total: Int

  package init(found: [Int]?, total: Int) {
    self.found = found
    self.total = total
  }
  package var count: Int { found?.count ?? total }
  package subscript(place: Int) -> Int { found?[place] ?? place }
  /// The place of the last record at or before `index`; -1 where there is none.
  package func place(of index: Int) -> Int {
    (0..<count).partitioningIndex { self[$0] > index } - 1
  }
}
