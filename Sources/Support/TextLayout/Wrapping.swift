/// Breaks a paragraph into lines at its spaces, and keeps all its other characters. For text with markup, use
/// `TextFlow`.
///
/// - Parameters:
///   - width: The number of columns, including the indent.
///   - indent: The number of spaces before every line.
///   - splitsWords: Whether a word that's too long for a line is split. If not, it sticks out so that it can
///     be copied, and text in backticks counts as one word.
public func wrapped(
  _ paragraph: some StringProtocol, width: Int, indent: Int = 0, splitsWords: Bool = false
) -> [String] {
  let scalars = Array(paragraph.unicodeScalars)
  let room = max(1, width - indent)
  let code = splitsWords ? [] : codeSpans(in: scalars)
  let spaces = scalars.indices.filter { index in scalars[index] == " " && !code.contains { $0 ~= index } }
  var lines: [ArraySlice<Unicode.Scalar>] = []
  var start = 0
  while true {
    let limit = max(start + 1, scalars[start...].prefix(fitting: room, by: \.columns).endIndex)
    guard limit < scalars.count else { break }
    let overflowEnd = splitsWords ? limit : spaces.first { $0 > limit }
    guard let end = spaces.last(where: { $0 > start && $0 <= limit }) ?? overflowEnd else { break }
    lines.append(scalars[start..<end])
    start = scalars[end] == " " ? end + 1 : end
  }
  if start < scalars.count || lines.isEmpty { lines.append(scalars[start...]) }
  return lines.map { String(repeating: " ", count: indent) + String(String.UnicodeScalarView($0)) }
}

/// Returns the ranges between pairs of backticks. Several in a row, as in a fence, don't count.
private func codeSpans(in scalars: [Unicode.Scalar]) -> [Range<Int>] {
  func isBacktick(_ index: Int) -> Bool { scalars.indices.contains(index) && scalars[index] == "`" }
  let marks = scalars.indices.filter { isBacktick($0) && !isBacktick($0 - 1) && !isBacktick($0 + 1) }
  return stride(from: 1, to: marks.count, by: 2).map { marks[$0 - 1]..<marks[$0] }
}
