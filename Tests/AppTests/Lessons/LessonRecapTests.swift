@testable import Views
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App

/// A learner who only presses Enter gets to read the whole recap.
@Suite struct LessonRecapTests {
  @Test(.long, arguments: try TextScenes.lessonPaths)
  func `Enter pages through a recap at 80x24, and then finishes the lesson`(_ path: String) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: "recap")
    play.size = Size(80, 24)
    try #require(play.lesson?.step.isRecap == true)
    let sheets = play.lessonSheets
    for (index, sheet) in sheets.enumerated() {
      if index > 0 { _ = play.update(.enter) }
      let screen = play.renderScreen().rows
      for row in sheet {
        let text = row.spans.map(\.text).joined()
        #expect(text.isEmpty || screen.contains { $0.contains(text) }, "\(text)")
      }
      #expect(screen[1].contains("Enter  more") == (index < sheets.count - 1))
    }
    #expect(play.lesson?.isFinished == false)
    _ = play.update(.enter)
    #expect(play.lesson?.isFinished == true)
  }
}
