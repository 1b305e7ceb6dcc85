import Checkers
import Engine
import Sessions
import Systems
import Testing
import TUI
import Wording

@testable import App
@testable import Views

@Suite struct HistoryPaneTests {
  /// A read that misses a write which was acknowledged before it, in a run.
  private func session(until seconds: Int64) throws -> Session {
    let schema = try Catalog.netsplit.entry(named: "heartbeat-failover").schema
    let roster = Roster(nodes: schema.description.nodes, clients: schema.description.clients)
    let lines = [
      "1s partition n1 west | n2 n3 east", "3s op west write cart book", "3500ms op east write cart lamp",
      "4s op east read cart", "5s op west read cart",
    ]
    let script = try ScriptText.read(lines, text: CommandText(roster: roster, schema: schema))
    let scenario = Scenario(
      system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1, roster: roster,
      script: script.commands)
    var session = Session(scenario)
    session.advance(by: .seconds(seconds))
    return session
  }

  private func draw(_ world: any World, _ checks: HistoryChecks, _ size: Size, _ theme: Theme) -> Canvas {
    var canvas = Canvas(size)
    HistoryPane(
      world.history, roster: world.roster, now: world.now, verdict: checks.verdict, broken: checks.broken,
      theme: theme, isFocused: false
    ).draw(on: &canvas, in: Rect(size))
    return canvas
  }

  @Test func aHistoryWithoutAnOrderSaysWhyAndWhereItGetsStuck() throws {
    let session = try session(until: 6)
    let world = session.world
    var checks = HistoryChecks()
    checks.follow(session)
    try Golden.look(at: "history-broken", sizes: [Size(78, 12), Size(40, 9)]) {
      draw(world, checks, $0, $1)
    }
  }

  @Test func lookingBackForgetsWhatHasNotHappenedYet() throws {
    var session = try session(until: 6)
    var checks = HistoryChecks()
    checks.follow(session)
    #expect(checks.verdict == "not linearizable")
    session.seek(to: Instant.zero + .seconds(4))
    checks.follow(session)
    #expect(checks.verdict == "linearizable so far")
    #expect(checks.broken == nil)
    session.seek(to: session.end)
    checks.follow(session)
    #expect(checks.verdict == "not linearizable")
  }

  @Test func `a step back finds what a first look finds, and does not look at everything again`() throws {
    let watch = Watch()
    let system = WatchedWorld.entry(try Catalog.netsplit.entry(named: "heartbeat-failover"), watch)
    var play = Play.free(system)
    for number in 0..<24 {
      let client = number % 2 == 0 ? "west" : "east"
      // Two operations have no answer when the run ends.
      if number == 22 { _ = play.run(line: "partition n1 n2 n3 | west east") }
      _ = play.run(line: "op \(client) \(number % 3 == 0 ? "read cart" : "write cart book\(number)")")
      play.session.advance(by: .milliseconds(100))
    }
    var session = play.session
    var checks = HistoryChecks()
    func reads(_ act: () -> Void) -> Int {
      let before = watch.reads
      act()
      return watch.reads - before
    }
    let first = reads { checks.follow(session) }
    for back in 1...8 {
      session.seek(to: play.session.end - .milliseconds(70 * back))
      let again = reads { checks.follow(session) }
      var fresh = HistoryChecks()
      fresh.follow(session)
      #expect(checks.verdict == fresh.verdict && checks.broken?.stuck == fresh.broken?.stuck)
      #expect(again * 3 < first, "\(back) steps back, \(again) of \(first) are read")
    }
  }
}
