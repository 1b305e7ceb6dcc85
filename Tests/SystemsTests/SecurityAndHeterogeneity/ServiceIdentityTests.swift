import Engine
import Sampling
import Testing

/// The rules of `ServiceIdentity`'s header.
@Suite struct ServiceIdentityTests {
  /// The answer to the last of these commands, which come one each second.
  private func answer(_ check: String, _ commands: String...) throws -> String? {
    let lines = (["set check \(check)"] + commands).enumerated().map { "\($0)s \($1)" }
    return try play("service-identity", lines.joined(separator: "\n")).history.last?.output?.description
  }
  private let home = "op gateway home ana"
  private let card = "op recs ask profile card ana"
  private let movies = "op recs ask profile movies ana"

  @Test(arguments: ["nothing", "caller", "token", "scoped"])
  func `no check stands in the way of an honest page`(_ check: String) throws {
    #expect(try answer(check, home) == "Alien")
    #expect(try answer(check, "op gateway account ben") == "5500-42")
  }
  @Test func `a list of callers stops the direct question, but not the confused deputy`() throws {
    #expect(try answer("nothing", "op recs ask billing card ana") == "4111-07")
    #expect(try answer("caller", "op recs ask billing card ana") == "denied: bad caller")
    #expect(try answer("caller", card) == "4111-07")
  }
  @Test func `a token gives away only the user whose token has passed through recs`() throws {
    #expect(try answer("token", home, card) == "4111-07")
    #expect(try answer("token", "op gateway home ben", card) == "denied: bad token")
    #expect(try answer("token", "op gateway account ana", card) == "denied: bad token")
  }
  @Test func `a scope leaves the intruder only what recs needs`() throws {
    #expect(try answer("scoped", home, card) == "denied: bad scope")
    #expect(try answer("scoped", home, movies) == "Alien")
  }
  @Test func `a token expires by the clock of the service that checks it`() throws {
    #expect(try answer("scoped", home, movies, movies, movies) == "denied: bad time")
    #expect(try answer("scoped", home, movies, "clock profile -2s", movies) == "Alien")
    #expect(try answer("scoped", "clock profile +5s", home) == "denied: bad time")
  }
  @Test(arguments: ["a", "a b", "a b c", "a b c d e"])
  func `it answers with other nodes`(_ nodes: String) throws {
    let world = try play("service-identity", "nodes \(nodes)\n1s op a home ana\n2s op a account ana")
    #expect(world.history.allSatisfy { $0.status == .ok || $0.status == .refused })
  }
  @Test func `no fault that it survives breaks a promise`() throws {
    #expect(try promisesBroken(in: "service-identity") == [])
  }
  @Test func `wrong clocks lock users out, but give no card away`() throws {
    let found = try promisesBroken(in: "service-identity", seeds: 0..<6, kinds: [.clock])
    #expect(found == ["each kind of request is served once all faults heal"])
  }
  @Test(.long, arguments: ["nothing", "caller", "token"])
  func `chaos steals a card under every weaker check`(_ check: String) throws {
    let found = try promisesBroken(in: "service-identity", with: ["check": .text(check)], seeds: 0..<10)
    #expect(found == ["recs never learns a card number"])
  }
}
