/// The contents of all messages of a run, and their descriptions for people.
struct MessageContents<S: System>: Sendable {
  /// The content of a message as its receiver gets it.
  enum Received {
    case message(S.Process.Message)
    case request([Word], CallID)
    case reply(Reply, CallID)
  }
  fileprivate let sent: ChunkedArray<SentMessage>
  fileprivate let messages: ChunkedArray<S.Process.Message>
  fileprivate let calls: ChunkedArray<ClientMessage>
  fileprivate let kindCount: Int
  fileprivate let chances: MessageChances
  fileprivate let roster: Roster

  /// The content of the message at an index of `Trace.messages`.
  func received(_ place: Int) -> Received {
    let message = sent[place]
    if message.isCorrupt { return damaged(place) }
    if message.kind < kindCount { return .message(messages[Int(message.content)]) }
    switch calls[Int(message.content)] {
    case .request(let words, let call): return .request(words, call)
    case .reply(let reply, let call): return .reply(reply, call)
    }
  }

  /// The content of a damaged message: what the system makes of the original. The random numbers for this
  /// depend on the name of the original, so the result is the same each time.
  func damaged(_ place: Int) -> Received {
    let origin = Int(sent[place].content)
    let whole = received(origin)
    guard let damage = S.damage else { return whole }
    var random = chances.chance(of: sent[origin]).generator(.corruption)
    switch whole {
    case .message(let message):
      guard case .message(let changed) = damage(.message(message), &random) else { return whole }
      return .message(changed)
    case .request(let words, let call):
      guard case .request(let changed) = damage(.request(words), &random) else { return whole }
      return .request(changed, call)
    case .reply(var reply, let call):
      guard case .reply(let changed) = damage(.reply(reply.value), &random) else { return whole }
      reply.value = changed
      return .reply(reply, call)
    }
  }

  func payload(_ place: Int) -> Payload {
    switch received(place) {
    case .message(let message): return Describer(roster: roster).payload(of: message)
    case .request(let words, _):
      return Payload(words.first?.text ?? "", words.dropFirst().map { .init(nil, .text($0.text)) })
    case .reply(let reply, _):
      let value = reply.value.named(in: roster)
      let hasValue = value != .none
      let status = reply.status
      let context = (reply.context?.words ?? []).map { Payload.Part(nil, .text($0.text)) }
      if case .ok = status { return Payload("reply", [.init(nil, hasValue ? value : .text("ok"))] + context) }
      let word = Value.text(hasValue ? "\(status.text):" : status.text)
      return Payload("reply", [.init(nil, word)] + (hasValue ? [.init(nil, value)] : []) + context)
    }
  }
}

extension Simulation {
  var contents: MessageContents<S> {
    MessageContents(
      sent: core.trace.messages, messages: messages, calls: core.trace.calls,
      kindCount: core.messageKindCount, chances: core.network.chances, roster: core.setup.roster)
  }
  /// Returns descriptions of the messages that are in the trace now.
  var payloads: MessagePayloads {
    let contents = contents
    return { contents.payload(Int($0)) }
  }
}
