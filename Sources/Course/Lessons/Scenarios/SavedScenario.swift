import Engine
import Figures
import Sessions

extension ScenarioFile {
  /// Creates a file that repeats a run, with the user's moves as part of its script.
  ///
  /// - Parameters:
  ///   - cutoff: Where to end, leaving out any later moves. By default, all of them are kept.
  ///   - original: The file that the run was opened from. What it says is kept where it's still true.
  ///   - notes: What people have written on the run, which takes the place of a caption at the same time.
  package init(
    saving run: Run, opening: Position, cutoff: Instant? = nil, original: ScenarioFile? = nil,
    notes: [CaptionTrack.Cue] = []
  ) {
    var scenario = run.scenario
    scenario.version = original?.scenario.version
    if !run.commands.isEmpty { scenario.script = WorldDriver.script(reproducing: run) }
    if let cutoff { scenario.script.removeAll { $0.position.instant > cutoff } }
    let ends = [run.end, scenario.script.last?.position, original?.run.end].compactMap { $0?.instant }
    let end = Position(cutoff ?? ends.max() ?? .zero)
    self.init(
      scenario, opening: opening.instant == .zero ? nil : min(opening, end),
      end: end.instant == .zero ? nil : end)
    if let original {
      inherit(from: original)
      inheritCaptions(from: original, changedAt: original.firstChange(in: run))
    }
    let written = notes.filter { $0.time <= end.instant }.map(\.caption)
    guard !written.isEmpty else { return }
    captions = written + captions
    captions = cues().map(\.caption)
  }

  private mutating func inheritCaptions(from original: ScenarioFile, changedAt change: Instant?) {
    let isSame = scenario == original.scenario
    captions = original.captions
    if isSame, run.end == original.run.end { return }
    // Another end is a change too, but only to the closing sentence.
    captions.removeAll { !$0.mayAppear(inRunChangedAt: $0.timing == .closing ? .zero : change) }
    captions = cues().map(\.caption)
  }

  private mutating func inherit(from original: ScenarioFile) {
    picture = original.picture
    expectations = original.expectations
    expectations = results().filter(\.isMet).map(\.expectation)
    guard scenario == original.scenario, run.end >= original.run.end else {
      // There's no telling whether the description and the suggestion are true of another run.
      let (suffix, prefix) = (" (modified)", "Adapted from ")
      title = original.title.map { $0.hasSuffix(suffix) ? $0 : $0 + suffix }
      source = original.source.map { $0.hasPrefix(prefix) ? $0 : prefix + $0 }
      return
    }
    title = original.title
    description = original.description
    source = original.source
    suggestion = original.suggestion
  }
}
