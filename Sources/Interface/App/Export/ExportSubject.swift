import Engine
import Export
import Lessons
import Sessions

/// What the learner has asked to export, in the dialog or at the prompt.
package struct ExportChoices: Equatable, Sendable {
  var format: ExportFormat
  /// The part of the attempt on the screen, or nil for the whole sitting.
  var extent: Excerpt.Extent? = .whole
  /// The file to create, or nil to name it after the run.
  var path: String?
  /// See `Camera.isUnedited`.
  var isUnedited = false
}

/// Everything that a screen has to offer for export.
struct ExportSubject: Sendable {
  /// Prepares a subject, which can take as long as simulating the attempt.
  typealias Loader = @Sendable (JobProgress) throws -> ExportSubject

  /// The attempt on the screen, at the playhead. In the list of recordings, it's the end of the main one.
  let attempt: any ReplayedAttempt
  let heading: ReplayHeading
  let fileStem: String
  /// The recording that the attempt is from, if that has anything more to show.
  private(set) var sitting: LoadedRecording?
  /// Whether the learner has selected a whole recording, as opposed to looking at one attempt.
  private(set) var isWholeRecording = false

  func excerpt(_ extent: Excerpt.Extent?) -> Excerpt {
    guard extent == nil, let sitting else { return .attempt(attempt, heading, extent ?? .whole) }
    return .sitting(sitting)
  }

  /// Returns nil unless the screen is a run, a drill, a replay, or the menu with a recording selected.
  ///
  /// - Parameter recordingPath: Where the current sitting is being recorded, if anywhere.
  static func loader(for screen: any Screen, recordingPath: String?, replays: ReplayLoader) -> Loader? {
    let loadSitting: @Sendable () -> LoadedRecording? = {
      recordingPath.flatMap { try? replays.recording(of: .file($0)) }
    }
    switch screen {
    case let play as PlayScreen:
      return { _ in ExportSubject(play, sitting: play.isPartOfDrill ? nil : loadSitting()) }
    case let drill as any Drill:
      return { try ExportSubject(drill, sitting: loadSitting(), replays: replays, progress: $0) }
    case let design as DesignScreen:
      return { try ExportSubject(design, sitting: loadSitting(), replays: replays, progress: $0) }
    case let player as ReplayScreen:
      return { progress in
        ExportSubject(
          try player.wholeAttempt(progress: progress), at: player.attemptIndex, of: player.recording)
      }
    case let menu as Menu:
      guard case .recording(let source) = menu.selectedItem else { return nil }
      return { progress in
        let recording = try replays.recording(of: source)
        let main: (recording: LoadedRecording, index: Int) = recording.mainAttempt
        var replayed = try main.recording.simulate(attempt: main.index, progress: progress)
        replayed.seek(to: replayed.end)
        var subject = ExportSubject(replayed, at: main.index, of: main.recording)
        if main.recording.attempts != recording.attempts { subject.sitting = recording }
        subject.isWholeRecording = true
        return subject
      }
    default: return nil
    }
  }

  private init(_ replayed: any ReplayedAttempt, at index: Int, of recording: LoadedRecording) {
    attempt = replayed
    heading = recording.heading(ofAttempt: index)
    fileStem = recording.fileStem
    let hasMore = recording.attempts.count > 1 || !recording.contents.predictions.isEmpty
    sitting = hasMore ? recording : nil
  }

  private init(_ play: PlayScreen, sitting: LoadedRecording?) {
    let footage = Footage(play)
    var run = ReplayedRun(showing: footage)
    run.seek(to: play.session.now)
    attempt = play.controller.mode.comparison.map { ReplayedComparison(comparison: $0, original: run) } ?? run
    heading = ReplayHeading(title: footage.title, attemptTitle: play.lesson?.step.title ?? "")
    fileStem = play.lesson?.lesson.header.id ?? play.session.scenario.system.name
    self.sitting = sitting
  }

  private init(
    _ screen: DesignScreen, sitting: LoadedRecording?, replays: ReplayLoader, progress: JobProgress
  )
    throws
  {
    guard var recording = LoadedRecording(screen.tries.suffix(1), of: screen.lesson, library: replays.library)
    else { throw StoreError(message: "Attack a design first") }
    recording.isOwn = true
    var replayed: any ReplayedAttempt = try recording.simulate(attempt: 0, progress: progress)
    replayed.seek(to: replayed.end)
    self.init(replayed, at: 0, of: recording)
    if let sitting, sitting.attempts.count > 1 { self.sitting = sitting }
  }

  private init(_ drill: any Drill, sitting: LoadedRecording?, replays: ReplayLoader, progress: JobProgress)
    throws(ReplayError)
  {
    var record = drill.record
    record.documents = drill.attempt.drill.record.documents
    var recording = LoadedRecording(
      SavedDrill(record, result: drill.result), library: replays.library, drills: replays.drills)
    recording.isOwn = true
    var replayed = try recording.simulate(attempt: 0, progress: progress)
    replayed.seek(to: replayed.end)
    if var played = replayed as? ReplayedDrill {
      played.report = { drill.report }
      replayed = played
    }
    self.init(replayed, at: 0, of: recording)
    if let sitting, sitting.attempts.count > 1 { self.sitting = sitting }
  }
}
