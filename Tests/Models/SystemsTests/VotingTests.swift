import Engine
import Sampling
import Testing

/// Checks the lesson's grid: which version of the election is safe in which system model.
@Suite struct VotingTests {
  /// What can happen to a node, from the mildest to the worst.
  enum Failure: Int, CaseIterable { case crashStop, crashRecovery, lostDisk }

  /// Some settings, and the weakest assumptions under which they're safe.
  struct Design: CustomTestStringConvertible {
    let settings: String
    let worstFailure: Failure
    var needsBoundedDelays = false

    var testDescription: String { settings.replacing("\n", with: ", ") }
  }

  static let designs = [
    Design(settings: "set rule timeout", worstFailure: .crashStop, needsBoundedDelays: true),
    Design(settings: "set save never", worstFailure: .crashStop),
    Design(settings: "set save background", worstFailure: .crashStop),
    Design(settings: "set save sync", worstFailure: .crashRecovery),
    Design(settings: "set rejoin off", worstFailure: .lostDisk),
  ]

  /// Returns the attacks that a system model allows.
  private func attacks(_ failure: Failure, hasBoundedDelays: Bool) -> [String] {
    let rivals = "0s op n1 campaign\n0s op n2 campaign"
    func amnesia(_ crash: String) -> String {
      "0s crash n2\n0s op n1 campaign\n600ms crash n1\n600ms \(crash)\n700ms restart n2\n"
        + "700ms op n2 campaign\n1300ms restart n3"
    }
    let crashes = ["\(rivals)\n50ms crash n1", amnesia("crash n3"), amnesia("crash n3 wipe")]
    return crashes.prefix(failure.rawValue + 1) + (hasBoundedDelays ? [] : ["link all 3s\n\(rivals)"])
  }

  /// Returns random campaigns, delays and failures within a system model.
  private func randomScript(_ failure: Failure, hasBoundedDelays: Bool, seed: UInt64) -> String {
    var random = Random(seed: seed, stream: "script")
    let nodes = ["n1", "n2", "n3"]
    var lines = ["n1-n2", "n1-n3", "n2-n3"].map {
      "link \($0) \(1 + random.below(hasBoundedDelays ? 240 : 2_000))ms"
    }
    var crashed: Set<String> = []
    for step in 0..<16 {
      let node = nodes[Int(random.below(3))]
      let time = "\(step * 150)ms"
      if crashed.contains(node) {
        guard failure != .crashStop else { continue }
        crashed.remove(node)
        lines.append("\(time) restart \(node)")
      } else if random.chance(ppm: 500_000) {
        lines.append("\(time) op \(node) campaign")
      } else if failure != .crashStop || step % 3 == 0 {
        crashed.insert(node)
        lines.append("\(time) crash \(node)\(failure == .lostDisk ? " wipe" : "")")
      }
    }
    return lines.joined(separator: "\n")
  }

  /// Counts the winners in the trace, independently of the system's own tally.
  private func winnerCount(_ script: String) throws -> Int {
    let world = try play("voting", script)
    let notes = (0..<world.traceCount).filter { world.traceKind($0) == .note }.map(world.traceView)
    let count = Set(notes.filter { $0.text.contains("wins") }.map(\.node)).count
    #expect(world.violations.isEmpty == (count <= 1), "\(script)")
    return count
  }

  @Test(.long, arguments: designs, Failure.allCases)
  func `a design is safe in exactly the models that meet its assumptions`(_ design: Design, failure: Failure)
    throws
  {
    for isBounded in [true, false] {
      let isSafe =
        failure.rawValue <= design.worstFailure.rawValue && (isBounded || !design.needsBoundedDelays)
      var scripts = attacks(failure, hasBoundedDelays: isBounded)
      if isSafe { scripts += (0..<60).map { randomScript(failure, hasBoundedDelays: isBounded, seed: $0) } }
      let counterexample = try scripts.first { try winnerCount("\(design.settings)\n\($0)") > 1 }
      #expect((counterexample == nil) == isSafe, "bounded delays: \(isBounded)\n\(counterexample ?? "")")
    }
  }

  @Test(arguments: [("timeout", 1), ("majority", 0)])
  func `only a timeout elects the last survivor`(_ rule: String, winners: Int) throws {
    #expect(try winnerCount("set rule \(rule)\n0s crash n2\n0s crash n3\n0s op n1 campaign") == winners)
  }

  @Test func `a majority elects a candidate once the network recovers`() throws {
    let script = "0s isolate n1\n0s op n1 campaign"
    #expect(try winnerCount(script) == 0)
    #expect(try winnerCount(script + "\n5s heal") == 1)
  }
}
