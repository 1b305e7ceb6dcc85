import App
import ArgumentParser
import Console
import Engine
import Lessons

/// Works out what was meant by a command line whose first word isn't a subcommand. It never runs anything.
struct UnknownCommand {
  /// Other words for a subcommand, which would take the same arguments.
  private static let synonyms: KeyValuePairs<String, String> = [
    "learn": "lesson tutorial tour study teach take read begin start open go continue resume next intro "
      + "introduction quickstart",
    "play": "simulate simulation sim sandbox playground demo explore try break free-play freeplay visualize",
    "replay": "watch playback rewind recording recordings replays record session sessions log logs",
    "ask": "search explain define find lookup glossary term terms question",
    "lessons": "list ls l topics syllabus outline toc contents chapters curriculum tracks track courses",
    "systems": "list ls l models", "examples": "example scenario scenarios",
    "inspect": "describe info system",
    "course": "menu home tui", "recap": "summary summarize cheatsheet notes",
    "review": "quiz exam flashcards practice",
    "challenges": "challenge puzzle puzzles exercise exercises practice",
    "lab": "labs", "on-call": "oncall incident incidents outage", "interview": "interviews design",
    "progress": "status stats score", "export": "save share", "host": "serve server", "new": "init create",
    "model-check": "verify search",
  ]

  /// Words that have one answer, whatever follows them.
  private static let answers: KeyValuePairs<String, Suggestion> = [
    "crash kill partition split heal freeze pause undo":
      Suggestion("play raft", "Then c crashes a node, and p partitions the network"),
    "clock clocks": Suggestion("play raft", "Then L shows or hides every node's clock"),
    "reset restart clear clean": Suggestion("progress reset --help", "Start the course or a lesson over"),
    "config configure settings options": Suggestion("help files", "Change the settings"),
    "theme color colors no-color": Suggestion("help terminals", "Choose colors and symbols"),
    "shortcuts keybindings controls hint quit exit": Suggestion("help keys", "See the keys"),
    "completion completions": Suggestion("--generate-completion-script bash", "Also zsh or fish"),
    "man manual docs": Suggestion("help topics", "List the manual's pages"), "usage about h ?": overview,
  ]

  /// Verbs that leave it to the next word to say what's wanted, as in `list systems`.
  private static let generalVerbs = ["list", "ls", "show", "view", "get", "open", "start", "take"]
  private static let questionWords = ["what", "whats", "what's", "why", "how", "when", "which", "is", "does"]
  private static let overview = Suggestion("--help", "List the main commands")

  /// The first word, in lowercase and without an option's dashes.
  private let word: String
  private let arguments: [String]
  private let library: LessonLibrary

  init(_ arguments: [String], library: LessonLibrary = LessonLibrary()) {
    self.arguments = arguments
    self.library = library
    word = String((arguments.first ?? "").lowercased().drop { $0 == "-" })
  }

  /// The commands to offer, best first. There's always one.
  var suggestions: [Suggestion] {
    let meant = byMeaning
    return (meant.isEmpty ? byResemblance : meant) + [Self.overview]
  }

  private var rest: [String] { Array(arguments.dropFirst()) }
  private var phrase: String { arguments.prefix { !$0.hasPrefix("-") }.joined(separator: " ") }

  private var byMeaning: [Suggestion] {
    if word.hasSuffix(".netsplit") { return [running("replay", with: arguments)] }
    if word.hasSuffix(ExampleScenario.suffix) { return [running("play", with: arguments)] }
    if Netsplit.subcommand(named: word) != nil { return [running(word, with: rest)] }
    if let next = rest.first, Netsplit.subcommand(named: "\(word)-\(next)") != nil {
      return [running("\(word)-\(next)", with: Array(rest.dropFirst()))]
    }
    if Self.generalVerbs.contains(word), let object = rest.first, !Self.generalVerbs.contains(object) {
      let meant = UnknownCommand(rest, library: library).byMeaning
      if !meant.isEmpty { return meant }
    }
    if Int(phrase) != nil { return [running("learn", with: arguments)] }
    var meant = commands(for: word) + NameKind.commands(opening: phrase, in: library)
    if Self.questionWords.contains(word) { meant.append(.asking(phrase)) }
    if let manual = Manual.named(word) { meant.append(Suggestion("help \(word)", manual.title)) }
    return meant
  }

  private var byResemblance: [Suggestion] {
    if let name = closestMatch(to: word, among: Netsplit.subcommandNames + ["version"]) {
      return [running(name, with: rest)]
    }
    let lessons = NameKind.lesson.guesses(for: phrase, in: library).map { Suggestion("learn", opening: $0) }
    let systems = NameKind.system.guesses(for: phrase, in: library).map { Suggestion("play", opening: $0) }
    let synonym = closestMatch(to: word, among: Self.synonyms.flatMap { Self.words(in: $0.value) })
    let similar = lessons + Array(systems.prefix(1)) + (synonym.map(commands(for:)) ?? [])
    return similar + (CourseSearch.problem(with: phrase) == nil ? [.asking(phrase)] : [])
  }

  private func commands(for word: String) -> [Suggestion] {
    Self.synonyms.filter { Self.words(in: $0.value).contains(word) }.map { running($0.key, with: rest) }
      + Self.answers.filter { Self.words(in: $0.key).contains(word) }.map(\.value)
  }

  /// Suggests a subcommand with the user's own arguments, or with an example's if it wouldn't accept them.
  private func running(_ name: String, with arguments: [String]) -> Suggestion {
    if name == "learn", namesMissingLesson(arguments) {
      return Suggestion("learn --list", "List your track's lessons")
    }
    let abstract = Netsplit.subcommand(named: name)?.configuration.abstract ?? "Show the \(name)"
    let purpose = String(abstract.prefix { $0 != "." && $0 != ":" })
    guard Invocation([name] + arguments).isValid else {
      return Invocation.examples[name]?.first ?? Suggestion("\(name) --help", purpose)
    }
    return Suggestion(([name] + arguments).map(shellQuoted).joined(separator: " "), purpose)
  }

  /// Returns whether the arguments start with a position that the learner's track doesn't have.
  private func namesMissingLesson(_ arguments: [String]) -> Bool {
    guard let position = arguments.first.flatMap({ Int($0) }), !arguments.contains("--track") else {
      return false
    }
    let track = library.outline.track(followedIn: SavedProgress().current)
    return position < 1 || position > library.entries(in: track).count
  }

  private static func words(in text: String) -> [String] { text.split(separator: " ").map(String.init) }
}
