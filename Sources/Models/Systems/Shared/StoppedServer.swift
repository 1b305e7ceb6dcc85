import Engine
import Figures

extension Concern {
  /// Says that a request is waiting at a node that isn't running. It's for requests that never time out.
  static var stoppedServer: Concern {
    condition("a request's node has stopped", .notable, lasting: .milliseconds(100)) { run in
      let stopped = run.roster.ids.filter { run.condition(of: $0) != .up }
      guard !stopped.isEmpty,
        let request = run.overdueRequests(after: .zero).first(where: { stopped.contains($0.node) }),
        let cause = run.obstacle(toRequestsBy: request.client, at: request.node)
      else { return nil }
      return Symptom(
        "A request had to wait while \(cause.clause).", witness: .request(request), about: [request.node]
      ).citing(cause)
    }
    .asDetail
  }
}
