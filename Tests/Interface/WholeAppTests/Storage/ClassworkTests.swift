import Engine
import Panels
import Stage
import Synchronization
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons

/// How a hosted student is led to the work that counts.
@Suite struct ClassworkTests {
  private static let opening = Request.openLesson("two-down", step: nil)
  private static let credit = SeatDestination.assignment(file: "week.txt", item: "two-down")
  private let home = AppFlowTests.Home()
  private let library: LessonLibrary

  init() throws {
    let folder = home.folder + "/lessons"
    try SampleChallenge.install(in: folder)
    library = LessonLibrary(
      LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: .netsplit,
      panels: PanelInfo.lessonNames)
  }

  private func seat(adding lines: [String] = []) throws -> App {
    try seat(assigning: ["challenge two-down"] + lines, from: library)
  }

  private func seat(assigning lines: [String], from library: LessonLibrary) throws -> App {
    let assignment = try Assignment(
      parsing: [Assignment.header, "name week"] + lines, library: library, knownLabs: ["zoo"])
    var classwork = Classwork(student: "ada")
    classwork.assignments = [
      AssignmentStanding(assignment, file: "week.txt", handInPath: nil, drills: DrillCatalog())
    ]
    var files = UserFiles(environment: ["XDG_STATE_HOME": home.folder, "NETSPLIT_HOSTED": ""])
    files.loadClasswork = { [classwork] in classwork }
    return App(files: files, library: library, theme: Theme())
  }

  @Test func `the menu starts at the assignment`() throws {
    var app = try seat()
    #expect(app.screenText.contains("ada") && app.screenText.contains("0 of 10 points"))
    #expect(app.update(.enter) == .quit)
    #expect(app.destination == .assignment(file: "week.txt", item: nil))
  }

  @Test func `every way into an assigned item offers credit`() throws {
    var practice = try seat()
    _ = practice.perform([Self.opening])
    try practice.press(keys: "p")
    #expect(practice.play != nil && practice.destination == nil)
    try practice.press(keys: "c")
    let path = try #require(practice.autosaver.recorder.path)
    let recording = try practice.files.readRecording(path, systems: .netsplit).recording
    let takeover = Request.takeOver(recording, isOwn: true, hasLostLesson: false)
    let jump = Request.jump(lesson: "two-down", step: "1")
    for request in [Self.opening, jump, .visitLesson("two-down"), .openRecording(path), takeover] {
      var app = try seat()
      _ = app.perform([request])
      #expect(app.update(.enter) == .quit)
      #expect(app.destination == Self.credit)
    }
  }

  @Test(arguments: [
    ("heartbeat-failover", true, false), ("heartbeat-failover", false, true), ("raft", true, true),
  ])
  func `a system has no experiments while one of its goals is withheld`(
    system: String, withholds: Bool, hasExperiments: Bool
  ) throws {
    var app = try seat(adding: withholds ? ["withhold solutions"] : [])
    try app.open(system: system)
    #expect(app.screenText.lowercased().contains("experiments") == hasExperiments)
    _ = app.updatePlay { $0.run(line: "experiment 1") }
    #expect((try #require(app.play).controller.experiment != nil) == hasExperiments)
  }

  @Test func `a search leads to credit, and doesn't find what's withheld`() throws {
    let course = try QuizCourse()
    defer { withExtendedLifetime(course) {} }
    let recap = "\n## recap · Recap\nAn okapi hides in the forest.\n"
    try course.write(PlugLesson.text + recap, to: "plug.lesson.md")
    for withholds in [false, true] {
      let lines = ["lesson plug"] + (withholds ? ["withhold solutions"] : [])
      var app = try seat(assigning: lines, from: course.app().library)
      app.ask("/where does the okapi hide")
      #expect(app.screenText.contains("forest") != withholds)
      _ = app.perform([.jump(lesson: "plug", step: "pull")])
      try app.press(keys: "p")
      #expect((app.play == nil) == withholds)
    }
  }

  @Test func `a search forgets a lab's recap as soon as it's withheld`() throws {
    let course = try QuizCourse()
    defer { withExtendedLifetime(course) {} }
    try course.write("---\nid: zoo\ntitle: Zoo\n---\n\n## recap · Recap\nAn okapi hides.\n", to: "zoo.lab.md")
    let app = try seat(assigning: ["lab zoo", "withhold solutions"], from: course.app().library)
    let items = app.files.loadClasswork?().withheldItems ?? []
    let isAssigned = Mutex(false)
    let lookup = PassageLookup(app.library) { isAssigned.withLock { $0 } ? items : [] }
    for withholds in [false, true] {
      isAssigned.withLock { $0 = withholds }
      let search = try #require(lookup.search(within: .seconds(60)))
      #expect(search.list.passages.contains { $0.text.contains("okapi") } != withholds)
    }
  }

  @Test func `going on to the next lesson offers credit`() throws {
    let course = try QuizCourse()
    defer { withExtendedLifetime(course) {} }
    var app = try seat(assigning: ["lesson b 0"], from: course.app().library)
    try app.open(lesson: "a")
    for _ in 0..<20 where app.play?.lesson?.isFinished == false { _ = app.updatePlay { $0.moveOn() } }
    _ = app.updatePlay { $0.run(line: "next") }
    try app.press(keys: "enter")
    #expect(app.destination == .assignment(file: "week.txt", item: "b"))
  }

  @Test(arguments: [Review.Kind.chapterTest(lesson: "a"), .final])
  func `neither Enter nor Esc gives up a test whose challenge is assigned`(_ kind: Review.Kind) throws {
    let course = try QuizCourse()
    defer { withExtendedLifetime(course) {} }
    try course.addChallenge("first", lesson: "c")
    let lines = ["challenge first", "lesson b 0", "withhold solutions"]
    var app = try seat(assigning: lines, from: course.app().library)
    _ = app.perform([.review(kind)])
    try app.answerQuestions()
    try app.press(keys: "enter esc enter")
    var leaving = app
    try leaving.press(keys: "c")
    #expect(leaving.destination == .assignment(file: "week.txt", item: "first"))

    try app.press(keys: "enter")
    #expect(app.play?.lesson?.lesson.withholdsSolutions == true)
    for line in ["crash n2", "seek 1s", "lessons"] { _ = app.updatePlay { $0.run(line: line) } }
    #expect(app.review?.stage == .results && app.review?.score.isPassing == true)
    for id in ["first", "b"] {
      _ = app.perform([.openLesson(id, step: nil)])
      #expect(app.screens.question != nil, "passing a test earns no points")
      try app.press(keys: "esc")
    }
  }

  @Test func `withheld solutions rule out practice, but only of what's assigned`() throws {
    var app = try seat(adding: ["withhold solutions"])
    _ = app.perform([Self.opening])
    try app.press(keys: "p esc")
    #expect(app.isInMenu && app.screens.question == nil)
    _ = app.perform([.openLesson("failover", step: nil)])
    #expect(app.play != nil)
  }

  @Test func `Ctrl-C never answers its own question`() throws {
    var app = try seat()
    let keys: [Key] = [.control("c"), .control("c"), .escape, .control("c"), .enter]
    let steps = keys.map { app.update($0) }
    #expect(steps == [.proceed, .proceed, .proceed, .proceed, .quit] && app.destination == nil)
  }

  @Test func `plain mode returns to its menu, and makes the same offer`() throws {
    var plain = PlainMode(try seat())
    _ = plain.start()
    for line in ["0", "99", "open two-down", "practice", "quit", "open challenge two-down", "what?"] {
      _ = plain.respond(to: line)
      #expect(!plain.isOver, "\(line)")
    }
    _ = plain.respond(to: "credit")
    #expect(plain.isOver && plain.app.destination == Self.credit)
  }
}
