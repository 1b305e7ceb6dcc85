import Engine
import Figures
import Sessions

/// Turns a run's trace records and turning points into entries.
struct TraceReader: Equatable, Sendable {
  /// Who makes the moves that aren't the learner's.
  struct Cast: Equatable, Sendable {
    /// Who is behind the scenario's script, as the subject of a sentence.
    let scriptAuthor: String
    /// Whether the script's requests are only traffic, as they are in a chaos test.
    let ignoresScriptedRequests: Bool
    /// Whether the script's first settings are the premise of the run, as opposed to the learner's choice.
    let setsScene: Bool
    /// The script's first commands that aren't anybody's moves: free play's own setup, and the settings
    /// that only spell out a default.
    let setup: [Command]
    let attribution: Attribution
  }

  var cast: Cast
  let concerns: Concerns

  /// Whether to tell of the background requests that fail. A rerun only has to count them.
  var tellsFailures: Bool = true

  /// The numbers of the operations that were moves.
  private var followed: Set<Int> = []
  private var freezes = FreezeTimers()
  private var faults = FaultLedger()
  /// How many of the run's own commands have been read, as opposed to its script's.
  private var commandCount = 0

  init(cast: Cast, concerns: Concerns) {
    self.cast = cast
    self.concerns = concerns
  }

  /// Returns the entries for some records, and for the turning points among them.
  ///
  /// A violation or a response is described as `world` is now, so it's only right if it has just happened.
  mutating func read(
    _ records: Range<Int>, _ turningPoints: [TurningPoint], in world: any World, hasTraffic: Bool
  )
    -> [StoryEntry]
  {
    let notable = world.notableRecords(in: records)
    if notable.isEmpty, turningPoints.isEmpty { return freezes.addingThaws(to: [], in: world) }
    var entries: [StoryEntry] = []
    var remaining = turningPoints[...]
    for record in notable + [Int.max] {
      while let point = remaining.first, point.record < record {
        let isTold = isWorthTelling(point, hasTraffic: hasTraffic)
        if isTold || point.telling.skippedSafeguard != nil {
          entries.append(entry(for: point, isTold: isTold, in: world))
        }
        remaining.removeFirst()
      }
      if record != .max { entries += self.entries(at: record, in: world) }
    }
    return freezes.addingThaws(to: entries, in: world)
  }

  private mutating func entries(at record: Int, in world: any World) -> [StoryEntry] {
    switch world.traceKind(record) {
    case .command: move(at: record, in: world)
    case .violation: violation(at: record, in: world).map { [$0] } ?? []
    default: world.operationNumber(endingAt: record).map { outcome(of: world.operation($0), in: world) } ?? []
    }
  }

  // MARK: Turning points and violations

  private func isWorthTelling(_ point: TurningPoint, hasTraffic: Bool) -> Bool {
    switch point.telling.scope {
    case .always: true
    case .request(let number): followed.contains(number)
    case .withoutTraffic: !hasTraffic
    case .breach: false
    }
  }

  private func entry(for point: TurningPoint, isTold: Bool, in world: any World) -> StoryEntry {
    let name = world.name(point.node)
    let predicate = point.telling.sentence.roundedText(in: world.roster)
    let mentioned = point.telling.sentence.parts.compactMap {
      if case .value(.node(let id)) = $0 { id } else { nil }
    }
    let text = "\(name) \(predicate)."
    // Doing something once about each of two nodes isn't doing it twice.
    let others: [NodeID] = point.telling.repeated?.contains("{} times") == true ? mentioned : []
    let topic: [String] = [name, point.telling.repeated ?? predicate] + others.map(world.name)
    var entry = StoryEntry(
      kind: .turningPoint, time: point.time, record: point.record, text: text,
      nodes: ([point.node] + mentioned).uniqued(), topic: topic.joined(separator: " "),
      repeated: point.telling.repeated.map { "\(name) \($0)" },
      ownText: point.telling.isHindsight ? nil : text,
      isDetail: point.telling.isDetail)
    let request: Int? =
      switch point.telling.scope {
      case .request(let number): number
      case .breach(let number): number
      case .always, .withoutTraffic: nil
      }
    entry.lapse = point.telling.skippedSafeguard.map { .init(setting: $0, request: request, isTold: isTold) }
    return entry
  }

  private func violation(at record: Int, in world: any World) -> StoryEntry? {
    let event = world.traceView(record)
    guard case .violation(let name) = event.content, let index = concerns.index(named: name) else {
      return nil
    }
    let symptom = index < concerns.declaredCount ? world.narrated?.report(onConcern: index) : nil
    var witnesses = WitnessIndex()
    let report = symptom.flatMap {
      witnesses.report(on: $0, in: world, since: world.now - concerns.sampleInterval)
    }
    let named = symptom?.nodes ?? []
    return StoryEntry(
      kind: .problem(index), time: event.time, record: record,
      text: report?.sentence ?? "The system broke its guarantee that \(name).",
      nodes: named.isEmpty ? event.node.map { [$0] } ?? [] : named)
  }

  // MARK: Moves

  private mutating func move(at record: Int, in world: any World) -> [StoryEntry] {
    guard let origin = world.origin(ofRecord: record), origin != .workload else { return [] }
    let player = cast.attribution.actor(ofCommand: commandCount)
    if origin == .learner { commandCount += 1 }
    let event = world.traceView(record)
    guard let command = event.command, !world.isRefused(event) else { return [] }
    if origin == .script, event.time == .zero, cast.setup.contains(command) { return [] }
    if origin != .learner, command.kind == .request, cast.ignoresScriptedRequests { return [] }
    if command.kind == .set, world.ignoredCommands.hasRedundant(command, at: event.time) { return [] }
    let isChosen = event.time == .zero && cast.attribution.chosenSettings.contains(command)
    let actor =
      switch origin {
      case .learner: player
      case .script: isChosen ? cast.attribution.player : cast.scriptAuthor
      default: "The chaos monkey"
      }
    var entry = StoryEntry(
      kind: .move(command), time: event.time, record: record, text: "", nodes: command.subjects, actor: actor)
    entry.isSetup =
      cast.setsScene && !isChosen && origin == .script && event.time == .zero
      && [.set, .link, .fire].contains(command.kind)
    entry.isRepair = command.kind.isRepair
    // The chaos monkey only crashes and restarts nodes, and its faults would make the ledger grow forever.
    if case .fault(let fault) = command, origin == .learner || origin == .script {
      entry.isRepair = faults.record(fault, as: record, at: event.time, in: world)
      // The engine's list goes by time, so it can't tell the first of two simultaneous heals from the second.
      let isIdle = command.kind.isRepair && faults.entries.last { $0.repairs.last == record } == nil
      if isIdle, world.ignoredCommands.hasRedundant(command, at: event.time) { return [] }
    }
    if let request = world.operation(startedBy: record) {
      followed.insert(request.number)
      let sentence = wording(of: request, in: world)
      entry.text = sentence.sending(by: actor)
      entry.request = StoryEntry.RequestName(number: request.number, subject: sentence.subject)
    } else if let message = unsentTarget(of: event, in: world) {
      let verb = command.kind == .hold ? "hold back" : command.name
      let phrase = world.labels.applied(to: message).phrase(in: world.roster)
      entry.text = "\(actor) arranged to \(verb) \(phrase), which hadn't been sent."
    } else {
      entry.text = MoveSentence(actor: actor, roster: world.roster).text(of: command, in: world)
    }
    guard case .fault(.crash(let node, _)) = command else { return [entry] }
    return [entry] + abandonedRequests(of: node, at: event, in: world)
  }

  /// Returns the message that a move has to wait for, and that may never come.
  private func unsentTarget(of move: TraceEntry, in world: any World) -> MessageName? {
    switch move.fault {
    case .drop(let name), .duplicate(let name), .hold(let name), .release(let name), .deliver(let name),
      .corrupt(let name):
      (0..<move.index).reversed().contains { world.traceEvent($0).message == name.original } ? nil : name
    default: nil
    }
  }

  /// A request that ends with its sender's crash has no record of its own.
  private mutating func abandonedRequests(of node: NodeID, at crash: TraceEntry, in world: any World)
    -> [StoryEntry]
  {
    let abandoned = followed.sorted().map(world.operation).filter { (request: Operation) in
      request.client == node && request.status == .unknown && request.endTraceIndex == nil
    }
    followed.subtract(abandoned.map(\.number))
    return abandoned.map {
      StoryEntry(
        kind: .response(.unknown), time: crash.time, record: crash.index,
        text: wording(of: $0, in: world).result, nodes: [node])
    }
  }

  /// Only a request that someone picked from the action bar goes by its label there.
  private func wording(of request: Operation, in world: any World) -> RequestSentence {
    var sentence = RequestSentence(request, in: world)
    if let label = cast.attribution.requestLabels[.call(request.client, request.words)],
      request.startTraceIndex > 0, world.origin(ofRecord: request.startTraceIndex - 1) == .learner
    {
      sentence.label = label
    }
    return sentence
  }

  // MARK: Outcomes

  private func outcome(of request: Operation, in world: any World) -> [StoryEntry] {
    guard let time = request.returned, let record = request.endTraceIndex else { return [] }
    let isMove = followed.contains(request.number)
    guard isMove || request.status != .ok || world.isStaleRead(request.number) else { return [] }
    let sentence = wording(of: request, in: world)
    var entry = StoryEntry(
      kind: .response(request.status), time: time, record: record, text: "",
      nodes: [request.client, request.node].uniqued())
    if let index = concerns.index(of: .staleReads), world.isStaleRead(request.number) {
      let topic = "\(sentence.several) returned stale data"
      entry = StoryEntry(
        kind: .problem(index), time: time, record: record, text: sentence.staleRead, nodes: entry.nodes,
        topic: isMove ? nil : topic, ownText: isMove ? sentence.result : nil)
      return [entry]
    }
    guard isMove else {
      guard tellsFailures, let failure = RequestFailure(request, in: world.schema) else { return [] }
      entry.kind = .traffic
      entry.timeoutCause = TimeoutCause(of: request, in: world)
      entry.text = sentence.result(because: entry.timeoutCause)
      entry.topic = "failed requests"
      let inForce = faults.entries.filter { $0.end ?? time >= request.invoked }.map(\.move)
      entry.tally = FailureTally(
        request, failure, cause: entry.timeoutCause, under: Set(inForce), in: world.roster)
      return [entry]
    }
    let response = world.narrated?.response(to: request)
    if response == nil { entry.timeoutCause = TimeoutCause(of: request, in: world) }
    entry.text = response ?? sentence.result(because: entry.timeoutCause)
    entry.ownText = sentence.result
    entry.request = StoryEntry.RequestName(number: request.number, subject: sentence.subject)
    return [entry]
  }
}

extension [IgnoredCommand] {
  /// Returns whether a command changed nothing, as a second heal does.
  package func hasRedundant(_ command: Command, at time: Instant) -> Bool {
    contains { $0.reason == .redundant && $0.command == command && $0.time == time }
  }
}
