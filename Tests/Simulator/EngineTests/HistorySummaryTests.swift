import Sampling
import Sessions
import Testing

@testable import Engine
@testable import Systems

/// A summary of a history: which writes survived, which reads were stale, and how many operations succeeded.
///
/// The tests compare the engine's incremental results with a brute-force computation from the definitions.
private struct HistorySummary: Equatable {
  let survives: [Bool?]
  let isStale: [Bool?]
  let refusedCount: Int
  let availability: Value

  /// Computes the summary from the definitions, scanning the whole history for each operation.
  init(_ operations: [Operation], keepsOnlyLastWrite: Bool, holds: (Operation) -> Bool) {
    let isStored = operations.map { $0.effect == .write && holds($0) }
    survives = operations.map { write in
      guard write.effect == .write, write.isAcknowledged, let key = write.key else { return nil }
      if isStored[write.number] { return true }
      guard keepsOnlyLastWrite else { return false }
      return operations.contains { other in
        other.number != write.number && other.effect == .write && other.key == key && isStored[other.number]
          && other.mayTakeEffect(after: write.invoked)
      }
    }
    isStale = operations.map { read in
      guard read.effect == .read, read.isAcknowledged, let key = read.key, let returned = read.returned
      else { return nil }
      let writes = operations.filter {
        $0.effect == .write && $0.key == key && $0.invoked <= returned && $0.status != .refused
      }
      return read.isStale(after: writes, keepsOnlyLastWrite: keepsOnlyLastWrite)
    }
    refusedCount = operations.count { $0.status == .refused }
    let finishedOperations = operations.filter { $0.status != .pending }
    let acknowledgedCount = finishedOperations.count(where: \.isAcknowledged)
    availability =
      finishedOperations.isEmpty
      ? .none : .percent(ppm: acknowledgedCount * 1_000_000 / finishedOperations.count)
  }

  /// Reads the summary from a world's tables and globals.
  init(_ world: any World) throws {
    let schema = try #require(world.schema.tables.first { $0.name == "ops" })
    let survivesColumn = try #require(schema.index(of: "survives"))
    let staleColumn = try #require(schema.index(of: "stale"))
    let rows = try #require(world.rows(of: "ops"))
    func column(_ index: Int) -> [Bool?] {
      rows.map { if case .bool(let flag) = $0[index] { flag } else { nil } }
    }
    survives = column(survivesColumn)
    isStale = column(staleColumn)
    guard case .int(let number)? = world.global("refused") else { throw MissingValue() }
    refusedCount = number
    availability = try #require(world.global("availability"))
    // These two tables are filtered views of `ops`.
    #expect(world.rows(of: "lost_acked") == rows.filter { $0[survivesColumn] == .bool(false) })
    #expect(world.rows(of: "stale_reads") == rows.filter { $0[staleColumn] == .bool(true) })
  }

  private struct MissingValue: Error {}

  var losses: Int { survives.count { $0 == false } }
  var staleReads: Int { isStale.count { $0 == true } }
}

extension Operation {
  fileprivate func mayTakeEffect(after instant: Instant) -> Bool {
    switch status {
    case .ok: returned.map { $0 >= instant } ?? true
    case .refused: false
    default: true
    }
  }

  /// Returns whether this read is stale, given all the writes that it could have observed.
  fileprivate func isStale(after writes: [Operation], keepsOnlyLastWrite: Bool) -> Bool {
    let priorWrites = writes.filter { write in
      guard write.isAcknowledged, let end = write.returned else { return false }
      return end <= invoked
    }
    guard !priorWrites.isEmpty else { return false }
    if !keepsOnlyLastWrite {
      guard case .list(let values) = output else { return true }
      return priorWrites.compactMap(\.input).contains { !values.contains($0) }
    }
    let latestWrites = writes.filter { write in
      !priorWrites.contains { newer in
        guard write.isAcknowledged, let end = write.returned else { return false }
        return newer.invoked > end
      }
    }
    return !latestWrites.contains { $0.input == output }
  }
}

/// A system that can check whether its replicas still store a given write.
private protocol WriteStoringSystem: System {
  func holds(_ write: Operation, in replicas: [Replica<Process>]) -> Bool
}

extension Puppet: WriteStoringSystem {
  fileprivate func holds(_ write: Operation, in replicas: [Replica<PuppetNode>]) -> Bool {
    replicas.contains { $0.disk.map { .text(String($0)) == write.input } ?? false }
  }
}

extension UDPAndTCP: WriteStoringSystem {
  fileprivate func holds(_ write: Operation, in replicas: [Replica<Peer>]) -> Bool { true }
}

extension ReplicatedKV: WriteStoringSystem {
  fileprivate func holds(_ write: Operation, in replicas: [Replica<Server>]) -> Bool {
    guard let log = replicas.first?.disk?.log else { return false }
    return log.last { $0.key == write.key }.map { .text($0.value) == write.input } ?? false
  }
}

extension HeartbeatFailover: WriteStoringSystem {
  fileprivate func holds(_ write: Operation, in replicas: [Replica<Server>]) -> Bool {
    // Without `persist`, a node restarts empty, so whatever it held when it crashed is gone.
    let replicas = replicas.filter { persist || $0.process != nil }
    let latestEpoch = replicas.compactMap { $0.disk?.logEpoch }.max() ?? 0
    return replicas.contains { replica in
      guard let disk = replica.disk else { return false }
      guard replica.process?.role == .primary || disk.logEpoch == latestEpoch else { return false }
      return disk.log.contains { $0.callNumber == write.number }
    }
  }
}

/// A world that can compute the expected summary of its history by brute force.
private protocol SummarizableWorld: World {
  var expectedSummary: HistorySummary { get }
}

extension Simulation: SummarizableWorld where S: WriteStoringSystem {
  fileprivate var expectedSummary: HistorySummary {
    let replicas = self.replicas
    return HistorySummary(history, keepsOnlyLastWrite: S.keepsOnlyLastWrite) {
      system.holds($0, in: replicas)
    }
  }
}

@Suite struct HistorySummaryTests {
  struct Case: Sendable, CustomTestStringConvertible {
    let system: String
    let settings: [(String, Value)]
    let kinds: [FaultKind]?

    init(_ system: String, _ settings: (String, Value)..., kinds: [FaultKind]? = nil) {
      self.system = system
      self.settings = settings
      self.kinds = kinds
    }

    var testDescription: String {
      var words = [system] + settings.map { "\($0.0)=\($0.1)" }
      if let kinds { words.append(kinds.map(\.rawValue).joined(separator: ",")) }
      return words.joined(separator: " ")
    }
  }

  static let cases = [
    Case("udp-and-tcp"), Case("replicated-kv"), Case("replicated-kv", ("reads", .text("leader"))),
    Case("replicated-kv", ("ack", .text("at_once")), ("persist", .bool(false))),
    Case("replicated-kv", ("checksum", .bool(false)), kinds: FaultKind.allCases),
    Case("replicated-kv", kinds: [.crash, .wipe, .torn]),
    Case("heartbeat-failover", ("rule", .text("majority"))),
    Case("heartbeat-failover", ("rule", .text("alone")), kinds: FaultKind.allCases),
    Case("heartbeat-failover", ("persist", .bool(false)), kinds: [.crash, .wipe, .torn]),
  ]

  @Test(.long, arguments: cases)
  func `the engine's incremental history matches the definitions throughout a chaos run`(_ testCase: Case)
    throws
  {
    let entry = try Catalog.netsplit.entry(named: testCase.system)
    let end = Instant(microseconds: 20_000_000)
    let chaos = Chaos(
      entry, until: end, settings: testCase.settings.map { .set(parameter: $0.0, to: $0.1) },
      kinds: testCase.kinds)
    var losses = 0
    var staleReads = 0
    var comparisonCount = 0
    for seed in UInt64(0)..<12 {
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      if run.world.isStorm { continue }
      var world = entry.makeWorld(Setup(seed: seed, roster: chaos.roster))
      var nextCheck = 1
      func compare() throws {
        let actual = try HistorySummary(world)
        let expected = try #require((world as? any SummarizableWorld)?.expectedSummary)
        let options = testCase.settings.map { " --set \($0.0)=\($0.1)" }.joined()
        #expect(
          actual == expected, "after \(world.eventCount) events of \(testCase.system)\(options), seed \(seed)"
        )
        losses += expected.losses
        staleReads += expected.staleReads
        comparisonCount += 1
      }
      for setting in chaos.settings { world.replay(setting, by: .script) }
      for command in run.commands {
        while let eventTime = world.nextEventTime, eventTime <= command.position.instant {
          _ = world.run(until: command.position.instant, maxEvents: nextCheck)
          guard world.eventCount >= nextCheck else { continue }
          nextCheck = world.eventCount + 17
          try compare()
        }
        world.run(until: command.position.instant)
        world.replay(command.content, by: .faultInjector)
      }
      world.run(until: run.world.now)
      try compare()
      #expect(world.digest == run.world.digest, "the replay diverged from the original run")
    }
    #expect(comparisonCount > (entry.schema.requests.isEmpty ? 20 : 100))
    if testCase.kinds != nil { #expect(losses > 0, "no write was ever lost") }
    if testCase.system == "replicated-kv" {
      #expect(staleReads > 0 || testCase.testDescription.contains("leader"), "no read was ever stale")
    }
  }

  /// Uses few distinct values and instants, so that many writes are equal and many operations are
  /// simultaneous.
  @Test(.long)
  func `refused, pending and simultaneous writes match the definitions`() throws {
    var lostCount = 0
    var staleCount = 0
    var lateStaleCount = 0
    for seed in UInt64(0)..<60 {
      var random = Random(seed: seed, stream: "ledger")
      var roster = puppetRoster
      roster.clients.append(Client(name: "d", near: "n2", timeout: .milliseconds(100), maxAttempts: 1))
      var world = Simulation(Puppet(), setup: Setup(seed: seed, roster: roster))
      let text = CommandText(roster: roster, schema: world.schema)
      var script: [String] = []
      var previous: HistorySummary?
      func compare() throws {
        let actual = try HistorySummary(world)
        #expect(
          actual == world.expectedSummary,
          "seed \(seed), after \(world.eventCount) events of:\n\(script.joined(separator: "\n"))")
        for (old, new) in zip(previous?.isStale ?? [], actual.isStale) where old == false && new == true {
          lateStaleCount += 1
        }
        previous = actual
      }
      for _ in 0..<30 {
        let time = world.now + .milliseconds(10 * random.below(4))
        while let next = world.nextEventTime, next <= time {
          _ = world.step()
          try compare()
        }
        world.run(until: time)
        let request = ["put", "lie", "deny", "guess", "guess", "get"][Int(random.below(6))]
        let caller = ["c", "d", "n1", "n1", "n2"][Int(random.below(5))]
        let value = request == "get" ? "" : " \(random.below(4))"
        let fault = ["crash n1", "restart n1", "crash c", "restart c"][Int(random.below(4))]
        let line = random.below(8) == 0 ? fault : "op \(caller) \(request)\(value)"
        script.append("\((time - .zero).text) \(line)")
        world.replay(try text.parse(line), by: .script)
        try compare()
      }
      world.run(until: world.now + .seconds(1))
      try compare()
      lostCount += world.expectedSummary.losses
      staleCount += world.expectedSummary.staleReads
    }
    #expect(
      lostCount > 15 && staleCount > 150 && lateStaleCount > 20,
      "\(lostCount) lost, \(staleCount) stale, \(lateStaleCount) became stale later")
  }

  private func staleFlags(_ script: String, until end: String) throws -> [Bool?] {
    let world = try runScript(script, until: end)
    let actual = try HistorySummary(world)
    #expect(actual == world.expectedSummary)
    return actual.isStale
  }

  @Test func `a read becomes stale when the write it observed is refused`() throws {
    let script = "10ms op n1 put 7\n20ms op n1 deny 8\n30ms op n1 get"
    #expect(try staleFlags(script, until: "60ms") == [nil, nil, false])
    #expect(try staleFlags(script, until: "80ms") == [nil, nil, true])
  }

  @Test func `a write that never gets a response may be read at any later time`() throws {
    let script = "10ms op n1 deny 8\n20ms op n1 put 7\n25ms crash n1\n30ms op n2 guess"
    #expect(try staleFlags("\(script) 8", until: "1s") == [nil, nil, false])
    #expect(try staleFlags("\(script) 6", until: "1s") == [nil, nil, true])
  }

  @Test func `a write at the same instant as a read may be ordered before it`() throws {
    let first = "10ms op n1 put 7\n20ms op n1 guess 8"
    #expect(try staleFlags(first, until: "20ms") == [nil, true])
    #expect(try staleFlags(first + "\n20ms op n1 lie 8", until: "20ms") == [nil, false, nil])
    // No write precedes the read, until one is acknowledged at the same instant.
    let second = "10ms op n1 guess 6"
    #expect(try staleFlags(second, until: "10ms") == [false])
    #expect(try staleFlags(second + "\n10ms op n1 put 7", until: "10ms") == [true, nil])
  }

  @Test func `trace indices order the operations within one instant`() throws {
    let world = try runScript("10ms op n1 put 7\n10ms op n1 get\n20ms op c put 8\n20500us crash c")
    let history = world.history
    #expect(history[0].returned == history[1].invoked)
    let end = try #require(history[0].endTraceIndex)
    #expect(history[0].startTraceIndex <= end && end < history[1].startTraceIndex)
    #expect(world.traceKind(end) == .outcome && world.traceView(end).text.hasPrefix("put 7: ok"))
    #expect(history[2].status == .unknown && history[2].endTraceIndex == nil && history[2].returned == nil)
  }
}
