import Engine
import Sessions
import Testing

@testable import Lessons

/// Recaps, key caps and page limits.
@Suite struct LessonFormatTests {
  private static let problem = """
    ```do
    allow: crash
    reset: mine
    ```
    ```goal g1
    Crash n2: n2.down
    ```
    That worked.

    ```solution g1
    at 1s crash n2
    ```

    """

  private static let recap = """
    ## recap · Recap
    ### In a minute
    Messages get **lost**.
    - first
      item
    - second

    ```text
    if x { retry }

      give up
    ```
    """

  private func parse(_ steps: String, concepts: String = "") -> (lesson: Lesson?, problems: [Diagnostic]) {
    let text = """
      ---
      id: new-name
      title: Message loss
      chapter: 1
      minutes: 1
      concepts: [\(concepts)]
      ---
      ## start · Start
      ```scenario
      system replicated-kv
      ```
      \(steps)
      """
    return parseLesson(text)
  }

  private func words(_ count: Int) -> String { String(repeating: "word ", count: count) }

  @Test func `a recap keeps its headings, list items and code`() throws {
    let lesson = try #require(parse(Self.recap).lesson)
    let lines = try #require(ReferenceCard(recapOf: lesson)).lines.filter { $0 != .text("") }
    #expect(
      lines == [
        .heading("In a minute"), .text("Messages get **lost**."), .item("first item"), .item("second"),
        .code("if x { retry }"), .code(""), .code("  give up"),
      ])
  }

  @Test func `only the recap can have headings, but any page can have code`() {
    #expect(parse("### A heading").lesson == nil)
    #expect(parse("```text\ncode\n```").lesson != nil)
  }

  @Test func `the word limit applies to each page, but not to the recap`() {
    let fullPage = words(LessonLimits.maxWordsPerPage)
    func longPages(_ text: String) -> [Int]? {
      parse(text).lesson?.warnings.filter {
        $0.message == "this page has 141 words, and the limit is 140; shorten it or start a new step"
      }.map(\.line)
    }
    #expect(
      longPages("\(fullPage)\n## next · Next\n\(fullPage)\n## recap · Recap\n\(fullPage)\n\n\(fullPage)")
        == [])
    #expect(longPages("\(fullPage)\n\nmore") == [14])
  }

  @Test func `advice asks for a recap and for every concept to be mentioned`() throws {
    let steps = Self.problem + Self.recap
    #expect(try #require(parse(Self.problem).lesson).warnings.count == 1)
    #expect(try #require(parse(steps, concepts: "Messages get lost").lesson).warnings == [])
    let advice = try #require(parse(steps, concepts: "lost, quorum").lesson).warnings
    #expect(advice.count == 1 && advice[0].message.contains("quorum"))
  }

  @Test func `advice asks for the learner to act early and to solve a problem`() throws {
    func advice(_ steps: String) throws -> [String] {
      try #require(parse(steps + Self.recap).lesson).warnings.map(\.message)
    }
    let actEarly = "let the learner act on the system within the first three steps, with a do fence"
    let solveProblem = "give the learner a problem to solve, with a goal fence"
    #expect(try advice("Hello.\n") == [actEarly, solveProblem])
    #expect(try advice("```do\nallow: crash\n```\n") == [solveProblem])
    #expect(try advice("Hello.\n## second · Second\nHello.\n## third · Third\n" + Self.problem) == [])
    let threeSteps = "Hello.\n## second · Second\nHello.\n## third · Third\nHello.\n"
    #expect(try advice(threeSteps + "## fourth · Fourth\n" + Self.problem) == [actEarly])
    let withoutDebrief = try advice(Self.problem.replacing("That worked.", with: ""))
    #expect(withoutDebrief.map { $0.contains("debrief") } == [true])
  }

  @Test func `prose can have key caps`() throws {
    let lesson = try #require(parse("Press <kbd>p</kbd>.").lesson)
    let page = try #require(Page.pages(of: lesson.steps[0]).first)
    #expect(page.prose.first?.spans == [.plain("Press "), .key("p"), .plain(".")])
    #expect(parse("Press <kbd>p.").lesson == nil)
  }

  @Test func `a workload belongs to its own run only`() throws {
    let workload = "workload: every 1s until 3s op n1 read greeting"
    let lesson = try #require(parse("```do\nreset: mine\n\(workload)\n```").lesson)
    #expect(lesson.scenario.script.isEmpty)
    #expect(lesson.scenario(for: Page.pages(of: lesson.steps[0])[0]).script.count == 3)
    #expect(parse("```do\n\(workload)\n```").lesson == nil)
  }
}
