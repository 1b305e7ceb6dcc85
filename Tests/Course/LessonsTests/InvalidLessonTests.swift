import Engine
import Lessons
import Testing

/// A small, valid lesson. The error tests each break it in one place.
let validLesson = """
  ---
  id: toy
  title: A toy
  chapter: 1
  needs: [hello]
  minutes: 5
  breaks: [M1, M2]
  ---

  ## start · Begin here
  Some **words** about `n1` and {n1.received}.

  ```scenario
  system udp-and-tcp
  nodes n1 n2
  ```
  ```show
  picture: overview
  panel: messages
  ```
  ```run first
  at 1s crash n2
  until 3s
  ```

  ## ask · A question
  ```predict p1
  What now?
  - [x] This.
        why: it is so.
        truth: in_run(first, n2.down)
  - [ ] That.
        why: it were so.
  ```
  ```do
  allow: crash op
  reset: mine
  ```
  ```goal g1
  n2 is down: n2.down
  ```
  ```watch
  it fell: n2.down -> pause "See?"
  ```
  ```hint
  when: tries >= 2
  1. Look.
  2. Look again.
  ```
  ```contrast
  replay first as second with set count 3
  ```
  ```solution g1
  at 1s crash n2
  ```
  """

private func problems(_ text: String) -> [String] {
  parseLesson(text).problems.map(\.description)
}

/// Tests the errors that the lesson parser reports.
@Suite struct InvalidLessonTests {
  @Test func `a step can allow any command`() throws {
    let commandNames = CommandText.commandNames.joined(separator: " ")
    let text = validLesson.replacing("allow: crash op", with: "allow: \(commandNames)")
    let lesson = try #require(parseLesson(text).lesson)
    let allowedCommands = lesson.steps.flatMap(\.blocks).compactMap { block in
      if case .activity(let activity) = block.content { activity.listedKinds } else { nil }
    }
    #expect(allowedCommands == [Command.Kind.allCases])
  }

  @Test func `the valid lesson parses without errors`() throws {
    #expect(problems(validLesson) == [])
    let lesson = try #require(parseLesson(validLesson).lesson)
    #expect(lesson.header.misconceptions == ["M1", "M2"] && lesson.header.prerequisites == ["hello"])
    #expect(lesson.steps.map(\.id) == ["start", "ask"])
    #expect(lesson.steps[1].blocks.map(\.line) == [27, 35, 39, 43, 45, 50, 53])
  }

  @Test func `Windows line endings are accepted`() {
    #expect(problems(validLesson.replacing("\n", with: "\r\n")) == [])
  }

  /// Edits that each break the lesson: the old text, the new text and the expected errors.
  static let invalidEdits: [(String, String, [String])] = [
    ("chapter: 1", "chapter: one", ["4:10: \"chapter\" must be a number from 1 to 99, found \"one\""]),
    (
      "needs: [hello]", "need: [hello]",
      [
        "5:1: unknown key \"need\"; keys are id, title, subtitle, summary, chapter, needs, minutes, "
          + "breaks, concepts, deeper, formerly, aliases, curve; did you mean \"needs\"?"
      ]
    ),
    ("needs: [hello]", "needs: [hello", ["5:8: write \"needs\" as needs: [a, b]"]),
    ("minutes: 5", "minutes: 5\ntitle: Again", ["3:1: the key \"title\" appears twice, first here"]),
    (
      "breaks: [M1, M2]", "breaks: [M1, X]",
      ["7:9: \"X\" is not a misconception (M1 to M29); see `netsplit help lesson`"]
    ),
    (
      "breaks: [M1, M2]", "breaks: [M30]",
      ["7:9: \"M30\" is not a misconception (M1 to M29); see `netsplit help lesson`"]
    ),
    (
      "id: toy\n", "id: : toy\n",
      ["2:5: \": toy\" is not an id (a letter, then letters, digits, -)"]
    ),
    ("## ask", "## start", ["26:4: the step \"start\" already exists on line 10"]),
    ("## ask · A question", "## ask", ["26:4: a step needs an id and a title: ## id · Title"]),
    (
      "## ask · A", "# ask · A",
      ["26:1: a step's heading is ## id · Title, and only the recap has ### headings"]
    ),
    (
      "```predict p1", "```predikt p1",
      [
        "27:4: unknown fence \"predikt\"; fences are scenario, show, scene, headlines, visible, run, "
          + "predict, do, goal, watch, hint, contrast, quiz, attack, solution; "
          + "did you mean \"predict\"?"
      ]
    ),
    ("```predict p1", "```predict", ["27:1: \"predict\" needs a name after it"]),
    (
      "      why: it were so.\n", "",
      ["32:1: this option has no feedback; add a why: line that says why it's right or wrong"]
    ),
    (
      "      why: it is so.\n", "",
      ["29:1: this option has no feedback; add a why: line that says why it's right or wrong"]
    ),
    ("why: it is", "because: it is", ["30:7: feedback is now written why: followed by a full sentence"]),
    ("why: it were", "right if: it were", ["33:7: feedback is now written why: followed by a full sentence"]),
    ("- [ ] That", "- [x] That", ["27:1: a question needs exactly one right option, found 2"]),
    ("n2.down)", "n2.dwn)", ["31:31: nodes has no field \"dwn\"; did you mean \"down\"?"]),
    (
      "in_run(first,", "in_run(frist,",
      ["31:14: no run \"frist\" is defined before this line; did you mean \"first\"?"]
    ),
    ("allow: crash op", "allow: crush op", ["36:8: \"crush\" is not a command; did you mean \"crash\"?"]),
    ("n2 is down: n2.down", "n2 is down n2.down", ["40:1: write a goal line as label: condition"]),
    ("n2 is down: n2.down", "n2 is down: n2.down and", ["40:24: found the end, expected a value"]),
    ("n2.down -> pause \"See?\"", "n2.down", ["43:17: expected \"->\" after this condition"]),
    ("pause \"See?\"", "stop", ["43:20: expected pause \"a sentence\" after \"->\""]),
    (
      "pause \"See?\"", "pause \"See?\" at n22 \"Here\"",
      ["43:37: no node or client \"n22\"; did you mean \"n2\"?"]
    ),
    ("2. Look again.", "3. Look again.", ["48:1: the next hint is number 2"]),
    ("when: tries >= 2", "when: g2", ["46:7: unknown name \"g2\"; did you mean \"n2\"?"]),
    ("replay first as", "replay last as", ["51:8: no run \"last\" is defined before this line"]),
    (
      "```solution g1\n", "```solution g3\n",
      [
        "39:1: the goal \"g1\" has no solution; add a fence: solution g1",
        "53:13: there is no goal \"g3\"; did you mean \"g1\"?",
      ]
    ),
    (
      "```goal g1", "```goal n1",
      [
        "39:1: the goal \"n1\" has no solution; add a fence: solution n1",
        "39:9: \"n1\" is already a node; choose another name",
        "53:13: there is no goal \"g1\"; did you mean \"n1\"?",
      ]
    ),
    (
      "{n1.received}", "{n1.recieved}", ["11:35: nodes has no field \"recieved\"; did you mean \"received\"?"]
    ),
    (
      "{n1.received}", "{ever(n1.up)}",
      ["11:32: a live value shows the current state; it can't query the trace"]
    ),
    ("**words**", "**words", ["11:6: ** is not closed in this paragraph"]),
    ("panel: messages", "panel: mesages", ["19:8: \"mesages\" is not a panel; did you mean \"messages\"?"]),
    (
      "Some **words**", "Some\u{1B}[2J **words**",
      ["11:5: the invisible character U+1B isn't allowed here"]
    ),
    ("```run first\n", "```run first second\n", ["21:14: expected only one name"]),
    ("until 3s\n```\n", "until 3s\n", ["21:1: this fence has no closing ```"]),
    (
      "```scenario\nsystem udp-and-tcp\nnodes n1 n2\n```\n", "",
      ["1:1: a lesson needs a scenario: a fence that begins with system and its name"]
    ),
    ("---\nid: toy", "--\nid: toy", ["1:1: the file must begin with front matter between two --- lines"]),
    (
      "\n## start · Begin here\n", "\n",
      [
        "1:1: a lesson needs a scenario: a fence that begins with system and its name",
        "10:1: text before the first step: begin with ## id · Title",
        "50:8: no run \"first\" is defined before this line",
      ]
    ),
    (
      "Some **words**", String(repeating: "x", count: 4_100),
      ["11:1: this paragraph has more than 4000 characters"]
    ),
    (
      "reset: mine", "start: paused",
      ["37:8: write this line as start: playing, start: at 3s or start: at 3s playing"]
    ),
    ("reset: mine", "reset: mine\nstart: at 100h", ["38:8: a lesson's run lasts at most 1d"]),
    ("reset: mine", "reset: mine\nmoves: 0", ["38:8: moves: needs a number, at least 1"]),
    ("What now?", "What now?\nreview: yes", ["29:9: write review: no, or leave this line out"]),
    (
      "n2 is down: n2.down", "n2 is down: n2.down\nlost: n1.down -> too late",
      ["41:17: write this line as lost: condition -> \"why the goal is out of reach\""]
    ),
    (
      "```predict", "```scene\nfrom first\nuntil 1s\n```\n```predict",
      ["27:1: a scene comes either from an earlier run or from its own script, but not both"]
    ),
    (
      "```predict", "```scene\nfrom first at\n```\n```predict",
      ["28:1: write this line as from RUN, from RUN at LABEL (a watch's), or from RUN when CONDITION"]
    ),
    (
      "```predict", "```scene\nfrom first\n```\n```scene\nfrom first\n```\n```predict",
      ["30:1: a page has one scene; start a new step for another"]
    ),
    (
      "```predict", "```scene\nsystem udp-and-tcp\nuntil 1s\n```\n```predict",
      ["26:1: only plain text can go with another system's scene; change the scene first"]
    ),
    (
      "```run first", "```scene\nuntil 1s\n```\n```run first",
      ["21:1: this page has a run, which would replace its scene; start a new step after the text"]
    ),
    (
      "```predict", "```scene\nfrom frist\n```\n```predict",
      ["27:1: no run \"frist\" comes before this scene; did you mean \"first\"?"]
    ),
    (
      "```predict", "```scene\nfrom first at it fell\n```\n```predict",
      ["27:1: the step that plays first has no watch \"it fell\""]
    ),
    ("reset: mine", "given: This.\ngiven: That.", ["38:1: given: appears twice"]),
  ]

  @Test(arguments: invalidEdits.indices)
  func `each error is reported with its location`(_ index: Int) throws {
    let (old, new, expected) = Self.invalidEdits[index]
    let ranges = validLesson.ranges(of: old)
    let range = try #require(ranges.first, "\(old)")
    let errors = problems(validLesson.replacingCharacters(in: range, with: new))
    #expect(errors == expected)
  }

  @Test func `unknown systems, commands and nodes are reported with their location`() {
    let systemErrors = problems(validLesson.replacing("system udp-and-tcp", with: "system udp-and-tpc"))
    #expect(systemErrors.first?.hasPrefix("14:8: ") == true)
    #expect(systemErrors.first?.hasSuffix("did you mean \"udp-and-tcp\"?") == true)
    let commandErrors = problems(
      validLesson.replacing("at 1s crash n2\nuntil", with: "at 1s crush n2\nuntil"))
    #expect(commandErrors.first?.hasPrefix("22:7: ") == true)
    let nodeErrors = problems(validLesson.replacing("set count 3", with: "crash n9"))
    #expect(nodeErrors.first?.hasPrefix("51:35: ") == true)
  }

  @Test func `errors are sorted by location and capped`() {
    var text = validLesson
    for index in 0..<300 { text += "\n```x\(index)\n```" }
    let errors = parseLesson(text).problems
    #expect(errors.count == 100)
    #expect(zip(errors, errors.dropFirst()).allSatisfy { ($0.line, $0.column) <= ($1.line, $1.column) })
    var textWithManySteps = validLesson
    for index in 0..<300 { textWithManySteps += "\n## step\(index) · Title" }
    #expect(problems(textWithManySteps).map { $0.split(separator: ": ").last } == ["more than 200 steps"])
  }
}

extension String {
  fileprivate func replacingCharacters(in range: Range<Index>, with text: String) -> String {
    var result = self
    result.replaceSubrange(range, with: text)
    return result
  }
}
