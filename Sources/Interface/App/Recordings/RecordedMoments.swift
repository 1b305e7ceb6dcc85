import Documents
import Engine
import Sessions

/// Finding the moments that people look for, without simulating anything.
extension LoadedRecording {
  /// Returns the first note that a later attempt adds, or the last that an earlier one has and this one
  /// lacks.
  func nearestNote(toAttempt index: Int, isNext: Bool) -> ReplayMoment? {
    let shown = notes(inAttempt: index).map(\.note)
    let others =
      isNext ? Array(attempts.indices.dropFirst(index + 1)) : attempts.indices.prefix(index).reversed()
    for other in others {
      let times = notes(inAttempt: other).filter { !shown.contains($0.note) }.map(\.time)
      if let time = isNext ? times.min() : times.max() { return ReplayMoment(attempt: other, time: time) }
    }
    return nil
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
    guard case .run(let run, _) = attempts[index].content else { return [] }
    return contents.runNotes.compactMap { note in
      note.time(in: run).flatMap { $0 <= run.end.instant ? (note, $0) : nil }
    }
  }
}
