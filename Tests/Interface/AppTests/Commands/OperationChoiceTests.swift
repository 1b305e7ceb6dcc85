import Engine
import Systems
import TUI
import Testing

@testable import App

/// The requests that `i` offers, and who sends them.
@Suite struct OperationChoiceTests {
  private func rows(_ play: PlayScreen) throws -> [String] {
    guard case .picker(let picker)? = play.overlay else {
      Issue.record("the picker isn't open")
      return []
    }
    return picker.rows.map(play.line)
  }

  @Test func `without clients, requests go to the selected node`() throws {
    var play = try PlayScreen.free("lamport-clocks")
    _ = play.run(line: "select q")
    play.perform(PickRequestCommand())
    #expect(try rows(play) == ["op q tell p", "op q tell r", "op q lock", "op q "])
    _ = play.run(line: "select p>q")
    play.perform(PickRequestCommand())
    #expect(try rows(play).filter { $0.hasSuffix("lock") } == ["op p lock", "op q lock", "op r lock"])
  }

  @Test func `with every node down, i offers requests or explains why it can't`() throws {
    var clientlessCount = 0
    for system in Catalog.netsplit.all where !system.schema.requests.isEmpty {
      var play = PlayScreen.free(system)
      for name in play.roster.nodes { _ = play.run(line: "crash \(name)") }
      _ = play.update(.character("i"))
      if play.roster.clients.isEmpty {
        clientlessCount += 1
        #expect(play.overlay == nil && play.status.contains("No node is up"), "\(play.status)")
      } else {
        #expect(try !rows(play).isEmpty)
      }
      for key in [Key.character("j"), .up, .enter] { _ = play.update(key) }
    }
    #expect(clientlessCount > 0)
  }

  @Test func `with clients, requests come from a client regardless of the selection`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    _ = play.run(line: "select n3")
    play.perform(PickRequestCommand())
    #expect(try rows(play).allSatisfy { $0.hasPrefix("op west ") || $0.hasPrefix("op east ") })
  }
}
