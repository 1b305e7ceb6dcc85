import Engine
import Figures

/// What has happened in a run up to some moment, in a few lines.
///
/// Between one move and the next, entries on the same topic share a line, so a story stays short however
/// long the run goes on.
package struct Story: Equatable, Sendable {
  package private(set) var lines: [Line] = []

  /// What has gone wrong, in the order that it began. A concern that keeps coming back appears once for each
  /// move after which it did.
  package private(set) var problems: [Problem] = []

  package let audience: Audience
  package let concerns: Concerns
  let roster: Roster

  /// The last move and what has happened since, with a line for each node and topic.
  private var chapter: [Line] = []
  private var chapterIndexByTopic: [String: Int] = [:]

  /// The lines that come before `chapter`.
  private var settled: [Line] = []

  /// A line for each outage's failed requests, which can span several moves.
  private var tallies: [Line] = []
  private var isOutageOver = true
  private var lastMoveRecord = -1
  private var lastMoveTime = Instant.zero

  /// The records of the requests that were moves, and haven't ended.
  private(set) var requestRecords: [Int] = []

  init(_ entries: some Sequence<StoryEntry> = [], concerns: Concerns, roster: Roster, for audience: Audience)
  {
    self.concerns = concerns
    self.roster = roster
    self.audience = audience
    append(entries)
  }

  /// Returns whether a guarantee would be breaking for the first time. One breach tends to set off others, so
  /// those don't count until there has been another move.
  func isNewBreach(_ entry: StoryEntry, afterMove isAfterMove: Bool) -> Bool {
    guard case .problem(let index) = entry.kind, concerns[index].severity == .broken, !isEcho(entry)
    else { return false }
    return !problems.contains {
      $0.index == index || !isAfterMove && $0.isBreach && $0.first.record >= lastMoveRecord
    }
  }

  /// Returns whether a second check has only found a breach that has been told, and still stands.
  private func isEcho(_ entry: StoryEntry) -> Bool {
    guard case .problem(let index) = entry.kind else { return false }
    return problems.contains {
      $0.isBreach && $0.index != index && $0.worst.text == entry.text && $0.worst.record <= entry.record
        && $0.first.time < entry.time && $0.end.map { $0 > entry.time } != false
    }
  }

  /// The first time that each guarantee broke, except for those that an earlier breach set off.
  package var distinctBreaches: [Problem] {
    let breaches = problems.filter(\.isBreach)
    return firstBreaches.filter { breach in
      guard !isEcho(breach.first) else { return false }
      guard let previous = breaches.prefix(while: { $0 != breach }).last else { return true }
      return hasMove(in: previous.first.record + 1..<max(previous.first.record, breach.first.record) + 1)
    }
  }

  /// Returns whether any of these trace records is a move.
  package func hasMove(in records: Range<Int>) -> Bool {
    lines.contains { $0.entry.command != nil && records.contains($0.last.record) }
  }

  /// The first time that each guarantee broke, oldest first.
  package var firstBreaches: [Problem] {
    var seen: Set<Int> = []
    return problems.filter { $0.isBreach && seen.insert($0.index).inserted }
  }

  /// Returns the problem that a line reports, if it reports one.
  package func problem(on line: Line) -> Problem? {
    guard case .problem(let index) = line.kind else { return nil }
    return problems.last { $0.index == index && $0.first.record <= line.entry.record }
  }

  // MARK: Folding

  mutating func append(_ entries: some Sequence<StoryEntry>) {
    var hasChanged = false
    for entry in entries.lazy.compactMap({ [audience] in $0.known(to: audience) }) {
      track(entry)
      if !entry.text.isEmpty, !isEcho(entry) { fold(entry) }
      hasChanged = true
    }
    guard hasChanged else { return }
    // A condition is dated by when it began, which can be before lines that were told sooner.
    lines = (settled + mergedChapter + tallies).sorted {
      ($0.time, $0.entry.record) < ($1.time, $1.entry.record)
    }
  }

  /// Drops the lines that can't change anymore, so that later entries needn't be sorted along with them.
  mutating func forgetSettledLines() {
    settled = []
    tallies = tallies.suffix(1)
  }

  private mutating func fold(_ entry: StoryEntry) {
    if entry.tally != nil {
      if isOutageOver {
        tallies.append(Line(entry: entry, last: entry))
      } else {
        tallies[tallies.count - 1].add(repeat: entry)
      }
      isOutageOver = false
      return
    }
    if let command = entry.command {
      let isQuiet = tallies.last.map { entry.time - $0.last.time > concerns.settlingTime } ?? true
      let isMuchLater = entry.time - lastMoveTime > EpisodeList.maxGap
      if isMuchLater || isQuiet && !entry.isRepair && command.kind != .request { isOutageOver = true }
      if !command.isBackdrop { lastMoveTime = entry.time }
      if chapter.count == 1, let merged = chapter[0].merging(move: entry, in: roster) {
        chapter = [merged]
        return
      }
      settled += mergedChapter
      chapter = []
      chapterIndexByTopic = [:]
    }
    if let index = entry.topic.flatMap({ chapterIndexByTopic[$0] }) {
      chapter[index].add(repeat: entry)
    } else {
      if let topic = entry.topic { chapterIndexByTopic[topic] = chapter.count }
      chapter.append(Line(entry: entry, last: entry))
    }
  }

  /// The `chapter`, with one line for several nodes that did the same thing.
  private var mergedChapter: [Line] {
    var lines: [Line] = []
    for line in chapter {
      // Joining an earlier line mustn't move a step ahead of one that its node took first.
      let previous = lines.lastIndex { $0.mustPrecede(line) } ?? 0
      let merger = lines.indices[previous...].reversed().lazy.compactMap {
        [lines, roster, concerns] index in
        lines[index].merging(line, within: concerns.sampleInterval * 5, in: roster).map { (index, $0) }
      }.first
      if let (index, merged) = merger { lines[index] = merged } else { lines.append(line) }
    }
    return lines
  }

  private mutating func track(_ entry: StoryEntry) {
    switch entry.kind {
    case .move(let command):
      lastMoveRecord = entry.record
      if command.kind == .request { requestRecords.append(entry.record) }
    case .problem(let index): begin(index, with: entry)
    case .recovery(let index):
      if let last = problems.lastIndex(where: { $0.index == index }) { problems[last].end = entry.time }
    case .response, .thaw, .turningPoint, .traffic: break
    }
  }

  private mutating func begin(_ index: Int, with entry: StoryEntry) {
    guard let last = problems.lastIndex(where: { $0.index == index }),
      problems[last].end == nil || problems[last].first.record >= lastMoveRecord
    else {
      return problems.append(
        Problem(
          index: index, concern: concerns[index], first: entry, worst: entry, witnesses: entry.witnesses))
    }
    // The same thing happening to another node isn't a worse stage.
    let worst = problems[last].worst
    if worst.topic != entry.topic, anonymized(worst) != anonymized(entry) { problems[last].worst = entry }
    problems[last].witnesses = entry.witnesses
    problems[last].end = nil
  }

  /// Returns an entry's words, except for the names of nodes.
  private func anonymized(_ entry: StoryEntry) -> [Substring] {
    entry.text.split { !$0.isLetter && !$0.isNumber }.filter { roster.id(named: String($0)) == nil }
  }
}
