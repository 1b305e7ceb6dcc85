import Engine
import Sessions
import Testing

@Suite struct UDPAndTCPTests {
  @Test func `without faults, the numbers arrive in order`() throws {
    let world = try play("udp-and-tcp", until: "2s")
    #expect(world.field("n2", "received") == .list([1, 2, 3, 4, 5].map(Value.int)))
  }

  @Test func `delaying, duplicating and dropping datagrams produces the lesson's sequence`() throws {
    let world = try play(
      "udp-and-tcp",
      """
      220ms hold n1>n2 number#2
      350ms release n1>n2 number#2
      350ms duplicate n1>n2 number#2
      410ms drop n1>n2 number#4
      """, until: "2s")
    #expect(world.field("n2", "received") == .list([1, 3, 2, 2, 5].map(Value.int)), "\(world.traceDump)")
  }

  @Test func `a message can be held before it is sent`() throws {
    let world = try play("udp-and-tcp", "0s hold n1>n2 number#2", until: "2s")
    #expect(world.field("n2", "received") == .list([1, 3, 4, 5].map(Value.int)), "\(world.traceDump)")
  }
}
