import Foundation
import Lessons
import Testing
import Views

@testable import Systems

@Suite struct CoursePagesTests {
  @Test func `the search corpus lists lessons in course order`() {
    let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
      .deletingLastPathComponent()
    let shelf = LessonLibrary(
      LessonSearchPaths(
        folder: root.appending(path: "lessons").path, environment: [:], workingFolder: "/nowhere"),
      systems: .netsplit, panels: PanelInfo.lessonNames)
    // The pages are a fixed search corpus, so they keep the ids that the lessons used to have.
    let lessons = shelf.entries.compactMap(\.header).map { $0.formerID ?? $0.id }
    let pages = CoursePages.all.map(\.title)
    #expect(pages.filter(lessons.contains) == lessons.filter(pages.contains))
    // The match needn't be exact: some pages have no lesson, and new lessons don't need a page.
    #expect(lessons.count(where: pages.contains) >= 36)
  }
}
