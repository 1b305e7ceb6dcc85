import Engine
import Export
import Lessons
import Panels
import Platform
import Sessions
import Stories

/// A recording that's ready to watch. Opening one simulates nothing, changes no file and starts no program.
package struct LoadedRecording: Sendable {
  package let title: String
  /// There's at least one.
  package private(set) var attempts: [RecordedAttempt]
  /// Where and why the file stops making sense, as a sentence; nil if it's intact.
  package private(set) var damage: String?
  /// Whether the learner made these moves. If not, the narration doesn't say "you", and taking over earns
  /// no progress.
  package var isOwn = false
  /// Whether an attempt whose model has changed runs its moves on the current one, instead of failing.
  package var allowsReruns = false
  /// Who made the moves if the learner didn't.
  var author = Attribution.Other.someone
  /// What to name an export, without an extension.
  package var fileStem = "replay"

  let library: LessonLibrary
  private let drills: DrillCatalog
  /// In a hosted seat, what the class's assignments withhold, even while the student isn't in one.
  private var withheldItems: Set<String> = []
  /// Where its notes are saved, or nil if it didn't come from a file.
  private(set) var noteFile: NoteFile?
  /// The bookmarks and notes that go with the attempts.
  private(set) var contents = Recording()

  package init(title: String, attempts: [RecordedAttempt], library: LessonLibrary, drills: DrillCatalog) {
    precondition(!attempts.isEmpty, "A replay needs an attempt.")
    self.title = title
    self.attempts = attempts
    self.library = library
    self.drills = drills
  }

  /// Fails if nobody played anything in the recording.
  package init?(_ recording: Recording, title: String, library: LessonLibrary, drills: DrillCatalog) {
    let attempts =
      recording.attempts
      ?? recording.runs.suffix(1).map {
        var attempt = RecordedAttempt(
          RecordingSummary.savedRun, .run($0, step: recording.lesson), opensWith: recording.view)
        attempt.words = recording.words
        return attempt
      }
    guard !attempts.isEmpty else { return nil }
    self.init(title: title, attempts: attempts, library: library, drills: drills)
    self.contents = recording
  }

  /// Creates the recording of a single incident or interview.
  init(_ drill: SavedDrill, library: LessonLibrary, drills: DrillCatalog) {
    let attempt = RecordedAttempt(drill.summary(number: 1), .drill(drill.record.entries, digest: nil))
    self.init(title: drills.title(of: drill.record), attempts: [attempt], library: library, drills: drills)
    fileStem = drill.record.fileStem
  }

  /// Reads a recording as far as it's intact.
  ///
  /// - Throws: `StoreError` if there's nothing to watch.
  package init(reading path: String, files: UserFiles, library: LessonLibrary, drills: DrillCatalog)
    throws(StoreError)
  {
    let bytes: [UInt8]
    do { bytes = try TextFile.utf8(of: path, keepsDamage: true).withUnixLineEndings } catch {
      throw StoreError(message: AccessProblem(path)?.notice(about: "This recording") ?? error.description)
    }
    try self.init(bytes, from: path, files: files, library: library, drills: drills)
  }

  package init(
    _ bytes: [UInt8], from path: String, files: UserFiles, library: LessonLibrary, drills: DrillCatalog
  )
    throws(StoreError)
  {
    var (recording, problem) = Self.intactPart(of: bytes, systems: library.systems)
    // A learner who only read or watched still leaves the last run that they saw, so play that.
    if problem == nil, recording.attempts?.isEmpty == true { recording.attempts = nil }
    let stem = (path == "-" ? nil : FilePath(path).stem) ?? "replay"
    var title = RecordingSummary(bytes)?.title ?? stem
    if let system = recording.runs.last?.scenario.system.schema.description, title == system.name {
      title = system.title
    }
    guard let loaded = LoadedRecording(recording, title: title, library: library, drills: drills) else {
      let empty = Diagnostic(line: 1, column: 1, "the recording contains no run that anyone played")
      throw StoreError(message: locatedMessage(path, problem ?? empty))
    }
    self = loaded
    fileStem = stem
    withheldItems = files.loadClasswork?().withheldItems ?? []
    damage = problem.map {
      "This recording is damaged, so it stops at line \($0.line): \(escapingControls($0.message))."
    }
    let folder = FilePath(files.path(typed: path)).lexicallyNormalized().removingLastComponent()
    isOwn = recording.attempts != nil && folder == FilePath(files.recordingsPath).lexicallyNormalized()
    if path != "-" { noteFile = NoteFile(files.path(typed: path), with: recording.runNotes, files: files) }
  }

  /// The attempt that stands for the sitting, which is its main line if it has one, and a recording with it.
  package var mainAttempt: (recording: LoadedRecording, index: Int) {
    guard let mainLine = contents.mainLine else { return (self, attempts.lastPlayedIndex) }
    if let index = contents.mainIndex, attempts[index] == mainLine { return (self, index) }
    return (with(only: mainLine), 0)
  }

  /// The index of the attempt that comes closest to that.
  package var mainIndex: Int { contents.mainIndex ?? attempts.lastPlayedIndex }

  /// What an export of the whole sitting shows. Whoever wrote notes on the main line meant just that.
  package var forExport: LoadedRecording { presentedIndex.map { with(only: attempts[$0]) } ?? self }

  private func with(only attempt: RecordedAttempt) -> LoadedRecording {
    var copy: LoadedRecording = self
    copy.attempts = [attempt]
    copy.contents.keepOnly(attempt)
    return copy
  }

  /// Replaces the notes, and saves them. Returns what there is to say about the file, if anything.
  mutating func save(_ notes: [RunNote]) -> String? {
    contents.runNotes = notes
    return noteFile?.save(notes)
  }

  /// Returns whether an assignment withholds the solutions of a lesson that isn't installed.
  func withholds(_ lesson: String) -> Bool { library.withholdsSolutions || withheldItems.contains(lesson) }

  /// Returns what comes before the first line that can't be read, and what's wrong with that line.
  private static func intactPart(of bytes: [UInt8], systems: Catalog) -> (Recording, Diagnostic?) {
    var lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    if lines.last.map(RecordingText.isWhole) == true { lines.append([]) }
    let isCutOff = lines.popLast().map { !String(decoding: $0, as: UTF8.self).isBlankOrComment } == true
    var problem = isCutOff ? Diagnostic(line: lines.count + 1, column: 1, "the line is cut off") : nil
    var texts: [String] = []
    for line in lines {
      guard let file = try? TextFile(Array(line) + [UInt8(ascii: "\n")], path: "") else {
        problem = Diagnostic(line: texts.count + 1, column: 1, "the line isn't printable UTF-8")
        break
      }
      texts.append(file.text)
    }
    var syntaxError: Diagnostic?
    while !texts.isEmpty {
      do {
        return (try RecordingText.read(texts.joined(), systems: systems).recording, syntaxError ?? problem)
      } catch {
        // Cutting the text can leave half a scenario, which then has to go too.
        syntaxError = syntaxError ?? error
        texts = Array(texts.dropLast().prefix(max(0, error.line - 1)))
      }
    }
    return (Recording(), syntaxError ?? problem)
  }

  /// Returns what the title bar says during an attempt.
  package func heading(ofAttempt index: Int) -> ReplayHeading {
    ReplayHeading(
      title: title, count: attempts.count > 1 ? "\(index + 1) of \(attempts.count)" : nil,
      attemptTitle: attempts[index].summary.title, damage: damage)
  }

  /// Returns what to call a segment, such as `Attempt 2`, or `Run 3` if it was only watched.
  package func label(ofAttempt index: Int) -> String {
    "\(attempts[index].summary.isWatched ? "Run" : "Attempt") \(index + 1)"
  }

  /// Returns nil unless the run was only watched.
  func watchedRun(of attempt: RecordedAttempt) -> WatchedRun? {
    attempt.summary.isWatched ? WatchedRun(recordedDetail: attempt.summary.detail, isOwn: isOwn) : nil
  }

  /// Returns who made an attempt's moves.
  package func attribution(of attempt: RecordedAttempt) -> Attribution {
    if attempt.summary.isWatched, attempt.inheritedCount > 0 { return .all(to: .authors) }
    return isOwn ? Attribution(inheritedCount: attempt.inheritedCount) : .all(to: author)
  }

  /// Returns a step's lesson as it's installed now, if it is.
  func lesson(at step: StepReference) -> Lesson? {
    guard var lesson = try? library.lesson(at: step) else { return nil }
    if lesson.header.allIDs.contains(where: withheldItems.contains) { lesson.withholdsSolutions = true }
    return lesson
  }

  /// - Parameter lesson: The lesson on the attempt's page, if its text describes the run.
  func predictions(testedBy attempt: RecordedAttempt, in lesson: LessonRun?, usesRecordedWords: Bool)
    -> [ReplayedPrediction]
  {
    contents.predictions.filter { $0.attempt == attempt.summary.number }.map { recorded in
      let page = lesson.flatMap { PageAccount(of: $0, asking: recorded, bookmarks: contents.bookmarks) }
      var prediction = ReplayedPrediction(
        recorded, isOwn: isOwn, askedOn: page, words: usesRecordedWords ? recorded.words : [])
      prediction.testedOn = watchedRun(of: attempt)?.phrase
      return prediction
    }
  }

  /// Returns the predictions whose runs weren't recorded, and that came once this many attempts had begun.
  func lonePredictionCards(afterAttempts count: Int) -> [ReferenceCard] {
    let lone = contents.predictions.filter {
      $0.attempt == nil && min($0.attemptCount, attempts.count) == count
    }
    return lone.map { ReplayedPrediction($0, isOwn: isOwn).loneCard }
  }

  /// Simulates an attempt, which can take seconds, and returns it at its start.
  ///
  /// - Throws: `ReplayError` unless it plays out as it did when it was recorded, or can be a rerun.
  package func simulate(attempt index: Int, progress: (any ProgressReporting)? = nil) throws(ReplayError)
    -> any ReplayedAttempt
  {
    let attempt = attempts[index]
    switch attempt.content {
    case .run(let run, let step):
      return try RecordedRun(run, at: step, of: attempt, in: self).replay(progress: progress)
    case .drill(let entries, let digest):
      guard let record = DrillRecord(entries: entries) else { throw .drill("its record is incomplete") }
      var replayed: ReplayedDrill
      do { replayed = try play(record, of: attempt, matching: digest, progress: progress) } catch {
        throw .drill("\(error)")
      }
      if replayed.rerunNotice != nil {
        guard allowsReruns else {
          throw .changedDrill(replayed.modelChange(since: attempt), release: contents.release)
        }
        replayed.conclude(with: nil)
        return replayed
      }
      let verdict = try CheckedVerdict(of: attempt) { replayed.possibleResults }
      replayed.conclude(with: verdict)
      return replayed
    }
  }

  /// Does the same, but if a run takes a while, it keeps passing the part that's ready to `preview`, which
  /// returns any time whose picture is wanted before its story.
  func simulate(attempt index: Int, progress: any ProgressReporting, preview: (ReplayedRun) -> Instant?)
    throws(ReplayError) -> any ReplayedAttempt
  {
    guard case .run(let run, let step) = attempts[index].content else {
      return try simulate(attempt: index, progress: progress)
    }
    return try RecordedRun(run, at: step, of: attempts[index], in: self)
      .replay(progress: progress, preview: preview)
  }

  /// Simulates each attempt in turn, and has `play` watch it to the end, given its index.
  ///
  /// - Throws: `ReplayError` if an attempt can't be played, or whatever `play` throws.
  func playThrough(
    in venue: Autoplay.Venue = .export, progress: (any ProgressReporting)?,
    _ play: (inout Autoplay, Int) throws -> Void
  ) throws {
    var previous: (any ReplayedAttempt)?
    for index in attempts.indices {
      progress?.start("Replaying attempt \(index + 1) of \(attempts.count)")
      let replayed: any ReplayedAttempt
      do {
        replayed = try simulate(attempt: index, progress: progress)
      } catch { throw attempts.count > 1 ? ReplayError.attempt(index + 1, error) : error }
      var autoplay = Autoplay(replayed, at: index, of: self, in: venue, after: previous)
      try play(&autoplay, index)
      previous = autoplay.replayed
    }
  }

  /// Returns the request that lets the viewer play on from an attempt's playhead, or none if they can't.
  func takeOver(_ replayed: (any ReplayedAttempt)?, at index: Int, keepsOpeningMoves: Bool) -> [Request] {
    if let drill = replayed as? ReplayedDrill { return [.openDrill(.practice(drill.record))] }
    guard let run = replayed as? ReplayedRun else { return [] }
    let isOwnAttempt = isOwn && attempts[index].inheritedCount == 0
    var part = run.recordingSoFar(in: self, keepsOpeningMoves: keepsOpeningMoves)
    part.resumeNote = compactJSON(ResumeNote(json: attempts[index].resumeNote).forTakeover)
    if isOwn, let talk = presentedIndex.flatMap({ attempts[$0].run }), let taken = part.runs.last {
      part.asideNote = AsideRuns(leaving: talk, for: taken).json(beside: taken)
      part.runNotes = run.play.controller.notebook.notes.filter {
        $0.time(in: taken) != nil || $0.time(in: talk) != nil
      }
    }
    return [.takeOver(part, isOwn: isOwnAttempt, hasLostLesson: run.hasLostLesson)]
  }

  /// Returns the drill as it was recorded or, if nothing matches the digest, as a rerun.
  private func play(
    _ record: DrillRecord, of attempt: RecordedAttempt, matching digest: RunDigest?,
    progress: (any ProgressReporting)?
  ) throws(DrillError) -> ReplayedDrill {
    let series = try drills.series(of: record.kind)
    var firstError: DrillError?
    var rerun: ReplayedDrill?
    for candidate in series.interpretations(of: record) {
      var replayed = ReplayedDrill(of: candidate, isOwn: isOwn, progress: progress)
      replayed.isWithheld = withheldItems.contains(DrillID(of: record).description)
      do {
        let digests = try series.play(candidate, into: &replayed)
        let isInSync = digest.map { digests.contains($0.bits) }
        if isInSync ?? (replayed.modelChange(since: attempt) == nil) { return replayed }
        rerun = rerun ?? replayed
      } catch { firstError = firstError ?? error }
    }
    guard var rerun else { throw firstError ?? DrillError("its record is incomplete") }
    rerun.rerunNotice = "This is a rerun of the recorded moves on the current model, not the original run."
    return rerun
  }
}

/// Why an attempt isn't shown. The description is a complete message.
package enum ReplayError: Error, Equatable, Sendable, CustomStringConvertible {
  case mismatch(ReplayMismatch, release: String)
  /// The moves can't have led to the recorded result.
  case wrongResult(AttemptSummary.Result)
  case drill(String)
  /// A drill plays out differently. It has the model's versions if they're known to differ.
  case changedDrill(ReplayMismatch.Versions?, release: String)
  case canceled
  /// Says which of a sitting's attempts failed, counting from 1.
  indirect case attempt(Int, ReplayError)

  package var description: String {
    switch self {
    case .mismatch(let mismatch, Release.current) where canRerun: "\(mismatch.summary)."
    case .changedDrill(let versions?, let release):
      "The model has changed since this was recorded (version \(versions.recorded), now \(versions.current))."
        + (release == Release.current ? "" : " " + Self.advice(for: release))
    case .changedDrill(nil, let release):
      "This attempt no longer plays out as it was recorded, so its model or its file has changed. "
        + Self.advice(for: release)
    case .mismatch(let mismatch, let release): "\(mismatch.summary). \(Self.advice(for: release))"
    case .wrongResult(let result):
      "The recording says that this attempt was \(result.rawValue), but replaying it shows that it wasn't. "
        + "If the file was edited, use the original."
    case .drill(let reason): "This attempt can't be replayed: \(reason)\(reason.hasSuffix(".") ? "" : ".")"
    case .canceled: "The replay was canceled."
    case .attempt(let number, let error): "Attempt \(number): \(error)"
    }
  }

  /// Whether the attempt's moves can still be run on the current model.
  var canRerun: Bool {
    switch self {
    case .mismatch(let mismatch, _): mismatch.rerunNotice != nil
    case .changedDrill: true
    case .attempt(_, let error): error.canRerun
    case .wrongResult, .drill, .canceled: false
    }
  }

  /// Returns the description, followed by the offer of a rerun if one is possible.
  ///
  /// - Parameter instruction: How to ask for it, such as `Press Enter`.
  package func message(offeringRerun instruction: String) -> String {
    canRerun ? "\(self) \(instruction) to run its moves on the current model." : description
  }

  private static func advice(for release: String) -> String {
    release == Release.current
      ? "If the file was edited, use the original."
      : "To watch the original, use netsplit \(release), which recorded it."
  }
}
