import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

@Suite struct VectorKVTests {
  /// Both sides of a cut write to the same key; then the network is whole again.
  private let cut = """
    2s partition A ann | B C ben
    3s op ann write plan tea
    4s op ben write plan cake
    6s heal

    """
  private let nodes = ["A", "B", "C"]
  private static func chaos(_ rule: VectorKV.Rule = .vectors, until seconds: Int64 = 60) throws -> Chaos {
    let entry = try Catalog.netsplit.entry(named: "vector-kv")
    return Chaos(
      entry, until: Instant(microseconds: seconds * 1_000_000),
      settings: [.set(parameter: "rule", to: .text(rule.rawValue))])
  }
  private static func reproduce(_ seed: UInt64, _ rule: VectorKV.Rule = .vectors) -> Comment {
    let set = "--set rule=\(rule.rawValue)"
    return "reproduce: netsplit run vector-kv --seed \(seed) --faults \(seed) --until 60s \(set)"
  }

  // MARK: The scenes of the lesson

  @Test func bothValuesOfACutAreKeptSideBySide() throws {
    let end = try play("vector-kv", cut, until: "8s")
    for node in nodes {
      #expect(end.field(node, "value") == .text("tea [1 0 0]"), "\(end.story)")
      #expect(end.field(node, "sibling") == .text("cake [0 1 0]"), "\(end.story)")
    }
    #expect(end.column("value", of: "siblings").count == 6 && end.rows(of: "lost_acked") == [])
  }

  @Test func aMergeReplacesAllThatItsReplicaHoldsEverywhere() throws {
    let end = try play("vector-kv", cut + "8s op ann merge plan both", until: "10s")
    for node in nodes {
      #expect(end.field(node, "value") == .text("both [2 1 0]"), "\(end.story)")
      #expect(end.field(node, "sibling") == Value.none)
    }
    #expect(end.rows(of: "siblings") == [] && end.rows(of: "lost_acked") == [])
    #expect(end.column("merged", of: "writes") == [.bool(false), .bool(true), .bool(false)])
    #expect(Set(end.column("vector", of: "replicas")) == [.clock([2, 1, 0])])
  }

  @Test func aWriteWithoutAReadLeavesWhatItsClientHasNotSeen() throws {
    let blind = try play("vector-kv", cut + "8s op ann write plan mine", until: "10s")
    #expect(blind.field("B", "value") == .text("mine [2 0 0]"), "\(blind.story)")
    #expect(blind.field("B", "sibling") == .text("cake [0 1 0]"))
    let read = try play("vector-kv", cut + "8s op ann read plan\n9s op ann write plan mine", until: "11s")
    #expect(read.field("B", "value") == .text("mine [2 1 0]"), "\(read.story)")
    #expect(read.operation(by: "ann")?.status == .ok && read.field("B", "sibling") == Value.none)
  }

  @Test func `a client takes what it knows along to another replica`() throws {
    let script = """
      client ann near A tries 2
      1s op ann write plan tea
      2s cut ann>A
      2s op ann write plan coffee
      """
    let end = try play("vector-kv", script, until: "6s")
    #expect(end.field("C", "value") == .text("coffee [1 1 0]"), "\(end.story)")
    #expect(end.rows(of: "siblings") == [])
  }

  @Test func `a client that never heard ok for its first write makes a false sibling`() throws {
    let script = """
      1s cut A>ann
      1s op ann write plan tea
      3s restore A>ann
      3s op ann write plan coffee
      """
    let end = try play("vector-kv", script, until: "6s")
    #expect(end.field("C", "value") == .text("tea [1 0 0]"), "\(end.story)")
    #expect(end.field("C", "sibling") == .text("coffee [0+2 0 0]"))
    #expect(Set(end.column("client", of: "siblings")) == [.text("ann")])
  }

  /// With a plain version vector, both writes would have [0 1 0] as their past and [0 2 0] as the newer one.
  @Test func `two clients that have read the same keep both writes, also at one replica`() throws {
    let script = """
      client ann near A tries 2
      client ben near B
      1s crash A
      2s op ben write plan cake
      3s op ann write plan tea
      """
    let end = try play("vector-kv", script + "\n8s restart A", until: "12s")
    #expect(end.operation(by: "ann")?.status == .ok, "\(end.story)")
    for node in nodes {
      #expect(end.field(node, "value") == .text("cake [0 1 0]"), "\(end.story)")
      #expect(end.field(node, "sibling") == .text("tea [0 0+2 0]"))
    }
    #expect(end.rows(of: "lost_acked") == [])
  }

  @Test func `a request that comes twice writes once`() throws {
    let end = try play("vector-kv", "link ann>A dup 100%\n1s op ann write plan tea", until: "6s")
    #expect(end.field("A", "value") == .text("tea [1 0 0]") && end.field("A", "sibling") == Value.none)
  }

  @Test func theLargerLamportStampStaysAloneAndTheOtherWriteIsLost() throws {
    let end = try play("vector-kv", "set rule lamport\n" + cut, until: "8s")
    for node in nodes { #expect(end.field(node, "value") == .text("cake L1"), "\(end.story)") }
    #expect(end.column("value", of: "lost_acked") == [.text("tea")])
  }

  // MARK: Under random faults

  @Test(.long) func underRandomFaultsVectorsSayExactlyWhatTheHistorySays() throws {
    let chaos = try Self.chaos()
    var writes = 0
    var siblings = 0
    for seed in UInt64(0)..<sweep(15, 300) {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let run = try #require(world as? Simulation<VectorKV>)
      var truth = CausalHistory(world)
      truth.follow(world)
      let written = run.replicas.map { $0.disk?.written ?? [] }
      #expect(written.map(\.count) == truth.madeAt.map(\.count), Self.reproduce(seed))
      let versions = truth.inOrder { node, place in written[node][place].version }
      for a in truth.writes.indices {
        for b in truth.writes.indices where a != b && truth.writes[a].key == truth.writes[b].key {
          let isBefore = versions[a].clock.isKnown(to: versions[b].clock)
          #expect(isBefore == truth.writes[b].past.contains(a), Self.reproduce(seed))
        }
      }
      for (node, replica) in run.replicas.enumerated() {
        for key in truth.keys {
          let held = replica.disk?.versions(of: key) ?? []
          let latest = truth.held(node, key).map { versions[$0] }
          #expect(Set(held) == Set(latest), Self.reproduce(seed))
          siblings = max(siblings, held.count)
        }
      }
      writes += truth.writes.count
    }
    #expect(writes > 300, "too little is written to say anything")
    #expect(siblings > 1)
  }

  @Test func mergingTheValuesOfReplicasIsCommutativeAssociativeAndIdempotent() throws {
    let chaos = try Self.chaos()
    var random = Random(seed: 1, stream: "sets of versions")
    for seed in UInt64(0)..<4 {
      let run = try #require(
        chaos.play(try chaos.plan(seed), seed: seed).world as? Simulation<VectorKV>)
      let written = run.replicas.compactMap(\.disk).flatMap(\.written)
      let all = written.filter { $0.key == "plan" }.map(\.version)
      for rule in VectorKV.Rule.allCases {
        func merged(_ a: [VectorKV.Version], _ b: [VectorKV.Version]) -> [VectorKV.Version] {
          VectorKV.Version.latest(of: a + b, by: rule)
        }
        for _ in 0..<100 {
          let sets = (0..<3).map { _ in merged(all.filter { _ in random.below(4) == 0 }, []) }
          #expect(merged(sets[0], sets[1]) == merged(sets[1], sets[0]))
          #expect(
            merged(merged(sets[0], sets[1]), sets[2]) == merged(sets[0], merged(sets[1], sets[2])))
          #expect(merged(sets[0], sets[0]) == sets[0])
        }
      }
    }
  }

  @Test(.long) func vectorsLoseNothingAndConvergeWhereLamportStampsLoseAWrite() throws {
    for rule in VectorKV.Rule.allCases {
      let chaos = try Self.chaos(rule)
      var lost = 0
      var faults = 0
      for seed in UInt64(0)..<sweep(20, 1_000) {
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let violations = RunVerdict(of: world, demandsProgress: true).violations
        let others = violations.filter { $0.promise != HistoryGuarantee.lostAcked.promise }
        #expect(others.map(\.sentence) == [], Self.reproduce(seed, rule))
        lost += world.rows(of: "lost_acked")?.count ?? 0
        faults += world.rows(of: "faults")?.count ?? 0
      }
      #expect((lost > 0) == (rule == .lamport), "lost under \(rule): \(lost)")
      #expect(faults > 300)
    }
  }
}

/// How many seeds a test tries: few in every run, many in a sweep.
private func sweep(_ few: UInt64, _ many: UInt64) -> UInt64 { isSweep ? many : few }

/// What each write of a run could know of, kept as plain sets of writes: no vector, no rule of the system.
private struct CausalHistory {
  struct Write {
    let key: String
    /// All writes of the key that its writer knew of.
    let past: Set<Int>
  }
  private(set) var writes: [Write] = []
  /// The numbers of the writes that each node took, in their order.
  private(set) var madeAt: [[Int]]
  private var holds: [[String: Set<Int>]]
  /// What the last answer about each key told a client, or somebody who asks at a node itself.
  private var told: [[String: Set<Int>]]
  /// What the asker had been told when it made each request. A retry or a wait at a node does not change it.
  private var asked: [[[String]: Set<Int>]]
  /// What each message carries, by its name without the number of the copy.
  private var carried: [String: Set<Int>] = [:]
  /// The write that each request has become.
  private var taken: [String: Int] = [:]
  /// The key and the writes of the last answer that each node gave, or that each client got.
  private var answers: [(key: String, writes: Set<Int>)]
  var keys: [String] { Set(writes.map(\.key)).sorted() }

  init(_ world: any World) {
    madeAt = Array(repeating: [], count: world.roster.nodes.count)
    holds = Array(repeating: [:], count: world.roster.nodes.count)
    told = Array(repeating: [:], count: world.roster.count)
    asked = Array(repeating: [:], count: world.roster.count)
    answers = Array(repeating: ("", []), count: world.roster.count)
  }
  mutating func follow(_ world: any World) {
    for index in 0..<world.traceCount {
      let line = world.traceLine(index)
      // A client that crashes forgets its contexts.
      if case .crash(let id, _)? = line.fault, world.roster.isClient(id) { told[id.index] = [:] }
      if case .call(let id, let words)? = line.command {
        asked[id.index][words.map(\.text)] = told[id.index][words[1].text] ?? []
      }
      guard let node = line.node?.index else { continue }
      let words = line.text.split(separator: " ").map(String.init)
      let name = line.message.map { "\($0.from.index)>\($0.to.index) \($0.kind)#\($0.number)" } ?? ""
      switch (line.kind, words.first ?? "") {
      case (.send, "read"), (.send, "write"), (.send, "merge"): carried[name] = context(of: words, by: node)
      case (.receive, "read"), (.receive, "write"), (.receive, "merge"):
        serve(words, at: node, name, context: carried[name] ?? [])
      case (.serve, _):
        serve(words, at: node, "\(index)", context: context(of: words, by: node))
        told[node][words[1]] = answers[node].writes
      case (.send, "replicate"): carried[name] = holds[node][key(words[1])] ?? []
      case (.receive, "replicate"): holds[node][key(words[1]), default: []].formUnion(carried[name] ?? [])
      case (.send, "reply"):
        carried[name] = answers[node].writes
        keysOfReplies[name] = answers[node].key
      case (.receive, "reply"):
        // A reply counts only if its operation is still open, and ends with it.
        guard index + 1 < world.traceCount, world.traceKind(index + 1) == .outcome else { continue }
        told[node][keysOfReplies[name] ?? ""] = carried[name] ?? []
      default: continue
      }
    }
  }
  private var keysOfReplies: [String: String] = [:]
  /// Each write has a value of its own, so its first three words name it.
  private func context(of words: [String], by node: Int) -> Set<Int> {
    asked[node][Array(words.prefix(3))] ?? []
  }
  private func key(_ part: String) -> String { String(part.dropFirst("key=".count)) }

  /// What somebody knows of who has read all that a node holds.
  private func read(_ key: String, at node: Int) -> Set<Int> {
    held(node, key).reduce(into: []) { $0.formUnion(writes[$1].past.union([$1])) }
  }
  private mutating func serve(_ words: [String], at node: Int, _ request: String, context: Set<Int>) {
    let key = words[1]
    if words[0] == "read" {
      answers[node] = (key, read(key, at: node))
      return
    }
    let number = taken[request] ?? writes.count
    if number == writes.count {
      taken[request] = number
      let past = words[0] == "merge" ? context.union(read(key, at: node)) : context
      writes.append(Write(key: key, past: past))
      madeAt[node].append(number)
      holds[node][key, default: []].insert(number)
    }
    answers[node] = (key, writes[number].past.union([number]))
  }
  /// The writes that are here and that no other one here could know of.
  func held(_ node: Int, _ key: String) -> Set<Int> {
    let all = holds[node][key] ?? []
    return all.filter { write in !all.contains { writes[$0].past.contains(write) } }
  }
  /// What there is of each write, by its number; asked for by node and place.
  func inOrder<T>(_ value: (Int, Int) -> T) -> [T] {
    var all: [(Int, T)] = []
    for (node, numbers) in madeAt.enumerated() {
      for (place, number) in numbers.enumerated() { all.append((number, value(node, place))) }
    }
    return all.sorted { $0.0 < $1.0 }.map(\.1)
  }
}
