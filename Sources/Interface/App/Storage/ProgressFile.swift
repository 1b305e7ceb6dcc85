import Platform
import Lessons
import Sessions

/// The file that stores a learner's progress, shared by every running netsplit process.
///
/// Each update reads the file, modifies it and replaces it atomically, all under a lock. A crash therefore
/// leaves either the old version or the new one, and concurrent updates aren't lost. A damaged file is
/// moved to a backup, and one that can't be opened or is from a newer release is left alone.
package struct ProgressFile: Sendable {
  package let path: String
  package init(_ path: String) { self.path = path }

  /// The result of reading or updating the file.
  package struct Outcome: Sendable {
    /// The file's current contents. If a write failed, this is the progress that couldn't be saved.
    package var progress: Lessons.CourseProgress
    /// A warning for the user if the file was unreadable or couldn't be written.
    package var problem: String?
    package var isWritten = false
  }

  /// Reads the progress. If the file is damaged, moves it to a backup and returns empty progress.
  package func read() -> Outcome {
    guard exists else { return Outcome(progress: Lessons.CourseProgress()) }
    return withLock(on: path) { load(fallingBackTo: Lessons.CourseProgress()) }
      ?? lockTimeoutOutcome(Lessons.CourseProgress())
  }

  /// Reads the progress without locking or changing anything.
  ///
  /// - Throws: `TextFileError` if the file is missing or can't be read, or `StoreError` if it can't be
  ///   parsed.
  package func peek() throws -> Lessons.CourseProgress {
    try TextFile.requireRegularFile(path)
    return try ProgressFile.progress(in: path)
  }

  /// Applies changes on top of the file's current contents, which other processes may have updated.
  ///
  /// - Parameter fallback: The progress before `changes`, in case the file is now missing or unreadable.
  package func apply(
    _ changes: [Lessons.CourseProgress.Change], fallingBackTo fallback: Lessons.CourseProgress
  ) -> Outcome {
    let outcome: Outcome? = withLock(on: path) {
      var outcome = load(fallingBackTo: fallback)
      for change in changes { outcome.progress.apply(change) }
      // Never overwrite an unreadable file that's still in its place.
      if outcome.problem != nil, exists { return outcome }
      write(&outcome)
      return outcome
    }
    if let outcome { return outcome }
    var unsavedOutcome = lockTimeoutOutcome(fallback)
    for change in changes { unsavedOutcome.progress.apply(change) }
    return unsavedOutcome
  }

  /// Erases the progress in one lesson, or in all of them if `lesson` is nil, after backing up the file.
  ///
  /// - Returns: The outcome, and the path of the backup if one was made.
  package func reset(lesson: String? = nil) -> (outcome: Outcome, backupPath: String?) {
    let result: (Outcome, String?)? = withLock(on: path) {
      guard exists else { return (Outcome(progress: Lessons.CourseProgress(), isWritten: true), nil) }
      var outcome = Outcome(progress: Lessons.CourseProgress())
      outcome.problem = accessNotice ?? upgradeNotice
      guard outcome.problem == nil else { return (outcome, nil) }
      if let lesson {
        outcome = load(fallingBackTo: Lessons.CourseProgress())
        guard outcome.problem == nil else { return (outcome, nil) }
        outcome.progress.forget(lesson)
      }
      guard let backupPath = copyToBackup(path) else {
        outcome.problem = "Nothing was reset: couldn't back up \(printablePath(path))."
        return (outcome, nil)
      }
      write(&outcome, keepsUnknownFields: lesson != nil)
      return (outcome, backupPath)
    }
    return result ?? (lockTimeoutOutcome(Lessons.CourseProgress()), nil)
  }

  // MARK: Reading

  /// Whether there's a file, or may be one where we can't look.
  package var exists: Bool { FileManager.default.fileExists(atPath: path) || AccessProblem(path) != nil }

  /// Why the file can't be opened, and what to do about it; nil if it can, or there is none.
  package var accessNotice: String? { AccessProblem(path)?.notice(about: "Your progress") }

  /// Says that the file is from a newer release; nil if it isn't.
  package var upgradeNotice: String? {
    Lessons.CourseProgress.upgradeNotice(for: path, holding: "Your progress")
  }

  /// Parses the progress file at any path, such as one being imported.
  ///
  /// - Throws: `TextFileError` if the file can't be read, or `StoreError` if it can't be parsed.
  package static func progress(in path: String) throws -> Lessons.CourseProgress {
    let text = try TextFile(reading: path).text
    do {
      return try Lessons.CourseProgress(parsing: text)
    } catch { throw StoreError(message: "\(printablePath(path)): \(error)") }
  }

  /// Reads the file while the lock is held. Returns `fallback` if it's missing or unreadable.
  private func load(fallingBackTo fallback: Lessons.CourseProgress) -> Outcome {
    guard exists else { return Outcome(progress: fallback) }
    if let accessNotice { return Outcome(progress: fallback, problem: accessNotice) }
    do {
      return Outcome(progress: try peek())
    } catch {
      if let upgradeNotice { return Outcome(progress: fallback, problem: upgradeNotice) }
      let file = UnreadableFile.setAside(path, holding: "Your progress", because: "\(error)")
      return Outcome(progress: fallback, problem: file.notice)
    }
  }

  // MARK: Writing

  private func write(_ outcome: inout Outcome, keepsUnknownFields: Bool = true) {
    let text = keepsUnknownFields ? outcome.progress.text(replacingFileAt: path) : outcome.progress.text
    let target = FilePath(path).resolvingSymlinks()
    do {
      try target.replaceFile(with: text)
      outcome.isWritten = true
    } catch {
      let failure = "Progress could not be saved: \(printablePath(target.string)): \(error)."
      outcome.problem = joinedNotices(outcome.problem, failure)
    }
  }

  // MARK: Locking

  /// Returns the outcome of a lock timeout. Its progress is the file's contents if they're readable, and
  /// `fallback` otherwise.
  private func lockTimeoutOutcome(_ fallback: Lessons.CourseProgress) -> Outcome {
    Outcome(
      progress: (try? peek()) ?? fallback,
      problem: "Another netsplit has locked the progress file, so progress can't be saved yet.")
  }
}
