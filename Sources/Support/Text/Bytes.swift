/// Scans of a file's bytes. They're here because this module is optimized in every build, and a file can have
/// millions of them.
extension ArraySlice<UInt8> {
  package var firstNewline: Int? { firstIndex(of: UInt8(ascii: "\n")) }
  package var isPrintableASCII: Bool { allSatisfy { $0 >= UInt8(ascii: " ") && $0 <= UInt8(ascii: "~") } }
}

extension [UInt8] {
  /// The text with `\n` for each line ending, whether that was `\r\n`, `\r\r\n` or `\r` alone.
  package var withUnixLineEndings: [UInt8] {
    let (newline, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))
    guard contains(carriageReturn) else { return self }
    var result: [UInt8] = []
    result.reserveCapacity(count)
    var returnCount = 0
    for byte in self {
      if byte == carriageReturn {
        returnCount += 1
        continue
      }
      if byte != newline, returnCount > 0 { result += repeatElement(newline, count: returnCount) }
      returnCount = 0
      result.append(byte)
    }
    return result + repeatElement(newline, count: returnCount)
  }
}
