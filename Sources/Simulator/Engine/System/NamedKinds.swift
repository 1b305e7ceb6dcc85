/// An enum of messages or timers. The UI, commands and lessons refer to its values by case name.
///
/// Declaring the conformance is enough, because both requirements have default implementations:
///
///     enum Message: NamedKinds {
///       case ping(sequence: Int)
///       case ack
///     }
///
/// To rename the cases of an enum without associated values, make it `CaseIterable` with `String` raw values.
public protocol NamedKinds: Sendable {
  /// The names of the enum's cases: those with associated values first, each group in declaration order.
  ///
  /// Random fault plans pick messages from this list, so reordering them changes the faults that a given
  /// seed produces.
  ///
  /// - Precondition: The type is an enum.
  static var kinds: [String] { get }

  /// The index of this value's case in `kinds`.
  var kind: Int { get }
}

extension NamedKinds {
  public static var kinds: [String] { EnumMetadata<Self>().caseNames }
  public var kind: Int { EnumMetadata<Self>().caseIndex(of: self) }
}

extension NamedKinds where Self: RawRepresentable<String> & CaseIterable {
  public static var kinds: [String] { allCases.map(\.rawValue) }
}

/// A message that wraps an enum in a header that every message has, such as a request's ID and deadline.
///
/// The UI, commands and lessons see only the body.
public protocol Envelope: NamedKinds {
  associatedtype Body: NamedKinds

  var body: Body { get }
}

extension Envelope {
  public static var kinds: [String] { Body.kinds }
  public var kind: Int { body.kind }
}

/// Reads an enum's cases from the metadata that the compiler emits for it.
///
/// The engine needs the case of every message it sends. `Mirror` is far too slow for that and can't list an
/// enum's cases, and a macro would add swift-syntax to every build. The layouts used here are part of
/// Swift's stable ABI and are the same on Linux: see `docs/ABI/TypeMetadata.rst`,
/// `include/swift/ABI/Metadata.h` and `include/swift/RemoteInspection/Records.h` in the Swift repository.
/// Offsets are in bytes and assume a 64-bit platform.
private struct EnumMetadata<Enum> {
  private let metadata = unsafeBitCast(Enum.self as Any.Type, to: UnsafeRawPointer.self)

  init() {
    guard metadata.load(as: Int.self) == Layout.enumKind else {
      fatalError("\(Enum.self) conforms to NamedKinds, so it must be an enum")
    }
  }

  var caseNames: [String] {
    let descriptor = metadata.load(fromByteOffset: Layout.typeDescriptor, as: UnsafeRawPointer.self)
    let fields = target(ofRelativePointer: descriptor + Layout.fieldDescriptor)
    let count = Int(fields.load(fromByteOffset: Layout.fieldCount, as: UInt32.self))
    return (0..<count).map { index in
      let record = fields + Layout.firstFieldRecord + index * Layout.fieldRecordSize
      let name = target(ofRelativePointer: record + Layout.fieldName)
      return String(cString: name.assumingMemoryBound(to: CChar.self))
    }
  }

  /// Returns the index of the value's case in `caseNames`.
  func caseIndex(of value: Enum) -> Int {
    typealias GetEnumTag = @convention(c) (_ value: UnsafeRawPointer, _ metadata: UnsafeRawPointer) -> UInt32
    let witnesses = metadata.load(fromByteOffset: Layout.valueWitnessTable, as: UnsafeRawPointer.self)
    let getEnumTag = witnesses.load(fromByteOffset: Layout.getEnumTag, as: GetEnumTag.self)
    return withUnsafePointer(to: value) { Int(getEnumTag($0, metadata)) }
  }

  /// Follows a relative pointer, which is a 32-bit offset from its own address.
  private func target(ofRelativePointer pointer: UnsafeRawPointer) -> UnsafeRawPointer {
    let offset = Int(pointer.load(as: Int32.self))
    guard offset != 0 else { fatalError("\(Enum.self) was compiled without reflection metadata") }
    return pointer + offset
  }
}

private enum Layout {
  /// The first word of an enum's metadata.
  static let enumKind = 0x201

  // In the metadata.
  static let valueWitnessTable = -8
  static let typeDescriptor = 8
  // In the value witness table.
  static let getEnumTag = 88
  // In the type descriptor.
  static let fieldDescriptor = 16
  // In the field descriptor, which has one record per case.
  static let fieldCount = 12
  static let firstFieldRecord = 16
  static let fieldRecordSize = 12
  // In a field record.
  static let fieldName = 8
}
