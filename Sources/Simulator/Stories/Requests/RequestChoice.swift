import Engine
import Figures

/// Identifies a request that can be followed.
package enum RequestChoice: Hashable, Sendable {
  /// An operation in the history, by its number.
  case operation(Int)
  /// One of the requests that a system under load sends itself, by the index of the record that sent it.
  case sample(record: Int)

  /// The form that's typed and recorded: a request's place in the history, counting from 1, or `s` and a
  /// sample's record.
  package var text: String {
    switch self {
    case .operation(let number): "\(number + 1)"
    case .sample(let record): "s\(record)"
    }
  }

  package init?(text: String) {
    let isSample = text.hasPrefix("s")
    guard let number = Int(text.dropFirst(isSample ? 1 : 0)), number > 0 else { return nil }
    self = isSample ? .sample(record: number) : .operation(number - 1)
  }

  /// Returns whether the request has been sent by a world's present moment.
  package func exists(in world: any World) -> Bool {
    switch self {
    case .operation(let number): number < world.operationCount
    case .sample(let record): SampledCalls.isCall(record, in: world)
    }
  }
}

/// Chooses among the requests of a run, up to its present moment.
package struct RequestFinder {
  /// Under load, some request will have ended within this many records.
  private static let recentRecords = 500

  private let world: any World

  package init(_ world: any World) { self.world = world }

  /// Whether there are too many requests to show each one, so that they're samples instead of operations.
  package var isUnderLoad: Bool { (world as? any MessageSource)?.tagsCalls == true }

  /// Whether the system has requests at all.
  package var hasRequests: Bool { isUnderLoad || !world.schema.requests.isEmpty }

  package var latest: RequestChoice? {
    if isUnderLoad { return neighbor(of: .sample(record: world.traceCount), step: -1) }
    return world.operationCount > 0 ? .operation(world.operationCount - 1) : nil
  }

  /// The request to start with: the first to fail after the latest fault, or a recent one that has ended.
  package var suggestion: RequestChoice? {
    if let failure = firstFailure(after: world.faultPeriods.last?.cause.index ?? 0) { return failure }
    if isUnderLoad {
      return SampleAnchor.ending(after: max(0, world.traceCount - Self.recentRecords)).request(in: world)
    }
    let ended = (0..<world.operationCount).last { world.operation($0).status != .pending }
    return ended.map { .operation($0) } ?? latest
  }

  /// Returns the request if it failed, and otherwise nil.
  package func ifFailed(_ choice: RequestChoice) -> RequestChoice? {
    RequestPath(choice, in: world)?.hasFailed == true ? choice : nil
  }

  /// Returns the request that was sent next, or if `step` is -1, the one before.
  package func neighbor(of choice: RequestChoice, step: Int) -> RequestChoice? {
    switch choice {
    case .operation(let number):
      return (0..<world.operationCount).contains(number + step) ? .operation(number + step) : nil
    case .sample(let record):
      return SampledCalls.request(beside: record, step: step, in: world).map { .sample(record: $0) }
    }
  }

  /// Returns the first request to have failed among those that were sent after a record.
  private func firstFailure(after record: Int) -> RequestChoice? {
    if isUnderLoad { return SampledCalls.firstFailure(after: record, in: world).map { .sample(record: $0) } }
    let numbers = 0..<world.operationCount
    let first = numbers.partitioningIndex { world.operation($0).startTraceIndex > record }
    return numbers[first...].first { hasFailed(world.operation($0)) }.map { .operation($0) }
  }

  /// Returns the next request that failed after another one.
  package func failure(after choice: RequestChoice) -> RequestChoice? {
    switch choice {
    case .operation(let number):
      return (number + 1..<world.operationCount).first { hasFailed(world.operation($0)) }.map {
        .operation($0)
      }
    case .sample(let record): return firstFailure(after: record)
    }
  }

  /// Returns the first request that failed in an episode with a fault.
  package func firstFailure(in episode: Story.Episode) -> RequestChoice? {
    let faults = episode.lines.filter { if case .fault = $0.entry.intervention { true } else { false } }
    guard let fault = faults.first else { return nil }
    if isUnderLoad { return episode.impact.harms.isEmpty ? nil : firstFailure(after: fault.entry.record) }
    let failures = episode.lines.filter { $0.last.record > fault.entry.record }.compactMap(failure(on:))
    if let first = failures.first { return first }
    return world.requests(sentIn: episode.span).first(where: hasFailed).map { .operation($0.number) }
  }

  /// Returns the failed request that a line of the story is about, or the first of those that it counts.
  package func failure(on line: Story.Line) -> RequestChoice? {
    guard let request = request(on: line), hasFailed(request) else { return nil }
    return .operation(request.number)
  }

  /// Returns the request that a line of the story is about, or the first of those that it counts.
  package func request(on line: Story.Line) -> Operation? {
    guard (0..<world.traceCount).contains(line.entry.record) else { return nil }
    let number =
      line.kind == .traffic ? world.operationNumber(endingAt: line.entry.record) : line.entry.request?.number
    return number.flatMap { $0 < world.operationCount ? world.operation($0) : nil }
  }

  private func hasFailed(_ request: Operation) -> Bool {
    RequestFailure(request, in: world.schema) != nil || world.isOverdue(request)
  }
}
