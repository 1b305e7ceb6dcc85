import Engine
import Foundation
import Testing

@testable import Sessions

@Suite struct TextFileTests {
  private func read(_ bytes: [UInt8], allowsPartialLastLine: Bool = false) throws(TextFileError) -> TextFile {
    try TextFile(bytes, path: "f.txt", allowsPartialLastLine: allowsPartialLastLine)
  }

  private func errorMessage(_ bytes: [UInt8]) -> String {
    do throws(TextFileError) {
      return "read as \(try read(bytes).lines)"
    } catch {
      return error.description
    }
  }

  private func errorMessage(_ text: String) -> String { errorMessage(Array(text.utf8)) }

  @Test func `lines can end in LF, CRLF or CR`() throws {
    let file = try read(Array("\u{FEFF}a\r\nb\tü\n\nlast".utf8))
    #expect(file.lines == ["a", "b\tü", "", "last"] && file.hasPartialLastLine)
    #expect(file.text == "a\nb\tü\n\nlast")
    #expect(try read(Array("a\n".utf8)).text == "a\n")
    #expect(try read(Array("a\r\rb\u{200B}\r\r\nc\r".utf8)).text == "a\n\nb\nc\n")
  }

  @Test func `each kind of invalid file has its own error message`() {
    #expect(errorMessage([]) == "f.txt:1:1: the file is empty")
    #expect(
      errorMessage([0x61, 0x0A, 0x62, 0xFF])
        == "f.txt:2:1: this line isn't valid UTF-8; save the file as plain text in UTF-8")
    let rule = "only printable characters are allowed"
    #expect(errorMessage("a\nb\u{1B}[2J") == "f.txt:2:2: found the character U+001B; \(rule)")
    #expect(
      errorMessage("\0")
        == "f.txt:1:1: found the character U+0000; \(rule), so save the file as plain text in UTF-8")
    #expect(errorMessage("ab\u{9B}") == "f.txt:1:3: found the character U+009B; \(rule)")
    #expect(errorMessage("ab\u{202E}") == "f.txt:1:3: found the character U+202E; \(rule)")
    #expect(errorMessage("ü\u{2066}") == "f.txt:1:2: found the character U+2066; \(rule)")
    #expect(
      errorMessage([UInt8](repeating: 0x61, count: (16 << 20) + 1))
        == "f.txt:1:1: the file is larger than 16 MiB, which is the limit")
    #expect(locatedMessage("a\u{1B}.txt", Diagnostic(line: 1, column: 2, "x")) == "a?.txt:1:2: x")
  }

  @Test func `invalid UTF-8 is refused`() {
    let invalidSequences: [[UInt8]] = [
      [0x80], [0xC0, 0x80], [0xC3], [0xE0, 0x80, 0x80], [0xED, 0xA0, 0x80], [0xF4, 0x90, 0x80, 0x80], [0xF5],
      [0xE2, 0x82], [0xF0, 0x9F, 0x98], [0xC3, 0x61],
    ]
    for bytes in invalidSequences {
      #expect(throws: TextFileError.notUTF8("f.txt", line: 1)) { try read([0x61] + bytes) }
    }
    #expect(throws: Never.self) { try read(Array("aü€😀\u{10FFFF}\u{D7FF}".utf8)) }
  }

  @Test func `a file is read as its byte-order mark says, and otherwise only as UTF-8`() throws {
    let path = NSTemporaryDirectory() + "netsplit-\(UUID().uuidString).txt"
    defer { try? FileManager.default.removeItem(atPath: path) }
    func lines(_ bytes: [UInt8], isCut: Bool = false) throws -> [String] {
      try Data(bytes).write(to: URL(filePath: path))
      return try TextFile(reading: path, allowsPartialLastLine: isCut).lines
    }
    #expect(try lines([0xFF, 0xFE, 0xE9, 0]) == ["é"] && lines([0xFE, 0xFF, 0, 0xE9]) == ["é"])
    #expect(throws: TextFileError.notUTF8(path, line: 2)) { try lines([0x61, 0x0A, 0xE9, 0x0A]) }
    #expect(throws: TextFileError.self) { try lines([0, 0, 0, 0xFE]) }
    #expect(try lines([0x61, 0x0A, 0xC3], isCut: true).first == "a")
  }

  @Test func `a joiner is dropped beside ASCII, and kept where it has a meaning`() throws {
    #expect(try read(Array("a\u{200D}b\u{200C}".utf8)).lines == ["ab"])
    #expect(try read(Array("👩\u{200D}💻\u{200D}\u{200C}!".utf8)).lines == ["👩\u{200D}💻!"])
  }

  @Test func `a partial last line can end in the middle of a character`() throws {
    let file = try read([0x61, 0x0A, 0x62, 0xC3], allowsPartialLastLine: true)
    #expect(file.lines.count == 2 && file.hasPartialLastLine)
    #expect(throws: TextFileError.self) { try read([0x61, 0xC3, 0x0A, 0x62], allowsPartialLastLine: true) }
  }

  @Test func `the error says why a file can't be opened`() throws {
    func openError(_ path: String) -> String {
      do throws(TextFileError) {
        return "read as \(try TextFile(reading: path))"
      } catch {
        return error.description
      }
    }
    #expect(openError("/no/such/file") == "cannot open /no/such/file: No such file or directory")
    #expect(openError("/").hasPrefix("cannot open /: Is a directory"))
    #expect(openError("a\0b") == "cannot open a?b: its name contains a null byte")
    #expect(openError("/dev/zero") == "/dev/zero:1:1: the file is larger than 16 MiB, which is the limit")
    let path = NSTemporaryDirectory() + "netsplit-\(UUID().uuidString).txt"
    try Data("4s heal\n".utf8).write(to: URL(fileURLWithPath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    #expect(try TextFile(reading: path).lines == ["4s heal"])
  }
}
