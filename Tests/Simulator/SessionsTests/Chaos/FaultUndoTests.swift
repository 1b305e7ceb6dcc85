import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

/// Checks that undo and redo restore the exact state for every kind of fault.
@Suite struct FaultUndoTests {
  /// Returns a session in the middle of a write, with n1's messages to n2 and n3 in flight and its retry
  /// timer running, then applies `lines`.
  private func session(after lines: [String]) throws -> Session {
    let scenario = try Scripts.scenario("seed 5\n100ms op user write greeting bye", of: "replicated-kv")
    var session = Session(scenario, observer: CountingObserver())
    session.advance(by: .milliseconds(130))
    for line in lines { try session.submit(session.commandText.parse(line)) }
    return session
  }

  /// Pairs of setup commands and the fault to test.
  static let faults: [([String], String)] = [
    ([], "crash n2"), ([], "crash n2 wipe"), ([], "crash n2 unsynced"), ([], "crash n1 torn"),
    (["crash n2"], "restart n2"), (["crash n1 torn"], "restart n1"), ([], "freeze n2"),
    ([], "freeze n2 for 100ms"), (["freeze n2"], "thaw n2"), ([], "slow n2 10"),
    (["slow n2 10"], "slow n2 1"),
    ([], "fire n1 retry"), ([], "partition n1 | n2 n3"), ([], "partition n1 n2 | n2 n3"), ([], "isolate n3"),
    (["isolate n3"], "isolate n2"), (["partition n1 n2 | n2 n3"], "isolate n2 user"),
    ([], "cut n1>n2"), (["cut n1-n2"], "restore n1>n2"), ([], "cut n1-n2 kind ack"),
    (["cut all kind replicate"], "restore n1>n3 kind replicate"),
    ([], "clog all for 3s"), ([], "clog n2>n1 for 30ms"),
    (["clog all for 3s", "cut all", "partition n1 | rest", "link all 1s"], "heal"),
    ([], "link n1-n2 200ms jitter 5ms loss 1% dup 1% reorder 5%"), ([], "link all uniform 5ms 15ms dup 50%"),
    ([], "link all exponential 10ms"), ([], "link all lognormal 10ms sigma 0.5 loss 10%"),
    ([], "link n2>n1 pareto 1ms alpha 2.5 reorder 20%"), ([], "drop n1>n2 replicate#1"),
    ([], "duplicate n1>n2 replicate#1"), ([], "hold n1>n2 replicate#1"),
    (["hold n1>n2 replicate#1"], "release n1>n2 replicate#1"),
    ([], "deliver n1>n3 replicate#1"), ([], "corrupt n1>n2 replicate#1"),
    (["set checksum off"], "corrupt n1>n2 replicate#1"),
    ([], "corrupt n1>n2 replicate#2"), ([], "clock n2 +400ms"), ([], "clock n1 -2s drift 50ppm"),
    ([], "set checksum off"), ([], "op user read greeting"),
  ]

  @Test(.long, arguments: faults)
  func `one undo reverts a fault and one redo reapplies it`(_ setup: [String], _ line: String) throws {
    var session = try session(after: setup)
    let stateBefore = stateDump(session.world)
    let command = try session.commandText.parse(line)
    try session.submit(command)
    let stateAfter = stateDump(session.world)
    // Redo also executes any events that the command triggers immediately, so the states would differ.
    let hasEventDue = session.world.nextEventTime == session.now
    #expect(stateAfter != stateBefore, "the command has a visible effect")
    session.advance(by: .seconds(5))
    let finalState = stateDump(session.world)
    #expect(session.undo() == true && stateDump(session.world) == stateBefore)
    #expect(session.redo() == true && (hasEventDue || stateDump(session.world) == stateAfter))
    session.seek(to: session.end)
    #expect(stateDump(session.world) == finalState)
    // Replaying the recording produces the same run.
    session.finish()
    let text = ([RecordingText.header] + session.takeLines()).joined(separator: "\n") + "\n"
    let run = try #require(try RecordingText.read(text, systems: .netsplit).recording.runs.last)
    #expect(run.commands.last?.content == command)
    #expect(WorldDriver(playing: run).world.digest == session.world.digest, "\(text)")
  }
}
