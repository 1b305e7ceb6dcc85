/// A state machine with integer states and actions, starting in state 0.
///
/// This lets the search copy and compare plain integers, and it's compiled only once for all models.
protocol Automaton: Sendable {
  /// Returns the state after an action, or -1 if the action is impossible in `state`.
  mutating func next(_ state: Int32, _ action: Int32) -> Int32

  /// The automaton's approximate memory use, in bytes.
  var byteCount: Int { get }
}

/// A cache of an automaton's transitions.
///
/// A transition depends only on its state and action, so each is computed only once. The earliest states get
/// rows in a dense table, and transitions from later states go into a hash table.
struct TransitionCache {
  private var automaton: any Automaton

  /// The number of entries in each row of `denseTable`, or 0 if caching is disabled.
  private let actionCount: Int

  private var stateCount = 1
  private var denseTable: [Int32]
  private var overflow = TransitionTable()

  /// The number of cache misses so far.
  private(set) var missCount = 0

  /// The sentinel for a transition that hasn't been computed yet.
  private static var notComputed: Int32 { -2 }

  /// The maximum size of the dense table, equivalent to 16 MB.
  private static var maxDenseEntries: Int { 1 << 22 }

  init(_ model: any NumberedModel) {
    automaton = model
    actionCount = model.actionCount
    denseTable = Array(repeating: Self.notComputed, count: actionCount)
  }

  /// Wraps a product automaton without caching anything, because its components have their own caches.
  init(_ product: ProductAutomaton) {
    automaton = product
    actionCount = 0
    denseTable = []
  }

  @inline(__always)
  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let index = Int(state) * actionCount + Int(action)
    if index < denseTable.count {
      let cachedState = denseTable[index]
      return cachedState == Self.notComputed ? compute(state, action, index) : cachedState
    }
    return overflow[state, action] ?? compute(state, action, index)
  }

  private mutating func compute(_ state: Int32, _ action: Int32, _ index: Int) -> Int32 {
    let newState = automaton.next(state, action)
    missCount += 1
    if actionCount == 0 { return newState }
    if index < denseTable.count { denseTable[index] = newState } else { overflow[state, action] = newState }
    if Int(newState) == stateCount {
      // The automaton has discovered a new state. Give it a row if the dense table still has capacity.
      let hasRowForEveryState = denseTable.count == stateCount * actionCount
      if hasRowForEveryState, denseTable.count + actionCount <= Self.maxDenseEntries {
        denseTable.append(contentsOf: repeatElement(Self.notComputed, count: actionCount))
      }
      stateCount += 1
    }
    return newState
  }

  var byteCount: Int { denseTable.count * 4 + overflow.byteCount + automaton.byteCount }
}

/// An open-addressing hash table that maps a state and an action to the next state. Its capacity is a power
/// of two, and it's never more than half full.
private struct TransitionTable {
  private var keys: [UInt64] = []
  private var values: [Int32] = []
  private var count = 0
  private static let emptyKey = UInt64.max
  var byteCount: Int { keys.count * 12 }

  subscript(state: Int32, action: Int32) -> Int32? {
    get {
      if keys.isEmpty { return nil }
      let slot = findSlot(of: Self.key(state, action))
      return keys[slot] == Self.emptyKey ? nil : values[slot]
    }
    set {
      guard let newValue else { return }
      if 2 * (count + 1) > keys.count { grow() }
      let key = Self.key(state, action)
      let slot = findSlot(of: key)
      if keys[slot] == Self.emptyKey { count += 1 }
      keys[slot] = key
      values[slot] = newValue
    }
  }

  private static func key(_ state: Int32, _ action: Int32) -> UInt64 {
    UInt64(UInt32(bitPattern: state)) << 32 | UInt64(UInt32(bitPattern: action))
  }

  /// Returns the slot that holds `key`, or the empty slot where it belongs.
  private func findSlot(of key: UInt64) -> Int {
    var slot = Int(truncatingIfNeeded: mixBits(key)) & (keys.count - 1)
    while keys[slot] != Self.emptyKey, keys[slot] != key { slot = (slot + 1) & (keys.count - 1) }
    return slot
  }

  private mutating func grow() {
    let oldEntries = zip(keys, values)
    let size = max(1_024, keys.count * 2)
    keys = Array(repeating: Self.emptyKey, count: size)
    values = Array(repeating: 0, count: size)
    for (key, value) in oldEntries where key != Self.emptyKey {
      let slot = findSlot(of: key)
      keys[slot] = key
      values[slot] = value
    }
  }
}

/// Combines several automata, called components, into one. Each action affects exactly one component.
struct ProductAutomaton: Automaton {
  private var components: [TransitionCache]

  /// Maps each action to the component it affects and that component's own action number.
  private let actions: [(component: Int32, action: Int32)]

  /// One row per combined state, holding the state of every component. Stored in row-major order.
  private var rows: [Int32]

  /// The hash of each row.
  private var hashes: [UInt64]

  /// An open-addressing hash table of row numbers, with -1 for an empty slot.
  private var slots: [Int32]

  init(_ components: [TransitionCache], actions: [(component: Int32, action: Int32)]) {
    self.components = components
    self.actions = actions
    rows = Array(repeating: 0, count: components.count)
    hashes = [components.indices.reduce(0) { $0 ^ Self.hash($1, 0) }]
    slots = Array(repeating: -1, count: 1_024)
    insertRow(0)
  }

  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let (component, componentAction) = actions[Int(action)]
    let start = Int(state) * components.count
    let oldState = rows[start + Int(component)]
    let newState = components[Int(component)].next(oldState, componentAction)
    if newState < 0 { return -1 }
    if newState == oldState { return state }
    let hash = hashes[Int(state)] ^ Self.hash(Int(component), oldState) ^ Self.hash(Int(component), newState)
    var slot = Int(truncatingIfNeeded: mixBits(hash)) & (slots.count - 1)
    while slots[slot] >= 0 {
      if hashes[Int(slots[slot])] == hash,
        row(slots[slot], equalsRowAt: start, replacing: Int(component), with: newState)
      {
        return slots[slot]
      }
      slot = (slot + 1) & (slots.count - 1)
    }
    let number = Int32(hashes.count)
    for index in 0..<components.count {
      rows.append(index == Int(component) ? newState : rows[start + index])
    }
    hashes.append(hash)
    if 2 * hashes.count > slots.count {
      slots = Array(repeating: -1, count: slots.count * 2)
      for stateNumber in 0...number { insertRow(stateNumber) }
    } else {
      slots[slot] = number
    }
    return number
  }

  /// Returns whether row `number` equals the row at offset `start` with one component's state replaced.
  private func row(_ number: Int32, equalsRowAt start: Int, replacing component: Int, with newState: Int32)
    -> Bool
  {
    let otherStart = Int(number) * components.count
    for index in 0..<components.count
    where rows[otherStart + index] != (index == component ? newState : rows[start + index]) {
      return false
    }
    return true
  }

  private mutating func insertRow(_ number: Int32) {
    var slot = Int(truncatingIfNeeded: mixBits(hashes[Int(number)])) & (slots.count - 1)
    while slots[slot] >= 0 { slot = (slot + 1) & (slots.count - 1) }
    slots[slot] = number
  }

  private static func hash(_ component: Int, _ state: Int32) -> UInt64 {
    mixBits(UInt64(component) << 32 | UInt64(UInt32(bitPattern: state)))
  }

  var byteCount: Int {
    rows.count * 4 + hashes.count * 8 + slots.count * 4 + components.reduce(0) { $0 + $1.byteCount }
  }
}

/// The SplitMix64 mixing function. Every output bit depends on every input bit.
@inline(__always)
func mixBits(_ number: UInt64) -> UInt64 {
  var z = number &+ 0x9E37_79B9_7F4A_7C15
  z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
  z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
  return z ^ (z >> 31)
}
