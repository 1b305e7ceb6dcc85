import Engine
import Figures
import Lessons
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

/// A story says each thing once, and leaves out what changed nothing.
@Suite struct PlainStoryTests {
  /// - Parameter script: The lines of a scenario file, separated by semicolons.
  private func run(_ system: String, _ script: String) throws -> Run {
    try ScenarioFile.read("system \(system)\n" + script.replacing("; ", with: "\n"), systems: .netsplit).run
  }

  private func lines(_ system: String, _ script: String) throws -> [Story.Line] {
    ToldRun(unexplained: try run(system, script)).tracker.story.lines
  }

  private func moves(_ system: String, _ script: String) throws -> [String] {
    try lines(system, script).filter { $0.entry.command != nil }.map(\.text)
  }

  @Test func `a tally names the side that was cut off, in one clause`() throws {
    let session = try Session(
      "raft", playing: "234ms partition n1 west | rest\nuntil 3500ms", hasTraffic: true)
    let tally = try #require(ToldRun(unexplained: session.run).tracker.story.lines.first { $0.tally != nil })
    #expect(tally.text.hasSuffix("because west was cut off."), "\(tally.text)")
  }

  @Test func `folding doesn't date a tally before its cause`() throws {
    let script = "1s slow n2 2\n2s crash n3\nuntil 5s"
    let told = ToldRun(unexplained: try Session("quorum-kv", playing: script, hasTraffic: true).run)
    let outline = EpisodeList(told.tracker, in: told.world).flatMap(\.outline.lines)
    let tally = try #require(outline.firstIndex { $0.tally != nil })
    #expect(outline[..<tally].contains { $0.entry.command?.kind == .crash })
    #expect(outline.contains { $0.text.contains("only one coordinator") })
  }

  @Test func `the reason is printed once, and a scenario's faults have their roles`() throws {
    let script = "at 0s fire n1 election; at 1s crash n1; at 2s restart n1; until 3s"
    var told = ToldRun(unexplained: try run("raft", script))
    told.tracker = StoryTracker(telling: told.run, endingIn: told.world, scriptBy: .scenario)
    told.explanation = Explanation(ofWhole: told.run, endingIn: told.world, toldBy: told.tracker)
    let reason = try #require(told.explanation?.reason).text
    let text = told.lines.joined(separator: " ").split(separator: " ").joined(separator: " ")
    #expect(text.ranges(of: reason).count == 1 && text.contains("n1, which was the leader"), "\(text)")
  }

  @Test func `a second heal and a setting at its default are left out`() throws {
    let told = try moves("quorum-kv", "set w 2; set r 1; at 1s isolate n1; at 2s heal; at 2s heal; until 3s")
    #expect(told.count == 3 && !told.contains { $0.contains("(W)") }, "\(told)")
  }

  @Test func `links that are cut together share a line`() throws {
    let told = try moves("raft", "at 1s cut n1>n2; at 1s cut n1>n3; at 1s cut n4>n5; until 1100ms")
    #expect(told == ["You cut the links from n1 to n2 and n3.", "You cut the link from n4 to n5."])
  }

  @Test func `there are no what-ifs about a lesson's own staging`() throws {
    let staged = try run("raft", "at 50ms fire n1 election; at 500ms crash n1; until 1500ms")
    let world = WorldDriver(playing: staged).world
    let tracker = StoryTracker(telling: staged, endingIn: world, scriptBy: .lesson)
    let explanation = try #require(Explanation(ofWhole: staged, endingIn: world, toldBy: tracker))
    let titles = try #require(explanation.completed().whatIfs).rows.map(\.title)
    #expect(titles.contains("n1 had stayed up") && !titles.contains { $0.contains("timer") }, "\(titles)")
  }

  @Test func `events at one instant each get their own Lamport timestamp`() throws {
    let told = try lines("lamport-clocks", "at 1ms op p local; at 1ms op p local; until 2ms").map(\.text)
    #expect(told.filter { $0.contains("timestamp") }.map { $0.suffix(2) } == ["1.", "2."], "\(told)")
  }

  @Test func `a crash isn't blamed for a fetch that a partition stopped`() throws {
    let told = try lines(
      "gfs", "seed 62490; set workload on; at 2227ms crash s1; at 2433ms isolate app; until 6s")
    let fetches = told.filter { $0.text.contains("had asked") }
    #expect(!fetches.isEmpty && !fetches.contains { $0.text.contains("s1") }, "\(fetches.map(\.text))")
  }
}
