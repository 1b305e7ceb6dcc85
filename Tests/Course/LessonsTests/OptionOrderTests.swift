import Engine
import Sampling
import Sessions
import TestSupport
import Testing

@testable import Lessons

/// Checks that an option's position and length don't give away the answer.
@Suite struct OptionOrderTests {
  @Test(.long) func `each position is correct about equally often across the course`() throws {
    var correctCounts: [Int: [Int]] = [:]
    for lesson in courseLessons {
      for question in LessonRun(lesson).lesson.questions {
        guard let position = question.options.firstIndex(where: \.isCorrect) else { continue }
        let optionCount = question.options.count
        correctCounts[optionCount, default: Array(repeating: 0, count: optionCount)][position] += 1
      }
    }
    for (optionCount, counts) in correctCounts where counts.reduce(0, +) >= 10 * optionCount {
      let expectedCount = counts.reduce(0, +) / optionCount
      #expect(
        counts.allSatisfy { $0 > expectedCount / 2 && $0 < expectedCount * 2 },
        "\(optionCount) options: \(counts)")
    }
  }

  @Test func `the position of one correct option says nothing about the next`() throws {
    var lesson = try SampleLesson.greeting.lesson()
    var pairCounts = Array(repeating: 0, count: 9)
    for seed in UInt64(0)..<450 {
      lesson.scenario.seed = seed
      let questions = lesson.withShuffledOptions.questions.filter { $0.options.count == 3 }
      let positions = questions.compactMap { $0.options.firstIndex(where: \.isCorrect) }
      pairCounts[3 * positions[0] + positions[1]] += 1
    }
    // Each of the nine pairs is expected 50 times, with a standard deviation of 6.7.
    #expect(pairCounts.allSatisfy { (25...75).contains($0) }, "\(pairCounts)")
  }

  @Test func `an option that is a small number has that number's key, in a review too`() throws {
    var question = try #require(SampleLesson.greeting.lesson().questions.first { $0.options.count == 3 })
    question.variants = []
    for (index, text) in ["3 copies", "Only 2, on n1", "7"].enumerated() {
      question.options[index].text = text
    }
    for round in 0..<20 {
      #expect(question.variant(round: round, in: "a").options.map(\.number) == [3, 2, 1])
    }
  }

  @Test func `a number in words doesn't keep the others from their keys`() throws {
    var question = try #require(SampleLesson.greeting.lesson().questions.first { $0.options.count == 3 })
    question.variants = []
    for (index, text) in ["3 of them.", "None of them.", "Just one."].enumerated() {
      question.options[index].text = text
    }
    for round in 0..<20 {
      #expect(question.variant(round: round, in: "a").options.map(\.number) == [3, 2, 1])
    }
  }

  @Test func `shuffling is deterministic, and answers keep their original option numbers`()
    throws
  {
    let lesson = try SampleLesson.greeting.lesson()
    let run = LessonRun(lesson)
    #expect(run.lesson == LessonRun(lesson).lesson)
    for (shuffledQuestion, originalQuestion) in zip(run.lesson.questions, lesson.questions) {
      for (index, option) in shuffledQuestion.options.enumerated() {
        #expect(originalQuestion.options[option.number - 1].text == option.text)
        let answer = LessonRun.Answer(
          question: shuffledQuestion.id, option: option.number, isCorrect: option.isCorrect)
        #expect(shuffledQuestion.displayNumber(of: answer) == index + 1)
      }
    }
  }

  @Test(.long) func `the correct option doesn't stand out by its length`() {
    for lesson in courseLessons {
      #expect(lesson.questionWarnings.map(\.description) == [], "\(lesson.header.id)")
    }
  }

  @Test func `a correct option that is much longer than the others is reported`() throws {
    let text = try SampleLesson.greeting.text()
    let paddedText = text.replacing(
      "- [x] ", with: "- [x] This is so because of many things that are said here: ")
    let lesson = try #require(parseLesson(paddedText).lesson)
    #expect(lesson.questionWarnings.count == lesson.questions.count)
    let message =
      "the right option is much longer than the others, so learners can guess it: shorten it, or move "
      + "words into its \"why:\""
    #expect(lesson.questionWarnings.allSatisfy { $0.message == message })
  }
}

@Suite struct GlossaryTests {
  @Test(.long)
  func `every term belongs to a lesson, and its definition fits in the status line`() throws {
    let headers = courseLessons.map(\.header)
    for entry in Glossary.all {
      #expect(headers.contains { $0.id == entry.lesson }, "\(entry.term)")
      #expect("\(entry.term): \(entry.definition)".count <= 156, "\(entry.term)")
    }
    #expect(Glossary.all.count > 300 && Set(Glossary.all.map(\.term)).count == Glossary.all.count)
    for header in headers { #expect(!header.concepts.isEmpty, "\(header.id) names no concepts") }
  }

  @Test func `an empty concept is rejected`() throws {
    let text = validLesson.replacing("minutes: 5", with: "minutes: 5\nconcepts: [\"\"]")
    let problems = parseLesson(text).problems.map(\.message)
    #expect(problems == ["a concept has 1 to 40 characters, such as Lamport clock"])
  }

  @Test(arguments: [
    ("PRIM", "primary"), ("linearizable so far", "linearizability"), ("k1", "idempotency key"),
  ])
  func `a term can be looked up by its on-screen form`(_ text: String, _ word: String) {
    #expect(Glossary.entries(for: text).map(\.term).contains(word))
  }

  @Test func `a prediction that the wrong run would score is reported`() throws {
    let text = try SampleLesson.failover.text().replacing("in_run(alone, ", with: "in_run(majority, ")
    let lesson = try #require(parseLesson(text).lesson)
    let message = "the run alone scores this prediction, but majority answers it: ask right before majority"
    #expect(lesson.questionWarnings.map(\.message) == [message])
  }
}
