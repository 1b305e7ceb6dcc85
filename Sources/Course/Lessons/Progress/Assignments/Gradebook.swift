import Engine
import Sessions

/// What one submitted file has earned.
package struct GradedSubmission: Codable, Sendable {
  /// The result in one item, whose points are shared equally among its parts: its goals or its stages.
  package struct Score: Codable, Equatable, Sendable {
    static let otherVersionText = "not graded: the work is from another version"

    package var solvedCount = 0
    package var partCount = 1
    /// The result in words, such as `2 of 3 goals`.
    package var text = "not done"
    let maxPoints: Double

    package var isSolved: Bool { solvedCount == partCount }
    package var points: Double { Double(hundredths) / 100 }
    /// Rounding each item makes the total equal the sum of the columns.
    fileprivate var hundredths: Int {
      (Int((100 * maxPoints).rounded()) * solvedCount + partCount / 2) / partCount
    }
  }

  /// Each attempt takes a simulation, and a file could list thousands.
  private static let maxOutdatedPasses = 3

  package let path: String
  /// The ID in the file, or an empty string if it can't be read.
  package private(set) var student = ""
  /// One for each of the assignment's items. A lab's stays at zero until its program has been run.
  package var scores: [Score]
  package var rejections: [Rejection] = []
  /// The number of hints that the file reports, which can't be verified.
  package private(set) var hintCount = 0
  /// Hashes of what two students who work apart are unlikely to share.
  private(set) var fingerprints: [UInt64] = []

  /// Reads and grades a file, whose name has to include the student's ID.
  package init(reading path: String, for assignment: Assignment) {
    self.init(path: path, for: assignment)
    do {
      self = GradedSubmission(try Submission(reading: path), path: path, for: assignment)
    } catch { rejections = [error] }
  }

  /// Creates the row of a file that couldn't be graded.
  package init(damaged path: String, reason: String, for assignment: Assignment) {
    self.init(path: path, for: assignment)
    rejections = [Rejection(.damaged, reason)]
  }

  /// Creates the row of a student who has no file.
  package init(missing student: String, for assignment: Assignment) {
    self.init(path: "", for: assignment)
    self.student = student
    rejections = [Rejection(.missing, "there's no submission to \(assignment.name)")]
  }

  private init(path: String, for assignment: Assignment) {
    self.path = path
    scores = assignment.items.map { Score(maxPoints: $0.points) }
  }

  /// Grades a submission by replaying its runs on the student's seeds.
  package init(_ submission: Submission, path: String, for assignment: Assignment) {
    self.init(path: path, for: assignment)
    student = submission.student
    fingerprints = Self.fingerprints(of: submission, for: assignment)
    if !submission.isIntact {
      rejections = [Rejection(.edited, "the checksum is wrong or missing, so the file was changed")]
    } else if submission.assignment != assignment.name {
      rejections = [Rejection(.otherAssignment, "it's for the assignment \(submission.assignment)")]
    } else if !isNamedAfterStudent {
      rejections = [Rejection(.otherID, "it's the work of \(student), who isn't in the file's name")]
    }
    if isAccepted { grade(submission, for: assignment) }
    // Some goals don't depend on the seed, so a relabeled file may have earned points before it was noticed.
    if !isAccepted { scores = assignment.items.map { Score(text: "rejected", maxPoints: $0.points) } }
  }

  package var points: Double { Double(scores.map(\.hundredths).reduce(0, +)) / 100 }
  /// Whether the file counts, even if some of its runs don't.
  package var isAccepted: Bool { rejections.allSatisfy(\.kind.isPartial) }
  /// Whether a change to the course may have cost the student points.
  package var needsOtherVersion: Bool { isAccepted && rejections.contains { $0.kind == .otherVersion } }

  /// Returns the row under the ID of the student whose folder the file was in, whatever the file claims.
  package func attributed(to owner: String, for assignment: Assignment) -> GradedSubmission {
    var row = self
    if !student.isEmpty, Assignment.canonical(student) != Assignment.canonical(owner) {
      // Starting over drops the fingerprints, which would flag the classmate's own row.
      row = GradedSubmission(path: path, for: assignment)
      row.rejections = [Rejection(.otherID, "it's in the folder of \(owner), but has the ID \(student)")]
    }
    row.student = owner
    return row
  }

  private mutating func grade(_ work: Submission, for assignment: Assignment) {
    let grader = LessonGrader(work, for: assignment)
    rejections += grader.rejections
    hintCount = Set(assignment.lessons.flatMap(\.header.allIDs)).compactMap { work.hints[$0] }.reduce(0, +)
    for (index, item) in assignment.items.enumerated() where isAccepted {
      switch item.work {
      case .lesson(let lesson): scores[index] = grader.score(in: lesson, outOf: item.points)
      case .drill(let id): grade(work.attempts(at: id), at: index, for: assignment)
      case .lab: break
      }
    }
    // One drill too many and another too few is what a renamed alert or brief looks like.
    let missingKinds = assignment.drills.filter { work.drill($0) == nil }.map(\.kind)
    for id in work.drills.map({ DrillID(of: $0.record) })
    where missingKinds.contains(id.kind) && !assignment.drills.contains(id) {
      let reason = "\(printablePath(id.description)): this version of the assignment doesn't have it"
      rejections.append(Rejection(.otherVersion, reason))
    }
  }

  /// Grades the current attempt at a drill and, unless it passes, those that passed on other versions.
  private mutating func grade(_ attempts: [SavedDrill], at index: Int, for assignment: Assignment) {
    let passes = attempts.dropLast().filter { $0.result?.isPassed == true }.prefix(Self.maxOutdatedPasses)
    let earlierCount = rejections.count
    for drill in attempts.suffix(1) + passes where isAccepted && !scores[index].isSolved {
      grade(drill, at: index, for: assignment)
    }
    if scores[index].isSolved { rejections.removeSubrange(earlierCount...) }
  }

  private mutating func grade(_ drill: SavedDrill, at index: Int, for assignment: Assignment) {
    let id = DrillID(of: drill.record)
    // Take only the seed and the moves. If the file could name the cause, a student could pick an easy one.
    let record = DrillRecord(id.kind, subject: id.subject, seed: drill.record.seed, lines: drill.record.lines)
    let seed = assignment.seed(of: student, in: id)
    guard record.seed == seed else {
      return rejections.append(
        Rejection(.otherID, "\(id) has the seed \(record.seed), but this ID gets \(seed)"))
    }
    do {
      var result = try assignment.drillJudge?.result(of: record)
      // Work that earned credit keeps it, even if the rules have since become stricter.
      if result?.passesOlderRules == true, drill.result?.isPassed == true { result = drill.result }
      scores[index].text = result?.text ?? "unfinished"
      scores[index].solvedCount = result?.isPassed == true ? 1 : 0
      hintCount += record.adviceCount
      guard let saved = drill.result, result?.isPassed != true, result?.isPassed != saved.isPassed else {
        return
      }
      let claim = saved.isPassed ? "passed" : "finished"
      rejections.append(
        Rejection(.otherVersion, "\(id): it was saved as \(claim), but isn't when replayed on this version"))
    } catch {
      scores[index].text = Score.otherVersionText
      rejections.append(Rejection(.otherVersion, "\(id): it doesn't replay on this version (\(error))"))
    }
  }

  /// Whether the file's name has the ID as a whole word. Course websites add their own words around it.
  private var isNamedAfterStudent: Bool {
    let name = Assignment.canonical(path.split(separator: "/").last ?? "")
    // They also drop the marks that they don't allow in a name.
    let spellings = [student, student.filter { !"'+".contains($0) }, student.filter { !"'+@".contains($0) }]
    return !student.isEmpty && spellings.contains { " \(name) ".contains(" \(Assignment.canonical($0)) ") }
  }

  private static func fingerprints(of submission: Submission, for assignment: Assignment) -> [UInt64] {
    var marks = [["student", Assignment.canonical(submission.student)]]
    for lesson in assignment.lessons {
      // The moves prove nothing, because everyone who has the same idea makes them at the same turns.
      let wins = submission.wins.filter { lesson.header.allIDs.contains($0.lesson) }
      marks += wins.compactMap { $0.studentSeed(in: lesson) }.map { ["seed", "\($0)"] }
    }
    for record in assignment.drills.compactMap({ submission.drill($0)?.record }) {
      marks.append(["seed", "\(record.seed)"])
      // Short records can be the same by chance.
      if record.lines.count >= 10 { marks.append([DrillID(of: record).description] + record.lines) }
    }
    return marks.map { Digest(lines: $0).value }
  }
}

/// The grades of a class, with a row for each file, and for each hosted student who has none.
package struct Gradebook: Sendable {
  /// One file's grade. Its JSON is a `results.json`, as Gradescope's "Autograder Specifications" define it.
  package struct Row: Encodable, Sendable {
    private enum CodingKeys: String, CodingKey { case score, output, tests, source = "extra_data" }

    package let score: Double
    /// The reasons for any rejections.
    let output: String
    let tests: [Test]
    package let source: Source
  }

  struct Test: Encodable {
    private enum CodingKeys: String, CodingKey { case name, score, output, maxScore = "max_score" }

    let name: String
    let score: Double
    let maxScore: Double
    let output: String
  }

  package struct Source: Encodable, Sendable {
    let file: String
    let id: String
    let status: String
    let hints: Int
    /// The paths of the other files that have the same ID, seeds or drill record.
    package let matches: [String]
  }

  /// Students read this too, on Gradescope.
  private static let otherVersionAdvice =
    "the teacher can grade this against the student's version: see `netsplit help teaching`"

  package let rows: [Row]
  private let assignment: Assignment

  package init(_ files: [GradedSubmission], for assignment: Assignment) {
    self.assignment = assignment
    var owners: [UInt64: [Int]] = [:]
    for (index, file) in files.enumerated() {
      for fingerprint in file.fingerprints { owners[fingerprint, default: []].append(index) }
    }
    rows = files.enumerated().map { index, file in
      let others = Set(file.fingerprints.flatMap { owners[$0] ?? [] }).subtracting([index]).sorted()
      let rejection = file.rejections.first { !$0.kind.isPartial } ?? file.rejections.first
      let source = Source(
        file: file.path, id: file.student,
        status: rejection?.kind.rawValue ?? (others.isEmpty ? "ok" : "match"),
        hints: file.hintCount, matches: others.map { files[$0].path })
      let tests = zip(assignment.items, file.scores).map {
        Test(name: $0.name, score: $1.points, maxScore: $0.points, output: $1.text)
      }
      let advice = file.needsOtherVersion ? [Self.otherVersionAdvice] : []
      let problems = (file.rejections.map(\.reason) + advice).joined(separator: "; ")
      return Row(score: file.points, output: problems, tests: tests, source: source)
    }
  }

  /// The number of files that were rejected in whole or in part, or that match another.
  package var flaggedCount: Int {
    rows.count { !["ok", Rejection.Kind.missing.rawValue].contains($0.source.status) }
  }

  package var csv: String {
    let items = assignment.items.map(\.name)
    var table = [
      ["file", "id", "status", "score", "max score", "hints"] + items + ["results", "matches", "problems"]
    ]
    for row in rows {
      let source = row.source
      let totals = [row.score, assignment.points, Double(source.hints)]
      let numbers = (totals + row.tests.map(\.score)).map(Self.text)
      let lists = [row.tests.map { "\($0.name) (\($0.output))" }, source.matches, [row.output]]
      table.append(
        [source.file, source.id, source.status] + numbers + lists.map { $0.joined(separator: "; ") })
    }
    return CSV.text(of: table.map { $0.map(CSV.cell) })
  }

  /// Returns a number of points, such as `10` or `3.33`.
  package static func text(of points: Double) -> String {
    let rounded = (100 * points).rounded() / 100
    return Int(exactly: rounded)?.description ?? "\(rounded)"
  }
}
