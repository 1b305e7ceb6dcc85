import ArgumentParser
import Console
import Lessons
import Panels
import Platform
import Sessions
import Systems

/// Writes a class's submissions with every goal solved, and then grades them in this process.
struct GradeBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grade", abstract: "Measure how long it takes to grade a class's submissions.")

  @Option(help: "The number of submissions.") var students = 120
  @Argument(help: "The lessons and challenges to assign.")
  var items = ["quorums", "split-brain", "raft-leader-election", "lose-a-write", "read-the-past"]

  func validate() throws {
    guard students >= 1 else { throw ValidationError("--students must be at least 1.") }
  }

  func run() throws {
    let library = LessonLibrary(.current(), systems: .netsplit, panels: PanelInfo.lessonNames)
    let lines = items.map { "\(library.challenge($0) == nil ? "lesson" : "challenge") \($0)" }
    let assignment = try Assignment(
      parsing: [Assignment.header, "name benchmark"] + lines, library: library, knownLabs: [])
    let folder = FileManager.default.temporaryDirectory.path + "/netsplit-grade-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let paths = (0..<students).map { "\(folder)/s\($0)\(Submission.fileExtension)" }
    let texts = concurrentMap(students) { Self.submission(of: "s\($0)", to: assignment).text }
    for (path, text) in zip(paths, texts) { try TextFile.create(path, text) }

    let start = ContinuousClock.now
    let rows = concurrentMap(paths.count) { GradedSubmission(reading: paths[$0], for: assignment) }
    let byteCount = Gradebook(rows, for: assignment).csv.utf8.count
    let time = formatDecimals(1, of: seconds(ContinuousClock.now - start))
    let goalCount = rows.flatMap(\.scores).map(\.solvedCount).reduce(0, +)
    print("submissions=\(students) goals_solved=\(goalCount) csv_bytes=\(byteCount) seconds=\(time)")
    if let row = rows.first(where: { !$0.scores.allSatisfy(\.isSolved) }) {
      throw ExitStatus.checkFailed.error("\(row.student) lacks credit: \(row.rejections.map(\.reason))")
    }
  }

  private static func submission(of student: String, to assignment: Assignment) -> Submission {
    var submission = Submission(assignment: assignment.name, student: student)
    for lesson in assignment.lessons {
      let goals = lesson.seeded(assignment.seed(of: student, in: lesson)).gradedGoals
      for win in goals.compactMap(\.modelWin) { submission.record(win) }
    }
    return submission
  }
}
