import Engine
import Testing

@testable import Systems

/// Tests the behavior documented on `SecureChannel`.
@Suite struct SecureChannelTests {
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

  @Test func `the MAC depends on the sequence number only once orders are numbered`() {
    var unnumbered = SecureChannel()
    unnumbered.protection = .mac
    let macs = [unnumbered, SecureChannel()].map { channel in
      Set([1, 2].map { channel.seal(100, number: $0, nonce: 7, call: 0).mac })
    }
    #expect(macs.map(\.count) == [1, 2])
    #expect(macs[0].isDisjoint(with: macs[1]))
  }

  @Test func `an amount can encrypt to any ciphertext`() {
    let ciphertexts = (UInt64(0)..<4_000).map {
      SecureChannel().seal(100, number: 1, nonce: $0, call: 0).bits
    }
    #expect(Set(ciphertexts).count == 256)
  }

  @Test func `the customer encrypts the same amount differently from order to order`() throws {
    let payments = (1...4).map { "\($0)s op ana pay 100" }.joined(separator: "\n")
    let ciphertexts = try (1...4).map { second in
      let world = try play("secure-channel", payments, until: "\(second * 1_000 + 1)ms")
      let parts = world.inFlightMessages.flatMap(\.payload.parts)
      return try #require(parts.first { $0.label == "bits" }).value.description
    }
    #expect(Set(ciphertexts).count > 1)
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
