import App
import ArgumentParser
import Console
import Engine
import Lessons
import TextLayout

/// `netsplit examples`, which lists the scenario files among the lessons.
struct ExamplesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "examples", abstract: "List the examples from papers and textbooks, or print one.",
    discussion: """
      Open one with `netsplit play ID`, or get its results with `netsplit run ID`. To make it your own:
        netsplit examples ID > mine.scenario

      Any ID.scenario in ./lessons is listed too. `netsplit help scenarios` describes the format.
      """)

  @Argument(help: "An example to print, or a system whose examples to list.", completion: .runnable)
  var name: String?
  @Option(help: "A folder to use instead of the built-in course.", completion: .directory)
  var lessons: String?

  func run() throws {
    try requireFolder(ofLessons: lessons)
    let library = LessonLibrary(in: .current(folder: lessons))
    let id = name.flatMap { library.systems[$0] == nil ? NameKind.example.resolve($0, in: library)?.id : nil }
    if let example = (id ?? name).flatMap(library.example) {
      do {
        return printLine(try LessonLibrary.text(at: example.path), terminator: "")
      } catch { throw ExitCode(error.report().rawValue) }
    }
    for problem in library.problems { printError(problem) }
    if let name, library.systems[name] == nil {
      throw NameKind.example.error(for: name, givenTo: "examples", in: library)
    }
    let examples = name.map(library.examples(ofSystem:)) ?? library.examples
    guard !examples.isEmpty else {
      return printLine("There are no examples\(name.map { " for \($0)" } ?? "").")
    }
    for line in TextTable(examples.map { [$0.id, $0.system, $0.title] }).lines { printLine(line) }
  }
}
