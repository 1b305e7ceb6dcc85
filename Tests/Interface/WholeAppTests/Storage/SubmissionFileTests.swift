import Foundation
import Panels
import Sampling
import Stage
import Systems
import TestSupport
import Testing

@testable import App
@testable import Lessons

/// Damages and merges the two copies of a student's work.
@Suite struct SubmissionFileTests {
  private let folder: TemporaryFolder
  private let coursework: Coursework
  private let library: LessonLibrary
  private let files: UserFiles
  private var paths: [String] { [coursework.handInPath, files.submissionPath] }
  private let empty = Submission(assignment: "week", student: "ada")

  init() throws {
    folder = try TemporaryFolder()
    try SampleChallenge.install(in: folder.path + "/lessons")
    let search = LessonSearchPaths(folder: folder.path + "/lessons", environment: [:], workingFolder: "/")
    let assignment = try Assignment(
      parsing: [Assignment.header, "name week", "challenge two-down"],
      library: LessonLibrary(search, systems: .netsplit, panels: PanelInfo.lessonNames), knownLabs: [])
    coursework = Coursework(
      assignment, student: "ada", seeds: [1], handInPath: folder.path + "/ada.submission", command: "")
    library = LessonLibrary(search, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: coursework)
    files = UserFiles(environment: ["HOME": folder.path], coursework: coursework)
    try #require(files.createFolders())
  }

  private func removeFiles() {
    for path in paths + paths.map({ $0 + ".kept" }) { try? FileManager.default.removeItem(atPath: path) }
  }

  private func write(_ bytes: some Sequence<UInt8>, to path: String) throws {
    try Data(bytes).write(to: URL(filePath: path))
  }

  private func openChallenge() throws -> PlainRun {
    var app = App(files: files, library: library, theme: Theme())
    try app.open(lesson: SampleChallenge.id)
    var lesson = PlainRun(app, width: 1_000)
    _ = lesson.start()
    return lesson
  }

  /// Wins the challenge from scratch, and returns what there is to hand in without quitting.
  private func win(after detour: [String] = []) throws -> Submission {
    removeFiles()
    var lesson = try openChallenge()
    for line in detour + ["crash n1", "crash n2"] { _ = lesson.respond(to: line) }
    let work = try Submission(reading: coursework.handInPath)
    try #require(work.wins.count == 1)
    return work
  }

  /// Saves, checks that both copies then hold `expected`, and returns what the student is told.
  private func save(expecting expected: Submission, _ label: Comment? = nil) throws -> String? {
    var file = SubmissionFile(coursework, files: files)
    let message = file.save()
    #expect(file.failure == nil, label)
    for path in paths { #expect(try Submission(reading: path) == expected, label) }
    return message
  }

  /// Merges every pair of some submissions, which are listed from worst to best, in both directions.
  private func expectBetterIsKept(_ ranked: [Submission]) throws {
    for first in ranked.indices {
      for second in ranked.indices {
        for (index, path) in zip([first, second], paths) { try write(ranked[index].text.utf8, to: path) }
        #expect(try save(expecting: ranked[max(first, second)], "\(first) and \(second)") == nil)
      }
    }
  }

  @Test(.long, arguments: [0, 1], [true, false])
  func `a damaged copy either still reads, or is kept and reported`(_ index: Int, hasOtherCopy: Bool) throws {
    var work = try win()
    work.markRead("failover")
    let record = DrillRecord(.onCall, subject: "slow", seed: 12, lines: ["at 3 restart db", "reached 40"])
    work.record(SavedDrill(record, result: DrillResult(isPassed: true, summary: "restored", score: [3])))
    for damage in (0..<UInt64(Sample.count(28, full: 140))).map(Damage.init) {
      removeFiles()
      let bytes = damage.applied(to: Array(work.text.utf8))
      try write(bytes, to: paths[index])
      if hasOtherCopy { try write(work.text.utf8, to: paths[1 - index]) }
      if Submission.isFromNewerRelease(at: paths[index]) {
        // A damaged version number can't be told from a newer release's, whose files stay where they are.
        #expect([.extremeNumber, .flippedBit].contains(damage.kind), "\(damage)")
        var file = SubmissionFile(coursework, files: files)
        #expect(file.save()?.contains(paths[index]) == true, "\(damage)")
        #expect(FileManager.default.contents(atPath: paths[index]) == Data(bytes), "\(damage)")
        continue
      }
      let isHarmless = (try? Submission(reading: paths[index])) == work
      if [.blankLine, .windowsLineEndings].contains(damage.kind) { #expect(isHarmless, "\(damage)") }

      let message = try save(expecting: isHarmless || hasOtherCopy ? work : empty, "\(damage)")
      let survivor = paths[index] + (isHarmless ? "" : ".kept")
      #expect(FileManager.default.contents(atPath: survivor) == Data(bytes), "\(damage)")
      #expect(isHarmless ? message == nil : message?.contains(survivor) == true, "\(damage)")
    }
  }

  @Test func `files from another student or assignment are each kept`() throws {
    let texts = [
      Submission(assignment: "week", student: "bob").text,
      Submission(assignment: "exam", student: "ada").text,
    ]
    for (text, suffix) in zip(texts, [".kept", ".kept-2"]) {
      try write(text.utf8, to: paths[0])
      #expect(try save(expecting: empty)?.contains(paths[0] + suffix) == true)
      #expect(try String(contentsOfFile: paths[0] + suffix, encoding: .utf8) == text)
    }
  }

  @Test(arguments: [0, 1]) func `a copy from a newer release stays where it is`(_ index: Int) throws {
    let text = empty.text.replacing(#/"version" ?: ?1/#, with: #""version": 2"#)
    try write(text.utf8, to: paths[index])
    var file = SubmissionFile(coursework, files: files)
    #expect(file.save()?.contains("until you upgrade") == true)
    #expect(try String(contentsOfFile: paths[index], encoding: .utf8) == text)
    #expect(try Submission(reading: paths[1 - index]) == empty)
  }

  @Test func `damage during a lesson is reported, and the win still counts`() throws {
    var lesson = try openChallenge()
    try write("oops".utf8, to: paths[0])
    let output = lesson.respond(to: "crash n1") + lesson.respond(to: "crash n2")
    #expect(output.contains { $0.contains(paths[0] + ".kept") })
    #expect(try Submission(reading: paths[0]).wins.count == 1)
  }

  @Test func `if one copy can't be written, the other still is`() throws {
    try FileManager.default.createSymbolicLink(atPath: paths[0], withDestinationPath: "missing/file")
    var lesson = try openChallenge()
    for line in ["crash n1", "crash n2"] { _ = lesson.respond(to: line) }
    #expect(lesson.close()?.contains(paths[0]) == true)
    #expect(try Submission(reading: paths[1]).wins.count == 1)
  }

  @Test func `merging keeps the shortest win that replays`() throws {
    let best = try win()
    var tooShort = best.wins[0]
    tooShort.lines.removeAll { $0.contains("crash n2") }
    var invalid = empty
    invalid.record(tooShort)
    try expectBetterIsKept([empty, invalid, win(after: ["freeze n3"]), best])
  }

  @Test(.long, arguments: DrillRecord.Kind.allCases) func `merging keeps the best drill`(
    _ kind: DrillRecord.Kind
  )
    throws
  {
    func work(moves: Int, isPassed: Bool? = nil, score: Int = 0) -> Submission {
      let record = DrillRecord(kind, subject: "slow", seed: 1, lines: Array(repeating: "next", count: moves))
      var work = empty
      work.record(
        SavedDrill(record, result: isPassed.map { DrillResult(isPassed: $0, summary: "", score: [score]) }))
      return work
    }
    try expectBetterIsKept([
      work(moves: 1), work(moves: 9), work(moves: 9, isPassed: false),
      work(moves: 9, isPassed: false, score: 5),
      work(moves: 9, isPassed: true), work(moves: 9, isPassed: true, score: 1),
    ])
  }

  private func unfinished(_ lines: String...) -> Submission {
    var work = empty
    work.record(SavedDrill(DrillRecord(.onCall, subject: "slow", seed: 1, lines: lines)))
    return work
  }

  @Test func `an unfinished drill gives way to its continuation`() throws {
    try expectBetterIsKept([unfinished("reached 5"), unfinished("reached 90")])
  }

  @Test func `a diverged drill is backed up once, and can be brought back`() throws {
    let attempts = [unfinished("at 1 a"), unfinished("at 1 b", "at 2 c")]
    for (work, path) in zip(attempts, paths) { try write(work.text.utf8, to: path) }
    #expect(try save(expecting: attempts[0])?.contains(paths[1] + ".kept") == true)
    #expect(try save(expecting: attempts[0]) == nil)
    try write(Submission(reading: paths[1] + ".kept").text.utf8, to: paths[0])
    #expect(try save(expecting: attempts[1]) != nil)
  }

  @Test func `changing a choice again needs no backup`() throws {
    let drills = (1...3).flatMap { unfinished("set web \($0)").drills }
    var file = SubmissionFile(coursework, files: files)
    for (old, new) in zip(drills, drills.dropFirst()) { #expect(file.record(new, replacing: old) == nil) }
    #expect(try Submission(reading: paths[0]).drills == [drills[2]])
  }

  @Test(.long) func `nothing is written while another process is saving`() {
    var file = SubmissionFile(coursework, files: files)
    _ = withLock(on: files.submissionPath) { file.save() }
    #expect(file.failure != nil && !FileManager.default.fileExists(atPath: paths[0]))
    file.save()
    #expect(file.failure == nil && FileManager.default.fileExists(atPath: paths[0]))
  }
}
