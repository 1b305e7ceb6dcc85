import ArgumentParser
import Console
import Engine

/// The words after `netsplit`, and what to say if they're wrong.
struct Invocation {
  /// Commands that work, to follow a subcommand's usage error.
  static let examples: [String: [Suggestion]] = [
    "learn": [Suggestion("learn", "Continue the course"), Suggestion("learn --list", "List your track")],
    "play": [
      Suggestion("play raft", "Open a system, and make your moves there"),
      Suggestion("inspect raft", "See what --set can change"),
    ],
    "replay": [
      Suggestion("replay last", "Watch your newest recording"),
      Suggestion("replay last --headless", "Print it as text"),
    ],
    "review": [Suggestion("review", "Answer what's due"), Suggestion("review --chapter 1", "Take a test")],
    "ask": [.asking("what is a quorum")],
    "recap": [Suggestion("recap cap-theorem", "Print a lesson's recap")],
    "course": [NameKind.lesson.listing],
    "lessons": [NameKind.lesson.listing],
    "systems": [NameKind.system.listing, Suggestion("inspect raft", "Describe one")],
    "examples": [NameKind.example.listing],
    "challenges": [NameKind.challenge.listing],
    "lab": [NameKind.lab.listing],
    "inspect": [Suggestion("inspect raft", "Describe a system")],
    "run": [Suggestion("run raft", "Print a run's results"), Suggestion("play raft", "Watch it live")],
    "chaos": [Suggestion("chaos raft", "Try random faults"), Suggestion("learn chaos", "Take the lesson")],
    "hunt": [Suggestion("hunt raft --set reads=local", "Look for a break")],
    "sweep": [Suggestion("sweep web-tiers --vary web=1...8 --set rate=300", "Draw a curve")],
    "model-check": [Suggestion("model-check two-phase-commit", "Try every schedule")],
    "progress": [
      Suggestion("progress", "Show your progress"), Suggestion("progress reset --help", "Start over"),
    ],
    "export": [Suggestion("export last --to html", "Export your newest recording")],
  ]

  /// The subcommands whose only argument is a name, which may have several words.
  private static let nameTakers = [
    "learn", "play", "replay", "recap", "inspect", "run", "chaos", "model-check", "challenges",
    "examples", "lab", "on-call", "interview", "export",
  ]

  /// The arguments, as the parser expects them.
  private(set) var arguments: [String]

  init(_ typed: [String]) {
    arguments = typed
    guard let first = typed.first else { return }
    if ["version", "-V", "-v"].contains(first) { arguments[0] = "--version" }
    // With a name after it, `start` could just as well mean `play`.
    if ResumeWord(first) != nil, typed.dropFirst().first?.hasPrefix("-") != false {
      arguments.insert("learn", at: 0)
    }
    guard Self.nameTakers.contains(first) else { return }
    // The parser allows one list of words per subcommand, and some need theirs for what follows `--`.
    let name = typed.dropFirst().drop { $0 == "--plain" || $0 == "--headless" }
      .prefix { $0.first?.isDash != true && !$0.contains(where: "./".contains) }
    if name.count > 1 { arguments.replaceSubrange(name.indices, with: [name.joined(separator: " ")]) }
  }

  /// Returns the help that the arguments ask for, unless it's a subcommand's, which the parser prints.
  ///
  /// - Throws: A usage error if there's no such topic.
  func requestedHelp() throws -> String? {
    try Overview.requested(by: arguments) ?? HelpTopic.requested(by: arguments).map(HelpPage.text(of:))
  }

  /// Refuses an option that would be dropped, and says which ones go to the user's program.
  func checkOptions() throws {
    var command: any ParsableCommand.Type = Netsplit.self
    var words: ArraySlice<String> = arguments[...]
    while let next = command.configuration.subcommands.first(where: { $0._commandName == words.first }) {
      command = next
      words.removeFirst()
    }
    let options: OptionWords = try OptionWords(
      Array(words), of: command.configuration.defaultSubcommand ?? command)
    try options.validate()
    for word in options.optionsForProgram {
      printError("netsplit: \(word) comes after --, so it goes to your program, and not to netsplit")
    }
  }

  /// Whether the parser accepts the arguments.
  var isValid: Bool {
    do {
      _ = try Netsplit.parseAsRoot(arguments)
      return true
    } catch { return Netsplit.exitCode(for: error).isSuccess }
  }

  /// Returns what to print for a usage error: the problem, and then what to try.
  func explanation(of problem: String) -> String {
    guard let first = arguments.first else { return problem }
    guard let command = Netsplit.subcommand(named: first) else {
      let unknown = ResumeWord(first) == nil ? first : arguments.prefix(2).joined(separator: " ")
      let headline = first.hasPrefix("-") ? problem : "no command \(quotedForMessage(unknown))"
      return headline + "\n" + Suggestion.text(of: UnknownCommand(arguments).suggestions)
    }
    let nested = command.configuration.subcommands.compactMap { $0.configuration.commandName }
    let path = ([first] + nested.filter { $0 == arguments.dropFirst().first }).joined(separator: " ")
    let help = Suggestion("\(path) --help", "See its options")
    return problem + "\n" + Suggestion.text(of: Self.examples[path, default: []] + [help])
  }
}
