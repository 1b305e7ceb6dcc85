import ArgumentParser
import Engine
import Sessions
import Stories
import Systems

/// Explains a Raft outage and a breach, early and late in a run, and keeps a long story up to date.
struct StoryBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "story", abstract: "Measure explaining a run, and the story's cost per frame.")

  @Option(help: "The length of the long run, in simulated minutes.") var minutes = 10
  @OptionGroup var runs: RunsOption

  private static let raft = "system raft\nworkload every 200ms\nworkload op west write cart book$n"

  /// Each fault hits the leader, and comes soon enough to share an episode with the one before.
  private static let outage = [
    (0, "crash {leader}"), (2_500, "restart {leader}"), (4_000, "isolate {leader}"), (7_000, "heal"),
  ]

  /// The guarantee breaks at the very end, so that every rerun has to go all the way.
  private static let breach = [
    (0, "set restriction off"), (1_000, "op west write cart pen"), (2_000, "freeze {follower} for 100ms"),
    (4_000, "crash {follower}"), (5_000, "restart {follower}"), (6_000, "op east read cart"),
    (9_000, "isolate {follower}"), (9_100, "op {leader} write cart book"), (9_700, "heal"),
    (9_700, "fire {follower} election"),
  ]

  func run() throws {
    for start in [2, minutes * 60] {
      var session = Session(try Self.scenario(Self.raft))
      session.advance(by: .seconds(start))
      var tracker = StoryTracker(session.scenario)
      tracker.update(with: session)
      try explain(Self.outage, isBreach: false, in: session, toldBy: tracker)
      try explain(Self.breach, isBreach: true, in: session, toldBy: tracker)
    }
    try printFrameCosts()
    print("peak_mb=\(peakResidentMegabytes())")
  }

  /// Plays ten more seconds, with some moves at so many milliseconds in.
  private static func play(_ moves: [(Int, String)], in session: inout Session) throws {
    let start = session.now
    var names: [String: String] = [:]
    for (offset, line) in moves {
      session.advance(by: start + .milliseconds(offset) - session.now)
      // The moves that follow up on a fault are about the same node.
      if ["crash", "freeze", "isolate"].contains(where: line.hasPrefix) {
        for role in ["leader", "follower"] {
          names[role] = session.world.nodes.last { $0.inspection?["role"] == .text(role) }?.name
        }
      }
      let text = names.reduce(line) { $0.replacing("{\($1.key)}", with: $1.value) }
      try session.submit(session.commandText.parse(text))
    }
    session.advance(by: start + .seconds(10) - session.now)
  }

  /// Prints how long `W` takes to show the impact, the reruns from a nearby snapshot, and all of them.
  private func explain(
    _ moves: [(Int, String)], isBreach: Bool, in start: Session, toldBy tracker: StoryTracker
  ) throws {
    var session = start
    var tracker = tracker
    try Self.play(moves, in: &session)
    tracker.update(with: session)
    let name = isBreach ? "breach" : "outage"
    let times = try (0..<runs.count).map { _ in
      let asked = ContinuousClock.now
      let episode = EpisodeList(tracker, in: session.world).latest
      let explanation = Explanation(of: episode, in: session.run, at: session.world, toldBy: tracker)
      let impact = ContinuousClock.now
      var nearby: ContinuousClock.Instant?
      let result = explanation.completed { if $0.awaitsDistantReruns { nearby = nearby ?? .now } }
      let end = ContinuousClock.now
      guard isBreach ? result.breach?.moves != nil : result.whatIfs?.span.lowerBound == start.now else {
        throw ValidationError("These moves don't make one \(name) anymore. Update them in StoryBenchmark.")
      }
      return [impact, nearby ?? end, end].map { seconds($0 - asked) }
    }
    let figures = ["impact_s", "nearby_s", "all_s"].enumerated().map { index, label in
      "\(label)=\(formatDecimals(3, of: median(times.map { $0[index] })))"
    }
    print("episode=\(name) at=\(Position(start.now).text) \(figures.joined(separator: " "))")
  }

  private static func scenario(_ text: String) throws -> Scenario {
    try ScenarioText.read(text.split(separator: "\n").map(String.init), systems: .netsplit)
  }

  /// Prints the mean time that the story adds to a frame of 50 ms, in the first minute and in the last.
  private func printFrameCosts() throws {
    // n5 never stops starting elections, and west never stops writing, so there's always news.
    var session = Session(try Self.scenario(Self.raft + "\n1s isolate n5"))
    var tracker = StoryTracker(session.scenario)
    for minute in 1...max(2, minutes) {
      var simulating = Duration.zero
      var telling = Duration.zero
      for _ in 0..<1_200 {
        simulating += ContinuousClock().measure { session.advance(by: .milliseconds(50)) }
        telling += ContinuousClock().measure { tracker.update(with: session) }
      }
      guard minute == 1 || minute == max(2, minutes) else { continue }
      let costs = [telling, simulating].map { formatDecimals(3, of: seconds($0) * 1_000 / 1_200) }
      print(
        "minute=\(minute) story_ms=\(costs[0]) simulation_ms=\(costs[1]) lines=\(tracker.story.lines.count)")
    }
  }
}
