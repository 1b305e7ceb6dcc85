import ArgumentParser
import Console
import Interviews
import Lessons
import Panels
import Sessions
import Systems

/// `netsplit check`, which validates lessons without running them.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Check lesson files for errors without running them.",
    discussion:
      "Each problem is printed to standard error as file:line:column: message. A lesson that's in the "
      + "course, or in a folder that you pass, is also checked against the others: it can't need a later "
      + "lesson, or use a term that only a later one teaches. To verify what a lesson claims about its "
      + "simulation, use `netsplit prove`.")

  @Argument(
    help: "Lessons (*.lesson.md), challenges (*.challenge.md), or folders.",
    completion: .lessonFile)
  var files: [String]

  func run() throws {
    var worstStatus: ExitStatus?
    let library = LessonLibrary(in: .current())
    let checks = try files.flatMap { path in
      let order = LessonOrder(library, folder: LessonLibrary.isFolder(path) ? path : nil)
      return try lessonFiles(at: path).map { (file: $0, order: order) }
    }
    for (file, order) in checks {
      if IncidentAuthoring.handles(file) {
        if let status = IncidentAuthoring(files: checks.map(\.file)).check(file) {
          worstStatus = ExitStatus.worse(worstStatus, status)
        }
        continue
      }
      do throws(LessonFileError) {
        if file.hasSuffix(Brief.suffix) {
          _ = try Brief(file: file)
        } else {
          let lesson = try LessonFile.read(file, systems: .netsplit, panels: PanelInfo.lessonNames)
          let warnings = lesson.warnings + PageBudget(lesson).warnings + order.problems(in: lesson, at: file)
          guard warnings.isEmpty else { throw LessonFileError.invalidLesson(file, warnings) }
        }
        printLine("\(printablePath(file)): ok")
      } catch { worstStatus = ExitStatus.worse(worstStatus, error.report()) }
    }
    if let worstStatus { throw ExitCode(worstStatus.rawValue) }
  }

  /// Returns the files to check in a folder, or just `path` if it isn't a folder.
  private func lessonFiles(at path: String) throws -> [String] {
    guard LessonLibrary.isFolder(path) else { return [path] }
    let paths = LessonLibrary.filePaths(in: path, suffixes: IncidentAuthoring.suffixes + [Brief.suffix])
    guard !paths.isEmpty else {
      throw ExitStatus.cannotOpen.error(
        withLocation: "cannot open \(printablePath(path)): no *.lesson.md in this folder")
    }
    return paths
  }
}

extension LessonFileError {
  /// Prints the errors to standard error and returns their exit status.
  func report() -> ExitStatus {
    for line in lines { printError(line) }
    return isOpenFailure ? .cannotOpen : .badInput
  }
}

extension ExitStatus {
  /// Combines the exit statuses of several files: the highest one wins.
  static func worse(_ first: ExitStatus?, _ second: ExitStatus) -> ExitStatus {
    guard let first, first.rawValue > second.rawValue else { return second }
    return first
  }
}
