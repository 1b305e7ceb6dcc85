import Engine
import TUI
import Wording

/// Lays out the fields on a node's card as `name value` pairs in a limited number of rows.
struct CardFields {
  private(set) var lines: [[CardSpan]] = []

  /// The number of fields that didn't fit.
  private(set) var hiddenCount = 0

  /// Fits as many fields as possible into `rows`. Before dropping any field, it tries to abbreviate text
  /// values so that they share the last row.
  init(_ fields: [Field], width: Int, rows: Int, labelStyle: Style) {
    func packed(_ count: Int) -> [[CardSpan]] {
      Self.packed(Array(fields.prefix(count)), width: width, labelStyle: labelStyle)
    }
    guard packed(fields.count).count > rows else {
      lines = packed(fields.count)
      return
    }
    let leadingCount = fields.indices.last { packed($0).count < rows } ?? 0
    if rows > 0, let sharedRow = Self.squeezedRow(fields[leadingCount...], width: width) {
      lines = packed(leadingCount) + [[sharedRow]]
      return
    }
    let count = fields.indices.last { packed($0).count <= rows } ?? 0
    lines = packed(count)
    hiddenCount = fields.count - count
  }

  /// Squeezes several text values into one row, without their names. Returns nil if they aren't text or don't
  /// fit.
  ///
  /// If enough of the last value would remain, only that one is truncated (`book or hat…`). Otherwise each
  /// value is reduced to its first word (`tea… cake…`).
  private static func squeezedRow(_ fields: ArraySlice<Field>, width: Int) -> CardSpan? {
    let values = fields.map { abbreviated($0.value) }
    let leadingText = values.dropLast().joined(separator: " ")
    if values.count > 1, values.allSatisfy(startsWithWord), leadingText.columns + 7 <= width {
      return CardSpan(leadingText + " " + values[values.count - 1], width: width)
    }
    let firstWords = values.compactMap { value -> String? in
      guard let first = value.split(separator: " ").first, startsWithWord(first) else { return nil }
      return first == value ? value : "\(first)…"
    }
    let line = firstWords.joined(separator: " ")
    guard firstWords.count == fields.count, line.columns <= width else { return nil }
    return CardSpan(line, isTruncated: firstWords.last != values.last)
  }

  /// Returns whether a value makes sense without its name. Its type can't tell us, because systems also
  /// report quantities as text, such as `+30 ms`.
  private static func startsWithWord(_ value: some StringProtocol) -> Bool { value.first?.isLetter == true }

  /// Packs fields into rows, with several in a row if they fit.
  ///
  /// - Parameter spareRows: The number of extra rows available for names that don't fit next to their values.
  static func packed(_ fields: [Field], width: Int, spareRows: Int = 0, labelStyle: Style) -> [[CardSpan]] {
    guard width > 0 else { return [] }
    var lines: [[CardSpan]] = []
    var freeWidth = 0
    var spareRows = spareRows
    for field in fields {
      var (label, value, hasFullName) = labelAndValue(of: field, width: width)
      if !hasFullName, spareRows > 0, field.name.columns <= width {
        lines.append([CardSpan(field.name, labelStyle)])
        spareRows -= 1
        freeWidth = 0
        label = ""
        value = Self.value(of: field, width: width)
      }
      let spans = [
        CardSpan(label, labelStyle, isTruncated: !hasFullName && !label.isEmpty),
        CardSpan(value, width: max(1, width - label.columns)),
      ]
      let length = label.columns + min(value.columns, max(1, width - label.columns))
      if length + 2 <= freeWidth, !lines.isEmpty {
        lines[lines.count - 1] += [CardSpan("  ")] + spans
        freeWidth -= length + 2
      } else {
        lines.append(spans)
        freeWidth = width - length
      }
    }
    return lines
  }

  /// Returns a field's label and value. If both don't fit, text loses its label, while a number keeps an
  /// abbreviated one because it would be meaningless alone.
  private static func labelAndValue(of field: Field, width: Int) -> (
    label: String, value: String, hasFullName: Bool
  ) {
    let name = field.name
    let fullValue = abbreviated(field.value)
    if name.columns + 1 + fullValue.columns <= width { return (name + " ", fullValue, true) }
    let value = Self.value(of: field, width: width)
    let nameWidth = width - value.columns - 2
    guard nameWidth >= 2, !value.isEmpty, !startsWithWord(value) else { return ("", value, false) }
    return (name.prefix(nameWidth) + "… ", value, false)
  }

  /// Returns a field's value as text. A `key=value` pair that's too wide is reduced to its value.
  private static func value(of field: Field, width: Int) -> String {
    let value = abbreviated(field.value)
    let parts = value.split(separator: "=")
    return value.columns > width && parts.count == 2 ? String(parts[1]) : value
  }
}
