import Engine
import Testing

@testable import Sessions

/// Tests sessions in which the user chooses the order of message delivery.
@Suite struct ManualSchedulingRunTests {
  private static func session() throws -> Session {
    Session(
      try Scripts.scenario(
        """
        seed 7
        nodes n1 n2 n3
        client c near n2
        client d near n3
        set scheduling manual
        at 100ms op c write greeting "book"
        at 100ms op d write greeting "lamp"
        """, of: "replicated-kv"))
  }

  /// Repeatedly delivers the waiting message that `choose` picks, until none are left.
  private static func play(_ choose: ([MessageSnapshot]) -> MessageSnapshot) throws -> Session {
    var session = try session()
    session.advance(by: .milliseconds(300))
    for _ in 0..<200 {
      let waitingMessages = session.world.inFlightMessages.filter(\.isAwaitingDelivery)
      guard !waitingMessages.isEmpty else { break }
      try session.submit(.fault(.deliver(choose(waitingMessages).name)))
      session.advance(by: .milliseconds(50))
    }
    return session
  }

  private static func values(_ session: Session) -> [Value?] {
    session.world.nodes.prefix(3).map { $0.inspection?["values"] }
  }

  @Test func `delivery order changes the outcome, and each order replays exactly`() throws {
    let choices: [([MessageSnapshot]) -> MessageSnapshot] = [{ $0[0] }, { $0[$0.count - 1] }]
    let oldestFirst = try Self.play(choices[0])
    let newestFirst = try Self.play(choices[1])
    #expect(
      Self.values(oldestFirst) != Self.values(newestFirst),
      "\(Self.values(oldestFirst)) \(Self.values(newestFirst))")
    #expect(oldestFirst.world.digest != newestFirst.world.digest)
    for (session, choice) in zip([oldestFirst, newestFirst], choices) {
      let replay = WorldDriver(playing: session.run)
      #expect(replay.world.digest == session.world.digest)
      #expect(try Self.play(choice).world.digest == session.world.digest)
    }
  }

  @Test func `a manual delivery can be undone and redone`() throws {
    var session = try Self.session()
    session.advance(by: .milliseconds(300))
    let waitingMessages = session.world.inFlightMessages.filter(\.isAwaitingDelivery).map(\.name)
    let digest = session.world.digest
    try session.submit(.fault(.deliver(waitingMessages[0])))
    session.advance(by: .zero)
    #expect(session.world.inFlightMessages.filter(\.isAwaitingDelivery).map(\.name) != waitingMessages)
    let didUndo = session.undo()
    #expect(
      didUndo && session.world.inFlightMessages.filter(\.isAwaitingDelivery).map(\.name) == waitingMessages)
    #expect(session.world.digest == digest)
    let didRedo = session.redo()
    #expect(
      didRedo && session.world.inFlightMessages.filter(\.isAwaitingDelivery).map(\.name) != waitingMessages)
  }
}
