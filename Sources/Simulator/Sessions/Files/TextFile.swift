import Platform
import Engine

/// The contents of a text file, validated as UTF-8 with no control characters other than tabs.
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
  private static let carriageReturn = UInt8(ascii: "\r")
  private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// Reads and validates a file.
  ///
  /// - Parameter allowsPartialLastLine: Whether to skip validating an unterminated last line. Use this for
  ///   append-only files, where an interrupted write can end in the middle of a character.
  /// - Throws: `cannotOpen`, `tooLarge`, `empty`, `notUTF8` or `badCharacter`.
  package init(reading path: String, allowsPartialLastLine: Bool = false, waitsForWriter: Bool = false)
    throws(TextFileError)
  {
    let bytes = try TextFile.bytes(of: path, waitsForWriter: waitsForWriter)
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
    var (bytes, reachedEnd) = try TextFile.readBytes(of: path, maxBytes: maxBytes)
    if !reachedEnd, let end = bytes.lastIndex(of: Self.newline) { bytes.removeSubrange((end + 1)...) }
    try self.init(bytes, path: path, allowsPartialLastLine: !reachedEnd)
  }

  /// Validates `bytes` and splits them into lines. `path` is only used to identify them in error messages.
  package init(_ bytes: [UInt8], path: String, allowsPartialLastLine: Bool = false) throws(TextFileError) {
    guard bytes.count <= TextFile.maxBytes else { throw .tooLarge(path) }
    var rest = bytes[...]
    if rest.starts(with: Self.byteOrderMark) { rest = rest.dropFirst(Self.byteOrderMark.count) }
    guard !rest.isEmpty else { throw .empty(path) }
    var lines: [String] = []
    var isPartial = false
    while !rest.isEmpty {
      let lineEnd = rest.firstNewline
      var line = rest[..<(lineEnd ?? rest.endIndex)]
      isPartial = lineEnd == nil
      rest = rest[(lineEnd.map { $0 + 1 } ?? rest.endIndex)...]
      if !isPartial, line.last == Self.carriageReturn { line = line.dropLast() }
      let shouldValidate = !line.isPrintableASCII && !(isPartial && allowsPartialLastLine)
      if shouldValidate, let invalidIndex = firstInvalidByte(line) {
        let column = String(decoding: line[..<invalidIndex], as: UTF8.self).count + 1
        throw .notUTF8(path, line: lines.count + 1, column: column, byte: line[invalidIndex])
      }
      let text = String(decoding: line, as: UTF8.self)
      if shouldValidate { try TextFile.validate(text, path: path, line: lines.count + 1) }
      lines.append(text)
    }
    self.path = path
    self.lines = lines
    hasPartialLastLine = isPartial
  }

  private static func validate(_ text: String, path: String, line: Int) throws(TextFileError) {
    func isForbidden(_ scalar: Unicode.Scalar) -> Bool { scalar != "\t" && isForbiddenInText(scalar) }
    guard text.unicodeScalars.contains(where: isForbidden) else { return }
    for (index, character) in text.enumerated() {
      guard let scalar = character.unicodeScalars.first(where: isForbidden) else { continue }
      throw .badCharacter(path, line: line, column: index + 1, scalar)
    }
  }

  /// Reads a file's bytes without validating them. The path `-` means standard input.
  ///
  /// - Parameter waitsForWriter: Whether a named pipe waits until something opens it for writing, which is
  ///   right for a path that the user typed. Otherwise, it reads as empty.
  /// - Throws: `cannotOpen` or `tooLarge`.
  package static func bytes(
    of path: String, maxBytes: Int = TextFile.maxBytes, waitsForWriter: Bool = false
  ) throws(TextFileError) -> [UInt8] {
    let (bytes, reachedEnd) = try readBytes(of: path, maxBytes: maxBytes, waitsForWriter: waitsForWriter)
    guard reachedEnd else { throw .tooLarge(path, maxBytes: maxBytes) }
    return bytes
  }

  /// Reads up to `maxBytes` bytes, and reports whether it reached the end of the file.
  private static func readBytes(
    of path: String, maxBytes: Int, waitsForWriter: Bool = false
  ) throws(TextFileError) -> (bytes: [UInt8], reachedEnd: Bool) {
    guard !path.utf8.contains(0) else { throw .cannotOpen(path, reason: "its name contains a null byte") }
    do {
      let options: FileDescriptor.OpenOptions = waitsForWriter ? .closeOnExec : [.closeOnExec, .nonBlocking]
      let file: FileDescriptor =
        path == "-" ? try .standardInput.duplicate() : try .open(path, .readOnly, options: options)
      defer { try? file.close() }
      file.makeBlocking()
      var bytes: [UInt8] = []
      while bytes.count <= maxBytes {
        let chunk = try file.read(upTo: 65_536)
        if chunk.isEmpty { return (bytes, true) }
        bytes += chunk
      }
      return (Array(bytes[..<maxBytes]), false)
    } catch { throw .cannotOpen(path, reason: "\(error)") }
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
  /// The file isn't valid UTF-8. Holds the location and value of the first invalid byte.
  case notUTF8(String, line: Int, column: Int, byte: UInt8)
  case badCharacter(String, line: Int, column: Int, Unicode.Scalar)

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
    case .notUTF8(let path, let line, let column, let byte):
      locatedMessage(
        path,
        Diagnostic(
          line: line, column: column,
          "found the byte 0x\(String(byte, radix: 16, uppercase: true)), which isn't valid UTF-8; "
            + "save the text as UTF-8"
        ))
    case .badCharacter(let path, let line, let column, let scalar):
      locatedMessage(
        path,
        Diagnostic(
          line: line, column: column, "found \(scalarName(scalar)); only printable characters are allowed"))
    }
  }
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

/// Returns the index of the first invalid UTF-8 byte, or nil if there is none. Overlong encodings, surrogates
/// and values above U+10FFFF are all invalid.
func firstInvalidByte(_ bytes: ArraySlice<UInt8>) -> Int? {
  var parser = UTF8.ForwardParser()
  var iterator = bytes.makeIterator()
  var index = bytes.startIndex
  while true {
    switch parser.parseScalar(from: &iterator) {
    case .valid(let scalar): index += scalar.count
    case .error: return index
    case .emptyInput: return nil
    }
  }
}
