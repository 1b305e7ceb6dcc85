import Platform
import Engine

/// The contents of a text file, which has no control characters other than tabs.
package struct TextFile: Equatable, Sendable {
  package let path: String
  /// The lines, without their terminators.
  package let lines: [String]
  /// Whether the file ends without a newline.
  package let hasPartialLastLine: Bool
  /// The full text, with line endings normalized to `\n`.
  package var text: String {
    lines.joined(separator: "\n") + (hasPartialLastLine || lines.isEmpty ? "" : "\n")
  }

  /// The maximum file size, in bytes.
  package static let maxBytes = 16 << 20

  private static let newline = UInt8(ascii: "\n")
  /// What pasting leaves behind, and nobody can see: soft hyphens, zero-width characters and direction marks.
  private static let ignoredScalars: Set<UInt32> = [
    0xAD, 0x200B, 0x200E, 0x200F, 0x202A, 0x202B, 0x202C, 0x2060, 0xFEFF,
  ]

  /// Reads and validates a file.
  ///
  /// - Parameter allowsPartialLastLine: Whether to skip validating an unterminated last line. Use this for
  ///   append-only files, where an interrupted write can end in the middle of a character.
  /// - Parameter dropsJoiners: Whether to drop the zero-width joiners that some names have, so that
  ///   nobody has to type one to log in.
  /// - Throws: `cannotOpen`, `tooLarge`, `empty`, `notUTF8` or `badCharacter`.
  package init(
    reading path: String, allowsPartialLastLine: Bool = false, waitsForWriter: Bool = false,
    dropsJoiners: Bool = false
  ) throws(TextFileError) {
    var bytes = try TextFile.utf8(
      of: path, waitsForWriter: waitsForWriter, keepsDamage: allowsPartialLastLine)
    for joiner in ["\u{200C}", "\u{200D}"] where dropsJoiners { bytes.replace(joiner.utf8, with: []) }
    try self.init(bytes, path: path, allowsPartialLastLine: allowsPartialLastLine)
  }

  /// Checks that `path` is a regular file or doesn't exist. If one of netsplit's own files were replaced by a
  /// pipe or device, reading it could block forever.
  ///
  /// - Throws: `cannotOpen`.
  package static func requireRegularFile(_ path: String) throws(TextFileError) {
    guard let metadata = FilePath(path).metadata, !metadata.isRegularFile else { return }
    throw .cannotOpen(path, reason: "it's a pipe, device or directory, not a regular file")
  }

  /// Reads the complete lines in the first `maxBytes` bytes of a file.
  package init(readingHeadOf path: String, maxBytes: Int = 65_536) throws(TextFileError) {
    let whole = try TextFile.utf8(of: path).withUnixLineEndings
    var bytes = Array(whole.prefix(maxBytes))
    let isCut = whole.count > maxBytes
    if isCut, let end = bytes.lastIndex(of: Self.newline) { bytes.removeSubrange((end + 1)...) }
    try self.init(bytes, path: path, allowsPartialLastLine: isCut)
  }

  /// Validates UTF-8 bytes and splits them into lines. `path` only identifies them in error messages.
  package init(_ bytes: [UInt8], path: String, allowsPartialLastLine: Bool = false) throws(TextFileError) {
    guard bytes.count <= TextFile.maxBytes else { throw .tooLarge(path) }
    var rest = bytes.withUnixLineEndings[...]
    guard !rest.isEmpty else { throw .empty(path) }
    var lines: [String] = []
    var isPartial = false
    while !rest.isEmpty {
      let lineEnd = rest.firstNewline
      let line = rest[..<(lineEnd ?? rest.endIndex)]
      isPartial = lineEnd == nil
      rest = rest[(lineEnd.map { $0 + 1 } ?? rest.endIndex)...]
      let needsNoCheck = line.isPrintableASCII || isPartial && allowsPartialLastLine
      if needsNoCheck {
        lines.append(String(decoding: line, as: UTF8.self))
      } else {
        lines.append(try TextFile.printableText(of: line, path: path, line: lines.count + 1))
      }
    }
    self.path = path
    self.lines = lines
    hasPartialLastLine = isPartial
  }

  private static func printableText(of bytes: ArraySlice<UInt8>, path: String, line: Int)
    throws(TextFileError) -> String
  {
    func isForbidden(_ scalar: Unicode.Scalar) -> Bool { scalar != "\t" && isForbiddenInText(scalar) }
    guard var text = String(validating: bytes, as: UTF8.self) else { throw .notUTF8(path, line: line) }
    guard text.unicodeScalars.contains(where: isForbidden) else { return text.withoutStrayJoiners }
    text.unicodeScalars.removeAll { ignoredScalars.contains($0.value) }
    for (index, character) in text.enumerated() {
      guard let scalar = character.unicodeScalars.first(where: isForbidden) else { continue }
      throw .badCharacter(path, line: line, column: index + 1, scalar)
    }
    return text.withoutStrayJoiners
  }

  /// Reads a file in the encoding that its byte-order mark names, or else in UTF-8, and returns it as UTF-8.
  /// A pipe has to be in UTF-8 already, and comes back unchecked.
  ///
  /// - Parameter keepsDamage: Whether a file that isn't valid text comes back as it is. Most of a recording
  ///   that was cut short, or of a log with stray bytes, can still be used.
  /// - Throws: `cannotOpen`, `tooLarge` or `notUTF8`.
  package static func utf8(
    of path: String, maxBytes: Int = TextFile.maxBytes, waitsForWriter: Bool = false,
    keepsDamage: Bool = false
  ) throws(TextFileError) -> [UInt8] {
    // Foundation has no limit on size, and its errors don't say why a file can't be opened.
    let bytes = try bytes(of: path, maxBytes: maxBytes, waitsForWriter: waitsForWriter)
    guard path != "-", FilePath(path).metadata?.isRegularFile == true else { return bytes }
    // Foundation crashes on some four-byte files that start with zeros, as no text does.
    guard bytes.count != 4 || !bytes.starts(with: [0, 0]) else { return bytes }
    var encoding = String.Encoding.utf8
    if let text = try? String(contentsOfFile: path, usedEncoding: &encoding) { return Array(text.utf8) }
    if keepsDamage { return bytes }
    throw .notUTF8(path, line: firstDamagedLine(in: bytes))
  }

  /// Returns the number of the first line that isn't valid UTF-8.
  package static func firstDamagedLine(in bytes: [UInt8]) -> Int {
    let lines = bytes.split(separator: newline, omittingEmptySubsequences: false)
    return (lines.firstIndex { String(validating: $0, as: UTF8.self) == nil } ?? 0) + 1
  }

  /// Reads a file's bytes without validating them. The path `-` means standard input.
  ///
  /// - Parameter waitsForWriter: Whether a named pipe waits until something opens it for writing, which is
  ///   right for a path that the user typed. Otherwise, it reads as empty.
  /// - Throws: `cannotOpen` or `tooLarge`.
  package static func bytes(
    of path: String, maxBytes: Int = TextFile.maxBytes, waitsForWriter: Bool = false
  ) throws(TextFileError) -> [UInt8] {
    guard !path.utf8.contains(0) else { throw .cannotOpen(path, reason: "its name contains a null byte") }
    var bytes: [UInt8] = []
    do {
      let options: FileDescriptor.OpenOptions = waitsForWriter ? .closeOnExec : [.closeOnExec, .nonBlocking]
      let file: FileDescriptor =
        path == "-" ? try .standardInput.duplicate() : try .open(path, .readOnly, options: options)
      defer { try? file.close() }
      file.makeBlocking()
      while bytes.count <= maxBytes {
        let chunk = try file.read(upTo: 65_536)
        if chunk.isEmpty { return bytes }
        bytes += chunk
      }
    } catch { throw .cannotOpen(path, reason: "\(error)") }
    throw .tooLarge(path, maxBytes: maxBytes)
  }
}

extension TextFile {
  /// Writes `text` to a new file, failing if the file already exists.
  ///
  /// - Parameter original: A file that this one is going to replace, and whose owner it should have.
  /// - Throws: `exists` or `cannotWrite`.
  package static func create(_ path: String, _ text: String, ownedLike original: FilePath? = nil)
    throws(TextFileError)
  {
    guard !path.utf8.contains(0) else { throw .cannotWrite(path, reason: "its name contains a null byte") }
    let file: FileDescriptor
    do {
      // The path stays a string, because `FilePath` would drop a trailing slash.
      file = try .open(
        path, .writeOnly, options: [.create, .exclusiveCreate, .closeOnExec], permissions: .worldReadable)
    } catch Errno.fileExists {
      throw .exists(path)
    } catch { throw .cannotWrite(path, reason: "\(error)") }
    if let original { file.copyOwner(of: original) }
    do {
      // Some file systems only report a full disk on close.
      _ = try file.closeAfter { try file.writeAll(text.utf8) }
    } catch {
      FilePath(path).removeFile()  // A partial file would block the next attempt.
      throw .cannotWrite(path, reason: "\(error)")
    }
  }
}

/// An error reading or writing a text file. The first associated value is always the path, and `description`
/// is the message shown to the user.
package enum TextFileError: Error, Equatable, Sendable, CustomStringConvertible {
  case cannotOpen(String, reason: String)
  /// Creating the file would overwrite an existing one.
  case exists(String)
  case cannotWrite(String, reason: String)
  case tooLarge(String, maxBytes: Int = TextFile.maxBytes)
  case empty(String)
  case notUTF8(String, line: Int)
  case badCharacter(String, line: Int, column: Int, Unicode.Scalar)

  private static let advice: String = "save the file as plain text in UTF-8"

  package var description: String {
    switch self {
    case .cannotOpen(let path, let reason): "cannot open \(printablePath(path)): \(reason)"
    case .exists(let path): "\(printablePath(path)) already exists and won't be overwritten"
    case .cannotWrite(let path, let reason): "cannot write \(printablePath(path)): \(reason)"
    case .tooLarge(let path, let maxBytes):
      locatedMessage(
        path,
        Diagnostic(
          line: 1, column: 1, "the file is larger than \(maxBytes >> 20) MiB, which is the limit"
        ))
    case .empty(let path): locatedMessage(path, Diagnostic(line: 1, column: 1, "the file is empty"))
    case .notUTF8(let path, let line):
      locatedMessage(path, Diagnostic(line: line, column: 1, "this line isn't valid UTF-8; \(Self.advice)"))
    case .badCharacter(let path, let line, let column, let scalar):
      locatedMessage(
        path,
        Diagnostic(
          line: line, column: column,
          "found \(scalarName(scalar)); only printable characters are allowed"
            + (scalar == "\0" ? ", so \(Self.advice)" : "")))
    }
  }
}

extension String {
  /// Whether the line has nothing but spaces, and perhaps a comment that starts with `#`.
  package var isBlankOrComment: Bool { (first { !$0.isBlank } ?? "#") == "#" }
}

/// Formats a diagnostic as `file:line:column: message`.
package func locatedMessage(_ path: String, _ diagnostic: Diagnostic) -> String {
  "\(printablePath(path)):\(escapingControls(diagnostic.description))"
}

/// Returns `path` with any terminal control characters replaced by `?`.
package func printablePath(_ path: String) -> String {
  String(String.UnicodeScalarView(path.unicodeScalars.map { isForbiddenInText($0) ? "?" : $0 }))
}

/// Returns `text` with any terminal control characters replaced by escapes such as `\u001B`, which are also
/// valid in JSON and EDN strings.
package func escapingControls(_ text: String, keepsNewlines: Bool = false) -> String {
  func needsEscape(_ scalar: Unicode.Scalar) -> Bool {
    isForbiddenInText(scalar) && !(keepsNewlines && scalar == "\n")
  }
  guard text.unicodeScalars.contains(where: needsEscape) else { return text }
  var result = ""
  for scalar in text.unicodeScalars {
    guard needsEscape(scalar) else {
      result.unicodeScalars.append(scalar)
      continue
    }
    for codeUnit in scalar.utf16 {
      let digits = String(codeUnit, radix: 16, uppercase: true)
      result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
    }
  }
  return result
}
