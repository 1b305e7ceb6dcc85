import Console
import Engine
import Lessons
import Platform
import Sessions

/// A hosted class's work on one assignment. Each student has one file, in their own folder. Their other files
/// are ignored, and nothing that's in a file can put it in a classmate's row.
struct ClassSubmissions {
  let folder: ClassFolder
  private let assignment: Assignment
  /// Those on the roster, in its order, and then those who've left it but did some work.
  private var students: [String] = []

  /// - Parameter id: The only student to grade, or nil for everyone.
  /// - Throws: An exit code, after printing what's wrong with the roster.
  init(in folder: ClassFolder, to assignment: Assignment, by id: String?) throws {
    self.folder = folder
    self.assignment = assignment
    let known = folder.studentsWithFolders
    if let id {
      let spellings = ([id.lowercased()].filter(known.contains) + known)
      students = [spellings.first { Assignment.canonical($0) == Assignment.canonical(id) } ?? id]
    } else if folder.roster.metadata == nil {
      printError("There's no \(printablePath(folder.roster.string)), so everyone with a folder gets a row.")
      students = known
    } else {
      students = try ClassRoster(reading: folder.roster.string).students
      let former = known.filter { !students.contains($0) && file(of: $0) != nil }
      if !former.isEmpty { printError("No longer on the roster, but graded anyway: \(listed(former)).") }
      students += former
    }
  }

  /// Returns the files to grade.
  ///
  /// - Parameter found: Every submission in the class's folder. Those that no seat could have written are
  ///   kept, or else a student could hide a whole folder of uploads by making it look like a class.
  func paths(among found: [String]) -> [String] {
    students.compactMap(file) + found.filter { !folder.isWrittenBySeats(FilePath($0)) }
  }

  /// Returns a row for each student, followed by those of any other files.
  func rows(from graded: [GradedSubmission]) -> [GradedSubmission] {
    let others = graded.filter { !folder.isWrittenBySeats(FilePath($0.path)) }
    let elsewhere = others.filter(\.isAccepted).map { Assignment.canonical($0.student) }
    return students.compactMap { student in
      let path = path(of: student).string
      if let row = graded.first(where: { $0.path == path }) {
        return row.attributed(to: student, for: assignment)
      }
      return elsewhere.contains(Assignment.canonical(student))
        ? nil : GradedSubmission(missing: student, for: assignment)
    } + others
  }

  private func path(of student: String) -> FilePath {
    folder.downloads(of: student).appending(assignment.submissionName(for: student))
  }

  /// A link doesn't count, since it could lead to a classmate's work.
  private func file(of student: String) -> String? {
    let path = path(of: student)
    guard Assignment.isValid(id: student), !path.isSymbolicLink else { return nil }
    // In a folder that we can't read, the file may well be there, so let grading report the real error.
    let parent = path.removingLastComponent()
    return path.metadata != nil || parent.metadata != nil && parent.visibleContents == nil ? path.string : nil
  }
}
