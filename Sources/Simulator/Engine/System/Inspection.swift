/// A dynamically typed value, through which a system exposes its state to users, lessons and tests.
public enum Value: Hashable, Sendable {
  case none
  case bool(Bool)
  case int(Int)
  case text(String)
  /// A node. The engine replaces this with the node's name before users or conditions see it.
  case node(NodeID)
  case time(Duration)
  /// A fraction in parts per million, displayed as a percentage.
  case percent(ppm: Int)
  case number(Double)
  /// A vector clock.
  case clock([Int])
  case list([Value])
  /// An array of rows.
  case table([[Value]])
}

/// The emphasis of a node's badge. The theme maps each tone to a color.
public enum Tone: Sendable { case plain, strong, waiting, bad }

/// A named value in a node's state, on its disk or in a message.
public struct Field: Hashable, Sendable {
  public let name: String
  public let value: Value

  package init(name: String, value: Value) {
    self.name = name
    self.value = value
  }
}

/// A disk or message component that chooses which fields to display.
///
/// Types that don't conform are displayed by reflection, using the names of their stored properties.
package protocol Inspectable {
  /// The fields in display order. Represent a list of records as a `Value.table` with one row each.
  var fields: [Field] { get }
}

/// A node's visible state at one moment: its badge (a short label) and the values of its fields.
public struct Inspection: Equatable, Sendable {
  /// A label of at most five characters, such as the node's role.
  public let badge: String
  public let tone: Tone
  /// Whether the current settings leave the node unused, in which case the cluster diagram omits it.
  public let isSpare: Bool
  /// Returns the field with a name, or all fields for nil. A field can be a whole log, and most callers want
  /// only the badge, so none is worked out in advance.
  private let read: @Sendable (String?) -> [Field]

  public init(
    badge: String, tone: Tone = .plain, isSpare: Bool = false, _ fields: KeyValuePairs<String, Value>
  ) {
    let fields = fields.map { Field(name: $0.key, value: $0.value) }
    self.init(badge: badge, tone: tone, isSpare: isSpare) { name in
      fields.filter { name == nil || $0.name == name }
    }
  }

  init(badge: String, tone: Tone, isSpare: Bool, read: @escaping @Sendable (String?) -> [Field]) {
    self.badge = badge
    self.tone = tone
    self.isSpare = isSpare
    self.read = read
  }

  /// - Complexity: Linear in the size of the node's visible state.
  public var fields: [Field] { read(nil) }

  /// The value of the named field, or nil if there's no such field.
  public subscript(name: String) -> Value? { read(name).first?.value }

  public static func == (a: Self, b: Self) -> Bool {
    (a.badge, a.tone, a.isSpare) == (b.badge, b.tone, b.isSpare) && a.fields == b.fields
  }
}

extension Value {
  /// Returns the value with every node ID replaced by that node's name.
  func resolvingNames(in roster: Roster) -> Value {
    switch self {
    case .node(let id): .text(roster.name(id))
    case .list(let values): .list(values.map { $0.resolvingNames(in: roster) })
    case .table(let rows): .table(rows.map { $0.map { $0.resolvingNames(in: roster) } })
    default: self
    }
  }
}

extension Inspection {
  func resolvingNames(in roster: Roster) -> Inspection {
    Inspection(badge: badge, tone: tone, isSpare: isSpare) { [read] name in
      read(name).map { Field(name: $0.name, value: $0.value.resolvingNames(in: roster)) }
    }
  }
}

extension Value: CustomStringConvertible {
  /// The value in command syntax: `on`, `12`, `250ms`, `1%`, `[1 2 3]`.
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

extension Duration {
  /// The duration in the largest unit that divides it evenly: `2s`, `1500ms`, `40us`, `0s`.
  public var text: String {
    let total = inMicroseconds
    if total == 0 { return "0s" }
    let units: [(Int64, String)] = [
      (86_400_000_000, "d"), (3_600_000_000, "h"), (60_000_000, "m"), (1_000_000, "s"), (1_000, "ms"),
    ]
    for (size, name) in units where total % size == 0 { return "\(total / size)\(name)" }
    return "\(total)us"
  }
}
