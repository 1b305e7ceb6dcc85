import Lessons
import Testing

@Suite struct AnswerStatsTests {
  static func answer(
    _ question: String, _ option: Int, confidence: Int, isCorrect: Bool,
    _ kind: CourseProgress.Occasion.Kind = .check
  ) -> CourseProgress.Answer {
    CourseProgress.Answer(
      lesson: "a", question: question, fingerprint: "0", option: option, confidence: confidence,
      isCorrect: isCorrect,
      occasion: .init(kind, day: 1, lessonsFinished: 0))
  }

  @Test func `answers are tallied by option and confidence`() {
    let stats = AnswerStats([
      Self.answer("why", 3, confidence: 1, isCorrect: true),
      Self.answer("p1", 2, confidence: 3, isCorrect: false, .predict),
      Self.answer("why", 1, confidence: 3, isCorrect: false),
      Self.answer("why", 3, confidence: 1, isCorrect: true),
      Self.answer("why", 3, confidence: 2, isCorrect: true, .review),
    ])
    #expect(stats.questions.map(\.question) == ["why", "p1", "why"])
    #expect(stats.questions.map(\.isReview) == [false, false, true])
    let options = stats.questions[0].options
    #expect(options.map(\.option) == [1, 3] && options.map(\.isCorrect) == [false, true])
    #expect(options.map(\.countsByConfidence) == [[0, 0, 1], [2, 0, 0]])
  }

  @Test func `calibration is the percentage of correct answers at each confidence level`() {
    let stats = AnswerStats(
      [true, true, false].map { Self.answer("why", $0 ? 1 : 2, confidence: 3, isCorrect: $0) })
    #expect(
      stats.calibration.map(\.count) == [0, 0, 3] && stats.calibration.map(\.correctCount) == [0, 0, 2])
    #expect(stats.calibration.map(\.accuracy?.whole) == [nil, nil, 66])
  }

  @Test func `an option that has been both right and wrong gets two rows`() {
    let stats = AnswerStats([
      Self.answer("why", 1, confidence: 2, isCorrect: false),
      Self.answer("why", 1, confidence: 2, isCorrect: true),
    ])
    #expect(stats.questions[0].options.map(\.isCorrect) == [true, false])
  }
}
