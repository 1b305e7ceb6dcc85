import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of the Dynamo paper, one by one. Nodes are 10 ms apart; mia asks A, tom asks D. The homes of the
/// cart named cart are A, E and C, and the ring goes on with D and B.
@Suite struct DynamoTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("dynamo", seed: 19, script, until: end)
  }
  private func answer(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.story)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }
  private func carts(_ world: any World) -> [String] {
    ["A", "B", "C", "D", "E"].map { world.field($0, "cart")?.description ?? "-" }
  }

  // MARK: The ring (4.2, 4.3)

  @Test func `a cart lies on the first N different nodes that follow on its name`() throws {
    let world = try world("1s op tom add cart pen", until: "5s")
    #expect(carts(world) == ["pen", "-", "pen", "-", "pen"], "\(world.story)")
    #expect(world.rows(of: "hints") == [])
  }

  @Test(.long) func `a node that leaves the ring gives away its keys, and no other key moves`() {
    let nodes = (0..<10).map(NodeID.init)
    let all = HashRing(nodes: nodes, virtualNodes: 64)
    let fewer = HashRing(nodes: Array(nodes.dropLast()), virtualNodes: 64)
    var moved = 0
    for key in (0..<2_000).map({ "key \($0)" }) {
      let before = all.nodes(after: key)
      let after = fewer.nodes(after: key)
      #expect(before.filter { $0 != nodes[9] } == after)
      if before[0] != after[0] { moved += 1 }
    }
    // One tenth of the keys, as far as 64 virtual nodes make the parts equal.
    #expect((100...320).contains(moved), "\(moved) of 2000")
  }

  // MARK: A sloppy quorum, and hinted handoff (4.5, 4.6)

  private let cut = """
    1s op mia add cart pen
    2s partition A B mia | C D E tom
    3s op mia add cart book

    """

  @Test func `a node that is no home stands in for one that does not answer, and keeps a hint`() throws {
    let world = try world(cut, until: "5s")
    #expect(try answer(1, of: world) == "-", "\(world.story)")
    #expect(carts(world) == ["book+pen", "book+pen", "pen", "-", "pen"])
    #expect(world.field("B", "hints") == .list([.text("C")]))
    #expect(world.rows(of: "hints")?.count == 1)
  }

  @Test func `the stand-in hands the cart over when the home is back, and forgets it`() throws {
    let world = try world(cut + "5s heal", until: "8s")
    #expect(carts(world) == ["book+pen", "-", "book+pen", "-", "book+pen"], "\(world.story)")
    #expect(world.rows(of: "hints") == [])
  }

  @Test func `without stand-ins, a side with one home takes no write`() throws {
    let world = try world("set handoff off\n" + cut, until: "5s")
    #expect(try answer(1, of: world) == "timeout", "\(world.story)")
    #expect(world.rows(of: "hints") == [])
  }

  // MARK: Versions (4.4)

  private let both = """
    3s op tom add cart lamp
    4s op mia remove cart pen
    6s heal

    """

  @Test
  func `versions whose writers did not know of each other stay side by side, and a reader gets the union`()
    throws
  {
    let world = try world(cut + both + "9s op tom read cart", until: "11s")
    #expect(world.field("A", "cart") == .text("book"), "\(world.story)")
    #expect(world.field("A", "siblings") == .text("or lamp+pen"))
    #expect(try answer(4, of: world) == "[book lamp pen]", "what Mia took out is back")
    #expect(world.rows(of: "siblings")?.count == 6 && world.rows(of: "lost_acked") == [])
  }

  @Test func `the next write replaces all versions that its writer has read`() throws {
    let world = try world(cut + both + "9s op tom remove cart pen", until: "12s")
    #expect(carts(world) == ["book+lamp", "-", "book+lamp", "-", "book+lamp"], "\(world.story)")
  }

  @Test func `a read brings a home up to date that told an old version`() throws {
    // C misses the book, and A alone would hand it over a minute later.
    let script = """
      set retry 10s
      1s op mia add cart pen
      2s cut A>C
      3s op mia add cart book
      4s restore A>C
      5s cut D>E
      """
    let old = try world(script, until: "6s")
    #expect(old.field("C", "cart") == .text("pen"), "\(old.story)")
    let read = try world(script + "\n6s op tom read cart", until: "7s")
    #expect(read.field("C", "cart") == .text("book+pen"), "\(read.story)")
  }

  @Test func `a write without a context replaces nothing, so nothing can be removed`() throws {
    let script = "1s op mia add cart pen\n2s op mia remove cart pen\n3s op mia read cart"
    #expect(try answer(2, of: world(script)) == "[]")
    let careless = try world("set context off\n" + script)
    #expect(try answer(2, of: careless) == "[pen]", "\(careless.story)")
    #expect(careless.field("A", "siblings") == .text("or nothing"))
  }

  @Test func `a request that comes twice writes once`() throws {
    let world = try world("link mia>A dup 100%\n1s op mia add cart pen")
    #expect(world.field("A", "clocks") == .list([.text("[1 0 0 0 0]")]), "\(world.story)")
  }

  // MARK: Under random faults

  private func violations(_ settings: [(String, Value)], seeds: Range<UInt64>) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "dynamo"), until: Instant(microseconds: 60_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) })
    return try Set(
      seeds.flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, demandsProgress: true).violations.map(\.promise)
      })
  }

  @Test(.long)
  func `faults lose no write with an ok, and in the end the homes of a cart hold the same versions`()
    throws
  {
    #expect(try violations([], seeds: 0..<12) == [], "netsplit chaos dynamo --seeds 0...11")
    #expect(try violations([("handoff", .bool(false))], seeds: 0..<6) == [], "--set handoff=off")
  }

  @Test func `with stand-ins, each write is taken while its node reaches one other; without, many are not`()
    throws
  {
    func refused(_ handoff: Bool) throws -> Int {
      let script = "set handoff \(handoff ? "on" : "off")\n1s partition A B mia | C D E tom\n"
      let writes = (0..<20).map { "\(2 + $0)s op mia add cart\($0) pen" }.joined(separator: "\n")
      return try world(script + writes, until: "30s").history.count { $0.status != .ok }
    }
    #expect(try refused(true) == 0)
    #expect(try refused(false) > 5)
  }
}
