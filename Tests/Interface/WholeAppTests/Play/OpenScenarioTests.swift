import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Stage
import Stories
import Systems
import TUI
import Testing

@testable import App

/// Reading a scenario file, and playing it.
@Suite struct OpenScenarioTests {
  private static let relay = """
    title "Relay"
    description "X tells Y,"
    description "and Y tells Z."
    system lamport-clocks
    nodes X Y Z
    set senders 0
    link all 100ms
    at 1s op X tell Y
    at 2s op Y tell Z
    open at 500ms
    expect at 1500ms Z.lamport == 0  # not yet
    expect Z.vector == [1, 2, 1]
    until 3s
    """

  private func read(_ text: String) throws -> ScenarioFile { try ScenarioFile.read(text, systems: .netsplit) }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `switching the workload on gives free play's run, with exact clocks`(_ name: String) throws {
    let file = try read("system \(name)\nset workload on")
    var freePlay = Scenario(playground: file.scenario.system, seed: 1)
    freePlay.maxClockOffset = .zero
    guard freePlay.hasWorkload else { return #expect(!file.scenario.hasWorkload) }
    #expect(file.scenario == freePlay)
    #expect(file.lines == ["system \(name)", "set workload on"])
  }

  @Test(arguments: ["raft\nnodes A B C", "raft\nclient ann near n2", "voting\nnodes A B C"])
  func `the traffic survives renaming`(_ roster: String) throws {
    let file = try read("system \(roster)\nset workload on\nexpect any(ops)\nuntil 700ms")
    #expect(file.results().map(\.isMet) == [true])
  }

  @Test(arguments: [
    relay, "system raft\nclients none\npicture logs", "system rpc\nseed 4\n1s set workload on",
  ])
  func `a printed file reads back the same`(_ text: String) throws {
    let file = try read(text)
    #expect(try read(file.lines.joined(separator: "\n")) == file)
  }

  @Test(arguments: [
    ("ever(Y.lamport == 2)", true), ("Y.lamport == 2", false), ("at 1s never(Y.lamport == 2)", true),
    ("never(Y.lamport == 2)", false), ("any(events where message contains \"chat#1\")", true),
  ])
  func `an expectation is judged at its own time`(_ condition: String, isMet: Bool) throws {
    let results = try read("expect \(condition)\n\(Self.relay)").results()
    #expect(results.filter { !$0.isMet }.map(\.expectation.line) == (isMet ? [] : [1]))
  }

  @Test(arguments: [
    "title \"Again\"", "source unquoted", "until 4s", "at 4s crash X", "expect at 4s X.up", "expect at",
    "expect", "expect p.up", "expect X.lamport", "expect did(crash)", "picture", "picture Logs",
  ])
  func `a mistake is reported with its line`(_ line: String) {
    #expect(#expect(throws: Diagnostic.self) { try read("\(Self.relay)\n\(line)") }?.line == 14)
  }

  @Test func `a change keeps the later moves, and puts the notes in doubt until it's undone`() throws {
    let file = try read(Self.relay)
    var play = PlayScreen(Session(file.scenario))
    play.preload(file)
    #expect(play.session.now == file.opening?.instant && !play.controller.isPlaying && play.dialog != nil)
    _ = play.update(.escape)
    let scenario = try #require(play.controller.scenarioFile)
    let original = scenario.notes(in: play.session).map(\.text)
    #expect(original.contains("X tells Y, and Y tells Z."))
    #expect(scenario.notes(in: play.session, withholdsAnswers: true).map(\.text) == [original[0]])

    play.perform(SubmitCommand(try play.commandText.parse("cut X>Y")))
    let changed = scenario.notes(in: play.session).map(\.text)
    #expect(!changed.contains(original[0]) && changed[0].contains("[0,1,1]"), "\(changed)")
    play.setPlaying(true)
    play.advance(by: .seconds(10))
    #expect(play.session.now == file.end?.instant && !play.controller.isPlaying)
    #expect(play.status.contains("turned out differently"))
    #expect(scenario.notes(in: play.session).allSatisfy { !$0.isUrgent })

    play.perform(UndoCommand())
    #expect(scenario.notes(in: play.session).map(\.text) == original)
  }

  @Test func `a file opens on its picture, and keeps it when it's saved`() throws {
    let file = try read("system raft\npicture logs\nuntil 10ms")
    var play = PlayScreen(Session(file.scenario))
    play.preload(file)
    #expect(play.controller.picture == PictureChoice("logs"))
    #expect(ScenarioFile(saving: file.run, opening: .start, original: file).picture?.name == "logs")
  }

  @Test func `only a recording may still name a picture by its title`() throws {
    let text = "system raft\npicture Log repair\nuntil 10ms"
    #expect(try ScenarioFile.read(text, systems: .netsplit, isRecorded: true).picture?.name == "log-repair")
    let error = #expect(throws: Diagnostic.self) { try ScenarioFile.read(text, systems: .netsplit) }
    #expect(error?.message.contains("picture log-repair") == true)
  }

  @Test func `a recording keeps the notes`() throws {
    let file = try read(Self.relay)
    let home = AppFlowTests.Home()
    var app = home.sampleApp()
    app.open(file, named: "relay")
    let path = try #require(home.files.listRecordings().first).path
    let (recording, _) = try home.files.readRecording(path, systems: .netsplit)
    let play = PlayScreen(resuming: recording, Session(resuming: try #require(recording.runs.last)), nil)
    let scenario = try #require(play.controller.scenarioFile)
    #expect(scenario.file.lines == file.lines && !scenario.isChanged(in: play.session))
  }

  @Test(arguments: [[], ["door"], ["door", "lamp"]])
  func `the request buttons use the file's keys`(_ keys: [String]) throws {
    let file = try read("system quorum-kv\n" + keys.map { "at 1s op n1 write \($0) 1\n" }.joined())
    let offered = LegalMoves(in: Session(file.scenario)).requests.compactMap { move -> String? in
      if case .call(_, let words) = move.command { words[1].text } else { nil }
    }
    #expect(Set(offered) == Set(keys.isEmpty ? ["price"] : keys))
  }

  @Test func `a recording doesn't credit a scenario's moves to the player`() throws {
    let scenario = try read(Self.relay).scenario
    let play = PlayScreen(resuming: Recording(), Session(scenario), nil)
    #expect(play.controller.storyTracker?.scriptAuthor == .scenario)
    #expect(StoryTracker.ScriptAuthor(ofRecorded: Scenario(playground: scenario.system, seed: 1)) == .learner)
  }
}
