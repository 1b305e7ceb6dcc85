import Engine
import Lessons
import Systems
import Testing

@Suite struct ScenarioErrorTests {
  @Test(arguments: [
    ("at 5s heal\nuntil 4s", 2, "5s is after the end, until 4s"),
    ("picture \"Map\"", 2, "no picture \"Map\"; "),
    ("picture \"Log repair\"", 2, "a picture goes by its name; write \"picture log-repair\""),
    (
      "expect count(labels) > 0", 2,
      "an expectation is about the run; only a lesson can ask what the learner did"
    ),
    (String(repeating: "expect n1.up\n", count: 201), 202, "a scenario can have at most 200 expectations"),
    (String(repeating: "closing -> \"A\"\n", count: 51), 52, "a scenario can have at most 50 captions"),
    ("caption at 1s \"A\"", 2, "write this line as caption at TIME CONDITION -> pause \"a sentence\""),
    ("closing at 1s -> \"A\"", 2, "write this line as closing CONDITION -> \"a sentence\""),
    ("caption -> pause \"A\"", 2, "a caption needs a time such as 2s, or a condition"),
    ("caption at 1s/2 -> pause \"A\"", 2, "a caption needs a time such as 2s, or a condition"),
    ("caption at 5s -> pause \"A\"\nuntil 4s", 2, "5s is after the end, until 4s"),
    ("caption n1.up -> pause \"A\" at n9 \"B\"", 2, "no node or client \"n9\""),
  ])
  func `a mistake in a scenario file is reported with its line`(
    _ text: String, _ line: Int, _ message: String
  ) {
    let error = #expect(throws: Diagnostic.self) {
      try ScenarioFile.read("system raft\n\(text)", systems: .netsplit)
    }
    #expect(error?.line == line)
    #expect(error?.message.hasPrefix(message) == true)
  }
}
