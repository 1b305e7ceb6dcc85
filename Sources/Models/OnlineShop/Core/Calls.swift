import Engine

extension Shop {
  /// The calls that a node is waiting for, each with whatever `Context` it needs to carry on afterward.
  ///
  /// Every call ends exactly once, with a response or a timeout, and a traced call leaves a span. Pass each
  /// `response` to `complete`, and call `nextExpired` until it returns nil when the `timeout` timer fires.
  /// They share that timer, so a node can have only one `Calls`.
  struct Calls<Context: Sendable>: Sendable {
    struct Call: Sendable {
      let message: Message
      let target: NodeID
      let context: Context
      /// On the monotonic clock.
      let start: Instant
      /// The ID of the call that this node was serving, which is the parent of this one's span.
      fileprivate let parentID: Int?

      var deadline: Instant { start + message.header.timeout }
    }

    /// Ordered by deadline.
    private(set) var pending: [Call] = []
    private var lastID = 0

    /// Sends a call.
    ///
    /// - Parameter parent: The header of the call that this one is made for, which passes its trace on.
    mutating func send(
      _ body: Body, to target: NodeID, timeout: Duration, for parent: Header = Header(), _ context: Context,
      _ host: inout Host, _ io: inout IO
    ) {
      // IDs come from the clock so that a response from before a crash can't match a new call, and include
      // the node so that they're unique within a trace.
      lastID = max(lastID + 1, Int(io.monotonic.microseconds))
      let header = Header(
        callID: lastID << 12 | io.id.index & 0xfff, timeout: timeout, traceID: parent.traceID)
      let call = Call(
        message: Message(body, header), target: target, context: context, start: io.monotonic,
        parentID: parent.callID == 0 ? nil : parent.callID)
      let deadline = call.deadline
      let index = pending.lastIndex { $0.deadline <= deadline }.map { $0 + 1 } ?? 0
      pending.insert(call, at: index)
      if index == 0 { resetTimer(&io) }
      host.telemetry.recordCall(to: target)
      io.send(call.message, to: target)
    }

    /// Ends the call that a response answers. Returns nil if it has already ended.
    mutating func complete(_ header: Header, _ answer: Answer, _ host: inout Host, _ io: inout IO) -> Call? {
      pending.firstIndex { $0.message.header.callID == header.callID }.map { end($0, answer, &host, &io) }
    }

    /// Ends a call whose deadline has passed. Returns nil if there's none.
    mutating func nextExpired(_ host: inout Host, _ io: inout IO) -> Call? {
      guard let first = pending.first, first.deadline <= io.monotonic else {
        // If the clock's rate has changed, the timer may have fired early.
        resetTimer(&io)
        return nil
      }
      return end(0, .failed(.timeout), &host, &io)
    }

    private mutating func end(_ index: Int, _ answer: Answer, _ host: inout Host, _ io: inout IO) -> Call {
      let call = pending.remove(at: index)
      if index == 0 { resetTimer(&io) }
      if let traceID = call.message.header.traceID {
        let duration = io.monotonic - call.start
        host.telemetry.record(
          Span(
            traceID: traceID, id: call.message.header.callID, parentID: call.parentID, target: call.target,
            body: call.message.body, start: io.clock - duration, duration: duration, end: io.monotonic,
            answer: answer))
      }
      return call
    }

    private func resetTimer(_ io: inout IO) {
      guard let first = pending.first else { return io.cancel(.timeout) }
      io.setTimer(.timeout, after: first.deadline - io.monotonic)
    }
  }
}
