import Sessions
import Testing

@testable import Engine

@Suite struct SnapshotTests {
  private let script = """
    link all 10ms jitter 8ms loss 10% dup 20% reorder 10%
    5ms op c put 1
    10ms op n1 send echo n2 0
    15ms op n2 set tick 40
    20ms op n3 send a n1 1
    21ms crash n2
    60ms restart n2
    70ms op n2 send echo n3 0
    90ms freeze n3
    120ms op c get
    150ms thaw n3
    """

  @Test func `running a copy doesn't affect the original or other copies`() throws {
    let original = try runScript(script, until: "65ms")
    let digest = original.digest
    var divergentCopy = original
    var firstCopy = original
    for line in ["op n1 send echo n3 0", "crash n1"] {
      divergentCopy.replay(try divergentCopy.parseLine(line).command, by: .learner)
    }
    divergentCopy.run(until: Instant(microseconds: 500_000))
    #expect(original.digest == digest)
    firstCopy.run(until: Instant(microseconds: 500_000))
    var secondCopy = original
    secondCopy.run(until: Instant(microseconds: 500_000))
    #expect(firstCopy.digest == secondCopy.digest && firstCopy.digest != divergentCopy.digest)
    #expect(original.digest == digest)
  }

  @Test func `copying and inspecting a world after every event doesn't change its digest`() throws {
    let expectedDigest = try runScript(script).digest
    var world = try runScript(String(script.prefix { $0 != "\n" }), until: "0s")
    var copies: [(world: Simulation<Puppet>, digest: UInt64)] = []
    for line in script.split(separator: "\n").dropFirst() {
      let (time, command) = try world.parseLine(String(line))
      while let next = world.nextEventTime, let time, next <= time {
        _ = world.step()
        copies.append((world, world.digest))
        readEverything(in: world)
      }
      world.run(until: time ?? .zero)
      world.replay(command, by: .learner)
    }
    world.run(until: Instant(microseconds: 1_000_000))
    #expect(copies.count > 5)
    #expect(copies.allSatisfy { $0.world.digest == $0.digest })
    #expect(world.digest == expectedDigest)
  }

  private func readEverything(in world: any World) {
    _ = world.nodes.map(\.inspection?.fields)
    _ = world.inFlightMessages.map(\.payload)
    _ = (0..<world.traceCount).map(world.traceView)
    for table in world.schema.tables { _ = world.rows(of: table.name) }
  }

  @Test func `single steps, batches and one long run produce the same digest`() throws {
    var stepRun = try runScript(script, until: "60ms")
    var longRun = stepRun
    while let next = stepRun.nextEventTime, next <= Instant(microseconds: 400_000) { _ = stepRun.step() }
    var batchRun = longRun
    while !batchRun.run(until: Instant(microseconds: 400_000), maxEvents: batchRun.eventCount + 3) {}
    longRun.run(until: Instant(microseconds: 400_000))
    stepRun.run(until: Instant(microseconds: 400_000))
    batchRun.run(until: Instant(microseconds: 400_000))
    #expect(stepRun.digest == longRun.digest && batchRun.digest == longRun.digest)
    #expect(stepRun.eventCount == longRun.eventCount)
  }

  @Test func `copies of a large chunked array keep their elements`() {
    var array = ChunkedArray<Int>()
    var copies: [(array: ChunkedArray<Int>, count: Int)] = []
    for number in 0..<100_000 {
      array.append(number)
      if number % 9_973 == 0 { copies.append((array, number + 1)) }
    }
    array[5] = -5
    array[99_999] = -1
    for (copy, count) in copies {
      #expect(copy.count == count && (0..<count).allSatisfy { copy[$0] == $0 })
    }
    #expect(array[5] == -5 && array[99_999] == -1 && array[40_000] == 40_000)
  }
}
