import Engine
import Sessions

/// The file that a student hands in: the lessons they read, their winning runs and their drills.
///
/// Its last line is a checksum, which shows accidents and casual edits. Anyone can compute one, so credit
/// comes only from replaying the runs.
package struct Submission: Equatable, Sendable {
  /// The claim that a goal was reached, with the recording that's meant to show it.
  package struct Win: Equatable, Sendable {
    /// The id of the lesson or the challenge.
    package let lesson: String
    package let goal: String
    /// The lines of a recording with one run, without the header.
    package var lines: [String]
  }

  package static let header = "netsplit submission 1"
  package static let fileExtension = ".submission"
  private static let maxBytes = 4 << 20
  private static let indent = "  "

  /// The name of the assignment.
  package var assignment: String
  package var student: String
  /// The ids of the lessons that the student paged through to the end.
  package private(set) var readLessons: [String] = []
  /// At most one per goal.
  package private(set) var wins: [Win] = []
  /// At most one per alert or brief.
  package private(set) var drills: [SavedDrill] = []
  /// Whether the file that this came from had the right checksum.
  package private(set) var isIntact = true

  package init(assignment: String, student: String) {
    self.assignment = assignment
    self.student = student
  }

  package func win(of goal: String, in lesson: String) -> Win? {
    wins.first { $0.lesson == lesson && $0.goal == goal }
  }

  /// Adds a win, replacing any earlier one of the same goal.
  package mutating func record(_ win: Win) {
    wins.removeAll { $0.lesson == win.lesson && $0.goal == win.goal }
    wins.append(win)
  }

  package func drill(_ id: DrillID) -> SavedDrill? { drills.first { DrillID(of: $0.record) == id } }

  /// Adds or updates a drill. A finished incident is never replaced, because its postmortem names the cause.
  package mutating func record(_ new: SavedDrill) {
    guard let index = drills.firstIndex(where: { DrillID(of: $0.record) == DrillID(of: new.record) }) else {
      return drills.append(new)
    }
    if new.record.kind != .onCall || drills[index].result == nil { drills[index] = new }
  }

  package mutating func markRead(_ lesson: String) {
    if !readLessons.contains(lesson) { readLessons.append(lesson) }
  }

  /// Adds what another copy has and this one lacks.
  package mutating func merge(_ other: Submission) {
    for lesson in other.readLessons { markRead(lesson) }
    for new in other.wins where win(of: new.goal, in: new.lesson) == nil { wins.append(new) }
    for new in other.drills {
      let current = drill(DrillID(of: new.record))
      if current.map(new.isFurtherAlong) != false { record(new) }
    }
  }

  // MARK: File format

  package var text: String {
    var lines = [Self.header, "assignment \(assignment)", "student \(student)"]
    lines += readLessons.map { "read \($0)" }
    for drill in drills { lines += ["drill"] + drill.text.split(separator: "\n").map { Self.indent + $0 } }
    for win in wins { lines += ["goal \(win.lesson) \(win.goal)"] + win.lines.map { Self.indent + $0 } }
    return (lines + [Self.checksumLine(of: lines)]).joined(separator: "\n") + "\n"
  }

  private static func checksumLine(of lines: [String]) -> String {
    "checksum \(RecordingText.digestText(Digest(lines: lines).value))"
  }

  /// Reads a file that nobody has vouched for.
  ///
  /// - Throws: `Rejection` if it isn't a regular file, is too large, or can't be parsed.
  package init(reading path: String) throws(Rejection) {
    let file: TextFile
    do {
      try TextFile.requireRegularFile(path)
      file = try TextFile(TextFile.bytes(of: path, maxBytes: Self.maxBytes), path: path)
    } catch { throw Rejection(.damaged, error.description) }
    try self.init(parsing: file.lines)
  }

  /// Parses a submission, but not the recordings in it. A wrong checksum only clears `isIntact`.
  package init(parsing lines: [String]) throws(Rejection) {
    func value(of keyword: String, at index: Int) -> String? {
      guard index < lines.count, lines[index].hasPrefix(keyword + " ") else { return nil }
      let name = String(lines[index].dropFirst(keyword.count + 1))
      return Assignment.isValid(name: name) ? name : nil
    }
    guard lines.first == Self.header, let assignment = value(of: "assignment", at: 1),
      let student = value(of: "student", at: 2)
    else { throw Rejection(.damaged, "it doesn't start like a submission") }
    self.init(assignment: assignment, student: student)
    isIntact = lines.last == Self.checksumLine(of: Array(lines.dropLast()))
    var drillTexts: [[String]] = []
    for (number, line) in zip(1..., lines).dropFirst(3) {
      // The drills come before the wins.
      if line.hasPrefix(Self.indent), wins.isEmpty, !drillTexts.isEmpty {
        drillTexts[drillTexts.count - 1].append(String(line.dropFirst(Self.indent.count)))
        continue
      }
      if line.hasPrefix(Self.indent), !wins.isEmpty {
        wins[wins.count - 1].lines.append(String(line.dropFirst(Self.indent.count)))
        continue
      }
      guard wins.count + readLessons.count + drillTexts.count < 2_000 else {
        throw Rejection(.damaged, "it has too many goals")
      }
      let words = line.split(separator: " ", maxSplits: 3).map(String.init)
      switch (words.first, words.count) {
      case ("read", 2): markRead(words[1])
      case ("drill", 1) where wins.isEmpty: drillTexts.append([])
      case ("goal", 3): record(Win(lesson: words[1], goal: words[2], lines: []))
      case ("checksum", 2), (nil, _): break
      default: throw Rejection(.damaged, "line \(number) doesn't belong in a submission")
      }
    }
    for text in drillTexts {
      do {
        record(try SavedDrill(parsing: text.joined()))
      } catch { throw Rejection(.damaged, "a drill can't be read: \(error)") }
    }
  }
}

/// Why a submission, or one of its runs, earns no credit.
package struct Rejection: Error, Codable, Equatable, Sendable {
  /// The raw value is the status in the gradebook.
  package enum Kind: String, Codable, Sendable {
    /// It can't be read, or exceeds a limit.
    case damaged
    /// Its checksum is wrong, so netsplit didn't write it as it is.
    case edited
    case otherAssignment = "other assignment"
    /// It was made with another student's ID or seed.
    case otherID = "other id"
    /// A run breaks its goal's rules, or doesn't reach the goal.
    case invalidRun = "invalid run"
  }

  package let kind: Kind
  package let reason: String

  init(_ kind: Kind, _ reason: String) {
    self.kind = kind
    self.reason = reason
  }
}
