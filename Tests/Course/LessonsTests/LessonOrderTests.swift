import Lessons
import Panels
import Systems
import TestSupport
import Testing

/// Checks that no lesson can depend on a later one.
@Suite struct LessonOrderTests {
  private let folder: TemporaryFolder

  init() throws { folder = try TemporaryFolder() }

  /// Writes a lesson whose `needs` are on line 6, and whose prose starts on line 14.
  private func write(
    _ name: String, in place: String = "lessons", needs: String = "", concepts: String = "",
    deeper: String = "", _ prose: String = "Nothing new."
  ) throws {
    let text = """
      ---
      id: \(name.drop { !$0.isLetter })
      title: A lesson
      deeper: [\(deeper)]
      minutes: 1
      needs: [\(needs)]
      concepts: [\(concepts)]
      ---
      ## start · Start
      ```scenario
      system heartbeat-failover
      nodes n1 n2 n3
      ```
      \(prose)

      """
    try folder.write("\(place)/\(name).lesson.md", text)
  }

  /// Returns a lesson's problems as `line:column: message`, as if `check` had been given the folder `place`.
  private func problems(in name: String, of place: String = "lessons") throws -> [String] {
    let paths = LessonSearchPaths(
      folder: "\(folder.path)/lessons", environment: ["XDG_DATA_HOME": folder.path],
      workingFolder: folder.path)
    let library = LessonLibrary(paths, systems: .netsplit, panels: PanelInfo.lessonNames)
    let path = "\(folder.path)/\(place)/\(name).lesson.md"
    let lesson = try LessonFile.read(path, systems: .netsplit, panels: PanelInfo.lessonNames)
    let order = LessonOrder(library, folder: "\(folder.path)/\(place)")
    return (order.problems(in: lesson, at: path) + order.warnings(about: lesson, at: path))
      .map { $0.description.replacing(folder.path, with: "") }
  }

  @Test(
    arguments: [
      ("first", nil), ("second", "6:1: a lesson can't need itself; remove \"second\" from needs"),
      ("firsst", "6:1: this lesson needs \"firsst\", but no lesson has that id; did you mean \"first\"?"),
      (
        "first, third",
        "6:1: this lesson needs \"third\", which comes later, in /lessons/10-third.lesson.md; "
          + "renumber the files, or remove it from needs"
      ),
    ] as [(String, String?)])
  func `a lesson can need only earlier lessons`(_ needs: String, _ problem: String?) throws {
    try write("1-first")
    try write("2-second", needs: needs)
    try write("10-third", needs: "second")
    #expect(try problems(in: "2-second") == [problem].compactMap(\.self))
    #expect(try problems(in: "10-third") == [])
  }

  @Test(arguments: [
    ("Send a health check.", "health check"), ("Health\nchecks help.", "health check"),
    ("Publish it to Kafka's log.", "Kafka"),
    ("A second later, send a health check.", "health check"), ("In this lesson, use Kafka.", "Kafka"),
    ("Use Kafka.\n\n**Kafka** is a log.", "Kafka"),
  ])
  func `a term that only a later lesson teaches is reported`(_ prose: String, _ term: String) throws {
    try write("1-first", "\(prose)\n\n\(prose)")
    try write("2-second", concepts: "health check, Kafka", prose)
    let message =
      "14:1: \"\(term)\" isn't taught until \"second\"; define it here in **bold**, "
      + "say that it comes later, or do without it"
    #expect(try problems(in: "1-first") == [message])
    #expect(try problems(in: "2-second") == [])
  }

  @Test(arguments: [
    "A **health check** is a test.\n\nSend a health check.", "Health checks come later.",
    "Hello.\n## recap · Recap\nSend a health check.", "In the long term, build a raft.",
    "It's in good health. Check again.", "Use TLS, and read a stale read.",
  ])
  func `a definition, a pointer, a recap or an everyday word isn't reported`(_ prose: String) throws {
    try write("1-first", concepts: "mutual TLS", "That's a **stale read**.")
    try write("2-second", prose)
    try write("3-third", concepts: "health check, term, Raft, TLS, stale read")
    #expect(try problems(in: "2-second") == [])
  }

  @Test(arguments: [
    ("- first\n- second", 0), ("- second", 1), ("- second\n- first", 1),
    ("- first\n## Track: B\n- second", 1), ("- first\n## Track: B\nBuilds on: A\n- second", 0),
    ("- first\n## Track: B\nBuilds on: A\n- other\n## Track: C\nBuilds on: B\n- second", 0),
  ])
  func `a track teaches a term before using it`(_ track: String, _ problemCount: Int) throws {
    try folder.write("lessons/outline.md", "## Chapters\n1. One\n## Track: A\n\(track)\n- third\n")
    try write("1-first", concepts: "quorum, term")
    try write("2-second", "In the long term, use quorums.")
    try write("4-other")
    try write("3-third", "A **quorum** is enough nodes.")
    #expect(try problems(in: "2-second").count == problemCount)
    #expect(try problems(in: "3-third") == [])
  }

  @Test(arguments: [("second", 0), ("first", 1), ("secnod", 1)])
  func `a lesson points only to other lessons that exist`(_ id: String, _ problemCount: Int) throws {
    try write("1-first", deeper: id)
    try write("2-second")
    #expect(try problems(in: "1-first").count == problemCount)
  }

  @Test func `added lessons follow the course, and don't make it wrong`() throws {
    try write("5-course", "Send a health check.")
    try write("own", in: "netsplit/lessons", needs: "course", concepts: "health check")
    try write("1-first", in: "extra", needs: "course, second")
    try write("2-second", in: "extra", needs: "course, first")
    #expect(try problems(in: "5-course") == [] && problems(in: "own", of: "netsplit/lessons") == [])
    #expect(try problems(in: "1-first", of: "extra").count == 1)
    #expect(try problems(in: "2-second", of: "extra") == [])
  }

  @Test func `a copy of the course is judged by its own order`() throws {
    for (place, first, second) in [("lessons", 1, 2), ("copy", 2, 1)] {
      try write("\(first)-first", in: place)
      try write("\(second)-second", in: place, needs: "first")
    }
    #expect(try problems(in: "2-second") == [] && problems(in: "1-second", of: "copy").count == 1)
  }

  @Test(arguments: [
    ("- first\n- second", false), ("- second", false), ("- second\n- first", true),
    ("- first\n## Track: B\nBuilds on: A\n- second\n- first", false),
  ])
  func `a lesson can't need one that comes later in a track`(_ track: String, _ isRefused: Bool) throws {
    try folder.write("lessons/outline.md", "## Chapters\n1. One\n## Track: A\n\(track)\n")
    try write("1-first")
    try write("2-second", needs: "first")
    let message =
      "6:1: this lesson needs \"first\", which comes later in the A track; reorder the track, or remove it "
      + "from needs"
    #expect(try problems(in: "2-second") == (isRefused ? [message] : []))
  }
}
