import Engine
import Testing

@testable import Lessons

@Suite struct ReviewVariantTests {
  static func question(_ prompt: String, _ options: [String]) -> Question {
    Question(
      id: "q", prompt: prompt,
      options: zip(1..., options).map { number, text in
        Question.Option(text: text, isCorrect: number == 1, reason: "", line: number, number: number)
      })
  }

  @Test func `each round shuffles the options in its own way, and they keep their numbers`() {
    let question = Self.question("Which?", ["a", "b", "c", "d"])
    let variants = (0..<40).map { question.variant(round: $0, in: "x") }
    #expect(variants[0] == question.variant(round: 0, in: "x"))
    #expect(Set(variants.map { $0.options.firstIndex(where: \.isCorrect) }).count == 4)
    #expect(variants.allSatisfy { $0.options.sorted { $0.number < $1.number } == question.options })
  }

  @Test func `options that refer to their position aren't shuffled`() {
    let question = Self.question("Which?", ["both", "only the former", "none of the above"])
    #expect((0..<10).allSatisfy { question.variant(round: $0, in: "x") == question })
  }

  @Test func `a variant replaces only whole words, and keeps their capitals`() {
    var question = Self.question("Two of n2's 22 peers need two votes in 2 s. It's s?", ["a"])
    question.variants = [
      [.init(from: "two", to: "six"), .init(from: "2", to: "3"), .init(from: "s", to: "ms")]
    ]
    let prompt = question.variant(round: 0, in: "x").prompt
    #expect(prompt == "Six of n2's 22 peers need six votes in 3 ms. It's ms?")
  }

  private static let template =
    validLesson + "\n\n" + """
      ## check · Check
      ```quiz q-even
      Four nodes, cut 2 | 2, majority rule. Who continues?
      VARIANTS
      - [ ] the side with the old primary
            why: no vote is weighed.
      - [x] nobody
            why: a majority of 4 is 3.
      ```
      """

  static func parse(_ lines: String) throws -> (lesson: Lesson?, problems: [Diagnostic]) {
    parseLesson(template.replacing("VARIANTS\n", with: lines))
  }

  @Test func `a variant's swaps are applied all together`() throws {
    let lesson = try #require(try Self.parse("variant: Four = Six, 4 = 6, 2 = 3, 3 = 4\n").lesson)
    let question = try #require(lesson.quiz("q-even"))
    #expect(question.prompt == "Four nodes, cut 2 | 2, majority rule. Who continues?")
    let rewritten = question.variant(round: 0, in: "x")
    #expect(rewritten.prompt == "Six nodes, cut 3 | 3, majority rule. Who continues?")
    #expect(rewritten.options.first { $0.isCorrect }?.reason == "a majority of 6 is 4.")
  }

  @Test(arguments: [
    ("variant: Five = Six", "the question has no word \"Five\""),
    ("variant: Four", "a variant is written 4 = 6, 2 = 3: a word or number and its replacement"),
    ("variant: 2 = 2", "a variant is written 4 = 6, 2 = 3: a word or number and its replacement"),
    ("variant:", "a variant is written 4 = 6, 2 = 3: a word or number and its replacement"),
    ("variant: 2 = 3, 2 = 4", "\"2\" appears twice"),
    (
      "variant: nodes = x0, cut = x1, majority = x2, rule = x3, Who = x4, continues = x5, the = x6, "
        + "side = x7, with = x8, old = x9, primary = x10, vote = x11, weighed = x12",
      "a variant has at most 12 words"
    ),
    ("variant: majorty = x", "the question has no word \"majorty\"; did you mean \"majority\"?"),
  ]) func `an invalid variant is reported with its location`(_ line: String, _ expected: String) throws {
    let problems = try Self.parse(line + "\n").problems
    #expect(problems.count == 1 && problems.first?.message == expected, "\(problems)")
    let number = lineNumber(containing: "VARIANTS", in: Self.template)
    #expect(problems.first.map { $0.line == number && $0.column >= 9 } == true, "\(problems)")
  }
}
