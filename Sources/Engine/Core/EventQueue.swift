/// An entry of the event queue: something that will happen at an instant.
///
/// The owner of an entry remembers its `order`. If the message was held or the timer was set again in the
/// meantime, the owner has another order. The entry is then obsolete, and does not happen.
struct Scheduled: Sendable {
  enum Kind: UInt8, Sendable {
    /// `index` is a node, or for `thaw` a node or client.
    case start, free, thaw
    /// `index` is a node that another node crashes for a while. Their orders follow each other.
    case crash, restart
    /// `index` is a slot of `Core.flights`.
    case arrive
    /// `index` is `node << 16 | timer`, with the timer's index among the timers of the node.
    case timer
    /// `index` is the number of an operation.
    case giveUp
    /// `index` is a directed pair of endpoints, as in `Network.ends(of:)`.
    case unclog
  }
  let time: Int64
  let order: UInt64
  let index: UInt32
  let kind: Kind

  @inline(__always)
  static func before(_ a: Scheduled, _ b: Scheduled) -> Bool {
    _fastPath(a.time != b.time) ? a.time < b.time : a.order < b.order
  }
}

/// A priority queue of events, ordered by time and then by the order of scheduling.
///
/// The near future is a calendar of 4096 days with 64 us each. Each day has a linked list of its events in
/// order, and bits say which days have events. Later events wait in a heap. So an event costs nearly the same
/// whether ten events are scheduled or ten thousand.
///
/// Source: Brown, "Calendar Queues", CACM 1988. Unlike in the paper, the days have a fixed length, and the
/// overflow list is a heap.
struct EventQueue: Sendable {
  private struct Place: Sendable {
    var item: Scheduled
    /// The next event of the same day, or the next free place.
    var next: UInt32
  }
  private struct Day: Sendable {
    var head: UInt32
    var tail: UInt32
  }
  private static var none: UInt32 { .max }
  private static var dayBits: Int64 { 6 }
  private static var dayCount: Int { 4096 }

  private var places = UniqueBuffer<Place>(capacity: 64)
  private var freed = EventQueue.none
  private var days = UniqueBuffer(repeating: Day(head: none, tail: none), count: dayCount)
  /// `words` has a bit for each day with events. `summary` has a bit for each word that is not 0.
  private var words = UniqueBuffer<UInt64>(repeating: 0, count: dayCount / 64)
  private var summary: UInt64 = 0
  /// The day of the last event that was taken. No event can be scheduled before it.
  private var today: Int64 = 0
  /// The place of the first event in the calendar; `none` if the calendar is empty.
  private var front = EventQueue.none
  /// A binary heap of the events that were too far ahead for the calendar.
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
  /// - Precondition: the event is not earlier than the last one that was taken.
  @inline(__always)
  mutating func push(_ item: Scheduled) {
    if _fastPath(isNear(item)) { insert(item, day: item.time >> Self.dayBits) } else { pushFar(item) }
  }

  /// Removes the first event because its time has come, and moves the calendar on to its day.
  ///
  /// - Precondition: `item` is `first`.
  @inline(__always)
  mutating func take(_ item: Scheduled) {
    today = item.time >> Self.dayBits
    if front != Self.none { removeFront(of: today) } else { _ = takeFar() }
    if let next = far.first, isNear(next) { bringNear() }
  }
  mutating func pop() -> Scheduled? {
    guard let item = first else { return nil }
    take(item)
    return item
  }

  /// Removes the first event without moving the calendar on, so that earlier events can still be scheduled.
  mutating func discardFirst() {
    guard front != Self.none else {
      _ = takeFar()
      return
    }
    removeFront(of: places[Int(front)].item.time >> Self.dayBits)
  }

  // MARK: The calendar

  @inline(__always)
  private mutating func insert(_ item: Scheduled, day: Int64) {
    let place: UInt32
    if freed != Self.none {
      place = freed
      freed = places[Int(place)].next
      places[Int(place)] = Place(item: item, next: Self.none)
    } else {
      place = UInt32(truncatingIfNeeded: places.count)
      places.append(Place(item: item, next: Self.none))
    }
    if front == Self.none || Scheduled.before(item, places[Int(front)].item) { front = place }
    let slot = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let head = days[slot].head
    if head == Self.none {
      days[slot] = Day(head: place, tail: place)
      words[slot >> 6] |= 1 << UInt64(truncatingIfNeeded: slot & 63)
      summary |= 1 << UInt64(truncatingIfNeeded: slot >> 6)
    } else if !Scheduled.before(item, places[Int(days[slot].tail)].item) {
      places[Int(days[slot].tail)].next = place
      days[slot].tail = place
    } else if Scheduled.before(item, places[Int(head)].item) {
      places[Int(place)].next = head
      days[slot].head = place
    } else {
      insert(place, after: head)
    }
  }

  /// Inserts a place into the list of its day, somewhere between `head` and the last place.
  private mutating func insert(_ place: UInt32, after head: UInt32) {
    let item = places[Int(place)].item
    var current = head
    while !Scheduled.before(item, places[Int(places[Int(current)].next)].item) {
      current = places[Int(current)].next
    }
    places[Int(place)].next = places[Int(current)].next
    places[Int(current)].next = place
  }

  @inline(__always)
  private mutating func removeFront(of day: Int64) {
    let slot = Int(truncatingIfNeeded: day) & (Self.dayCount - 1)
    let next = places[Int(front)].next
    places[Int(front)].next = freed
    freed = front
    days[slot].head = next
    if next != Self.none {
      front = next
      return
    }
    words[slot >> 6] &= ~(1 << UInt64(truncatingIfNeeded: slot & 63))
    if words[slot >> 6] == 0 { summary &= ~(1 << UInt64(truncatingIfNeeded: slot >> 6)) }
    front = firstPlace(from: slot)
  }

  /// The place of the first event on or after the day `start`; `none` if the calendar is empty.
  @inline(__always)
  private func firstPlace(from start: Int) -> UInt32 {
    if summary == 0 { return Self.none }
    let word = start >> 6
    let rest = words[word] & (~0 << UInt64(truncatingIfNeeded: start & 63))
    if rest != 0 { return days[word << 6 | rest.trailingZeroBitCount].head }
    // Look at the later words, then from the first word on, because the calendar is a ring.
    let later = word == (Self.dayCount >> 6) - 1 ? 0 : summary & (~0 << UInt64(truncatingIfNeeded: word + 1))
    let next = (later != 0 ? later : summary).trailingZeroBitCount
    return days[next << 6 | words[next].trailingZeroBitCount].head
  }

  // MARK: The heap

  private func isNear(_ item: Scheduled) -> Bool {
    (item.time >> Self.dayBits) &- today < Int64(Self.dayCount)
  }

  @inline(never)
  private mutating func bringNear() {
    while let item = far.first, isNear(item) {
      _ = takeFar()
      insert(item, day: item.time >> Self.dayBits)
    }
  }

  private mutating func pushFar(_ item: Scheduled) {
    far.append(item)
    var child = far.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard Scheduled.before(item, far[parent]) else { break }
      far[child] = far[parent]
      child = parent
    }
    far[child] = item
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
