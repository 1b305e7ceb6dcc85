import Platform
import Engine
import Sessions

/// Prints a value as JSON. Keys are sorted, so that equal values always produce identical output.
package func printJSON(_ content: some Encodable) throws {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
  // The encoder escapes only the control characters below U+0020, but terminals interpret others too.
  printLine(
    escapingControls(String(decoding: try encoder.encode(content), as: UTF8.self), keepsNewlines: true))
}

/// Encodes a simulation `Value` as JSON. Times are in microseconds, percentages are in parts per million, and
/// non-finite numbers become null.
package struct JSONValue: Encodable {
  package let value: Value

  package init(_ value: Value) { self.value = value }

  package func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    switch value {
    case .none: try container.encodeNil()
    case .bool(let flag): try container.encode(flag)
    case .int(let number): try container.encode(number)
    case .text(let text): try container.encode(text)
    case .node: try container.encode(value.description)
    case .time(let duration): try container.encode(duration.inMicroseconds)
    case .percent(let ppm): try container.encode(ppm)
    case .number(let number) where !number.isFinite: try container.encodeNil()
    case .number(let number): try container.encode(number)
    case .clock(let entries): try container.encode(entries)
    case .list(let values): try container.encode(values.map(JSONValue.init))
    case .table(let rows): try container.encode(rows.map { $0.map(JSONValue.init) })
    }
  }
}
