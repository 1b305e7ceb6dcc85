import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// The lessons from their first page to their last, with nothing but keys.
@Suite(.timeLimit(.minutes(10))) struct LessonsByKeyTests {
  static let sizes = [Size(80, 24), Size(100, 30), Size(200, 60)]

  static let endOfRun = "This is the end of the run."
  static let goalReached = "Goal reached. Press Enter to continue."
  static let skip = "Press Enter again to skip"

  /// Opens the course, and finds the lesson in the menu.
  func begin(_ home: Home, _ lesson: LessonWording, _ size: Size) throws -> Pty {
    let pty = try home.visit(size: size)
    try wait(pty, forDone: 0)
    for _ in 0..<80 where !pty.screen.text.contains("►  □ \(lesson.title)") {
      pty.send(.down)
      try pty.settle()
    }
    try pty.type(Pty.enter, until: "seed")
    try pty.wait(forText: lesson.title(ofStep: "hook"))
    return pty
  }
  private func wait(_ pty: Pty, forDone count: Int) throws {
    try pty.wait(for: "\(count) lessons done") {
      $0.text.firstMatch(of: #/(\d+) of \d+ lessons done/#).flatMap { Int($0.1) } == count
    }
  }

  /// Leaves the finished lesson: the course counts it, and opens it afresh.
  func leave(_ pty: Pty, _ home: Home) throws {
    try pty.wait(forText: "Lesson done.")
    pty.send("L")
    try wait(pty, forDone: 1)
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
    let replay = try home.run(["replay", "--headless"] + home.recordings)
    #expect(replay.status == .exited(0), "\(replay.errors)")
  }

  @Test(arguments: sizes) func `a node is crashed within three keys of launch`(_ size: Size) throws {
    let home = try Home()
    let pty = try home.visit(size: size)
    try wait(pty, forDone: 0)
    try pty.type(Pty.enter, until: "PLAYING")
    #expect(!pty.screen.text.contains("DOWN"), "\(pty.shown)")
    try pty.type("2c", until: "DOWN")
    try pty.type("q", until: "lessons done")
    pty.send("q")
    #expect(try pty.exitStatus() == .exited(0))
    #expect(try home.recording().contains(" crash n2\n"))
  }

  @Test(.long, arguments: sizes) func `what-is-a-distributed-system is taken to its end`(_ size: Size) throws
  {
    let home = try Home()
    let lesson = try LessonWording(LessonWording.first)
    let pty = try begin(home, lesson, size)
    try pty.type("2c", until: "DOWN")
    try pty.type(">>", until: "2 of 2")
    try pty.type(" ", until: "PAUSED")
    try pty.choose(lesson.rightOption("predict p1"))
    try pty.proceed(to: Self.endOfRun)
    try pty.wait(forText: "Correct.")
    #expect(pty.clock == 3000)
    try pty.answer(lesson.rightOption("quiz why"))
    try pty.wait(forText: "Correct.")
    try pty.proceed(to: "0 of 4")
    try pty.type("H", until: "Press H for another hint.")
    try pty.operate("user read greeting", as: "user requests: read greeting.")
    try pty.type(">", until: "At 00:01.000.")
    try pty.type(":", until: "Tab completes")
    try pty.type("op user wr\tgreeting \"good evening\"\r", until: "user requests: write")
    try pty.step(until: "1 of 4")
    try pty.press(".")
    try pty.press(",")
    try pty.type("3V", until: "2 of 4")
    try pty.type("c", until: "3 of 4")
    pty.expect("DOWN")
    try pty.operate("user read greeting", as: "user requests: read greeting.")
    try pty.type(">", until: "4 of 4")
    try pty.wait(forText: Self.goalReached)
    try pty.type(Pty.escape, until: "Showing everything again.")
    try pty.answer(lesson.rightOption("quiz q-know"))
    try pty.proceed(to: "0 of 2")
    try pty.proceed(to: Self.skip)
    try pty.answer(lesson.wrongOption("quiz q-timeout"))
    try pty.wait(forText: "Not quite.")
    try pty.proceed(to: "Lesson done.")
    try leave(pty, home)
  }

  @Test(.long, arguments: sizes) func `unreliable-networks is taken to its end`(_ size: Size) throws {
    let home = try Home()
    let lesson = try LessonWording(LessonWording.networks)
    let pty = try begin(home, lesson, size)
    try pty.choose(lesson.rightOption("predict p1"))
    try pty.type("++", until: "Speed x")
    try pty.type(" ", until: lesson.pause("overtaken"))
    try pty.type(" ", until: "The run is over.")
    try pty.wait(forText: "Correct.")
    try pty.answer(lesson.rightOption("quiz gap"))
    try pty.proceed(to: "0 of 1")
    try pty.step(until: "n1 sends number#2 to n2.")
    try pty.select(message: "number#2")
    try pty.type("o", until: "1 held")
    try pty.step(until: "n2 reads 3.")
    try pty.select(message: "number#2")
    try pty.press("o")
    try pty.type("u", until: "2 in flight")
    try pty.step(until: "n1 sends number#4 to n2.")
    try pty.select(message: "number#4")
    try pty.press("d")
    try pty.type(">", until: Self.goalReached)
    pty.expect("1 of 1")
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: "R replays")
    try pty.type("R", until: "rough")
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: "2 of 2")
    try pty.answer(lesson.rightOption("quiz q-seq"))
    try pty.answer(lesson.rightOption("quiz q-tcp"))
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: Self.endOfRun)
    try pty.answer(lesson.rightOption("quiz q-reconnect"))
    try pty.proceed(to: Self.skip)
    try pty.proceed(to: "Lesson done.")
    try leave(pty, home)
  }

  @Test(.long, arguments: sizes) func `split-brain is taken to its end`(_ size: Size) throws {
    let home = try Home()
    let lesson = try LessonWording(LessonWording.splitBrain)
    let pty = try begin(home, lesson, size)
    try pty.choose(lesson.rightOption("predict p1"))
    try pty.proceed(to: Self.endOfRun)
    try pty.wait(forText: "Correct.")
    try pty.answer(lesson.rightOption("quiz why"))
    try pty.proceed(to: "0 of 3")
    try pty.type("c", until: "isn't available yet: this step uses partition, heal, op.")
    for second in 1...4 { try pty.type(">", until: "At 00:0\(second).000.") }
    try pty.type("p1", until: "Enter to partition")
    try pty.type("\r", until: "minority 1 of 3")
    try pty.type(">", until: "1 of 3")
    try pty.operate("west write cart book")
    try pty.operate("east write cart lamp")
    try pty.type(">", until: "2 of 3")
    try pty.type("1V", until: "what n1 can know")
    try pty.type("V", until: "Showing everything again")
    pty.send("P")
    try pty.wait(untilGone: "minority 1 of 3")
    try pty.type(">", until: Self.goalReached)
    pty.expect("3 of 3")
    try pty.choose(lesson.rightOption("predict p2"))
    try pty.wait(forText: "R replays")
    try pty.type("R", until: "as run majority.")
    try pty.proceed(to: Self.endOfRun)
    try pty.proceed(to: "2 of 2")
    try pty.answer(lesson.rightOption("quiz q-even"))
    try pty.answer(lesson.rightOption("quiz q-redundant"))
    try pty.proceed(to: "0 of 1")
    try pty.proceed(to: Self.skip)
    try pty.proceed(to: "Lesson done.")
    try leave(pty, home)
  }
}

extension Pty {
  /// Presses Enter until the text appears, however many pages lie in between.
  func proceed(to text: String) throws {
    for _ in 0..<24 {
      try advance()
      if screen.text.contains(text) { return }
    }
    try wait(forText: text)
  }

  /// Presses Enter once. If that starts a run, skips to the end of the run.
  private func advance() throws {
    if !isPlaying { try press(Pty.enter) }
    if isPlaying {
      // Frames come by themselves now, so that none of them answers the key.
      send(Pty.enter)
      try wait(untilGone: Self.playing)
      try finishFrame()
    }
  }
  /// Reads the rest of a frame. Acting on half of one would lead to an extra Enter.
  private func finishFrame() throws {
    try settleSent()
    if !isPlaying { try settle() }
  }
  private var isPlaying: Bool { screen.text.contains(Self.playing) }
  private static var playing: String { "> PLAYING" }

  /// Answers the next quiz with the option that starts with these words.
  func answer(_ words: String) throws {
    try choose(words)
    try wait(forText: "Answered.")
  }

  /// Goes to the next question, picks the option that starts with these words, rates it, and submits it.
  func choose(_ words: String) throws {
    for _ in 0..<24 where number(ofOption: words) == nil { try advance() }
    let digit = try #require(number(ofOption: words), "no option '\(words)' on\n\(shown)")
    try type(String(digit), until: "Press Enter to submit")
    try press(Arrow.right.rawValue)
    send(Pty.enter)
    try wait(untilGone: "Press Enter to submit")
    try finishFrame()
  }
  private func number(ofOption words: String) -> Character? {
    let text = screen.text
    return Array("123456789").first(where: { text.contains("\($0)  \(words)") })
  }

  /// Sends a key and reads the whole frame that answers it.
  func press(_ key: String) throws {
    let before = received.count
    send(key)
    try wait(for: "an answer to \(key.debugDescription)") { _ in self.received.count > before }
    if !isPlaying { try settle(seconds: 0.03) }
  }

  /// Goes from event to event until the text is on the screen's head or foot.
  func step(until text: String) throws {
    for _ in 0..<80 {
      try press(".")
      if outline.contains(text) { return }
    }
    try wait(for: "an event with '\(text)'", seconds: 0) { _ in false }
  }

  /// Goes through the messages in flight to that one.
  func select(message name: String) throws {
    for _ in 0..<9 {
      try press("m")
      if outline.contains(name) { return }
    }
    try wait(for: "the message '\(name)' in flight", seconds: 0) { _ in false }
  }

  /// Asks as a client, by the list of operations.
  func operate(_ words: String, as sentence: String = "requests: write") throws {
    try type("i", until: "Send a client request")
    try wait(forText: words)  // the list may be half drawn
    let row = try #require(screen.rows.first { $0.contains(words) && $0.contains("near") }, "\(shown)")
    let number = try #require(row.split(separator: words)[0].last { $0.isNumber }, "\(shown)")
    try type("\(number)", until: sentence)
  }

  /// The lines that say what happens, and the frames with the goal's count.
  private var outline: String {
    let rows = screen.rows
    return ([rows[0]] + rows.suffix(3) + rows.filter { $0.contains(" of ") && $0.contains("╮") })
      .joined(separator: "\n")
  }
}
