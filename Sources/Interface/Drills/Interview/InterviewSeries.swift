import App
import Documents
import Engine
import Interviews
import Lessons
import Sessions
import Stage
import TUI

/// The design interviews in a library.
package struct InterviewSeries: DrillSeries {
  package let kind = DrillRecord.Kind.interview
  package private(set) var problems: [String] = []
  private var briefs: [Brief] = []
  private let isAssigned: Bool
  private let withholdsSolutions: Bool

  package init(library: LessonLibrary) {
    isAssigned = library.coursework != nil
    withholdsSolutions = library.withholdsSolutions
    var paths: [String: String] = [:]
    for path in library.documents(withSuffix: DocumentKind.brief.suffix) {
      do throws(LessonFileError) {
        var brief = try Brief(file: path)
        brief.withholdsSolutions = library.withholdsSolutions
        if let other = paths[brief.id] { throw .duplicate(brief.id, at: path, of: other) }
        paths[brief.id] = path
        briefs.append(brief)
      } catch { problems += error.lines }
    }
  }

  package var subjects: [DrillSubject] {
    briefs.map { DrillSubject(id: $0.id, title: $0.title, summary: $0.opening.first ?? "") }
  }

  package func resume(_ record: DrillRecord) throws(DrillError) -> any Drill {
    var drill = try InterviewDrill(brief(in: record), record: record)
    drill.isAssigned = isAssigned
    return drill
  }

  package func play(_ record: DrillRecord, into replayed: inout ReplayedDrill) throws(DrillError) -> [UInt64]
  {
    let recorded = try InterviewDrill(brief(in: record), record: record).interview
    var shownBrief = recorded.brief
    if replayed.isWithheld { shownBrief.withholdsSolutions = true }
    var interview = Interview(shownBrief, seed: record.seed)
    var focus = InterviewScreen.Focus()
    func addFrame() throws(DrillError) {
      let fraction = Double(interview.moves.count) / Double(max(1, recorded.moves.count))
      try replayed.append(
        lines: interview.moves.map(\.line), fraction: fraction,
        frame: InterviewFrame(interview: interview, focus: focus))
    }
    replayed.modelVersion = Brief.modelVersion
    replayed.margins = (2, 3)
    replayed.goal = "Come up with a design that passes its tests: \(recorded.brief.title)"
    try addFrame()
    for move in recorded.moves {
      let words = interview.narration(of: move)
      try interview.make(move)
      if case .set(let id, _) = move {
        focus.selection = interview.round.choices.firstIndex { $0.id == id } ?? 0
      }
      focus.showsReasons = interview.stage == .followUps && move != .next
      while interview.isBehind { interview.doPendingWork() }
      try addFrame()
      replayed.narrate(move: words)
      guard move == .test else { continue }
      let hasPassed = interview.hasPassedRound
      replayed.narrate(
        "The design \(hasPassed ? "passed" : "failed") the test.", as: hasPassed ? .success : .failure)
      try addFrame()
    }
    replayed.possibleResults = interview.stage == .verdict ? [interview.isPassed ? .won : .lost] : []
    return interview.digestsSoFar + interview.release1Digests
  }

  package func interpretations(of record: DrillRecord) -> [DrillRecord] {
    guard record.documents.isEmpty, let brief = try? brief(record.subject),
      let source = Release1.brief(record.subject, current: brief.source)
    else { return [record] }
    var original = record
    original.documents = [source]
    return [record, original]
  }

  private func brief(in record: DrillRecord) throws(DrillError) -> Brief {
    guard let text = record.documents.first else { return try brief(record.subject) }
    do {
      var brief = try Brief(parsing: text)
      brief.withholdsSolutions = withholdsSolutions
      return brief
    } catch { throw DrillError("its copy of the brief can't be read: \(error.message)") }
  }

  /// Returns the brief with an ID, or at a path.
  func brief(_ subject: String) throws(DrillError) -> Brief {
    if subject.hasSuffix(DocumentKind.brief.suffix) {
      do { return try Brief(file: subject) } catch { throw DrillError(error.lines.joined(separator: "\n")) }
    }
    if let brief = briefs.first(where: { $0.id == subject }) { return brief }
    let advice = briefs.isEmpty ? "None are installed." : "Try \(alternatives(briefs.map(\.id)))."
    throw DrillError("There's no brief named \(quotedForMessage(subject)). \(advice)")
  }
}

/// One move of an interview's replay.
private struct InterviewFrame: DrillFrame {
  let interview: Interview
  var focus: InterviewScreen.Focus

  mutating func keepView(of other: any DrillFrame) {
    // Each stage has its own tabs.
    guard let other = other as? Self, other.interview.stage == interview.stage else { return }
    focus.tab = other.focus.tab
    focus.scroll = other.focus.scroll
  }

  mutating func navigate(_ key: Key, on size: Size) -> Bool {
    let screen = InterviewScreen(interview, focus: focus, size: size, theme: Theme())
    if let tab = screen.tab(after: key) {
      focus.tab = tab
      focus.scroll = 0
      return true
    }
    guard key.scrollDistance(pageHeight: 1) != nil, let offset = screen.text?.offset(after: key) else {
      return false
    }
    focus.scroll = offset
    return true
  }

  func draw(on canvas: inout Canvas, theme: Theme) {
    InterviewScreen(interview, focus: focus, size: canvas.size, theme: theme)
      .draw(on: &canvas, status: "", guidance: "")
  }
}
