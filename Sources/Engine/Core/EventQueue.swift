/// An event in the queue.
///
/// Events are canceled lazily. The message, timer or node that an event belongs to remembers the event's
/// sequence number. If the two no longer match when the event reaches the front, for example because the
/// timer was reset, the event is *obsolete* and is discarded.
struct Scheduled: Sendable {
  enum Kind: UInt8, Sendable {
    /// A node starts for the first time. `index` is the node.
    case start
    /// A busy node's service time is up. `index` is the node.
    case free
    /// A timed freeze ends. `index` is the node or client.
    case thaw
    /// The two halves of `Effects.crash`, which have consecutive sequence numbers. `index` is the node.
    case crash, restart
    /// A message arrives. `index` is its slot in `Core.inFlight`.
    case arrive
    /// A timer fires. `index` is `node << 16 | timer`, where `timer` is an index into the node's timers.
    case timer
    /// A client's attempt times out. `index` is the operation's number.
    case giveUp
    /// A clog ends. `index` is the directed pair of endpoints; see `Network.endpoints(of:)`.
    case unclog
  }

  /// When the event happens, in microseconds.
  let time: Int64
  /// Increases with each event that's scheduled, and breaks ties between events with the same time.
  let order: UInt64
  let index: UInt32
  let kind: Kind

  @inline(__always)
  static func before(_ a: Scheduled, _ b: Scheduled) -> Bool {
    _fastPath(a.time != b.time) ? a.time < b.time : a.order < b.order
  }
}

/// A priority queue of events, ordered by time and then by sequence number.
///
/// The near future is a calendar: a ring of 4,096 buckets, or "days," of 64 µs each. Each day holds a sorted
/// linked list of events, and a bitmap tracks which days are occupied. Later events wait in an overflow heap.
/// As a result, an event costs about the same whether ten are scheduled or ten thousand.
///
/// Source: Brown, "Calendar Queues", CACM 1988. Unlike in the paper, days have a fixed length and the
/// overflow list is a heap.
struct EventQueue: Sendable {
  /// A linked-list node.
  private struct Place: Sendable {
    var item: Scheduled
    /// The index of the day's next entry or, if this entry is unused, of the next free one.
    var next: UInt32
  }

  /// The first and last entries in a day's list.
  private struct Day: Sendable {
    var head: UInt32
    var tail: UInt32
  }

  /// The null link.
  private static var none: UInt32 { .max }
  /// The base-2 logarithm of a day's length in microseconds.
  private static var dayBits: Int64 { 6 }
  private static var dayCount: Int { 4096 }

  private var places = UniqueBuffer<Place>(capacity: 64)
  /// The head of the list of unused entries.
  private var freed = EventQueue.none
  private var days = UniqueBuffer(repeating: Day(head: none, tail: none), count: dayCount)
  /// A bitmap with a bit set for each day that has events.
  private var words = UniqueBuffer<UInt64>(repeating: 0, count: dayCount / 64)
  /// A bitmap with a bit set for each nonzero word in `occupiedDays`.
  private var summary: UInt64 = 0
  /// The day of the last event consumed. Nothing can be scheduled earlier.
  private var today: Int64 = 0
  /// The index of the calendar's earliest entry, or `noEntry` if the calendar is empty.
  private var front = EventQueue.none
  /// A binary heap of the events that are too far ahead for the calendar.
  private var far: [Scheduled] = []

  @inline(__always) var first: Scheduled? { front != Self.none ? places[Int(front)].item : far.first }

  var bytes: Int {
    places.count * MemoryLayout<Place>.stride + Self.dayCount * MemoryLayout<Day>.stride
      + far.count * MemoryLayout<Scheduled>.stride
  }

  mutating func setExclusive(_ isExclusive: Bool) {
    places.setExclusive(isExclusive)
    days.setExclusive(isExclusive)
    words.setExclusive(isExclusive)
  }

  /// Adds an event.
  ///
  /// - Precondition: The event isn't earlier than the last one consumed.
  @inline(__always)
  mutating func push(_ event: Scheduled) {
    if _fastPath(isNear(event)) {
      insert(event, day: event.time >> Self.dayBits)
    } else {
      pushFar(event)
    }
  }

  /// Removes the first event and advances the calendar to its day.
  ///
  /// - Precondition: `event` is `first`.
  @inline(__always)
  mutating func take(_ event: Scheduled) {
    today = event.time >> Self.dayBits
    if front != Self.none { removeFront(of: today) } else { _ = takeFar() }
    if let next = far.first, isNear(next) { bringNear() }
  }

  mutating func pop() -> Scheduled? {
    guard let event = first else { return nil }
    take(event)
    return event
  }

  /// Removes the first event without advancing the calendar, so earlier events can still be scheduled.
  mutating func discardFirst() {
    guard front != Self.none else {
      _ = takeFar()
      return
    }
    removeFront(of: places[Int(front)].item.time >> Self.dayBits)
  }

  // MARK: The calendar

  @inline(__always)
  private mutating func insert(_ event: Scheduled, day: Int64) {
    let index: UInt32
    if freed != Self.none {
      index = freed
      freed = places[Int(index)].next
      places[Int(index)] = Place(item: event, next: Self.none)
    } else {
      index = UInt32(truncatingIfNeeded: places.count)
      places.append(Place(item: event, next: Self.none))
    }
    if front == Self.none || Scheduled.before(event, places[Int(front)].item) { front = index }
    let bucket = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let head = days[bucket].head
    if head == Self.none {
      days[bucket] = Day(head: index, tail: index)
      words[bucket >> 6] |= 1 << UInt64(truncatingIfNeeded: bucket & 63)
      summary |= 1 << UInt64(truncatingIfNeeded: bucket >> 6)
    } else if !Scheduled.before(event, places[Int(days[bucket].tail)].item) {
      places[Int(days[bucket].tail)].next = index
      days[bucket].tail = index
    } else if Scheduled.before(event, places[Int(head)].item) {
      places[Int(index)].next = head
      days[bucket].head = index
    } else {
      insert(index, after: head)
    }
  }

  /// Links an entry into a day's sorted list, given that it belongs after `head` and before the tail.
  private mutating func insert(_ index: UInt32, after head: UInt32) {
    let event = places[Int(index)].item
    var current = head
    while !Scheduled.before(event, places[Int(places[Int(current)].next)].item) {
      current = places[Int(current)].next
    }
    places[Int(index)].next = places[Int(current)].next
    places[Int(current)].next = index
  }

  @inline(__always)
  private mutating func removeFront(of day: Int64) {
    let bucket = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let next = places[Int(front)].next
    places[Int(front)].next = freed
    freed = front
    days[bucket].head = next
    if next != Self.none {
      front = next
      return
    }
    words[bucket >> 6] &= ~(1 << UInt64(truncatingIfNeeded: bucket & 63))
    if words[bucket >> 6] == 0 { summary &= ~(1 << UInt64(truncatingIfNeeded: bucket >> 6)) }
    front = firstPlace(from: bucket)
  }

  /// Returns the first entry on or after the day at index `start`, or `noEntry` if the calendar is empty.
  @inline(__always)
  private func firstPlace(from start: Int) -> UInt32 {
    if summary == 0 { return Self.none }
    let word = start >> 6
    let remainingDays = words[word] & (~0 << UInt64(truncatingIfNeeded: start & 63))
    if remainingDays != 0 { return days[word << 6 | remainingDays.trailingZeroBitCount].head }
    // Search the later words first, then wrap around, since the calendar is a ring.
    let laterWords =
      word == (Self.dayCount >> 6) - 1 ? 0 : summary & (~0 << UInt64(truncatingIfNeeded: word + 1))
    let nextWord = (laterWords != 0 ? laterWords : summary).trailingZeroBitCount
    return days[nextWord << 6 | words[nextWord].trailingZeroBitCount].head
  }

  // MARK: The overflow heap

  private func isNear(_ event: Scheduled) -> Bool {
    (event.time >> Self.dayBits) &- today < Int64(Self.dayCount)
  }

  /// Moves the events that now fit in the calendar out of the heap.
  @inline(never)
  private mutating func bringNear() {
    while let event = far.first, isNear(event) {
      _ = takeFar()
      insert(event, day: event.time >> Self.dayBits)
    }
  }

  private mutating func pushFar(_ event: Scheduled) {
    far.append(event)
    var child = far.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard Scheduled.before(event, far[parent]) else { break }
      far[child] = far[parent]
      child = parent
    }
    far[child] = event
  }

  private mutating func takeFar() -> Scheduled? {
    guard let first = far.first, let last = far.popLast() else { return nil }
    guard !far.isEmpty else { return first }
    var parent = 0
    while true {
      var child = 2 * parent + 1
      guard child < far.count else { break }
      if child + 1 < far.count, Scheduled.before(far[child + 1], far[child]) { child += 1 }
      guard Scheduled.before(far[child], last) else { break }
      far[parent] = far[child]
      parent = child
    }
    far[parent] = last
    return first
  }
}
