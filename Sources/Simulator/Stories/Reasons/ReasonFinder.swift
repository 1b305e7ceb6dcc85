import Engine
import Figures

/// Picks the line of a story that says why an episode went badly.
///
/// 1. A broken guarantee is explained by the decision that broke it, or by a condition that bears on it.
/// 2. Otherwise, the candidates are the concerns that can explain the harm, and were there when it was. The
///    servers' troubles are dropped if most of the requests never got to a server.
/// 3. The earliest wins, since later ones tend to be symptoms. But a later stage of the same problem beats it
///    if only that covers half of the harm, and one that covers hardly any of the requests isn't given.
/// 4. Failing that, the requests' own messages may show what went wrong.
///
/// It doesn't choose among faults. With several, each has a `SoloStory`.
struct ReasonFinder {
  /// One report of a problem, for as long as it stood.
  private struct Candidate {
    let entry: StoryEntry
    let concern: ConcernSchema
    /// What it shares with the other reports between the problem's beginning and its end.
    let occurrence: Int
    /// How many times its cause had changed since the problem began.
    let causeNumber: Int
    let start: Instant
    var end: Instant
  }

  /// How many samples it can take for harm to be counted, if that only happens once some work is finished.
  private static let samplesOfLag = 10

  /// More moves than this don't fit in a sentence.
  private static let maxCulprits = 3

  private let episode: Story.Episode
  private let world: any World
  private let measurements: Measurements
  private let sampleInterval: Duration

  /// The run's faults and changes of settings, in order, except those that were over before the episode.
  private let faults: [Intervention]

  private let lapses: [StoryEntry]

  /// Earliest first, and then gravest first.
  private let reports: [Candidate]
  private var candidates: [Candidate] { reports.filter { !$0.entry.isCoping } }

  /// The trace records of the moves that reruns have shown to make no difference.
  private let cleared: Set<Int>

  init(
    for episode: Story.Episode, moves: [Intervention], clearing cleared: Set<Int>, at world: any World,
    toldBy tracker: StoryTracker
  ) {
    self.cleared = cleared
    self.episode = episode
    self.world = world
    measurements = tracker.measurements.known(in: world)
    sampleInterval = tracker.concerns.sampleInterval
    faults = moves.filter {
      $0.command.kind != .request && $0.fault?.end.map { $0 >= episode.span.lowerBound } != false
    }
    lapses = tracker.lapses
    reports = Self.reports(upTo: world, toldBy: tracker)
      .filter { $0.end > episode.span.lowerBound }
      .sorted { ($0.start, $1.concern.severity) < ($1.start, $0.concern.severity) }
  }

  private static func reports(upTo world: any World, toldBy tracker: StoryTracker) -> [Candidate] {
    var reports: [Candidate] = []
    var latestByConcern: [Int: Int] = [:]
    for entry in tracker.entries.prefix(while: { $0.hasHappened(in: world) }) {
      if case .recovery(let index) = entry.kind, let latest = latestByConcern.removeValue(forKey: index) {
        reports[latest].end = entry.time
      }
      guard case .problem(let index) = entry.kind, let conditionStart = entry.conditionStart else { continue }
      let previous = latestByConcern.updateValue(reports.count, forKey: index)
      if let previous { reports[previous].end = entry.time }
      reports.append(
        Candidate(
          entry: entry, concern: tracker.concerns[index],
          occurrence: previous.map { reports[$0].occurrence } ?? reports.count,
          causeNumber: previous.map { reports[$0].causeNumber + (entry.isNewCause ? 1 : 0) } ?? 0,
          start: previous == nil ? conditionStart : entry.time, end: world.now))
    }
    // A report still stands when the next one only adds more nodes to it.
    var nextByOccurrence: [Int: Candidate] = [:]
    for index in reports.indices.reversed() {
      let nodes = Set(reports[index].entry.nodes)
      if let next = nextByOccurrence[reports[index].occurrence], !nodes.isEmpty,
        nodes.isStrictSubset(of: next.entry.nodes)
      {
        reports[index].end = next.end
      }
      nextByOccurrence[reports[index].occurrence] = reports[index]
    }
    return reports
  }

  /// Returns what brought about a broken guarantee, if the story tells of it.
  func cause(of breach: BreachExplanation) -> Story.Line? {
    let problem = breach.problem
    let request = world.operationNumber(endingAt: problem.first.record).map(world.operation)
    let staleRead = request.flatMap { world.isStaleRead($0.number) ? $0 : nil }
    let staleness = zip(episode.impact.indicators, episode.impact.costs).filter { _, cost in
      staleRead != nil && !cost.requests.isEmpty && cost.requests.allSatisfy(world.isStaleRead)
    }
    let labels = problem.concern.explained + staleness.map(\.0.label)
    let recent = problem.first.time - sampleInterval * Self.samplesOfLag
    let ongoing = Set(candidates.filter { $0.end >= recent }.map(\.occurrence))
    // A condition bears on a guarantee if it does the same harm, or has the same cure.
    let related = reports.filter { candidate in
      let concern = candidate.concern
      guard concern.severity != .broken, candidate.entry.time <= problem.first.time,
        ongoing.contains(candidate.occurrence), !isCleared(candidate)
      else { return false }
      return concern.explained.contains(where: labels.contains)
        || concern.remedy.safeguards.contains(where: problem.concern.remedy.safeguards.contains)
    }
    // A replica's lag may have been harmless, until it served this read.
    let lag = staleRead.flatMap { read in earliest(of: related.filter { $0.entry.nodes.first == read.node }) }
    let lapse = lapseLine(behind: breach)
    guard case .history = problem.concern.kind else {
      let decision = breach.fatalDecision.flatMap { $0.subjects.count == 1 ? $0 : nil }
      // A system words its own guarantees, and says how they broke. The history only shows that they did.
      let violation = line(for: problem.first)
      let traced = decision.flatMap { culprits(of: breach, upTo: $0.time) == nil ? nil : $0 } ?? violation
      return lapse ?? lag ?? tracing(traced, of: breach)
    }
    let diskLoss = breach.steps.last { step in
      step.time <= problem.first.time && step.entry.command != step.entry.command?.sparingDisks
    }
    return earliest(of: related.filter { $0.end >= recent && !$0.entry.isCoping }) ?? lapse ?? lag
      ?? breach.fatalDecision.map { tracing($0, of: breach) } ?? breach.firstEffect ?? diskLoss
      ?? culprits(of: breach)
  }

  func lapseLine(behind breach: BreachExplanation) -> Story.Line? { lapse(behind: breach).map(line(for:)) }

  /// Returns the last decision before a breach that one of its remedies would have prevented.
  private func lapse(behind breach: BreachExplanation) -> StoryEntry? {
    let problem = breach.problem
    // Of several safeguards that are off, only those that the reruns show to work count.
    let cures = breach.fixes.compactMap(\.safeguard)
    let settings = (cures.isEmpty ? problem.concern.remedy.safeguards : cures).flatMap(\.settings)
      .map { $0.prefix { $0 != " " } }
    let request = problem.worst.lostWrite ?? world.operationNumber(endingAt: problem.worst.record)
    let earlier = lapses.filter { entry in
      entry.record <= problem.worst.record && entry.lapse.map { settings.contains($0.setting[...]) } == true
    }
    return earlier.last { request != nil && $0.lapse?.request == request }
      ?? earlier.last { $0.lapse?.request == nil }
  }

  /// Follows the moment that a guarantee broke with the moves behind it.
  private func tracing(_ line: Story.Line, of breach: BreachExplanation) -> Story.Line {
    culprits(of: breach, upTo: line.time).map { line.adding($0.text) } ?? line
  }

  /// Says which moves a breach can't do without, if the reruns found a few.
  private func culprits(of breach: BreachExplanation, upTo time: Instant? = nil) -> Story.Line? {
    let violation = breach.problem.first
    let moves = (breach.moves?.necessary ?? []).filter {
      $0.command.kind != .request && $0.start <= time ?? violation.time
    }
    guard (1...Self.maxCulprits).contains(moves.count) else { return nil }
    let clauses = zip(moves, [nil] + moves).map { $0.clause(in: world, after: $1) }
    let outcome: String = breach.problem.concern.isUnpromisedHarm ? "That happened" : "The guarantee broke"
    return Story.Line(
      reason: "\(outcome) because \(clauses.joined(separator: ", and ")).", time: violation.date,
      record: violation.record, nodes: violation.nodes)
  }

  private func candidates(explaining indicator: Int) -> [Candidate] {
    let label: String = episode.impact.indicators[indicator].label
    let all: [Candidate] = candidates.filter { $0.concern.explained.contains(label) && !isCleared($0) }
    let sound: [Candidate] = all.filter { cleared.isDisjoint(with: $0.entry.citations.map(\.move)) }
    return sound.isEmpty ? all : sound
  }

  /// Returns the first condition behind a harm that other runs didn't report.
  func firstCondition(behind indicator: Int, besides told: Set<String>) -> Story.Line? {
    earliest(
      of: candidates(explaining: indicator).filter {
        coincides($0, with: indicator) && !told.contains($0.entry.text)
      })
  }

  /// Returns the reason for the harm that an indicator shows, if the story has one.
  func reason(for indicator: Int) -> Story.Line? {
    let relevant: [Candidate] = candidates(explaining: indicator)
    let trouble = RequestTrouble(behind: indicator, of: episode, in: world)
    var suspects = relevant.filter { coincides($0, with: indicator) }
    if let requests = requests(behind: indicator) {
      // A request that one server merely redirected is still unheard by the server that's under suspicion.
      let unheard = requests.unheardClients.union(
        requests.senders(unheardBy: suspects.first?.entry.nodes ?? []))
      let theirOwn = suspects.filter { concerns($0.entry, anyOf: unheard) }
      if !theirOwn.isEmpty {
        suspects = theirOwn
      } else if !requests.unheardClients.isEmpty, let line = trouble.line {
        return line
      }
    }
    guard let condition = earliest(of: startingWithBroadest(suspects, for: indicator)) else {
      // Harm can be counted well after its cause is repaired, as when a request has yet to time out.
      let earlier = earliest(
        of: relevant.filter { !faultRecords(behind: $0).isEmpty && precedes($0, indicator) })
      return trouble.line ?? earlier.flatMap { isCoincidence($0, for: indicator) ? nil : $0 }
    }
    if isMarginal(suspects, for: indicator) { return trouble.line }
    if let freeze = trouble.ownFreeze { return condition.adding(freeze) }
    return isCoincidence(condition, for: indicator) ? nil : condition
  }

  /// Returns whether hardly any of the requests that an indicator counted were open while some reports stood.
  private func isMarginal(_ candidates: [Candidate], for indicator: Int) -> Bool {
    let requests = episode.impact.costs[indicator].requests.map(world.operation)
    let covered = requests.count { request in
      candidates.contains { period(of: $0).overlaps(request.invoked...(request.returned ?? world.now)) }
    }
    return covered * 4 < requests.count
  }

  private func period(of candidate: Candidate) -> ClosedRange<Instant> {
    candidate.start - sampleInterval...max(candidate.start, candidate.end)
  }

  /// Returns the requests behind a harm. An outage is judged by the requests that failed.
  private func requests(behind indicator: Int) -> Coverage? {
    let impact = episode.impact
    let counted =
      impact.indicators[indicator].kind == .time
      ? impact.costs.firstIndex { $0.requests.contains { !world.operation($0).isAcknowledged } } : indicator
    return counted.flatMap { Coverage(of: $0, in: episode, measurements, world) }
  }

  /// Returns whether a report is about one of some senders, or about the messages of one that's a client.
  private func concerns(_ entry: StoryEntry, anyOf senders: Set<NodeID>) -> Bool {
    // A witness that got through is one of the few requests that a server did hear.
    let loss = witness(of: entry).flatMap { $0.kind == .lost ? $0.message : nil }
    let messages = (entry.citations.map(\.message) + [loss]).compactMap(\.self)
    let clients = messages.flatMap { [$0.from, $0.to] }.filter(world.roster.isClient)
    return !senders.isDisjoint(with: entry.nodes + clients)
  }

  private func witness(of entry: StoryEntry) -> TraceEvent? {
    entry.witness.flatMap { $0 >= 0 ? world.traceEvent($0) : nil }
  }

  /// Drops a problem's first stages, if it took a later one to cover half of a harm.
  private func startingWithBroadest(_ candidates: [Candidate], for indicator: Int) -> [Candidate] {
    guard candidates.count > 1, let coverage = Coverage(of: indicator, in: episode, measurements, world)
    else {
      return candidates
    }
    // A condition that comes and goes is still one explanation.
    let periods = candidates.map { candidate in
      let alike = candidates.filter {
        $0.concern == candidate.concern && $0.entry.nodes == candidate.entry.nodes
          && $0.causeNumber == candidate.causeNumber
      }
      return alike.map(period)
    }
    let broadest =
      candidates.indices.first { coverage.isHalf(during: periods[$0], at: candidates[$0].entry.nodes) }
      ?? candidates.indices.first { coverage.isHalf(during: periods[$0], at: []) }
    guard let broadest else { return candidates }
    let (first, later) = (candidates[0], candidates[broadest])
    let isLaterStage: Bool =
      later.occurrence == first.occurrence && !first.entry.citations.isEmpty && !later.entry.citations.isEmpty
    return isLaterStage ? Array(candidates[broadest...]) : candidates
  }

  /// Any condition at all coincides with work that finishes late. So if a lossy link is to blame for that,
  /// a condition has to mention it.
  private func isCoincidence(_ condition: Story.Line, for indicator: Int) -> Bool {
    let moves = faults.filter { $0.command.kind != .set && episode.span.contains($0.start) }
    guard episode.impact.indicators[indicator].kind == .outcome, moves.count == 1,
      case .fault(.link(_, let change)) = moves[0].command, change.lossPPM != nil
    else { return false }
    return !condition.entry.citations.contains { $0.move == moves[0].entry.record }
      && witness(of: condition.entry)?.kind != .lost
  }

  /// Returns the first candidate's line or, if that's a bare fact, the consequence that followed it.
  private func earliest(of candidates: [Candidate]) -> Story.Line? {
    guard let first = candidates.first else { return nil }
    let sameCause = candidates.filter { $0.occurrence == first.occurrence }
      .prefix { $0.entry == first.entry || !$0.entry.isNewCause }
    return line(for: (sameCause.first { $0.entry.witness != nil } ?? first).entry)
  }

  private func line(for entry: StoryEntry) -> Story.Line {
    episode.lines.first { $0.entry.isSame(as: entry) } ?? Story.Line(entry: entry, last: entry)
  }

  /// Returns whether there was any harm while a report stood.
  private func coincides(_ candidate: Candidate, with index: Int) -> Bool {
    let indicator = episode.impact.indicators[index]
    let isPrompt = indicator.kind == .time || indicator.readsRequests
    let start = max(episode.span.lowerBound, candidate.start - sampleInterval)
    let end = min(
      episode.span.upperBound, candidate.end + sampleInterval * (isPrompt ? 0 : Self.samplesOfLag))
    guard start <= end else { return false }
    let cost = measurements.costs(over: start...end)[index].count
    return switch indicator.kind {
    // Work that finishes late can have been held up at any time.
    case .outcome: true
    case .peak, .slowestRequest: cost > indicator.noise
    case .requests, .time, .counter, .losses: cost > 0
    }
  }

  /// Returns whether there was any harm once a report had begun, however soon it ended.
  private func precedes(_ candidate: Candidate, _ index: Int) -> Bool {
    var extended = candidate
    extended.end = episode.span.upperBound
    return coincides(extended, with: index)
  }

  // MARK: Faults

  private func isCleared(_ candidate: Candidate) -> Bool {
    let records = cleared.isEmpty ? [] : faultRecords(behind: candidate)
    return !records.isEmpty && records.allSatisfy(cleared.contains)
  }

  /// Returns the earlier faults that a report names or, if it names none, all of them.
  private func faultRecords(behind candidate: Candidate) -> [Int] {
    // A report can name a fault that came after its condition had begun, but before it was worth telling.
    let named = faults.filter { $0.start <= candidate.entry.time && names(candidate, targetOf: $0) }
    let suspects = named.isEmpty ? faults.filter { $0.start <= candidate.start } : named
    return suspects.map(\.entry.record)
  }

  /// A report that cites no move is taken to name the faults on the nodes that it's about.
  private func names(_ candidate: Candidate, targetOf fault: Intervention) -> Bool {
    let entry = candidate.entry
    guard entry.citations.isEmpty else { return entry.citations.contains { $0.move == fault.entry.record } }
    return fault.entry.nodes.contains(where: entry.nodes.contains)
  }
}
