import Engine

@testable import OnlineShop
@testable import Systems

/// What the shop's picture of rate limiting says.
enum RateLimitingFacts: PictureFacts {
  static var facts: [Fact] {
    [
      Fact("{n} let through in the last {time}", .lasting) { said, evidence in
        // A request that passes the limiter goes no further if there's no healthy server.
        let forwarded = evidence.balancerNodes.flatMap { evidence.forwardTimes(at: $0) }
        let count = forwarded.count { evidence.now - $0 < said.times[0] }
        let hasBeenStuck =
          !evidence.notes(startingWith: "has").isEmpty || evidence.global("retired") != .int(0)
        return hasBeenStuck ? said.counts[0] >= count : said.counts[0] == count
      },
      Fact("let through in the last {time} the limit is {n}") { said, evidence in
        evidence.global("limit") == .int(said.counts[0])
          && evidence.global("limit_window") == .time(said.times[0])
      },
      Fact("burst refill is {n}") { said, evidence in
        let parts = ["limit", "bucket_size"].compactMap { evidence.global($0).int }
        return evidence.global("limiter") == .text("bucket") && said.counts[0] == parts.reduce(0, +)
      },
      Fact("{node} {n} answered in all") { said, evidence in
        // Health checks get responses too.
        let responses = evidence.messages(.send, "response", inLast: evidence.now - .zero)
        return said.counts[0] <= responses.count { $0.node == said.nodes[0] }
      },
      Fact("no rate limit") { $1.global("limiter") == .text("unlimited") },
      Fact("{n} shopper request|requests failed", .total) { said, evidence in
        let failedCount = evidence.global("failed").int ?? 0
        let isOnlyShoppers = evidence.world.operationCount == 0 && evidence.watchedCustomer == 0
        return isOnlyShoppers ? said.counts[0] == failedCount : said.counts[0] <= failedCount
      },
      Fact("{node} {n} token|tokens {n} of {n}") { said, evidence in
        evidence.tokenCount(at: said.nodes[0], capacity: said.counts[2]) == said.counts[0]
      },
      Fact("{node} {n} counted") { said, evidence in
        let window = evidence.limitWindow
        let now = evidence.now.microseconds
        let start = evidence.global("limiter") == .text("fixed") ? now / window * window : now - window + 1
        return evidence.chargeTimes(at: said.nodes[0]).count { $0.microseconds >= start } == said.counts[0]
      },
      Fact("{node} limiter fails {word}") { said, evidence in
        let lines = evidence.trace(.note).filter { $0.node == said.nodes[0] }.map(\.noteWords)
        return evidence.global("redis_down") == .text(said.words[0])
          && lines.contains { $0.contains("reach") }
      },
    ]
  }

  static var scripts: [[String]] {
    ["fixed", "sliding", "bucket"].map { algorithm in
      [
        "set limiter \(algorithm)", "wait 1700ms", "op you burst 7", "wait 200ms", "op you burst 7",
        "wait 50ms", "wait 300ms", "op you burst 7", "wait 100ms", "crash lb1", "restart lb1", "wait 100ms",
      ]
    }
  }
}

extension Evidence {
  fileprivate var balancerNodes: [NodeID] { nodes(named: "lb") }
  fileprivate var watchedCustomer: Int { global("heavy_rate") == .int(0) ? 0 : global("heavy_id").int ?? 0 }
  fileprivate var limitWindow: Int64 { global("limit_window").time?.inMicroseconds ?? 1 }

  /// Returns when a node sent messages of some kind, from a record of the trace on.
  private func sendTimes(at node: NodeID, from start: Int, where matches: (Shop.Message) -> Bool) -> [Instant]
  {
    guard let run = world as? Simulation<Shop> else { return [] }
    return (start..<world.traceCount).compactMap { index in
      guard world.traceKind(index) == .send, world.traceEvent(index).node == node,
        let message = run.content(ofRecord: index)?.message, matches(message)
      else { return nil }
      return world.traceEvent(index).time
    }
  }

  /// Returns when a balancer passed the customer's requests on to a web server.
  fileprivate func forwardTimes(at balancer: NodeID, from start: Int = 0) -> [Instant] {
    let customer = watchedCustomer
    return sendTimes(at: balancer, from: start) { message in
      if case .request(let request) = message.body { request.customer == customer } else { false }
    }
  }

  /// Returns when a balancer or a store allowed the customer's requests, since its counts were last reset.
  fileprivate func chargeTimes(at node: NodeID) -> [Instant] {
    let settings = ["limiter", "limit", "limit_window", "bucket_size", "counting"]
    let resets = trace(.command).filter { record in
      if case .set(let name, _)? = record.command {
        settings.contains(name)
      } else {
        record.fault == .restart(node)
      }
    }
    let start = resets.last?.index ?? 0
    guard !balancerNodes.contains(node), let run = world as? Simulation<Shop> else {
      return forwardTimes(at: node, from: start)
    }
    let customer = watchedCustomer
    var callIDs: Set<Int> = []
    for index in start..<world.traceCount where world.traceKind(index) == .receive {
      guard let message = run.content(ofRecord: index)?.message, case .take(customer) = message.body else {
        continue
      }
      callIDs.insert(message.header.callID)
    }
    return sendTimes(at: node, from: start) { message in
      if case .response(.done) = message.body { callIDs.contains(message.header.callID) } else { false }
    }
  }

  /// Replays a node's bucket the textbook way, by adding tokens as time passes.
  fileprivate func tokenCount(at node: NodeID, capacity: Int) -> Int {
    let isShare = balancerNodes.contains(node) && global("counting") != .text("local")
    // A token is this many units, so that each microsecond adds a whole number of them.
    let token: Int64 = limitWindow * Int64(isShare ? balancerNodes.count : 1)
    let rate = Int64(global("limit").int ?? 0)
    let full: Int64 = token * Int64(capacity)
    var level = full
    var last: Int64 = 0
    for time in chargeTimes(at: node) {
      level = min(full, level + (time.microseconds - last) * rate)
      last = time.microseconds
      if level >= token { level -= token }
    }
    return Int(min(full, level + (now.microseconds - last) * rate) / token)
  }
}
