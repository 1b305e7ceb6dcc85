import Engine
import Platform
import Labs
import Lessons

/// A short plain-text summary of a learner's progress, for sharing: lessons completed, dates and hints used.
package struct ProgressCard {
  private let progress: Lessons.CourseProgress
  private let library: LessonLibrary

  package init(_ progress: Lessons.CourseProgress, of library: LessonLibrary) {
    self.progress = progress
    self.library = library
  }

  /// A title, the overall totals, one line for each chapter that was started, the labs, the challenges,
  /// and the answer scores.
  package var lines: [String] {
    let headers = library.entries.compactMap(\.header)
    var lines = ["netsplit, a course on distributed systems", "Lessons: " + summarize(headers.map(\.id))]
    for chapter in Set(headers.map(\.chapter)).sorted() {
      let ids = headers.filter { $0.chapter == chapter }.map(\.id)
      guard ids.contains(where: { progress.state(of: $0) != .notStarted }) else { continue }
      lines.append("- \(library.outline.chapter(chapter).heading): \(summarize(ids))")
    }
    let labs = LabProgress.all(in: progress)
    if labs.contains(where: \.isStarted) {
      lines.append("Labs: \(labs.count(where: \.isDone)) of \(labs.count) done")
    }
    if let summary = ChallengeStanding.summary(of: library, progress: progress) { lines.append(summary) }
    var seenQuestions: Set<[String]> = []
    let firstAnswers = lessonAnswers.filter { seenQuestions.insert([$0.lesson, $0.question]).inserted }
    let reviewAnswers = progress.answers.filter { $0.occasion.kind == .review }
    let groups = [("First answers", firstAnswers), ("Review answers", reviewAnswers)]
    for (name, answers) in groups where !answers.isEmpty {
      lines.append("\(name): \(answers.count(where: \.isCorrect)) of \(answers.count) right")
    }
    return lines
  }

  private var lessonAnswers: [Lessons.CourseProgress.Answer] {
    progress.answers.filter(\.isFromLesson)
  }

  /// Summarizes some lessons, as in `5 of 7 done, 3 hints, 2026-11-23 to 2026-11-30`. The dates are those of
  /// the first and last answers, not counting reviews and tests.
  private func summarize(_ ids: [String]) -> String {
    let doneCount = ids.count { progress.state(of: $0) == .done }
    let testedOutCount = ids.count(where: progress.isOnlyTestedOut)
    let hintCount = progress.hintCounts.filter { ids.contains($0.lesson) }.reduce(0) { $0 + $1.count }
    var summary =
      "\(doneCount) of \(ids.count) done" + (testedOutCount > 0 ? " (\(testedOutCount) by test)" : "")
    let readCount = ids.count(where: progress.isOnlyRead)
    if readCount > 0 { summary += ", \(readCount) only read" }
    summary += ", " + counted(hintCount, "hint")
    let days = lessonAnswers.filter { ids.contains($0.lesson) }.map(\.occasion.day)
    guard let first = days.min(), let last = days.max() else { return summary }
    summary += ", " + LocalTime(dayNumber: first).dateText
    return first == last ? summary : summary + " to " + LocalTime(dayNumber: last).dateText
  }
}
