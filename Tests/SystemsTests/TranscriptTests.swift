import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TestSupport
import Testing
import Wording

/// Runs a fixed script on each system. `Tests/Golden/runs/SYSTEM.txt` lists the script's commands, what they
/// changed, and the run's digest, which must be the same in every build, process and machine. Only a new
/// version of a system or a deliberate change to the engine may alter it.
@Suite struct TranscriptTests {
  private static let folder = GoldenFile.folder.appending(path: "runs")

  /// The systems that have a script. An unreadable folder is an error, not an empty list of test cases.
  private static func scriptedSystems() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: folder.path())
      .filter { $0.hasSuffix(".script") }.map { String($0.dropLast(".script".count)) }.sorted()
  }

  @Test func `the golden scripts can be read, and each one names a system`() throws {
    let scripted = try Self.scriptedSystems()
    #expect(scripted.count >= 45)
    #expect(Set(scripted).subtracting(Catalog.netsplit.all.map(\.name)).isEmpty)
  }

  @Test(.long, arguments: try scriptedSystems())
  func `a script changes a system as it was written down`(_ system: String) throws {
    let run = try Self.run(of: system)
    let transcript = Transcript(of: run).lines
    #expect(transcript.count <= 60, "nobody reads more")
    try GoldenFile("runs/\(system).txt").check(
      transcript.joined(separator: "\n") + "\n",
      hint: "reproduce: netsplit run \(system) --seed 21 --script Tests/Golden/runs/\(system).script")
  }

  private static func run(of system: String) throws -> Run {
    let lines = try TextFile(reading: folder.appending(path: "\(system).script").path()).lines
    let end = try #require(lines.last?.split(separator: " ").last)
    var reader = ScenarioReader(systems: .netsplit)
    for (index, line) in (["system \(system)", "seed 21"] + lines.dropLast()).enumerated() {
      try reader.read(line, line: index + 1)
    }
    return try Run(
      name: "test", scenario: reader.finish(), branches: Branches(end: Position(parsing: String(end))))
  }
}

/// The commands of a run, and below each of them what changed until the next one.
private struct Transcript {
  private(set) var lines: [String] = []
  private var nodes: [String: [String]] = [:]
  private var isAnswered: Set<Int> = []
  private static let width = 110

  init(of run: Run) {
    var session = Session(resuming: run)
    let commands = run.scenario.script
    let times = Set(commands.map(\.position.instant)).sorted()
    for (index, time) in times.enumerated() {
      let now = commands.filter { $0.position.instant == time }.map { session.text.print($0.content) }
      add("\(seconds(time - .zero))  ", now.joined(separator: "; "))
      session.seek(to: index + 1 < times.count ? times[index + 1] - .microseconds(1) : session.end)
      addChanges(of: session.world)
    }
    lines.append("digest=\(RecordingText.digestText(session.world.digest))")
  }

  private mutating func addChanges(of world: any World) {
    var changes: [String] = []
    for operation in world.history
    where operation.status != .pending && !isAnswered.contains(operation.number) {
      isAnswered.insert(operation.number)
      let answer = operation.output.map { " \(brief($0))" } ?? ""
      changes.append("\(world.roster.name(operation.client)) \(operation.status.text)\(answer)")
    }
    for node in world.nodes where !node.isClient {
      let fields = (node.inspection?.fields ?? []).map { "\($0.name) \(brief($0.value))" }
      let state = [node.condition.rawValue] + fields
      let before = nodes[node.name] ?? []
      let new = state.enumerated().filter { !before.indices.contains($0) || before[$0] != $1 }.map(\.element)
      if !new.isEmpty { changes.append("\(node.name) \(new.joined(separator: ", "))") }
      nodes[node.name] = state
    }
    if !changes.isEmpty { add("     ", changes.joined(separator: " | ")) }
  }

  /// Two lines at most: what is behind them shows in the digest.
  private mutating func add(_ start: String, _ text: String) {
    let room = Self.width - start.count
    lines.append(start + text.prefix(room))
    if text.count > room {
      lines.append(String(repeating: " ", count: start.count) + text.dropFirst(room).prefix(room))
    }
  }
}
