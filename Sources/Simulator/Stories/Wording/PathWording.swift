import Engine
import Figures
import Sessions

/// Puts a request's path into words, for Space-time and for plain mode.
///
/// The ending is one sentence, about the furthest point that the last attempt got to. It may be followed by
/// what the user got, whether the request took effect anyway, and how things stood at the time.
package struct PathWording {
  private typealias Hop = RequestPath.Hop

  private let path: RequestPath
  private let world: any World
  private let circumstances: Circumstances?

  package init(_ path: RequestPath, in world: any World, circumstances: Circumstances? = nil) {
    self.path = path
    self.world = world
    self.circumstances = circumstances
  }

  /// Says which request it is, such as `west's request to write "book"`.
  package var subject: String {
    if case .operation(let number) = path.choice {
      return RequestSentence(world.operation(number), in: world).subject
    }
    return "\(path.sample?.name ?? "a request"), starting at \(client)"
  }

  package var ending: String {
    let effect = path.tookEffectAnyway ? "It took effect anyway." : nil
    return [furthestPoint, earlierAttempt, result, effect, standing, repairs, omission].compactMap(\.self)
      .joined(
        separator: " ")
  }

  /// A sentence on the messages that matter but aren't drawn, if there are any.
  package var omission: String? {
    if path.isCutShort { return "It set off more messages than are shown." }
    guard path.unshownAnswerCount > 0, case .answered(let answer) = path.ending else { return nil }
    let count = path.unshownAnswerCount
    let verb = inflected("isn't", plural: "aren't", for: count)
    return "\(world.name(answer.node)) may also have counted \(counted(count, "answer")) that \(verb) shown."
  }

  private var client: String { world.name(path.client) }
  private var isOver: Bool { path.finish != nil }

  /// How long the client waited, such as ` after 22 ms`.
  private var after: String {
    let delay = (path.finish?.time ?? path.start) - path.start
    return delay > .zero ? " after \(abbreviated(delay))" : ""
  }

  // MARK: The furthest point

  /// Nil for a sample that its own node turned away, since the `result` then says it all.
  private var furthestPoint: String? {
    if let outcome = path.sample?.end?.outcome {
      if outcome == .served { return "It succeeded\(after)." }
      if path.hops.isEmpty, result != nil { return nil }
    } else if case .answered(let answer) = path.ending, path.finish?.kind == .reply {
      return sentence(for: answer)
    }
    if let finish = path.finish, finish.kind == .crash, case .held = path.ending, !path.ending.namesFault {
      return "It was under way when \(client) crashed at \(storyTimeText(finish.time))."
    }
    return "\(verdict): \(clause(for: path.ending))."
  }

  private var verdict: String {
    guard let finish = path.finish else { return "No answer yet" }
    switch (finish.kind, path.sample?.end?.outcome) {
    case (.timeout, _): return "Timed out\(after)"
    case (.crash, _): return "Still open when \(client) crashed"
    case (.reply, .degraded): return "Served only in part"
    case (.reply, _): return "Failed\(after)"
    }
  }

  private var wasRetried: Bool { path.attempts.count > 1 }
  private var attempt: String { wasRetried ? "its last attempt" : "it" }

  private func clause(for ending: RequestPath.Ending) -> String {
    switch ending {
    case .answered(let answer):
      return "\(reach(answer.node)), which \(verb(for: answer))\(answer.detail.map { ": \($0)" } ?? "")"
    case .replyMissed(let answer, let reply) where reply.transit.sendIndex > path.finish?.record ?? .max:
      let lateness = "\(verb(for: answer)) at \(storyTimeText(reply.transit.start)), too late"
      guard let last = path.attempts.last, !last.isReplyMissed,
        !last.silentNodes.contains(answer.node) || !path.blockage.isEmpty
      else {
        return "\(reach(answer.node)), which \(lateness)"
      }
      if case .held(let hop) = last, hop.transit.name.to == answer.node,
        let cause = hop.fate.explanation(to: world.name(answer.node))
      {
        return "\(attempt) was \(cause). \(world.name(answer.node)) \(lateness)"
      }
      return "\(clause(for: last)), and \(world.name(answer.node)) \(lateness)"
    case .replyMissed(let answer, let reply):
      let receiver = reply.transit.name.to == path.client ? "" : " to \(world.name(reply.transit.name.to))"
      let node = world.name(answer.node)
      return "\(node) \(verb(for: answer)), but the reply\(receiver) \(predicate(of: reply))"
    case .lost(let hop), .held(let hop): return clause(forStopped: hop)
    case .stopped(let outage):
      let event = "\(outage.kind == .down ? "crashed" : "froze") at \(storyTimeText(outage.start))"
      return "\(world.name(outage.node ?? path.client)) had \(attempt), but \(event) without having answered"
    case .unanswered(let nodes): return clause(forUnanswered: nodes)
    }
  }

  /// Says that the request was at a node, such as `its last attempt got as far as n2`.
  private func reach(_ node: NodeID) -> String { reach([node]) }

  private func reach(_ nodes: [NodeID]) -> String {
    if nodes == [path.client] { return "it began at \(client)" }
    if case .degraded = path.sample?.end?.outcome { return "one call got as far as \(world.names(nodes))" }
    return "\(attempt) got as far as \(world.names(nodes))"
  }

  private func clause(forStopped hop: Hop) -> String {
    let (from, to) = (hop.transit.name.from, world.name(hop.transit.name.to))
    switch hop.role {
    case .attempt where wasRetried: return "its last attempt, to \(to), \(predicate(of: hop))"
    case .attempt: return "it was sent to \(to), but \(predicate(of: hop))"
    case .forward: return "\(reach(from)), whose message passing it on to \(to) \(predicate(of: hop))"
    case _ where from == path.client: return "the call from \(client) to \(to) \(predicate(of: hop))"
    default: return "\(reach(from)), whose call to \(to) \(predicate(of: hop))"
    }
  }

  private func clause(forUnanswered nodes: [NodeID]) -> String {
    guard let (node, shortfall, number) = circumstances?.shortfall, number == path.attempts.count else {
      if let node = path.turnedAwayBy { return "\(reach(node)), which turned it away" }
      if let blockage = blockage(at: nodes[0]) { return blockage }
      if nodes == [path.client] { return progressFromOwnNode }
      let hasNot = inflected("hasn't", plural: "haven't", for: nodes.count)
      return "\(reach(nodes)), which \(isOver ? "didn't answer in time" : "\(hasNot) answered")"
    }
    let losses = shortfall == .leader ? nil : lostMessages(of: node, "whose")
    return "\(reach(node)), which \(predicate(for: shortfall))\(losses.map { ", and \($0)" } ?? "")"
  }

  /// A request that begins at a node stays there, so what travels is the messages that the node sends for it.
  private var progressFromOwnNode: String {
    let arrivals = path.hops.filter { $0.wasReceived(by: path.finish?.record ?? .max) }.map(\.transit.name.to)
    let others = arrivals.filter { $0 != path.client }.uniqued().sorted()
    guard !others.isEmpty else {
      return "it \(isOver ? "was" : "is") still waiting at \(client), where it began"
    }
    return "it began at \(client), and got as far as \(world.names(others))"
  }

  private func predicate(for shortfall: Shortfall) -> String {
    guard case .quorum(let needed, let had, let voters) = shortfall else {
      return "\(isOver ? "knew" : "knows") of no leader"
    }
    let size = voters.isEmpty ? "a quorum of \(needed)" : "\(needed) of \(world.names(voters)),"
    let quorum = isOver ? "needed \(size) and had" : "needs \(size) and has"
    return "\(quorum) \(had == 0 ? "none" : "only \(had)")"
  }

  // MARK: Answers

  private func verb(for answer: RequestPath.Answer) -> String {
    switch answer.status {
    case .ok, .pending: "answered"
    case .refused: "refused it"
    case .timeout: "reported a timeout"
    case .unknown: "gave no clear result"
    case .other("error"): "answered with an error"
    case .other(let word): "answered \"\(word)\""
    }
  }

  /// Tells of the answer that ended an operation.
  private func sentence(for answer: RequestPath.Answer) -> String {
    let node = world.name(answer.node)
    let detail = answer.detail.map { ": \($0)" } ?? ""
    if answer.status == .ok {
      let quorum = path.hops.filter { $0.role == .counted }.map(\.transit.name.from).uniqued().sorted()
      let basis = quorum.isEmpty ? "" : " \(node) had waited to hear from \(world.names(quorum))."
      let outcome = answer.node == path.client ? "succeeded" : "was answered by \(node)"
      return "It \(outcome)\(after)\(detail).\(basis)"
    }
    if answer.status == .unknown, wasRetried, case .answered(let last)? = path.attempts.last,
      last.status == .refused
    {
      return
        "\(node) refused its last attempt, and \(client) couldn't tell whether an earlier one had worked."
    }
    let reply = "\(node) \(verb(for: answer))\(after)"
    if let losses = lostMessages(of: answer.node, "its") { return "\(reply), and \(losses)." }
    if let blockage = blockage(at: answer.node) { return "\(reply): \(blockage)." }
    guard answer.detail == nil, let (author, text) = path.loggedReason else { return "\(reply)\(detail)." }
    return "\(reply), \(author == answer.node ? "and" : "once \(world.name(author)) had") logged \"\(text)\"."
  }

  // MARK: Messages that didn't arrive

  /// Says where the work on the request was stopped, or returns nil if it wasn't.
  private func blockage(at holder: NodeID) -> String? {
    guard let sender = path.blockage.first?.transit.name.from else { return nil }
    if sender != holder, let losses = lostMessages(of: holder, "whose") {
      return "\(reach(holder)), but \(losses)"
    }
    return lostMessages(of: sender, "whose").map { "\(reach(sender)), \($0)" }
  }

  /// Returns a clause such as `whose messages to n2 and n3 were lost`, if the blockage is next to a node.
  private func lostMessages(of node: NodeID, _ possessive: String) -> String? {
    let isOutgoing = path.blockage.allSatisfy { $0.transit.name.from == node }
    guard !path.blockage.isEmpty, isOutgoing || path.blockage.allSatisfy({ $0.transit.name.to == node })
    else {
      return nil
    }
    let clauses = path.blockage.map(\.fate.kind).uniqued().map { kind in
      let hops = path.blockage.filter { $0.fate.kind == kind }
      let peers = world.names(hops.map { isOutgoing ? $0.transit.name.to : $0.transit.name.from }.sorted())
      let messages = inflected("message", for: hops.count)
      let subject = isOutgoing ? "\(possessive) \(messages) to" : "the \(messages) to it from"
      return "\(subject) \(peers) \(predicate(ofAlike: hops))"
    }
    return clauses.joined(separator: ", and ")
  }

  /// Returns what became of some messages with the same kind of fate, in words that follow their name.
  private func predicate(ofAlike hops: [Hop]) -> String {
    guard hops.count > 1 else { return predicate(of: hops[0]) }
    let fate = hops[0].fate
    switch fate.kind {
    case .lost(.receiverDown): return "were lost because they were down"
    case .waiting(.frozenReceiver), .delayed(.frozenReceiver): return "went unread because they were frozen"
    default:
      let receivers = world.names(hops.map(\.transit.name.to).uniqued().sorted())
      let hasOneCause = hops.allSatisfy { $0.fate.move == fate.move }
      return "were \((hasOneCause ? fate.explanation(to: receivers) : fate.label) ?? "held up")"
    }
  }

  /// Returns what became of a message that didn't arrive in time, in words that follow its name.
  private func predicate(of hop: Hop) -> String {
    let cause = hop.fate.explanation(to: world.name(hop.transit.name.to))
    guard let ending = hop.transit.ending else { return "is still \(cause ?? "on its way")" }
    if ending.kind == .lost { return "was \(cause ?? "lost")" }
    let lateness = "wasn't received until \(storyTimeText(ending.time))"
    return cause.map { "was \($0), and \(lateness)" } ?? lateness
  }

  // MARK: What follows

  /// The system's sentence on what a sample's user got.
  private var result: String? {
    switch path.sample?.end?.outcome {
    case .degraded(let sentence), .failed(let sentence?): sentence
    default: nil
    }
  }

  /// What the last node to have an earlier attempt was waiting for, if a fault stopped the last one.
  private var earlierAttempt: String? {
    guard wasStopped, let (node, shortfall, number) = circumstances?.shortfall, number < path.attempts.count
    else { return nil }
    return "An earlier attempt got as far as \(world.name(node)), which \(predicate(for: shortfall))."
  }

  private var wasStopped: Bool { path.ending.namesFault || path.attempts.last?.namesFault == true }

  /// Whether a fault or a missing quorum leaves some attempt unaccounted for.
  private var needsCircumstances: Bool { !wasStopped || path.attempts.contains { !$0.silentNodes.isEmpty } }

  private var repairs: String? {
    needsCircumstances ? circumstances?.repairedFaults.map { "Earlier, \($0)." } : nil
  }

  /// How things stood at the end of the wait.
  private var standing: String? {
    guard let circumstances, needsCircumstances else { return nil }
    if case .quorum? = circumstances.shortfall?.kind, wasStopped || !path.blockage.isEmpty { return nil }
    let lead = isOver ? "At the time" : "Meanwhile"
    // One fault that the ending has named needn't be named again.
    guard let faults = circumstances.faults, path.blockage.isEmpty || circumstances.faultCount > 1 else {
      return circumstances.condition.map { "\(lead): \($0)" }
    }
    return ["\(lead), \(faults).", circumstances.condition].compactMap(\.self).joined(separator: " ")
  }
}

extension RequestPath.Ending {
  fileprivate var isReplyMissed: Bool { if case .replyMissed = self { true } else { false } }

  /// Whether it's a message that was lost or held up, or a node that stopped.
  fileprivate var namesFault: Bool {
    switch self {
    case .lost, .stopped: true
    case .held(let hop), .replyMissed(_, let hop): hop.isLost || hop.fate.move != nil
    case .answered, .unanswered: false
    }
  }
}
