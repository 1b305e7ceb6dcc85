/// A state machine whose states and actions are integers. Its initial state is 0.
///
/// A search therefore copies and compares only integers, and is compiled once for all models.
protocol Automaton: Sendable {
  /// The state after an action, or -1 when the action is impossible in this state.
  mutating func next(_ state: Int32, _ action: Int32) -> Int32
  /// The memory that it uses, in bytes.
  var bytes: Int { get }
}

/// A cache of state transitions.
///
/// Transitions are pure, so each is computed once and then looked up. The states that appear first have rows
/// in a table, and the rest is in a hash table.
struct Steps {
  private var automaton: any Automaton
  private let actionCount: Int
  private var states = 1
  private var rows: [Int32]
  private var rest = StepTable()
  /// The number of transitions that weren't in the cache.
  private(set) var computed = 0
  /// Marks a transition that is not computed yet.
  private static var unmade: Int32 { -2 }
  /// The maximum number of entries in `rows`, which then take 16 MB.
  private static var mostEntries: Int { 1 << 22 }

  init(_ model: any NumberedModel) {
    automaton = model
    actionCount = model.actionCount
    rows = Array(repeating: Self.unmade, count: actionCount)
  }
  /// A product automaton caches the transitions of its parts, so this cache stays empty.
  init(_ product: ProductAutomaton) {
    automaton = product
    actionCount = 0
    rows = []
  }

  @inline(__always)
  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let index = Int(state) * actionCount + Int(action)
    if index < rows.count {
      let known = rows[index]
      return known == Self.unmade ? make(state, action, index) : known
    }
    return rest[state, action] ?? make(state, action, index)
  }

  private mutating func make(_ state: Int32, _ action: Int32, _ index: Int) -> Int32 {
    let after = automaton.next(state, action)
    computed += 1
    if actionCount == 0 { return after }
    if index < rows.count { rows[index] = after } else { rest[state, action] = after }
    if Int(after) == states {
      if rows.count + actionCount <= Self.mostEntries, rows.count == states * actionCount {
        rows.append(contentsOf: repeatElement(Self.unmade, count: actionCount))
      }
      states += 1
    }
    return after
  }

  var bytes: Int { rows.count * 4 + rest.bytes + automaton.bytes }
}

/// A hash table from a state and an action to the next state. It uses open addressing, its size is a power of
/// two, and at most half of it is full.
private struct StepTable {
  private var keys: [UInt64] = []
  private var values: [Int32] = []
  private var count = 0
  private static let free = UInt64.max
  var bytes: Int { keys.count * 12 }

  subscript(state: Int32, action: Int32) -> Int32? {
    get {
      if keys.isEmpty { return nil }
      let place = place(of: Self.key(state, action))
      return keys[place] == Self.free ? nil : values[place]
    }
    set {
      guard let newValue else { return }
      if 2 * (count + 1) > keys.count { grow() }
      let key = Self.key(state, action)
      let place = place(of: key)
      if keys[place] == Self.free { count += 1 }
      keys[place] = key
      values[place] = newValue
    }
  }
  private static func key(_ state: Int32, _ action: Int32) -> UInt64 {
    UInt64(UInt32(bitPattern: state)) << 32 | UInt64(UInt32(bitPattern: action))
  }
  private func place(of key: UInt64) -> Int {
    var place = Int(truncatingIfNeeded: scrambled(key)) & (keys.count - 1)
    while keys[place] != Self.free, keys[place] != key { place = (place + 1) & (keys.count - 1) }
    return place
  }
  private mutating func grow() {
    let old = zip(keys, values)
    let size = max(1_024, keys.count * 2)
    keys = Array(repeating: Self.free, count: size)
    values = Array(repeating: 0, count: size)
    for (key, value) in old where key != Self.free {
      let place = place(of: key)
      keys[place] = key
      values[place] = value
    }
  }
}

/// Several objects as one automaton. An action changes the state of one object only.
struct ProductAutomaton: Automaton {
  private var parts: [Steps]
  /// For each action: its object, and its number in that object.
  private let actions: [(part: Int32, action: Int32)]
  /// One row for each state of the whole: the states of all objects. `hashes` has the hash of each row.
  private var rows: [Int32]
  private var hashes: [UInt64]
  private var places: [Int32]

  init(_ parts: [Steps], actions: [(part: Int32, action: Int32)]) {
    self.parts = parts
    self.actions = actions
    rows = Array(repeating: 0, count: parts.count)
    hashes = [parts.indices.reduce(0) { $0 ^ Self.hash($1, 0) }]
    places = Array(repeating: -1, count: 1_024)
    enter(0)
  }

  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let (part, inner) = actions[Int(action)]
    let start = Int(state) * parts.count
    let before = rows[start + Int(part)]
    let after = parts[Int(part)].next(before, inner)
    if after < 0 || after == before { return after < 0 ? -1 : state }
    let hash = hashes[Int(state)] ^ Self.hash(Int(part), before) ^ Self.hash(Int(part), after)
    var place = Int(truncatingIfNeeded: scrambled(hash)) & (places.count - 1)
    while places[place] >= 0 {
      if hashes[Int(places[place])] == hash, isRow(places[place], start, Int(part), after) {
        return places[place]
      }
      place = (place + 1) & (places.count - 1)
    }
    let number = Int32(hashes.count)
    for index in 0..<parts.count { rows.append(index == Int(part) ? after : rows[start + index]) }
    hashes.append(hash)
    if 2 * hashes.count > places.count {
      places = Array(repeating: -1, count: places.count * 2)
      for known in 0...number { enter(known) }
    } else {
      places[place] = number
    }
    return number
  }

  /// Whether the row `number` equals the row at `start` with the state of one object replaced.
  private func isRow(_ number: Int32, _ start: Int, _ part: Int, _ after: Int32) -> Bool {
    let other = Int(number) * parts.count
    for index in 0..<parts.count where rows[other + index] != (index == part ? after : rows[start + index]) {
      return false
    }
    return true
  }
  private mutating func enter(_ number: Int32) {
    var place = Int(truncatingIfNeeded: scrambled(hashes[Int(number)])) & (places.count - 1)
    while places[place] >= 0 { place = (place + 1) & (places.count - 1) }
    places[place] = number
  }
  private static func hash(_ part: Int, _ state: Int32) -> UInt64 {
    scrambled(UInt64(part) << 32 | UInt64(UInt32(bitPattern: state)))
  }

  var bytes: Int {
    rows.count * 4 + hashes.count * 8 + places.count * 4 + parts.reduce(0) { $0 + $1.bytes }
  }
}

/// The finaliser of SplitMix64: every bit of the result depends on every bit of the number.
@inline(__always)
func scrambled(_ number: UInt64) -> UInt64 {
  var z = number &+ 0x9E37_79B9_7F4A_7C15
  z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
  z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
  return z ^ (z >> 31)
}
