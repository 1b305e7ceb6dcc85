/// A parse error and its location, printed as `line:column: message`.
public struct Diagnostic: Error, Equatable, Sendable, CustomStringConvertible {
  /// The kinds of error that a caller can say more about.
  public enum Cause: Sendable { case unknownNode, unknownSettingOrName }

  /// The 1-based line number.
  public var line: Int

  /// The 1-based column, counted in characters.
  public var column: Int

  /// What the parser expected and what it found instead.
  public var message: String

  public private(set) var cause: Cause?

  public init(line: Int, column: Int, _ message: String) {
    self.line = line
    self.column = column
    self.message = message
  }

  /// The message says as much as the cause does, so that's left out.
  public static func == (first: Diagnostic, second: Diagnostic) -> Bool {
    (first.line, first.column, first.message) == (second.line, second.column, second.message)
  }

  public func caused(by cause: Cause) -> Diagnostic {
    var diagnostic = self
    diagnostic.cause = cause
    return diagnostic
  }

  public var description: String { "\(line):\(column): \(message)" }
}

/// Returns `; did you mean "X"?` for the candidate closest to `word`, or an empty string if none is close.
public func didYouMean(_ word: String, among candidates: [String]) -> String {
  closestMatch(to: word, among: candidates).map { "; did you mean \"\($0)\"?" } ?? ""
}

/// Returns the candidate that `word` most likely misspells or abbreviates, or nil if none is close.
public func closestMatch(to word: String, among candidates: [String]) -> String? {
  guard word.unicodeScalars.count <= maxComparedLength else { return nil }
  let limit = max(1, word.unicodeScalars.count / 3)
  var best: (distance: Int, name: String)?
  for name in candidates {
    let distance = editDistance(word.lowercased(), name.lowercased())
    if distance <= limit, distance < best?.distance ?? .max { best = (distance, name) }
  }
  if best == nil, word.count >= 3,
    let name = candidates.first(where: { $0.lowercased().hasPrefix(word.lowercased()) })
  {
    best = (limit, name)
  }
  return best?.name
}

/// The longest word that gets a typo suggestion, in Unicode scalars. The limit exists because computing the
/// edit distance takes quadratic time.
private let maxComparedLength = 64

/// Returns the minimum number of insertions, deletions, substitutions and adjacent swaps that turn `a` into
/// `b`.
///
/// If the strings differ and either is longer than `maxComparedLength`, the result is `maxComparedLength`.
func editDistance(_ a: String, _ b: String) -> Int {
  let a = Array(a.unicodeScalars)
  let b = Array(b.unicodeScalars)
  guard a.count <= maxComparedLength, b.count <= maxComparedLength else {
    return a == b ? 0 : maxComparedLength
  }
  var twoRowsBack: [Int] = []
  var previousRow = Array(0...b.count)
  for (i, x) in a.enumerated() {
    var row = [i + 1]
    for (j, y) in b.enumerated() {
      var best = min(previousRow[j + 1] + 1, row[j] + 1, previousRow[j] + (x == y ? 0 : 1))
      if i > 0, j > 0, x == b[j - 1], a[i - 1] == y { best = min(best, twoRowsBack[j - 1] + 1) }
      row.append(best)
    }
    twoRowsBack = previousRow
    previousRow = row
  }
  return previousRow[b.count]
}

/// Quotes untrusted text for an error message. Truncates it to 40 Unicode scalars, and replaces characters
/// that could control the terminal with `?`.
public func quotedForMessage(_ text: some StringProtocol) -> String {
  var result = "\""
  for (index, scalar) in text.unicodeScalars.enumerated() {
    if index == 40 { return result + "...\"" }
    result.unicodeScalars.append(isForbiddenInText(scalar) ? "?" : scalar)
  }
  return result + "\""
}

extension String {
  /// The text without the zero-width joiners and non-joiners that can't be joining anything, because they're
  /// beside ASCII or at an end. Pasting leaves those behind.
  public var withoutStrayJoiners: String {
    guard unicodeScalars.contains(where: { !$0.isASCII && $0.properties.isJoinControl }) else { return self }
    var kept: UnicodeScalarView = UnicodeScalarView()
    var joiners: [Unicode.Scalar] = []
    for scalar in unicodeScalars {
      if scalar.properties.isJoinControl {
        joiners.append(scalar)
        continue
      }
      kept += (!scalar.isASCII && kept.last?.isASCII == false ? joiners : []) + [scalar]
      joiners = []
    }
    return String(kept)
  }
}

/// Returns whether a scalar is banned from input because it's invisible or could control the terminal.
///
/// This covers control characters (including tab), line and paragraph separators, bidirectional marks,
/// zero-width formatting characters and tag characters. Joiners, which are part of words, are allowed.
public func isForbiddenInText(_ scalar: Unicode.Scalar) -> Bool {
  switch scalar.value {
  case 0x20..<0x7F: false
  case 0..<0x20, 0x7F...0x9F: true
  case 0xAD, 0x61C, 0x180E, 0x200B, 0x200E, 0x200F, 0x2028...0x202E, 0x2060...0x206F: true
  case 0xFEFF, 0xFFF9...0xFFFB, 0xE0000...0xE007F: true
  default: false
  }
}
