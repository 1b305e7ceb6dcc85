/// An event in the queue.
///
/// Events are canceled lazily. The message, timer or node that an event belongs to remembers the event's
/// sequence number. If that number has changed by the time the event reaches the front, for example because
/// the timer was reset, the event is *obsolete* and is discarded.
struct ScheduledEvent: Sendable {
  enum Kind: UInt8, Sendable {
    /// A node starts for the first time. `index` is the node.
    case start
    /// A busy node has spent long enough on its next input, so the handler can run. `index` is the node.
    case finishService
    /// A timed freeze ends. `index` is the node or client.
    case thaw
    /// The crash and the later restart that `Effects.crash` schedules. They have consecutive sequence
    /// numbers. `index` is the node.
    case crash, restart
    /// A message arrives. `index` is its slot in `Core.inFlight`.
    case arrive
    /// A timer fires. `index` is `node << 16 | timer`, where `timer` is an index into the node's timers.
    case timer
    /// A client's attempt times out. `index` is the operation's number.
    case timeout
    /// A clog (a temporary stall on a link) ends. `index` is the directed pair of endpoints; see
    /// `Network.endpoints(of:)`.
    case unclog
  }

  /// When the event happens, in microseconds.
  let time: Int64
  /// Increases with each event that's scheduled, and breaks ties between events with the same time.
  let sequence: UInt64
  let index: UInt32
  let kind: Kind

  @inline(__always)
  static func precedes(_ a: ScheduledEvent, _ b: ScheduledEvent) -> Bool {
    _fastPath(a.time != b.time) ? a.time < b.time : a.sequence < b.sequence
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
  private struct Entry: Sendable {
    var event: ScheduledEvent
    /// The index of the day's next entry or, if this entry is unused, of the next free one.
    var next: UInt32
  }

  /// The first and last entries in a day's list.
  private struct Day: Sendable {
    var head: UInt32
    var tail: UInt32
  }

  /// The null link.
  private static var noEntry: UInt32 { .max }
  /// The base-2 logarithm of a day's length in microseconds.
  private static var dayBits: Int64 { 6 }
  private static var dayCount: Int { 4096 }

  private var entries = UniqueBuffer<Entry>(capacity: 64)
  /// The head of the list of unused entries.
  private var firstFreeEntry = EventQueue.noEntry
  private var days = UniqueBuffer(repeating: Day(head: noEntry, tail: noEntry), count: dayCount)
  /// A bitmap with a bit set for each day that has events.
  private var occupiedDays = UniqueBuffer<UInt64>(repeating: 0, count: dayCount / 64)
  /// A bitmap with a bit set for each nonzero 64-bit word in `occupiedDays`.
  private var occupiedWords: UInt64 = 0
  /// The day of the last event consumed. Nothing can be scheduled earlier.
  private var today: Int64 = 0
  /// The index of the calendar's earliest entry, or `noEntry` if the calendar is empty.
  private var front = EventQueue.noEntry
  /// A binary heap of the events that are too far ahead for the calendar.
  private var overflow: [ScheduledEvent] = []

  @inline(__always) var first: ScheduledEvent? {
    front != Self.noEntry ? entries[Int(front)].event : overflow.first
  }

  var bytes: Int {
    entries.count * MemoryLayout<Entry>.stride + Self.dayCount * MemoryLayout<Day>.stride
      + overflow.count * MemoryLayout<ScheduledEvent>.stride
  }

  mutating func setExclusive(_ isExclusive: Bool) {
    entries.setExclusive(isExclusive)
    days.setExclusive(isExclusive)
    occupiedDays.setExclusive(isExclusive)
  }

  /// Adds an event.
  ///
  /// - Precondition: The event isn't earlier than the last one consumed.
  @inline(__always)
  mutating func push(_ event: ScheduledEvent) {
    if _fastPath(fitsInCalendar(event)) {
      insert(event, day: event.time >> Self.dayBits)
    } else {
      pushOverflow(event)
    }
  }

  /// Removes the first event and advances the calendar to its day.
  ///
  /// - Precondition: `event` is `first`.
  @inline(__always)
  mutating func consume(_ event: ScheduledEvent) {
    today = event.time >> Self.dayBits
    if front != Self.noEntry { removeFront(of: today) } else { _ = popOverflow() }
    if let next = overflow.first, fitsInCalendar(next) { drainOverflow() }
  }

  mutating func pop() -> ScheduledEvent? {
    guard let event = first else { return nil }
    consume(event)
    return event
  }

  /// Removes the first event without advancing the calendar, so that events can still be scheduled before
  /// the removed one's time.
  mutating func discardFirst() {
    guard front != Self.noEntry else {
      _ = popOverflow()
      return
    }
    removeFront(of: entries[Int(front)].event.time >> Self.dayBits)
  }

  // MARK: The calendar

  @inline(__always)
  private mutating func insert(_ event: ScheduledEvent, day: Int64) {
    let index: UInt32
    if firstFreeEntry != Self.noEntry {
      index = firstFreeEntry
      firstFreeEntry = entries[Int(index)].next
      entries[Int(index)] = Entry(event: event, next: Self.noEntry)
    } else {
      index = UInt32(truncatingIfNeeded: entries.count)
      entries.append(Entry(event: event, next: Self.noEntry))
    }
    if front == Self.noEntry || ScheduledEvent.precedes(event, entries[Int(front)].event) { front = index }
    let bucket = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let head = days[bucket].head
    if head == Self.noEntry {
      days[bucket] = Day(head: index, tail: index)
      occupiedDays[bucket >> 6] |= 1 << UInt64(truncatingIfNeeded: bucket & 63)
      occupiedWords |= 1 << UInt64(truncatingIfNeeded: bucket >> 6)
    } else if !ScheduledEvent.precedes(event, entries[Int(days[bucket].tail)].event) {
      entries[Int(days[bucket].tail)].next = index
      days[bucket].tail = index
    } else if ScheduledEvent.precedes(event, entries[Int(head)].event) {
      entries[Int(index)].next = head
      days[bucket].head = index
    } else {
      insert(index, after: head)
    }
  }

  /// Links an entry into a day's sorted list, given that it belongs after `head` and before the tail.
  private mutating func insert(_ index: UInt32, after head: UInt32) {
    let event = entries[Int(index)].event
    var current = head
    while !ScheduledEvent.precedes(event, entries[Int(entries[Int(current)].next)].event) {
      current = entries[Int(current)].next
    }
    entries[Int(index)].next = entries[Int(current)].next
    entries[Int(current)].next = index
  }

  @inline(__always)
  private mutating func removeFront(of day: Int64) {
    let bucket = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let next = entries[Int(front)].next
    entries[Int(front)].next = firstFreeEntry
    firstFreeEntry = front
    days[bucket].head = next
    if next != Self.noEntry {
      front = next
      return
    }
    occupiedDays[bucket >> 6] &= ~(1 << UInt64(truncatingIfNeeded: bucket & 63))
    if occupiedDays[bucket >> 6] == 0 { occupiedWords &= ~(1 << UInt64(truncatingIfNeeded: bucket >> 6)) }
    front = firstEntry(from: bucket)
  }

  /// Returns the first entry in or after the bucket at index `start`, wrapping around the ring, or
  /// `noEntry` if the calendar is empty.
  @inline(__always)
  private func firstEntry(from start: Int) -> UInt32 {
    if occupiedWords == 0 { return Self.noEntry }
    let word = start >> 6
    let remainingDays = occupiedDays[word] & (~0 << UInt64(truncatingIfNeeded: start & 63))
    if remainingDays != 0 { return days[word << 6 | remainingDays.trailingZeroBitCount].head }
    // Search the later words first, then wrap around, since the calendar is a ring.
    let laterWords =
      word == (Self.dayCount >> 6) - 1 ? 0 : occupiedWords & (~0 << UInt64(truncatingIfNeeded: word + 1))
    let nextWord = (laterWords != 0 ? laterWords : occupiedWords).trailingZeroBitCount
    return days[nextWord << 6 | occupiedDays[nextWord].trailingZeroBitCount].head
  }

  // MARK: The overflow heap

  private func fitsInCalendar(_ event: ScheduledEvent) -> Bool {
    (event.time >> Self.dayBits) &- today < Int64(Self.dayCount)
  }

  /// Moves the events that now fit in the calendar out of the heap.
  @inline(never)
  private mutating func drainOverflow() {
    while let event = overflow.first, fitsInCalendar(event) {
      _ = popOverflow()
      insert(event, day: event.time >> Self.dayBits)
    }
  }

  private mutating func pushOverflow(_ event: ScheduledEvent) {
    overflow.append(event)
    var child = overflow.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard ScheduledEvent.precedes(event, overflow[parent]) else { break }
      overflow[child] = overflow[parent]
      child = parent
    }
    overflow[child] = event
  }

  private mutating func popOverflow() -> ScheduledEvent? {
    guard let first = overflow.first, let last = overflow.popLast() else { return nil }
    guard !overflow.isEmpty else { return first }
    var parent = 0
    while true {
      var child = 2 * parent + 1
      guard child < overflow.count else { break }
      if child + 1 < overflow.count, ScheduledEvent.precedes(overflow[child + 1], overflow[child]) {
        child += 1
      }
      guard ScheduledEvent.precedes(overflow[child], last) else { break }
      overflow[parent] = overflow[child]
      parent = child
    }
    overflow[parent] = last
    return first
  }
}
