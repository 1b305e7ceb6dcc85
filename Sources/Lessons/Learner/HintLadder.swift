/// A page's hints, which the learner reveals one at a time. The last one can be a list of commands.
struct HintLadder: Sendable {
  private static let reset = ":reset step"
  private static let separator = ", then :"

  private var rungs: [String]
  private var shownCount = 0
  private var handedOutCount = 0

  init(_ page: Page) {
    rungs = page.hints.flatMap(\.ladder)
    // The hint's commands assume a fresh run, and the learner has probably changed theirs, so reset first.
    guard page.hasOwnRun, let lastHint = rungs.last, lastHint.hasPrefix(":"), !lastHint.hasPrefix(Self.reset)
    else {
      return
    }
    rungs[rungs.count - 1] = Self.reset + Self.separator + lastHint.dropFirst()
  }

  var isEmpty: Bool { rungs.isEmpty }
  var hasMore: Bool { shownCount < rungs.count }
  /// The hints that the learner has asked for.
  var shown: [String] { Array(rungs.prefix(shownCount)) }

  /// The commands in the last hint, or an empty array if that hint is prose.
  var commands: [String] {
    guard let lastHint = rungs.last, lastHint.hasPrefix(":") else { return [] }
    return lastHint.dropFirst().split(separator: Self.separator).map(String.init)
  }

  /// Whether `nextCommand()` has just returned the last command.
  var hasHandedOutAll: Bool { handedOutCount > 0 && handedOutCount.isMultiple(of: commands.count) }

  mutating func showNext() { shownCount += 1 }

  /// Returns the next command from the last hint, wrapping around at the end. Returns nil if that hint is
  /// prose or hasn't been revealed.
  mutating func nextCommand() -> String? {
    let commands = commands
    guard !commands.isEmpty, !hasMore else { return nil }
    defer { handedOutCount += 1 }
    return commands[handedOutCount % commands.count]
  }
}
