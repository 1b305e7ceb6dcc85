import App
import ArgumentParser
import Console
import Engine
import Lessons

/// `netsplit progress stats`, which summarizes the learner's answers, confidence and use of hints.
struct StatsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stats", abstract: "Summarize your answers, confidence and hints.",
    discussion:
      "Reads your local progress file; nothing leaves this machine. Options are numbered as in the lesson, "
      + "even if a review shuffled them.")

  @Flag(help: "Print JSON.") var json = false

  /// How often the learner chose one option of a question. `guess`, `thinkSo`, `certain` and `unrated` count
  /// the answers at each confidence level. The property names are the JSON keys.
  struct Row: Encodable {
    let lesson: String
    let question: String
    let isReview: Bool
    let option: Int
    let isRight: Bool
    let guess: Int
    let thinkSo: Int
    let certain: Int
    let unrated: Int
  }

  /// The output of `--json`. The property names are the JSON keys.
  struct Report: Encodable {
    /// The learner's accuracy at one confidence level.
    struct Level: Encodable {
      /// The confidence level, from 1 (a guess) to 3 (certain).
      let sure: Int
      /// The number of correct answers.
      let right: Int
      /// The total number of answers.
      let answers: Int
    }

    /// The number of hints used in one lesson.
    struct Hints: Encodable {
      let lesson: String
      let count: Int
    }

    let options: [Row]
    let calibration: [Level]
    let hints: [Hints]
  }

  func run() throws {
    let progress = SavedProgress(files: try .current).current
    let stats = AnswerStats(progress.answers)
    if json {
      try printJSON(report(stats, progress))
      return
    }
    var lines = stats.questions.isEmpty ? ["You haven't answered any questions yet."] : table(stats)
    let hints = progress.hintCounts.map { "\($0.lesson) \($0.count)" }.joined(separator: ", ")
    if !hints.isEmpty { lines += ["", "Hints used: \(hints)"] }
    printLine(lines.joined(separator: "\n"))
  }

  private func report(_ stats: AnswerStats, _ progress: Lessons.CourseProgress) -> Report {
    let rows = stats.questions.flatMap { question in
      question.options.map { option in
        Row(
          lesson: question.lesson, question: question.question, isReview: question.isReview,
          option: option.option, isRight: option.isCorrect, guess: option.countsByConfidence[0],
          thinkSo: option.countsByConfidence[1],
          certain: option.countsByConfidence[2], unrated: option.unratedCount)
      }
    }
    return Report(
      options: rows,
      calibration: stats.calibration.map {
        .init(sure: $0.confidence, right: $0.correctCount, answers: $0.count)
      },
      hints: progress.hintCounts.map { .init(lesson: $0.lesson, count: $0.count) })
  }

  private func table(_ stats: AnswerStats) -> [String] {
    func name(_ question: AnswerStats.Question) -> String {
      "\(question.lesson) \(question.question)\(question.isReview ? ", in the review" : "")"
    }
    var rows = [["question", "option", "verdict", "guess", "think so", "certain", "unrated"]]
    for question in stats.questions {
      for (index, option) in question.options.enumerated() {
        let title = index == 0 ? name(question) : ""
        let verdict = option.isCorrect ? "right" : "wrong"
        let counts = option.countsByConfidence + [option.unratedCount]
        rows.append([title, "\(option.option)", verdict] + counts.map { "\($0)" })
      }
    }
    var lines = TextTable(rows, columns: [.left(), .right(), .left()] + repeatElement(.right(), count: 4))
      .lines
    let confidenceLabels = ["a guess", "\"I think so\"", "\"certain\""]
    lines.append("")
    for level in stats.calibration {
      let accuracy =
        level.accuracy.map { "\(level.correctCount) of \(level.count) right, \($0)" } ?? "no answer"
      lines.append("Given as \(confidenceLabels[level.confidence - 1]): \(accuracy)")
    }
    return lines
  }
}
