import Lessons
import Platform
import Sessions

/// A recording keeps a drill as a list of entries: its kind, subject and seed, its documents, and its lines.
///
/// A document is in Base64, so that a glance at the file doesn't give the answers away. It takes several
/// entries, each of which starts with `document` and its index.
extension DrillRecord {
  private static let documentPrefix = "document "
  /// Encoded, this is just under the limit on a string in a recording.
  private static let bytesPerEntry = 720

  var entries: [String] {
    let pieces = documents.enumerated().flatMap { index, text in
      let bytes = Data(text.utf8)
      return stride(from: 0, to: bytes.count, by: Self.bytesPerEntry).map {
        "\(Self.documentPrefix)\(index) " + bytes[$0...].prefix(Self.bytesPerEntry).base64EncodedString()
      }
    }
    return [kind.rawValue, documents.isEmpty ? subject : publicSubject, "\(seed)"] + pieces + lines
  }

  /// Fails if the entries are incomplete, or a document isn't printable text.
  init?(entries: [String]) {
    guard entries.count >= 3, let kind = Kind(rawValue: entries[0]), let seed = UInt64(entries[2]) else {
      return nil
    }
    let pieces = entries[3...].prefix { $0.hasPrefix(Self.documentPrefix) }
    self.init(kind, subject: entries[1], seed: seed, lines: Array(entries[pieces.endIndex...]))
    var contents: [[UInt8]] = []
    for words in pieces.map({ $0.split(separator: " ") }) {
      guard words.count == 3, let index = Int(words[1]), (0...contents.count).contains(index),
        let bytes = Data(base64Encoded: String(words[2]))
      else { return nil }
      if index == contents.count { contents.append([]) }
      contents[index] += bytes
    }
    documents = contents.compactMap { try? TextFile($0, path: "").text }
    guard documents.count == contents.count else { return nil }
  }
}
