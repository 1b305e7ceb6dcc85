import Engine

/// Searches for a linearization using Wing and Gong's algorithm, with Lowe's cache of configurations.
///
/// Invocations and responses form a linked list in real-time order. Any operation whose invocation precedes
/// the first response in the list may be linearized next, and the search tries each in turn. If the model
/// allows the operation, the search lifts it, removing both of its entries from the list. On reaching a
/// response, it backtracks.
///
/// A configuration is a set of lifted operations plus the resulting state, and each is visited only once.
/// Operations that never completed are tried only where they could matter; see `isRedundant`.
///
/// Source: Wing & Gong, Testing and Verifying Concurrent Objects, JPDC 1993; Lowe, Testing for
/// Linearizability, CCPE 2017.
struct LinearizationSearch {
  /// The outcome of a search.
  enum Result {
    case linearizable
    case notLinearizable

    /// The search hit a bound, which the message describes.
    case unknown(String)
  }

  /// The number of steps between bounds checks.
  private static var stepsPerBoundsCheck: Int { 8_192 }

  /// The number of transition cache misses between bounds checks. Misses are counted separately from steps,
  /// because each one takes time proportional to the state's size.
  private static var missesPerBoundsCheck: Int { 64 }

  /// The number of state transitions that the search has tried.
  private(set) var steps = 0

  /// The linearization or, if there is none, the longest order that reached the response of `stuckCall`. The
  /// elements are indices into `actions`.
  private(set) var order: [Int32] = []

  /// The operation whose response rules out every order, as an index into `actions`. Nil if there is a
  /// linearization.
  private(set) var stuckCall: Int?

  private let actions: [TimedOperation]

  /// The forward links of the circular list, with `previous` holding the backward links. Entry 0 is the head,
  /// and entries 1 through 2n are the events in real-time order.
  private var next: [Int32]

  private var previous: [Int32]

  /// The operation that each entry belongs to.
  private let callForEntry: [Int32]

  /// The matching response for each invocation entry, and 0 for each response entry.
  private let responseForEntry: [Int32]

  /// For each operation that never completed, the previous such operation with the same action. It's -1 if
  /// there is none, or if the operation did complete.
  private let previousDuplicates: [Int32]

  private var visited: VisitedConfigurations

  /// The operations lifted so far, each as its invocation entry and the state before it.
  private var stack: [(entry: Int32, state: Int32)] = []

  init(_ actions: [TimedOperation]) {
    self.actions = actions
    let events = Self.sortedEvents(of: actions)
    let size = Int32(events.count)
    next = (0...size).map { $0 == size ? 0 : $0 + 1 }
    previous = (0...size).map { $0 == 0 ? size : $0 - 1 }
    callForEntry = [-1] + events.map { $0.call }
    var responseForCall = Array(repeating: Int32(0), count: actions.count)
    for (index, event) in events.enumerated() where event.isResponse {
      responseForCall[Int(event.call)] = Int32(index + 1)
    }
    responseForEntry = [0] + events.map { $0.isResponse ? 0 : responseForCall[Int($0.call)] }
    previousDuplicates = Self.findPreviousDuplicates(of: actions, in: events)
    visited = VisitedConfigurations(callCount: actions.count)
  }

  private static func findPreviousDuplicates(of actions: [TimedOperation], in events: [CallEvent]) -> [Int32]
  {
    var duplicates = Array(repeating: Int32(-1), count: actions.count)
    var lastCallForAction: [Int32: Int32] = [:]
    for event in events where !event.isResponse && actions[Int(event.call)].returned == nil {
      duplicates[Int(event.call)] =
        lastCallForAction.updateValue(event.call, forKey: actions[Int(event.call)].actionNumber) ?? -1
    }
    return duplicates
  }

  /// Returns all invocations and responses, sorted by position. In a tie the invocation comes first, because
  /// operations that meet at a position overlap. An operation that never completed gets a response at the
  /// very end.
  private static func sortedEvents(of actions: [TimedOperation]) -> [CallEvent] {
    var events: [CallEvent] = []
    for (index, action) in actions.enumerated() {
      events.append(CallEvent(position: action.invoked, isResponse: false, call: Int32(index)))
      events.append(CallEvent(position: action.returned ?? .max, isResponse: true, call: Int32(index)))
    }
    return events.sorted(by: <)
  }

  /// Searches until it reaches a result or a bound.
  ///
  /// - Parameter transitions: The model's transitions. Newly computed ones stay cached for later searches.
  mutating func run(on transitions: inout TransitionCache, within bounds: Bounds) -> Result {
    var state: Int32 = 0
    var entry = next[0]
    var furthestEntry: Int32 = 0
    var missLimit = transitions.missCount + Self.missesPerBoundsCheck
    while entry != 0 {
      let response = responseForEntry[Int(entry)]
      if response != 0 {
        steps += 1
        if steps % Self.stepsPerBoundsCheck == 0 || steps >= bounds.steps
          || transitions.missCount >= missLimit
        {
          if let message = exceededBound(bounds, cacheBytes: transitions.byteCount) {
            return .unknown(message)
          }
          missLimit = transitions.missCount + Self.missesPerBoundsCheck
        }
        let call = callForEntry[Int(entry)]
        let newState = transitions.next(state, actions[Int(call)].actionNumber)
        if newState >= 0, !isRedundant(Int(call), from: state, to: newState, on: &transitions),
          visited.visit(adding: Int(call), state: newState)
        {
          stack.append((entry, state))
          state = newState
          lift(entry, response)
          entry = next[0]
        } else {
          entry = next[Int(entry)]
        }
      } else {
        let call = Int(callForEntry[Int(entry)])
        // Every completed operation has been linearized, and the rest don't have to take effect.
        if actions[call].returned == nil { break }
        if entry > furthestEntry || (entry == furthestEntry && stack.count > order.count) {
          furthestEntry = entry
          stuckCall = call
          order = stack.map { callForEntry[Int($0.entry)] }
        }
        guard let last = stack.popLast() else { return .notLinearizable }
        state = last.state
        visited.remove(Int(callForEntry[Int(last.entry)]))
        unlift(last.entry, responseForEntry[Int(last.entry)])
        entry = next[Int(last.entry)]
      }
    }
    order = stack.map { callForEntry[Int($0.entry)] }
    stuckCall = nil
    return .linearizable
  }

  /// Returns whether the search can skip this operation here without missing a linearization.
  ///
  /// An operation that never completed is optional, so reaching a state with fewer such operations is at
  /// least as good: the unused ones stay available. Without this pruning, k timeouts slow the search by up to
  /// 2^k.
  @inline(__always)
  private func isRedundant(
    _ call: Int, from state: Int32, to newState: Int32, on transitions: inout TransitionCache
  ) -> Bool {
    let action = actions[call]
    if action.returned == nil {
      if newState == state { return true }
      // Identical optional operations are interchangeable, so use them oldest first.
      if previousDuplicates[call] >= 0, !visited.contains(Int(previousDuplicates[call])) { return true }
    }
    guard let last = stack.last, actions[Int(callForEntry[Int(last.entry)])].returned == nil else {
      return false
    }
    // The previously lifted operation was optional. If the current operation reaches the same state without
    // it, lifting it was unnecessary, and another branch of the search covers this path.
    return transitions.next(last.state, action.actionNumber) == newState
  }

  /// Returns a message describing the bound that has been reached, or nil if the search can continue.
  private func exceededBound(_ bounds: Bounds, cacheBytes: Int) -> String? {
    if steps >= bounds.steps { return "\(bounds.steps) steps were not enough" }
    let bytes = visited.bytes(afterSteps: Self.stepsPerBoundsCheck) + 2 * cacheBytes
    if bytes > bounds.memory { return "\(bounds.memory >> 20) MB of memory was not enough" }
    return bounds.hasTimedOut() ? "the check timed out" : nil
  }

  @inline(__always)
  private mutating func lift(_ invocation: Int32, _ response: Int32) {
    unlink(invocation)
    unlink(response)
  }

  @inline(__always)
  private mutating func unlift(_ invocation: Int32, _ response: Int32) {
    relink(response)
    relink(invocation)
  }

  @inline(__always)
  private mutating func unlink(_ entry: Int32) {
    next[Int(previous[Int(entry)])] = next[Int(entry)]
    previous[Int(next[Int(entry)])] = previous[Int(entry)]
  }

  @inline(__always)
  private mutating func relink(_ entry: Int32) {
    next[Int(previous[Int(entry)])] = entry
    previous[Int(next[Int(entry)])] = entry
  }
}

/// An action, identified by its number, with the positions of its invocation and response.
struct TimedOperation {
  var actionNumber: Int32
  var invoked: Int

  /// Nil if the operation never completed, in which case it may take effect at any later time or not at all.
  var returned: Int?
}

/// An invocation or a response.
private struct CallEvent {
  let position: Int
  let isResponse: Bool
  let call: Int32

  static func < (a: CallEvent, b: CallEvent) -> Bool {
    (a.position, a.isResponse ? 1 : 0, a.call) < (b.position, b.isResponse ? 1 : 0, b.call)
  }
}

/// The configurations visited so far, plus the set of operations that are currently lifted.
///
/// Sets are stored as bitmaps and use Zobrist hashing, so adding or removing an operation takes a single XOR.
private struct VisitedConfigurations {
  /// The number of 64-bit words in a bitmap.
  private let wordCount: Int

  private var currentSet: [UInt64]
  private var hash: UInt64 = 0

  /// A pseudorandom key for each operation. A set's hash is the XOR of its members' keys.
  private let zobristKeys: [UInt64]

  /// One row per configuration: `wordCount` words for the bitmap, then a tag. The tag's upper half is the
  /// configuration's hash, so that growing needn't work it out again, and its lower half is the state.
  private var rows: [UInt64] = []

  private var count = 0

  /// An open-addressing hash table of row numbers.
  private var slots: [UInt32]

  private static let emptySlot = UInt32.max

  init(callCount: Int) {
    wordCount = (callCount + 63) / 64
    currentSet = Array(repeating: 0, count: wordCount)
    zobristKeys = (0..<callCount).map { mixBits(UInt64($0)) }
    slots = Array(repeating: Self.emptySlot, count: 1_024)
  }

  /// Returns an upper bound on memory use, in bytes, after `steps` more steps. The result is doubled because
  /// the process may still hold the old buffers of arrays that have grown.
  func bytes(afterSteps steps: Int) -> Int {
    let rowCapacity = rows.count + steps * (wordCount + 1) > rows.capacity ? 2 * rows.capacity : rows.capacity
    let slotCount = 2 * (count + steps) > slots.count ? 2 * slots.count : slots.count
    return 2 * (rowCapacity * 8 + slotCount * 4)
  }

  /// Adds an operation to the current set and marks the configuration as visited. If it was already visited,
  /// returns false and leaves the set unchanged.
  @inline(__always)
  mutating func visit(adding call: Int, state: Int32) -> Bool {
    let bit: UInt64 = 1 << UInt64(call & 63)
    currentSet[call >> 6] |= bit
    hash ^= zobristKeys[call]
    if insert(UInt64(UInt32(bitPattern: state))) { return true }
    currentSet[call >> 6] &= ~bit
    hash ^= zobristKeys[call]
    return false
  }

  @inline(__always)
  func contains(_ call: Int) -> Bool { currentSet[call >> 6] & (1 << UInt64(call & 63)) != 0 }

  @inline(__always)
  mutating func remove(_ call: Int) {
    currentSet[call >> 6] &= ~(1 << UInt64(call & 63))
    hash ^= zobristKeys[call]
  }

  /// Records the current set with `state`, and returns whether that configuration is new.
  private mutating func insert(_ state: UInt64) -> Bool {
    let mask = slots.count - 1
    let tag: UInt64 = combinedHash(hash, state) << 32 | state
    var slot = Int(truncatingIfNeeded: tag >> 32) & mask
    while slots[slot] != Self.emptySlot {
      if rowMatchesCurrentSet(Int(slots[slot]), tag: tag) { return false }
      slot = (slot + 1) & mask
    }
    slots[slot] = UInt32(count)
    for word in 0..<wordCount { rows.append(currentSet[word]) }
    rows.append(tag)
    count += 1
    if 2 * count > slots.count { grow() }
    return true
  }

  @inline(__always)
  private func combinedHash(_ hash: UInt64, _ state: UInt64) -> UInt64 {
    let mixed = (hash ^ (state &* 0x9E37_79B9_7F4A_7C15)) &* 0xFF51_AFD7_ED55_8CCD
    return mixed ^ (mixed >> 32)
  }

  @inline(__always)
  private func rowMatchesCurrentSet(_ number: Int, tag: UInt64) -> Bool {
    let start = number * (wordCount + 1)
    if rows[start + wordCount] != tag { return false }
    for word in 0..<wordCount where rows[start + word] != currentSet[word] { return false }
    return true
  }

  private mutating func grow() {
    slots = Array(repeating: Self.emptySlot, count: slots.count * 2)
    let mask = slots.count - 1
    for number in 0..<count {
      let tag: UInt64 = rows[number * (wordCount + 1) + wordCount]
      var slot = Int(truncatingIfNeeded: tag >> 32) & mask
      while slots[slot] != Self.emptySlot { slot = (slot + 1) & mask }
      slots[slot] = UInt32(number)
    }
  }
}
