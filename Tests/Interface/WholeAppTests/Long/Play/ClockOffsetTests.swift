import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// In free play, every clock starts a little off, and that's only scenery unless it decides something.
@Suite struct ClockOffsetTests {
  /// The systems whose pictures show a wall clock's timestamps, or count down to a time of day.
  private static let showingClocks = ["lww-register", "quorum-kv", "two-generals"]

  private func scenario(_ system: String, seed: UInt64 = 1) throws -> Scenario {
    Scenario(playground: try Catalog.netsplit.entry(named: system), seed: seed)
  }

  private func play(_ scenario: Scenario, _ lines: [String]) -> PlayScreen {
    var play = PlayScreen(playground: scenario)
    play.size = Size(120, 35)
    for line in ["pause"] + lines { _ = play.run(line: line) }
    return play
  }

  private func errors(in world: any World) -> [String: Duration] {
    Dictionary(uniqueKeysWithValues: world.nodes.map { ($0.name, $0.clockError) })
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `the clocks disagree, and that breaks no guarantee`(_ system: String) throws {
    for seed in 1...Sample.count(1 as UInt64, full: 10) {
      let skewed = try scenario(system, seed: seed)
      var exact = skewed
      exact.maxClockOffset = .zero
      for moves in [[], ["seek 1s", "crash \(skewed.roster.nodes[0])"]] {
        let lines = moves + ["seek 4s"]
        let reproduction: Comment = "netsplit play \(system) --seed \(seed), then \(lines)"
        let screen = play(skewed, lines)
        #expect(screen.world.violations == play(exact, lines).world.violations, reproduction)
      }
      // Later on, a system may have synchronized them.
      let opening = play(skewed, ["seek 1ms"])
      #expect(Set(opening.visibleNodes.map { opening.world.node($0).clock }).count > 1, "seed \(seed)")
      guard skewed.maxClockOffset > .zero else { continue }
      let sizes = WorldDriver(skewed).world.nodes.map(\.clockError.magnitude)
      #expect(sizes.allSatisfy { $0 >= .milliseconds(1) && $0 <= .milliseconds(15) }, "seed \(seed)")
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `the offsets leave no mark on the picture, the story, the timeline or the what-ifs`(_ system: String)
    throws
  {
    let skewed = try scenario(system)
    var exact = skewed
    exact.maxClockOffset = .zero
    let lines = ["clocks off", "seek 1s", "crash \(skewed.roster.nodes[0])", "seek 3s"]
    let (with, without) = (screens(of: play(skewed, lines)), screens(of: play(exact, lines)))
    let differences = zip(with, without).filter { $0 != $1 }.map { "\($0)\n\($1)" }.joined(separator: "\n")
    #expect(
      differences.isEmpty != Self.showingClocks.contains(system),
      "netsplit play \(system), then \(lines) and W:\n\(differences)")
  }

  /// Returns the rows of the screen, and then those of the explanation of the latest move.
  private func screens(of original: PlayScreen) -> [String] {
    var play = original
    return ["pause", "why"].flatMap { line in
      _ = play.run(line: line)
      while play.hasLongTask || play.isLoadingPanels { play.doPendingWork() }
      return play.renderScreen().rows
    }
  }

  @Test func `a system that sets its own clocks gets no offsets`() throws {
    #expect(try ["truetime", "clock-sync"].allSatisfy { try scenario($0).maxClockOffset == .zero })
  }

  @Test(arguments: ["reset step", "set servers 3", "set servers 7", "bookmark here"])
  func `a node keeps its offset in a new run`(_ line: String) throws {
    let before = errors(in: WorldDriver(try scenario("raft")).world)
    let after = play(try scenario("raft"), ["seek 100ms", line])
    #expect(after.lastOutcome?.isFailure != true)
    #expect(errors(in: after.world).allSatisfy { $1 != .zero && $1 == before[$0] ?? $1 })
  }

  @Test func `a recording and a saved scenario have the offsets`() throws {
    let session = play(try scenario("lww-register", seed: 3), ["seek 1s", "crash B", "seek 2s"]).session
    let lines = RecordingText.lines(of: session, in: nil)
    func run(in lines: [String]) throws -> Run {
      let text = lines.joined(separator: "\n") + "\n"
      return try #require(RecordingText.read(text, systems: .netsplit).recording.runs.last)
    }
    #expect(try Session(resuming: run(in: lines)).world.digest == session.world.digest)
    let exact = try Session(resuming: run(in: lines.filter { !$0.hasPrefix("skew ") })).world
    #expect(exact.digest != session.world.digest && exact.nodes.allSatisfy { $0.clockError == .zero })

    let saved = ScenarioFile(saving: session.run, opening: .start, cutoff: nil, original: nil)
    let file = try ScenarioFile.read(saved.lines.joined(separator: "\n"), systems: .netsplit)
    #expect(errors(in: WorldDriver(file.scenario).world) == errors(in: session.world))
  }

  @Test func `a node's view goes by its own clock, and doesn't know that it's off`() throws {
    let truth = play(try scenario("raft"), ["seek 1s"]).world.node(NodeID(0))
    let view = play(try scenario("raft"), ["seek 1s", "node-view n1"]).context.world
    #expect(view.now == truth.clock && truth.clockError != .zero)
    #expect(view.nodes.allSatisfy { $0.clockError == .zero && $0.initialClockError == .zero })
  }

  @Test func `a write that loses to an offset is blamed on it`() throws {
    let world = WorldDriver(try scenario("lww-register")).world
    let (a, b) = (world.node(NodeID(0)).clockError, world.node(NodeID(1)).clockError)
    let gap = (a - b).magnitude
    try #require(gap > .milliseconds(4))
    let (early, late) = a > b ? ("ann", "ben") : ("ben", "ann")
    let lines = [
      "set workload off", "seek 1s", "op \(early) write title first", "seek 1003ms",
      "op \(late) write title second", "seek 2s",
    ]
    let screen = play(try scenario("lww-register"), lines)
    let text = screens(of: screen).joined(separator: "\n")
    let story = try #require(screen.controller.storyTracker).story.lines.map(\.text).joined(separator: "\n")
    #expect(text.contains(/second +lost/) && text.contains(a.clockErrorText), "\(text)")
    #expect(story.contains("A's clock was \(abbreviated(a.magnitude))"), "\(story)")
  }

  @Test func `a clock that someone changes is labeled, and the others aren't`() throws {
    let screen = play(try scenario("raft"), ["seek 1s", "clock n2 +400ms"])
    #expect(screen.world.nodes.filter(\.hasWrongClock).map(\.name) == ["n2"])
  }

  @Test func `a card never shows a negative time`() throws {
    let screen = play(try scenario("lww-register"), ["clocks off", "clock A -1s", "seek 1ms"])
    #expect(!screen.renderScreen().rows.joined().contains(/-\d\.\d+ s/))
  }
}
