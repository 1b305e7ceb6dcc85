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
  func `Enter scrolls a recap to its end at 80x24, and then finishes the lesson`(_ path: String) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: "recap")
    play.size = Size(80, 24)
    try #require(play.lesson?.step.isRecap == true)
    let rect = try #require(play.layout[.lesson])
    let maxOffset = play.maxLessonOffset
    while play[LessonPanel.self].offset < maxOffset {
      let previousOffset = play[LessonPanel.self].offset
      _ = play.update(.enter)
      let distance = play[LessonPanel.self].offset - previousOffset
      try #require(distance > 0, "Enter doesn't scroll: \(play.status)")
      #expect(distance <= rect.height - 2, "Enter skips rows")
    }
    let pane = try #require(LessonPane(in: play.context))
    let rows = pane.text(in: rect)
    let words = rows.joined(separator: " ").split(separator: " ")
    let lastWord = try #require(words.last)
    let screen = Golden.text(play.renderScreen())
    #expect(screen.contains(String(lastWord)) && !screen.contains("Enter scrolls"), "\(screen)")
    #expect(play.lesson?.isFinished == false)
    _ = play.update(.enter)
    #expect(play.lesson?.isFinished == true)
  }
}
