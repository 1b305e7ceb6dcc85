import Views
import Systems
import Lessons
import Testing

@Suite struct ReferenceCardTests {
  @Test func `a card has the start, the terms, the answers with their reasons, and the way to the goal`()
    throws
  {
    let lesson = try #require(
      LessonText.parse(
        try lessonText("05-consensus/25-split-brain"), systems: .netsplit, panels: PanelInfo.lessonNames
      ).lesson)
    let card = ReferenceCard(lesson)
    #expect(card.title == lesson.header.title)
    let headings = card.lines.compactMap { if case .heading(let text) = $0 { text } else { nil } }
    #expect(headings == ["Start", "Terms", "Questions", "Goals", "What if", "Stretch goals"])
    let commands = card.lines.compactMap { if case .code(let text) = $0 { text } else { nil } }
    #expect(commands.contains("set promote_after 600ms"))
    #expect(commands.contains("4s partition n1 west | n2 n3 east"))
    #expect(commands.contains("replay alone as majority with set rule majority"))
    let items = card.lines.compactMap { if case .item(let text) = $0 { text } else { nil } }
    #expect(items.contains { $0.hasPrefix("split brain: ") && $0.contains("**split brain**") })
    let goal = try #require(lesson.goal("g1"))
    for part in goal.parts { #expect(items.contains(part.label)) }
    for step in lesson.steps.flatMap(\.blocks) {
      guard case .quiz(let question) = step.content else { continue }
      let right = try #require(question.options.first(where: { $0.isRight }))
      #expect(items.contains { $0.hasPrefix("**\(right.text)**") && $0.hasSuffix(" \(right.reason)") })
      #expect(card.lines.contains(.text(question.prompt)))
      for option in question.options where !option.isRight {
        #expect(!items.contains { $0.contains(option.text) && $0.contains(option.reason) })
      }
    }
  }

  @Test func `a label in a solution stands on the card among its commands`() throws {
    let text = LabelTests.text("at 1s label n2 2 n1 2 after")
    let card = ReferenceCard(
      try #require(LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames).lesson))
    #expect(card.lines.contains(.code("1s label n2 2 n1 2 after")))
    #expect(card.paragraphs.contains("  `1s label n2 2 n1 2 after`"))
  }
}
