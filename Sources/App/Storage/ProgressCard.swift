import Platform
import Lessons

/// What a learner has done, when, and with how many hints, as text that fits a message.
package struct ProgressCard {
  private let progress: Lessons.Progress
  private let shelf: LessonShelf
  package init(_ progress: Lessons.Progress, of shelf: LessonShelf) {
    self.progress = progress
    self.shelf = shelf
  }

  package var lines: [String] {
    let all = shelf.entries.compactMap(\.header)
    var lines = ["netsplit, a course on distributed systems", "Lessons: " + facts(of: all.map(\.id))]
    for chapter in Set(all.map(\.chapter)).sorted() {
      let ids = all.filter { $0.chapter == chapter }.map(\.id)
      guard ids.contains(where: { progress.state(of: $0) != .untouched }) else { continue }
      let title = shelf.entries.first { $0.header?.chapter == chapter }?.chapterTitle ?? ""
      lines.append("- \(chapter) \(title): \(facts(of: ids))")
    }
    var asked: Set<[String]> = []
    let first = inLessons.filter { asked.insert([$0.lesson, $0.question]).inserted }
    let reviewed = progress.answers.filter { $0.occasion?.kind == .review }
    for (name, answers) in [("First answers", first), ("Review answers", reviewed)] where !answers.isEmpty {
      lines.append("\(name): \(answers.count(where: \.isRight)) of \(answers.count) right")
    }
    return lines
  }

  private var inLessons: [Lessons.Progress.Answer] {
    progress.answers.filter { $0.occasion?.kind != .review }
  }

  /// `5 of 7 done, 3 hints, 2026-11-23 to 2026-11-30`. The days are those of the first and the last answer.
  private func facts(of ids: [String]) -> String {
    let done = ids.count { progress.state(of: $0) == .done }
    let tested = ids.count(where: progress.isTestedOnly)
    let hints = progress.hints.filter { ids.contains($0.lesson) }.reduce(0) { $0 + $1.count }
    var facts = "\(done) of \(ids.count) done" + (tested > 0 ? " (\(tested) by test)" : "")
    facts += hints == 1 ? ", 1 hint" : ", \(hints) hints"
    let days = inLessons.filter { ids.contains($0.lesson) }.compactMap(\.occasion?.day)
    guard let first = days.min(), let last = days.max() else { return facts }
    facts += ", " + LocalTime(dayNumber: first).day
    return first == last ? facts : facts + " to " + LocalTime(dayNumber: last).day
  }
}
