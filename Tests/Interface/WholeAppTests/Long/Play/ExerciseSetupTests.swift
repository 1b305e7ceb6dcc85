import Engine
import Lessons
import Sessions
import Stories
import Systems
import Testing

@testable import App

/// What it takes to set up a textbook's exercise, and to trust what comes out.
@Suite struct ExerciseSetupTests {
  private func read(_ text: String) throws -> ScenarioFile {
    try ScenarioFile.read("system " + text.replacing("; ", with: "\n"), systems: .netsplit)
  }

  private func story(_ text: String) throws -> String {
    let run = try read(text).run
    return StoryTracker(telling: run, endingIn: WorldDriver(playing: run).world).entries.map(\.text).joined()
  }

  private static let elected = "raft; nodes A B C; 1ms fire B election"

  @Test(arguments: [
    (elected, "90ms crash leader; 900ms restart leader", "90ms crash B; 900ms restart B"),
    (elected, "90ms freeze leader; 900ms thaw leader", "90ms freeze B; 900ms thaw B"),
    (elected, "90ms partition leader | rest; 90ms heal", "90ms partition B | rest; 90ms heal"),
    (elected, "every 50ms until 100ms cut leader>A", "every 50ms until 100ms cut B>A"),
    (
      elected, "140ms crash leader; 50ms isolate B; 70ms fire C election",
      "140ms crash C; 50ms isolate B; 70ms fire C election"
    ),
    ("primary-backup", "5ms crash leader; 5ms crash backup", "5ms crash n1; 5ms crash n2"),
    ("bank-broadcast", "5ms op leader deposit", "5ms op n1 deposit"),
    ("gfs", "crash leader", "crash master"),
  ])
  func `a role stands for the node that has it then`(_ setup: String, roles: String, names: String) throws {
    #expect(try read("\(setup); \(roles)").lines == read("\(setup); \(names)").lines)
  }

  @Test func `a typed command can name the leader`() throws {
    let file = try read("\(Self.elected); open at 90ms; until 100ms")
    var play = PlayScreen(Session(file.scenario))
    play.preload(file)
    play.perform(try CommandParser(play).parse("crash leader"))
    #expect(play.session.branches.commands.map(\.content) == [.fault(.crash(NodeID(1), .plain))])
    #expect(throws: Diagnostic.self) { try CommandParser(play).parse("crash leader") }
  }

  @Test(arguments: [
    ("raft; 2ms crash leader", "no leader at 2 ms"), ("raft; 2ms crash follower", "more than one follower"),
    ("kafka; 2ms crash leader", "more than one leader"), ("crdt; crash leader", "no leader role"),
    ("raft; 2s crash leader; until 1s", "after the end"), ("paxos; crash leader", "name a node"),
    ("two-phase-commit; 1s op ana return lots", "not a valid request"),
    ("mutual-exclusion; 1s op p1 enter 0", "1 to 99999"),
    ("bank-broadcast; 1s set broadcast fifo", "can't change mid-run"),
    ("raft; 1s crash west wipe", "has no disk"), ("raft; 1s slow west 3", "is a client"),
  ])
  func `an impossible move is reported with its line`(_ text: String, message: String) {
    let error = #expect(throws: Diagnostic.self) { try read(text) }
    #expect(error?.line == 2 && error?.message.contains(message) == true, "\(error?.message ?? "")")
  }

  @Test(arguments: [
    ("caption n1.up # why;   and zzz;   -> pause \"A\"", 3, 7),
    ("caption zzz;   and n1.up;   -> pause \"A\"", 2, 9),
    ("caption n1.up;   and n2.up;   -> zzz \"A\"", 4, 5), ("caption at 1s;   -> zzz \"A\"", 3, 5),
    ("expect n1.up; or n2.up; or zzz", 4, 4),
  ])
  func `an error in a continued statement is reported where it is`(_ text: String, line: Int, column: Int) {
    let error = #expect(throws: Diagnostic.self) { try read("primary-backup; " + text) }
    #expect(error?.line == line && error?.column == column)
  }

  @Test func `a recording with an impossible move keeps its notes`() throws {
    var recording = Recording()
    recording.scenarioFileLines = ["title \"Old\"", "system raft", "1s crash west wipe"]
    #expect(OpenScenario(in: recording, of: try read("raft").scenario.system) != nil)
  }

  @Test(arguments: [
    "raft; nodes leader B C; 1ms fire B election; 90ms crash leader; expect B.up",
    "quorum-kv; nodes X Y; 1ms op X write k 7; expect n == 2 and any(ops where status == ok)",
    "bank-broadcast; nodes X Y; 1ms op Y deposit; expect X.balance == 1100 and Y.balance == 1100",
    "bank-broadcast; set broadcast causal; 1ms op n2 deposit; 2ms op n2 interest; 450ms op n3 deposit; "
      + "expect n1.causal_vector == [0, 2, 0] and n3.causal_vector == [0, 2, 1]",
  ])
  func `an exercise has the expected answer`(_ text: String) throws {
    #expect(try read("\(text); until 500ms").results().map(\.isMet) == [true])
  }

  @Test func `the story says which copy didn't count`() throws {
    let text = try story("quorum-kv; set w 3; crash n2; 1ms op west write k 7; until 1100ms")
    #expect(text.contains("far didn't count toward the quorum"), "\(text)")
  }

  @Test(arguments: ["drop", "hold", "duplicate"], [1, 2])
  func `the story doesn't act on a message that hasn't been sent`(_ verb: String, number: Int) throws {
    let text = try story("bank-broadcast; 1ms op n2 deposit; 9ms \(verb) n2>n1 update#\(number); until 50ms")
    #expect(text.contains("arranged to \(verb)") == (number == 2), "\(text)")
  }
}
