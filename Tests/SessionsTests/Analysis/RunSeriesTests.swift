import Engine
import Sampling
import Systems
import Testing
import Wording

@testable import Sessions

@Suite struct RunSeriesTests {
  static func world(_ name: String, seed: UInt64) throws -> any World {
    let entry = try Catalog.netsplit.entry(named: name)
    let description = entry.schema.description
    return entry.makeWorld(
      Setup(seed: seed, roster: Roster(nodes: description.nodes, clients: description.clients)))
  }

  /// Simulates a run with operations, crashes and a partition. The seed determines their timing.
  static func run(_ name: String, seed: UInt64, afterEachCommand: (any World) -> Void = { _ in }) throws
    -> any World
  {
    var world = try world(name, seed: seed)
    let text = CommandText(roster: world.roster, schema: world.schema)
    let clients = world.roster.clients.map(\.name)
    let firstClient = try #require(clients.first)
    let lastClient = try #require(clients.last)
    let lines = [
      "op \(firstClient) write cart book", "op \(lastClient) read cart", "partition n1 | n2 n3",
      "op \(firstClient) write cart pen",
      "op \(lastClient) write cart lamp", "crash n2", "op \(lastClient) read cart", "heal", "restart n2",
      "op \(firstClient) read cart",
      "crash n3 wipe", "op \(lastClient) write cart cup", "restart n3",
    ]
    for (index, line) in lines.enumerated() {
      let delay = Int64((seed &* 2_654_435_761 &+ UInt64(index) &* 40_503) % 900) * 1000
      world.run(until: world.now + .microseconds(delay))
      world.replay(try text.parse(line), by: .learner)
      afterEachCommand(world)
    }
    world.run(until: world.now + .seconds(2))
    return world
  }

  /// Computes a bucket directly from the full trace and history.
  static func expectedBucket(_ world: any World, from start: Int64, to end: Int64) -> RunSeries.Bucket {
    var bucket = RunSeries.Bucket(eventCounts: Array(repeating: 0, count: world.roster.count))
    var inFlight = 0
    let operations = world.history
    for index in 0..<world.traceCount {
      let event = world.traceEvent(index)
      guard event.time.microseconds < end else { break }
      if let name = event.message, name.original == name { inFlight += event.kind == .send ? 1 : -1 }
      let pendingCount = operations.count { operation in
        let isComplete = operation.status != .pending && (operation.endTraceIndex ?? index) <= index
        return operation.startTraceIndex <= index && !isComplete
      }
      // A bucket starts with the counts that were current at its beginning.
      let isBefore = event.time.microseconds < start
      bucket.maxInFlight = isBefore ? inFlight : max(bucket.maxInFlight, inFlight)
      bucket.maxPending = isBefore ? pendingCount : max(bucket.maxPending, pendingCount)
      if event.time.microseconds >= start, event.ticksLogicalClock, let node = event.node {
        bucket.eventCounts[node.index] += 1
      }
    }
    for operation in world.history where operation.invoked.microseconds < end {
      let time = operation.status == .pending ? nil : operation.returned?.microseconds
      guard let time, time < end, time >= start else { continue }
      bucket.completedCount += 1
      if operation.status == .ok {
        bucket.successCount += 1
        bucket.latencies.append(time - operation.invoked.microseconds)
      }
    }
    return bucket
  }

  @Test(.long, arguments: ["replicated-kv", "heartbeat-failover"], [1, 2, 3, 4, 5, 6])
  func `every bucket matches the trace and the history`(_ name: String, _ seed: UInt64) throws {
    var liveSeries = RunSeries()
    let world = try Self.run(name, seed: seed) { liveSeries.update(from: $0, generation: 1) }
    liveSeries.update(from: world, generation: 1)
    var batchSeries = RunSeries()
    while !batchSeries.isUpToDate(with: world, generation: 1) {
      batchSeries.update(from: world, generation: 1, maxRecords: 7)
    }
    #expect(liveSeries.buckets == batchSeries.buckets, "\(name), seed \(seed)")
    #expect(liveSeries.buckets.contains { $0.successCount > 0 })
    for (index, bucket) in liveSeries.buckets.enumerated() {
      let start = Int64(index) * liveSeries.bucketWidth
      var expected = Self.expectedBucket(world, from: start, to: start + liveSeries.bucketWidth)
      expected.latencies.sort()
      var actual = bucket
      actual.latencies.sort()
      #expect(actual == expected, "\(name), seed \(seed), bucket \(index)")
      for percent in [50, 99] {
        let quantile = expected.latencies.first { value in
          expected.latencies.filter { $0 <= value }.count * 100 >= percent * expected.latencies.count
        }
        #expect(bucket.latency(percent: percent) == quantile)
      }
    }
  }

  @Test func `rewinding or switching runs discards the old data`() throws {
    var series = RunSeries()
    var snapshot: (any World)?
    let laterWorld = try Self.run("replicated-kv", seed: 3) {
      if snapshot == nil, $0.operationCount > 2 { snapshot = $0 }
    }
    let earlierWorld = try #require(snapshot)
    series.update(from: laterWorld, generation: 1)
    series.update(from: earlierWorld, generation: 1)
    var freshSeries = RunSeries()
    freshSeries.update(from: earlierWorld, generation: 1)
    #expect(series.buckets == freshSeries.buckets && series.buckets.count < 200)
    let otherWorld = try Self.run("replicated-kv", seed: 4)
    series.update(from: otherWorld, generation: 2)
    var otherSeries = RunSeries()
    otherSeries.update(from: otherWorld, generation: 2)
    #expect(series.buckets == otherSeries.buckets)
  }

  @Test func `a long run stays within the bucket limit without losing events`() throws {
    var world = try Self.run("heartbeat-failover", seed: 2)
    world.run(until: Instant.zero + .seconds(120))
    var series = RunSeries()
    series.update(from: world, generation: 1)
    #expect(series.buckets.count <= RunSeries.maxBuckets && series.bucketWidth > RunSeries.minBucketWidth)
    let eventCount = (0..<world.traceCount).filter { world.traceEvent($0).ticksLogicalClock }.count
    #expect(series.buckets.flatMap(\.eventCounts).reduce(0, +) == eventCount)
    #expect(series.merged(by: 5).flatMap(\.eventCounts).reduce(0, +) == eventCount)
  }
}
