import Engine
import Figures

/// Remembers the values that each node threw away last, so that a picture can show them die.
///
/// A node keeps no record of those, so this belongs in a system's `Witness`.
package struct Erasures: Sendable {
  /// A value that a node gave up for another write.
  package struct Victim: Sendable {
    package let copy: WriteChips.Copy

    /// Where it was in its log, counting from 0, or nil if it wasn't in one.
    package var offset: Int?

    /// False if it had already lost when it arrived, so that the node never had it.
    package let wasStored: Bool

    package init(copy: WriteChips.Copy, offset: Int? = nil, wasStored: Bool = true) {
      self.copy = copy
      self.offset = offset
      self.wasStored = wasStored
    }
  }

  private struct Erasure {
    let node: NodeID
    let log: Int
    let victims: [Victim]
    let time: Instant

    /// The victims that the node hasn't taken again.
    var missing: [Victim]

    /// How many more messages and requests the node handled at the same instant. A step doesn't know its
    /// position in the trace, so this count orders it.
    var laterStepCount: Int = 0

    func follows(_ move: TraceEvent, in run: some TraceSource) -> Bool {
      guard move.time == time else { return move.time < time }
      let stepCount = (move.index..<run.firstTraceIndex(after: time)).count { index in
        let event = run.traceEvent(index)
        return event.node == node && (event.kind == .receive || event.kind == .serve)
      }
      return stepCount > laterStepCount
    }
  }

  private var latest: [Erasure] = []

  package init() {}

  /// Call this for every step, before recording what it erased.
  package mutating func begin(_ step: Step<some Node>, log: Int = 0) {
    guard let index = position(of: step.node, log: log), latest[index].time == step.time else { return }
    switch step.trigger {
    case .message, .request, .corrupted: latest[index].laterStepCount += 1
    case .start, .timer: break
    }
  }

  private func position(of node: NodeID, log: Int) -> Int? {
    latest.firstIndex { $0.node == node && $0.log == log }
  }

  /// Replaces whatever a node erased before.
  ///
  /// - Parameter log: Which of its logs it was, if it has several.
  package mutating func record(_ victims: [Victim], on node: NodeID, log: Int = 0, at time: Instant) {
    latest.removeAll { $0.node == node && $0.log == log }
    guard !victims.isEmpty else { return }
    latest.append(Erasure(node: node, log: log, victims: victims, time: time, missing: victims))
  }

  /// Takes the values that a node has again out of `recent`, for good. Their old slots still show them.
  package mutating func forget(on node: NodeID, where isHeld: (WriteChips.Copy) -> Bool) {
    guard let index = position(of: node, log: 0) else { return }
    latest[index].missing.removeAll { isHeld($0.copy) }
  }

  /// Returns the last value that a node has erased since the learner's latest move.
  ///
  /// - Parameter isHeld: Returns whether the node has a value again, as it can after a client's retry.
  package func recent(
    on node: NodeID, log: Int = 0, in run: some TraceSource,
    isHeld: (WriteChips.Copy) -> Bool = { _ in false }
  ) -> Victim? {
    guard let erasure = latest.first(where: { $0.node == node && $0.log == log }) else { return nil }
    // Background traffic leaves no landmarks, and a broken guarantee isn't a move.
    let move = (0..<run.landmarkCount).reversed().lazy.map { run.traceEvent(run.traceIndex(ofLandmark: $0)) }
      .first { $0.kind == .command }
    if let move, !erasure.follows(move, in: run) { return nil }
    return erasure.missing.last { !isHeld($0.copy) }
  }

  /// Returns the cells that follow the end of a log: what was erased from the slots that are still empty.
  ///
  /// - Parameter window: The offsets that get cells.
  package func cells(
    after length: Int, on node: NodeID, log: Int = 0, in window: Range<Int>, chips: WriteChips
  )
    -> [ReplicaTable.Cell?]
  {
    guard let victims = latest.first(where: { $0.node == node && $0.log == log })?.victims,
      let last = victims.last?.offset, length >= window.lowerBound, length <= last
    else { return [] }
    return (length...last).prefix(Self.maxEmptySlots).map { offset in
      guard let victim = victims.first(where: { $0.offset == offset }) else { return nil }
      let chip = chips.chip(for: victim.copy).with(.erased)
      // A table that's short of room skips every cell's first wording.
      return ReplicaTable.Cell(Caption(shortening: [[chip]]).preferring(chip.text), isSettled: false)
    }
  }

  /// More erased entries than this wouldn't fit in a picture.
  private static let maxEmptySlots: Int = 16
}

/// Notices the records that drop out of the nodes' logs, by comparing each log with how it last was.
package struct LogErasures<Record: CallRecord>: Sendable {
  package private(set) var erasures: Erasures = Erasures()

  /// Indexed by log, and then by node.
  private var previous: [[CallLog<Record>]] = []

  package init() {}

  /// - Parameter number: Which of the node's logs it is.
  package mutating func observe(
    _ log: CallLog<Record>, number: Int = 0, after step: Step<some Node>, copy: (Record) -> WriteChips.Copy
  ) {
    erasures.begin(step, log: number)
    while previous.count <= number { previous.append(Array(repeating: CallLog(), count: step.nodeCount)) }
    guard previous[number][step.node.index] != log else { return }
    let old = previous[number][step.node.index]
    previous[number][step.node.index] = log
    if log.hasPrefix(old) { return }
    var victims: [Erasures.Victim] = []
    // What a crash takes wasn't given up for another write.
    if case .message = step.trigger {
      let kept = old.indices.last { $0 < log.count && log[$0] == old[$0] } ?? -1
      victims = (kept + 1..<old.count).filter { old[$0].loggedCall.map(log.contains(call:)) != true }
        .map { Erasures.Victim(copy: copy(old[$0]), offset: $0) }
    }
    erasures.record(victims, on: step.node, log: number, at: step.time)
  }
}

extension Caption {
  /// Creates a row's remark about a value that its replica has just erased, or ignored as it arrived.
  package init(erased chip: Chip, wasStored: Bool = true) {
    let chip = chip.with(.erased)
    let verb = wasStored ? "erased" : "ignored"
    self = Caption(shortening: [[chip]], state: .muted).preferring("\(verb) \(chip.text)")
      .spoken(as: "\(verb) \(chip.word)")
  }

  /// Returns a remark about an erased value, followed by one about what the replica lacks. If there's room
  /// for only one, it's the second.
  package func followed(byLag lag: Caption?) -> Caption {
    guard let lag else { return self }
    let speech = "\(spokenText), \(lag.spokenText)"
    let endings: [String] = lag.wordings.filter { !$0.isEmpty && !$0.hasPrefix("◄") }
    guard let first = endings.first else { return spoken(as: speech) }
    let both: [String] = wordings.map { "\($0), \(first)" }
    return Caption(wordings: both + endings, state: lag.state).showing(all: chips).spoken(as: speech)
  }
}
