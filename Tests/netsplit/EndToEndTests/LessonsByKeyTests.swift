import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// Plays lessons from start to finish in a pseudo-terminal, using only the keyboard.
@Suite(.timeLimit(.minutes(10))) struct LessonsByKeyTests {
  static let sizes = [Size(80, 24), Size(100, 30), Size(200, 60)]

  static let endOfRun = "The run is over."
  static let goalReached = "Goal reached. Press Enter to continue."

  /// Launches netsplit with the sample lessons as its course, and opens one of them.
  func open(_ sample: SampleLesson, _ size: Size) throws -> (Pty, Home, LessonWording) {
    let home = try Home(["NETSPLIT_LESSONS": SampleLesson.folder])
    let lesson = try LessonWording("\(SampleLesson.folder)/\(sample.id).lesson.md")
    let pty = try home.launch(["learn", sample.id], size: size)
    try pty.wait(forText: lesson.title(ofStep: "hook"))
    return (pty, home, lesson)
  }

  private func wait(_ pty: Pty, forLessonsDone count: Int) throws {
    try pty.wait(for: "\(count) lessons done") {
      $0.text.contains("hour: \(count) of ")
        || $0.text.firstMatch(of: #/(\d+) of \d+ lessons done/#).flatMap { Int($0.1) } == count
    }
  }

  /// Quits from a finished lesson, checking that the menu counts it as done and that its recording replays.
  func quitAndVerify(_ pty: Pty, _ home: Home) throws {
    try pty.wait(forText: "Lesson done:")
    pty.send(":lessons\r")
    try wait(pty, forLessonsDone: 1)
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
    let replay = try home.run(["replay", "--headless"] + home.recordings)
    #expect(replay.status == .exited(0), "\(replay.errors)")
  }

  @Test func `pressing Enter leads a new learner to their first crash`() throws {
    try reachFirstCrash(on: Self.sizes[0])
  }

  @Test(.long, arguments: sizes.dropFirst()) func `it does so in larger windows too`(_ size: Size) throws {
    try reachFirstCrash(on: size)
  }

  private func reachFirstCrash(on size: Size) throws {
    let home = try Home(["NETSPLIT_LESSONS": Program.lessonsFolder])
    let pty = try home.launch(size: size)
    try wait(pty, forLessonsDone: 0)
    try pty.type(Pty.enter, until: "Step 1 of")
    try pty.proceed(to: "Your move")
    #expect(!pty.screen.text.contains("crashed"), "\(pty.screenshot)")
    try pty.type("2c", until: "crashed")
    #expect(try pty.quitThroughMenu() == .exited(0))
    #expect(try home.recording().contains(" crash boston\n"))
  }

  @Test(.long, arguments: sizes)
  func `a lesson with requests can be completed`(_ size: Size) throws {
    let (pty, home, lesson) = try open(.greeting, size)
    try pty.press(":pause\r")
    try pty.speedUp()
    try pty.type("2c", until: "crashed")
    #expect(!pty.screen.text.contains("Enter  next"), "\(pty.screenshot)")
    try pty.passTurns(until: "Enter  next")
    try pty.choose(lesson.correctOption("predict p1"))
    try pty.proceed(to: Self.endOfRun)
    try pty.wait(forText: "Correct.")
    #expect(pty.displayedMilliseconds == 3000)
    try pty.answer(lesson.correctOption("quiz why"))
    try pty.wait(forText: "Correct.")
    try pty.proceed(to: "□ Crash any replica")
    try pty.type("H", until: "Hint 1:")
    try pty.press("r")
    try pty.type(":", until: "What you can do")
    try pty.press("op user wr\tgreeting \"good evening\"\r")
    try pty.type("3v", until: "n3's view")
    try pty.type(Pty.escape, until: "Showing everything again.")
    try pty.type("c", until: "crashed")
    try pty.press("r")
    pty.expect(Self.goalReached)
    try pty.answer(lesson.wrongOption("quiz q-pause"))
    try pty.wait(forText: "Not quite.")
    try pty.proceed(to: "Lesson done:")
    try quitAndVerify(pty, home)
  }

  @Test(.long, arguments: sizes)
  func `a lesson about single messages can be completed`(_ size: Size) throws {
    let (pty, home, lesson) = try open(.numbers, size)
    try pty.choose(lesson.correctOption("predict p1"))
    try pty.type("++", until: "Speed x")
    try pty.type(" ", until: lesson.pauseMessage("overtaken"))
    try pty.type(" ", until: Self.endOfRun)
    try pty.wait(forText: "Correct.")
    try pty.speedUp()
    try pty.proceed(to: "□ ")
    // Each send is a turn. Hold number 2 until 4 is sent, release and duplicate it, and drop 4.
    for key in "  o  oumd" { try pty.press(String(key)) }
    try pty.passTurns(until: Self.goalReached)
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: " Space  replay")
    try pty.press(" ")
    #expect(pty.displayedMilliseconds == 1000, "Space didn't play the replay\n\(pty.screenshot)")
    try pty.proceed(to: "■ Replay it")
    try pty.proceed(to: "Now produce duplicates")
    for line in [
      "set transport tcp", "seek 270ms", "cut n2>n1", "seek 360ms", "cut n1>n2", "seek 1300ms", "heal",
    ] {
      try pty.press(":\(line)\r")
    }
    try pty.type(":seek 4s\r", until: Self.goalReached)
    try pty.proceed(to: "Lesson done:")
    try quitAndVerify(pty, home)
  }

  @Test(.long, arguments: sizes)
  func `a lesson with a partition can be completed`(_ size: Size) throws {
    let (pty, home, lesson) = try open(.failover, size)
    try pty.speedUp()
    try pty.choose(lesson.correctOption("predict p1"))
    try pty.proceed(to: Self.endOfRun)
    try pty.wait(forText: "Correct.")
    try pty.answer(lesson.correctOption("quiz why"))
    try pty.proceed(to: "□ Get two primaries")
    try pty.type("c", until: "isn't part of this puzzle")
    for second in 1...4 { try pty.type(":seek +1s\r", until: "At 00:0\(second).000.") }
    try pty.type("p14", until: "Enter cuts off n1 and west")
    try pty.type("\r", until: "majority: 2 of 3")
    try pty.type(":seek +1s\r", until: "At 00:05.000.")
    try pty.sendRequest("west write cart book")
    try pty.sendRequest("east write cart lamp")
    pty.send("h")
    try pty.wait(untilGone: "majority: 2 of 3")
    try pty.type(":seek +1s\r", until: Self.goalReached)
    try pty.choose(lesson.correctOption("predict p2"))
    pty.expect(lesson.pauseMessage("an election"))
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: "■ Check that one client")
    try pty.answer(lesson.correctOption("quiz q-even"))
    try pty.proceed(to: "Lesson done:")
    try quitAndVerify(pty, home)
  }

  @Test func `a doubled Enter turns one page`() throws {
    let (pty, _, lesson) = try open(.retry, Size(80, 24))
    try pty.choose(lesson.correctOption("predict p1"))
    try pty.proceed(to: "G  skip")
    try pty.press(":skip\r" + Pty.enter)
    pty.expect(lesson.title(ofStep: "late"))
    pty.expect("Paused   0.000 s")
  }

  @Test func `pressing Enter during a run skips to its next pause`() throws {
    let (pty, _, lesson) = try open(.failover, Size(100, 30))
    try pty.choose(lesson.correctOption("predict p1"))
    // At this speed, the pause is more than an hour away.
    try pty.press(":speed 1/1000\r")
    try pty.type(" ", until: "Playing")
    try pty.press(Pty.freshEnter)
    pty.expect(lesson.pauseMessage("two primaries"))
  }
}

/// Taking a lesson. What a key does depends on where the run is, so these only act on a screen at rest,
/// and let runs play to their next pause.
extension Pty {
  /// An Enter that can't be dropped as the second half of a doubled press, because Ctrl-L comes in between.
  static let freshEnter = "\u{C}" + enter

  /// Makes runs play as fast as they can.
  func speedUp() throws { try type(":speed 60\r", until: "Speed x60") }

  /// Presses Enter until `text` appears, however many pages that takes.
  func proceed(to text: String) throws {
    try waitUntilAtRest()
    for _ in 0..<40 where !screen.text.contains(text) { try press(Pty.freshEnter) }
    try #require(screen.text.contains(text), "Enter never led to '\(text)'\n\(screenshot)")
  }

  /// Answers the next quiz with the option that starts with `prefix`.
  func answer(_ prefix: String) throws {
    try choose(prefix)
    try wait(for: "a verdict") { $0.text.contains("Correct.") || $0.text.contains("Not quite.") }
  }

  /// Advances to the next question and answers with the option that starts with `prefix`.
  func choose(_ prefix: String) throws {
    try waitUntilAtRest()
    for _ in 0..<40 where number(ofOption: prefix) == nil { try press(Pty.freshEnter) }
    let digit = try #require(number(ofOption: prefix), "no option '\(prefix)' on\n\(screenshot)")
    try press(String(digit))
  }

  private func number(ofOption prefix: String) -> Character? {
    let text = screen.text
    return Array("123456789").first(where: { text.contains("\($0)  \(prefix)") })
  }

  /// Presses Space until `text` appears, however many turns that takes.
  func passTurns(until text: String) throws {
    try waitUntilAtRest()
    for _ in 0..<40 where !screen.text.contains(text) { try press(" ") }
    try #require(screen.text.contains(text), "Space never led to '\(text)'\n\(screenshot)")
  }

  /// Sends a client request by typing it, then waits for its response.
  func sendRequest(_ request: String) throws {
    let timeBefore = displayedMilliseconds
    try press(":op \(request)\r")
    #expect(displayedMilliseconds != timeBefore, "the request didn't run the clock\n\(screenshot)")
  }
}
