/// The memory of a node at some moment. It is kept to find out later whether the memory has changed.
public struct NodeMemory: Sendable {
  let kept: any Sendable
}

extension Simulation {
  public func memory(of id: NodeID) -> NodeMemory? {
    id.index < core.nodeCount ? NodeMemory(kept: processes[id.index]) : nil
  }

  /// Whether the memory of a node is certainly unchanged; false means that it may have changed.
  ///
  /// It compares the bytes of both values. This is enough, because objects that the kept value refers to
  /// cannot change in place.
  public func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool {
    guard let kept = memory.kept as? N, id.index < core.nodeCount else { return false }
    return withUnsafeBytes(of: kept) { old in
      withUnsafeBytes(of: processes[id.index]) { new in old.elementsEqual(new) }
    }
  }

  /// The fields of a node's disk. If the disk is not `Readable`, they are its stored properties.
  public func disk(of id: NodeID) -> [Field] {
    guard id.index < core.nodeCount, let disk = disks[id.index].content else { return [] }
    if let disk = disk as? any Readable {
      return disk.fields.map { Field(name: $0.name, value: $0.value.named(in: setup.roster)) }
    }
    return Mirror(reflecting: disk).children.compactMap { child in
      child.label.map {
        Field(name: plainName($0), value: Value(reflecting: child.value).named(in: setup.roster))
      }
    }
  }
}

/// The name of a property in plain words: `torn` for `isTorn`, `voted for` for `votedFor`.
private func plainName(_ name: String) -> String {
  var words = ""
  for character in name {
    if character.isUppercase { words += " " }
    words += character.lowercased()
  }
  return words.hasPrefix("is ") ? String(words.dropFirst(3)) : words
}

extension World {
  public func node(_ id: NodeID) -> NodeView { nodes[id.index] }
  public var hasFlights: Bool { !flights.isEmpty }
  public var areLinksUsual: Bool { false }
  public func memory(of id: NodeID) -> NodeMemory? { nil }
  public func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool { false }
  public func condition(of id: NodeID) -> Condition { node(id).condition }
  public func lamport(of id: NodeID) -> Int { node(id).lamport }
  public func timers(of id: NodeID) -> [TimerView] { node(id).timers }
  public func disk(of id: NodeID) -> [Field] { [] }
}

extension Value {
  /// Converts a part of a disk to a value that people can read.
  init(reflecting part: Any) {
    switch part {
    case let value as Bool: self = .bool(value)
    case let value as any FixedWidthInteger: self = .int(Int(truncatingIfNeeded: value))
    case let value as String: self = .text(value)
    case let value as NodeID: self = .node(value)
    case let value as Duration: self = .time(value)
    case let value as Instant: self = .time(value - .zero)
    case let value as [Any]: self = .list(value.map(Value.init(reflecting:)))
    default:
      let mirror = Mirror(reflecting: part)
      if mirror.displayStyle == .optional {
        self = mirror.children.first.map { Value(reflecting: $0.value) } ?? .none
      } else {
        self = .text(String(describing: part))
      }
    }
  }
}
