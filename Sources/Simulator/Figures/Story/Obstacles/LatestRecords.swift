import Engine

/// A search for the latest records that match a pattern. It carries on from where it stopped, so a link that
/// has long been silent doesn't send every sample back over the trace.
private struct LatestRecords: Sendable {
  struct Query: Hashable, Sendable {
    let pattern: EventPattern
    let count: Int
  }

  /// `found` has every match from `start` up to, but not including, `end`.
  private var start: Int
  private var end: Int
  private(set) var found: [Int] = []

  init(at record: Int) {
    start = record
    end = record
  }

  mutating func update(_ query: Query, since oldest: Int, in world: any World) {
    let present = world.traceCount
    if end > present || end < oldest { self = LatestRecords(at: present) }
    if end < present { found += world.records(matching: query.pattern, in: end..<present) }
    end = present
    var length = 128
    while found.count < query.count, start > oldest {
      let earlier = max(oldest, start - length)
      found = world.records(matching: query.pattern, in: earlier..<start) + found
      start = earlier
      length *= 2
    }
    start = max(start, oldest)
    if found.count > query.count { start = max(start, found[found.count - query.count]) }
    if let first = found.first, first < start { found.removeFirst(found.partitioningIndex { $0 >= start }) }
  }
}

extension World {
  /// Returns the last `count` records that match a pattern, oldest first, and none from before `oldest`.
  func latestRecords(_ count: Int, matching pattern: EventPattern, since oldest: Int) -> [Int] {
    RunMemo.consult("latest records", blank: [LatestRecords.Query: LatestRecords]()) { searches in
      let query = LatestRecords.Query(pattern: pattern, count: count)
      var search = searches[query] ?? LatestRecords(at: traceCount)
      search.update(query, since: oldest, in: self)
      searches[query] = search
      return search.found
    }
  }
}
