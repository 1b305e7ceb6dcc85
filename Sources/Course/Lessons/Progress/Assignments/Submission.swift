import Engine
import Sessions

/// The file that a student hands in: the lessons they read, their winning runs and their drills.
///
/// The file has a checksum, which shows accidents and casual edits. Anyone can compute one, so credit
/// comes only from replaying the runs.
package struct Submission: Equatable, Sendable {
  /// The claim that a goal was reached, with the recording that's meant to show it.
  package struct Win: Codable, Equatable, Sendable {
    /// The id of the lesson or the challenge.
    package let lesson: String
    package let goal: String
    /// The lines of a recording with one run, without the header.
    package var lines: [String]
    /// Nil if netsplit 1.0 recorded the win.
    var version: LessonVersion?

    fileprivate func competes(with other: Win) -> Bool {
      lesson == other.lesson && goal == other.goal && version == other.version
    }
  }

  package static let fileExtension = ".submission"
  private static let maxBytes = 4 << 20
  private static let maxItemCount = 2_000

  /// The name of the assignment.
  package var assignment: String
  package var student: String
  /// The ids of the lessons that the student paged through to the end.
  package private(set) var readLessons: [String] = []
  /// At most one per goal and version, since the teacher may have any version of a lesson.
  package private(set) var wins: [Win] = []
  /// The last attempt at each alert or brief is the current one. Any before it were made on another version
  /// of the course, which may be the teacher's.
  package private(set) var drills: [SavedDrill] = []
  /// How often the student asked for a hint or the solution, by lesson. It can't be checked.
  package var hints: [String: Int] = [:]
  /// Whether the file that this came from had the right checksum.
  package private(set) var isIntact = true

  package init(assignment: String, student: String) {
    self.assignment = assignment
    self.student = student
  }

  /// Whether a file's name is a submission's, even after a browser or an editor has added its own ending.
  package static func isNamedLikeOne(_ name: String) -> Bool {
    name.lowercased().contains(/\.submission( ?\(\d+\)|-\d+)?(\.txt|\.json)?$/)
  }

  func hasRead(_ lesson: Lesson) -> Bool { lesson.header.allIDs.contains(where: readLessons.contains) }

  /// Adds a win, replacing any earlier one of the same goal on the same version.
  package mutating func record(_ win: Win) {
    wins.removeAll(where: win.competes)
    wins.append(win)
  }

  /// Returns the current attempt at a drill.
  package func drill(_ id: DrillID) -> SavedDrill? { attempts(at: id).last }

  func attempts(at id: DrillID) -> [SavedDrill] { drills.filter { DrillID(of: $0.record) == id } }

  /// Adds or updates a drill. It doesn't replace a finished incident, whose postmortem names the cause.
  ///
  /// - Parameter outdated: An attempt from another version of the course, which stays beside the new one.
  package mutating func record(_ new: SavedDrill, keeping outdated: SavedDrill? = nil) {
    guard let index = drills.lastIndex(where: { DrillID(of: $0.record) == DrillID(of: new.record) }) else {
      return drills.append(new)
    }
    guard drills[index] != outdated else { return drills.insert(new, at: index + 1) }
    if new.record.kind != .onCall || drills[index].result == nil { drills[index] = new }
  }

  /// The same work without its drills.
  package var lessonWork: Submission {
    var work = self
    work.drills = []
    return work
  }

  package mutating func markRead(_ lesson: String) {
    if !readLessons.contains(lesson) { readLessons.append(lesson) }
  }

  /// Adds another copy's work, keeping the better result wherever both have one.
  package mutating func merge(_ other: Submission, for coursework: Coursework) {
    for lesson in other.readLessons { markRead(lesson) }
    hints.merge(other.hints, uniquingKeysWith: max)
    for new in other.wins where !wins.contains(new) {
      if let current = wins.first(where: new.competes) {
        guard coursework.moveCount(of: new) ?? .max < coursework.moveCount(of: current) ?? .max else {
          continue
        }
      }
      record(new)
    }
    drills = (drills + other.drills).map { DrillID(of: $0.record) }.uniqued().flatMap { id -> [SavedDrill] in
      let copies = [attempts(at: id), other.attempts(at: id)]
      let outdated = Array(copies.flatMap { $0.dropLast() }.uniqued())
      let best = copies.compactMap(\.last).filter { !outdated.contains($0) }.max { $1.isBetter(than: $0) }
      return outdated + [best].compactMap(\.self)
    }
  }
}

extension Submission: VersionedJSON {
  private enum CodingKeys: CodingKey {
    case assignment, student, readLessons, wins, drills, hints, checksum, release, versionChecksum
  }

  package static let format = FileFormat(format: "netsplit submission", version: 1)

  /// Reads a file that nobody has vouched for, but doesn't parse the recordings in it.
  ///
  /// - Throws: `Rejection` if it isn't a regular file, is too large, or can't be opened or parsed. A wrong
  ///   checksum only clears `isIntact`.
  package init(reading path: String) throws(Rejection) {
    let file: TextFile
    do {
      try TextFile.requireRegularFile(path)
    } catch { throw Rejection(.damaged, error.description) }
    do {
      file = try TextFile(TextFile.utf8(of: path, maxBytes: Self.maxBytes), path: path)
    } catch {
      if case .cannotOpen = error { throw Rejection(.cannotOpen, error.description) }
      throw Rejection(.damaged, error.description)
    }
    do {
      try self.init(parsing: file.text)
    } catch { throw Rejection(.damaged, "\(printablePath(path)): \(error)") }
  }

  package init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    assignment = try fields.decode(String.self, forKey: .assignment)
    student = try fields.decode(String.self, forKey: .student)
    readLessons = try fields.decode([String].self, forKey: .readLessons)
    wins = try fields.decode([Win].self, forKey: .wins)
    drills = try fields.decode([SavedDrill].self, forKey: .drills)
    hints = try fields.decode([String: Int].self, forKey: .hints)
    isIntact = try fields.decodeIfPresent(String.self, forKey: .checksum) == checksum
    if let saved = try fields.decodeIfPresent(String.self, forKey: .versionChecksum), saved != versionChecksum
    {
      isIntact = false
    }
  }

  package func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encode(assignment, forKey: .assignment)
    try fields.encode(student, forKey: .student)
    try fields.encode(readLessons, forKey: .readLessons)
    try fields.encode(wins, forKey: .wins)
    try fields.encode(drills, forKey: .drills)
    try fields.encode(hints, forKey: .hints)
    try fields.encode(checksum, forKey: .checksum)
    try fields.encode(versionChecksum, forKey: .versionChecksum)
    try fields.encode(Release.current, forKey: .release)
  }

  package func validate() throws(FormatError) {
    guard Assignment.isValid(name: assignment) else { throw .invalidField("assignment") }
    guard Assignment.isValid(id: student) else { throw .invalidField("student") }
    guard readLessons.count <= Self.maxItemCount else { throw .invalidField("readLessons") }
    // A line break within a line would get a recording past the limits on its size.
    let hasLineBreak = wins.flatMap(\.lines).contains { $0.contains(where: \.isNewline) }
    guard wins.count <= Self.maxItemCount, !hasLineBreak else {
      throw .invalidField("wins")
    }
    guard drills.count <= Self.maxItemCount else { throw .invalidField("drills") }
    guard hints.values.allSatisfy((0...9_999_999).contains) else { throw .invalidField("hints") }
  }

  /// Covers the values rather than the text, so that spacing and line endings don't matter.
  ///
  /// Never add a field to it: a release that skips the field would then report the file as edited.
  private var checksum: String {
    var groups = [[assignment, student], readLessons] + wins.map { [$0.lesson, $0.goal] + $0.lines }
    groups.append(hints.map { "\($0) \($1)" }.sorted())
    for drill in drills {
      groups.append([DrillID(of: drill.record).description, "\(drill.record.seed)"] + drill.record.lines)
      groups.append(drill.result.map { [$0.text, "\($0.score)"] } ?? [])
    }
    return Self.checksum(of: groups)
  }

  /// Covers the fields that say which version of the course the work is from, which release 1.0 lacked.
  private var versionChecksum: String {
    let versions: [[String]] = wins.map { win in win.version.map { [$0.release, $0.hash] + $0.goals } ?? [] }
    return Self.checksum(of: versions + [drills.map { $0.record.causeKey ?? "" }])
  }

  private static func checksum(of groups: [[String]]) -> String {
    RecordingText.digestText(Digest(lines: groups.flatMap { ["\($0.count)"] + $0 }).value)
  }
}

/// Why a submission, or one of its runs, earns no credit.
package struct Rejection: Error, Codable, Equatable, Sendable {
  /// The raw value is the status in the gradebook.
  package enum Kind: String, Codable, Sendable {
    /// A student in a hosted class has no file.
    case missing
    /// It can't be opened, which says nothing about its contents.
    case cannotOpen = "cannot open"
    /// It can't be parsed, or exceeds a limit.
    case damaged
    /// Its checksum is wrong, so netsplit didn't write it as it is.
    case edited
    case otherAssignment = "other assignment"
    /// It was made with another student's ID or seed.
    case otherID = "other id"
    /// A run breaks its goal's rules, or doesn't reach the goal.
    case invalidRun = "invalid run"
    /// A program was handed in, but some of its stages have no verdict.
    case incomplete
    /// It isn't clear which file is a student's program.
    case ambiguous
    /// A program may have failed because of the teacher's machine.
    case machine
    /// Some work was, or may have been, done on another version of the course, and could earn more there.
    case otherVersion = "other version"

    /// Whether the rest of the file still counts.
    var isPartial: Bool { [.invalidRun, .incomplete, .ambiguous, .machine, .otherVersion].contains(self) }
  }

  package let kind: Kind
  package let reason: String

  package init(_ kind: Kind, _ reason: String) {
    self.kind = kind
    self.reason = reason
  }
}
