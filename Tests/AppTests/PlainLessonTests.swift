import Systems
import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Views

/// Lessons taken line by line, without a screen.
@Suite struct PlainLessonTests {
  typealias Home = AppFlowTests.Home

  /// The ids of all lessons of the course.
  static let ids: [String] = Home().app().shelf.course.map(\.id)

  static func learner(_ home: Home, _ id: String, step: String? = nil, width: Int = 72) throws -> PlainLearner
  {
    var app = home.app()
    try app.open(lesson: id, step: step)
    return PlainLearner(app, width: width)
  }

  @Test func `there are lessons to take`() { #expect(Self.ids.count >= 3) }

  /// All lessons are taken at the narrowest width, where a line is most likely not to fit.
  @Test(
    .long, arguments: ids.map { ($0, 20) } + ids.prefix(isSweep ? .max : 3).flatMap { [($0, 40), ($0, 72)] })
  func `a lesson is taken to its end, in lines of ASCII that fit and move no cursor`(
    _ id: String, _ width: Int
  ) throws {
    let home = Home()
    var app = home.app()
    app.setTerminalTheme(Theme(.mono, glyphs: .ascii))
    try app.open(lesson: id)
    let learner = PlainLearner(app, width: width)
    #expect(learner.takeLesson(), "\(learner.transcript.joined(separator: "\n"))")
    for line in learner.transcript where !line.hasPrefix("> ") {
      let isPrintable = line.utf8.allSatisfy { $0 >= 32 && $0 < 127 }
      if !isPrintable || line.utf8.count > width || line.hasSuffix(" ") { Issue.record("\"\(line)\"") }
    }
    let run = try #require(learner.run)
    #expect(run.answers.allSatisfy(\.isRight) && !run.answers.isEmpty)
    let goals = run.lesson.steps.flatMap(Page.pages).compactMap { page -> String? in
      if case .goal(let goal, isStretch: false) = page.task { goal.id } else { nil }
    }
    #expect(Set(goals).isSubset(of: run.reachedGoals), "\(goals) \(run.reachedGoals)")
    let outcomes = run.lesson.steps.flatMap(Page.pages).flatMap(\.prose).filter { paragraph in
      paragraph.after != nil || paragraph.spans.contains { if case .live = $0 { true } else { false } }
    }
    #expect(outcomes.filter { !learner.paragraphs.contains($0) }.map(\.spans.first) == [], "left out")
    let ending = learner.transcript.reversed().prefix { !$0.hasPrefix("> ") }.reversed()
    // A narrow line can end anywhere in the title.
    let done = "Lesson done: \(run.lesson.header.title.prefix(20))"
    #expect(ending.joined().replacing(" ", with: "").contains(done.replacing(" ", with: "")))
    #expect(home.files.progressFile.read().progress.state(of: id) == .done)
    #expect(learner.lesson.farewell.isEmpty)
    learner.type("")
    #expect(learner.lesson.isOver)
  }

  /// A sweep takes all lessons. The digests of all systems are compared in every run.
  @Test(.long, arguments: ids.enumerated().filter { isSweep || $0.offset % 10 == 0 }.map(\.element))
  func `the same lines say the same`(_ id: String) throws {
    let learner = try Self.learner(Home(), id)
    let again = try Self.learner(Home(), id)
    #expect(learner.takeLesson())
    for line in learner.typed { again.type(line) }
    #expect(again.transcript == learner.transcript)
  }

  @Test func `a listener is told the numbers of events, and labels two of them by these`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system", step: "act")
    for line in ["op user write greeting moin", "seek 200ms"] { learner.type(line) }
    let told = learner.type("events n1")
    #expect(told.first == "n1 1, at 0.000s: n1 starts." && told.count > 3, "\(told)")
    #expect(learner.type("events n9") == ["No node or client named \"n9\"; did you mean \"n1\"?"])
    let answer = learner.type("label n1 1 n1 2 before").joined(separator: " ")
    #expect(answer == "Right: A is before B: both happened on n1, one after the other.")
    #expect(learner.type("label n2 1 n1 2 after").joined(separator: " ").hasPrefix("No: A "))
    #expect(learner.type("label before").joined(separator: " ").contains("Right: A is after B") == false)
    #expect(learner.run?.evidence.claims.first?.isRight == true)
  }

  @Test func `the first lesson reads as it is kept`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system")
    #expect(learner.takeLesson())
    try Golden.check(
      learner.transcript.joined(separator: "\n") + "\n", "plain-hello-nodes-72.txt")
  }

  @Test func `who stops in the middle goes on at that step, with the answers given`() throws {
    let home = Home()
    let learner = try Self.learner(home, "what-is-a-distributed-system")
    for _ in 0..<20 where learner.run?.step.id != "see" { #expect(learner.takePage()) }
    let run = try #require(learner.run)
    #expect(run.step.id == "see")
    let place = "\(run.stepIndex + 1) of \(run.lesson.steps.count)"
    #expect(learner.lesson.farewell.joined(separator: " ").contains("to resume at step \(place)"))
    learner.lesson.close()
    let again = try Self.learner(home, "what-is-a-distributed-system")
    #expect(again.run?.step.id == "see" && again.run?.answer(to: "p1")?.sure == 3)
    #expect(again.transcript.contains("Step \(place): \(run.step.title)"))
    #expect(again.transcript.contains("Resuming where you left off. Type previous to go back."))
  }

  @Test func `a page that starts playing on the screen waits for play`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system")
    #expect(learner.run?.page.allowed?.startsPlaying == true)
    for line in ["help", "2", "reset step", "status"] {
      learner.type(line)
      #expect(learner.play?.session.now == Instant.zero, "\(line)")
    }
    learner.type("play")
    let now = try #require(learner.play).session.now
    #expect(now > Instant.zero && now <= Instant(microseconds: 5_000_000))
  }

  @Test func `a wrong answer is told with its reason once the run has shown it`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system", step: "predict")
    #expect(learner.type("9") == ["There are 4 options here."])
    #expect(learner.type("1") == ["Press Enter to submit your answer."])
    #expect(learner.type("esc") == ["Selection cleared."])
    #expect(learner.type("answer 7 sure 1") == ["There are 4 options here."])
    let options = try #require(learner.run?.question("p1")).options
    let wrong = try #require(options.first { !$0.isRight && !$0.reason.isEmpty })
    let place = (options.firstIndex(of: wrong) ?? 0) + 1
    #expect(learner.type("answer \(place) sure 3").joined(separator: " ").contains("You said: \(wrong.text)"))
    let text = learner.type("").joined(separator: " ")
    #expect(text.contains("Not quite.") && learner.run?.answer(to: "p1")?.sure == 3)
    #expect(text.contains("\(place). \(wrong.text) (wrong, your answer)"), "\(text)")
    let right = try #require(options.first { $0.isRight })
    #expect(text.contains("\(right.text) (right)"), "\(text)")
    let reason = PlainText().lines(of: [wrong.reason]).joined().replacing(" ", with: "")
    #expect(text.replacing(" ", with: "").contains(reason), "\(text)")
  }

  @Test func `an error is worded as in the prompt`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system", step: "act")
    for line in [
      "crash n9", "seek", "op user", "partition n1", "node-view n9", "answer 1", "crash n1 n2", "cut n1",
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

  @Test func `a key of the screen does here what it does there, and lists are numbered`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system", step: "act")
    #expect(learner.type("3").first?.hasPrefix("n3: role follower") == true)
    #expect(learner.type("V").contains { $0.hasPrefix("Showing only what n3 knows.") })
    #expect(learner.type("V").contains { $0.hasPrefix("Showing everything again") })
    let choice = learner.type("i")
    #expect(choice.contains("1. user read greeting, near n2"))
    #expect(learner.type("1").first == "user requests: read greeting.")
    learner.type("i")
    #expect(learner.type("3") == ["Type the whole command, starting with: op user"])
    #expect(learner.type("b") == ["Type it as one command, such as: bookmark alone"])
    #expect(learner.type("undo") == ["Undone. You're back at the moment before that action."])
    #expect(
      learner.type(" ").contains("Nothing else is scheduled. Make a move, or press > to skip ahead 1 s."))
  }

  @Test func `play stops where something matters and repeats are counted`() throws {
    let learner = try Self.learner(Home(), "split-brain", step: "break")
    let quiet = learner.type("play")
    #expect(quiet.contains("... 46 heartbeats, 46 acks"))
    #expect(quiet.last == "Nothing else of note up to 00:05.000.")
    learner.type("seek 4s")
    learner.type("partition n1 west | rest")
    let crown = learner.type("play")
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(crown.last == "Done: \(label).")
    #expect(crown.contains("At 4.420s n2 takes over as primary in epoch 2."))
    let step = learner.type("step")
    #expect(step.count { $0.hasPrefix("At ") } >= 1 && !step.contains { $0.hasPrefix("...") })
  }

  @Test func `status tells of nodes, messages, cuts, clients and the goal, and in fog only of one node`()
    throws
  {
    let learner = try Self.learner(Home(), "split-brain", step: "break")
    for line in ["seek 4s", "partition n1 west | rest", "op west write cart book"] { learner.type(line) }
    let text = learner.type("status").joined(separator: " ")
    for words in [
      "At 00:04.000 of the run alone", "n1: role primary, epoch 1", "west: a client near n1.",
      "The network is partitioned: n1 west | n2 n3 east.", "Settings: ",
      "- west>n1 write#1 arrives in", "west sent at 4.000s: write cart book; no answer yet.",
      "Goal, 0 of 3:",
    ] {
      #expect(text.contains(words), "\(words) in \(text)")
    }
    learner.type("node-view n3")
    let fog = learner.type("status").joined(separator: " ")
    #expect(
      fog.contains("Showing only what n3 knows.") && !fog.contains("n1: role") && !fog.contains("In flight"))
    #expect(learner.type("status n1").contains { $0.contains("only knows what has reached it") })
    learner.type("node-view off")
    let node = learner.type("status n1")
    #expect(node.first == "n1, PRIM" || node.first?.hasPrefix("n1, ") == true)
    #expect(node.contains { $0.hasPrefix("heartbeat: in ") })
    #expect(learner.type("status n9") == ["No node or client named \"n9\"; did you mean \"n1\"?"])
  }

  @Test func `status names the links that are not as at the start`() throws {
    let roster = Roster(nodes: ["n1", "n2", "n3"])
    var play = Play(
      Session(
        Scenario(system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1, roster: roster)))
    for line in ["cut n2>n3", "link n1-n3 200ms", "clog n3>n2 for 3s"] { _ = play.run(line: line) }
    let links = play.standing.filter { $0.hasPrefix("n") && $0.prefix(3).hasSuffix(">") }
    #expect(links.map { String($0.prefix(5)) } == ["n1>n3", "n2>n3", "n3>n1", "n3>n2"], "\(links)")
    #expect(links[0].contains("latency: 200 ms") && links[1].contains("state: cut"), "\(links)")
    #expect(links[3].contains("clogged for 3"), "\(links)")
  }

  @Test func `help lists every command that works here, page and events say things again`() throws {
    let learner = try Self.learner(Home(), "what-is-a-distributed-system", step: "act")
    let help = learner.type("help").joined(separator: " ")
    for words in [
      "crash n2", "seek +1s", "bookmark alone", "hint", "replay alone", "reset step", "op user write",
    ] {
      #expect(help.contains(words), "\(words)")
    }
    #expect(learner.type("?").joined(separator: " ") == help)
    learner.type("op user read greeting")
    learner.type("play")
    #expect(learner.type("events").contains("At 0.000s command: op user read greeting."))
    #expect(learner.type("tab") == ["That only affects the full-screen interface."])
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(learner.type("page").contains("- open: \(label)"))
  }

  @Test func `leaving, forgetting and a run that is restarted`() throws {
    let home = Home()
    let learner = try Self.learner(home, "what-is-a-distributed-system", step: "act")
    learner.type("crash n1")
    #expect(learner.type("reset step").first?.hasPrefix("Restarted this step") == true)
    let label = try #require(learner.run?.goal?.parts.first?.label)
    #expect(learner.type("z") == ["Restored the run from before the restart.", "Done: \(label)."])
    #expect(learner.type("reset all").first?.contains("to confirm") == true)
    let farewell = learner.type("reset all").joined(separator: " ")
    #expect(farewell.hasPrefix("Progress has been reset. Your recordings are kept. A backup is saved as"))
    #expect(learner.lesson.isOver && home.files.progressFile.read().progress.isEmpty)
    for line in ["quit", "lessons"] {
      let other = try Self.learner(home, "what-is-a-distributed-system")
      other.type(line)
      #expect(other.lesson.isOver && other.lesson.farewell.joined().contains("Progress saved"))
    }
  }

  @Test(.long, arguments: 1...3) func `hundreds of lines of anything trap nowhere`(_ seed: UInt64) throws {
    var random = Splitmix(seed)
    let ids = Self.ids
    let learner = try Self.learner(Home(), ids[random.next(ids.count)])
    let words =
      CommandTable.rows.map(\.command) + CommandTable.rows.flatMap(\.keys).map(\.description)
      + PlainCommand.names + [
        "", " ", "1", "2", "3", "4", "status n1", "status message", "play", "é\u{301}", "#",
      ]
    let leaving = ["quit", "lessons", "reset all", "q", "L", "ctrl-c"]
    for _ in 0..<300 {
      let line = words[random.next(words.count)]
      if leaving.contains(line) || learner.isFinished { continue }
      let answer = learner.type(line)
      #expect(answer.allSatisfy { $0.columns <= 72 })
    }
  }
}
