import Engine
import TUI
import Wording

/// A list in one line: its items where there is room, else a mark for each and the newest in words.
struct Strip {
  let items: [Value]
  init(_ items: [Value]) { self.items = items }

  func text(width: Int) -> String {
    guard !items.isEmpty else { return "·".fitted(to: width) }
    let flags = items.compactMap { item in
      if case .bool(let isSet) = item { isSet } else { nil }
    }
    if flags.count == items.count { return marks(flags, width: width) }
    if isOfShares { return items.suffix(width).map(Self.mark).joined() }
    let words = items.map(brief)
    let all = words.joined(separator: " ")
    if all.columns <= width { return all }
    let count = items.count
    if let last = words.last, count + last.columns <= width {
      return String(repeating: "■", count: count - 1) + " " + last
    }
    if let last = words.last, count + 4 <= width {
      let marks = count > 1 ? String(repeating: "■", count: count - 1) + " " : ""
      return marks + last.fitted(to: width - marks.columns)
    }
    return marks(Array(repeating: true, count: count), width: width)
  }
  /// Whether it says of each item how much there was. Then it has a mark for each, and the newest are shown.
  var isOfShares: Bool {
    !items.isEmpty && items.allSatisfy { if case .percent = $0 { true } else { false } }
  }
  private static func mark(_ share: Value) -> String {
    switch share {
    case .percent(ppm: 0): "□"
    case .percent(ppm: 1_000_000): "■"
    default: "▒"
    }
  }
  private func marks(_ flags: [Bool], width: Int) -> String {
    if flags.count <= width { return flags.map { $0 ? "■" : "□" }.joined() }
    let count = " \(flags.count)"
    return String(repeating: "■", count: max(0, width - count.columns)) + count
  }
}

extension MessageView {
  /// What a message may be called on the screen.
  var labels: MessageLabels {
    let copy = name.copy.map { String(repeating: "'", count: min(2, max(1, $0))) } ?? ""
    let first = payload.parts.first.flatMap { $0.words.columns <= 12 ? $0 : nil }
    return MessageLabels(kind: name.kind, first: first, copy: copy)
  }
}

/// `heartbeat epoch=2`, `heartbeat`, `epoch=2`: the names of a message by what it carries first, in the
/// words of the list of events. The name of a copy ends with a stroke.
struct MessageLabels {
  let kind: String
  let first: Payload.Part?
  let copy: String

  /// All of them, the best first. Where many messages are on their way, their bare values tell them apart,
  /// and more would cover the links.
  func inOrder(preferringValue: Bool) -> [String] {
    guard let first else { return [kind + copy] }
    let value = first.words
    let labelled = first.label.map { "\($0)=\(value)" } ?? value
    let both = "\(kind) \(labelled)\(copy)"
    return preferringValue ? [value + copy, both, kind + copy] : [both, kind + copy, labelled + copy]
  }
}

extension String {
  package var capitalisedFirst: String { prefix(1).uppercased() + dropFirst() }

  /// As much as fits, up to the end of a word outside of brackets, and the sign that there is more.
  package func cut(to width: Int) -> String {
    guard columns > width else { return self }
    var depth = 0
    var end: Index?
    var column = 0
    for index in indices {
      guard column + 2 <= width else { break }
      if self[index] == " ", depth == 0 { end = index }
      if "([".contains(self[index]) { depth += 1 }
      if ")]".contains(self[index]) { depth = max(0, depth - 1) }
      column += 1
    }
    guard let end, end > startIndex else { return fitted(to: width) }
    let kept = self[..<end]
    return kept.hasSuffix(",") || kept.hasSuffix(":") ? kept.dropLast() + " …" : kept + " …"
  }
}
