import Engine
import Figures

/// Where in the trace to look for one of the requests of a system that's under load.
package enum SampleAnchor: Equatable, Sendable {
  /// The first request to start after a record. This is for showing the effect of a move.
  case starting(after: Int)
  /// The first request to end after a record. If there is none, this acts like `starting`.
  case ending(after: Int)

  fileprivate var record: Int {
    switch self {
    case .starting(let record), .ending(let record): record
    }
  }

  /// Returns the request there, or nil if the system doesn't tag its calls or has made none nearby.
  package func request(in world: any World) -> RequestChoice? {
    for radius in SampledCalls.searchLengths {
      let calls = SampledCalls(record - radius..<record + radius, in: world)
      let isLastTry = radius == SampledCalls.searchLengths.last
      if let request = calls?.request(near: self, isLastTry: isLastTry) {
        return .sample(record: request.sendIndex)
      }
    }
    return nil
  }
}

/// The calls in a stretch of the trace of a system that's under load, matched with their answers.
///
///     client ──call──► web ──call──► database
///     client ◄─answer─ web ◄─answer─ database
///
/// The system tags each of these messages as a *call* or an *answer*. A *request* is a call from a node that
/// serves no calls itself, and is identified by the index of the record that sent it.
struct SampledCalls {
  /// Identifies a call. Its answer has the same key.
  private struct Key: Hashable {
    let caller: NodeID
    let id: Int
  }

  /// How many records to read. The longer search is a fallback for a slow request, such as one that waited in
  /// a queue.
  fileprivate static let searchLengths = [1_500, 20_000]

  private let world: any World
  private let log: MessageLog
  private var tags: [MessageName: CallTag] = [:]
  private var tagged: [Transit] = []
  private var calls: [Key: Transit] = [:]
  private var answers: [Key: Transit] = [:]

  /// The nodes that receive calls or send answers.
  private var servers: Set<NodeID> = []

  fileprivate init?(_ records: Range<Int>, in world: any World) {
    guard let source = world as? any MessageSource, source.tagsCalls else { return nil }
    self.world = world
    log = MessageLog(world, records: records)
    // Skip the duplicates that the network made.
    for transit in log.transitsIncludingUnended where transit.name.copy == nil {
      guard let tag = source.callTag(ofRecord: transit.sendIndex) else { continue }
      tags[transit.name] = tag
      tagged.append(transit)
      servers.insert(tag.isAnswer ? transit.name.from : transit.name.to)
      guard let key = key(of: transit) else { continue }
      if tag.isAnswer { answers[key] = transit } else { calls[key] = transit }
    }
  }

  // MARK: Searches

  static func isCall(_ record: Int, in world: any World) -> Bool {
    guard (0..<world.traceCount).contains(record), world.traceKind(record) == .send else { return false }
    return (world as? any MessageSource)?.callTag(ofRecord: record)?.isAnswer == false
  }

  /// Returns the first request after a record or, if `step` is -1, the last one before it.
  static func request(beside record: Int, step: Int, in world: any World) -> Int? {
    for length in searchLengths {
      let sends = SampledCalls(record - length..<record + length, in: world)?.requests.map(\.sendIndex) ?? []
      if let found = step > 0 ? sends.first(where: { $0 > record }) : sends.last(where: { $0 < record }) {
        return found
      }
    }
    return nil
  }

  /// Returns the first request that failed, or is stuck, among those that were sent soon after a record.
  static func firstFailure(after record: Int, in world: any World) -> Int? {
    let faults = FaultHistory(world)
    for length in searchLengths {
      // The earlier records help to tell the clients from the servers.
      guard let calls = SampledCalls(record - searchLengths[0]..<record + length, in: world) else {
        return nil
      }
      let suspects = calls.requests.filter { $0.sendIndex > record && !calls.wasServed($0) }
      let failure = suspects.first { request in
        let path = calls.path(of: request, faults)
        // A client that's waiting for a lost call may not give up for a long time.
        return path.hasFailed || path.finish == nil && path.hops.contains { $0.transit.outcome == .lost }
      }
      if let failure { return failure.sendIndex }
    }
    return nil
  }

  static func path(ofRequest record: Int, in world: any World) -> RequestPath? {
    guard isCall(record, in: world) else { return nil }
    let faults = FaultHistory(world)
    var path: RequestPath?
    for length in searchLengths {
      guard let calls = SampledCalls(record..<record + length, in: world), let request = calls.tagged.first
      else { return nil }
      path = calls.path(of: request, faults)
      if calls.answer(to: request) != nil || request.outcome == .lost || calls.unread == nil { break }
    }
    return path
  }

  // MARK: One request

  /// The first record that wasn't read, or nil if the trace ends there.
  private var unread: TraceEvent? {
    log.records.upperBound < world.traceCount ? world.traceEvent(log.records.upperBound) : nil
  }

  /// Returns when a request's client stops waiting, if the request says.
  private func deadline(of request: Transit) -> Instant? {
    tags[request.name]?.timeout.map { request.start + $0 }
  }

  /// Returns a request's answer, if that arrived in time.
  private func timelyAnswer(to request: Transit) -> Transit? {
    guard let answer = answer(to: request), answer.outcome == .received, let end = answer.end else {
      return nil
    }
    return end < deadline(of: request) ?? end + .microseconds(1) ? answer : nil
  }

  private func wasServed(_ request: Transit) -> Bool {
    timelyAnswer(to: request).map { tags[$0.name]?.failure == nil } ?? false
  }

  private func path(of request: Transit, _ faults: FaultHistory) -> RequestPath {
    let reply = answer(to: request)
    let failure = reply.flatMap { tags[$0.name]?.failure }
    let content = RequestPath.Answer(
      node: request.name.to, status: failure == nil ? .ok : .other("error"),
      detail: failure.map { "\"\($0)\"" })
    let hops = withLaterEndings(messages(of: request)).map { transit in
      let role: RequestPath.Hop.Role =
        switch transit.name {
        case request.name: .attempt(1)
        case reply?.name: .reply(content, attempt: 1)
        default: .other
        }
      return RequestPath.Hop(transit: transit, fate: faults.fate(of: transit), role: role)
    }
    let isAnsweredOrLost = reply != nil || hops.first?.transit.outcome == .lost
    let knownUntil = isAnsweredOrLost ? world.now : unread?.time ?? world.now
    var finish = timelyAnswer(to: request)?.ending.map {
      RequestPath.Finish(kind: .reply, time: $0.time, record: $0.index)
    }
    if finish == nil, let deadline = deadline(of: request), deadline <= knownUntil {
      let record = world.firstTraceIndex(atOrAfter: deadline) - 1
      finish = RequestPath.Finish(kind: .timeout, time: deadline, record: max(record, request.sendIndex))
    }
    var path = RequestPath(
      .sample(record: request.sendIndex), from: request.name.from, at: (request.start, request.sendIndex),
      hops: hops, finish: finish, answer: finish?.kind == .reply ? content : nil, faults: faults)
    path.isSettled = isAnsweredOrLost && (finish != nil || deadline(of: request) == nil)
    if !isAnsweredOrLost { path.unread = unread }
    return path
  }

  /// Returns some messages with their endings, including those that come after the records that were read.
  private func withLaterEndings(_ transits: [Transit]) -> [Transit] {
    guard let source = world as? any MessageSource, transits.contains(where: { $0.ending == nil }) else {
      return transits
    }
    let records = transits.flatMap { [$0.sendIndex] + source.endings(ofSend: $0.sendIndex) }.sorted()
    return world.transits(among: records.map(world.traceEvent)).filter {
      $0.send != nil && $0.name.copy == nil
    }
  }

  // MARK: Matching calls with answers

  private func key(of transit: Transit) -> Key? {
    guard let tag = tags[transit.name] else { return nil }
    return Key(caller: tag.isAnswer ? transit.name.to : transit.name.from, id: tag.id)
  }

  private func isAnswer(_ transit: Transit) -> Bool { tags[transit.name]?.isAnswer ?? false }

  private func answer(to call: Transit) -> Transit? { key(of: call).flatMap { answers[$0] } }

  /// Returns whether a message is a request or the answer to one, as opposed to traffic between servers.
  private func isExternal(_ transit: Transit) -> Bool {
    guard let key = key(of: transit) else { return false }
    return !servers.contains(key.caller)
  }

  private var requests: [Transit] { tagged.filter { isExternal($0) && !isAnswer($0) } }

  /// Returns the request that the anchor describes, or else the nearest substitute.
  ///
  /// - Parameter isLastTry: Whether the caller has no wider stretch of the trace left to try.
  fileprivate func request(near anchor: SampleAnchor, isLastTry: Bool) -> Transit? {
    let external = tagged.filter(isExternal)
    if case .ending(let record) = anchor, let key = firstCallToEnd(after: record, among: external) {
      if let request = calls[key] { return request }
      // The request was sent before this stretch, so a wider one may have it.
      if !isLastTry { return nil }
    }
    return requests.first { $0.sendIndex > anchor.record } ?? requests.last
  }

  /// A call ends when it's lost, or when its answer arrives or is lost.
  private func firstCallToEnd(after record: Int, among transits: [Transit]) -> Key? {
    let ended = transits.filter { $0.ending != nil && $0.endIndex > record }
    let finalMessages = ended.filter { isAnswer($0) || $0.outcome == .lost }
    return finalMessages.min { $0.endIndex < $1.endIndex }.flatMap(key)
  }

  /// Returns a request's call, the calls that were made on its behalf, and all of their answers.
  private func messages(of request: Transit) -> [Transit] {
    // A trace ID, as in distributed tracing, is shared by all of a request's messages. It has nothing to do
    // with the run's trace.
    guard let traceID = tags[request.name]?.traceID else {
      return [request] + [answer(to: request)].compactMap(\.self)
    }
    let members = tagged.filter { transit in
      let call = key(of: transit).flatMap { calls[$0] } ?? transit
      return tags[call.name]?.traceID == traceID && transit.sendIndex >= request.sendIndex
    }
    // A retry has the same trace ID, but counts as a new request. Stop there, but keep a late answer.
    let retry = members.dropFirst().first { $0.name.from == request.name.from && !isAnswer($0) }
    guard let retry else { return members }
    return members.filter { $0.sendIndex < retry.sendIndex || key(of: $0) == key(of: request) }
  }
}
