import Documents
import Engine
import Sessions
import Systems
import Testing

@testable import Lessons

/// What's forgiven in a typed file, what isn't, and what must never be taken for something else.
@Suite struct TypedFileTests {
  private let parser = CommandText(
    roster: Roster(nodes: ["n1", "n2", "a", "A", "Rest"], clients: [Client(name: "ann", near: "n1")]))

  @Test(arguments: [
    ("Crash N1", "crash n1"), ("`crash n1` ", "crash n1"), ("crash A", "crash A"), ("crash a", "crash a"),
    ("cut n1 -> N2", "cut n1>n2"),
    ("cut n1 – n2", "cut n1-n2"), ("isolate n1,n2 and a", "isolate n1 n2 a"),
    ("partition Rest | REST", "partition Rest | n1 n2 a A ann"), ("clock n1 −1.5 s", "clock n1 -1500ms"),
    ("freeze n1 for 01:30.5", "freeze n1 for 90500ms"), ("freeze n1 for 1m30s", "freeze n1 for 90s"),
    ("link all .5 sec, loss 5 %", "link all 500ms loss 5%"), ("set wait = 2 Seconds", "set wait 2s"),
    ("op ann write x 'book'", #"op ann write x "book""#), ("op ann write x Ab,c's", "op ann write x Ab,c's"),
    ("op ann write x f('a')", "op ann write x f('a')"),
    ("op ann write x 'tis # 'n'", #"op ann write x "'tis""#),
    ("op ann write ‘the nodes’ logs’ 'b'", #"op ann write "the nodes’ logs" "b""#),
    (#"op ann write “say "hi" now”"#, #"op ann write "say \"hi\" now""#),
    (#"op ann write "“a” – 'b'""#, #"op ann write "“a” – 'b'""#),
    ("op ann write café", #"op ann write "café""#),
  ])
  func `a typed command means what the clean one does, and prints back`(typed: String, clean: String) throws {
    let command = try parser.parse(typed)
    var stored = try TokenReader(clean, isStored: true)
    #expect(command == (try parser.parseOne(&stored)))
    #expect(try parser.parse(parser.print(command)) == command)
  }

  @Test(arguments: [
    ("freeze n1 for 1,5s", "no commas"), ("freeze n1 for 1,500 ms", "no commas"),
    ("freeze n1 for 1:75", "a time"),
    ("heal // at last", "a comment starts with #"),
    ("freeze n1 for 30s1m", "the unit"), ("slow n1 1,000", "1,000"),
    ("op ann write “book", "end of the string"),
  ])
  func `an ambiguous command is refused`(typed: String, cause: String) {
    #expect(#expect(throws: Diagnostic.self) { try parser.parse(typed) }?.message.contains(cause) == true)
  }

  @Test func `a comma after a time isn't taken for a decimal one`() {
    let error = #expect(throws: Diagnostic.self) { try Position(parsing: "500ms,heal") }
    #expect(error?.message.contains("put a space") == true)
  }

  @Test func `a name that could be either of two is refused`() {
    #expect(throws: Diagnostic.self) {
      try CommandText(roster: Roster(nodes: ["ab", "Ab"])).parse("crash AB")
    }
  }

  @Test(arguments: [
    40, 4_800, 61_000, 2_100_000, 150_000_000, 1_200_000_000, 10_800_000_000, 604_800_000_000,
  ])
  func `every time that we print can be typed`(microseconds: Int64) throws {
    let time = Duration.microseconds(microseconds)
    let stopwatch = microseconds.isMultiple(of: 1_000) ? [stopwatchText(.zero + time)] : []
    for text in [abbreviated(time), preciseText(time), time.text] + stopwatch {
      #expect(try Position(parsing: text) == Position(.zero + time), "\(text)")
    }
  }

  // MARK: Recordings

  private static let recording = """
    netsplit recording 3 release=1.7.0
    run main
    system raft
    nodes n1 n2 n3
    client ann near n1
    +scenario title "A title that is long enough for a mail program to want to break it"
    1s op ann write x 'book'

    """

  @Test func `a recording keeps the quotes that it stored, even when it's written again`() throws {
    let run = try RecordingText.read("\n# From Ann\n" + Self.recording + " ", systems: .netsplit)
    #expect(run.warnings == [])
    guard case .call(_, let words) = run.recording.runs[0].commands[0].content else {
      throw CancellationError()
    }
    #expect(words.last?.text == "'book'")
    // The digest covers this text.
    #expect(RecordingText.lines(of: run.recording.runs[0]).contains("1s op ann write x 'book'"))
    let again = ([RecordingText.header] + RecordingText.lines(of: run.recording.runs[0]) + [""])
    let runs = try RecordingText.read(again.joined(separator: "\n"), systems: .netsplit).recording.runs
    #expect(runs.map(\.commands) == run.recording.runs.map(\.commands))
    let text = "system raft\nclient ann near n1\nat 1s op ann write x 'book'"
    let file = try ScenarioFile.read(text, systems: .netsplit, isRecorded: true)
    #expect(file.lines.contains { $0.hasSuffix(#""'book'""#) })
  }

  @Test(arguments: [
    ("\n", "\n  ", "indented"), ("\n", "\n> ", "indented"), (" break it", "\nbreak it", "rewrapped"),
    ("'book'", "“book”", "curly quotes"),
  ])
  func `a recording that mail has changed says so`(old: String, new: String, cause: String) {
    let error = #expect(throws: Diagnostic.self) {
      try RecordingText.read(("\n" + Self.recording).replacing(old, with: new), systems: .netsplit)
    }
    #expect(error?.message.contains(cause) == true)
  }

  // MARK: Lessons

  private func lesson(_ body: String) -> (lesson: Lesson?, problems: [Diagnostic]) {
    parseLesson(
      "---\nid: a\ntitle: A\nminutes: 1\n---\n## one · One\n```scenario\nsystem raft\n```\n\(body)\n")
  }

  private func quiz(_ line: String) -> String {
    "```quiz q\nWhich?\n- [x] This.\n  why: Yes.\n  \(line)\n- [ ] That.\n  why: No.\n```"
  }

  @Test(arguments: ["Truth: now > 1s", "TRUTH : now > 1 s # really"])
  func `a truth line is understood in any case`(line: String) throws {
    let option = try #require(lesson(quiz(line)).lesson?.questions.first?.options.first)
    #expect(option.truth?.text == "now > 1s" && option.reason == "Yes.")
  }

  @Test(arguments: [
    "truht: now > 1s", "truth now > 1s", "**truth:** now > 1s", "- truth: n1.up", "true: now > 1s",
  ])
  func `a near miss of one is refused`(line: String) {
    let message = "14:3: write this line as truth: condition, under the option that it's about"
    #expect(lesson(quiz(line)).problems.map(\.description) == [message])
  }

  @Test(arguments: [
    "True: it was never sent.", "truth is hard to come by.", "Why: it's late.", "#2 was lost.",
    "#general was quiet.",
  ])
  func `a sentence is still a sentence`(line: String) {
    #expect(lesson(quiz(line)).lesson?.questions.first?.options.first?.reason == "Yes. \(line)")
  }

  @Test func `a goal's label can start with a number sign`() throws {
    let body = """
      ```do
      reset: mine
      ```
      ```goal one
      # note: reword this
      ## Early: now < 1s
      Late: now > 1s
      # of leaders: count(nodes where role == leader) > 0
      ```
      ```solution one
      until 2s
      ```
      """
    let labels = try #require(lesson(body).lesson).steps.flatMap(\.blocks).flatMap { block -> [String] in
      guard case .goal(let goal) = block.content else { return [] }
      return goal.parts.map(\.label)
    }
    #expect(labels == ["Late", "# of leaders"])
    let problems = lesson(body.replacing("## Early", with: "# Early")).problems.map(\.description)
    #expect(problems.count == 1 && problems[0].contains("could be a comment or a part"), "\(problems)")
  }

  @Test(arguments: ["### In a minute", "### In a minute  ", "###  in a Minute\u{A0}"])
  func `a recap's summary ends at its next heading`(heading: String) throws {
    let body = "Words.\n## recap · Recap\n\(heading)\nShort.\n\n### How it works\nLong."
    let step = try #require(lesson(body).lesson?.steps.last)
    #expect(Page.pages(of: step).last?.prose.summaryCount == 2)
  }

  @Test func `a scenario can be pasted with its fence, and a percent sign can follow a space`() throws {
    let clean = "system raft\nexpect 5% < 10% and 7 % 4 == 3\nuntil 1s"
    let typed = "```text\nsystem raft\nexpect 5 % < 10 % and 7 % 4 == 3\nuntil 1s\n```"
    let files = try [clean, typed].map { try ScenarioFile.read($0, systems: .netsplit) }
    #expect(files[0].expectations.map(\.text) == files[1].expectations.map(\.text))
  }

  @Test(arguments: ["- On call timeouts (20 pts)", "on-call timeouts 20.0", "• on-call timeouts 20 points"])
  func `an assignment's item can be written as in a syllabus`(line: String) {
    #expect(Assignment.words(in: line) == ["on-call", "timeouts", "20"])
  }

  @Test func `comments are hidden, except in code`() throws {
    let body = "One <!-- a --> two `<!-- b -->`.\n\n<!--\n```quiz old\n-->\n```text\n<!-- c -->\n```"
    let text = try #require(lesson(body).lesson).steps.flatMap(\.blocks).flatMap(\.content.visibleText)
    #expect(text == ["One two `<!-- b -->`.", "  `<!-- c -->`"])
    #expect(
      lesson("Words.\n<!-- open").problems.map(\.description) == ["11:1: this comment has no closing -->"])
  }

  @Test(arguments: [
    ("Type `<!--`.", "Type `<!--`."), ("Type <!--.", "Type <!--."), ("So. <!-- B\n\n-->", "So."),
    ("It was late.\" <!-- B -->", "It was late.\""),
  ])
  func `a quiz hides its comments, but not its code`(line: String, shown: String) {
    #expect(lesson(quiz(line)).lesson?.questions.first?.options.first?.reason == "Yes. \(shown)")
  }

  @Test func `a span that's wrapped neither exposes a comment nor becomes one`() throws {
    let quoted = lesson(quiz("It was \"too\nlate.\" <!-- pick \"B\" -->")).lesson
    #expect(quoted?.questions.first?.options.first?.reason == "Yes. It was \"too late.\"")
    let blocks = try #require(lesson("Write `<!-- a\nnote -->` so.").lesson).steps.flatMap(\.blocks)
    #expect(blocks.flatMap(\.content.visibleText) == ["Write `<!-- a note -->` so."])
  }

  @Test func `a comment mark that its paragraph doesn't close is text`() throws {
    let blocks = try #require(lesson("Type <!-- B --> <!-- first.\n\nThen -->.").lesson).steps.flatMap(
      \.blocks)
    #expect(blocks.flatMap(\.content.visibleText) == ["Type <!-- first.", "Then -->."])
  }

  @Test func `a solution's role is whoever has it on the learner's seed`() throws {
    let body = """
      ```do
      reset: mine
      ```
      ```goal none_left
      No leader: now > 1s and no(nodes where up and role == leader)
      ```
      ```solution none_left
      at 2s crash leader
      until 2001ms
      ```
      """
    let parsed = try #require(lesson(body).lesson)
    let seeded = (1...6).map(parsed.seeded)
    #expect(seeded.allSatisfy { $0.gradedGoals.map(\.isSolvable) == [true] })
    #expect(Set(seeded.map { $0.solution(of: "none_left")?.script.commands.map(\.content) }).count > 1)
    #expect(
      lesson(body.replacing("at 2s", with: "at 0s")).problems.first?.message.contains("no leader") == true)
  }

  @Test func `a table has a byte-order mark if Excel needs one`() {
    #expect(
      CSV.text(of: [["Zoë"]]).unicodeScalars.first == "\u{FEFF}" && CSV.text(of: [["Zoe"]]) == "Zoe\r\n")
  }

  // MARK: Rosters

  @Test(arguments: [
    "ada@example.edu\nO’Neil+DS@example.edu # late", "Email\nada@example.edu\n\no'neil+ds@example.edu,",
    "Systems 101\nE-mail address\n\"ada@example.edu\"\nmailto:o'neil+ds@example.edu",
    "Ada Lovelace <ada@example.edu>; Tip O'Neil <o'neil+ds@example.edu>",
    "Ada,Lovelace,ada@example.edu\nTip,O'Neil,o'neil+ds@example.edu",
    "sep=;\nNom;Courriel\nLovelace, Ada;ada@example.edu\nO'Neil, Tip;o'neil+ds@example.edu\n;",
    "Fall term\t\t\n\n#\tID\tEmail\n1\t7\tada@example.edu\n"
      + "2\t8\to'neil+ds@example.edu\n3\t7\tada@example.edu",
    "\"First name\",Surname,\"ID number\",\"Email address\"\nAda,\"Love\nlace\",,ada@example.edu\n"
      + "\"Tip \"\"T\"\"\",O'Neil,,o'neil+ds@example.edu",
    "Student,ID,SIS User ID,SIS Login ID,Quiz (12)\n,,,,Manual Posting\n    Points Possible,,,,10\n"
      + "\"Lovelace, Ada\",1,,ada@example.edu,\n\"O'Neil, Tip\",2,,o'neil+ds@example.edu,\n"
      + "\"Student, Test\",3,,a1f,",
  ])
  func `a roster is whatever a spreadsheet or a course site exports`(text: String) throws {
    let list = try ClassList(
      parsing: text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
    #expect(list.students == ["ada@example.edu", "o'neil+ds@example.edu"])
  }

  @Test(arguments: [
    "ada\ngrace", "Student ID\nada\ngrace", "First,Last,ID\nSid,Date,ada\nTest,User,grace",
    "# ada,old\nada\ngrace # Hopper, G.",
    "Username,X\n#ada,#\n#grace,#", "Username\n#ada\n#grace", "Username,X\n# bob,1\nada,2\ngrace,3",
  ])
  func `plain IDs are a roster too`(text: String) throws {
    #expect(
      try ClassList(parsing: text.split(separator: "\n").map(String.init)).students == ["ada", "grace"])
  }

  @Test(arguments: [
    ("ismail\ng@x.edu", "ismail g@x.edu"), ("ada.gmail.com\ng@x.edu", "ada.gmail.com g@x.edu"),
    ("Username,Last\n#ada.l,Lovelace\n#bob,X", "ada.l bob"), ("123\n456", "123 456"),
    ("# Ada,Lovelace,a@x.edu\nGrace,Hopper,g@x.edu", "g@x.edu"),
    ("Nom,SIS Login ID\nAda,ada\nÉtudiant test,\(String(repeating: "c4", count: 20))", "ada"),
    ("Name,SIS Login ID,Commit\nAda,ada,\(String(repeating: "c4", count: 20))", "ada"),
    ("OrgDefinedId,Username\n#1,#ada\n,#bob", "ada bob"),
    ("Name,Section,Email\nAda,1,a@x.edu\nAda,2,a@x.edu", "a@x.edu"),
  ])
  func `a student isn't taken for a heading or a comment`(text: String, ids: String) throws {
    let list = try ClassList(parsing: text.split(separator: "\n").map(String.init))
    #expect(list.students.joined(separator: " ") == ids)
  }

  @Test(arguments: [
    ("Kurs\na@x.edu", 1, "may be a heading"), ("Ada,TBD\nGrace,g@x.edu", 1, "may be a heading"),
    ("Name,Email\nAda,a@x.edu\nGrace,a@x.edu", 3, "same student"),
    ("Name,ID,Advisor Email\nAda,1,a@x.edu", 1, "may be a heading"),
    ("Matrikelnummer\n1234567\n7654321", 1, "may be a heading"),
    ("Name,Username\nAda,#ada\nBob,bob", 2, "isn't an ID"),
    ("OrgDefinedId,Email\n#1,a@x.edu\n#2,b@x.edu\n3,c@x.edu", 2, "a student or a comment"),
    ("Username\nada\n#grace", 3, ambiguousRowMessage),
    ("Name,Email\nAda,a@example.edu\nGrace,", 3, "nothing under"),
    ("Lovelace,Ada\nHopper,Grace", 1, "which column"),
    ("Ada,a@example.edu,b@example.edu", 1, "which column"), ("ID\n1.23457E+11", 2, "rounded"),
    ("Kurs\na@example.edu\nb@example.edu", 1, "heading"), ("Ada,\nGrace,g@example.edu", 1, "no address"),
    ("Email,Name\na@example.edu,\"Ada\nb@example.edu,Bo", 2, "closing quote"), ("=cmd()", 1, "isn't an ID"),
    ("Email\na@example.edu\nEmail\nTBD", 4, "isn't an address"),
  ])
  func `a roster never loses or invents a student`(text: String, line: Int, cause: String) {
    let error = #expect(throws: Diagnostic.self) {
      try ClassList(parsing: text.split(separator: "\n").map(String.init))
    }
    #expect(error?.line == line && error?.message.contains(cause) == true)
  }

  @Test(arguments: [
    (
      "Name,Email\nAda,\nBo,b@x.edu", "this row has nothing under \"Email\". Fill that in, or delete the row."
    ),
    (
      "ID\n1E+11",
      "a spreadsheet has rounded this ID to 1E+11. Format its column as text, and export it again."
    ),
    ("a b", "\"a b\" isn't an ID. Each line needs one, which has \(Assignment.idRule)."),
    ("Email\na@x.edu\nTBD", "\"TBD\" isn't an address, as the others are. Fix it, or delete the row."),
    ("a, b, c", "this could be one student's row, or a list of students. Put each ID on a line of its own."),
    ("a.b\na-b", "\"a-b\" would be graded as the same student as a.b. Change one of them."),
    (
      "Kurs\na@x.edu\nb@x.edu",
      "\"Kurs\" may be a heading, since the rest are addresses. If so, change it to Email. "
        + "If it's a student, move it down."
    ),
    (
      "a,b\nc,d",
      "it isn't clear which column has the students' IDs. Put the heading Email or Username above it."
    ),
    (
      "Ada,none\nBo,b@x.edu",
      "\"none\" may be a heading, or a student's missing address. Fill in the address, or put the heading "
        + "Email or Username above the students' own IDs."
    ),
  ])
  func `a roster's error says what to change`(text: String, message: String) {
    let lines = text.split(separator: "\n").map(String.init)
    #expect(#expect(throws: Diagnostic.self) { try ClassList(parsing: lines) }?.message == message)
  }
}

private let ambiguousRowMessage: String =
  "this row starts with #, but others don't, so it could be a student or a comment. Start every "
  + "student's row in the same way, and put a space after the # of a comment."
