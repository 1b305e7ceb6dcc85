/// Scans of a file's bytes. They're here because this module is optimized in every build, and a file can have
/// millions of them.
extension ArraySlice<UInt8> {
  package var firstNewline: Int? { firstIndex(of: UInt8(ascii: "\n")) }
  package var isPrintableASCII: Bool { allSatisfy { $0 >= UInt8(ascii: " ") && $0 <= UInt8(ascii: "~") } }
}
