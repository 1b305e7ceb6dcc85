import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

@Suite struct SessionTests {
  private func session(_ text: String = Scripts.heartbeat) throws -> Session {
    Session(try Scripts.scenario(text), observer: CountingObserver())
  }

  private func submit(_ line: String, to session: inout Session) throws {
    try session.submit(session.commandText.parse(line))
  }

  @Test func `running the same scenario twice gives the same digest`() throws {
    let run = Run(
      name: "a", scenario: try Scripts.scenario(Scripts.heartbeat), branches: Branches(end: at(5_000)))
    let world = WorldDriver(playing: run).world
    #expect(stateDump(WorldDriver(playing: run).world) == stateDump(world))
    var reseededRun = run
    reseededRun.scenario.seed = 22
    #expect(WorldDriver(playing: reseededRun).world.digest != world.digest)
  }

  @Test(.long, arguments: [Scripts.heartbeat, Scripts.busy])
  func `seeking from any point gives the same state as a fresh run`(_ text: String) throws {
    var session = try session(text)
    session.advance(by: .seconds(3))
    var random = Random(seed: 1, stream: "seek")
    for _ in 0..<30 {
      let instant = Instant(microseconds: random.below(31) * 100_000)
      session.seek(to: instant)
      var freshPlayback = WorldDriver(session.scenario)
      freshPlayback.run([], to: Position(instant))
      #expect(stateDump(session.world) == stateDump(freshPlayback.world), "\((instant - .zero).text)")
    }
    session.seek(to: Instant.zero + .seconds(60))
    #expect(session.now == Instant.zero + .seconds(3), "seeking stops at the latest moment")
  }

  @Test(.long, arguments: [Scripts.heartbeat, Scripts.busy])
  func `stepping back reverses a step at every position`(_ text: String) throws {
    var session = try session(text)
    var states = [stateDump(session.world)]
    while session.now < Instant.zero + .milliseconds(text == Scripts.busy ? 900 : 3_000), session.step() {
      states.append(stateDump(session.world))
      if states.count % 10 == 0 {
        #expect(session.stepBack() == true)
        #expect(stateDump(session.world) == states[states.count - 2])
        #expect(session.step() == true)
        #expect(stateDump(session.world) == states[states.count - 1])
      }
    }
    #expect(states.count > 60)
    for expected in states.dropLast().reversed() {
      #expect(session.stepBack() == true)
      guard stateDump(session.world) == expected else {
        Issue.record("wrong state after stepping back to event \(session.world.eventCount)")
        return
      }
    }
    #expect(session.stepBack() == false, "there is nothing before the start")
    for expected in states.dropFirst() {
      #expect(session.step() == true)
      guard stateDump(session.world) == expected else {
        Issue.record("wrong state after stepping forward to event \(session.world.eventCount)")
        return
      }
    }
  }

  @Test func `stepping stops at commands in both directions`() throws {
    var session = Session(
      try Scripts.scenario("seed 1\n1s crash n3\n1500ms op user write cart book", of: "replicated-kv"),
      observer: CountingObserver())
    var forwardTimes: [Instant] = []
    while session.now < Instant.zero + .milliseconds(1_600), session.step() {
      forwardTimes.append(session.now)
    }
    #expect(
      forwardTimes.starts(with: [1_000_000, 1_500_000].map(Instant.init(microseconds:))), "\(forwardTimes)")
    var backwardTimes: [Instant] = []
    while session.stepBack() { backwardTimes.append(session.now) }
    #expect(backwardTimes == forwardTimes.dropLast().reversed() + [.zero], "\(backwardTimes)")
  }

  @Test func `stepping back stops at the start, even after an undo`() throws {
    var session = try session()
    let initialState = stateDump(session.world)
    try submit("op west write a b", to: &session)
    session.advance(by: .milliseconds(300))
    #expect(session.undo() == true)
    _ = session.step()
    while session.stepBack() {}
    #expect(stateDump(session.world) == initialState)
    session.observeFromStart(with: CountingObserver())
    while session.stepBack() {}
    #expect(stateDump(session.world) == initialState)
  }

  @Test func `a command at the start survives stepping back and seeking`() throws {
    var session = try session()
    try submit("crash n3", to: &session)
    let state = stateDump(session.world)
    _ = session.step()
    #expect(session.stepBack() == true)
    #expect(stateDump(session.world) == state)
    session.advance(by: .seconds(1))
    session.seek(to: .zero)
    #expect(stateDump(session.world) == state)
    #expect(session.world.nodes[2].condition == .down)
  }

  @Test func `a command in the past forks the run, and one undo restores the old branch`() throws {
    var session = try session()
    session.advance(by: .seconds(2))
    try submit("crash n2", to: &session)
    session.advance(by: .seconds(1))
    try submit("restart n2", to: &session)
    session.advance(by: .seconds(2))
    let originalEndState = stateDump(session.world)
    let originalRun = session.run
    session.seek(to: Instant.zero + .milliseconds(2_500))
    #expect(!session.isAtLatest)
    try submit("crash n3", to: &session)
    #expect(session.isAtLatest && session.run.commands.count == 2)
    session.advance(by: .seconds(4))
    let forkEndState = stateDump(session.world)
    let forkedRun = session.run
    #expect(session.undo() == true)
    #expect(session.run.commands == originalRun.commands && session.run.end == originalRun.end)
    #expect(
      session.now == Instant.zero + .milliseconds(2_500), "the playhead is where the command was undone")
    session.seek(to: session.end)
    #expect(stateDump(session.world) == originalEndState)
    #expect(session.redo() == true)
    #expect(session.run == forkedRun)
    session.seek(to: session.end)
    #expect(stateDump(session.world) == forkEndState)
  }

  @Test func `a bookmark ends at the playhead and can be replayed with another setting`() throws {
    var session = try session()
    session.advance(by: .seconds(3))
    try submit("op west write cart late", to: &session)
    session.advance(by: .seconds(1))
    let endState = stateDump(session.world)
    session.bookmark("alone")
    session.seek(to: Instant.zero + .seconds(2))
    session.bookmark("early")
    let alone = try #require(session.bookmark(named: "alone"))
    let early = try #require(session.bookmark(named: "early"))
    #expect(stateDump(WorldDriver(playing: alone).world) == endState)
    #expect(early.commands == [] && early.end.instant == Instant.zero + .seconds(2))
    let rule = try session.commandText.parse("set rule majority")
    let majority = Session.makeReplay(of: alone, named: "majority", with: rule)
    #expect(majority.commands == alone.commands && majority.scenario.seed == alone.scenario.seed)
    let world = WorldDriver(playing: majority).world
    let originalWorld = WorldDriver(playing: alone).world
    #expect(world.parameters.first { $0.name == "rule" }?.value == .text("majority"))
    #expect(world.now == alone.end.instant && world.digest != originalWorld.digest)
    // Switching back to the original rule replaces the setting instead of adding another.
    let revertedRun = Session.makeReplay(
      of: majority, named: "again", with: try session.commandText.parse("set rule alone"))
    #expect(revertedRun.scenario.script.filter { $0.content == rule } == [])
  }

  @Test func `opening a run replays it to its end and adds it to the recording`() throws {
    var session = try session()
    session.advance(by: .seconds(1))
    session.bookmark("before")
    let text = CommandText(roster: session.scenario.roster)
    let scenario = try Scripts.scenario(Scripts.heartbeat)
    // The first command executes partway through the events of the first instant.
    let commands = [
      Timed(at(0, 1), try text.parse("crash n3")), Timed(at(1_000), try text.parse("restart n3")),
      Timed(at(1_200, 1), try text.parse("op west read cart")),
    ]
    let run = Run(
      name: "other", scenario: scenario, branches: Branches(commands: commands, end: at(2_000)))
    session.open(run, observer: CountingObserver())
    let expected = WorldDriver(playing: run, observer: CountingObserver())
    #expect(stateDump(session.world) == stateDump(expected.world))
    #expect(session.observer as? CountingObserver == expected.observer as? CountingObserver)
    session.finish()
    let lines = [RecordingText.header] + session.takeLines()
    let recording = try RecordingText.read(lines.joined(separator: "\n") + "\n", systems: .netsplit).recording
    #expect(recording.runs.map(\.name) == ["main", "other"])
    let parsedBookmark = try #require(recording.bookmarks.first)
    let bookmark = session.bookmarks[0]
    #expect(
      parsedBookmark.commands == bookmark.commands && parsedBookmark.end == bookmark.end
        && recording.bookmarks.count == 1)
    #expect(parsedBookmark.scenario.script == bookmark.scenario.script)
    #expect(parsedBookmark.scenario.roster == bookmark.scenario.roster)
    #expect(
      recording.runs[1].digest == RunDigest(of: expected.world) && recording.runs[1].commands == commands)
  }

  @Test func `an observer sees every event and command exactly once`() throws {
    var session = try session()
    session.advance(by: .seconds(1))
    try submit("op west write cart a", to: &session)
    session.advance(by: .seconds(2))
    let observer = try #require(session.observer as? CountingObserver)
    #expect(observer.gapCount == 0 && observer.eventCount == session.world.eventCount)
    let commandCount = (0..<session.world.traceCount).count { session.world.traceKind($0) == .command }
    #expect(observer.callCount == 1 + observer.eventCount + commandCount)
    session.seek(to: Instant.zero + .milliseconds(500))
    session.seek(to: session.end)
    #expect(
      session.observer as? CountingObserver == observer, "seeking back and forth doesn't repeat any events")
    session.observeFromStart(with: CountingObserver())
    #expect(session.observer as? CountingObserver == observer, "an observer added later sees the whole run")
  }

  @Test func `an observer can pause playback at a specific event`() throws {
    var session = Session(
      try Scripts.scenario(Scripts.heartbeat), observer: CountingObserver(pauseAtEvent: 30))
    #expect(session.advance(by: .milliseconds(100)) == true)
    #expect(session.advance(by: .seconds(10)) == false)
    #expect(session.world.eventCount == 30)
    #expect(session.advance(by: .milliseconds(500)) == true)
  }

  @Test func `stepping doesn't advance time when nothing is scheduled`() throws {
    var session = Session(try Scripts.scenario("2s crash n2", of: "udp-and-tcp"))
    while session.step() {}
    #expect(session.now == Instant.zero + .seconds(2), "the crash is the last thing scheduled")
    let endState = stateDump(session.world)
    #expect(session.step() == false)
    #expect(stateDump(session.world) == endState)
    #expect(session.stepBack() == true)
    #expect(session.now < Instant.zero + .seconds(1))
  }

  @Test func `a rejected command leaves the run unchanged`() throws {
    var session = try session()
    _ = session.takeLines()
    let before = stateDump(session.world)
    #expect(throws: CommandError.isUp(NodeID(0))) { try session.submit(.fault(.restart(NodeID(0)))) }
    #expect(session.run.commands == [] && session.takeLines() == [] && stateDump(session.world) == before)
    #expect(session.undo() == false)
  }
}

/// Tests the ordering of events and commands that happen at the same instant.
@Suite struct EqualInstantTests {
  /// n1 sends a heartbeat every 200 ms, so several events coincide at 1 s.
  private let script = "seed 1\n1s crash n3\n1s/1 op west write a first"

  @Test func `a scripted command executes after the number of events in its position`() throws {
    let run = Run(name: "a", scenario: try Scripts.scenario(script), branches: Branches(end: at(1_000)))
    let world = WorldDriver(playing: run).world
    let lines = (0..<world.traceCount).map(world.traceView).filter { $0.time == Instant.zero + .seconds(1) }
    let kinds = lines.map(\.kind)
    #expect(kinds.first == .timer, "\(lines.map(\.text))")
    let write = try #require(lines.firstIndex { $0.text.hasPrefix("op west write") })
    let crash = try #require(lines.firstIndex { $0.text == "crash n3" })
    #expect(kinds[..<write].filter { $0 == .timer }.count == 1 && write < crash && crash == lines.count - 1)
  }

  @Test(.timeLimit(.minutes(1)))
  func `a position with too high an event count comes after all its instant's events`() throws {
    let text = "seed 1\n1s/99 crash n3\n1050ms/7 crash n2"
    let run = Run(name: "a", scenario: try Scripts.scenario(text), branches: Branches(end: at(1_060, 5)))
    let world = WorldDriver(playing: run).world
    let crashes = (0..<world.traceCount).map(world.traceView).filter { $0.text.hasPrefix("crash") }
    #expect(crashes.map(\.time.microseconds) == [1_000_000, 1_050_000])
    let previousRecord = (0..<crashes[0].index).map(world.traceView).last
    #expect(
      previousRecord?.time == Instant.zero + .seconds(1) && world.now == Instant.zero + .milliseconds(1_060))
  }

  @Test func `a user command replays after a scripted command at the same instant`() throws {
    var session = Session(try Scripts.scenario(script))
    session.advance(by: .seconds(1))
    #expect(session.world.eventsAtNow > 0 && session.world.nodes[2].condition == .down)
    try session.submit(.fault(.restart(NodeID(2))))
    let expectedState = stateDump(session.world)
    #expect(stateDump(WorldDriver(playing: session.run).world) == expectedState)
    session.advance(by: .seconds(1))
    session.seek(to: Instant.zero + .seconds(1))
    #expect(stateDump(session.world) == expectedState)
  }

  @Test func `commands at the same instant keep their order, and undo removes the last`() throws {
    var session = Session(try Scripts.scenario("seed 1"))
    session.advance(by: .milliseconds(1_050))
    for line in ["fire n1 heartbeat", "crash n2", "restart n2", "fire n2 promote"] {
      try session.submit(session.commandText.parse(line))
    }
    let expectedState = stateDump(session.world)
    #expect(stateDump(WorldDriver(playing: session.run).world) == expectedState)
    _ = session.step()
    #expect(session.now == Instant.zero + .milliseconds(1_050), "a fired timer runs at the same instant")
    #expect(session.undo() == true)
    #expect(session.world.nodes[1].condition == .up && session.world.eventsAtNow == 0)
    #expect(session.undo() == true)
    #expect(session.world.nodes[1].condition == .down)
    #expect(session.redo() == true)
    #expect(session.redo() == true)
    #expect(stateDump(session.world) == expectedState)
  }
}
