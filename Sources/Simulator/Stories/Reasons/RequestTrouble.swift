import Engine
import Figures

/// What became of the messages of the requests that an indicator counted. It's a reason for any system.
struct RequestTrouble {
  /// Following a request's messages takes a pass over part of the trace, so a long outage isn't gone over.
  private static let maxRequests = 200

  private let episode: Story.Episode
  private let world: any World
  private let requests: [Operation]

  init(behind indicator: Int, of episode: Story.Episode, in world: any World) {
    self.episode = episode
    self.world = world
    let cost = episode.impact.costs[indicator]
    guard episode.impact.indicators[indicator].kind == .slowestRequest else {
      requests = cost.requests.map(world.operation)
      return
    }
    let span = max(.zero, episode.span.lowerBound - cost.duration)...episode.span.upperBound
    requests = world.requests(sentIn: span).filter {
      $0.isAcknowledged && $0.returned == $0.invoked + cost.duration
    }
  }

  /// Nil unless their messages account for most of the requests.
  var line: Story.Line? { failures ?? delays }

  /// A sentence on the clients' own freezes, if most of the requests only got their answers after one.
  var ownFreeze: String? {
    guard requests.count <= Self.maxRequests else { return nil }
    let held = requests.filter {
      $0.isAcknowledged && $0.client != $0.node && !world.isStaleRead($0.number)
        && !world.clientFreezes(during: $0).isEmpty
    }
    guard isMost(held.count) else { return nil }
    let clients = world.names(held.map(\.client).uniqued().sorted())
    return "\(clients) spent some of the wait frozen, and a frozen client reads no replies."
  }

  /// Returns why requests are still waiting, if they all belong to a client that froze soon after asking.
  static func frozenWaiter(in episode: Story.Episode, at world: any World) -> Story.Line? {
    let overdue = world.requests(sentIn: episode.span).filter(world.isOverdue)
    guard let client = overdue.first?.client,
      let freeze = world.outages(since: world.now).last(where: { $0.kind == .frozen && $0.node == client }),
      let move = episode.lines.last(where: { $0.entry.command != nil && $0.time == freeze.start }),
      overdue.allSatisfy({
        $0.client == client && ($0.invoked..<$0.invoked + .seconds(1)).contains(freeze.start)
      })
    else { return nil }
    let text = "\(world.name(client)) froze while waiting for an answer, and reads no replies until it thaws."
    return Story.Line(reason: text, time: freeze.start, record: move.entry.record, nodes: [client])
  }

  private func isMost(_ count: Int) -> Bool { count * 2 > requests.count }

  private var failures: Story.Line? {
    let timeouts = requests.filter { $0.status == .timeout }
    guard isMost(timeouts.count) else { return nil }
    let told = episode.outline.lines.first { isMost($0.tally?.mainCause?.count ?? 0) }
    return told ?? line(saying: "timed out", of: timeouts) { TimeoutCause(of: $0, in: world) }
  }

  private var delays: Story.Line? {
    // A delay doesn't explain a wrong answer.
    let answered = requests.filter { $0.isAcknowledged && !world.isStaleRead($0.number) }
    guard isMost(answered.count) else { return nil }
    return line(saying: "had to wait", of: answered) { TimeoutCause(delaying: $0, in: world) }
  }

  private func line(saying predicate: String, of harmed: [Operation], cause: (Operation) -> TimeoutCause?)
    -> Story.Line?
  {
    guard harmed.count <= Self.maxRequests else { return nil }
    let explained = harmed.compactMap { request in
      cause(request).map { (request: request, cause: $0) }
    }
    var causes = CauseTally()
    for (_, cause) in explained { causes.add(cause) }
    guard let main = causes.majority(of: requests.count) else { return nil }
    let alike = explained.filter { $0.cause.kinds == main.cause.kinds }.map(\.request)
    guard let time = alike.first?.returned, let record = alike.first?.endTraceIndex else { return nil }
    // The learner's own request already has a line.
    let clause = main.cause.clause(in: world.roster)
    let told = episode.outline.lines.first {
      $0.last.record == record && $0.last.timeoutCause?.clause(in: world.roster) == clause
    }
    if let told { return told }
    let clients = alike.map(\.client).uniqued().sorted()
    let subject = "\(counted(alike.count, "request")) from \(world.names(clients))"
    let text: String = "\(subject) \(predicate), because \(clause)."
    let entry = StoryEntry(kind: .traffic, time: time, record: record, text: text, nodes: clients)
    return Story.Line(entry: entry, last: entry)
  }
}
