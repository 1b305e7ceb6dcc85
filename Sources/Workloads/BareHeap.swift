import Engine

/// The baseline for the benchmarks: a bare binary heap of 100 events, 24 bytes each. Each step reschedules
/// the earliest event.
package enum BareHeap {
  private struct Event {
    var time: Int64
    var order: UInt64
    var node: UInt32

    static func < (a: Event, b: Event) -> Bool { (a.time, a.order) < (b.time, b.order) }
  }

  /// The number of events in a run.
  package static let eventCount = 300_000

  /// Processes `eventCount` events.
  package static func run() {
    var random = Random(seed: 42, stream: "bare heap")
    var heap = (0..<100).map { Event(time: Int64($0), order: UInt64($0), node: UInt32($0)) }
    for order in heap.count..<heap.count + eventCount {
      heap[0].time += random.microseconds(1_000, through: 10_000)
      heap[0].order = UInt64(order)
      siftDown(&heap)
    }
    // Use the result, so the optimizer can't remove the loop.
    precondition(heap[0].time > 0, "time must advance")
  }

  private static func siftDown(_ heap: inout [Event]) {
    let event = heap[0]
    var parent = 0
    while 2 * parent + 1 < heap.count {
      var child = 2 * parent + 1
      if child + 1 < heap.count, heap[child + 1] < heap[child] { child += 1 }
      guard heap[child] < event else { break }
      heap[parent] = heap[child]
      parent = child
    }
    heap[parent] = event
  }
}
