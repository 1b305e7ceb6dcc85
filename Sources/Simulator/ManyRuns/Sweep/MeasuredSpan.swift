import Engine
import Figures
import Sessions

/// What a span of a run gave its measures to go by. Without that, a zero would pass for a perfect score.
struct MeasuredSpan {
  let world: any World
  let start: Instant
  let tally: RequestTally
  let messageCount: Int

  /// Returns whether a zero is something that was measured.
  func supportsZero(of measure: Measure) -> Bool {
    switch measure.source {
    case .indicator(let index, let schema): supportsZero(ofIndicator: index, schema)
    case .metric(let name): supportsZero(ofMetric: name, in: measure.unit)
    default: true
    }
  }

  private func supportsZero(ofIndicator index: Int, _ schema: IndicatorSchema) -> Bool {
    switch schema.kind {
    case .time, .outcome: true
    case .requests, .slowestRequest: schema.scope.map(hasSuccess) ?? (tally.servedCount > 0)
    case .peak: hadTraffic(requestCount: tally.servedCount)
    case .counter, .losses:
      hadTraffic(requestCount: tally.count) && world.narrated?.values(ofIndicator: index).isEmpty == false
    }
  }

  /// A metric is about the whole run, and may be about data that was there before any request.
  private func supportsZero(ofMetric name: String, in unit: Measure.Unit) -> Bool {
    // These start at zero, since conditions compare them, but no real wait is that short.
    if unit == .microseconds, ["worst", "slowest", "delay"].contains(where: name.contains) { return false }
    guard let source = world as? any MessageSource, source.tagsCalls else { return true }
    return !source.samples.isEmpty || world.operationCount > 0
      || unit == .count && samplesOnlySome && messageCount > 0
  }

  private func hasSuccess(in scope: IndicatorSchema.Scope) -> Bool {
    let successes = world.history.filter { $0.isAcknowledged && $0.returned ?? start >= start }
    return switch scope {
    case .reads: world.reasonReadsAreUnchecked == nil && successes.contains { $0.effect == .read }
    case .kind(let kind): successes.contains { $0.kind == kind }
    }
  }

  /// Returns whether the system had any of the work that it's for.
  ///
  /// - Parameter requestCount: How many requests count as that, if it serves requests.
  private func hadTraffic(requestCount: Int) -> Bool {
    if samplesOnlySome { return messageCount > 0 }
    if (world as? any MessageSource)?.tagsCalls == true { return requestCount > 0 }
    let workload = world.playground.workload
    if workload.contains(where: { if case .timer = $0 { true } else { false } }) {
      return messageCount > 0 || world.isWorkloadOn
    }
    return requestCount > 0 || !workload.contains { if case .requests = $0 { true } else { false } }
  }

  /// Whether the tally leaves out some of the requests, such as those that a cache answered.
  private var samplesOnlySome: Bool {
    if case .only = (world as? any MessageSource)?.sampling { true } else { false }
  }
}
