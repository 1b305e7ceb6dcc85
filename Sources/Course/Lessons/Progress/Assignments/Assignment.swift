import Engine
import Sessions

/// A teacher's list of lessons, challenges, drills and labs. `netsplit help teaching` describes the file.
///
///     netsplit assignment 1
///     name week3
///     withhold solutions
///     lesson quorums 20      # an item: KIND ID [POINTS]
///
/// Each student gets their own random seeds, derived from their ID, so that copied moves are unlikely to win.
package struct Assignment: Sendable {
  package static let header = "netsplit assignment 1"
  package static let defaultPoints = 10
  package static let hintNotice = "Hints cost no points, but your teacher sees how many you took."
  /// How many seeds are tried for a student before falling back to the author's.
  private static let candidateCount = 8
  /// A seed is the top 40 bits of a 64-bit hash.
  private static let discardedHashBits = 24
  private static let maxPoints = 1_000
  private static let maxNameLength = 64

  /// The name, which goes into every student's seeds.
  package private(set) var name = ""
  /// In the order of the file.
  package private(set) var items: [AssignedItem] = []
  package private(set) var withholdsSolutions = false
  /// What earlier searches for a student's seeds found, so that their own computer needn't search again. It's
  /// empty for whoever grades the work. See `receipt(for:of:in:)`.
  package var seedReceipts: [String] = []
  /// Knows the drills, which are incidents and interviews. Without it, none can be assigned.
  let drillJudge: (any DrillJudge)?

  /// The lessons and challenges.
  package var lessons: [Lesson] {
    items.compactMap { if case .lesson(let lesson) = $0.work { lesson } else { nil } }
  }
  package var drills: [DrillID] { items.compactMap { if case .drill(let id) = $0.work { id } else { nil } } }
  package var points: Double { items.map(\.points).reduce(0, +) }

  /// Parses an assignment, and loads its lessons and challenges.
  ///
  /// - Parameters:
  ///   - knownLabs: The ids of the built-in labs.
  ///   - readLab: Checks the lab in a file that the assignment names.
  /// - Throws: A diagnostic for the first line that's wrong, or the error from `readLab`.
  package init(
    parsing lines: [String], library: LessonLibrary, knownLabs: [String], drillJudge: (any DrillJudge)? = nil,
    readLab: (String) throws -> (id: String, path: String)? = { _ in nil }
  ) throws {
    self.drillJudge = drillJudge
    let statements = zip(1..., lines).map { Line($1, number: $0) }.filter { !$0.words.isEmpty }
    guard statements.first?.words.joined(separator: " ").spells(Self.header) == true else {
      throw Diagnostic(
        line: statements.first?.number ?? 1, column: 1,
        "an assignment starts with the line \"\(Self.header)\"")
    }
    let idsByKind = assignableIDs(in: library, labs: knownLabs)
    for line in statements.dropFirst() {
      let keyword = line.keyword
      if line.words == ["withhold", "solutions"] {
        withholdsSolutions = true
      } else if keyword == "name", line.words.count > 1 {
        try setName(from: line)
      } else if let knownIDs = idsByKind[keyword], line.words.count > 1 {
        let namesLabFile = keyword == "lab" && line.argument.hasSuffix(".md")
        let customLab = namesLabFile ? try readLab(line.argument) : nil
        let ids = try resolveIDs(on: line, among: knownIDs, customLabID: customLab?.id, library: library)
        items += try Self.loadItems(ids, on: line, labFile: customLab?.path, library: library)
      } else {
        throw line.error(
          "expected \"name NAME\", \"withhold solutions\" or \"KIND ID [POINTS]\", where KIND is "
            + alternatives(idsByKind.keys.sorted()))
      }
    }
    guard !name.isEmpty, !items.isEmpty else {
      throw Diagnostic(
        line: 1, column: 1, "an assignment needs a name, and a lesson, challenge, drill or lab")
    }
  }

  /// Returns the words on a line of the file, as we'd spell them, and without its comment.
  package static func words(in line: String) -> [String] {
    let text = plainSpelling(of: String(line.prefix { $0 != "#" }))
    var words = text.split(whereSeparator: \.isWhitespace).map { word in
      let bare = word.last == "," || word.last == ":" ? word.dropLast() : word
      return String(
        bare.count > 1 && bare.first == "\"" && bare.last == "\"" ? bare.dropFirst().dropLast() : bare)
    }
    words.removeAll { $0.isEmpty || $0 == "=" }
    if let bullet = words.first, ["-", "*", "•"].contains(bullet) { words.removeFirst() }
    if words.count > 1, (words[0] + words[1]).spells("oncall") { words[0...1] = ["on-call"] }
    guard let keyword = words.first?.lowercased(), !keyword.hasPrefix("```") else { return [] }
    if ["netsplit", "withhold"].contains(keyword) { return words.map { $0.lowercased() } }
    let written: String = words.dropFirst(2).joined(separator: " ").lowercased()
    if keyword != "name", let points = written.wholeMatch(of: /\(?(\d+)(?:\.00?)? ?(?:points?|pts)?\)?/) {
      words[2...] = [String(points.1)]
    }
    return [keyword] + words.dropFirst()
  }

  /// A line of the file, without its comment.
  private struct Line {
    let number: Int
    let words: [String]

    init(_ text: String, number: Int) {
      self.number = number
      words = Assignment.words(in: text)
    }

    var keyword: String { words[0] }
    var argument: String { words[1] }
    /// The default if the line gives no points, or nil if they aren't a whole number.
    var points: Int? {
      words.count > 2 ? Int(words[2...].joined(separator: " ")) : Assignment.defaultPoints
    }

    func error(_ message: String) -> Diagnostic { Diagnostic(line: number, column: 1, message) }
  }

  private func assignableIDs(in library: LessonLibrary, labs: [String]) -> [String: [String]] {
    var idsByKind: [String: [String]] = [
      "lesson": library.entries.compactMap(\.header?.id), "challenge": library.challenges.map(\.id),
      "lab": labs,
    ]
    for kind in DrillRecord.Kind.allCases {
      idsByKind[kind.rawValue] = (drillJudge?.ids ?? []).filter { $0.kind == kind }.map(\.subject)
    }
    return idsByKind
  }

  private mutating func setName(from line: Line) throws {
    guard name.isEmpty else { throw line.error("the assignment already has a name") }
    guard line.words.count == 2 else {
      throw line.error("a name can't have spaces, so write it as in week-3")
    }
    guard Self.isValid(name: line.argument) else { throw line.error("a name has \(Self.nameRule)") }
    name = line.argument
  }

  /// Returns the ids that an item's line assigns. If it names a lesson that has since been renamed or split,
  /// those are the lessons that replaced it.
  private func resolveIDs(
    on line: Line, among knownIDs: [String], customLabID: String?, library: LessonLibrary
  ) throws -> [String] {
    let listedID = (knownIDs + library.successors.keys).spelling(of: line.argument) ?? line.argument
    let replacements = library.successors[listedID]?.filter(knownIDs.contains) ?? []
    let ids: [String]
    if let customLabID {
      ids = [customLabID]
    } else if !replacements.isEmpty {
      ids = replacements
    } else if knownIDs.contains(listedID) {
      ids = [listedID]
    } else {
      let suggestion = didYouMean(listedID, among: knownIDs)
      throw line.error("no \(line.keyword) \(quotedForMessage(listedID))\(suggestion)")
    }
    if let duplicate = items.first(where: { $0.kind == line.keyword && ids.contains($0.id) }) {
      let reason = replacements.isEmpty ? "" : ", since it replaced \(listedID)"
      throw line.error("\(duplicate.id) is listed twice\(reason)")
    }
    return ids
  }

  /// Returns an item for each id, with the line's points divided among them.
  private static func loadItems(_ ids: [String], on line: Line, labFile: String?, library: LessonLibrary)
    throws -> [AssignedItem]
  {
    guard let points = line.points, (0...maxPoints).contains(points) else {
      throw line.error("points are a whole number from 0 to \(maxPoints)")
    }
    var parts: [(id: String, work: AssignedItem.Work)] = []
    for id in ids {
      do {
        let work = try AssignedItem.Work(kind: line.keyword, id: id, labFile: labFile, library: library)
        parts.append((id, work))
      } catch {
        throw line.error("\(id) can't be loaded: \(error.lines.first ?? "")")
      }
    }
    // A lesson's weight is its number of graded goals. Anything else weighs 1.
    if points > 0, parts.allSatisfy({ $0.work.weight == 0 }) {
      throw line.error(
        "\(line.argument) has no goals to grade, so give it 0 points; a goal is graded only if it starts a "
          + "run of its own, with reset: NAME in its do fence")
    }
    return AssignedItem.sharing(points, among: parts, kind: line.keyword)
  }

  /// Whether any goal that a student reached may be from another version of these lessons.
  package func hasChanged(since submission: Submission) -> Bool {
    let currentVersions = lessons.map(LessonVersion.init(of:))
    return submission.wins.contains { win in
      guard let version = win.version else { return true }
      return !currentVersions.contains(version)
    }
  }

  /// What `isValid(name:)` accepts.
  package static let nameRule =
    "up to \(maxNameLength) letters, digits, dots, dashes, underscores or @ signs, "
    + "and starts with a letter or a digit"

  /// What `isValid(id:)` accepts.
  package static let idRule: String =
    "up to \(maxNameLength) letters from a to z, digits or any of . - _ @ + ', "
    + "and starts with a letter or a digit"

  /// Whether a word can be a student's ID, which may be an address. It needs quoting in a shell.
  package static func isValid(id: String) -> Bool {
    isValid(name: String(id.map { $0 == "'" || $0 == "+" ? "-" : $0 }))
  }

  /// Returns an ID in lowercase, with the plain apostrophes and dashes that an editor may have replaced.
  package static func id(typed text: String) -> String {
    String(text.lowercased().map { $0 == "’" || $0 == "‘" ? "'" : $0.isDash ? "-" : $0 })
  }

  /// Whether a word can be an assignment's name, which becomes part of file names and links.
  package static func isValid(name: String) -> Bool {
    guard name.utf8.count <= maxNameLength, let first = name.first, first.isLetter || first.isNumber else {
      return false
    }
    return name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-@".contains($0)) }
  }

  /// Returns an ID or a file's name as lowercase words, so that `Ada.` and `ada` are the same student.
  package static func canonical(_ name: some StringProtocol) -> String {
    name.lowercased().split { !$0.isLetter && !$0.isNumber }.joined(separator: " ")
  }

  /// Returns the seed of a student's incident or interview.
  package func seed(of student: String, in drill: DrillID) -> UInt64 {
    derivedSeed(of: student, for: [drill.description])
  }

  /// Returns the seed of a student's own runs in a lesson or a challenge.
  ///
  /// Not every seed suits a lesson: a goal might be unreachable, or a question's answer might change. So this
  /// tries the student's candidate seeds in order, and returns the first on which the lesson passes `Proof`
  /// (without its random searches). If none does, it returns the author's seed.
  ///
  /// - Parameter claimed: The seed that a submission used. If the search gets to it, it's accepted without a
  ///   proof, which saves seconds. Earlier candidates are still checked, so that a student can't pick
  ///   whichever one suits someone else's moves.
  package func seed(of student: String, in lesson: Lesson, claimed: UInt64? = nil) -> UInt64 {
    if lesson.design != nil { return lesson.scenario.seed }
    let known = knownSeed(of: student, in: lesson)
    let seed = candidateSeeds(of: student, in: lesson).first { seed in
      if seed == claimed { return true }
      if let known { return seed == known }
      let seeded = lesson.seeded(seed)
      // `Proof` runs the lesson to check what it claims, and an empty range of seeds skips its random
      // searches. `isSolvable` goes first because it's much faster, and rules out most of the same seeds.
      return seeded.gradedGoals.allSatisfy(\.isSolvable)
        && Proof.findings(for: seeded, seeds: 0..<0).allSatisfy(\.holds)
    }
    return seed ?? lesson.scenario.seed
  }

  /// Returns the seed that one of `seedReceipts` stands for, if any does.
  package func knownSeed(of student: String, in lesson: Lesson) -> UInt64? {
    guard !seedReceipts.isEmpty else { return nil }
    return (candidateSeeds(of: student, in: lesson) + [lesson.scenario.seed]).first {
      seedReceipts.contains(receipt(for: $0, of: student, in: lesson))
    }
  }

  /// Returns a record that the search has chosen a seed.
  ///
  /// It's a hash of the seed and of everything that the search depends on. So one that's copied from a
  /// friend or left over from another version doesn't match. A student can forge one, but graders never load
  /// receipts.
  package func receipt(for seed: UInt64, of student: String, in lesson: Lesson) -> String {
    let version = LessonVersion(of: lesson)
    let facts = [name, Self.canonical(student), version.release, version.hash, "\(seed)"]
    return RecordingText.digestText(Digest(lines: facts).value)
  }

  private func candidateSeeds(of student: String, in lesson: Lesson) -> [UInt64] {
    // Use the oldest id, so that renaming a lesson changes nobody's seed.
    candidateSeeds(of: student, inLesson: lesson.header.allIDs[0])
  }

  func candidateSeeds(of student: String, inLesson id: String) -> [UInt64] {
    (0..<Self.candidateCount).map { attempt in derivedSeed(of: student, for: [id, "\(attempt)"]) }
  }

  private func derivedSeed(of student: String, for purpose: [String]) -> UInt64 {
    Digest(lines: [name, Self.canonical(student)] + purpose).value >> Self.discardedHashBits
  }
}

/// One student's version of an assignment.
package struct Coursework: Sendable {
  /// The name of the assignment.
  package let assignment: String
  package let student: String
  /// The student's seed in each assigned lesson and challenge, by id.
  package let seeds: [String: UInt64]
  package let drillSeeds: [DrillID: UInt64]
  /// The path of the file to hand in.
  package let handInPath: String
  /// The shell command that opens this.
  package let command: String
  package let items: [AssignedItem]
  let withholdsSolutions: Bool
  private let lessons: [Lesson]

  /// - Parameter seeds: The student's seed in each of `assignment.lessons`.
  package init(
    _ assignment: Assignment, student: String, seeds: [UInt64], handInPath: String, command: String
  ) {
    self.handInPath = handInPath
    self.command = command
    items = assignment.items
    withholdsSolutions = assignment.withholdsSolutions
    lessons = zip(assignment.lessons, seeds).map { lesson, seed in lesson.seeded(seed) }
    self.assignment = assignment.name
    self.student = student
    drillSeeds = Dictionary(
      uniqueKeysWithValues: assignment.drills.map { ($0, assignment.seed(of: student, in: $0)) })
    self.seeds = Dictionary(uniqueKeysWithValues: zip(assignment.lessons.map(\.header.id), seeds))
  }

  /// Replays a *win*, which is a student's recording of reaching a goal. Returns its number of moves, or nil
  /// if it would earn nothing.
  func moveCount(of win: Submission.Win) -> Int? {
    let goals = lessons.filter { $0.header.allIDs.contains(win.lesson) }.flatMap(\.gradedGoals)
    guard let goal = goals.first(where: { $0.id == win.goal }) else { return nil }
    if win.version == goal.version { return try? goal.judge(win) }
    // The lesson may have changed since, so see whether the same moves still reach the goal.
    return try? goal.judge(movesOf: win)
  }
}

extension Lesson {
  /// Returns the lesson with another seed for the learner's own runs. Scripted runs and scenes keep the
  /// author's seed, because the prose describes them in detail.
  package func seeded(_ seed: UInt64) -> Lesson {
    guard design == nil else { return self }
    var lesson = self
    for (stepIndex, step) in steps.enumerated() {
      for (index, block) in step.blocks.enumerated() {
        // An activity without a `newRunName` continues the current run, which already has its seed.
        guard case .activity(var activity) = block.content, activity.newRunName != nil else { continue }
        activity.seed = seed
        lesson.steps[stepIndex].blocks[index].content = .activity(activity)
      }
    }
    // If nobody has a role on this seed, the solution keeps its nodes, and is unlikely to pass its proof.
    try? lesson.resolveRolesInSolutions()
    return lesson
  }
}
