import App
import ArgumentParser
import Console
import Lessons
import Platform
import Sessions
import Stage

/// `netsplit recap`, which prints a lesson's recap as plain text.
struct RecapCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recap",
    abstract: "Print a lesson's recap: the interview answer, the algorithm and real-world use.")

  @Argument(help: "A lesson's id, title, topic or number.", completion: .lesson) var lesson: String
  @Option(help: "The folder to read lessons from.", completion: .directory) var lessons: String?

  func run() throws {
    try requireFolder(ofLessons: lessons)
    let library = LessonLibrary(in: .current(folder: lessons))
    let id = try library.lessonID(
      named: lesson, on: library.outline.track(followedIn: SavedProgress().current))
    guard let id else { throw NameKind.lesson.error(for: lesson, givenTo: "recap", in: library) }
    let loadedLesson: Lesson
    do {
      loadedLesson = try library.lesson(id)
    } catch {
      throw ExitCode(error.report().rawValue)
    }
    guard let recap = ReferenceCard(recapOf: loadedLesson) else {
      throw ExitStatus.badInput.error("\(loadedLesson.header.id) has no recap")
    }
    for line in PlainText().lines(of: recap.paragraphs) { printLine(line) }
  }
}
