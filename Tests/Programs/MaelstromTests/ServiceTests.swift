import Engine
import Maelstrom
import Testing

@Suite struct ServiceTests {
  /// A service, with shorthands for requests about a single key.
  private struct Connection {
    var service: Service
    var random: Random

    init(_ name: String, seed: UInt64 = 1) throws {
      service = try #require(Service(named: name))
      random = Random(seed: seed, stream: "service")
    }

    @discardableResult mutating func send(_ body: JSON, from node: String = "n0") -> JSON {
      service.handle(body, from: node, random: &random) ?? .null
    }

    mutating func write(_ value: Int, from node: String = "n0") {
      send(["type": "write", "key": "k", "value": .int(value)], from: node)
    }

    /// Returns 0 if the key doesn't exist.
    mutating func read(from node: String) -> Int {
      send(["type": "read", "key": "k"], from: node)["value"]?.int ?? 0
    }

    mutating func cas(_ old: Int, _ new: Int, creates: Bool = false, from node: String = "n0") -> ErrorCode? {
      let body: JSON = [
        "type": "cas", "key": "k", "from": .int(old), "to": .int(new), "create_if_not_exists": .bool(creates),
      ]
      return ErrorCode(of: send(body, from: node))
    }
  }

  @Test func `lin-kv always answers from the latest state`() throws {
    var store = try Connection("lin-kv")
    #expect(ErrorCode(of: store.send(["type": "read", "key": "k"])) == .keyDoesNotExist)
    #expect(store.cas(0, 1) == .keyDoesNotExist)
    #expect(store.cas(0, 1, creates: true) == nil)
    #expect(store.cas(0, 2, creates: true) == .preconditionFailed)
    for value in 2...50 {
      #expect(store.cas(value - 1, value) == nil)
      #expect(store.read(from: "n1") == value)
    }
  }

  @Test func `seq-kv can be stale, but never takes a client back in time`() throws {
    var store = try Connection("seq-kv")
    var reads: [Int] = []
    for value in 1...200 {
      store.write(value)
      #expect(store.read(from: "n0") == value)
      reads.append(store.read(from: "n1"))
    }
    #expect(reads == reads.sorted())
    #expect(zip(reads, 1...).contains { $0 < $1 })
    store.send(["type": "write", "key": "other", "value": 1], from: "n2")
    #expect(store.read(from: "n2") == 200)
  }

  @Test func `seq-kv never loses an increment`() throws {
    var store = try Connection("seq-kv")
    var successCount = 0
    for attempt in 0..<300 {
      let node = "n\(attempt % 3)"
      let value = store.read(from: node)
      if store.cas(value, value + 1, creates: true, from: node) == nil { successCount += 1 }
    }
    #expect((50..<300).contains(successCount))
    #expect((0..<50).map { _ in store.read(from: "n0") }.last == successCount)
  }

  @Test func `lww-kv can miss a client's own write, but converges`() throws {
    var missCount = 0
    for seed: UInt64 in 0..<30 {
      var store = try Connection("lww-kv", seed: seed)
      for value in 1...4 { store.write(value) }
      let reads = (0..<100).map { _ in store.read(from: "n0") }
      if reads[0] != 4 { missCount += 1 }
      #expect(Set(reads.suffix(40)).count == 1 && reads[99] > 0, "seed \(seed)")
    }
    #expect(missCount > 0)
  }

  @Test func `lin-tso counts up, whoever asks`() throws {
    var oracle = try Connection("lin-tso")
    #expect((0..<4).map { oracle.send(["type": "ts"], from: "n\($0 % 2)")["ts"]?.int } == [0, 1, 2, 3])
  }

  @Test(arguments: Service.names) func `a bad request gets an error, and an error gets nothing`(
    _ name: String
  )
    throws
  {
    var service = try Connection(name)
    let reply = service.send(["type": "delete", "msg_id": 7])
    #expect(ErrorCode(of: reply) == .notSupported && reply["in_reply_to"] == 7)
    #expect(ErrorCode(of: service.send(["type": "write"]))?.isDefinite == true)
    #expect(service.send(reply) == .null)
  }
}
