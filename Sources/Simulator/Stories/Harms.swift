import Engine
import Figures
import Sessions

extension World {
  /// Returns what the system says about recognizing a harm, if anything.
  package func check(for harm: ClientHarm) -> HarmSchema? { narrated?.harms.first { $0.harm == harm } }

  /// Returns the concern that tells of a harm, unless the system's story leaves it out.
  package func declaredConcern(for harm: ClientHarm) -> ConcernSchema? {
    let name: String? = check(for: harm)?.concern ?? harm.historyGuarantee?.summary
    return Concerns(of: self).all.first { $0.name == name }
  }

  /// Returns the index of the condition by which the system judges a harm, if that's how it does.
  private func condition(judging check: HarmSchema) -> Int? {
    guard !check.hasReport, check.indicator == nil, check.harm.historyGuarantee == nil else { return nil }
    return narrated?.concerns.firstIndex { $0.name == check.concern && $0.kind == .condition }
  }

  /// Returns whether the system judges a harm by more than a guarantee.
  package func hasJudge(for check: HarmSchema) -> Bool {
    check.hasReport || check.indicator != nil || condition(judging: check) != nil
  }

  /// Returns how long a harm has to go on, both to count and to be told. It's zero unless it's a state.
  package func timeToCount(_ check: HarmSchema) -> Duration {
    guard let narrated else { return .zero }
    let delay: Duration? = condition(judging: check).map { narrated.concerns[$0].minLength }
    guard delay != nil || check.minLength > .zero else { return .zero }
    return max(check.minLength, delay ?? .zero) + narrated.sampleInterval * 2
  }

  /// Returns a sentence on a harm that the run has, if a story would have a witness for it.
  package func account(of harm: ClientHarm) -> String? {
    guard let symptom = symptom(of: harm), !symptom.isCoping else { return nil }
    var witnesses = WitnessIndex()
    return witnesses.report(on: symptom, in: self, since: .zero)?.sentence
  }

  private func reading(of label: String, lasting length: Duration) -> Symptom? {
    guard let narrated, let index = narrated.indicators.firstIndex(where: { $0.label == label }) else {
      return nil
    }
    let indicator: IndicatorSchema = narrated.indicators[index]
    var cost = Cost()
    if indicator.kind == .time {
      cost.subjects = narrated.subjects(ofIndicator: index)
      cost.count = cost.subjects.isEmpty ? 0 : Int(length.inMicroseconds)
    } else if indicator.readsRequests {
      cost.requests = history.filter { $0.returned != nil && narrated.indicator(index, counts: $0) }
        .map(\.number)
      cost.count = cost.requests.count
    } else {
      cost.count = narrated.values(ofIndicator: index).reduce(0, +)
    }
    return cost.count > indicator.noise
      ? Symptom(fact: narrated.sentence(for: cost, ofIndicator: index)) : nil
  }

  /// Returns the titles of the harms that some of a story's problems amount to, as clauses.
  func harmClauses(among problems: [Problem], until end: Instant) -> [String] {
    let told: [Problem] = problems.filter { !$0.worst.isCoping }
    guard !told.isEmpty, let checks = narrated?.harms else { return [] }
    return checks.filter { check in
      told.contains { problem in
        guard problem.concern.name == check.concern,
          (problem.end ?? end) - problem.first.date >= check.minLength
        else { return false }
        // One of the engine's guarantees can be broken in ways that have different names.
        guard case .history = problem.concern.kind, check.hasReport else { return true }
        return symptom(of: check.harm) != nil
      }
    }.compactMap { $0.title.map { $0.prefix(1).lowercased() + $0.dropFirst() } }
  }

  /// Describes a harm that the run has had, by the system's own check or else the engine's.
  package func symptom(of harm: ClientHarm) -> Symptom? {
    if let check = check(for: harm) {
      if check.hasReport { return narrated?.report(on: harm) }
      if let label = check.indicator { return reading(of: label, lasting: check.minLength) }
      if let index = condition(judging: check) { return narrated?.report(onConcern: index) }
    }
    switch harm.historyGuarantee.flatMap(violation)?.cause {
    case .lostWrite(let write, _):
      let subject: String = name(write.client) == "you" ? "You were" : "\(name(write.client)) was"
      return Symptom(
        fact: "\(subject) told that \(write.quotedInput) was saved, but it was lost.", about: [write.client])
    case .staleRead(let read, _, _):
      return Symptom(fact: RequestSentence(read, in: self).staleRead, about: [read.client])
    default: return nil
    }
  }
}

extension ClientHarm {
  /// The engine's own check for it, if there is one.
  package var historyGuarantee: HistoryGuarantee? {
    switch self {
    case .lost: .lostAcked
    case .stale: .staleReads
    case .overwritten, .twice, .down, .rules, .own: nil
    }
  }
}
