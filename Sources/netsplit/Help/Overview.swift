import ArgumentParser
import Engine
import TextLayout

/// What `netsplit --help` prints: the commands that a learner needs, on one 80x24 screen.
///
/// Hiding the others from the parser would also take them out of the man page and the completions.
enum Overview {
  private static let examples = [
    Suggestion("learn", "Take the next lesson."),
    Suggestion("learn cap-theorem", "Take a lesson by its name or number."),
    Suggestion("continue", "Go back to whatever you were doing last."),
    Suggestion("lessons", "List the lessons."),
    Suggestion("play raft", "Crash nodes, and partition the network."),
    Suggestion("systems", "List the systems you can play with."),
    Suggestion("replay", "Watch what you did."),
    Suggestion("ask what is paxos", "Look something up."),
    Suggestion("review", "Answer the review questions that are due."),
    Suggestion("challenges", "Break a system in as few moves as you can."),
    Suggestion("on-call", "Get paged, and restore a failing service."),
    Suggestion("interview", "Take a system design interview."),
    Suggestion("lab", "Write your own node, and test it."),
    Suggestion("progress", "See how far you've come."),
  ]

  static let wayIn = "Run netsplit by itself to start the course, and press ? to see what you can do."
  static let topics: String =
    "`netsplit help topics` is the manual's index, with pages such as `netsplit help keys` and "
    + "`netsplit help troubleshooting`."

  /// Returns the overview, or the list of every command or topic, if that's what a command line asks for.
  static func requested(by arguments: [String]) -> String? {
    guard let first = arguments.first, ["help", "--help", "-h"].contains(first) else { return nil }
    return switch arguments.dropFirst().joined(separator: " ") {
    case "": text
    case "--all", "-a", "all": Netsplit.helpMessage()
    case "topics", "index", "manual": HelpPage.index
    default: nil
    }
  }

  private static var text: String {
    let commands = HelpPage.table(examples.map { ("netsplit \($0.arguments)", $0.purpose) })
    let all = "`netsplit help --all` adds the commands for testing, teaching and authoring."
    let more = wrapped(
      "`netsplit COMMAND --help` lists a command's options. \(topics)", width: HelpPage.width)
    let blocks: [[String]] = [[Netsplit.configuration.abstract], [wayIn], commands, [all] + more]
    return blocks.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
  }
}
