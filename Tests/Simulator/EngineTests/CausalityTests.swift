import Sampling
import Sessions
import Testing

@testable import Engine

/// An event with its logical timestamps and its immediate causal predecessors.
private struct TimestampedEvent {
  let node: Int
  let lamport: Int
  let vector: [Int]
  let causes: [Int]
  let traceIndex: Int
}

@Suite struct CausalityTests {
  /// Runs random traffic with faults and returns every event with its timestamps.
  ///
  /// The vector timestamps come from the node views: after each step, a node's vector clock is the timestamp
  /// of its latest event.
  private func events(seed: UInt64) throws -> [TimestampedEvent] {
    var random = Random(seed: seed, stream: "causality")
    var world = try runScript("link all uniform 1ms 30ms dup 10% loss 10%", until: "0ms", seed: seed)
    var collector = Collector(world)
    for _ in 0..<80 {
      while random.below(4) > 0, world.step() { collector.collect(world) }
      let node = 1 + random.below(3)
      let other = 1 + (node + random.below(2)) % 3
      let line: String
      switch random.below(12) {
      case 0: line = world.nodes[Int(node) - 1].condition == .down ? "restart n\(node)" : "crash n\(node)"
      case 1, 2: line = "op c get"
      case 3: line = "op c silent"
      case 4, 5, 6: line = "op n\(node) send echo n\(other) 1"
      case 7: line = "op n\(node) set tick \(1 + random.below(20))"
      default: line = "op n\(node) send a n\(other) 1"
      }
      world.replay(try world.parseLine(line).command, by: .script)
      collector.collect(world)
    }
    while collector.events.count < 400, world.step() { collector.collect(world) }
    return collector.events
  }

  /// Derives causal edges from the trace alone, independently of the timestamps under test.
  private struct Collector {
    var events: [TimestampedEvent] = []
    private var processedCount: Int
    private var latestEventByNode: [Int?] = [nil, nil, nil, nil]
    private var sends: [MessageName: Int] = [:]
    private var start: [[Int]]

    init(_ world: Simulation<Puppet>) {
      processedCount = world.traceCount
      start = world.nodes.map(\.vector)
    }

    mutating func collect(_ world: Simulation<Puppet>) {
      let records = (processedCount..<world.traceCount).map(world.traceView)
      processedCount = world.traceCount
      let clockEvents = records.filter(\.event.ticksLogicalClock)
      for (index, record) in clockEvents.enumerated() {
        guard let node = record.node?.index else { continue }
        let laterEventCount = clockEvents[(index + 1)...].count { $0.node?.index == node }
        var vector = world.nodes[node].vector
        vector[node] -= laterEventCount
        var causes = latestEventByNode[node].map { [$0] } ?? []
        if record.kind == .receive, var name = record.message {
          name.copy = nil
          if let send = sends[name] { causes.append(send) }
        }
        if record.kind == .send, let name = record.message { sends[name] = events.count }
        latestEventByNode[node] = events.count
        events.append(
          TimestampedEvent(
            node: node, lamport: record.lamport, vector: vector, causes: causes, traceIndex: record.index))
      }
    }
  }

  @Test(.long, arguments: 0..<Sample.count(3, full: 12))
  func `one event happens before another exactly when its vector timestamp is smaller`(seed: Int) throws {
    let events = try events(seed: UInt64(seed))
    #expect(events.count > 100)
    var causalPast: [Set<Int>] = []
    for event in events {
      causalPast.append(event.causes.reduce(into: Set(event.causes)) { $0.formUnion(causalPast[$1]) })
    }
    #expect(
      events.indices.contains { index in causalPast[index].contains { events[$0].node != events[index].node }
      })
    for (later, event) in events.enumerated() {
      for (earlier, other) in events.enumerated() where earlier != later {
        let isSmaller =
          zip(other.vector, event.vector).allSatisfy { $0 <= $1 } && other.vector != event.vector
        let isCause = causalPast[later].contains(earlier)
        #expect(isSmaller == isCause, "seed \(seed): trace lines \(other.traceIndex) and \(event.traceIndex)")
        if isCause {
          #expect(other.lamport < event.lamport, "seed \(seed): \(other.traceIndex), \(event.traceIndex)")
        }
      }
    }
  }

  @Test func `logical clocks tick once per send and once per receive`() throws {
    let world = try runScript("10ms op n1 send echo n2 1")
    // Lamport times: n1 serves the request by sending (1). n2 receives (2) and sends twice (3, 4). Then n1
    // receives (4) and n3 receives (5).
    let records = (0..<world.traceCount).map(world.traceView).filter {
      $0.time > .zero && $0.kind != .command
    }
    #expect(records.filter { $0.kind != .outcome }.map(\.lamport) == [0, 1, 2, 3, 4, 4, 5])
    #expect(world.nodes.prefix(3).map(\.vector) == [[2, 2, 0, 0], [1, 3, 0, 0], [1, 3, 1, 0]])
    #expect(world.nodes.map(\.lamport) == [4, 4, 5, 0])
  }

  @Test func `a local event keeps its timestamp when a send follows in the same instant`() throws {
    let world = try runScript("10ms op n1 draw\n10ms op n1 send a n2 1")
    let events = (0..<world.traceCount).map(world.traceEvent).filter(\.ticksLogicalClock)
    #expect(events.map(\.kind) == [.serve, .send, .receive] && events.map(\.lamport) == [1, 2, 3])
  }

  @Test func `a client that timed out has the vector of its last event`() throws {
    let world = try runScript("10ms op c silent", until: "60s")
    var timestamper = VectorTimestamper(endpointCount: world.roster.count)
    let events = (0..<world.traceCount).map(world.traceEvent).filter { $0.node == NodeID(3) }
    let vectors = events.compactMap { timestamper.timestamp(for: $0) }
    #expect(world.history.last?.status == .timeout && vectors.last == world.node(NodeID(3)).vector)
  }

  @Test func `logical clocks keep counting after a restart`() throws {
    let world = try runScript("10ms op n1 draw\n20ms crash n1 wipe\n30ms restart n1\n40ms op n1 draw")
    #expect(world.nodes[0].vector[0] == 2 && world.nodes[0].lamport == 2)
  }
}
