import Engine
import Testing

@testable import Systems

/// Tests the behavior documented on `SecureChannel`.
@Suite struct SecureChannelTests {
  /// Returns the bank's payments after ana orders 100 and these commands follow, one per second.
  private func payments(_ setting: String, _ commands: String...) throws -> String? {
    let lines = (["set \(setting)", "op ana pay 100"] + commands).enumerated().map { "\($0)s \($1)" }
    return try play("secure-channel", lines.joined(separator: "\n")).field("bank", "paid")?.description
  }

  @Test func `encryption alone lets any tampering through, but the MAC catches all of it`() {
    var cipher = SecureChannel()
    cipher.protection = .encrypted
    for mask in UInt8(1)...255 {
      var order = SecureChannel().seal(100, number: 1, nonce: UInt64(mask), call: 0)
      order.bits ^= mask
      let tamperedAmount: UInt8 = 100 ^ mask
      #expect(cipher.open(order) == tamperedAmount)
      #expect(SecureChannel().open(order) == nil)
    }
  }

  @Test func `an amount can encrypt to any ciphertext`() {
    let ciphertexts = (UInt64(0)..<4_000).map {
      SecureChannel().seal(100, number: 1, nonce: $0, call: 0).bits
    }
    #expect(Set(ciphertexts).count == 256)
  }

  @Test func `a MAC doesn't stop a replay, but a sequence number does`() throws {
    #expect(try payments("protection mac", "op eve send") == "[100 100]")
    #expect(try payments("protection numbered", "op eve send") == "[100]")
  }

  @Test func `a forged sequence number is rejected harmlessly only if the MAC covers it`() throws {
    #expect(try payments("mac_seq on", "op eve renumber", "op eve send", "op ana pay 7") == "[100 7]")
    #expect(try payments("mac_seq off", "op eve renumber", "op eve send", "op ana pay 7") == "[100 100]")
  }

  @Test func `sequence numbers survive a crash at either end`() throws {
    #expect(try payments("persist on", "crash bank", "restart bank", "op eve send") == "[100]")
    #expect(try payments("persist on", "crash ana", "restart ana", "op ana pay 7") == "[100 7]")
  }

  @Test(arguments: ["a", "a b", "a b c d"]) func `the system runs with any number of nodes`(_ nodes: String)
    throws
  {
    #expect(try play("secure-channel", "nodes \(nodes)\n1s op a pay 1").violations == [])
  }

  @Test func `the guarantees hold under every fault the system claims to survive`() throws {
    #expect(try guaranteesViolatedUnderChaos(in: "secure-channel") == [])
  }

  @Test func `chaos violates one more guarantee for each missing defense`() throws {
    let counts = try ["mac", "encrypted", "plain"].map {
      try guaranteesViolatedUnderChaos(in: "secure-channel", with: ["protection": .text($0)]).count
    }
    #expect(counts == [1, 2, 3])
  }

  @Test(arguments: ["mac_seq", "persist"])
  func `chaos finds a replay if the sequence number isn't authenticated or persisted`(_ setting: String)
    throws
  {
    let guarantees = try guaranteesViolatedUnderChaos(
      in: "secure-channel", with: [setting: .bool(false)], seeds: 0..<20, kinds: [.crash])
    #expect(guarantees == ["the bank never pays an order twice"])
  }
}
