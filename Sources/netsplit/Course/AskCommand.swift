import App
import ArgumentParser
import Console
import Documents
import Engine
import Lessons
import Platform
import Stage

/// `netsplit ask`, which prints the passages that come closest to answering a question.
struct AskCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ask", abstract: "Ask the course a question, and read the closest passages.",
    discussion: """
      For example:
        netsplit ask why does raft need a majority

      It answers questions about distributed systems, by quoting the course and your own lessons. For \
      netsplit itself, see `netsplit help topics`. Put the question in double quotes if it has an \
      apostrophe or a question mark. The exit status is 1 if nothing matches.
      """)

  @Argument(help: "A question or a topic.") var question: [String] = []
  @Option(help: "The folder to read lessons from.", completion: .directory) var lessons: String?

  private var text: String { question.joined(separator: " ") }

  func validate() throws {
    if let problem = CourseSearch.problem(with: text) { throw ValidationError(problem) }
  }

  func run() throws {
    try requireFolder(ofLessons: lessons)
    let answer = CourseSearch(LessonLibrary(in: .current(folder: lessons))).answer(text)
    if let notice = answer.notice { printLine(notice) }
    guard !answer.passages.isEmpty else { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    printLine("\(CourseSearch.heading):")
    let format = PlainText()
    for (number, passage) in zip(1..., answer.passages) {
      let card = ReferenceCard(title: "\(passage.title) (\(passage.context))", lines: passage.lines)
      let lines = format.lines(of: card.paragraphs).map { underlining(answer.words, in: $0) }
      printLine("\n\(number). " + lines.joined(separator: "\n   "))
      printLine("   $ " + format.sanitized(command(opening: passage)))
    }
  }

  /// Whether the output goes to a terminal that can take escape codes, and its user wants them.
  private static let isStyled: Bool = {
    let environment = ProcessInfo.processInfo.environment
    return FileDescriptor.standardOutput.isTerminal && environment["TERM", default: "dumb"] != "dumb"
      && environment["NO_COLOR", default: ""].isEmpty
  }()

  private func underlining(_ words: SoughtWords, in line: String) -> String {
    guard Self.isStyled else { return line }
    var characters = Array(line)
    for range in words.ranges(in: characters).reversed() {
      characters.insert(contentsOf: "\u{1B}[0m", at: range.upperBound)
      characters.insert(contentsOf: "\u{1B}[1;4m", at: range.lowerBound)
    }
    return String(characters)
  }

  private func command(opening passage: Passage) -> String {
    switch passage.place {
    case .manual, .labRecap: passage.command
    case .step, .recap, .term, .example:
      passage.command + (lessons.map { " --lessons \(shellQuoted($0))" } ?? "")
    }
  }
}
