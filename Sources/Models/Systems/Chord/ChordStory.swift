import Engine
import Figures

extension Chord: Narrated {
  static let indicators: [Indicator<Self>] = [
    .requests(
      "wrong owner",
      where: { request, run in run.witness(ChordLookups.self)[request]?.missedOwner(in: run) != nil },
      sentence: wrongOwners),
    .time(
      "broken for", while: { !ChordNode.misled(among: $0.runningProcesses).isEmpty },
      sentence: { cost, _ in "At least one node had the wrong successor \(cost.forHowLong)." }),
    .failedRequests("lookup").otherwise("No lookup went unanswered."),
  ]

  @Sendable private static func wrongOwners(_ cost: Cost, in run: Simulation<Self>) -> String {
    let tally = "\(counted(cost.count, "lookup")) named the wrong owner"
    guard let request = cost.requests.first.map(run.operation),
      let record = run.witness(ChordLookups.self)[request], let answer = record.answer,
      let owner = record.missedOwner(in: run)
    else { return tally + "." }
    return
      "\(tally)\(cost.count == 1 ? ":" : ", as when") \(run.name(request.client)) traced key \(record.key) "
      + "to \(run.name(answer)) instead of \(run.name(owner))."
  }

  static let safeguards = [
    Safeguard(
      "Keeping four successors", set: "successors 4", when: ["successors": 1...3],
      tradeoff: "A node can then lose three neighbors at once and still know the next, but it has more "
        + "pointers to keep up to date.",
      lesson: "chord")
  ]

  static let startupSettings = ["successors", "bits", "newcomers"]
  static let settlingTime = Duration.seconds(6)

  private static let rejoining = Safeguard(
    "Rejoining regularly", set: "rejoin on",
    tradeoff: "Separate rings find each other once the network heals, but they depend on a few well-known "
      + "nodes to do so.",
    lesson: "chord")

  static let concerns: [Concern<Self>] = [
    .condition(
      "the ring splits", .degraded, lasting: .milliseconds(500),
      remedy: Remedy(
        rejoining, limit: "Chord treats a node that it can't reach as dead, and closes the ring without it.",
        lesson: "chord"),
      report: { run in
        let count = ChordNode.ringCount(among: run.runningProcesses)
        guard count > 1 else { return nil }
        return Symptom(
          "The nodes formed \(count) separate rings, each with its own owner for every key.",
          now: "There are \(count) separate rings.")
      })
  ]

  static func summary(of run: Simulation<Self>) -> String? {
    guard run.runningProcesses.contains(where: \.isMember) else { return "No node is on the ring." }
    let misled = ChordNode.misled(among: run.runningProcesses)
    if misled.isEmpty { return "Every node on the ring knows its true successor." }
    return "\(run.names(misled)) \(inflected("has", plural: "have", for: misled.count)) the wrong successor."
  }

  static func phrase(for request: Operation) -> String? {
    if case .lookup(let key)? = Request(words: request.words) {
      "look up key \(key)"
    } else {
      "join the ring"
    }
  }

  static func response(to request: Operation, in run: Simulation<Self>) -> String? {
    guard request.isAcknowledged, let record = run.witness(ChordLookups.self)[request],
      let answer = record.answer
    else { return nil }
    let waypoints = record.path.dropFirst().dropLast(record.path.last == answer ? 1 : 0)
    let route = waypoints.isEmpty ? "" : ", by way of \(listed(waypoints.map(run.name)))"
    let mistake = record.missedOwner(in: run).map { ", but it belonged to \(run.name($0))" } ?? ""
    return "\(run.name(record.path[0])) traced key \(record.key) to \(run.name(answer))\(route)\(mistake)."
  }
}
