import Engine

/// A call number, or one attempt at a call.
package protocol CallKey: Equatable, Sendable {
  var callNumber: Int { get }
}

extension Int: CallKey {
  package var callNumber: Int { self }
}

extension CallID: CallKey {
  package var callNumber: Int { number }
}

/// A dictionary of calls that's cheap to keep on a disk. See `PersistentArray`.
package struct CallTable<Key: CallKey, Content: Equatable & Sendable>: Equatable, Sendable {
  private struct Item: Equatable {
    let key: Key
    let content: Content
  }

  /// The items of each call number. A run numbers its calls from zero, so there's no need to hash them.
  private var buckets = PersistentArray<[Item]>()

  package init() {}

  /// The keys, in order of call number.
  package var keys: [Key] { buckets.joined().map(\.key) }
  package var values: [Content] { buckets.joined().map(\.content) }

  package subscript(key: Key) -> Content? {
    get { key.callNumber < buckets.count ? buckets[key.callNumber].first { $0.key == key }?.content : nil }
    set {
      while buckets.count <= key.callNumber { buckets.append([]) }
      var bucket = buckets[key.callNumber].filter { $0.key != key }
      if let newValue { bucket.append(Item(key: key, content: newValue)) }
      buckets[key.callNumber] = bucket
    }
  }

  package subscript(key: Key, default fallback: Content) -> Content { self[key] ?? fallback }
}

/// The inspector shows this for a table on a disk.
extension CallTable: CustomStringConvertible {
  package var description: String { counted(keys.count, "request") }
}
