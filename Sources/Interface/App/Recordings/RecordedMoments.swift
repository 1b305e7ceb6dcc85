import Documents
import Engine
import Sessions

/// Finding the moments that people look for, without simulating anything.
extension LoadedRecording {
  /// The index of the main line, if that has notes. The player opens on it, and presents no other take.
  package var presentedIndex: Int? { contents.mainIndex.flatMap { notes(inAttempt: $0).isEmpty ? nil : $0 } }

  /// How many notes the player can come to. Others wait in runs that only continuing can bring back.
  var playableNoteCount: Int {
    contents.runNotes.count { note in attempts.contains { $0.run.flatMap(note.time(in:)) != nil } }
  }

  /// How many notes an export of the whole sitting leaves out, since they're in its other takes.
  package var sideNoteCount: Int {
    guard let main = presentedIndex else { return 0 }
    let shown: [RunNote] = notes(inAttempt: main).map(\.note)
    let others: [RunNote] = attempts.indices.filter { $0 != main }.flatMap { notes(inAttempt: $0) }.map(
      \.note)
    return Set(others.filter { !shown.contains($0) }.map(\.line)).count
  }

  /// Returns the first note that a later attempt adds, or the last that an earlier one has and this one
  /// lacks. If there's a main line to present, the only way is forward to that.
  func nearestNote(toAttempt index: Int, isNext: Bool) -> ReplayMoment? {
    var others =
      isNext ? Array(attempts.indices.dropFirst(index + 1)) : attempts.indices.prefix(index).reversed()
    if attempts.count > 1, let main = presentedIndex { others = isNext && index != main ? [main] : [] }
    let shown: [RunNote] = others.isEmpty ? [] : notes(inAttempt: index).map(\.note)
    for other in others {
      let times = notes(inAttempt: other).filter { !shown.contains($0.note) }.map(\.time)
      if let time = isNext ? times.min() : times.max() { return ReplayMoment(attempt: other, time: time) }
    }
    return nil
  }

  /// Returns the main line's first note, if presenting should start there instead of in this attempt, which
  /// has no notes of its own.
  func openingNote(insteadOfAttempt index: Int) -> ReplayMoment? {
    guard let main = presentedIndex, main != index else { return nil }
    let onMainLine: [(note: RunNote, time: Instant)] = notes(inAttempt: main)
    guard notes(inAttempt: index).allSatisfy({ own in onMainLine.contains { $0.note == own.note } }) else {
      return nil
    }
    return ReplayMoment(attempt: main, time: onMainLine.map(\.time).min())
  }

  /// Returns where to pause for a time that was read off the clock, which shows whole milliseconds. That's at
  /// a note in that millisecond, or else after whatever happened in it.
  package func moment(reading time: Instant, inAttempt index: Int) -> ReplayMoment {
    let last: Instant = time + .microseconds(time.microseconds.isMultiple(of: 1_000) ? 999 : 0)
    let noteTime: Instant? = notes(inAttempt: index).map(\.time).filter((time...last).contains).max()
    return ReplayMoment(attempt: index, time: noteTime ?? min(last, attempts[index].end ?? time))
  }

  /// Returns the first note, bookmark, request or outcome that matches, in that order of preference.
  func moment(matching query: SearchQuery) -> ReplayMoment? {
    let kinds: [(Int, Run) -> [(text: String, time: Instant)]] = [
      { index, _ in notes(inAttempt: index).map { ($0.note.text, $0.time) } },
      { _, run in
        contents.bookmarks.filter {
          run.copy(upTo: $0.end, named: $0.name).hasMoves(of: $0) && $0.end.instant <= run.end.instant
        }
        .map { ($0.name, $0.end.instant) }
      },
      { _, run in
        let printer = CommandText(roster: run.scenario.roster)
        return run.commands.filter { $0.content.kind == .request }.map {
          (printer.print($0.content), $0.position.instant)
        }
      },
      { index, run in attempts[index].outcome.map { [($0, run.end.instant)] } ?? [] },
    ]
    for candidates in kinds {
      for (index, attempt) in attempts.enumerated() {
        guard case .run(let run, _) = attempt.content,
          let hit = candidates(index, run).first(where: { query.isMentioned(in: $0.text) })
        else { continue }
        return ReplayMoment(attempt: index, time: hit.time)
      }
    }
    return nil
  }

  private func notes(inAttempt index: Int) -> [(note: RunNote, time: Instant)] {
    attempts[index].run.map { contents.notes(in: $0) } ?? []
  }
}
