import Engine

/// Searches for a linearization. This is the algorithm of Wing and Gong with Lowe's cache of configurations.
///
/// The invocations and responses form a list in the order of time. An operation can be the next in the order
/// if its invocation comes before the first response in the list. The search tries each of them. If the
/// object allows the operation, the search lifts it: it removes its invocation and its response from the
/// list. When it reaches a response, it backtracks. A configuration is a set of lifted operations and the
/// state after them. Each is tried only once. An operation that never completed is tried only where it could
/// matter; see `isRedundant`.
/// Source: Wing & Gong, Testing and Verifying Concurrent Objects, JPDC 1993; Lowe, Testing for
/// Linearizability, CCPE 2017.
struct Search {
  enum Result { case order, noOrder, unknown(String) }

  /// The number of steps between two checks of the bounds.
  private static var interval: Int { 8_192 }
  /// The number of uncached transitions between two checks. Each one can take as long as its state is large.
  private static var uncachedInterval: Int { 64 }
  /// The number of state transitions that the search has tried.
  private(set) var steps = 0
  /// The linearization; or, if there is none, the longest order that reached the response of `stuck`.
  private(set) var order: [Int32] = []
  /// The first operation whose response no order can pass. It makes the history impossible.
  private(set) var stuck: Int?

  private let items: [Item]
  /// The linked list. Its entries 1 ... 2n are in the order of time, and entry 0 is its head.
  private var next: [Int32]
  private var previous: [Int32]
  /// For each entry: its operation, and the entry of the response. `end` is 0 for a response.
  private let call: [Int32]
  private let end: [Int32]
  /// For an operation that never completed: the previous such operation with the same action, or -1.
  private let twins: [Int32]
  private var seen: Configurations
  /// The order so far: the invocation of each operation in the list, and the state before the operation.
  private var chosen: [(place: Int32, state: Int32)] = []

  init(_ items: [Item]) {
    self.items = items
    let ends = Self.sortedEnds(of: items)
    let size = Int32(ends.count)
    next = (0...size).map { $0 == size ? 0 : $0 + 1 }
    previous = (0...size).map { $0 == 0 ? size : $0 - 1 }
    call = [-1] + ends.map { $0.call }
    var places = Array(repeating: Int32(0), count: items.count)
    for (index, end) in ends.enumerated() where end.isReturn { places[Int(end.call)] = Int32(index + 1) }
    end = [0] + ends.map { $0.isReturn ? 0 : places[Int($0.call)] }
    twins = Self.twins(of: items, in: ends)
    seen = Configurations(calls: items.count)
  }

  private static func twins(of items: [Item], in ends: [End]) -> [Int32] {
    var twins = Array(repeating: Int32(-1), count: items.count)
    var latest: [Int32: Int32] = [:]
    for end in ends where !end.isReturn && items[Int(end.call)].returned == nil {
      twins[Int(end.call)] = latest.updateValue(end.call, forKey: items[Int(end.call)].action) ?? -1
    }
    return twins
  }

  /// Sorts the events by position. At equal positions invocations come first, because such operations
  /// overlap. An operation that never completed gets a response after all others.
  private static func sortedEnds(of items: [Item]) -> [End] {
    var ends: [End] = []
    for (index, item) in items.enumerated() {
      ends.append(End(place: item.invoked, isReturn: false, call: Int32(index)))
      ends.append(End(place: item.returned ?? .max, isReturn: true, call: Int32(index)))
    }
    return ends.sorted(by: <)
  }

  /// Searches until there is a result, or until a bound is reached.
  ///
  /// - Parameter object: the object's transitions. They stay cached for the next search.
  mutating func run(on object: inout Steps, within bounds: Bounds) -> Result {
    var state: Int32 = 0
    var place = next[0]
    var furthest: Int32 = 0
    var nextCheck = object.computed + Self.uncachedInterval
    while place != 0 {
      let end = self.end[Int(place)]
      if end != 0 {
        steps += 1
        if steps % Self.interval == 0 || steps >= bounds.steps || object.computed >= nextCheck {
          if let reached = reached(bounds, object.bytes) { return .unknown(reached) }
          nextCheck = object.computed + Self.uncachedInterval
        }
        let number = call[Int(place)]
        let after = object.next(state, items[Int(number)].action)
        if after >= 0, !isRedundant(Int(number), from: state, to: after, on: &object),
          seen.enter(adding: Int(number), state: after)
        {
          chosen.append((place, state))
          state = after
          lift(place, end)
          place = next[0]
        } else {
          place = next[Int(place)]
        }
      } else {
        let number = Int(call[Int(place)])
        // All completed operations are in the order. The others need not take effect.
        if items[number].returned == nil { break }
        if place > furthest || (place == furthest && chosen.count > order.count) {
          furthest = place
          stuck = number
          order = chosen.map { call[Int($0.place)] }
        }
        guard let last = chosen.popLast() else { return .noOrder }
        state = last.state
        seen.remove(Int(call[Int(last.place)]))
        unlift(last.place, self.end[Int(last.place)])
        place = next[Int(last.place)]
      }
    }
    order = chosen.map { call[Int($0.place)] }
    stuck = nil
    return .order
  }

  /// Whether the search can skip this operation here without missing a linearization.
  ///
  /// An operation that never completed is optional, so reaching a state with fewer of them is at least as
  /// good: the unused ones stay available. Without this, k timeouts multiply the search by up to 2^k.
  @inline(__always)
  private func isRedundant(_ number: Int, from state: Int32, to after: Int32, on object: inout Steps) -> Bool
  {
    let item = items[number]
    if item.returned == nil {
      if after == state { return true }
      // Identical optional operations are interchangeable, so use them oldest first.
      if twins[number] >= 0, !seen.contains(Int(twins[number])) { return true }
    }
    guard let last = chosen.last, items[Int(call[Int(last.place)])].returned == nil else { return false }
    // The previous operation was optional. It's wasted if this one has the same result without it.
    return object.next(last.state, item.action) == after
  }

  private func reached(_ bounds: Bounds, _ objectBytes: Int) -> String? {
    if steps >= bounds.steps { return "\(bounds.steps) steps were not enough" }
    let bytes = seen.bytes(after: Self.interval) + 2 * objectBytes
    if bytes > bounds.memory { return "\(bounds.memory >> 20) MB of memory was not enough" }
    return bounds.isTimeOver() ? "the check timed out" : nil
  }

  @inline(__always)
  private mutating func lift(_ place: Int32, _ end: Int32) {
    unlink(place)
    unlink(end)
  }
  @inline(__always)
  private mutating func unlift(_ place: Int32, _ end: Int32) {
    relink(end)
    relink(place)
  }
  @inline(__always)
  private mutating func unlink(_ place: Int32) {
    next[Int(previous[Int(place)])] = next[Int(place)]
    previous[Int(next[Int(place)])] = previous[Int(place)]
  }
  @inline(__always)
  private mutating func relink(_ place: Int32) {
    next[Int(previous[Int(place)])] = place
    previous[Int(next[Int(place)])] = place
  }
}

/// An operation in a search: the number of its action, and the positions of its invocation and its response.
struct Item {
  var action: Int32
  var invoked: Int
  /// nil when the operation never completed: it may take effect at any later time, or never.
  var returned: Int?
}

/// An invocation or a response.
private struct End {
  let place: Int
  let isReturn: Bool
  let call: Int32
  static func < (a: End, b: End) -> Bool {
    (a.place, a.isReturn ? 1 : 0, a.call) < (b.place, b.isReturn ? 1 : 0, b.call)
  }
}

/// The configurations that were tried: sets of lifted operations, each with the state after them.
///
/// A set is a row of bits. When an operation is added or removed, one xor updates the hash of the set.
private struct Configurations {
  private let width: Int
  private var current: [UInt64]
  private var hash: UInt64 = 0
  private let salts: [UInt64]
  /// Each configuration has a row: `width` words for the set, and one for the state.
  private var rows: [UInt64] = []
  private var count = 0
  private var places: [UInt32]
  private static let free = UInt32.max

  init(calls: Int) {
    width = (calls + 63) / 64
    current = Array(repeating: 0, count: width)
    salts = (0..<calls).map { scrambled(UInt64($0)) }
    places = Array(repeating: Self.free, count: 1_024)
  }

  /// The maximum memory, in bytes, that this may use after `steps` more steps. The factor 2 is for arrays
  /// that have grown, because their old memory may still belong to the process.
  func bytes(after steps: Int) -> Int {
    let rowCapacity = rows.count + steps * (width + 1) > rows.capacity ? 2 * rows.capacity : rows.capacity
    let placeCount = 2 * (count + steps) > places.count ? 2 * places.count : places.count
    return 2 * (rowCapacity * 8 + placeCount * 4)
  }

  /// Adds an operation to the set. If this configuration was tried before, it returns false and leaves the
  /// set unchanged.
  @inline(__always)
  mutating func enter(adding call: Int, state: Int32) -> Bool {
    let bit: UInt64 = 1 << UInt64(call & 63)
    current[call >> 6] |= bit
    hash ^= salts[call]
    if insert(UInt64(UInt32(bitPattern: state))) { return true }
    current[call >> 6] &= ~bit
    hash ^= salts[call]
    return false
  }
  @inline(__always)
  func contains(_ call: Int) -> Bool { current[call >> 6] & (1 << UInt64(call & 63)) != 0 }
  @inline(__always)
  mutating func remove(_ call: Int) {
    current[call >> 6] &= ~(1 << UInt64(call & 63))
    hash ^= salts[call]
  }

  private mutating func insert(_ state: UInt64) -> Bool {
    let mask = places.count - 1
    var place = Int(truncatingIfNeeded: spread(hash, state)) & mask
    while places[place] != Self.free {
      if isRow(Int(places[place]), state) { return false }
      place = (place + 1) & mask
    }
    places[place] = UInt32(count)
    for word in 0..<width { rows.append(current[word]) }
    rows.append(state)
    count += 1
    if 2 * count > places.count { grow() }
    return true
  }
  @inline(__always)
  private func spread(_ hash: UInt64, _ state: UInt64) -> UInt64 {
    let mixed = (hash ^ (state &* 0x9E37_79B9_7F4A_7C15)) &* 0xFF51_AFD7_ED55_8CCD
    return mixed ^ (mixed >> 32)
  }
  @inline(__always)
  private func isRow(_ number: Int, _ state: UInt64) -> Bool {
    let start = number * (width + 1)
    if rows[start + width] != state { return false }
    for word in 0..<width where rows[start + word] != current[word] { return false }
    return true
  }
  private mutating func grow() {
    places = Array(repeating: Self.free, count: places.count * 2)
    let mask = places.count - 1
    for number in 0..<count {
      let start = number * (width + 1)
      var hash: UInt64 = 0
      for word in 0..<width {
        var bits = rows[start + word]
        while bits != 0 {
          hash ^= salts[word * 64 + bits.trailingZeroBitCount]
          bits &= bits - 1
        }
      }
      var place = Int(truncatingIfNeeded: spread(hash, rows[start + width])) & mask
      while places[place] != Self.free { place = (place + 1) & mask }
      places[place] = UInt32(number)
    }
  }
}
