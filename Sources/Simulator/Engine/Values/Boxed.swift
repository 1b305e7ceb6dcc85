/// Stores a large property on the heap, and copies it only when a shared one changes. It's still a value.
///
/// The compiler generates code to copy and destroy each field of a struct, and repeats that code for every
/// type that contains the struct. A boxed property counts as a single reference. For an enum, use `indirect`.
///
/// Each access costs a little, so don't box what the engine uses for every event.
@propertyWrapper
public struct Boxed<Wrapped> {
  private final class Storage {
    var value: Wrapped

    init(_ value: Wrapped) { self.value = value }
  }

  private var storage: Storage

  public init(wrappedValue: Wrapped) { storage = Storage(wrappedValue) }

  public var wrappedValue: Wrapped {
    get { storage.value }
    // A setter would work on a temporary copy, and so duplicate any array that the caller appends to.
    _modify {
      if !isKnownUniquelyReferenced(&storage) { storage = Storage(storage.value) }
      yield &storage.value
    }
  }
}

// Storage never changes while it's shared.
extension Boxed: @unchecked Sendable where Wrapped: Sendable {}
