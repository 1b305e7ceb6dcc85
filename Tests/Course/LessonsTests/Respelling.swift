import Engine

/// Writes a clean file again as someone might have typed, pasted or saved it, without changing its meaning.
struct Respelling {
  private var random: Random

  init(seed: UInt64) { random = Random(seed: seed, stream: "respelling") }

  private static let units = [
    "us": ["µs", " us", " microseconds"], "ms": [" ms", "MS", " msec", " milliseconds"],
    "s": [" s", "S", "sec", " seconds"], "m": [" min", " minutes"], "h": [" h", "hr"], "d": [" days"],
  ]

  private mutating func sometimes() -> Bool { random.integer(below: 3) == 0 }

  private mutating func recased(_ word: String) -> String {
    random.element(of: [word, word, word.uppercased(), word.capitalizedFirst])
  }

  private mutating func space() -> String {
    random.element(of: [" ", " ", "  ", "\t", "\u{A0}", "\u{202F}"])
  }

  private mutating func quoted(_ string: Substring) -> String {
    let contents = string.dropFirst().dropLast()
    guard !contents.contains(where: { $0.isQuote || $0 == "#" }) else { return String(string) }
    let marks = random.element(of: ["\"\"", "“”", "''", "‘’", "„“", "””"])
    return "\(marks.prefix(1))\(contents)\(marks.suffix(1))"
  }

  private mutating func word(_ word: Substring) -> String {
    if word.first == "\"" { return quoted(word) }
    if let time = word.wholeMatch(of: /(\d[\d.]*)(us|ms|s|m|h|d)/), sometimes() {
      return time.1 + random.element(of: Self.units[String(time.2)] ?? [])
    }
    return recased(String(word)).replacing("-", with: random.element(of: ["-", "–", "−", "‑"]))
  }

  /// Respells a line of a scenario or a script.
  mutating func statement(_ line: String) -> String {
    let words = removingComment(from: line).matches(of: /"(?:\\.|[^"\\])*"|[^\s"]+/).map(\.output)
    let isCondition = ["expect", "caption", "closing", "and", "or", "->"].contains(words.first)
    if isCondition { return condition(line) }
    let keyword = words.first {
      !["at", "every", "until", "from"].contains($0) && $0.first?.isLetter == true
    }
    // Values, and the names that a line declares, keep their case.
    let kept: Range<Int> =
      if let op = words.firstIndex(of: "op") {
        op + 3..<Int.max
      } else if keyword == "nodes" {
        1..<Int.max
      } else {
        ["client", "region", "rack"].contains(keyword) ? 1..<2 : 0..<0
      }
    let isList = ["nodes", "region", "rack", "partition", "isolate"].contains(keyword)
    var result = sometimes() ? space() : ""
    for (index, text) in words.enumerated() {
      result += kept.contains(index) && text.first != "\"" ? String(text) : word(text)
      let isName = text.last?.isNumber == true && text.first?.isLetter == true
      if index + 1 < words.count { result += (isList && isName && sometimes() ? "," : "") + space() }
    }
    return result + random.element(of: ["", "", " ", "\u{A0}", "  # it's “fine”"])
  }

  /// Respells the keywords, times and strings of a line with a condition.
  mutating func condition(_ line: String) -> String {
    let parts = /"(?:\\.|[^"\\])*"|\b(?:expect|caption|and|or|not|where|count|any|pause|n\d|\d+m?s)\b/
    return line.replacing(parts.wordBoundaryKind(.simple)) { word($0.output) }
  }

  /// Respells a lesson, except for its prose.
  mutating func lesson(_ text: String) -> [String] {
    var lines = sometimes() ? ["", "<!-- a draft -->"] : []
    var fence: (kind: String, indent: String, marker: String)?
    var ruleCount = 0
    for line in text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
      if line == "---" { ruleCount += 1 }
      if line == "```", let open = fence {
        lines.append(open.indent + open.marker)
        fence = nil
      } else if let open = fence {
        lines.append(open.indent + self.line(line, inFence: open.kind))
        if open.kind != "text", sometimes() {
          lines.append(random.element(of: ["", "# later", "<!-- hm -->"]))
        }
      } else if let match = line.wholeMatch(of: /```(\w+)(.*)/) {
        let (indent, marker) = (random.element(of: ["", "  ", "   "]), random.element(of: ["```", "~~~"]))
        fence = (String(match.1), indent, marker)
        lines.append(indent + marker + recased(String(match.1)) + match.2)
      } else if line.hasPrefix("## ") {
        lines.append(
          line.replacing(" · ", with: random.element(of: [" - ", ": ", " — ", " • "]), maxReplacements: 1))
        if sometimes() { lines += ["<!-- The answer", "is secret. -->"] }
      } else {
        lines.append(ruleCount == 1 ? line.replacing(/^\w+:/) { recased(String($0.output)) } : line)
      }
    }
    return lines
  }

  private mutating func line(_ line: String, inFence kind: String) -> String {
    switch kind {
    case "scenario", "run", "solution": return statement(line)
    case "do", "show": return line.replacing(/^\w+:/) { recased(String($0.output)) }
    case "goal", "watch":
      let label = line.prefix { $0 != ":" }
      return label + condition(String(line[label.endIndex...]))
    case "quiz", "predict":
      return line.replacing(#/^- /#, with: random.element(of: ["- ", "* ", "– "]))
        .replacing(/^\s*(?:why|truth):/) { $0.output.uppercased() }
    default: return line
    }
  }

  /// Returns the bytes of a file with these lines.
  mutating func saving(_ lines: [String]) -> [UInt8] {
    let ending = random.element(of: ["\n", "\r\n", "\r"])
    let text = lines.joined(separator: ending) + random.element(of: ["", ending, ending + ending])
    return switch random.integer(below: 4) {
    case 0: Array("\u{FEFF}\(text)".utf8)
    case 1: "\u{FEFF}\(text)".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    case 2: "\u{FEFF}\(text)".utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    default: Array(text.utf8)
    }
  }
}
