import Views
import Engine
import Sampling
import Sessions
import Systems
import Testing

@testable import Lessons

/// Answers cannot be guessed from where they stand or how long they are.
@Suite struct OptionOrderTests {
  private static func lesson(_ path: String) throws -> Lesson {
    try #require(
      LessonText.parse(try lessonText(path), systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
  }

  @Test(.long) func `over the course each place is right about equally often`() throws {
    var uses: [Int: [Int]] = [:]
    for path in allLessonPaths {
      for question in LessonRun(try Self.lesson(path)).lesson.questions {
        guard let place = question.options.firstIndex(where: \.isRight) else { continue }
        uses[question.options.count, default: Array(repeating: 0, count: question.options.count)][place] += 1
      }
    }
    for (count, places) in uses where places.reduce(0, +) >= 10 * count {
      let fair = places.reduce(0, +) / count
      #expect(places.allSatisfy { $0 > fair / 2 && $0 < fair * 2 }, "\(count) options: \(places)")
    }
  }

  @Test func `the same lesson has the same order each time, and an answer keeps its number in the text`()
    throws
  {
    let lesson = try Self.lesson("01-networks-and-messages/01-what-is-a-distributed-system")
    let run = LessonRun(lesson)
    #expect(run.lesson == LessonRun(lesson).lesson)
    for (asked, written) in zip(run.lesson.questions, lesson.questions) {
      for (index, option) in asked.options.enumerated() {
        #expect(written.options[option.number - 1].text == option.text)
        let answer = LessonRun.Answer(
          question: asked.id, option: option.number, sure: 1, isRight: option.isRight)
        #expect(asked.place(of: answer) == index + 1)
      }
    }
  }

  @Test(.long, arguments: allLessonPaths)
  func `the right option does not stand out by its length`(_ path: String) throws {
    #expect(try Self.lesson(path).questionAdvice.map(\.description) == [])
  }

  @Test func `a right option that is much longer than the others is reported`() throws {
    let text = try lessonText("01-networks-and-messages/01-what-is-a-distributed-system")
    let long = text.replacing("- [x] ", with: "- [x] This is so because of many things that are said here: ")
    let lesson = try #require(
      LessonText.parse(long, systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
    #expect(lesson.questionAdvice.count == lesson.questions.count)
    let message =
      "the right option is much longer than the others, so learners can guess it: shorten it, or move "
      + "words into its \"why:\""
    #expect(lesson.questionAdvice.allSatisfy { $0.message == message })
  }
}

@Suite struct GlossaryTests {
  @Test(.long)
  func `every word has a lesson of the course, and its definition fits the status line`() throws {
    let headers = try allLessonPaths.map { path in
      try #require(
        LessonText.parse(try lessonText(path), systems: .netsplit, panels: PanelInfo.lessonNames).lesson
      ).header
    }
    for entry in Glossary.all {
      #expect(headers.contains { $0.id == entry.lesson }, "\(entry.word)")
      #expect("\(entry.word): \(entry.sentence)".count <= 156, "\(entry.word)")
    }
    #expect(Glossary.all.count > 300 && Set(Glossary.all.map(\.word)).count == Glossary.all.count)
    for header in headers { #expect(!header.concepts.isEmpty, "\(header.id) names no concepts") }
  }

  @Test func `a concept is a few words`() throws {
    let text = soundLesson.replacing("minutes: 5", with: "minutes: 5\nconcepts: [\"\"]")
    let problems = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames).problems.map(
      \.message)
    #expect(problems == ["a concept has 1 to 40 characters, such as Lamport clock"])
  }

  @Test(arguments: [
    ("PRIM", "primary"), ("linearizable so far", "linearizability"), ("k1", "idempotency key"),
  ])
  func `a word is found as the screen shortens it`(_ text: String, _ word: String) {
    #expect(Glossary.entries(for: text).map(\.word).contains(word))
  }

  @Test func `a prediction that another run would score is reported`() throws {
    let text = try lessonText("04-replication-and-consistency/18-race-conditions")
    let wrong = text.replacing("in_run(race, ", with: "in_run(regional, ")
    let lesson = try #require(
      LessonText.parse(wrong, systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
    let message =
      "the run race scores this prediction, but regional answers it: ask right before regional"
    #expect(lesson.questionAdvice.map(\.message) == [message])
  }
}
