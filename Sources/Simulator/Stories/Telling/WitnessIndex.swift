import Engine
import Figures

/// The witnesses that a run has produced for one occurrence of a condition.
///
/// A query opens at the first sample that asks it, and closes at the first that doesn't. In between, each
/// sample searches only the records since the one before, until there's a witness. So a healthy run costs
/// nothing, and the index changes only when there's news, which keeps the story's checkpoints few.
struct WitnessIndex: Equatable, Sendable {
  private struct Entry: Equatable, Sendable {
    /// The earliest record that may be a witness.
    let firstRecord: Int
    /// For an increase, the lowest that the total has been. A restart can reset it.
    var baseline: Int
    var witness: Int?
  }

  private var entries: [Evidence.Query: Entry] = [:]

  /// The trace index before which no request can have begun, if it's to be a witness.
  private var horizon = 0

  /// What tells one state of a problem from another.
  private enum Feature: Hashable { case stage(Int), node(NodeID) }

  /// The symptom's features at the last sample, and how many landmarks the run had when they changed.
  private var features: Set<Feature> = []
  private var landmarkCount: Int?

  /// The trace index of the latest move that the symptom has cited.
  private var latestMove: Int?

  /// Discards the witnesses if a fault has changed what the symptom says. Otherwise the new fault would take
  /// the blame for what an earlier one did.
  mutating func review(for symptom: Symptom, in world: any World) {
    if let move = symptom.claims.flatMap(\.citations).map(\.move).max(), move > latestMove ?? .min {
      if latestMove != nil { discardWitnesses(before: move) }
      latestMove = move
    }
    let newFeatures = Set([.stage(symptom.stage)] + symptom.nodes.map(Feature.node))
    guard newFeatures != features else { return }
    let landmarks = (0..<world.landmarkCount).dropFirst(landmarkCount ?? world.landmarkCount)
    let fault = landmarks.map(world.traceIndex).last { world.traceView($0).fault != nil }
    if let fault, !newFeatures.isSubset(of: features) { discardWitnesses(before: fault) }
    features = newFeatures
    landmarkCount = world.landmarkCount
  }

  private mutating func discardWitnesses(before record: Int) {
    entries = [:]
    horizon = max(horizon, record)
  }

  /// Returns the best of a symptom's claims that the run supports, or nil if there's none yet.
  ///
  /// - Parameter lastSample: The time up to which the open queries have been searched.
  mutating func report(on symptom: Symptom, in world: any World, since lastSample: Instant) -> SupportedClaim?
  {
    var update = Update(world: world, lastSample: lastSample, horizon: horizon, earlier: entries)
    // The other claims' queries stay open too, in case the best one is withdrawn.
    let reports = symptom.claims.compactMap { claim -> SupportedClaim? in
      guard let evidence = claim.evidence else { return SupportedClaim(symptom: symptom, claim: claim) }
      return update.witness(of: evidence).map { SupportedClaim(symptom: symptom, claim: claim, witness: $0) }
    }
    entries = update.entries
    return reports.first
  }

  /// The searches of one sample.
  private struct Update {
    let world: any World
    let lastSample: Instant
    let horizon: Int
    let earlier: [Evidence.Query: Entry]
    var entries: [Evidence.Query: Entry] = [:]

    mutating func witness(of evidence: Evidence, since outerStart: Instant? = nil) -> Int? {
      let start = evidence.start ?? outerStart
      switch evidence.form {
      case .record(let index): return index.flatMap { $0 >= horizon ? $0 : nil }
      case .search(let search): return witness(for: search, since: start)
      case .either(let first, let second):
        return [first, second].compactMap { witness(of: $0, since: start) }.min()
      case .both(let first, let second):
        let found = [first, second].compactMap { witness(of: $0, since: start) }
        return found.count == 2 ? found.max() : nil
      }
    }

    private mutating func witness(for search: Evidence.Search, since start: Instant?) -> Int? {
      let open = earlier[search.query]
      var entry = open ?? Entry(firstRecord: firstRecord(since: start), baseline: search.total)
      if entry.witness == nil {
        let unread = open == nil ? 0 : world.firstTraceIndex(after: lastSample)
        entry.baseline = min(entry.baseline, search.total)
        entry.witness = find(search, for: entry, in: max(unread, entry.firstRecord)..<world.traceCount)
      }
      entries[search.query] = entry
      return entry.witness
    }

    /// A symptom began at some point since the last sample, and presumably no sooner than the latest move.
    private func firstRecord(since start: Instant?) -> Int {
      if let start { return world.firstTraceIndex(atOrAfter: start) }
      let first = world.firstTraceIndex(after: lastSample)
      let move = world.notableRecords(in: first..<world.traceCount).last { index in
        world.traceKind(index) == .command && world.traceView(index).command?.kind != .request
      }
      return move ?? first
    }

    private func find(_ search: Evidence.Search, for entry: Entry, in records: Range<Int>) -> Int? {
      func outcome(_ pattern: EventPattern, where matches: (Operation) -> Bool) -> Int? {
        world.records(matching: pattern, in: records).first { index in
          guard let request = world.operationNumber(endingAt: index).map(world.operation) else {
            return false
          }
          return request.startTraceIndex >= horizon && matches(request)
        }
      }
      switch search.query {
      case .event(let pattern, _):
        return world.records(matching: pattern, in: records).first(where: search.accepts)
      case .failure(let pattern): return outcome(pattern) { RequestFailure($0, in: world.schema) != nil }
      case .answer(let pattern):
        return outcome(pattern) { $0.isAcknowledged && $0.startTraceIndex >= entry.firstRecord }
      case .wait(let pattern, let normal):
        let waiting = world.latestOperations.first {
          $0.status == .pending && $0.startTraceIndex >= horizon && pattern.matches($0)
            && wait(of: $0) > normal
        }
        return waiting.map { max(0, $0.startTraceIndex - 1) } ?? outcome(pattern) { wait(of: $0) > normal }
      case .increase: return search.total > entry.baseline ? world.traceCount - 1 : nil
      }
    }

    /// The time that a client spent frozen says nothing about its server, so it's left out.
    private func wait(of request: Operation) -> Duration {
      let end = request.returned ?? world.now
      guard world.roster.isClient(request.client) else { return end - request.invoked }
      let client = world.node(request.client)
      return client.condition == .up ? end - max(request.invoked, client.since) : .zero
    }
  }
}

/// What the story may say about a symptom.
struct SupportedClaim {
  let symptom: Symptom
  let claim: Symptom.Claim

  /// For a consequence, the index of the trace record that shows it.
  var witness: Int?

  var sentence: String { claim.sentence }
}
