import Engine

/// A JSON value, such as the body of a message.
public enum JSON: Hashable, Sendable {
  case null
  case bool(Bool)
  case int(Int)
  /// A number that isn't an `Int`, exactly as it was written.
  ///
  /// A `Double` would round 128-bit IDs until they collide, and would change messages in transit.
  case number(String)
  case string(String)
  case array([JSON])
  case object([String: JSON])

  /// Creates a number, or null for an infinity or NaN, which JSON can't represent.
  public init(_ value: Double) { self = value.isFinite ? .number(String(value)) : .null }

  public var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  public var int: Int? { if case .int(let value) = self { value } else { nil } }
  public var string: String? { if case .string(let value) = self { value } else { nil } }
  public var array: [JSON]? { if case .array(let value) = self { value } else { nil } }
  public var object: [String: JSON]? { if case .object(let value) = self { value } else { nil } }

  /// An array's elements, or none for null. Maelstrom's schemas allow null for any list, and that's how Go
  /// writes a nil slice.
  public var list: [JSON]? { if case .null = self { [] } else { array } }

  /// The nearest `Double`, if this is a number of either kind.
  public var double: Double? {
    switch self {
    case .int(let value): Double(value)
    case .number(let literal): Double(literal)
    default: nil
    }
  }

  /// An object's members, sorted by key. Other values have none.
  public var members: [(key: String, value: JSON)] {
    (object ?? [:]).sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
  }

  /// Accesses an object's member. Assigning nil removes it, and assigning to a non-object does nothing.
  public subscript(key: String) -> JSON? {
    get { object?[key] }
    set {
      guard var members = object else { return }
      members[key] = newValue
      self = .object(members)
    }
  }

  /// Returns an array's element, or nil if there isn't one at this index.
  public subscript(index: Int) -> JSON? {
    guard let array, array.indices.contains(index) else { return nil }
    return array[index]
  }

  /// Compares strings by their bytes, as other languages do. To Swift, an accented letter equals a plain
  /// letter followed by the accent.
  public static func == (left: JSON, right: JSON) -> Bool {
    switch (left, right) {
    case (.null, .null): true
    case (.bool(let left), .bool(let right)): left == right
    case (.int(let left), .int(let right)): left == right
    case (.number(let left), .number(let right)), (.string(let left), .string(let right)):
      left.utf8.elementsEqual(right.utf8)
    case (.array(let left), .array(let right)): left == right
    case (.object, .object):
      left.members.elementsEqual(right.members) {
        $0.key.utf8.elementsEqual($1.key.utf8) && $0.value == $1.value
      }
    default: false
    }
  }
}

// MARK: Text

extension JSON: CustomStringConvertible {
  /// The value on one line, with sorted keys and no spaces. Unprintable characters are escaped.
  public var text: String {
    var text = ""
    write(to: &text)
    return text
  }

  public var description: String { text }

  /// Returns `text`, cut down to at most `limit` Unicode scalars for use in a sentence.
  public func excerpt(limit: Int = 60) -> String {
    let scalars = text.unicodeScalars
    return scalars.count <= limit ? String(scalars) : String(scalars.prefix(max(0, limit - 3))) + "..."
  }

  private func write(to text: inout String) {
    switch self {
    case .null: text += "null"
    case .bool(let value): text += String(value)
    case .int(let value): text += String(value)
    case .number(let literal): text += literal
    case .string(let value): Self.write(value, to: &text)
    case .array(let elements):
      text += "["
      for (index, element) in elements.enumerated() {
        if index > 0 { text += "," }
        element.write(to: &text)
      }
      text += "]"
    case .object:
      text += "{"
      for (index, member) in members.enumerated() {
        if index > 0 { text += "," }
        Self.write(member.key, to: &text)
        text += ":"
        member.value.write(to: &text)
      }
      text += "}"
    }
  }

  private static func write(_ string: String, to text: inout String) {
    text += "\""
    for scalar in string.unicodeScalars {
      switch scalar {
      case "\"": text += "\\\""
      case "\\": text += "\\\\"
      case "\n": text += "\\n"
      case "\t": text += "\\t"
      case " "..."~": text.unicodeScalars.append(scalar)
      case _ where scalar.isASCII || isForbiddenInText(scalar):
        for unit in scalar.utf16 {
          let digits = String(unit, radix: 16)
          text += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        }
      default: text.unicodeScalars.append(scalar)
      }
    }
    text += "\""
  }
}

// MARK: Literals

// There's no nil literal, because `body["key"] == nil` would then be ambiguous. Write `.null`.
extension JSON: ExpressibleByBooleanLiteral, ExpressibleByIntegerLiteral, ExpressibleByFloatLiteral,
  ExpressibleByStringInterpolation, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  public init(booleanLiteral value: Bool) { self = .bool(value) }
  public init(integerLiteral value: Int) { self = .int(value) }
  public init(floatLiteral value: Double) { self.init(value) }
  public init(stringLiteral value: String) { self = .string(value) }
  public init(arrayLiteral elements: JSON...) { self = .array(elements) }

  public init(dictionaryLiteral members: (String, JSON)...) {
    self = .object(Dictionary(members) { _, last in last })
  }
}

// MARK: Coding

extension JSON: Codable {
  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    if container.decodeNil() {
      self = .null
    } else if let value = try? container.decode(Bool.self) {
      self = .bool(value)
    } else if let value = try? container.decode(Int.self) {
      self = .int(value)
    } else if let value = try? container.decode(Double.self) {
      self.init(value)
    } else if let value = try? container.decode(String.self) {
      self = .string(value)
    } else if let value = try? container.decode([JSON].self) {
      self = .array(value)
    } else {
      self = .object(try container.decode([String: JSON].self))
    }
  }

  /// Encodes the value. A `number` is rounded to a `Double`, or becomes a string if it's too large for one.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    switch self {
    case .null: try container.encodeNil()
    case .bool(let value): try container.encode(value)
    case .int(let value): try container.encode(value)
    case .number(let literal):
      if let double, double.isFinite { try container.encode(double) } else { try container.encode(literal) }
    case .string(let value): try container.encode(value)
    case .array(let elements): try container.encode(elements)
    case .object(let members): try container.encode(members)
    }
  }
}
