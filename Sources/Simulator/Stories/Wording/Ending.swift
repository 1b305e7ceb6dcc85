import Engine
import Figures
import Sessions

// The sentences that close a story, such as "n2 is down, and the network is partitioned." Each helper returns
// one sentence or clause, or nil if it has nothing to say.
extension Story {
  /// How many of the story's latest requests are checked for one that's still waiting.
  private static let recentRequestCount = 20

  /// Looking for lost writes takes time in proportion to the history, so a longer one isn't checked.
  private static let maxAuditedOperations = 1_000

  /// Returns how things stand, in the present tense: which faults remain, what's still wrong, and how the
  /// clients are faring. It's empty for a story from one node's point of view, since no node knows all that.
  ///
  /// - Parameter world: The moment up to which the story was told.
  package func ending(in world: any World) -> [String] {
    guard audience == .everyone else { return [] }
    // `narrated` supplies the system's own wording. A concern is a kind of problem, and the `sampled` ones
    // are those that the system can be asked about. Its report's `now` describes one in the present tense.
    let narrated = world.narrated
    let ongoing = concerns.sampled.compactMap { index in
      problems.last { $0.index == index && $0.end == nil }
    }
    var sentences: [String?] = [world.remainingFaults]
    for problem in ongoing {
      guard let symptom = concerns.report(on: problem.index, in: world) else { continue }
      var witnesses = problem.witnesses
      witnesses.review(for: symptom, in: world)
      // The symptom may be asking for other evidence by now, and then a recent witness will do.
      let start = max(problem.first.time, world.now - concerns.settlingTime)
      sentences.append(witnesses.report(on: symptom, in: world, since: start)?.claim.now)
    }
    sentences.append(narrated?.summary)
    if includesFault { sentences.append(ServiceSummary(of: world).sentence) }
    sentences.append(waitingRequests(in: world))
    return sentences.compactMap(\.self)
  }

  private var includesFault: Bool {
    lines.contains { line in if case .move(.fault) = line.kind { true } else { false } }
  }

  private func waitingRequests(in world: any World) -> String? {
    // `requestRecords` has the trace indices of requests that were moves, as opposed to the workload's.
    let requests = requestRecords.suffix(Self.recentRequestCount).compactMap {
      world.operation(startedBy: $0)
    }
    let pending = requests.filter { $0.status == .pending && $0.invoked < world.now }
    guard let oldest = pending.first else { return nil }
    let sentence = RequestSentence(oldest, in: world).result
    guard pending.count > 1 else { return sentence }
    let othersAre = counted(pending.count - 1, "other is", plural: "others are")
    return "\(sentence) \(othersAre) waiting too."
  }

  /// Says how many acknowledged writes are missing, if `problems` includes an ongoing loss of writes.
  func loss(among problems: [Problem], ofWritesUpTo limit: Instant, in world: any World) -> String? {
    // `lostAcked` is the check that every acknowledged write is still stored.
    let hasOngoingLoss = problems.contains { $0.concern.kind == .history(.lostAcked) && $0.end == nil }
    guard hasOngoingLoss else { return nil }
    let count = world.lostWrites.count { $0.invoked <= limit }
    return count == 0 ? nil : "\(counted(count, "acknowledged write")) went missing."
  }

  /// Says that the acknowledged writes survived the faults. It's left out if any guarantee broke, so as not
  /// to suggest that all is well.
  func durability(in world: any World) -> String? {
    guard let lostWritesConcern = concerns.index(of: .lostAcked), includesFault else { return nil }
    let hadLossOrBreach = problems.contains { $0.index == lostWritesConcern || $0.isBreach }
    guard !hadLossOrBreach, world.operationCount <= Self.maxAuditedOperations else { return nil }
    let hasAcknowledgedWrite = world.history.contains { $0.effect == .write && $0.isAcknowledged }
    // To its writer, a write that was overwritten unseen is as good as lost.
    guard hasAcknowledgedWrite, world.lostWrites.isEmpty, world.symptom(of: .overwritten) == nil else {
      return nil
    }
    // Once the servers hear from each other again, one may have to give up writes that only it has.
    let isDivided = world.faultPeriods.contains { period in
      [.frozen, .partitioned, .cut].contains(period.kind) && period.end.map { $0 > world.now } != false
    }
    return isDivided ? "No acknowledged write is lost so far." : "No acknowledged write is lost."
  }
}

extension World {
  /// A sentence on the nodes and links that don't work as they should, or nil if there are none.
  fileprivate var remainingFaults: String? {
    let slowed = faultPeriods.filter { $0.kind == .slow && $0.end == nil }.compactMap(\.node)
    let nodeClauses: [String] = [
      clause(saying: roster.ids.filter { condition(of: $0) == .down }, are: NodeCondition.down.rawValue),
      clause(saying: roster.ids.filter { condition(of: $0) == .frozen }, are: NodeCondition.frozen.rawValue),
      clause(saying: slowed.filter { condition(of: $0) == .up }, are: "still slow"),
    ].compactMap(\.self)
    let outage = partitionSides.isEmpty ? remainingCuts : "the network is partitioned"
    let clauses: [String] = nodeClauses + [outage, degradedLinks].compactMap(\.self)
    guard !clauses.isEmpty else { return nil }
    let sentence = clauses.joined(separator: ", and ") + "."
    // Don't capitalize a sentence that starts with a node's name.
    return nodeClauses.isEmpty ? sentence.capitalizedFirst : sentence
  }

  private func clause(saying ids: [NodeID], are state: String) -> String? {
    ids.isEmpty ? nil : "\(names(ids)) \(inflected("is", plural: "are", for: ids.count)) \(state)"
  }

  /// A clause on the links that are lossier, or else slower, than they were at the start.
  private var degradedLinks: String? {
    guard !hasDefaultLinks else { return nil }
    let lossyCount = countLinks { $0.lossPPM > $0.defaultLossPPM }
    if lossyCount > 0 { return inflected("a link is", plural: "some links are", for: lossyCount) + " lossy" }
    let slowCount = countLinks { $0.delay.typical > $0.defaultDelay.typical }
    if slowCount > 0 { return inflected("a link is", plural: "some links are", for: slowCount) + " slow" }
    return nil
  }

  /// A clause on the links that are cut, or else on those that block some kinds of message.
  private var remainingCuts: String? {
    guard faultPeriods.contains(where: { $0.kind == .cut && $0.end == nil }) else { return nil }
    let cutCount = countLinks(where: \.isCut)
    if cutCount > 0 {
      let isOneWay = roster.ids.allSatisfy { a in
        !roster.ids.contains { b in b > a && link(from: a, to: b).isCut && link(from: b, to: a).isCut }
      }
      let clause = inflected("a link is cut", plural: "some links are cut", for: cutCount)
      return isOneWay ? "\(clause) in one direction" : clause
    }
    let blockingCount = countLinks { !$0.cutKinds.isEmpty }
    guard blockingCount > 0 else { return nil }
    return inflected("a link blocks", plural: "some links block", for: blockingCount) + " certain messages"
  }

  /// Counts the pairs of nodes whose link is faulty in either direction.
  private func countLinks(where isFaulty: (LinkSnapshot) -> Bool) -> Int {
    var count = 0
    for a in roster.ids {
      for b in roster.ids where b > a {
        if isFaulty(link(from: a, to: b)) || isFaulty(link(from: b, to: a)) { count += 1 }
      }
    }
    return count
  }
}
