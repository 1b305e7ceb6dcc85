import Engine
import Figures
import Sessions

/// Puts a request's path into words, for Space-time and for plain mode.
package struct PathWording {
  private let path: RequestPath
  private let world: any World

  package init(_ path: RequestPath, in world: any World) {
    self.path = path
    self.world = world
  }

  /// Says which request it is, such as `west's request to write "book"`.
  package var subject: String {
    guard case .operation(let number) = path.choice else { return "one request from \(client)" }
    return RequestSentence(world.operation(number), in: world).subject
  }

  /// A few sentences on how the request ended.
  package var ending: String {
    var sentences: [String?]
    switch path.ending {
    case .answered(let answer) where answer.status == .unknown && wasLastAttemptRefused:
      sentences = attempts + ["\(client) couldn't tell whether an earlier attempt had worked.", otherLosses]
    case .answered(let answer):
      sentences = earlierAttempts + [sentence(for: answer), answer.status == .ok ? nil : otherLosses]
    case .replyMissed(let answer, let reply) where reply.transit.sendIndex > path.finish?.record ?? .max:
      let lateness =
        "\(world.name(answer.node)) \(verb(for: answer)) at \(storyTimeText(reply.transit.start)), too late."
      sentences = attempts + [wait, otherLosses, lateness]
    case .replyMissed(let answer, let reply):
      sentences = [
        "\(world.name(answer.node)) \(verb(for: answer)), but the reply \(predicate(of: reply)).", wait,
      ]
    case .lost, .held, .stopped, .unanswered: sentences = attempts + [wait, otherLosses]
    }
    if path.tookEffectAnyway { sentences.append("The request took effect anyway.") }
    return (sentences + [omission]).compactMap(\.self).joined(separator: " ")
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

  /// False if the request was issued directly at a node, or its client has been frozen all along.
  private var wasSent: Bool { path.hops.contains { $0.role == .attempt(1) } }

  /// Says how far the attempts got, with one sentence for those that ended alike.
  private var attempts: [String] {
    guard wasSent else { return [unsentRequest] }
    guard path.attempts.count > 1 else { return ["It \(predicate(of: path.attempts[0], count: 1))."] }
    return sentences(onAttempts: Array(path.attempts.indices))
  }

  /// For a request that was answered on a retry, says what had become of the attempts before that.
  private var earlierAttempts: [String] {
    let reply = path.hops.last { $0.transit.endIndex <= path.finish?.record ?? 0 && $0.role.isReply }
    guard case .reply(_, let attempt)? = reply?.role else { return [] }
    return sentences(onAttempts: Array(path.attempts.indices.prefix(max(0, attempt - 1))))
  }

  private var wasLastAttemptRefused: Bool {
    guard path.attempts.count > 1, case .answered(let answer)? = path.attempts.last else { return false }
    return answer.status == .refused
  }

  private func sentences(onAttempts told: [Int]) -> [String] {
    let predicates = path.attempts.map { predicate(of: $0, count: 1) }
    return told.map { predicates[$0] }.uniqued().map { shared in
      let indices = told.filter { predicates[$0] == shared }
      let numbers = listed(indices.map { "\($0 + 1)" })
      let subject =
        indices.count == predicates.count
        ? "\(indices.count == 2 ? "Both" : "All \(indices.count)") attempts"
        : "\(inflected("Attempt", for: indices.count)) \(numbers)"
      return "\(subject) \(predicate(of: path.attempts[indices[0]], count: indices.count))."
    }
  }

  private var unsentRequest: String {
    guard case .stopped(let outage) = path.attempts[0] else {
      return "\(client) has it, and hasn't answered yet."
    }
    let time = storyTimeText(outage.start)
    if outage.kind == .frozen { return "It's held by \(client), which froze at \(time)." }
    return "It was still open when \(client) crashed at \(time)."
  }

  /// Returns what became of some attempts, in words that follow their name.
  private func predicate(of attempt: RequestPath.Ending, count: Int) -> String {
    switch attempt {
    case .answered(let answer):
      let verb = inflected("was", plural: "were", for: count)
      guard answer.status == .refused else { return "\(verb) answered by \(world.name(answer.node))" }
      return "\(verb) refused by \(world.name(answer.node))\(answer.detail.map { ": \($0)" } ?? "")"
    case .replyMissed(let answer, let reply):
      let replies = inflected("reply", plural: "replies", for: count)
      return "reached \(world.name(answer.node)), whose \(replies) \(predicate(of: reply, count: count))"
    case .lost(let hop), .held(let hop):
      let (from, to) = (world.name(hop.transit.name.from), world.name(hop.transit.name.to))
      guard case .attempt = hop.role else {
        let object = count == 1 ? "it" : "them"
        return "reached \(from), whose message forwarding \(object) to \(to) \(predicate(of: hop))"
      }
      // Retries go to different nodes, so leaving those out lets them share a sentence.
      return path.attempts.count > 1
        ? predicate(of: hop, count: count) : "was sent to \(to), but \(predicate(of: hop))"
    case .stopped(let outage):
      let event = "\(outage.kind == .down ? "crashed" : "froze") at \(storyTimeText(outage.start))"
      return "reached \(world.name(outage.node ?? path.client)), which \(event) without having answered"
    case .unanswered(let node):
      let silence = path.unread.map { "hadn't answered by \(storyTimeText($0.time))" } ?? "hasn't answered"
      return "reached \(world.name(node)), which \(isOver ? "didn't answer in time" : silence)"
    }
  }

  private func verb(for answer: RequestPath.Answer) -> String {
    switch answer.status {
    case .ok: "answered"
    case .refused: "refused it"
    default: "answered \"\(answer.status.text)\""
    }
  }

  private func sentence(for answer: RequestPath.Answer) -> String {
    let node = world.name(answer.node)
    let delay = (path.finish?.time ?? path.start) - path.start
    let wait = delay > .zero ? " after \(abbreviated(delay))" : ""
    let detail = answer.detail.map { ": \($0)" } ?? ""
    let quorum = path.hops.filter { $0.role == .counted }.map(\.transit.name.from).uniqued().sorted()
    let basis = quorum.isEmpty ? "" : " \(node) had waited to hear from \(world.names(quorum))."
    let subject = earlierAttempts.isEmpty ? "It" : "The request"
    return switch answer.status {
    case .ok, .pending: "\(subject) was answered by \(node)\(wait)\(detail).\(basis)"
    case .refused: "\(subject) was refused by \(node)\(wait)\(detail)."
    case .timeout: "\(node) reported a timeout\(wait)\(detail)."
    case .unknown: "\(subject) ended with no clear result from \(node)\(wait)\(detail)."
    case .other(let word): "\(subject) ended with \"\(word)\" from \(node)\(wait)\(detail)."
    }
  }

  /// Returns what became of a message that didn't arrive in time, in words that follow its name.
  ///
  /// - Parameter count: How many such messages the name stands for.
  private func predicate(of hop: RequestPath.Hop, count: Int = 1) -> String {
    let cause = hop.fate.explanation(to: world.name(hop.transit.name.to))
    guard let ending = hop.transit.ending else {
      return count == 1 ? "is still \(cause ?? "on its way")" : "are still \(cause ?? "on their way")"
    }
    let verb = inflected("was", plural: "were", for: count)
    if ending.kind == .lost { return "\(verb) \(cause ?? "lost")" }
    let lateness = "\(verb)n't received until \(storyTimeText(ending.time))"
    return cause.map { "\(verb) \($0), and \(lateness)" } ?? lateness
  }

  private var wait: String? {
    guard let finish = path.finish else {
      // A request that was issued at a node has no client, and a sample's client may have given up unseen.
      return world.roster.isClient(path.client)
        ? "\(isLearner ? "You're" : "\(client) is") still waiting." : nil
    }
    let subject = isLearner ? "You" : client
    switch finish.kind {
    case .reply: return nil
    case .timeout:
      let time = storyTimeText(finish.time)
      guard case .sample = path.choice else { return "\(subject) gave up at \(time)." }
      return "\(subject) gave up on it at \(time). Any retry is shown as another request."
    case .crash: return wasSent ? "\(subject) crashed at \(storyTimeText(finish.time))." : nil
    }
  }

  private var isLearner: Bool { client == "you" }

  /// For a request that didn't succeed, the main ways in which its other messages were stopped meanwhile.
  private var otherLosses: String? {
    let deadline = path.finish?.record ?? .max
    let stopped = path.hops.filter { hop in
      guard hop.role == .other, hop.transit.sendIndex < deadline else { return false }
      if hop.transit.outcome == .lost { return hop.transit.endIndex <= deadline }
      return hop.fate.move != nil && hop.transit.endIndex >= deadline
    }
    let causes = stopped.compactMap { $0.fate.explanation(to: world.name($0.transit.name.to)) }
    let tallies = causes.uniqued().map { cause in (cause: cause, count: causes.count { $0 == cause }) }
    let main = tallies.sorted { $0.count > $1.count }.prefix(2)
    guard !main.isEmpty else { return nil }
    var clauses = main.enumerated().map { index, tally in
      let subject =
        index == 0 ? "\(counted(tally.count, "message")) that the request set off" : "\(tally.count)"
      return "\(subject) \(inflected("was", plural: "were", for: tally.count)) \(tally.cause)"
    }
    let rest = causes.count - main.map(\.count).reduce(0, +)
    if rest > 0 { clauses.append("\(counted(rest, "other was", plural: "others were")) stopped too") }
    return "\(isOver ? "In that time, " : "")\(clauses.joined(separator: ", and "))."
  }
}

extension RequestPath.Hop.Role {
  fileprivate var isReply: Bool { if case .reply = self { true } else { false } }
}

extension MessageFate {
  /// A few words for beside the message's arrow, or nil if nothing happened to it.
  package var label: String? {
    switch kind {
    case .lost(.random): "lost by the network"
    case .lost(.cut), .lost(.messageKindCut): "lost on a cut link"
    case .lost(.partition): "lost in the partition"
    case .lost(.receiverDown): "lost: the receiver was down"
    case .lost(.receiverCrashed): "lost when the receiver crashed"
    case .lost(.dropped): "dropped"
    case .lost(.corrupted): "discarded as corrupt"
    case .waiting(.frozenReceiver), .delayed(.frozenReceiver): "held by a frozen receiver"
    case .waiting(.busyReceiver), .waiting(.manualDelivery): "waiting to be handled"
    case .waiting(.hold), .delayed(.hold): "held"
    case .waiting(.clog), .delayed(.clog): "stuck on a clogged link"
    case .inTransit, .waiting(.slowLink): "on its way"
    case .altered: "corrupted"
    case .duplicated: "a duplicate"
    case .delayed(.slowLink): "on a slow link"
    case .delayed(.busyReceiver), .delayed(.manualDelivery), .delivered: nil
    }
  }

  /// Returns what stopped the message and when that began, in words that follow "was" or "is". It's nil if
  /// nothing did.
  func explanation(to receiver: String) -> String? {
    let time = move.map { storyTimeText($0.time) }
    switch (kind, time) {
    case (.lost(.partition), let time?): return "lost in the partition that began at \(time)"
    case (.lost(.cut), let time?), (.lost(.messageKindCut), let time?):
      return "lost on a link that was cut at \(time)"
    case (.lost(.receiverDown), let time?): return "lost because \(receiver) had been down since \(time)"
    case (.lost(.receiverCrashed), let time?):
      return "erased from \(receiver)'s queue by its crash at \(time)"
    case (.lost(.random), let time?): return "lost on a link that was made lossy at \(time)"
    case (.lost(.dropped), let time?): return "dropped by the move at \(time)"
    case (.lost(.corrupted), let time?): return "corrupted by the move at \(time), and discarded"
    case (.lost, _): return label
    case (.waiting(let holdup), _), (.delayed(let holdup), _):
      return Self.explanation(of: holdup, since: time, at: receiver)
    case (.inTransit, _), (.altered, _), (.duplicated, _), (.delivered, _): return nil
    }
  }

  private static func explanation(of holdup: Holdup, since time: String?, at receiver: String) -> String {
    let when = time.map { " at \($0)" } ?? ""
    return switch holdup {
    case .frozenReceiver: "held by \(receiver), which froze\(when)"
    case .busyReceiver: "queued at \(receiver)" + (time == nil ? "" : ", which was slowed down\(when)")
    case .hold: "held back by the move\(when)"
    case .clog: "stuck on a link that stalled\(when)"
    case .slowLink: "on a link that was slowed down\(when)"
    case .manualDelivery: "waiting to be delivered by hand"
    }
  }
}
