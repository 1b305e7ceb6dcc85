import Views
import Foundation
import Lessons
import Testing

@testable import Systems

@Suite struct CoursePagesTests {
  @Test func `pages are named after the lessons of the course, in its order`() {
    let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
      .deletingLastPathComponent()
    let shelf = LessonShelf(
      LessonPlaces(folder: root.appending(path: "lessons").path, environment: [:], workingFolder: "/nowhere"),
      systems: .netsplit, panels: PanelInfo.lessonNames)
    // The pages are a fixed search corpus, so they keep the ids that the lessons used to have.
    let lessons = shelf.entries.compactMap(\.header).map { $0.formerID ?? $0.id }
    let pages = CoursePages.all.map(\.title)
    #expect(pages.filter(lessons.contains) == lessons.filter(pages.contains))
    // Some pages are older than their lessons. A new lesson needs no page.
    #expect(lessons.count(where: pages.contains) >= 36)
  }
}
