/// Any JSON value, for carrying along the fields of a file that only a later release understands.
enum JSONTree: Codable, Hashable {
  case object([String: JSONTree])
  case array([JSONTree])
  case string(String)
  case bool(Bool)
  case integer(Int)
  /// Seeds can be too large for an `Int`, and a `Double` would round them.
  case unsigned(UInt64)
  case real(Double)
  case null

  init(from decoder: any Decoder) throws {
    let value = try decoder.singleValueContainer()
    if value.decodeNil() {
      self = .null
    } else if let text = try? value.decode(String.self) {
      self = .string(text)
    } else if let number = try? value.decode(Int.self) {
      self = .integer(number)
    } else if let flag = try? value.decode(Bool.self) {
      self = .bool(flag)
    } else if let fields = try? value.decode([String: JSONTree].self) {
      self = .object(fields)
    } else if let elements = try? value.decode([JSONTree].self) {
      self = .array(elements)
    } else if let number = try? value.decode(UInt64.self) {
      self = .unsigned(number)
    } else {
      self = .real(try value.decode(Double.self))
    }
  }

  func encode(to encoder: any Encoder) throws {
    var value = encoder.singleValueContainer()
    switch self {
    case .object(let fields): try value.encode(fields)
    case .array(let elements): try value.encode(elements)
    case .string(let text): try value.encode(text)
    case .bool(let flag): try value.encode(flag)
    case .integer(let number): try value.encode(number)
    case .unsigned(let number): try value.encode(number)
    case .real(let number): try value.encode(number)
    case .null: try value.encodeNil()
    }
  }

  /// Adds the fields that `original` has and `known` lacks. An element of an array gets them back only if
  /// it's unchanged, since they might no longer be true of it otherwise.
  func restoringFields(of original: JSONTree, missingFrom known: JSONTree) -> JSONTree {
    switch (self, original, known) {
    case (.object(var fields), .object(let originalFields), .object(let knownFields)):
      for (key, value) in originalFields {
        if let knownValue = knownFields[key] {
          fields[key] = fields[key]?.restoringFields(of: value, missingFrom: knownValue)
        } else if fields[key] == nil {
          fields[key] = value
        }
      }
      return .object(fields)
    case (.array(let elements), .array(let originalElements), .array(let knownElements)):
      let originals = Dictionary(zip(knownElements, originalElements)) { first, _ in first }
      return .array(elements.map { originals[$0] ?? $0 })
    default: return self
    }
  }
}
