/// Builds the escape sequence that copies text to the terminal's clipboard (xterm's OSC 52).
package enum Clipboard {
  /// The longest Base64 payload that terminals accept, in bytes.
  private static let most = 100_000

  /// Returns the bytes to send, or nil if the text is too long.
  package static func command(_ text: String) -> [UInt8]? {
    let encoded = base64(Array(text.utf8))
    guard encoded.count <= most else { return nil }
    let bell: UInt8 = 7
    return Array("\u{1B}]52;c;".utf8) + encoded + [bell]
  }

  private static func base64(_ bytes: [UInt8]) -> [UInt8] {
    let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
    var result: [UInt8] = []
    result.reserveCapacity((bytes.count + 2) / 3 * 4)
    for start in stride(from: 0, to: bytes.count, by: 3) {
      let group = bytes[start..<min(start + 3, bytes.count)]
      let bits = group.reduce(0) { $0 << 8 | Int($1) } << (8 * (3 - group.count))
      for index in 0..<4 {
        result.append(index <= group.count ? alphabet[bits >> (18 - 6 * index) & 63] : UInt8(ascii: "="))
      }
    }
    return result
  }
}
