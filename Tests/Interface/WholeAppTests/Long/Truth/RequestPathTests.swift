import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

@testable import Panels

/// Follows requests through random faults, and holds what's drawn to a separate reading of the whole trace.
@Suite(.long) struct RequestPathTests {
  private static let systems = Catalog.netsplit.names.filter {
    (try? Catalog.netsplit.entry(named: $0))?.schema.requests.isEmpty == false && $0 != "shop"
  }

  @Test(arguments: Sample.of(systems))
  func `every hop and every ending is borne out by the trace`(_ name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    for seed in 0..<Sample.count(UInt64(2), full: 30) {
      let overlaps =
        seed % 2 == 1 && Session(Scenario(playground: system, seed: seed)).world.roster.nodes.count > 1
      let play =
        try overlaps ? RandomPlay(overlappingFaultsIn: system, seed: seed) : RandomPlay(system, seed: seed)
      var session = play.session
      sendPresetRequests(in: &session)
      let audit = PathAudit(session.world)
      #expect(session.world.operationCount > 0, "\(name) has no request to follow")
      for operation in sample(of: session.world.history) {
        let problems = try audit.problems(with: operation)
        let advice = "Run this with `netsplit play FILE`, and type :follow \(operation.number + 1)"
        #expect(problems.isEmpty, "\(advice)\n\(session.run.scenarioFileText)")
      }
    }
  }

  @Test(arguments: ["raft", "quorum-kv"], ["10ms", "uniform 1ms 40ms"])
  func `with no faults, the whole quorum is drawn and marked`(_ name: String, delay: String) throws {
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: name), seed: 3))
    try session.submit(session.commandText.parse("link all \(delay)"))
    session.advance(by: .seconds(8))
    let audit = PathAudit(session.world)
    let answered = session.world.history.filter(\.isAcknowledged)
    try #require(answered.count > 20)
    for operation in answered {
      let path = try #require(RequestPath(.operation(operation.number), in: session.world))
      let quorum = try #require(audit.quorumSize(for: operation))
      #expect(Set(path.hops.filter { $0.role == .counted }.map(\.transit.name.from)).count + 1 >= quorum)
      #expect(PathWording(path, in: session.world).omission == nil)
      #expect(try audit.problems(with: operation).isEmpty)
    }
  }

  @Test(arguments: ["raft", "quorum-kv", "dynamo", "replicated-register", "replicated-kv"])
  func `on lossy links, a quorum is drawn or said to be incomplete`(_ name: String) throws {
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: name), seed: 5))
    if name == "replicated-kv" { try session.submit(session.commandText.parse("set ack majority")) }
    session.advance(by: .seconds(1))
    try session.submit(session.commandText.parse("link all uniform 1ms 60ms loss 25%"))
    sendPresetRequests(in: &session)
    session.advance(by: .seconds(Sample.count(8, full: 60)))
    let audit = PathAudit(session.world)
    let answered = session.world.history.filter { $0.isAcknowledged && audit.quorumSize(for: $0) != nil }
    try #require(!answered.isEmpty)
    for operation in answered {
      #expect(try audit.problems(with: operation).isEmpty, "request \(operation.number + 1)")
    }
  }

  /// Some systems have no traffic of their own.
  private func sendPresetRequests(in session: inout Session) {
    for preset in session.world.playground.requests.prefix(3) {
      let senders = preset.senders(in: session.world.roster)
      guard let sender = senders.last(where: { session.world.condition(of: $0) == .up }),
        let choice = preset.choices(for: sender, in: session.world).first
      else { continue }
      try? session.submit(.call(sender, choice.words))
      session.advance(by: .milliseconds(400))
    }
  }

  /// Returns a few of the requests with each status, spread over the run.
  private func sample(of history: [Operation]) -> [Operation] {
    history.map(\.status).uniqued().flatMap { status in
      let alike = history.filter { $0.status == status }
      return stride(from: 0, to: alike.count, by: max(1, alike.count / 6)).map { alike[$0] }
    }
  }
}

/// Reads a whole trace in one pass, without the searches that a path is built from.
private struct PathAudit {
  private let world: any World
  private var sends: [MessageName: TraceEvent] = [:]
  private var endings: [MessageName: TraceEvent] = [:]
  /// What each delivery's handler sent.
  private var responses: [Int: [MessageName]] = [:]

  init(_ world: any World) {
    self.world = world
    var handler: TraceEvent?
    for event in (0..<world.traceCount).map(world.traceEvent) {
      if event.isOnTimeline, event.kind != .send { handler = event }
      guard let name = event.message else { continue }
      if event.kind != .send { endings[name] = event }
      guard event.kind == .send else { continue }
      sends[name] = event
      if let handler, !world.roster.isClient(name.from) { responses[handler.index, default: []].append(name) }
    }
  }

  func problems(with operation: Operation) throws -> [String] {
    let path = try #require(RequestPath(.operation(operation.number), in: world))
    let checks = [
      ("a hop isn't in the trace", path.hops.allSatisfy(isInTrace)),
      ("a fate names the wrong move", path.hops.allSatisfy(hasRightMove)),
      ("an attempt or a reply is missing, or is another request's", hasOwnMessages(path, operation)),
      ("an answer that came before the reply is missing", hasEveryAnswer(path, operation)),
      ("the ending is wrong", hasRightEnding(path, operation)),
      ("the quorum is incomplete, and nothing says so", hasQuorum(path, operation)),
      ("the arrows differ from the hops", isDrawnAsItIs(path)),
    ]
    return checks.filter { !$0.1 }.map { "\($0.0): \(PathWording(path, in: world).ending)" }
  }

  private func isInTrace(_ hop: RequestPath.Hop) -> Bool {
    let name = hop.transit.name
    return hop.transit.send == sends[name.original] && hop.transit.ending == endings[name]
  }

  private func hasRightMove(_ hop: RequestPath.Hop) -> Bool {
    let name = hop.transit.name
    guard let ending = endings[name], let reason = world.traceView(ending.index).lossReason else {
      guard case .waiting(.frozenReceiver) = hop.fate.kind else { return true }
      return world.condition(of: name.to) == .frozen
    }
    guard hop.fate.kind == .lost(reason), let move = hop.fate.move, move.index < ending.index else {
      return hop.fate.kind == .lost(.random)
    }
    switch (reason, move.fault) {
    case (.partition, .partition(let sides)):
      return !sides.contains { $0.contains(name.from) && $0.contains(name.to) }
    case (.receiverDown, .crash(name.to, _)), (.receiverCrashed, .crash(name.to, _)):
      return world.crashes.contains { $0.cause == move && $0.endIndex ?? .max > ending.index }
    case (.cut, .cut(let links, nil)), (.messageKindCut, .cut(let links, name.kind)):
      return links.directions(in: world.roster).contains { $0 == (name.from, name.to) }
    case (.random, .link(_, let change)): return change.lossPPM ?? 0 > 0
    default: return false
    }
  }

  private func hasOwnMessages(_ path: RequestPath, _ operation: Operation) -> Bool {
    let attempts = (world as? any MessageSource)?.recordsByAttempt(of: operation) ?? []
    let own = Set(attempts.joined().compactMap { world.traceEvent($0).message?.original })
    let end = operation.endTraceIndex ?? .max
    let drawn = path.hops.map(\.transit).filter {
      (world.roster.isClient($0.name.from) || world.roster.isClient($0.name.to)) && $0.sendIndex < end
    }
    return Set(drawn.map(\.name.original)) == own
  }

  /// Checks that whatever a receiver sent back is there, starting from the attempts.
  private func hasEveryAnswer(_ path: RequestPath, _ operation: Operation) -> Bool {
    guard !path.isCutShort, let end = operation.endTraceIndex else { return true }
    let drawn = Set(path.hops.map(\.transit.name))
    var queue = path.hops.filter { if case .attempt = $0.role { true } else { false } }.map(\.transit.name)
    while let name = queue.popLast() {
      guard drawn.contains(name) else { return false }
      guard let arrival = endings[name], arrival.kind == .receive, arrival.index < end else { continue }
      queue += responses[arrival.index, default: []].filter { response in
        let role = sends[response].flatMap { (world as? any MessageSource)?.role(ofRecord: $0.index) }
        return role?.call.number ?? operation.number == operation.number
      }
    }
    return true
  }

  private func hasRightEnding(_ path: RequestPath, _ operation: Operation) -> Bool {
    let end = path.finish?.record ?? world.traceCount
    let wasAnswered =
      operation.returned != nil && (operation.status != .timeout || operation.client == operation.node)
    let replies = path.hops.filter {
      $0.transit.name.to == operation.client && world.roster.isClient(operation.client)
    }
    let hasAnswerInTrace = replies.contains {
      if case .reply(let answer, _) = $0.role { answer.status != .refused } else { false }
    }
    guard path.finish?.time == operation.returned || operation.returned == nil else { return false }
    switch path.ending {
    case .answered(let answer):
      let isFromReplier = replies.isEmpty || world.traceEvent(end - 1).peer == answer.node
      return answer.status == operation.status && operation.returned != nil && isFromReplier
    case .replyMissed(_, let reply):
      return !wasAnswered && (reply.transit.outcome == .lost || reply.transit.endIndex > end)
    case .lost(let hop): return !wasAnswered && !hasAnswerInTrace && endings[hop.transit.name]?.kind == .lost
    case .held(let hop): return !wasAnswered && !hasAnswerInTrace && hop.transit.endIndex > end
    case .stopped(let outage):
      return !wasAnswered && !hasAnswerInTrace && outage.cause.index <= end && had(outage.node, path)
    case .unanswered(let nodes):
      let areRunning = !world.outages().contains {
        $0.node.map(nodes.contains) == true && $0.cause.index < end && $0.endIndex ?? .max > end
      }
      let wereReached = !nodes.isEmpty && nodes.allSatisfy { had($0, path) }
      return !wasAnswered && !hasAnswerInTrace && areRunning && wereReached
    }
  }

  private func had(_ node: NodeID?, _ path: RequestPath) -> Bool {
    node == path.client
      || path.hops.contains { $0.transit.name.to == node && $0.transit.outcome == .received }
  }

  /// Returns how many nodes it takes to answer a request, or nil if the system's settings don't say.
  func quorumSize(for operation: Operation) -> Int? {
    func number(_ setting: String) -> Int? {
      if case .int(let count)? = world.global(setting) { count } else { nil }
    }
    // A setting that changed may not have applied yet.
    let settings = (0..<world.landmarkCount).map { world.traceView(world.traceIndex(ofLandmark: $0)) }
    guard !settings.contains(where: { $0.command?.kind == .set && $0.time > .zero }) else { return nil }
    let majority = world.roster.nodes.count / 2 + 1
    switch world.schema.description.name {
    case "raft" where world.global("reads") == .text("confirmed") || operation.effect == .write:
      return operation.attempts == 1 ? majority : nil
    case "replicated-kv" where world.global("ack") == .text("majority"):
      return operation.effect == .write ? majority : nil
    case "replicated-register" where operation.effect == .write: return majority
    // Only a quorum read waits for R replicas.
    case "quorum-kv" where operation.effect != .write && world.global("reads") != .text("quorum"): return nil
    case "quorum-kv", "dynamo": return number(operation.effect == .write ? "w" : "r")
    default: return nil
    }
  }

  private func hasQuorum(_ path: RequestPath, _ operation: Operation) -> Bool {
    guard operation.isAcknowledged, let size = quorumSize(for: operation),
      case .answered(let answer) = path.ending,
      PathWording(path, in: world).omission == nil
    else { return true }
    let reply = path.hops.last { $0.transit.endIndex + 1 == operation.endTraceIndex }?.transit.sendIndex
    let answers = path.hops.filter { hop in
      [.counted, .other].contains(hop.role) && hop.transit.name.to == answer.node
        && hop.transit.outcome == .received
        && hop.transit.endIndex < reply ?? operation.endTraceIndex ?? 0
    }
    return Set(answers.map(\.transit.name.from) + [answer.node]).count >= size
  }

  private func isDrawnAsItIs(_ path: RequestPath) -> Bool {
    let framing = StoryFraming(following: path, in: [], world)
    let diagram = StoryDiagram(framing, request: path, in: world, captions: MessageCaptions(), stamps: nil)
    let drawn = diagram.rows.compactMap(\.arrow).flatMap { arrow in
      arrow.links.flatMap {
        repeatElement("\($0.from) \($0.to) \(arrow.outcome)", count: arrow.repeats?.count ?? 1)
      }
    }
    let hops = path.hops.map { "\($0.transit.name.from) \($0.transit.name.to) \($0.transit.outcome)" }
    return drawn.sorted() == hops.sorted()
  }
}
