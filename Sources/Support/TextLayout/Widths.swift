import CPlatform
import Text

extension Unicode.Scalar {
  /// The widths of every scalar up to the end of braille. A screen asks for thousands of these.
  private static let commonWidths = (0...0x28FF).map(platform_character_width)

  /// The number of columns that a terminal gives the scalar: 0 for a combining mark, and 2 for most of
  /// Chinese, Japanese and Korean. It's nil if the scalar isn't safe to print.
  public var printedWidth: Int? {
    if isForbiddenInText(self) { return nil }
    if isASCII { return 1 }
    // Only some terminals join emoji, or merge a skin tone into one, so the screen leaves both out.
    if value >= 0x200C, properties.isJoinControl || properties.isEmojiModifier { return 0 }
    let width =
      value < Self.commonWidths.count ? Self.commonWidths[Int(value)] : platform_character_width(value)
    return width < 0 ? nil : Int(width)
  }

  /// The number of columns on the screen, where an unprintable scalar is replaced with `?`.
  public var columns: Int { printedWidth ?? 1 }
}

extension String {
  /// The number of columns that the string takes on the screen.
  public var columns: Int {
    // Fast path: most text is ASCII, which needs no decoding.
    let isASCII = utf8.withContiguousStorageIfAvailable { bytes in bytes.allSatisfy { $0 < 0x80 } }
    return isASCII == true ? utf8.count : unicodeScalars.reduce(0) { $0 + $1.columns }
  }

  /// Truncates the string to at most `width` columns, ending with `ellipsis` if anything was removed.
  public func truncated(to width: Int, ellipsis: Unicode.Scalar = "…") -> String {
    if columns <= width { return self }
    guard width > 0 else { return "" }
    return String(unicodeScalars.prefix(fitting: width - 1, by: \.columns)) + String(ellipsis)
  }

  /// Pads the string with trailing spaces to `width` columns.
  public func padded(to width: Int) -> String {
    self + String(repeating: " ", count: max(0, width - columns))
  }

  /// Pads the string with leading spaces to `width` columns.
  public func rightAligned(to width: Int) -> String { "".padded(to: width - columns) + self }
}

extension Collection {
  /// Returns the longest prefix that fits in `width` columns, given the columns that each element takes.
  public func prefix(fitting width: Int, by columns: (Element) -> Int) -> SubSequence {
    var total = 0
    return prefix { element in
      total += columns(element)
      return total <= width
    }
  }
}
