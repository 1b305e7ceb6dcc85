import Engine

/// An element of EDN, Clojure's data notation, along with its location in the source text.
///
/// Equality ignores the location, as well as the order of entries in maps and sets. Ratios, metadata,
/// namespaced maps and `##NaN` (which isn't equal to anything) aren't supported.
///
/// Source: Hickey, "edn-format" (github.com/edn-format/edn), 2012.
package struct EDN: Sendable {
  /// An element's type and contents.
  package indirect enum Form: Sendable {
    case null, bool(Bool), int(Int), float(Double), text(String), character(Unicode.Scalar)
    /// A keyword, stored without its leading colon, such as `jepsen/ok`.
    case keyword(String)
    case symbol(String)
    case list([EDN]), vector([EDN]), map([Entry]), set([EDN])
    /// A tagged element. The tag is stored without its `#`.
    case tagged(String, EDN)
  }

  /// A key-value pair in a map.
  package struct Entry: Hashable, Sendable {
    package var key: EDN
    package var value: EDN

    package init(_ key: EDN, _ value: EDN) {
      self.key = key
      self.value = value
    }

    fileprivate var pair: EDN { EDN(.vector([key, value])) }
  }

  package var form: Form
  /// The element's zero-based byte offset in the source text.
  package var offset: Int
  /// The one-based number of the line on which the element starts.
  package var line: Int

  package init(_ form: Form, offset: Int = 0, line: Int = 1) {
    self.form = form
    self.offset = offset
    self.line = line
  }
}

extension EDN: Hashable {
  package static func == (a: EDN, b: EDN) -> Bool { a.form == b.form }
  package func hash(into hasher: inout Hasher) { hasher.combine(form) }
}

extension EDN.Form: Hashable {
  package static func == (a: EDN.Form, b: EDN.Form) -> Bool {
    switch (a, b) {
    case (.null, .null): true
    case (.bool(let a), .bool(let b)): a == b
    case (.int(let a), .int(let b)): a == b
    case (.float(let a), .float(let b)): a == b
    case (.text(let a), .text(let b)), (.keyword(let a), .keyword(let b)), (.symbol(let a), .symbol(let b)):
      a == b
    case (.character(let a), .character(let b)): a == b
    case (.list(let a), .list(let b)), (.vector(let a), .vector(let b)): a == b
    case (.map(let a), .map(let b)): haveSameElements(a.map(\.pair), b.map(\.pair))
    case (.set(let a), .set(let b)): haveSameElements(a, b)
    case (.tagged(let tag, let a), .tagged(let otherTag, let b)): tag == otherTag && a == b
    default: false
    }
  }

  /// Whether two arrays contain the same elements, in any order.
  private static func haveSameElements(_ a: [EDN], _ b: [EDN]) -> Bool {
    a.count == b.count && Set(a) == Set(b)
  }

  package func hash(into hasher: inout Hasher) {
    switch self {
    case .null: hasher.combine(0)
    case .bool(let value): hasher.combine(value)
    case .int(let value): hasher.combine(value)
    case .float(let value): hasher.combine(value)
    case .text(let text), .keyword(let text), .symbol(let text): hasher.combine(text)
    case .character(let scalar): hasher.combine(scalar)
    case .list(let elements), .vector(let elements): hasher.combine(elements)
    case .map(let entries): hasher.combine(EDN.Form.unorderedHash(of: entries))
    case .set(let elements): hasher.combine(EDN.Form.unorderedHash(of: elements))
    case .tagged(let tag, let element):
      hasher.combine(tag)
      hasher.combine(element)
    }
  }

  /// Returns an order-independent hash. Building a `Set` would hash each element twice, doubling the work at
  /// every level of nesting.
  private static func unorderedHash(of elements: [some Hashable]) -> Int {
    elements.reduce(into: 0) { result, element in
      var hasher = Hasher()
      hasher.combine(element)
      result ^= hasher.finalize()
    }
  }
}

/// Formats elements as EDN. Parsing the description yields an equal element, unless it contains NaN.
extension EDN: CustomStringConvertible {
  package var description: String {
    var output = ""
    write(to: &output)
    return output
  }

  func write(to output: inout String) {
    switch form {
    case .null: output += "nil"
    case .bool(let value): output += value ? "true" : "false"
    case .int(let value): output += String(value)
    case .float(let value): output += EDN.literal(for: value)
    case .text(let text): EDN.write(text, to: &output)
    case .character(let scalar): output += "\\" + EDN.name(of: scalar)
    case .keyword(let name): output += ":" + name
    case .symbol(let name): output += name
    case .list(let elements): EDN.write(elements, "(", ")", to: &output)
    case .vector(let elements): EDN.write(elements, "[", "]", to: &output)
    case .set(let elements): EDN.write(elements, "#{", "}", to: &output)
    case .map(let entries):
      output += "{"
      for (index, entry) in entries.enumerated() {
        if index > 0 { output += ", " }
        entry.key.write(to: &output)
        output += " "
        entry.value.write(to: &output)
      }
      output += "}"
    case .tagged(let tag, let element):
      output += "#" + tag + " "
      element.write(to: &output)
    }
  }

  private static func write(_ elements: [EDN], _ open: String, _ close: String, to output: inout String) {
    output += open
    for (index, element) in elements.enumerated() {
      if index > 0 { output += " " }
      element.write(to: &output)
    }
    output += close
  }

  private static func literal(for number: Double) -> String {
    if number.isInfinite { return number < 0 ? "##-Inf" : "##Inf" }
    return number.isNaN ? "##NaN" : String(number)
  }

  private static func write(_ text: String, to output: inout String) {
    output += "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": output += "\\\""
      case "\\": output += "\\\\"
      case "\n": output += "\\n"
      case "\r": output += "\\r"
      case "\t": output += "\\t"
      case _ where isForbiddenInText(scalar):
        for unit in String(scalar).utf16 { output += "\\u" + hex(unit) }
      default: output.unicodeScalars.append(scalar)
      }
    }
    output += "\""
  }

  /// The characters that EDN spells by name, such as `\newline`.
  static var namedCharacters: [(name: String, scalar: Unicode.Scalar)] {
    [
      ("newline", "\n"), ("return", "\r"), ("space", " "), ("tab", "\t"), ("formfeed", "\u{C}"),
      ("backspace", "\u{8}"),
    ]
  }

  private static func name(of scalar: Unicode.Scalar) -> String {
    if let match = namedCharacters.first(where: { $0.scalar == scalar }) { return match.name }
    guard isForbiddenInText(scalar), scalar.value <= 0xFFFF else { return String(scalar) }
    return "u" + hex(UInt16(scalar.value))
  }

  private static func hex(_ unit: UInt16) -> String {
    let digits = String(unit, radix: 16, uppercase: true)
    return String(repeating: "0", count: 4 - digits.count) + digits
  }
}
