import Views
import ArgumentParser
import Console
import Lessons
import Sessions
import Systems

struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Check lesson files for errors without running them.",
    discussion:
      "Each problem is printed to standard error as file:line:column: message. To verify what a lesson "
      + "claims about its simulation, use `netsplit prove`.")
  @Argument(help: "Lessons (*.lesson.md), their translations (*.de.md), or folders of them.")
  var files: [String]

  func run() throws {
    var worst: ExitStatus?
    for file in try files.flatMap(expanded) {
      do throws(LessonFileError) {
        if let original = LessonFile.original(of: file) {
          let missing = try LessonFile.read(
            original.path, translation: file, systems: .netsplit, panels: PanelInfo.lessonNames
          ).missing
          for part in missing { warn(located(file, part) + " (the original is shown)") }
        } else {
          let advice = try LessonFile.read(file, systems: .netsplit, panels: PanelInfo.lessonNames).advice
          guard advice.isEmpty else { throw LessonFileError.lesson(file, advice) }
        }
        say("\(shownPath(file)): ok")
      } catch { worst = ExitStatus.worse(worst, error.report()) }
    }
    if let worst { throw ExitCode(worst.rawValue) }
  }

  /// The lessons and translations of a folder, or the file itself.
  private func expanded(_ path: String) throws -> [String] {
    guard LessonShelf.isFolder(path) else { return [path] }
    let texts = LessonShelf.texts(in: path)
    guard !texts.isEmpty else {
      throw ExitStatus.cannotOpen.error(at: "cannot open \(shownPath(path)): no *.lesson.md in this folder")
    }
    return texts
  }
}

extension LessonFileError {
  /// Prints the errors on standard error. Returns the exit status for them.
  func report() -> ExitStatus {
    for line in lines { warn(line) }
    return isUnopened ? .cannotOpen : .badInput
  }
}

extension ExitStatus {
  /// Combines the exit statuses of several files: the highest one wins.
  static func worse(_ a: ExitStatus?, _ b: ExitStatus) -> ExitStatus {
    a.map { $0.rawValue > b.rawValue ? $0 : b } ?? b
  }
}
