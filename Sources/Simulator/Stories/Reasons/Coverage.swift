import Engine
import Figures

/// Measures how much of a harm was done while a condition stood.
///
/// Overlap isn't cause, so this only chooses among conditions that could each explain the harm. It's never
/// shown.
struct Coverage {
  private struct Request {
    let client: NodeID
    let open: ClosedRange<Instant>
    /// Who sent it or got it.
    let nodes: Set<NodeID>
    /// The servers that its client sent it to, but that it never got to.
    let missed: Set<NodeID>
    /// The messages in which other nodes passed it on.
    let forwards: [MessageName]
  }

  /// Finding a request's path takes a while, so a long outage is judged by a sample.
  private static let maxRequests = 16

  private let indicator: Int
  private let span: ClosedRange<Instant>
  private let total: Int
  private let measurements: Measurements

  /// Empty unless the harm is a count of requests.
  private var requests: [Request] = []

  /// Fails for a harm that has no extent in time, such as the slowest request.
  init?(of indicator: Int, in episode: Story.Episode, _ measurements: Measurements, _ world: any World) {
    guard [.requests, .time, .counter, .losses, .peak].contains(episode.impact.indicators[indicator].kind)
    else {
      return nil
    }
    let cost = episode.impact.costs[indicator]
    self.indicator = indicator
    self.measurements = measurements
    span = episode.span
    total = measurements.extent(ofHarm: indicator, over: span)
    let step = 1 + cost.requests.count / (Self.maxRequests + 1)
    requests = stride(from: 0, to: cost.requests.count, by: step).compactMap { index in
      RequestPath(.operation(cost.requests[index]), in: world).map { path in
        let nodes = path.nodesReached.union([path.client])
        let sent = path.hops.map(\.transit.name).filter { $0.from == path.client }
        let forwards = path.hops.filter { if case .forward = $0.role { true } else { false } }
        return Request(
          client: path.client, open: path.start...(path.finish?.time ?? world.now), nodes: nodes,
          missed: world.roster.isClient(path.client) ? Set(sent.map(\.to)).subtracting(nodes) : [],
          forwards: forwards.map(\.transit.name))
      }
    }
  }

  /// The clients whose requests never got to a server, if that's what became of most of them.
  var unheardClients: Set<NodeID> {
    senders { $0.nodes.count == 1 && !$0.missed.isEmpty ? [$0.client] : [] }
  }

  /// Returns who sent or forwarded the requests that were meant for some servers and got to none of them, if
  /// that's what became of most requests.
  func senders(unheardBy servers: [NodeID]) -> Set<NodeID> {
    senders { request in
      guard request.nodes.isDisjoint(with: servers) else { return [] }
      let forwarders = request.forwards.filter { servers.contains($0.to) }.map(\.from)
      return request.missed.isDisjoint(with: servers) ? forwarders : forwarders + [request.client]
    }
  }

  private func senders(ofMost senders: (Request) -> [NodeID]) -> Set<NodeID> {
    let included = requests.map(senders).filter { !$0.isEmpty }
    return included.count * 2 > requests.count ? Set(included.joined()) : []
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
    let extents = periods.filter(span.overlaps).map {
      measurements.extent(ofHarm: indicator, over: $0.clamped(to: span))
    }
    return extents.reduce(0, +) * 2 >= total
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
