import Engine
import Testing

@testable import Systems

/// The rules of `SecureChannel`'s header.
@Suite struct SecureChannelTests {
  /// What the bank pays if ana orders 100, and these commands follow, one each second.
  private func paid(_ setting: String, _ commands: String...) throws -> String? {
    let lines = (["set \(setting)", "op ana pay 100"] + commands).enumerated().map { "\($0)s \($1)" }
    return try play("secure-channel", lines.joined(separator: "\n")).field("bank", "paid")?.description
  }

  @Test func `every change goes through the cipher, and none gets past the MAC`() {
    var cipher = SecureChannel()
    cipher.protection = .encrypted
    for mask in UInt8(1)...255 {
      var order = SecureChannel().seal(100, number: 1, nonce: UInt64(mask))
      order.bits ^= mask
      let changed: UInt8 = 100 ^ mask
      #expect(cipher.open(order) == changed)
      #expect(SecureChannel().open(order) == nil)
    }
  }
  @Test func `one amount can look like any other on the line`() {
    let seen = (UInt64(0)..<4_000).map { SecureChannel().seal(100, number: 1, nonce: $0).bits }
    #expect(Set(seen).count == 256)
  }
  @Test func `a MAC lets a replay through, and a number stops it`() throws {
    #expect(try paid("protection mac", "op eve send") == "[100 100]")
    #expect(try paid("protection numbered", "op eve send") == "[100]")
  }
  @Test func `a forged number is refused and locks nobody out, if the MAC covers it`() throws {
    #expect(try paid("mac_seq on", "op eve renumber", "op eve send", "op ana pay 7") == "[100 7]")
    #expect(try paid("mac_seq off", "op eve renumber", "op eve send", "op ana pay 7") == "[100 100]")
  }
  @Test func `the numbers outlast a crash at either end`() throws {
    #expect(try paid("persist on", "crash bank", "restart bank", "op eve send") == "[100]")
    #expect(try paid("persist on", "crash ana", "restart ana", "op ana pay 7") == "[100 7]")
  }
  @Test(arguments: ["a", "a b", "a b c d"]) func `it runs with other nodes`(_ nodes: String) throws {
    #expect(try play("secure-channel", "nodes \(nodes)\n1s op a pay 1").violations == [])
  }
  @Test func `no fault that it survives breaks a promise`() throws {
    #expect(try promisesBroken(in: "secure-channel") == [])
  }
  @Test func `chaos breaks one promise more for each defence that is missing`() throws {
    let counts = try ["mac", "encrypted", "plain"].map {
      try promisesBroken(in: "secure-channel", with: ["protection": .text($0)]).count
    }
    #expect(counts == [1, 2, 3])
  }
  @Test(arguments: ["mac_seq", "persist"])
  func `chaos finds a number that is unprotected or forgotten`(_ dial: String) throws {
    let found = try promisesBroken(
      in: "secure-channel", with: [dial: .bool(false)], seeds: 0..<20, kinds: [.crash])
    #expect(found == ["the bank never pays an order twice"])
  }
}
