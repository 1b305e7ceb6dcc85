import Sessions

/// The lines on their way to one recording. It keeps any that can't be written, and tries again next time.
struct RecordingWriter {
  /// Nil until there's something worth saving, and room for it.
  private(set) var file: RecordingFile?
  /// Why the file is behind; nil if it's up to date.
  private(set) var error: StoreError?
  /// What the learner has yet to be told about the file.
  var notice: String?
  /// The notes that the file should have. The next write brings it up to date.
  var runNotes: [RunNote] = []
  private var savedNotes: [RunNote] = []
  /// The lines that are waiting for the file to be created.
  private var buffer: [String]
  private let name: String
  private let files: UserFiles

  init(named name: String, in files: UserFiles, startingWith lines: [String]) {
    self.name = name
    self.files = files
    buffer = lines
  }

  /// Writes to the end of an earlier recording instead of a new one. Returns false if that's gone or full.
  ///
  /// - Parameter openingCount: How many of the first lines it already has.
  mutating func continueFile(at path: String, skipping openingCount: Int) -> Bool {
    let lines = Array(buffer.dropFirst(openingCount))
    guard let reopened = RecordingFile(reopening: path, toAppend: lines) else { return false }
    file = reopened
    savedNotes = runNotes
    buffer = []
    write(lines, isWorthSaving: true)
    return true
  }

  /// Returns false if it's time to roll over to a new file.
  func hasRoom(for lines: [String]) -> Bool {
    if let file { return file.hasRoom(for: lines) }
    guard error != nil else { return true }
    let all = [RecordingText.header] + buffer + lines
    return all.reduce(0) { $0 + $1.utf8.count + 1 } <= RecordingText.maxBytes
  }

  /// - Parameter isWorthSaving: Whether to create the file, if there's none yet.
  mutating func write(_ lines: [String], isWorthSaving: Bool) {
    do throws(StoreError) {
      if file == nil {
        buffer += lines
        guard isWorthSaving else { return }
        file = try files.newRecording(of: name, containing: buffer)
        buffer = []
      } else {
        try file?.append(lines)
      }
      if file?.isMissing == true {
        _ = files.createFolders()
        try file?.restore()
        notice = "This recording was deleted while in use, so it's been saved again."
      }
      try saveNotes()
      error = nil
    } catch { self.error = error }
  }

  private mutating func saveNotes() throws(StoreError) {
    let (old, new) = (savedNotes, runNotes)
    guard new.starts(with: old) else {
      try file?.rewrite { RunNote.replacing(old, with: new, in: $0) }
      savedNotes = new
      return
    }
    // The file keeps whatever it fails to append, and tries again by itself.
    savedNotes = new
    try file?.append(new.dropFirst(old.count).map(\.line))
  }

  mutating func retry() { if error != nil || file?.isMissing == true { write([], isWorthSaving: true) } }
}
