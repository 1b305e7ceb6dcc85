/// A page's hints, which the learner reveals one at a time. The last one can be a list of commands.
struct HintLadder: Sendable {
  private static let reset = ":reset step"
  private static let separator = ", then :"

  private var rungs: [String]
  private var shownCount = 0
  private var handedOutCount = 0

  init(_ page: Page) {
    rungs = page.hints.flatMap(\.ladder)
    // The commands assume a fresh run, and the learner has probably changed theirs.
    guard page.hasOwnRun, let last = rungs.last, last.hasPrefix(":"), !last.hasPrefix(Self.reset) else {
      return
    }
    rungs[rungs.count - 1] = Self.reset + Self.separator + last.dropFirst()
  }

  var isEmpty: Bool { rungs.isEmpty }
  var hasMore: Bool { shownCount < rungs.count }
  /// The hints that the learner has asked for.
  var shown: [String] { Array(rungs.prefix(shownCount)) }

  /// The commands of the last hint; empty if that hint is prose.
  var commands: [String] {
    guard let rung = rungs.last, rung.hasPrefix(":") else { return [] }
    return rung.dropFirst().split(separator: Self.separator).map(String.init)
  }
  /// Whether the command that was handed out most recently is the last one.
  var hasHandedOutAll: Bool { handedOutCount > 0 && handedOutCount.isMultiple(of: commands.count) }

  mutating func showNext() { shownCount += 1 }

  /// Returns the next command of the last hint, such as `crash n2`, then `heal`, and then the first again.
  /// Returns nil if that hint has no commands or isn't shown yet.
  mutating func nextCommand() -> String? {
    let commands = commands
    guard !commands.isEmpty, !hasMore else { return nil }
    defer { handedOutCount += 1 }
    return commands[handedOutCount % commands.count]
  }
}
