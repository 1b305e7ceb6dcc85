/// One position on the screen: a Unicode scalar, any marks that combine with it, and a style. A double-width
/// character takes two cells, of which the second is its `continuation`.
///
/// A cell replaces an unprintable scalar with `?`, so untrusted text can't send an escape sequence to the
/// terminal.
package struct Cell: Hashable, Sendable {
  /// Packed into one word, so that comparing and copying are fast. Starting at the low bit: the scalar (24
  /// bits), `columns` (8), the foreground plus 1 (12), the background plus 1 (12), and the attributes (8).
  private var bits: UInt64
  /// Up to three combining marks of 21 bits each, starting at the low bit.
  package private(set) var marks: UInt64 = 0

  private static let markShifts: [UInt64] = [0, 21, 42]
  package static let blank = Cell(" ")

  package init(_ scalar: Unicode.Scalar, _ style: Style = .plain) {
    let width = (0x20...0x7E).contains(scalar.value) ? 1 : scalar.printedWidth ?? 0
    let shown: Unicode.Scalar = width > 0 ? scalar : "?"
    bits = UInt64(shown.value) | UInt64(max(1, width)) << 24 | Self.bits(of: style)
  }

  /// Returns a cell for each column of `text`.
  package static func row(_ text: String, _ style: Style = .plain) -> [Cell] {
    var cells: [Cell] = []
    cells.reserveCapacity(text.utf8.count)
    var lastStart = 0
    for scalar in text.unicodeScalars {
      if scalar.columns == 0 {
        for index in lastStart..<cells.count { cells[index].add(mark: scalar) }
        continue
      }
      let cell = Cell(scalar, style)
      lastStart = cells.count
      cells.append(cell)
      if cell.columns == 2 { cells.append(cell.continuation) }
    }
    return cells
  }

  /// The character without its marks. Setting it removes them.
  package var scalar: Unicode.Scalar {
    get { Unicode.Scalar(UInt32(bits & 0xFF_FFFF)) ?? "?" }
    set { self = Cell(newValue, style) }
  }

  /// The width of `text`: usually 1, but 2 for a double-width character and 0 for its continuation.
  package var columns: Int { Int(bits >> 24 & 0xFF) }

  /// The character with its marks, or nothing for a continuation.
  package var text: String {
    guard columns > 0 else { return "" }
    var text = String(scalar)
    for shift in Self.markShifts where marks >> shift != 0 {
      text.unicodeScalars.append(Unicode.Scalar(UInt32(marks >> shift & 0x1F_FFFF)) ?? "?")
    }
    return text
  }

  /// The right half of a double-width character. It repeats the left, so the two always change together.
  var continuation: Cell {
    var cell = self
    cell.bits &= ~0xFF00_0000
    return cell
  }

  package var style: Style {
    get {
      Style(
        foreground: Int16(truncatingIfNeeded: bits >> 32 & 0xFFF) - 1,
        background: Int16(truncatingIfNeeded: bits >> 44 & 0xFFF) - 1,
        attributes: Style.Attributes(rawValue: UInt32(truncatingIfNeeded: bits >> 56)))
    }
    set { bits = bits & 0xFFFF_FFFF | Self.bits(of: newValue) }
  }

  private static func bits(of style: Style) -> UInt64 {
    let foreground = style.foreground + 1
    let background = style.background + 1
    return (UInt64(truncatingIfNeeded: foreground) & 0xFFF) << 32
      | (UInt64(truncatingIfNeeded: background) & 0xFFF) << 44
      | (UInt64(style.attributes.rawValue) & 0xFF) << 56
  }

  private mutating func add(mark: Unicode.Scalar) {
    // In some terminals, a variation selector, a joiner or a skin tone changes the width of its character.
    guard !mark.properties.isVariationSelector, !mark.properties.isJoinControl,
      !mark.properties.isEmojiModifier,
      let shift = Self.markShifts.first(where: { marks >> $0 == 0 })
    else { return }
    marks |= UInt64(mark.value) << shift
  }
}
