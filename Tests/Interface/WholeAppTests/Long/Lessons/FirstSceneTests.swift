import Lessons
import Sampling
import Testing

@testable import App

/// Compares the first picture that each lesson explains with a golden file.
@Suite struct FirstSceneTests {
  @Test(.long, arguments: try TextScenes.lessonPaths)
  func `a lesson's first scene matches its golden file`(path: String) throws {
    let lesson = try TextScenes.lesson(path)
    let step = try #require(lesson.steps.first { Page.pages(of: $0)[0].scene != nil })
    var play = PlayScreen(lesson, step: step.id, isPreview: true)
    while play.isLoadingPanels { play.refreshPanels() }
    try Golden.check(
      Golden.text(play.renderScreen()), "scene-\(lesson.header.id).txt",
      hint: "to see it: netsplit learn \(lesson.header.id) --step \(step.id)")
  }
}
