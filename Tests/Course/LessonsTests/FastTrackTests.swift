import Foundation
import Lessons
import Panels
import Systems
import TestSupport
import Testing

@Suite struct FastTrackTests {
  @Test func `the fast track is short, and has no lesson twice`() {
    #expect(FastTrack.ids.count <= 20 && Set(FastTrack.ids).count == FastTrack.ids.count)
  }

  @Test func `the fast track lists the installed lessons in course order`() {
    let root = projectRoot
    let shelf = LessonLibrary(
      LessonSearchPaths(
        folder: root.appending(path: "lessons").path, environment: [:], workingFolder: "/nowhere"),
      systems: .netsplit, panels: PanelInfo.lessonNames)
    let ids = shelf.fastTrack.compactMap(\.header?.id)
    #expect(ids == FastTrack.ids.filter { id in shelf.entries.contains { $0.header?.id == id } })
    #expect(ids.count >= 2)
    let course = shelf.entries.compactMap(\.header?.id).filter(FastTrack.ids.contains)
    #expect(ids == course, "the fast track must be in course order")
  }
}
