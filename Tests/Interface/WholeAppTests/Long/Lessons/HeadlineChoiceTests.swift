import Engine
import TUI
import Testing

@testable import App
@testable import Lessons
@testable import Panels
@testable import Stage

/// The `headlines` fence, which chooses the numbers above a page's picture.
@Suite struct HeadlineChoiceTests {
  private static let source = """
    ---
    id: numbers
    title: Numbers
    minutes: 1
    ---
    ## all · Before any choice
    ```scenario
    system replicated-kv
    nodes n1 n2 n3
    client user near n2
    ```
    ```scene
    at 50ms op user read greeting
    until 200ms
    ```
    Here it is.

    ## one · Just the latency
    ```headlines
    latency
    ```
    ```scene
    at 50ms op user read greeting
    until 200ms
    ```
    Here it is again.

    ## same · No fence
    And again.

    ## none · Neither
    ```headlines
    none
    ```
    And once more.

    ## recap · Recap
    That's all.
    """

  /// Returns the screen of each page but the recap.
  private func pages() throws -> [PlayScreen] {
    try LessonWalk(.parse(Self.source)).stops.dropLast().map(\.play)
  }

  private func shownHeadlines(in play: PlayScreen) throws -> [String] {
    let row = play.renderScreen().rows[try #require(play.layout[.diagram]).y]
    return play.diagramHeadlines.map(\.label).filter { row.contains($0) }
  }

  @Test func `a choice lasts until the next one`() throws {
    let shown = try pages().map(shownHeadlines)
    #expect(shown[0].count == 2 && Array(shown.dropFirst()) == [["latency"], ["latency"], []])
  }

  @Test(arguments: Size.audited) func `leaving a headline out moves nothing else`(_ size: Size) throws {
    let pictures = try pages().map { page in
      var play = page
      play.size = size
      return play.renderScreen().cropped(to: try #require(play.layout[.diagram])).cells
    }
    for picture in pictures.dropFirst() {
      #expect(picture != pictures[0])
      #expect(zip(picture, pictures[0]).allSatisfy { $0.scalar == " " || $0.scalar == $1.scalar })
    }
  }

  @Test func `plain mode still has every headline`() throws {
    let descriptions = try pages().map { $0.workspace.describe([.diagram], in: $0.context) }
    #expect(descriptions.allSatisfy { $0 == descriptions[0] })
  }

  @Test func `recordings and submissions don't depend on the choice`() throws {
    let chosen = try Lesson.parse(Self.source)
    let original = try Lesson.parse(Self.source.replacing(#/```headlines\n\w+\n```\n/#, with: ""))
    #expect(chosen != original && LessonVersion(of: chosen) == LessonVersion(of: original))
    for index in chosen.steps.indices {
      #expect(LessonEdit(since: original.stepReference(at: index), in: chosen) == nil)
    }
  }

  @Test(arguments: [("latency", true), ("lag", false)])
  func `only the name of a headline is proved`(name: String, holds: Bool) throws {
    let lesson = try Lesson.parse(Self.source.replacing("\nlatency\n", with: "\n\(name)\n"))
    #expect(PageProof(lesson).findings().map(\.holds) == [holds])
  }
}
