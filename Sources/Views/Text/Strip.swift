import Engine
import TUI
import Wording

/// A one-line summary of a list, such as a node's log, for the node's box in the cluster diagram.
///
/// The strip shows the items' text if it fits. Otherwise it shows a block for each item, with the newest item
/// as text if there's space. Booleans and percentages are always shown as blocks.
struct Strip {
  let items: [Value]
  init(_ items: [Value]) { self.items = items }

  func span(width: Int, style: Style) -> CardSpan {
    guard !items.isEmpty else { return CardSpan("·", style, width: width) }
    let flags = items.compactMap { item in
      if case .bool(let isSet) = item { isSet } else { nil }
    }
    if flags.count == items.count { return CardSpan(blocks(for: flags, width: width), style) }
    if isPercentages { return CardSpan(items.suffix(width).map(Self.block).joined(), style) }
    let itemTexts = items.map(abbreviated)
    let fullText = itemTexts.joined(separator: " ")
    if fullText.columns <= width { return CardSpan(fullText, style) }
    let count = items.count
    if let last = itemTexts.last, count + last.columns <= width {
      return CardSpan(String(repeating: "■", count: count - 1) + " " + last, style)
    }
    if let last = itemTexts.last, count + 4 <= width {
      let prefix = count > 1 ? String(repeating: "■", count: count - 1) + " " : ""
      return CardSpan(prefix + last, style, width: width)
    }
    return CardSpan(blocks(for: Array(repeating: true, count: count), width: width), style)
  }

  /// Whether every item is a percentage. Such a list gets one shaded block per item, and keeps only the
  /// newest items if they don't all fit.
  var isPercentages: Bool {
    !items.isEmpty && items.allSatisfy { if case .percent = $0 { true } else { false } }
  }

  private static func block(for percentage: Value) -> String {
    switch percentage {
    case .percent(ppm: 0): "□"
    case .percent(ppm: 1_000_000): "■"
    default: "▒"
    }
  }

  /// Returns a filled or empty block for each flag, or a row of blocks followed by the count if they don't
  /// fit.
  private func blocks(for flags: [Bool], width: Int) -> String {
    if flags.count <= width { return flags.map { $0 ? "■" : "□" }.joined() }
    let suffix = " \(flags.count)"
    return String(repeating: "■", count: max(0, width - suffix.columns)) + suffix
  }
}
