import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons
@testable import Panels
@testable import Stage

/// Lessons in plain mode, which reads and prints lines instead of drawing a screen.
@Suite struct PlainLessonTests {
  typealias Home = AppFlowTests.Home

  /// The ID of every lesson in the course.
  static let lessonIDs: [String] = Home().app().library.course.map(\.id)

  static func learner(_ home: Home, _ sample: SampleLesson, step: String? = nil) throws -> PlainLearner {
    var app = home.sampleApp()
    try app.open(lesson: sample.id, step: step)
    return PlainLearner(app, width: 72, home: home)
  }

  private static func learner(ofCourseLesson id: String, _ home: Home = Home()) throws -> PlainLearner {
    var app = home.app()
    try app.open(lesson: id)
    return PlainLearner(app, width: 72, home: home)
  }

  @Test func `a loss is explained once`() throws {
    let home = Home()
    var app = home.app()
    try app.open(lesson: "scaling-bottlenecks", step: "budget")
    let learner = PlainLearner(app, width: 1_000, home: home)
    let output = learner.type("set databases 2") + learner.type("play")
    #expect(output.count { $0.contains("Can you send them") } == 1, "\(output)")
  }

  @Test func `a command that wins at once is echoed, and then the goal is announced once`() throws {
    var play = PlayScreen(
      try .parse(SampleLesson.greeting.text().replacing(/Watch a read get.*\n/, with: "")))
    var transcript = Transcript()
    transcript.start(&play)
    _ = transcript.takeOutput()
    _ = transcript.handle("crash n2", in: &play)
    let output = transcript.takeOutput()
    #expect(output.first?.contains("n2") == true, "\(output)")
    #expect(output.count { $0.contains("Goal reached") } == 1, "\(output)")
  }

  @Test(arguments: ["u", "U", "delete"])
  func `another program's key for undo names ours`(_ key: String) throws {
    var play = PlayScreen(try .parse(PlugLesson.text))
    var transcript = Transcript()
    transcript.start(&play)
    for line in ["crash n1", key] { _ = transcript.handle(line, in: &play) }
    #expect(play.status.contains("type undo") && play.session.movesSoFar.count == 1, "\(play.status)")
  }

  @Test func `a lesson takes free play's words for running and starting over`() throws {
    var play = PlayScreen(try .parse(PlugLesson.text))
    var transcript = Transcript()
    transcript.start(&play)
    for line in ["play 50ms", "play 50ms"] { _ = transcript.handle(line, in: &play) }
    #expect(play.session.now == .zero + .milliseconds(100))
    _ = transcript.handle("start over", in: &play)
    #expect(play.session.now == .zero)
  }

  @Test func `the course has lessons`() { #expect(Self.lessonIDs.count >= 3) }

  /// Every lesson runs at the narrowest width, where lines are most likely to overflow.
  @Test(.long, arguments: Sample.of(lessonIDs, every: 30), [20, 40, 72])
  func `a lesson can be finished, and prints only plain ASCII lines that fit the width`(
    _ id: String, _ width: Int
  ) throws {
    let home = Home()
    var app = home.app()
    app.setTerminalTheme(Theme(.mono, glyphs: .ascii))
    try app.open(lesson: id)
    let learner = PlainLearner(app, width: width)
    #expect(learner.completeLesson(), "\(learner.transcript.joined(separator: "\n"))")
    for line in learner.transcript where !line.hasPrefix("> ") {
      let isPrintable = line.utf8.allSatisfy { $0 >= 32 && $0 < 127 }
      if !isPrintable || line.utf8.count > width || line.hasSuffix(" ") { Issue.record("\"\(line)\"") }
    }
    let run = try #require(learner.run)
    #expect(run.answers.allSatisfy(\.isCorrect) && run.answers.count == run.lesson.questions.count)
    let goals = run.lesson.steps.flatMap(Page.pages).compactMap { page -> String? in
      if case .goal(let goal) = page.task { goal.id } else { nil }
    }
    #expect(Set(goals).isSubset(of: run.reachedGoals), "\(goals) \(run.reachedGoals)")
    let outcomes = run.lesson.steps.flatMap(Page.pages).flatMap(\.prose).filter { paragraph in
      paragraph.spans.contains { if case .live = $0 { true } else { false } }
    }
    #expect(
      outcomes.filter { !learner.paragraphs.contains($0) }.map(\.spans.first) == [],
      "these outcomes were never shown")
    let ending = learner.transcript.reversed().prefix { !$0.hasPrefix("> ") }.reversed()
    // At narrow widths, the title can wrap anywhere.
    let doneMessage = "Lesson done: \(run.lesson.header.title.prefix(20))"
    #expect(ending.joined().replacing(" ", with: "").contains(doneMessage.replacing(" ", with: "")))
    #expect(home.files.progressFile.read().progress.state(of: id) == .done)
    #expect(learner.lesson.farewell.isEmpty)
    learner.type("")
    #expect(learner.lesson.isOver)
  }

  /// Samples two lessons except in a full run, since the digest tests already cover every system.
  @Test(.long, arguments: Sample.of(lessonIDs, examples: Array(lessonIDs.prefix(2))))
  func `the same input produces the same transcript`(_ id: String) throws {
    let learner = try Self.learner(ofCourseLesson: id)
    let secondLearner = try Self.learner(ofCourseLesson: id)
    #expect(learner.completeLesson())
    for line in learner.typedLines { secondLearner.type(line) }
    #expect(secondLearner.transcript == learner.transcript)
  }

  @Test func `events are numbered, and label accepts those numbers`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "act")
    for line in ["op user write greeting moin", "seek 200ms"] { learner.type(line) }
    let eventLines = learner.type("events n1")
    #expect(eventLines.first == "n1 1, at 0.000s: n1 starts." && eventLines.count > 3, "\(eventLines)")
    #expect(learner.type("events n9") == ["No node or client named \"n9\"; did you mean \"n1\"?"])
    let response = learner.type("label n1 1 n1 2 before").joined(separator: " ")
    #expect(response == "Right: A is before B: both happened on n1, one after the other.")
    #expect(learner.type("label n2 1 n1 2 after").joined(separator: " ").hasPrefix("No: A "))
    let claims = learner.run?.learnerState.claims
    learner.type("label before")
    #expect(learner.run?.learnerState.claims.count == claims?.count, "no events have been picked")
    #expect(learner.run?.learnerState.claims.first?.isCorrect == true)
  }

  @Test func `a lesson matches its golden transcript`() throws {
    let home = Home()
    defer { withExtendedLifetime(home) {} }
    var app = home.sampleCourseApp()
    try app.open(lesson: "what-is-a-distributed-system")
    let learner = PlainLearner(app, width: 72)
    #expect(learner.completeLesson())
    try Golden.check(
      learner.transcript.joined(separator: "\n") + "\n", "plain-hello-nodes-72.txt")
  }

  @Test func `a lesson resumes at the same step, with its answers`() throws {
    let home = Home()
    let learner = try Self.learner(home, .greeting)
    for _ in 0..<20 where learner.run?.step.id != "see" { #expect(learner.completePage()) }
    let run = try #require(learner.run)
    #expect(run.step.id == "see")
    let position = "\(run.stepIndex + 1) of \(run.lesson.steps.count)"
    #expect(learner.lesson.farewell.joined(separator: " ").contains("to resume at step \(position)"))
    learner.lesson.close()
    let returningLearner = try Self.learner(home, .greeting)
    #expect(returningLearner.run?.step.id == "see" && returningLearner.run?.answer(to: "p1") != nil)
    #expect(returningLearner.transcript.contains("Step \(position): \(run.step.title)"))
    #expect(returningLearner.transcript.contains("Resuming where you left off. Type previous to go back."))
  }

  @Test func `a page that autoplays on the screen waits for the play command`() throws {
    let learner = try Self.learner(Home(), .greeting)
    #expect(learner.run?.page.activity?.startsPlaying == true)
    for line in ["help", "2", "reset step", "status"] {
      learner.type(line)
      #expect(learner.play?.session.now == Instant.zero, "\(line)")
    }
    learner.type("play")
    let now = try #require(learner.play).session.now
    #expect(now > Instant.zero && now <= Instant(microseconds: 5_000_000))
  }

  @Test func `a wrong prediction is explained once the run has played`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "predict")
    #expect(learner.type("9") == ["There are 4 options here."])
    #expect(learner.type("answer 7") == ["There are 4 options here."])
    let options = try #require(learner.run?.question("p1")).options
    let wrongOption = try #require(options.first { !$0.isCorrect && !$0.reason.isEmpty })
    let number = (options.firstIndex(of: wrongOption) ?? 0) + 1
    #expect(
      learner.type("answer \(number)").joined(separator: " ").contains("You said: \(wrongOption.text)")
    )
    for watch in try #require(learner.run).step.watches {
      #expect(learner.type("").joined(separator: " ").contains(watch.pause.message))
    }
    let text = learner.type("").joined(separator: " ")
    #expect(text.contains("Not quite.") && learner.run?.answer(to: "p1") != nil)
    #expect(text.contains("\(number). \(wrongOption.text) (wrong, your answer)"), "\(text)")
    let correctOption = try #require(options.first { $0.isCorrect })
    #expect(text.contains("\(correctOption.text) (right)"), "\(text)")
    let reason = PlainText().lines(of: [wrongOption.reason]).joined().replacing(" ", with: "")
    #expect(text.replacing(" ", with: "").contains(reason), "\(text)")
  }

  @Test func `errors use the same wording as the full-screen prompt`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "act")
    for line in [
      "crash n9", "seek", "op user", "partition n1", "node-view n9", "answer 1", "crash n1 n9", "cut n1",
    ] {
      var play = try #require(learner.play)
      _ = play.run(line: line)
      let expected = PlainText().lines(of: [play.status])
      #expect(learner.type(line) == expected, "\(line)")
    }
    #expect(
      learner.type("crsh n1") == ["\"crsh\" isn't a command; did you mean \"crash\"? Type help for a list."])
    #expect(learner.type("\u{1B}[31mred").joined().contains("?[31mred"))
    #expect(learner.type("# a remark").isEmpty)
    #expect(learner.type("  :crash   n1 ").contains { $0.hasPrefix("n1 is down") })
  }

  @Test func `full-screen shortcuts work as input, and pickers become numbered lists`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "act")
    #expect(learner.type("3").first?.hasPrefix("n3: role follower") == true)
    #expect(learner.type("v").contains { $0.hasPrefix("Showing only what n3 knows.") })
    #expect(learner.type("v").contains { $0.hasPrefix("Showing everything again") })
    #expect(learner.type("X").contains { $0.hasPrefix("1. ") })
  }

  @Test func `a puzzle lists its moves, runs from turn to turn, and says when time has run out`() throws {
    let learner = try Self.learner(Home(), .failover, step: "break")
    #expect(learner.transcript.contains { $0.hasPrefix("- partition ") })
    let play = try #require(learner.play)
    let listing = MoveList(play: play, limit: .max).lines.joined()
    for move in play.controller.legalMoves.all where move.command.kind != .set {
      #expect(listing.contains(play.commandText.print(move.command)))
    }
    let puzzle = try #require(play.controller.undecidedPuzzle)
    var session = play.session
    while let stop = puzzle.advance(&session) {
      let output = learner.type("play")
      #expect(learner.play?.session.now == session.now)
      #expect(output.contains { stop.isVerdict ? $0.contains("Still to do") : $0.hasPrefix("Your turn") })
      #expect(!output.joined().contains("Space"))
      if stop.isVerdict { break }
    }
    #expect(learner.type("undo").contains { $0.hasPrefix("- partition ") })
  }

  @Test func `outside a puzzle, play stops at a notable event or after a while`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    var transcript = Transcript()
    transcript.start(&play)
    _ = transcript.handle("play", in: &play)
    #expect(play.session.now == .zero + .seconds(5))
    for line in ["crash n1", "play"] { _ = transcript.handle(line, in: &play) }
    #expect(play.session.now > .zero + .seconds(5) && play.session.now < .zero + .seconds(6))
  }

  @Test func `play tells the story, and a step spells out its events`() throws {
    let learner = try Self.learner(Home(), .failover, step: "break")
    #expect(!learner.type("play").joined().contains("heartbeat"))
    learner.type("seek 4s")
    learner.type("partition n1 west | rest")
    let takeoverOutput = learner.type("play")
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(takeoverOutput.contains("Done: \(label)."))
    #expect(takeoverOutput.contains { $0.hasPrefix("At 4.420s: n2 ") }, "\(takeoverOutput)")
    let stepOutput = learner.type("step").joined(separator: " ")
    let world = try #require(learner.play).world
    #expect(stepOutput.contains(world.traceView(world.traceCount - 1).timedSentence), "\(stepOutput)")
  }

  @Test func `a lesson that draws its messages spells them out`() throws {
    var app = Home().sampleCourseApp()
    try app.open(lesson: "unreliable-networks")
    let learner = PlainLearner(app, width: 200)
    for _ in 0..<4 { #expect(learner.completePage()) }
    #expect([" sends to ", " receives from "].allSatisfy(learner.transcript.joined().contains))
  }

  @Test func `neither the story nor its explanation answers an open prediction`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "predict")
    for line in ["story", "why", "seek 5s"] {
      #expect(!learner.type(line).contains { $0.contains(/^(At|Since) [\d.]+s|^Now/) }, "\(line)")
    }
  }

  @Test func `a lost attempt offers why, which leaves out the reruns`() throws {
    var app = Home().app()
    try app.open(lesson: "split-brain", step: "hook")
    let learner = PlainLearner(app, width: 200)
    learner.type("crash n3")
    #expect(!learner.type("why").contains("How:") && !learner.type("story").joined().contains("Impact"))
    for _ in 0..<30 where !learner.transcript.joined().contains("Type why") { learner.type("play") }
    try #require(learner.transcript.joined().contains("Type why"))
    let answer = learner.type("why")
    #expect(
      answer.joined().contains("You crashed n3") && answer.filter { $0.hasSuffix(":") } == ["How:"],
      "\(answer)")
  }

  @Test(.long, arguments: ["tracing", "diagnose"])
  func `the settings don't name a fault that the learner has yet to find`(step: String) throws {
    let home = Home()
    var app = home.app()
    try app.open(lesson: "observability", step: step)
    let learner = PlainLearner(app, width: 72, home: home)
    for line in ["status", "settings", "settings 11", "settings stall_node", "view settings", "status"] {
      let text = learner.type(line).joined(separator: " ")
      #expect(!text.contains("Stalling node"), "\(line): \(text)")
    }
    #expect(learner.type("settings").joined().contains("trace_every") == (step == "diagnose"))
  }

  @Test func `status covers nodes, messages, partitions, clients and the goal, and respects the viewpoint`()
    throws
  {
    let learner = try Self.learner(Home(), .failover, step: "break")
    for line in ["seek 4s", "partition n1 west | rest", "op west write cart book &"] { learner.type(line) }
    let text = learner.type("status").joined(separator: " ")
    for phrase in [
      "At 00:04.000 of the run alone", "n1: role primary, epoch 1", "west: a client near n1.",
      "The network is partitioned: n1 west | n2 n3 east.", "Settings: ",
      "- west>n1 write#1 arrives in", "west sent at 4.000s: write cart book; no answer yet.",
      "Goal, 0 of 3:",
    ] {
      #expect(text.contains(phrase), "\(phrase) in \(text)")
    }
    learner.type("node-view n3")
    let viewpointStatus = learner.type("status").joined(separator: " ")
    #expect(
      viewpointStatus.contains("Showing only what n3 knows.") && !viewpointStatus.contains("n1: role")
        && !viewpointStatus.contains("In flight"))
    #expect(learner.type("status n1").contains { $0.contains("only knows what has reached it") })
    learner.type("node-view off")
    let nodeStatus = learner.type("status n1")
    #expect(nodeStatus.first == "n1, PRIM" || nodeStatus.first?.hasPrefix("n1, ") == true)
    #expect(nodeStatus.contains { $0.hasPrefix("heartbeat: in ") })
    #expect(learner.type("status n9") == ["No node or client named \"n9\"; did you mean \"n1\"?"])
  }

  @Test func `status lists the links that have changed`() throws {
    let roster = Roster(nodes: ["n1", "n2", "n3"])
    var play = PlayScreen(
      Session(
        Scenario(system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1, roster: roster)))
    for line in ["cut n2>n3", "link n1-n3 200ms", "clog n3>n2 for 3s"] { _ = play.run(line: line) }
    let links = StatusReport(play).overview.filter { $0.hasPrefix("n") && $0.prefix(3).hasSuffix(">") }
    #expect(links.map { String($0.prefix(5)) } == ["n1>n3", "n2>n3", "n3>n1", "n3>n2"], "\(links)")
    #expect(links[0].contains("latency: 200 ms") && links[1].contains("state: cut"), "\(links)")
    #expect(links[3].contains("clogged for 3"), "\(links)")
  }

  @Test func `help lists the available commands, and page and events repeat earlier output`() throws {
    let learner = try Self.learner(Home(), .greeting, step: "act")
    let help = learner.type("help").joined(separator: " ")
    for phrase in [
      "moves", "seek 4s", "bookmark alone", "hint", "replay alone", "reset step", "op user write",
    ] {
      #expect(help.contains(phrase), "\(phrase)")
    }
    #expect(learner.type("?").joined(separator: " ") == help)
    learner.type("op user read greeting")
    learner.type("play")
    #expect(learner.type("events").contains("At 0.000s command: op user read greeting."))
    #expect(learner.type("tab") == ["That only affects the full-screen interface."])
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(learner.type("page").contains("- open: \(label)"))
  }

  @Test func `restarting a step and quitting both work`() throws {
    let home = Home()
    let learner = try Self.learner(home, .greeting, step: "act")
    learner.type("crash n1")
    #expect(learner.type("reset step").first?.hasPrefix("Started this step over") == true)
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(
      learner.type("z").prefix(2) == ["Restored the run from before you started over.", "Done: \(label)."])
    for line in ["quit", "lessons"] {
      let newLearner = try Self.learner(home, .greeting)
      newLearner.type(line)
      #expect(newLearner.lesson.isOver && newLearner.lesson.farewell.joined().contains("Progress saved"))
    }
  }

  @Test(.long, arguments: 1...Sample.count(1, full: 3))
  func `hundreds of random lines never crash or overflow the width`(_ seed: UInt64) throws {
    var random = Splitmix(seed)
    let ids = Self.lessonIDs
    let learner = try Self.learner(ofCourseLesson: ids[random.next(ids.count)])
    let inputs =
      CommandTable.bindings.map(\.command)
      + (CommandTable.bindings.flatMap(\.keys) + Key.moveKeys).map(\.description)
      + PlainCommand.names + [
        "", " ", "1", "2", "3", "4", "status n1", "status message", "play", "é\u{301}", "#",
      ]
    let exitCommands = ["quit", "lessons", "q", "ctrl-c"]
    for _ in 0..<300 {
      let line = inputs[random.next(inputs.count)]
      if exitCommands.contains(line) || learner.isFinished { continue }
      let response = learner.type(line)
      #expect(response.allSatisfy { $0.columns <= 72 })
    }
  }
}
