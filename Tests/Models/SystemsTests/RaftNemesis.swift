import Engine
import Sessions
import Testing

/// Plays short runs of Raft that are dense with requests and faults.
///
/// A fault plan sends only a few requests a second, so it rarely hits a window as short as a lease, and it
/// only asks for the membership changes in the system's examples.
struct RaftNemesis {
  let system: String
  let nodes: [String]
  /// The `set` commands, one to a line.
  let settings: String
  /// How fast or slow a clock can run.
  var maxDriftPPM = 200_000
  var changesMembership = false

  /// Returns the guarantees that a seed's run violates, linearizability included, and the final world.
  func run(seed: UInt64) throws -> (violations: [String], world: any World) {
    let world = try play(system, seed: seed, script(seed: seed), until: "6500ms")
    let verdict = RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true)
    return (verdict.violations.map(\.guarantee), world)
  }

  /// Returns whether any of the seeds violates one of the guarantees.
  func exposes(_ guarantees: [String], seeds: Range<UInt64>) throws -> Bool {
    try seeds.contains { try run(seed: $0).violations.contains(where: guarantees.contains) }
  }

  func reproduction(seed: UInt64) -> Comment {
    "reproduce with this scenario:\nsystem \(system)\nseed \(seed)\n\(script(seed: seed))"
  }

  private func script(seed: UInt64) -> String {
    var random = Random(seed: seed, stream: "raft nemesis")
    func pick<Element>(_ choices: [Element]) -> Element { choices[Int(random.below(Int64(choices.count)))] }
    func some(_ count: Int) -> [String] { Set((0..<count).map { _ in pick(nodes) }).sorted() }
    // A client goes with its server, so that both sides get requests.
    func partition(_ side: [String]) -> String {
      "partition " + side.map { "\($0) to_\($0)" }.joined(separator: " ") + " | rest"
    }
    var lines = ["nodes " + nodes.joined(separator: " ")]
    lines += nodes.map { "client to_\($0) near \($0) timeout 200ms" }
    lines += [settings, "link all 5ms jitter 3ms dup 2%"]
    lines += nodes.map { "clock \($0) drift \(pick([-1, 0, 1]) * maxDriftPPM)ppm" }
    for time in stride(from: 300, to: 6_000, by: 20) {
      let request = pick([
        "read k\(time / 1_000)", "read k\(time / 1_000)", "write k\(time / 1_000) v\(time)",
      ])
      lines.append("\(time)ms op to_\(pick(nodes)) \(request)")
      guard time % 400 == 0 else { continue }
      let node = pick(nodes)
      let fault = pick([
        partition(some(2)), partition([node]),
        "cut \(node)-\(pick(nodes.filter { $0 != node }))", "freeze \(node) for 300ms",
        "crash \(node)\n\(time + pick([1, 300]))ms restart \(node)",
      ])
      lines += ["\(time)ms heal", "\(time)ms \(fault)"]
      // The worst case for a lease is a leader whose clock slows down just as it's cut off.
      lines.append("\(time)ms clock \(node) drift -\(maxDriftPPM)ppm")
      lines.append("\(time + 399)ms clock \(node) drift \(maxDriftPPM)ppm")
      if changesMembership {
        let change = "\(pick(["add", "add", "remove"])) \(some(3).joined(separator: " "))"
        lines.append("\(time + pick([-15, -5, 5, 250]))ms op to_\(pick(nodes)) \(change)")
      }
    }
    return lines.joined(separator: "\n")
  }
}
