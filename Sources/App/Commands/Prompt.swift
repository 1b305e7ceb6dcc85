import Views
import Checkers
import Engine
import Sessions
import Wording

/// The command line: what is typed, where the cursor is, and what was wrong with it.
package struct Prompt: Equatable, Sendable {
  package var text: String
  /// In characters from the left.
  package var cursor: Int
  package var problem: Diagnostic?
  /// Which line of the history is shown; nil: the one being typed.
  var recalled: Int?
  /// Whether the line is one of a lesson's solution.
  var isHint = false
  /// The line as it was pasted; nil when somebody typed it.
  private(set) var pasted: String?
  /// The most characters of a line.
  static let longest = 400

  package init(_ text: String = "") {
    self.text = text
    cursor = text.count
  }
  init(pasted line: String) {
    self.init(line)
    pasted = line
  }

  mutating func insert(_ character: Character) {
    guard text.count < Self.longest else { return }
    // An accent joins the character before it, so the place is counted from the end.
    let behind = text.count - cursor
    text.insert(character, at: text.index(text.startIndex, offsetBy: cursor))
    cursor = max(0, text.count - behind)
    problem = nil
  }
  mutating func deleteBack() {
    guard cursor > 0 else { return }
    text.remove(at: text.index(text.startIndex, offsetBy: cursor - 1))
    cursor = min(cursor - 1, text.count)
    problem = nil
  }
  mutating func deleteForward() {
    guard cursor < text.count else { return }
    move(by: 1)
    deleteBack()
  }
  /// Deletes the word before the cursor and any spaces after that word, like Ctrl-W in a shell.
  mutating func deleteWordBack() {
    while text.prefix(cursor).last == " " { deleteBack() }
    while let last = text.prefix(cursor).last, last != " " { deleteBack() }
  }
  mutating func move(by step: Int) { cursor = (cursor + step).clamped(toLast: text.count) }
  mutating func replace(with line: String) {
    text = line
    cursor = line.count
    problem = nil
  }

  /// The word under completion: from the last blank to the end.
  private var stem: Substring {
    text[(text.lastIndex(of: " ").map { text.index(after: $0) } ?? text.startIndex)...]
  }

  /// What can follow: the words that the grammar of commands looks for next, and names that this run knows.
  package func completions(in play: Play) -> [String] {
    // A replay ends in a command of its own.
    if text.hasPrefix("replay "), let with = text.firstRange(of: " with ") {
      return Prompt(String(text[with.upperBound...])).completions(in: play)
    }
    let before = String(text.dropLast(stem.count))
    let all = play.text.continuations(after: before) + ViewCommand.continuations(after: before)
    var seen: Set<String> = []
    return all.flatMap { Self.words(for: $0, after: before, in: play) }
      .filter { $0.hasPrefix(stem) && $0 != stem && seen.insert($0).inserted }
  }

  private static func words(
    for continuation: Continuation, after text: String, in play: Play
  ) -> [String] {
    switch continuation {
    case .word(let word): [word]
    case .endpoint: play.roster.names
    case .messageInFlight: play.world.flights.map { play.text.print($0.name) }
    case .operation:
      OrderJudge(play.world).operations.indices.map(GivenOrder.letter).filter { letter in
        !text.split(separator: " ").contains { $0 == letter }
      }
    case .parameter: play.dials.map(\.name)
    case .run: play.runNames
    case .goal: play.lesson?.goalIDs ?? []
    case .table: play.world.schema.tables.map(\.name)
    case .panel: play.workspace.tabOrder(in: play.context).map(\.rawValue)
    }
  }

  /// Completes the word as far as all candidates agree.
  mutating func complete(in play: Play) {
    let all = completions(in: play)
    guard let first = all.first else { return }
    var common = first
    for candidate in all.dropFirst() {
      common = String(zip(common, candidate).prefix { $0 == $1 }.map(\.0))
    }
    let completed = common.count > stem.count ? common : first
    replace(with: text.dropLast(stem.count) + completed + (all.count == 1 ? " " : ""))
  }
}

/// A small list to choose from; a choice is a command line, which the prompt completes where it is
/// unfinished.
package struct Choice: Equatable, Sendable {
  package struct Row: Equatable, Sendable {
    package var title: String
    package var detail: String
    /// What is run; ending in a blank it is put into the prompt.
    package var line: String
    /// What the status line says while this row is selected, instead of the hint.
    var about: String?
  }
  package var title: String
  package var rows: [Row]
  package var selected = 0
  /// What Enter does, for the status line.
  package var hint = ""

  var selectedRow: Row? { rows[ifPresent: selected] }

  mutating func move(by step: Int) { selected = (selected + step).clamped(toLast: rows.count - 1) }
}
