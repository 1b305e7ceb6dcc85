/// Finds the records that belong together: a message's two ends, and a handler's input and output.
///
/// The trace stores no such links, so that running costs nothing extra. Each search reads only the records
/// between its start and its answer.
extension Core {
  /// See `MessageSource.handler(ofRecord:)`.
  func handler(ofRecord index: Int) -> Int? { (0..<index).last { trace.records[$0].startsHandler } }

  /// See `MessageSource.sends(ofHandler:)`.
  func sends(ofHandler index: Int) -> [Int] {
    let input = trace.records[index]
    let node = endpoints(of: input).node
    let following = (index + 1..<trace.records.count).prefix {
      !trace.records[$0].startsHandler && trace.records[$0].time == input.time
    }
    // A client's timeout starts no handler, so its retry can come right after a node's sends.
    return following.filter {
      trace.records[$0].kind == .send && endpoints(of: trace.records[$0]).node == node
    }
  }

  /// See `MessageSource.send(ofRecord:)`.
  func send(ofRecord index: Int) -> Int? {
    guard let name = messageName(ofRecord: index) else { return nil }
    return (0...index).last { trace.records[$0].kind == .send && messageName(ofRecord: $0) == name }
  }

  /// See `MessageSource.endings(ofSend:)`.
  func endings(ofSend index: Int) -> [Int] {
    guard let name = messageName(ofRecord: index) else { return [] }
    let undelivered = inFlight.count {
      $0.state != .free && trace.messages[Int($0.messageIndex)].name == name
    }
    let endedCount = 1 + Int(copyCounts[name, default: 0]) - undelivered
    var endings: [Int] = []
    var next = index + 1
    while endings.count < endedCount, next < trace.records.count {
      if messageName(ofRecord: next) == name { endings.append(next) }
      next += 1
    }
    return endings
  }

  /// See `MessageSource.clientRecords(of:in:)`.
  func clientRecords(of operation: Int, in range: Range<Int>) -> [Int] {
    range.filter { index in
      let record = trace.records[index]
      if record.kind == .serve { return Int(record.content) == operation }
      guard record.kind == .send else { return false }
      let header = trace.messages[Int(record.content)]
      guard header.kind >= nodeMessageKindCount else { return false }
      switch trace.clientMessages[Int(header.content)] {
      case .request(_, let call), .reply(_, let call): return call.number == operation
      }
    }
  }

  /// See `MessageSource.answersCounted(for:atRecord:)`.
  func answersCounted(for operation: Int, atRecord index: Int) -> [Int]? {
    let replies = trace.countedAnswers
    let first = replies.partitioningIndex { $0.record >= index }
    let reply = replies[first...].prefix { $0.record == index }.last { $0.operation == operation }
    return reply?.receipts.map(\.record)
  }

  private func messageName(ofRecord index: Int) -> SentMessage.Name? {
    let record = trace.records[index]
    guard record.kind == .send || record.kind == .receive || record.kind == .lost else { return nil }
    return trace.messages[Int(record.content)].name
  }
}

extension TraceRecord {
  fileprivate var startsHandler: Bool {
    kind == .receive || kind == .timer || kind == .serve || kind == .boot
  }
}
