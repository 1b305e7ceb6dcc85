import Engine
import Lessons
import Panels
import Sessions

extension Excerpt {
  /// Returns the text of a scenario file that opens at the excerpt's moment, at the start of its range, or
  /// else at the playhead.
  ///
  /// - Throws: `ReplayError` or `ExportError`.
  func scenarioText(progress: (any ProgressReporting)?) throws -> String {
    let (attempt, _, extent) = try lastAttempt(progress: progress)
    guard attempt.fitsScenario, let replayed = attempt as? ReplayedRun else { throw ExportError.noScenario }
    _ = try extent.times(to: replayed.end)
    let (start, cutoff): (Instant?, Instant?) =
      switch extent {
      case .still(let moment): (moment, nil)
      case .range(let from, let until): (from, until)
      }
    let original = replayed.play.controller.scenarioFile?.file
    var playhead = replayed.position
    // Footage has no viewer to have moved it.
    if case .footage = self { playhead = original?.opening ?? playhead }
    let file = ScenarioFile(
      saving: replayed.finished.run, opening: start.map { Position($0) } ?? playhead, cutoff: cutoff,
      original: original, notes: replayed.play.controller.notebook.cues(in: replayed.finished.run))
    let text = file.linesNamingRoles.joined(separator: "\n") + "\n"
    // A run can have more moves than a file may, or come from a recording with a setting that's gone.
    do throws(Diagnostic) {
      _ = try ScenarioFile.read(text, systems: Catalog([file.scenario.system]))
    } catch { throw ExportError.invalidScenario(error.message) }
    return text
  }
}

extension ReplayedAttempt {
  /// Whether it's a single run of a system that a scenario file can name.
  var fitsScenario: Bool {
    guard let play = (self as? ReplayedRun)?.play else { return false }
    return !play.isPartOfDrill && !play.world.schema.isExternal
  }
}
