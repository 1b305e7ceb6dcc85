import Engine
import Glibc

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
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG else { return }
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
    var status = stat()
    let offset = stat(path, &status) == 0 ? max(0, Int(status.st_size) - mostBytes) : 0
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
    // Opening a named pipe must not wait for its writer, but reading from it may wait.
    let file = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { throw .cannotOpen(path, reason: String(cString: strerror(errno))) }
    defer { close(file) }
    _ = fcntl(file, F_SETFL, fcntl(file, F_GETFL) & ~O_NONBLOCK)
    if offset > 0 { lseek(file, off_t(offset), SEEK_SET) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while bytes.count <= mostBytes {
      let count = read(file, &buffer, buffer.count)
      if count == 0 { return (bytes, true) }
      if count < 0 {
        if errno == EINTR { continue }
        throw .cannotOpen(path, reason: String(cString: strerror(errno)))
      }
      bytes += buffer[..<count]
    }
    return (Array(bytes[..<mostBytes]), false)
  }
}

extension TextFile {
  /// Writes a text to a new file. It never overwrites an existing one.
  ///
  /// - Throws: `exists`, `cannotWrite`.
  package static func create(_ path: String, _ text: String) throws(TextFileError) {
    guard !path.utf8.contains(0) else { throw .cannotWrite(path, reason: "its name contains a null byte") }
    let file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
    guard file >= 0 else {
      throw errno == EEXIST ? .exists(path) : .cannotWrite(path, reason: String(cString: strerror(errno)))
    }
    do {
      try fill(file, path, text)
    } catch {
      unlink(path)  // half a file would be in the way of the next try
      throw error
    }
  }

  /// Writes a text into whatever `path` is: a file, what a link leads to, a pipe or a device. It stays what
  /// it is, with its owner and rights.
  ///
  /// - Throws: `cannotWrite`.
  package static func write(_ path: String, _ text: String) throws(TextFileError) {
    guard !path.utf8.contains(0) else { throw .cannotWrite(path, reason: "its name contains a null byte") }
    let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOCTTY, 0o644)
    guard file >= 0 else { throw .cannotWrite(path, reason: String(cString: strerror(errno))) }
    try fill(file, path, text)
  }

  /// Writes the text and closes the file. Some disks report only then that they are full.
  private static func fill(_ file: Int32, _ path: String, _ text: String) throws(TextFileError) {
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
      if count < 0, errno != EINTR {
        let reason = String(cString: strerror(errno))
        close(file)
        throw .cannotWrite(path, reason: reason)
      }
      rest = rest.dropFirst(max(0, count))
    }
    guard close(file) == 0 else { throw .cannotWrite(path, reason: String(cString: strerror(errno))) }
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
  var index = bytes.startIndex
  while index < bytes.endIndex {
    let first = bytes[index]
    if first < 0x80 {
      index += 1
      continue
    }
    let length: Int
    var second: ClosedRange<UInt8> = 0x80...0xBF
    switch first {
    case 0xC2...0xDF: length = 2
    case 0xE0:
      length = 3
      second = 0xA0...0xBF
    case 0xED:
      length = 3
      second = 0x80...0x9F
    case 0xE1...0xEF: length = 3
    case 0xF0:
      length = 4
      second = 0x90...0xBF
    case 0xF1...0xF3: length = 4
    case 0xF4:
      length = 4
      second = 0x80...0x8F
    default: return index
    }
    guard index + length <= bytes.endIndex, second.contains(bytes[index + 1]),
      bytes[(index + 2)..<(index + length)].allSatisfy({ (0x80...0xBF).contains($0) })
    else { return index }
    index += length
  }
  return nil
}

/// The path without symbolic links; the path itself if there is no such file.
package func resolvedPath(_ path: String) -> String {
  guard let resolved = realpath(path, nil) else { return path }
  defer { free(resolved) }
  return String(cString: resolved)
}

/// The path without its last name; empty if it has only one.
package func parentFolder(of path: String) -> String {
  (path.hasPrefix("/") ? "/" : "") + path.split(separator: "/").dropLast().joined(separator: "/")
}
