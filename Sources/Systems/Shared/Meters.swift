import Engine

/// Counts how often something happened in the last second, by one clock.
struct SlidingWindowCounter: Sendable {
  /// The times in microseconds, oldest first.
  private var times: [Int64] = []

  mutating func note(_ time: Int64) {
    // If the clock was set back, the last time is repeated, because the times must stay sorted.
    times.append(max(time, times.last ?? time))
    if times.count >= 1_024 { times.removeFirst(times.count - count(at: time)) }
  }
  func count(at now: Int64) -> Int {
    times.count - times.partitioningIndex { $0 + 1_000_000 > now }
  }
}

/// A count or a level for each second of a clock, from second 0 on.
struct EachSecond: Sendable {
  private(set) var values: [Int] = []
  /// The maximum number of seconds to add at once. A larger jump of the clock is ignored.
  private static let longestJump = 100_000

  /// Adds one to the count of the clock's present second.
  mutating func count(at time: Int64) {
    reach(time, with: 0)
    if !values.isEmpty { values[place(of: time)] += 1 }
  }
  /// Sets the level from this time on. Each second keeps its last level.
  mutating func note(_ level: Int, at time: Int64) {
    reach(time, with: values.last ?? 0)
    guard !values.isEmpty else { return }
    for second in place(of: time)..<values.count { values[second] = level }
  }
  /// Fills the seconds since the last value with 0, because nothing happened in them.
  mutating func rest(until time: Int64) { reach(time, with: 0) }
  private mutating func reach(_ time: Int64, with value: Int) {
    let missing = Int(time / 1_000_000) + 1 - values.count
    if (1...Self.longestJump).contains(missing) { values += Array(repeating: value, count: missing) }
  }
  private func place(of time: Int64) -> Int { min(max(0, Int(time / 1_000_000)), values.count - 1) }

  /// Returns a value for each second that is over at `now`. Seconds without a value get `rest`.
  func series(until now: Instant, rest: Int = 0) -> [Int] {
    let missing = Int(now.microseconds / 1_000_000) - values.count
    return missing > 0 ? values + Array(repeating: rest, count: missing) : values
  }
}

/// A queue from which elements can be taken at both ends in amortised constant time.
struct Deque<Element: Sendable>: Sendable {
  private var elements: [Element] = []
  private var head = 0

  var count: Int { elements.count - head }
  var isEmpty: Bool { head == elements.count }
  var first: Element? { isEmpty ? nil : elements[head] }
  var last: Element? { isEmpty ? nil : elements.last }
  /// The element at `index`, counted from 0 at the front.
  subscript(index: Int) -> Element {
    get { elements[head + index] }
    set { elements[head + index] = newValue }
  }
  mutating func append(_ element: Element) { elements.append(element) }
  mutating func popFirst() -> Element? {
    guard !isEmpty else { return nil }
    head += 1
    let element = elements[head - 1]
    if head >= 256, head * 2 >= elements.count {
      elements.removeFirst(head)
      head = 0
    }
    return element
  }
  mutating func popLast() -> Element? { isEmpty ? nil : elements.removeLast() }
}
