import Engine

/// Narrates a run incrementally, with one sentence per event. Repetitive events, such as heartbeats, can be
/// collapsed into a count.
package struct Narrator: Sendable {
  /// Identifies a recurring event by everything except its payload's labeled values. For example, `heartbeat
  /// round=1` and `heartbeat round=2` on the same link have the same signature.
  private struct Signature: Hashable, Sendable {
    let kind: TraceEntry.Kind
    let node: NodeID?
    let peer: NodeID?
    /// The payload's name, labels and unlabeled values, or the event's text if it has no payload.
    let fixedParts: [String]
  }

  /// The labeled values of the latest event with a given signature, and how they've been changing. Each
  /// array has one element per value.
  private struct ValueHistory: Sendable {
    var values: [Value]

    /// Whether each value was exactly one more than in the previous event.
    var wasIncremented: [Bool]

    /// Whether each value has ever been incremented twice in a row, like a heartbeat's round number.
    var isCounter: [Bool]
  }

  /// The number of trace records narrated or skipped so far.
  private var processedCount = 0

  /// The most recently processed record, used to detect a rewind or a switch to another run.
  private var lastRecord: TraceEntry?

  /// Who the records so far were narrated for. Each audience has its own trace.
  private var audience = Audience.everyone

  private var historyBySignature: [Signature: ValueHistory] = [:]

  /// The maximum number of sentences that one call to `narrate` returns, not counting the line that replaces
  /// the omitted middle.
  static let maxSentences = 80

  /// Whether the last sentence from `narrate` described the run's latest event by itself, not as part of a
  /// broadcast or a count.
  package private(set) var endedWithLatestEvent = false

  package init() {}

  /// Returns whether `world` is the run that was last narrated or skipped, at the same or a later moment.
  private func isContinued(in world: any WorldView) -> Bool {
    guard world.audience == audience, world.traceCount >= processedCount else { return false }
    guard processedCount > 0, let expected = lastRecord else { return true }
    return world.traceView(processedCount - 1) == expected
  }

  /// Skips everything that has happened so far without narrating it.
  package mutating func skip(to world: any WorldView) {
    if !isContinued(in: world) {
      processedCount = 0
      lastRecord = nil
      audience = world.audience
      // Keep the signatures that have a counter, because heartbeats and the like repeat in any run. Forget
      // the others, so those events get narrated again.
      historyBySignature = historyBySignature.filter { $0.value.isCounter.contains(true) }
    }
    while processedCount < world.traceCount { _ = consumeNextRecord(world) }
  }

  /// Like `skip(to:)`, but takes no time, because it doesn't learn which events repeat.
  ///
  /// - Returns: The indices of the records that were passed over; none if the run was rewound or replaced.
  @discardableResult
  package mutating func jump(to world: any WorldView) -> Range<Int> {
    let records = isContinued(in: world) ? processedCount..<world.traceCount : nil
    if records == nil { historyBySignature = [:] }
    processedCount = world.traceCount
    lastRecord = processedCount > 0 ? world.traceView(processedCount - 1) : nil
    audience = world.audience
    endedWithLatestEvent = false
    return records ?? 0..<0
  }

  /// Consumes the next trace record, and reports whether it deserves its own sentence.
  private mutating func consumeNextRecord(_ world: any WorldView) -> (record: TraceEntry, needsSentence: Bool)
  {
    let record = world.traceView(processedCount)
    lastRecord = record
    processedCount += 1
    let isNew = updateHistory(record)
    return (record, isNew || Self.isNotable(record, in: world.roster))
  }

  /// Saves an event's values. Returns true if the event is the first with its signature, or if its values
  /// differ from the previous one's. Changes to counters are ignored.
  private mutating func updateHistory(_ record: TraceEntry) -> Bool {
    let parts = record.payload?.parts ?? []
    var fixedParts = [record.payload?.name ?? record.text]
    fixedParts += parts.map { $0.label ?? $0.roundedText }
    let values = parts.filter { $0.label != nil }.map(\.value)
    let signature = Signature(kind: record.kind, node: record.node, peer: record.peer, fixedParts: fixedParts)
    guard let old = historyBySignature[signature], old.values.count == values.count else {
      let allFalse = values.map { _ in false }
      historyBySignature[signature] = ValueHistory(
        values: values, wasIncremented: allFalse, isCounter: allFalse)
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
      new.wasIncremented[index] = isIncrement
      if isIncrement, old.wasIncremented[index] { new.isCounter[index] = true }
      if value != old.values[index], !new.isCounter[index] { isNew = true }
    }
    historyBySignature[signature] = new
    return isNew
  }

  /// Returns whether an event gets its own sentence even when it repeats. The only events that can be
  /// collapsed are timers and messages between nodes, excluding duplicates.
  private static func isNotable(_ record: TraceEntry, in roster: Roster) -> Bool {
    switch record.kind {
    case .send, .receive, .lost, .timer:
      let involvesClient = [record.node, record.peer].compactMap { $0 }.contains(where: roster.isClient)
      return involvesClient || record.message?.copy != nil
    default: return true
    }
  }

  /// Returns sentences for the events since the previous call, or none if the run was rewound or replaced.
  ///
  /// - Parameters:
  ///   - world: The run to narrate.
  ///   - collapsingRepeats: Whether to summarize repetitive events as counts.
  ///   - omittingCommand: Whether to leave out the first command, because the user just typed it.
  package mutating func narrate(
    _ world: any WorldView, collapsingRepeats: Bool, omittingCommand: Bool
  ) -> [String] {
    endedWithLatestEvent = false
    guard isContinued(in: world) else {
      skip(to: world)
      return []
    }
    var sentences: [String] = []
    var repeats = RepeatCounter()
    var broadcast: Broadcast?
    var shouldSkipCommand = omittingCommand
    let events = (processedCount..<world.traceCount).map { _ in consumeNextRecord(world) }
    let floods = collapsingRepeats ? Self.floods(among: events.filter(\.needsSentence).map(\.record)) : []
    var flood = RepeatCounter()
    for (index, (record, needsSentence)) in events.enumerated() {
      if let kind = record.trafficKind, floods.contains(kind) {
        flood.add(record)
        continue
      }
      if shouldSkipCommand, record.kind == .command {
        shouldSkipCommand = false
        continue
      }
      if collapsingRepeats, !needsSentence {
        repeats.add(record)
        continue
      }
      sentences += repeats.flush()
      if broadcast?.merge(record) == true {
        sentences.removeLast()
      } else {
        broadcast = Broadcast(record)
        endedWithLatestEvent = index == events.count - 1
      }
      sentences.append(broadcast?.sentence(in: world.roster) ?? Self.sentence(record, in: world.roster))
    }
    return Self.truncated(sentences + repeats.flush() + flood.flush())
  }

  /// Returns the kinds of traffic that would drown out everything else, such as the requests of a load test.
  private static func floods(among records: [TraceEntry]) -> Set<String> {
    let groups = Dictionary(grouping: records.compactMap(\.trafficKind), by: \.self)
    return Set(groups.filter { $0.value.count > maxSentences / 2 }.keys)
  }

  /// Returns sentences for the last `limit` events, oldest first, including repeats.
  package static func latestSentences(_ limit: Int, in trace: some TraceSource) -> [String] {
    (0..<trace.traceCount).suffix(limit).map { sentence(trace.traceView($0), in: trace.roster) }
  }

  package static func sentence(_ record: TraceEntry, in roster: Roster) -> String {
    let time = "At \(timestampText(record.time))s"
    return switch record.command {
    case .fault, .call: "\(time) command: \(record.text)."
    case .set, nil: "\(time) \(record.sentence)"
    }
  }

  private static func truncated(_ sentences: [String]) -> [String] {
    guard sentences.count > maxSentences else { return sentences }
    let omittedCount = sentences.count - maxSentences
    return sentences.prefix(maxSentences / 2) + ["... \(omittedCount) more lines; events shows the latest"]
      + sentences.suffix(maxSentences / 2)
  }
}

extension TraceEntry {
  /// The kind of message or timer that the record is about, or nil if it's about something else.
  fileprivate var trafficKind: String? {
    [.send, .receive, .lost, .timer].contains(kind) ? message?.kind ?? text : nil
  }
}

/// Consecutive sends of the same message to several receivers, which are narrated as one sentence.
private struct Broadcast {
  private let first: TraceEntry
  private var additionalReceivers: [NodeID] = []

  init?(_ record: TraceEntry) {
    guard record.kind == .send else { return nil }
    first = record
  }

  /// Adds an event to the broadcast if it sends the same message to another receiver. Returns whether it did.
  mutating func merge(_ record: TraceEntry) -> Bool {
    guard record.kind == .send, record.index == first.index + additionalReceivers.count + 1,
      record.time == first.time,
      record.node == first.node, record.content == first.content, let receiver = record.peer
    else { return false }
    additionalReceivers.append(receiver)
    return true
  }

  func sentence(in roster: Roster) -> String {
    guard !additionalReceivers.isEmpty, let node = first.node, let receiver = first.peer else {
      return Narrator.sentence(first, in: roster)
    }
    let names = ([receiver] + additionalReceivers).map(roster.name).joined(separator: ", ")
    return "At \(timestampText(first.time))s \(roster.name(node)) sends to \(names): \(first.roundedText)."
  }
}

/// Counts repetitive events by message kind, so they can be summarized in one line.
private struct RepeatCounter {
  private var counts: [(label: String, count: Int)] = []

  /// Counts a received or lost message. Ignores sends and timers, so each message is counted once.
  mutating func add(_ record: TraceEntry) {
    switch record.kind {
    case .receive: increment(record.messageLabel ?? record.text)
    case .lost: increment("lost \(record.messageLabel ?? record.text)")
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

  /// Resets the counts and returns one summary line, such as `... 12 heartbeats, 4 lost heartbeats`.
  /// Returns no lines if nothing was counted.
  mutating func flush() -> [String] {
    guard !counts.isEmpty else { return [] }
    // Some kinds of message, such as AppendEntries, are already plural.
    let summary = counts.map { counted($0.count, $0.label, plural: $0.label.hasSuffix("s") ? $0.label : nil) }
    counts = []
    return ["... " + summary.joined(separator: ", ")]
  }
}
