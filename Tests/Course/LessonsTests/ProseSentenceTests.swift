import Lessons
import Testing

@Suite struct ProseSentenceTests {
  @Test(arguments: ["Press z to go back.", "The next page has more.", "Now try <kbd>c</kbd>."])
  func `a sentence about keys or pages is an instruction`(sentence: String) {
    let sentences = ProseSentence.all(in: "It failed. \(sentence) Why?")
    #expect(sentences.map(\.markup) == ["It failed.", sentence, "Why?"])
    #expect(sentences.map(\.isInstruction) == [false, true, false])
    #expect(withoutKeyAdvice(sentence) == nil)
  }

  @Test(arguments: ["Pressure builds.", "The next pager alert is late.", "Users press Buy twice"])
  func `any other sentence is kept`(sentence: String) {
    #expect(withoutKeyAdvice(sentence) == sentence)
  }
}
