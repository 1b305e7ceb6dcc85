import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import Testing

@testable import App

/// Free play in plain mode.
@Suite struct PlainFreePlayTests {
  private let home = AppFlowTests.Home()

  private func open(_ system: String) throws -> PlainLearner {
    var app = home.app()
    try app.open(system: system)
    return PlainLearner(app, width: 10_000)
  }

  @Test func `a mistake gets an example only if its error has none, and no suggestion`() throws {
    let learner = try open("raft")
    for line in ["fire n1", "heal zz", "set zz", "clog n1>n2", "partition n1"] {
      #expect(learner.type(line).joined().contains(". For example: "), "\(line)")
    }
    for line in ["drop", "clog n1>n2 for", "crash n9", "set timeuot 1s", "thaw all", "partition n1 | n1"] {
      #expect(!learner.type(line).joined().contains("For example"), "\(line)")
      #expect(learner.play?.lastOutcome?.isFailure == true, "\(line)")
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `every system answers each line briefly, and waits for the next`(_ system: String) throws {
    let learner = try open(system)
    let play = try #require(learner.play)
    let node = play.roster.names[0]
    var lines = [
      "step", "play 100ms", "moves", "status \(node)", "settings", "traffic", "messages", "history",
      "crash \(node)", "status", "guarantees", "undo", "start over",
    ]
    let experiments = play.world.playground.experiments.indices.prefix(Sample.depth(0, full: .max))
    lines += experiments.flatMap { ["experiment \($0 + 1)", "", "", "status"] }
    for line in lines {
      let output = learner.type(line)
      let steps: Comment = "netsplit play \(system) --plain, then \(learner.typedLines)"
      #expect((1...60).contains(output.count), steps)
      #expect(learner.play?.lastOutcome?.isFailure != true && learner.play?.isAnimating == false, steps)
    }
  }

  @Test(arguments: ["raft", "primary-backup", "kafka"])
  func `a crashed node has no role`(_ system: String) throws {
    let learner = try open(system)
    _ = learner.type("crash n1")
    let rows = learner.type("status").filter { $0.hasPrefix("n1, ") }
    #expect(!rows.isEmpty && rows.allSatisfy { $0.hasPrefix("n1, crashed") })
  }

  @Test(arguments: [("raft", "partition n1 n3"), ("two-generals", "partition g1"), ("raft", "clog n1>n2")])
  func `an unfinished fault gets an example that works`(_ system: String, _ line: String) throws {
    let learner = try open(system)
    let example = try #require(learner.type(line).joined().firstMatch(of: /example: (.+)/)).1
    _ = learner.type(String(example))
    #expect(learner.play?.session.branches.commands.count == 1)
  }

  @Test func `every legal move can be found by its node and its kind`() throws {
    let learner = try open("heartbeat-failover")
    let play = try #require(learner.play)
    let overview = learner.type("moves").joined()
    let client = try #require(play.roster.id(named: "west"))
    let legalMoves = play.controller.legalMoves
    for (name, moves) in [
      ("n1", legalMoves.moves(on: NodeID(0))), ("west", legalMoves.requests(from: client)),
    ] {
      for (kind, moves) in Dictionary(grouping: moves, by: \.command.name) {
        let listing = learner.type("moves \(name) \(kind)").joined()
        #expect(overview.contains(" \(kind) "))
        #expect(moves.allSatisfy { listing.contains(play.commandText.print($0.command)) }, "\(listing)")
      }
    }
  }

  @Test func `a request's key offers its values by number`() throws {
    let learner = try open("dynamo")
    let move = try #require(learner.play?.offeredMoves.first { $0.sender != nil && $0.menu != nil })
    learner.type(String(move.key))
    learner.type("1")
    #expect(learner.play?.session.branches.commands.last?.content == move.command)
  }

  @Test func `a large system's settings can all be found by group`() throws {
    let learner = try open("shop")
    let groups = learner.type("settings").indices.dropFirst()
    let listing = groups.flatMap { learner.type("settings \($0)") }
    for setting in try #require(learner.play).world.parameters {
      #expect(listing.contains { $0.hasSuffix(" \(setting.name) \(setting.value)") }, "\(setting.name)")
    }
  }

  @Test func `the clock runs only on request, and the traffic can be switched`() throws {
    let learner = try open("heartbeat-failover")
    let whileOn = learner.type("traffic")
    learner.type("traffic off")
    #expect(learner.type("traffic") != whileOn && learner.play?.session.now == .zero)
    learner.type("play 2s")
    #expect(learner.play?.session.now == .zero + .seconds(2) && learner.play?.world.operationCount == 0)
    #expect(learner.type("undo").contains(whileOn[0]))
    learner.type("")
    #expect(try #require(learner.play).world.operationCount > 1)
  }

  @Test func `the response to your own request isn't lost among the others`() throws {
    let learner = try open("raft")
    for line in ["play 1s", "op west write pet okapi &", "traffic on"] { learner.type(line) }
    let output = learner.type("play 2s")
    #expect(
      output.count < 25 && output.contains { $0.contains("okapi") && $0.contains("acknowledged") },
      "\(output)")
  }

  @Test(arguments: ["", "play 2s"])
  func `the clock stops at a breach, which is announced once and forgotten on starting over`(_ line: String)
    throws
  {
    let learner = try open("heartbeat-failover")
    let opening = learner.type("guarantees")
    for line in ["traffic off", "play 1s", "partition n1 west | rest"] { learner.type(line) }
    for line in ["play 2s", "op west write cart pen", "heal"] { learner.type(line) }
    var output: [String] = []
    // Enter also stops at each new headline.
    for _ in 0..<3 where learner.play?.controller.storyTracker?.story.firstBreaches.isEmpty == true {
      output = learner.type(line)
    }
    let play = try #require(learner.play)
    let breach = try #require(play.controller.storyTracker?.story.firstBreaches.last).first
    #expect(output.joined().contains(breach.text) && play.session.now == breach.time, "\(output)")
    let guarantee = try #require(RunVerdict(of: play.world, requiresProgress: false).violations.first)
      .guarantee
    #expect(learner.type("status").joined().contains(guarantee))
    #expect(!learner.type("play 1s").joined().contains(breach.text))
    #expect(learner.type("story").joined().contains(breach.text))
    #expect(learner.type("why").joined().contains("You cut off n1 and west."))
    #expect(learner.type("guarantees").first != opening.first)
    learner.type("start over")
    #expect(learner.type("guarantees").first == opening.first)
    #expect(!learner.type("story").joined().contains(breach.text))
  }

  @Test(.long) func `why answers after any move, and labels each number of a what-if`() throws {
    let learner = try open("raft")
    for line in ["play 1s", "crash n1"] { learner.type(line) }
    #expect(learner.type("W").contains { $0.contains("You crashed n1") })
    for line in ["crash n2", "crash n3", "play 1500ms"] { learner.type(line) }
    let answer = learner.type("why")
    let rows = answer.filter { $0.hasPrefix("- ") }
    #expect(answer.first?.hasPrefix("Impact") == true && rows.count >= 2, "\(answer)")
    #expect(rows.allSatisfy { $0.contains(/\w: \d/) && !$0.contains("+") }, "\(rows)")
    let details = learner.type("story details").joined()
    let lines = try #require(learner.play?.controller.visibleRun.storyLines)
    #expect(lines.allSatisfy { details.contains($0.text) })
  }

  @Test func `a condition that began before the last move is still told, once`() throws {
    let learner = try open("raft")
    let moves = [
      "play 1s", "crash n1", "crash n2", "crash n3", "play 10ms", "slow n4 2", "play 1s", "play 1s",
    ]
    let heard = moves.flatMap { learner.type($0) }
    let lines = try #require(learner.play?.controller.visibleRun.storyLines)
    let late = try #require(lines.first { $0.entry.timeTold > $0.time })
    #expect(heard.filter { $0.contains(late.text) }.map { $0.hasPrefix("Since") } == [true], "\(heard)")
  }

  @Test func `a repeat is mentioned when it begins, and then once each time that the clock runs`() throws {
    let learner = try open("raft")
    for line in ["traffic off", "play 1s", "isolate n5"] { learner.type(line) }
    let counts = ["play 2s", "play 2s", "status", "play 1ms"].map { line in
      learner.type(line).count { $0.contains(": n5") && $0.contains("election") }
    }
    #expect(counts == [1, 1, 0, 0], "\(learner.transcript)")
    #expect(["- story:", "- why:"].allSatisfy(learner.type("moves").joined().contains))
  }

  @Test func `an experiment gives its prediction and its steps, and can be undone`() throws {
    let learner = try open("heartbeat-failover")
    learner.type("experiments")
    let output = learner.type("3").joined()
    let play = try #require(learner.play)
    let experiment = try #require(play.controller.experiment)
    #expect(output.contains(experiment.prediction.inPlainMode))
    #expect(experiment.commands.allSatisfy { output.contains(play.commandText.print($0.content)) })
    learner.type("undo")
    #expect(learner.play?.session.branches.commands.isEmpty == true)
  }

  @Test(.long)
  func `a very long wait stops early`() throws {
    let learner = try open("failure-detector")
    #expect(learner.type("play 80000s").count < 25)
    let play = try #require(learner.play)
    #expect(play.dialog == nil && play.session.now > .zero && play.session.now < .zero + .seconds(80_000))
  }
}
