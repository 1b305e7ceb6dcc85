import Engine
import Lessons
import Sessions

/// The notes that have just been changed or deleted.
///
/// Continuing a recording copies its notes into the new one. They're still the same notes, so an edit has to
/// reach every copy, or text that the learner took back would live on in a file that they might send.
struct NoteEdit {
  /// The notes as they were.
  let outdated: [RunNote]
  private let current: [RunNote]

  /// Fails if notes have only been added.
  init?(from old: [RunNote], to new: [RunNote]) {
    outdated = old.filter { !new.contains($0) }
    current = new
    if outdated.isEmpty { return nil }
  }

  /// Returns what to tell the learner once the edit has reached some copies, or nil if there were none.
  func summary(copyCount: Int) -> String? {
    if outdated.contains(where: { $0.id == nil }) {
      return
        "Saved here. This note is from an older netsplit, so any copy in another recording stays as it is."
    }
    guard copyCount > 0 else { return nil }
    let isChange = current.contains { note in outdated.contains { $0.hasPlace(of: note) } }
    let others = counted(copyCount, "other recording")
    return isChange ? "Changed here. Also changed in \(others)." : "Deleted here. Also deleted in \(others)."
  }

  /// Makes the same edit in whichever of some recordings have a copy.
  ///
  /// - Returns: How many had one, and what to tell the learner if any still does.
  func apply(toRecordingsAt paths: [String]) -> (copyCount: Int, problem: String?) {
    // The same words at the same time can be another sitting's own note, so only an identity counts.
    let ids: [UInt64] = outdated.compactMap(\.id)
    var result: (copyCount: Int, problem: String?) = (0, nil)
    for path in paths where !ids.isEmpty {
      guard let file = try? TextFile(reading: path, allowsPartialLastLine: true) else { continue }
      let copies: [RunNote] = file.lines.compactMap { RunNote(line: ArraySlice($0.utf8)) }.filter {
        $0.id.map(ids.contains) == true
      }
      guard !copies.isEmpty else { continue }
      result.copyCount += 1
      let replacements: [RunNote] = current.filter { note in copies.contains { $0.id == note.id } }
      do { try NoteFile(ownAt: path, with: copies).rewrite(with: replacements) } catch {
        result.problem = "\(printablePath(path).asLiteralMarkup) still has the old note: \(error)."
      }
    }
    return result
  }
}
