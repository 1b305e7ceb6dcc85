import Console
import Engine
import Labs
import Lessons
import NodeRunner
import Platform
import Sessions

/// Grades labs by running the programs in each submission's folder, and says why any lost points.
struct LabGrader: Sendable {
  /// How many files to try, when several could be a student's solution.
  private static let maxCandidates = 4
  private static let maxExplanationLength = 700

  let assignment: Assignment
  /// Nil unless the teacher has agreed to run students' code.
  let runner: LabRunner?
  /// The seeds that replace each stage's own, if any.
  let seeds: Range<UInt64>?

  /// Returns the same rows, with their labs' scores.
  func grade(_ files: [GradedSubmission]) -> [GradedSubmission] {
    guard assignment.items.contains(where: { Lab($0) != nil }) else { return files }
    return concurrentMap(files.count) { row in
      var file = files[row]
      guard file.isAccepted else { return file }
      let path = FilePath(file.path).removingLastComponent().appending(".").resolvingSymlinks()
      let folder = DiskImage(reading: path.string)
      for index in assignment.items.indices {
        grade(item: index, of: &file, in: folder, row: row)
      }
      return file
    }
  }

  private func grade(
    item index: Int, of file: inout GradedSubmission, in folder: DiskImage, row: Int
  ) {
    let item = assignment.items[index]
    guard let lab = Lab(item) else { return }
    func flag(_ kind: Rejection.Kind, _ reason: String) {
      file.rejections.append(Rejection(kind, "\(item.name): \(reason)"))
    }
    defer {
      if folder.hasUnreadableItem, !folder.isOverfull, !file.scores[index].isSolved {
        flag(.machine, "something in the folder couldn't be read, so check its permissions")
      }
    }
    let classmate = Self.classmate(of: file.student, in: folder)
    let candidates = LabProgram.candidates(for: lab, among: folder.files).prefix(Self.maxCandidates)
    guard !candidates.isEmpty || folder.isOverfull else {
      file.scores[index].text = "no program named \(lab.id).py, .js, .go, .swift or .sh"
      let strays = unclaimedSources(in: folder)
      if !strays.isEmpty, classmate == nil {
        flag(.ambiguous, "should \(truncatedList(strays)) have been run?")
      }
      return
    }
    guard let runner, classmate == nil, !folder.isOverfull else {
      file.scores[index].text = "not run"
      if let classmate {
        return flag(.incomplete, "each student needs their own folder, but this one has work by \(classmate)")
      }
      if folder.isOverfull { return flag(.incomplete, "the folder has more than 64 MB or 10,000 files") }
      return flag(.incomplete, "programs are only run with --run-labs")
    }
    let text = item.labFile.flatMap { try? LessonLibrary.text(at: $0) }
    let attempts = candidates.map { program in
      let job = LabWorker.Job(
        labID: lab.id, labText: text, stages: lab.stages.map(\.number), seeds: seeds, folder: folder,
        program: program)
      return Attempt(path: program.path, results: runner.run(job, number: row))
    }
    guard let best = attempts.max(by: { $0.passedCount < $1.passedCount }) else { return }
    file.scores[index].solvedCount = best.passedCount
    file.scores[index].partCount = best.results.count
    file.scores[index].text = best.summary
    guard !file.scores[index].isSolved else { return }
    for attempt in attempts {
      guard let problem = attempt.results.compactMap(\.machineProblem).first else { continue }
      flag(.machine, "\(attempt.path): \(problem)")
    }
    if attempts.count > 1 {
      flag(.ambiguous, "\(listed(attempts.map(\.path))) were each tried, and \(best.path) counts")
    }
    for (number, result) in zip(1..., best.results) where result.machineProblem == nil {
      guard result.verdict == nil || result.verdict == .unknown else { continue }
      flag(.incomplete, "stage \(number) has no verdict: \(Self.excerpt(of: result.explanation))")
    }
  }

  /// Returns another student whose submission is in the folder, so that the programs may be theirs.
  private static func classmate(of student: String, in folder: DiskImage) -> String? {
    let texts = folder.files.filter { Submission.isNamedLikeOne($0.key) }.values.flatMap { data -> [String] in
      // These bytes have no path, which the call that follows a byte-order mark needs.
      let encodings: [String.Encoding] = [.utf16, .utf32]
      return [String(decoding: data, as: UTF8.self)]
        + encodings.compactMap { String(data: data, encoding: $0) }
    }
    let works = texts.compactMap { try? Submission(parsing: $0) }
    return works.map(\.student).filter { Assignment.canonical($0) != Assignment.canonical(student) }.min()
  }

  /// Returns the files that may be misnamed solutions. If any lab has a program, the others are probably its
  /// libraries.
  private func unclaimedSources(in folder: DiskImage) -> [String] {
    let labs = assignment.items.compactMap { Lab($0) }
    let isAnyClaimed = labs.contains { !LabProgram.candidates(for: $0, among: folder.files).isEmpty }
    return isAnyClaimed ? [] : LabProgram.sourcePaths(among: folder.paths)
  }

  /// Returns a text on one line and without stack frames, so that it fits in a cell of a spreadsheet.
  private static func excerpt(of text: String) -> String {
    let lines = text.split(separator: "\n").filter { !$0.starts(with: #/\s+at \S/#) }
    let line = lines.flatMap { $0.split(whereSeparator: \.isWhitespace) }.joined(separator: " ")
    return line.count > maxExplanationLength ? line.prefix(maxExplanationLength) + "..." : line
  }

  /// How one file did in all of a lab's stages.
  private struct Attempt {
    let path: String
    let results: [LabWorker.StageResult]

    var passedCount: Int { results.count { $0.verdict == .passed } }

    var summary: String {
      // As a status, this would be on every row, and hide the ones that match.
      let caveat = LabWorker.isolatesNodes ? "" : ", with nodes not isolated"
      let score = "\(path) passed \(passedCount) of \(counted(results.count, "stage"))\(caveat)"
      guard let first = results.firstIndex(where: { $0.verdict != .passed }) else { return score }
      return "\(score). Stage \(first + 1): \(LabGrader.excerpt(of: results[first].explanation))"
    }
  }
}
