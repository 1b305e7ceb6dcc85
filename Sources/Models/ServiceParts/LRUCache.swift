/// A dictionary that evicts its least recently used keys. Each lookup, use or eviction takes constant time.
package struct LRUCache<Key: Hashable & Sendable, Element: Sendable>: Sendable {
  /// A node of a doubly linked list, which is in order of use.
  private struct Slot: Sendable {
    let element: Element
    var newer: Key?
    var older: Key?
  }

  private var slots: [Key: Slot] = [:]
  private var newest: Key?
  private var oldest: Key?

  package init() {}

  package var count: Int { slots.count }

  /// The contents, starting with the most recently used.
  package var byRecency: some Sequence<(key: Key, element: Element)> {
    sequence(state: newest) { [slots] (next: inout Key?) -> (key: Key, element: Element)? in
      guard let key = next, let slot = slots[key] else { return nil }
      next = slot.older
      return (key, slot.element)
    }
  }

  /// Looks a key up, which doesn't count as using it.
  package subscript(key: Key) -> Element? { slots[key]?.element }

  /// Inserts or replaces an element, and makes its key the most recently used. Follow it with `trim`.
  package mutating func use(_ element: Element, for key: Key) {
    remove(key)
    slots[key] = Slot(element: element, newer: nil, older: newest)
    if let newest { slots[newest]?.newer = key } else { oldest = key }
    newest = key
  }

  package mutating func remove(_ key: Key) {
    guard let slot = slots.removeValue(forKey: key) else { return }
    if let newer = slot.newer { slots[newer]?.older = slot.older } else { newest = slot.older }
    if let older = slot.older { slots[older]?.newer = slot.newer } else { oldest = slot.newer }
  }

  /// Evicts keys until there are at most `capacity`, and returns how many it evicted.
  @discardableResult
  package mutating func trim(to capacity: Int) -> Int {
    let oldCount = count
    while count > capacity, let oldest { remove(oldest) }
    return oldCount - count
  }
}
