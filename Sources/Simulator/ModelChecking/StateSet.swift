/// A compact set of arrays of small, nonnegative numbers, which remembers the order they were added in and
/// the parent of each. That makes it a breadth-first search's queue, too.
///
/// Members are compared in full, so a hash collision can't make the search skip a state. Each is known by its
/// *address* in `storage`, where it's stored as its parent's address, its length and its elements.
struct StateSet {
  /// Numbers in LEB128: seven bits to a byte, with the high bit set on all but the last.
  private var storage: [UInt8] = []
  /// An open-addressing table. A slot has 32 bits of hash above its member's address plus one, or is zero.
  private var slots = [UInt64](repeating: 0, count: 1_024)
  private(set) var count = 0

  /// Addresses have 32 bits, so stop adding members before `bytes` exceeds this.
  static let maxBytes = 8 << 30

  /// The memory that's needed if the storage or the table has to double, which briefly takes both copies.
  var bytes: Int { (storage.count + slots.count * 8) * 2 + slots.count * 8 }
  /// The address of the next member to be added.
  var endAddress: Int { storage.count }

  func contains(_ member: ArraySlice<Int>) -> Bool { slots[slot(for: member, hash: Self.hash(member))] != 0 }

  /// Adds a member, and returns false if it was already there.
  @discardableResult
  mutating func insert(_ member: ArraySlice<Int>, parent: Int = 0) -> Bool {
    let hash = Self.hash(member)
    let slot = slot(for: member, hash: hash)
    guard slots[slot] == 0 else { return false }
    slots[slot] = hash << 32 | UInt64(storage.count + 1)
    write(parent)
    write(member.count)
    for number in member { write(number) }
    count += 1
    if count * 4 > slots.count * 3 { grow() }
    return true
  }

  /// Returns a member, along with the addresses of its parent and of the member that was added after it.
  func member(at address: Int) -> (elements: [Int], parent: Int, next: Int) {
    var cursor = address
    let parent = read(&cursor)
    let elements = (0..<read(&cursor)).map { _ in read(&cursor) }
    return (elements, parent, cursor)
  }

  private static func hash(_ member: ArraySlice<Int>) -> UInt64 {
    var hash: UInt64 = 1
    for number in member {
      hash = (hash ^ UInt64(truncatingIfNeeded: number)) &* 0x9e37_79b9_7f4a_7c15
      hash ^= hash >> 29
    }
    return hash >> 32
  }

  /// Returns the slot that has the member, or else the empty one where it belongs.
  private func slot(for member: ArraySlice<Int>, hash: UInt64) -> Int {
    var slot = Int(hash) & (slots.count - 1)
    while slots[slot] != 0 {
      if slots[slot] >> 32 == hash {
        var cursor = Int(slots[slot] & 0xFFFF_FFFF) - 1
        _ = read(&cursor)
        if read(&cursor) == member.count, member.allSatisfy({ $0 == read(&cursor) }) { break }
      }
      slot = (slot + 1) & (slots.count - 1)
    }
    return slot
  }

  private mutating func grow() {
    var larger = [UInt64](repeating: 0, count: slots.count * 2)
    for entry in slots where entry != 0 {
      var slot = Int(entry >> 32) & (larger.count - 1)
      while larger[slot] != 0 { slot = (slot + 1) & (larger.count - 1) }
      larger[slot] = entry
    }
    slots = larger
  }

  private mutating func write(_ number: Int) {
    var rest = number
    while rest >= 0x80 {
      storage.append(UInt8(rest & 0x7F | 0x80))
      rest >>= 7
    }
    storage.append(UInt8(rest))
  }

  private func read(_ cursor: inout Int) -> Int {
    var number = 0
    var shift = 0
    while true {
      let byte = storage[cursor]
      cursor += 1
      number |= Int(byte & 0x7F) &<< shift
      if byte < 0x80 { return number }
      shift += 7
    }
  }
}
