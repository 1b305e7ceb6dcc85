import Engine

/// Narrates a run incrementally, with one sentence per event. Repetitive events, such as heartbeats, can be
/// collapsed into a count.
package struct Narrator: Sendable {
  /// An event without its message's labeled values. Events with the same signature may be repeats.
  private struct Form: Hashable, Sendable {
    let kind: TraceView.Kind
    let node: NodeID?
    let other: NodeID?
    let words: [String]
  }

  /// The labeled values of the latest event with a given signature. The three arrays are parallel.
  private struct Last: Sendable {
    var values: [Value]

    /// Whether each value was exactly one more than in the previous event.
    var isOneMore: [Bool]

    /// Whether each value has ever been incremented twice in a row, like a heartbeat's round number.
    var isCounter: [Bool]
  }

  /// The number of trace records narrated or skipped so far.
  private var count = 0

  /// The last of those records, used to detect a rewind or a switch to another run.
  private var last: TraceView?

  private var known: [Form: Last] = [:]

  /// The maximum number of sentences per call. Longer output is truncated in the middle.
  static let most = 80

  /// Whether the previous call's last sentence was about the run's latest event, and no other.
  package private(set) var endedWithLatestEvent = false

  package init() {}

  /// Returns whether `world` is the same run as in the previous call, at the same or a later moment.
  private func isContinued(in world: any World) -> Bool {
    guard world.traceCount >= count else { return false }
    guard count > 0, let expected = last else { return true }
    return world.traceLine(count - 1) == expected
  }

  /// Skips everything that has happened so far without narrating it.
  package mutating func skip(to world: any World) {
    if !isContinued(in: world) {
      count = 0
      last = nil
      // Remember periodic traffic, which is repetitive in any run. Everything else is worth narrating again.
      known = known.filter { $0.value.isCounter.contains(true) }
    }
    while count < world.traceCount { _ = take(world) }
  }

  /// Consumes the next trace record, and reports whether it deserves its own sentence.
  private mutating func take(_ world: any World) -> (record: TraceView, isNew: Bool) {
    let record = world.traceLine(count)
    last = record
    count += 1
    let isNew = compare(record)
    return (record, isNew || Self.isNotable(record, in: world.roster))
  }

  /// Records an event's values, and returns whether they differ from the previous event with the same
  /// signature. Changes to counters are ignored.
  private mutating func compare(_ record: TraceView) -> Bool {
    let parts = record.payload?.parts ?? []
    let words = record.payload.map { [$0.name] + parts.map { $0.label ?? $0.words } } ?? [record.text]
    let values = parts.filter { $0.label != nil }.map(\.value)
    let signature = Form(kind: record.kind, node: record.node, other: record.other, words: words)
    guard let old = known[signature], old.values.count == values.count else {
      let allFalse = values.map { _ in false }
      known[signature] = Last(values: values, isOneMore: allFalse, isCounter: allFalse)
      return true
    }
    var new = old
    var isNew = false
    new.values = values
    for (index, value) in values.enumerated() {
      var isIncrement = false
      if case (.int(let previous), .int(let current)) = (old.values[index], value) {
        isIncrement = current == previous + 1
      }
      new.isOneMore[index] = isIncrement
      if isIncrement, old.isOneMore[index] { new.isCounter[index] = true }
      if value != old.values[index], !new.isCounter[index] { isNew = true }
    }
    known[signature] = new
    return isNew
  }

  /// Returns whether an event is narrated even when it repeats. That's true of everything except routine
  /// messages and timers among nodes.
  private static func isNotable(_ record: TraceView, in roster: Roster) -> Bool {
    switch record.kind {
    case .send, .receive, .lost, .timer:
      let involvesClient = [record.node, record.other].compactMap { $0 }.contains(where: roster.isClient)
      return involvesClient || record.message?.copy != nil
    default: return true
    }
  }

  /// Returns sentences for the events since the previous call, or none if the run was rewound or replaced.
  ///
  /// - Parameters:
  ///   - world: The run to narrate.
  ///   - viewpoint: The node whose events to narrate, or nil for all events.
  ///   - collapsingRepeats: Whether to summarize repetitive events as counts.
  ///   - omittingCommand: Whether to leave out the first command, because the user just typed it.
  package mutating func tell(
    _ world: any World, fog: NodeID?, folding: Bool, withoutCommand: Bool
  ) -> [String] {
    endedWithLatestEvent = false
    guard isContinued(in: world) else {
      skip(to: world)
      return []
    }
    var sentences: [String] = []
    var repeats = Repeated()
    var broadcast: Sent?
    var shouldSkipCommand = withoutCommand
    while count < world.traceCount {
      let (record, isNew) = take(world)
      if shouldSkipCommand, record.kind == .command {
        shouldSkipCommand = false
        continue
      }
      if let fog, !record.event.isKnown(to: fog) { continue }
      if folding, !isNew {
        repeats.add(record)
        continue
      }
      sentences += repeats.flush()
      if broadcast?.takes(record) == true {
        sentences.removeLast()
      } else {
        broadcast = Sent(record)
        endedWithLatestEvent = count == world.traceCount
      }
      sentences.append(broadcast?.sentence(in: world.roster) ?? Self.sentence(record, in: world.roster))
    }
    sentences += repeats.flush()
    return Self.cut(sentences)
  }

  /// Returns sentences for the last `limit` events visible from `viewpoint`, oldest first, including repeats.
  package static func latest(_ limit: Int, in world: any World, fog: NodeID?) -> [String] {
    var sentences: [String] = []
    var index = world.traceCount - 1
    while index >= 0, sentences.count < limit {
      let record = world.traceLine(index)
      let isVisible = fog.map(record.event.isKnown) ?? true
      if isVisible { sentences.append(sentence(record, in: world.roster)) }
      index -= 1
    }
    return sentences.reversed()
  }

  fileprivate static func sentence(_ record: TraceView, in roster: Roster) -> String {
    "At \(clock(record.time))s " + (record.kind == .command ? "command: \(record.text)." : record.sentence)
  }

  private static func cut(_ sentences: [String]) -> [String] {
    guard sentences.count > most else { return sentences }
    let omittedCount = sentences.count - most
    return sentences.prefix(most / 2) + ["... \(omittedCount) more lines; events shows the latest"]
      + sentences.suffix(most / 2)
  }
}

/// Consecutive sends of the same message to several receivers, which are narrated as one sentence.
private struct Sent {
  private let first: TraceView
  private var others: [NodeID] = []

  init?(_ record: TraceView) {
    guard record.kind == .send else { return nil }
    first = record
  }

  /// Adds an event to the broadcast if it sends the same message to another receiver. Returns whether it did.
  mutating func takes(_ record: TraceView) -> Bool {
    guard record.kind == .send, record.index == first.index + others.count + 1, record.time == first.time,
      record.node == first.node, record.content == first.content, let receiver = record.other
    else { return false }
    others.append(receiver)
    return true
  }

  func sentence(in roster: Roster) -> String {
    guard !others.isEmpty, let node = first.node, let receiver = first.other else {
      return Narrator.sentence(first, in: roster)
    }
    let names = ([receiver] + others).map(roster.name).joined(separator: ", ")
    return "At \(clock(first.time))s \(roster.name(node)) sends to \(names): \(first.words)."
  }
}

/// Counts repetitive events by message kind, so they can be summarized in one line.
private struct Repeated {
  private var counts: [(label: String, count: Int)] = []

  /// Counts a received or lost message. Sends and timers are ignored, because arrivals are what matters.
  mutating func add(_ record: TraceView) {
    switch record.kind {
    case .receive: increment(record.message?.kind ?? record.text)
    case .lost: increment("lost \(record.message?.kind ?? record.text)")
    default: break
    }
  }

  private mutating func increment(_ label: String) {
    if let index = counts.firstIndex(where: { $0.label == label }) {
      counts[index].count += 1
    } else {
      counts.append((label, 1))
    }
  }

  /// Returns a summary such as `... 12 heartbeats, 4 lost heartbeats` and resets the counts. The result is
  /// empty if nothing was counted.
  mutating func flush() -> [String] {
    guard !counts.isEmpty else { return [] }
    let summary = counts.map { "\($0.count) " + Self.plural($0.label, $0.count) }.joined(separator: ", ")
    counts = []
    return ["... " + summary]
  }

  private static func plural(_ label: String, _ count: Int) -> String {
    if count == 1 { return label }
    return label.hasSuffix("y") ? label.dropLast() + "ies" : label + "s"
  }
}
