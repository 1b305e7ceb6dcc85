import Engine
import Figures

/// The worst thing that's wrong with some calls, each of which is a `request` and its `response`.
struct CallTrouble {
  typealias Route = (caller: NodeID, callee: NodeID)

  let obstacle: Obstacle

  /// What it did to the calls, such as `Requests were lost`. It needs the obstacle's witness.
  let fate: String

  /// Returns nil unless a running caller has a route whose obstacle has one of the `effects`.
  init?(
    on routes: [Route], effects: [Obstacle.Effect] = [.delays, .dropsSome, .holds, .dropsAll],
    in run: Simulation<some System>
  ) {
    let routes = routes.filter { run.condition(of: $0.caller) == .up }
    guard !run.isClear(Self.calls(on: routes)) else { return nil }
    let found = routes.map { run.obstacle(to: Self.calls(on: [$0]))?.effect }
    guard let worst = found.compactMap(\.self).filter(effects.contains).max() else { return nil }
    let affected = zip(routes, found).filter { $1 == worst }.map(\.0)
    // The routes that have carried nothing yet keep the clause from implying that they work.
    let calls = Self.calls(on: zip(routes, found).filter { $1 == worst || $1 == nil }.map(\.0))
    let requests = Messages.all(affected.map { .along([$0, $1], sending: "request") })
    let responses = Messages.all(affected.map { .along([$1, $0], sending: "response") })
    let cause: Obstacle?
    switch worst {
    case .delays, .holds:
      let areFrozen = worst == .holds && affected.allSatisfy { run.condition(of: $0.callee) == .frozen }
      fate = areFrozen ? "Requests waited unread" : "Calls were held up"
      cause = run.obstacle(to: calls)
    case _ where run.obstacle(losing: requests)?.effect != worst:
      // Where requests are blocked too, only the few answers that were already on their way can be lost.
      guard affected.contains(where: { !run.link(from: $0, to: $1).blocks("request") }) else { return nil }
      fate = "Answers were lost on the way back"
      cause = run.obstacle(losing: responses)
    default:
      fate = worst == .dropsAll ? "Requests were lost" : "Some messages were lost"
      cause = run.obstacle(losing: calls)
    }
    guard let cause else { return nil }
    obstacle = cause
  }

  /// Returns the requests and the responses on some routes.
  static func calls(on routes: [Route]) -> Messages {
    .all(routes.map { .along([$0, $1], sending: "request", reply: "response") })
  }

  /// Returns the route from each caller to each callee.
  static func routes(from callers: [NodeID], to callees: [NodeID]) -> [Route] {
    callers.flatMap { caller in callees.map { (caller, $0) } }
  }
}

extension Concern {
  /// Says what a fault did to some calls, once it has.
  ///
  /// - Parameter rule: Returns a sentence on the part of the design that makes it matter.
  static func troubledCalls(
    _ name: String, _ severity: ConcernSchema.Severity = .notable, effects: [Obstacle.Effect],
    lasting: Duration = .zero, remedy: Remedy = Remedy(),
    on routes: @escaping @Sendable (Run) -> [CallTrouble.Route], rule: @escaping @Sendable (Run) -> String
  ) -> Concern {
    condition(name, severity, lasting: lasting, remedy: remedy) { run in
      guard run.isWorkloadOn, let trouble = CallTrouble(on: routes(run), effects: effects, in: run) else {
        return nil
      }
      let obstacle = trouble.obstacle
      return Symptom("\(trouble.fate), because \(obstacle.clause). \(rule(run))", witness: obstacle.witness)
        .citing(obstacle)
    }
  }
}

extension Evidence {
  /// Requires a witness for every node that a sentence names.
  static func forEachNode(in nodes: [NodeID], _ evidence: (NodeID) -> Evidence) -> Evidence {
    guard let first = nodes.first else { return .record(nil) }
    return nodes.dropFirst().reduce(evidence(first)) { $0.and(evidence($1)) }
  }
}
