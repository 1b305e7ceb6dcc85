import Foundation
import Lessons
import Panels
import Sampling
import Systems
import TestSupport
import Testing

/// The `progress` and `review` subcommands.
@Suite(.timeLimit(.minutes(10))) struct ProgressCommandTests {
  private static let firstLesson = "what-is-a-distributed-system"
  private static let sample = CourseProgress().applying([
    .finish(firstLesson), .reach(step: "rule", lesson: "split-brain"),
    answer("p1", option: 3, isCorrect: false), answer("why", option: 1, isCorrect: false),
    answer("q-stale", option: 3, isCorrect: true),
    answer("why", in: "split-brain", option: 2, isCorrect: true),
  ])
  static let sampleProgress = sample.text
  static let newerProgress = #"{"format": "netsplit progress", "version": 9}"#
  static let damagedProgress = #"{"format": "netsplit progress", "version": 1}"#

  private static func answer(
    _ question: String, in lesson: String = firstLesson, option: Int, isCorrect: Bool
  ) -> CourseProgress.Change {
    .answer(
      .init(
        lesson: lesson, question: question, fingerprint: "0", option: option,
        isCorrect: isCorrect,
        occasion: .init(question == "p1" ? .predict : .check, day: 10_000, lessonsFinished: 0)))
  }

  private static func saved(by program: Program) throws -> CourseProgress {
    try CourseProgress(parsing: readFile(program) ?? "")
  }

  /// Returns a program whose progress file contains `text`, or that has no progress file if it's nil.
  static func makeProgram(_ text: String? = sampleProgress) throws -> Program {
    let program = try Program()
    guard let text else { return program }
    try FileManager.default.createDirectory(
      atPath: "\(program.folder)/state/netsplit", withIntermediateDirectories: true)
    _ = try program.write("state/netsplit/progress", text)
    return program
  }

  /// Returns the contents of a file in the program's folder, by default the progress file.
  static func readFile(_ program: Program, _ name: String = "state/netsplit/progress") -> String? {
    try? String(contentsOfFile: "\(program.folder)/\(name)", encoding: .utf8)
  }

  @Test func `progress without a subcommand prints a summary`() throws {
    let result = try Self.makeProgram().run("progress")
    #expect(result.exitCode == 0 && result.errors == "")
    #expect(
      result.output == """
        1 lesson done, 1 started, 4 answers given.
        what-is-a-distributed-system  done
        split-brain                   at step 6 of 11

        """)
    let firstRun = try Self.makeProgram(nil).run("progress")
    #expect(firstRun.exitCode == 0 && firstRun.output == "You haven't started any lessons yet.\n")
    #expect(try Self.makeProgram().run("progress", "exprot").exitCode == 64)
  }

  @Test func `exported progress can be imported elsewhere, and importing is idempotent`() throws {
    let source = try Self.makeProgram()
    let exportResult = try source.run("progress", "export")
    #expect(exportResult.exitCode == 0 && exportResult.output == Self.sampleProgress)
    let file = "\(source.folder)/mine"
    #expect(try source.run("progress", "export", file).exitCode == 0)
    #expect(Self.readFile(source, "mine") == Self.sampleProgress)
    let destination = try Self.makeProgram(
      CourseProgress().applying([
        .finish("split-brain"), Self.answer("why", in: "split-brain", option: 3, isCorrect: false),
      ]).text)
    let importResult = try destination.run("progress", "import", file)
    #expect(
      importResult.exitCode == 0 && importResult.output == "Imported: 1 lesson done, 4 answers.\n",
      "\(importResult.errors)")
    let mergedText = try #require(Self.readFile(destination))
    let merged = try Self.saved(by: destination)
    #expect(merged.lessonIDs.map(merged.state) == [.done, .done] && merged.answers.count == 5)
    let secondImport = try destination.run("progress", "import", file)
    #expect(
      secondImport.output == "Imported: 0 lessons done, 0 answers.\n"
        && Self.readFile(destination) == mergedText)
    let emptyDestination = try Self.makeProgram(nil)
    #expect(try emptyDestination.run("progress", "import", file).exitCode == 0)
    #expect(Self.readFile(emptyDestination) == Self.sampleProgress)
  }

  @Test(arguments: [
    (newerProgress, " a newer netsplit wrote it"), ("", "1:1: the file is empty"),
    ("{\nid: a\n", " it isn't valid JSON"),
  ])
  func `a damaged or newer file is rejected with the error's location`(_ text: String, _ message: String)
    throws
  {
    let program = try Self.makeProgram()
    let file = try program.write("other", text)
    let result = try program.run("progress", "import", file)
    #expect(result.exitCode == 65 && result.errors.hasPrefix("\(file):\(message)"), "\(result.errors)")
    #expect(Self.readFile(program) == Self.sampleProgress)
    // An empty export could replace a good one.
    let damagedProgram = try Self.makeProgram(text)
    let export = try damagedProgram.run("progress", "export")
    #expect(export.exitCode == 65 && export.errors.contains("/progress:\(message)"), "\(export.errors)")
    #expect(Self.readFile(damagedProgram) == text)
  }

  @Test func `missing files and unwritable folders are reported`() throws {
    let program = try Self.makeProgram()
    #expect(try program.run("progress", "import", "\(program.folder)/none").exitCode == 66)
    #expect(try program.run("progress", "import").exitCode == 64)
    #expect(try program.run("progress", "export", "\(program.folder)/no/where").exitCode == 66)
    #expect(try Self.makeProgram(nil).run("progress", "export").exitCode == 66)
    let blockedProgram = try Self.makeProgram(nil)
    _ = try blockedProgram.write("state", "in the way")
    let file = try blockedProgram.write("other", Self.sampleProgress)
    let result = try blockedProgram.run("progress", "import", file)
    #expect(result.exitCode == 66 && result.errors.contains("isn't writable"))
  }

  @Test func `importing backs up a damaged progress file`() throws {
    let program = try Self.makeProgram(Self.damagedProgress)
    let result = try program.run("progress", "import", try program.write("other", Self.sampleProgress))
    #expect(result.exitCode == 0 && result.errors.contains("progress.kept"), "\(result.errors)")
    #expect(Self.readFile(program) == Self.sampleProgress)
    #expect(Self.readFile(program, "state/netsplit/progress.kept") == Self.damagedProgress)
  }

  @Test func `progress from a newer release stays where it is`() throws {
    let program = try Self.makeProgram(Self.newerProgress)
    let other = try program.write("other", Self.sampleProgress)
    for command in [
      ["progress"], ["progress", "import", other], ["progress", "reset"], ["lab", "echo", "--hint"],
      ["challenges"],
    ] {
      let result = try program.run(command)
      #expect(result.errors.contains("until you upgrade"), "\(command): \(result.errors)")
      #expect(Self.readFile(program) == Self.newerProgress, "\(command)")
    }
    #expect(Self.readFile(program, "state/netsplit/progress.kept") == nil)
  }

  @Test(.long) func `an export replaces an older backup, but not a fuller one`() throws {
    let program = try Self.makeProgram()
    let steps = try LessonLibrary(
      LessonSearchPaths(folder: Program.lessonsFolder, environment: [:], workingFolder: "/"),
      systems: .netsplit,
      panels: PanelInfo.lessonNames
    ).lesson("split-brain").steps.map(\.id)
    let backups: [(change: CourseProgress.Change, isFuller: Bool)] = [
      (.forget(Self.firstLesson), false), (.reach(step: steps[0], lesson: "split-brain"), false),
      (.reach(step: steps[0], lesson: Self.firstLesson), false),
      (.reach(step: steps[steps.count - 1], lesson: "split-brain"), true), (.finish("quorums"), true),
      (Self.answer("new", option: 1, isCorrect: true), true),
      (.win(.init(challenge: "x", moveCount: 2)), true),
    ]
    for (change, isFuller) in backups {
      let text = Self.sample.applying([change]).text
      let file = try program.write("backup", text)
      #expect(try program.run("progress", "export", file).exitCode == (isFuller ? 66 : 0), "\(change)")
      #expect(Self.readFile(program, "backup") == (isFuller ? text : Self.sampleProgress), "\(change)")
      #expect(try program.run("progress", "export", file, "--force").exitCode == 0)
    }
  }

  @Test func `an export keeps the fields that a later release added`() throws {
    let program = try Self.makeProgram("{\"streak\": 12," + Self.sampleProgress.dropFirst())
    #expect(try program.run("progress", "export").output.contains("streak"))
  }

  @Test func `reset clears progress and says where the backup is`() throws {
    let program = try Self.makeProgram()
    let backupPath = "\(program.folder)/state/netsplit/progress.kept"
    let lessonReset = try program.run("progress", "reset", "--lesson", "what-is-a-distributed-system")
    #expect(
      lessonReset.exitCode == 0
        && lessonReset.output == "Reset: what-is-a-distributed-system. A backup is in \(backupPath).\n")
    #expect(try String(contentsOfFile: backupPath, encoding: .utf8) == Self.sampleProgress)
    let remaining = try Self.saved(by: program)
    #expect(remaining.lessonIDs == ["split-brain"] && remaining.answers.map(\.lesson) == ["split-brain"])
    let misspelledReset = try program.run("progress", "reset", "--lesson", "split-brian")
    #expect(
      misspelledReset.exitCode == 64 && misspelledReset.errors.contains("did you mean \"split-brain\"?"))
    #expect(try program.run("progress", "reset").output.hasPrefix("Reset: all progress."))
    #expect(try Self.saved(by: program).isEmpty)
    let emptyReset = try Self.makeProgram(nil).run("progress", "reset")
    #expect(emptyReset.exitCode == 0 && emptyReset.output == "There was nothing to reset.\n")
  }

  @Test func `concurrent imports lose nothing`() async throws {
    let program = try Self.makeProgram(nil)
    let path = BuiltProgram.path("netsplit")
    let folder = program.folder
    let names = (1...12).map { "lesson-\($0)" }
    for name in names { _ = try program.write(name, CourseProgress().applying([.finish(name)]).text) }
    try await withThrowingTaskGroup(of: ProcessRun.self) { group in
      for name in names {
        group.addTask {
          try ProcessRun(
            [path, "progress", "import", "\(folder)/\(name)"],
            environment: ["HOME": folder, "XDG_STATE_HOME": "\(folder)/state"], seconds: 60)
        }
      }
      for try await result in group { #expect(result.exitCode == 0, "\(result.errors)") }
    }
    #expect(try Self.saved(by: program).lessonIDs.sorted() == names.sorted())
  }

  @Test(.long) func `a killed import leaves a valid file and no stale lock`() throws {
    let program = try Self.makeProgram()
    let path = BuiltProgram.path("netsplit")
    let folder = program.folder
    let environment = ["HOME": folder, "XDG_STATE_HOME": "\(folder)/state"]
    var previousText = Self.sampleProgress
    for attempt in 1...40 {
      let file = try program.write("other", CourseProgress().applying([.finish("lesson-\(attempt)")]).text)
      // An import takes a few milliseconds, so these timeouts kill it at a variety of points.
      let run = try ProcessRun(
        [path, "progress", "import", file], environment: environment, seconds: 0.0005 * Double(attempt))
      let currentText = try #require(Self.readFile(program))
      let wasImported = try Self.saved(by: program).state(of: "lesson-\(attempt)") == .done
      #expect(wasImported || currentText == previousText, "\(attempt): \(currentText)")
      #expect(wasImported || run.exitCode != 0, "\(attempt)")
      previousText = currentText
    }
    #expect(try program.run("progress").exitCode == 0)
    #expect(try program.run("progress", "import", "\(folder)/other").exitCode == 0)
    #expect(try Self.saved(by: program).state(of: "lesson-40") == .done)
  }

  @Test(.long) func `two lessons taken concurrently both save their progress`() async throws {
    let program = try Self.makeProgram(nil)
    let path = BuiltProgram.path("netsplit")
    let folder = program.folder
    let environment = [
      "HOME": folder, "XDG_STATE_HOME": "\(folder)/state", "NETSPLIT_LESSONS": SampleCourse.folder,
    ]
    let lines = String(repeating: "\n\n1\n3\n\nplay\nplay\nskip\n", count: 30)
    try await withThrowingTaskGroup(of: ProcessRun.self) { group in
      for lesson in ["what-is-a-distributed-system", "split-brain"] {
        group.addTask {
          try ProcessRun(
            [path, "learn", lesson, "--plain"], environment: environment, input: lines, seconds: 60)
        }
      }
      for try await result in group { #expect(result.exitCode == 0, "\(result.errors)") }
    }
    let progress = try Self.saved(by: program)
    for lesson in ["what-is-a-distributed-system", "split-brain"] {
      // The input skips the goals.
      #expect(progress.isOnlyRead(lesson))
      #expect(progress.answers.contains { $0.lesson == lesson && $0.question == "p1" })
    }
  }

  @Test func `a plain review asks the due questions and saves the answers`() throws {
    let program = try Self.makeProgram()
    let environment = [
      "HOME": program.folder, "XDG_STATE_HOME": "\(program.folder)/state",
      "NETSPLIT_LESSONS": SampleCourse.folder,
    ]
    func review(_ input: String) throws -> ProcessRun {
      try ProcessRun(
        [BuiltProgram.path("netsplit"), "review", "--plain"], environment: environment, input: input)
    }
    let firstReview = try review("answer 1\n\nquit\n")
    #expect(firstReview.exitCode == 0 && firstReview.errors == "", "\(firstReview.errors)")
    // Two of the three due questions need their lessons, and only the finished lesson offers a replacement.
    #expect(
      firstReview.output.contains("Question 1 of 2.") && firstReview.output.contains("Question 2 of 2."))
    let progress = try Self.saved(by: program)
    let answer = try #require(progress.answers.last)
    #expect(answer.question == "q-stale" && answer.occasion.kind == .review)
    #expect(try review("").output.contains("Question 1 of 1."))
    #expect(try Self.makeProgram(nil).run("review", "--plain").output.contains("Nothing to review yet"))
  }
}

/// Reviews and saved progress in full-screen mode.
@Suite(.timeLimit(.minutes(10))) struct ReviewOnScreenTests {
  @Test func `a review opens from the menu and saves its answers`() throws {
    let home = try Home()
    try FileManager.default.createDirectory(
      atPath: "\(home.folder)/state/netsplit", withIntermediateDirectories: true)
    let file = try home.write("state/netsplit/progress", ProgressCommandTests.sampleProgress)
    let pty = try home.launch()
    try pty.wait(forText: "Review (3 due)")
    let lesson = try LessonWording(LessonWording.first)
    try pty.type("v", until: "Question 1 of")
    try pty.type("1", until: lesson.explanation("quiz q-stale"))
    let text = try String(contentsOfFile: file, encoding: .utf8)
    let answer = try #require(try CourseProgress(parsing: text).answers.last)
    #expect(answer.question == "q-stale" && answer.occasion.kind == .review)
    try pty.type("q", until: "Review (1 due)")
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
  }

  @Test func `a damaged progress file is backed up and reported at launch`() throws {
    let home = try Home()
    try FileManager.default.createDirectory(
      atPath: "\(home.folder)/state/netsplit", withIntermediateDirectories: true)
    let file = try home.write("state/netsplit/progress", ProgressCommandTests.damagedProgress)
    let pty = try home.launch(size: .init(220, 30))
    try pty.wait(forText: "Your progress couldn't be read")
    pty.send("\r")
    try pty.wait(forText: "Step 1 of")
    #expect(try pty.quitThroughMenu() == .exited(0))
    #expect(
      try String(contentsOfFile: file + ".kept", encoding: .utf8) == ProgressCommandTests.damagedProgress)
    #expect(try !CourseProgress(parsing: String(contentsOfFile: file, encoding: .utf8)).isEmpty)
  }
}
