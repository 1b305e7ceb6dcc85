import Engine
import Sessions
import Stage
import TUI

/// The last event of a run, together with its immediate effects.
struct LastStep {
  /// The event, followed by its effects.
  let records: [TraceEntry]
  private let roster: Roster
  /// The engine sees only one kind of message between programs, so their types are in their payloads.
  private let namesMessagesByPayload: Bool

  /// Returns nil if nothing has happened yet.
  init?(in world: any WorldView) {
    guard world.traceCount > 0 else { return nil }
    namesMessagesByPayload = world.schema.isExternal
    let last = world.traceCount - 1
    let time = world.traceEvent(last).time
    var first = last
    while first > 0, last - first < Self.maxEffects, Self.isEffect(first, in: world) {
      let isSameStep = Self.isEffect(first - 1, in: world) || Self.startsStep(world.traceKind(first - 1))
      guard isSameStep, world.traceEvent(first - 1).time == time else { break }
      first -= 1
    }
    records = (first...last).map(world.traceView)
    roster = world.roster
  }

  /// The maximum number of effects to collect.
  private static let maxEffects = 200

  /// Returns whether the record at a trace index is an effect of an earlier event.
  private static func isEffect(_ index: Int, in world: any WorldView) -> Bool {
    switch world.traceKind(index) {
    case .send, .note, .outcome, .violation: return true
    case .lost:
      // A message on a blocked link is lost the moment it is sent.
      guard index > 0, world.traceKind(index - 1) == .send else { return false }
      return world.traceEvent(index - 1).message == world.traceEvent(index).message
    default: return false
    }
  }

  private static func startsStep(_ kind: TraceEntry.Kind) -> Bool {
    switch kind {
    case .command, .boot, .receive, .serve, .timer: true
    default: false
    }
  }

  var time: Instant { records[0].time }

  /// Describes the event, followed by the node's notes, its state changes and the messages it sent.
  ///
  /// - Parameter old: The node's state before the event, or nil to leave out the changes.
  func summary(previousState old: Inspection?, in world: any WorldView) -> String {
    let event = records[0]
    let notes = records.dropFirst().filter { $0.kind == .note }.map(\.roundedText)
    let results = records.dropFirst().filter { $0.kind == .outcome || $0.kind == .violation }
    var sentences = [event.sentence]
    if let node = event.node, !notes.isEmpty, event.kind != .note {
      sentences.append("\(roster.name(node)) \(notes.prefix(3).joined(separator: "; ")).")
    } else if event.kind == .command, let reason = notes.first {
      sentences.append(reason.capitalizedFirst + ".")
    }
    if let changes = describeChanges(since: old, in: world) { sentences.append(changes) }
    if let sends = describeSends(by: event) { sentences.append(sends) }
    if let losses = describeLosses() { sentences.append(losses) }
    sentences += results.prefix(2).map(\.sentence)
    return sentences.joined(separator: " ")
  }

  /// Describes up to three fields that the event changed: `Now role primary, epoch 2, cart=book in log.`
  private func describeChanges(since old: Inspection?, in world: any WorldView) -> String? {
    guard let old, let node = records[0].node, let new = world.node(node).inspection else { return nil }
    let changed = new.fields.compactMap { field -> String? in
      guard let before = old[field.name], before != field.value else { return nil }
      let shown = world.schema.labeled(field)
      if field.value == .none { return "no \(shown.name)" }
      if case .bool(let isTrue) = field.value { return "\(shown.name): \(isTrue ? "yes" : "no")" }
      let difference = ValueDifference(of: shown.value, comparedTo: before)
      return difference.isAppend ? "\(difference.text) in \(shown.name)" : "\(shown.name) \(difference.text)"
    }
    return changed.isEmpty ? nil : "Now \(changed.prefix(3).joined(separator: ", "))."
  }

  /// Describes the messages that the event sent: `n2 sends vote, heartbeat to n1, n3.`
  private func describeSends(by event: TraceEntry) -> String? {
    let sends = records.dropFirst().filter { $0.kind == .send && $0.node == event.node && $0.peer != nil }
    guard let first = sends.first, let node = event.node else { return nil }
    if sends.count == 1, event.kind == .receive, first.peer == event.peer {
      return "\(roster.name(node)) replies \(first.roundedText.trimmingPrefix("reply "))."
    }
    var kinds: [String] = []
    var names: [String] = []
    for send in sends {
      let message = send.message.map(send.labels.applied)
      let name = sends.count == 1 ? message?.kindAndNumber : message?.kind
      let kind = (namesMessagesByPayload ? send.payload?.name : name) ?? send.roundedText
      if !kinds.contains(kind) { kinds.append(kind) }
      if let name = send.peer.map(roster.name), !names.contains(name) { names.append(name) }
    }
    let maxNames = 4
    let remaining = names.count - maxNames
    let recipients =
      names.prefix(maxNames).joined(separator: ", ") + (remaining > 0 ? " and \(remaining) more" : "")
    return "\(roster.name(node)) sends \(kinds.joined(separator: ", ")) to \(recipients)."
  }

  /// Describes the messages that were lost as they were sent.
  private func describeLosses() -> String? {
    let losses = records.dropFirst().filter { $0.kind == .lost }
    guard let first = losses.first else { return nil }
    var names: [String] = []
    for loss in losses {
      if let name = loss.peer.map(roster.name), !names.contains(name) { names.append(name) }
    }
    let reason = names.count == 1 ? first.lossText.map { ": \($0)" } ?? "" : ""
    return "Traffic to \(names.joined(separator: ", ")) is lost\(reason)."
  }
}

/// A short description of how a value changed.
struct ValueDifference {
  /// The new value, or for a list that grew, the added entries.
  let text: String
  /// Whether the value is a list that was appended to.
  let isAppend: Bool
  /// Whether the new value is missing, or is an empty string, list or table.
  let isEmpty: Bool

  init(of new: Value?, comparedTo old: Value?) {
    let emptyValues: [Value] = [.none, .text(""), .list([]), .table([])]
    isEmpty = emptyValues.contains(new ?? Value.none)
    if case .list(let before)? = old, case .list(let after)? = new, after.count > before.count,
      Array(after.prefix(before.count)) == before
    {
      let added = after.dropFirst(before.count)
      text =
        added.count > 3
        ? "\(added.count) more entries"
        : separated(added.map(abbreviated)).truncatedAtWord(to: Self.maxWidth)
      isAppend = true
      return
    }
    isAppend = false
    if case .list(let items)? = new, abbreviated(.list(items)).columns > Self.maxWidth, items.count > 1,
      let last = items.last
    {
      text = "\(items.count) entries, the last \(abbreviated(last).truncatedAtWord(to: Self.maxWidth))"
      return
    }
    text = new.map(abbreviated)?.truncatedAtWord(to: Self.maxWidth) ?? ""
  }

  /// The maximum width of a value, in columns.
  private static let maxWidth = 40
}
