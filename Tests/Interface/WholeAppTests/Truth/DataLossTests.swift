import Engine
import Figures
import Systems
import Testing

@testable import App

/// Checks that a crash or a wipe can't make replicas look better than they are.
@Suite struct DataLossTests {
  private let post = ["op alice write q one", "wait 2s"]

  private func stage(of system: String, picture: PictureChoice? = nil, after lines: [String]) throws -> String
  {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    let script = Disturbance(lines: ["set workload off"] + lines + ["wait 1s"])
    let world = try #require(try script.moments(from: opening).last).play.world
    return try #require(world.declaredDiagram(picture: picture)).sentences(in: world).joined(separator: "\n")
  }

  @Test(arguments: [
    ["crash us wipe", "crash eu wipe", "crash asia wipe"],
    ["op alice write q two", "wait 100ms", "crash us wipe"],
  ])
  func `no replica is up to date once the newest write is lost`(_ faults: [String]) throws {
    let text = try stage(of: "forum", after: post + faults)
    #expect(text.contains("0 of 3 replicas up to date (1 acknowledged write lost)"))
  }

  @Test(arguments: [(["west", "north"], "0 anomalies"), (["west", "north", "east"], "1 lost commit")])
  func `a Spanner transfer is lost with its last copy`(_ regions: [String], _ verdict: String) throws {
    let wipes = regions.map { "crash \($0) wipe" }
    #expect(
      try stage(
        of: "truetime", picture: PictureChoice("regions"), after: ["op app transfer x y", "wait 1s"] + wipes
      )
      .contains(verdict))
  }

  @Test(arguments: [["app"], ["app", "west", "north", "east"]])
  func `a transfer that reuses a number doesn't hide a loss`(_ nodes: [String]) throws {
    let transfer = ["op app transfer x y", "wait 5s"]
    let wipes = nodes.flatMap { ["crash \($0) wipe", "restart \($0)"] }
    #expect(
      try stage(of: "truetime", picture: PictureChoice("regions"), after: transfer + wipes + transfer)
        .contains(
          "1 lost commit"))
  }

  @Test func `a missing write is named by its value if its ID was reused`() throws {
    let text = try stage(of: "forum", after: post + ["crash us wipe", "restart us", "op alice write q two"])
    #expect(text.contains("doesn't have two") && !text.contains("doesn't have us:1"))
  }

  @Test func `a replica that's behind on several keys says how many`() throws {
    let text = try stage(of: "forum", after: ["cut us-eu", "op bob write a 1", "op bob write b 2"])
    #expect(text.contains("behind on 2 keys"))
  }

  @Test func `a crash doesn't hide that updates were delivered in different orders`() throws {
    let updates = ["set broadcast best_effort", "op n2 deposit", "op n3 interest", "wait 2s"]
    let text = try stage(of: "bank-broadcast", after: updates + ["crash n2", "crash n3"])
    #expect(text.contains("different order"))
  }

  @Test func `a write is at risk while a backup that may take over lacks it`() throws {
    let lines = ["set promote_after 2400ms", "wait 1s", "cut n1>n2", "op west write cart book"]
    #expect(try stage(of: "heartbeat-failover", after: lines).contains("some are at risk"))
  }

  @Test func `a write that waits at a frozen replica is at risk`() throws {
    let lines = ["freeze B", "op ann write k a", "op ben write k b"]
    #expect(try stage(of: "lww-register", after: lines).contains("some are at risk"))
  }

  @Test func `keys that are still in a message aren't lost`() throws {
    let lines = ["set confirm off", "link all 3s", "op A leave A", "wait 200ms", "set confirm on"]
    #expect(try !stage(of: "consistent-hashing", after: lines).contains("are lost"))
  }

  @Test func `the loser of a conflict is counted, though it isn't lost`() throws {
    let lines = ["link all 2s", "op ann write k a", "wait 300ms", "op ben write k b", "wait 3s"]
    let text = try stage(of: "lww-register", after: lines)
    #expect(text.contains("0 writes acknowledged but lost (1 discarded in a conflict)"))
  }

  @Test func `a write that lost to a fast clock still counts after a later one wins`() throws {
    let loss = ["wait 5s", "clock A +2s", "op ann write k a", "wait 300ms", "op ben write k b"]
    for lines in [loss, loss + ["wait 5s", "op ben write k c"]] {
      #expect(try stage(of: "lww-register", after: lines).contains("1 write acknowledged but lost"))
    }
  }
}
