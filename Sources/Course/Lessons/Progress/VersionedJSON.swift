import Platform
import Sessions

/// A value that's saved as a JSON object, along with the name and version of its format.
///
/// Readers skip the fields that they don't know, so adding an optional one needs no new version.
package protocol VersionedJSON: Codable {
  static var format: FileFormat { get }
  /// Checks whatever the types of the fields don't, such as the ranges of numbers.
  func validate() throws(FormatError)
}

/// The fields that say what a file is.
package struct FileFormat: Codable, Sendable {
  let format: String
  let version: Int
}

/// Why some text isn't a saved value.
package enum FormatError: Error, Equatable, Sendable, CustomStringConvertible {
  case notJSON
  /// It isn't JSON, and has the typography that mail and word processors add.
  case pasted
  case otherFormat(expected: String)
  case newerVersion
  /// The field with this path, such as `answers.3.option`, is missing or has a wrong value.
  case invalidField(String)

  package var description: String {
    switch self {
    case .notJSON: "it isn't valid JSON"
    case .pasted:
      "it has curly quotes or no-break spaces, as if it was pasted from a message; use the original file"
    case .otherFormat(let expected): "it isn't a \(expected) file"
    case .newerVersion: "a newer netsplit wrote it; upgrade to read it"
    case .invalidField(let path): "\(path) is missing or invalid"
    }
  }

  fileprivate init(_ error: any Error) {
    let path: [any CodingKey] =
      switch error as? DecodingError {
      case .keyNotFound(let key, let context): context.codingPath + [key]
      case .typeMismatch(_, let context), .valueNotFound(_, let context), .dataCorrupted(let context):
        context.codingPath
      default: []
      }
    let names = path.map { $0.intValue?.description ?? $0.stringValue }
    self = names.isEmpty ? .notJSON : .invalidField(names.joined(separator: "."))
  }
}

/// A value's fields and those of its format, in one object.
private struct Document<Value: VersionedJSON>: Codable {
  let value: Value

  init(_ value: Value) { self.value = value }

  init(from decoder: any Decoder) throws {
    guard let found = try? FileFormat(from: decoder), found.format == Value.format.format else {
      throw FormatError.otherFormat(expected: Value.format.format)
    }
    guard found.version <= Value.format.version else { throw FormatError.newerVersion }
    guard found.version == Value.format.version else { throw FormatError.invalidField("version") }
    value = try Value(from: decoder)
  }

  func encode(to encoder: any Encoder) throws {
    try Value.format.encode(to: encoder)
    try value.encode(to: encoder)
  }
}

extension VersionedJSON {
  package init(parsing text: String) throws(FormatError) {
    do {
      self = try JSONDecoder().decode(Document<Self>.self, from: Data(text.utf8)).value
    } catch {
      let problem: FormatError = error as? FormatError ?? FormatError(error)
      throw problem == .notJSON && text.contains(where: "“”\u{A0}".contains) ? .pasted : problem
    }
    try validate()
  }

  /// Returns whether the file at a path is in a later version of this format.
  package static func isFromNewerRelease(at path: String) -> Bool {
    guard FilePath(path).metadata?.isRegularFile == true, let text = try? TextFile(reading: path).text,
      let found = try? JSONDecoder().decode(FileFormat.self, from: Data(text.utf8))
    else { return false }
    return found.format == format.format && found.version > format.version
  }

  /// The contents of the file. Parsing this text produces an equal value.
  package var text: String { Self.text(of: Document(self)) }

  /// Returns the contents with which to replace a file, keeping any fields that a later release added to it.
  package func text(replacingFileAt path: String) -> String {
    func tree(_ text: String) -> JSONTree? { try? JSONDecoder().decode(JSONTree.self, from: Data(text.utf8)) }
    guard FilePath(path).metadata?.isRegularFile == true, let oldText = try? TextFile(reading: path).text,
      let knownText = try? Self(parsing: oldText).text, knownText != oldText,
      let original = tree(oldText), let known = tree(knownText), let new = tree(text)
    else { return text }
    return Self.text(of: new.restoringFields(of: original, missingFrom: known))
  }

  private static func text(of value: some Encodable) -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    guard let data = try? encoder.encode(value) else {
      preconditionFailure("strings and finite numbers can always be encoded")
    }
    // JSON allows some characters that `TextFile` would refuse to read back.
    return escapingControls(String(decoding: data, as: UTF8.self), keepsNewlines: true) + "\n"
  }

  package func validate() throws(FormatError) {}
}
