import Engine
import Figures

/// Measures how much of a harm was done while a condition stood.
///
/// Overlap isn't cause, so this only chooses among conditions that could each explain the harm. It's never
/// shown.
struct Coverage {
  /// Finding a request's path takes a while, so a long outage is judged by a sample.
  private static let maxRequests = 16

  private let indicator: Int
  private let span: ClosedRange<Instant>
  private let total: Int
  private let measurements: Measurements

  /// For a harm that's a count of requests, when each was open, and who sent it or got it.
  private var requests: [(open: ClosedRange<Instant>, nodes: Set<NodeID>, isUnheard: Bool)] = []

  /// Fails for a harm that doesn't add up over time, such as a peak.
  init?(of indicator: Int, in episode: Story.Episode, _ measurements: Measurements, _ world: any World) {
    guard [.requests, .time, .counter, .losses].contains(episode.impact.indicators[indicator].kind) else {
      return nil
    }
    let cost = episode.impact.costs[indicator]
    self.indicator = indicator
    self.measurements = measurements
    span = episode.span
    total = cost.count
    let step = 1 + cost.requests.count / (Self.maxRequests + 1)
    requests = stride(from: 0, to: cost.requests.count, by: step).compactMap { index in
      RequestPath(.operation(cost.requests[index]), in: world).map { path in
        let nodes = path.nodesReached.union([path.client])
        let isUnheard = world.roster.isClient(path.client) && nodes.count == 1 && !path.hops.isEmpty
        return (path.start...(path.finish?.time ?? world.now), nodes, isUnheard)
      }
    }
  }

  /// The clients whose requests never got to a server, if that's what became of most of them.
  var unheardClients: Set<NodeID> {
    let unheard = requests.filter(\.isUnheard)
    return unheard.count * 2 > requests.count ? Set(unheard.flatMap(\.nodes)) : []
  }

  /// Returns whether at least half of the harm fell within some periods.
  ///
  /// - Parameter nodes: If there are any, a request counts only if it reached one of them.
  func isHalf(during periods: [ClosedRange<Instant>], at nodes: [NodeID]) -> Bool {
    guard requests.isEmpty else {
      let covered = requests.count { request in
        periods.contains(where: request.open.overlaps)
          && (nodes.isEmpty || nodes.contains(where: request.nodes.contains))
      }
      return covered * 2 >= requests.count
    }
    let costs = periods.filter(span.overlaps).map {
      measurements.costs(over: $0.clamped(to: span))[indicator]
    }
    return costs.reduce(0) { $0 + $1.count } * 2 >= total
  }
}

extension RequestPath {
  /// The nodes that its messages got to, including those that were down or frozen.
  fileprivate var nodesReached: Set<NodeID> {
    let arrivals = hops.filter { hop in
      switch hop.fate.kind {
      case .lost(.receiverDown), .lost(.receiverCrashed), .waiting(.frozenReceiver), .waiting(.busyReceiver):
        true
      default: hop.transit.outcome == .received
      }
    }
    return Set(arrivals.map(\.transit.name.to))
  }
}
