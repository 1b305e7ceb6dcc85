import Engine
import Figures
import TUI

/// Messages that share one arrow: a broadcast, the replies to one, or repeats of a lost message.
struct SequenceArrow {
  /// There's at least one, and they all have the same label.
  var messages: [SequenceEvents.Message]
  var isBent: Bool

  var first: SequenceEvents.Message { messages[0] }
  var hasSeveralSenders: Bool { messages.contains { $0.name.from != first.name.from } }

  /// How many times the message was sent on each link.
  var repeatCount: Int {
    messages.count { $0.name.from == first.name.from && $0.name.to == first.name.to }
  }

  /// Returns whether this is a routine broadcast that reached and missed the same nodes as an earlier one.
  func failsAgain(like earlier: SequenceArrow) -> Bool {
    guard !isBent, !earlier.isBent, first.label.state == .muted, first.label == earlier.first.label,
      messages.contains(where: \.fate.isLost), messages.count * earlier.repeatCount == earlier.messages.count
    else { return false }
    return messages.allSatisfy { message in
      message.ended != nil && message.name.copy == nil
        && earlier.messages.contains {
          $0.name.from == message.name.from && $0.name.to == message.name.to && $0.fate == message.fate
        }
    }
  }
}

/// One row of a sequence diagram.
struct SequenceRow {
  /// Text that has been given its place in the row.
  struct Label {
    /// The node that the text is about.
    let node: NodeID
    let text: String
    let state: State
    var x: Int

    /// The caption that the text is a wording of, or nil for a chip.
    var caption: Caption?

    var isChip: Bool { caption == nil }
    var extent: ClosedRange<Int> { x...x + text.columns }
  }

  /// The position of the latest step that the row was made for.
  var position: Int

  let time: Instant?
  var arrows: [SequenceArrow] = []
  var departures: [SequenceEvents.Message] = []
  var labels: [Label] = []

  /// The words on a line across all lifelines, or nil in any other row.
  var divider: Caption?

  var messages: [SequenceEvents.Message] { arrows.flatMap(\.messages) }
  var hasMessages: Bool { !arrows.isEmpty || !departures.isEmpty }

  /// The row's arrow, if that's all it has.
  var loneArrow: SequenceArrow? {
    arrows.count == 1 && departures.isEmpty && labels.isEmpty ? arrows[0] : nil
  }

  func hasLabel(at node: NodeID) -> Bool { labels.contains { $0.node == node } }
  func hasRoom(for label: Label) -> Bool { !labels.contains { $0.extent.overlaps(label.extent) } }

  /// Returns whether anything but a lost message happens at a node in this row.
  func involves(_ node: NodeID) -> Bool {
    divider != nil || hasLabel(at: node) || departures.contains { $0.name.from == node }
      || messages.contains { !$0.fate.isLost && ($0.name.from == node || $0.name.to == node) }
  }
}

/// Arranges the steps of a sequence diagram in rows.
struct SequenceRows {
  private(set) var rows: [SequenceRow] = []
  private let columns: SequenceColumns

  /// Whether different messages may share an arrow or a row.
  private let isCompact: Bool

  /// Whether even a broadcast needs an arrow for each message, since sharing would blur the order of events.
  private let isExact: Bool

  /// How many rows back to look for an arrow to share.
  private static let maxLookback = 6

  init(_ steps: [SequenceStep], columns: SequenceColumns, isCompact: Bool, isExact: Bool) {
    self.columns = columns
    self.isCompact = isCompact && !isExact
    self.isExact = isExact
    // The marks that were caused by the delivery of a message.
    var reactions: [SequenceEvents.Mark] = []
    var receives: Set<Int> = []
    for step in steps {
      switch step.content {
      case .arrow(let message, let isBent) where isVisible(message):
        add(SequenceArrow(messages: [message], isBent: isBent), step)
        if message.fate == .delivered, let index = message.ended?.index { receives.insert(index) }
      case .departure(let message) where isVisible(message): addDeparture(message, step)
      case .mark(let mark) where receives.contains(step.position): reactions.append(mark)
      case .mark(let mark): add(label(mark.caption, beside: mark.node), step)
      case .fault(let node, let caption): add(chip(caption, on: node), step)
      case .network(let isHealed):
        let caption =
          isHealed
          ? Caption("network healed", or: "healed", state: .good)
          : Caption("network partitioned", or: "partition", state: .bad)
        rows.append(SequenceRow(position: step.position, time: step.time, divider: caption))
      case .divider(let caption):
        rows.append(SequenceRow(position: step.position, time: step.time, divider: caption))
      case .arrow, .departure: break
      }
    }
    // An arrow can still grow while steps are added, so its surroundings are only known now.
    for mark in reactions { attach(mark) }
    if self.isCompact { mergeRepeatedBroadcasts() }
    rows = rows.flatMap(branchingOffLosses)
  }

  /// Returns the row that shows the event at a trace index, or else the first row after it.
  func row(at index: Int) -> Int {
    rows.firstIndex { $0.messages.contains { $0.fate == .delivered && $0.ended?.index == index } }
      ?? rows.firstIndex { $0.position >= index || $0.messages.contains { $0.sent.index == index } }
      ?? rows.count
  }

  private func isVisible(_ message: SequenceEvents.Message) -> Bool {
    message.name.from != message.name.to && columns.x(of: message.name.from) != nil
      && columns.x(of: message.name.to) != nil
  }

  // MARK: Arrows

  private mutating func add(_ arrow: SequenceArrow, _ step: SequenceStep) {
    let message = arrow.first
    if !arrow.isBent, let (row, index) = arrowToShare(with: message) {
      rows[row].arrows[index].messages.append(message)
      return
    }
    if !arrow.isBent, rows.last?.arrows.isEmpty == true, lastRowSendsBroadcast(of: message) {
      rows[rows.count - 1].arrows.append(arrow)
    } else if let last = rows.last, isCompact, !arrow.isBent,
      continues(last, with: message) || fitsBesideHeldMessage(message, in: last)
    {
      rows[rows.count - 1].arrows.append(arrow)
    } else {
      rows.append(SequenceRow(position: step.position, time: step.time, arrows: [arrow]))
    }
  }

  /// Counts a broadcast's repeats on one arrow while a fault lasts, or they'd scroll away what led up to it.
  private mutating func mergeRepeatedBroadcasts() {
    rows = rows.reduce(into: []) { merged, row in
      if let arrow = row.loneArrow, let earlier = merged.last?.loneArrow, arrow.failsAgain(like: earlier) {
        merged[merged.count - 1].arrows[0].messages += arrow.messages
      } else {
        merged.append(row)
      }
    }
  }

  /// Moves a broadcast's lost messages to a branch below it, if others go past them. On one line, they'd look
  /// like a single message that was both lost and delivered. A group's close tips read as a list.
  private func branchingOffLosses(from row: SequenceRow) -> [SequenceRow] {
    guard row.arrows.count == 1, let arrow = row.arrows.first, arrow.messages.count > 1 else { return [row] }
    func reach(of message: SequenceEvents.Message) -> Int {
      (columns.x(of: message.name.to) ?? 0) * columns.direction(of: message)
    }
    let lost = arrow.messages.filter(\.fate.isLost)
    let others = arrow.messages.filter { !$0.fate.isLost }
    guard let nearest = lost.map(reach).min(), others.contains(where: { reach(of: $0) > nearest }),
      !columns.columns.contains(where: { $0.node == lost[0].name.to && $0.lifeline.group != nil })
    else { return [row] }

    var trunk = row
    trunk.arrows[0].messages = others
    trunk.departures.append(lost[0])
    let branch = SequenceArrow(messages: lost, isBent: true)
    return [trunk, SequenceRow(position: row.position, time: row.time, arrows: [branch])]
  }

  /// Returns whether another message of the same broadcast leaves in the last row, in the same direction.
  private func lastRowSendsBroadcast(of message: SequenceEvents.Message) -> Bool {
    guard !isExact, let row = rows.last else { return false }
    return (row.departures + row.messages).contains {
      $0.isBroadcast(with: message) && columns.direction(of: $0) == columns.direction(of: message)
    }
  }

  /// Finds an earlier arrow that a message can join without jumping over an event at either of its ends.
  private func arrowToShare(with message: SequenceEvents.Message) -> (row: Int, index: Int)? {
    let sender = message.name.from
    for rowIndex in rows.indices.suffix(Self.maxLookback).reversed() {
      let row = rows[rowIndex]
      if let index = row.arrows.firstIndex(where: { canShare($0, with: message) }) {
        return (rowIndex, index)
      }
      // A lost message may jump over its sender's receives, and any other over what happened after its send.
      let canPassSender =
        message.fate.isLost
        ? row.messages.contains { $0.name.to == sender } : isCompact && message.sent.index < row.position
      if row.involves(sender) && !canPassSender || row.involves(message.name.to) { break }
    }
    return nil
  }

  private func canShare(_ arrow: SequenceArrow, with message: SequenceEvents.Message) -> Bool {
    let first = arrow.first
    guard !arrow.isBent, first.label == message.label, first.name.copy == message.name.copy,
      columns.direction(of: first) == columns.direction(of: message)
    else { return false }
    // On the solid line of one that was chosen, a message that's still waiting would look delivered too.
    if first.wasDeliveredByHand, message.fate == .queued { return false }
    let hasSameFate = arrow.messages.allSatisfy { $0.fate == message.fate }
    let isSimultaneous = first.sent.time == message.sent.time
    if arrow.messages.contains(where: { $0.name.from == message.name.from && $0.name.to == message.name.to })
    {
      return hasSameFate && (message.fate.isLost || isSimultaneous)
    }
    guard !isExact, arrow.repeatCount == 1 else { return false }
    let isFanOut = arrow.messages.allSatisfy { $0.name.from == message.name.from }
    let isFanIn = arrow.messages.allSatisfy { $0.name.to == message.name.to }
    return isFanOut && isSimultaneous || isCompact && isFanIn && hasSameFate
  }

  /// Returns whether a message was sent onward, in the same direction, as soon as a row's arrow arrived.
  private func continues(_ row: SequenceRow, with message: SequenceEvents.Message) -> Bool {
    guard let arrow = row.arrows.last, arrow.messages.count == 1, row.departures.isEmpty else { return false }
    return arrow.first.fate == .delivered && arrow.first.name.to == message.name.from
      && arrow.first.ended?.time == message.sent.time
      && columns.direction(of: arrow.first) == columns.direction(of: message)
  }

  /// Returns whether a row has nothing but a held message, between other lifelines than those of `message`.
  private func fitsBesideHeldMessage(_ message: SequenceEvents.Message, in row: SequenceRow) -> Bool {
    guard columns.timeX == nil, row.messages.count == 1, let held = row.messages.first, held.fate == .held
    else { return false }
    func extent(of name: MessageName) -> ClosedRange<Int> {
      let ends = [name.from, name.to].map { columns.x(of: $0) ?? 0 }
      return min(ends[0], ends[1])...max(ends[0], ends[1])
    }
    return !extent(of: held.name).overlaps(extent(of: message.name))
  }

  private mutating func addDeparture(_ message: SequenceEvents.Message, _ step: SequenceStep) {
    // A duplicate branches off from its original.
    let original = rows.lastIndex { row in
      (row.departures + row.messages).contains { $0.sent.index == message.sent.index }
    }
    if let original {
      rows[original].departures.append(message)
    } else if lastRowSendsBroadcast(of: message) {
      rows[rows.count - 1].departures.append(message)
    } else {
      rows.append(SequenceRow(position: step.position, time: step.time, departures: [message]))
    }
  }

  // MARK: Labels

  /// Moves each mark in a state into the row of the message that its node sent next, at the same instant.
  mutating func mergeMarksWithSends(inState state: State) {
    for index in rows.indices.dropLast().reversed() {
      let row = rows[index]
      let next = rows[index + 1]
      guard !row.hasMessages, row.labels.count == 1, let caption = row.labels[0].caption,
        caption.state == state,
        let message = (next.departures + next.messages).first, message.sent.time == row.time,
        next.time == row.time, message.name.from == row.labels[0].node,
        let label = label(caption, beside: message.name.from, direction: -columns.direction(of: message)),
        next.hasRoom(for: label)
      else { continue }
      rows[index + 1].labels.append(label)
      rows.remove(at: index)
    }
  }

  private mutating func add(_ label: SequenceRow.Label?, _ step: SequenceStep) {
    guard let label else { return }
    if let last = rows.last, last.time == step.time, canAdd(label, to: last) {
      rows[rows.count - 1].labels.append(label)
      rows[rows.count - 1].position = step.position
    } else {
      rows.append(SequenceRow(position: step.position, time: step.time, labels: [label]))
    }
  }

  /// Puts a mark next to the head of the arrow that caused it, or else in the row below.
  private mutating func attach(_ mark: SequenceEvents.Mark) {
    let index = row(at: mark.moment.index)
    guard let x = columns.x(of: mark.node), let row = rows[ifPresent: index],
      let cause = row.messages.first(where: { $0.ended?.index == mark.moment.index })
    else { return }
    let isPassedThrough = row.messages.contains { message in
      let farthest = columns.x(of: message.name.to) ?? x
      return (farthest - x) * columns.direction(of: cause) > 0
    }
    if !isPassedThrough, !row.hasLabel(at: mark.node),
      let label = label(mark.caption, beside: mark.node, direction: columns.direction(of: cause))
    {
      rows[index].labels.append(label)
      return
    }
    guard mark.caption.state != .muted, let label = label(mark.caption, beside: mark.node) else { return }
    if let next = rows[ifPresent: index + 1], next.position == row.position, canAdd(label, to: next) {
      rows[index + 1].labels.append(label)
    } else {
      rows.insert(SequenceRow(position: row.position, time: row.time, labels: [label]), at: index + 1)
    }
  }

  private func canAdd(_ label: SequenceRow.Label, to row: SequenceRow) -> Bool {
    !row.hasMessages && !row.involves(label.node) && row.hasRoom(for: label)
  }

  private func chip(_ caption: Caption, on node: NodeID) -> SequenceRow.Label? {
    let text = " \(caption.text) "
    guard let x = columns.x(of: node), text.columns <= columns.area.width else { return nil }
    let left = min(max(columns.area.x, x - text.columns / 2), columns.area.maxX - text.columns)
    return SequenceRow.Label(node: node, text: text, state: caption.state, x: left)
  }

  /// Returns the longest wording that fits between a lifeline and the next one, on either side unless
  /// `direction` names one.
  private func label(_ caption: Caption, beside node: NodeID, direction: Int? = nil) -> SequenceRow.Label? {
    guard let x = columns.x(of: node) else { return nil }
    for text in caption.wordings {
      for direction in direction.map({ [$0] }) ?? columns.labelDirections(at: x) {
        let room = abs(columns.next(after: x, direction: direction) - x) - 4
        guard text.columns <= room else { continue }
        let left = direction > 0 ? x + 3 : x - 2 - text.columns
        return SequenceRow.Label(node: node, text: text, state: caption.state, x: left, caption: caption)
      }
    }
    return nil
  }
}
