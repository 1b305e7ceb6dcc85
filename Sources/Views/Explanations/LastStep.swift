import Engine
import Sessions
import TUI
import Wording

/// The last event of a run, together with its immediate effects.
struct LastStep {
  /// The event, followed by its effects.
  let lines: [TraceView]
  private let roster: Roster

  /// Returns nil if nothing has happened yet.
  init?(in world: any World) {
    guard world.traceCount > 0 else { return nil }
    let last = world.traceCount - 1
    let time = world.traceEvent(last).time
    var first = last
    while first > 0, last - first < Self.limit, Self.follows(first, in: world) {
      let isPart = Self.follows(first - 1, in: world) || Self.begins(world.traceKind(first - 1))
      guard isPart, world.traceEvent(first - 1).time == time else { break }
      first -= 1
    }
    lines = (first...last).map(world.traceLine)
    roster = world.roster
  }
  /// The most effects that are collected.
  private static let limit = 200
  private static func follows(_ index: Int, in world: any World) -> Bool {
    switch world.traceKind(index) {
    case .send, .note, .outcome, .violation: return true
    case .lost:
      // A message on a blocked link is lost the moment it is sent.
      guard index > 0, world.traceKind(index - 1) == .send else { return false }
      return world.traceEvent(index - 1).message == world.traceEvent(index).message
    default: return false
    }
  }
  private static func begins(_ kind: TraceView.Kind) -> Bool {
    switch kind {
    case .command, .boot, .receive, .serve, .timer: true
    default: false
    }
  }

  var time: Instant { lines[0].time }

  /// Describes the event, followed by the node's notes, its state changes and the messages it sent.
  ///
  /// - Parameter old: the node's state before the event, or nil to leave out the changes.
  func sentence(after old: Inspection?, in world: any World) -> String {
    let head = lines[0]
    let notes = lines.dropFirst().filter { $0.kind == .note }.map(\.words)
    let others = lines.dropFirst().filter { $0.kind == .outcome || $0.kind == .violation }
    var sentences = [head.sentence]
    if let node = head.node, !notes.isEmpty, head.kind != .note {
      sentences.append("\(roster.name(node)) \(notes.prefix(3).joined(separator: "; ")).")
    } else if head.kind == .command, let reason = notes.first {
      sentences.append(reason.capitalisedFirst + ".")
    }
    if let news = news(since: old, in: world) { sentences.append(news) }
    if let sent = sent(by: head) { sentences.append(sent) }
    if let lost = lost() { sentences.append(lost) }
    sentences += others.prefix(2).map(\.sentence)
    return sentences.joined(separator: " ")
  }

  /// `Now role primary, epoch 2, cart=book in log.`: at most three fields that the event changed.
  private func news(since old: Inspection?, in world: any World) -> String? {
    guard let old, let node = lines[0].node, let new = world.node(node).inspection else { return nil }
    let changed = new.fields.compactMap { field -> String? in
      guard let before = old[field.name], before != field.value else { return nil }
      let news = ValueDifference(of: field.value, after: before)
      return news.isMore ? "\(news.text) in \(field.name)" : "\(field.name) \(news.text)"
    }
    return changed.isEmpty ? nil : "Now \(changed.prefix(3).joined(separator: ", "))."
  }

  /// `It answers ack epoch=2.`, `It sends syncLog, heartbeat to n1, n3.`
  private func sent(by head: TraceView) -> String? {
    let sends = lines.dropFirst().filter { $0.kind == .send && $0.node == head.node && $0.other != nil }
    guard let first = sends.first, let node = head.node else { return nil }
    if sends.count == 1, head.kind == .receive, first.other == head.other {
      return "\(roster.name(node)) replies \(first.words)."
    }
    var kinds: [String] = []
    var names: [String] = []
    for send in sends {
      let kind = (sends.count == 1 ? send.message?.numbered : send.message?.kind) ?? send.words
      if !kinds.contains(kind) { kinds.append(kind) }
      if let name = send.other.map(roster.name), !names.contains(name) { names.append(name) }
    }
    let most = 4
    let rest = names.count - most
    let whom = names.prefix(most).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    return "\(roster.name(node)) sends \(kinds.joined(separator: ", ")) to \(whom)."
  }

  /// Describes the messages that were lost as they were sent.
  private func lost() -> String? {
    let losses = lines.dropFirst().filter { $0.kind == .lost }
    guard let first = losses.first else { return nil }
    var names: [String] = []
    for loss in losses {
      if let name = loss.other.map(roster.name), !names.contains(name) { names.append(name) }
    }
    let reason = names.count == 1 ? first.lossText.map { ": \($0)" } ?? "" : ""
    return "Traffic to \(names.joined(separator: ", ")) is lost\(reason)."
  }
}

/// A short description of how a value changed.
struct ValueDifference {
  /// The new value, or for a list that grew, the added entries.
  let text: String
  let isMore: Bool

  init(of new: Value?, after old: Value?) {
    if case .list(let before)? = old, case .list(let after)? = new, after.count > before.count,
      Array(after.prefix(before.count)) == before
    {
      let added = after.dropFirst(before.count)
      text =
        added.count > 3
        ? "\(added.count) more entries" : added.map(brief).joined(separator: " ").cut(to: Self.limit)
      isMore = true
      return
    }
    isMore = false
    if case .list(let items)? = new, brief(.list(items)).columns > Self.limit, let last = items.last {
      text = "\(items.count) entries, the last \(brief(last).cut(to: Self.limit))"
      return
    }
    text = new.map(brief)?.cut(to: Self.limit) ?? ""
  }
  private static let limit = 40

  var isEmpty: Bool { text.isEmpty || text == "-" }
}
