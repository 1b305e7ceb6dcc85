/// A cache of a model's transitions.
///
/// A transition depends only on its state and action, so each is computed only once. The earliest states get
/// rows in a dense table, and transitions from later states go into a hash table.
struct TransitionCache {
  private var model: NumberedModel

  /// The number of entries in each row of `denseTable`.
  private let actionCount: Int

  /// The row that a new state starts with. Copying it is much faster than appending its entries one by one.
  private let emptyRow: [Int32]

  private var stateCount = 1
  private var denseTable: [Int32]
  private var overflow = TransitionTable()

  /// The number of cache misses so far.
  private(set) var missCount = 0

  /// The sentinel for a transition that hasn't been computed yet.
  private static var notComputed: Int32 { -2 }

  /// The maximum size of the dense table, equivalent to 16 MB.
  private static var maxDenseEntries: Int { 1 << 22 }

  init(_ model: NumberedModel) {
    self.model = model
    actionCount = model.actionCount
    emptyRow = Array(repeating: Self.notComputed, count: actionCount)
    denseTable = emptyRow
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
    let newState = model.next(state, action)
    missCount += 1
    if index < denseTable.count { denseTable[index] = newState } else { overflow[state, action] = newState }
    if Int(newState) == stateCount {
      // The model has discovered a new state. Give it a row if the dense table still has capacity.
      let hasRowForEveryState = denseTable.count == stateCount * actionCount
      if hasRowForEveryState, denseTable.count + actionCount <= Self.maxDenseEntries {
        denseTable.append(contentsOf: emptyRow)
      }
      stateCount += 1
    }
    return newState
  }

  var byteCount: Int { denseTable.count * 4 + overflow.byteCount + model.byteCount }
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

/// The SplitMix64 mixing function. Every output bit depends on every input bit.
@inline(__always)
func mixBits(_ number: UInt64) -> UInt64 {
  var z = number &+ 0x9E37_79B9_7F4A_7C15
  z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
  z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
  return z ^ (z >> 31)
}
