import Platform

/// Reads the lines of standard input one by one. A caught signal ends the wait for a line.
struct InputLines {
  /// The maximum length of a line in bytes. Longer lines are split.
  private static let longest = 4096
  private var waiting: ArraySlice<UInt8> = []
  private var isAtEnd = false

  /// The next line without its line break; nil at the end of the input, or when a signal arrived.
  mutating func next() -> String? {
    while true {
      if let end = waiting.firstIndex(of: 0x0A) { return take(to: end, and: 1) }
      if waiting.count >= Self.longest { return take(to: waiting.startIndex + Self.longest, and: 0) }
      if isAtEnd { return waiting.isEmpty ? nil : take(to: waiting.endIndex, and: 0) }
      let input = FileDescriptor.standardInput
      guard let chunk = try? input.read(upTo: Self.longest, retryOnInterrupt: false) else { return nil }
      isAtEnd = chunk.isEmpty
      waiting += chunk
    }
  }

  private mutating func take(to end: Int, and more: Int) -> String {
    defer { waiting = waiting[(end + more)...] }
    return String(decoding: waiting[..<end], as: UTF8.self)
  }
}
