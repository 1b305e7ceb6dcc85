import Foundation
import Lessons
import TUI
import TestSupport
import Sampling
import Testing

@testable import App

/// Following a short track to its end, and finding what the introduction mentions.
@Suite struct TrackTests {
  private let course: QuizCourse

  init() throws {
    course = try QuizCourse()
    let lesson = QuizCourse.lesson("c").replacing(
      "minutes: 1", with: "minutes: 1\nneeds: [a, b]\ndeeper: [d]")
    try course.write(lesson, to: "c.lesson.md")
    try course.write(
      "## Chapters\n1. One\n## Track: Short\n- a\n- c: Zoo: zebras\nAfter the test: Onward.\n",
      to: "outline.md")
  }

  @Test func `a track uses the lessons' own titles, and recommends only its own lessons`() throws {
    let row = course.app().menu.rows[1].view
    #expect(row.title == "Lesson c")
    #expect(row.details.joined().contains("Lesson a") && !row.details.joined().contains("Lesson b"))
  }

  @Test func `the next launch opens at the track that was chosen`() throws {
    try course.write("## Chapters\n1. One\n## Track: Short\n- a\n## Track: Other\n- b\n", to: "outline.md")
    var app = course.app()
    try app.press(keys: "right")
    #expect(course.app().menu.track.name == "Other")
    try app.press(keys: "left")
    #expect(course.app().menu.track.name == "Short" && course.progress.isEmpty)
  }

  @Test func `the last lesson points deeper, and leads to a test that says where to go next`() throws {
    var app = course.app()
    try app.open(lesson: "c")
    for _ in 0..<20 where app.play?.lesson?.isFinished == false {
      _ = app.updatePlay { $0.moveOn() }
    }
    #expect(app.screenText.contains("Lesson d"))
    try app.press(keys: "enter")
    #expect(app.review?.items.map(\.lesson.id) == ["a", "c"])
    try app.answerQuestions()
    try app.press(keys: "enter")
    #expect(app.review?.score.isPassing == true && app.screenText.contains("Onward."))
    #expect(course.progress.state(of: "a") != .done)
  }

  @Test func `each next step has a key, now and on a later visit`() throws {
    var app = course.app()
    try app.press(keys: "end enter")
    try app.answerQuestions()
    try app.press(keys: "enter")
    var later = course.app()
    #expect(later.screenText.contains("Short (passed)"))
    _ = later.openReview(.trackTest(later.library.outline.defaultTrack))
    for ending in [app, later] {
      let steps = try #require(ending.review?.nextSteps)
      #expect(steps.first == .track(.wholeCourse) && steps.last == .freePlay)
      for (number, step) in zip(1..., steps) {
        var app = ending
        try app.press(keys: "\(number)")
        let tab: MenuPage.Tab = step.track != nil ? .learn : step == .freePlay ? .freePlay : .practice
        #expect(app.isInMenu && app.menu.tab == tab, "\(step.label)")
      }
    }
  }

  @Test(arguments: [true, false])
  func `only a passed test is marked as done, and leads to the next track`(passes: Bool) throws {
    var app = course.app()
    try app.press(keys: "end enter")
    try app.answerQuestions(wrongCount: passes ? 0 : 1)
    try app.press(keys: passes ? "enter enter" : "enter")
    for menu in [app.menu, course.app().menu] {
      #expect(menu.track.isWholeCourse == passes)
      #expect(menu.pages[0].rows.last?.view.marker == (passes ? .done : .notStarted))
    }
    #expect(CourseProgress().applying([.merge(course.progress)]).hasPassed(track: "Short") == passes)
  }

  @Test(.long)
  func `each topic in the table is found, in a lesson that the introduction reaches`() throws {
    let text = try String(
      contentsOf: projectRoot.appending(path: "Tests/Fixtures/introduction-topics.md"), encoding: .utf8)
    let table = text.split(separator: "\n").drop { $0 != "| Search for | Lesson |" }.dropFirst(2)
      .prefix { $0.hasPrefix("|") }
    try #require(!table.isEmpty)
    let app = AppFlowTests.Home().app()
    let reached = app.library.entries(in: app.menu.track).compactMap(\.header).flatMap {
      [$0.id] + $0.deeperLessons
    }
    let search = MenuSearch(ownTerms: [], course: CourseSearch(app.library))
    for row in table {
      let cells = row.split(separator: "|")
      let id = String(cells[1].filter { $0 != "`" && $0 != " " })
      #expect(reached.contains(id), "\(id)")
      for topic in cells[0].split(separator: ",") {
        let results = search.results(for: topic.trimmingCharacters(in: .whitespaces), in: app.menu.sections)
        let isFound = results.sections.flatMap(\.rows).contains { result in
          switch result.item {
          case .lesson(let lesson), .glossaryTerm(_, let lesson): lesson == id
          case .passage(let passage): passage.lesson == id
          default: false
          }
        }
        #expect(isFound, "\(topic) doesn't lead to \(id)")
      }
    }
  }
}
