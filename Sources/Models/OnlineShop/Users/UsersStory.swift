import Engine
import Figures

extension Shop.Users {
  static let concerns: [Concern<Shop>] = [
    .condition(
      "requests fail", .notable, report: { $0.failingRequests },
      recovery: { run, _ in
        // Writes are rare, so a lull in the errors doesn't mean that they work.
        run.recentVisits.isEmpty || !run.canCommit || !run.hasDefaultLinks
          ? nil : "No shopper had seen an error for \(abbreviated(Shop.RecentVisits.window))."
      }
    ).explaining("failed"),
    .condition(
      "requests are slow", .notable, lasting: .seconds(1), report: { $0.slowRequests },
      recovery: { run, _ in
        let visits = run.recentVisits
        return visits.isEmpty || visits.contains { $0.failure != nil } || !run.hasDefaultLinks
          ? nil : "Nearly all requests were fast again."
      }
    ).explaining("slow"),
    .condition("the customers are away", .notable, lasting: .milliseconds(200)) { run in
      guard let id = run.topology.nodes(.users).first(where: { run.condition(of: $0) != .up }) else {
        return nil
      }
      return Symptom(
        fact: "\(run.name(id)) stands for the customers, so they sent no requests while it was "
          + "\(run.condition(of: id).rawValue).", about: [id])
    }.explaining("degraded"),
  ]
}

extension Simulation<Shop> {
  fileprivate var failingRequests: Symptom? {
    let visits = recentVisits
    let failures = visits.filter { $0.failure != nil }
    guard let latest = failures.last else { return nil }
    let request = latest.outcome.request.action.noun
    let share = "\(failures.count) of the last \(counted(visits.count, "request"))"
    let views = visits.filter(\.outcome.request.action.isView)
    let rest =
      !views.isEmpty && views.allSatisfy { $0.failure == nil } ? ", none of them for a product page" : ""
    let have = inflected("has", plural: "have", for: failures.count)
    return diagnosed(
      latest, "Customers saw errors: \(request) \(latest.failureVerb)", now: "\(share) \(have) failed\(rest)."
    )
  }

  /// Says nothing while requests fail, which is the bigger news.
  fileprivate var slowRequests: Symptom? {
    let visits = recentVisits
    let limit = Shop.RecentVisits.slowLatency
    let slow = visits.filter { $0.outcome.latency > limit }
    guard slow.count >= 4, slow.count * 20 >= visits.count, visits.allSatisfy({ $0.failure == nil }),
      let slowest = slow.max(by: { $0.outcome.latency < $1.outcome.latency })
    else { return nil }
    let share = "\(slow.count) of the last \(visits.count) requests took more than \(abbreviated(limit))"
    return diagnosed(
      slowest, "Some requests were slow. One took \(abbreviated(slowest.outcome.latency))", now: "\(share).")
  }

  /// Completes a sentence about a request with its diagnosis. Without one, it's no reason for any harm.
  private func diagnosed(_ visit: Shop.RecentVisits.Visit, _ lead: String, now: String) -> Symptom {
    guard let explanation = Shop.Diagnosis(of: visit, in: self).explanation else {
      return Symptom(fact: "\(lead).", now: now).asCoping
    }
    return Symptom(fact: "\(lead), \(explanation.clause).", now: now).citing(explanation.obstacle)
  }

  /// Returns how a request failed and, if that can be established, why, as the predicate of a sentence.
  func fate(of visit: Shop.RecentVisits.Visit) -> String {
    visit.failureVerb + (Shop.Diagnosis(of: visit, in: self).explanation.map { ", \($0.clause)" } ?? "")
  }
}

extension Shop.RecentVisits.Visit {
  fileprivate var failureVerb: String {
    switch failure {
    case .timeout?: "timed out"
    case .overloaded?, .frozen?, .rateLimited?: "was turned away"
    default: "failed"
    }
  }
}

extension Shop.Action {
  fileprivate var noun: String {
    switch self {
    case .view: "a product page"
    case .setPrice: "a price change"
    case .buy: "a purchase"
    case .listOrders: "an order history"
    }
  }

  fileprivate var isView: Bool { if case .view = self { true } else { false } }
}
