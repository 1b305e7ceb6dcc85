import Engine
import Figures

/// Finds the messages of one client operation.
///
/// A send follows the event that caused it, so the trace gives every message its parent. The search uses that
/// in both directions:
///
/// 1. Forward, from each attempt and from any message that says that it's for this operation, to whatever the
///    receivers sent in response, for as long as the request was under way.
/// 2. Backward, from each reply and from the answers that it counted, until that meets the first step.
///
/// Neither goes through a timer, or a heartbeat would inherit a request forever. A message is identified by
/// the index of the record that sent it.
struct OperationTracer {
  /// A request can start something that goes on and on, such as a token that circles a ring.
  private static let maxMessages = 300
  private static let maxChainLength = 12

  // These bound how many records are read, so that the cost doesn't grow with the length of the run.
  private static let replyLookAhead = 500_000
  private static let workLookAhead = 50_000
  private static let answerLookBehind = 5_000

  private let operation: Operation
  private let world: any World
  private let source: any MessageSource
  private let faults: FaultHistory

  /// The records that ended each message, or its duplicates.
  private var endings: [Int: [Int]] = [:]

  /// The records in which the replying node received the answers that it counted, if it says.
  private var counted: [Int]?
  private var answer: RequestPath.Answer?
  private var isCutShort = false

  private init(unsearched operation: Operation, in world: any World, _ source: any MessageSource) {
    self.operation = operation
    self.world = world
    self.source = source
    faults = FaultHistory(world)
  }

  init?(_ number: Int, in world: any World) {
    guard (0..<world.operationCount).contains(number), let source = world as? any MessageSource else {
      return nil
    }
    self.init(unsearched: world.operation(number), in: world, source)
    answer = finalAnswer
    let lastRecord =
      answer == nil ? operation.startTraceIndex + Self.replyLookAhead : operation.endTraceIndex ?? 0
    let own = source.clientRecords(of: number, in: records(before: lastRecord))
    let end = endOfWork(own)
    let work = source.sends(
      carrying: number, in: records(before: min(end, operation.startTraceIndex + Self.workLookAhead)))
    followForward(from: own, and: work, until: end)
    for reply in own.filter(isReply) + [directReply].compactMap(\.self) { followBackward(from: reply) }
    counted = finalReply.flatMap { source.answersCounted(for: number, atRecord: $0) }
    for receipt in counted ?? [] { addChain(endingAt: receipt) }
  }

  /// Returns the `attempts` of an ended operation's path. They depend only on the request and its replies, so
  /// this is much quicker than following everything that it set off.
  static func attempts(of operation: Operation, in world: any World) -> [RequestPath.Ending] {
    let start = operation.startTraceIndex
    guard let source = world as? any MessageSource, let end = operation.endTraceIndex,
      source.samples.request(at: start + 1) == nil
    else { return [] }
    var tracer = OperationTracer(unsearched: operation, in: world, source)
    for send in RequestSends.all(of: operation.number, during: start..<end, in: world, source) {
      tracer.add(send)
    }
    return tracer.endingSearch.attempts
  }

  private var endingSearch: EndingSearch {
    let start = operation.startTraceIndex
    return EndingSearch(
      client: operation.client, hops: hops, wait: start...max(start, finish?.record ?? .max - 1),
      faults: faults)
  }

  var path: RequestPath {
    let search = endingSearch
    let (hops, attempts) = (search.hops, search.attempts)
    var path = RequestPath(
      choice: .operation(operation.number), client: operation.client, start: operation.invoked, hops: hops,
      finish: finish,
      ending: answer.map { .answered($0) } ?? search.missedReply ?? attempts[attempts.count - 1],
      attempts: attempts)
    if let answer, answer.status != .ok {
      let handlers = handlersBehindReply
      path.loggedReason = loggedReason(in: handlers, replier: answer.node)
      // A node that answers on a timer has been waiting for something.
      if let timer = handlers.last, timer.kind == .timer, let node = timer.node {
        path.blockage = search.blockage(at: node)
      }
    } else if answer == nil, case .unanswered(let nodes)? = attempts.last {
      path.blockage = search.blockage(at: nodes[0])
    }
    path.isCutShort = isCutShort
    path.isSettled = operation.status == .ok
    if path.finish != nil, operation.status != .ok {
      path.tookEffectAnyway = world.narrated?.tookEffect(operation) == true
    }
    if counted == nil, answer?.status == .ok, let finalReply {
      path.unshownAnswerCount = unshownAnswerCount(before: finalReply, besides: hops)
    }
    return path
  }

  private func records(before end: Int) -> Range<Int> {
    (operation.startTraceIndex..<max(operation.startTraceIndex, end)).clamped(to: 0..<world.traceCount)
  }

  private func isReply(_ record: Int) -> Bool {
    if case .reply = source.role(ofRecord: record) { true } else { false }
  }

  // MARK: How the wait ended

  /// The record that ends an operation which was issued directly at a node, and so needs no reply message.
  private var directReply: Int? { world.roster.isClient(operation.client) ? nil : operation.endTraceIndex }

  /// The record of the reply that ended the operation, if one did.
  private var finalReply: Int? {
    guard answer != nil, let outcome = operation.endTraceIndex else { return nil }
    return directReply ?? source.send(ofRecord: outcome - 1)
  }

  private var finalAnswer: RequestPath.Answer? {
    guard let outcome = operation.endTraceIndex else { return nil }
    let detail = operation.quotedOutput(operation.output)
    if directReply != nil { return .init(node: operation.client, status: operation.status, detail: detail) }
    // A client acts on a reply at once. A timeout could follow a reply that it ignored, though.
    let previous = world.traceEvent(outcome - 1)
    guard previous.kind == .receive, let node = previous.peer,
      case .reply(let call, let status, _) = source.role(ofRecord: previous.index),
      call.number == operation.number, operation.status != .timeout || status == .timeout
    else { return nil }
    return .init(node: node, status: operation.status, detail: detail)
  }

  private var finish: RequestPath.Finish? {
    if let time = operation.returned, let record = operation.endTraceIndex {
      return .init(kind: answer == nil ? .timeout : .reply, time: time, record: record)
    }
    guard operation.status != .pending else { return nil }
    return faults.crash(of: operation.client, since: operation.startTraceIndex)
  }

  /// The events that led to the final reply, each by way of a message. The latest is first.
  private var handlersBehindReply: [TraceEvent] {
    guard let first = finalReply.flatMap(source.handler) else { return [] }
    let records = sequence(first: first) { handler in
      guard world.traceKind(handler) == .receive, source.role(ofRecord: handler) == nil else { return nil }
      return source.send(ofRecord: handler).flatMap(source.handler)
    }
    return records.prefix(Self.maxChainLength).map(world.traceEvent)
  }

  /// Returns the note of the node whose message prompted the reply, or else that of the node that replied.
  private func loggedReason(in handlers: [TraceEvent], replier: NodeID) -> (node: NodeID, text: String)? {
    for handler in handlers.prefix(2).filter({ $0.node != replier }) + handlers.prefix(1) {
      for record in handler.index + 1..<world.traceCount {
        guard source.handler(ofRecord: record + 1) == handler.index else { break }
        let entry = world.traceView(record)
        guard case .note(let note) = entry.content, let node = entry.node, node == handler.node else {
          continue
        }
        return (node, note.roundedText(in: world.roster))
      }
    }
    return nil
  }

  // MARK: Finding the messages

  /// Returns the record at which the request stopped being under way. That's after its client gave up if it
  /// arrived late, or was answered late.
  private func endOfWork(_ own: [Int]) -> Int {
    guard let finish else { return world.traceCount }
    guard answer == nil else { return finish.record }
    let lateArrivals = own.filter { !isReply($0) }.flatMap(source.endings).filter { $0 > finish.record }
    let wait = finish.time - operation.invoked
    let lateEnds = lateArrivals.map { world.firstTraceIndex(after: world.traceEvent($0).time + wait) }
    return own.last(where: isReply).map { max($0, finish.record) } ?? lateEnds.reduce(finish.record, max)
  }

  /// Adds a message, and returns whether it's new.
  @discardableResult
  private mutating func add(_ send: Int) -> Bool {
    guard endings[send] == nil else { return false }
    endings[send] = source.endings(ofSend: send)
    return true
  }

  private func belongsToAnotherRequest(_ send: Int) -> Bool {
    source.role(ofRecord: send).map { $0.call.number != operation.number } ?? false
  }

  /// Adds the messages in the order in which they were sent, so that any that don't fit are the last ones.
  private mutating func followForward(from own: [Int], and work: [Int], until end: Int) {
    var queue = (own + work).sorted()
    var visited: Set<Int> = []
    while !queue.isEmpty, endings.count < Self.maxMessages {
      let record = queue.removeFirst()
      guard visited.insert(record).inserted else { continue }
      var deliveries = [record]
      if world.traceKind(record) == .send {
        add(record)
        deliveries =
          isReply(record) ? [] : endings[record, default: []].filter { world.traceKind($0) == .receive }
      }
      let responses = deliveries.filter { $0 < end }.flatMap(source.sends(ofHandler:))
      for send in responses where !belongsToAnotherRequest(send) {
        queue.insert(send, at: queue.partitioningIndex { $0 > send })
      }
    }
    isCutShort = queue.contains { !visited.contains($0) && source.role(ofRecord: $0) == nil }
    // The ending depends on the request itself, and on its replies.
    for send in queue where source.role(ofRecord: send) != nil { add(send) }
  }

  private mutating func followBackward(from reply: Int) {
    if let handler = source.handler(ofRecord: reply) { addChain(endingAt: handler) }
  }

  /// Adds the message that was received in a record, the one that prompted that, and so on.
  private mutating func addChain(endingAt record: Int) {
    var delivery = record
    for _ in 0..<Self.maxChainLength {
      guard world.traceKind(delivery) == .receive, let send = source.send(ofRecord: delivery),
        !belongsToAnotherRequest(send), add(send), send > operation.startTraceIndex,
        let handler = source.handler(ofRecord: send)
      else { return }
      delivery = handler
    }
  }

  private var hops: [RequestPath.Hop] {
    let records = endings.flatMap { [$0.key] + $0.value }.sorted()
    let transits = world.transits(among: records.map(world.traceEvent)).filter { $0.send != nil }
    return transits.sorted { $0.sendIndex < $1.sendIndex }.map {
      RequestPath.Hop(transit: $0, fate: faults.fate(of: $0), role: role(of: $0))
    }
  }

  private func role(of transit: Transit) -> RequestPath.Hop.Role {
    switch source.role(ofRecord: transit.sendIndex) {
    case .attempt(let call): return .attempt(call.attempt)
    case .forward(let call): return .forward(attempt: call.attempt)
    case .reply(let call, let status, let value):
      let answer = RequestPath.Answer(
        node: transit.name.from, status: status, detail: operation.quotedOutput(value))
      return .reply(answer, attempt: call.attempt)
    case nil: return counted?.contains(transit.endIndex) == true ? .counted : .other
    }
  }

  // MARK: Quorums that the model doesn't name

  /// Counts the messages that a node could have taken as answers before it replied, apart from the `hops`.
  ///
  /// Those are of the same kind as an answer among the hops, and their senders could have heard of the
  /// request. One is left out if a later answer from the same sender is among the hops.
  private func unshownAnswerCount(before reply: Int, besides hops: [RequestPath.Hop]) -> Int {
    let replier = world.traceEvent(reply).node
    let shown = hops.filter { $0.role == .other }.map(\.transit).filter {
      $0.name.to == replier && $0.outcome == .received && $0.endIndex < reply
    }
    guard !shown.isEmpty else { return 0 }
    let events = (operation.startTraceIndex..<reply).suffix(Self.answerLookBehind).map(world.traceEvent)
    let isWholeWait = events.first?.index == operation.startTraceIndex
    // A client knows only of its own requests, so the news spreads from the first node to get this one.
    let arrival = hops.map(\.transit).filter { $0.outcome == .received }.map(\.endIndex).min() ?? reply
    let origin = directReply == nil ? arrival : operation.startTraceIndex
    var informed = CausalCone(.future, of: world.traceEvent(origin))
    var informedMessages: Set<MessageName> = []
    var count = 0
    for event in events where event.index > origin {
      informed.extend(to: event)
      guard let name = event.message else { continue }
      if event.kind == .send, informed.indices.contains(event.index) { informedMessages.insert(name) }
      guard event.kind == .receive, event.node == replier,
        !isWholeWait || informedMessages.contains(name.original)
      else { continue }
      let alike = shown.filter { $0.name.kind == name.kind }
      let isCovered = alike.contains { $0.name.from == name.from && $0.endIndex >= event.index }
      if !alike.isEmpty, !isCovered { count += 1 }
    }
    return count
  }
}
