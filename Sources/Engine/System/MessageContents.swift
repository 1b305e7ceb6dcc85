/// A snapshot of every message sent in a run, for looking up and describing their contents on demand.
struct MessageContents<S: System>: Sendable {
  /// A message's content as the receiver sees it, after any corruption.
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

  /// Returns the content of the message at an index in `Trace.messages`.
  func received(_ index: Int) -> Received {
    let message = sent[index]
    if message.isCorrupt { return damaged(index) }
    if message.kind < kindCount { return .message(messages[Int(message.content)]) }
    switch calls[Int(message.content)] {
    case .request(let words, let call): return .request(words, call)
    case .reply(let reply, let call): return .reply(reply, call)
    }
  }

  /// Returns the content of a corrupted message, by applying `System.messageCorruption` to the original.
  ///
  /// The random numbers are derived from the original's identity, so every call returns the same result.
  func damaged(_ index: Int) -> Received {
    let originalIndex = Int(sent[index].content)
    let original = received(originalIndex)
    guard let corrupt = S.damage else { return original }
    var random = chances.chance(of: sent[originalIndex]).generator(.corruption)
    switch original {
    case .message(let message):
      guard case .message(let corrupted) = corrupt(.message(message), &random) else { return original }
      return .message(corrupted)
    case .request(let words, let call):
      guard case .request(let corrupted) = corrupt(.request(words), &random) else { return original }
      return .request(corrupted, call)
    case .reply(var reply, let call):
      guard case .reply(let corrupted) = corrupt(.reply(reply.value), &random) else { return original }
      reply.value = corrupted
      return .reply(reply, call)
    }
  }

  /// Describes the message at an index in `Trace.messages` for display.
  func payload(_ index: Int) -> Payload {
    switch received(index) {
    case .message(let message): return Describer(roster: roster).payload(of: message)
    case .request(let words, _):
      return Payload(words.first?.text ?? "", words.dropFirst().map { .init(nil, .text($0.text)) })
    case .reply(let reply, _):
      let value = reply.value.named(in: roster)
      let hasValue = value != .none
      let status = reply.status
      let context = (reply.context?.words ?? []).map { Payload.Part(nil, .text($0.text)) }
      if case .ok = status { return Payload("reply", [.init(nil, hasValue ? value : .text("ok"))] + context) }
      let label = Value.text(hasValue ? "\(status.text):" : status.text)
      return Payload("reply", [.init(nil, label)] + (hasValue ? [.init(nil, value)] : []) + context)
    }
  }
}

extension Simulation {
  var contents: MessageContents<S> {
    MessageContents(
      sent: core.trace.messages, messages: messages, calls: core.trace.calls,
      kindCount: core.messageKindCount, chances: core.network.chances, roster: core.setup.roster)
  }

  /// A function that describes any message sent so far, given its index.
  var payloads: MessagePayloads {
    let store = contents
    return { store.payload(Int($0)) }
  }
}
