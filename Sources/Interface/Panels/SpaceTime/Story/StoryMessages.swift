import Engine
import Figures
import Stories

/// Picks the messages that explain a part of the story.
///
/// A run has far more messages than a diagram can show. A `StoryFraming` says which lines of the story are in
/// view, and at what zoom level. The widest level (`.story`) has no messages. Otherwise, the first case that
/// applies decides:
///
/// 1. One request is being followed, as one always is under load: its messages.
/// 2. A failed test's report cites messages (`evidence`): those messages.
/// 3. The diagram is live (`liveEnd`): the latest screenful.
/// 4. The story has no lines yet: the last few messages.
/// 5. Usually: the messages that caused each line, or that a learner's move sent or lost.
///
/// The closest level (`.detail`) then adds the other traffic of the nodes involved.
///
/// - A *record* is an index into the trace, and a *transit* is one message's trip.
/// - A record's *handler* is the delivery, timer or command that was being handled when it was written.
/// - The *focus* is the selected line, or else the latest one.
/// - An *exchange* is the messages that stem from one timer or command, such as a ping and its reply.
/// - A *routine* message is background traffic, such as a heartbeat. Any other message is *notable*.
struct StoryMessages {
  /// How many records to read before and after a line. These bound the cost, however long the run is.
  static let lookBehind = 2_000
  static let lookAhead = 600

  /// The most messages to take from one exchange, on each side of a line.
  private static let maxPerExchange = 16
  /// How many messages to follow back from a line, from each effect to its cause.
  private static let maxChainLength = 8
  /// The limit on messages for the closest zoom level, and on notable ones for the live diagram.
  private static let maxInDetail = 80
  /// The live diagram is redrawn as the run plays, so it reads only about a screenful of messages.
  private static let liveRecords = 300
  /// A wait counts as a silence if it's more than this many times the last message's travel time.
  private static let silenceFactor = 4

  private let world: any World
  private let wording: MessageWording
  private var picked: [MessageName: Transit] = [:]

  /// Extra notes to show beside some messages, such as `then n2 hears nothing for 300 ms`.
  private(set) var remarks: [MessageName: String] = [:]

  /// For a client's own messages, which attempt each one is.
  private(set) var attemptNumbers: [MessageName: Int] = [:]

  /// Sentences on the messages that some of the requests needed, but that aren't shown.
  private(set) var omissions: [String] = []

  private let request: RequestPath?

  /// The picked messages, in the order in which they arrived or were lost.
  var transits: [Transit] {
    picked.values.sorted {
      ($0.endIndex, $0.sendIndex, $0.name.copy ?? 0) < ($1.endIndex, $1.sendIndex, $1.name.copy ?? 0)
    }
  }

  /// - Parameter request: The one request to show, if any.
  init(_ framing: StoryFraming, request: RequestPath?, in world: any World, _ wording: MessageWording) {
    self.world = world
    self.wording = wording
    self.request = request
    guard framing.zoom != .story else { return }
    if let request {
      add(request)
    } else if let evidence = framing.evidence {
      add(world.transits(among: evidence.events).filter { $0.send != nil })
    } else if let end = framing.liveEnd {
      addLive(upTo: end)
    } else if framing.lines.isEmpty {
      addLatest(includingRoutine: framing.zoom == .detail)
    } else {
      explain(framing)
      // The learner's own programs don't report their decisions, so the story may have nothing to explain
      // after the last move. Show the latest traffic instead of an empty diagram.
      if framing.followsProgram(in: world), picked.isEmpty {
        addLatest(includingRoutine: true, after: framing.moveRecord ?? 0)
      }
    }
    if framing.zoom == .detail { addDetail(framing) }
  }

  private mutating func add(_ transits: some Sequence<Transit>) {
    for transit in transits { picked[transit.name] = transit }
  }

  private mutating func add(_ request: RequestPath) {
    add(request.hops.map(\.transit))
    for hop in request.hops {
      if case .attempt(let number) = hop.role { attemptNumbers[hop.transit.name] = number }
      remarks[hop.transit.name] = remark(on: hop, of: request) ?? remarks[hop.transit.name]
    }
  }

  private func remark(on hop: RequestPath.Hop, of request: RequestPath) -> String? {
    switch hop.role {
    case .attempt: return nil
    case .counted: return "counted"
    case .reply(let answer, _) where answer.status != .ok:
      return wording.caption(of: hop.transit).text.contains(answer.status.text) ? nil : answer.status.text
    case .other:
      guard let (length, awaited) = hop.pause, length >= .milliseconds(1) else { return nil }
      let place = awaited.map { "waiting for \(world.name($0))" } ?? "at \(world.name(hop.transit.name.from))"
      return "after \(abbreviated(length)) \(place)"
    default: break
    }
    // Say how long the request spent at a node before it moved on.
    let message = hop.transit
    let arrivals = request.hops.map(\.transit).filter {
      $0.name.to == message.name.from && $0.outcome == .received && $0.endIndex < message.sendIndex
    }
    guard let arrival = arrivals.compactMap(\.end).max(), message.start - arrival >= .milliseconds(1) else {
      return nil
    }
    return "after \(abbreviated(message.start - arrival)) at \(world.name(message.name.from))"
  }

  private mutating func addLatest(includingRoutine: Bool, after record: Int = 0) {
    let start = min(max(record, world.traceCount - Self.lookAhead), world.traceCount)
    let all = MessageLog(world, records: start..<world.traceCount).transits
    let preferred = includingRoutine ? all : all.filter { !wording.isRoutine($0) }
    add((preferred.isEmpty ? all : preferred).suffix(Self.maxPerExchange))
  }

  /// Adds the latest notable messages, and fills the remaining room with the latest of any kind. It always
  /// adds a few of those, to show that routine traffic continues.
  private mutating func addLive(upTo end: Int) {
    let start = end - Self.liveRecords
    let all = MessageLog(world, records: start..<end).transits
    let notable = last(Self.maxInDetail, of: all.filter { !wording.isRoutine($0) }, readFrom: start)
    let remainingRoom = max(Self.maxPerExchange, Self.maxInDetail - notable.count)
    add(notable + last(remainingRoom, of: all, readFrom: start))
  }

  /// Returns up to `count` of the last messages, without splitting a broadcast.
  ///
  /// Older messages are cut off either by `count` or because reading began at `firstRecord`. If that keeps
  /// only two of a broadcast's four messages, the sender would seem to have skipped two nodes. So messages
  /// sent at the instant of the cutoff are left out, unless that would leave none.
  private func last(_ count: Int, of transits: [Transit], readFrom firstRecord: Int) -> ArraySlice<Transit> {
    let kept = transits.suffix(count)
    let cutoffTime: Instant
    if let lastOmitted = transits.dropLast(count).last {
      cutoffTime = lastOmitted.start
    } else if firstRecord > 0 {
      cutoffTime = world.traceEvent(firstRecord - 1).time
    } else {
      return kept
    }
    let afterCutoff = kept.drop { $0.start == cutoffTime }
    return afterCutoff.isEmpty ? kept : afterCutoff
  }

  /// For the closest zoom level, adds whatever else the nodes involved sent or received around the same time.
  private mutating func addDetail(_ framing: StoryFraming) {
    let shown = transits
    let focus = framing.focus.map { framing.lines[$0] }
    var shownRecords = shown.map(\.sendIndex)
    if request == nil, let focus { shownRecords.append(focus.record) }
    guard let earliest = shownRecords.min(), let latest = shownRecords.max() else { return }

    // Cover just the followed request, if any. Otherwise, extend to the lines before and after the focus.
    var start = earliest
    var end = latest + 1
    if request == nil {
      if let firstLine = framing.lines.first { start = min(start, firstLine.record) }
      // If no line follows the focus, there is no upper limit.
      end = if let lastLine = framing.lines.last, lastLine != focus { lastLine.record } else { .max }
    }

    let nodes = Set(shown.flatMap { [$0.name.from, $0.name.to] } + (focus?.entry.nodes ?? []))
    let log = MessageLog(world, records: latest - Self.lookAhead..<latest + Self.lookAhead)
    let candidates = log.transits.filter { transit in
      guard transit.sendIndex >= start, transit.sendIndex < end else { return false }
      return nodes.isEmpty || nodes.contains(transit.name.from) || nodes.contains(transit.name.to)
    }
    let nearestFirst = candidates.sorted { abs($0.sendIndex - latest) < abs($1.sendIndex - latest) }
    add(nearestFirst.prefix(Self.maxInDetail))
  }

  // MARK: Explaining lines

  /// Adds the messages behind each line that the framing wants explained. A line that repeats can have
  /// several records.
  private mutating func explain(_ framing: StoryFraming) {
    var log: MessageLog?
    let lastRecord = framing.explained.flatMap(framing.records).max() ?? 0
    for index in framing.explained {
      let line = framing.lines[index]
      let nextLine = framing.lines[(index + 1)...].first { $0.time > line.time }
      for record in framing.records(behind: index) where record < world.traceCount {
        if !covers(log, record) {
          // Read extra records ahead, so that the next few lines can reuse this log.
          let lastCovered = min(lastRecord, record + Self.lookBehind)
          log = MessageLog(world, records: record - Self.lookBehind..<lastCovered + Self.lookAhead + 1)
        }
        guard let log, log.records.contains(record) else { continue }
        explain(record, of: line, since: framing.moveRecord ?? 0, until: nextLine?.record ?? .max, in: log)
      }
    }
  }

  /// Returns whether a log includes a record and enough of what follows it.
  private func covers(_ log: MessageLog?, _ record: Int) -> Bool {
    guard let log else { return false }
    let lastNeeded = min(record + Self.lookAhead, world.traceCount - 1)
    return log.records.contains(record) && log.records.contains(lastNeeded)
  }

  /// Adds the messages for one of a line's records.
  ///
  /// - Parameters:
  ///   - move: The record of the last move.
  ///   - next: The record of the next line that has a later time.
  private mutating func explain(
    _ record: Int, of line: Story.Line, since move: Int, until next: Int, in log: MessageLog
  ) {
    switch line.kind {
    case .move(let command) where command.kind == .request:
      add(exchange(at: record, in: log).prefix(Self.maxPerExchange))
      if let request = RequestFinder(world).request(on: line) { addOperation(request.number) }
    case .move(.fault):
      add(log.transits.filter { $0.outcome == .lost && $0.endIndex >= record && $0.endIndex < next })
    // Other moves, the end of a timed freeze and the end of a problem get no messages.
    case .move, .thaw, .recovery: break
    // A turning point is a node's decision, such as starting an election.
    case .turningPoint: addCauses(of: record, since: move, in: log)
    case .response, .traffic, .problem:
      // Some of these lines come from periodic checks, and point at whichever record preceded the check, such
      // as an unrelated heartbeat. A record is the line's real cause only if the line joined the story at
      // once (`timeTold`), and the record is a guarantee's violation or a request's outcome.
      let isFromPeriodicCheck =
        line.entry.timeTold > line.time || ![.violation, .outcome].contains(world.traceKind(record))
      guard !isFromPeriodicCheck else { return }
      if let number = world.operationNumber(endingAt: record) {
        addOperation(number)
      } else {
        addCauses(of: record, since: move, in: log)
      }
    }
  }

  /// Adds the messages that led to a record, and the ones that its handler sent.
  private mutating func addCauses(of record: Int, since move: Int, in log: MessageLog) {
    let handler = log.handler(of: record)
    let sameExchange = exchange(at: record, in: log)
    let endedEarlier = sameExchange.filter { $0.endIndex <= record }
    let sentByHandler = sameExchange.filter { log.handler(of: $0.sendIndex) == handler }
    add(log.chain(to: record).prefix(Self.maxChainLength))
    add(endedEarlier.suffix(Self.maxPerExchange))
    add(sentByHandler.prefix(Self.maxPerExchange))
    if handler.kind == .timer, let node = handler.node {
      addSilence(at: node, before: handler, since: move, in: log)
    }
  }

  private mutating func addOperation(_ number: Int) {
    guard let request = RequestPath(.operation(number), in: world) else { return }
    add(request)
    if let omission = PathWording(request, in: world).omission, !omissions.contains(omission) {
      omissions.append(omission)
    }
  }

  /// Returns the messages that stem from the same timer or command as a record, without the routine ones.
  private func exchange(at record: Int, in log: MessageLog) -> [Transit] {
    let origin = log.origin(of: record)
    return log.transits.filter { log.origin(of: $0.sendIndex) == origin && !wording.isRoutine($0) }
  }

  /// Explains a timeout. Adds the messages to or from the node that were lost since the last move, and the
  /// last one that it received, if a long silence followed.
  private mutating func addSilence(
    at node: NodeID, before timer: TraceEvent, since move: Int, in log: MessageLog
  ) {
    let ended = log.transits.filter { $0.endIndex < timer.index }
    let lostSinceMove = ended.filter { $0.outcome == .lost && $0.endIndex > move }
    add(lostSinceMove.filter { $0.name.from == node || $0.name.to == node })
    let received = ended.filter { $0.outcome == .received && $0.name.to == node }
    guard let last = received.max(by: { $0.endIndex < $1.endIndex }), let arrival = last.end else { return }
    let silence = timer.time - arrival
    let travelTime = arrival - last.start
    guard silence > travelTime * Self.silenceFactor else { return }
    add([last])
    remarks[last.name] = "then \(world.roster.name(node)) hears nothing for \(abbreviated(silence))"
  }
}
