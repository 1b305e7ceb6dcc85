import Engine
import FoundationEssentials
import Glibc
import Lessons
import Sessions

/// The program's own files, and the only place below the command line that touches them or the calendar.
package struct PersonalFiles: Sendable {
  /// Where everything of a person is kept: `$XDG_STATE_HOME/netsplit`.
  private let state: String
  /// A path that never exists, for an environment that names no home. Another folder would not do, because
  /// other users could read what lies there, or put something there first.
  private static let nowhere = "/dev/null/netsplit"
  package var recordings: String { path(of: .recordings) }
  package var progress: String { path(of: .progress) }
  package var log: String { path(of: .log) }

  /// What is kept in the folder of the person's state, by its name there.
  package enum Part: String, CaseIterable, Sendable {
    case progress, recordings, log, copied
    /// What it holds, for `netsplit help files`.
    package var sentence: String {
      switch self {
      case .progress: "a text file: which lessons are done, where you left the others, and your answers"
      case .recordings: "a folder with one text file for each run you've played"
      case .log: "anything written to standard error while the interface was open"
      case .copied: "the text that you copied last, for terminals without a clipboard"
      }
    }
  }
  private func path(of part: Part) -> String { "\(state)/\(part.rawValue)" }

  /// What the person likes: `$XDG_CONFIG_HOME/netsplit/config`.
  package let configuration: String
  /// Where names of files begin that a person types.
  private let working: String

  package init(environment: [String: String]) {
    func path(of folder: PersonalFolder) -> String {
      folder.path(in: environment) ?? PersonalFiles.nowhere
    }
    state = path(of: .state)
    configuration = path(of: .configuration) + "/config"
    working =
      [environment["PWD"], environment["HOME"]].lazy.compactMap { $0 }
      .first { $0.hasPrefix("/") } ?? FileManager.default.currentDirectoryPath
  }

  /// Whether the environment says where to keep things.
  package var hasPlace: Bool { state != PersonalFiles.nowhere }
  /// Why nothing can be kept, after `prepare` has failed.
  package var obstacle: String {
    hasPlace
      ? "\(shownPath(recordings)) isn't writable"
      : "neither HOME nor \(PersonalFolder.state.variable) points to a usable folder"
  }

  /// Makes the folders. False when that is not possible: then nothing is kept.
  package func prepare() -> Bool {
    let manager = FileManager.default
    try? manager.createDirectory(
      atPath: recordings, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    return manager.isWritableFile(atPath: recordings)
  }

  /// Writes a text into a new file of the person's own; says what came of it.
  func create(_ name: String, _ text: String, what: String) -> String {
    let path = name.hasPrefix("/") ? name : "\(working)/\(name)"
    do {
      try TextFile.create(path, text)
      return "Saved to \(shownPath(path)): \(what)."
    } catch {
      let sentence = error.description
      return sentence.prefix(1).uppercased() + sentence.dropFirst() + "."
    }
  }

  // MARK: Recordings

  package struct Entry: Equatable, Sendable {
    package let path: String
    /// The file's name without its ending.
    package let name: String
    package let modified: Date
    package let bytes: Int
    /// `2026-11-23 21:30`.
    package var when: String {
      let time = LocalTime(modified)
      return "\(time.day) \(time.hour):\(time.minute)"
    }
  }

  /// The newest first.
  package func entries() -> [Entry] {
    let manager = FileManager.default
    let names = (try? manager.contentsOfDirectory(atPath: recordings)) ?? []
    let all = names.filter { $0.hasSuffix(".netsplit") }.compactMap { name -> Entry? in
      let path = recordings + "/" + name
      guard (try? TextFile.requireRegularFile(path)) != nil else { return nil }
      let attributes = try? manager.attributesOfItem(atPath: path)
      return Entry(
        path: path, name: String(name.dropLast(9)),
        modified: attributes?[.modificationDate] as? Date ?? .distantPast,
        bytes: (attributes?[.size] as? any BinaryInteger).map { Int(truncatingIfNeeded: $0) } ?? 0)
    }
    return all.sorted { ($0.modified, $0.name) > ($1.modified, $1.name) }
  }

  /// A new recording, named after what is played and the moment.
  package func newRecording(of subject: String) throws(StoreError) -> RecordingFile {
    let time = LocalTime(Date())
    let moment = "\(time.day)-\(time.hour)\(time.minute)\(time.second)"
    return try create("\(recordings)/\(subject)-\(moment)", [RecordingText.header])
  }

  /// A recording with these lines, named as another one with a number behind it.
  func next(after path: String, _ lines: [String]) throws(StoreError) -> RecordingFile {
    try create(String(path.dropLast(9)), lines)
  }

  /// Begins a recording with these lines, under the first name that is free.
  private func create(_ name: String, _ lines: [String]) throws(StoreError) -> RecordingFile {
    for number in 1...99 {
      let suffix = number == 1 ? "" : "-\(number)"
      if let file = try RecordingFile(creating: "\(name)\(suffix).netsplit", lines) { return file }
    }
    throw StoreError(message: "cannot write \(shownPath(name)).netsplit: it already exists")
  }

  /// Reads a recording, and returns it with the text from which it was read.
  package func read(_ path: String, systems: Catalog) throws -> (recording: Recording, text: TextFile) {
    let text = try text(ofRecording: path)
    return (try Recording(parsing: text, systems: systems), text)
  }

  func text(ofRecording path: String) throws(StoreError) -> TextFile {
    do {
      return try TextFile(reading: path, mayBeCut: true)
    } catch { throw StoreError(message: error.description) }
  }

  // MARK: Copies

  package var copied: String { path(of: .copied) }
  func keep(copied text: String) -> Bool {
    (try? ProgressFile.replace(copied, with: text)) != nil
  }

  // MARK: Settings

  /// The settings of the configuration file, where there is one, and what is wrong in it, with its place.
  package func readSettings() -> (settings: Settings, problems: [String]) {
    guard FileManager.default.fileExists(atPath: configuration) else { return (Settings(), []) }
    do {
      try TextFile.requireRegularFile(configuration)
      let (settings, problems) = Settings.parse(try TextFile(reading: configuration).text)
      return (settings, problems.map { located(configuration, $0) })
    } catch { return (Settings(), ["\(error)"]) }
  }

  // MARK: Progress

  package var progressFile: ProgressFile { ProgressFile(progress) }

  /// The day where the person lives, counted from the beginning of 1970.
  package var today: Int { LocalTime(Date()).dayNumber }
}

extension Recording {
  /// Parses a file's text. The error says where in the file the problem is.
  init(parsing text: TextFile, systems: Catalog) throws(StoreError) {
    do {
      self = try RecordingText.read(text.text, systems: systems).recording
    } catch { throw StoreError(message: located(text.path, error)) }
  }
}

/// A date and a time of day where the person lives.
///
/// The C library knows them without the language of the environment, which may be one that does not exist.
struct LocalTime {
  private let parts: tm
  /// The days since the beginning of 1970. A clock that is before it counts as 0.
  let dayNumber: Int

  init(_ date: Date) {
    var seconds = time_t(date.timeIntervalSince1970)
    var parts = tm()
    localtime_r(&seconds, &parts)
    self.parts = parts
    dayNumber = max(0, (seconds + parts.tm_gmtoff) / 86_400)
  }
  /// The beginning of a day.
  init(dayNumber: Int) {
    var seconds = time_t(dayNumber * 86_400)
    var parts = tm()
    gmtime_r(&seconds, &parts)
    self.parts = parts
    self.dayNumber = dayNumber
  }
  /// `2026-11-23`.
  var day: String {
    "\(parts.tm_year + 1900)-\(Self.padded(parts.tm_mon + 1))-\(Self.padded(parts.tm_mday))"
  }
  var hour: String { Self.padded(parts.tm_hour) }
  var minute: String { Self.padded(parts.tm_min) }
  var second: String { Self.padded(parts.tm_sec) }
  private static func padded(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
}

/// What could not be read, with its place.
package struct StoreError: Error, CustomStringConvertible {
  package let message: String
  package var description: String { message }
}

/// A recording that is being written: every line is in the file as soon as it is appended, so that a killed
/// program loses nothing. One program writes it at a time.
package struct RecordingFile: Sendable {
  package let path: String
  private let descriptor: Int32
  /// In bytes: now, and when this program began to write.
  private var size = 0
  private var firstSize = 0
  /// Whether a new file should follow, before this one is too long to be read. One that was long from its
  /// beginning has to grow first, or each command would begin a file.
  var isFull: Bool { size > max(RecordingText.mostBytes / 2, firstSize + RecordingText.mostBytes / 8) }

  /// Begins a recording; nil when the path is taken.
  init?(creating path: String, _ lines: [String]) throws(StoreError) {
    descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0o600)
    self.path = path
    if descriptor < 0, errno == EEXIST { return nil }
    guard descriptor >= 0 else { throw failure }
    _ = flock(descriptor, LOCK_EX | LOCK_NB)  // where there is no locking, the file is written all the same
    do {
      try append(lines)
      firstSize = size
    } catch {
      close()
      unlink(path)  // without its first line it is no recording
      throw error
    }
  }

  /// Goes on with a recording; a last line that was cut off is taken away first. Nil if another program
  /// writes it, or has written to it since `text` was read.
  package init?(continuing text: TextFile) throws(StoreError) {
    path = text.path
    descriptor = open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { throw failure }
    let isLocked = flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
    if isLocked || (try? TextFile(reading: path, mayBeCut: true)) != text {
      close()
      return nil
    }
    let data = FileManager.default.contents(atPath: path) ?? Data()
    let whole = data.lastIndex(of: 0x0A).map { $0 + 1 } ?? 0
    size = whole
    guard whole == data.count || ftruncate(descriptor, off_t(whole)) == 0 else { throw failure }
  }

  /// What the system has just refused.
  private var failure: StoreError {
    let reason = String(cString: strerror(errno))
    return StoreError(message: "cannot write \(shownPath(path)): \(reason)")
  }

  package mutating func append(_ lines: [String]) throws(StoreError) {
    guard !lines.isEmpty else { return }
    var bytes = Array((lines.joined(separator: "\n") + "\n").utf8)[...]
    size += bytes.count
    while !bytes.isEmpty {
      let count = bytes.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw failure }
      bytes = bytes.dropFirst(count)
    }
  }
  package func close() { _ = Glibc.close(descriptor) }
}
