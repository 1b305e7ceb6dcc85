import Sampling
import Sessions
import Testing

@testable import Engine

@Suite struct EventOrderTests {
  @Test(.long, arguments: 0..<20) func `the queue pops events by time, breaking ties in scheduling order`(
    seed: Int
  ) {
    var random = Random(seed: UInt64(seed), stream: "queue")
    var queue = EventQueue()
    var model: [ScheduledEvent] = []
    var order: UInt64 = 0
    for _ in 0..<500 {
      if random.below(3) > 0 {
        order += 1
        let item = ScheduledEvent(time: random.below(20), sequence: order, index: 0, kind: .start)
        queue.push(item)
        model.append(item)
      } else {
        let earliestIndex = model.indices.min { a, b in
          (model[a].time, model[a].sequence) < (model[b].time, model[b].sequence)
        }
        let expected = earliestIndex.map { model.remove(at: $0) }
        #expect(queue.first?.sequence == expected?.sequence)
        #expect(queue.pop()?.sequence == expected?.sequence)
      }
    }
  }

  @Test func `simultaneous events run in the order they were scheduled`() throws {
    let world = try runScript(
      """
      5ms op n3 send a n2 1
      5ms op n1 send a n2 2
      5ms op n3 send b n2 3
      5ms op n2 set tick 10
      5ms op n1 send b n2 4
      """)
    #expect(world.log("n2") == ["a1@15ms", "a2@15ms", "b3@15ms", "tick@15ms", "b4@15ms"])
  }

  @Test func `nodes start in roster order before any other event`() throws {
    let world = try runScript("op n3 send a n1 1\nlink all 0ms", until: "0s")
    let boots = world.records(.boot).map { world.roster.name($0.node ?? NodeID(9)) }
    #expect(boots == ["n1", "n2", "n3"])
    let first = try #require(world.records(.serve).first)
    #expect(first.index > (world.records(.boot).last?.index ?? .max), "requests wait for nodes to start")
    #expect(world.eventsAtNow == world.eventCount)
  }

  @Test func `time advances to the end of a run even if there are no events`() throws {
    var world = try runScript("", until: "3s")
    #expect(world.now == Instant.zero + .seconds(3) && world.eventsAtNow == 0)
    #expect(!world.step() && world.nextEventTime == nil)
  }

  @Test func `a copy of a world is an independent snapshot`() throws {
    var world = try runScript("5ms op n1 send a n2 1", until: "5ms")
    let snapshot = world
    let originalDigest = world.digest
    world.run(until: Instant.zero + .seconds(1))
    #expect(snapshot.digest == originalDigest && world.digest != originalDigest)
    var secondRun = snapshot
    secondRun.run(until: Instant.zero + .seconds(1))
    #expect(secondRun.digest == world.digest)
  }
}
