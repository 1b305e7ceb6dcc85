import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

@Suite struct VersionVectorsTests {
  /// Both sides of a partition write to the same key, and then the network heals.
  private let partitionedWrites = """
    2s partition A ann | B C ben
    3s op ann write plan tea
    4s op ben write plan cake
    6s heal

    """

  private let nodes = ["A", "B", "C"]

  @Test(arguments: [("", 0), ("0s partition A ann | B C ben\n", 2)])
  func `wiping a replica loses only the writes that it hadn't replicated`(_ fault: String, _ count: Int)
    throws
  {
    let script = "1s op ann write plan tea\n2s op ann write plan pie\n3s crash A wipe"
    #expect(try play("version-vectors", fault + script).rows(of: "lost_acked", columns: .all)?.count == count)
  }

  @Test(arguments: [
    // Only A ever saw the first write, but the one that replaced it has spread.
    ("2s op ann write plan pie\n3s heal\n6s crash A wipe", 0),
    // A new write gets the lost write's number, in a new epoch.
    ("2s crash A wipe\n3s restart A\n3s crash ann\n4s restart ann\n5s op ann write plan pie", 1),
  ])
  func `a write that only a wiped replica saw survives only if it was replaced`(
    _ script: String, _ count: Int
  )
    throws
  {
    let world = try play(
      "version-vectors", "0s partition A ann | B C ben\n1s op ann write plan tea\n" + script)
    #expect(world.rows(of: "lost_acked", columns: .all)?.count == count)
  }

  private static func chaos(_ rule: VersionVectors.Rule = .vectors, until seconds: Int64 = 60) throws -> Chaos
  {
    let entry = try Catalog.netsplit.entry(named: "version-vectors")
    return Chaos(
      entry, until: Instant(microseconds: seconds * 1_000_000),
      settings: [.set(parameter: "rule", to: .text(rule.rawValue))])
  }

  private static func reproduce(_ seed: UInt64, _ rule: VersionVectors.Rule = .vectors) -> Comment {
    let option = "--set rule=\(rule.rawValue)"
    return "reproduce: netsplit run version-vectors --seed \(seed) --faults \(seed) --until 60s \(option)"
  }

  // MARK: The lesson's scenarios

  @Test func `a merge replaces its replica's siblings everywhere`() throws {
    let world = try play("version-vectors", partitionedWrites + "8s op ann merge plan both", until: "10s")
    for node in nodes {
      #expect(world.field(node, "value") == .text("both [2 1 0]"), "\(world.traceDump)")
      #expect(world.field(node, "sibling") == Value.none)
    }
    #expect(world.rows(of: "siblings") == [] && world.rows(of: "lost_acked") == [])
    #expect(world.column("merged", of: "writes") == [.bool(false), .bool(true), .bool(false)])
    #expect(Set(world.column("vector", of: "replicas")) == [.clock([2, 1, 0])])
  }

  @Test func `a write whose acknowledgment was lost becomes a false sibling of the next`() throws {
    let script = """
      1s cut A>ann
      1s op ann write plan tea
      3s restore A>ann
      3s op ann write plan coffee
      """
    let world = try play("version-vectors", script, until: "6s")
    #expect(world.field("C", "value") == .text("tea [1 0 0]"), "\(world.traceDump)")
    #expect(world.field("C", "sibling") == .text("coffee [0+2 0 0]"))
    #expect(Set(world.column("client", of: "siblings")) == [.text("ann")])
  }

  // MARK: Under random faults

  @Test(.long)
  func `under random faults, version vectors match the true causal history`() throws {
    let chaos = try Self.chaos()
    var writes = 0
    var siblings = 0
    for seed in UInt64(0)..<Sample.count(15, full: 300) {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let run = try #require(world as? Simulation<VersionVectors>)
      var history = CausalHistory(world)
      history.replay(world)
      let records = run.replicas.map { $0.disk?.acceptedWrites ?? [] }
      #expect(records.map(\.count) == history.writesByNode.map(\.count), Self.reproduce(seed))
      let versions = history.mapWrites { node, index in records[node][index].version }
      for a in history.writes.indices {
        for b in history.writes.indices where a != b && history.writes[a].key == history.writes[b].key {
          let isBefore = versions[b].clock.supersedes(versions[a].clock)
          #expect(isBefore == history.writes[b].past.contains(a), Self.reproduce(seed))
        }
      }
      for (node, replica) in run.replicas.enumerated() {
        for key in history.keys {
          let stored = replica.disk?.versions(of: key) ?? []
          let latest = history.survivingWrites(node, key).map { versions[$0] }
          #expect(Set(stored) == Set(latest), Self.reproduce(seed))
          siblings = max(siblings, stored.count)
        }
      }
      writes += history.writes.count
    }
    #expect(writes > 300, "too few writes to be conclusive")
    #expect(siblings > 1)
  }

  @Test func `merging versions is commutative, associative and idempotent`() throws {
    let chaos = try Self.chaos()
    var random = Random(seed: 1, stream: "sets of versions")
    for seed in UInt64(0)..<4 {
      let run = try #require(
        chaos.play(try chaos.plan(seed), seed: seed).world as? Simulation<VersionVectors>)
      let records = run.replicas.compactMap(\.disk).flatMap(\.acceptedWrites)
      let versions = records.filter { $0.key == "plan" }.map(\.version)
      for rule in VersionVectors.Rule.allCases {
        func merged(_ a: [VersionVectors.Version], _ b: [VersionVectors.Version]) -> [VersionVectors.Version]
        {
          VersionVectors.Version.survivors(of: a + b, under: rule)
        }
        for _ in 0..<100 {
          let sets = (0..<3).map { _ in merged(versions.filter { _ in random.below(4) == 0 }, []) }
          #expect(merged(sets[0], sets[1]) == merged(sets[1], sets[0]))
          #expect(
            merged(merged(sets[0], sets[1]), sets[2]) == merged(sets[0], merged(sets[1], sets[2])))
          #expect(merged(sets[0], sets[0]) == sets[0])
        }
      }
    }
  }

  @Test(.long)
  func `both rules converge, but only Lamport timestamps lose writes`() throws {
    for rule in VersionVectors.Rule.allCases {
      let chaos = try Self.chaos(rule)
      var lostWrites = 0
      var faults = 0
      for seed in UInt64(0)..<Sample.count(20, full: 1_000) {
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let violations = RunVerdict(of: world, requiresProgress: true).violations
        let otherViolations = violations.filter { $0.guarantee != HistoryGuarantee.lostAcked.summary }
        #expect(otherViolations.map(\.summary) == [], Self.reproduce(seed, rule))
        lostWrites += world.rows(of: "lost_acked")?.count ?? 0
        faults += world.rows(of: "faults")?.count ?? 0
      }
      #expect((lostWrites > 0) == (rule == .lamport), "lost under \(rule): \(lostWrites)")
      #expect(faults > 300)
    }
  }
}

/// An independent oracle for causality. It replays a run's trace and tracks what each write had seen as plain
/// sets of write numbers, without version vectors.
private struct CausalHistory {
  struct Write {
    let key: String
    /// Every write to the key that the writer had seen.
    let past: Set<Int>
  }

  private(set) var writes: [Write] = []
  /// The writes that each node accepted, in order.
  private(set) var writesByNode: [[Int]]
  /// The writes that have reached each node, by key.
  private var receivedWrites: [[String: Set<Int>]]
  /// Each requester's context for each key, from its latest response. A requester is a client, or a node that
  /// was called directly.
  private var contexts: [[String: Set<Int>]]
  /// Each request's context when it was issued, which retries and queueing don't change.
  private var requestContexts: [[[String]: Set<Int>]]
  /// The writes that each message carries, by message name. Duplicates share a name.
  private var writesByMessage: [String: Set<Int>] = [:]
  /// The write that each request produced.
  private var writesByRequest: [String: Int] = [:]
  /// The key and context of each node's latest response.
  private var lastResponses: [(key: String, writes: Set<Int>)]
  /// The key that each reply is about, by message name.
  private var replyKeys: [String: String] = [:]

  var keys: [String] { Set(writes.map(\.key)).sorted() }

  init(_ world: any World) {
    writesByNode = Array(repeating: [], count: world.roster.nodes.count)
    receivedWrites = Array(repeating: [:], count: world.roster.nodes.count)
    contexts = Array(repeating: [:], count: world.roster.count)
    requestContexts = Array(repeating: [:], count: world.roster.count)
    lastResponses = Array(repeating: ("", []), count: world.roster.count)
  }

  mutating func replay(_ world: any World) {
    for index in 0..<world.traceCount {
      let line = world.traceView(index)
      // A client that crashes forgets its contexts.
      if case .crash(let id, _)? = line.fault, world.roster.isClient(id) { contexts[id.index] = [:] }
      if case .call(let id, let words)? = line.command {
        requestContexts[id.index][words.map(\.text)] = contexts[id.index][words[1].text] ?? []
      }
      guard let node = line.node?.index else { continue }
      let words = line.text.split(separator: " ").map(String.init)
      let name = line.message.map { "\($0.from.index)>\($0.to.index) \($0.kind)#\($0.number)" } ?? ""
      switch (line.kind, words.first ?? "") {
      case (.send, "read"), (.send, "write"), (.send, "merge"):
        writesByMessage[name] = context(of: words, by: node)
      case (.receive, "read"), (.receive, "write"), (.receive, "merge"):
        serve(words, at: node, name, context: writesByMessage[name] ?? [])
      case (.serve, _):
        serve(words, at: node, "\(index)", context: context(of: words, by: node))
        contexts[node][words[1]] = lastResponses[node].writes
      case (.send, "replicate"): writesByMessage[name] = receivedWrites[node][key(words[1])] ?? []
      case (.receive, "replicate"):
        receivedWrites[node][key(words[1]), default: []].formUnion(writesByMessage[name] ?? [])
      case (.send, "reply"):
        writesByMessage[name] = lastResponses[node].writes
        replyKeys[name] = lastResponses[node].key
      case (.receive, "reply"):
        // A reply counts only if it completes an operation that was still pending.
        guard index + 1 < world.traceCount, world.traceKind(index + 1) == .outcome else { continue }
        contexts[node][replyKeys[name] ?? ""] = writesByMessage[name] ?? []
      default: continue
      }
    }
  }

  /// Returns a request's context. Every write has a unique value, so its first three words identify it.
  private func context(of words: [String], by node: Int) -> Set<Int> {
    requestContexts[node][Array(words.prefix(3))] ?? []
  }

  private func key(_ part: String) -> String { String(part.dropFirst("key=".count)) }

  /// Returns the context that a client gets by reading a key from a node.
  private func read(_ key: String, at node: Int) -> Set<Int> {
    survivingWrites(node, key).reduce(into: []) { $0.formUnion(writes[$1].past.union([$1])) }
  }

  private mutating func serve(_ words: [String], at node: Int, _ request: String, context: Set<Int>) {
    let key = words[1]
    if words[0] == "read" {
      lastResponses[node] = (key, read(key, at: node))
      return
    }
    let number = writesByRequest[request] ?? writes.count
    if number == writes.count {
      writesByRequest[request] = number
      let past = words[0] == "merge" ? context.union(read(key, at: node)) : context
      writes.append(Write(key: key, past: past))
      writesByNode[node].append(number)
      receivedWrites[node][key, default: []].insert(number)
    }
    lastResponses[node] = (key, writes[number].past.union([number]))
  }

  /// Returns a node's writes to a key that none of its other writes supersede.
  func survivingWrites(_ node: Int, _ key: String) -> Set<Int> {
    let candidates = receivedWrites[node][key] ?? []
    return candidates.filter { write in !candidates.contains { writes[$0].past.contains(write) } }
  }

  /// Returns one value per write, in write order. `value` takes a node and an index into the writes it
  /// accepted.
  func mapWrites<T>(_ value: (Int, Int) -> T) -> [T] {
    var numberedValues: [(Int, T)] = []
    for (node, numbers) in writesByNode.enumerated() {
      for (index, number) in numbers.enumerated() { numberedValues.append((number, value(node, index))) }
    }
    return numberedValues.sorted { $0.0 < $1.0 }.map(\.1)
  }
}
