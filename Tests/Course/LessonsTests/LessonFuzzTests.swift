import Engine
import Lessons
import Sampling
import TestSupport
import Testing

/// Fuzzes the lesson parser with randomly edited copies of the sample lessons.
@Suite(.long)
struct LessonFuzzTests {
  private static let junk = [
    "(", ")", "\"", "```", "---", "## x · Y", "->", "{", "}", "**", "- [x]", "1e999", "not ", "in_run(", "%",
    "\\",
    "\u{0}", "é", "\u{202E}", "99999999999999999999", "at 1s ", "every 1us ", "&a", "*a", ": ", "\n", "\r\n",
    "\t",
  ]

  private static func mutant(of text: [Character], _ random: inout Random) -> String {
    var characters = text
    for _ in 0..<random.pick(1...3) {
      let offset = random.pick(0..<max(1, characters.count))
      let length = min(random.pick(0...12), characters.count - offset)
      switch random.pick(0..<5) {
      case 0: characters.removeSubrange(offset..<(offset + length))
      case 1: characters.insert(contentsOf: Array(junk[random.pick(0..<junk.count)]), at: offset)
      case 2:
        characters.insert(
          contentsOf: Array(characters[offset..<(offset + length)]), at: random.pick(0...characters.count))
      case 3: characters = Array(characters[..<offset])
      default:
        let otherOffset = random.pick(0..<max(1, characters.count))
        if offset < characters.count, otherOffset < characters.count {
          characters.swapAt(offset, otherOffset)
        }
      }
    }
    return String(characters)
  }

  @Test(arguments: SampleLesson.allCases)
  func `mutated lessons never crash the parser`(_ sample: SampleLesson) throws {
    let text = Array(try sample.text())
    var random = Random(seed: 2_026, stream: sample.id)
    var rejectedCount = 0
    let count = Sample.count(200, full: 1_000)
    for _ in 0..<count {
      let mutant = Self.mutant(of: text, &random)
      let (lesson, problems) = parseLesson(mutant)
      #expect((lesson == nil) == !problems.isEmpty)
      rejectedCount += problems.isEmpty ? 0 : 1
      let lineCount = mutant.utf8.count { $0 == 0x0A } + 1
      for problem in problems {
        #expect((1...(lineCount + 1)).contains(problem.line) && problem.column >= 1, "\(problem)")
        #expect(!problem.message.isEmpty && !problem.message.contains("\u{202E}"))
      }
    }
    #expect(rejectedCount > count * 3 / 10)
  }
}
