import Conditions
import Engine
import Sessions

/// Notices the next turn as a run advances from the playhead. It depends on nothing but the run, so the turns
/// are the same however the learner got there, and at any frame rate.
struct TurnDetector {
  private let rules: [TurnRule]
  private let activity: Activity
  /// The numbers of the learner's requests that have yet to end. Each response is a turn.
  private let pendingRequests: [Int]
  /// If the last move was a request that ended at once, when the messages that it sent will have arrived.
  private let arrival: Instant?
  private let nextTick: Instant?
  private var values: [Value?]
  private var traceCount: Int

  init(_ rules: [TurnRule], of activity: Activity, in session: Session) {
    let world = session.world
    self.rules = rules
    self.activity = activity
    traceCount = world.traceCount
    values = Self.values(of: rules, in: world)
    nextTick = rules.compactMap(\.interval).map { world.now.next(multipleOf: $0, from: activity.start) }.min()

    let requests = session.movesSoFar.filter { $0.content.kind == .request }
    let operations = (requests.isEmpty ? [] : world.history).filter { operation in
      requests.contains {
        $0.position.instant == operation.invoked && $0.content == .call(operation.client, operation.words)
      }
    }
    pendingRequests = operations.filter { $0.status == .pending }.map(\.number)
    arrival = operations.last.flatMap { last in
      guard last.returned == last.invoked else { return nil }
      return world.inFlightMessages.filter { $0.sentAt == last.invoked && $0.name.from == last.client }
        .compactMap(\.due).max()
    }
  }

  /// Whether one of the learner's requests is under way.
  var awaitsRequest: Bool { !pendingRequests.isEmpty || arrival != nil }

  /// Returns how far the run can advance without missing a turn, or nil if there are no more.
  func nextCheck(in session: Session) -> Instant? {
    let dependsOnEvents = !pendingRequests.isEmpty || rules.contains { $0.interval == nil }
    return [nextTick, arrival, dependsOnEvents ? session.nextTime : nil].compactMap(\.self).min()
  }

  /// Returns the turn that has come since the last call, if any, and whether a request has ended with it.
  mutating func check(_ world: any World) -> (turn: Turn, endsRequest: Bool)? {
    let records = traceCount..<world.traceCount
    traceCount = world.traceCount
    let change = takeChange(in: world)
    let send = send(among: records, in: world)
    var response = pendingRequests.compactMap { world.operation($0).endTraceIndex }.first
    if response == nil, rules.contains(.responses) {
      response = records.first { world.traceKind($0) == .outcome }
    }
    let tick =
      nextTick == world.now ? "The clock has stopped so that you can move. Space runs it again." : nil
    let delivery = arrival == world.now ? "" : nil
    let result = response.flatMap {
      $0 < world.traceCount ? world.traceView($0).responseSentence(label: activity.label) : nil
    }
    guard let sentence = change ?? result ?? send?.sentence ?? tick ?? delivery else { return nil }
    let isTick = tick != nil && change == nil && result == nil && send == nil
    let turn = Turn(sentence: sentence, message: send?.message, isTick: isTick)
    return (turn, response != nil || arrival == world.now)
  }

  /// Returns a turn about the first relevant message in these trace records that's still in flight.
  func send(among records: Range<Int>, in world: any World) -> Turn? {
    for case .sends(let kinds) in rules {
      let sent = records.filter { [.send, .reply].contains(world.traceKind($0)) }
        .compactMap { world.traceEvent($0).message }.filter { kinds.isEmpty || kinds.contains($0.kind) }
      let messages = sent.isEmpty ? [] : world.inFlightMessages.map(\.name).filter(sent.contains)
      guard let first = messages.first else { continue }
      let receivers = messages.filter { $0.from == first.from && $0.kind == first.kind }
        .map { world.roster.name($0.to) }.uniqued()
      let kind = world.labels[.message(first.kind)]
      let sentence = "\(world.roster.name(first.from)) has sent \"\(kind)\" to \(listedBriefly(receivers))."
      return Turn(sentence: sentence, message: first)
    }
    return nil
  }

  mutating func takeChange(in world: any World) -> String? {
    let oldValues = values
    values = Self.values(of: rules, in: world)
    for case (let index, .changes(_, let sentence)) in rules.enumerated() {
      if values[index] != oldValues[index], values[index] != .bool(false) { return sentence }
    }
    return nil
  }

  private static func values(of rules: [TurnRule], in world: any World) -> [Value?] {
    rules.map { rule in
      guard case .changes(let expression, _) = rule else { return nil }
      return Evaluator(expression).value(in: world)
    }
  }
}

extension Instant {
  /// Returns the first instant after this one that's a whole number of intervals after `origin`.
  package func next(multipleOf interval: Duration, from origin: Instant) -> Instant {
    self < origin
      ? origin : origin + interval * ((self - origin).inMicroseconds / interval.inMicroseconds + 1)
  }
}
