import Engine
import Figures
import Stories

/// Checks that each consequence has a witness, and that the witness is what its narrator asked for.
struct WitnessAudit {
  private static let consequences: [Prose.Phrase] = [
    "could|couldn't|can't|cannot|unable|would|wouldn't", "can still", "can no longer", "had to",
    "has|have to wait", "kept|keeps|keep -ing", "so nobody",
  ]

  let told: ToldRun
  let past: PastMoments

  var findings: [ClaimAudit.Finding] { told.entries.filter(told.isCondition).flatMap(check) + checkEnding() }

  func check(_ entry: StoryEntry) -> [ClaimAudit.Finding] {
    guard case .problem(let index) = entry.kind else { return [] }
    func finding(_ objection: String) -> [ClaimAudit.Finding] {
      [.init(.witness, objection, to: entry.text, at: entry.time)]
    }
    let interval = told.tracker.concerns.sampleInterval.inMicroseconds
    let sample = Instant(microseconds: (entry.time.microseconds + interval - 1) / interval * interval)
    // A retelling can leave out a closing remark.
    func claims(in world: any World) -> [Symptom.Claim] {
      world.claims(onConcern: index).filter { $0.sentence.hasPrefix(entry.text) }
    }
    var world = told.tracker.concerns[index].isToldAtOnce ? past.world(after: entry) : past.world(at: sample)
    if claims(in: world).isEmpty { world = past.world(at: entry.timeTold) }
    let claims = claims(in: world)
    guard !claims.isEmpty else { return finding("the narrator didn't say this at the time") }
    guard let witness = entry.witness else {
      guard let fact = claims.first(where: { $0.evidence == nil }) else { return finding("there's none") }
      return [entry.text, fact.now].compactMap { checkWording(ofFact: $0, at: entry.time) }
    }
    guard witness >= 0, witness <= entry.record else { return finding("it's told before it happened") }
    let judge = EvidenceJudge(world: world, past: past, concern: index, onset: entry.onset)
    let isMatch = claims.compactMap(\.evidence).contains { judge.isWitness(witness, of: $0) }
    return isMatch ? [] : finding("record \(witness) isn't an instance of the evidence")
  }

  private func checkEnding() -> [ClaimAudit.Finding] {
    let world = told.world
    let ending = told.tracker.story.ending(in: world)
    return told.tracker.story.problems.filter { $0.end == nil && !$0.isBreach }.compactMap { problem in
      let claims = world.claims(onConcern: problem.index).filter { $0.now.map(ending.contains) == true }
      guard let now = claims.first?.now else { return nil }
      let judge = EvidenceJudge(world: world, past: past, concern: problem.index, onset: problem.first.onset)
      if claims.compactMap(\.evidence).contains(where: { judge.hasWitness(of: $0) }) { return nil }
      if claims.contains(where: { $0.evidence == nil }) { return checkWording(ofFact: now, at: world.now) }
      return .init(.witness, "there's none", to: now, at: world.now)
    }
  }

  private func checkWording(ofFact text: String?, at time: Instant) -> ClaimAudit.Finding? {
    guard let text, Self.consequences.contains(where: Prose(text).contains) else {
      return nil
    }
    return .init(.wording, "a consequence needs a witness", to: text, at: time)
  }
}

/// Compares records with evidence the slow way, by reading the trace and the history.
private struct EvidenceJudge {
  let world: any World
  let past: PastMoments
  let concern: Int

  /// The first sample that found the condition.
  let onset: Instant

  private var interval: Duration { world.narrated?.sampleInterval ?? .zero }

  func hasWitness(of evidence: Evidence, since start: Instant? = nil) -> Bool {
    isWitness(nil, of: evidence, since: start)
  }

  /// - Parameters:
  ///   - record: The record to judge, or nil to accept any.
  ///   - start: How old it may be, if it may precede the condition.
  func isWitness(_ record: Int?, of evidence: Evidence, since start: Instant? = nil) -> Bool {
    // A start such as "a second ago" has moved on since the onset, but a witness from then still stands.
    let start = evidence.start.map { max(.zero, $0 - (world.now - onset)) } ?? start
    switch evidence.form {
    case .record(let index): return index != nil && (record == nil || record == index)
    case .either(let first, let second):
      return [first, second].contains { isWitness(record, of: $0, since: start) }
    case .both(let first, let second):
      return isWitness(record, of: first.or(second), since: start)
        && [first, second].allSatisfy { hasWitness(of: $0, since: start) }
    case .search(let search):
      return isWitness(record, of: search, since: start ?? onset - interval)
    }
  }

  private func isWitness(_ record: Int?, of search: Evidence.Search, since start: Instant) -> Bool {
    func requests(_ pattern: EventPattern) -> [Operation] {
      world.history.filter { request in
        (record == nil || record == request.endTraceIndex || record == request.startTraceIndex - 1)
          && request.returned ?? world.now >= start && pattern.describes(request)
      }
    }
    switch search.query {
    case .event(let pattern, _):
      let recent = world.firstTraceIndex(atOrAfter: start)..<world.traceCount
      let candidates = record.map { ($0..<$0 + 1).clamped(to: recent) } ?? recent
      return candidates.contains { matches($0, pattern) && search.accepts($0) }
    case .failure(let pattern):
      return requests(pattern).contains { RequestFailure($0, in: world.schema) != nil }
    case .answer(let pattern): return requests(pattern).contains { $0.isAcknowledged && $0.invoked >= start }
    case .wait(let pattern, let normal):
      // A request can move on to another server after it has become a witness.
      let anywhere = EventPattern(pattern.kind, pattern.names, from: pattern.sources)
      return requests(anywhere).contains {
        ($0.returned ?? world.now) - $0.invoked > normal && ($0.attempts > 1 || pattern.describes($0))
      }
    case .increase: return hasRisen(search.query)
    }
  }

  private func matches(_ record: Int, _ pattern: EventPattern) -> Bool {
    let event = world.traceEvent(record)
    guard event.kind == pattern.kind else { return false }
    if let message = event.message {
      return pattern.describes(message.kind, from: message.from, to: message.to)
    }
    switch world.traceView(record).content {
    case .timer(let name): return pattern.describes(name, from: event.node, to: nil)
    case .request(let words): return pattern.describes(words[0].text, from: event.node, to: event.node)
    case .outcome: return world.history.contains { $0.endTraceIndex == record && pattern.describes($0) }
    default: return pattern.describes("", from: event.node, to: nil)
    }
  }

  private func hasRisen(_ query: Evidence.Query) -> Bool {
    var lowest = Int.max
    for time in sequence(first: onset, next: { $0 < world.now ? min($0 + interval, world.now) : nil }) {
      let searches = past.world(at: time).claims(onConcern: concern).flatMap { $0.evidence?.searches ?? [] }
      guard let total = searches.first(where: { $0.query == query })?.total else { continue }
      if total > lowest { return true }
      lowest = total
    }
    return false
  }
}

extension StoryEntry {
  /// When the state that it describes began.
  var onset: Instant { conditionStart ?? time }
}

extension World {
  fileprivate func claims(onConcern index: Int) -> [Symptom.Claim] {
    narrated?.report(onConcern: index)?.claims ?? []
  }
}

extension Evidence {
  fileprivate var searches: [Search] {
    switch form {
    case .search(let search): [search]
    case .record: []
    case .either(let first, let second), .both(let first, let second): first.searches + second.searches
    }
  }
}

extension EventPattern {
  fileprivate func describes(_ request: Operation) -> Bool {
    describes(request.kind, from: request.client, to: request.node)
  }

  fileprivate func describes(_ name: String, from source: NodeID?, to target: NodeID?) -> Bool {
    (names.isEmpty || names.contains(name)) && sources?.contains { $0 == source } != false
      && targets?.contains { $0 == target } != false
  }
}
