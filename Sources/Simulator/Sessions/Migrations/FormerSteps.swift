import Engine

/// The words of the goals that the course has since set up differently, for the recordings of releases up to
/// 1.7, which have only a step's fingerprint.
///
/// `FormerStepTable` has an entry for each page: its key, and then the lines of `ShownWords`. A debrief still
/// has its `{live values}`, since they depend on the run.
package enum FormerSteps {
  package static func key(of step: StepReference, page: Int) -> String {
    "\(step.lesson) \(step.step) \(RecordingText.digestText(step.fingerprint?.text ?? 0)) \(page)"
  }

  package static func words(of step: StepReference, page: Int) -> ShownWords? {
    guard let lines = entries[key(of: step, page: page)[...]] else { return nil }
    var words = ShownWords()
    for line in lines {
      guard var reader = try? TokenReader(String(line.dropFirst(ShownWords.prefix.count))),
        (try? words.read(&reader)) != nil
      else { return nil }
    }
    return words
  }

  private static let entries: [Substring: ArraySlice<Substring>] = {
    let blocks = FormerStepTable.text.split(separator: "\n\n").map { $0.split(separator: "\n") }
    return Dictionary(blocks.map { ($0[0], $0.dropFirst()) }) { first, _ in first }
  }()
}
