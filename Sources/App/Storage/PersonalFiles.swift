import Platform
import Engine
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
    (try? FilePath(copied).replaceFile(with: text)) != nil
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

/// What could not be read, with its place.
package struct StoreError: Error, CustomStringConvertible {
  package let message: String
  package var description: String { message }
}

/// A recording that is being written: every line is in the file as soon as it is appended, so that a killed
/// program loses nothing. One program writes it at a time.
package struct RecordingFile: Sendable {
  package let path: String
  private let descriptor: FileDescriptor
  /// In bytes: now, and when this program began to write.
  private var size = 0
  private var firstSize = 0
  /// Whether a new file should follow, before this one is too long to be read. One that was long from its
  /// beginning has to grow first, or each command would begin a file.
  var isFull: Bool { size > max(RecordingText.mostBytes / 2, firstSize + RecordingText.mostBytes / 8) }

  /// Begins a recording; nil when the path is taken.
  init?(creating path: String, _ lines: [String]) throws(StoreError) {
    self.path = path
    do {
      descriptor = try .open(
        path, .writeOnly, options: [.create, .exclusiveCreate, .append, .closeOnExec],
        permissions: .ownerReadWrite)
    } catch Errno.fileExists {
      return nil
    } catch { throw StoreError(writing: path, error) }
    try? descriptor.lock()  // Record even on a file system that has no locks.
    do {
      try append(lines)
      firstSize = size
    } catch {
      close()
      FilePath(path).removeFile()  // It isn't a valid recording without its header.
      throw error
    }
  }

  /// Goes on with a recording; a last line that was cut off is taken away first. Nil if another program
  /// writes it, or has written to it since `text` was read.
  package init?(continuing text: TextFile) throws(StoreError) {
    path = text.path
    do {
      descriptor = try .open(path, .writeOnly, options: [.append, .closeOnExec, .nonBlocking])
    } catch { throw StoreError(writing: path, error) }
    var isLocked = false
    do {
      try descriptor.lock()
    } catch { isLocked = error == .wouldBlock }
    if isLocked || (try? TextFile(reading: path, mayBeCut: true)) != text {
      close()
      return nil
    }
    let data = FileManager.default.contents(atPath: path) ?? Data()
    let whole = data.lastIndex(of: 0x0A).map { $0 + 1 } ?? 0
    size = whole
    do {
      if whole < data.count { try descriptor.resize(to: Int64(whole)) }
    } catch { throw StoreError(writing: path, error) }
  }

  package mutating func append(_ lines: [String]) throws(StoreError) {
    guard !lines.isEmpty else { return }
    let text = lines.joined(separator: "\n") + "\n"
    size += text.utf8.count
    do {
      try descriptor.writeAll(text.utf8)
    } catch { throw StoreError(writing: path, error) }
  }

  package func close() { try? descriptor.close() }
}

extension StoreError {
  fileprivate init(writing path: String, _ error: any Error) {
    self.init(message: "cannot write \(shownPath(path)): \(error)")
  }
}
