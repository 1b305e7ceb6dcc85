import Engine
import Lessons
import Platform
import Sessions

/// A student's work on an assignment, saved after every goal that they reach.
///
/// There are two copies: one with their progress, and the file to hand in, which may have come from another
/// computer. Every save merges and writes both, so either one restores the other.
package struct SubmissionFile {
  package private(set) var submission: Submission
  /// Why the latest change couldn't be saved; nil if it was.
  package private(set) var failure: String?
  /// How many of the open lesson's hints have been counted.
  var countedHints = 0
  private let coursework: Coursework
  private let copies: [(path: String, subject: String)]
  private var notices: [String] = []
  /// Attempts that a save may overwrite: those already copied to a backup, and earlier states of an attempt
  /// that the student has since continued.
  private var replaceableDrills: Set<SavedDrill> = []
  /// The win that was looked at last, since the same one stays on the screen for many frames.
  private var lastWin: (lesson: String, goal: String, position: Position, generation: Int)?

  /// Reads the work so far, without changing any file.
  package init(_ coursework: Coursework, files: UserFiles) {
    self.coursework = coursework
    copies = [
      (files.submissionPath, "The saved copy of your work"), (coursework.handInPath, "Your submission"),
    ]
    submission = Submission(assignment: coursework.assignment, student: coursework.student)
    // The file to hand in wins a tie, so a student can choose an attempt by putting its file there.
    for copy in copies.reversed() {
      if let work = try? read(copy.path) { submission.merge(work, for: coursework) }
    }
  }

  /// Returns the messages since the last call, each of them once.
  mutating func takeNotices() -> [String] {
    defer { notices = [] }
    return notices
  }

  /// Saves a new hint, win or finished lesson. Returns a message if it can't be saved or won't count.
  mutating func record(_ run: LessonRun, in session: Session) -> String? {
    let id = run.lesson.header.id
    if let problem = record(hintCount: run.hintCount, in: id) { return problem }
    if run.isReadToEnd, run.challenge == nil, !submission.readLessons.contains(id) {
      submission.markRead(id)
      return save()
    }
    guard let (goal, position) = run.reachedGoal(in: session) else { return nil }
    if let lastWin, lastWin == (id, goal.id, position, session.generation) { return nil }
    lastWin = (id, goal.id, position, session.generation)
    let bestMoveCount = goal.win(in: submission).flatMap { try? goal.judge($0) }
    guard bestMoveCount == nil || run.challenge != nil, let win = run.recordedWin(in: session) else {
      return nil
    }
    do {
      let moveCount = try goal.judge(win)
      guard moveCount < bestMoveCount ?? .max else { return nil }
    } catch {
      return bestMoveCount == nil ? announce("This won't count in the assignment: \(error.reason).") : nil
    }
    submission.record(win)
    return save()
  }

  /// Saves any new hints of the open lesson. Returns a message if they can't be saved.
  mutating func record(hintCount: Int, in lesson: String) -> String? {
    defer { countedHints = hintCount }
    guard hintCount > countedHints else { return nil }
    submission.hints[lesson, default: 0] += hintCount - countedHints
    return save()
  }

  /// Saves a design that has held. Returns a message if it can't be saved.
  mutating func record(_ result: DesignTry, in lesson: Lesson) -> String? {
    guard let win = lesson.gradedGoals.first?.win(result) else { return nil }
    submission.record(win)
    return save()
  }

  /// Saves the student's attempt at a drill. Returns a message if it can't be saved.
  mutating func record(
    _ drill: SavedDrill, replacing previous: SavedDrill, keeping outdated: SavedDrill? = nil
  ) -> String? {
    replaceableDrills.insert(previous)
    submission.record(drill, keeping: outdated)
    return save()
  }

  /// Writes both copies, keeping whatever has been added to them. Returns a message if one of them had to be
  /// set aside, or can't be written.
  @discardableResult
  package mutating func save() -> String? {
    let timeout = "Another netsplit has locked your work on the assignment, so it can't be saved yet."
    let (failures, warnings) = withLock(on: copies[0].path) { mergeAndWrite() } ?? ([timeout], [])
    failure = failures.isEmpty ? nil : failures.joined(separator: " ")
    let problems = failures + warnings
    return problems.isEmpty ? nil : announce(problems.joined(separator: " "))
  }

  private mutating func mergeAndWrite() -> (failures: [String], warnings: [String]) {
    var warnings: [String] = []
    var failures: [String] = []
    var targets: [(path: String, contents: Submission?)] = []
    for (path, subject) in copies {
      if let problem = AccessProblem(path) {
        failures.append(problem.notice(about: subject))
        continue
      }
      do {
        let work = try read(path)
        if let work { submission.merge(work, for: coursework) }
        targets.append((path, work))
      } catch {
        if let notice = Submission.upgradeNotice(for: path, holding: subject) {
          failures.append(notice)
          continue
        }
        let file = UnreadableFile.setAside(path, holding: subject, because: error.message)
        if file.backupPath == nil {
          failures.append(file.notice + " Move it away, so that your work can be saved there.")
        } else {
          warnings.append(file.notice)
          targets.append((path, nil))
        }
      }
    }
    if !warnings.isEmpty {
      warnings.append(
        "If work from another computer is missing, open the assignment there, and copy its file again.")
    }
    for (path, contents) in targets where contents != submission {
      let dropped = (contents?.drills ?? []).filter { old in
        !replaceableDrills.contains(old) && !submission.drills.contains { $0.record.continues(old.record) }
      }
      if !dropped.isEmpty {
        guard let backup = copyToBackup(path) else {
          failures.append("Your work wasn't saved to \(printablePath(path)), which couldn't be backed up.")
          continue
        }
        replaceableDrills.formUnion(dropped)
        let names = dropped.map { DrillID(of: $0.record).description }.joined(separator: ", ")
        warnings.append(
          "Only one attempt at \(names) can be handed in. The other was kept in \(printablePath(backup)).")
      }
      do {
        try OutputFile(path, replacing: .anything, inputs: []).write(submission.text(replacingFileAt: path))
        if contents == nil { FilePath(path).inheritOwner() }
      } catch { failures.append("Your work on the assignment couldn't be saved: \(error).") }
    }
    return (failures, warnings)
  }

  private mutating func announce(_ message: String) -> String {
    if !notices.contains(message) { notices.append(message) }
    return message
  }

  /// Returns the work in a file, or nil if there's no such file.
  ///
  /// - Throws: `StoreError` unless it's intact, and this student's on this assignment.
  private func read(_ path: String) throws(StoreError) -> Submission? {
    guard FilePath(path).metadata != nil else { return nil }
    let work: Submission
    do {
      work = try Submission(reading: path)
    } catch { throw StoreError(message: error.reason) }
    guard work.isIntact else {
      throw StoreError(message: "\(printablePath(path)) was changed after netsplit wrote it")
    }
    guard work.student == submission.student, work.assignment == submission.assignment else {
      throw StoreError(message: "\(printablePath(path)) is \(work.student)'s work on \(work.assignment)")
    }
    return work
  }
}
