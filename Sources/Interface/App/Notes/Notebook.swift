import Engine
import Lessons
import Sessions

/// The notes of a sitting, each of which is a caption of any run that has its past.
struct Notebook: Sendable {
  private(set) var notes: [RunNote]
  /// The notes that it began with, which an earlier sitting's recording has too.
  private let inherited: [RunNote]
  /// Whether that recording is outside the learner's folder, where edits don't reach.
  var isFromOutside: Bool = false
  /// The captions of the run that's on the screen, which every frame asks for.
  private var placed: (run: Run, cues: [CaptionTrack.Cue])?
  /// The last run that went into the recording only because it got a note, and its number there.
  var notedRun: (run: Run, number: Int)?

  init(_ notes: [RunNote] = []) {
    self.notes = notes
    inherited = notes
  }

  /// Returns whether it began with this note, in any wording.
  func inherits(_ note: RunNote) -> Bool { inherited.contains { $0.id == note.id } }

  /// Returns a run's notes in order, including any that it hasn't come to yet.
  func cues(in run: Run) -> [CaptionTrack.Cue] {
    guard !notes.isEmpty else { return [] }
    if let placed, placed.run.hasMoves(of: run) { return placed.cues }
    let timed: [(Instant, RunNote)] = notes.compactMap { note in note.time(in: run).map { ($0, note) } }
    return Dictionary(timed) { $1 }.sorted { $0.key < $1.key }.map {
      CaptionTrack.Cue(time: $0.key, caption: ScenarioCaption($0.value, at: $0.key))
    }
  }

  mutating func follow(_ run: Run) {
    if !notes.isEmpty { placed = (run, cues(in: run)) }
  }

  func note(at time: Instant, in run: Run) -> RunNote? { notes.last { $0.isShown(at: time, in: run) } }

  /// Adds a note in place of any that it would hide, or with nil, deletes those.
  mutating func write(_ note: RunNote?, at time: Instant, in run: Run) {
    notes.removeAll { $0.isShown(at: time, in: run) || note?.hasPlace(of: $0) == true }
    if let note { notes.append(note) }
    placed = nil
  }
}

extension RunController {
  /// Writes, changes or, if the text is empty, deletes a note. The run stays as it is.
  ///
  /// - Parameter now: The playhead's time, or that of a note that's already there.
  mutating func writeNote(_ text: String, at now: Instant, in view: String) -> CommandOutcome {
    let run: Run = session.run
    let old = notebook.note(at: now, in: run)
    guard !text.isEmpty else {
      notebook.write(nil, at: now, in: run)
      let caption = cues.contains { $0.time == now } ? " The caption is part of the scenario's file." : ""
      return .message(old == nil ? "There's no note here to delete.\(caption)" : "Deleted the note.")
    }
    guard old != nil || notebook.notes.count < RunNote.maxCount else {
      return .invalid("A recording can have at most \(RunNote.maxCount) notes. Delete one first.")
    }
    var note = old ?? RunNote(text, atEndOf: session.runUpToPlayhead(named: session.name))
    if note.id == nil { note.id = .random(in: .min ... .max) }
    note.text = text
    note.view = view
    note.picture = picture?.words ?? []
    guard note.isStorable else { return .invalid("A recording can't hold that note, so it isn't saved.") }
    notebook.write(note, at: now, in: run)
    let isWhatIf: Bool = placeOnMainLine != nil && !mainLine.isFormer
    if !isReplay {
      isKeptByLearner = true
      mainLine.moveHere(canReturn: notesAtPlaceOnMainLine != nil)
      keepRunInRecording()
    }
    let news: StatusText = old == nil ? "Added the note." : "Changed the note."
    if isWhatIf, let rest = notesAtPlaceOnMainLine {
      return .message("\(news) This is now the main line. \(rest)")
    }
    let advice: StatusText = "\(press: .nextNote) to present the notes, and \(key: .previousNote) to go back."
    return .message(news, hint: lesson == nil || isReplay ? advice : nil)
  }
}

extension RunNote {
  /// Comparing the times first saves hashing most notes' pasts.
  fileprivate func isShown(at moment: Instant, in run: Run) -> Bool {
    (moment...moment + .microseconds(1)).contains(time) && time(in: run) == moment
  }
}

extension Advice {
  static let note: Advice = Advice("N", command: "note")
  static let nextNote: Advice = Advice("PgDn", command: "mark next")
  static let previousNote: Advice = Advice("PgUp", command: "mark previous")
  static let instead: Advice = Advice("I", command: "instead")
  static let mainLine: Advice = Advice("Z", command: "main-line")
}
