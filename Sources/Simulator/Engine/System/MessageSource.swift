/// The messages in a run's trace, with what their system knows about them.
package protocol MessageSource {
  /// Whether the system's messages are `CallTagged`.
  var tagsCalls: Bool { get }

  /// See `CallTagged.isUnderLoad`.
  var isUnderLoad: Bool { get }

  var samples: SampleLog { get }

  /// See `CallTagged.sampling`.
  var sampling: RequestSampling { get }

  /// How many messages have been sent, without the copies that the network made.
  var sentMessageCount: Int { get }

  /// Returns the calls that were made for a sampled request, in order, reading the records below `limit`.
  func calls(for request: SampledRequest, upTo limit: Int) -> [TaggedCall]

  /// Returns what keeps a running node from answering an operation that it has, if it says.
  func shortfall(of operation: Int, at node: NodeID) -> Shortfall?

  /// Returns the message that a record sent, as it was at that moment, or nil if the record isn't a send.
  func message(ofRecord index: Int) -> MessageSnapshot?

  /// Returns the tag of the message that a record is about, if it has one.
  func callTag(ofRecord index: Int) -> CallTag?

  /// Returns the records in which an operation's requests and replies were sent, received or lost while its
  /// client was waiting. There's a list for each attempt.
  func recordsByAttempt(of operation: Operation) -> [[Int]]

  // MARK: Following messages

  /// Returns the delivery, timer, request or start that a node was handling when it wrote a record.
  func handler(ofRecord index: Int) -> Int?

  /// Returns the records in which a node sent something while it was handling the one at `index`.
  func sends(ofHandler index: Int) -> [Int]

  /// Returns the record that sent the message which a record is about. A duplicate has its original's.
  func send(ofRecord index: Int) -> Int?

  /// Returns the records in which a message, or any duplicate of it, was received or lost.
  func endings(ofSend index: Int) -> [Int]

  /// Returns the part that a record's message plays in a client's request, if it's the request or a reply.
  func role(ofRecord index: Int) -> RequestRole?

  /// Returns those of some records that send an operation's request or a reply to it, or that hand it to the
  /// node where it was issued.
  func clientRecords(of operation: Int, in range: Range<Int>) -> [Int]

  /// Returns those of some records that send a `RequestCarrying` message for an operation.
  func sends(carrying operation: Int, in range: Range<Int>) -> [Int]

  /// Returns the records in which a node received the answers that it counted toward a reply, or nil if it
  /// didn't say.
  ///
  /// - Parameter index: The record that sends the reply, or that ends an operation which has no client.
  func answersCounted(for operation: Int, atRecord index: Int) -> [Int]?
}

extension Simulation: MessageSource {
  package var tagsCalls: Bool { N.Message.self is any CallTagged.Type }
  package var isUnderLoad: Bool { (N.Message.self as? any CallTagged.Type)?.isUnderLoad ?? false }
  package var samples: SampleLog { core.trace.samples }
  package var sampling: RequestSampling {
    (N.Message.self as? any CallTagged.Type)?.sampling ?? .everyRequest
  }
  package var sentMessageCount: Int { core.sentCounts.total }

  package func shortfall(of operation: Int, at node: NodeID) -> Shortfall? {
    guard !roster.isClient(node) else { return nil }
    return (replicas[node.index].process as? any RequestHolding)?.shortfall(of: operation)
  }

  package func message(ofRecord index: Int) -> MessageSnapshot? {
    let record = core.trace.records[index]
    guard record.kind == .send else { return nil }
    let header = core.trace.messages[Int(record.content)]
    let time = Instant(microseconds: record.time)
    let isReply = header.kind == core.kinds.count - 1
    var message = MessageSnapshot(
      name: core.name(of: header), index: record.content, payloads: payloads, sentAt: time, due: time,
      progress: 0, isRequest: header.kind >= core.nodeMessageKindCount && !isReply, isReply: isReply,
      willBeBlocked: false, labels: schema.labels)
    message.nodeMessages = nodeMessages
    if message.isRequest || isReply { message.describe(core.trace.clientMessages[Int(header.content)]) }
    return message
  }

  package func callTag(ofRecord index: Int) -> CallTag? {
    (content(ofRecord: index)?.message as? any CallTagged)?.callTag
  }

  package func recordsByAttempt(of operation: Operation) -> [[Int]] {
    let store = messageStore
    var attempts = Array(repeating: [Int](), count: operation.attempts)
    for index in operation.startTraceIndex..<(operation.endTraceIndex ?? traceCount) {
      let record = core.trace.records[index]
      guard record.kind == .send || record.kind == .receive || record.kind == .lost else { continue }
      switch store.receivedContent(Int(record.content)) {
      case .request(_, let call), .reply(_, let call):
        guard call.number == operation.number, attempts.indices.contains(call.attempt - 1) else { continue }
        attempts[call.attempt - 1].append(index)
      case .message: break
      }
    }
    return attempts
  }

  package func handler(ofRecord index: Int) -> Int? { core.handler(ofRecord: index) }
  package func sends(ofHandler index: Int) -> [Int] { core.sends(ofHandler: index) }
  package func send(ofRecord index: Int) -> Int? { core.send(ofRecord: index) }
  package func endings(ofSend index: Int) -> [Int] { core.endings(ofSend: index) }

  package func role(ofRecord index: Int) -> RequestRole? {
    let record = core.trace.records[index]
    guard record.kind == .send || record.kind == .receive || record.kind == .lost else { return nil }
    switch messageStore.receivedContent(Int(record.content)) {
    case .request(_, let call): return .attempt(call)
    case .reply(let reply, let call):
      return .reply(call, reply.status, reply.value.resolvingNames(in: roster))
    case .message(let message): return (message as? any RequestCarrying)?.forwardedCall.map { .forward($0) }
    }
  }

  package func clientRecords(of operation: Int, in range: Range<Int>) -> [Int] {
    core.clientRecords(of: operation, in: range)
  }

  package func sends(carrying operation: Int, in range: Range<Int>) -> [Int] {
    guard N.Message.self is any RequestCarrying.Type else { return [] }
    let store = messageStore
    return core.records(matching: EventPattern(.send, from: nil), in: range).filter { index in
      guard case .message(let message) = store.receivedContent(Int(core.trace.records[index].content)),
        let message = message as? any RequestCarrying
      else { return false }
      return message.forwardedCall?.number == operation || message.isWork(for: operation)
    }
  }

  package func answersCounted(for operation: Int, atRecord index: Int) -> [Int]? {
    core.answersCounted(for: operation, atRecord: index)
  }
}
