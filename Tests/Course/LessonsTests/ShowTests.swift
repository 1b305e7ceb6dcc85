import Engine
import Sessions
import Systems
import Testing

@testable import Lessons

/// Tests `show` fences, which set the screen layout.
@Suite struct ShowTests {
  private static func lesson(_ first: [String], _ second: [String] = ["panel: events"]) -> (
    lesson: Lesson?, problems: [Diagnostic]
  ) {
    parseLesson(
      """
      ---
      id: shows
      title: Shows
      chapter: 1
      needs: []
      minutes: 5
      breaks: []
      ---

      ## one · One
      A line.

      ```scenario
      system replicated-kv
      nodes n1 n2
      client c near n1
      ```
      ```show
      \(first.joined(separator: "\n"))
      ```

      ## two · Two
      Another.

      ```show
      \(second.joined(separator: "\n"))
      ```

      """)
  }

  @Test func `panels, pictures and timestamps are parsed`() throws {
    let (lesson, problems) = Self.lesson([
      "picture: overview", "panel: events history",
      "stamps: vector",
    ])
    let layout = try #require(lesson?.layout(at: 0), "\(problems)")
    #expect(layout.picture?.name == "overview")
    #expect(layout.panels == ["events", "history"] && layout.timestamps == .vector)
  }

  @Test func `a panel's name can be followed by the table that it shows`() throws {
    let (lesson, problems) = Self.lesson(["panel: events bars nodes lamport history"])
    let layout = try #require(lesson?.layout(at: 0), "\(problems)")
    #expect(layout.panels == ["events", "bars", "history"])
    #expect(layout.panelArguments == ["bars": "nodes lamport"])
  }

  @Test func `a picture of none hides the diagram until a later show names one`() throws {
    let (lesson, problems) = Self.lesson(["picture: none", "panel: bars ops"], ["picture: overview"])
    let layout = try #require(lesson?.layout(at: 0), "\(problems)")
    #expect(layout.showsCluster == false && layout.picture == nil)
    #expect(lesson?.layout(at: 1).showsCluster == true && lesson?.layout(at: 1).panels == ["bars"])
  }

  @Test func `a later show keeps whatever it doesn't mention`() throws {
    let (lesson, problems) = Self.lesson(
      ["picture: overview", "panel: history"],
      ["panel: space-time", "stamps: none"])
    let layout = try #require(lesson?.layout(at: 1), "\(problems)")
    #expect(
      layout.picture?.name == "overview" && layout.panels == ["space-time"]
        && layout.timestamps == TimestampKind.none)
  }

  @Test(arguments: [
    ("picture: logs", "overview"), ("picture: overview voters", "voters"), ("picture:", "overview"),
  ])
  func `an unknown picture or option is an error`(line: String, mention: String) {
    let (lesson, problems) = Self.lesson([line])
    #expect(lesson == nil && problems.first?.message.contains(mention) == true, "\(problems)")
  }

  @Test func `a topology line is an error that names its replacement`() {
    let (lesson, problems) = Self.lesson(["topology: values"])
    let advice = "topology: is no longer supported; write picture: with overview"
    #expect(lesson == nil && problems.first?.message.contains(advice) == true, "\(problems)")
  }

  @Test func `pairs of events apply only to their own step`() throws {
    let (lesson, problems) = Self.lesson(["panel: space-time", "pair: n1 3, c 2"], ["stamps: none"])
    let first = try #require(lesson?.layout(at: 0), "\(problems)")
    #expect(first.pairs.joined().map(\.text) == ["n1 3", "c 2"])
    #expect(lesson?.layout(at: 1).pairs == [] && lesson?.layout(at: 1).panels == ["space-time"])
  }

  @Test(arguments: [
    ("stamps: hybrid", "\"hybrid\" is not one of none, lamport, vector", 9),
    ("pair: n1 3, c 2, n1", "", 20), ("pair: n1 3, c 2, n1 0", "", 21), ("pair: n1 3, c 2, n9 2", "", 18),
    ("pair: n1 3", "a pair is two different events, as in pair: n1 3, n2 5", 7),
    ("panel: eventz", "\"eventz\" is not a panel; did you mean \"events\"?", 8),
    (
      "panel: bars nodse",
      "\"nodse\" is not a panel or anything that bars can show; did you mean \"nodes\"?", 13
    ),
    ("panel: bars nodes up", "\"up\" is not a panel or anything that bars can show", 19),
    (
      "screen: wide",
      "write a show line as picture: name, panel: names, stamps: lamport, "
        + "pair: n1 3, n2 5, cut: n1 3, n2 5, or judge: learner", 1
    ),
  ])
  func `an invalid line is reported with its location`(_ line: String, _ message: String, _ column: Int)
    throws
  {
    let (lesson, problems) = Self.lesson([line])
    let problem = try #require(problems.first)
    #expect(lesson == nil && problem.line == 19 && problem.column == column, "\(problem)")
    #expect(message.isEmpty ? !problem.message.isEmpty : problem.message == message)
  }

}
