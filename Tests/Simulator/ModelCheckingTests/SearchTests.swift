import Engine
import Sampling
import Sessions
import Testing

@testable import ModelChecking
@testable import Systems

/// Tries every schedule on the real simulation, without keys and without merging states.
private struct Enumeration {
  /// The length of the shortest run that violates each guarantee.
  var shortest: [String: Int] = [:]

  /// - Parameter remaining: What's left of the requests and bounds.
  mutating func explore(_ world: any World, _ remaining: SearchProblem, depth: Int = 0) throws {
    for violation in RunVerdict(of: world, requiresProgress: false).violations
    where remaining.guarantees.contains(violation.guarantee) {
      shortest[violation.guarantee] = min(depth, shortest[violation.guarantee] ?? .max)
    }
    guard depth < remaining.steps else { return }
    func take(_ command: Command, spending spend: (inout SearchProblem) -> Void = { _ in }) throws {
      var next = world
      var rest = remaining
      spend(&rest)
      guard min(rest.timers, rest.crashes, rest.wipes) >= 0 else { return }
      try next.take([command])
      try explore(next, rest, depth: depth + 1)
    }
    for (index, request) in remaining.requests.enumerated() {
      guard case .call(let id, _) = request, world.condition(of: id) == .up else { continue }
      try take(request) { $0.requests.remove(at: index) }
    }
    for message in world.inFlightMessages { try take(.fault(.deliver(message.name))) }
    for id in world.roster.ids {
      guard world.condition(of: id) == .up else {
        try take(.fault(.restart(id)))
        continue
      }
      try take(.fault(.crash(id, .plain))) { $0.crashes -= 1 }
      try take(.fault(.crash(id, .wipe))) { $0.wipes -= 1 }
      let names = world.timers(of: id).map(\.name)
      for (index, name) in names.enumerated() {
        let number = names[...index].count { $0 == name }
        try take(.fault(.fire(id, timer: name, number: number))) { $0.timers -= 1 }
      }
    }
  }
}

@Suite struct SearchTests {
  @Test(.long)
  func `the search finds the same violations as plain enumeration, as early`() throws {
    let localRequests = ["set mode local", "op n1 write k a", "op n2 read k"]
    let cases = [
      (try problem("token-ring", nodes: 2, steps: 6, timers: 3, crashes: 1), false),
      (try problem("token-ring", nodes: 2, steps: 5, timers: 2, wipes: 1), false),
      (try problem("token-ring", ["set check off"], steps: 6, timers: 3), true),
      (try problem("paxos", nodes: 3, steps: 8), false),
      (try problem("paxos", nodes: 3, ["set adopt off"], steps: 10), true),
      (try problem("two-phase-commit", steps: 5, timers: 1, crashes: 1), false),
      (try problem("two-phase-commit", ["set wait off"], steps: 7, timers: 1), true),
      (try problem("two-phase-commit", ["set mode naive"], steps: 4, crashes: 1), true),
      (try problem("replicated-register", nodes: 2, steps: 7), false),
      (try problem("replicated-register", localRequests, steps: 4), true),
    ]
    for (index, (problem, isBuggy)) in cases.enumerated() {
      var world = problem.initialWorld
      world.run(until: .zero)
      var enumeration = Enumeration()
      try enumeration.explore(world, problem)
      #expect(enumeration.shortest.isEmpty != isBuggy, "case \(index)")
      for guarantee in problem.guarantees {
        var narrowed = problem
        narrowed.guarantees = [guarantee]
        let length = solve(narrowed, mayBeTooShort: true).counterexample?.steps.count
        #expect(length == enumeration.shortest[guarantee], "case \(index): \(guarantee)")
      }
    }
  }

  /// The search runs handlers only on the first node that it saw with each key. If a key left out something
  /// that matters, it would drift away from a simulation that takes the same steps.
  private func compareRandomWalks<S: Searchable>(of _: S.Type, _ commands: [String]) throws {
    let problem = try problem(S.description.name, commands, timers: 5, crashes: 2, wipes: 1, duplicates: 2)
    let space = StateSpace(problem)
    let model = try #require(space.model as? SystemModel<S>)
    for seed in 0..<UInt64(Sample.count(100, full: 2_000)) {
      var random = Random(seed: seed, stream: "walk")
      var state = space.initialState
      var actions: [SearchStep] = []
      var requestCount = 0
      var violation: String?
      while actions.count < 40, violation == nil {
        // Making the requests in order gives them the same call numbers in both.
        let choices = space.actions(in: state).filter { action in
          switch action.input {
          case .request(let index): index == requestCount
          case .crash: random.below(8) == 0
          default: true
          }
        }
        if choices.isEmpty { break }
        let action = choices[Int(random.below(Int64(choices.count)))]
        if case .request = action.input { requestCount += 1 }
        actions.append(action)
        space.apply(action, to: &state)
        violation = space.violation(in: state)
      }
      var world = try #require(problem.initialWorld as? Simulation<S>)
      for commands in space.commands(for: actions) { try world.take(commands) }
      let keys = space.nodes(in: state).map { model.states.elements[$0] }
        .map { $0.timers == nil ? nil : $0.process.stateKey }
      let context: Comment = "\(S.description.name) \(commands), seed \(seed)"
      #expect(keys == world.replicas.map { $0.process?.stateKey }, context)
      let violations = RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
      #expect(
        violation.map(violations.contains) ?? !violations.contains(where: problem.guarantees.contains),
        context)
    }
  }

  @Test(.long)
  func `nodes with equal keys have equal successors`() throws {
    try compareRandomWalks(of: TokenRing.self, ["op n2 use", "op n3 use"])
    try compareRandomWalks(of: Paxos.self, ["set persists nothing"])
    try compareRandomWalks(of: Paxos.self, ["set adopt off"])
    for mode in ["two_phase", "replicated", "saga"] {
      let requests = ["op paris transfer 100", "op paris return 50", "op lyon balance"]
      try compareRandomWalks(of: TwoPhaseCommit.self, ["set mode \(mode)"] + requests)
    }
    try compareRandomWalks(
      of: ReplicatedRegister.self, ["op n1 write k a", "op n2 write k b", "op n3 read k"])
    try compareRandomWalks(of: ReplicatedRegister.self, ["set write_back off"])
  }

  @Test func `fire chooses among timers with the same name in the order they were set`() throws {
    let problem = try problem("two-phase-commit", ["op paris transfer 1", "op paris transfer 2"])
    for (command, statuses) in [("timeout", ["refused", "pending"]), ("timeout#2", ["pending", "refused"])] {
      var world = problem.initialWorld
      try world.take(problem.requests + [CommandText(roster: problem.roster).parse("fire paris \(command)")])
      #expect(world.history.map(\.status.text) == statuses)
      #expect(throws: CommandError.self) {
        try world.take([.fault(.fire(NodeID(0), timer: "timeout", number: 2))])
      }
    }
  }

  @Test func `a duplicate is replayed as a copy`() throws {
    let found = solve(try problem("token-ring", ["set check off"], timers: 2, duplicates: 1)).counterexample
    #expect(found?.steps.joined().contains { $0.name == "duplicate" } == true)
  }

  @Test func `a search that ends early never claims that the guarantees hold`() throws {
    var small = Search(try problem("paxos", crashes: 1))
    if case .outOfMemory = small.run(megabytes: 1) {} else { Issue.record("it should run out of memory") }
    var stopped = Search(try problem("paxos"))
    let outcome = stopped.run { stateCount, _ in stateCount < 500 }
    if case .interrupted = outcome {} else { Issue.record("it should stop") }
    #expect(stopped.depth < 16)
  }

  @Test func `a search says whether the bound on steps cut it short`() throws {
    for (steps, expected) in [(8, false), (30, true)] {
      var search = Search(try problem("two-phase-commit", steps: steps))
      if case .holds(expected) = search.run() {} else { Issue.record("wrong outcome for \(steps) steps") }
    }
  }

  @Test(.long)
  func `bounds that leave no room for a system's normal work don't pass`() throws {
    let cases: [(SearchProblem, Search.Shortfall)] = [
      (try problem("paxos", ["set adopt off"], steps: 12), .unfinishedRequests),
      (try problem("paxos", nodes: 6, ["set adopt off"]), .unfinishedRequests),
      (try problem("replicated-register", ["set write_back off"], steps: 6), .unfinishedRequests),
      (try problem("two-phase-commit", ["set wait off"], steps: 3), .unfinishedRequests),
      (try problem("token-ring", ["set check off"], steps: 3), .unreachedNode(name: "n3")),
      (try problem("token-ring", ["set check off"], timers: 1), .unreachedNode(name: "n3")),
    ]
    for (index, (problem, expected)) in cases.enumerated() {
      var search = Search(problem)
      if case .tooShort(expected) = search.run() {} else { Issue.record("wrong outcome in case \(index)") }
    }
  }

  @Test(.long, arguments: Catalog.netsplit.searchableNames)
  func `the default bounds are long enough`(_ system: String) throws {
    var search = Search(try problem(system))
    if case .holds = search.run() {} else { Issue.record("it should pass") }
  }

  @Test func `a request that can't succeed doesn't make a search inconclusive`() throws {
    let overdraft = try problem("two-phase-commit", ["op paris transfer 1000"])
    let misdirected = try problem("paxos", ["op p1 propose mia", "op a1 propose tom"], steps: 10)
    for problem in [overdraft, misdirected] {
      var search = Search(problem)
      if case .holds = search.run() {} else { Issue.record("\(problem.entry.name) should pass") }
    }
  }

  @Test func `a state set keeps every member, in order`() {
    var set = StateSet()
    let members = (0..<3_000).map { [$0 % 7, $0 * 1_000] + Array(repeating: 0, count: $0 % 3) }
    let added = (members + members).map { set.insert($0[...]) }
    #expect(added == members.map { _ in true } + members.map { _ in false })
    var address = 0
    let stored = members.map { _ in
      let member = set.member(at: address)
      address = member.next
      return member.elements
    }
    #expect(stored == members)
  }
}
