import Platform
import Engine
import Lessons
import Sessions

/// The user's files on disk: progress, recordings and configuration. It also supplies today's date.
package struct UserFiles: Sendable {
  /// The folder for saved state, `$XDG_STATE_HOME/netsplit`.
  private let stateFolder: String
  /// A path that can't exist, used if the environment has no home folder. Falling back to a shared folder
  /// would let other users read the files or plant their own.
  private static let unusablePath = "/dev/null/netsplit"
  /// The path of the folder that holds the recordings.
  package var recordingsPath: String { path(of: .recordings) }
  /// The path of the progress file.
  package var progressPath: String { path(of: .progress) }
  /// The path of the file that captures standard error.
  package var logPath: String { path(of: .log) }

  /// The path of a student's saved work, if these are the files of an assignment.
  var submissionPath: String { "\(stateFolder)/submission" }
  /// The path of the file that says which assignment a hosted student is in; nil for anyone else.
  package var openAssignmentPath: String? { seat == nil ? nil : "\(stateFolder)/open-assignment" }

  /// Returns the path of the file that caches a hosted student's points in an assignment.
  package func pointsPath(forHandout name: String) -> String { "\(stateFolder)/points-\(name)" }

  /// Returns the path of the file that remembers which seeds a student got in an assignment.
  package func seedsPath(of student: String, in assignment: String) -> String {
    stateFolder + Self.subfolder(of: student, in: assignment) + "/seeds"
  }

  private static func subfolder(of student: String, in assignment: String) -> String {
    "/\(StateItem.assignments.rawValue)/\(assignment)/\(student)"
  }

  /// A file or folder in the state folder. The raw value is its name.
  package enum StateItem: String, CaseIterable, Sendable {
    case progress, recordings, failures, log, assignments

    /// A description of the contents, for `netsplit help files`.
    package var summary: String {
      switch self {
      case .progress: "a JSON file with your lessons, answers, challenges, labs, incidents and interviews"
      case .recordings: "a folder with one text file for each session, with all of its attempts"
      case .failures: "a folder with the latest recording of each seed that failed `netsplit test`"
      case .log: "anything written to standard error while the interface was open"
      case .assignments: "a folder with separate progress and recordings for each assignment and ID"
      }
    }
  }

  private func path(of item: StateItem) -> String { "\(stateFolder)/\(item.rawValue)" }

  /// The path of the configuration file, `$XDG_CONFIG_HOME/netsplit/config`.
  package let configurationPath: String
  /// The folder that relative paths typed by the user are resolved against.
  private let workingFolder: String
  let environment: [String: String]
  /// Nil unless this is a student on a class's server.
  package let seat: HostedSeat?
  /// Returns what that student's teacher has handed out by now. It's nil inside an assignment.
  package var loadClasswork: (@Sendable () -> Classwork)?

  /// - Parameters:
  ///   - workingFolder: Where relative paths start. `PWD` won't do, since only shells keep it up to date.
  ///   - coursework: An assignment, whose progress and recordings are kept apart from the course's.
  package init(
    environment: [String: String], workingFolder: String = FileManager.default.currentDirectoryPath,
    coursework: Coursework? = nil
  ) {
    func path(of folder: XDGDirectory) -> String {
      folder.path(in: environment) ?? UserFiles.unusablePath
    }
    self.environment = environment
    seat = HostedSeat(environment: environment)
    let subfolder = coursework.map { Self.subfolder(of: $0.student, in: $0.assignment) }
    stateFolder = path(of: .state) + (subfolder ?? "")
    configurationPath = path(of: .configuration) + "/config"
    // A folder that has been deleted has no path, and mustn't be taken for the root.
    self.workingFolder = workingFolder.isEmpty ? "." : workingFolder
  }

  var outsideAssignment: UserFiles { UserFiles(environment: environment, workingFolder: workingFolder) }

  /// A number that differs from one learner to the next, and lasts as long as their state folder does.
  var personalSeed: UInt64 {
    // On two machines, the folder may well have the same path, but not the same inode.
    let inode = try? FileManager.default.attributesOfItem(atPath: stateFolder)[.systemFileNumber]
    return Digest(lines: [stateFolder, inode.map { "\($0)" } ?? ""]).value
  }

  /// Whether the environment names a folder for saved state.
  package var hasStateFolder: Bool { !stateFolder.hasPrefix(UserFiles.unusablePath) }

  /// Why nothing can be saved. Only meaningful after `createFolders()` has failed.
  package var unavailableReason: String {
    guard hasStateFolder else {
      return "neither HOME nor \(XDGDirectory.state.variable) points to a usable folder"
    }
    let repair = AccessProblem.repair(of: FilePath(recordingsPath)).map { ". \($0)" } ?? ""
    return "\(printablePath(recordingsPath)) isn't writable\(repair)"
  }

  /// Why progress can't be saved, although recordings can; nil if its folder is writable.
  var progressFolderProblem: String? {
    guard !FileManager.default.isWritableFile(atPath: stateFolder) else { return nil }
    let repair = AccessProblem.repair(of: FilePath(stateFolder)).map { ". \($0)" } ?? ""
    return "Your progress won't be saved: \(printablePath(stateFolder)) isn't writable\(repair)."
  }

  /// Creates the recordings folder and its parents, accessible only to the user. Returns whether the
  /// recordings folder is writable.
  package func createFolders() -> Bool {
    Self.createFolder(FilePath(recordingsPath))
    return FileManager.default.isWritableFile(atPath: recordingsPath)
  }

  private static func createFolder(_ path: FilePath) {
    guard path.metadata == nil, path.lastComponent != nil else { return }
    createFolder(path.removingLastComponent())
    try? FileManager.default.createDirectory(
      atPath: path.string, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
    path.inheritOwner()
  }

  /// Returns the absolute path of a file that the user named.
  package func path(typed name: String) -> String { name.hasPrefix("/") ? name : "\(workingFolder)/\(name)" }

  /// Checks the name that the user typed for a new file, whose usual extension is `suffix`.
  func newFile(typed name: String, suffix: String) throws -> OutputFile {
    try OutputFile(creating: path(typed: seat?.fileName(typed: name, suffix: suffix) ?? expandingTilde(name)))
  }

  /// Returns a name for a new file in the working folder.
  func unusedName(_ stem: String, suffix: String) -> String {
    FilePath(unusedPath(path(typed: stem), suffix: suffix)).lastComponent?.string ?? ""
  }

  /// There's no shell to do this for a name that's typed at one of our prompts.
  private func expandingTilde(_ name: String) -> String {
    guard name == "~" || name.hasPrefix("~/"), let home = environment["HOME"], !home.isEmpty else {
      return name
    }
    return home + name.dropFirst()
  }

  /// Writes a file from `newFile`. For a hosted student, it returns how to get the file.
  func write(_ bytes: [UInt8], to file: OutputFile) throws -> String? {
    try seat?.requireRoom(for: bytes.count, in: workingFolder)
    try file.write(bytes)
    return seat?.downloadNotice(for: file.path)
  }

  /// Writes a recording to a new file that the user named. Returns a status message for success or failure.
  ///
  /// - Parameters:
  ///   - summary: Describes the text in the success message.
  ///   - warning: What the file is missing. It goes first, where a long path can't push it off the screen.
  func createFile(
    _ name: String, suffix: String = recordingSuffix, containing text: String, summary: String,
    warning: String?
  ) -> String {
    let file: OutputFile
    do {
      file = try newFile(typed: name, suffix: suffix)
    } catch let error as TextFileError {
      return "\(error.description.capitalizedFirst). Choose another name."
    } catch { return "\(error).".capitalizedFirst }
    do {
      let notice =
        try write(Array(text.utf8), to: file) ?? "Saved to \(printablePath(file.path)): \(summary)."
      return (warning.map { "\($0). " } ?? "") + notice
    } catch { return "\(error).".capitalizedFirst }
  }

  // MARK: Recordings

  private static let recordingSuffix = ".netsplit"

  /// A file in the recordings folder.
  package struct RecordingEntry: Equatable, Sendable {
    package let path: String
    /// The file's name without its extension.
    package let name: String
    package let modified: Date
    package let byteCount: Int

    /// Its name without the numbers at the end, which leaves the lesson, the system or the drill.
    var subject: Substring { name.dropLast(name.reversed().prefix { $0.isNumber || $0 == "-" }.count) }

    /// Gives it another title. It keeps its date, and so its place in the list.
    func rename(to title: String) throws(TextFileError) {
      try RecordingSummary.rename(path, to: title)
      try? FileManager.default.setAttributes([.modificationDate: modified], ofItemAtPath: path)
    }

    /// Deletes the file, unless a sitting is still being recorded in it.
    func delete() throws(StoreError) {
      let file = try? FileDescriptor.open(path, .readOnly, options: [.closeOnExec, .nonBlocking])
      defer { try? file?.close() }
      do { try file?.lock() } catch {
        if error == .wouldBlock {
          throw StoreError(message: "another netsplit is still recording this; quit that one first")
        }
      }
      FilePath(path).removeFile()
      let reason = Errno.last
      guard FilePath(path).metadata == nil else {
        throw StoreError(message: "cannot delete \(printablePath(path)): \(reason)")
      }
    }
  }

  /// Returns the recordings, newest first. Anything that isn't a regular file is skipped.
  package func listRecordings() -> [RecordingEntry] { Self.listRecordings(in: recordingsPath) }

  /// Returns the course's recordings and the assignments', newest first. It leaves out a hosted student's
  /// assignments, and any that several students have worked on from this account.
  package func listAllRecordings() -> [RecordingEntry] {
    func contents(of folder: String) -> [String] {
      ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).map { "\(folder)/\($0)" }
    }
    let assignments: [String] = seat == nil ? contents(of: path(of: .assignments)) : []
    let students: [String] = assignments.map { contents(of: $0).filter { !contents(of: $0).isEmpty } }
      .filter { $0.count == 1 }.map { $0[0] }
    let assigned: [RecordingEntry] = students.flatMap {
      Self.listRecordings(in: "\($0)/\(StateItem.recordings)")
    }
    return (listRecordings() + assigned).sorted { ($0.modified, $0.name) > ($1.modified, $1.name) }
  }

  /// Returns the recordings in a folder, newest first.
  static func listRecordings(in folder: String) -> [RecordingEntry] {
    let suffix = Self.recordingSuffix
    let manager = FileManager.default
    let names = (try? manager.contentsOfDirectory(atPath: folder)) ?? []
    let entries = names.filter { $0.hasSuffix(suffix) }.compactMap { name -> RecordingEntry? in
      let path = folder + "/" + name
      // Foundation's file attributes also look up the owner's name, which took 100 ms for 1,000 files.
      guard let status = try? path.withCString({ try Stat($0) }), status.type == .regular else { return nil }
      let seconds = Double(status.st_mtim.tv_sec) + Double(status.st_mtim.tv_nsec) / 1e9
      return RecordingEntry(
        path: path, name: String(name.dropLast(suffix.count)),
        modified: Date(timeIntervalSince1970: seconds), byteCount: Int(status.size))
    }
    return entries.sorted { ($0.modified, $0.name) > ($1.modified, $1.name) }
  }

  /// Creates a recording that's named after a lesson or system and the current time.
  ///
  /// - Parameter lines: What follows the header.
  package func newRecording(of subject: String, containing lines: [String] = []) throws(StoreError)
    -> RecordingFile
  {
    _ = createFolders()  // They may have been deleted since we started.
    try seat?.requireRoom(forRecordingBeside: listRecordings())
    let time = LocalTime(Date())
    let name = "\(recordingsPath)/\(subject)-\(time.dateText)-\(time.hour)\(time.minute)\(time.second)"
    for number in 1...99 {
      let suffix = (number == 1 ? "" : "-\(number)") + Self.recordingSuffix
      if let file = try RecordingFile(creating: "\(name)\(suffix)", [RecordingText.header] + lines) {
        return file
      }
    }
    throw StoreError(message: "cannot write \(printablePath(name)).netsplit: it already exists")
  }

  /// Saves the recording of a failed test, replacing any with the same name, and returns its path.
  package func saveFailure(_ text: String, named name: String) throws(StoreError) -> String {
    guard createFolders() else { throw StoreError(message: unavailableReason) }
    let folder = path(of: .failures)
    let path = "\(folder)/\(name)\(Self.recordingSuffix)"
    Self.createFolder(FilePath(folder))
    do {
      try FilePath(path).replaceFile(with: text)
      return path
    } catch { throw StoreError(message: "cannot write \(printablePath(path)): \(error)") }
  }

  /// Reads and parses a recording, and returns it along with its source text.
  ///
  /// - Throws: `StoreError` if the file can't be read or parsed.
  package func readRecording(_ path: String, systems: Catalog) throws -> (
    recording: Recording, text: TextFile
  ) {
    let text = try text(ofRecording: path)
    return (try Recording(parsing: text, systems: systems), text)
  }

  /// Sets aside a file that's in the place of the recordings folder, and says so.
  func checkRecordingsFolder() -> String? {
    guard FilePath(recordingsPath).metadata?.isRegularFile == true else { return nil }
    let problem = "\(printablePath(recordingsPath)) isn't a folder"
    let file = UnreadableFile.setAside(recordingsPath, holding: "Your recordings", because: problem)
    _ = createFolders()
    return file.notice
  }

  private func text(ofRecording path: String) throws(StoreError) -> TextFile {
    do {
      return try TextFile(reading: path, allowsPartialLastLine: true)
    } catch { throw StoreError(message: error.description) }
  }

  // MARK: Settings

  /// Reads the configuration file, or returns the defaults if there is none. Each problem includes its
  /// location in the file.
  package func readSettings() -> (settings: Settings, problems: [String]) {
    if let problem = AccessProblem(configurationPath) {
      return (Settings(), [problem.notice(about: "Your settings")])
    }
    guard FileManager.default.fileExists(atPath: configurationPath) else { return (Settings(), []) }
    do {
      try TextFile.requireRegularFile(configurationPath)
      let (settings, problems) = Settings.parse(try TextFile(reading: configurationPath).text)
      return (settings, problems.map { locatedMessage(configurationPath, $0) })
    } catch { return (Settings(), ["\(error)"]) }
  }

  // MARK: Progress

  package var progressFile: ProgressFile { ProgressFile(progressPath) }

  /// Today in the local time zone, as the number of days since January 1, 1970.
  package var today: Int { LocalTime(Date()).dayNumber }
}

extension Recording {
  /// Parses a file's text. The error says where in the file the problem is.
  init(parsing text: TextFile, systems: Catalog) throws(StoreError) {
    do {
      self = try RecordingText.read(text.text, systems: systems).recording
    } catch { throw StoreError(message: locatedMessage(text.path, error)) }
  }
}

/// A failure to read, parse or write a file. The message includes the path and, if known, the line.
package struct StoreError: Error, CustomStringConvertible {
  package let message: String
  package var description: String { message }
}

/// A recording file that's open for appending.
///
/// Writes are unbuffered, so nothing is lost if the process is killed. An advisory lock keeps other netsplit
/// processes from writing to the same file.
package struct RecordingFile: Sendable {
  package let path: String
  private var descriptor: FileDescriptor
  /// What a failed write left over, which can start in the middle of a line.
  private var unwritten: [UInt8] = []
  /// The file's size in bytes, once everything has been written.
  private var size = 0
  /// The size in bytes right after creation.
  private var initialSize = 0
  /// Where the recording had to be cut short, if it was.
  private(set) var truncation: Truncation?

  /// Returns false if it's time to roll over to a new file, before this one becomes too large to read back.
  ///
  /// Each new file starts with the whole run, so a file that starts out large counts as full only after it
  /// has grown by a fixed amount. Otherwise, every command would start another file.
  func hasRoom(for lines: [String]) -> Bool {
    let isFull = size > max(RecordingText.maxBytes / 2, initialSize + RecordingText.maxBytes / 8)
    return !isFull && lines.reduce(size) { $0 + $1.utf8.count + 1 } <= RecordingText.maxBytes
  }

  /// Creates a recording with the given lines. Returns nil if the path already exists.
  init?(creating path: String, _ lines: [String]) throws(StoreError) {
    self.path = path
    do {
      descriptor = try .open(
        path, .readWrite, options: [.create, .exclusiveCreate, .append, .closeOnExec],
        permissions: .ownerReadWrite)
    } catch Errno.fileExists {
      return nil
    } catch { throw StoreError(writing: path, error) }
    FilePath(path).inheritOwner()
    try? descriptor.lock()  // Record even on a file system that has no locks.
    do {
      try append(lines)
      initialSize = size
    } catch {
      close()
      FilePath(path).removeFile()  // It isn't a valid recording without its header.
      throw error
    }
  }

  /// Opens a recording that this program has closed. Fails if it's gone, or has no room for the lines.
  init?(reopening path: String, toAppend lines: [String]) {
    guard let opened = try? FileDescriptor.open(path, .readWrite, options: [.append, .closeOnExec]) else {
      return nil
    }
    self.path = path
    descriptor = opened
    try? descriptor.lock()
    size = Int((try? descriptor.seek(offset: 0, from: .end)) ?? 0)
    guard size > 0, hasRoom(for: lines) else {
      close()
      return nil
    }
  }

  /// Writes whatever an earlier call couldn't, and then these lines.
  package mutating func append(_ lines: [String]) throws(StoreError) {
    if !lines.isEmpty {
      let text = lines.joined(separator: "\n") + "\n"
      size += text.utf8.count
      truncation = Truncation(in: lines, after: truncation)
      unwritten += text.utf8
    }
    do {
      while !unwritten.isEmpty {
        let count = try unwritten.withUnsafeBytes { try descriptor.write($0) }
        unwritten.removeFirst(count)
      }
    } catch { throw StoreError(writing: path, error) }
  }

  /// Replaces the contents all at once, and goes on appending to the result.
  mutating func rewrite(_ change: ([UInt8]) -> [UInt8]) throws(StoreError) {
    do {
      let bytes = change(try TextFile.bytes(of: path))
      try OutputFile(path, replacing: .anything, inputs: []).write(bytes)
      let reopened = try FileDescriptor.open(path, .readWrite, options: [.append, .closeOnExec])
      close()
      descriptor = reopened
      try? descriptor.lock()
      size = bytes.count
    } catch let error as TextFileError {
      throw StoreError(message: error.description)
    } catch { throw StoreError(writing: path, error) }
  }

  /// Whether the file or its folder has been deleted. Writes still succeed, but nobody can read them.
  var isMissing: Bool { FilePath(path).metadata == nil }

  /// Creates a missing file again. Its contents last for as long as we keep it open.
  mutating func restore() throws(StoreError) {
    var bytes: [UInt8] = []
    do {
      try descriptor.seek(offset: 0, from: .start)
      while case let chunk = try descriptor.read(upTo: size), !chunk.isEmpty { bytes += chunk }
    } catch { throw StoreError(writing: path, error) }
    let lines = bytes.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    guard let copy = try RecordingFile(creating: path, lines) else {
      throw StoreError(writing: path, Errno.fileExists)
    }
    close()
    self = copy
  }

  package func close() { try? descriptor.close() }
}

extension StoreError {
  fileprivate init(writing path: String, _ error: any Error) {
    self.init(message: "cannot write \(printablePath(path)): \(error)")
  }
}
