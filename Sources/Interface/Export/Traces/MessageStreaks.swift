import Engine

/// Finds routine messages, such as heartbeats, so that a diagram can draw each streak of them as one arrow.
///
/// A streak is a series of messages between two nodes that say the same thing, apart from counters, and that
/// meet the same fate. A fault or a new setting ends every streak, so that its effect shows.
struct MessageStreaks {
  /// An event to draw, which may stand for later ones.
  struct Item {
    let event: TraceExcerpt.Event
    /// The number of messages in the streak that the event starts, and the time of the last one.
    var streak: (count: Int, end: Instant)?
  }

  /// The messages of one kind in one direction.
  private struct Stream: Hashable {
    let from: NodeID
    let to: NodeID
    let kind: String
  }

  /// The fewest messages that are worth folding.
  private static let minLength = 3
  /// How often a number has to go up to be a counter. With less, a few elections would make the term one.
  private static let minIncreases = 8

  /// The events in their original order, with only the first of each streak.
  let items: [Item]

  init(_ events: [TraceExcerpt.Event], roster: Roster) {
    var streams: [Stream: [(index: Int, era: Int)]] = [:]
    var era = 0
    for (index, event) in events.enumerated() {
      switch event.kind {
      case .fault, .setting: era += 1
      case .receive(let name), .loss(let name, _):
        guard name.copy == nil, !roster.isClient(name.from), !roster.isClient(name.to) else { break }
        streams[Stream(from: name.from, to: name.to, kind: name.kind), default: []].append((index, era))
      default: break
      }
    }
    var items: [Item?] = events.map { Item(event: $0) }
    // Each stream has its own events, so their order doesn't matter.
    var counters: [String: Set<Int>] = [:]
    for (stream, messages) in streams {
      counters[stream.kind, default: []].formUnion(Self.counters(in: messages.map { events[$0.index] }))
    }
    for (stream, messages) in streams {
      let gists = messages.map { Self.gist(of: events[$0.index], ignoring: counters[stream.kind] ?? []) }
      var remaining = messages.indices
      while let first = remaining.first {
        let streak = remaining.prefix { gists[$0] == gists[first] && messages[$0].era == messages[first].era }
        remaining = remaining.dropFirst(streak.count)
        guard streak.count >= Self.minLength else { continue }
        let end = events[messages[streak.upperBound - 1].index].time
        items[messages[first].index]?.streak = (streak.count, end)
        for offset in streak.dropFirst() { items[messages[offset].index] = nil }
      }
    }
    self.items = items.compactMap(\.self)
  }

  /// Returns what a message says and what became of it, leaving out the fields at some positions.
  private static func gist(of message: TraceExcerpt.Event, ignoring counters: Set<Int>) -> [String] {
    let parts = message.payload?.parts ?? []
    return message.remarks + parts.indices.filter { !counters.contains($0) }.map { parts[$0].roundedText }
  }

  /// Returns the positions of the fields that keep going up in a stream, such as a round number.
  private static func counters(in messages: [TraceExcerpt.Event]) -> Set<Int> {
    let parts = messages.map { $0.payload?.parts ?? [] }
    var increases: [Int: Int] = [:]
    for (previous, next) in zip(parts, parts.dropFirst()) {
      for (index, (old, new)) in zip(previous, next).enumerated() {
        guard case (.int(let before), .int(let after)) = (old.value, new.value), after > before else {
          continue
        }
        increases[index, default: 0] += 1
      }
    }
    let threshold = max(minIncreases, messages.count / 2)
    return Set(increases.filter { $0.value >= threshold }.keys)
  }
}
