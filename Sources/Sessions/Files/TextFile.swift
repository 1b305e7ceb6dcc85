import Platform
import Engine

/// A text from a file, after a check that it has no characters that could control a terminal.
package struct TextFile: Equatable, Sendable {
  package let path: String
  /// The lines without their line ends.
  package let lines: [String]
  /// Whether the last line has no line end.
  package let isCut: Bool
  /// The whole text. Only a last line that was cut has no line end.
  package var text: String { lines.joined(separator: "\n") + (isCut || lines.isEmpty ? "" : "\n") }

  /// The largest file that is read, in bytes.
  package static let mostBytes = 16 << 20

  /// Reads a file. With `mayBeCut`, the last line may end within a character. This is for files
  /// that are only appended to.
  /// - Throws: `cannotOpen`, `tooLarge`, `empty`, `notUTF8`, `badCharacter`.
  package init(reading path: String, mayBeCut: Bool = false) throws(TextFileError) {
    try self.init(try TextFile.bytes(of: path), path: path, mayBeCut: mayBeCut)
  }

  /// Refuses a pipe or a device in the place of one of the program's own files, because reading it may wait
  /// for ever. A path where nothing is passes.
  /// - Throws: `cannotOpen`.
  package static func requireRegularFile(_ path: String) throws(TextFileError) {
    guard let metadata = FilePath(path).metadata, !metadata.isRegularFile else { return }
    throw .cannotOpen(path, reason: "it's a pipe, device or directory, not a regular file")
  }

  /// Reads the whole lines in the first `mostBytes` bytes of a file.
  package init(readingHeadOf path: String, mostBytes: Int = 65_536) throws(TextFileError) {
    var (bytes, isWhole) = try TextFile.head(of: path, mostBytes: mostBytes)
    if !isWhole, let end = bytes.lastIndex(of: 0x0A) { bytes.removeSubrange((end + 1)...) }
    try self.init(bytes, path: path, mayBeCut: !isWhole)
  }

  /// Reads the lines that begin within the last `mostBytes` bytes of a file.
  package init(readingTailOf path: String, mostBytes: Int = 65_536) throws(TextFileError) {
    let offset = max(0, (FilePath(path).metadata?.size ?? 0) - mostBytes)
    var bytes = try TextFile.head(of: path, from: offset, mostBytes: mostBytes).bytes
    if offset > 0, let end = bytes.firstIndex(of: 0x0A) { bytes.removeSubrange(...end) }
    try self.init(bytes, path: path, mayBeCut: true)
  }

  /// Checks bytes from another source. `path` is their name in error messages.
  package init(_ bytes: [UInt8], path: String, mayBeCut: Bool = false) throws(TextFileError) {
    guard bytes.count <= TextFile.mostBytes else { throw .tooLarge(path) }
    var rest = bytes[...]
    if rest.starts(with: [0xEF, 0xBB, 0xBF]) { rest = rest.dropFirst(3) }
    guard !rest.isEmpty else { throw .empty(path) }
    var lines: [String] = []
    var isCut = false
    while !rest.isEmpty {
      let end = rest.firstIndex(of: 0x0A)
      var line = rest[..<(end ?? rest.endIndex)]
      isCut = end == nil
      rest = rest[(end.map { $0 + 1 } ?? rest.endIndex)...]
      if !isCut, line.last == 0x0D { line = line.dropLast() }
      let isUnfinished = isCut && mayBeCut
      if let bad = firstInvalidByte(line), !isUnfinished {
        let column = String(decoding: line[..<bad], as: UTF8.self).count + 1
        throw .notUTF8(path, line: lines.count + 1, column: column, byte: line[bad])
      }
      let text = String(decoding: line, as: UTF8.self)
      if !isUnfinished { try TextFile.check(text, path: path, line: lines.count + 1) }
      lines.append(text)
    }
    self.path = path
    self.lines = lines
    self.isCut = isCut
  }

  private static func check(_ text: String, path: String, line: Int) throws(TextFileError) {
    func isForbidden(_ scalar: Unicode.Scalar) -> Bool { scalar != "\t" && isForbiddenInText(scalar) }
    guard text.unicodeScalars.contains(where: isForbidden) else { return }
    for (index, character) in text.enumerated() {
      guard let scalar = character.unicodeScalars.first(where: isForbidden) else { continue }
      throw .badCharacter(path, line: line, column: index + 1, scalar)
    }
  }

  /// The bytes of a file, unchecked. The path `-` is standard input.
  /// - Throws: `cannotOpen`, `tooLarge`.
  package static func bytes(
    of path: String, mostBytes: Int = TextFile.mostBytes
  ) throws(TextFileError) -> [UInt8] {
    let (bytes, isWhole) = try head(of: path, mostBytes: mostBytes)
    guard isWhole else { throw .tooLarge(path, mostBytes: mostBytes) }
    return bytes
  }

  /// Returns the first bytes of a file after `offset`, and whether they reach its end.
  private static func head(
    of path: String, from offset: Int = 0, mostBytes: Int
  ) throws(TextFileError) -> (bytes: [UInt8], isWhole: Bool) {
    guard !path.utf8.contains(0) else { throw .cannotOpen(path, reason: "its name contains a null byte") }
    do {
      // Don't wait for a named pipe's writer when opening it, only when reading.
      let file: FileDescriptor =
        path == "-"
        ? try .standardInput.duplicate() : try .open(path, .readOnly, options: [.closeOnExec, .nonBlocking])
      defer { try? file.close() }
      file.makeBlocking()
      if offset > 0 { _ = try? file.seek(offset: Int64(offset), from: .start) }
      var bytes: [UInt8] = []
      while bytes.count <= mostBytes {
        let chunk = try file.read(upTo: 65_536)
        if chunk.isEmpty { return (bytes, true) }
        bytes += chunk
      }
      return (Array(bytes[..<mostBytes]), false)
    } catch { throw .cannotOpen(path, reason: "\(error)") }
  }
}

extension TextFile {
  /// Writes a text to a new file. It never overwrites an existing one.
  ///
  /// - Throws: `exists`, `cannotWrite`.
  package static func create(_ path: String, _ text: String) throws(TextFileError) {
    let file = try openForWriting(path, options: .exclusiveCreate)
    do {
      try fill(file, path, text)
    } catch {
      FilePath(path).removeFile()  // A partial file would block the next attempt.
      throw error
    }
  }

  /// Writes a text into whatever `path` is: a file, what a link leads to, a pipe or a device. It stays what
  /// it is, with its owner and rights.
  ///
  /// - Throws: `cannotWrite`.
  package static func write(_ path: String, _ text: String) throws(TextFileError) {
    let file = try openForWriting(path, options: [.truncate, .noControllingTerminal])
    try fill(file, path, text)
  }

  private static func openForWriting(
    _ path: String, options: FileDescriptor.OpenOptions
  ) throws(TextFileError) -> FileDescriptor {
    guard !path.utf8.contains(0) else { throw .cannotWrite(path, reason: "its name contains a null byte") }
    do {
      // The path stays a string, because `FilePath` would drop a trailing slash. Opening a named pipe waits
      // for its reader, so let a signal interrupt it.
      return try .open(
        path, .writeOnly, options: options.union([.create, .closeOnExec]), permissions: .worldReadable,
        retryOnInterrupt: false)
    } catch Errno.fileExists {
      throw .exists(path)
    } catch { throw .cannotWrite(path, reason: "\(error)") }
  }

  /// Writes the text and closes the file. Some file systems only report a full disk on close.
  private static func fill(_ file: FileDescriptor, _ path: String, _ text: String) throws(TextFileError) {
    do {
      _ = try file.closeAfter { try file.writeAll(text.utf8) }
    } catch { throw .cannotWrite(path, reason: "\(error)") }
  }
}

/// The reason why a text file cannot be read or written. `description` is the error message.
package enum TextFileError: Error, Equatable, Sendable, CustomStringConvertible {
  case cannotOpen(String, reason: String)
  /// The new file would replace an existing one.
  case exists(String)
  case cannotWrite(String, reason: String)
  case tooLarge(String, mostBytes: Int = TextFile.mostBytes)
  case empty(String)
  /// The place and value of the first invalid byte.
  case notUTF8(String, line: Int, column: Int, byte: UInt8)
  case badCharacter(String, line: Int, column: Int, Unicode.Scalar)

  package var description: String {
    switch self {
    case .cannotOpen(let path, let reason): "cannot open \(shownPath(path)): \(reason)"
    case .exists(let path): "\(shownPath(path)) already exists and won't be overwritten"
    case .cannotWrite(let path, let reason): "cannot write \(shownPath(path)): \(reason)"
    case .tooLarge(let path, let mostBytes):
      located(
        path,
        Diagnostic(
          line: 1, column: 1, "the file is larger than \(mostBytes >> 20) MiB, which is the limit"
        ))
    case .empty(let path): located(path, Diagnostic(line: 1, column: 1, "the file is empty"))
    case .notUTF8(let path, let line, let column, let byte):
      located(
        path,
        Diagnostic(
          line: line, column: column,
          "found the byte 0x\(String(byte, radix: 16, uppercase: true)), which isn't valid UTF-8; "
            + "save the text as UTF-8"
        ))
    case .badCharacter(let path, let line, let column, let scalar):
      located(
        path,
        Diagnostic(
          line: line, column: column, "found \(scalarName(scalar)); only printable characters are allowed"))
    }
  }
}

/// Returns the message for an error in a file, always in the form `file:line:column: message`.
package func located(_ path: String, _ diagnostic: Diagnostic) -> String {
  "\(shownPath(path)):\(escapingControls(diagnostic.description))"
}

/// Returns a path with `?` instead of characters that could control a terminal.
package func shownPath(_ path: String) -> String {
  String(String.UnicodeScalarView(path.unicodeScalars.map { isForbiddenInText($0) ? "?" : $0 }))
}

/// Returns a text with `\u001B` and the like instead of characters that could control a terminal. These
/// escapes are valid in JSON and EDN strings.
package func escapingControls(_ text: String, keepsNewlines: Bool = false) -> String {
  func needsEscape(_ scalar: Unicode.Scalar) -> Bool {
    isForbiddenInText(scalar) && !(keepsNewlines && scalar == "\n")
  }
  guard text.unicodeScalars.contains(where: needsEscape) else { return text }
  var escaped = ""
  for scalar in text.unicodeScalars {
    guard needsEscape(scalar) else {
      escaped.unicodeScalars.append(scalar)
      continue
    }
    for unit in scalar.utf16 {
      let digits = String(unit, radix: 16, uppercase: true)
      escaped += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
    }
  }
  return escaped
}

/// Returns the index of the first byte that is not valid UTF-8; nil if all are. Overlong forms, surrogates
/// and values over U+10FFFF are invalid.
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
