import Testing
import Sampling

@testable import Engine

@Suite struct EventQueueTests {
  /// Delays that stay in one calendar bucket, cross into others, reach the calendar's horizon, and go far
  /// past it.
  private static let delays: [Int64] = [0, 1, 63, 64, 5_000, 200_000, 262_143, 262_144, 300_000, 9_000_000]

  @Test(.long, arguments: 0..<20)
  func `events pop in order of time and scheduling, however far ahead they are`(_ seed: UInt64) {
    var random = Random(seed: seed, stream: "queue")
    var queue = EventQueue()
    var expected: [(time: Int64, order: UInt64)] = []
    var now: Int64 = 0
    var order: UInt64 = 0
    for _ in 0..<5_000 {
      // The seed determines how full the queue tends to be.
      if expected.isEmpty || random.below(Int64(expected.count + 8)) < 8 * Int64(1 + seed % 4) {
        let delay = Self.delays[Int(random.below(Int64(Self.delays.count)))]
        order += 1
        let time = now + (delay == 0 ? 0 : random.below(delay + 1))
        queue.push(ScheduledEvent(time: time, sequence: order, index: UInt32(order), kind: .arrive))
        expected.append((time, order))
      } else {
        expected.sort { ($0.time, $0.order) < ($1.time, $1.order) }
        let next = expected.removeFirst()
        #expect(queue.first?.sequence == next.order)
        let event = queue.pop()
        #expect(
          event?.time == next.time && event?.sequence == next.order && event?.index == UInt32(next.order))
        now = next.time
      }
    }
    while let event = queue.pop() {
      expected.sort { ($0.time, $0.order) < ($1.time, $1.order) }
      #expect(event.sequence == expected.removeFirst().order)
    }
    #expect(expected.isEmpty && queue.first == nil)
  }

  @Test func `a copy of the queue is independent of the original`() {
    var queue = EventQueue()
    for number in 1...10 {
      queue.push(ScheduledEvent(time: Int64(number * 100), sequence: UInt64(number), index: 0, kind: .start))
    }
    var copy = queue
    _ = copy.pop()
    copy.push(ScheduledEvent(time: 150, sequence: 11, index: 0, kind: .start))
    #expect((0..<10).compactMap { _ in queue.pop()?.sequence } == Array(1...10))
    #expect((0..<10).compactMap { _ in copy.pop()?.sequence } == [11] + Array(2...10))
  }
}
