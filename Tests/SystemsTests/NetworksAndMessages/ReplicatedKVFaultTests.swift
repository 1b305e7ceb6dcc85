import Engine
import Testing
import Wording

@Suite struct ReplicatedKVFaultTests {
  /// A write at 100 ms: n2 hands it on, n1 copies it to both from 121 ms on.
  private let write = "100ms op user write greeting bye\n"
  private let nodes = ["n1", "n2", "n3"]

  @Test func aDamagedCopyIsNoticedAndCopiedAgain() throws {
    let end = try play("replicated-kv", write + "130ms corrupt n1>n3 replicate#1", until: "5s")
    #expect(end.violations == [], "\(end.story)")
    for node in nodes { #expect(end.field(node, "values") == greeting("bye"), "\(end.story)") }
    let losses = (0..<end.traceCount).compactMap { end.traceLine($0).loss }
    #expect(losses == [.damaged])
  }

  @Test func aDamagedCopyThatNobodyNoticesBreaksThePromise() throws {
    let end = try play(
      "replicated-kv", "set checksum off\n" + write + "130ms corrupt n1>n3 replicate#1", until: "5s")
    #expect(end.violations.count == 1, "\(end.story)")
    #expect(end.field("n3", "values") != greeting("bye") && end.field("n1", "values") == greeting("bye"))
  }

  @Test(arguments: ["110ms corrupt n2>n1 forward#1", "100500us corrupt user>n2 write#1"])
  func aDamagedWriteThatNobodyNoticesIsAcknowledgedAndLost(_ fault: String) throws {
    let off = try play("replicated-kv", "set checksum off\n" + write + fault, until: "5s")
    #expect(off.history[0].status == .ok && off.rows(of: "lost_acked")?.count == 1, "\(off.story)")
    let on = try play("replicated-kv", write + fault, until: "5s")
    #expect(on.rows(of: "lost_acked")?.count == 0, "\(on.story)")
  }

  @Test func aDamagedAnswerThatNobodyNoticesIsReadAsItCame() throws {
    let script = "100ms op user read greeting\n101500us corrupt n2>user reply#1"
    let off = try play("replicated-kv", "set checksum off\n" + script, until: "5s")
    #expect(off.history[0].output != .text("hello") && off.history[0].status == .ok, "\(off.story)")
    let on = try play("replicated-kv", script, until: "5s")
    #expect(on.history[0].output == .text("hello") && on.history[0].attempts == 2, "\(on.story)")
  }

  @Test(arguments: [
    "n2>n1 forward#1", "n1>n2 replicate#1", "n1>n3 replicate#1", "n2>n1 ack#1", "n3>n1 ack#1",
    "user>n2 write#1", "n1>user reply#1", "user>n2 read#1", "n2>user reply#1",
  ])
  func everyKindOfMessageHasADamagedForm(_ message: String) throws {
    let end = try play("replicated-kv", "corrupt \(message)\n" + write + "1s op user read k", until: "5s")
    let notes = (0..<end.traceCount).map(end.traceLine).filter {
      $0.text.hasPrefix("\(message) is corrupted: ")
    }
    let note = try #require(notes.first, "\(end.story)")
    let said = note.text.dropFirst("\(message) is corrupted: ".count)
    #expect(said.split(separator: " became ").count == 2)
    #expect(Set(said.split(separator: " became ")).count == 2, "it says something else: \(note.text)")
  }

  /// n3 has just written the entry when it crashes.
  private let torn = "150ms crash n3 torn\n1s restart n3"

  @Test func aTornEntryIsCutOffAtPowerOnAndCopiedAgain() throws {
    let end = try play("replicated-kv", write + torn, until: "5s")
    #expect(end.violations == [] && end.field("n3", "values") == greeting("bye"), "\(end.story)")
    #expect(end.story.contains("discards greeting=b, a torn write"), "\(end.story)")
  }

  @Test func aTornEntryThatIsTakenForWholeBreaksThePromise() throws {
    let end = try play(
      "replicated-kv", "set checksum off\n" + write + "150ms crash n3 torn\n151ms restart n3", until: "170ms")
    #expect(end.violations.count == 1, "\(end.story)")
    #expect(end.field("n3", "values") == greeting("b"), "\(end.story)")
  }

  @Test func aCrashWhileNothingIsWrittenTearsNothing() throws {
    let end = try play(
      "replicated-kv", write + "1s op n3 read greeting\n1500ms crash n3 torn\n2s restart n3", until: "5s")
    #expect(
      !end.story.contains("a torn write") && end.field("n3", "values") == greeting("bye"), "\(end.story)")
  }

  @Test func anEntryThatWasNotSyncedIsGoneAndCopiedAgain() throws {
    let end = try play(
      "replicated-kv", write + "150ms crash n3 unsynced\n1s restart n3", until: "1s")
    #expect(end.field("n3", "values") == greeting("hello"), "\(end.story)")
    let later = try play("replicated-kv", write + "150ms crash n3 unsynced\n1s restart n3", until: "5s")
    #expect(later.field("n3", "values") == greeting("bye"), "\(later.story)")
  }

  @Test(arguments: [
    (
      "ping-stream", "corrupt n1>n2 number#1",
      "ping-stream can't corrupt n1>n2 number#1: drop or duplicate it instead"
    ),
    (
      "ping-stream", "crash n1 torn",
      "ping-stream doesn't model torn writes: use crash n1, alone or with wipe or unsynced"
    ),
  ])
  func aSystemWithoutSuchAFaultRefusesItWithTheReason(_ system: String, _ line: String, _ reason: String)
    throws
  {
    let world = try play(system, until: "50ms")
    let digest = world.digest
    let command = try CommandText(roster: world.roster).parse(line)
    var applied = world
    let error = #expect(throws: CommandError.self) { try applied.apply(command, by: .learner) }
    #expect(error?.sentence(in: world.roster) == reason && applied.digest == digest)
    applied.replay(command, by: .script)
    #expect(applied.traceLine(applied.traceCount - 1).refusal == error)
    // A file that asks for it is refused before anything is played.
    let refusal = #expect(throws: Diagnostic.self) {
      try CommandText(roster: world.roster, schema: world.schema).parse(line)
    }
    #expect(refusal?.message == reason)
  }
}
