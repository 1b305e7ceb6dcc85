import Platform

/// Reads standard input line by line. Unlike `readLine()`, it stops waiting when a signal is caught.
struct InputLines {
  /// The maximum length of a line in bytes. Longer lines are split.
  private static let longest = 4096
  private var waiting: ArraySlice<UInt8> = []
  private var isAtEnd = false

  /// Returns the next line without its newline, or nil at the end of the input or when a signal arrives.
  mutating func next() -> String? {
    while true {
      if let end = waiting.firstIndex(of: UInt8(ascii: "\n")) { return take(to: end, and: 1) }
      if waiting.count >= Self.longest { return take(to: waiting.startIndex + Self.longest, and: 0) }
      if isAtEnd { return waiting.isEmpty ? nil : take(to: waiting.endIndex, and: 0) }
      let input = FileDescriptor.standardInput
      guard let chunk = try? input.read(upTo: Self.longest, retryOnInterrupt: false) else { return nil }
      isAtEnd = chunk.isEmpty
      waiting += chunk
    }
  }

  /// Removes and returns the buffered text before `end`, and discards the separator that follows it.
  private mutating func take(to end: Int, and separatorLength: Int) -> String {
    defer { waiting = waiting[(end + separatorLength)...] }
    return String(decoding: waiting[..<end], as: UTF8.self)
  }
}
