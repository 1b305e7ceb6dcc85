import Engine
import Lessons
import Systems
import Testing

/// The format of a teacher's assignment file.
@Suite struct AssignmentFileTests {
  @Test(arguments: [
    (["name week-3", "lab echo"], "an assignment starts with the line \"netsplit assignment 1\""),
    ([Assignment.header, "lab echo"], "an assignment needs a name, and a lesson, challenge, drill or lab"),
  ])
  func `an incomplete assignment says what it lacks`(lines: [String], message: String) {
    let paths = LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: false)
    let library = LessonLibrary(paths, systems: .netsplit, panels: [])
    let error = #expect(throws: Diagnostic.self) {
      try Assignment(parsing: lines, library: library, knownLabs: ["echo"])
    }
    #expect(error?.message == message)
  }
}
