import Engine
import Figures

extension Shop.LoadBalancer {
  private static let sharedCounts = Safeguard(
    "Counting requests in one place", set: "counting shared",
    tradeoff:
      "The balancers enforce one limit between them, but each request takes a call to Redis. Without Redis, "
      + "each allows only its share.",
    lesson: "rate-limiting")

  private static let fallbackShares = Safeguard(
    "Falling back on a share of the limit", set: "redis_down shares",
    tradeoff: "The limit holds without Redis, but a customer who uses only one balancer gets less than it.",
    lesson: "rate-limiting")

  private static let failingOpen = Safeguard(
    "Failing open", set: "health_fail_open on",
    tradeoff:
      "If every server fails its check, the balancer uses them all, even ones that really are broken.",
    lesson: "load-balancing")

  private static let clientRetries = Safeguard(
    "One retry by the client", set: "user_tries 2",
    tradeoff: "The retry may find a healthy server, but it follows a whole timeout, and adds load.",
    lesson: "retry-storms")

  static let concerns: [Concern<Shop>] = [
    .invariant(
      "no customer keeps up more than twice their rate limit", remedy: Remedy(sharedCounts, fallbackShares)
    ) { $0.exceededLimit },
    .condition(
      "the heavy customer is rate-limited", .notable,
      report: { run in
        guard run.watchedCustomer != 0 else { return nil }
        let decisions = run.watchedDecisions(inLast: Shop.RecentVisits.window)
        let count = decisions.count { $0.refusal == .rateLimited }
        guard count > 0 else { return nil }
        let customer = "customer \(run.watchedCustomer)"
        return Symptom(
          fact: "The rate limiter began to turn away \(customer)'s requests.",
          now: "The rate limiter has turned away \(count) of \(customer)'s last \(decisions.count) requests.")
      }),
    .condition(
      "a balancer is out of reach", .stuck, lasting: .milliseconds(200),
      remedy: Remedy(
        limit: "Surviving this takes a balancer that works, and a way to move the traffic to it.",
        lesson: "load-balancing"),
      report: { $0.unreachableBalancer }
    ).explaining("failed", "slow"),
    .condition(
      "an unreachable server is in rotation", .degraded, lasting: .milliseconds(200),
      remedy: Remedy(clientRetries),
      report: { $0.undetectedFailure }
    ).explaining("failed", "slow"),
    .condition(
      "servers are out of rotation", .notable, report: { $0.failedChecks },
      recovery: { run, _ in
        let lists = run.topology.nodes(.balancer).map { run.running(Self.self, at: $0)?.list }
        return lists.allSatisfy { $0?.unhealthy.isEmpty == true }
          ? "No web server was failing its health check anymore." : nil
      }),
    .condition(
      "a balancer refuses every request", .stuck, lasting: .seconds(1),
      remedy: Remedy(failingOpen), report: { $0.emptyRotation }
    ).explaining("failed"),
  ]
}

extension Simulation<Shop> {
  private var balancers: [Shop.LoadBalancer] {
    topology.nodes(.balancer).compactMap { running(Shop.LoadBalancer.self, at: $0) }
  }

  fileprivate var exceededLimit: Symptom {
    let limit = system.balancer.limit
    let failingOpen = balancers.filter { $0.limiter.hasLostStore && system.balancer.fallback == .open }
    var reason = ""
    if limit.counting == .local, balancers.count > 1 {
      reason = ", because each of the \(balancers.count) balancers allowed the whole limit"
    } else if !failingOpen.isEmpty {
      reason = ", because \(names(failingOpen.map(\.host.id))) had stopped enforcing it"
    }
    return Symptom(
      fact: "A customer was getting more than twice the limit of \(counted(limit.count, "request")) every "
        + "\(abbreviated(limit.window))\(reason).")
  }

  fileprivate var unreachableBalancer: Symptom? {
    guard topology.has(.balancer) else { return nil }
    for users in topology.nodes(.users).compactMap({ running(Shop.Users.self, at: $0)?.host }) {
      for balancer in Shop.Resolver.lookUp(from: users) {
        guard let obstacle = outage(on: [Shop.Hop("request", from: users.id, to: balancer)]) else { continue }
        return Symptom(
          "Every request goes through a load balancer, and \(obstacle.clause).",
          witness: obstacle.witness, about: [balancer]
        ).citing(obstacle)
      }
    }
    return nil
  }

  fileprivate var undetectedFailure: Symptom? {
    for balancer in balancers {
      let id = balancer.host.id
      let lost = balancer.list.healthy.filter { !canSend("request", from: id, to: $0, reply: "response") }
      guard !lost.isEmpty, topology.nodes(.users).contains(where: { canTalk($0, id) }) else { continue }
      return Symptom(
        "\(name(id)) kept \(names(lost)) in rotation, because it takes a health check to notice a failure.",
        witness: .sent("request", from: [id], to: lost), about: lost)
    }
    return nil
  }

  fileprivate var failedChecks: Symptom? {
    guard let balancer = balancers.max(by: { $0.list.failing.count < $1.list.failing.count }),
      !balancer.list.failing.isEmpty
    else { return nil }
    let servers = balancer.list.failing.sorted()
    let id = balancer.host.id
    let isFailingOpen = system.balancer.failsOpen && balancer.list.healthy.isEmpty
    let response =
      isFailingOpen
      ? "failed open, and left every server in rotation"
      : "took \(servers.count == 1 ? "it" : "them") out of rotation"
    return Symptom(
      fact: "\(names(servers)) failed a health check, so \(name(id)) \(response).", about: [id] + servers,
      stage: servers.count)
  }

  /// Only covers servers that are running, since the balancer is right about any others.
  fileprivate var emptyRotation: Symptom? {
    let balancer = balancers.first { balancer in
      balancer.list.candidates(failingOpen: system.balancer.failsOpen).isEmpty
        && balancer.list.servers.contains { server in
          canSend("request", from: balancer.host.id, to: server, reply: "response")
            && running(Shop.WebServer.self, at: server)?.installation.isRestarting == false
        }
    }
    guard let id = balancer?.host.id, system.balancer.check == .deep else { return nil }
    return Symptom(
      "\(name(id)) was refusing every request, because no web server had passed a health check that also "
        + "queries the database.",
      now: "\(name(id)) has no web server in rotation.", witness: .delivered("request", to: [id]), about: [id]
    )
  }
}
