import Engine

extension CommandText {
  /// Returns whether an example of the whole command would add anything to the error for a line.
  ///
  /// - Parameter column: The error's column, counted from 1.
  func needsExample(forMistakeAt column: Int, in line: String) -> Bool {
    let offset = max(0, column - 1)
    let start = String(line.prefix(offset))
    let word = String(line.dropFirst(offset).prefix { $0 != " " })
    if Self.showsFormOfArgument(after: start.split(separator: " ")) { return false }
    if word.isEmpty { return true }
    // The word is well formed, and the run is what rules it out.
    if Self.reservedNames.contains(word) || schema?.isRole(word) == true || CrashKind(rawValue: word) != nil {
      return false
    }
    // The error for a near miss suggests the right word.
    return closestMatch(to: word, among: candidates(after: start)) == nil
  }

  /// Returns whether the next argument is a link, a message or a quantity, whose errors have an example.
  private static func showsFormOfArgument(after words: [Substring]) -> Bool {
    guard let name = words.first, let kind = Command.Kind(rawValue: String(name)) else { return false }
    switch kind {
    case .link: return true
    case .clock: return words.count > 1
    case .cut, .restore: return words.count == 1
    case .clog: return words.count == 1 || words.last == "for"
    case .freeze: return words.last == "for"
    default: return CommandParser.Target(commandName: name) == .message
    }
  }

  /// Returns the words that a mistake after some text may have been meant as.
  private func candidates(after text: String) -> [String] {
    var words: [String] = roster.names + roster.groups.map(\.name)
    for continuation in continuations(after: text) {
      switch continuation {
      case .word(let word): words.append(word)
      case .parameter: words += schema?.parameters.map(\.name) ?? []
      default: break
      }
    }
    return words
  }
}
