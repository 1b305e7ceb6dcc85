import Engine
import Foundation
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TestSupport
import Testing

@testable import App
@testable import Lessons

/// Does assignments in the whole app, grades them, and tries to get credit that isn't deserved.
@Suite(.long) struct AssignmentTests {
  private let home = AppFlowTests.Home()
  private var folder: String { home.folder + "/lessons" }
  private let assignment: Assignment

  init() throws {
    try SampleChallenge.install(in: home.folder + "/lessons")
    assignment = try Self.assignment(["challenge two-down", "lesson failover"], in: home.folder + "/lessons")
  }

  private static func library(in folder: String, _ coursework: Coursework? = nil) -> LessonLibrary {
    LessonLibrary(
      LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: .netsplit,
      panels: PanelInfo.lessonNames, coursework: coursework)
  }

  private static func assignment(_ lines: [String], in folder: String) throws -> Assignment {
    try Assignment(
      parsing: [Assignment.header, "name week-1"] + lines, library: library(in: folder), knownLabs: ["echo"])
  }

  private func coursework(_ assignment: Assignment, student: String, seeds: [UInt64]) -> Coursework {
    Coursework(
      assignment, student: student, seeds: seeds, handInPath: "\(home.folder)/\(student)", command: "")
  }

  private func files(_ coursework: Coursework) -> UserFiles {
    UserFiles(environment: ["XDG_STATE_HOME": home.folder], coursework: coursework)
  }

  private func open(_ id: String, _ coursework: Coursework, in folder: String) throws -> App {
    var app = App(files: files(coursework), library: Self.library(in: folder, coursework), theme: Theme())
    try app.open(lesson: id)
    return app
  }

  /// Types lines in a new visit to a lesson or challenge, and returns all of the student's work so far.
  private func work(
    as student: String, on id: String = SampleChallenge.id,
    _ lines: [String] = ["seek 1s", "crash n1", "seek 2s", "crash n2"]
  ) throws -> Submission {
    let seeds = assignment.lessons.map { $0.header.id == id ? assignment.seed(of: student, in: $0) : 1 }
    let coursework = coursework(assignment, student: student, seeds: seeds)
    var app = try open(id, coursework, in: folder)
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
    app.close()
    return SubmissionFile(coursework, files: files(coursework)).submission
  }

  private func grade(_ text: String, named name: String = "week-1-ada") throws -> GradedSubmission {
    let path = "\(home.folder)/\(name).submission"
    try text.write(toFile: path, atomically: false, encoding: .utf8)
    return GradedSubmission(reading: path, for: assignment)
  }

  @Test func `a student can stop and resume, and keeps their best win`() throws {
    #expect(try grade(work(as: "ada", ["crash n1"]).text).scores[0].solvedCount == 0)
    #expect(
      try grade(work(as: "ada", ["freeze n3", "crash n1", "crash n2"]).text).scores[0].text
        == "solved in 3 moves")
    _ = try work(as: "ada")
    let graded = try grade(work(as: "ada", ["freeze n3", "crash n1", "crash n2"]).text)
    #expect(graded.rejections == [] && graded.scores[0].text == "solved in 2 moves")
    #expect(!home.files.progressFile.exists, "the course's own progress is separate")
  }

  @Test func `watching the solution earns nothing`() throws {
    #expect(try work(as: "ada", ["hint", "hint", "hint", "next"]).wins == [])
  }

  @Test func `hints add up across visits, and cost nothing`() throws {
    _ = try work(as: "ada", ["hint"])
    let graded = try grade(work(as: "ada", ["hint", "crash n1", "crash n2"]).text)
    #expect(graded.hintCount == 2 && graded.points == 10)
  }

  @Test(arguments: [false, true]) func `no route leads to a withheld solution`(_ isWithheld: Bool) throws {
    let lines = ["challenge two-down", "lesson failover", isWithheld ? "withhold solutions" : ""]
    let coursework = coursework(try Self.assignment(lines, in: folder), student: "ada", seeds: [1, 21])
    func play(_ id: String, _ lines: [String]) throws -> PlayScreen {
      var app = try open(id, coursework, in: folder)
      for line in lines where app.play?.lesson?.isFinished == false {
        _ = app.updatePlay { $0.run(line: line) }
      }
      return try #require(app.play)
    }
    #expect(try play("two-down", ["hint", "hint", "hint"]).isShowingSolution != isWithheld)
    #expect(try play("two-down", ["crash n1", "crash n2", "hint"]).isShowingSolution != isWithheld)
    let skipping = Array(repeatElement(["answer 1", "skip", "next"], count: 30).joined())
    let run = try #require(try play("failover", skipping).lesson)
    #expect((run.goal?.id == "g1") == isWithheld)
    let recap = try #require(ReferenceCard(recapOf: run.lesson))
    #expect(recap.lines.contains { $0.content.lowercased().contains("majority") } != isWithheld)
    let library = Self.library(in: folder, coursework)
    let places = PassageList(library).passages.map(\.place)
    #expect(places.contains(.recap(lesson: "failover")) != isWithheld)
    let closedSteps = run.lesson.steps.dropFirst(run.lastOpenStep + 1)
    #expect(closedSteps.isEmpty != isWithheld)
    #expect(!closedSteps.contains { places.contains(.step($0.id, lesson: "failover")) })
  }

  @Test func `the menu lists every item with its points and its rule, and follows a lab's stages`() throws {
    let assignment = try Self.assignment(["lab echo 30", "challenge two-down 5"], in: folder)
    let coursework = coursework(assignment, student: "ada", seeds: [1])
    let course = files(coursework).outsideAssignment
    try #require(course.createFolders())
    _ = course.progressFile.apply([.goal("one-node", lesson: "lab-echo")], fallingBackTo: CourseProgress())
    var app = App(files: files(coursework), library: Self.library(in: folder, coursework), theme: Theme())
    _ = app.update(.enter)
    #expect(app.menu.lab != nil)
    let rows = app.menu.sections.flatMap(\.rows).map(\.view)
    #expect(rows.map(\.note) == ["30 points", "5 points"] && rows.first?.marker == .inProgress)
    #expect(rows.compactMap(\.details.first) == assignment.items.map(\.rule))
  }

  @Test func `a lesson whose goals are skipped is only read, and resumes at the first of them`() throws {
    var app = home.sampleApp()
    try app.open(lesson: "failover", step: "check")
    let skipping = Array(repeatElement(["answer 1", "skip", "next"], count: 30).joined())
    for line in skipping where app.play?.lesson?.isFinished == false {
      _ = app.updatePlay { $0.run(line: line) }
    }
    let progress = try home.files.progressFile.peek()
    let step = try #require(
      app.play?.lesson?.lesson.steps.first { Page.pages(of: $0).contains { $0.goal != nil } })
    try app.open(lesson: "failover")
    #expect(progress.isOnlyRead("failover") && app.play?.lesson?.step.id == step.id)
    let score = try grade(work(as: "ada", on: "failover", skipping).text).scores[1]
    #expect(score.text.contains("read") && score.solvedCount == 0)
  }

  @Test func `an edited file and a hand-written one are flagged, and earn nothing`() throws {
    let edited = try work(as: "ada").text.replacing("crash n2", with: "crash n3")
    let handWritten = """
      {"version": 1, "format": "netsplit submission",
        "assignment": "week-1", "student": "ada", "readLessons": ["failover"], "wins": [], "drills": [],
        "hints": {}}
      """
    for text in [edited, handWritten] {
      let graded = try grade(text)
      #expect(graded.rejections.map(\.kind) == [.edited] && graded.points == 0)
    }
  }

  @Test(arguments: [
    ("crash n2", "crash n3", "recorded"), ("crash n2", "freeze n2", "reach"), ("crash n2", "heal", "allow"),
    ("crash n2", "set rule majority", "allow"), ("nodes n1 n2 n3", "nodes n1 n2 n3\ncrash n3", "scenario"),
    ("system heartbeat-failover", "system raft", "read"), ("run main", "run a\nrun b", "one run"),
  ])
  func `a forged checksum doesn't get a bad run through`(_ old: String, _ new: String, _ reason: String)
    throws
  {
    var submission = try work(as: "ada")
    var win = try #require(submission.wins.first)
    win.lines = win.lines.flatMap { $0.replacing(old, with: new).split(separator: "\n").map(String.init) }
    submission.record(win)
    let graded = try grade(submission.text)
    #expect(graded.scores[0].solvedCount == 0, "\(win.lines)")
    #expect(graded.rejections.first?.reason.contains(reason) == true, "\(graded.rejections)")
  }

  @Test func `a line can't hide more lines`() throws {
    var submission = Submission(assignment: "week-1", student: "ada")
    submission.record(.init(lesson: "two-down", goal: "down", lines: ["run a\nrun b"]))
    #expect(throws: FormatError.invalidField("wins")) { try Submission(parsing: submission.text) }
  }

  @Test func `a goal's budget and starting time are the teacher's`() throws {
    let win = try #require(work(as: "ada").wins.first)
    let lesson = assignment.lessons[0].seeded(assignment.seed(of: "ada", in: assignment.lessons[0]))
    #expect(try lesson.gradedGoals[0].judge(win) == 2)
    let changes: [(inout Activity) -> Void] = [{ $0.maxMoves = 1 }, { $0.start = .zero + .seconds(2) }]
    for change in changes {
      var stricter = lesson
      for (index, block) in lesson.steps[0].blocks.enumerated() {
        guard case .activity(var activity) = block.content else { continue }
        change(&activity)
        stricter.steps[0].blocks[index].content = .activity(activity)
      }
      #expect(throws: Rejection.self) { try stricter.gradedGoals[0].judge(win) }
    }
  }

  @Test func `copied files are flagged, but the same moves at the same turns aren't`() throws {
    let original = try work(as: "ada")
    var relabeled = original
    relabeled.student = "cy"
    let sameTurns = ["seek 1234ms", "crash n1", "seek 2345ms", "crash n2"]
    let rows = [
      try grade(original.text), try grade(original.text, named: "week-1-adam"),
      try grade(relabeled.text, named: "cy"), try grade(work(as: "di").text, named: "late_17_Di"),
      try grade(work(as: "ed", sameTurns).text, named: "ed"),
      try grade(work(as: "flo", sameTurns).text, named: "flo"),
    ]
    #expect(rows.map { $0.rejections.first?.kind } == [nil, .otherID, .otherID, nil, nil, nil])
    #expect(rows.map { $0.scores[0].solvedCount } == [1, 0, 0, 1, 1, 1])
    #expect(Gradebook(rows, for: assignment).rows.map(\.source.matches.count) == [2, 2, 2, 0, 0, 0])
  }

  @Test func `a forger can't shop for another seed`() throws {
    let lesson = assignment.lessons[0]
    let own = assignment.seed(of: "ada", in: lesson)
    #expect(["Ada", "ada.", "ada__"].allSatisfy { assignment.seed(of: $0, in: lesson) == own })
    let candidates = (0..<3).map { Digest(lines: ["week-1", "ada", lesson.header.id, "\($0)"]).value >> 24 }
    try #require(candidates.first == own)
    for seed in candidates {
      var submission = Submission(assignment: "week-1", student: "ada")
      submission.record(try #require(lesson.seeded(seed).gradedGoals[0].modelWin))
      #expect(try grade(submission.text).rejections.map(\.kind) == (seed == own ? [] : [.otherID]))
    }
  }

  @Test func `a receipt saves the search, and no other text stands for a seed`() throws {
    var lesson = assignment.lessons[0]
    let own = assignment.seed(of: "ada", in: lesson)
    let receipt = assignment.receipt(for: own, of: "ada", in: lesson)
    let candidates = assignment.candidateSeeds(of: "ada", inLesson: lesson.header.id)
    var remembering = assignment
    for seed in candidates {
      let friends = assignment.receipt(for: seed, of: "bob", in: lesson)
      remembering.seedReceipts += ["\(seed)", RecordingText.digestText(seed), friends]
    }
    for digit in "0123456789abcdef" where digit != receipt.last {
      remembering.seedReceipts.append("\(receipt.dropLast())\(digit)")
    }
    #expect(remembering.knownSeed(of: "ada", in: lesson) == nil)
    #expect(remembering.seed(of: "ada", in: lesson) == own)

    remembering.seedReceipts = [receipt]
    // A search would now fail on every seed.
    lesson.scenario = lesson.scenario.starting(with: .fault(.crash(NodeID(2), .plain)))
    #expect(remembering.seed(of: "ada", in: lesson) == own)
    lesson.steps[0].sourceHash += 1
    #expect(remembering.seed(of: "ada", in: lesson) == lesson.scenario.seed)
  }

  @Test func `a pipe, a device, a folder and a huge file are damaged`() throws {
    try #require(mkfifo(home.folder + "/pipe", 0o600) == 0)
    let rows =
      [home.folder + "/pipe", "/dev/zero", folder].map { GradedSubmission(reading: $0, for: assignment) }
      + [try grade(String(repeating: "x", count: 5 << 20))]
    #expect(rows.allSatisfy { $0.rejections.map(\.kind) == [.damaged] })
  }

  @Test
  func `an endless run is cut off`() throws {
    var submission = try work(as: "ada")
    var win = try #require(submission.wins.first)
    win.lines = win.lines.filter { !$0.contains("digest=") && !$0.contains("crash") } + ["80000s reached"]
    submission.record(win)
    #expect(try grade(submission.text).rejections.map(\.kind) == [.damaged])
  }

  @Test(arguments: [
    ("=1+1", "'=1+1"), (" @a", " '@a"), ("a;-1", "\"a;'-1\""), ("a\n\"b\"", "\"a?\"\"b\"\"\""),
    ("a-b", "a-b"),
  ])
  func `no cell can be taken for a formula`(_ text: String, _ cell: String) {
    #expect(CSV.cell(text) == cell)
  }

  @Test(arguments: [
    "lesson two-down", "lab ecko", "name again", "quiz failover", "lesson", "lab echo 5", "withhold hints",
    "lesson failover -1", "lesson failover 2.5", "lesson failover 9223372036854775807",
  ])
  func `a mistake in an assignment is reported at its line`(_ line: String) {
    let error = #expect(throws: Diagnostic.self) { try Self.assignment(["lab echo", line], in: folder) }
    #expect(error?.line == 4)
  }

  @Test func `nobody gets a seed on which the solution fails`() throws {
    var lesson = assignment.lessons[0]
    #expect(assignment.seed(of: "ada", in: lesson) != assignment.seed(of: "bob", in: lesson))
    lesson.scenario = lesson.scenario.starting(with: .fault(.crash(NodeID(2), .plain)))
    #expect(assignment.seed(of: "ada", in: lesson) == lesson.scenario.seed)
  }

  /// Between them, these lessons have every kind of goal: with a node's view, with claims, without a run of
  /// its own, and with a scripted failure.
  private static let variedLessons = [
    "what-is-a-distributed-system", "happens-before", "linearizability", FinalReview.lastLesson,
  ]
  private static let challengeIDs = AppFlowTests.Home().app().library.challenges.filter { !$0.isDesign }.map(
    \.id)

  @Test(arguments: Sample.of(PlainLessonTests.lessonIDs, examples: variedLessons))
  func `a student who solves a lesson of the course gets full credit`(_ id: String) throws {
    let folder = projectRoot.path + "/lessons"
    let assignment = try Self.assignment(["lesson \(id)"], in: folder)
    let seeds = [assignment.seed(of: "ada", in: assignment.lessons[0])]
    let coursework = coursework(assignment, student: "ada", seeds: seeds)
    let learner = PlainLearner(try open(id, coursework, in: folder))
    #expect(learner.completeLesson() && learner.run?.isSolved == true)
    let submission = SubmissionFile(coursework, files: files(coursework)).submission
    let graded = GradedSubmission(submission, path: "ada", for: assignment)
    let complaints = learner.transcript.filter { $0.contains("won't count") }
    #expect(graded.rejections == [] && graded.scores[0].isSolved, "\(graded.scores) \(complaints)")
    let gradedCount = learner.run?.outline.entries.count { $0.page.goal?.isGraded == true }
    #expect(graded.scores[0].partCount == gradedCount)
  }

  @Test(arguments: Sample.of(challengeIDs, examples: [challengeIDs[0]]))
  func `a student who solves a challenge of the course gets full credit`(_ id: String) throws {
    let folder = projectRoot.path + "/lessons"
    let assignment = try Self.assignment(["challenge \(id)"], in: folder)
    let seeds = [assignment.seed(of: "ada", in: assignment.lessons[0])]
    let coursework = coursework(assignment, student: "ada", seeds: seeds)
    let learner = PlainLearner(try open(id, coursework, in: folder))
    _ = learner.completeLesson()
    let submission = SubmissionFile(coursework, files: files(coursework)).submission
    let graded = GradedSubmission(submission, path: "ada", for: assignment)
    #expect(graded.rejections == [] && graded.scores[0].isSolved, "\(learner.transcript.suffix(12))")
  }
}
