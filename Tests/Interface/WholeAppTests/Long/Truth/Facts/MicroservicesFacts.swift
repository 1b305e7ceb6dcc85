import Engine

@testable import Systems

extension Microservices: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} % availability") { said, evidence in
        let servers = evidence.nodes(named: "web")
        let servingCount = servers.count(where: evidence.isServing)
        return switch said.counts[0] {
        case 0: servingCount == 0
        case 100: servingCount > 0 && (evidence.running.contains(servers) || !evidence.world.isWorkloadOn)
        default: servingCount == 1
        }
      },
      Fact("{n} of {n} servers up") { said, evidence in
        let servers = evidence.nodes(named: evidence.isMonolith ? "web" : "")
        return said.counts == [servers.count { evidence.condition(of: $0) != .down }, servers.count]
      },
      Fact("{node} no pages") { !$1.isServing($0.nodes[0]) },
      Fact("{node} last page {word}") { said, evidence in
        let web = said.nodes[0]
        return evidence.running.contains(web) && evidence.field("got", of: web) == .text(said.words[0])
      },
      Fact("{n} visitors s", equals: { $0.world.isWorkloadOn ? 4 : 0 }),
      Fact("{node} {n} req s") { said, evidence in
        let callers = evidence.running.filter { evidence.isOpen(from: $0, to: said.nodes[0]) }
        let requests = evidence.trace(.receive, inLast: .microseconds(999_999)).filter { event in
          event.node == said.nodes[0] && callers.contains { $0 == event.message?.from }
        }
        return evidence.running.contains(said.nodes[0]) && said.counts[0] == requests.count
      },
      Fact("{node} timed out so all|web1's|web2's pages fail") { said, evidence in
        let isRequired =
          evidence.nodes(named: "db").contains(said.nodes[0]) || evidence.global("fallback") == .bool(false)
        return isRequired
          && evidence.nodes(named: "web").contains { evidence.field("got", of: $0) == .text("failed") }
      },
      Fact("so a spare answers") { _, evidence in
        let spares = evidence.nodes(named: "db2") + evidence.nodes(named: "recs2")
        return evidence.trace(.send, inLast: .seconds(2)).compactMap(\.node).contains(where: spares.contains)
      },
      Fact("popular movies replace recommendations") { _, evidence in
        evidence.nodes(named: "web").contains { evidence.field("got", of: $0) == .text("degraded") }
      },
      Fact("every feature is down with the monolith") { _, evidence in
        evidence.isMonolith && !evidence.nodes(named: "web").contains(where: evidence.running.contains)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 1s", "set timeout 10s", "crash db1", "wait 3s"],
      ["wait 1s", "set timeout 10s", "freeze db1", "wait 8s", "wait 3s"],
      ["wait 1s", "crash db1", "crash db2", "crash recs1", "wait 1s"],
      ["wait 1s", "set timeout 15ms", "wait 1s", "wait 17ms", "wait 10ms"],
      ["set design monolith", "wait 1s", "crash web1", "crash web2", "wait 1s"],
      ["wait 1s", "clock db1 drift 100000ppm", "wait 10s"],
    ]
  }
}

extension Evidence {
  fileprivate var isMonolith: Bool { global("design") == .text("monolith") }

  /// Returns whether a web server served its last page, and could have finished one in the last second.
  /// That requires a response or a timeout from each service.
  fileprivate func isServing(_ web: NodeID) -> Bool {
    guard running.contains(web), [.text("full"), .text("degraded")].contains(field("got", of: web)) else {
      return false
    }
    let timers = trace(.timer, inLast: .seconds(1)).filter { $0.node == web }
    if isMonolith { return !timers.isEmpty }
    let senders = trace(.receive, inLast: .seconds(1)).filter { $0.node == web }.compactMap(\.peer)
    return timers.contains { $0.content == .timer("timeout") }
      || ["db", "recs"].allSatisfy { nodes(named: $0).contains(where: senders.contains) }
  }
}
