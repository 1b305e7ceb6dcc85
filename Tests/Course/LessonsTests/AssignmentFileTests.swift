import Engine
import Lessons
import Systems
import TestSupport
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

  @Test(arguments: [
    ("essay cap", "expected \"name NAME\", \"withhold solutions\" or \"KIND ID [POINTS]\", where KIND is "),
    ("name a; name b", "the assignment already has a name"), ("name a/b", "a name has up to"),
    ("lab echo; lab echo", "echo is listed twice"), ("lab echo -1", "points are a whole number from 0 to "),
    ("name Week 3", "a name can't have spaces, so write it as in week-3"),
    ("lab echo 1 0", "points are a whole number"),
    ("lab echo 1.000", "points are a whole number"),
    ("lesson broken", "broken can't be loaded: "),
    (
      "lesson reading",
      "reading has no goals to grade, so give it 0 points; a goal is graded only if it starts a "
        + "run of its own, with reset: NAME in its do fence"
    ),
  ])
  func `a mistake is reported on its line`(script: String, opening: String) throws {
    let folder = try TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    for (id, system) in [("reading", "heartbeat-failover"), ("broken", "nothing")] {
      let header = "---\nid: \(id)\ntitle: A lesson\nminutes: 1\n---\n"
      try folder.write(
        "\(id).lesson.md", header + "## one · One\nWords.\n```scenario\nsystem \(system)\n```\n")
    }
    let paths = LessonSearchPaths(folder: folder.path, environment: [:], workingFolder: "/")
    let library = LessonLibrary(paths, systems: .netsplit, panels: [])
    let lines = [Assignment.header] + script.split(separator: "; ").map(String.init)
    let error = try #require(throws: Diagnostic.self) {
      try Assignment(parsing: lines, library: library, knownLabs: ["echo"])
    }
    #expect(error.message.hasPrefix(opening) && error.line == lines.count)
  }
}
