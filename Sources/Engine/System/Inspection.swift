/// A value that people, lessons and golden files can read.
public enum Value: Hashable, Sendable {
  /// `node` is replaced by the name of the node before people or conditions see the value.
  case none, bool(Bool), int(Int), text(String), node(NodeID), time(Duration), percent(ppm: Int), number(
    Double)
  case clock([Int]), list([Value]), table([[Value]])
}

/// The meaning of a node's badge for the screen. The theme chooses a colour for it.
public enum Tone: Sendable { case plain, strong, waiting, bad }

/// One named value of a node's inspection or disk.
public struct Field: Hashable, Sendable {
  public let name: String
  public let value: Value
  package init(name: String, value: Value) {
    self.name = name
    self.value = value
  }
}

/// A type that says itself what people read of it, for parts of messages and for disks. All other types are
/// read by reflection, with the names of their stored properties.
package protocol Readable {
  /// The fields in the order in which people read them. A list of things is a table with one row each.
  var fields: [Field] { get }
}

/// What people, lessons and golden files can see of a node: a badge, such as its role, and its fields in
/// order. The badge has at most five characters.
public struct Inspection: Equatable, Sendable {
  public let badge: String
  public let tone: Tone
  public let fields: [Field]
  /// Whether the node has no part in the system as it is set. The picture of the cluster leaves it out.
  public let isSpare: Bool
  public init(
    badge: String, tone: Tone = .plain, isSpare: Bool = false, _ fields: KeyValuePairs<String, Value>
  ) {
    self.badge = badge
    self.tone = tone
    self.isSpare = isSpare
    self.fields = fields.map { Field(name: $0.key, value: $0.value) }
  }
  init(badge: String, tone: Tone, isSpare: Bool = false, fields: [Field]) {
    self.badge = badge
    self.tone = tone
    self.isSpare = isSpare
    self.fields = fields
  }
  public subscript(name: String) -> Value? { fields.first { $0.name == name }?.value }
}

extension Value {
  /// The value with the names of nodes in place of their ids.
  func named(in roster: Roster) -> Value {
    switch self {
    case .node(let id): .text(roster.name(id))
    case .list(let values): .list(values.map { $0.named(in: roster) })
    case .table(let rows): .table(rows.map { $0.map { $0.named(in: roster) } })
    default: self
    }
  }
}

extension Inspection {
  func named(in roster: Roster) -> Inspection {
    Inspection(
      badge: badge, tone: tone, isSpare: isSpare,
      fields: fields.map { Field(name: $0.name, value: $0.value.named(in: roster)) })
  }
}

extension Value: CustomStringConvertible {
  /// The value as commands write it: `on`, `12`, `250ms`, `1%`, `[1 2 3]`.
  public var description: String {
    switch self {
    case .none: "-"
    case .bool(let value): value ? "on" : "off"
    case .int(let value): String(value)
    case .text(let value): value
    case .node(let id): "#\(id.index)"
    case .time(let value): value.text
    case .percent(let ppm): percentText(ppm: ppm)
    case .number(let value):
      value == value.rounded() && abs(value) < 1e15 ? String(Int(value)) : String(value)
    case .clock(let entries): "[" + entries.map(String.init).joined(separator: ",") + "]"
    case .list(let values): "[" + values.map(\.description).joined(separator: " ") + "]"
    case .table(let rows):
      rows.map { $0.map(\.description).joined(separator: " ") }.joined(separator: "; ")
    }
  }
}

/// Parts per million as an exact percentage with at most four decimals: `1%`, `0.25%`.
public func percentText(ppm: Int) -> String {
  let (whole, rest) = ppm.quotientAndRemainder(dividingBy: 10_000)
  guard rest != 0 else { return "\(whole)%" }
  var decimals = String(rest + 10_000).dropFirst()
  while decimals.hasSuffix("0") { decimals.removeLast() }
  return "\(whole).\(decimals)%"
}

extension Duration {
  /// The duration in the largest unit that gives an integer: `2s`, `1500ms`, `40us`, `0s`.
  public var text: String {
    let all = inMicroseconds
    if all == 0 { return "0s" }
    let units: [(Int64, String)] = [
      (86_400_000_000, "d"), (3_600_000_000, "h"), (60_000_000, "m"), (1_000_000, "s"), (1_000, "ms"),
    ]
    for (size, name) in units where all % size == 0 { return "\(all / size)\(name)" }
    return "\(all)us"
  }
}
