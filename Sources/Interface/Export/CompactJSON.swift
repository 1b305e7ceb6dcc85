import Platform

/// Encodes strings and finite numbers as one line of JSON, which is the same every time.
package func compactJSON(_ value: some Encodable) -> String {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
  guard let data = try? encoder.encode(value) else {
    preconditionFailure("strings and finite numbers can always be encoded")
  }
  return String(decoding: data, as: UTF8.self)
}
