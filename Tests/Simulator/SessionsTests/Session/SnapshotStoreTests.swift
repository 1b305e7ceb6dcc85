import Engine
import Sampling
import Testing

@testable import Sessions

/// Snapshots save work, and never change a run.
@Suite struct SnapshotStoreTests {
  private static func time(_ seconds: Int) -> Instant { .zero + .seconds(seconds) }

  private func play(seconds: Int) throws -> Session {
    var session = Session(try Scripts.scenario(Scripts.busy))
    session.advance(by: .seconds(seconds))
    return session
  }

  private func expectFreshRun(_ session: Session, at location: SourceLocation = #_sourceLocation) {
    #expect(
      session.worldAtEnd.digest == WorldDriver(playing: session.run).world.digest, sourceLocation: location)
  }

  @Test func `each branch gets only its own snapshots back`() throws {
    var session = try play(seconds: 4)
    // The third move makes the same branch as the first, but a shorter one.
    for (second, move, length) in [(2, "crash n1", 3), (1, "crash n2", 2), (2, "crash n1", 1)] {
      if length == 1 { while session.undo() { expectFreshRun(session) } }
      session.seek(to: Self.time(second))
      try session.submit(session.commandText.parse(move))
      session.advance(by: .seconds(length))
    }
    while session.undo() { expectFreshRun(session) }
    #expect(session.end == Self.time(4))
    while session.redo() { expectFreshRun(session) }
    #expect(session.end == Self.time(3))
  }

  @Test(arguments: [0, 1, 3])
  func `a session reuses only the past that it shares with another`(second: Int) throws {
    let other = try play(seconds: 2)
    var run = Run(name: "main", scenario: other.scenario)
    run.submit(try other.commandText.parse("crash n1"), at: Position(Self.time(second)))
    run.extend(to: Position(Self.time(second + 1)))
    expectFreshRun(Session(resuming: run, reusing: other))
    expectFreshRun(Session(resuming: other.run, reusing: Session(resuming: run)))
  }

  @Test(arguments: [1, 7, 500])
  func `a run that's replayed in slices is the same run`(maxEvents: Int) throws {
    var original = try play(seconds: 1)
    try original.submit(original.commandText.parse("crash n1"))
    original.advance(by: .seconds(1))
    var session = Session(original.scenario)
    while !session.replayMore(of: original.run, maxEvents: maxEvents) {}
    #expect(session.world.digest == original.world.digest && session.markers.all == original.markers.all)
  }

  @Test(.long)
  func `a stretch that was thinned out gets its snapshots back`() throws {
    var session = try play(seconds: 1)
    // This takes far more snapshots than the budget has room for.
    let spacing = max(SnapshotStore.minInterval, session.world.eventCount)
    _ = session.advance(to: Self.time(86_400), maxEvents: 1_000 * spacing)
    #expect(session.snapshots.all.count <= 600)
    for second in [37, 113, 291] {
      session.seek(to: Self.time(second))
      let snapshot = session.snapshots.last { $0.world.now <= session.now }
      #expect(session.world.eventCount - snapshot.world.eventCount <= spacing)
    }
  }
}
