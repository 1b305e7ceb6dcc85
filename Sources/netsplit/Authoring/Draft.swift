import ArgumentParser
import Console
import Documents
import Engine
import Incidents
import Interviews
import Labs
import Lessons
import Platform
import Sessions

/// A document of any kind that an author is working on.
enum Draft {
  /// A lesson or a challenge.
  case lesson(Lesson)
  /// An incident, or every cause of an alert, once per seed.
  case incidents([Incident])
  case brief(Brief)
  case lab(Lab)
  case test(TrackTest)
  case scenario(ScenarioFile)

  /// Reads a file as the kind that its name gives, or else as a scenario or a lesson.
  ///
  /// - Parameters:
  ///   - paths: Everything that the command was given, so that alerts and incidents find each other.
  ///   - seeds: The seeds that fill in an incident's variables. The default is enough to try each value.
  /// - Throws: An exit code, after printing the file's errors.
  init(at path: String, among paths: [String], library: LessonLibrary, seeds: Range<UInt64> = 0..<20) throws {
    let kind = DocumentKind(path: path)
    do {
      switch kind {
      case nil where Self.isScenario(path):
        if FilePath(path).metadata?.isRegularFile == true { _ = try TypedFile.read(path) }
        self = .scenario(try ScenarioFile(at: path, systems: library.systems))
      case .lesson, .challenge, nil:
        self = .lesson(try LessonFile.read(path, systems: library.systems, panels: library.panels))
      case .incident:
        // A missing file has its own exit status, which an `IncidentError` doesn't keep.
        _ = try LessonLibrary.text(at: path)
        let incidents = IncidentLibrary(library: library, drafts: paths)
        self = .incidents(try seeds.map { try incidents.incident(subject: path, seed: $0) })
      case .alert:
        let incidents = IncidentLibrary(library: library, drafts: paths)
        let alert = try IncidentLibrary.alert(at: path, systems: library.systems)
        self = .incidents(
          try alert.causes.flatMap { id in
            try seeds.map { try incidents.incident(id: id, of: alert, seed: $0) }
          })
      case .brief:
        let brief = try Brief(file: path)
        let problems = brief.followUps.compactMap { $0.problem(in: library) }
        guard problems.isEmpty else { throw LessonFileError.invalidLesson(path, problems) }
        self = .brief(brief)
      case .lab: self = .lab(try Lab(readingFile: path))
      case .test:
        // A test belongs to the course in its own folder, which needn't be the installed one.
        let parent = FilePath(path).removingLastComponent().string
        let folder = parent.isEmpty ? "." : parent
        let paths = LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder)
        let course = LessonLibrary(paths, systems: library.systems, panels: library.panels)
        self = .test(try TrackTest(at: path, in: course))
      }
      if case .incidents(let all) = self { for incident in all { try incident.checkLessons(in: library) } }
    } catch let error as IncidentError {
      guard kind == .alert else { throw ExitStatus.badInput.error(withLocation: error.description) }
      throw ExitCode(LessonFileError.invalidField("causes", at: path, error.description).report().rawValue)
    } catch let error as LessonFileError {
      let status = error.report()
      if kind == nil, path.hasSuffix(".md"), !error.isOpenFailure {
        let suffixes = alternatives(DocumentKind.allCases.map(\.suffix))
        printError("\(printablePath(path)): this was read as a lesson; end its name in \(suffixes)")
      }
      throw ExitCode(status.rawValue)
    }
  }

  /// Under another name, a scenario is told from a lesson by its `system` line and its lack of front matter.
  private static func isScenario(_ path: String) -> Bool {
    if path.hasSuffix(ExampleScenario.suffix) { return true }
    // A pipe can be read only once.
    guard !path.hasSuffix(".md"), FilePath(path).metadata?.isRegularFile == true,
      let text = try? LessonLibrary.text(at: path)
    else { return false }
    let lines = text.split(separator: "\n").map(String.init).filter { !$0.isBlankOrComment }
    return lines.first?.hasPrefix("---") != true && lines.contains { $0.firstKeyword == "system" }
  }
}
