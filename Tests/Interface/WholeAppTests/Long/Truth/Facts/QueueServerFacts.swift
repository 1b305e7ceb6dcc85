import Engine

@testable import Systems

extension QueueServer: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} req s offered load", equals: { $0.recent(.send, "request").count }),
      Fact("{n} req s goodput") { said, evidence in
        let counts = evidence.onTimeResponseCounts
        return counts.lowerBound <= said.counts[0] && said.counts[0] <= counts.upperBound
      },
      Fact("{n} new req s {n} retry|retries s") { said, evidence in
        evidence.now == .zero || said.counts[0] + said.counts[1] == evidence.recent(.send, "request").count
      },
      Fact("serves {n} s", equals: { $0.recent(.send, "response").count }),
      Fact("{n} s rejected", equals: { $0.recent(.receive, "reject").count }),
      Fact("{n} queued", equals: { $0.global("queue").int ?? 0 }),
      Fact("{n} already timed out") { said, evidence in
        // A request that has timed out can't be one of those that were sent within the timeout.
        let timeout = evidence.global("timeout").time ?? .zero
        guard evidence.global("order") == .text("fifo"), evidence.global("queue_cap") == .int(0) else {
          return said.counts[0] <= evidence.global("queue").int ?? 0
        }
        let freshCount =
          evidence.hasServerAlwaysRun ? evidence.recent(.receive, "request", within: timeout / 2).count : 0
        return said.counts[0] <= (evidence.global("queue").int ?? 0) - freshCount
      },
      Fact("{n} queued {n} already timed out") { said, evidence in
        // The clients are still waiting for every request that hasn't timed out, and for a few in flight.
        guard evidence.condition(of: NodeID(1)) == .frozen, evidence.rows("faults").count == 1 else {
          return true
        }
        let waiting = evidence.field("waiting", of: NodeID(0)).int ?? 0
        return abs(said.counts[0] - said.counts[1] - waiting) <= 8
      },
      Fact("requests pile up during the stall") { _, evidence in
        evidence.condition(of: NodeID(1)) == .frozen && evidence.running == [NodeID(0)]
          && evidence.isOpen(from: NodeID(0), to: NodeID(1))
      },
      Fact("retries lengthen the queue") { _, evidence in
        evidence.reach(of: NodeID(0)).count == 2 && evidence.global("queue").int ?? 0 > 0
          && evidence.recent(.receive, "reject").isEmpty
      },
      Fact("a full queue rejects requests") { !$1.recent(.receive, "reject").isEmpty },
      Fact("busy with requests that have timed out") { _, evidence in
        evidence.recent(.receive, "response").count > 2 * evidence.onTimeResponseCounts.lowerBound
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 2s", "clock clients -5s", "clock server -5s", "wait 2s"],
      ["set queue_cap 0", "set capacity 60", "wait 1s", "clock server +5s", "wait 10ms"],
      ["wait 3s", "freeze server", "wait 500ms", "set timeout 10ms", "wait 1ms", "wait 1s"],
      ["wait 3s", "freeze server", "wait 3s", "set timeout 1d", "wait 1ms", "wait 500ms"],
      ["wait 2s", "crash clients", "freeze server", "wait 2s"],
      ["wait 2s", "crash clients", "restart clients", "crash server", "restart server", "wait 100ms"],
    ]
  }
}

extension Evidence {
  fileprivate var hasServerAlwaysRun: Bool { world.node(NodeID(1)).since == .zero }

  /// Returns the recent sends or receives of one kind of message.
  fileprivate func recent(_ kind: TraceEntry.Kind, _ message: String, within span: Duration = .seconds(1))
    -> [TraceEvent]
  {
    let start = (0..<world.traceCount).partitioningIndex { now - world.traceEvent($0).time < span }
    return (start..<world.traceCount).filter { world.traceKind($0) == kind }.map(world.traceEvent)
      .filter { $0.message?.kind == message }
  }

  /// The range of possible goodputs, based on when each request was sent and answered.
  fileprivate var onTimeResponseCounts: ClosedRange<Int> {
    let responses = recent(.receive, "response")
    let timeout = global("timeout").time ?? .zero
    // The clients forget their requests when they crash, and their deadlines depend on their clock.
    let isUndisturbed = world.node(NodeID(0)).since == .zero && world.clockChanges(of: NodeID(0)).isEmpty
    guard isUndisturbed, timeout == .seconds(1) else { return 0...responses.count }
    let requests = recent(.send, "request", within: .seconds(3))
    let sendTimes = Dictionary(requests.map { ($0.message?.number ?? 0, $0.time) }) { first, _ in first }
    let latencies = responses.compactMap { response in
      let number = world.traceView(response.index).payload?.parts.first?.value.int ?? 0
      return sendTimes[number + 1].map { response.time - $0 }
    }
    return latencies.count { $0 < timeout }...latencies.count { $0 <= timeout + .milliseconds(1) }
  }
}
