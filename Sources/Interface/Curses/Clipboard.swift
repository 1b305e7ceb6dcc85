import Platform

/// Builds the escape sequence that copies text to the terminal's clipboard (xterm's OSC 52).
package enum Clipboard {
  /// The longest Base64 payload that terminals accept, in bytes.
  private static let maxEncodedLength = 100_000

  /// Returns the bytes to send, or nil if the text is too long.
  package static func escapeSequence(copying text: String) -> [UInt8]? {
    let encoded = Data(text.utf8).base64EncodedString()
    guard encoded.utf8.count <= maxEncodedLength else { return nil }
    return Array("\u{1B}]52;c;\(encoded)\u{7}".utf8)
  }
}
