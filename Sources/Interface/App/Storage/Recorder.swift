import Engine
import Export
import Lessons
import Sessions

/// Writes the current sitting to a new recording file.
///
/// If a write fails, the run's status line says so until a retry succeeds.
struct Recorder {
  /// How a recording starts. Its file is named after the lesson or system, and the time.
  enum Destination: Sendable {
    case newFile(named: String)
    /// It starts with a run from another recording, whose moves may be someone else's.
    case continuation(named: String, isOwn: Bool = true)
    /// It goes on in a file that was closed while the learner was away, or failing that, as a continuation.
    case sameFile(path: String, notes: NoteTaker, earlierPaths: [String], named: String, isOwn: Bool)
  }

  /// How often, in wall-clock time, a playing run records how far it has played.
  private static let checkpointInterval = Duration.seconds(1)

  /// Where and why a recording was cut short, and its path; nil if none was.
  private(set) var truncationNotice: String?
  /// Where the open design challenge's tries are, once it has any.
  var designPath: String?
  private var designTryCount: Int = 0
  private let files: UserFiles
  /// Why nothing can be saved; nil if the files are writable.
  private let storageProblem: String?
  /// Whether that problem has kept a run from being saved.
  private var hasMissedRun = false
  private var writer: RecordingWriter?
  /// The recordings that ended with lines still to write.
  private var endedWriters: [RecordingWriter] = []
  /// The recordings that have been saved in full since the program started, oldest first.
  private var savedPaths: [String] = []
  /// The files that this sitting was recorded in before the current one.
  private var earlierPaths: [String] = []
  /// Whether the learner was last told that a recording is incomplete.
  private var isBehind = false
  private var notice: String?
  private var name = ""
  /// What each of the sitting's files starts with.
  private var openingLines: [String] = []
  /// Whether the sitting began with moves already made, so that even taking them back is worth saving.
  private var beganWithMoves = false
  private var drillAttempts = DrillAttempts()
  private var noteTaker = NoteTaker()
  /// The last note that was written about the current run.
  private var resumeNote = ResumeNote()
  private var asideRuns: AsideRuns = AsideRuns()
  private var timeSinceCheckpoint = Duration.zero

  /// - Parameter storageProblem: Why nothing can be saved; nil if the files are writable.
  init(files: UserFiles, storageProblem: String?) {
    self.files = files
    self.storageProblem = storageProblem
  }

  var isEnabled: Bool { storageProblem == nil }
  /// Why a run isn't saved completely; nil if every run so far is.
  var failure: String? { hasMissedRun ? storageProblem : writeFailure }
  /// The file that's being written, if there is one and it's up to date.
  var path: String? { writer?.error == nil ? writer?.file?.path : nil }

  /// The shell command that plays the last recording in which the learner played anything. It's nil if
  /// there's none, or they have no shell.
  var replayCommand: String? {
    guard files.seat == nil,
      let path = savedPaths.last(where: { RecordingSummary(reading: $0)?.attempts.isEmpty == false })
    else { return nil }
    let isLast = files.outsideAssignment.listAllRecordings().first?.path == path
    return "netsplit replay \(isLast ? "last" : shellQuoted(printablePath(path)))"
  }

  /// Starts recording a run. The previous recording must already be closed.
  mutating func start(_ destination: Destination, for play: inout PlayScreen) {
    let file = play.controller.scenarioFile?.file
    let origin = play.controller.source.page
    let subject = origin.flatMap { play.course.lessonTitle($0.lesson) } ?? play.world.schema.description.title
    let title = play.lesson?.lesson.header.title ?? file?.title ?? "\(subject), free play"
    let earlierAttempts = play.controller.attempts
    play.controller.startSitting(resuming: nil)
    switch destination {
    case .newFile(let name): start(named: name, title: title, from: file)
    case .continuation(let name, let isOwn):
      start(
        named: name, title: title, from: file,
        lines: play.controller.takeFullRecording(keepsHistory: true).dropFirst())
      beganWithMoves = !play.session.branches.commands.isEmpty
      play.controller.inheritMoves(areOwn: isOwn)
    case .sameFile(let path, let notes, let paths, let name, let isOwn):
      start(.continuation(named: name, isOwn: isOwn), for: &play)
      earlierPaths = paths + [path]
      writer?.runNotes = play.controller.notebook.notes
      // A file that's behind may end in the middle of a line.
      guard !endedWriters.contains(where: { $0.file?.path == path }),
        writer?.continueFile(at: path, skipping: openingLines.count) == true
      else { return }
      play.controller.startSitting(resuming: earlierAttempts)
      noteTaker = notes
      noteTaker.forgetView()
    }
  }

  /// Returns where to record the current run, if the learner leaves it for another and then comes back.
  func destinationOnReturn(named name: String, isOwn: Bool) -> Destination {
    guard let path = writer?.file?.path else { return .continuation(named: name, isOwn: isOwn) }
    return .sameFile(path: path, notes: noteTaker, earlierPaths: earlierPaths, named: name, isOwn: isOwn)
  }

  /// Starts recording a drill. Unless the previous recording was closed, it's another attempt in that one.
  mutating func start(_ drill: any Drill, title: String) {
    if writer == nil { start(named: drill.record.fileStem, title: title) }
    drillAttempts.open(drill)
  }

  private mutating func start(
    named name: String, title: String, from file: ScenarioFile? = nil, lines: ArraySlice<String> = []
  ) {
    self.name = name
    beganWithMoves = false
    earlierPaths = []
    openingLines = [RecordingText.sittingLine(title: title)] + (file?.recordingLines ?? [])
    drillAttempts = DrillAttempts()
    noteTaker = NoteTaker()
    resumeNote = ResumeNote()
    asideRuns = AsideRuns()
    if isEnabled { writer = RecordingWriter(named: name, in: files, startingWith: openingLines + lines) }
  }

  /// Appends the lines that a run has produced since the last call, and any news about the attempt.
  mutating func append(_ lines: [String], of play: inout PlayScreen) {
    write(lines, of: &play)
    write(notes: noteTaker.words.outcomeLines(of: play))
    if writer?.runNotes != play.controller.notebook.notes { save(play.controller.notebook) }
    play.isRecorded = isEnabled
    // The outcome of a long task would replace our message.
    guard !play.hasLongTask else { return }
    if !play.isAnimating || !lines.isEmpty { retryWrites() }
    if let news = checkWrites() { play.status = news }
    play.statusState.isAutosaveFailing = isBehind
  }

  private mutating func save(_ notebook: Notebook) {
    let edit = NoteEdit(from: writer?.runNotes ?? [], to: notebook.notes)
    writer?.runNotes = notebook.notes
    writer?.write([], isWorthSaving: true)
    guard let edit else { return }
    // A note from this sitting can only be in the files that it has rolled over from.
    let isInherited = edit.outdated.contains(where: notebook.inherits)
    let paths = isInherited ? files.listRecordings().map(\.path) : earlierPaths
    let (copyCount, problem) = edit.apply(toRecordingsAt: paths.filter { $0 != writer?.file?.path })
    if let problem {
      writer?.notice = problem
    } else if let summary = edit.summary(copyCount: copyCount) {
      writer?.notice = summary
    } else if isInherited, notebook.isFromOutside {
      writer?.notice = "Saved here. A recording that isn't one of your own keeps its copy of the note."
    }
  }

  private mutating func write(_ newLines: [String], of play: inout PlayScreen) {
    var lines = newLines
    write(notes: noteTaker.lines(for: play, before: lines))
    // A long seek is recorded when it ends. Its outcome would replace any problem that we reported earlier.
    guard !lines.isEmpty || !play.hasLongTask else { return }
    // A run that's playing records its position regularly, and that's often enough.
    let isBetweenCheckpoints = lines.isEmpty && play.isAnimating
    var notes = noteTaker.lines(for: play, after: lines)
    var attemptLines: [String] = []
    if !isBetweenCheckpoints {
      attemptLines = play.controller.takeAttemptLines() + noteTaker.resultLines(in: &play)
    }
    if !attemptLines.isEmpty, lines.isEmpty {
      // This also writes out what the learner's programs have done.
      play.controller.recordPosition()
      lines = play.controller.session.takeLines()
    }
    defer { if !isBetweenCheckpoints { writeResumeNote(of: play, after: lines) } }
    guard !lines.isEmpty else { return write(notes: notes) }
    if !isEnabled, play.controller.hasActivity { hasMissedRun = true }
    if writer?.hasRoom(for: lines) == false {
      if writer?.file?.truncation != nil { truncationNotice = nil }
      if let path = writer?.file?.path { earlierPaths.append(path) }
      close()
      writer = RecordingWriter(named: name, in: files, startingWith: openingLines)
      lines = Array(play.controller.takeFullRecording(keepsHistory: true).dropFirst())
      noteTaker.words = WordKeeper()
      notes = noteTaker.lines(for: play, after: lines)
    }
    lines += notes + attemptLines
    lines = noteTaker.words.lines(before: lines, of: play) + lines
    let isWorthSaving = play.controller.hasActivity || beganWithMoves
    writer?.write(lines, isWorthSaving: isWorthSaving)
    reportTruncation(in: &play)
  }

  private mutating func writeResumeNote(of play: PlayScreen, after lines: [String]) {
    if NoteTaker.startsRun(lines) {
      resumeNote = ResumeNote()
      asideRuns = AsideRuns()
    }
    let aside: AsideRuns = AsideRuns(of: play.controller)
    if aside != asideRuns { write(notes: [RecordingText.asidePrefix + aside.json(beside: play.session.run)]) }
    asideRuns = aside
    let note = ResumeNote(of: play)
    if note != resumeNote { write(notes: [RecordingText.resumePrefix + compactJSON(note)]) }
    resumeNote = note
  }

  private mutating func write(notes: [String]) {
    guard !notes.isEmpty, writer?.hasRoom(for: notes) == true else { return }
    writer?.write(notes, isWorthSaving: false)
  }

  /// Appends what has changed in a drill. Returns a message if that fails, or works again.
  mutating func append(_ drill: any Drill) -> String? {
    let lines = drillAttempts.takeLines(for: drill.attempt)
    guard !lines.isEmpty else { return nil }
    writer?.write(lines, isWorthSaving: true)
    retryWrites()
    return checkWrites() ?? warning
  }

  /// Appends a design's try. Returns a message if that fails, or works again.
  mutating func append(_ result: DesignTry, of screen: DesignScreen) -> String? {
    if writer == nil {
      start(named: screen.lesson.header.id, title: screen.lesson.header.title)
      // Opening a run over the design has closed the file. One that's behind may end in the middle of a line.
      let path: String? = endedWriters.contains { $0.file?.path == designPath } ? nil : designPath
      if path.flatMap({ writer?.continueFile(at: $0, skipping: openingLines.count) }) != true {
        designTryCount = 0
      }
    }
    if !isEnabled { hasMissedRun = true }
    designTryCount += 1
    let note: String = RecordingText.resumePrefix + compactJSON(DesignNote(of: screen))
    writer?.write(
      screen.lesson.recordingLines(of: result, number: designTryCount) + [note], isWorthSaving: true)
    designPath = writer?.file?.path
    retryWrites()
    return checkWrites() ?? warning
  }

  /// Keeps a design's tries from coming back. They stay in their recording, and new ones start another.
  mutating func clearTries(of screen: DesignScreen) -> String? {
    guard let path = designPath.take() ?? screen.earlierPath else { return nil }
    if writer == nil {
      // A file that's behind may end in the middle of a line.
      guard !endedWriters.contains(where: { $0.file?.path == path }) else { return nil }
      start(named: screen.lesson.header.id, title: screen.lesson.header.title)
      _ = writer?.continueFile(at: path, skipping: openingLines.count)
    }
    writer?.write([RecordingText.resumePrefix + compactJSON(DesignNote(of: screen))], isWorthSaving: false)
    close()
    return checkWrites() ?? warning
  }

  private mutating func reportTruncation(in play: inout PlayScreen) {
    guard let file = writer?.file, let truncation = file.truncation, !play.hasLongTask else { return }
    if truncationNotice == nil { play.status = "\(truncation.summary)." }
    truncationNotice = "\(truncation.summary). It's in \(printablePath(file.path))."
  }

  /// Records the time that playback has reached, once a second and whenever it stops.
  mutating func recordPlayback(of play: inout PlayScreen, for elapsed: Duration) {
    timeSinceCheckpoint += elapsed
    guard timeSinceCheckpoint >= Self.checkpointInterval || !play.isAnimating else { return }
    timeSinceCheckpoint = .zero
    play.controller.recordPosition()
  }

  /// Ends the recording. If it's behind, it stays open until a retry succeeds.
  mutating func close() {
    if let writer = writer.take() { endedWriters.append(writer) }
    retryWrites()
  }

  mutating func retryWrites() {
    writer?.retry()
    for index in endedWriters.indices { endedWriters[index].retry() }
    for ended in endedWriters where ended.error == nil {
      ended.file?.close()
      if let path = ended.file?.path { savedPaths.append(path) }
    }
    endedWriters.removeAll { $0.error == nil }
  }

  /// Returns the news that the recording has fallen behind or caught up, for plain mode.
  mutating func takeNotice() -> String? { notice.take() }

  /// Returns a message if the recording has fallen behind, caught up or been restored since the last call.
  private mutating func checkWrites() -> String? {
    if let news = writer?.notice.take(), !isBehind {
      notice = news
      return news
    }
    guard isBehind != (writeFailure != nil) else { return nil }
    isBehind.toggle()
    notice = warning ?? "The recording has caught up, and nothing was lost."
    return notice
  }

  private var writeFailure: String? {
    if let error = writer?.error { return "The recording of this run is incomplete: \(error)." }
    return endedWriters.last?.error.map { "A recording is incomplete: \($0)." }
  }

  private var warning: String? {
    writeFailure.map { "\($0) It will catch up if you fix that before quitting." }
  }
}

/// What the recorder needs from a run.
extension RunController {
  /// Whether anything has happened that's worth recording.
  var hasActivity: Bool {
    guard notebook.notes.isEmpty else { return true }
    if source.isRecordedAlready { return !(session.branches.commands + attempts.latestMoves).isEmpty }
    // A glance at a page mustn't take the place of the last thing that the learner did.
    if let lesson, lesson.hasJustJumped { return lesson.hasStartedTask(in: session) }
    return session.end > .zero || !session.branches.commands.isEmpty || lesson?.stepIndex ?? 0 > 0
  }

  /// Adds a line to the recording that says how far the run has been played.
  mutating func recordPosition() { session.recordLatestMoment() }

  /// Ends the recording of the run.
  mutating func finishRecording() {
    guard hasActivity else { return }
    // Someone who continued a sitting only to undo a move has still made this their latest run.
    if lesson == nil, attempts.count == 0, attempts.latestMoves != session.branches.commands {
      keepRunInRecording()
    }
    session.finish()
  }

  /// Returns a recording of the whole run. It includes the other things that goals depend on: the learner's
  /// claims, and whether they looked at a node's view. The session's later lines continue this recording.
  mutating func takeFullRecording(keepsHistory: Bool) -> [String] {
    let lines = session.takeFullRecording(in: lesson?.stepReference, keepsHistory: keepsHistory)
    for claim in lesson?.learnerState.claims.map(\.claim) ?? claims { session.record(claim) }
    if audience != .everyone {
      session.record(audience)
    } else if lesson?.learnerState.commandNames.contains("node_view") == true,
      let node = session.world.roster.ids.first
    {
      session.record(Audience.node(node))
      session.record(Audience.everyone)
    }
    if let origin = source.page { session.record(lines: [origin.line]) }
    return lines + session.takeLines()
  }
}
