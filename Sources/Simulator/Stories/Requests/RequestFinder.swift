import Engine
import Figures

/// Chooses among the requests of a run, up to its present moment.
///
/// If the system generates its own traffic, those are its samples. Otherwise, they're its operations.
package struct RequestFinder {
  package enum Filter: Sendable {
    case any, succeeded
    /// This includes a request that has been waiting for a long time.
    case failed
    /// It failed, and its client stopped waiting no sooner than this.
    case endedInFailure(since: Instant)
  }

  private let world: any World
  private let samples: SampleLog?

  package init(_ world: any World) {
    self.world = world
    let source = world as? any MessageSource
    samples = source?.tagsCalls == true ? source?.samples : nil
  }

  /// Whether the system has requests at all.
  package var hasRequests: Bool { samples != nil || !world.schema.requests.isEmpty }

  /// Whether there's no request to follow yet.
  package var isEmpty: Bool { samples?.isEmpty != false && world.operationCount == 0 }

  package var latest: RequestChoice? { last(.any) }

  /// The request to start with: the latest failure, or else the latest request, preferably one that's over.
  package var suggestion: RequestChoice? {
    let lastFault = world.faultPeriods.last?.start ?? .zero
    return last(.endedInFailure(since: lastFault)) ?? last(.failed) ?? last(.succeeded) ?? latest
  }

  /// Says why there's no failure to follow. The picture may count some that the trace doesn't have.
  package var lackOfFailures: String {
    let stopped = stoppedOrigins
    if !stopped.isEmpty {
      return "Requests never start at \(world.names(stopped)) now, so they leave no trace."
    }
    // A system with both kinds of request traces only a part of its own.
    let isPartial = samples != nil && !world.schema.requests.isEmpty
    return isPartial
      ? "Only some requests are traced, and none of those has failed." : "No request has failed."
  }

  /// The nodes that are down or frozen, and at which samples would otherwise be beginning.
  private var stoppedOrigins: [NodeID] {
    let outages = world.outages().filter { $0.end == nil }
    guard let samples, let first = outages.map(\.start).min() else { return [] }
    let origins = samples.origins(since: world.firstTraceIndex(atOrAfter: max(.zero, first - .seconds(1))))
    return outages.compactMap(\.node).filter(origins.contains).uniqued().sorted()
  }

  /// Returns the first matching request after another one, or else in the whole run.
  package func first(_ filter: Filter, after choice: RequestChoice? = nil) -> RequestChoice? {
    switch choice ?? boundary(at: -1) {
    case .operation(let number):
      let later = number + 1..<max(number + 1, world.operationCount)
      return later.first { matches(world.operation($0), filter) }.map { .operation($0) }
    case .sample(let record):
      return samples?.first(after: record) { matches($0, filter) }.map { .sample(record: $0.record) }
    }
  }

  /// Returns the last matching request before another one, or else in the whole run.
  package func last(_ filter: Filter, before choice: RequestChoice? = nil) -> RequestChoice? {
    switch choice ?? boundary(at: .max) {
    case .operation(let number):
      let earlier = 0..<min(number, world.operationCount)
      return earlier.last { matches(world.operation($0), filter) }.map { .operation($0) }
    case .sample(let record):
      return samples?.last(before: record) { matches($0, filter) }.map { .sample(record: $0.record) }
    }
  }

  /// Returns the first request that failed in an episode with a fault.
  package func firstFailure(in episode: Story.Episode) -> RequestChoice? {
    let faults = episode.lines.filter { if case .fault = $0.entry.intervention { true } else { false } }
    guard let fault = faults.first else { return nil }
    if let samples {
      let failure = samples.first(after: fault.entry.record) { matches($0, .failed) }
      return failure.flatMap { episode.span.contains($0.start) ? .sample(record: $0.record) : nil }
    }
    let failures = episode.lines.filter { $0.last.record > fault.entry.record }.compactMap(failure(on:))
    if let first = failures.first { return first }
    return world.requests(sentIn: episode.span).first { matches($0, .failed) }.map { .operation($0.number) }
  }

  /// Returns the failed request that a line of the story is about, or the first of those that it counts.
  package func failure(on line: Story.Line) -> RequestChoice? {
    guard let request = request(on: line), matches(request, .failed) else { return nil }
    return .operation(request.number)
  }

  /// Returns the request that a line of the story is about, or the first of those that it counts.
  package func request(on line: Story.Line) -> Operation? {
    guard (0..<world.traceCount).contains(line.entry.record) else { return nil }
    let number =
      line.kind == .traffic ? world.operationNumber(endingAt: line.entry.record) : line.entry.request?.number
    return number.flatMap { $0 < world.operationCount ? world.operation($0) : nil }
  }

  /// Returns a place to search from, before the first request or after the last.
  private func boundary(at place: Int) -> RequestChoice {
    samples?.isEmpty == false ? .sample(record: place) : .operation(place)
  }

  private func matches(_ request: Operation, _ filter: Filter) -> Bool {
    switch filter {
    case .any: true
    case .failed: RequestFailure(request, in: world.schema) != nil || world.isOverdue(request)
    case .endedInFailure(let time):
      request.returned.map { $0 >= time } == true && RequestFailure(request, in: world.schema) != nil
    case .succeeded: request.isAcknowledged
    }
  }

  private func matches(_ request: SampledRequest, _ filter: Filter) -> Bool {
    switch filter {
    case .any: true
    case .failed: request.hasFailed(at: world.now)
    case .endedInFailure(let time): request.end.map { $0.time >= time && $0.outcome != .served } ?? false
    case .succeeded: request.end?.outcome == .served
    }
  }
}
