import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Most tests send a payment at 100 ms. It arrives at 150 ms, is applied at 160 ms and is acknowledged at 170
/// ms.
@Suite struct RPCTests {
  private let payment = "link user-server 50ms\nset opening 500\n100ms op user pay o1 100\n"

  private func orders(_ world: any World) -> [Value] { world.column("order", of: "ledger") }

  @Test func `a payment is applied in one event and acknowledged in the next`() throws {
    let applied = try play("rpc", payment, until: "165ms")
    #expect(applied.global("balance") == .int(400) && applied.field("server", "unacked") == .int(1))
    #expect(applied.history[0].status == .pending && !applied.hasInFlightMessages, "\(applied.traceDump)")
    let world = try play("rpc", payment, until: "2s")
    #expect(world.history[0].status == .ok && world.history[0].output == .int(400), "\(world.traceDump)")
    #expect(world.rows(of: "ledger") == [[.text("o1"), .int(100), .time(.milliseconds(160)), .text("k1")]])
  }

  @Test func `a key expires after its TTL, by the server's clock`() throws {
    let heldDuplicate = payment + "120ms duplicate user>server pay#1\n130ms hold user>server pay#1 copy 1\n"
    func chargeCount(_ script: String) throws -> Int {
      orders(try play("rpc", heldDuplicate + script, until: "5s")).count
    }
    // The key is stored at 160 ms, and the duplicate is handled 40 ms + 10 ms after its release.
    #expect(try chargeCount("set key_ttl 1s\n1100ms release user>server pay#1 copy 1") == 1)
    #expect(try chargeCount("set key_ttl 1s\n1130ms release user>server pay#1 copy 1") == 2)
    #expect(
      try chargeCount("set key_ttl 1s\n500ms clock server +1s\n600ms release user>server pay#1 copy 1") == 2)
    #expect(try chargeCount("2s release user>server pay#1 copy 1") == 1)
  }

  // MARK: Timeouts

  private static let clientWithoutRetries = "client user near server timeout 1s tries 1\n"

  /// The cause of a timeout, the faults that produce it, and the resulting balance.
  static let timeoutCases: [(String, String, Int)] = [
    ("request_lost", "120ms drop user>server pay#1", 500), ("request_lost", "0s cut user>server", 500),
    ("reply_lost", "180ms drop server>user reply#1", 400), ("reply_lost", "165ms cut server-user", 400),
    ("crashed", "120ms crash server", 500), ("crashed", "155ms crash server", 500),
    ("slow", "120ms freeze server", 500),
    ("slow", "120ms slow server 100", 500), ("slow", "165ms freeze server", 400),
    ("slow", "180ms hold server>user reply#1", 400),
    ("slow", "120ms hold user>server pay#1", 500), ("crashed_after", "165ms crash server", 400),
    ("crashed_after", "165ms crash server\n500ms restart server", 400),
    ("crashed", "120ms crash server\n300ms restart server", 500),
  ]

  @Test(arguments: timeoutCases)
  func `every cause of a timeout looks the same to the client`(
    _ cause: String, _ faults: String, _ balance: Int
  ) throws {
    let world = try play("rpc", Self.clientWithoutRetries + payment + faults, until: "1110ms")
    #expect(world.global("cause") == .text(cause), "\(world.traceDump)")
    #expect(world.global("client_view") == .text("o1: no response in 1s"))
    #expect(world.global("balance") == .int(balance))
  }

  @Test(arguments: [
    ("100ms op user pay o1", "expected pay ORDER AMOUNT"), ("100ms op user pay o1 0", ""),
    ("100ms op user pay o1 x", ""),
  ])
  func `an amount must be a positive integer`(_ line: String, _ message: String) throws {
    let world: any World
    do {
      world = try play("rpc", line, until: "1s")
    } catch let diagnostic as Diagnostic {
      #expect(diagnostic.message.contains(message))
      return
    }
    #expect(world.history.isEmpty, "\(world.traceDump)")
  }

  // MARK: Random faults

  private func chaos(_ dedupe: String) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "rpc"), until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "dedupe", to: .text(dedupe))], kinds: nil)
  }

  @Test(.long) func `atomic deduplication never charges twice under random faults`() throws {
    let chaos = try chaos("atomic")
    var retries = 0
    var crashes = 0
    for seed in UInt64(0)..<Sample.count(40, full: 1_000) {
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      let keys = run.world.column("key", of: "ledger")
      let violations = RunVerdict(of: run.world, requiresProgress: true).violations
      #expect(
        Set(keys).count == keys.count && violations.isEmpty,
        "reproduce: netsplit run rpc --seed \(seed) --faults \(seed) --until 60s")
      retries += run.world.history.count { $0.attempts > 1 }
      crashes += run.world.column("verb", of: "faults").count { $0 == .text("crash") }
    }
    #expect(retries > 100 && crashes > 20, "too few faults: \(retries) retries, \(crashes) crashes")
  }

  @Test(arguments: ["off", "separate"])
  func `without atomic deduplication, random faults cause a double charge`(_ dedupe: String) throws {
    let chaos = try chaos(dedupe)
    var firstFailure: Chaos.FailingSeed?
    for seed in UInt64(0)..<200 where firstFailure == nil { firstFailure = try chaos.failure(of: seed) }
    let failure = try #require(
      firstFailure, "reproduce: netsplit chaos rpc --seeds 0...199 --until 60s --set dedupe=\(dedupe)")
    #expect(failure.violation.guarantee == "no request is charged twice")
  }
}
