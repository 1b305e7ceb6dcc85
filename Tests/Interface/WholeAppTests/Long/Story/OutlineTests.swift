import Engine
import Figures
import Sessions
import Stories
import StoryRuns
import Testing

/// Folding keeps the lines that matter, in their order.
@Suite struct OutlineTests {
  private func tell(_ system: String, _ script: String...) throws -> (story: Story, outline: [Story.Line]) {
    let session = try Session(system, playing: script.joined(separator: "\n"), hasTraffic: true)
    let tracker = StoryTracker(telling: session.run, endingIn: session.world)
    return (tracker.story, EpisodeList(tracker, in: session.world).flatMap(\.outline.lines))
  }

  @Test func `a harm is told again when its cause changes, and only then`() throws {
    let (story, outline) = try tell(
      "service-registry", "1s crash registry", "1500ms restart registry", "2s crash gateway",
      "3500ms restart gateway", "6s clock recs1 +1s", "until 8s")
    let index = try #require(story.concerns.index(named: "visitors get errors"))
    let reports = outline.filter { $0.kind == .problem(index) }.map(\.text)
    #expect(reports.map { $0.contains("down") } == [true, false], "\(reports)")
  }

  @Test(.long) func `what ends a harm isn't folded away`() throws {
    let outline = try tell("gfs", "1s crash s2", "1500ms crash s5", "until 20s").outline
    #expect(outline.contains { $0.kind == .turningPoint && $0.text.contains("copies") })
  }

  @Test func `what explains a harm isn't folded away, however often it recurs`() throws {
    let (story, outline) = try tell("heartbeat-failover", "1s link n1-n2 1500ms", "until 9s")
    let splitBrain = try #require(story.concerns.index(named: "two primaries"))
    for index in [splitBrain] + story.firstBreaches.map(\.index) {
      #expect(outline.contains { $0.kind == .problem(index) }, "\(story.concerns[index].name)")
    }
  }

  @Test func `a node's steps stay in order when others take the same ones`() throws {
    let script = """
      0s set broadcast causal
      0s link all 50ms
      10ms hold n1>n3 update#1
      10ms hold n2>n3 update#1
      100ms op n1 deposit
      1s op n2 interest
      until 1500ms
      """
    let told = ToldRun(try Session("bank-broadcast", playing: script).run)
    let steps = told.tracker.story.lines.filter {
      $0.subjects.contains(NodeID(2)) && $0.text.contains("balance")
    }
    #expect(steps.map { $0.text.contains("interest") } == [false, true] && StoryAudit(told).findings == [])
  }

  @Test func `what began just before a move is told before it`() throws {
    let story = try tell("consistent-hashing", "1600ms crash E", "until 2s").story
    let join = try #require(story.concerns.index(named: "the traffic changes the membership"))
    #expect(story.lines.first?.kind == .problem(join))
  }
}
