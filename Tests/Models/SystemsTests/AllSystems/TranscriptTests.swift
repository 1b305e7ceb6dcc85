import Engine
import Foundation
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

/// Runs a fixed script on each system. `Tests/Fixtures/Golden/runs/SYSTEM.txt` lists the script's commands,
/// what they changed, and the run's digest, which must be the same in every build, process and machine. Only
/// a new version of a system or a deliberate change to the engine may alter it.
@Suite struct TranscriptTests {
  private static let folder = GoldenFile.folder.appending(path: "runs")

  /// The systems that have a script. An unreadable folder is an error, not an empty list of test cases.
  private static func scriptedSystems() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: folder.path())
      .filter { $0.hasSuffix(".script") }.map { String($0.dropLast(".script".count)) }.sorted()
  }

  @Test func `the golden scripts can be read, and each one names a system`() throws {
    let systems = try Self.scriptedSystems()
    #expect(systems.count >= 45)
    #expect(Set(systems).subtracting(Catalog.netsplit.all.map(\.name)).isEmpty)
  }

  @Test(.long, arguments: try scriptedSystems())
  func `each system's transcript matches its golden file`(_ system: String) throws {
    let run = try Self.run(of: system)
    let transcript = Transcript(of: run).lines
    #expect(transcript.count <= 60, "a longer transcript is too hard to review")
    try GoldenFile("runs/\(system).txt").check(
      transcript.joined(separator: "\n") + "\n",
      hint: "to see it: netsplit run \(system) --seed 21 --script Tests/Fixtures/Golden/runs/\(system).script"
    )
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

/// Lists a run's commands, each followed by what changed before the next one.
private struct Transcript {
  private(set) var lines: [String] = []
  /// Each node's condition and fields as of the previous command.
  private var nodeStates: [String: [String]] = [:]
  private var reportedOperations: Set<Int> = []
  private static let width = 110

  init(of run: Run) {
    var session = Session(resuming: run)
    let commands = run.scenario.script
    let times = Set(commands.map(\.position.instant)).sorted()
    for (index, time) in times.enumerated() {
      let commandTexts = commands.filter { $0.position.instant == time }.map {
        session.commandText.print($0.content)
      }
      add("\(secondsText(time - .zero))  ", commandTexts.joined(separator: "; "))
      session.seek(to: index + 1 < times.count ? times[index + 1] - .microseconds(1) : session.end)
      addChanges(of: session.world)
    }
    lines.append("digest=\(RecordingText.digestText(session.world.digest))")
  }

  private mutating func addChanges(of world: any World) {
    var changes: [String] = []
    for operation in world.history
    where operation.status != .pending && !reportedOperations.contains(operation.number) {
      reportedOperations.insert(operation.number)
      let output = operation.output.map { " \(abbreviated($0))" } ?? ""
      changes.append("\(world.roster.name(operation.client)) \(operation.status.text)\(output)")
    }
    for node in world.nodes where !node.isClient {
      let fields = (node.inspection?.fields ?? []).map { "\($0.name) \(abbreviated($0.value))" }
      let state = [node.condition.rawValue] + fields
      let previousState = nodeStates[node.name] ?? []
      let changedFields = state.enumerated().filter {
        !previousState.indices.contains($0) || previousState[$0] != $1
      }.map(\.element)
      if !changedFields.isEmpty { changes.append("\(node.name) \(changedFields.joined(separator: ", "))") }
      nodeStates[node.name] = state
    }
    if !changes.isEmpty { add("     ", changes.joined(separator: " | ")) }
  }

  /// Appends the text, truncated to two lines. The digest still covers whatever is cut off.
  private mutating func add(_ prefix: String, _ text: String) {
    let availableWidth = Self.width - prefix.count
    lines.append(prefix + text.prefix(availableWidth))
    if text.count > availableWidth {
      lines.append(
        String(repeating: " ", count: prefix.count) + text.dropFirst(availableWidth).prefix(availableWidth))
    }
  }
}
