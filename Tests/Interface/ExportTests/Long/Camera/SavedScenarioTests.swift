import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

@testable import App

/// Saving a run as a scenario, and opening it again.
@Suite(.long) struct SavedScenarioTests {
  private static let homework = """
    title "Homework"
    description "Only n2 fails."
    source "Problem set 3"
    try "Crash another."
    system raft
    at 200ms crash n2
    open at 100ms
    expect not n2.up
    expect n1.up
    until 300ms

    """

  /// A digest would also cover who made each move.
  private func events(in world: any World) -> [String] {
    (0..<world.traceCount).suffix(400).map { "\($0) \(world.traceEvent($0).time.microseconds)" }
      + ["nodes", "ops"].flatMap { world.rows(of: $0) ?? [] }.map {
        $0.map(\.description).joined(separator: " ")
      }
  }

  /// Checks that the saved file opens at the same moment of the same run.
  @discardableResult
  private func saveAndReopen(_ app: inout App, in studio: Studio) throws -> ScenarioFile {
    let before = try #require(app.play).session
    app.type("export saved.scenario")
    let text = try studio.read("saved.scenario")
    var file = try ScenarioFile.read(text, systems: .netsplit)
    file.title = file.title ?? "Saved"
    app.open(file, named: "saved")
    let after = try #require(app.play).session
    let isSame = after.now == before.now && events(in: after.world) == events(in: before.world)
    let ends = [before, after].map { session in
      var driver = WorldDriver(session.scenario)
      driver.run(session.run.commands, to: Position(before.end))
      return events(in: driver.world)
    }
    let endsSame = ends[0] == ends[1]
    #expect(isSame && endsSame, "\(text)")
    return file
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: ["paxos", "quorum-kv", "queue-server"]))
  func `an experiment reopens as the same run, with its traffic in one line`(_ system: String) throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: system)
    app.type("experiment 1")
    let lines = try saveAndReopen(&app, in: studio).lines
    #expect(!lines.contains { $0.hasPrefix("workload ") || $0.hasPrefix("seed ") }, "\(lines)")
  }

  @Test(arguments: [
    [], ["set servers 3", "seek 300ms", "crash n1", "undo", "crash n2", "seek 500ms", "seek 100ms"],
    // The traffic has a request due at the very moment of these moves.
    ["seek 600ms", "set workload off", "crash n1", "restart n1", "seek 700ms"],
    ["set workload off", "link all 10ms", "fire n1 election", "step", "step", "crash n4", "crash n2"],
  ])
  func `moves keep their order among events and traffic`(_ lines: [String]) throws {
    let studio = try Studio()
    var app = studio.makeApp()
    try app.open(system: "raft")
    for line in lines { app.type(line) }
    try saveAndReopen(&app, in: studio)
  }

  @Test(arguments: [false, true]) func `a file keeps only what's still true`(_ isChanged: Bool) throws {
    let studio = try Studio()
    var app = studio.makeApp()
    let original = try ScenarioFile.read(Self.homework, systems: .netsplit)
    app.open(original, named: "raft")
    app.press("esc")
    guard isChanged else { return #expect(try saveAndReopen(&app, in: studio).lines == original.lines) }
    app.type("crash n1")
    let saved = try saveAndReopen(&app, in: studio)
    #expect(saved.scenario.script.count == 2 && saved.description == nil && saved.title != original.title)
    #expect(saved.expectations.map(\.text) == [original.expectations[0].text])
  }

  @Test func `neither the dialog nor the command replaces a scenario`() throws {
    let studio = try Studio()
    try studio.write(Self.homework, to: "raft.scenario")
    try studio.record(as: "raft.netsplit")
    var app = studio.makeApp()
    try app.open(system: "raft")
    app.press("X left enter")
    #expect(try studio.export("raft.netsplit --to scenario").status == .exited(66))
    #expect(try studio.read("raft.scenario") == Self.homework && studio.fileNames.contains("raft-2.scenario"))
    let part = try studio.export("raft.netsplit --from 300ms --until 500ms --to scenario -o -").output
    #expect(part.contains("open at 300ms") && part.contains("crash leader") && !part.contains("restart"))
  }

  @Test func `a teacher's file is listed, run, checked and proved`() throws {
    let studio = try Studio()
    func netsplit(_ arguments: String) throws -> ProcessRun { try studio.shell("\"$netsplit\" \(arguments)") }
    _ = try studio.shell("mkdir lessons")
    try studio.write(Self.homework, to: "lessons/week-3.scenario")
    #expect(try netsplit("examples week-3").output == Self.homework)
    for arguments in ["run week-3", "check lessons", "prove lessons/*", "export week-3 --to markdown"] {
      #expect(try netsplit(arguments).status == .exited(0), "netsplit \(arguments)")
    }
    try studio.write(Self.homework + "expect n2.up\n", to: "false.txt")
    let proof = try netsplit("prove false.txt")
    #expect(proof.status == .exited(1) && proof.errors.hasPrefix("false.txt:11:"))
    try studio.write(Self.homework + "crash n9\n", to: "lessons/raft.scenario")
    #expect(try netsplit("check lessons").errors.contains("raft.scenario:11:"))
    let list = try netsplit("examples raft")
    #expect(list.output.contains("week-3") && list.errors.contains("raft.scenario"))
  }
}
