import Console
import Engine
import Lessons
import Platform
import Sessions
import TextLayout

/// Where a hosted class keeps everything. `netsplit help hosting` describes the layout.
struct ClassFolder {
  let path: FilePath

  var passwords: FilePath { path.appending("passwords.csv") }
  var server: FilePath { path.appending("server") }
  private var students: FilePath { path.appending("students") }
  private var state: FilePath { path.appending("state") }
  private var seats: FilePath { server.appending("seats") }
  private var rosterNote: FilePath { server.appending("roster-name") }

  /// The roster that was last hosted, or else the usual one.
  var roster: FilePath {
    let name = (try? TextFile(reading: rosterNote.string))?.lines.first
    if let name = name.flatMap({ FilePath.Component($0) }) { return path.appending(name) }
    let usual = ["roster.txt", "roster.csv", "roster.tsv"].map { path.appending($0) }
    return usual.first { $0.metadata != nil } ?? usual[0]
  }

  var studentsWithFolders: [String] {
    (students.visibleContents ?? []).compactMap(\.lastComponent?.string).filter(Assignment.isValid(id:))
  }

  /// Whether a class has been hosted here, or is about to be.
  var isForHosting: Bool {
    isHosted || roster.metadata != nil && HandoutKind.allCases.contains { handouts($0).metadata != nil }
  }

  /// Whether a class has ever been hosted here.
  var isHosted: Bool { [students, seats].allSatisfy { LessonLibrary.isFolder($0.string) } }

  func handouts(_ kind: HandoutKind) -> FilePath { path.appending(kind.folderName) }
  func downloads(of student: String) -> FilePath { students.appending(student) }
  func state(of student: String) -> FilePath { state.appending(student) }
  /// The file that's locked while a student's seat is running.
  func lock(of student: String) -> FilePath { seats.appending(student + ".lock") }
  /// The file that identifies a student's newest connection.
  func claim(of student: String) -> FilePath { seats.appending(student + ".claim") }

  /// Creates the folders that these students need, and makes them private.
  func create(for ids: [String]) throws {
    for folder in [server, seats, students, state] + ids.flatMap({ [downloads(of: $0), state(of: $0)] }) {
      do {
        try FileManager.default.createDirectory(atPath: folder.string, withIntermediateDirectories: true)
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: folder.string)
      } catch {
        throw ExitStatus.cannotOpen.error(
          "cannot create \(printablePath(folder.string)); keep the roster in a folder that this user owns")
      }
    }
  }

  /// Creates the folders for handouts, and notes which file is the roster, for grading.
  func prepare(for roster: ClassRoster) {
    // A class can be hosted without any of these, so a full disk shouldn't stop it.
    for folder in HandoutKind.allCases.map(handouts) {
      try? FileManager.default.createDirectory(atPath: folder.string, withIntermediateDirectories: true)
    }
    try? rosterNote.replaceFile(with: roster.path.lastComponent?.string ?? "")
  }

  func isWrittenBySeats(_ file: FilePath) -> Bool { [students, state].contains { file.starts(with: $0) } }

  /// Throws if this user can't get at the students' work, which would otherwise seem to be missing.
  func requireAccess() throws {
    guard LessonLibrary.isFolder(students.string), students.visibleContents == nil, isForHosting else {
      return
    }
    throw ExitStatus.cannotOpen.error(
      "cannot read \(printablePath(students.string)); run this as the user who hosts the class")
  }
}

/// The students in a hosted class.
struct ClassRoster {
  let path: FilePath
  /// Their IDs, in lowercase.
  let students: [String]
  /// The heading of the column that they're from, if it has one.
  let heading: String?

  private static let spreadsheetExtensions: [String] = ["xlsx", "ods", "numbers"]

  var folder: ClassFolder { ClassFolder(path: path.removingLastComponent()) }

  /// Whether a file's name says that it's a roster.
  static func isRoster(_ file: String) -> Bool {
    let path = FilePath(file.lowercased())
    return path.lastComponent == "roster.txt"
      || (["csv", "tsv", "xls"] + spreadsheetExtensions).contains(path.extension ?? "")
  }

  /// Reads a list of IDs, or a table that has them.
  ///
  /// - Throws: An exit code, after printing what's wrong.
  init(reading file: String) throws {
    path = FilePath(file).resolvingSymlinks()
    guard file != "-", path.metadata?.isStream != true else {
      throw ExitStatus.cannotOpen.error("the roster has to be a file, not a pipe")
    }
    guard !Self.spreadsheetExtensions.contains(path.extension?.lowercased() ?? "") else {
      throw ExitStatus.badInput.error("\(printablePath(file)) is a workbook; export it as CSV in UTF-8")
    }
    let lines = try TypedFile.read(file, dropsJoiners: true).lines
    let list: ClassList
    do { list = try ClassList(parsing: lines) } catch {
      throw ExitStatus.badInput.error(withLocation: "\(printablePath(file)):\(error.line): \(error.message)")
    }
    students = list.students
    heading = list.heading
    guard !students.isEmpty else {
      throw ExitStatus.badInput.error("\(printablePath(file)) has no students; add one ID per line")
    }
  }
}

extension FilePath {
  /// The file's text, or an empty string if it can't be read.
  var textOrEmpty: String { String(decoding: (try? TextFile.bytes(of: string)) ?? [], as: UTF8.self) }

  /// What's in this folder, with week-2 before week-10, and without hidden files or editors' backups. Nil if
  /// it can't be listed.
  var visibleContents: [FilePath]? {
    func padded(_ name: String) -> String {
      name.replacing(#/\d+/#) { String(repeating: "0", count: max(0, 9 - $0.output.count)) + $0.output }
    }
    let names = try? FileManager.default.contentsOfDirectory(atPath: isEmpty ? "." : string)
    return names?.filter { !$0.hasPrefix(".") && !$0.hasSuffix("~") }
      .map { (padded($0), $0) }.sorted(by: <).map { appending($0.1) }
  }

  /// Locks this file until the result is closed. Returns nil if it stays locked for all of `timeout`.
  func lock(within timeout: Duration) throws -> FileDescriptor? {
    let file = try FileDescriptor.open(
      self, .readWrite, options: [.create, .closeOnExec], permissions: .ownerReadWrite)
    if poll(for: timeout, until: { (try? file.lock()) != nil }) { return file }
    try file.close()
    return nil
  }
}

/// Waits for a condition, and returns whether it came true in time.
@discardableResult
func poll(for timeout: Duration, until condition: () -> Bool) -> Bool {
  let deadline = ContinuousClock.now + timeout
  while !condition() {
    guard ContinuousClock.now < deadline else { return false }
    sleepThread(for: .milliseconds(200))
  }
  return true
}
