import Documents
import Engine
import Sessions

/// What a challenge's file says about it, apart from its text and its goal.
///
/// A challenge is a goal with no lesson around it. It's loaded as a `Lesson` with a single step, so that it
/// shares the parser, the screen and the recordings, and its id can't be the same as a lesson's.
package struct Challenge: Equatable, Sendable {
  package var id = ""
  package var title = ""
  package var summary = ""
  /// The name of the system.
  package var system = ""
  /// The fewest moves that are known to win.
  package var par = 0
  /// Whether it's won by choosing settings that hold against attacks. If so, it has no par.
  package var isDesign: Bool = false
  /// The id of the lesson that teaches what it takes to win.
  package var lesson: String?
  /// The ids that it had before, oldest first.
  var formerIDs: [String] = []

  /// The name of the learner's run.
  static let runName = "attempt"

  var header: DocumentHeader {
    var header = DocumentHeader(id: id, title: title, chapter: 0, minutes: 0, summary: summary)
    header.formerIDs = formerIDs
    return header
  }

  /// What a list says about it, such as `par 3`.
  package var note: String { isDesign ? "design" : "par \(par)" }

  /// Compares a number of moves with par, as in `4 moves, 1 over par`.
  package func score(moveCount: Int) -> String {
    let margin = moveCount > par ? "\(moveCount - par) over par" : "\(par - moveCount) under par"
    return "\(counted(moveCount, "move")), \(moveCount == par ? "right on par" : margin)"
  }
}

extension Challenge {
  /// Returns nil if the front matter has problems. The scenario, not the front matter, names the system.
  init?(_ frontMatter: inout FrontMatter, isDesign: Bool) {
    self.init()
    self.isDesign = isDesign
    frontMatter.require(["id", "title", "summary"] + (isDesign ? [] : ["par"]))
    for (key, text, location) in frontMatter.scalars {
      switch key {
      case "id": id = frontMatter.parseIdentifier(text, location)
      case "title": title = frontMatter.parseSingleLine(text, key, limit: 28, location)
      case "summary": summary = frontMatter.parseSingleLine(text, key, limit: 240, location)
      case "par" where isDesign: frontMatter.report(location, "a design challenge has no par")
      case "par": par = frontMatter.parseNumber(text, 1...30, key, location)
      default: lesson = frontMatter.parseIdentifier(text, location)
      }
    }
    formerIDs = frontMatter.identifiers(in: "formerly")
    guard frontMatter.problems.isEmpty else { return nil }
  }
}

extension Lesson {
  /// A challenge's only task.
  var challengePage: Page { Page.pages(of: steps[0])[0] }

  /// A challenge's best known solution.
  var challengeSolution: Script { challengePage.goalID.flatMap(solution)?.script ?? Script() }

  /// Returns the number of moves in a run of a challenge.
  func moveCount(of run: Run) -> Int {
    // Changing the number of nodes starts a new run, so that move is in the scenario instead.
    let roster = run.scenario.roster
    let isResized =
      !scenarios.contains { $0.roster == roster }
      && run.commands.allSatisfy { run.scenario.system.schema.resized(roster, by: $0.content) == nil }
    return run.commands.moveCount + (isResized ? 1 : 0)
  }
}

extension [Timed<Command>] {
  /// The number of moves that these commands take, whether they came from keys or from the prompt.
  ///
  /// Adjusting a setting several times with the clock stopped counts once, because the settings panel goes
  /// through the values in between. A timed freeze counts twice, because it includes the thaw.
  var moveCount: Int {
    var count = 0
    var adjustedSettings: [String] = []
    var instant = Instant.zero
    for command in self {
      if command.position.instant != instant { adjustedSettings = [] }
      instant = command.position.instant
      if case .set(let name, _) = command.content {
        if adjustedSettings.contains(name) { continue }
        adjustedSettings.append(name)
      } else {
        adjustedSettings = []
      }
      if case .fault(.freeze(_, for: _?)) = command.content { count += 2 } else { count += 1 }
    }
    return count
  }
}
