import Documents
import Engine
import Lessons
import Panels
import Sessions
import Stories

/// Tells an excerpt's story in writing, for an issue or for lecture notes.
struct Writeup {
  let progress: (any ProgressReporting)?

  /// Returns the premise, the goal, the story, a sequence diagram of it, and the explanation or the debrief.
  func markdown(of excerpt: Excerpt) throws -> String {
    guard case .sitting(let recording) = excerpt else {
      let (replayed, heading, extent) = try excerpt.lastAttempt(progress: progress)
      let title = [heading.title, heading.attemptTitle].filter { !$0.isEmpty }.uniqued().joined(
        separator: ": ")
      return document([Self.heading(title, level: 1)] + (try blocks(of: replayed, extent, title, level: 2)))
    }
    func predictions(after count: Int) -> [String] {
      recording.lonePredictionCards(afterAttempts: count).flatMap { Self.blocks(of: $0, level: 2) }
    }
    var result = [Self.heading(recording.title, level: 1)] + predictions(after: 0)
    try recording.playThrough(progress: progress) { autoplay, index in
      let isOnly = recording.attempts.count == 1
      let title = "\(recording.label(ofAttempt: index)): \(recording.attempts[index].summary.title)"
      if !isOnly { result.append(Self.heading(title, level: 2)) }
      result += try blocks(of: autoplay.replayed, .whole, recording.title, level: isOnly ? 2 : 3)
      result += predictions(after: index + 1)
    }
    return document(result + [recording.damage].compactMap { $0.map(Self.escaped) })
  }

  /// Returns a single diagram, in which a comparison has one run below the other.
  func mermaid(of excerpt: Excerpt) throws -> String {
    let (replayed, heading, extent) = try excerpt.lastAttempt(progress: progress)
    let failure = (replayed as? ReplayedRun)?.testFailure.map { ". \($0.title)" } ?? ""
    let verdicts: String = replayed.requirementVerdicts.map { ". \($0)" }.joined()
    let title =
      heading.title + (replayed.rerunNotice == nil ? failure + verdicts : ", rerun on the current model")
    let range = try extent.times(to: replayed.end)
    if let drill = replayed as? ReplayedDrill { return drill.diagram(titled: title, during: range).text }
    let caveat = (replayed as? ReplayedComparison)?.comparison.runs.caveat
    var diagram = MermaidDiagram(title: title + (caveat.map { ". \($0)" } ?? ""))
    if let run = replayed as? ReplayedRun { RunExcerpt(run, during: range).draw(in: &diagram) }
    for side in (replayed as? ReplayedComparison)?.sides ?? [] {
      RunExcerpt(side, during: range).draw(in: &diagram, heading: "The run \"\(side.finished.name)\"")
    }
    return diagram.text
  }

  private func document(_ blocks: [String]) -> String { blocks.joined(separator: "\n\n") + "\n" }

  private func blocks(of replayed: any ReplayedAttempt, _ extent: Excerpt.Extent, _ title: String, level: Int)
    throws(ExportError) -> [String]
  {
    guard progress?.report(0) != false else { throw .canceled }
    let range = try extent.times(to: replayed.end)
    var result = replayed.predictions.flatMap { prediction -> [String] in
      (prediction.page?.paragraphs ?? []) + ["**Question:** \(prediction.question)", prediction.guess]
    }.map(Self.escaped)
    result += replayed.premise?.paragraphs.map(Self.escaped) ?? []
    if let goal = replayed.goal { result.append("**Goal:** \(Self.escaped(goal))") }
    if let detail = (replayed as? ReplayedRun)?.watched?.phrase {
      result.append(Self.escaped("This is \(detail)."))
    }
    if let failure = (replayed as? ReplayedRun)?.testFailure {
      result.append(Self.heading(failure.title, level: level))
      result += failure.text.split(separator: "\n").map { Self.literal(String($0.drop { $0 == " " })) }
    }
    if let notice = replayed.rerunNotice ?? (replayed as? ReplayedRun)?.wordingNotice {
      result.insert(Self.escaped(notice), at: 0)
    }
    if let both = replayed as? ReplayedComparison {
      if let sides = both.outcomes?.sides {
        let items = sides.map {
          "- The run \"\(Self.literal($0.name))\" " + Self.escaped("**\($0.verdict)** \($0.detail)")
        }
        result.append(items.joined(separator: "\n"))
      }
      result.append(Self.literal(both.comparison.divergenceSummary))
      for side in both.sides {
        let name = side.finished.name
        result.append(Self.heading("The run \"\(name)\"", level: level))
        result += blocks(of: RunExcerpt(side, during: range), name, level: level + 1)
      }
    } else if let run = replayed as? ReplayedRun {
      result += blocks(of: RunExcerpt(run, during: range), title, level: level)
    } else {
      result.append(Self.heading("What happened", level: level))
      result.append(
        Self.list(
          replayed.narration.filter { range.contains($0.time) }.map { ($0.time, $0.markdown) }))
    }
    guard range.upperBound == replayed.end else { return result }
    let report = (replayed as? ReplayedDrill)?.report?()
    return result
      + (report.map { [$0] } ?? replayed.conclusions).flatMap { Self.blocks(of: $0, level: level) }
  }

  private func blocks(of excerpt: RunExcerpt, _ title: String, level: Int) -> [String] {
    let explanation = excerpt.explanation()
    var result = [Self.heading("What happened", level: level)]
    for (impact, entries) in excerpt.sections(explainedBy: explanation) {
      if let impact { result.append("**Impact:** \(Self.literal(impact))") }
      if impact == nil || !entries.isEmpty { result.append(Self.list(entries)) }
    }
    if !excerpt.ending.isEmpty { result.append("**At the end:** \(Self.literal(excerpt.ending))") }
    var diagram = MermaidDiagram(title: title)
    excerpt.draw(in: &diagram)
    if diagram.hasArrows { result.append("```mermaid\n\(diagram.text)```") }
    guard let explanation else { return result }
    if let breach = explanation.breach { result += blocks(of: breach, level: level) }
    let table = explanation.whatIfs.flatMap { $0.rows.isEmpty ? nil : Self.table($0.cells) }
    let whatIfs =
      [table, explanation.footnote.map(Self.literal)].compactMap(\.self)
      + explanation.comments.map(Self.literal)
    return result + (whatIfs.isEmpty ? [] : [Self.heading("What if", level: level)] + whatIfs)
  }

  private func blocks(of explanation: BreachExplanation, level: Int) -> [String] {
    var result: [String] = []
    if !explanation.verdicts.isEmpty { result.append(Self.heading("Which moves mattered", level: level)) }
    for verdict in explanation.verdicts {
      result.append(Self.escaped(verdict.text))
      if !verdict.moves.isEmpty {
        result.append(Self.list(verdict.moves.map { ($0.time, Self.literal($0.text)) }))
      }
    }
    return result
  }

  // MARK: Markdown

  private static func heading(_ text: String, level: Int) -> String {
    String(repeating: "#", count: level) + " " + literal(text)
  }

  /// - Parameter entries: With text that has already been escaped.
  private static func list(_ entries: [(time: Instant, text: String)]) -> String {
    guard !entries.isEmpty else { return "Nothing out of the ordinary." }
    return entries.map { "- **\(storyTimeText($0.time))** \($0.text)" }.joined(separator: "\n")
  }

  /// - Parameter cells: The headings, and then the rows. Every column but the first holds numbers.
  private static func table(_ cells: [[String]]) -> String {
    var rows = cells.map { $0.map { literal($0).replacing("|", with: "\\|") } }
    rows.insert(cells[0].indices.map { $0 == 0 ? "---" : "---:" }, at: 1)
    return rows.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
  }

  private static func blocks(of card: ReferenceCard, level: Int) -> [String] {
    [String(card.markdown(level: level, escaping: escaped).dropLast())]
  }

  /// Escapes text that isn't Markdown at all, so that a value such as `**a**` keeps its asterisks.
  fileprivate static func literal(_ text: String) -> String { text.asLiteralMarkdown }

  /// A story can quote a program or someone else's recording, so nothing outside a code span may turn into
  /// HTML, a link or an image.
  fileprivate static func escaped(_ text: String) -> String { text.asSafeMarkdown }
}

/// The story of part of a run.
private struct RunExcerpt {
  typealias Entry = (time: Instant, text: String)

  private var run: ReplayedRun
  private let range: ClosedRange<Instant>

  init(_ run: ReplayedRun, during range: ClosedRange<Instant>) {
    self.run = run
    self.range = range
    self.run.showOnlyPictures()
    self.run.seek(to: range.upperBound)
  }

  /// A line that began earlier is still part of the range if it kept happening.
  private var lines: [Story.Line] {
    (run.play.controller.visibleRun.storyLines ?? []).filter { $0.last.time >= range.lowerBound }
  }

  private var tracker: StoryTracker? { run.isInNodeView ? nil : run.play.controller.storyTracker }

  /// Returns the entries in order, with a new section for each episode that has an impact.
  func sections(explainedBy explanation: Explanation?) -> [(impact: String?, entries: [Entry])] {
    let passages = tracker?.passages(in: run.play.world, explainedBy: explanation)
    let told = passages?.flatMap(\.lines).filter { $0.last.time >= range.lowerBound } ?? lines
    var remaining = entries(for: told)
    var sections: [(impact: String?, entries: [Entry])] = []
    for passage in (passages ?? []).reversed() where passage.episode.span.overlaps(range) {
      guard let impact = passage.impact else { continue }
      let earlier = remaining.prefix { $0.time < passage.episode.span.lowerBound }
      sections.insert((impact, Array(remaining.dropFirst(earlier.count))), at: 0)
      remaining = Array(earlier)
    }
    return remaining.isEmpty && !sections.isEmpty ? sections : [(nil, remaining)] + sections
  }

  private func entries(for lines: [Story.Line]) -> [Entry] {
    let announcements = (run.play.hidesStory ? run.narration : run.announcements).filter {
      range.contains($0.time)
    }
    let story = tracker?.story
    let told = lines.map { line -> Entry in
      let label = story?.problem(on: line)?.isBreach == true ? "**Broken:** " : ""
      return (line.time, label + Writeup.literal(line.text))
    }
    var entries = (told + announcements.map { ($0.time, $0.markdown) }).sorted {
      $0.time < $1.time
    }
    // A move that was made once the verdict was in mustn't read as its cause.
    if let move = run.narration.first(where: { $0.kind == .move && $0.time == run.afterthoughtTime }),
      let place = entries.firstIndex(where: { $0 == (move.time, Writeup.literal(move.text)) }),
      let verdict = run.verdict.map({ Writeup.escaped($0.text) }),
      let index = entries[place...].firstIndex(where: { $0.text == verdict })
    {
      entries.insert(entries.remove(at: index), at: place)
    }
    return entries
  }

  var ending: String { run.play.controller.visibleRun.storyEnding.joined(separator: " ") }

  func draw(in diagram: inout MermaidDiagram, heading: String? = nil) {
    let notes = run.cues.filter { range.contains($0.time) }.compactMap { cue in
      cue.caption.note.map { (cue.time, $0) }
    }
    diagram.append(
      lines, heading: heading, in: run.play.world, picture: run.play.controller.picture, notes: notes)
  }

  /// Reruns the run. As on the screen, a puzzle gets no reruns, since they would give its answer away.
  func explanation() -> Explanation? {
    guard run.play.offersWhatIfs, let tracker,
      let explanation = Explanation(
        ofWhole: run.finished.run, resizedFrom: run.play.controller.scenarioBeforeResizing,
        endingIn: run.play.world, toldBy: tracker)
    else { return nil }
    let end =
      explanation.breach.map { $0.problem.end ?? range.upperBound } ?? explanation.episode.span.upperBound
    return end >= range.lowerBound ? explanation.completed() : nil
  }
}

extension NarrationLine {
  /// A move or a note quotes what someone typed, while the other lines are prose.
  fileprivate var markdown: String {
    if let note { return "**Note:** \(note.asLiteralMarkdown)" }
    return kind == .move ? text.asLiteralMarkdown : text.asSafeMarkdown
  }
}

extension ReplayedDrill {
  fileprivate func diagram(titled title: String, during range: ClosedRange<Instant>) -> MermaidDiagram {
    MermaidDiagram(
      title: title, actor: recorded.kind == .onCall ? "On-call engineer" : "Candidate",
      steps: narration.filter { range.contains($0.time) }.map { ($0.time, $0.text, $0.kind == .move) })
  }
}

extension ReferenceCard {
  /// Returns the card as Markdown, with its title as a heading of this level.
  package func markdown(level: Int = 1, escaping escaped: (String) -> String = { $0 }) -> String {
    let hashes = String(repeating: "#", count: level)
    var text = "\(hashes) \(escaped(title))\n"
    var previous: ProseLine?
    for line in lines where line != .text("") {
      switch (previous, line) {
      case (.item?, .item), (.code?, .code): break
      default: text += "\n"
      }
      // An indented line right after a list would belong to its last item.
      if case (.item?, .code) = (previous, line) { text += "<!-- -->\n\n" }
      switch line {
      case .heading(let heading): text += "#\(hashes) \(escaped(heading))\n"
      case .text(let paragraph): text += escaped(paragraph) + "\n"
      case .item(let item): text += "- \(escaped(item))\n"
      case .code(let code): text += "    \(code)\n"
      }
      previous = line
    }
    return text
  }
}
