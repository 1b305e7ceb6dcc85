import Foundation
import Panels
import Sessions
import Stage
import TestSupport
import Sampling
import Testing

@testable import App
@testable import Lessons

/// Edits a course after a student has worked on it. Nobody may silently lose credit, or gain any by lying.
@Suite struct CourseEditTests {
  private let home: TemporaryFolder
  private var files: UserFiles { UserFiles(environment: ["HOME": home.path]) }

  init() throws { home = try TemporaryFolder() }

  private func coursework(in course: EditedCourse) throws -> Coursework {
    let assignment = try course.assignment()
    return Coursework(
      assignment, student: "ada", seeds: [assignment.seed(of: "ada", in: assignment.lessons[0])],
      handInPath: home.path + "/ada.submission", command: "")
  }

  /// Solves the whole lesson in the app, and returns the file to hand in.
  private func solve(_ course: EditedCourse) throws -> Submission {
    let coursework = try coursework(in: course)
    let library = LessonLibrary(
      LessonSearchPaths(folder: course.library.folder, environment: [:], workingFolder: "/"),
      systems: course.library.systems, panels: PanelInfo.lessonNames, coursework: coursework)
    let files = UserFiles(environment: ["HOME": home.path], coursework: coursework)
    var app = App(files: files, library: library, theme: Theme())
    try app.open(lesson: "backups")
    try #require(PlainLearner(app).completeLesson())
    return try Submission(reading: coursework.handInPath)
  }

  /// Returns the work with a valid checksum, after changing each win or dropping it.
  private func rewriting(_ work: Submission, _ change: (Submission.Win) -> Submission.Win?) -> Submission {
    var copy = Submission(assignment: work.assignment, student: work.student)
    for lesson in work.readLessons { copy.markRead(lesson) }
    for win in work.wins.compactMap(change) { copy.record(win) }
    return copy
  }

  /// Returns the work as it is, and without its versions, as netsplit 1.0 would have written it.
  private func bothFormats(of work: Submission) -> [Submission] {
    [work, rewriting(work) { Submission.Win(lesson: $0.lesson, goal: $0.goal, lines: $0.lines) }]
  }

  // MARK: Grades

  @Test(.long, arguments: EditedCourse.Edit.allCases)
  func `work keeps its points, or is flagged until it's redone`(_ edit: EditedCourse.Edit) throws {
    let losses: [EditedCourse.Edit: Double] = [
      .addGoal: 20, .replaceGoal: 30, .tightenCondition: 30, .forbidMove: 30,
    ]
    let original = try EditedCourse(.unchanged)
    let edited = try EditedCourse(edit)
    for work in bothFormats(of: try solve(original)) {
      let graded = try edited.grade(work)
      let row = Gradebook([graded], for: try edited.assignment()).rows[0]
      #expect(row.score == 60 - losses[edit, default: 0], "\(graded)")
      #expect(row.source.status == (losses[edit] == nil ? "ok" : "other version"), "\(graded)")
      #expect(graded.rejections.allSatisfy { $0.kind == .otherVersion })
    }
    let redone = try solve(edited)
    for graded in [try original.grade(redone), try edited.grade(redone)] {
      #expect(graded.points == 60 && graded.rejections == [], "\(graded)")
    }
  }

  @Test(.long) func `a skipped goal isn't blamed on an edit, but a removed one is`() throws {
    let work = rewriting(try solve(EditedCourse(.unchanged))) { $0.goal == "lose" ? $0 : nil }
    for edit in [EditedCourse.Edit.unchanged, .reword, .slowLink] {
      let graded = try EditedCourse(edit).grade(work)
      #expect(graded.points == 30 && graded.rejections == [])
    }
    let graded = try EditedCourse(.removeGoal).grade(work)
    #expect(graded.points == 0 && graded.needsOtherVersion)
  }

  @Test(
    .long, arguments: [["backups", "b"], ["a", "b"], ["a\nformerly: [backups]", "b\nformerly: [backups]"]])
  func `credit follows a goal into another lesson`(_ ids: [String]) throws {
    let course = try EditedCourse.split(into: ids)
    let assignment = try course.assignment(course.library.course.map { "lesson \($0.id) 30" })
    for work in bothFormats(of: try solve(EditedCourse(.unchanged))) {
      let graded = GradedSubmission(work, path: "ada", for: assignment)
      #expect(graded.points == 60 && graded.rejections == [])
    }
    if ids[0] == "a" { #expect(throws: (any Error).self) { try course.assignment() } }
  }

  /// Each of these wins honestly in the student's own copy of the lesson.
  @Test(
    .long,
    arguments: [
      [("n2.role == primary", "n2.down"), ("0s crash n1", "0s crash n2")],
      [
        ("reset: run_promote", "reset: run_promote\nworkload: at 1s crash n1"),
        ("0s crash n1", "0s crash n3"),
      ],
      [("allow: crash", "allow: crash freeze"), ("crash n1", "freeze n1")],
      [("moves: 1", "moves: 2"), ("at 0s crash n1", "at 0s crash n3\nat 0s crash n1")],
    ])
  func `an easier version of a goal earns nothing`(_ changes: [(String, String)]) throws {
    let text = changes.reduce(EditedCourse.text(after: .removeGoal)) { $0.replacing($1.0, with: $1.1) }
    let easier = try EditedCourse(lessons: [text])
    let course = try EditedCourse(.removeGoal)
    let work = try solve(easier)
    try #require(easier.grade(work).points == 60)
    let version = LessonVersion(of: try course.library.lesson("backups"))
    let forgeries = [
      rewriting(work) { Submission.Win(lesson: $0.lesson, goal: $0.goal, lines: $0.lines, version: version) },
      rewriting(work) { Submission.Win(lesson: $0.lesson, goal: "old", lines: $0.lines) },
    ]
    for forgery in bothFormats(of: work) + forgeries {
      let graded = try course.grade(forgery)
      #expect(graded.points == 0 && !graded.rejections.isEmpty)
    }
  }

  @Test func `claiming a version with fewer goals doesn't raise their share`() throws {
    #expect(try EditedCourse(.unchanged).grade(solve(EditedCourse(.removeGoal))).points == 30)
  }

  @Test(.long, arguments: [EditedCourse.Edit.unchanged, .slowLink, .renameGoal, .renameLesson])
  func `an edit doesn't hide a copied file`(_ edit: EditedCourse.Edit) throws {
    for var work in bothFormats(of: try solve(EditedCourse(.unchanged))) {
      work.student = "bob"
      let graded = try EditedCourse(edit).grade(work)
      #expect(graded.points == 0 && graded.rejections.contains { $0.kind == .otherID })
    }
  }

  @Test func `a seed that an earlier version gave out isn't taken for a classmate's`() throws {
    let course = try EditedCourse(.unchanged)
    let assignment = try course.assignment()
    for seed in [77, assignment.candidateSeeds(of: "ada", inLesson: "backups")[3]] {
      var work = Submission(assignment: "week", student: "ada")
      for win in assignment.lessons[0].seeded(seed).gradedGoals.compactMap(\.modelWin) { work.record(win) }
      #expect(try EditedCourse(.reword).grade(work).points == 60)
    }
  }

  // MARK: Progress

  private func save(_ changes: CourseProgress.Change...) throws {
    try #require(files.createFolders())
    try #require(files.progressFile.apply(changes, fallingBackTo: CourseProgress()).isWritten)
  }

  private func finishedCount(in course: EditedCourse) -> Int {
    let menu = App(files: files, library: course.library, theme: Theme()).menu
    return menu.sections.flatMap(\.rows).count { $0.view.marker == .done }
  }

  @Test(.long, arguments: EditedCourse.Edit.allCases)
  func `a finished lesson stays finished, even if it's reopened`(_ edit: EditedCourse.Edit) throws {
    try save(.finish("backups"))
    let course = try EditedCourse(edit)
    var app = App(files: files, library: course.library, theme: Theme())
    try app.open(lesson: "backups")
    for _ in 0..<10 { _ = app.updatePlay { $0.moveOn() } }
    app.close()
    #expect(finishedCount(in: course) == 1)
    #expect(finishedCount(in: try EditedCourse(.unchanged)) == 1)
    #expect(try files.progressFile.peek().finishedCount(excluding: "") == 1)
  }

  @Test func `both halves of a lesson in an old file are finished, until one is reset`() throws {
    let old = try ProgressFile.progress(in: projectRoot.path + "/Tests/Fixtures/Version1/progress.json")
    try save(.merge(old))
    let course = try EditedCourse.split(into: ["a\nformerly: [finished]", "b\nformerly: [skimmed, finished]"])
    #expect(finishedCount(in: course) == 2)
    #expect(try files.progressFile.peek().answers.map(\.lesson) == ["takeover", "a", "a", "a"])
    _ = files.progressFile.reset(lesson: "b")
    #expect(finishedCount(in: course) == 1)
  }

  private static let halves = ["a\nformerly: [backups]", "b\nformerly: [backups]"]

  @Test func `an assignment from before a split gives the same points`() throws {
    let work = rewriting(try solve(EditedCourse(.unchanged))) { $0.goal == "lose" ? $0 : nil }
    for course in [try EditedCourse(.unchanged), try EditedCourse.split(into: Self.halves)] {
      let assignment = try course.assignment(["lesson backups 5"])
      let graded = GradedSubmission(work, path: "ada", for: assignment)
      #expect(assignment.points == 5 && graded.points == 2.5 && graded.rejections == [])
    }
  }

  @Test func `a recorded step still fits the part that has it`() throws {
    let original = try EditedCourse(.unchanged)
    let whole = try original.library.lesson("backups")
    let course = try EditedCourse.split(into: Self.halves)
    for (index, id) in [(1, "a"), (2, "b")] {
      var recorded = whole.stepReference(at: index)
      let part = try course.library.lesson(at: recorded)
      #expect(part.header.id == id && LessonEdit(since: recorded, in: part) == nil)
      recorded.fingerprint?.runs ^= 1
      #expect(LessonEdit(since: recorded, in: part) == .runs)
    }
  }

  @Test func `each part of a split lesson gets its share of the progress`() throws {
    let library = AppFlowTests.Home().app().library
    func migrated(_ old: CourseProgress, to states: CourseProgress.State...) -> CourseProgress {
      let new = old.applying(old.changes(followingRenamesIn: library))
      #expect(["eleven-nines", "hash-ring"].map(new.state) == states)
      #expect(new.changes(followingRenamesIn: library).isEmpty)
      return new
    }
    let old = try ProgressFile.progress(in: projectRoot.path + "/Tests/Fixtures/progress-before-split.json")
    let new = migrated(old, to: .done, .inProgress(step: "grow"))
    #expect(ReviewDeck(new).cards.map(\.lesson) == ["eleven-nines", "hash-ring"])
    #expect(new.answers.count == old.answers.count)
    #expect(new.completedTaskIDs(in: try library.lesson("hash-ring")) == ["room"])

    _ = migrated(old.applying([.finish("durability")]), to: .done, .done)
    let early = CourseProgress.Change.reach(step: "cut", lesson: "durability")
    _ = migrated(CourseProgress().applying([early]), to: .inProgress(step: "cut"), .notStarted)
    _ = migrated(old.applying([early]), to: .inProgress(step: "cut"), .inProgress(step: "dynamo"))
    let skipped = CourseProgress().applying([.reach(step: "ring", lesson: "durability")])
    _ = migrated(skipped, to: .inProgress(step: "hook"), .inProgress(step: "ring"))
  }

  @Test func `a lesson can't inherit from one that's still there`() throws {
    try save(.finish("a"))
    let course = try EditedCourse.split(into: ["a", "b\nformerly: [a]"])
    let path = try #require(course.library.path(of: "b"))
    #expect(LessonOrder(course.library).problems(in: try course.library.lesson("b"), at: path).count == 1)
    #expect(finishedCount(in: course) == 1)
  }

  @Test(arguments: [EditedCourse.Edit.renameGoal, .swapGoalIDs, .renameStep, .renameLesson])
  func `an unfinished lesson keeps its goal`(_ edit: EditedCourse.Edit) throws {
    let original = try EditedCourse(.unchanged)
    let pages = try original.library.lesson("backups").steps.flatMap(Page.pages)
    let key = try #require(pages.compactMap(\.taskKey).first)
    try save(.goal(key, lesson: "backups"), .reach(step: "try-lose", lesson: "backups"))
    let course = try EditedCourse(edit)
    var app = App(files: files, library: course.library, theme: Theme())
    try app.open(lesson: "backups")
    let run = try #require(app.play?.lesson)
    #expect(run.unsolvedStep == run.lesson.steps.last?.id)
  }

  // MARK: Files from later releases

  private static let laterField = #""later": [true, 1, 0.5, null, 18446744073709551615],"#

  /// Adds a field to every object that has one of some keys.
  private func addField(beside keys: [String], in path: String) throws {
    let text = keys.reduce(try TextFile(reading: path).text) {
      $0.replacing("\"\($1)\"", with: "\(Self.laterField) \"\($1)\"")
    }
    try text.write(toFile: path, atomically: true, encoding: .utf8)
  }

  private func laterFieldCount(in path: String) throws -> Int {
    try TextFile(reading: path).text.filter { !$0.isWhitespace }
      .ranges(of: Self.laterField.filter { !$0.isWhitespace }).count
  }

  @Test(.long) func `a submission names its release, and keeps fields that it doesn't know`() throws {
    let work = try solve(EditedCourse(.unchanged))
    #expect(work.text.contains(Release.current) && !work.text.contains(NSTemporaryDirectory()))
    let path = home.path + "/ada.submission"
    try addField(beside: ["format", "lines"], in: path)
    #expect(try Submission(reading: path) == work)
    let course = try EditedCourse(.addGoal)
    #expect(try course.grade(solve(course)).points == 60)
    #expect(try laterFieldCount(in: path) == 3)
  }

  @Test func `progress keeps fields that it doesn't know, until it's reset`() throws {
    try save(.finish("a"), .track("Intro"))
    try addField(beside: ["format", "isDone"], in: files.progressPath)
    try save(.finish("b"), .track(nil))
    #expect(try files.progressFile.peek() == CourseProgress().applying([.finish("a"), .finish("b")]))
    #expect(try laterFieldCount(in: files.progressPath) == 2)
    _ = files.progressFile.reset()
    #expect(try laterFieldCount(in: files.progressPath) == 0)
  }
}
