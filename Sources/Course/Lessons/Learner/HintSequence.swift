/// A page's hints, which the learner reveals one at a time. The last hint may spell out the solution as
/// commands, such as `:crash n1, then :heal`.
struct HintSequence: Sendable {
  private static let resetCommand = ":reset step"
  private static let separator = ", then :"

  private var texts: [String]
  private var revealedCount = 0
  /// The number of commands that `nextCommand()` has returned.
  private var issuedCommandCount = 0

  init(_ page: Page) {
    texts = page.hints.flatMap(\.texts)
    // The hint's commands assume a fresh run, but the learner has probably modified the run, so reset it
    // first.
    guard page.hasOwnRun, let lastHint = texts.last, lastHint.hasPrefix(":"),
      !lastHint.hasPrefix(Self.resetCommand)
    else {
      return
    }
    texts[texts.count - 1] = Self.resetCommand + Self.separator + lastHint.dropFirst()
  }

  var isEmpty: Bool { texts.isEmpty }
  var hasMore: Bool { revealedCount < texts.count }
  /// The hints that the learner has asked for.
  var revealedHints: [String] { Array(texts.prefix(revealedCount)) }

  /// The commands in the last hint, or an empty array if that hint is prose.
  var commands: [String] {
    guard let lastHint = texts.last, lastHint.hasPrefix(":") else { return [] }
    return lastHint.dropFirst().split(separator: Self.separator).map(String.init)
  }

  /// Whether `nextCommand()` has just returned the last command.
  var isAtLastCommand: Bool { issuedCommandCount > 0 && issuedCommandCount.isMultiple(of: commands.count) }

  mutating func revealNext() { revealedCount += 1 }

  /// Returns the next command from the last hint, wrapping around at the end. Returns nil if that hint is
  /// prose or hasn't been revealed.
  mutating func nextCommand() -> String? {
    let commands = commands
    guard !commands.isEmpty, !hasMore else { return nil }
    defer { issuedCommandCount += 1 }
    return commands[issuedCommandCount % commands.count]
  }
}
