import Engine

/// Identifies a request that can be followed.
package enum RequestChoice: Hashable, Sendable {
  /// An operation in the history, by its number.
  case operation(Int)
  /// One of the requests that a system generates for itself, by its `SampledRequest.record`.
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
    case .sample(let record): (world as? any MessageSource)?.samples.hasRequest(at: record) == true
    }
  }
}

/// Where in the trace to look for one of the requests of a system that's under load.
package enum SampleAnchor: Equatable, Sendable {
  /// The first request to start after a record. This is for showing the effect of a move.
  case starting(after: Int)
  /// The first request to end after a record.
  case ending(after: Int)

  /// Returns the request there, or else the latest one.
  package func request(in world: any World) -> RequestChoice? {
    guard let samples = (world as? any MessageSource)?.samples else { return nil }
    let record =
      switch self {
      case .starting(let record): samples.first(after: record) { _ in true }?.record
      case .ending(let record): samples.firstToEnd(after: record)
      }
    return record.map { .sample(record: $0) } ?? RequestFinder(world).latest
  }
}
