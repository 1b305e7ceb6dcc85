import Lessons
import Panels
import Platform
import Stage
import TUI

/// Which drill to open.
package enum DrillChoice: Equatable, Sendable {
  /// The latest attempt if it's unfinished, and otherwise a new one. In an assignment, it's always the
  /// attempt that counts.
  case latest(DrillID)
  /// A new attempt, which starts where the record ends.
  case new(DrillRecord)
  /// An earlier attempt, and what to start instead if it no longer fits its incident or brief.
  case resume(DrillHistory.Attempt, orStart: DrillRecord?)
  /// A record that plays by itself, and isn't saved.
  case replay(DrillRecord)
}

/// A drill on the screen, and where it's saved.
struct DrillScreen: Sendable {
  enum Destination: Sendable {
    case nowhere
    case progress(attemptID: String)
    case submission
  }

  static let practiceNotice = "This is practice. It doesn't count in the assignment."

  var drill: any Drill
  var destination = Destination.progress(attemptID: UUID().uuidString)
  /// What was last saved or read.
  var saved: SavedDrill
  /// A problem with the learner's saved work that plain mode has yet to print.
  var notice: String?
  /// The earlier attempt that this one replaces, because it no longer fits its incident or brief.
  private(set) var unresumable: SavedDrill?
  private var keyboard = Keyboard()

  init(
    _ choice: DrillChoice, from catalog: DrillCatalog, history: DrillHistory, files: UserFiles,
    coursework: Coursework?
  ) throws(DrillError) {
    var attempt: DrillHistory.Attempt?
    var submitted: SavedDrill?
    switch choice {
    case .new(let record): saved = SavedDrill(record)
    case .replay(let record):
      saved = SavedDrill(record)
      destination = .nowhere
    case .resume(let earlier, let fallback):
      attempt = earlier
      saved = SavedDrill(fallback ?? earlier.drill.record)
    case .latest(let id):
      let seed = coursework?.drillSeeds[id] ?? id.kind.freshSeed()
      saved = SavedDrill(DrillRecord(id.kind, subject: id.subject, seed: seed))
      if let coursework {
        submitted = SubmissionFile(coursework, files: files).submission.drill(id)
        destination = .submission
      } else {
        attempt = history.unfinished { DrillID(of: $0) == id }
      }
    }
    if let earlier = submitted ?? attempt?.drill {
      do {
        let resumed = try catalog.series(of: earlier.record.kind).resume(earlier.record)
        saved = earlier
        if let attempt { destination = .progress(attemptID: attempt.id) }
        drill = resumed
        return
      } catch {
        unresumable = earlier
        notice = "Your last attempt is still saved, but can't be resumed (\(error)). This is a new one."
      }
    }
    let record = saved.record
    let series = try catalog.series(of: record.kind)
    drill = try choice == .replay(record) ? series.replay(record) : series.resume(record)
    if coursework != nil, case .new = choice { drill.status = Self.practiceNotice }
  }

  /// Rereads the drill's file and repeats the moves so far, or starts over if they no longer fit. If the file
  /// has an error, the old version stays on screen.
  mutating func reload(from catalog: DrillCatalog) {
    let record = drill.record
    let start = DrillRecord(record.kind, subject: record.subject, seed: record.seed)
    do {
      let series = try catalog.series(of: record.kind)
      drill = try (try? series.resume(record)) ?? series.resume(start)
      drill.status = "Reloaded."
    } catch {
      // The author knows the file's name, and the status line is short.
      drill.status = "\(error)".replacing("\(record.subject):", with: "")
    }
  }

  /// What there is to save, or nil if nothing has changed.
  var unsaved: SavedDrill? {
    let current = SavedDrill(drill.record, result: drill.result)
    // A finished drill that has just been reopened has no result until it catches up.
    if drill.hasPendingWork, current == SavedDrill(saved.record) { return nil }
    return current == saved ? nil : current
  }

  mutating func update(_ key: Key, on size: Size) -> [Request] {
    if let request = Request(terminalKey: key) { return [request] }
    if key == .f(12) { return [.toggleMouse] }
    guard let latinKey = drill.isEditingText ? key : keyboard.translate(key) else {
      drill.status = Keyboard.advice(for: key)
      return []
    }
    if latinKey == .character("X"), !drill.isEditingText { return [.exportDrill] }
    return drill.update(latinKey, on: size).map { [Request($0)] } ?? []
  }
}

extension Drill {
  /// Draws a whole screen, with only the characters that the theme allows.
  func drawScreen(on canvas: inout Canvas, theme: Theme) {
    draw(on: &canvas, theme: theme)
    theme.applyASCIIFallback(&canvas, in: Rect(canvas.size))
  }
}

extension Keyboard {
  /// Says what to do about a key that can't be translated.
  static func advice(for key: Key) -> String {
    "\(key) isn't a shortcut. Switch the keyboard to Latin letters (English)."
  }
}

extension Request {
  init(_ request: DrillRequest) {
    self =
      switch request {
      case .openMenu: .openMenu
      case .open(let record): .openDrill(.new(record))
      case .openLesson(let id): .openLesson(id, step: nil)
      case .export: .exportDrill
      }
  }
}
