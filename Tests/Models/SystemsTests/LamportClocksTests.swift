import Engine
import Sampling
import Sessions
import Testing

/// Tests messaging, Lamport clocks and the happens-before relation. Source: Lamport 1978.
@Suite struct LamportClocksTests {
  /// A short version of Tests/Fixtures/Golden/runs/lamport-clocks.script, with loss, duplication, a
  /// partition, a crash and clock drift.
  static let faultScript = """
    link all uniform 100ms 600ms loss 5% dup 10% reorder 10%
    1s op p tell q
    1s op q tell r
    3s isolate r
    4s op r tell p
    6s heal
    7s crash q
    8s clock r +400ms drift 900ppm
    9s restart q
    10s slow p 20
    11s freeze r for 700ms
    12s op q tell r
    every 500ms from 1s until 15s op r tell p
    """

  @Test(.long, arguments: [UInt64(1), 2, 3])
  func `a node's Lamport clock always matches the engine's`(_ seed: UInt64) throws {
    var comparisons = 0
    for millisecond in stride(from: Int64(0), through: 30_000, by: 500) {
      let world = try play("lamport-clocks", seed: seed, Self.faultScript, until: "\(millisecond)ms")
      for node in world.nodes where node.inspection != nil && node.condition != .down {
        #expect(node.inspection?["counter"] == .int(node.lamport), "seed \(seed) at \(millisecond) ms")
        comparisons += 1
      }
    }
    #expect(comparisons > 150)
    // Every message also carries the Lamport time at which it was sent.
    let world = try play("lamport-clocks", seed: seed, Self.faultScript, until: "30s")
    let sends = (0..<world.traceCount).map(world.traceView).filter { $0.kind == .send }
    #expect(sends.count > 60)
    for send in sends { #expect(send.text.split(separator: " ")[1] == "time=\(send.lamport)") }
  }

  /// Returns a node's nth event, numbered as in `labels`: `p 3` is p's third event.
  private func event(_ node: String, _ number: Int, in world: any World) throws -> TraceEvent {
    try #require(world.event(EventName(node, number)), "\(world.traceDump)")
  }

  /// The paper's observations about Figure 1: p1 happens before r4 by way of q, p3 and q3 are concurrent, and
  /// P can't know what Q did at q3 until p4.
  @Test func `the events of Figure 1 are ordered as the paper says`() throws {
    let world = try play(
      "lamport-clocks",
      """
      set senders 0
      link all 100ms
      1s op p tell q
      1010ms op q tell p
      1300ms op q local
      1400ms op q tell r
      1450ms op p local
      1600ms op q tell p
      """, until: "5s")
    // A timeline also has a point for the start and for each request, so the events have these numbers:
    let p1 = try event("p", 3, in: world)
    let p2 = try event("p", 4, in: world)
    let p3 = try event("p", 5, in: world)
    let p4 = try event("p", 6, in: world)
    let q1 = try event("q", 3, in: world)
    let q2 = try event("q", 4, in: world)
    let q3 = try event("q", 5, in: world)
    let q4 = try event("q", 7, in: world)
    let q5 = try event("q", 9, in: world)
    let r4 = try event("r", 2, in: world)
    func order(_ a: TraceEvent, _ b: TraceEvent) -> CausalOrder {
      Causality(world, from: a.index, to: b.index).order(a.index, b.index)
    }
    for (a, b) in [(p1, q2), (q1, p2), (q2, q4), (q4, r4), (p1, r4), (q5, p4), (q3, p4)] {
      #expect(order(a, b) == .before && order(b, a) == .after, "\(world.traceDump)")
      #expect(a.lamport < b.lamport)
    }
    #expect(order(p3, q3) == .concurrent && order(q3, p3) == .concurrent, "\(world.traceDump)")
    #expect(q3.time < p3.time, "they're concurrent even though q3 is earlier in real time")
    let chain = Causality(world, from: p1.index, to: r4.index).chain(from: p1.index, to: r4.index)
    #expect(chain?.map { "\(world.roster.name($0.from))>\(world.roster.name($0.to))" } == ["p>q", "q>r"])
  }

  @Test(.long, arguments: [UInt64(4)])
  func `vector clocks capture happens-before exactly, and Lamport clocks only respect it`(
    _ seed: UInt64
  )
    throws
  {
    let world = try play("lamport-clocks", seed: seed, Self.faultScript, until: "32s")
    var log = EventLog()
    log.update(from: world)
    let events = (0..<world.traceCount).map(world.traceEvent)
    let clockedEvents = zip(events.filter { $0.node != nil }, log.rows).filter { $0.0.ticksLogicalClock }
    let causality = Causality(events)
    var orderedPairs = 0
    var concurrentPairs = 0
    var misleadingPairs = 0
    for (event, row) in clockedEvents {
      let past = causality.cones(of: event.index).past
      guard case .clock(let vector) = row[4] else { continue }
      for (other, otherRow) in clockedEvents where other.index != event.index {
        guard case .clock(let otherVector) = otherRow[4] else { continue }
        let isSmaller = zip(otherVector, vector).allSatisfy { $0 <= $1 } && otherVector != vector
        guard past.contains(other.index) == isSmaller else {
          Issue.record("seed \(seed): lines \(other.index) and \(event.index)\n\(world.traceDump)")
          return
        }
        if isSmaller {
          orderedPairs += 1
          #expect(other.lamport < event.lamport)
        } else if other.lamport < event.lamport {
          // The converse doesn't hold: a lower Lamport time doesn't imply happens-before.
          misleadingPairs += 1
        }
        if !isSmaller && !causality.cones(of: other.index).past.contains(event.index) { concurrentPairs += 1 }
      }
    }
    #expect(
      clockedEvents.count > 100 && orderedPairs > 2_000 && concurrentPairs > 300 && misleadingPairs > 100)
  }

  @Test func `only the configured senders chat, about every two seconds`() throws {
    let world = try play("lamport-clocks", seed: 7, "set senders 2", until: "100s")
    let sends = (0..<world.traceCount).map(world.traceEvent).filter { $0.kind == .send }
    let counts = (0..<3).map { node in sends.count { $0.node == NodeID(node) } }
    #expect(counts[2] == 0 && (40...60).contains(counts[0]) && (40...60).contains(counts[1]), "\(counts)")
    for peer in [1, 2] { #expect(sends.contains { $0.node == NodeID(0) && $0.peer == NodeID(peer) }) }
    // A node that becomes a sender later starts chatting after its next event.
    let later = try play(
      "lamport-clocks", seed: 7, "set senders 0\n2s set senders 1\n3s op q tell p", until: "9s")
    #expect(later.node("p").map { $0.lamport > 3 } == true, "\(later.traceDump)")
  }
}
