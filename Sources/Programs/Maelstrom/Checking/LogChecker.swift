import Engine

/// Checks `kafka`: everyone must see the same messages at the same offsets, in order, with none left out.
///
/// Offsets may have gaps, and a poll may lag behind until the final phase. The kinds of failure have the
/// names that Maelstrom uses, where it has one.
struct LogChecker {
  /// A claim, by a send or a poll, that a log holds a message at an offset.
  private struct Entry {
    let offset: Int
    let message: Int
    let witness: Exchange
  }

  /// The part of a successful poll that's about one log.
  private struct Poll {
    let key: String
    /// The offset that was asked for, or nil if the log wasn't.
    let start: Int?
    let entries: [Entry]
    let exchange: Exchange

    func missing(_ entry: Entry) -> MissingValue {
      MissingValue(value: entry.message, nodes: [exchange.operation.node], read: exchange.operation.number)
    }
  }

  private let exchanges: [Exchange]
  private var polls: [Poll] = []
  /// Every attempt to send to each log, in order.
  private var sends: [String: [Exchange]] = [:]

  init(_ exchanges: [Exchange]) {
    self.exchanges = exchanges
    for exchange in exchanges {
      if let key = exchange.request["key"]?.string { sends[key, default: []].append(exchange) }
      guard exchange.isAcknowledged, let logs = exchange.reply["msgs"]?.object else { continue }
      let starts = exchange.request["offsets"]?.object ?? [:]
      for key in Set(starts.keys).union(logs.keys).sorted() {
        let entries = (logs[key]?.array ?? []).compactMap { pair -> Entry? in
          guard let offset = pair[0]?.int, let message = pair[1]?.int else { return nil }
          return Entry(offset: offset, message: message, witness: exchange)
        }
        polls.append(Poll(key: key, start: starts[key]?.int, entries: entries, exchange: exchange))
      }
    }
  }

  func check(_ verdict: inout WorkloadVerdict) {
    let pollsByKey = Dictionary(grouping: polls, by: \.key)
    var acknowledgedCount = 0
    var unseenCount = 0
    for key in Set(sends.keys).union(pollsByKey.keys).sorted() {
      let polls = pollsByKey[key] ?? []
      let acknowledged = (sends[key] ?? []).compactMap { send -> Entry? in
        guard send.isAcknowledged, let offset = send.reply["offset"]?.int,
          let message = send.request["msg"]?.int
        else { return nil }
        return Entry(offset: offset, message: message, witness: send)
      }
      let log = reconstruct(key, from: acknowledged + polls.flatMap(\.entries), &verdict)
      checkOrigins(of: log, key: key, &verdict)
      checkOrder(ofSends: acknowledged, key: key, &verdict)
      for poll in polls { check(poll, against: log, &verdict) }
      let seen = Set(polls.filter(\.exchange.isFinal).flatMap(\.entries).map(\.offset))
      acknowledgedCount += acknowledged.count
      unseenCount += acknowledged.count { !seen.contains($0.offset) }
    }
    CommitChecker(exchanges).check(&verdict)
    verdict.count("acknowledged sends", acknowledgedCount)
    verdict.count("unseen", unseenCount)
    if acknowledgedCount == 0 {
      verdict.unknownReason = "No message was ever stored, so there's nothing to check. Try a longer run."
    } else if unseenCount > 0 {
      verdict.unknownReason = "The final polls didn't reach the end of every log, so messages could be lost."
    }
  }

  /// Returns the first claim about each offset, in order of offset, and reports claims that conflict.
  private func reconstruct(_ key: String, from claims: [Entry], _ verdict: inout WorkloadVerdict) -> [Entry] {
    var entries: [Int: Entry] = [:]
    for claim in claims {
      guard let first = entries[claim.offset] else {
        entries[claim.offset] = claim
        continue
      }
      guard first.message != claim.message else { continue }
      verdict.fail(
        "inconsistent-offsets",
        "Offset \(claim.offset) of log \(Self.name(key)) holds two different messages.",
        evidence: Self.evidence(first, claim),
        because: "That puts both \(first.message) and \(claim.message) there. All nodes have to agree on "
          + "who gets each offset, and it can never be given out again.")
    }
    return entries.values.sorted { $0.offset < $1.offset }
  }

  /// Requires each message in a log to come from a send of its own.
  private func checkOrigins(of log: [Entry], key: String, _ verdict: inout WorkloadVerdict) {
    let attempts = Dictionary(grouping: sends[key] ?? []) { $0.request["msg"]?.int }
    var copies: [Int: [Entry]] = [:]
    for entry in log {
      let subject = "Message \(entry.message) is at offset \(entry.offset) of log \(Self.name(key))"
      let candidates = (attempts[entry.message] ?? []).filter { !entry.witness.precedes($0) }
      let possibleCount = candidates.count { !$0.isRefused }
      copies[entry.message, default: []].append(entry)
      if candidates.isEmpty {
        verdict.fail(
          "unexpected-message", "\(subject), but no client had sent it there.", evidence: [entry.witness],
          mayBeStale: false,
          because: "Check that each pair is [offset, message], in that order, and that logs are kept apart.")
      } else if possibleCount == 0 {
        verdict.fail(
          "aborted-read", "\(subject), although it had been refused.",
          evidence: [candidates[0], entry.witness], mayBeStale: false, because: ErrorCode.definiteErrorAdvice)
      } else if let copies = copies[entry.message], copies.count > possibleCount {
        verdict.fail(
          "duplicate", "\(subject), and also at offset \(copies[0].offset).",
          evidence: Self.evidence(copies[0], entry),
          because: "One send was appended twice. Check what happens when a node retries an append that had "
            + "in fact succeeded.")
      }
    }
  }

  private func checkOrder(ofSends sends: [Entry], key: String, _ verdict: inout WorkloadVerdict) {
    var latest: [String: Entry] = [:]
    for send in sends {
      guard let previous = latest.updateValue(send, forKey: send.witness.client),
        previous.witness.precedes(send.witness), send.offset < previous.offset
      else { continue }
      verdict.fail(
        "nonmonotonic-send", "The offsets in log \(Self.name(key)) went backward.",
        evidence: [previous.witness, send.witness],
        because: "A log only grows at its end, so a client's later message must get a higher offset.")
    }
  }

  private func check(_ poll: Poll, against log: [Entry], _ verdict: inout WorkloadVerdict) {
    let subject = "A poll of log \(Self.name(poll.key)) at \(poll.exchange.node)"
    guard let start = poll.start else { return }
    let offsets = poll.entries.map(\.offset)
    guard offsets.first ?? start >= start, zip(offsets, offsets.dropFirst()).allSatisfy(<) else {
      return verdict.fail(
        "nonmonotonic-poll", "\(subject) returned offsets \(listedBriefly(offsets.map(String.init))).",
        evidence: [poll.exchange],
        because: "They must be in ascending order and start at \(start) or later, or a consumer would "
          + "process messages twice or out of order.")
    }
    let expected = log[log.partitioningIndex { $0.offset >= start }...]
    if let skipped = zip(expected, offsets).first(where: { $0.offset != $1 })?.0 {
      verdict.fail(
        "poll-skip", "\(subject) skipped message \(skipped.message) at offset \(skipped.offset).",
        evidence: [skipped.witness, poll.exchange], missing: poll.missing(skipped),
        because: "It returned later messages, so the consumer moves on and never sees that one. A poll may "
          + "stop early, but it can't leave a hole.")
    } else if offsets.isEmpty, poll.exchange.isFinal,
      let lost = expected.first(where: { $0.witness.precedes(poll.exchange) })
    {
      verdict.fail(
        "lost-write", "\(subject) never returned message \(lost.message) at offset \(lost.offset).",
        evidence: [lost.witness, poll.exchange], missing: poll.missing(lost),
        because: "Every fault had healed by then, and the node still had nothing from offset \(start) on.")
    }
  }

  /// Returns the exchanges behind two claims in the order they ended, or just one if it made both.
  private static func evidence(_ first: Entry, _ second: Entry) -> [Exchange] {
    guard first.witness.operation.number != second.witness.operation.number else { return [first.witness] }
    return [first.witness, second.witness].sorted { $0.endTime < $1.endTime }
  }

  /// Quotes a log's key, which may come from a node.
  static func name(_ key: String) -> String { JSON.string(key).excerpt() }
}
