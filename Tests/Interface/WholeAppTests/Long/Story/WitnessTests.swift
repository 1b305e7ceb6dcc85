import Engine
import Figures
import Sessions
import Testing

@testable import Stories

/// n1 sends n2 a beat every 730 ms, so that a cut can come and go without losing one.
private struct Beacon: Narrated {
  struct Process: Node {
    typealias Request = Never
    enum Message: NamedKinds { case beat }
    enum Timer: NamedKinds { case beat }

    let isSender: Bool
    static let fields: [NodeField<Self>] = []

    mutating func start(_ io: inout Effects<Self>) {
      if isSender { io.setTimer(.beat, after: .milliseconds(730)) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      io.send(.beat, to: NodeID(1))
      start(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}
  }

  static let description = SystemDescription(
    name: "beacon", version: 1, title: "Beacon", summary: "One node signals another.", sources: [],
    omissions: "answers", nodes: ["n1", "n2"])
  static let parameters: [Parameter<Self>] = []

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Process {
    Process(isSender: id == nodes[0])
  }
  func reconfigure(_ node: inout Process) {}

  static let concerns: [Concern<Self>] = [
    .condition("cut", .stuck, report: cut, recovery: { _, _ in "Recovered." }),
    .condition("down", .stuck, report: down), .condition("frozen", .stuck, report: frozen),
  ]

  private static let missed = Symptom("Missed.", now: "Missing.", witness: .lost("beat", to: [NodeID(1)]))

  private static func cut(_ run: Simulation<Self>) -> Symptom? {
    guard run.link(from: NodeID(0), to: NodeID(1)).isCut else { return nil }
    guard run.link(from: NodeID(1), to: NodeID(0)).isCut else { return missed }
    return Symptom("Severed.", now: "Still severed.", witness: .lost("beat", to: [NodeID(1)]), stage: 1)
  }

  private static func down(_ run: Simulation<Self>) -> Symptom? {
    run.condition(of: NodeID(1)) == .down ? missed.otherwise(fact: "Down.", now: "Still down.") : nil
  }

  private static func frozen(_ run: Simulation<Self>) -> Symptom? {
    guard run.condition(of: NodeID(1)) == .frozen else { return nil }
    return run.node(NodeID(1)).queuedMessageCount == 0
      ? Symptom(fact: "Idle.").asCoping : Symptom(fact: "Behind.")
  }

  static func summary(of run: Simulation<Self>) -> String? { nil }
}

/// A consequence is told once it has happened, while the state says when its condition begins and ends.
@Suite struct WitnessTests {
  private func play(_ moves: String..., for milliseconds: Int) throws -> (
    session: Session, tracker: StoryTracker
  ) {
    let lines = ["system beacon"] + moves.map { "at \($0)" }
    var session = Session(try ScenarioText.read(lines, systems: Catalog([SystemEntry(Beacon.self)])))
    session.advance(by: .milliseconds(milliseconds))
    var tracker = StoryTracker(session.scenario)
    tracker.update(with: session)
    return (session, tracker)
  }

  private func reports(_ tracker: StoryTracker) -> [String] {
    tracker.story.lines.filter { $0.entry.command == nil }.map(\.text)
  }

  @Test func `without a witness, there's neither a consequence nor a recovery`() throws {
    #expect(try reports(play("100ms cut n1>n2", "600ms heal", for: 2_000).tracker) == [])
  }

  @Test func `the witness dates the consequence, and the state dates the condition`() throws {
    let (session, tracker) = try play("100ms cut n1>n2", "2s heal", for: 3_000)
    let problem = try #require(tracker.story.problems.first)
    let witness = session.world.traceEvent(try #require(problem.first.witness))
    #expect(witness.kind == .lost && problem.first.time == witness.time)
    #expect(problem.first.conditionStart == .zero + .milliseconds(100) && problem.end == .zero + .seconds(2))
    #expect(reports(tracker) == ["Missed.", "Recovered."])
  }

  @Test func `a witness from an earlier occurrence doesn't count`() throws {
    let run = try play("100ms cut n1>n2", "850ms heal", "950ms cut n1>n2", for: 1_400)
    #expect(reports(run.tracker) == ["Missed.", "Recovered."])
  }

  @Test func `a message that was lost just before the move doesn't count`() throws {
    let run = try play("100ms link n1>n2 loss 100%", "780ms cut n1>n2", for: 1_400)
    #expect(reports(run.tracker) == [])
  }

  @Test func `a witness stands for as long as the state does`() throws {
    let (session, tracker) = try play("100ms cut n1>n2", "1s crash n1", for: 9_000)
    #expect(reports(tracker) == ["Missed."] && tracker.story.ending(in: session.world).last == "Missing.")
  }

  @Test func `a fault that changes what a symptom says needs a new witness`() throws {
    // One beat is lost before the second cut, and the next is sent at 1,460 ms.
    let before = try play("100ms cut n1>n2", "1s cut n2>n1", for: 1_400)
    #expect(reports(before.tracker) == ["Missed."])
    #expect(!before.tracker.story.ending(in: before.session.world).contains("Still severed."))
    let after = try play("100ms cut n1>n2", "1s cut n2>n1", for: 2_000)
    #expect(after.tracker.story.ending(in: after.session.world).last == "Still severed.")
  }

  @Test func `a fact is followed by its consequence, and rewinding takes that back`() throws {
    var (session, tracker) = try play("100ms crash n2", for: 1_000)
    #expect(reports(tracker) == ["Down.", "Missed."] && tracker.story.problems.count == 1)
    #expect(tracker.story.ending(in: session.world).last == "Missing.")
    session.seek(to: .zero + .milliseconds(500))
    tracker.update(with: session)
    #expect(reports(tracker) == ["Down."] && tracker.story.ending(in: session.world).last == "Still down.")
    // In this branch, the beat is never sent.
    try session.submit(.fault(.crash(NodeID(0), .plain)))
    session.advance(by: .seconds(1))
    tracker.update(with: session)
    #expect(reports(tracker) == ["Down."] && tracker.story.ending(in: session.world).last == "Still down.")
  }

  @Test func `it's news when the system stops coping`() throws {
    #expect(try reports(play("100ms freeze n2", for: 2_000).tracker) == ["Idle.", "Behind."])
  }
}
