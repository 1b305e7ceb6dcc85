import Engine
import Figures

/// What an episode cost the system's users. It says what happened, and leaves the blame to the what-ifs.
package struct Impact: Equatable, Sendable {
  /// How far back to look for what was normal.
  private static let lookback = Duration.seconds(1)

  package let indicators: [IndicatorSchema]

  /// The cost by each of the `indicators`.
  package let costs: [Cost]

  /// What a design lost by, which takes the place of everything else that there is to say.
  package internal(set) var lostRequirement: LostRequirement?

  /// A sentence for each indicator that went beyond its noise, by the indicator's index.
  private var sentences: [Int: String] = [:]

  /// For those that are still growing, the same without saying so.
  private var briefSentences: [Int: String] = [:]

  /// The indices of the indicators that were about as bad without the moves, or else before them.
  private var usual: [Int] = []

  /// The indices of the indicators that were about as bad before the moves.
  private var unchanged: [Int] = []

  private let loss: String?
  private var waiting: String?
  private var silence: String?
  private var unmeasuredHarm: String?
  private var reassurances: [String] = []

  /// - Parameters:
  ///   - senders: Whoever sends the background traffic.
  ///   - loss: A sentence on the acknowledged writes that are missing, if any are.
  ///   - durability: A sentence that says that no write is lost, if that's so.
  ///   - namedHarms: The system's own harms that it had, as clauses.
  init(
    over span: ClosedRange<Instant>, measuredBy measurements: Measurements, in world: any World,
    senders: [NodeID], breach: Problem?, loss: String?, durability: String?, namedHarms: [String] = []
  ) {
    self.loss = loss
    indicators = measurements.indicators
    costs = measurements.costs(over: span)
    silence = world.silence(of: senders, during: span, lasting: Self.lookback)
    let requests = world.requests(sentIn: span)
    // A request that was already on its way when the episode began can be held up too.
    let overdue = world.requests(sentIn: Instant.zero...span.upperBound).filter(world.isOverdue)
    let overdueCount = overdue.count
    let waiters = overdue.map(\.client).uniqued().sorted()
    if waiters.count < overdueCount,
      overdue.allSatisfy({ $0.client == $0.node && $0.words == overdue[0].words })
    {
      // A node that keeps asking for the same thing, such as a lock, is only waiting once.
      let verb = inflected("has", plural: "have", for: waiters.count)
      waiting = "\(world.names(waiters)) \(verb) been waiting over a second."
    } else if overdueCount > 0 {
      // Newer requests may be waiting too, so this has to say which ones it counts.
      waiting = "\(counted(overdueCount, "request has", plural: "requests have")) been waiting over a second."
    }
    // A request that died with its sender isn't counted as a failure, but it didn't succeed either.
    let hasAbandoned = requests.contains { $0.status == .unknown && $0.returned == nil }
    let hasOnlyAnswers = overdueCount == 0 && !hasAbandoned && requests.contains { $0.returned != nil }
    // A refusal can be a normal answer, but a reader would still take it for a failure.
    let hasRefusals = requests.contains { $0.status == .refused }
    for (index, (indicator, cost)) in zip(indicators, costs).enumerated() {
      let isLevel = [.peak, .slowestRequest].contains(indicator.kind)
      if cost.count > indicator.noise, let narrated = world.narrated {
        var told = cost
        told.isRough = measurements.flickers(index, over: span, sampledEvery: narrated.sampleInterval)
        sentences[index] = narrated.sentence(for: told, ofIndicator: index)
        told.isBrief = true
        if cost.isOngoing { briefSentences[index] = narrated.sentence(for: told, ofIndicator: index) }
      } else if cost.count == 0 || isLevel, !cost.isOngoing, hasOnlyAnswers || !indicator.readsRequests {
        if hasRefusals, indicator.label == "failed" { continue }
        reassurances += [indicator.reassurance].compactMap(\.self)
      }
    }
    // A state shows in the indicators, if any of them is up, but what one request saw may not.
    let events: [HarmSchema] =
      namedHarms.isEmpty ? [] : world.narrated?.harms.filter { $0.hasReport && $0.minLength == .zero } ?? []
    let untold: [String] = namedHarms.filter { clause in
      sentences.isEmpty && loss == nil || events.contains { $0.title == clause.capitalizedFirst }
    }
    if !untold.isEmpty { unmeasuredHarm = "There was harm: \(listed(untold))." }
    // A write that's safe in the middle of an outage may not survive its end.
    let durability = costs.contains(where: \.isOngoing) ? nil : durability
    // Beside a broken guarantee, what went well is cold comfort.
    reassurances = breach == nil ? reassurances + [durability].compactMap(\.self) : []
    compare(withTimeBefore: span, measuredBy: measurements)
  }

  /// The sentences on what went badly, which make the headline.
  package var harms: [String] { lostRequirement?.sentences ?? harms { sentences[$0] } }

  /// The same for a run that's being watched, which leads with what's still going on.
  package var liveHarms: [String] { lostRequirement?.sentences ?? harms(in: liveOrder) { sentences[$0] } }

  /// The same, for a place that already says that they're still going on.
  package var briefHarms: [String] {
    lostRequirement.map { [$0.sentences[0]] } ?? harms(in: liveOrder) { briefSentences[$0] ?? sentences[$0] }
  }

  private var liveOrder: [Int] { indicators.indices.sorted { costs[$0].isOngoing && !costs[$1].isOngoing } }

  private func harms(in order: [Int]? = nil, wordedBy sentence: (Int) -> String?) -> [String] {
    [loss, unmeasuredHarm].compactMap(\.self)
      + (order ?? Array(indicators.indices)).filter { !usual.contains($0) }.compactMap(sentence)
      + [silence, sentences.count > 1 ? nil : waiting].compactMap(\.self)
  }

  /// Whether any of the `harms` was still going on at the end of the span.
  var isOngoing: Bool { waiting != nil || harmfulIndicators.contains { costs[$0].isOngoing } }

  /// The indicators among the `harms`, most important first, or else those that were bad all along.
  var harmfulIndicators: [Int] {
    let told = sentences.keys.sorted()
    let unusual = told.filter { !usual.contains($0) }
    // An outcome is told even when it's normal.
    return unusual.isEmpty ? told.filter { indicators[$0].kind != .outcome } : unusual
  }

  /// The sentences on what was no worse than usual, and on what went well.
  package var remarks: [String] {
    guard lostRequirement == nil else { return [] }
    let usualSentences = usual.compactMap { index -> String? in
      guard let sentence = sentences[index] else { return nil }
      // As a sentence of its own, the comparison would seem to cover the harms too.
      return unchanged.contains(index) ? "\(sentence.dropLast()), which is about as bad as before." : sentence
    }
    return usualSentences + reassurances
  }

  /// Replaces the guess at what's usual with what a rerun without the moves has shown.
  mutating func confirm(usual indices: [Int]) { usual = indices }

  private mutating func compare(
    withTimeBefore span: ClosedRange<Instant>, measuredBy measurements: Measurements
  ) {
    // A system that's still starting up is no guide to what's normal.
    guard span.lowerBound - Instant.zero >= Self.lookback * 2 else { return }
    let end = span.lowerBound - .microseconds(1)
    var earlier = measurements
    earlier.forget(after: end)
    let length = max(span.upperBound - span.lowerBound, Self.lookback)
    let before = earlier.costs(over: end - Self.lookback...end)
    unchanged = indicators.indices.filter { index in
      let indicator = indicators[index]
      var expected = before[index]
      guard indicator.kind != .outcome, expected.count > indicator.noise, expected.isOngoing else {
        return false
      }
      if indicator.kind != .peak {
        expected.count = expected.count * Int(length.inMicroseconds) / Int(Self.lookback.inMicroseconds)
      }
      return !indicator.isWorse(costs[index], than: expected)
        && !indicator.isWorse(expected, than: costs[index])
    }
    usual = unchanged
  }
}

extension World {
  /// Says which of the traffic's senders were out of action, since requests that aren't made can't fail.
  fileprivate func silence(of senders: [NodeID], during span: ClosedRange<Instant>, lasting length: Duration)
    -> String?
  {
    guard !senders.isEmpty else { return nil }
    let periods = outages().filter { period in
      guard let node = period.node, senders.contains(node), span.contains(period.start) else { return false }
      // A frozen server's own requests are queued, and not skipped.
      return (period.kind == .down || roster.isClient(node))
        && (period.end ?? span.upperBound) - period.start >= length
    }
    guard !periods.isEmpty else { return nil }
    let states = periods.map { $0.kind == .down ? "down" : "frozen" }.uniqued().joined(separator: " or ")
    return "\(names(periods.compactMap(\.node).uniqued())) could make no requests while \(states)."
  }

  /// Returns the requests that were sent in a span, or the last thousand of them.
  func requests(sentIn span: ClosedRange<Instant>) -> [Operation] {
    let numbers = 0..<operationCount
    let first = numbers.partitioningIndex { operation($0).invoked >= span.lowerBound }
    let end = numbers.partitioningIndex { operation($0).invoked > span.upperBound }
    return (first..<end).suffix(1_000).map(operation)
  }

  /// Returns whether a request has gone unanswered for long enough to mention.
  func isOverdue(_ request: Operation) -> Bool {
    request.status == .pending && now - request.invoked > .seconds(1)
  }
}
