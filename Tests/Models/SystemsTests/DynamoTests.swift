import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests `Dynamo` against the paper. Nodes are 10 ms apart; mia uses A, and tom uses D. The key `cart` has
/// the homes A, E and C, followed on the ring by D and B.
@Suite struct DynamoTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("dynamo", seed: 19, script, until: end)
  }

  /// Returns an operation's output, `-` if it succeeded without one, or else its status.
  private func result(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.traceDump)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }

  private func carts(_ world: any World) -> [String] {
    ["A", "B", "C", "D", "E"].map { world.field($0, "cart")?.description ?? "-" }
  }

  // MARK: The ring (4.2, 4.3)

  @Test func `a cart is stored on the first N distinct nodes after its key`() throws {
    let world = try world("1s op tom add cart pen", until: "5s")
    #expect(carts(world) == ["pen", "-", "pen", "-", "pen"], "\(world.traceDump)")
    #expect(world.rows(of: "hints") == [])
  }

  @Test(.long) func `when a node leaves the ring, only its own keys move`() {
    let nodes = (0..<10).map(NodeID.init)
    let fullRing = HashRing(nodes: nodes, virtualNodes: 64)
    let smallerRing = HashRing(nodes: Array(nodes.dropLast()), virtualNodes: 64)
    var movedCount = 0
    for key in (0..<2_000).map({ "key \($0)" }) {
      let before = fullRing.nodes(after: key)
      let after = smallerRing.nodes(after: key)
      #expect(before.filter { $0 != nodes[9] } == after)
      if before[0] != after[0] { movedCount += 1 }
    }
    // About a tenth of the keys, within the imbalance that 64 virtual nodes leave.
    #expect((100...320).contains(movedCount), "\(movedCount) of 2000")
  }

  // MARK: A sloppy quorum, and hinted handoff (4.5, 4.6)

  private let partition = """
    1s op mia add cart pen
    2s partition A B mia | C D E tom
    3s op mia add cart book

    """

  @Test func `another node substitutes for an unreachable home and stores a hint`() throws {
    let world = try world(partition, until: "5s")
    #expect(try result(1, of: world) == "-", "\(world.traceDump)")
    #expect(carts(world) == ["book+pen", "book+pen", "pen", "-", "pen"])
    #expect(world.field("B", "hints") == .list([.text("C")]))
    #expect(world.rows(of: "hints")?.count == 1)
  }

  @Test func `the substitute hands off the cart and deletes it once the home is reachable`() throws {
    let world = try world(partition + "5s heal", until: "8s")
    #expect(carts(world) == ["book+pen", "-", "book+pen", "-", "book+pen"], "\(world.traceDump)")
    #expect(world.rows(of: "hints") == [])
  }

  @Test func `without handoff, a side with only one home can't accept writes`() throws {
    let world = try world("set handoff off\n" + partition, until: "5s")
    #expect(try result(1, of: world) == "timeout", "\(world.traceDump)")
    #expect(world.rows(of: "hints") == [])
  }

  // MARK: Versions (4.4)

  private let concurrentWrites = """
    3s op tom add cart lamp
    4s op mia remove cart pen
    6s heal

    """

  @Test
  func `concurrent versions become siblings, and a read returns their union`()
    throws
  {
    let world = try world(partition + concurrentWrites + "9s op tom read cart", until: "11s")
    #expect(world.field("A", "cart") == .text("book"), "\(world.traceDump)")
    #expect(world.field("A", "siblings") == .text("or lamp+pen"))
    #expect(try result(4, of: world) == "[book lamp pen]", "the pen that mia removed reappears")
    #expect(world.rows(of: "siblings")?.count == 6 && world.rows(of: "lost_acked") == [])
  }

  @Test func `a write supersedes every version that its client has read`() throws {
    let world = try world(partition + concurrentWrites + "9s op tom remove cart pen", until: "12s")
    #expect(carts(world) == ["book+lamp", "-", "book+lamp", "-", "book+lamp"], "\(world.traceDump)")
  }

  @Test func `read repair updates a home that returned a stale version`() throws {
    // C misses the book, and the long retry interval keeps A from handing it off in time.
    let script = """
      set retry 10s
      1s op mia add cart pen
      2s cut A>C
      3s op mia add cart book
      4s restore A>C
      5s cut D>E
      """
    let beforeRead = try world(script, until: "6s")
    #expect(beforeRead.field("C", "cart") == .text("pen"), "\(beforeRead.traceDump)")
    let afterRead = try world(script + "\n6s op tom read cart", until: "7s")
    #expect(afterRead.field("C", "cart") == .text("book+pen"), "\(afterRead.traceDump)")
  }

  @Test func `a write without a context supersedes nothing, so items can't be removed`() throws {
    let script = "1s op mia add cart pen\n2s op mia remove cart pen\n3s op mia read cart"
    #expect(try result(2, of: world(script)) == "[]")
    let withoutContext = try world("set context off\n" + script)
    #expect(try result(2, of: withoutContext) == "[pen]", "\(withoutContext.traceDump)")
    #expect(withoutContext.field("A", "siblings") == .text("or nothing"))
  }

  @Test func `a duplicated write is applied once`() throws {
    let world = try world("link mia>A dup 100%\n1s op mia add cart pen")
    #expect(world.field("A", "clocks") == .list([.text("[1 0 0 0 0]")]), "\(world.traceDump)")
  }

  // MARK: Lost disks

  private let twoWrites = "1s op mia add cart pen\n2s op mia add cart mug\n3s crash A wipe\n3s restart A\n"

  @Test func `writes outlive their coordinator's disk, and it doesn't reuse their numbers`() throws {
    let world = try world(twoWrites + "4s op mia add cart hat\n5s op tom read cart")
    #expect(try result(3, of: world) == "[hat mug pen]", "\(world.traceDump)")
    #expect(world.column("value", of: "lost_acked") == [])
  }

  @Test func `writes are lost once every replica has lost its disk`() throws {
    let wipes = "3s crash C wipe\n3s restart C\n3s crash E wipe\n3s restart E\n"
    let world = try world(twoWrites + wipes + "4s op mia add cart hat")
    #expect(world.column("value", of: "lost_acked") == [.text("pen"), .text("mug")])
  }

  // MARK: Under random faults

  private func violations(_ settings: [(String, Value)], seeds: Range<UInt64>) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "dynamo"), until: Instant(microseconds: 60_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) })
    return try Set(
      seeds.flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long)
  func `under faults, no acknowledged write is lost and a cart's homes converge`()
    throws
  {
    #expect(try violations([], seeds: 0..<12) == [], "netsplit chaos dynamo --seeds 0...11")
    #expect(try violations([("handoff", .bool(false))], seeds: 0..<6) == [], "--set handoff=off")
  }

  @Test func `with handoff, any two connected nodes accept every write, and without it many fail`()
    throws
  {
    func failedWriteCount(_ usesHandoff: Bool) throws -> Int {
      let script = "set handoff \(usesHandoff ? "on" : "off")\n1s partition A B mia | C D E tom\n"
      let writes = (0..<20).map { "\(2 + $0)s op mia add cart\($0) pen" }.joined(separator: "\n")
      return try world(script + writes, until: "30s").history.count { $0.status != .ok }
    }
    #expect(try failedWriteCount(true) == 0)
    #expect(try failedWriteCount(false) > 5)
  }
}
