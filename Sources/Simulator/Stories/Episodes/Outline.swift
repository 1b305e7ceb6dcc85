import Engine
import Figures

/// A short version of an episode's story: every move, and the system's most important reactions to each.
///
/// 1. The lines are split into *chapters*. Each move, such as a crash or a request, starts a new one.
/// 2. Each chapter is trimmed to a few *reactions*: problems, recoveries and the nodes' decisions. The
///    *key lines*, which say how a problem began and ended, are always kept.
///    Up to three others are kept too, or four if there are no key lines. A request's chapter has no limit.
/// 3. The *tallies*, which are the lines that count failed requests, are inserted by time.
///
/// A line can stand for several occurrences of one event: `entry` is the first, and `last` is the latest.
/// Entries with the same `topic` count as the same event. Moves that only set the scene (`isSetup`) are left
/// out, as are reactions that the story makes sense without (`isDetail`).
package struct Outline: Equatable, Sendable {
  private static let maxReactionsBesidesKeyLines = 3
  private static let maxReactionsWithoutKeyLines = 4

  package private(set) var lines: [Story.Line] = []

  /// How many lines were left out for any reason, not just `isDetail`. It's shown as "(3 details hidden)".
  package private(set) var detailCount = 0

  init(of episode: [Story.Line], impact: Impact, concerns: Concerns, roster: Roster) {
    detailCount = episode.count(where: \.entry.isSetup)
    let harms = impact.harmfulIndicators.map { impact.indicators[$0].label }
    let keyLines = Self.keyLines(of: episode, harms: harms, concerns: concerns)
    var repeatedTopics: Set<String> = []
    for chapter in Self.chapters(of: episode) {
      let kept = Self.trim(chapter, keeping: keyLines, skipping: repeatedTopics, concerns: concerns)
      // Once a line has said that something keeps happening, later chapters needn't mention it.
      repeatedTopics.formUnion(kept.filter { !$0.happenedOnce }.compactMap(\.entry.topic))
      detailCount += chapter.count - kept.count
      for line in kept { append(line) }
    }
    for line in episode { insertIfTally(line, roster: roster) }
  }

  private static func chapters(of episode: [Story.Line]) -> [[Story.Line]] {
    var chapters: [[Story.Line]] = [[]]
    for line in episode where line.tally == nil && !line.entry.isSetup {
      // A thaw is a timed freeze ending by itself. The system reacts to that as it would to a move.
      let startsChapter = line.entry.command != nil || line.kind == .thaw
      if startsChapter { chapters.append([]) }
      chapters[chapters.count - 1].append(line)
    }
    return chapters
  }

  /// For each concern (a kind of problem), returns the lines with its causes, its fix and its recovery.
  ///
  /// - Parameter harms: The labels of the indicators that show harm.
  private static func keyLines(of episode: [Story.Line], harms: [String], concerns: Concerns) -> [Story.Line]
  {
    let lines = episode.filter { !$0.entry.isDetail }
    return concerns.all.indices.flatMap { index -> [Story.Line] in
      let reports = lines.filter { $0.kind == .problem(index) }
      guard let firstReport = reports.first, let lastReportTime = reports.map(\.last.time).max() else {
        return []
      }
      let explainsHarm = concerns[index].explained.contains(where: harms.contains)
      let explanation = explainsHarm ? Array(reports.filter { !$0.entry.isCoping }.prefix(1)) : []
      let causes = [firstReport] + explanation + reports.filter(\.entry.isNewCause)
      let recovery = lines.last {
        $0.kind == .recovery(index) && $0.happenedOnce && $0.time >= lastReportTime
      }
      guard let recovery else {
        // `notable` is the lowest severity, and isn't a failure. But if the system suggests safeguards
        // (settings that help) against it, then it's still something that the learner may want to fix.
        let needsExplaining =
          concerns[index].severity > .notable || !concerns[index].remedy.safeguards.isEmpty
        return needsExplaining || !explanation.isEmpty ? causes : []
      }
      let fix = likelyFix(among: lines, from: firstReport.time, to: recovery.time)
      return causes + [fix, recovery].compactMap(\.self)
    }
  }

  /// Returns the last move or decision during a problem, which is probably what ended it.
  private static func likelyFix(
    among lines: [Story.Line], from start: Instant, to end: Instant
  ) -> Story.Line? {
    let actions = lines.filter { $0.isDecision || $0.entry.command != nil }
    let duringProblem = actions.filter { $0.time >= start && $0.last.time <= end }
    // `record` is an index into the trace, so it also orders events that happen at the same instant.
    return duringProblem.max { $0.last.record < $1.last.record }
  }

  /// Returns a chapter without its less important reactions.
  private static func trim(
    _ chapter: [Story.Line], keeping keyLines: [Story.Line], skipping repeatedTopics: Set<String>,
    concerns: Concerns
  ) -> [Story.Line] {
    // These arrays all hold indices into the chapter.
    let reactions = chapter.indices.filter { chapter[$0].isTrimmable(among: concerns) }
    let keyReactions = reactions.filter { keyLines.contains(chapter[$0]) }
    let candidates = reactions.filter { index in
      let entry = chapter[index].entry
      if let topic = entry.topic, repeatedTopics.contains(topic) { return false }
      return !entry.isDetail
    }
    var chosen = keyReactions
    if chapter.first?.entry.command?.kind == .request {
      // Someone who sends a request by hand wants to see all of its steps.
      chosen += candidates
    } else {
      let others = prioritized(candidates, in: chapter, concerns: concerns).filter {
        !keyReactions.contains($0)
      }
      let limit = keyReactions.isEmpty ? maxReactionsWithoutKeyLines : maxReactionsBesidesKeyLines
      chosen += others.prefix(limit)
    }
    let dropped = reactions.filter { !chosen.contains($0) }
    return chapter.indices.filter { !dropped.contains($0) }.map { chapter[$0] }
  }

  /// Orders the indices of some reactions: the first one, the first decision, the outcome, and then by score.
  private static func prioritized(_ candidates: [Int], in chapter: [Story.Line], concerns: Concerns) -> [Int]
  {
    func score(_ index: Int) -> Int {
      let line = chapter[index]
      let echoesEarlierLine = candidates.contains { $0 < index && chapter[$0].isEchoed(by: line) }
      if echoesEarlierLine { return 0 }
      let importance = line.importance(among: concerns) ?? 0
      let moveTargets = chapter[0].entry.nodes
      return line.entry.nodes.contains(where: moveTargets.contains) ? importance + 1 : importance
    }
    // A tie goes to the later line, which is closer to the outcome.
    let byScore: [Int] = candidates.map { (score: score($0), index: $0) }.sorted(by: >).map(\.index)
    var leading: [Int?] = [candidates.first, candidates.first { chapter[$0].isDecision }]
    if let outcome = candidates.last, chapter[outcome].happenedOnce || chapter[outcome].isDecision {
      leading.append(outcome)
    }
    return (leading.compactMap(\.self) + byScore).uniqued()
  }

  /// Adds a line, or merges it into the previous one if it's the response to that request.
  private mutating func append(_ line: Story.Line) {
    if let merged = lines.last?.merging(response: line) {
      lines[lines.count - 1] = merged
    } else {
      // `withRoles` says why a fault's target mattered: "You crashed n1, which led partition 0."
      lines.append(line.withRoles)
    }
  }

  private mutating func insertIfTally(_ line: Story.Line, roster: Roster) {
    guard let tally = line.tally else { return }
    // With one client and no cause to give, it would only repeat the count in the episode's `Impact`.
    if roster.clients.count == 1, !tally.hasMainCause {
      detailCount += 1
      return
    }
    lines.insert(line, at: lines.partitioningIndex { $0.time > line.time })
  }
}

extension Story.Line {
  fileprivate var happenedOnce: Bool { count == 1 }

  fileprivate var isDecision: Bool { kind == .turningPoint }

  /// Returns whether another line says the same thing apart from its first word, which names the node.
  fileprivate func isEchoed(by other: Story.Line) -> Bool {
    // `repeated` is the wording for several occurrences, with a placeholder for their number.
    guard let sentence = last.repeated, let otherSentence = other.last.repeated else { return false }
    func withoutFirstWord(_ text: String) -> Substring { text.drop { $0 != " " } }
    return withoutFirstWord(sentence) == withoutFirstWord(otherSentence)
  }

  fileprivate func isTrimmable(among concerns: Concerns) -> Bool { importance(among: concerns) != nil }

  /// Rates a reaction from 1 to 4, the most important. Returns nil for a line that's always shown.
  fileprivate func importance(among concerns: Concerns) -> Int? {
    switch kind {
    case .move, .response, .thaw, .traffic: nil
    // `isToldAtOnce` means that it's reported at the very event that caused it, not at a periodic check.
    case .problem(let index) where concerns[index].isToldAtOnce && !entry.isDetail && happenedOnce: nil
    case .problem(let index):
      switch concerns[index].severity {
      case .broken: 4
      case .notable: 2
      default: 3
      }
    case .turningPoint: 2
    case .recovery: 1
    }
  }
}
