import Engine
import Sessions
import Systems
import Testing

/// Tests the parts of RFC 9293 that `udp-and-tcp` implements with `transport tcp`.
@Suite struct StreamTests {
  private func received(_ world: any World) -> [Int] {
    guard case .list(let values)? = world.field("n2", "received") else { return [] }
    return values.compactMap { if case .int(let number) = $0 { number } else { nil } }
  }

  private func stream(
    seed: UInt64 = 1, _ script: String = "", until end: String = "10s"
  ) throws -> any World {
    try play("udp-and-tcp", seed: seed, "set transport tcp\n" + script, until: end)
  }

  // MARK: Within one connection

  @Test(arguments: UInt64(0)..<20)
  func `a connection delivers in order despite loss, duplication and reordering`(_ seed: UInt64) throws {
    let world = try stream(
      seed: seed,
      "set count 20\nset give_up_after 600s\nlink n1-n2 100ms jitter 90ms loss 20% dup 20% reorder 20%",
      until: "300s")
    #expect(received(world) == Array(1...20), "reproduce with seed \(seed)\n\(world.traceDump)")
    #expect(world.violations == [])
  }

  @Test func `unacknowledged data is retransmitted with exponential backoff`() throws {
    let world = try stream("0s cut n1>n2 kind segment\n2s restore n1>n2 kind segment\nset give_up_after 60s")
    #expect(received(world) == [1, 2, 3, 4, 5], "\(world.traceDump)")
    let sends = (0..<world.traceCount).map(world.traceView).filter { $0.kind == .send }
    let times = sends.filter { $0.text.hasPrefix("segment number=1 ") }.map { $0.time.microseconds / 1_000 }
    // The SYN is sent at 100 ms and its response arrives at 180. Retransmissions follow after 200, 400, 800
    // and 1,600 ms.
    #expect(times == [180, 380, 780, 1_580, 3_180], "\(times)")
  }

  @Test func `a duplicate segment is acknowledged and dropped`() throws {
    let world = try stream("0s duplicate n1>n2 segment#2", until: "3s")
    #expect(received(world) == [1, 2, 3, 4, 5], "\(world.traceDump)")
    let acks = (0..<world.traceCount).map(world.traceView).count {
      $0.kind == .send && $0.message?.kind == "ack"
    }
    #expect(acks == 6)
  }

  // MARK: Across reconnects

  /// Forces a reconnect when n2 has read 1 through 3, but n1 has an acknowledgment only for 1.
  static let reconnect = """
    270ms cut n2>n1
    360ms cut n1>n2
    1300ms heal
    """

  @Test func `unacknowledged data is delivered again after a reconnect`() throws {
    let world = try stream(Self.reconnect)
    #expect(received(world) == [1, 2, 3, 2, 3, 4, 5], "\(world.traceDump)")
    #expect(world.traceDump.contains("reads 2 again") && world.violations == [])
  }

  @Test func `the receiver keeps an abandoned connection until it is reset`() throws {
    // RFC 9293, 3.5.1: a SYN for a new connection gets an ACK for the one that's still open.
    let world = try stream(Self.reconnect)
    let healTime = Instant(microseconds: 1_300_000)
    let sends = (0..<world.traceCount).map(world.traceView).filter { $0.kind == .send && $0.time > healTime }
    let kinds = sends.compactMap { $0.message?.kind }
    #expect(Array(kinds.prefix(4)) == ["syn", "ack", "reset", "syn"], "\(kinds)")
  }

  /// The lesson's datagram sequence, 1 3 2 2 5, is impossible here, even across reconnects.
  @Test(arguments: UInt64(0)..<15)
  func `no number is ever skipped`(_ seed: UInt64) throws {
    let faults = "set count 12\nlink n1-n2 100ms jitter 90ms loss 30% dup 20% reorder 20%\n"
    let world = try stream(
      seed: seed, faults + "2s isolate n2\n5s heal\n8s cut n2>n1\n12s heal", until: "120s")
    var highest = 0
    for number in received(world) {
      #expect(number <= highest + 1, "\(received(world))")
      highest = max(highest, number)
    }
    #expect(highest == 12 && world.violations == [], "seed \(seed): \(received(world))")
  }
}
