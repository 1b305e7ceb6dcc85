import Engine
import Sampling
import Testing

@testable import Systems

/// Tests Bigtable's data model, and the memtables and SSTables that store it.
@Suite struct BigtableStorageTests {
  /// Sends one request every 100 ms.
  private func world(_ requests: String..., then script: String = "") throws -> any World {
    let lines = requests.enumerated().map { "\(100 * ($0 + 1))ms op east \($1)" }
    return try play("bigtable", (lines + [script]).joined(separator: "\n"), until: "7s")
  }

  @Test func `a full memtable is flushed, and recovery replays only the writes since then`() throws {
    let world = try world(
      "write ana:pet cat", "write ana:coins 1", "write ana:coins 2",
      then: "set memtable 2\n1s crash t1\n6s op east scan ana")
    #expect(world.column("sstable", of: "versions") == [.int(1), .int(1), .none])
    #expect(world.column("memtable", of: "tablets").first == .text("ana:coins=2"))
    #expect(world.history.last?.output == .list([.text("ana:coins=2"), .text("ana:pet=cat")]))
  }

  @Test func `deleted data stays on disk until a major compaction sees its tombstone`() throws {
    let unflushed = try world("write ana 1", "flush ana", "delete ana", "compact ana", "read ana")
    #expect(unflushed.column("value", of: "versions") == [.text("1"), .none])
    #expect(unflushed.history.last?.output == Bigtable.nothing)
    let flushed = try world("write ana 1", "flush ana", "delete ana", "flush ana", "compact ana")
    #expect(flushed.rows(of: "versions") == [])
  }

  @Test(.long, arguments: UInt64(0)..<Sample.count(8, full: 200))
  func `reads agree with a dictionary of versions under random crashes`(_ seed: UInt64) throws {
    var trial = try Trial(seed: seed, keepsTombstones: true)
    let mismatch = try trial.firstMismatch()
    #expect(
      mismatch == nil, "netsplit run bigtable --script FILE, with:\n\(trial.script.joined(separator: "\n"))")
    #expect(trial.comparisonCount > 50 && trial.world.violations == [])
  }

  @Test(.long) func `the dictionary catches a merge that drops its tombstones`() throws {
    let isCaught = try (UInt64(0)..<20).contains { seed in
      var trial = try Trial(seed: seed, keepsTombstones: false)
      return try trial.firstMismatch() != nil
    }
    #expect(isCaught)
  }
}

/// Sends random requests one at a time, crashes nodes in the middle of them, and keeps every version of
/// every cell in a dictionary.
private struct Trial {
  private(set) var world: any World
  private(set) var script: [String] = []
  private(set) var comparisonCount = 0
  private var random: Random
  /// Each cell's versions since it was last deleted, oldest first.
  private var versions: [String: [(timestamp: Int, value: String)]] = [:]
  private var writeCount = 0

  /// These are in order, and all in the first tablet.
  private static let keys = ["ana", "ana:coins", "ana:pet", "bob:coins"]

  init(seed: UInt64, keepsTombstones: Bool) throws {
    random = Random(seed: seed, stream: "requests")
    world = try play("bigtable", until: "1ms")
    try apply("set memtable \(2 + random.below(6))")
    try apply("set tombstones \(keepsTombstones ? "on" : "off")")
  }

  /// Returns the first request whose response differs from the dictionary's, if any.
  mutating func firstMismatch() throws -> String? {
    for number in 0..<250 {
      let key = Self.keys[Int(random.below(4))]
      let timestamp = writeCount - Int(random.below(12))
      let (request, expected): (String, Value?) =
        switch random.below(12) {
        case 0...3: ("write \(key) v\(number)", nil)
        case 4: ("delete \(key)", nil)
        case 5: ("flush ana", nil)
        case 6: (random.below(4) == 0 ? "compact ana" : "merge ana", nil)
        case 7, 8: ("read \(key)", value(of: key))
        case 9, 10: ("read \(key) \(timestamp)", value(of: key, asOf: timestamp))
        default: ("scan ana", .list(Self.keys.prefix(3).compactMap(scanned)))
        }
      let operation = try perform(request)
      if operation.effect == .write { record(operation, to: key) }
      guard let expected, operation.isAcknowledged else { continue }
      comparisonCount += 1
      if operation.output != expected { return request }
    }
    return nil
  }

  private func value(of key: String, asOf timestamp: Int = .max) -> Value {
    versions[key]?.suffix(3).last { $0.timestamp <= timestamp }.map { .text($0.value) } ?? Bigtable.nothing
  }

  private func scanned(_ key: String) -> Value? { versions[key]?.last.map { .text("\(key)=\($0.value)") } }

  private mutating func record(_ write: Operation, to key: String) {
    // A write that timed out may or may not have happened, and only GFS knows which.
    let logged = (world as? Simulation<Bigtable>)?.replicas.storedTablets[0].timestamps[write.number]
    guard write.isAcknowledged || logged != nil else { return }
    writeCount += 1
    if write.kind == "write", case .text(let value)? = write.input {
      versions[key, default: []].append((writeCount, value))
    } else {
      versions[key] = nil
    }
  }

  /// Sends a request, sometimes crashes the tablet's server or GFS, and waits for everything to settle.
  private mutating func perform(_ request: String) throws -> Operation {
    try apply("op west \(request)")
    if random.below(8) == 0 {
      let server = world.column("server", of: "tablets")[0]
      let victim = random.below(4) == 0 ? "gfs" : "\(server)"
      advance(by: .milliseconds(random.below(80)))
      try apply("crash \(victim)")
      advance(by: .milliseconds(random.below(3_000)))
      try apply("restart \(victim)")
      advance(by: .seconds(5))
    }
    advance(by: .milliseconds(150))
    return world.operation(world.operationCount - 1)
  }

  private mutating func advance(by time: Duration) { world.run(until: world.now + time) }

  private mutating func apply(_ line: String) throws {
    script.append("\((world.now - .zero).text) \(line)")
    try world.apply(CommandText(roster: world.roster, schema: world.schema).parse(line), by: .script)
  }
}
