import Lessons
import TestSupport
import Testing

@Suite struct ReferenceCardTests {
  @Test func `a card lists the setup, the terms, the correct answers and the solutions`()
    throws
  {
    let lesson = try SampleLesson.failover.lesson()
    let card = ReferenceCard(lesson)
    #expect(card.title == lesson.header.title)
    let headings = card.lines.compactMap { if case .heading(let text) = $0 { text } else { nil } }
    #expect(headings == ["Start", "Terms", "Questions", "Goals", "What if"])
    let commands = card.lines.compactMap { if case .code(let text) = $0 { text } else { nil } }
    #expect(commands.contains("set promote_after 600ms"))
    #expect(commands.contains("4s partition n1 west | n2 n3 east"))
    #expect(commands.contains("replay alone as majority with set rule majority"))
    let items = card.lines.compactMap { if case .item(let text) = $0 { text } else { nil } }
    #expect(items.contains { $0.hasPrefix("split brain: ") && $0.contains("**split brain**") })
    let goal = try #require(lesson.goal("g1"))
    for part in goal.parts { #expect(items.contains(part.label)) }
    for block in lesson.steps.flatMap(\.blocks) {
      guard case .quiz(let question) = block.content else { continue }
      let correctOption = try #require(question.options.first(where: { $0.isCorrect }))
      #expect(
        items.contains {
          $0.hasPrefix("**\(correctOption.text)**") && $0.hasSuffix(" \(correctOption.reason)")
        })
      #expect(card.lines.contains(.text(question.prompt)))
      for option in question.options where !option.isCorrect {
        #expect(!items.contains { $0.contains(option.text) && $0.contains(option.reason) })
      }
    }
  }

  @Test func `a solution's labels are listed among its commands`() throws {
    let text = LabelTests.text("at 1s label n2 2 n1 2 after")
    let card = ReferenceCard(try #require(parseLesson(text).lesson))
    #expect(card.lines.contains(.code("1s label n2 2 n1 2 after")))
    #expect(card.paragraphs.contains("  `1s label n2 2 n1 2 after`"))
  }
}
